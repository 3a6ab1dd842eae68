package io.weir.node.log;

import io.microraft.RaftEndpoint;
import io.microraft.report.RaftGroupMembers;
import java.util.Collection;
import java.util.List;

/**
 * The nodes that store the log.
 *
 * @param index of the entry that made them so
 * @param members the voters, and the newcomers that are still catching up
 */
record Group(long index, List<VoterId> members, List<VoterId> voters) {
    static final Group NONE = new Group(0, List.of(), List.of());

    static Group of(long index, VoterId only) {
        return new Group(index, List.of(only), List.of(only));
    }

    static Group of(long index, Collection<RaftEndpoint> members, Collection<RaftEndpoint> voters) {
        return new Group(index, ids(members), ids(voters));
    }

    static Group of(RaftGroupMembers group) {
        return of(group.getLogIndex(), group.getMembers(), group.getVotingMembers());
    }

    private static List<VoterId> ids(Collection<RaftEndpoint> endpoints) {
        return endpoints.stream().map(VoterId.class::cast).toList();
    }

    boolean has(String id) {
        return members.stream().anyMatch(member -> member.id().equals(id));
    }

    boolean votes(String id) {
        return voters.stream().anyMatch(voter -> voter.id().equals(id));
    }

    boolean isMajority(long count) {
        return count * 2 > voters.size();
    }
}
