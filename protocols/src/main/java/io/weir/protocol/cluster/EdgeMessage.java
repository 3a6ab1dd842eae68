package io.weir.protocol.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.Nulls;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The membership of edge nodes. Addresses are those of actor systems. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "is")
@JsonSubTypes({
    @JsonSubTypes.Type(value = EdgeMessage.Find.class, name = "find"),
    @JsonSubTypes.Type(value = EdgeMessage.Offer.class, name = "offer"),
    @JsonSubTypes.Type(value = EdgeMessage.Rejected.class, name = "rejected"),
    @JsonSubTypes.Type(value = EdgeMessage.Heartbeat.class, name = "heartbeat"),
    @JsonSubTypes.Type(value = EdgeMessage.View.class, name = "view"),
    @JsonSubTypes.Type(value = EdgeMessage.Orphaned.class, name = "orphaned"),
    @JsonSubTypes.Type(value = EdgeMessage.Leave.class, name = "leave"),
    @JsonSubTypes.Type(value = EdgeMessage.Left.class, name = "left")
})
public sealed interface EdgeMessage extends ClusterMessage {

    /** @param status as Pekko spells it */
    record Node(String address, long uid, List<String> roles, String status, boolean reachable) {}

    /**
     * An edge node looks for a home. The reply is {@link Offer} or {@link Rejected}.
     *
     * @param roles null from a release before 0.5.0, which is rejected at its first heartbeat
     */
    record Find(String edge, @Nullable List<String> roles) implements EdgeMessage {}

    /** @param cutOff the sender has no majority, and is in the region of the recipient */
    record Offer(String core, boolean cutOff) implements EdgeMessage {}

    record Rejected(String core, String reason) implements EdgeMessage {}

    /**
     * Makes or keeps the recipient the home of the sender. The reply is {@link View} or {@link Rejected}.
     *
     * @param version of the sender's list of members
     * @param starved the sender is starting, and short of CPU
     * @param rests the sender has no traffic, and may leave out the next heartbeats
     */
    record Heartbeat(Node edge, long version, boolean starved, boolean rests) implements EdgeMessage {}

    /**
     * Also sent when the members change.
     *
     * @param registration changes whenever the recipient may have missed messages
     * @param stay changes whenever the recipient was unreachable or removed, so that changes went on without it
     * @param members null if the recipient has this version. The core nodes come first, in the order of their age
     * @param revision of the configuration that the sender runs
     * @param entries the digest of the sender's shared entries
     * @param cutOff as in {@link Offer}
     * @param roundTrips from the sender to the other regions
     */
    record View(
            String core,
            long registration,
            long stay,
            long version,
            @Nullable List<Node> members,
            @Nullable String leader,
            long revision,
            long entries,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean cutOff,

            @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonSetter(nulls = Nulls.AS_EMPTY)
            Map<String, Duration> roundTrips)
            implements EdgeMessage {}

    /** From the leader: the home of this registration is gone. */
    record Orphaned(long registration) implements EdgeMessage {}

    record Leave(Node edge) implements EdgeMessage {}

    record Left(String core) implements EdgeMessage {}
}
