package io.weir.protocol.cluster;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** Checks whether shared entries have been replicated to a node and applied. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "is")
@JsonSubTypes({
    @JsonSubTypes.Type(value = EntryMessage.Await.class, name = "await"),
    @JsonSubTypes.Type(value = EntryMessage.Compare.class, name = "compare"),
    @JsonSubTypes.Type(value = EntryMessage.Sync.class, name = "sync"),
    @JsonSubTypes.Type(value = EntryMessage.Synced.class, name = "synced"),
    @JsonSubTypes.Type(value = EntryMessage.Push.class, name = "push")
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

    /**
     * An edge node asks its home for the shards that differ. The home replies once it has caught up itself.
     *
     * @param shards the digest of each shard; null to compare only the digest of all
     */
    record Sync(String edge, int look, long digest, @Nullable List<Long> shards) implements EntryMessage {}

    /** @param complete whether no other shard differs */
    record Synced(int look, Map<Integer, Map<String, String>> shards, boolean complete) implements EntryMessage {}

    /**
     * From a core node to its edge nodes.
     *
     * @param texts by id; an empty text means removed
     * @param digest of the shard after the change
     */
    record Push(String core, int shard, Map<String, String> texts, long digest) implements EntryMessage {}

    /** @param node the name of the node that holds it */
    record Held(String node) implements ClusterMessage {}
}
