package io.weir.node.membership;

import io.weir.config.formation.NodeSettings;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.CoreLog;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.Periodic;
import io.weir.node.cluster.Seating;
import io.weir.node.cluster.UnmergedData;
import io.weir.node.cluster.decide.CorePlan;
import io.weir.node.log.LogStatus;
import io.weir.node.log.Peer;
import io.weir.node.membership.RoleWire.Question;
import io.weir.node.membership.RoleWire.Reply;
import io.weir.node.membership.RoleWire.Verdict;
import io.weir.node.support.OnDemandTask;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Member;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replies to the {@link Contacts} of other nodes. On the leader of the log it also gives them their roles, and promotes edge nodes, as
 * the {@link Seating} decides. Confined to one actor.
 */
final class RoleKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(RoleKeeper.class);

    /** Also the time in which nodes that are stopped together have all said so. */
    static final Duration INTERVAL = Duration.ofMillis(500);

    /** Longer than the time between two questions of a node. */
    private static final long QUESTION_NANOS = Duration.ofSeconds(3).toNanos();

    /** All voters have the same view by then, so only one of them resigns. */
    private static final long SURPLUS_NANOS = Duration.ofSeconds(10).toNanos();

    private final ActorSystem<?> system;
    private final RoleWire wire;
    private final ActorRef<Runnable> actor;
    private final Supplier<String> knownCluster;
    private final Seating seating;
    private final OnDemandTask timer;

    /** The questions that have had no final reply, by their senders. */
    private final Map<String, Asked> open = new LinkedHashMap<>();

    private final CompletableFuture<Void> relieved = new CompletableFuture<>();
    private BiFunction<String, String, CompletionStage<Boolean>> promotion =
            (_, _) -> CompletableFuture.completedFuture(false);

    private Runnable resign = () -> {};
    private OptionalLong surplusSince = OptionalLong.empty();
    private boolean stopping;

    private record Asked(Question question, long atNanos) {}

    RoleKeeper(
            ActorSystem<?> system,
            NodeSettings.Cluster settings,
            RoleWire wire,
            ActorRef<Runnable> actor,
            Supplier<String> knownCluster) {
        this.system = system;
        this.wire = wire;
        this.actor = actor;
        this.knownCluster = knownCluster;
        seating = new Seating(settings.cores(), settings.promotesInPairs(), settings.replaceAfter());
        timer = Periodic.onDemand(system, "roles", INTERVAL, () -> {
            actor.tell(() -> update(true));
            return false;
        });
    }

    /** Any thread. */
    void start() {
        Members.onChange(system, () -> actor.tell(() -> update(false)));
        CoreLog.get(system).onChange(_ -> actor.tell(() -> update(false)));
    }

    /** Any thread. Sets the call that promotes a member, with the name of the voter that it succeeds. */
    void promoteBy(BiFunction<String, String, CompletionStage<Boolean>> call) {
        actor.tell(() -> promotion = call);
    }

    /** Any thread. Sets what starts this node again as an edge node. */
    void resignBy(Runnable restart) {
        actor.tell(() -> resign = restart);
    }

    /** Any thread. Completes when no other node is about to take over from this one. Call after the stop has been announced. */
    CompletionStage<Void> handOver() {
        actor.tell(() -> {
            stopping = true;
            Members members = Members.of(system);
            CorePlan plan = plan(members, status(), List.of());
            if (!members.isCore()
                    || plan.candidates().isEmpty() && plan.newcomers().isEmpty()) {
                relieved.complete(null);
            } else {
                update(false);
            }
        });
        return relieved.copy();
    }

    void onQuestion(Question question) {
        if (question.cluster().isEmpty() || question.cluster().equals(cluster())) {
            open.put(
                    question.from(), new Asked(question, NodeScope.clock(system).nanos()));
            update(false);
            if (open.containsKey(question.from())) {
                boolean hasLog = status().filter(LogStatus::hasLog).isPresent();
                wire.reply(
                        question.from(),
                        new Reply(wire.self(), false, hasLog, hasLog ? List.of(wire.self()) : List.of(), null));
            }
        }
    }

    private String cluster() {
        String live = status().map(log -> log.self().history())
                .orElseGet(() -> ClusterLog.get(system).position().history())
                .cluster();
        return live.isEmpty() ? knownCluster.get() : live;
    }

    private Optional<LogStatus> status() {
        return CoreLog.get(system).status();
    }

    /** @param due the timer has run out, so edge nodes may be promoted */
    private void update(boolean due) {
        Members members = Members.of(system);
        long now = NodeScope.clock(system).nanos();
        open.values().removeIf(asked -> now - asked.atNanos() > QUESTION_NANOS);
        if (!members.isUp() || members.isIsolated()) {
            seating.forget();
            surplusSince = OptionalLong.empty();
            relieve();
            if (ClusterLog.get(system).servesRegionAlone()) {
                admitEdges(members.region());
            }
            return;
        }
        Map<String, Verdict> verdicts = members.isCore() ? decide(members, due) : Map.of();
        List<String> cores = members.active().stream()
                .filter(Members::isCore)
                .map(core -> core.address().toString())
                .toList();
        boolean founded = ClusterLog.get(system).position().history().exists();
        // A founder is the leader in a moment, and can then choose among all that have asked.
        boolean keepsApplicants = members.isCore() && cores.size() == 1 && verdicts.isEmpty();
        Map.copyOf(open).forEach((node, asked) -> {
            if (!keepsApplicants || asked.question().applicant() == null) {
                open.remove(node);
                wire.reply(node, new Reply(wire.self(), true, founded, cores, verdicts.get(node)));
            }
        });
    }

    /** In a region that is cut off, a node that starts is an edge node. A voter that has lost its disk waits for the majority. */
    private void admitEdges(String region) {
        List<String> voters = voterNames();
        Map.copyOf(open).forEach((node, asked) -> {
            RoleWire.Applicant one = asked.question().applicant();
            if (one != null && one.region().equals(region) && !voters.contains(one.name())) {
                open.remove(node);
                wire.reply(node, new Reply(wire.self(), false, true, List.of(wire.self()), Verdict.EDGE));
            }
        });
    }

    private List<String> voterNames() {
        return status().stream()
                .flatMap(log -> log.voters().stream())
                .map(LogStatus.Voting::name)
                .toList();
    }

    /** With a voter too many, the loss of its region could end the majority. */
    private void resignIfSurplus(Members members, CorePlan plan) {
        if (stopping || !members.hasRegions() || !members.self().hasRole(Members.AUTO_ROLE)) {
            surplusSince = OptionalLong.empty();
            return;
        }
        boolean surplus = plan.surplus(name -> members.cores().stream()
                        .anyMatch(core -> Members.name(core).equals(name) && core.hasRole(Members.AUTO_ROLE)))
                .equals(Optional.of(Members.name(members.self())));
        long now = NodeScope.clock(system).nanos();
        surplusSince = surplus ? OptionalLong.of(surplusSince.orElse(now)) : OptionalLong.empty();
        if (surplus && now - surplusSince.getAsLong() > SURPLUS_NANOS
                || status().filter(log -> isNeedlessSuccessor(log, plan)).isPresent()) {
            stopping = true;
            CoreLog.get(system).setCandidacy(Peer.Candidacy.RESIGNS);
            resign.run();
        } else if (surplus) {
            timer.wake();
        }
    }

    /** Whether the voter that this node was to replace has returned in time to keep its seat. */
    static boolean isNeedlessSuccessor(LogStatus log, CorePlan plan) {
        String predecessor = log.self().presence().candidacy().succeeds();
        if (log.votes()) {
            return log.voters().stream().anyMatch(voter -> voter.name().equals(predecessor))
                    && plan.surplus(log.self().name()::equals).isPresent();
        }
        return log.alive().stream()
                .anyMatch(peer -> peer.name().equals(predecessor)
                        && peer.stored() > 0
                        && peer.role() != Peer.Role.APART
                        && peer.phase() == Peer.Phase.RUNNING
                        && peer.presence().majority());
    }

    private void relieve() {
        if (stopping) {
            relieved.complete(null);
        }
    }

    /** The log has its own thread, which may be waiting for the disk. Until it knows, the plan counts this voter as running. */
    private static boolean knowsOfStop(Optional<LogStatus> status) {
        return status.filter(log -> log.self().phase() == Peer.Phase.RUNNING).isEmpty();
    }

    /** The verdicts for the open questions, by their senders. */
    private Map<String, Verdict> decide(Members members, boolean due) {
        Map<String, CorePlan.Candidate> applicants = new HashMap<>();
        open.forEach((node, asked) -> {
            RoleWire.Applicant one = asked.question().applicant();
            if (one != null) {
                applicants.put(node, new CorePlan.Candidate(one.name(), one.zone(), one.standing()));
            }
        });
        if (isBeforeLog(members)) {
            relieve();
            return applicants.keySet().stream().collect(Collectors.toMap(node -> node, _ -> Verdict.CORE));
        }
        List<CorePlan.Candidate> asking = List.copyOf(applicants.values());
        Optional<LogStatus> status = status();
        CorePlan plan = plan(members, status, asking);
        if (due && knowsOfStop(status) && !plan.handsOver()) {
            relieve();
        }
        resignIfSurplus(members, plan);
        boolean decides = decides(members);
        if (stopping && !relieved.isDone() || decides && (plan.mayChange() || seating.mayRepeat())) {
            timer.wake();
        }
        if (!decides || !due && asking.isEmpty()) {
            return Map.of();
        }
        for (CorePlan.Appointment next :
                seating.appoint(asking, NodeScope.clock(system).nanos())) {
            if (!asking.contains(next.node())) {
                promote(next);
            }
        }
        Map<String, Verdict> verdicts = new HashMap<>();
        applicants.forEach((node, applicant) -> verdicts.put(
                node,
                seating.seatOf(applicant.name())
                        .map(succeeds -> new Verdict(true, succeeds))
                        .orElse(Verdict.EDGE)));
        return verdicts;
    }

    /** The state is not in the log yet, and moving it needs a majority of the seeds as core nodes. */
    private boolean isBeforeLog(Members members) {
        return !CoreLog.get(system).knowsCluster() && members.all().stream().anyMatch(UnmergedData::isHeldBy);
    }

    private boolean decides(Members members) {
        return CoreLog.get(system).knowsCluster()
                ? status().filter(log -> log.self().role() == Peer.Role.LEADER && log.votes())
                        .isPresent()
                : members.leads();
    }

    private void promote(CorePlan.Appointment appointment) {
        String name = appointment.node().name();
        LOG.info(
                "{} is promoted to a core node{}",
                name,
                appointment.succeeds().isEmpty() ? "" : ", in place of " + appointment.succeeds());
        promotion.apply(name, appointment.succeeds()).whenComplete((accepted, _) -> {
            // After a timeout it may have accepted.
            if (Boolean.FALSE.equals(accepted)) {
                LOG.info("{} is starting or stopping, and stays an edge node", name);
                actor.tell(() -> seating.declined(name, NodeScope.clock(system).nanos()));
            }
        });
    }

    private CorePlan plan(Members members, Optional<LogStatus> status, List<CorePlan.Candidate> asking) {
        seating.observe(
                status,
                nodes(members.voters().stream().filter(members.expected()::contains)),
                nodes(members.edges().stream()
                        .filter(edge -> edge.hasRole(Members.AUTO_ROLE) && members.isReachable(edge))),
                NodeScope.clock(system).nanos());
        boolean located =
                !CoreLog.get(system).regionOf(Members.name(members.self())).isEmpty();
        seating.locate(
                located ? regions(members) : Map.of(), NodeScope.clock(system).nanos());
        return seating.plan(asking, NodeScope.clock(system).nanos());
    }

    private Map<String, String> regions(Members members) {
        Map<String, String> regions = new HashMap<>();
        members.all().forEach(member -> regions.put(Members.name(member), Members.configuredRegion(member)));
        voterNames().forEach(name -> regions.put(name, CoreLog.get(system).regionOf(name)));
        open.values().stream()
                .flatMap(asked -> Stream.ofNullable(asked.question().applicant()))
                .forEach(one -> regions.put(one.name(), one.region()));
        return regions;
    }

    private static List<Seating.Node> nodes(Stream<Member> members) {
        return members.map(member -> new Seating.Node(
                        Members.name(member),
                        Members.zone(member),
                        member.uniqueAddress().longUid()))
                .toList();
    }
}
