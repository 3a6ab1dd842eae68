package io.weir.protocol.cluster;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** Messages to each node's rate limit service. Nodes are identified by unique address. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "is")
@JsonSubTypes({
    @JsonSubTypes.Type(value = LimitDeskMessage.Grants.class, name = "grants"),
    @JsonSubTypes.Type(value = LimitDeskMessage.Pings.class, name = "pings"),
    @JsonSubTypes.Type(value = LimitDeskMessage.Pongs.class, name = "pongs"),
    @JsonSubTypes.Type(value = LimitDeskMessage.Store.class, name = "store"),
    @JsonSubTypes.Type(value = LimitDeskMessage.Stored.class, name = "stored"),
    @JsonSubTypes.Type(value = LimitDeskMessage.Fetch.class, name = "fetch"),
    @JsonSubTypes.Type(value = LimitDeskMessage.Fetched.class, name = "fetched")
})
public sealed interface LimitDeskMessage extends ClusterMessage {
    /** An owner's reply to one {@link LimitMessage.Asks}. */
    record Grants(long incarnation, List<LimitTerms> terms, List<Grant> grants) implements LimitDeskMessage {}

    /**
     * @param lease 0 if nothing was granted
     * @param lifeNanos counted from {@code askSent}
     * @param pauseNanos the time until tokens are available; 0 allows an immediate retry
     * @param rest the bucket's unleased tokens; 0 from owners that do not report it
     */
    record Grant(
            int terms, byte[] key, long lease, long tokens, long lifeNanos, long pauseNanos, long askSent, long rest) {}

    /**
     * The pings of all partitions that a node owns, or a plain heartbeat if it owns none.
     *
     * @param fenced the sender has lost the majority and is only probing for members
     * @param echo the receiver's timestamp from its last pong; {@link Long#MIN_VALUE} if none
     * @param lagNanos how long before that pong the sender last had contact with a majority
     * @param members all that may have a share
     * @param partitions owned by the sender, parallel to {@code incarnations}
     * @param reporting partitions whose new owner requests the receiver's holdings
     */
    record Pings(
            String node,
            ActorRef<LimitDeskMessage> desk,
            boolean fenced,
            long pingSent,
            long echo,
            long lagNanos,
            List<String> members,
            int[] partitions,
            long[] incarnations,
            int[] reporting)
            implements LimitDeskMessage {}

    /**
     * The reply to {@link Pings}: the shares of all those partitions were dropped, except {@code refused}.
     *
     * @param member whether the sender considers the receiver a member
     * @param retired the sender is leaving and will never activate a share again
     * @param refused partitions for which the sender has seen a newer incarnation
     */
    record Pongs(
            String node,
            boolean fenced,
            boolean member,
            boolean retired,
            long pingSent,
            long pongSent,
            int[] refused,
            List<LimitTerms> terms,
            List<Report> reports)
            implements LimitDeskMessage {}

    /**
     * @param awake the share may have been used since the previous ping
     * @param awakeNanos for how long; 0 from nodes that do not report it
     */
    record Report(int partition, long incarnation, boolean awake, long awakeNanos, List<Held> held) {}

    /** A live lease. */
    record Held(int terms, byte[] key, long lease, long left, long lifeNanos) {}

    /**
     * An owner's slow buckets for a witness.
     *
     * @param whole all buckets, not only changed ones
     */
    record Store(String node, int partition, long incarnation, boolean whole, Copy copy) implements LimitDeskMessage {}

    /** The reply to {@link Store}. */
    record Stored(String node, int partition, long incarnation, long version) implements LimitDeskMessage {}

    /** Requests the copy from the preceding owner. */
    record Fetch(String node, int partition, long incarnation) implements LimitDeskMessage {}

    /** The reply to {@link Fetch}. */
    record Fetched(String node, int partition, long incarnation, Copy copy) implements LimitDeskMessage {}

    /** @param state null if there is no usable copy */
    record Copy(long version, List<String> witnesses, @Nullable LimitCarry state) {}
}
