package io.weir.node.sessions.decide;

import java.util.ArrayList;
import java.util.List;

/** A proposal on its way to the owner. It comes from this node's requests, or from another member. */
final class SessionRequest {
    final SessionItem.Proposal proposal;

    /** Empty for this node. */
    final String origin;

    final long originsNumber;
    final int hops;

    /** For this node: those that get the result, or {@link #guess} if that takes too long. */
    final List<SessionNode.Reply> waiters = new ArrayList<>(1);

    String guess = "";
    long sinceNanos;

    /** Whether requests have got the guess. Later ones get it at once. */
    boolean guessed;

    /** The member whose answer it waits for. */
    String sentTo = "";

    SessionRequest(SessionItem.Proposal proposal, String origin, long originsNumber, int hops) {
        this.proposal = proposal;
        this.origin = origin;
        this.originsNumber = originsNumber;
        this.hops = hops;
    }

    int group() {
        return Assignment.group(proposal.id());
    }
}
