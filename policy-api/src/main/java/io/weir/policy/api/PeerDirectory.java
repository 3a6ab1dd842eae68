package io.weir.policy.api;

import io.weir.protocol.http.ParsedResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The currently known peer caches. Thread-safe, never blocks. */
public interface PeerDirectory {
    /** For a node without peers. */
    PeerDirectory NONE = new PeerDirectory() {
        @Override
        public Group group() {
            return Group.ALONE;
        }

        @Override
        public @Nullable CachePeer peer(String member) {
            return null;
        }

        @Override
        public String token() {
            return "";
        }
    };

    /**
     * The nodes among which entries are distributed.
     *
     * @param self this node
     * @param members including this node; fewer than two means no peers
     */
    record Group(String self, List<String> members) {
        public static final Group ALONE = new Group("", List.of());

        public Group {
            members = List.copyOf(members);
        }
    }

    /** The cache of another node. Only those from {@link #peer} can be asked. */
    interface CachePeer {
        /** {@code host:port} of the node in the cluster. */
        String member();

        /** The credential that the node requires. */
        String token();
    }

    Group group();

    /** Null if the member's address is unknown. */
    @Nullable
    CachePeer peer(String member);

    /** The token that peers must present; if empty, all are rejected. */
    String token();

    /** Receives a peer cache's reply, on the requesting loop. */
    interface PeerReplyListener {
        /** @param head valid during the call only */
        void onHead(ParsedResponse head);

        /** The peer reported progress; the timeout restarts. */
        default void onProgress() {}

        /** Receives body data; the callee owns the array. */
        void onData(byte[] data);

        /** Called after each second without body data. Returns whether to keep waiting. */
        boolean onSilence();

        /** The reply is complete. No further calls follow. */
        void onEnd();

        /** The peer was unreachable, timed out or sent an incomplete reply. No further calls follow. */
        void onFailure();

        /** The request was not sent, because no connection became available in time. No further calls follow. */
        default void onNotSent() {
            onFailure();
        }
    }
}
