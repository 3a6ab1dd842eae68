package io.weir.node.log;

import java.util.Optional;
import java.util.stream.Stream;

/** What the parts of a {@link LogServer} share: this node, and what it knows of the others. Confined to the loop. */
final class LocalPeer {
    static final long TICK_MILLIS = 500;

    /** Between two attempts to use a disk that has failed, and between two searches for a voter that is away. */
    static final long RETRY_MILLIS = 2_000;

    final LogHost host;
    final Loop loop;
    final Network network;
    final LogStore store;
    final Peers peers;
    final Links links;

    Peer.Phase phase = Peer.Phase.RUNNING;

    /** A node that was removed gets no entry that says so. */
    Group leadersGroup = Group.NONE;

    LocalPeer(LogHost host, Loop loop, Network network, LogStore store) {
        this.host = host;
        this.loop = loop;
        this.network = network;
        this.store = store;
        peers = new Peers(loop);
        links = new Links(loop);
    }

    Peer self() {
        boolean led = store.voter().flatMap(Voter::leader).isPresent();
        Peer.Role role = leads() ? Peer.Role.LEADER : led ? Peer.Role.FOLLOWER : Peer.Role.APART;
        return new Peer(
                network.self(),
                store.id(),
                host.name(),
                store.history(),
                host.presence(),
                phase,
                role,
                store.stored(),
                store.voter().map(Voter::committed).orElse(0L));
    }

    boolean leads() {
        return store.voter().filter(Voter::leads).isPresent();
    }

    VoterPlan plan(Group group) {
        Stream<VoterPlan.Heard> others = peers.all().stream()
                .filter(peer -> peer.history().equals(store.history())
                        || !peer.history().exists())
                .map(peer -> new VoterPlan.Heard(
                        peer, peers.isAlive(peer.id()), peer.presence().member() && isMember(peer)));
        return new VoterPlan(
                store.id(),
                group,
                Stream.concat(Stream.of(new VoterPlan.Heard(self(), true, true)), others)
                        .toList(),
                host::regionOf);
    }

    /** The latest one that this node knows of. */
    Group group() {
        Group own = store.group();
        return leadersGroup.index() > own.index() && store.stored() > 0 && !leadersGroup.has(store.id())
                ? leadersGroup
                : own;
    }

    boolean isMember(Peer peer) {
        return host.members().containsKey(peer.presence().uid());
    }

    /** Empty unless this node leads, and no change of the voters is under way. */
    Optional<Group> ledGroup() {
        return store.voter().filter(Voter::leads).flatMap(Voter::finalGroup);
    }

    boolean isRunning() {
        return phase == Peer.Phase.RUNNING;
    }
}
