package io.weir.node.certificates;

import io.weir.config.formation.NodeSettings;
import io.weir.node.certificates.acme.AcmeOrders;
import io.weir.node.cluster.NodeScope;
import io.weir.node.secrets.ClusterVault;
import io.weir.node.secrets.NamedSecrets;
import io.weir.node.secrets.Sealer;
import io.weir.node.secrets.Vault;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.LocalSecrets;
import io.weir.node.state.Secrets;
import io.weir.node.state.Snapshots;
import io.weir.node.state.TicketKeys;
import io.weir.node.support.Metrics;
import io.weir.node.support.NodeClock;
import io.weir.node.x509.UsedCertificate;
import io.weir.node.x509.UsedCertificates;
import io.weir.node.x509.decide.Deadline;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
        NamedSecrets named,
        ClusterCertificateStore kept,
        AcmeChallenges challenges,
        NodeCertificates certificates,
        TicketKeys tickets) {
    /** Call once the node is a member. */
    public static CertificateWiring start(
            NodeSettings settings, Sealer sealing, Secrets ofCluster, ActorSystem<?> system) {
        NodeClock clock = NodeScope.clock(system);
        Vault vault = ClusterVault.start(system, sealing);
        NamedSecrets named = new NamedSecrets(vault);
        LocalSecrets secrets = new LocalSecrets(
                LocalSecrets.folder(settings),
                NodeScope.of(system).environment().variables(),
                LocalSecrets.ofCluster(settings.dataDir(), named, ofCluster));
        ClusterCertificateStore kept = new ClusterCertificateStore(vault, clock);
        AcmeChallenges challenges = ClusterChallenges.start(system, sealing, clock);
        NodeCertificates certificates = NodeCertificates.start(
                secrets, kept, challenges, clock, NodeScope.of(system).timers());
        system.getWhenTerminated().whenComplete((_, _) -> certificates.close());
        TicketKeys tickets = ClusterTicketKeys.start(system, sealing, clock);
        return new CertificateWiring(secrets, sealing, vault, named, kept, challenges, certificates, tickets);
    }

    /** Starts the renewal by ACME, registers the metrics, and returns the service for the admin API. */
    public CertificateService open(
            ActorSystem<?> system, Snapshots snapshots, HttpCalls calls, UsedCertificates used, Metrics metrics) {
        NodeClock clock = NodeScope.clock(system);
        AcmeOrders orders = AcmeOrders.start(
                system,
                new AcmeOrders.Ports(vault, kept, challenges, certificates, secrets, calls, clock),
                () -> snapshots.current().document(),
                listener -> snapshots.onActivate(_ -> listener.run()));
        metrics.gauges(
                "weir.certificate.expiry.days",
                "Days until the certificate expires",
                "certificate",
                () -> daysLeft(used, clock.instant()));
        metrics.counter(
                "weir.certificate.failures",
                "Files of certificates that changed and could not be used",
                certificates::failures);
        metrics.gauges(
                "weir.certificate.on.schedule",
                "1: the certificate is renewed by ACME or is short-lived, and its renewal is not overdue",
                "certificate",
                () -> onSchedule(used, clock.instant()));
        metrics.gauges(
                "weir.certificate.unusable",
                "1: the certificate or revocation list cannot be used, or its replacement is rejected",
                "certificate",
                () -> unusable(used));
        metrics.counters(
                "weir.acme.orders",
                "Certificates that this node ordered for the cluster",
                "outcome",
                () -> Map.of("issued", orders.issued(), "failed", orders.failed()));
        return new CertificateManager(
                certificates, kept, orders, used, system.dispatchers().lookup(DispatcherSelector.blocking()));
    }

    /** Cannot wait for the disk, so it reports the last reading and starts the next one. */
    private Map<String, Double> daysLeft(UsedCertificates used, Instant now) {
        Map<String, Double> days = new LinkedHashMap<>(certificates.daysLeft());
        for (UsedCertificate one : used.latest()) {
            Deadline.next(one.deadlines(), now).ifPresent(next -> days.put(one.name(), next.daysLeft(now)));
        }
        used.read();
        return days;
    }

    private Map<String, Double> onSchedule(UsedCertificates used, Instant now) {
        Map<String, Double> all = new LinkedHashMap<>();
        certificates.renewedInTime().forEach((name, inTime) -> all.put(name, inTime ? 1.0 : 0.0));
        for (UsedCertificate one : used.latest()) {
            Deadline.next(one.deadlines(), now)
                    .ifPresent(next -> all.put(one.name(), next.isOnSchedule(now) ? 1.0 : 0.0));
        }
        return all;
    }

    private Map<String, Double> unusable(UsedCertificates used) {
        Map<String, Double> all = new LinkedHashMap<>();
        certificates.unusable().forEach((name, critical) -> all.put(name, critical ? 1.0 : 0.0));
        used.latest().forEach(one -> all.put(one.name(), one.fault().critical() ? 1.0 : 0.0));
        return all;
    }

    /** The {@code trust} and {@code crl} files of the live configuration, and that of the admin API's identity provider. */
    TrustFiles trustFiles(NodeSettings settings) {
        return new TrustFiles(secrets, () -> {
            List<TrustFiles.Entry> all = new ArrayList<>(TrustFiles.Entry.of(certificates.uses()));
            settings.admin()
                    .oidc()
                    .flatMap(NodeSettings.AdminOidc::trust)
                    .ifPresent(file -> all.add(TrustFiles.Entry.ofSetting("weir.admin.oidc.trust", file, "admin API")));
            return all;
        });
    }
}
