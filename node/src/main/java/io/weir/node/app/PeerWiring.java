package io.weir.node.app;

import io.weir.config.formation.NodeSettings;
import io.weir.config.model.HostPort;
import io.weir.node.cache.ClusterPeers;
import io.weir.node.cluster.Periodic;
import io.weir.node.dataplane.DataPlane;
import io.weir.node.dataplane.tls.PeerTls;
import io.weir.node.membership.ClusterTls;
import io.weir.node.state.EndpointPlan.BackendTls;
import io.weir.node.state.EndpointStatus.EndpointStatuses;
import io.weir.policy.api.Caches;
import io.weir.policy.api.Filter;
import io.weir.policy.api.StagingException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires peer caching: this node's peer listener and its connections to other nodes. */
final class PeerWiring {
    private static final Logger LOG = LoggerFactory.getLogger(PeerWiring.class);
    private static final Duration LOOK_AT_FILES = Duration.ofSeconds(5);

    private PeerWiring() {}

    /** Call once the node is a member. Peer caching is disabled if the listener cannot be opened. Blocks. */
    static void open(
            NodeSettings.Cluster settings,
            ActorSystem<?> system,
            DataPlane dataPlane,
            Caches caches,
            ClusterPeers peers,
            EndpointStatuses statuses) {
        Filter server = caches.peerServer().orElse(null);
        if (server == null) {
            return;
        }
        PeerTls tls = settings.tls().map(files -> tls(files, system)).orElse(null);
        HostPort address = new HostPort(settings.address().host(), settings.peerPort());
        try {
            int port = dataPlane.openPeerListener(address, server, tls).getPort();
            peers.open(port, statuses, clientTls(tls));
            caches.share(peers);
            LOG.info("other nodes request cached responses at {}:{}", address.host(), port);
        } catch (StagingException e) {
            LOG.warn("caching between nodes is disabled on this node (weir.cluster.peer-port): {}", e.getMessage());
        }
    }

    private static PeerTls tls(NodeSettings.ClusterTls files, ActorSystem<?> system) {
        ClusterTls credential = ClusterTls.of(files);
        Periodic.startBlocking(system, "peer-tls-files", LOOK_AT_FILES, credential::refresh);
        return new PeerTls(credential::peers);
    }

    private static Function<String, Optional<BackendTls>> clientTls(@Nullable PeerTls tls) {
        return host -> tls == null ? Optional.empty() : Optional.of(tls.to(host));
    }
}
