package io.weir.protocol.cluster;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.Map;

/** Endpoint reports between nodes. Keys are {@code upstream/host:port}. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "is")
@JsonSubTypes({
    @JsonSubTypes.Type(value = HealthMessage.NodeHealth.class, name = "health"),
    @JsonSubTypes.Type(value = HealthMessage.NodeHealthPart.class, name = "health-part"),
    @JsonSubTypes.Type(value = HealthMessage.NodeLoad.class, name = "load"),
    @JsonSubTypes.Type(value = HealthMessage.Digest.class, name = "digest")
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
     */
    record Report(Probed probed, String reason, boolean ejected) {
        public static final Report NONE = new Report(Probed.UNKNOWN, "", false);
    }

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
     * @param version the highest wins; always 0 from release 0.2.0
     */
    record NodeLoad(String node, String name, String viewHash, Map<String, Integer> inFlight, long version)
            implements HealthMessage {}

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
