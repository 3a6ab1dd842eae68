package io.weir.config.formation;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a node sends to OpenTelemetry collectors. A signal without a destination is off.
 *
 * @param resource the attributes that describe this node
 * @param queue the number of traces, and of log lines, that may wait
 * @param delay the longest wait for a batch to fill
 * @param warnings about variables that were ignored
 */
public record OtlpSettings(
        Optional<Destination> traces,
        Optional<Destination> metrics,
        Optional<Destination> logs,
        Map<String, String> resource,
        Sampling sampling,
        int queue,
        Duration delay,
        Duration metricsInterval,
        List<String> warnings) {
    public static final OtlpSettings OFF = off(List.of());

    static OtlpSettings off(List<String> warnings) {
        return new OtlpSettings(
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Map.of(),
                new Sampling(false, 0, Map.of(), false, Duration.ZERO),
                0,
                Duration.ZERO,
                Duration.ZERO,
                warnings);
    }

    public boolean isOn() {
        return traces.isPresent() || metrics.isPresent() || logs.isPresent();
    }

    /** @param timeout for one batch, with its retries */
    public record Destination(
            URI url,
            boolean grpc,
            Map<String, String> headers,
            String compression,
            Duration timeout,
            Optional<Path> trust,
            Optional<Path> certificate,
            Optional<Path> key) {
        /** Without the headers, which are often credentials. */
        @Override
        public String toString() {
            return url.toString();
        }
    }

    /**
     * Which traces are exported.
     *
     * @param parentBased whether the decision of a trusted client is followed
     * @param routes ratios by route, in place of {@code ratio}
     * @param slowerThan zero is no condition
     */
    public record Sampling(
            boolean parentBased, double ratio, Map<String, Double> routes, boolean errors, Duration slowerThan) {
        /**
         * The decision that backends are told.
         *
         * @param random from 0 to below 1. The trace id is not used, because a client can choose it
         */
        public boolean atStart(boolean hasTrustedParent, boolean parentSampled, String route, double random) {
            if (parentBased && hasTrustedParent) {
                return parentSampled;
            }
            Double own = routes.get(route);
            return random < (own == null ? ratio : own);
        }

        /** Whether a request that was not sampled at its start is exported nevertheless. */
        public boolean atEnd(boolean failed, long nanos) {
            return errors && failed || !slowerThan.isZero() && nanos > slowerThan.toNanos();
        }
    }
}
