package io.weir.node.sessions.former;

import io.weir.node.cluster.Members;
import io.weir.protocol.cluster.SessionDeskMessage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.Member;

/** The session agents of all nodes, this one included. */
record SessionNodes(List<ActorRef<SessionDeskMessage>> cores, List<ActorRef<SessionDeskMessage>> edges) {
    static final SessionNodes NONE = new SessionNodes(List.of(), List.of());

    /** Edge nodes make up for missing core nodes, up to this number of copies. */
    private static final int MIN_COPIES = 2;

    static SessionNodes of(Set<ActorRef<SessionDeskMessage>> agents, Members members) {
        Set<Address> edges = members.edges().stream().map(Member::address).collect(Collectors.toSet());
        var byRole = agents.stream()
                .sorted(Comparator.comparing(ActorRef::toString))
                .collect(Collectors.partitioningBy(
                        agent -> isRemote(agent) ? edges.contains(agent.path().address()) : !members.isCore()));
        return new SessionNodes(byRole.getOrDefault(false, List.of()), byRole.getOrDefault(true, List.of()));
    }

    /**
     * Where an owner sends an assignment: to the other core nodes, and to the edge nodes that may have an outdated one.
     *
     * @param outdated as in {@link PartitionTable.Result}
     */
    List<ActorRef<SessionDeskMessage>> recipients(int partition, long outdated) {
        List<ActorRef<SessionDeskMessage>> all =
                new ArrayList<>(cores.stream().filter(SessionNodes::isRemote).toList());
        for (int i = 0; i < edges.size() && (outdated != 0 || all.size() < MIN_COPIES); i++) {
            ActorRef<SessionDeskMessage> edge = edges.get((partition + i) % edges.size());
            if (all.size() < MIN_COPIES || (outdated & bit(edge)) != 0) {
                all.add(edge);
            }
        }
        return all;
    }

    /** The same order on all nodes. The oldest is first, because one that has just started is slow. */
    List<ActorRef<SessionDeskMessage>> coresInOrder(Address self, Optional<Address> oldest) {
        Comparator<Address> order = Comparator.comparing((Address address) -> !oldest.equals(Optional.of(address)))
                .thenComparing(Address::toString);
        return cores.stream()
                .sorted(Comparator.comparing(
                        core -> isRemote(core) ? core.path().address() : self, order))
                .toList();
    }

    /** Of the node that has this actor. */
    static long bit(ActorRef<?> actor) {
        return PartitionTable.bit(actor.path().address());
    }

    /** A reference within this node has no host. */
    private static boolean isRemote(ActorRef<?> actor) {
        return actor.path().address().hasGlobalScope();
    }
}
