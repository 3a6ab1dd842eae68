package io.weir.node.cache;

import io.weir.config.formation.NodeSettings;
import io.weir.config.model.HostPort;
import io.weir.config.model.Policy;
import io.weir.node.cluster.ClusterCalls;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.Periodic;
import io.weir.node.dataplane.DataPlane;
import io.weir.node.dataplane.tls.PeerTls;
import io.weir.node.membership.ClusterTls;
import io.weir.node.state.EndpointPlan.BackendTls;
import io.weir.node.state.EndpointStatus.EndpointStatuses;
import io.weir.node.telemetry.Telemetry;
import io.weir.policy.api.Caches;
import io.weir.policy.api.Filter;
import io.weir.policy.api.PolicyModule;
import io.weir.policy.api.StagingException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the response caches, their purges, and the sharing of responses between nodes. */
public record CacheWiring(Caches caches, ClusterPurges purges, ClusterPeers peers) {
    private static final Logger LOG = LoggerFactory.getLogger(CacheWiring.class);
    private static final Duration LOOK_AT_FILES = Duration.ofSeconds(5);

    /** Call before the node joins. Blocks. */
    public static CacheWiring start(ActorSystem<?> system, ClusterCalls calls, Path dataDir, Telemetry telemetry) {
        Caches caches = open(dataDir, NodeScope.clock(system));
        telemetry.watchCaches(caches::stats);
        return new CacheWiring(caches, ClusterPurges.start(system, caches), ClusterPeers.start(system, calls, caches));
    }

    static Caches open(Path dataDir, InstantSource clock) {
        return PolicyModule.all().stream()
                .flatMap(module -> module.openCaches(dataDir, clock).stream())
                .findFirst()
                .orElse(Caches.NONE);
    }

    /** The configuration with these policies is live now. */
    public void live(List<? extends Policy> policies) {
        caches.live(policies);
        peers.setUsed(caches.isUsedBy(policies));
    }

    /** Call once the node is a member. Peer caching is disabled if the listener cannot be opened. Blocks. */
    public void openPeers(
            NodeSettings.Cluster settings, ActorSystem<?> system, DataPlane dataPlane, EndpointStatuses statuses) {
        Filter server = caches.peerServer().orElse(null);
        if (server == null) {
            return;
        }
        PeerTls tls = ClusterTls.find(system)
                .map(credential -> tls(credential, system))
                .orElse(null);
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

    private static PeerTls tls(ClusterTls credential, ActorSystem<?> system) {
        Periodic.startBlocking(
                system,
                "peer-tls-files",
                LOOK_AT_FILES,
                () -> credential.refresh(NodeScope.clock(system).instant()));
        return new PeerTls(credential::peers);
    }

    private static Function<String, Optional<BackendTls>> clientTls(@Nullable PeerTls tls) {
        return host -> tls == null ? Optional.empty() : Optional.of(tls.to(host));
    }
}
