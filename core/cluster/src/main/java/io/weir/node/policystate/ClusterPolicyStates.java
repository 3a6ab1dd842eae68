package io.weir.node.policystate;

import io.weir.config.model.Policy;
import io.weir.config.model.RequestKey;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.policystate.decide.SumKey;
import io.weir.node.policystate.decide.SumTerms;
import io.weir.node.state.Limiter;
import io.weir.node.state.Limiter.Limiters;
import io.weir.node.state.PolicyStates;
import io.weir.node.support.Metrics;
import io.weir.policy.api.ClusterRecords;
import io.weir.policy.api.ClusterState;
import io.weir.protocol.hash.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;

/** The {@link ClusterState} of policies, on the replicated log and the rate limits. Nothing is sent or stored until it is used. Thread-safe. */
public final class ClusterPolicyStates implements PolicyStates {
    /** Less than a request waits for a filter. */
    static final Duration TIMEOUT = Duration.ofSeconds(4);

    private static final Instant LAST = Instant.parse("9999-01-01T00:00:00Z");
    private static final CompletionStage<Boolean> TAKEN = CompletableFuture.completedFuture(true);
    private static final CompletionStage<Boolean> DENIED = CompletableFuture.completedFuture(false);

    private final Limiters limiters;

    private final ExpiringValues values;
    private final ClusterSums sums;
    private final HeldCredit held;
    private final BoundedRecords records;

    public ClusterPolicyStates(ActorSystem<?> system, Limiters limiters, InstantSource clock, Path dataDir) {
        ClusterLog log = ClusterLog.get(system);
        this.limiters = limiters;
        sums = new ClusterSums(system, clock, dataDir);
        held = HeldCredit.of(system);
        values = new ExpiringValues(log, clock);
        records = new BoundedRecords(log, clock, log.clock()::nanos);
    }

    @Override
    public ClusterState of(Policy policy) {
        return new State(policy.name(), policy.sumCredit());
    }

    public void registerMetrics(Metrics metrics) {
        metrics.gauges("weir.policy.store.used.ratio", "Used part of a policy's store", "policy", records::fill);
        held.registerMetrics(metrics);
    }

    static long millis(Instant time) {
        return time.isAfter(LAST) ? LAST.toEpochMilli() : time.toEpochMilli();
    }

    static void require(boolean holds, String expected) {
        if (!holds) {
            throw new IllegalArgumentException("expected " + expected);
        }
    }

    private record Period(Instant end, String text) {}

    private final class State implements ClusterState {
        private final String policy;
        private final SumTerms sumTerms;

        /** The last one that was used. To format its end takes longer than to hash a key. */
        private volatile Period period = new Period(Instant.MAX, Instant.MAX.toString());

        State(String policy, double credit) {
            sumTerms = new SumTerms(policy, credit);
            this.policy = policy;
        }

        /** Keys may be credentials, so only their hash is stored. */
        private byte[] id(String key) {
            byte[] text = (policy + '\n' + key).getBytes(StandardCharsets.UTF_8);
            return Arrays.copyOf(Sha256.scratch(text, 0, text.length), 16);
        }

        @Override
        public Limit limit(double perSecond, long burst) {
            require(
                    perSecond > 0 && perSecond <= 1e9 && burst >= 1 && burst <= 1e9,
                    "a rate above 0, and a burst of at least 1; each at most a billion");
            RequestKey unused = RequestKey.ROUTE;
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
                    (decision, _) -> taken.complete(decision == Limiter.Admission.ADMITTED));
            return taken;
        }

        @Override
        public CompletionStage<Optional<Reservation>> reserve(
                String key, long amount, long ceiling, Instant periodEnd) {
            require(amount >= 0 && ceiling >= 0, "an amount and a ceiling of at least 0");
            return sums.reserve(sumKey(key, periodEnd), amount, ceiling, sumTerms);
        }

        @Override
        public CompletionStage<Sum> sum(String key, Instant periodEnd) {
            return sums.sum(sumKey(key, periodEnd));
        }

        @Override
        public Sum lastSeen(String key, Instant periodEnd) {
            return sums.lastSeen(sumKey(key, periodEnd));
        }

        @Override
        public CompletionStage<Boolean> raise(String key, long amount, Instant periodEnd, String id) {
            require(amount >= 0, "an amount of at least 0");
            return sums.raise(
                    sumKey(key, periodEnd), amount, id(periodEnd + " " + id.length() + ":" + id + "\n" + key));
        }

        private SumKey sumKey(String key, Instant periodEnd) {
            Period known = period;
            if (!known.end.equals(periodEnd)) {
                known = new Period(periodEnd, periodEnd.toString());
                period = known;
            }
            ByteBuffer id = ByteBuffer.wrap(id(known.text + "\n" + key));
            return new SumKey(id.getLong(), id.getLong(), millis(periodEnd));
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
