package io.weir.node.certificates.acme;

import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigReader;
import io.weir.node.certificates.CertificateManager;
import io.weir.node.certificates.CertificateService;
import io.weir.node.certificates.ClusterCertificateStore;
import io.weir.node.certificates.ClusterChallenges;
import io.weir.node.certificates.NodeCertificates;
import io.weir.node.dataplane.tls.TlsEngine;
import io.weir.node.dataplane.tls.TlsResources;
import io.weir.node.outbound.OutboundCalls;
import io.weir.node.secrets.ClusterVault;
import io.weir.node.secrets.Vault;
import io.weir.node.state.Certificates.CertificateMaterial;
import io.weir.node.state.LocalSecrets;
import io.weir.node.state.Occasion;
import io.weir.node.state.TicketKeys;
import io.weir.node.support.PeriodicWork;
import io.weir.node.testkit.Pebble;
import io.weir.node.testkit.Secret;
import io.weir.node.testkit.TestClock;
import io.weir.node.x509.UsedCertificates;
import io.weir.policy.api.testkit.Await;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.typed.ActorSystem;

/** A member of a cluster, as far as certificates are concerned. */
record Member(
        NodeCertificates certificates,
        AcmeOrders orders,
        CertificateManager register,
        LocalSecrets secrets,
        AtomicReference<GatewayConfig> live,
        List<Runnable> listeners)
        implements AutoCloseable {
    static Member start(ActorSystem<?> system, Path folder, InstantSource clock) {
        Vault vault = ClusterVault.start(system, Secret.of(1));
        ClusterCertificateStore kept = new ClusterCertificateStore(vault, clock);
        ClusterChallenges challenges = ClusterChallenges.start(system, Secret.of(1), clock);
        LocalSecrets secrets = new LocalSecrets(folder, Map.of("MAC", Pebble.MAC + "\n"));
        NodeCertificates certificates =
                NodeCertificates.start(secrets, kept, challenges, new TestClock(clock), new PeriodicWork());
        AtomicReference<GatewayConfig> live = new AtomicReference<>(GatewayConfig.EMPTY);
        List<Runnable> listeners = new CopyOnWriteArrayList<>();
        AcmeOrders orders = AcmeOrders.start(
                system,
                new AcmeOrders.Ports(
                        vault,
                        kept,
                        challenges,
                        certificates,
                        secrets,
                        new OutboundCalls(new TestClock()),
                        new TestClock(clock)),
                live::get,
                listener -> {
                    listeners.add(listener);
                    listener.run();
                });
        return new Member(
                certificates,
                orders,
                new CertificateManager(
                        certificates, kept, orders, new UsedCertificates(clock, Runnable::run), Runnable::run),
                secrets,
                live,
                listeners);
    }

    /** Loads the document's certificates, as a node does that stages it; what is due is ordered from {@link #begin} on. */
    void load(String document) {
        certificates
                .stage(ConfigReader.read(document, "test.yaml").orThrow(), Occasion.DECIDED)
                .activate();
    }

    void begin(String document) {
        live.set(ConfigReader.read(document, "test.yaml").orThrow());
        listeners.forEach(Runnable::run);
    }

    TlsResources tls() {
        return new TlsResources(TlsEngine::best, certificates, TicketKeys.NODE_LOCAL, secrets, InstantSource.system());
    }

    CertificateMaterial awaitCertificate(String name) {
        Await.until(() -> name + " is there: " + order(name), () -> certificates.current(name) != null);
        return Objects.requireNonNull(certificates.current(name));
    }

    CertificateMaterial awaitAnother(String name, BigInteger serial) {
        Await.until(
                () -> name + " is another one: " + order(name),
                () -> !awaitCertificate(name).leaf().getSerialNumber().equals(serial));
        return awaitCertificate(name);
    }

    CertificateService.Order order(String name) {
        return register.find(name).orElseThrow().order().orElseThrow();
    }

    @Override
    public void close() {
        certificates.close();
    }
}
