package io.weir.node.state;

import io.weir.config.model.Policy;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Says when quotas and budgets count an IPv6 address with its /64. Release 0.7.0 has stored counts under the hashes of whole addresses,
 * which cannot be merged. So the period in which a cluster was updated is finished in that way. Thread-safe.
 */
public final class NetworkCounts {
    /** The set of the log whose entry {@link #SINCE} has the time of that update in milliseconds, or 0 if it found no counts. */
    public static final String SET = "counting";

    public static final String SINCE = "networks-since";

    /** For a gateway without earlier counts. */
    public static final NetworkCounts ALWAYS = new NetworkCounts(InstantSource.fixed(Instant.EPOCH), 0);

    private final InstantSource clock;
    private volatile long sinceMillis;

    /** It counts whole addresses until it knows {@link #since} when to count networks. */
    public NetworkCounts(InstantSource clock) {
        this(clock, -1);
    }

    private NetworkCounts(InstantSource clock, long sinceMillis) {
        this.clock = clock;
        this.sinceMillis = sinceMillis;
    }

    public void since(long millis) {
        sinceMillis = millis;
    }

    /** For the quotas of the policy and of its plans, which share a key. */
    public BooleanSupplier of(Policy.RateLimit limit) {
        return new Switch(limit.withPlanLimits()
                .flatMap(own -> own.allowance().quota().stream())
                .<UnaryOperator<Instant>>map(quota -> quota::periodEnd)
                .toList());
    }

    /** @param periodEnd gives the end of the period that has an instant */
    public BooleanSupplier of(UnaryOperator<Instant> periodEnd) {
        return new Switch(List.of(periodEnd));
    }

    private record Start(long since, long millis) {}

    private final class Switch implements BooleanSupplier {
        private final List<UnaryOperator<Instant>> calendars;
        private volatile @Nullable Start start;

        Switch(List<UnaryOperator<Instant>> calendars) {
            this.calendars = calendars;
        }

        @Override
        public boolean getAsBoolean() {
            long since = sinceMillis;
            if (since <= 0 || calendars.isEmpty()) {
                return since == 0 || calendars.isEmpty();
            }
            Start known = start;
            if (known == null || known.since != since) {
                Instant end = calendars.stream()
                        .map(calendar -> calendar.apply(Instant.ofEpochMilli(since)))
                        .max(Instant::compareTo)
                        .orElseThrow();
                known = new Start(since, end.equals(Instant.MAX) ? Long.MAX_VALUE : end.toEpochMilli());
                start = known;
            }
            return clock.millis() >= known.millis;
        }
    }
}
