package io.weir.node.membership;

import io.weir.config.formation.NodeSettings;
import io.weir.config.model.HostPort;
import io.weir.node.cluster.EdgeLink;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.Periodic;
import io.weir.node.membership.DnsDiscovery.DnsNames;
import io.weir.node.support.OnDemandTask;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/** Applies the node settings to the {@link EdgeLink} of an edge node. */
final class EdgeMembership {
    /** With {@code weir.isolated = stop}, the core nodes get this long to remove a failed one of their own. */
    private static final Duration STOP_AFTER = Duration.ofSeconds(5);

    private EdgeMembership() {}

    /** @param port the cluster port of the nodes behind the discovery service */
    static void join(ActorSystem<?> system, NodeSettings settings, int port) {
        EdgeLink.join(system, () -> seeds(system, settings.cluster(), port));
        if (settings.isolated() == NodeSettings.IsolationMode.STOP) {
            OnDemandTask stop = Periodic.onDemand(system, "isolation", STOP_AFTER, () -> {
                if (Members.of(system).isIsolated()) {
                    CoordinatedShutdown.get(system.classicSystem()).runAll(CoordinatedShutdown.clusterDowningReason());
                }
                return false;
            });
            Members.onChange(system, () -> {
                if (Members.of(system).isIsolated()) {
                    stop.wake();
                }
            });
        }
    }

    private static CompletionStage<List<Address>> seeds(ActorSystem<?> system, NodeSettings.Cluster cluster, int port) {
        return cluster.discoveryService()
                .map(service ->
                        new DnsNames(service, system.dispatchers().lookup(DispatcherSelector.blocking())).lookup())
                .orElseGet(() -> CompletableFuture.completedFuture(List.of()))
                .thenApply(found -> Stream.concat(
                                cluster.seeds().stream(),
                                found.stream().map(address -> new HostPort(DnsDiscovery.text(address), port)))
                        .map(Membership::addressOf)
                        .toList());
    }
}
