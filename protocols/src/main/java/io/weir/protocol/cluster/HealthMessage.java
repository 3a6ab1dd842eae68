package io.weir.protocol.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Endpoint reports between nodes. Keys are {@code upstream/host:port}. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "is")
@JsonSubTypes({
    @JsonSubTypes.Type(value = HealthMessage.NodeHealth.class, name = "health"),
    @JsonSubTypes.Type(value = HealthMessage.NodeHealthPart.class, name = "health-part"),
    @JsonSubTypes.Type(value = HealthMessage.NodeLoad.class, name = "load"),
    @JsonSubTypes.Type(value = HealthMessage.Digest.class, name = "digest"),
    @JsonSubTypes.Type(value = HealthMessage.Samples.class, name = "samples")
})
public sealed interface HealthMessage extends ClusterMessage {
    /**
     * A node's complete observations; its highest {@code version} wins.
     *
     * @param node the member's unique address
     */
    record NodeHealth(String node, long version, Map<String, Report> endpoints) implements HealthMessage {}

    /**
     * One part of a report too large for a single message.
     *
     * @param index 0-based
     * @param count the number of parts of this version
     */
    record NodeHealthPart(String node, long version, int index, int count, Map<String, Report> endpoints)
            implements HealthMessage {}

    /**
     * One node's observation of an endpoint.
     *
     * @param reason a readable cause if it is down, otherwise empty
     * @param ejected temporarily ejected after consecutive request failures on this node
     * @param outlier only from the node that judges outliers
     */
    record Report(
            Probed probed,
            String reason,
            boolean ejected,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Outlier outlier) {
        public static final Report NONE = new Report(Probed.UNKNOWN, "", false, null);
    }

    /**
     * An endpoint's state in outlier detection.
     *
     * @param ejections how many there were without a long time in use between them
     * @param reason how it did worse than the others; empty while it is {@link Phase#IN}
     */
    record Outlier(Phase phase, int ejections, String reason) {
        public static final Outlier NONE = new Outlier(Phase.IN, 0, "");

        public enum Phase {
            IN,
            /** An outlier that stays in use, because too many endpoints are out. */
            SPARED,
            EJECTED,
            TRIAL
        }
    }

    /** A node's requests since its last such message. Only upstreams with {@code health.outliers} cause it. */
    record Samples(List<EndpointSample> samples) implements HealthMessage {}

    record EndpointSample(String upstream, String endpoint, Sample sample) {}

    /** The probe status after applying the rise and fall thresholds. */
    enum Probed {
        UNKNOWN,
        UP,
        DOWN
    }

    /**
     * Sent when it changes.
     *
     * @param name the node's name
     * @param viewHash a hash of this node's health statuses; equal hashes mean agreement
     * @param inFlight active exchanges by endpoint, omitting zeros
     * @param version the highest wins
     * @param lasting the least {@code inFlight} since the last collection
     */
    record NodeLoad(
            String node,
            String name,
            String viewHash,
            Map<String, Integer> inFlight,
            long version,
            Map<String, Integer> lasting)
            implements HealthMessage {
        /**
         * What other nodes balance by. Short requests have ended before the message is read; if they counted, all nodes would
         * rush to the same endpoint until the next one (Mitzenmacher, "How Useful Is Old Information?", 2000).
         */
        public int lastingAt(String endpoint) {
            return lasting.getOrDefault(endpoint, 0);
        }
    }

    /**
     * The versions that {@code node} has of some nodes. The receiver sends what it has newer.
     *
     * @param reply if so, the receiver sends no digest of its own
     */
    record Digest(String node, Map<String, Versions> versions, boolean reply) implements HealthMessage {}

    /**
     * Requests to an endpoint, without the bad ones that a client or a path has caused. Older requests may count as fractions.
     *
     * @param timed those of them that have a latency; errors have none
     * @param slow those of the timed ones that took much longer than is usual in the upstream
     * @param logLatency the sum of the natural logarithms of their nanoseconds
     */
    record Sample(double requests, double errors, double timed, double slow, double logLatency) {
        public static final Sample NONE = new Sample(0, 0, 0, 0, 0);

        public Sample plus(Sample other) {
            return new Sample(
                    requests + other.requests,
                    errors + other.errors,
                    timed + other.timed,
                    slow + other.slow,
                    logLatency + other.logLatency);
        }

        public Sample times(double factor) {
            return new Sample(requests * factor, errors * factor, timed * factor, slow * factor, logLatency * factor);
        }
    }

    /** 0 for none. */
    record Versions(long health, long load) {}
}
