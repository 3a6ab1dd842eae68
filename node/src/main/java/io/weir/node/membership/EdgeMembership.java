package io.weir.node.membership;

import io.weir.config.formation.NodeSettings;
import io.weir.config.model.HostPort;
import io.weir.node.cluster.EdgeLink;
import io.weir.node.membership.DnsDiscovery.DnsNames;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/** Applies the node settings to the {@link EdgeLink} of an edge node. */
final class EdgeMembership {
    private EdgeMembership() {}

    /** @param port the cluster port of the nodes behind the discovery service */
    static void join(ActorSystem<?> system, NodeSettings settings, int port) {
        EdgeLink.join(system, () -> seeds(system, settings.cluster(), port));
    }

    /** The configured seeds and the nodes behind the discovery service. */
    static CompletionStage<List<Address>> seeds(ActorSystem<?> system, NodeSettings.Cluster cluster, int port) {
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
