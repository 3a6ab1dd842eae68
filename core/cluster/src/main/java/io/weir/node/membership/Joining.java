package io.weir.node.membership;

import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.NodeSettings.Profile;
import io.weir.config.formation.NodeSettings.Role;
import io.weir.config.model.HostPort;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.CoreLog;
import io.weir.node.cluster.CoreRole;
import io.weir.node.cluster.EdgeLink;
import io.weir.node.cluster.EdgeRoster;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.MissingNodes;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.Periodic;
import io.weir.node.cluster.SystemActors;
import io.weir.node.cluster.UnmergedData;
import io.weir.node.cluster.decide.CorePlan.Standing;
import io.weir.node.cluster.decide.NodeLife;
import io.weir.node.log.FileDisk;
import io.weir.node.log.LogStatus;
import io.weir.node.log.Peer;
import io.weir.node.membership.DnsDiscovery.DnsNames;
import io.weir.node.membership.RoleWire.Applicant;
import io.weir.node.membership.RoleWire.Verdict;
import io.weir.node.state.NodeCalls;
import io.weir.node.support.NodeClock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.cluster.typed.JoinSeedNodes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gets this node its role, and takes it into the cluster in that role. Thread-safe. */
final class Joining {
    private static final Logger LOG = LoggerFactory.getLogger(Joining.class);
    private static final Duration LOOK_UP = Duration.ofSeconds(1);
    private static final Duration PROMOTE_TIMEOUT = Duration.ofSeconds(15);

    /** For the leader to tell a voter that it has been replaced. A node that learns it later has to start again. */
    private static final Duration SEAT_TIMEOUT = Duration.ofSeconds(5);

    final Contacts contacts;
    final RoleKeeper keeper;
    private final ActorSystem<?> system;
    private final NodeSettings settings;
    private final CoreLog log;
    private final LifeDriver life;
    /** Whether the node has been a voter, and may have been replaced since. */
    private final boolean checksSeat;

    private final CompletableFuture<Verdict> role = new CompletableFuture<>();

    /** Present if seeds are configured, and this node may be a core node. */
    private final Optional<ActorRef<SeedBootstrap.Command>> forming;

    /** Completes when a core node has read its log. */
    private volatile CompletableFuture<?> logOpened = CompletableFuture.completedFuture(null);

    /** Completes when this node is the one to found the cluster. */
    private final CompletableFuture<Verdict> elected = new CompletableFuture<>();

    private volatile boolean changesRole;

    /** Call before anything else is started in the member system. */
    Joining(ActorSystem<?> system, NodeSettings settings, String dataRole, KnownCores known, LifeDriver life) {
        this.system = system;
        this.life = life;
        checksSeat = hasVoted(settings, dataRole) && known.exists();
        this.settings = settings;
        log = CoreLog.get(system);
        ActorRef<Runnable> actor =
                SystemActors.tasks(system, "weir-role-tasks", SystemActors.membershipDispatcher(system));
        RoleWire wire = new RoleWire(system);
        if (settings.role() == Role.AUTO && startsAsCore(settings, dataRole, known)) {
            CoreRole.take(system);
        }
        if (hasVoted(settings, dataRole)) {
            log.setCandidacy(Peer.Candidacy.NONE); // it may have been replaced
        }
        contacts = new Contacts(system, settings, known, wire, actor);
        keeper = new RoleKeeper(system, settings.cluster(), wire, actor, contacts::knownCluster);
        wire.listen(actor, keeper::onQuestion, contacts::onReply);
        Runnable openLog =
                () -> logOpened = log.start(settings.name(), settings.dataDir(), known.cluster(), contacts::seeds);
        CoreRole.onTake(system, () -> {
            EdgeRoster.start(system);
            openLog.run();
        });
        if (checksSeat) {
            openLog.run();
        }
        keeper.start();
        NodeSettings.Cluster wanted = settings.cluster();
        forming = settings.role() == Role.EDGE
                        || settings.profile() == Profile.KUBERNETES
                        || wanted.seeds().isEmpty()
                ? Optional.empty()
                : Optional.of(SeedBootstrap.start(
                        system,
                        self(),
                        wanted.seeds(),
                        wanted.formAfter(),
                        contacts,
                        () -> elected.complete(Verdict.CORE)));
    }

    /** Whether the node is a core node without asking anyone: by its setting, by its data, or because it is alone. */
    static boolean startsAsCore(NodeSettings settings, String dataRole, KnownCores known) {
        NodeSettings.Cluster cluster = settings.cluster();
        boolean alone = !known.exists()
                && settings.profile() != Profile.KUBERNETES
                && cluster.seeds().isEmpty();
        return switch (settings.role()) {
            case CORE -> true;
            case EDGE -> false;
            case AUTO ->
                alone || UnmergedData.isAnnouncedBy(dataRole) || hasVoted(settings, dataRole) && !known.exists();
        };
    }

    private static boolean hasVoted(NodeSettings settings, String dataRole) {
        return settings.role() == Role.AUTO
                && !UnmergedData.isAnnouncedBy(dataRole)
                && new FileDisk(settings.dataDir()).exists();
    }

    private HostPort self() {
        return new HostPort(
                settings.cluster().address().host(), system.address().getPort().orElseThrow());
    }

    /** Completes when this node has its role. One without data asks the cluster, or is elected to found it. */
    CompletionStage<Void> chooseRole(boolean forced) {
        if (settings.role() != Role.AUTO || Members.of(system).isCore()) {
            return CompletableFuture.completedFuture(null);
        }
        if (forced) {
            role.complete(Verdict.CORE);
        }
        contacts.begin();
        if (checksSeat) {
            checkSeat();
        } else {
            apply();
        }
        return role.thenAcceptAsync(this::take, system.dispatchers().lookup(DispatcherSelector.blocking()));
    }

    /** Only the voter runs so far, so a node that has been replaced goes on as an edge node in this actor system. */
    private void checkSeat() {
        log.onChange(status -> {
            if (LogJoin.mayKeepSeat(status)) {
                role.complete(Verdict.CORE);
            }
        });
        applyAgainIfRemoved();
        logOpened.exceptionally(_ -> {
            role.complete(Verdict.CORE);
            return null;
        }); // the join reports it
        NodeScope.clock(system).completeOnTimeout(role, Verdict.CORE, SEAT_TIMEOUT);
    }

    private void apply() {
        if (!role.isDone()) {
            contacts.askForRole(applicant(contacts.isSeed() ? Standing.SEED : Standing.STARTING), role);
        }
        elected.thenAccept(role::complete);
        forming.ifPresent(actor -> actor.tell(SeedBootstrap.Command.Own.ELECT));
        awaitFounder(role);
    }

    private void take(Verdict verdict) {
        if (!verdict.core()) {
            log.retire();
            forming.ifPresent(actor -> actor.tell(SeedBootstrap.Command.Own.END));
            return;
        }
        if (!checksSeat) {
            log.setCandidacy(new Peer.Candidacy(true, verdict.succeeds()));
        }
        CoreRole.take(system);
    }

    private Applicant applicant(Standing standing) {
        return new Applicant(settings.name(), settings.region(), settings.zone(), standing);
    }

    /** Behind a discovery service, the lowest address founds the cluster if nobody has reported one in time. */
    private void awaitFounder(CompletableFuture<Verdict> verdict) {
        AtomicBoolean warned = new AtomicBoolean();
        Periodic.onDemand(system, "founder", LOOK_UP, () -> {
                    if (verdict.isDone()) {
                        return false;
                    }
                    if (contacts.knowsCluster() && !warned.getAndSet(true)) {
                        ClusterTls.warnOfWait(
                                system,
                                LOG,
                                "this node waits for a majority of the core nodes to give it a role. If all of them are"
                                        + " lost for good, start it with --form-cluster and restore a backup");
                    }
                    if (settings.profile() != Profile.KUBERNETES) {
                        return false;
                    }
                    contacts.discovered().thenAccept(found -> {
                        if (found.indexOf(system.address()) == 0 && !contacts.knowsCluster()) {
                            elected.complete(Verdict.CORE);
                        }
                    });
                    return true;
                })
                .wakeAfter(settings.cluster().formAfter());
    }

    /** See {@link Membership#join(Consumer)}. */
    void join(boolean forced, Consumer<String> waiting) {
        contacts.begin();
        keeper.resignBy(() -> becomeEdge(NodeLife.Event.RESIGNS));
        life.join(!forced && Members.of(system).isCore());
        if (!Members.of(system).isCore()) {
            if (!settings.region().isEmpty() && settings.isolated() != NodeSettings.IsolationMode.STOP) {
                ClusterLog.get(system).startAlone();
            }
            EdgeLink.join(system, contacts::homes);
            return;
        }
        logOpened.join();
        followLog(forced, waiting);
        Founding.start(system);
        if (!checksSeat) {
            applyAgainIfRemoved();
        }
        if (log.status().filter(LogStatus::hasLog).isEmpty()) {
            joinWithoutLog(forced);
        }
    }

    private void becomeEdge(NodeLife.Event cause) {
        LOG.info("another node has taken this one's place as a core node; it starts again as an edge node");
        changesRole = true;
        life.on(system, cause);
    }

    /** Whether the member system ends because the node becomes an edge node. */
    boolean changesRole() {
        return changesRole;
    }

    private void followLog(boolean forced, Consumer<String> waiting) {
        NodeClock clock = NodeScope.clock(system);
        NodeSettings.Cluster wanted = settings.cluster();
        Optional<List<String>> seeds = Optional.of(wanted.seeds().stream()
                        .map(seed -> Membership.addressOf(seed).toString())
                        .toList())
                .filter(_ -> wanted.discoveryService().isEmpty());
        LogJoin join = new LogJoin(seeds, wanted.formAfter(), forced, new JoinEffects(waiting), clock.nanos());
        log.onChange(status -> {
            Members members = Members.asCore(system);
            if (life.searches()) {
                join.onStatus(
                        status,
                        new LogJoin.View(
                                members.standing(),
                                members.isIsolated(),
                                members.cores().stream()
                                        .map(core -> core.uniqueAddress().longUid())
                                        .toList()),
                        clock.nanos());
            }
        });
        AtomicBoolean voted = new AtomicBoolean();
        log.onChange(status -> {
            if (status.votes() && !voted.getAndSet(true)) {
                MissingNodes.get(system).replaced(log.candidacy().succeeds());
            }
            // If the predecessor votes again some day, it has another seat.
            Peer.Candidacy own = log.candidacy();
            if (status.votes()
                    && own.stands()
                    && !own.succeeds().isEmpty()
                    && status.voters().stream().noneMatch(voter -> voter.name().equals(own.succeeds()))) {
                log.setCandidacy(Peer.Candidacy.ANY_SEAT);
            }
        });
    }

    private void applyAgainIfRemoved() {
        AtomicBoolean asked = new AtomicBoolean(log.candidacy().stands());
        log.onChange(status -> {
            if (LogJoin.hasLostSeat(status) && !asked.getAndSet(true)) {
                CompletableFuture<Verdict> reply = new CompletableFuture<>();
                contacts.askForRole(applicant(Standing.RETURNING), reply);
                reply.thenAccept(verdict -> {
                    if (verdict.core()) {
                        log.setCandidacy(new Peer.Candidacy(true, verdict.succeeds()));
                    }
                    boolean inTime = checksSeat && role.complete(verdict);
                    if (!verdict.core() && !inTime) {
                        becomeEdge(NodeLife.Event.REPLACED);
                    }
                });
            }
        });
    }

    private void joinWithoutLog(boolean forced) {
        NodeSettings.Cluster wanted = settings.cluster();
        if (!forced && settings.profile() == Profile.KUBERNETES) {
            DnsDiscovery discovery = new DnsDiscovery(
                    self(),
                    new DnsNames(
                            wanted.discoveryService().orElseThrow(),
                            system.dispatchers().lookup(DispatcherSelector.blocking())),
                    elected.isDone() ? Duration.ZERO : wanted.formAfter(),
                    contacts);
            system.systemActorOf(discovery.behavior(), "weir-discovery", Props.empty());
        } else if (!forced && forming.isPresent()) {
            forming.get().tell(SeedBootstrap.Command.Own.BEGIN);
        } else {
            // A node without seeds can have found its cluster by the core nodes that it remembers.
            List<Address> cores = forced ? List.of() : contacts.referred();
            Cluster.get(system)
                    .manager()
                    .tell(cores.isEmpty() ? Join.create(system.address()) : new JoinSeedNodes(cores));
        }
    }

    /** Lets this node promote others, and be promoted. */
    void serve(NodeCalls calls, Promotion.Node node) {
        keeper.promoteBy((name, succeeds) -> calls.call(name, Promotion.PROMOTE, succeeds, PROMOTE_TIMEOUT));
        if (settings.role() == Role.AUTO) {
            new Promotion(
                            system,
                            settings.dataDir(),
                            node,
                            () -> followLog(false, _ -> {}),
                            () -> life.on(system, NodeLife.Event.REMOVED))
                    .serve(calls);
        }
    }

    private final class JoinEffects implements LogJoin.Effects {
        private final Consumer<String> waiting;
        private boolean visits;

        JoinEffects(Consumer<String> waiting) {
            this.waiting = waiting;
        }

        @Override
        public void join(String address) {
            Address there = AddressFromURIString.parse(address);
            Cluster.get(system)
                    .manager()
                    .tell(there.equals(system.address()) ? Join.create(there) : new JoinSeedNodes(List.of(there)));
        }

        @Override
        public void stayOut(boolean lasts) {
            if (!visits && (lasts || ClusterLog.get(system).removals().expectsReturn())) {
                visits = true;
                LOG.info("this node takes part as an edge node until it reaches all core nodes");
                EdgeLink.visit(
                        system,
                        () -> CompletableFuture.completedFuture(log.status().stream()
                                .flatMap(status -> status.withSameLog().stream())
                                .map(peer -> AddressFromURIString.parse(peer.address()))
                                .toList()));
            }
        }

        @Override
        public void formAlone() {
            log.formAlone();
        }

        @Override
        public void joinAgain() {
            life.on(system, NodeLife.Event.REMOVED);
        }

        @Override
        public void waitFor(String reason) {
            waiting.accept(reason);
        }

        @Override
        public void warn(String message) {
            LOG.warn(message);
        }

        @Override
        public void warnOfWait(String message) {
            ClusterTls.warnOfWait(system, LOG, message);
        }
    }
}
