package io.weir.node.certificates.acme;

import io.weir.config.model.Certificate;
import io.weir.config.model.GatewayConfig;
import io.weir.node.certificates.AcmeChallenges;
import io.weir.node.certificates.CertificateManager.CertificateOrders;
import io.weir.node.certificates.CertificateService;
import io.weir.node.certificates.ClusterCertificateStore;
import io.weir.node.certificates.acme.OrderAttempt.Outcome;
import io.weir.node.certificates.acme.OrderScheduler.OrderPorts;
import io.weir.node.certificates.decide.OrderState;
import io.weir.node.certificates.decide.OrderState.OrderPhase;
import io.weir.node.cluster.Placement;
import io.weir.node.cluster.ReplicatedValue.WriteQuorum;
import io.weir.node.secrets.Vault;
import io.weir.node.state.Certificates;
import io.weir.node.state.Certificates.CertificateMaterial;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.Secrets;
import io.weir.node.support.NodeClock;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.typed.SingletonActor;

/** Certificate ordering on this node. Orders run only while it hosts the singleton. */
public final class AcmeOrders implements CertificateOrders {
    private final OrderAttempt run;
    private final OrderHistory history;
    private final NodeClock clock;
    private final AtomicLong issued = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();

    private AcmeOrders(Ports ports) {
        AcmeClient client = new AcmeClient(
                new AcmeAccounts(ports.vault, ports.secrets, ports.clock),
                ports.challenges,
                ports.secrets,
                ports.calls,
                AcmeClient.Timeouts.DEFAULT,
                ports.clock);
        clock = ports.clock;
        history = new OrderHistory(ports.vault, ports.clock);
        run = new OrderAttempt(
                client,
                history,
                ports.kept,
                clock,
                () -> ThreadLocalRandom.current().nextDouble());
    }

    /**
     * Dependencies.
     *
     * @param vault stores accounts and order state
     * @param kept stores issued certificates
     * @param challenges publishes challenges to all nodes
     * @param certificates this node's certificates
     */
    public record Ports(
            Vault vault,
            ClusterCertificateStore kept,
            AcmeChallenges challenges,
            Certificates certificates,
            Secrets secrets,
            HttpCalls calls,
            NodeClock clock) {}

    /**
     * @param live the live configuration
     * @param onChange takes a listener, which it runs now and after each change of it
     */
    public static AcmeOrders start(
            ActorSystem<?> system, Ports ports, Supplier<GatewayConfig> live, Consumer<Runnable> onChange) {
        AcmeOrders orders = new AcmeOrders(ports);
        // The singleton starts anew with each move and each member system, and only the latest one listens.
        AtomicReference<Runnable> listener = new AtomicReference<>(() -> {});
        onChange.accept(() -> Objects.requireNonNull(listener.get()).run());
        Consumer<Runnable> listen = next -> {
            listener.set(next);
            next.run();
        };
        OrderPorts work = new OrderPorts(live, listen, ports.certificates, orders.run, ports.clock, orders::count);
        Placement.singleton(system, SingletonActor.of(OrderScheduler.create(work), "weir-acme"));
        return orders;
    }

    private void count(Outcome outcome) {
        switch (outcome) {
            case ISSUED -> issued.incrementAndGet();
            case FAILED -> failed.incrementAndGet();
            case NOT_DUE, NOT_TRIED -> {}
        }
    }

    @Override
    public Optional<CertificateService.Order> of(Certificate declared, Optional<CertificateMaterial> held) {
        if (!(declared.source() instanceof Certificate.Source.Acme terms)) {
            return Optional.empty();
        }
        OrderState course = history.get(declared.name());
        Instant now = clock.instant();
        Instant due = run.due(declared.name(), terms, held.orElse(null));
        return Optional.of(new CertificateService.Order(
                OrderPhase.of(course, held.isPresent(), now),
                course.failures(),
                Optional.of(course.since()).filter(since -> since.isAfter(Instant.EPOCH)),
                due.isBefore(now) ? now : due,
                course.problem()));
    }

    @Override
    public CompletionStage<WriteQuorum> renew(String certificate) {
        return history.requestRenewal(certificate);
    }

    public long issued() {
        return issued.get();
    }

    /** Failed attempts. */
    public long failed() {
        return failed.get();
    }
}
