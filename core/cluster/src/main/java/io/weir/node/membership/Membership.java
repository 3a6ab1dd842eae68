package io.weir.node.membership;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.weir.config.formation.ControlPlaneConfig;
import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.NodeSettings.Profile;
import io.weir.config.model.HostPort;
import io.weir.node.cluster.ClusterCalls;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.ClusterMembers;
import io.weir.node.cluster.ClusterView;
import io.weir.node.cluster.CoreLog;
import io.weir.node.cluster.CoreRole;
import io.weir.node.cluster.MemberSystem;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.UnmergedData;
import io.weir.node.cluster.decide.NodeLife;
import io.weir.node.cluster.decide.NodeLife.Event;
import io.weir.node.internals.pekko.PekkoInternals;
import io.weir.node.internals.pekko.PrivateActors;
import io.weir.node.support.Daemons;
import io.weir.node.support.Failures;
import io.weir.node.support.FileCheck;
import io.weir.node.support.NodeEnvironment;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor systems of a node. It runs the process system from the start to the stop, and one {@link MemberRun} after the other, as the
 * {@link LifeDriver} decides. Thread-safe.
 */
public final class Membership {
    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);
    private static final String DRAIN = CoordinatedShutdown.PhaseBeforeServiceUnbind();

    /** Time beyond the drain grace period for closing listeners, handing over shards and leaving. */
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(30);

    private final ClusterTls.Current tls = new ClusterTls.Current();
    private final Supplier<String> dataRole;
    private final List<String> pluginRoles;
    private final ActorSystem<Void> system;
    private final LifeDriver life;
    private final ClusterMembers members;
    private volatile NodeSettings settings;
    private volatile MemberRun current;

    /** Set from {@link #move} until the next member system exists. */
    private volatile @Nullable Move move;

    private record Move(NodeSettings settings, Optional<ClusterTls> tls, CompletableFuture<Void> done) {}

    // The steps that the start of the node allows, and those that a member system has reached.
    private final CompletableFuture<Boolean> forcedRole = new CompletableFuture<>();
    private final CompletableFuture<Void> hasRole = new CompletableFuture<>();
    private final CompletableFuture<Consumer<String>> mayJoin = new CompletableFuture<>();
    private final CompletableFuture<Done> up = new CompletableFuture<>();

    private final CompletableFuture<Void> stopping = new CompletableFuture<>();
    private final CompletableFuture<Done> drained = new CompletableFuture<>();
    private final CompletableFuture<Done> ended = new CompletableFuture<>();
    private final List<Runnable> closers = new CopyOnWriteArrayList<>();
    private volatile boolean aborted;

    private Membership(NodeSettings settings, Supplier<String> dataRole, List<String> pluginRoles, NodeScope scope) {
        this.settings = settings;
        this.dataRole = dataRole;
        this.pluginRoles = pluginRoles;
        MemberRun.Plan plan = MemberRun.Plan.read(settings, dataRole.get(), false);
        tls.tls = ClusterTls.open(settings, plan.plain());
        system = createProcessSystem(settings, plan.plain(), scope, tls);
        life = new LifeDriver(scope, settings);
        try {
            current = new MemberRun(system, plan, pluginRoles, life);
        } catch (RuntimeException e) {
            system.terminate();
            throw e;
        }
        members = new ClusterMembers(system);
        ClusterLog.get(system).onDistrust(life.pauses::reconnected);
        ClusterLog.get(system).onReturn(life::update);
        life.whenGivenUp().thenRun(this::drain);
        drained.thenRun(() -> current.leave());
    }

    /** For a node without features and without {@link UnmergedData}. */
    public static Membership start(NodeSettings settings) {
        return start(settings, UnmergedData.NONE);
    }

    /** The same, with the role that announces such data. */
    public static Membership start(NodeSettings settings, String dataRole) {
        NodeScope scope = new NodeScope(NodeEnvironment.ofProcess());
        Membership membership = start(settings, () -> dataRole, List.of(), scope);
        membership.onEnd(scope::close);
        return membership;
    }

    /**
     * Starts the actor systems without joining. Start the features between {@link #chooseRole} and {@link #join}.
     *
     * @param dataRole reads the role that announces this node's {@link UnmergedData}
     * @throws RuntimeException if the cluster port cannot be bound or the certificate is unusable; no threads are leaked
     */
    public static Membership start(
            NodeSettings settings, Supplier<String> dataRole, List<String> pluginRoles, NodeScope scope) {
        PekkoInternals.check();
        Membership membership = new Membership(settings, dataRole, pluginRoles, scope);
        if (settings.cluster().tls().isEmpty() && settings.profile() != Profile.LOCAL) {
            LOG.warn(
                    "cluster traffic is not encrypted (weir.cluster.tls.allow-plaintext): anyone who can connect to {}"
                            + " can join the cluster and read its secrets",
                    settings.cluster().address());
        }
        Daemons.start("weir-membership", membership::live);
        return membership;
    }

    /** Its setup is also that of the member systems. */
    private static ActorSystem<Void> createProcessSystem(
            NodeSettings settings, Config plain, NodeScope scope, ClusterTls.Current tls) {
        Config config = ConfigFactory.parseMap(Map.of(
                        "pekko.coordinated-shutdown.phases." + DRAIN + ".timeout",
                        settings.shutdownMaxWait().plusSeconds(1)))
                .withFallback(ControlPlaneConfig.ofProcess(plain))
                .withFallback(MemberRun.stopTimeouts(plain, scope.clock()));
        ActorSystemSetup setup = ActorSystemSetup.create(BootstrapSetup.create(config), scope, tls);
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), ControlPlaneConfig.PROCESS_SYSTEM_NAME, setup);
        NodeScope.of(system); // before any member system asks
        return system;
    }

    private void live() {
        try {
            follow(current, true);
            while (awaitRestart()) {
                Move wanted = move;
                move = null;
                current = wanted == null ? nextRun(settings) : nextRun(wanted);
                follow(current, false);
            }
            end();
            ended.complete(Done.getInstance());
        } catch (RuntimeException | Error e) {
            life.stop();
            current.system.terminate();
            current.awaitEnd();
            end();
            ended.completeExceptionally(Failures.unwrap(e));
        }
    }

    private MemberRun nextRun(NodeSettings next) {
        List<String> roles = new ArrayList<>(pluginRoles);
        roles.add(Members.RETURNING_ROLE);
        return new MemberRun(system, MemberRun.Plan.read(next, dataRole.get(), true), roles, life);
    }

    /** Falls back on the former settings. */
    private MemberRun nextRun(Move wanted) {
        Optional<ClusterTls> before = tls.tls;
        tls.tls = wanted.tls;
        try {
            MemberRun run = nextRun(wanted.settings);
            settings = wanted.settings;
            life.whenMoved().thenRun(() -> wanted.done.complete(null));
            return run;
        } catch (RuntimeException e) {
            tls.tls = before;
            wanted.done.completeExceptionally(e);
            return nextRun(settings);
        }
    }

    /**
     * Gives a single node another address and a certificate, by starting another member system. Its listeners stay open, and requests wait
     * meanwhile. Completes when it serves again; after a failure, it has its former settings. Blocks on the files of the certificate.
     */
    public CompletionStage<Void> move(NodeSettings next) {
        Move wanted =
                new Move(next, ClusterTls.open(next, current.system.settings().config()), new CompletableFuture<>());
        move = wanted;
        stopping.thenRun(() -> wanted.done.completeExceptionally(new IllegalStateException("the node stops")));
        life.move();
        return wanted.done;
    }

    /** They change only with {@link #move}. */
    public NodeSettings settings() {
        return settings;
    }

    /** Takes a member system into the cluster, and returns when it has ended. */
    private void follow(MemberRun run, boolean first) {
        try {
            // A stop that came while this system was created has gone to the one before.
            if (aborted) {
                run.system.terminate();
            } else if (drained.isDone()) {
                run.leave();
            } else if (run.await(forcedRole)) {
                join(run, first && forcedRole.join());
            }
        } catch (RuntimeException e) {
            if (!run.isEnding()) {
                throw e;
            }
            LOG.debug("stopped or removed while it joined", e);
        }
        run.awaitEnd();
    }

    private void join(MemberRun run, boolean forced) {
        if (!run.await(run.joining.chooseRole(forced))) {
            return;
        }
        MemberSystem.open(run.system);
        hasRole.complete(null);
        if (!run.await(mayJoin)) {
            return;
        }
        run.join(forced, up.isDone() ? _ -> {} : mayJoin.join());
        if (run.await(run.whenUp())) {
            warnOfDuplicateNames();
            ReleaseGuard.start(run.system);
            up.complete(Done.getInstance());
        }
    }

    /** Returns whether the node joins again. */
    private boolean awaitRestart() {
        if (life.state() == NodeLife.State.STOPPING) {
            return false;
        }
        if (!current.joining.changesRole() && move == null) {
            LOG.warn(
                    "{} was removed from the cluster while the others could not reach it, and joins again. Until it has caught up, {}",
                    settings.name(),
                    life.state() == NodeLife.State.HOLDING ? "requests wait" : "it serves with its last state");
        }
        Duration pause = life.pause();
        if (!pause.isZero()) {
            LOG.warn("removed several times within two minutes: this node joins again in {} s", pause.toSeconds());
            stopping.copy()
                    .completeOnTimeout(null, pause.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }
        return life.state() != NodeLife.State.STOPPING;
    }

    private void end() {
        if (!aborted) {
            drain().toCompletableFuture().join();
        }
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().join();
        closers.forEach(Runnable::run);
        CoreLog.get(system).close();
    }

    /** Runs the shutdown of the process system, which does not end it. Idempotent. */
    private CompletionStage<Done> drain() {
        CoordinatedShutdown.get(system.classicSystem())
                .runAll(MemberRun.Leaving.INSTANCE)
                .whenComplete((_, _) -> drained.complete(Done.getInstance()));
        return drained;
    }

    /**
     * Completes when this node has its role.
     *
     * @param forced {@code --form-cluster}
     */
    public CompletionStage<Void> chooseRole(boolean forced) {
        forcedRole.complete(forced);
        return hasRole.minimalCompletionStage();
    }

    /** Lets a core node notice a join that can never complete. Call before {@link #join}. */
    public void watchJoins(ClusterCalls calls) {
        MemberSystem.forEach(
                system,
                member -> CoreRole.onTake(
                        member,
                        () -> JoinWatch.start(
                                member, calls.within(member).tryingAll(), () -> life.on(member, Event.REMOVED))));
    }

    /**
     * Lets the cluster promote edge nodes, this one included.
     *
     * @param serves whether this node has started and does not stop
     * @param catchUp fetches what core nodes keep outside of the log
     */
    public void allowPromotion(ClusterCalls calls, BooleanSupplier serves, Supplier<CompletionStage<?>> catchUp) {
        MemberSystem.forEach(
                system, member -> current.joining.serve(calls.within(member), new Promotion.Node(serves, catchUp)));
    }

    /** Joins without reporting what it waits for. */
    public void join() {
        join(_ -> {});
    }

    /**
     * Discovers other nodes according to the profile and joins them, or forms a cluster. Does not wait.
     *
     * @param waiting gets what the node waits for, until it has joined for the first time
     */
    public void join(Consumer<String> waiting) {
        forcedRole.complete(false);
        mayJoin.complete(waiting);
    }

    /** Completes when this node is a full member for the first time. */
    public CompletionStage<Done> whenUp() {
        return up.minimalCompletionStage();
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

    /** Logs a warning for each of Pekko's own actors that Weir needs and cannot find. Call when the features have started. */
    public void checkPekko() {
        PrivateActors.checkPaths(current.system, Members.of(current.system).isCore());
    }

    /** Reads the file {@code cores}, and writes it again if it is damaged. Blocks. */
    public void verify(FileCheck check) throws IOException {
        current.joining.contacts.verify(check);
    }

    /** The number of seeds, or of the nodes behind the discovery service. */
    public CompletionStage<Integer> countSeeds() {
        return current.joining
                .contacts
                .seeds()
                .thenApply(seeds -> Set.copyOf(seeds).size());
    }

    static Address addressOf(HostPort member) {
        String host = member.host().indexOf(':') >= 0 ? "[" + member.host() + "]" : member.host();
        return new Address("pekko", ControlPlaneConfig.SYSTEM_NAME, host, member.port());
    }

    /** The process system. */
    public ActorSystem<Void> system() {
        return system;
    }

    public ClusterView view() {
        return members;
    }

    public LifeDriver life() {
        return life;
    }

    /** Whether the node stops, for any reason. */
    public boolean isEnding() {
        return life.state() == NodeLife.State.STOPPING;
    }

    /** Completes when the actor systems have ended and the log no longer uses the disk. It fails if the node could not join. */
    public CompletionStage<Done> whenEnded() {
        return ended.minimalCompletionStage();
    }

    /** The trees of the remaining actors, for the log of a node that hangs during shutdown. */
    public String actors() {
        return PrivateActors.tree(current.system) + "\n" + PrivateActors.tree(system);
    }

    /** Registers a drain task that runs first when the node stops. The shutdown continues without it after {@code weir.shutdown.max-wait}. */
    public void beforeLeaving(String name, Supplier<CompletionStage<Done>> task) {
        CoordinatedShutdown.get(system.classicSystem()).addTask(DRAIN, name, task);
    }

    /** Registers a task that runs when the last request has ended, while the node is still a member. It has 5 s. */
    public void afterDraining(String name, Supplier<CompletionStage<Done>> task) {
        CoordinatedShutdown.get(system.classicSystem())
                .addTask(
                        CoordinatedShutdown.PhaseServiceUnbind(),
                        name,
                        () -> NodeScope.of(system).whileStopping(task.get()));
    }

    /** Runs the task when the actor systems have ended. It may block. */
    public void onEnd(Runnable task) {
        closers.add(task);
    }

    /** The node does not join again from now on, and tells the other voters that it is about to {@link #leave}. */
    public void announceStop() {
        stop();
        current.announceStop();
    }

    /**
     * Hands over its seat, drains, and leaves the cluster. Idempotent. Completes exceptionally with a {@link
     * java.util.concurrent.TimeoutException} when that takes longer than that wait and 30 s.
     */
    public CompletionStage<Done> leave() {
        announceStop();
        Duration bound = LEAVE_TIMEOUT.plus(settings.shutdownMaxWait()).plusSeconds(1);
        return current.handOver()
                .thenCompose(_ -> NodeScope.clock(system).orTimeout(drain().thenCompose(_ -> current.leave()), bound));
    }

    /** Ends the actor systems without finishing requests. */
    public void abort() {
        aborted = true;
        stop();
        current.system.terminate();
    }

    private void stop() {
        life.stop();
        stopping.complete(null);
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
        } catch (UnknownHostException _) {
            return false;
        }
    }
}
