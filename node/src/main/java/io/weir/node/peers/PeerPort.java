package io.weir.node.peers;

import io.weir.config.formation.NodeSettings;
import io.weir.config.model.HostPort;
import io.weir.node.cluster.PeerConnections;
import io.weir.node.cluster.Periodic;
import io.weir.node.dataplane.DataPlane;
import io.weir.node.dataplane.peer.PeerLoop;
import io.weir.node.dataplane.tls.PeerTls;
import io.weir.node.feature.NodeContext;
import io.weir.node.membership.ClusterTls;
import io.weir.node.state.JoinHandler;
import io.weir.policy.api.Filter;
import io.weir.policy.api.StagingException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's second port for other nodes. It has HTTP for cached responses, the {@link PeerConnections}, and a {@link JoinHandler}. A
 * single node opens it with its first invitation. Thread-safe.
 */
public final class PeerPort {
    private static final Logger LOG = LoggerFactory.getLogger(PeerPort.class);
    private static final Duration LOOK_AT_FILES = Duration.ofSeconds(5);

    private final NodeContext node;
    private @Nullable Filter server;
    private Consumer<Open> onOpen = _ -> {};
    private @Nullable JoinHandler joins;
    private volatile @Nullable HostPort forJoins;
    private boolean opened;

    /** @param tls null for plaintext */
    public record Open(int number, @Nullable PeerTls tls) {}

    PeerPort(NodeContext node) {
        this.node = node;
    }

    /** Sets what responds to all requests with HTTP. Call before the port opens. */
    public synchronized void serve(Filter responder, Consumer<Open> whenOpen) {
        server = responder;
        onOpen = whenOpen;
    }

    /** Call before the port opens. */
    public synchronized void admit(JoinHandler handler) {
        joins = handler;
    }

    /** Where machines can join. Empty while the port is closed, or has no loop for that. */
    public Optional<HostPort> addressForJoins() {
        return Optional.ofNullable(forJoins);
    }

    /** Opens the port with the node's present settings, unless it is open. A failure is logged. Blocks. */
    public synchronized void open() {
        NodeSettings settings = node.membership().settings();
        if (opened || server == null || settings.isSingle()) {
            return;
        }
        Optional<ClusterTls> credential = ClusterTls.find(node.system());
        PeerTls tls =
                credential.map(own -> new PeerTls(own::peers, own::accepts)).orElse(null);
        DataPlane dataPlane = node.get(DataPlane.class);
        String host = settings.cluster().address().host();
        PeerLoop frames = startLoop(dataPlane, tls);
        int port;
        try {
            port = dataPlane
                    .openPeerListener(new HostPort(host, settings.cluster().peerPort()), server, tls, frames)
                    .getPort();
        } catch (StagingException e) {
            LOG.warn(
                    "this node has no peer port (weir.cluster.peer-port), so it shares no cached responses, admits no invited nodes, and its rate limits cost more CPU: {}",
                    e.getMessage());
            if (frames != null) {
                frames.close();
            }
            return;
        }
        opened = true;
        credential.ifPresent(own -> Periodic.startBlocking(
                node.system(),
                "peer-tls-files",
                LOOK_AT_FILES,
                () -> own.refresh(node.clock().instant())));
        if (frames != null) {
            PeerConnections connections = PeerConnections.of(node.system());
            connections.open(node.calls(), port, frames);
            node.addWarning(connections::warning);
        }
        if (frames != null && joins != null) {
            frames.onJoin(joins);
            forJoins = new HostPort(host, port);
        }
        LOG.info("the peer port for other nodes is {}:{}", host, port);
        onOpen.accept(new Open(port, tls));
    }

    /** The ring of io_uring can exceed the limit on locked memory. */
    private static @Nullable PeerLoop startLoop(DataPlane dataPlane, @Nullable PeerTls tls) {
        try {
            return dataPlane.newPeerLoop(tls);
        } catch (IllegalStateException e) {
            LOG.warn(
                    "the event loop for other nodes cannot be started, so rate limits cost more CPU: {}",
                    String.valueOf(e.getCause()));
            return null;
        }
    }
}
