package io.weir.node.policystate;

import io.weir.config.model.Policy;
import io.weir.config.model.RequestKey;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import io.weir.node.log.Table;
import io.weir.node.state.Limiter;
import io.weir.node.state.Limiter.Limiters;
import io.weir.node.state.PolicyStates;
import io.weir.node.support.Metrics;
import io.weir.policy.api.ClusterRecords;
import io.weir.policy.api.ClusterState;
import io.weir.protocol.hash.Sha256;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** The {@link ClusterState} of policies, on the replicated log and the rate limits. Nothing is sent or stored until it is used. Thread-safe. */
public final class ClusterPolicyStates implements PolicyStates {
    /** Less than a request waits for a filter. */
    static final Duration TIMEOUT = Duration.ofSeconds(4);

    private static final long DAY_MILLIS = 86_400_000;
    private static final Instant LAST = Instant.parse("9999-01-01T00:00:00Z");
    private static final CompletionStage<Boolean> TAKEN = CompletableFuture.completedFuture(true);
    private static final CompletionStage<Boolean> DENIED = CompletableFuture.completedFuture(false);

    private final ClusterLog log;
    private final Limiters limiters;
    private final InstantSource clock;
    private final ExpiringValues values;
    private final BoundedRecords records;
    private final AtomicLong sweptDay = new AtomicLong();

    public ClusterPolicyStates(ClusterLog log, Limiters limiters, InstantSource clock) {
        this.log = log;
        this.limiters = limiters;
        this.clock = clock;
        values = new ExpiringValues(log, clock);
        records = new BoundedRecords(log, clock, System::nanoTime);
    }

    @Override
    public ClusterState of(Policy policy) {
        return new State(policy.name());
    }

    public void registerMetrics(Metrics metrics) {
        metrics.gauges("weir.policy.store.used.ratio", "Used part of a policy's store", "policy", records::fill);
    }

    static long millis(Instant time) {
        return time.isAfter(LAST) ? LAST.toEpochMilli() : time.toEpochMilli();
    }

    /** Part of the stored format: one table for the periods that end on one day. It stays for one more. */
    private String sums(Instant periodEnd) {
        long today = clock.millis() / DAY_MILLIS;
        if (sweptDay.getAndSet(today) != today) {
            log.dropExpired(clock.instant());
        }
        return Table.expiring("policy-sums", (millis(periodEnd) / DAY_MILLIS + 2) * DAY_MILLIS / 1000);
    }

    /** Completes with whether the sum has stayed within the ceiling. */
    private CompletionStage<Boolean> add(String table, byte[] key, long amount, long ceiling) {
        Rows claim = Rows.of(table, Rows.Op.CLAIM, List.of(new Row(key, Row.counts(amount, ceiling))));
        return log.writeRows(Command.of(claim), TIMEOUT)
                .thenApply(written -> written.orElseThrow().refused().isEmpty());
    }

    private static void require(boolean holds, String expected) {
        if (!holds) {
            throw new IllegalArgumentException("expected " + expected);
        }
    }

    private final class State implements ClusterState {
        private final String policy;

        State(String policy) {
            this.policy = policy;
        }

        /** Keys may be credentials, so only their hash is stored. */
        private byte[] id(String key) {
            return Arrays.copyOf(Sha256.digest().digest((policy + '\n' + key).getBytes(StandardCharsets.UTF_8)), 16);
        }

        @Override
        public Limit limit(double perSecond, long burst) {
            require(
                    perSecond > 0 && perSecond <= 1e9 && burst >= 1 && burst <= 1e9,
                    "a rate above 0, and a burst of at least 1; each at most a billion");
            RequestKey unused = new RequestKey(RequestKey.Kind.ROUTE, "");
            Limiter limiter =
                    limiters.of(new Policy.RateLimit(policy, unused, perSecond, burst, Policy.WhenOwnerLost.SHARE));
            return key -> take(limiter, key.getBytes(StandardCharsets.UTF_8));
        }

        private static CompletionStage<Boolean> take(Limiter limiter, byte[] key) {
            Limiter.Admission admission =
                    limiter.admit(key, 0, key.length, System.nanoTime(), new Limiter.LimitStatus());
            if (admission != Limiter.Admission.WAIT) {
                return admission == Limiter.Admission.ADMITTED ? TAKEN : DENIED;
            }
            CompletableFuture<Boolean> taken = new CompletableFuture<>();
            limiter.await(
                    key,
                    0,
                    key.length,
                    Runnable::run,
                    (decision, status) -> taken.complete(decision == Limiter.Admission.ADMITTED));
            return taken;
        }

        @Override
        public CompletionStage<Optional<Reservation>> reserve(
                String key, long amount, long ceiling, Instant periodEnd) {
            require(amount >= 0 && ceiling >= 0, "an amount and a ceiling of at least 0");
            String table = sums(periodEnd);
            byte[] id = id(periodEnd + "\n" + key);
            AtomicBoolean settled = new AtomicBoolean();
            Reservation reservation = actual -> {
                require(actual >= 0, "an amount of at least 0");
                return settled.getAndSet(true) || actual == amount
                        ? CompletableFuture.completedFuture(null)
                        : add(table, id, actual - amount, Long.MAX_VALUE).thenAccept(done -> {});
            };
            return add(table, id, amount, ceiling)
                    .thenApply(fits -> fits ? Optional.of(reservation) : Optional.empty());
        }

        @Override
        public CompletionStage<Boolean> claim(String key, Instant until) {
            return values.claim(id(key), until);
        }

        @Override
        public CompletionStage<Void> put(String key, String value, Instant until) {
            byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
            require(bytes.length <= MAX_VALUE_BYTES, "a value of at most " + MAX_VALUE_BYTES + " bytes");
            return values.put(id(key), bytes, until);
        }

        @Override
        public CompletionStage<Optional<String>> get(String key) {
            return values.get(id(key))
                    .thenApply(value -> value.map(bytes -> new String(bytes, StandardCharsets.UTF_8)));
        }

        @Override
        public CompletionStage<Void> remove(String key) {
            return values.remove(id(key));
        }

        @Override
        public ClusterRecords records(ClusterRecords.Terms terms) {
            return records.of(policy, terms);
        }
    }
}
