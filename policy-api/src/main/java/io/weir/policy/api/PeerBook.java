package io.weir.policy.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The currently known peer caches. Thread-safe, never blocks. */
public interface PeerBook {
    /** For a node without peers. */
    PeerBook NONE = new PeerBook() {
        @Override
        public Circle circle() {
            return Circle.ALONE;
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
    record Circle(String self, List<String> members) {
        public static final Circle ALONE = new Circle("", List.of());

        public Circle {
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

    Circle circle();

    /** Null if the member's address is unknown. */
    @Nullable
    CachePeer peer(String member);

    /** The token that peers must present; if empty, all are rejected. */
    String token();
}
