package io.weir.node.state;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.RequestKey;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Says when quotas and budgets count an IPv6 address with its /64. Release 0.7.0 has stored counts under the hashes of whole addresses,
 * which cannot be merged. So its policies finish the period in which the cluster was updated in that way. Thread-safe.
 */
public final class NetworkCounts {
    /** The set of the log whose entry {@link #ENTRY} has the {@link Former} counts. */
    public static final String SET = "counting";

    public static final String ENTRY = "whole-addresses";

    /** For a gateway without earlier counts. */
    public static final NetworkCounts ALWAYS = new NetworkCounts(InstantSource.fixed(Instant.EPOCH), Former.NONE);

    private final InstantSource clock;
    private volatile @Nullable Former former;

    /**
     * The counts that an earlier release may have stored by address. The text is part of the stored format.
     *
     * @param millis the time of the update
     * @param counts each as the name of a policy and a period
     */
    public record Former(long millis, Set<String> counts) {
        public static final Former NONE = new Former(0, Set.of());

        public static Former of(GatewayConfig config, long millis) {
            return new Former(
                    millis,
                    config.policies().stream()
                            .filter(policy -> policy.requestKeys().stream()
                                    .anyMatch(key -> key.kind() == RequestKey.Kind.ADDRESS
                                            || key.kind() == RequestKey.Kind.CONSUMER))
                            .flatMap(policy -> policy.counts().stream().map(counts -> id(policy, counts)))
                            .collect(Collectors.toSet()));
        }

        private static String id(Policy policy, Policy.Counts counts) {
            return policy.name() + ' ' + counts.period();
        }

        public static Former parse(String text) {
            List<String> lines = List.of(text.split("\n", -1));
            return new Former(Long.parseLong(lines.getFirst()), Set.copyOf(lines.subList(1, lines.size())));
        }

        public String text() {
            return Stream.concat(
                            Stream.of(Long.toString(millis)), counts.stream().sorted())
                    .collect(Collectors.joining("\n"));
        }

        public Former and(Former other) {
            return new Former(
                    Math.max(millis, other.millis),
                    Stream.concat(counts.stream(), other.counts.stream()).collect(Collectors.toSet()));
        }
    }

    /** It counts whole addresses until it {@link #know knows} which counts are former ones. */
    public NetworkCounts(InstantSource clock) {
        this(clock, null);
    }

    private NetworkCounts(InstantSource clock, @Nullable Former former) {
        this.clock = clock;
        this.former = former;
    }

    public void know(Former stored) {
        former = stored;
    }

    public boolean isKnown() {
        return former != null;
    }

    /** For the quotas of the policy and of its plans, which share a key. */
    public BooleanSupplier of(Policy.RateLimit limit) {
        return new Switch(
                limit,
                limit.withPlanLimits()
                        .map(own -> own.allowance().quota())
                        .filter(Optional::isPresent)
                        .toList());
    }

    /** @param period empty for counts that never reset */
    public BooleanSupplier of(Policy policy, Optional<Policy.Quota> period) {
        return new Switch(policy, List.of(period));
    }

    private record Start(Former former, long millis) {}

    private final class Switch implements BooleanSupplier {
        private final Policy policy;
        private final List<Optional<Policy.Quota>> periods;
        private volatile @Nullable Start start;

        Switch(Policy policy, List<Optional<Policy.Quota>> periods) {
            this.policy = policy;
            this.periods = periods;
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // each change of the entry makes a new one
        public boolean getAsBoolean() {
            Former stored = former;
            if (stored == null) {
                return periods.isEmpty();
            }
            Start known = start;
            if (known == null || known.former != stored) {
                known = new Start(stored, startOfNetworks(stored));
                start = known;
            }
            return known.millis == 0 || clock.millis() >= known.millis;
        }

        private long startOfNetworks(Former stored) {
            return periods.stream()
                    .filter(period ->
                            stored.counts.contains(Former.id(policy, new Policy.Counts("", "", List.of(), period))))
                    .mapToLong(period -> period.map(quota -> quota.periodEnd(Instant.ofEpochMilli(stored.millis))
                                    .toEpochMilli())
                            .orElse(Long.MAX_VALUE))
                    .max()
                    .orElse(0);
        }
    }
}
