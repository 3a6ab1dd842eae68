package io.weir.protocol.cluster;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** Messages to the singleton configuration writer. {@code member} is a member's unique address. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "is")
@JsonSubTypes({
    @JsonSubTypes.Type(value = ConfigWriterMessage.Report.class, name = "report"),
    @JsonSubTypes.Type(value = ConfigWriterMessage.Staged.class, name = "staged"),
    @JsonSubTypes.Type(value = ConfigWriterMessage.NotStaged.class, name = "not-staged"),
    @JsonSubTypes.Type(value = ConfigWriterMessage.Committed.class, name = "committed"),
    @JsonSubTypes.Type(value = ConfigWriterMessage.NotCommitted.class, name = "not-committed"),
    @JsonSubTypes.Type(value = ConfigWriterMessage.Propose.class, name = "propose"),
    @JsonSubTypes.Type(value = ConfigWriterMessage.ListRevisions.class, name = "list")
})
public sealed interface ConfigWriterMessage extends ClusterMessage {
    /**
     * A node's persisted state, sent periodically and after each change.
     *
     * @param epoch the newest writer epoch seen; 0 if none
     * @param candidate the staged but undecided revision; 0 if none
     * @param highest the highest number that must not be reused
     */
    record Report(
            String member,
            String node,
            long epoch,
            ConfigMark live,
            long candidate,
            long highest,
            ActorRef<ConfigAgentMessage> agent)
            implements ConfigWriterMessage {}

    record Staged(long epoch, long round, String member) implements ConfigWriterMessage {}

    /** @param refused true if staging rejected the configuration; false if fetching or storing failed */
    record NotStaged(long epoch, long round, String member, String reason, boolean refused)
            implements ConfigWriterMessage {}

    /** Durable and in use on that node. */
    record Committed(long epoch, long round, String member) implements ConfigWriterMessage {}

    record NotCommitted(long epoch, long round, String member, String reason) implements ConfigWriterMessage {}

    /**
     * Proposes a configuration available from {@code source}.
     *
     * @param ifMatch the live revision it is based on
     * @param initial whether it is a node's startup configuration
     * @param repeated a retry, which an earlier writer may already have decided
     * @param patienceMillis the caller's timeout, after which it must not start
     * @param retries if it is stale, the source sends another proposal, which should be next
     */
    record Propose(
            String hash,
            long ifMatch,
            boolean dryRun,
            boolean initial,
            boolean repeated,
            String author,
            long patienceMillis,
            ActorRef<ConfigAgentMessage> source,
            ActorRef<Decided> replyTo,
            boolean retries,
            ConfigMark.@Nullable Note note)
            implements ConfigWriterMessage {
        public Propose again(long leftMillis) {
            return new Propose(
                    hash, ifMatch, dryRun, initial, true, author, leftMillis, source, replyTo, retries, note);
        }
    }

    record ListRevisions(ActorRef<Revisions> replyTo) implements ConfigWriterMessage {}

    /**
     * Live revisions by node name.
     *
     * @param live the cluster's revision; -1 if not yet known; 0 if none
     */
    record Revisions(Map<String, Long> byNode, long live) implements ClusterMessage {}

    /**
     * The result of a proposal.
     *
     * @param base the previous revision; equals {@code revision} if nothing changed, -1 if unknown
     * @param node the node that rejected it; may be empty
     */
    record Decided(Verdict verdict, long revision, long base, String node, String reason) implements ClusterMessage {}

    /** Mirrors the outcomes of the node's configuration service. */
    enum Verdict {
        ACCEPTED,
        STALE,
        REFUSED,
        UNAVAILABLE
    }
}
