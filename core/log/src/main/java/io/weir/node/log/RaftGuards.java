package io.weir.node.log;

import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteRequest;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Corrects faults of MicroRaft 0.9 from outside, by the messages that it gets and sends; {@code docs/dev/dependencies.md} lists them.
 * Confined to the thread of its node.
 */
final class RaftGuards {
    /** Fruitless elections in a row, after which a candidate asks for pre-votes again. */
    private static final int ELECTIONS = 4;

    private final RaftNode node;
    private final Map<RaftEndpoint, Long> matched = new HashMap<>();
    private final Map<RaftEndpoint, AppendEntriesSuccessResponse> held = new LinkedHashMap<>();
    private final Map<RaftEndpoint, Gap> gaps = new HashMap<>();
    private int matchedTerm;
    private int electionTerm;
    private int elections;

    private record Gap(long nextProbe, long followersLast) {}

    RaftGuards(RaftNode node) {
        this.node = node;
    }

    /** @param sendersLast the index of the sender's last entry */
    void deliver(RaftMessage message, long sendersLast) {
        if (message instanceof AppendEntriesSuccessResponse ack) {
            acknowledge(ack);
            return;
        }
        if (message instanceof AppendEntriesFailureResponse refusal) {
            gaps.put(refusal.getSender(), new Gap(refusal.getExpectedNextIndex() - 2, sendersLast));
        } else if (message instanceof PreVoteResponse reply
                && !reply.isGranted()
                && reply.getTerm() > node.getTerm().getTerm() + 1) {
            follow(reply.getTerm()); // the library does not learn a later term from a refused pre-vote
        }
        node.handle(message);
    }

    /** With an even number of voters, the library commits on half of them. It gets no acknowledgement until more have the entry. */
    private void acknowledge(AppendEntriesSuccessResponse ack) {
        if (ack.getTerm() != node.getTerm().getTerm()) {
            return;
        }
        if (ack.getTerm() != matchedTerm) {
            matchedTerm = ack.getTerm();
            matched.clear();
            held.clear();
        }
        matched.merge(ack.getSender(), ack.getLastLogIndex(), Math::max);
        AppendEntriesSuccessResponse earlier = held.put(ack.getSender(), ack);
        if (earlier != null && earlier.getLastLogIndex() > ack.getLastLogIndex()) {
            held.put(ack.getSender(), earlier);
            if (isSafe(ack)) {
                node.handle(ack);
            }
        }
        for (AppendEntriesSuccessResponse waiting : List.copyOf(held.values())) {
            if (isSafe(waiting)) {
                held.remove(waiting.getSender());
                node.handle(waiting);
            }
        }
    }

    /** The index of the last entry that the follower has acknowledged in this term. */
    long acknowledgedBy(RaftEndpoint follower) {
        return matchedTerm == node.getTerm().getTerm() ? matched.getOrDefault(follower, 0L) : 0;
    }

    /** The leader counts, because it queued its own sync when it sent the entry. */
    private boolean isSafe(AppendEntriesSuccessResponse ack) {
        Collection<RaftEndpoint> voters = node.getEffectiveMembers().getVotingMembers();
        return voters.size() % 2 == 1
                || !voters.contains(ack.getSender())
                || voters.stream()
                                .filter(voter -> voter.equals(node.getLocalEndpoint())
                                        || matched.getOrDefault(voter, 0L) >= ack.getLastLogIndex())
                                .count()
                        > voters.size() / 2;
    }

    /** Returns whether the message is to be sent. */
    boolean passes(RaftEndpoint to, RaftMessage message) {
        if (message instanceof VoteRequest || message instanceof PreVoteRequest) {
            if (message instanceof VoteRequest) {
                countElection(message.getTerm());
            }
            // A node that is no voter would count its own vote.
            return node.getEffectiveMembers().getVotingMembers().contains(node.getLocalEndpoint());
        }
        return !(message instanceof AppendEntriesRequest probe && refuses(to, probe));
    }

    /** A candidate that cannot win would raise the term for ever. */
    private void countElection(int term) {
        if (term != electionTerm) {
            elections = term == electionTerm + 1 ? elections + 1 : 1;
            electionTerm = term;
            if (elections % ELECTIONS == 0) {
                follow(term);
            }
        }
    }

    /** The library steps back one entry in a round trip. Probes beyond the follower's last entry are refused here at once. */
    private boolean refuses(RaftEndpoint follower, AppendEntriesRequest probe) {
        Gap gap = gaps.remove(follower);
        if (gap == null || probe.getPreviousLogIndex() != gap.nextProbe() || gap.nextProbe() <= gap.followersLast()) {
            return false;
        }
        gaps.put(follower, new Gap(gap.nextProbe() - 1, gap.followersLast()));
        node.handle(RaftWire.MODELS
                .createAppendEntriesFailureResponseBuilder()
                .setGroupId(RaftWire.GROUP_ID)
                .setSender(follower)
                .setTerm(probe.getTerm())
                .setExpectedNextIndex(gap.nextProbe() + 1)
                .setFlowControlSequenceNumber(probe.getFlowControlSequenceNumber())
                .build());
        return true;
    }

    /** The offer of an empty snapshot by a node that does not lead makes this one a follower in that term, and does nothing else. */
    private void follow(int term) {
        node.handle(RaftWire.MODELS
                .createInstallSnapshotRequestBuilder()
                .setGroupId(RaftWire.GROUP_ID)
                .setSender(node.getLocalEndpoint())
                .setTerm(term)
                .setSenderLeader(false)
                .setSnapshotIndex(0)
                .setSnapshottedMembers(List.of())
                .setGroupMembersView(RaftWire.view(Group.NONE))
                .build());
    }
}
