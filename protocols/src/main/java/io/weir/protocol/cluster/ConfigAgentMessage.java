package io.weir.protocol.cluster;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Messages to a node's configuration agent. The epoch increases with each incarnation of the writer; an agent ignores
 * epochs older than one it has reported to.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "is")
@JsonSubTypes({
    @JsonSubTypes.Type(value = ConfigAgentMessage.Lead.class, name = "lead"),
    @JsonSubTypes.Type(value = ConfigAgentMessage.Prepare.class, name = "prepare"),
    @JsonSubTypes.Type(value = ConfigAgentMessage.Commit.class, name = "commit"),
    @JsonSubTypes.Type(value = ConfigAgentMessage.Abort.class, name = "abort"),
    @JsonSubTypes.Type(value = ConfigAgentMessage.CatchUp.class, name = "catch-up"),
    @JsonSubTypes.Type(value = ConfigAgentMessage.Current.class, name = "current"),
    @JsonSubTypes.Type(value = ConfigAgentMessage.Fetch.class, name = "fetch")
})
public sealed interface ConfigAgentMessage extends ClusterMessage {

    /** Sent by the writer; valid until a newer epoch is seen. */
    sealed interface OfWriter extends ConfigAgentMessage {
        long epoch();
    }

    /** A new writer asks for the agent's report. */
    record Lead(long epoch) implements OfWriter {}

    /** First phase: fetch the configuration from {@code source}, stage it and persist it as a candidate. */
    record Prepare(
            long epoch,
            long round,
            ConfigMark mark,
            ActorRef<ConfigAgentMessage> source,
            ActorRef<ConfigWriterMessage> replyTo)
            implements OfWriter {}

    /** Second phase: activate the round's candidate. */
    record Commit(long epoch, long round, ActorRef<ConfigWriterMessage> replyTo) implements OfWriter {}

    /**
     * Discards any candidate.
     *
     * @param burn never reuse its number, which may have been live on a departed member
     */
    record Abort(long epoch, boolean burn) implements OfWriter {}

    /** The cluster has {@code mark} live: fetch it from {@code source}, stage and activate it. */
    record CatchUp(long epoch, ConfigMark mark, ActorRef<ConfigAgentMessage> source) implements OfWriter {}

    /**
     * Confirms that the agent's stored revision is live.
     *
     * @param highest the highest number used, which future writers must not reuse
     */
    record Current(long epoch, long revision, long highest) implements OfWriter {}

    /** Requests one chunk of a configuration, by 0-based index. The hash {@code BASE..HASH} requests a difference. */
    record Fetch(String hash, int index, ActorRef<Chunk> replyTo) implements ConfigAgentMessage {}

    /** @param count the total number of chunks; 0 if the configuration is not available */
    record Chunk(String hash, int index, int count, byte[] bytes) implements ClusterMessage {}
}
