package io.weir.node.certificates.acme;

import io.weir.config.model.Certificate;
import io.weir.config.model.Certificate.Source.Acme;
import io.weir.config.model.GatewayConfig;
import io.weir.node.certificates.acme.OrderAttempt.Outcome;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.Periodic;
import io.weir.node.state.Certificates;
import io.weir.node.support.Daemons;
import io.weir.node.support.NodeClock;
import io.weir.node.support.OnDemandTask;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster singleton that orders certificates. While there are any, it picks the most overdue one each second and orders it on a
 * dedicated thread. Orders run one at a time: there are few, and servers apply rate limits.
 */
final class OrderScheduler extends AbstractBehavior<OrderScheduler.OrderCommand> {
    private static final Duration TICK_INTERVAL = Duration.ofSeconds(1);

    /** Ticks to skip when ordering is impossible (no majority, or the vault is full). */
    private static final int BACKOFF_TICKS = 15;

    /** Between cleanups of obsolete state. */
    private static final Duration CLEANUP = Duration.ofHours(1);

    private static final Logger LOG = LoggerFactory.getLogger(OrderScheduler.class);

    private final OrderPorts ports;
    private final ExecutorService thread;
    /** Certificates whose attempt could not start. All others go first. */
    private final Set<String> passedOver = new HashSet<>();

    /** Certificates whose state this node has logged, by an attempt or as a pause. */
    private final Set<String> logged = new HashSet<>();

    private String trying = "";
    private boolean busy;
    private int resting;
    private long cleanedNanos;
    private final NodeClock clock;
    private final OnDemandTask timer;

    private OrderScheduler(ActorContext<OrderCommand> context, OrderPorts ports, Duration look) {
        super(context);
        timer = Periodic.onDemand(context, "acme-orders", look, OrderCommand.Own.TICK);
        ports.onChange().accept(timer::wake);
        this.ports = ports;
        clock = NodeScope.clock(context.getSystem());
        cleanedNanos = clock.nanos();
        this.thread = Executors.newSingleThreadExecutor(Daemons.named("weir-acme"));
    }

    static Behavior<OrderCommand> create(OrderPorts ports) {
        return create(ports, TICK_INTERVAL);
    }

    /** @param look the tick interval */
    static Behavior<OrderCommand> create(OrderPorts ports, Duration look) {
        Behavior<OrderCommand> orderer = Behaviors.setup(context -> new OrderScheduler(context, ports, look));
        return Behaviors.supervise(orderer).onFailure(SupervisorStrategy.restart());
    }

    @Override
    public Receive<OrderCommand> createReceive() {
        return newReceiveBuilder()
                .onMessageEquals(OrderCommand.Own.TICK, this::tick)
                .onMessage(OrderCommand.Ended.class, this::ended)
                .onSignal(PostStop.class, _ -> leave())
                .onSignal(PreRestart.class, _ -> leave())
                .build();
    }

    private Behavior<OrderCommand> leave() {
        thread.shutdownNow();
        return this;
    }

    private Behavior<OrderCommand> tick() {
        timer.wakeAfter(CLEANUP);
        if (ports.live().get().certificates().stream().anyMatch(one -> one.source() instanceof Acme)) {
            timer.wake();
        }
        if (clock.nanos() - cleanedNanos >= CLEANUP.toNanos()) {
            cleanedNanos = clock.nanos();
            Set<String> declared = ports.live().get().certificates().stream()
                    .map(Certificate::name)
                    .collect(Collectors.toSet());
            logged.retainAll(declared);
            thread.execute(() -> ports.run().cleanUp(declared));
        }
        if (resting > 0) {
            resting--;
        } else if (!busy) {
            logPauses();
            Optional<Certificate> next = longestOverdue();
            if (next.isEmpty() && !passedOver.isEmpty()) {
                passedOver.clear();
                next = longestOverdue();
            }
            next.ifPresentOrElse(certificate -> begin(certificate, true), this::checkRenewals);
        }
        return this;
    }

    private void logPauses() {
        for (Certificate one : ports.live().get().certificates()) {
            if (one.source() instanceof Acme terms
                    && !logged.contains(one.name())
                    && ports.certificates().current(one.name()) == null) {
                ports.run().pause(one.name(), terms).ifPresent(reason -> {
                    logged.add(one.name());
                    LOG.warn("certificate {}: {}", one.name(), reason);
                });
            }
        }
    }

    private Optional<Certificate> longestOverdue() {
        Instant first = ports.clock().instant();
        Certificate found = null;
        for (Certificate one : ports.live().get().certificates()) {
            if (one.source() instanceof Acme terms && !passedOver.contains(one.name())) {
                Instant due =
                        ports.run().due(one.name(), terms, ports.certificates().current(one.name()));
                if (!due.isAfter(first)) {
                    found = one;
                    first = due;
                }
            }
        }
        return Optional.ofNullable(found);
    }

    private void checkRenewals() {
        ports.live().get().certificates().stream()
                .filter(one -> one.source() instanceof Acme
                        && ports.certificates().current(one.name()) != null
                        && ports.run().isCheckDue(one.name()))
                .findFirst()
                .ifPresent(certificate -> begin(certificate, false));
    }

    /** @param due false only requests renewal information */
    private void begin(Certificate certificate, boolean due) {
        busy = true;
        trying = certificate.name();
        Acme terms = (Acme) certificate.source();
        CompletionStage<Outcome> order = CompletableFuture.supplyAsync(
                () -> {
                    try {
                        if (due) {
                            return ports.run().order(certificate, terms);
                        }
                        ports.run().checkRenewal(certificate.name(), terms);
                        return Outcome.NOT_DUE;
                    } catch (InterruptedException _) {
                        Thread.currentThread().interrupt();
                        return Outcome.NOT_TRIED;
                    }
                },
                thread);
        getContext().pipeToSelf(order, (outcome, failure) -> {
            if (failure != null) {
                LOG.error("certificate {}: the order could not be started", certificate.name(), failure);
            }
            return new OrderCommand.Ended(outcome == null ? Outcome.NOT_TRIED : outcome);
        });
    }

    private Behavior<OrderCommand> ended(OrderCommand.Ended ended) {
        busy = false;
        resting = 0;
        if (ended.outcome() == Outcome.FAILED || ended.outcome() == Outcome.ISSUED) {
            logged.add(trying);
        }
        if (ended.outcome() == Outcome.NOT_TRIED) {
            resting = BACKOFF_TICKS;
            passedOver.add(trying);
        }
        ports.ended().accept(ended.outcome());
        return this;
    }

    /** Local messages, sent only by the singleton and its order thread. */
    sealed interface OrderCommand {
        /** Timer messages. */
        enum Own implements OrderCommand {
            TICK
        }

        /** The attempt is over. */
        record Ended(Outcome outcome) implements OrderCommand {}
    }

    /**
     * The orderer's dependencies.
     *
     * @param live the configuration whose certificates are ordered
     * @param onChange takes a listener, which it runs now and after each change of that configuration
     * @param certificates this node's certificates
     * @param ended receives the outcome of each attempt
     */
    record OrderPorts(
            Supplier<GatewayConfig> live,
            Consumer<Runnable> onChange,
            Certificates certificates,
            OrderAttempt run,
            InstantSource clock,
            Consumer<Outcome> ended) {}
}
