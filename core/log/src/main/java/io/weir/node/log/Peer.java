package io.weir.node.log;

import com.fasterxml.jackson.annotation.JsonProperty;

/**
 * What a core node says about itself.
 *
 * @param id its {@link VoterId}
 * @param history {@link History#NONE} until it has been admitted to a log
 * @param stored the index of the last entry on its disk
 * @param committed the same among the entries that it knows to be final
 */
public record Peer(
        String address,
        String id,
        String name,
        History history,
        Presence presence,
        Phase phase,
        Role role,
        long stored,
        long committed) {
    /**
     * Its place in the cluster of actor systems.
     *
     * @param uid of its actor system. The name in the annotation is that on the wire
     * @param majority whether the members that it reaches are a majority of the voters
     * @param listens whether it has opened the listeners of a configuration
     */
    public record Presence(
            @JsonProperty("incarnation") long uid,
            boolean member,
            boolean majority,
            boolean listens,
            Candidacy candidacy) {
        public Presence(long uid, boolean member, boolean majority, boolean listens) {
            this(uid, member, majority, listens, Candidacy.ANY_SEAT);
        }
    }

    /**
     * @param stands whether it wants to be admitted as a voter now
     * @param succeeds the name of a voter that it replaces as soon as that one does not run; may be empty
     */
    public record Candidacy(boolean stands, String succeeds) {
        public static final Candidacy NONE = new Candidacy(false, "");
        public static final Candidacy ANY_SEAT = new Candidacy(true, "");

        /** A voter that gives up its seat when it stops. No node has that name. */
        public static final Candidacy RESIGNS = new Candidacy(false, "(resigns)");
    }

    /** The steps of an orderly stop. */
    public enum Phase {
        RUNNING,
        STOPPING,
        /** It waits until the others have a majority without it. */
        LEAVING,
        GONE
    }

    /** Its part in the current term. */
    public enum Role {
        /** It hears no leader. */
        APART,
        FOLLOWER,
        LEADER
    }
}
