package io.weir.protocol.cluster;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** Checks whether shared entries have been replicated to a node and applied. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "is")
@JsonSubTypes({
    @JsonSubTypes.Type(value = EntryMessage.Await.class, name = "await"),
    @JsonSubTypes.Type(value = EntryMessage.Compare.class, name = "compare")
})
public sealed interface EntryMessage extends ClusterMessage {
    /**
     * The node replies once it has the entry, or never if that takes more than a few seconds.
     *
     * @param text the expected value; empty for a removal
     */
    record Await(String id, String text, ActorRef<Held> replyTo) implements EntryMessage {}

    /**
     * Checks whether another node has the same entries.
     *
     * @param look echoed in the reply
     * @param digest of all entries
     */
    record Compare(int look, long digest, ActorRef<Compared> replyTo) implements EntryMessage {}

    /** @param shards the digest of each shard if they differ */
    record Compared(int look, boolean same, @Nullable List<Long> shards) implements ClusterMessage {}

    /** @param node the name of the node that holds it */
    record Held(String node) implements ClusterMessage {}
}
