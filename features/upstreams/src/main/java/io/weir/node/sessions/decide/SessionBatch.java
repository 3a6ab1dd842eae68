package io.weir.node.sessions.decide;

import io.weir.node.sessions.decide.SessionItem.Answer;
import io.weir.node.sessions.decide.SessionItem.Ask;
import io.weir.node.sessions.decide.SessionItem.Basis;
import io.weir.node.sessions.decide.SessionItem.Deposed;
import io.weir.node.sessions.decide.SessionItem.Held;
import io.weir.node.sessions.decide.SessionItem.Known;
import io.weir.node.sessions.decide.SessionItem.Outcome;
import io.weir.node.sessions.decide.SessionItem.Prepare;
import io.weir.node.sessions.decide.SessionItem.Promised;
import io.weir.node.sessions.decide.SessionItem.Write;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One message of a {@link SessionLink}.
 *
 * @param generation rises when the sender has dropped items. Its upper half, unless that is 0, tells for which member the batch is
 * @param number 0 if it only acknowledges
 * @param first the number of the sender's oldest batch without an acknowledgement
 * @param acknowledged the last batch that the sender has received, of the receiver's {@code acknowledgedGeneration}
 * @param sentNanos by the sender's clock; a repetition has its own
 * @param echoNanos the {@code sentNanos} of the last batch that the sender has received, so that an outage does not count as slowness
 */
public record SessionBatch(
        String from,
        long generation,
        long number,
        long first,
        long acknowledgedGeneration,
        long acknowledged,
        long sentNanos,
        long echoNanos,
        List<SessionItem> items) {
    private static final byte FORMAT = 1;
    private static final int FIXED_BYTES = 64;

    // Their positions are their numbers.
    private static final List<Basis> BASES = List.of(Basis.BALANCER, Basis.HASH, Basis.MEMORY, Basis.FIRST_REQUEST);
    private static final List<Outcome> OUTCOMES = List.of(Outcome.FOUND, Outcome.REFUSED, Outcome.UNABLE);

    /** An upper bound for the item in a batch. */
    static int maxBytes(SessionItem item) {
        return FIXED_BYTES
                + switch (item) {
                    case Ask(long _, var proposal, int _) ->
                        3
                                        * (proposal.upstream().length()
                                                + proposal.proposed().length()
                                                + proposal.lost().length())
                                + proposal.key().length();
                    case Answer answer ->
                        maxBytes(answer.entry()) + 3 * answer.owner().length();
                    case Write write -> maxBytes(write.entry());
                    case Known known -> maxBytes(known.entry());
                    case Deposed deposed -> 3 * deposed.owner().length();
                    case Held _, Prepare _, Promised _ -> 0;
                };
    }

    private static int maxBytes(@Nullable Assignment entry) {
        return entry == null
                ? 0
                : 3 * (entry.upstream().length() + entry.endpoint().length())
                        + entry.text().length();
    }

    /** Each name is written once, and then by its number. */
    public byte[] encode() {
        int bytes = FIXED_BYTES + 3 * from.length();
        for (SessionItem item : items) {
            bytes += maxBytes(item);
        }
        byte[] message = new byte[bytes];
        Coder out = new Coder(ByteBuffer.wrap(message).put(FORMAT));
        out.put(from)
                .putLong(generation)
                .putLong(number)
                .putLong(first)
                .putLong(acknowledgedGeneration)
                .putLong(acknowledged);
        out.bytes.putLong(sentNanos).putLong(echoNanos);
        items.forEach(out::put);
        return Arrays.copyOf(message, out.bytes.position());
    }

    /** @throws RuntimeException if it is malformed */
    public static SessionBatch decode(byte[] message) {
        ByteBuffer bytes = ByteBuffer.wrap(message);
        if (bytes.get() != FORMAT) {
            throw new IllegalArgumentException("a batch of sessions has an unknown format");
        }
        Coder in = new Coder(bytes);
        SessionBatch batch = new SessionBatch(
                in.name(),
                bytes.getLong(),
                bytes.getLong(),
                bytes.getLong(),
                bytes.getLong(),
                bytes.getLong(),
                bytes.getLong(),
                bytes.getLong(),
                new ArrayList<>());
        while (bytes.hasRemaining()) {
            batch.items.add(in.item());
        }
        return batch;
    }

    private static final class Coder {
        final ByteBuffer bytes;
        private final List<String> names = new ArrayList<>();
        private final Map<String, Integer> numbers = new HashMap<>();

        Coder(ByteBuffer bytes) {
            this.bytes = bytes;
        }

        void put(SessionItem item) {
            switch (item) {
                case Ask(long number, var proposal, int hops) -> {
                    tag(0, false, false).putLong(number).put((byte) hops).put((byte) BASES.indexOf(proposal.basis()));
                    put(proposal.upstream()).putLong(proposal.id());
                    putText(proposal.key());
                    put(proposal.proposed());
                    put(proposal.lost());
                }
                case Answer(long number, var outcome, var entry, long epoch, var owner) -> {
                    tag(1, entry != null, false).putLong(number).put((byte) OUTCOMES.indexOf(outcome));
                    if (entry != null) {
                        put(entry);
                    }
                    bytes.putLong(epoch);
                    put(owner);
                }
                case Write(var entry, boolean decisive, boolean awaited) -> {
                    tag(2, decisive, awaited);
                    put(entry);
                }
                case Known(var entry, boolean current) -> {
                    tag(3, current, false);
                    put(entry);
                }
                case Held(int group, long stamp) ->
                    tag(4, false, false).put((byte) group).putLong(stamp);
                case Prepare(int group, long epoch) ->
                    tag(5, false, false).put((byte) group).putLong(epoch);
                case Promised(int group, long epoch) ->
                    tag(6, false, false).put((byte) group).putLong(epoch);
                case Deposed(int group, long epoch, var owner) -> {
                    tag(7, false, false).put((byte) group).putLong(epoch);
                    put(owner);
                }
            }
        }

        SessionItem item() {
            int tag = bytes.get();
            boolean one = (tag & 1) != 0;
            return switch (tag >> 2) {
                case 0 -> {
                    long number = bytes.getLong();
                    int hops = bytes.get();
                    Basis basis = BASES.get(bytes.get());
                    yield new Ask(
                            number,
                            new SessionItem.Proposal(name(), bytes.getLong(), text(), name(), name(), basis),
                            hops);
                }
                case 1 ->
                    new Answer(
                            bytes.getLong(), OUTCOMES.get(bytes.get()), one ? entry() : null, bytes.getLong(), name());
                case 2 -> new Write(entry(), one, (tag & 2) != 0);
                case 3 -> new Known(entry(), one);
                case 4 -> new Held(bytes.get(), bytes.getLong());
                case 5 -> new Prepare(bytes.get(), bytes.getLong());
                case 6 -> new Promised(bytes.get(), bytes.getLong());
                case 7 -> new Deposed(bytes.get(), bytes.getLong(), name());
                default -> throw new IllegalArgumentException("a batch of sessions has an unknown item");
            };
        }

        private ByteBuffer tag(int kind, boolean one, boolean two) {
            return bytes.put((byte) (kind << 2 | (one ? 1 : 0) | (two ? 2 : 0)));
        }

        private void put(Assignment entry) {
            tag(entry.reused() ? 1 : 0, entry.chosen(), entry.replaces());
            put(entry.upstream()).putLong(entry.id()).putLong(entry.stamp());
            put(entry.endpoint()).putLong(entry.ageMillis());
            putText(entry.text());
        }

        private Assignment entry() {
            int flags = bytes.get();
            return new Assignment(
                    name(),
                    bytes.getLong(),
                    bytes.getLong(),
                    name(),
                    bytes.getLong(),
                    (flags & 1) != 0,
                    (flags & 2) != 0,
                    (flags & 4) != 0,
                    text());
        }

        ByteBuffer put(String name) {
            Integer known = numbers.putIfAbsent(name, numbers.size());
            if (known != null) {
                return bytes.putChar((char) known.intValue());
            }
            byte[] text = name.getBytes(StandardCharsets.UTF_8);
            return bytes.putChar((char) (numbers.size() - 1))
                    .putChar((char) text.length)
                    .put(text);
        }

        String name() {
            int number = bytes.getChar();
            if (number == names.size()) {
                names.add(read(StandardCharsets.UTF_8));
            }
            return names.get(number);
        }

        /** A key has one character for each byte. */
        private void putText(String key) {
            bytes.putChar((char) key.length()).put(key.getBytes(StandardCharsets.ISO_8859_1));
        }

        private String text() {
            return read(StandardCharsets.ISO_8859_1);
        }

        private String read(Charset charset) {
            byte[] text = new byte[bytes.getChar()];
            bytes.get(text);
            return text.length == 0 ? "" : new String(text, charset);
        }
    }
}
