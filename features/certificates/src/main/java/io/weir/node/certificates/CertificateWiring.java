package io.weir.node.certificates;

import io.weir.config.formation.NodeSettings;
import io.weir.node.certificates.acme.AcmeOrders;
import io.weir.node.cluster.NodeScope;
import io.weir.node.secrets.ClusterSecret;
import io.weir.node.secrets.ClusterVault;
import io.weir.node.secrets.Sealer;
import io.weir.node.secrets.Vault;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.LocalSecrets;
import io.weir.node.state.Secrets;
import io.weir.node.state.Snapshots;
import io.weir.node.state.TicketKeys;
import io.weir.node.support.Metrics;
import io.weir.node.support.NodeClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/**
 * Wires the node's secrets and certificates.
 *
 * @param secrets those local to this machine
 * @param sealing encrypts with the cluster secret, if there is one
 * @param vault the cluster's secret store
 * @param kept the certificates in the vault
 */
public record CertificateWiring(
        LocalSecrets secrets,
        Sealer sealing,
        Vault vault,
        ClusterCertificateStore kept,
        AcmeChallenges challenges,
        NodeCertificates certificates,
        TicketKeys tickets) {
    /** Call once the node is a member. */
    public static CertificateWiring start(
            NodeSettings settings, Sealer sealing, Secrets ofCluster, ActorSystem<?> system) {
        NodeClock clock = NodeScope.clock(system);
        LocalSecrets secrets = new LocalSecrets(
                LocalSecrets.folder(settings),
                NodeScope.of(system).environment().variables(),
                ofCluster);
        Vault vault = ClusterVault.start(system, sealing);
        ClusterCertificateStore kept = new ClusterCertificateStore(vault, clock);
        AcmeChallenges challenges = ClusterChallenges.start(system, sealing, clock);
        NodeCertificates certificates = NodeCertificates.start(
                secrets, kept, challenges, clock, NodeScope.of(system).timers());
        system.getWhenTerminated().whenComplete((done, error) -> certificates.close());
        TicketKeys tickets = ClusterTicketKeys.start(system, sealing, clock);
        return new CertificateWiring(secrets, sealing, vault, kept, challenges, certificates, tickets);
    }

    /** Starts the renewal by ACME, registers the metrics, and returns the service for the admin API. */
    public CertificateService open(ActorSystem<?> system, Snapshots snapshots, HttpCalls calls, Metrics metrics) {
        AcmeOrders orders = AcmeOrders.start(
                system,
                new AcmeOrders.Ports(vault, kept, challenges, certificates, secrets, calls, NodeScope.clock(system)),
                () -> snapshots.current().document(),
                listener -> snapshots.onActivate(snapshot -> listener.run()));
        metrics.gauges(
                "weir.certificate.expiry.days",
                "Days until the certificate expires",
                "certificate",
                certificates::daysLeft);
        metrics.counter(
                "weir.certificate.failures",
                "Files of certificates that changed and could not be used",
                certificates::failures);
        metrics.gauges(
                "weir.certificate.on.schedule",
                "1: ACME renews the certificate, and that is not overdue",
                "certificate",
                () -> certificates.renewedInTime().entrySet().stream()
                        .collect(Collectors.toMap(Map.Entry::getKey, inTime -> inTime.getValue() ? 1.0 : 0.0)));
        metrics.counters(
                "weir.acme.orders",
                "Certificates that this node ordered for the cluster",
                "outcome",
                () -> Map.of("issued", orders.issued(), "failed", orders.failed()));
        return new CertificateManager(
                certificates, kept, orders, system.dispatchers().lookup(DispatcherSelector.blocking()));
    }

    /** @throws IOException when the cluster's secret cannot be read */
    public static Sealer sealing(NodeSettings settings) throws IOException {
        Optional<Path> file = settings.cluster().secretFile();
        return file.isPresent() ? ClusterSecret.inFile(file.get()) : Sealer.UNAVAILABLE;
    }
}
