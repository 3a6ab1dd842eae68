package io.weir.node.log;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A message of the log between nodes. Names of types and fields are part of the protocol; unknown fields are ignored. */
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
@JsonSubTypes({
    @JsonSubTypes.Type(Frame.Hello.class),
    @JsonSubTypes.Type(Frame.Raft.class),
    @JsonSubTypes.Type(Frame.Request.class),
    @JsonSubTypes.Type(Frame.Relay.class),
    @JsonSubTypes.Type(Frame.Propose.class),
    @JsonSubTypes.Type(Frame.Read.class),
    @JsonSubTypes.Type(Frame.Sync.class),
    @JsonSubTypes.Type(Frame.Remove.class),
    @JsonSubTypes.Type(Frame.Done.class),
    @JsonSubTypes.Type(Frame.Found.class),
    @JsonSubTypes.Type(Frame.Update.class),
    @JsonSubTypes.Type(Frame.Await.class),
    @JsonSubTypes.Type(Frame.Applied.class),
    @JsonSubTypes.Type(Frame.Select.class),
    @JsonSubTypes.Type(Frame.Selected.class),
    @JsonSubTypes.Type(Frame.Watch.class),
    @JsonSubTypes.Type(Frame.Watched.class),
    @JsonSubTypes.Type(Frame.Fetch.class),
    @JsonSubTypes.Type(Frame.ServerBlock.class),
    @JsonSubTypes.Type(Frame.ClientBlock.class)
})
@SuppressWarnings("ArrayRecordComponent")
public sealed interface Frame {
    /** For the {@link LogServer} of a core node. */
    sealed interface ToServer extends Frame {}

    /** For the {@link LogClient} of any node. */
    sealed interface ToClient extends Frame {}

    /** The content of a {@link Request}. */
    sealed interface Call extends Frame {}

    /** How far the sender has seen a voter's disk: an earlier state of it is an old copy. */
    record Seen(String id, long committed) {}

    /**
     * @param asks whether the sender wants a reply
     * @param addresses of other core nodes that the sender hears
     * @param group the final one; only from a leader
     * @param term of the sender's last final entry
     * @param digest the sender's latest
     * @param reach null from a node that is too old to be a member
     * @param summary of the sender's data, only for a node of another cluster
     */
    record Hello(
            Peer from,
            Seen you,
            boolean asks,
            List<String> addresses,
            @Nullable Group group,
            int term,
            Digests.@Nullable Digest digest,
            @Nullable Reach reach,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String summary)
            implements ToServer {}

    /**
     * The core nodes around the sender, by their sorted addresses.
     *
     * @param members those in its cluster of actor systems
     * @param links those that it hears, and that have lately confirmed that they hear it
     */
    record Reach(List<String> members, List<String> links) {}

    record Raft(Peer from, Seen you, RaftWire.Message message) implements ToServer {}

    /**
     * A node that cannot handle it passes it on. The reply goes to the origin.
     *
     * @param via set if the origin may have no link to the leader: the last node that has passed the request on, which then passes on
     *     the reply
     */
    record Request(
            String origin,
            int hops,
            Call call,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String via) implements ToServer {
        public Request(String origin, int hops, Call call) {
            this(origin, hops, call, null);
        }

        Request passedOnBy(String node) {
            return new Request(origin, hops + 1, call, via == null ? null : node);
        }
    }

    /** Only a node that has named itself in {@link Request#via} gets it. */
    record Relay(String origin, Frame reply) implements ToServer {}

    /** A session has one batch of commands under way at a time, so a repeated or late one has no effect. */
    record Propose(long session, long sequence, byte[] commands) implements Call {}

    /** @param set empty if only the position is wanted; {@link Change#UNFOLLOWED} for the names of those sets and of all tables */
    record Read(long id, String set) implements Call {}

    /**
     * The rows with these keys, or with a limit those from the first key on.
     *
     * @param atLeast above 0, any voter replies that has applied this index. Otherwise only the leader does
     */
    record Select(long id, String table, byte[] keys, int limit, long atLeast) implements Call {}

    /** Reads from the {@link CountFeeds} of the voter that gets it, and is never passed on. */
    record Watch(long id, String table, int shift, FeedCursor cursor) implements Call {}

    record Sync(Position from) implements Call {}

    /** Removes the voter with this name, unless it runs. */
    record Remove(long id, String name) implements Call {}

    /**
     * @param rejected the numbers of the commands whose conditions did not hold
     * @param index of the last entry that was applied
     * @param refused the numbers of the rows that exceeded their ceiling, among those of all {@link Rows.Op#CLAIM}s of the batch
     * @param counts of these rows at that index
     */
    record Done(
            long session,
            long sequence,
            Position position,
            List<Integer> rejected,
            long index,
            List<Integer> refused,
            List<Long> counts)
            implements ToClient {}

    record Selected(long id, long index, byte[] rows) implements ToClient {}

    /** See {@link FeedPage}. */
    record Watched(long id, long index, boolean restarted, byte[] rows, FeedCursor cursor) implements ToClient {}

    record Found(long id, Position position, Map<String, String> texts) implements ToClient {}

    /**
     * @param from the index that the changes follow, or {@link #WHOLE}
     * @param whole the followed tables, if this is a {@link #WHOLE} for another node
     */
    record Update(
            long from,
            Position to,
            List<Change> changes,
            List<Rows> rows,
            @Nullable Whole whole) implements ToClient {
        static final long WHOLE = -1;
    }

    /** @param source the address of a node that has the bases */
    record Whole(String source, Tables.Saved tables) {}

    /**
     * Asks for a block of the base of a table.
     *
     * @param known of a base that the origin has already
     */
    record Fetch(
            String origin,
            boolean forServer,
            String table,
            long offset,
            @Nullable Position known) implements ToServer {}

    record ServerBlock(String source, TableDisk.Block block) implements ToServer {}

    record ClientBlock(String source, TableDisk.Block block) implements ToClient {}

    /** @param onArrival see {@link LogClient#await(String, Position, boolean, java.time.Duration)} */
    record Await(String origin, long id, Position position, boolean onArrival) implements ToClient {}

    record Applied(long id) implements ToClient {}

    static byte[] encode(Frame frame) {
        return Cbor.encode(frame);
    }

    static Frame decode(byte[] bytes) {
        return Cbor.decode(bytes, Frame.class);
    }
}
