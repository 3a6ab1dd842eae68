package io.weir.node.limits;

import io.weir.node.cluster.MemberBatches;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.PeerConnections;
import io.weir.node.cluster.Wire;
import io.weir.node.cluster.decide.AskPace;
import io.weir.node.limits.decide.LeaseMessage;
import io.weir.node.limits.decide.LimitNode;
import io.weir.node.limits.decide.MemberMessage;
import io.weir.protocol.cluster.LimitMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects what this node has for each member, and sends it as one message. Requests for leases go out at once if the member
 * has replied to the previous ones, and otherwise with that reply, so batches grow with the load. A peer connection replies so soon
 * that they would stay small, so {@link AskPace} spaces them out. Confined to the limit agent.
 */
final class LimitOutbox implements LimitNode.Network {

    /** A batch does not wait longer for the reply to its predecessor, which may have a long way. */
    private static final long MAX_HOLD_NANOS = 5_000_000;

    private final String self;
    private final Wire<Object> wire;
    private final PeerConnections connections;
    private final MemberBatches batches;
    private final AskPace pace;

    /** Null within a region, where {@link #head} takes its place. */
    private final @Nullable LimitShards shards;

    private final Supplier<String> head;
    private final Map<String, Peer> peers = new HashMap<>();
    private final List<Peer> pending = new ArrayList<>();
    private final Queue<MemberMessage> local = new ArrayDeque<>();
    private boolean closed;

    private static final class Peer {
        final String id;
        final BatchWriter batch;
        boolean pending;
        boolean urgent;
        boolean hasAsks;
        /** Whether the batch of {@link #askedNanos} has had no reply. */
        boolean asked;

        long askedNanos;

        Peer(String id, BatchWriter batch) {
            this.id = id;
            this.batch = batch;
        }
    }

    LimitOutbox(String self, LimitCircle circle, @Nullable LimitShards shards, Supplier<String> head, long nowNanos) {
        this.head = head;
        this.self = self;
        this.wire = circle.wire;
        this.connections = circle.connections;
        this.batches = new MemberBatches(self, wire, connections, circle.channel);
        this.pace = new AskPace(nowNanos);
        this.shards = shards;
    }

    void members(Members members, long nowNanos) {
        peers.keySet().retainAll(Members.ids(members.all()));
        pace.setMembers(members.count(), nowNanos);
        // Within a region, the head keeps the shares of members that it cannot reach.
        batches.setMembers(members, shards != null);
        Members.ids(members.others())
                .forEach(member -> peers.computeIfAbsent(member, id -> new Peer(id, new BatchWriter(self))));
    }

    @Override
    public void send(String member, MemberMessage message) {
        Peer peer = peers.get(member);
        if (peer != null) {
            add(peer, message);
        } else if (member.equals(self)) {
            local.add(message);
        }
    }

    private void add(Peer peer, MemberMessage message) {
        if (peer.batch.size() > BatchWriter.FULL_BYTES) {
            batches.send(peer.id, peer.batch.finish(), System.nanoTime());
        }
        peer.batch.add(message);
        if (message instanceof LeaseMessage.Ask) {
            peer.hasAsks = true;
        } else if (!(message instanceof LeaseMessage.Return back) || back.urgent()) {
            peer.urgent = true;
        }
        markPending(peer);
    }

    /** See {@link MemberBatches#open}. */
    MemberBatches.@Nullable Arrival open(byte[] message) {
        return batches.open(message);
    }

    private void markPending(Peer peer) {
        if (!peer.pending) {
            peer.pending = true;
            pending.add(peer);
        }
    }

    /** A batch has arrived. One with requests gets a reply in any case, which releases the member's next batch. */
    void received(String member, MemberBatches.Arrival arrival, boolean hadAsks, long nowNanos) {
        Peer peer = peers.get(member);
        if (peer != null) {
            batches.onReceived(member, arrival, nowNanos);
            peer.asked = false;
            if (hadAsks) {
                peer.urgent = true;
                markPending(peer);
            }
        }
    }

    @Override
    public void route(int partition, LeaseMessage message) {
        if (shards == null) {
            send(head.get(), message);
        } else {
            tell(partition, RoutedMessages.toOwner(self, wire.ref(), message));
        }
    }

    @Override
    public void start(int partition) {
        tell(partition, new LimitMessage.Rouse());
    }

    private void tell(int partition, LimitMessage message) {
        if (!closed && shards != null) {
            shards.tell(partition, message);
        }
    }

    /** Ends all messages to other nodes. Do not set the members again. */
    void close() {
        closed = true;
        peers.clear();
        pending.clear();
    }

    /** The messages of this node to itself. */
    Queue<MemberMessage> local() {
        return local;
    }

    /**
     * Returns the nanoseconds after which it must be called again for requests that wait for their round; 0 if there are none.
     *
     * @param all also the messages that could wait
     */
    long flush(boolean all, long nowNanos) {
        // Pekko's timer is too coarse for the pace.
        long wait = connections.inLoop() ? pace.waitNanos(nowNanos) : 0;
        boolean asks = false;
        int kept = 0;
        for (int i = 0; i < pending.size(); i++) {
            Peer peer = pending.get(i);
            boolean due = peer.hasAsks && (all || !peer.asked || nowNanos - peer.askedNanos >= MAX_HOLD_NANOS);
            asks |= due;
            if (peer.urgent || (peer.hasAsks ? due && wait == 0 : all)) {
                flush(peer, nowNanos);
            } else {
                pending.set(kept++, peer);
            }
        }
        while (pending.size() > kept) {
            pending.removeLast();
        }
        if (asks && wait == 0) {
            pace.onRound(nowNanos);
        }
        return asks ? wait : 0;
    }

    private void flush(Peer peer, long nowNanos) {
        batches.send(peer.id, peer.batch.finish(), nowNanos);
        if (peer.hasAsks) {
            peer.asked = true;
            peer.askedNanos = nowNanos;
        }
        peer.hasAsks = false;
        peer.urgent = false;
        peer.pending = false;
    }

    boolean isEmpty() {
        return pending.isEmpty();
    }
}
