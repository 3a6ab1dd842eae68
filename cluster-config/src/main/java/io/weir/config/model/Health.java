package io.weir.config.model;

import java.time.Duration;
import java.util.Optional;

/**
 * Health checking of an upstream's endpoints.
 *
 * @param panicPercent below this percentage of healthy endpoints, all are used; 0 to 100
 */
public record Health(Optional<Active> active, Passive passive, int panicPercent) {
    /** Active checks: unhealthy after {@code fall} consecutive failures, healthy after {@code rise} successes. */
    public record Active(Probe probe, Duration interval, Duration timeout, int rise, int fall, int probers) {}

    public sealed interface Probe {
        /** Healthy: any status in [{@code statusFrom}, {@code statusTo}]. */
        record Http(String path, Optional<String> host, int statusFrom, int statusTo) implements Probe {}

        /** Healthy: {@code grpc.health.v1} reports {@code service} as serving. An empty name checks the whole server. */
        record Grpc(String service, Optional<String> host) implements Probe {}

        /** Healthy: the connection opens. */
        record Tcp() implements Probe {}
    }

    /** Ejects an endpoint for {@code ejection} after consecutive request failures; 0 disables it. */
    public record Passive(int consecutiveFailures, Duration ejection) {
        public static final Passive DEFAULT = new Passive(5, Duration.ofSeconds(10));
    }
}
