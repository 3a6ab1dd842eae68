package io.weir.node.membership;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.weir.config.formation.ControlPlaneConfig;
import io.weir.config.formation.NodeSettings;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.ClusterMembers;
import io.weir.node.cluster.ClusterMembers.MembersLog;
import io.weir.node.cluster.CoreLog;
import io.weir.node.cluster.CoreRole;
import io.weir.node.cluster.EdgeLink;
import io.weir.node.cluster.MemberSystem;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.Release;
import io.weir.node.cluster.UnmergedData;
import io.weir.node.cluster.decide.NodeLife;
import io.weir.node.cluster.decide.NodeLife.Event;
import io.weir.node.internals.pekko.PrivateActors;
import io.weir.node.support.NodeClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.pekko.Done;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.remote.RemoteTransportException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One {@link MemberSystem} of the node, from its start to its end. Thread-safe. */
final class MemberRun {
    /** For the promotion of other nodes, if this one's stop would end the majority. */
    private static final Duration HAND_OVER_TIMEOUT = Duration.ofSeconds(20);

    /** The node waits for this before it joins again. Flushing the connections takes at most 1 s. */
    private static final Duration REJOIN_TRANSPORT_TIMEOUT = Duration.ofMillis(1500);

    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);

    final ActorSystem<Void> system;
    final Joining joining;
    private final CoreLog log;
    private final LifeDriver life;

    /** What a member system starts with. It is read anew for each, because the role may have changed. */
    record Plan(NodeSettings settings, String dataRole, KnownCores known, Config plain) {
        /** Blocks on the disk. */
        static Plan read(NodeSettings settings, String dataRole, boolean returns) {
            KnownCores known = KnownCores.read(settings.dataDir());
            Config plain =
                    ControlPlaneConfig.pekkoConfig(settings, Joining.startsAsCore(settings, dataRole, known), returns);
            return new Plan(settings, dataRole, known, plain);
        }

        private Config config(List<String> more) {
            List<String> roles = new ArrayList<>(plain.getStringList("pekko.cluster.roles"));
            roles.add(Members.NAME_ROLE + settings.name());
            roles.add(Members.ZONE_ROLE + settings.zone());
            if (!settings.region().isEmpty()) {
                roles.add(Members.REGION_ROLE + settings.region());
            }
            roles.addAll(Release.ownRoles());
            roles.addAll(more);
            if (settings.kubernetes().isPresent()) {
                roles.add(Members.KUBERNETES_ROLE);
            }
            roles.add(settings.role() == NodeSettings.Role.EDGE ? Members.EDGE_ROLE : dataRole);
            if (settings.role() == NodeSettings.Role.AUTO) {
                roles.add(Members.AUTO_ROLE);
            }
            Map<String, Object> own = new HashMap<>(Map.of("pekko.cluster.roles", roles));
            if (settings.cluster().tls().isPresent()) {
                own.put("pekko.remote.artery.transport", "tls-tcp");
            }
            if (!UnmergedData.isAnnouncedBy(dataRole)) {
                own.put("pekko.cluster.distributed-data.durable.keys", List.of());
            }
            return ConfigFactory.parseMap(own, "weir membership").withFallback(plain);
        }
    }

    /**
     * Starts the actor system without joining.
     *
     * @param roles besides those that follow from the plan
     * @throws RuntimeException if the cluster port cannot be bound; no threads are leaked
     */
    MemberRun(ActorSystem<?> process, Plan plan, List<String> roles, LifeDriver life) {
        this.life = life;
        Downing downing = new Downing(plan.plain);
        Config stopping = stopTimeouts(plan.plain, NodeScope.clock(process));
        system = create(
                process, downing.config().withFallback(plan.config(roles)).withFallback(stopping));
        EndedProcesses.Detector.useClockOf(system);
        MemberSystem.begin(system);
        log = CoreLog.get(system);
        joining = new Joining(system, plan.settings, plan.dataRole, plan.known, life);
        life.attach(new LifeDriver.Attached(system, ClusterLog.get(system), log, this::resign));
        watchShutdown();
        CoreRole.onTake(system, () -> downing.start(system, life.pauses.overload));
        EndedProcesses.watch(system);
        StalledConnections.watch(system);
        MembersLog changes = new MembersLog(plan.settings.name(), new ClusterMembers(system), LOG::info, LOG::warn);
        // At once: a member whose process has ended is unreachable for less than a second before it is removed.
        Members.onChange(system, changes::update);
    }

    /** Its actors share the threads of the process system, so that a message from another node does not change pools. */
    private static ActorSystem<Void> create(ActorSystem<?> process, Config config) {
        ActorSystemSetup setup = process.settings()
                .setup()
                .withSetup(BootstrapSetup.create(config).withDefaultExecutionContext(process.executionContext()));
        try {
            return ActorSystem.create(
                    Behaviors.empty(),
                    ControlPlaneConfig.SYSTEM_NAME,
                    ClusterTls.find(process).map(tls -> tls.addTo(setup)).orElse(setup));
        } catch (RemoteTransportException e) {
            throw new IllegalStateException(e.getMessage() + " (see weir.cluster.address and weir.cluster.port)", e);
        }
    }

    /** Pekko watches the timeouts of phases itself. See {@link NodeScope#whileStopping}. */
    static Config stopTimeouts(Config pekko, NodeClock clock) {
        Duration timeout = clock.timeout(NodeScope.stopTimeout(pekko));
        return ConfigFactory.parseMap(NodeScope.STOP_PHASES.stream()
                .collect(Collectors.toMap(
                        phase -> "pekko.coordinated-shutdown.phases." + phase + ".timeout", _ -> timeout)));
    }

    private void watchShutdown() {
        // Unless the node has ended the system itself, the others have removed it.
        addTask(CoordinatedShutdown.PhaseBeforeServiceUnbind(), "notice-removal", () -> life.on(system, Event.REMOVED));
        // Pekko waits without a timeout for its streams to other nodes before it stops its own actors. If one never
        // completes, the node could neither end nor join again. Without the actor that waits, the streams are stopped
        // with all others.
        Duration timeout = system.settings().config().getDuration("pekko.remote.weir.shutdown-timeout");
        addTask(
                CoordinatedShutdown.PhaseBeforeActorSystemTerminate(),
                "bound-transport-shutdown",
                () -> system.scheduler()
                        .scheduleOnce(
                                life.state() == NodeLife.State.STOPPING ? timeout : REJOIN_TRANSPORT_TIMEOUT,
                                () -> PrivateActors.stopWaitingForTransport(system),
                                system.executionContext()));
    }

    private void addTask(String phase, String name, Runnable task) {
        shutdown().addTask(phase, name, () -> {
            task.run();
            return CompletableFuture.completedFuture(Done.getInstance());
        });
    }

    private CoordinatedShutdown shutdown() {
        return CoordinatedShutdown.get(system.classicSystem());
    }

    /** See {@link Membership#join(Consumer)}. Waits for the disk. */
    void join(boolean forced, Consumer<String> waiting) {
        EdgeLink.onReconnect(system, life.pauses::reconnected);
        joining.join(forced, waiting);
    }

    CompletableFuture<Void> whenUp() {
        CompletableFuture<Void> up = new CompletableFuture<>();
        Members.onChange(system, () -> {
            if (Members.of(system).isServing()) {
                up.complete(null);
            }
        });
        return up;
    }

    /** Blocks until the step is complete, and returns false if the system has ended first. */
    boolean await(CompletionStage<?> step) {
        CompletableFuture<Done> ended = system.getWhenTerminated().toCompletableFuture();
        CompletableFuture.anyOf(step.toCompletableFuture(), ended).join();
        return !ended.isDone();
    }

    /** Whether the system is shutting down, for any reason. */
    boolean isEnding() {
        return shutdown().getShutdownReason().isPresent()
                || system.whenTerminated().isCompleted();
    }

    /** Tells the other voters that this node is about to leave. */
    void announceStop() {
        if (!MemberSystem.hasEnded(system)) {
            log.stopping();
        }
    }

    /** Completes when no other node is about to take over from this one. */
    CompletionStage<?> handOver() {
        return CompletableFuture.anyOf(
                NodeScope.clock(system).completeOnTimeout(joining.keeper.handOver(), null, HAND_OVER_TIMEOUT),
                system.getWhenTerminated().toCompletableFuture());
    }

    /** Leaves the cluster in order, and ends the system. Idempotent. */
    CompletionStage<Done> leave() {
        return shutdown().runAll(Leaving.INSTANCE);
    }

    private void resign() {
        log.stopping();
        handOver().thenRun(this::leave);
    }

    /** Blocks. */
    void awaitEnd() {
        system.getWhenTerminated().toCompletableFuture().join();
        life.on(system, Event.REMOVED); // if it has ended without its coordinated shutdown
        MemberSystem.end(system);
        log.detach(life.state() != NodeLife.State.STOPPING);
    }

    /** The reason that coordinated shutdown logs. */
    static final class Leaving implements CoordinatedShutdown.Reason {
        static final Leaving INSTANCE = new Leaving();

        @Override
        public String toString() {
            return "the node was asked to stop";
        }
    }
}
