package io.weir.node.limits;

import io.weir.node.limits.decide.BucketKey;
import io.weir.node.limits.decide.CopyMessage;
import io.weir.node.limits.decide.HandoverState;
import io.weir.node.limits.decide.LeaseMessage;
import io.weir.node.limits.decide.LimitSpec;
import io.weir.node.limits.decide.MemberMessage;
import io.weir.node.limits.decide.TakeoverMessage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the messages for one member as one array: the format's number, the sender, then each message's {@link Kind} and
 * fields. Numbers are zigzag varints. A limit is written once, and then referred to by its index. Not thread-safe.
 */
final class BatchWriter {

    static final int FORMAT = 1;

    /** A batch of this size is full. With the largest item, the state of a partition, it stays below the frame size. */
    static final int FULL_BYTES = 48 * 1024;

    /** The ordinals are part of the format. */
    enum Kind {
        ASK,
        RETURN,
        GRANT,
        PINGS,
        PONGS,
        STORE,
        STORED,
        FETCH,
        FETCHED,
        TAKEOVER,
        HANDOVER,
        YIELDED
    }

    private static final int INITIAL_BYTES = 1024;

    private final int headerSize;
    private final List<LimitSpec> limits = new ArrayList<>();
    private byte[] bytes = new byte[INITIAL_BYTES];
    private int size;

    /** Most batches have the limit of the one before. */
    private @Nullable LimitSpec lastLimit;

    private byte[] lastLimitEncoded = {};

    BatchWriter(String sender) {
        number(FORMAT);
        text(sender);
        headerSize = size;
    }

    /** Encodes the states of a group's partitions. All parts but the last are {@linkplain #FULL_BYTES full}. */
    static List<byte[]> handovers(List<HandoverState> states) {
        List<byte[]> parts = new ArrayList<>();
        BatchWriter writer = new BatchWriter("");
        for (HandoverState state : states) {
            if (writer.size > FULL_BYTES) {
                parts.add(writer.finish());
            }
            writer.number(state.debtors()).state(state);
        }
        parts.add(writer.finish());
        return parts;
    }

    int size() {
        return size;
    }

    /** Returns the batch and begins the next one. */
    byte[] finish() {
        byte[] batch = Arrays.copyOf(bytes, size);
        size = headerSize;
        limits.clear();
        if (bytes.length > 16 * INITIAL_BYTES) {
            bytes = Arrays.copyOf(bytes, headerSize + INITIAL_BYTES);
        }
        return batch;
    }

    void add(MemberMessage message) {
        switch (message) {
            case LeaseMessage.Ask ask -> {
                kind(Kind.ASK).key(ask.key()).number(ask.wanted()).number(ask.waiting());
                number(ask.leaseId()).number(ask.left()).number(ask.askSent()).number(ask.charge());
            }
            case LeaseMessage.Return back ->
                kind(Kind.RETURN).key(back.key()).number(back.leaseId()).number(back.tokens());
            case LeaseMessage.Grant grant -> {
                kind(Kind.GRANT).key(grant.key()).number(grant.incarnation()).number(grant.leaseId());
                number(grant.tokens()).number(grant.lifeNanos()).number(grant.pauseNanos());
                number(grant.askSent()).number(grant.rest());
            }
            case MemberMessage.Pings pings -> kind(Kind.PINGS).pings(pings);
            case MemberMessage.Pongs pongs -> kind(Kind.PONGS).pongs(pongs);
            case CopyMessage.Store store ->
                kind(Kind.STORE).owner(store).flag(store.whole()).copy(store.copy());
            case CopyMessage.Stored stored -> kind(Kind.STORED).owner(stored).number(stored.version());
            case CopyMessage.Fetch fetch -> kind(Kind.FETCH).owner(fetch);
            case CopyMessage.Fetched fetched ->
                kind(Kind.FETCHED).owner(fetched).copy(fetched.copy());
            case TakeoverMessage.Takeover _ -> kind(Kind.TAKEOVER);
            case TakeoverMessage.Handover handover ->
                kind(Kind.HANDOVER).number(handover.state().debtors()).state(handover.state());
            case TakeoverMessage.Yielded yielded ->
                kind(Kind.YIELDED).number(yielded.incarnation()).flag(yielded.resigned());
            case LeaseMessage.Ping _, LeaseMessage.Pong _ ->
                throw new IllegalArgumentException("not sent on its own: " + message);
        }
    }

    @SuppressWarnings("EnumOrdinal")
    private void pings(MemberMessage.Pings pings) {
        flag(pings.fenced()).flag(pings.rest()).flag(pings.retired());
        number(pings.pingSent()).number(pings.echo()).number(pings.lagNanos()).number(pings.version());
        MemberMessage.Claim claim = pings.claim();
        flag(claim != null);
        if (claim != null) {
            list(claim.members(), this::text);
            list(
                    claim.partitions(),
                    one -> number(one.partition())
                            .number(one.incarnation())
                            .flag(one.report())
                            .number(one.mode().ordinal()));
        }
        flag(pings.credit()).number(pings.confirmed());
    }

    private void pongs(MemberMessage.Pongs pongs) {
        flag(pongs.fenced()).flag(pongs.rest()).number(pongs.pingSent()).number(pongs.version());
        flag(pongs.member()).flag(pongs.retired()).number(pongs.pongSent());
        list(pongs.refused(), partition -> number(partition));
        list(pongs.reports(), report -> {
            number(report.partition()).number(report.incarnation());
            flag(report.awake()).number(report.awakeNanos());
            list(
                    report.held(),
                    held -> key(held.key())
                            .number(held.leaseId())
                            .number(held.left())
                            .number(held.lifeNanos()));
        });
        number(pongs.spent().first()).list(pongs.spent().keys(), this::key);
        flag(pongs.spent().complete());
        number(0); // an empty list, which release 0.7.0 expects
    }

    private BatchWriter owner(CopyMessage message) {
        return number(message.partition()).number(message.incarnation());
    }

    private void copy(CopyMessage.Copy copy) {
        number(copy.version()).list(copy.witnesses(), this::text);
        flag(copy.state().isPresent());
        copy.state().ifPresent(this::state);
    }

    private void state(HandoverState state) {
        number(state.partition()).number(state.incarnation());
        list(state.timeline(), this::segment);
        list(state.slowTimeline(), this::segment);
        list(state.buckets(), this::bucket);
    }

    private void segment(HandoverState.Aged aged) {
        number(aged.ageNanos()).list(aged.silent(), silent -> {
            text(silent.member()).list(silent.members(), this::text);
            number(silent.gainsForNanos());
        });
    }

    private void bucket(HandoverState.Carried bucket) {
        key(bucket.key())
                .real(bucket.tokens())
                .list(
                        bucket.leases(),
                        lease -> number(lease.leaseId())
                                .text(lease.node())
                                .number(lease.tokens())
                                .number(lease.endsInNanos()));
    }

    private BatchWriter key(BucketKey key) {
        LimitSpec limit = key.limit();
        int index = limits.indexOf(limit);
        number(index < 0 ? limits.size() : index);
        if (index < 0) {
            limits.add(limit);
            limit(limit);
        }
        return octets(key.bytes());
    }

    private void limit(LimitSpec limit) {
        if (limit.equals(lastLimit)) {
            append(lastLimitEncoded);
            return;
        }
        int start = size;
        text(limit.name()).real(limit.ratePerSecond()).number(limit.burst());
        text(limit.whenOwnerLost().name()).real(limit.fraction());
        lastLimit = limit;
        lastLimitEncoded = Arrays.copyOfRange(bytes, start, size);
    }

    private <T> void list(List<T> items, Consumer<T> write) {
        number(items.size());
        items.forEach(write);
    }

    @SuppressWarnings("EnumOrdinal")
    private BatchWriter kind(Kind kind) {
        return number(kind.ordinal());
    }

    private BatchWriter flag(boolean value) {
        return number(value ? 1 : 0);
    }

    private BatchWriter real(double value) {
        return number(Double.doubleToLongBits(value));
    }

    private BatchWriter text(String value) {
        return octets(value.getBytes(StandardCharsets.UTF_8));
    }

    private BatchWriter octets(byte[] value) {
        return number(value.length).append(value);
    }

    private BatchWriter append(byte[] value) {
        reserve(value.length);
        System.arraycopy(value, 0, bytes, size, value.length);
        size += value.length;
        return this;
    }

    private BatchWriter number(long value) {
        reserve(10);
        long rest = (value << 1) ^ (value >> 63);
        for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
            bytes[size++] = (byte) (rest | 0x80);
        }
        bytes[size++] = (byte) rest;
        return this;
    }

    private void reserve(int more) {
        if (bytes.length - size < more) {
            bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, size + more));
        }
    }
}
