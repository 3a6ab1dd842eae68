package io.weir.node.sessions.decide;

import io.weir.node.sessions.decide.SessionItem.Held;
import io.weir.node.sessions.decide.SessionItem.Outcome;
import io.weir.node.sessions.decide.SessionItem.Promised;
import io.weir.node.sessions.decide.SessionItem.Write;
import org.jspecify.annotations.Nullable;

/** What nodes tell each other about sessions. A {@link SessionLink} delivers the items in order. */
public sealed interface SessionItem {
    /**
     * A compare-and-set, for the owner of the session's group.
     *
     * @param key for the sessions of release 0.7.0 and of the other scope, and for lists
     * @param lost the endpoint that {@code proposed} replaces: {@link #NONE}, {@link #ANY} or one that the proposer cannot use
     */
    record Proposal(String upstream, long id, String key, String proposed, String lost, Basis basis) {
        public static final String NONE = "";
        public static final String ANY = "*";

        boolean replaces(String endpoint) {
            return basis != Basis.FIRST_REQUEST
                    && !endpoint.equals(proposed)
                    && (lost.equals(ANY) || lost.equals(endpoint));
        }

        boolean replaces(Assignment entry) {
            return basis == Basis.FIRST_REQUEST
                    ? !entry.reused() && lost.equals(entry.endpoint())
                    : replaces(entry.endpoint());
        }

        SessionId session() {
            return new SessionId(upstream, id);
        }
    }

    /** Why an endpoint is proposed. */
    enum Basis {
        BALANCER,
        /** That of the key. */
        HASH,
        /** The proposer has it for the session already. */
        MEMORY,
        /** The lost endpoint has failed a request. That moves the session only if it was the only request. */
        FIRST_REQUEST
    }

    /** @param hops how many nodes have passed it on, as far as that matters */
    record Ask(long number, Proposal proposal, int hops) implements SessionItem {}

    enum Outcome {
        FOUND,
        /** The key has no session, and must follow the hash. */
        REFUSED,
        /** The node cannot reach an owner. */
        UNABLE
    }

    /**
     * @param entry if it is not chosen, it counts only for a keeper that has accepted its {@link Write}
     * @param owner as far as the sender knows, with its {@code epoch}
     */
    record Answer(long number, Outcome outcome, @Nullable Assignment entry, long epoch, String owner)
            implements SessionItem {}

    /**
     * From the owner, whose epoch is in the stamp.
     *
     * @param decisive whether the owner and one other keeper are a majority
     * @param awaited whether a request waits for the {@link Held}
     */
    record Write(Assignment entry, boolean decisive, boolean awaited) implements SessionItem {}

    /** The sender has accepted all writes of the group up to this one. */
    record Held(int group, long stamp) implements SessionItem {}

    /** The sender wants to own the group. The receiver sends all its entries of it, and then {@link Promised}. */
    record Prepare(int group, long epoch) implements SessionItem {}

    /** The sender accepts no write of an earlier epoch. */
    record Promised(int group, long epoch) implements SessionItem {}

    /** The sender has promised this later epoch. Its owner is empty if it is not known. */
    record Deposed(int group, long epoch, String owner) implements SessionItem {}

    /**
     * An entry, as the report of a use or as a part of a group. It is no vote.
     *
     * @param current whether it comes from the owner
     */
    record Known(Assignment entry, boolean current) implements SessionItem {}
}
