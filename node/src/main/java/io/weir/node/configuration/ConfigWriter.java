package io.weir.node.configuration;

import io.weir.node.cluster.Members;
import io.weir.node.cluster.Periodic;
import io.weir.node.cluster.RecentMembers;
import io.weir.node.cluster.SystemActors;
import io.weir.node.configuration.ConfigRound.Action;
import io.weir.node.configuration.ConfigRound.Step;
import io.weir.node.configuration.ProposalQueue.Waiting;
import io.weir.node.internals.pekko.PrivateValues;
import io.weir.node.support.OnDemandTask;
import io.weir.protocol.cluster.ConfigAgentMessage;
import io.weir.protocol.cluster.ConfigMark;
import io.weir.protocol.cluster.ConfigWriterMessage;
import io.weir.protocol.cluster.ConfigWriterMessage.Decided;
import io.weir.protocol.cluster.ConfigWriterMessage.Propose;
import io.weir.protocol.cluster.ConfigWriterMessage.Report;
import io.weir.protocol.cluster.ConfigWriterMessage.Verdict;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.cluster.Member;

/**
 * The cluster's single configuration writer. It first collects every member's state ({@link Recovery}), then runs
 * proposals one at a time through a {@link ConfigRound}. Between rounds it informs members whether they are up to date.
 */
final class ConfigWriter extends AbstractBehavior<WriterCommand> {
    private static final Duration TICK = Duration.ofMillis(200);

    private static final long REQUEST_AGAIN_NANOS = Duration.ofSeconds(1).toNanos();

    private static final long COLLECT_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long STAGE_NANOS = Duration.ofSeconds(30).toNanos();

    /** A new writer waits this long for the reports of edge nodes. Those that report later are still starting. */
    private static final long COLLECT_EDGES_NANOS = Duration.ofMillis(1500).toNanos();

    private final WriterView view;
    private final RecentMembers recent;
    private final ActorRef<ConfigWriterMessage> self;
    private final RevisionLedger ledger;
    private final ProposalQueue proposals = new ProposalQueue();
    private final long begun = System.nanoTime();
    private final OnDemandTask timer;
    private long requestedNanos = begun - REQUEST_AGAIN_NANOS;
    private long rounds;
    private Optional<ConfigRound> running = Optional.empty();
    /** Deadline for all members to stage the candidate. */
    private long roundEnds;

    /** From then on the running round no longer waits for edge nodes. */
    private long edgesEnd;

    /** Edge nodes that have an agent, and so may be serving. */
    private final Set<String> startedEdges = new HashSet<>();

    /** The number of core nodes that must commit in the running round. */
    private int requiredCopies;

    /** @param hashes of the ancestors of this node's live revision */
    ConfigWriter(
            ActorContext<WriterCommand> context, WriterView view, RecentMembers recent, LongFunction<String> hashes) {
        super(context);
        this.ledger = new RevisionLedger(hashes);
        this.view = view;
        this.recent = recent;
        this.timer = Periodic.onDemand(context, "configuration-writer", TICK, WriterCommand.Own.TICK);
        timer.wake();
        this.self = context.messageAdapter(ConfigWriterMessage.class, WriterCommand.Wire::new);
    }

    @Override
    public Receive<WriterCommand> createReceive() {
        return newReceiveBuilder()
                .onMessage(WriterCommand.Wire.class, wire -> then(() -> onMessage(wire.message())))
                .onMessageEquals(WriterCommand.Own.MEMBERS_CHANGED, () -> then(this::checkProgress))
                .onMessageEquals(WriterCommand.Own.TICK, () -> then(this::checkProgress))
                .build();
    }

    private Behavior<WriterCommand> then(Runnable effect) {
        effect.run();
        if (!ledger.recovered()
                || running.isPresent()
                || !proposals.isEmpty()
                || !outdated().isEmpty()) {
            timer.wake();
        }
        return this;
    }

    /** The reachable members that have not reported the live revision. */
    private List<Member> outdated() {
        return Members.of(getContext().getSystem()).up().stream()
                .filter(member -> view.reachable(Members.id(member)))
                .filter(member -> !ledger.isUpToDate(Members.id(member)))
                .toList();
    }

    /** A member that considers itself up to date reports only rarely. */
    private void requestReports() {
        if (view.leads() && running.isEmpty() && System.nanoTime() - requestedNanos >= REQUEST_AGAIN_NANOS) {
            requestedNanos = System.nanoTime();
            for (Member member : outdated()) {
                SystemActors.on(getContext().getSystem(), member.address(), ConfigControl.SOURCE)
                        .tell(new ConfigAgentMessage.Lead(view.epoch()));
            }
        }
    }

    private void onMessage(ConfigWriterMessage message) {
        if (message instanceof Report report) {
            reported(report);
        } else if (message instanceof Propose propose) {
            proposals.add(propose, System.nanoTime(), ledger.live());
            nextRound();
        } else if (message instanceof ConfigWriterMessage.ListRevisions list) {
            list.replyTo()
                    .tell(new ConfigWriterMessage.Revisions(
                            ledger.liveByNode(),
                            ledger.recovered() ? ledger.live().number() : -1));
        } else {
            onReply(message);
        }
    }

    private void onReply(ConfigWriterMessage message) {
        if (message instanceof ConfigWriterMessage.Staged it && isOfRound(it.epoch(), it.round())) {
            applyStep(running.orElseThrow().staged(it.member()));
        } else if (message instanceof ConfigWriterMessage.NotStaged it && isOfRound(it.epoch(), it.round())) {
            ConfigRound round = running.orElseThrow();
            applyStep(
                    view.isEdge(it.member()) && !it.refused()
                            ? round.removed(it.member())
                            : round.notStaged(it.member(), it.reason(), it.refused()));
        } else if (message instanceof ConfigWriterMessage.Committed it && isOfRound(it.epoch(), it.round())) {
            applyStep(running.orElseThrow().committed(it.member()));
        } else if (message instanceof ConfigWriterMessage.NotCommitted it && isOfRound(it.epoch(), it.round())) {
            applyStep(running.orElseThrow().notCommitted(it.member(), it.reason()));
        }
    }

    private boolean isOfRound(long epoch, long round) {
        return running.isPresent() && epoch == view.epoch() && round == rounds;
    }

    private void reported(Report report) {
        view.refresh();
        if (!view.leads() || !view.members().containsKey(report.member())) {
            return;
        }
        if (view.isEdge(report.member())) {
            startedEdges.add(report.member());
        }
        if (report.epoch() != view.epoch()) {
            report.agent().tell(new ConfigAgentMessage.Lead(view.epoch()));
            return;
        }
        ledger.onReport(report);
        if (!ledger.recovered()) {
            recoverIfAllReported();
        } else if (running.isPresent()) {
            resendCommit(running.get(), report);
        } else {
            advise(report);
            nextRound();
        }
    }

    /** Resends a commit if it or its reply was lost. */
    private void resendCommit(ConfigRound round, Report report) {
        if (!round.owesCommit(report.member())) {
            return;
        }
        if (report.live().same(round.mark())) {
            applyStep(round.committed(report.member()));
        } else {
            report.agent().tell(new ConfigAgentMessage.Commit(view.epoch(), rounds, self));
        }
    }

    private void recoverIfAllReported() {
        boolean all = ledger.hasReportsFrom(view.cores());
        if (!ledger.reports().isEmpty() && (all || System.nanoTime() - begun >= COLLECT_NANOS)) {
            ledger.recover();
            ledger.reports().forEach(this::advise);
        }
    }

    private void advise(Report report) {
        ledger.advise(report, view.epoch(), view::reachable, view.cores())
                .ifPresent(advice -> report.agent().tell(advice));
    }

    private void nextRound() {
        proposals.expireTurn(System.nanoTime());
        while (ledger.recovered() && running.isEmpty() && proposals.first().isPresent()) {
            Waiting first = proposals.first().get();
            Optional<Decided> atOnce = System.nanoTime() - first.endNanos() > 0
                    ? Optional.of(ProposalQueue.unavailable(ledger.live(), "", timeoutReason()))
                    : ProposalQueue.withoutRound(first.propose(), ledger.live()).or(() -> blocker(first));
            if (atOnce.isPresent()) {
                if (atOnce.get().verdict() == Verdict.ACCEPTED
                        && ledger.liveCopies(view.cores()) < recent.requiredCopies()) {
                    return; // already live here, but the others have yet to catch up
                }
                proposals.replyToFirst(naming(atOnce.get(), ledger::isUpToDate));
                if (atOnce.get().verdict() == Verdict.STALE && first.propose().retries()) {
                    proposals.reserveTurn(first.propose().source(), System.nanoTime());
                }
            } else if (!isMinority() && ledger.hasReportsFrom(view.cores()) && hasCollectedEdges()) {
                long now = System.nanoTime();
                roundEnds = Math.min(first.endNanos(), now + STAGE_NANOS);
                edgesEnd = now + (roundEnds - now) * 3 / 4;
                begin(proposals.begin());
            } else {
                return;
            }
        }
    }

    private boolean hasCollectedEdges() {
        return System.nanoTime() - begun >= COLLECT_EDGES_NANOS
                || view.members().keySet().stream().allMatch(this::hasReportedOrIsUnreachable);
    }

    private boolean hasReportedOrIsUnreachable(String member) {
        return ledger.report(member).isPresent() || !view.reachable(member);
    }

    /** Names the edge nodes that may serve without an accepted change, in place of a reason. */
    private Decided naming(Decided decided, Predicate<String> hasChange) {
        if (decided.verdict() != Verdict.ACCEPTED) {
            return decided;
        }
        String missing = view.members().keySet().stream()
                .filter(member -> view.isEdge(member) && !hasChange.test(member))
                .filter(edge -> startedEdges.contains(edge) || !view.reachable(edge))
                .map(this::nameOf)
                .sorted()
                .collect(Collectors.joining(" "));
        return new Decided(Verdict.ACCEPTED, decided.revision(), decided.base(), decided.node(), missing);
    }

    private boolean isMinority() {
        return view.cores().size() < recent.requiredCopies();
    }

    private String timeoutReason() {
        return isMinority()
                ? "most nodes have failed and have not joined again yet"
                : "the change timed out in the queue";
    }

    /** The reason, if any, why a round cannot start now or soon. */
    private Optional<Decided> blocker(Waiting waiting) {
        boolean late = System.nanoTime() - waiting.sinceNanos() > STAGE_NANOS;
        for (String core : view.cores()) {
            if (!view.reachable(core)) {
                return Optional.of(ProposalQueue.unavailable(ledger.live(), nameOf(core), "cannot be reached"));
            }
            if (late && ledger.report(core).isEmpty()) {
                return Optional.of(ProposalQueue.unavailable(ledger.live(), nameOf(core), "has not reported yet"));
            }
        }
        return Optional.empty();
    }

    private void begin(Propose propose) {
        ConfigMark mark = ledger.next(propose, System.currentTimeMillis());
        rounds++;
        requiredCopies = Math.min(view.cores().size(), recent.requiredCopies());
        Map<String, String> members = new TreeMap<>();
        view.members().keySet().stream()
                .filter(member ->
                        view.reachable(member) && ledger.report(member).isPresent())
                .forEach(member -> members.put(member, nameOf(member)));
        applyStep(ConfigRound.start(mark, propose.dryRun(), view.self(), Map.copyOf(members)));
    }

    private String nameOf(String member) {
        return ledger.report(member).map(Report::node).orElseGet(() -> view.members()
                .getOrDefault(member, member));
    }

    private void applyStep(Step step) {
        ConfigRound round = step.round();
        running = Optional.of(round);
        step.actions().forEach(action -> act(round, action));
        if (round.phase() == ConfigRound.Phase.ENDED) {
            running = Optional.empty();
            nextRound();
        }
    }

    private void act(ConfigRound round, Action action) {
        long epoch = view.epoch();
        if (action instanceof Action.Prepare it) {
            ActorRef<ConfigAgentMessage> source = proposals.underWay().source();
            tell(it.members(), new ConfigAgentMessage.Prepare(epoch, rounds, round.mark(), source, self));
        } else if (action instanceof Action.Commit it) {
            tell(it.members(), new ConfigAgentMessage.Commit(epoch, rounds, self));
        } else if (action instanceof Action.Abort it) {
            tell(it.members(), new ConfigAgentMessage.Abort(epoch, false));
        } else if (action instanceof Action.Reply it) {
            boolean committed = it.decided().verdict() == Verdict.ACCEPTED && !round.dryRun();
            if (committed) {
                ledger.accepted(round.mark(), proposals.underWay().initial());
            }
            long copies = round.members().keySet().stream()
                    .filter(member -> !view.isEdge(member))
                    .count();
            proposals.replyToRunning(
                    committed && copies < requiredCopies
                            ? ProposalQueue.unknown(
                                    ledger.live(), "most nodes failed before they had stored the change")
                            : naming(it.decided(), round.members()::containsKey));
        }
    }

    private void tell(Iterable<String> members, ConfigAgentMessage message) {
        for (String member : members) {
            ledger.report(member).ifPresent(report -> report.agent().tell(message));
        }
    }

    /** Checks membership and deadlines. */
    private void checkProgress() {
        view.refresh();
        ledger.keepOnly(view.members().keySet());
        startedEdges.retainAll(view.members().keySet());
        requestReports();
        if (!ledger.recovered()) {
            recoverIfAllReported();
        }
        running.ifPresent(round -> round.members().keySet().forEach(this::checkMember));
        if (running.isPresent() && System.nanoTime() - roundEnds > 0) {
            applyStep(running.get().timedOut());
        }
        nextRound();
    }

    private void checkMember(String member) {
        boolean late = System.nanoTime() - edgesEnd > 0
                && running.filter(round -> round.waiting().containsKey(member)).isPresent();
        if (!view.members().containsKey(member) || view.isEdge(member) && (late || !view.reachable(member))) {
            running.ifPresent(round -> applyStep(round.removed(member)));
        } else if (!view.reachable(member)) {
            running.ifPresent(round -> applyStep(round.unreachable(member)));
        }
    }

    /** The writer's view of the cluster: which members must have each revision, and which are reachable. */
    static final class WriterView {

        private final ActorSystem<?> system;
        private final long restarts;
        private Map<String, String> members = Map.of();
        private Set<String> reachable = Set.of();
        private Set<String> cores = Set.of();

        /** @param restarts incremented each time the writer restarts on this node */
        WriterView(ActorSystem<?> system, long restarts) {
            this.system = system;
            this.restarts = restarts;
            refresh();
        }

        void refresh() {
            Members view = Members.of(system);
            Map<String, String> up = new HashMap<>();
            view.up().forEach(member -> up.put(Members.id(member), name(member)));
            view.all().stream().filter(view::isSelf).forEach(member -> up.put(Members.id(member), name(member)));
            members = Map.copyOf(up);
            reachable = Members.ids(view.reachable());
            cores = Members.ids(view.cores());
            cores.retainAll(members.keySet());
        }

        /** The core nodes among {@link #members}. A change needs all of them. */
        Set<String> cores() {
            return cores;
        }

        /** Also true for a node that is no longer a member. */
        boolean isEdge(String member) {
            return !cores.contains(member);
        }

        /** Whether the epoch is known: this node is up. */
        boolean leads() {
            return PrivateValues.upNumber(Members.of(system).self()) != Integer.MAX_VALUE;
        }

        /** Higher for each later writer, because the writer runs on the oldest member and up-numbers never repeat. */
        long epoch() {
            return ((long) PrivateValues.upNumber(Members.of(system).self()) << 20) + restarts;
        }

        String self() {
            return Members.id(Members.of(system).self());
        }

        /** Names by unique address. */
        Map<String, String> members() {
            return members;
        }

        boolean reachable(String member) {
            return members.containsKey(member) && reachable.contains(member);
        }

        private static String name(Member member) {
            return Members.configuredName(member)
                    .orElseGet(() -> member.address().toString());
        }
    }
}
