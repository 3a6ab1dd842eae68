package io.weir.protocol.cluster;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Messages to the owner of a limit partition ({@code docs/dev/limits.md}). Timestamps named {@code …Sent} are only echoed
 * to their sender.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "is")
@JsonSubTypes({
    @JsonSubTypes.Type(value = LimitMessage.Asks.class, name = "asks"),
    @JsonSubTypes.Type(value = LimitMessage.Inspect.class, name = "inspect"),
    @JsonSubTypes.Type(value = LimitMessage.Rouse.class, name = "rouse")
})
public sealed interface LimitMessage extends ClusterMessage {
    /**
     * A node's batch of lease requests and returns. An item's {@code terms} is an index into the list.
     *
     * @param node the member's unique address
     * @param desk the member's limit agent
     */
    record Asks(String node, ActorRef<Object> desk, List<LimitTerms> terms, List<Ask> asks, List<Back> returns)
            implements LimitMessage {}

    /**
     * @param waiting the number of waiting requests, including the next; 0 from nodes that do not report it
     * @param lease the node's current lease, with at most {@code left} tokens; 0 for none
     * @param charge above 0: not a lease request, but the costs that responses have reported
     */
    record Ask(int terms, byte[] key, long wanted, long waiting, long lease, long left, long askSent, long charge) {}

    /** Ends a lease and returns its unused {@code tokens}. */
    record Back(int terms, byte[] key, long lease, long tokens) {}

    /** Requests the state of one bucket, for the admin API. {@code reset} fills it first. */
    record Inspect(LimitTerms terms, byte[] key, boolean reset, ActorRef<Bucket> replyTo) implements LimitMessage {}

    /** Starts the partition's owner when a node finds it missing. */
    record Rouse() implements LimitMessage {}

    /** @param owner the owner's unique address */
    record Bucket(double tokens, long leased, String owner, List<BucketLease> leases) implements ClusterMessage {}

    /** @param node the member's unique address */
    record BucketLease(String node, long tokens, long endsInMillis) {}
}
