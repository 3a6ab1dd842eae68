package io.weir.node.cache;

import io.weir.config.model.Policy;
import io.weir.node.cluster.ClusterCalls;
import io.weir.node.cluster.NodeScope;
import io.weir.node.dataplane.tls.PeerTls;
import io.weir.node.feature.NodeContext;
import io.weir.node.peers.PeerPort;
import io.weir.node.state.EndpointPlan.BackendTls;
import io.weir.node.state.EndpointStatus.EndpointStatuses;
import io.weir.node.telemetry.Telemetry;
import io.weir.policy.api.Caches;
import io.weir.policy.api.PolicyModule;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** Starts the response caches, their purges, and the sharing of responses between nodes. */
public record CacheWiring(Caches caches, ClusterPurges purges, ClusterPeers peers) {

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

    /** Responses are shared once the peer port is open. */
    public void shareWhenOpen(NodeContext node) {
        caches.peerServer()
                .ifPresent(server -> node.get(PeerPort.class).serve(server, port -> {
                    peers.open(port.number(), node.get(EndpointStatuses.class), clientTls(port.tls()));
                    caches.share(peers);
                }));
    }

    private static Function<String, Optional<BackendTls>> clientTls(@Nullable PeerTls tls) {
        return host -> tls == null ? Optional.empty() : Optional.of(tls.to(host));
    }
}
