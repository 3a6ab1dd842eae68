package io.weir.node.membership;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.weir.config.formation.ControlPlaneConfig;
import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.NodeSettings.Profile;
import io.weir.config.model.HostPort;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.ClusterMembers;
import io.weir.node.cluster.ClusterMembers.MembersLog;
import io.weir.node.cluster.ClusterView;
import io.weir.node.cluster.CoreLog;
import io.weir.node.cluster.CoreRole;
import io.weir.node.cluster.DurableDataAge;
import io.weir.node.cluster.EdgeLink;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.Release;
import io.weir.node.cluster.decide.NodeLife.Event;
import io.weir.node.internals.pekko.PekkoInternals;
import io.weir.node.internals.pekko.PrivateActors;
import io.weir.node.state.NodeCalls;
import io.weir.node.support.FileCheck;
import io.weir.node.support.NodeClock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.remote.RemoteTransportException;
import org.apache.pekko.remote.artery.tcp.SSLEngineProviderSetup;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's cluster membership and the lifecycle of its actor system. Thread-safe. */
public final class Membership {

    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);
    private static final String DRAIN = CoordinatedShutdown.PhaseBeforeServiceUnbind();

    /** Time beyond the drain grace period for closing listeners, handing over shards and leaving. */
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(30);

    /** For the promotion of other nodes, if this one's stop would end the majority. */
    private static final Duration HAND_OVER_TIMEOUT = Duration.ofSeconds(20);

    /** The node waits for this before it joins again. Flushing the connections takes at most 1 s. */
    private static final Duration REJOIN_TRANSPORT_TIMEOUT = Duration.ofMillis(1500);

    private final ActorSystem<Void> system;
    private final ClusterMembers members;
    private final CoreLog log;
    private final LifeDriver life;
    private final Joining joining;
    private final List<Runnable> closers = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> rejoining = new CompletableFuture<>();

    private Membership(ActorSystem<Void> system, NodeSettings settings, DurableDataAge durable, KnownCores known) {
        this.system = system;
        this.log = CoreLog.get(system);
        this.life = LifeDriver.of(NodeScope.of(system), settings);
        this.joining = new Joining(system, settings, durable, known, life);
        this.members = new ClusterMembers(system);
        life.attach(new LifeDriver.Attached(system, ClusterLog.get(system), log, this::resign, rejoining));
    }

    /**
     * Starts the actor system without joining. Start anything that a member needs between this and {@link #join}.
     *
     * @throws RuntimeException if the cluster port cannot be bound or the certificate is unusable; no threads are
     *     leaked
     */
    public static Membership start(NodeSettings settings) {
        return start(settings, new DurableDataAge(NodeClock.SYSTEM.instant(), Optional.empty()));
    }

    /** @param durable the age of the data on this node's disk */
    public static Membership start(NodeSettings settings, DurableDataAge durable) {
        return start(settings, durable, List.of(), Optional.empty());
    }

    /** @param scope of a node that may have had other actor systems, which must have {@link #awaitEnd ended} */
    public static Membership start(
            NodeSettings settings, DurableDataAge durable, List<String> pluginRoles, Optional<NodeScope> scope) {
        PekkoInternals.check();
        KnownCores known = KnownCores.read(settings.dataDir());
        Config plain = Notifications.bounded(
                ControlPlaneConfig.pekkoConfig(settings, Joining.startsAsCore(settings, durable, known)),
                settings.role());
        Optional<ClusterTls> tls = settings.cluster().tls().map(files -> {
            Duration lookAgain = plain.getDuration("pekko.remote.artery.ssl.weir.look-again");
            return scope.map(kept -> kept.keep(ClusterTls.class, () -> new ClusterTls(files, lookAgain)))
                    .orElseGet(() -> new ClusterTls(files, lookAgain));
        });
        Config pekko = tls.isEmpty()
                ? plain
                : ConfigFactory.parseMap(Map.of("pekko.remote.artery.transport", "tls-tcp"))
                        .withFallback(plain);
        Downing downing = new Downing(pekko);
        Config stopping = stopTimeouts(pekko, scope.map(NodeScope::clock).orElse(NodeClock.SYSTEM));
        List<String> roles = new ArrayList<>(pluginRoles);
        if (scope.filter(NodeScope::goesOn).isPresent()) {
            roles.add(Members.RETURNING_ROLE);
        }
        ActorSystem<Void> system = create(
                downing.config().withFallback(withOwn(settings, durable, roles, pekko.withFallback(stopping))),
                scope,
                tls);
        EndedProcesses.Detector.useClockOf(system);

        if (settings.cluster().tls().isEmpty() && settings.profile() != Profile.LOCAL) {
            LOG.warn(
                    "cluster traffic is not encrypted (weir.cluster.tls.allow-plaintext): anyone who can connect to {}"
                            + " can join the cluster and read its secrets",
                    settings.cluster().address());
        }
        Membership membership = new Membership(system, settings, durable, known);

        membership.beforeLeaving("notice-removal", () -> CompletableFuture.completedFuture(Done.getInstance()));

        CoreRole.onTake(system, () -> downing.start(system, membership.life.pauses.overload));
        EndedProcesses.watch(system);
        StalledConnections.watch(system);
        boundTransportShutdown(system);
        MembersLog log = new MembersLog(
                settings.name(),
                membership.members,
                membership.members.lost,
                LOG::info,
                LOG::warn,
                NodeScope.clock(system));
        // At once: a member whose process has ended is unreachable for less than a second before it is removed.
        Members.onChange(system, log::update);
        return membership;
    }

    /**
     * Pekko waits without a timeout for its streams to other nodes before it stops its own actors. If one never completes, the node could
     * neither end nor join again. Without the actor that waits, the streams are stopped with all others.
     */
    private static void boundTransportShutdown(ActorSystem<Void> system) {
        Duration timeout = system.settings().config().getDuration("pekko.remote.weir.shutdown-timeout");
        Runnable giveUp = () -> PrivateActors.stopWaitingForTransport(system);
        CoordinatedShutdown.get(system.classicSystem())
                .addTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate(), "bound-transport-shutdown", () -> {
                    Duration delay = NodeScope.of(system).isObsolete(system) ? REJOIN_TRANSPORT_TIMEOUT : timeout;
                    system.scheduler().scheduleOnce(delay, giveUp, system.executionContext());
                    return CompletableFuture.completedFuture(Done.getInstance());
                });
    }

    private static ActorSystem<Void> create(Config config, Optional<NodeScope> scope, Optional<ClusterTls> tls) {
        ActorSystemSetup bare = ActorSystemSetup.create(BootstrapSetup.create(config));
        ActorSystemSetup setup = tls.map(engines -> bare.withSetup(SSLEngineProviderSetup.create(system -> engines)))
                .orElse(bare);
        try {
            return ActorSystem.create(
                    Behaviors.empty(),
                    ControlPlaneConfig.SYSTEM_NAME,
                    scope.map(setup::withSetup).orElse(setup));
        } catch (RemoteTransportException e) {
            throw new IllegalStateException(e.getMessage() + " (see weir.cluster.address and weir.cluster.port)", e);
        }
    }

    /** Pekko watches the timeouts of phases itself. See {@link NodeScope#whileStopping}. */
    private static Config stopTimeouts(Config pekko, NodeClock clock) {
        Duration timeout = clock.timeout(NodeScope.stopTimeout(pekko));
        return ConfigFactory.parseMap(NodeScope.STOP_PHASES.stream()
                .collect(Collectors.toMap(
                        phase -> "pekko.coordinated-shutdown.phases." + phase + ".timeout", phase -> timeout)));
    }

    private static Config withOwn(NodeSettings settings, DurableDataAge durable, List<String> more, Config pekko) {
        List<String> roles = new ArrayList<>(pekko.getStringList("pekko.cluster.roles"));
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
        roles.add(settings.role() == NodeSettings.Role.EDGE ? Members.EDGE_ROLE : durable.role());
        if (settings.role() == NodeSettings.Role.AUTO) {
            roles.add(Members.AUTO_ROLE);
        }
        Duration drainBound = settings.shutdownGrace().plusSeconds(1);
        return ConfigFactory.parseMap(
                        Map.of(
                                "pekko.cluster.roles",
                                roles,
                                "pekko.coordinated-shutdown.phases." + DRAIN + ".timeout",
                                drainBound),
                        "weir membership")
                .withFallback(ConfigFactory.parseMap(
                        Files.exists(DurableDataAge.mergedMarker(settings.dataDir()))
                                ? Map.of("pekko.cluster.distributed-data.durable.keys", List.of())
                                : Map.of()))
                .withFallback(pekko);
    }

    /** Runs the task as soon as this node knows that it has to join again. It must not block. */
    public void onRejoin(Runnable task) {
        rejoining.thenRun(task);
    }

    /** This actor system takes the requests from now on. */
    public void caughtUp() {
        life.on(system, Event.CAUGHT_UP);
    }

    /** Returns whether the node will join again. Unless it has ended the actor system itself, the others have removed it. */
    private boolean beginEnding() {
        life.on(system, Event.REMOVED);
        return NodeScope.of(system).isObsolete(system);
    }

    /**
     * Completes when this node has its role. Start the features after that.
     *
     * @param forced {@code --form-cluster}
     */
    public CompletionStage<Void> chooseRole(boolean forced) {
        return joining.chooseRole(forced);
    }

    /**
     * Lets the cluster promote edge nodes, this one included.
     *
     * @param serves whether this node has started and does not stop
     * @param catchUp fetches what core nodes keep outside of the log
     */
    public void allowPromotion(NodeCalls calls, BooleanSupplier serves, Supplier<CompletionStage<?>> catchUp) {
        joining.serve(calls, new Promotion.Node(serves, catchUp));
    }

    /** Joins without reporting what it waits for. */
    public void join() {
        join(false, reason -> {});
    }

    /**
     * Discovers other nodes according to the profile and joins them, or forms a cluster. Only waits for the disk.
     *
     * @param forced {@code --form-cluster}
     * @param waiting gets what the node waits for
     * @throws java.util.concurrent.CompletionException if the log cannot be read
     */
    public void join(boolean forced, Consumer<String> waiting) {
        EdgeLink.onReconnect(system, life.pauses::reconnected);
        ClusterLog.get(system).onDistrust(life.pauses::reconnected);
        joining.join(forced, waiting);
    }

    /** Reads the file {@code cores}, and writes it again if it is damaged. Blocks. */
    public void verify(FileCheck check) throws IOException {
        joining.contacts.verify(check);
    }

    /** The number of seeds, or of the nodes behind the discovery service. */
    public CompletionStage<Integer> countSeeds() {
        return joining.contacts.seeds().thenApply(seeds -> Set.copyOf(seeds).size());
    }

    static Address addressOf(HostPort member) {
        String host = member.host().indexOf(':') >= 0 ? "[" + member.host() + "]" : member.host();
        return new Address("pekko", ControlPlaneConfig.SYSTEM_NAME, host, member.port());
    }

    public ActorSystem<Void> system() {
        return system;
    }

    public ClusterView view() {
        return members;
    }

    /** Completes when this node is a full member. */
    public CompletionStage<Done> whenUp() {
        CompletableFuture<Done> up = new CompletableFuture<>();
        Members.onChange(system, () -> {
            if (Members.of(system).isServing() && up.complete(Done.getInstance())) {
                warnOfDuplicateNames();
            }
        });
        return up;
    }

    /**
     * Whether the node's durable data may contain entries that the cluster has deleted and pruned. Call once the node
     * is a member, before anything reads that data.
     */
    public boolean hasOutdated(DurableDataAge durable) {
        return durable.isOutdated(
                members.durableDataOfOthers(), NodeScope.clock(system).instant());
    }

    /** Only a warning: the duplicate may be this node's previous member, about to be removed. */
    private void warnOfDuplicateNames() {
        for (ClusterView.Node member : members.sameNameMembers()) {
            LOG.warn(
                    "The member {} is called {} as well; names must be unique (weir.node.name)",
                    member.address(),
                    member.name());
        }
    }

    /** Calls {@code detector} several times a second, on a thread that other work does not hold up. */
    public void watch(PauseDetector detector) {
        life.pauses.set(detector);
    }

    /** Whether the actor system is shutting down, for any reason. */
    public boolean isEnding() {
        return CoordinatedShutdown.get(system.classicSystem())
                .getShutdownReason()
                .isPresent();
    }

    /** Completes when the actor system has ended: after {@link #leave}, or because the others removed this node. */
    public CompletionStage<Done> whenEnded() {
        return system.getWhenTerminated();
    }

    /** The tree of remaining actors, for the log of a node that hangs during shutdown. */
    public String actors() {
        return PrivateActors.tree(system);
    }

    /**
     * Registers a drain task that runs first on leaving, while the node is still a member. Shutdown continues without
     * it after the configured grace period. A node that joins again does not drain, and leaves it out.
     */
    public void beforeLeaving(String name, Supplier<CompletionStage<Done>> task) {
        CoordinatedShutdown.get(system.classicSystem()).addTask(DRAIN, name, unlessRejoining(task));
    }

    /** Registers a task that runs when the last request has ended, while the node is still a member, unless it joins again. It has 5 s. */
    public void afterDraining(String name, Supplier<CompletionStage<Done>> task) {
        CoordinatedShutdown.get(system.classicSystem())
                .addTask(CoordinatedShutdown.PhaseServiceUnbind(), name, unlessRejoining(() -> NodeScope.of(system)
                        .whileStopping(task.get())));
    }

    /** Registers a task that runs when the servers of this actor system have closed their ports, if the node joins again. */
    public void afterUnbinding(String name, Runnable task) {
        CoordinatedShutdown.get(system.classicSystem())
                .addTask(CoordinatedShutdown.PhaseServiceRequestsDone(), name, () -> {
                    if (beginEnding()) {
                        task.run();
                    }
                    return CompletableFuture.completedFuture(Done.getInstance());
                });
    }

    private Supplier<CompletionStage<Done>> unlessRejoining(Supplier<CompletionStage<Done>> task) {
        return () -> beginEnding() ? CompletableFuture.completedFuture(Done.getInstance()) : task.get();
    }

    /**
     * Drains, hands over, leaves the cluster and ends the actor system. Idempotent. Completes exceptionally with a
     * {@link java.util.concurrent.TimeoutException} when that takes longer than the grace and 30 s.
     */
    public CompletionStage<Done> leave() {
        life.stop();
        announceStop();
        return leaveInOrder();
    }

    private void resign() {
        log.stopping();
        leaveInOrder();
    }

    private CompletionStage<Done> leaveInOrder() {
        CoordinatedShutdown shutdown = CoordinatedShutdown.get(system.classicSystem());
        Duration bound = LEAVE_TIMEOUT.plusMillis(shutdown.timeout(DRAIN).toMillis());
        CompletableFuture<Void> relieved =
                NodeScope.clock(system).completeOnTimeout(joining.keeper.handOver(), null, HAND_OVER_TIMEOUT);
        return CompletableFuture.anyOf(relieved, whenEnded().toCompletableFuture())
                .thenCompose(any -> NodeScope.clock(system).orTimeout(shutdown.runAll(Leaving.INSTANCE), bound));
    }

    /** Tells the other voters that this node is about to {@link #leave}. A removed member drains later, and needs its tables for that. */
    public void announceStop() {
        if (!NodeScope.of(system).isObsolete(system)) {
            log.stopping();
        }
    }

    /** Runs the task in {@link #awaitEnd}. It may block. */
    public void onEnd(Runnable task) {
        closers.add(task);
    }

    /** Returns when the actor system has ended, and, unless the node joins again, the log no longer uses the disk. */
    public void awaitEnd() {
        whenEnded().toCompletableFuture().join();
        beginEnding(); // if it has ended without its coordinated shutdown
        closers.forEach(Runnable::run);
        closers.clear();
        log.awaitEnd();
    }

    /** The reason that coordinated shutdown logs. */
    private static final class Leaving implements CoordinatedShutdown.Reason {
        static final Leaving INSTANCE = new Leaving();

        @Override
        public String toString() {
            return "the node was asked to stop";
        }
    }

    /** A warning if a seed entry is an alias of this node, which only accepts messages for its exact address. May query DNS. */
    public static Optional<String> seedAliasWarning(NodeSettings.Cluster cluster) {
        HostPort own = cluster.address();
        return cluster.seeds().stream()
                .filter(seed -> seed.port() == own.port() && !seed.host().equalsIgnoreCase(own.host()))
                .filter(seed -> isSameHost(seed.host(), own.host()))
                .findFirst()
                .map(seed -> "weir.cluster.seeds calls this node " + seed + ", but its weir.cluster.address is "
                        + own.host() + ": others cannot join through it; use the same in both settings");
    }

    private static boolean isSameHost(String seed, String own) {
        try {
            return InetAddress.getByName(seed).equals(InetAddress.getByName(own));
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
