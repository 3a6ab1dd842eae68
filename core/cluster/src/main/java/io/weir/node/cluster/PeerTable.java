package io.weir.node.cluster;

import io.weir.node.cluster.decide.FrameAcks;
import io.weir.node.state.NodeCalls;
import io.weir.node.state.PeerSockets;
import io.weir.node.support.OnDemandTask;
import io.weir.protocol.cluster.PeerMessage.There;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.cluster.Member;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens, watches and closes the {@link PeerConnections}. The node with the first message requests the other's port and token through
 * Pekko, connects, and sends the token with both ids. The other replies with an empty frame.
 *
 * <p>Pekko decides who is a member, and its users rely on a member being cut off before it is removed. So a connection ends as soon as its
 * member is unreachable, also if only the cluster port has failed. Confined to the loop, except where a method says otherwise.
 */
final class PeerTable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerTable.class);

    /** The request is the member's id: a restarted node shares its name with its predecessor for a while. */
    private static final NodeCalls.Topic<String, There> PORT =
            new NodeCalls.Topic<>("peer-frames-1", String.class, There.class);

    /** Without a connection, batches load the cluster port, on which the reply then comes late. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

    private static final long GIVE_UP_NANOS = 5_000_000_000L;
    private static final long MIN_PAUSE_NANOS = 500_000_000L;
    private static final long MAX_PAUSE_NANOS = 30_000_000_000L;

    /** One or two attempts fail whenever a node stops. */
    private static final int FAILURES_TO_REPORT = 4;

    private static final int CONTROL = 0;

    /** Has no receiver, but is acknowledged like any other channel. */
    private static final int PROBE = 255;

    private static final byte[] NOTHING = {};

    final PeerSockets sockets;
    private final ActorSystem<?> system;
    private final NodeCalls calls;
    private final BiConsumer<Integer, byte[]> receiver;
    private final SentMessages sent;
    private final OnDemandTask acknowledging;
    private final String token = newToken();
    private final Map<String, Peer> peers = new HashMap<>();
    private final Map<String, String> failures = new ConcurrentSkipListMap<>();
    private volatile boolean stale = true;
    private String self = "";

    /** They name the frames in {@link SentMessages}. */
    private interface PeerFrame {}

    private interface PeerAck {}

    /** A member that this node may have a connection to. */
    private static final class Peer {
        final String id;
        final Member member;
        final boolean far;

        @Nullable
        Connection connection;

        boolean gone;
        boolean connecting;
        long nextAttemptNanos = System.nanoTime();
        long pauseNanos = MIN_PAUSE_NANOS;
        int failures;

        Peer(String id, Member member, boolean far) {
            this.id = id;
            this.member = member;
            this.far = far;
        }
    }

    PeerTable(
            ActorSystem<?> system,
            NodeCalls calls,
            int port,
            PeerSockets sockets,
            BiConsumer<Integer, byte[]> receiver) {
        this.system = system;
        this.calls = calls;
        this.receiver = receiver;
        sent = SentMessages.of(system);
        this.sockets = sockets;
        acknowledging = new OnDemandTask(
                "peer-acks",
                Duration.ofNanos(FrameAcks.CHECK_NANOS),
                OnDemandTask.Scheduler.listed(calls.timers(), sockets::schedule),
                this::acknowledge);
        calls.serve(
                PORT,
                id -> id.equals(Members.id(Members.of(system).self()))
                        ? CompletableFuture.completedFuture(new There(port, token))
                        : CompletableFuture.failedFuture(new IOException("this node is not " + id)));
    }

    PeerSockets.Receiver accept() {
        return new Connection(null, NOTHING);
    }

    private static String newToken() {
        byte[] bytes = new byte[32];
        new SecureRandom().nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** Thread-safe. */
    void membersChanged() {
        stale = true;
    }

    /** Does nothing unless the members have changed. */
    void refresh() {
        if (!stale) {
            return;
        }
        stale = false;
        Members current = Members.of(system);
        String id = Members.id(current.self());
        Map<String, Peer> former = new HashMap<>(peers);
        peers.clear();
        if (!current.isRemoved()) {
            for (Member member : current.others()) {
                String other = Members.id(member);
                if (current.isReachable(member) && !current.ended().contains(other)) {
                    Peer known = id.equals(self) ? former.remove(other) : null;
                    peers.put(other, known != null ? known : new Peer(other, member, !current.isNear(member)));
                }
            }
        }
        self = id;
        for (Peer peer : former.values()) {
            peer.gone = true;
            failures.remove(peer.id);
            if (peer.connection != null) {
                peer.connection.close();
            }
        }
    }

    boolean send(String member, int channel, byte[] message) {
        refresh();
        Peer peer = peers.get(member);
        if (peer == null) {
            return false;
        }
        long now = System.nanoTime();
        Connection connection = peer.connection;
        if (connection == null) {
            connectIfDue(peer, now);
            return false;
        }
        long trips = peer.far ? 2 * RoundTrips.get(system).longest().toNanos() : 0;
        long late = connection.acks.waitNanos(now) - trips;
        if (late >= GIVE_UP_NANOS) {
            connection.close();
        }
        if (connection.acks.isStalled(trips, now)) {
            return false;
        }
        if (connection.acks.isInDoubt(now)) {
            if (!connection.acks.awaitsAck()) {
                connection.write(PROBE, connection.acks.onSend(now), NOTHING);
                sent.add(PeerAck.class, peer.member.address());
            }
            return false;
        }
        connection.write(channel, connection.acks.onSend(now), message);
        sent.add(PeerFrame.class, peer.member.address());
        return true;
    }

    private boolean acknowledge() {
        long now = System.nanoTime();
        boolean owes = false;
        for (Peer peer : peers.values()) {
            Connection connection = peer.connection;
            if (connection != null && connection.acks.isAckDue(now)) {
                connection.write(CONTROL, connection.acks.acknowledge(), NOTHING);
                sent.add(PeerAck.class, peer.member.address());
            }
            owes |= connection != null && connection.acks.owes();
        }
        return owes;
    }

    private void connectIfDue(Peer peer, long nowNanos) {
        if (peer.connecting || nowNanos - peer.nextAttemptNanos < 0) {
            return;
        }
        peer.connecting = true;
        String from = self;
        calls.call(Members.name(peer.member), PORT, peer.id, CALL_TIMEOUT)
                .thenAcceptAsync(
                        there -> {
                            InetSocketAddress address = resolve(peer.member, there.port());
                            byte[] greeting = String.join("\n", there.token(), peer.id, from)
                                    .getBytes(StandardCharsets.UTF_8);
                            sockets.execute(() -> sockets.connect(address, new Connection(peer, greeting)));
                        },
                        system.dispatchers().lookup(DispatcherSelector.blocking()))
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        sockets.execute(() -> endAttempt(peer));
                    }
                });
    }

    /** Blocks. */
    private InetSocketAddress resolve(Member member, int port) {
        return NodeScope.of(system)
                .environment()
                .peerRoutes()
                .route(
                        (Integer) member.address().port().get(),
                        new InetSocketAddress(member.address().host().get(), port));
    }

    /** The pause grows until a connection has lasted, so that one which fails at once does not lose a message each time. */
    private static void endAttempt(Peer peer) {
        peer.connecting = false;
        peer.nextAttemptNanos = System.nanoTime() + peer.pauseNanos;
        peer.pauseNanos = Math.min(2 * peer.pauseNanos, MAX_PAUSE_NANOS);
    }

    private boolean isCurrent(Peer peer) {
        refresh();
        return !peer.gone;
    }

    private void onFailure(Peer peer, String reason) {
        endAttempt(peer);
        if (isCurrent(peer) && peer.connection == null && ++peer.failures == FAILURES_TO_REPORT) {
            String text = "the peer port of " + Members.name(peer.member) + " cannot be reached (" + reason + ")";
            failures.put(peer.id, text);
            LOG.warn("{}, so the messages of rate limits take the cluster port (weir.cluster.peer-port)", text);
        }
    }

    /** Thread-safe. */
    List<String> failures() {
        return List.copyOf(failures.values());
    }

    /** One connection, from its greeting on. */
    private final class Connection implements PeerSockets.Receiver {
        final FrameAcks acks = new FrameAcks(System.nanoTime());

        /** Whether this node has opened it. */
        private final boolean own;

        private final byte[] greeting;

        /** Null until an accepted connection has named its member. */
        private @Nullable Peer peer;

        private PeerSockets.@Nullable Socket socket;
        private boolean established;
        private long establishedNanos;

        Connection(@Nullable Peer peer, byte[] greeting) {
            this.peer = peer;
            this.own = peer != null;
            this.greeting = greeting;
        }

        @Override
        public void onOpen(PeerSockets.Socket opened) {
            socket = opened;
            if (own) {
                write(CONTROL, 0, greeting);
            }
        }

        @Override
        public void onFrame(int channel, int acknowledged, byte[] payload) {
            Peer sender = own || established ? peer : identify(payload);
            if (sender == null || !isCurrent(sender)) {
                close();
            } else if (!established) {
                establish(sender);
            } else {
                long now = System.nanoTime();
                acks.onAcknowledged(acknowledged, now);
                if (channel != CONTROL) {
                    acks.onReceive(now);
                    acknowledging.wake();
                    receiver.accept(channel, payload);
                }
            }
        }

        private @Nullable Peer identify(byte[] payload) {
            refresh();
            String[] parts = new String(payload, StandardCharsets.UTF_8).split("\n", -1);
            return parts.length == 3
                            && MessageDigest.isEqual(
                                    parts[0].getBytes(StandardCharsets.UTF_8), token.getBytes(StandardCharsets.UTF_8))
                            && parts[1].equals(self)
                    ? peers.get(parts[2])
                    : null;
        }

        /** If both nodes have connected at once, both keep the connection of the one with the lower id. */
        private void establish(Peer with) {
            peer = with;
            Connection other = with.connection;
            if (other != null && other.own != own && own != self.compareTo(with.id) < 0) {
                close();
                return;
            }
            established = true;
            establishedNanos = System.nanoTime();
            with.connection = this;
            with.connecting &= !own;
            with.failures = 0;
            if (other != null) {
                other.close();
            }
            if (!own) {
                write(CONTROL, 0, NOTHING);
            }
            if (failures.remove(with.id) != null) {
                LOG.info("the peer port of {} can be reached again", Members.name(with.member));
            }
        }

        @Override
        public void onClose(String reason) {
            Peer with = peer;
            if (with != null && own && !established) {
                onFailure(with, reason);
            } else if (with != null && equals(with.connection)) {
                with.connection = null;
                long now = System.nanoTime();
                if (now - establishedNanos > MAX_PAUSE_NANOS) {
                    with.pauseNanos = MIN_PAUSE_NANOS;
                }
                with.nextAttemptNanos = now + with.pauseNanos;
                with.pauseNanos = Math.min(2 * with.pauseNanos, MAX_PAUSE_NANOS);
            }
        }

        void write(int channel, int acknowledged, byte[] payload) {
            if (socket != null) {
                socket.write(channel, acknowledged, payload);
            }
        }

        void close() {
            if (socket != null) {
                socket.close();
            }
        }
    }
}
