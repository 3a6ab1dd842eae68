package io.weir.node.membership;

import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.NodeSettings.Profile;
import io.weir.config.formation.NodeSettings.Role;
import io.weir.config.model.HostPort;
import io.weir.node.cluster.AbsentNodes;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.CoreLog;
import io.weir.node.cluster.CoreRole;
import io.weir.node.cluster.CutOffNodes;
import io.weir.node.cluster.DurableDataAge;
import io.weir.node.cluster.EdgeLink;
import io.weir.node.cluster.EdgeRoster;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.Periodic;
import io.weir.node.cluster.SystemActors;
import io.weir.node.cluster.decide.CorePlan.Standing;
import io.weir.node.log.FileDisk;
import io.weir.node.log.LogStatus;
import io.weir.node.log.Peer;
import io.weir.node.membership.DnsDiscovery.DnsNames;
import io.weir.node.membership.RoleWire.Applicant;
import io.weir.node.membership.RoleWire.Verdict;
import io.weir.node.state.NodeCalls;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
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

    final Contacts contacts;
    final RoleKeeper keeper;
    private final ActorSystem<?> system;
    private final NodeSettings settings;
    private final CoreLog log;

    /** Present if seeds are configured, and this node may be a core node. */
    private final Optional<ActorRef<SeedBootstrap.Command>> forming;

    /** Completes when a core node has read its log. */
    private volatile CompletableFuture<?> logOpened = CompletableFuture.completedFuture(null);

    /** Completes when this node is the one to found the cluster. */
    private final CompletableFuture<Verdict> elected = new CompletableFuture<>();

    /** Call before anything else is started in the actor system. */
    Joining(ActorSystem<?> system, NodeSettings settings, DurableDataAge durable, KnownCores known) {
        this.system = system;
        this.settings = settings;
        log = CoreLog.get(system);
        ActorRef<Runnable> actor =
                SystemActors.tasks(system, "weir-role-tasks", SystemActors.membershipDispatcher(system));
        RoleWire wire = new RoleWire(system);
        if (settings.role() == Role.AUTO && startsAsCore(settings, durable, known)) {
            CoreRole.take(system);
            if (new FileDisk(settings.dataDir()).exists()
                    && durable.lastContact().isEmpty()) {
                log.setCandidacy(Peer.Candidacy.NONE); // it may have been replaced
            }
        }
        contacts = new Contacts(system, settings, known, wire, actor);
        keeper = new RoleKeeper(system, settings.cluster(), wire, actor, contacts::knownCluster);
        wire.listen(actor, keeper::onQuestion, contacts::onReply);
        CoreRole.onTake(system, () -> {
            EdgeRoster.start(system);
            logOpened = log.start(settings.name(), settings.dataDir(), known.cluster(), contacts::seeds);
        });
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
    static boolean startsAsCore(NodeSettings settings, DurableDataAge durable, KnownCores known) {
        NodeSettings.Cluster cluster = settings.cluster();
        boolean alone = !known.exists()
                && settings.profile() != Profile.KUBERNETES
                && cluster.seeds().isEmpty();
        return switch (settings.role()) {
            case CORE -> true;
            case EDGE -> false;
            case AUTO -> alone || durable.lastContact().isPresent() || new FileDisk(settings.dataDir()).exists();
        };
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
        CompletableFuture<Verdict> verdict = forced
                ? CompletableFuture.completedFuture(Verdict.CORE)
                : contacts.askForRole(applicant(contacts.isSeed() ? Standing.SEED : Standing.STARTING))
                        .toCompletableFuture();
        elected.thenAccept(verdict::complete);
        contacts.begin();
        forming.ifPresent(actor -> actor.tell(SeedBootstrap.Command.Own.ELECT));
        awaitFounder(verdict);
        return verdict.thenAcceptAsync(
                role -> {
                    if (role.core()) {
                        log.setCandidacy(new Peer.Candidacy(true, role.succeeds()));
                        CoreRole.take(system);
                    } else {
                        forming.ifPresent(actor -> actor.tell(SeedBootstrap.Command.Own.END));
                    }
                },
                system.dispatchers().lookup(DispatcherSelector.blocking()));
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
                        LOG.warn(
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

    /** See {@link Membership#join(NodeSettings, boolean, Consumer)}. {@code onReplaced} runs if the cluster needs no further core node. */
    void join(boolean forced, Consumer<String> waiting, Runnable onReplaced) {
        contacts.begin();
        keeper.resignBy(onReplaced);
        if (!Members.of(system).isCore()) {
            if (mayStartAlone()) {
                ClusterLog.get(system).startAlone();
            }
            EdgeLink.join(system, () -> contacts.seeds().thenApply(this::withReferred));
            return;
        }
        logOpened.join();
        followLog(forced, waiting);
        Founding.start(system);
        applyAgainIfRemoved(onReplaced);
        if (log.status().filter(LogStatus::hasLog).isEmpty()) {
            joinWithoutLog(forced);
        }
    }

    private boolean mayStartAlone() {
        return !settings.region().isEmpty() && settings.isolated() != NodeSettings.IsolationMode.STOP;
    }

    private List<Address> withReferred(List<Address> seeds) {
        return Stream.concat(contacts.referred().stream(), seeds.stream())
                .distinct()
                .toList();
    }

    private void followLog(boolean forced, Consumer<String> waiting) {
        Consumer<LogStatus> join = new LogJoin(system, settings.cluster(), forced, waiting)::onStatus;
        log.onChange(mayStartAlone() && !forced ? new LoneStart(system, join)::onStatus : join);
        AtomicBoolean voted = new AtomicBoolean();
        log.onChange(status -> {
            if (status.votes() && !voted.getAndSet(true)) {
                CutOffNodes.get(system).replaced(log.candidacy().succeeds());
                AbsentNodes.get(system).replaced(log.candidacy().succeeds());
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

    private void applyAgainIfRemoved(Runnable onReplaced) {
        AtomicBoolean asked = new AtomicBoolean(log.candidacy().stands());
        log.onChange(status -> {
            if (status.hasLog()
                    && status.self().stored() == 0
                    && !status.votes()
                    && status.self().phase() == Peer.Phase.RUNNING
                    && !asked.getAndSet(true)) {
                contacts.askForRole(applicant(Standing.RETURNING)).thenAccept(role -> {
                    if (role.core()) {
                        log.setCandidacy(new Peer.Candidacy(true, role.succeeds()));
                    } else {
                        onReplaced.run();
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
                    contacts::knowsCluster);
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
            new Promotion(system, settings.dataDir(), node, () -> followLog(false, reason -> {})).serve(calls);
        }
    }
}
