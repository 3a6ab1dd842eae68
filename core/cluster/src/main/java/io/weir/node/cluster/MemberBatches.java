package io.weir.node.cluster;

import io.weir.node.cluster.decide.Detour;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.Member;
import org.jspecify.annotations.Nullable;

/**
 * Carries the batches of one member's limits or sessions: on the {@link PeerConnections} if it can, and otherwise through Pekko. Where the
 * link of an edge node fails, they take a {@link Detour}. A batch may be lost, and must not begin with the byte 0. Not thread-safe.
 */
public final class MemberBatches {
    private final String self;
    private final Wire<Object> wire;
    private final PeerConnections connections;
    private final PeerConnections.Channel channel;
    private final Map<String, Peer> peers = new HashMap<>();

    /** For a guest and the core nodes, by member: the way that needs no trial. */
    private final Map<String, String> homes = new HashMap<>();

    private record Peer(String id, ActorRef<Object> agent, Detour detour) {}

    /** @param via the member that has passed it on, or {@link Detour#DIRECT} */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Arrival(byte[] batch, String via) {}

    /** @param self the id of this member */
    public MemberBatches(String self, Wire<Object> wire, PeerConnections connections, PeerConnections.Channel channel) {
        this.self = self;
        this.wire = wire;
        this.connections = connections;
        this.channel = channel;
    }

    /** @param detours whether core nodes pass batches on */
    public void setMembers(Members members, boolean detours) {
        peers.keySet().retainAll(Members.ids(members.all()));
        List<String> relays = members.active().stream()
                .filter(member -> detours && Members.isCore(member) && !members.isSelf(member))
                .sorted(Comparator.comparing(member -> !members.isNear(member)))
                .map(Members::id)
                .toList();
        homes.clear();
        for (Member member : members.others()) {
            members.relayTo(member.address())
                    .filter(_ -> detours)
                    .ifPresent(home -> homes.put(Members.id(member), Members.id(home)));
            Peer peer = peers.computeIfAbsent(
                    Members.id(member), id -> new Peer(id, wire.on(member.address()), new Detour()));
            boolean betweenCores = members.isCore() && Members.isCore(member);
            peer.detour.setRelays(relays.stream()
                    .filter(relay -> !betweenCores && !relay.equals(peer.id))
                    .toList());
        }
    }

    public void send(String member, byte[] batch, long nowNanos) {
        Peer peer = peers.get(member);
        if (peer == null) {
            return;
        }
        String home = homes.get(member);
        Peer relay = peers.get(home != null ? home : peer.detour.onSend(nowNanos));
        if (relay == null) {
            transmit(peer, batch);
        } else {
            transmit(relay, new RelayedBatch(relay.id, peer.id, batch).encode());
        }
    }

    private void transmit(Peer peer, byte[] message) {
        if (!connections.send(peer.id, channel, message)) {
            peer.agent.tell(message);
        }
    }

    /** Returns null if the message is for another member, and passes it on. Otherwise call {@link #onReceived} for its sender. */
    public @Nullable Arrival open(byte[] message) {
        if (!RelayedBatch.is(message)) {
            return new Arrival(message, Detour.DIRECT);
        }
        RelayedBatch relayed = RelayedBatch.decode(message);
        if (relayed.to().equals(self)) {
            return new Arrival(relayed.batch(), relayed.via());
        }
        Peer peer = peers.get(relayed.to());
        if (peer != null && relayed.via().equals(self)) {
            transmit(peer, message);
        }
        return null;
    }

    public void onReceived(String sender, Arrival arrival, long nowNanos) {
        Peer peer = peers.get(sender);
        if (peer != null) {
            peer.detour.onReceive(arrival.via, nowNanos);
        }
    }
}
