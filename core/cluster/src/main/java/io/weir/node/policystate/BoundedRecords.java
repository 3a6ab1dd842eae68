package io.weir.node.policystate;

import io.weir.node.cluster.ClusterLog;
import io.weir.node.log.Change;
import io.weir.node.log.Command;
import io.weir.node.log.LogClient;
import io.weir.node.log.Row;
import io.weir.node.log.Table;
import io.weir.policy.api.ClusterRecords;
import io.weir.protocol.hash.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The {@link ClusterRecords} of all policies, in one table of the log. Each command has the record's {@link RecordHead} as its
 * condition and changes the counts of bytes with it. So a command that is late or repeated has no effect, and the counts are exact.
 * Claims remove expired records in passing, so there is no timer. Thread-safe, never blocks.
 */
public final class BoundedRecords {
    public static final String TABLE = Change.UNFOLLOWED + "policy-records";

    private static final int PAGE_ROWS = 500;
    private static final int PAGE_BYTES = 1 << 20;
    private static final int CLAIM_ATTEMPTS = 4;
    private static final long SWEEP_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int SWEEPS_PER_RESCAN = 1024;
    private static final long RETRY_SECONDS = 2;
    private static final byte[] FIRST_END = {RecordHead.END};

    private final ClusterLog log;
    private final SteadyClock clock;
    private final LongSupplier nanos;
    private final AtomicLong nextSweepNanos;
    private final AtomicLong sweeps = new AtomicLong();
    private final Map<String, Double> fill = new ConcurrentHashMap<>();

    /** A scan from the first row would have to skip all that were removed recently. */
    private volatile byte[] sweptUntil = FIRST_END;

    /**
     * Whole records, for a backup.
     *
     * @param next where the next page starts; empty after the last one
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Page(List<Row> rows, byte[] next) {}

    public BoundedRecords(ClusterLog log, InstantSource wall, LongSupplier nanos) {
        this.log = log;
        this.nanos = nanos;
        clock = new SteadyClock(wall, nanos);
        nextSweepNanos = new AtomicLong(nanos.getAsLong());
    }

    public ClusterRecords of(String policy, ClusterRecords.Terms terms) {
        return new Store(policy, terms);
    }

    /** The used part of each policy's store, as of this node's last new key. */
    Map<String, Double> fill() {
        return Map.copyOf(fill);
    }

    public static Page export(Table table, byte[] from) {
        List<Row> records = new ArrayList<>();
        long bytes = 0;
        for (Row row : table.scan(RecordHead.key(RecordHead.HEAD, from), PAGE_ROWS)) {
            if (row.key()[0] == RecordHead.HEAD && bytes < PAGE_BYTES) {
                RecordHead head = RecordHead.of(row);
                records.add(
                        new Row(head.id(), head.encodedWith(table.get(RecordHead.key(RecordHead.VALUE, head.id())))));
                bytes += head.bytes();
            }
        }
        return new Page(
                records,
                records.size() == PAGE_ROWS || bytes >= PAGE_BYTES
                        ? records.getLast().nextKey()
                        : Row.NONE);
    }

    static boolean isExported(Row row) {
        return row.key().length == RecordHead.ID_BYTES
                && row.value().length >= RecordHead.BYTES
                && RecordHead.of(row).bytes() >= row.value().length;
    }

    /** Adds a row of {@link #export}, unless its key has a record. */
    static Command restore(Row row) {
        return RecordHead.of(row).insert(value(row));
    }

    static long endMillis(Row exported) {
        return RecordHead.of(exported).until();
    }

    private static byte[] value(Row record) {
        return Arrays.copyOfRange(record.value(), RecordHead.BYTES, record.value().length);
    }

    /** The records that exist, each as its id with its head and value. */
    private static CompletionStage<List<Row>> read(ClusterLog log, List<byte[]> ids) {
        List<byte[]> keys = new ArrayList<>();
        for (byte[] id : ids) {
            keys.add(RecordHead.key(RecordHead.HEAD, id));
            keys.add(RecordHead.key(RecordHead.VALUE, id));
        }
        return log.get(TABLE, keys).thenApply(found -> {
            List<Row> records = new ArrayList<>();
            for (int i = 0; i < ids.size(); i++) {
                Row head = found.rows().get(2 * i);
                if (head.value().length > 0) {
                    byte[] value = found.rows().get(2 * i + 1).value();
                    records.add(new Row(ids.get(i), RecordHead.of(head).encodedWith(value)));
                }
            }
            return records;
        });
    }

    private CompletionStage<Optional<Row>> read(byte[] id) {
        return read(log, List.of(id)).thenApply(records -> records.stream().findFirst());
    }

    private boolean isLive(Row record) {
        return RecordHead.of(record).until() > clock.read().earliest();
    }

    private ClusterRecords.Found found(Row record) {
        long age = clock.read().steady() - RecordHead.of(record).written();
        return new ClusterRecords.Found(value(record), Duration.ofMillis(Math.max(0, age)));
    }

    private void sweepIfDue() {
        long due = nextSweepNanos.get();
        long now = nanos.getAsLong();
        if (now - due >= 0 && nextSweepNanos.compareAndSet(due, now + SWEEP_NANOS)) {
            // A node whose clock is late may have written behind the last sweep.
            sweep(sweeps.incrementAndGet() % SWEEPS_PER_RESCAN == 0 ? FIRST_END : sweptUntil);
        }
    }

    private void sweep(byte[] from) {
        log.scan(TABLE, from, PAGE_ROWS).thenAccept(page -> {
            List<Row> expired = page.stream()
                    .takeWhile(row -> row.key()[0] == RecordHead.END && !isLive(row))
                    .toList();
            CompletableFuture<?>[] removals = expired.stream()
                    .map(row -> log.writeRows(RecordHead.of(row).remove(), ClusterLog.TIMEOUT)
                            .toCompletableFuture())
                    .toArray(CompletableFuture<?>[]::new);
            if (!expired.isEmpty()) {
                CompletableFuture.allOf(removals).thenRun(() -> {
                    sweptUntil = expired.getLast().nextKey();
                    if (expired.size() == PAGE_ROWS) {
                        nextSweepNanos.set(nanos.getAsLong() + SWEEP_NANOS);
                        sweep(sweptUntil);
                    }
                });
            }
        });
    }

    private final class Store implements ClusterRecords {
        private final String policy;
        private final byte[] policyHash;
        private final Terms terms;

        Store(String policy, Terms terms) {
            this.policy = policy;
            this.terms = terms;
            policyHash = Sha256.of(policy);
        }

        /** Valid until the thread's next call. */
        private static byte[] scratchHash(String text) {
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            return Sha256.scratch(bytes, 0, bytes.length);
        }

        /** Owners and keys may be credentials, so only their hashes are stored. */
        private byte[] id(String owner, String key) {
            return ByteBuffer.allocate(RecordHead.ID_BYTES)
                    .put(policyHash, 0, RecordHead.POLICY_BYTES)
                    .put(scratchHash(owner.length() + "\n" + owner + key), 0, RecordHead.HASH_BYTES)
                    .array();
        }

        @Override
        public CompletionStage<Optional<Found>> get(String owner, String key) {
            return read(id(owner, key))
                    .thenApply(
                            record -> record.filter(BoundedRecords.this::isLive).map(BoundedRecords.this::found));
        }

        @Override
        public CompletionStage<Result> claim(String owner, String key, byte[] value) {
            byte[] ownerHash = Arrays.copyOf(scratchHash(policy + '\n' + owner), RecordHead.HASH_BYTES);
            Held held = new Held(policy, id(owner, key), ownerHash, terms.checked(value), terms);
            CompletionStage<Result> result = held.insert(CLAIM_ATTEMPTS);
            sweepIfDue();
            return result;
        }
    }

    private final class Held implements ClusterRecords.Claim {
        private final String policy;
        private final byte[] id;
        private final byte[] owner;
        private final byte[] first;
        private final ClusterRecords.Terms terms;
        private final long claim = ThreadLocalRandom.current().nextLong() | 1;

        /** A guess: a write without a reply may have changed it. */
        private volatile RecordHead known;

        Held(String policy, byte[] id, byte[] owner, byte[] first, ClusterRecords.Terms terms) {
            this.policy = policy;
            this.id = id;
            this.owner = owner;
            this.first = first;
            this.terms = terms;
            known = head(claim, terms.maxValueBytes());
        }

        private RecordHead head(long holder, int valueBytes) {
            SteadyClock.Reading now = clock.read();
            long until = now.latest() + terms.lifetime().toMillis();
            return new RecordHead(id, until, now.steady(), holder, valueBytes + ClusterRecords.OVERHEAD_BYTES, owner);
        }

        CompletionStage<ClusterRecords.Result> insert(int attempts) {
            Command insert = known.insert(first, terms.maxBytes(), terms.maxBytesOfOwner());
            CompletableFuture<Optional<LogClient.Written>> reply = log.writeRows(
                            insert, log.withElection(ClusterPolicyStates.TIMEOUT))
                    .toCompletableFuture();
            // An isolated node fails at once, and has sent nothing. Otherwise the claim may have taken effect.
            // It cannot follow its release, because the commands of a node keep their order.
            if (!reply.isCompletedExceptionally()) {
                reply.whenComplete((_, failure) -> {
                    if (failure != null) {
                        release();
                    }
                });
            }
            return reply.thenCompose(written -> written.isPresent()
                    ? CompletableFuture.completedFuture(inserted(written.get()))
                    : read(id).thenCompose(record -> taken(record, attempts - 1)));
        }

        private ClusterRecords.Result inserted(LogClient.Written written) {
            fill.put(policy, Math.min(1, (double) written.counts().getFirst() / terms.maxBytes()));
            Set<Integer> withoutRoom = written.refused();
            if (withoutRoom.isEmpty()) {
                return this;
            }
            release();
            return withoutRoom.contains(1) ? ClusterRecords.Full.OWNER : ClusterRecords.Full.STORE;
        }

        private CompletionStage<ClusterRecords.Result> taken(Optional<Row> record, int attempts) {
            if (record.isPresent() && isLive(record.get())) {
                return CompletableFuture.completedFuture(found(record.get()));
            }
            if (attempts == 0) {
                return CompletableFuture.failedFuture(new IllegalStateException("the record keeps changing"));
            }
            record.ifPresent(expired -> log.writeRows(RecordHead.of(expired).remove(), ClusterPolicyStates.TIMEOUT));
            return insert(attempts);
        }

        @Override
        public CompletionStage<Boolean> renew() {
            RecordHead next = head(claim, terms.maxValueBytes());
            return change(known, head -> head.replace(next, first)).thenApply(held -> {
                known = next;
                return held;
            });
        }

        @Override
        public CompletionStage<Boolean> complete(byte[] value) {
            RecordHead next = head(RecordHead.COMPLETE, terms.checked(value).length);
            return patiently(head -> head.replace(next, value), nanos.getAsLong());
        }

        @Override
        public CompletionStage<Boolean> release() {
            return patiently(RecordHead::remove, nanos.getAsLong());
        }

        /** Outlasts a short isolation. */
        private CompletionStage<Boolean> patiently(Function<RecordHead, Command> command, long sinceNanos) {
            return change(known, command)
                    .exceptionallyCompose(failure -> nanos.getAsLong() - sinceNanos > ClusterLog.PATIENCE.toNanos()
                            ? CompletableFuture.failedFuture(failure)
                            : new CompletableFuture<Boolean>()
                                    .completeOnTimeout(true, RETRY_SECONDS, TimeUnit.SECONDS)
                                    .thenCompose(_ -> patiently(command, sinceNanos)));
        }

        private CompletionStage<Boolean> change(RecordHead expected, Function<RecordHead, Command> command) {
            return log.writeRows(command.apply(expected), ClusterPolicyStates.TIMEOUT)
                    .thenCompose(written -> written.isPresent()
                            ? CompletableFuture.completedFuture(true)
                            : read(id).thenCompose(record -> record.map(RecordHead::of)
                                    .filter(head -> head.claim() == claim)
                                    .map(head -> change(head, command))
                                    .orElse(CompletableFuture.completedFuture(false))));
        }
    }
}
