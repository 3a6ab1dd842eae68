package io.weir.node.configuration;

import io.weir.config.change.ConfigDiff;
import io.weir.config.change.ConfigDiff.ResourceChange;
import io.weir.config.model.AddressPolicy;
import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.Configuration;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.ConfigService.Origin;
import io.weir.node.admin.ConfigService.Outcome;
import io.weir.node.bundle.ContentIndex;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.configuration.ConfigFollower.Verdict;
import io.weir.node.log.Change;
import io.weir.node.log.Command;
import io.weir.node.log.Position;
import io.weir.node.state.NodeCalls;
import io.weir.node.support.OnDemandTask;
import io.weir.protocol.cluster.ConfigMark;
import io.weir.protocol.hash.Sha256;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Makes this node's changes, one at a time: all reachable nodes stage the revision, the log decides, and the nodes confirm. A node that
 * is away or silent delays a change at most for its deadline, and is named. Thread-safe.
 */
final class ConfigProposer {
    static final int MAX_QUEUED = 16;

    /** Of one change, and of another one for which it may wait. */
    private static final int ROUND_TRIPS = 16;

    private static final Duration TIMEOUT_PER_MEBIBYTE = Duration.ofSeconds(2);
    private static final Duration PATIENCE_PER_CERTIFICATE = Duration.ofMillis(2);
    /** Longer than the first download of a list. */
    private static final Duration PATIENCE_PER_SOURCE = Duration.ofSeconds(15);

    private static final int MAX_SOURCES = 3;
    /** A change that has waited keeps at least this much time, in which the nodes can report that they work on it. */
    private static final Duration MIN_LEFT = Duration.ofSeconds(1);
    /** The proposer gets a reply at most this long after the time to decide. */
    private static final Duration REPLY_GRACE = Duration.ofMillis(800);
    /** Others wait this long for a node that redoes a stale change, or a faster node could overtake it for ever. */
    private static final Duration REDO = Duration.ofSeconds(2);
    /** Each character takes up to 3 bytes of a request of 200 KiB, or of a reply of 16 MiB. */
    private static final int MAX_CHANGE_CHARACTERS = 48 * 1024;

    private static final int SLICE_CHARACTERS = 4 << 20;

    private final ClusterLog log;
    private final NodeCalls calls;
    private final ConfigFollower follower;
    private final LiveConfigState liveState;
    private final ChangeTurns turns;
    private final Executor blocking;
    private final OnDemandTask.Scheduler scheduler;
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);
    private int queued;

    /** @param ifMatch the base revision; empty for any */
    record Proposal(Configuration configuration, OptionalLong ifMatch, boolean dryRun, Origin origin) {
        boolean isRollback() {
            return origin.restores() && !dryRun;
        }
    }

    ConfigProposer(
            ClusterLog log,
            NodeCalls calls,
            ConfigFollower follower,
            LiveConfigState liveState,
            Executor blocking,
            OnDemandTask.Scheduler scheduler) {
        this.scheduler = scheduler;
        this.log = log;
        this.calls = calls;
        this.follower = follower;
        this.liveState = liveState;
        this.blocking = blocking;
        turns = new ChangeTurns(calls);
        calls.serve(ConfigFollower.TEXT, slice -> CompletableFuture.completedFuture(slice(slice)));
    }

    private String slice(ConfigFollower.Slice slice) {
        String text = liveState.proposed(slice.hash()).orElseThrow().text();
        int end = Math.min(text.length(), slice.from() + SLICE_CHARACTERS);
        return text.substring(
                slice.from(), end < text.length() && Character.isLowSurrogate(text.charAt(end)) ? end - 1 : end);
    }

    CompletionStage<Outcome> put(Proposal proposal) {
        CompletionStage<Outcome> outcome = CompletableFuture.supplyAsync(() -> new Round(proposal), blocking)
                .thenCompose(this::enqueue);
        if (proposal.isRollback()) {
            turns.noteRollback(outcome);
        }
        return outcome;
    }

    void noteRollback(CompletionStage<?> done) {
        turns.noteRollback(done);
    }

    /** See {@link ConfigService#maxWait}. */
    Duration maxWait() {
        return timeout(liveState.live().configuration()).minus(MIN_LEFT);
    }

    private synchronized CompletionStage<Outcome> enqueue(Round round) {
        if (queued >= MAX_QUEUED) {
            return unavailable("too many changes are waiting");
        }
        queued++;
        // The change before it may be compiled for minutes.
        CompletableFuture<Boolean> begun =
                log.clock().completeOnTimeout(last.handle((_, _) -> true), false, round.left());
        CompletableFuture<Outcome> outcome =
                begun.thenComposeAsync(inTime -> inTime ? round.run() : timedOut(), blocking);
        CompletableFuture<?> ended = outcome.handle((done, _) -> done).thenCompose(done -> {
            dequeue();
            boolean again =
                    done instanceof Outcome.Stale && round.proposal.origin().retries();
            return begun.join()
                    ? turns.end(again ? REDO : Duration.ZERO).thenApply(_ -> true)
                    : CompletableFuture.completedFuture(true);
        });
        last = CompletableFuture.allOf(last.handle((_, _) -> true), ended);
        return outcome;
    }

    private CompletionStage<Outcome> timedOut() {
        return CompletableFuture.completedFuture(
                Outcome.Unavailable.timedOut(liveState.compiling().map(LiveConfigState.Compiling::describe)));
    }

    /** Nodes must fetch and store the configuration. */
    private Duration timeout(Configuration configuration) {
        return log.roundTrips()
                .extend(log.decideWithin(), ROUND_TRIPS)
                .plus(TIMEOUT_PER_MEBIBYTE.multipliedBy(configuration.text().length() >> 20))
                .plus(PATIENCE_PER_CERTIFICATE.multipliedBy(
                        configuration.document().certificates().size()));
    }

    /** The address lists and databases that nodes have yet to load. */
    private long newSources(GatewayConfig next) {
        Set<String> loaded = sources(liveState.live().document()).collect(Collectors.toSet());
        return sources(next)
                .distinct()
                .filter(name -> !loaded.contains(name))
                .limit(MAX_SOURCES)
                .count();
    }

    private static Stream<String> sources(GatewayConfig document) {
        return Stream.concat(AddressPolicy.listsOf(document), document.defaults().geo().databases().stream());
    }

    private synchronized void dequeue() {
        queued--;
    }

    private static CompletionStage<Outcome> unavailable(String reason) {
        return CompletableFuture.completedFuture(new Outcome.Unavailable(reason));
    }

    /** The result, if the live revision alone determines it. The repetition of a change that has just become live is accepted. */
    static Optional<Outcome> withoutRound(String hash, OptionalLong ifMatch, ConfigMark live) {
        long expected = ifMatch.orElse(live.number());
        if (hash.equals(live.hash()) && (expected == live.number() || expected == live.base())) {
            return Optional.of(new Outcome.Accepted(live.number(), hash));
        }
        return expected == live.number() ? Optional.empty() : Optional.of(new Outcome.Stale(live.number()));
    }

    /** One proposal, from its turn to its outcome. Its steps run one after the other. */
    private final class Round implements StagingWait.Proposer {
        final Proposal proposal;
        private final String text;
        private final String hash;
        private final Duration timeout;
        private volatile long untilNanos;

        Round(Proposal proposal) {
            this.proposal = proposal;
            text = proposal.configuration().text();
            hash = Sha256.hex(text);
            timeout = timeout(proposal.configuration())
                    .plus(PATIENCE_PER_SOURCE.multipliedBy(
                            newSources(proposal.configuration().document())));
            untilNanos = log.clock().nanos()
                    + Math.max(timeout.minus(proposal.origin().waited()).toNanos(), MIN_LEFT.toNanos())
                    + proposal.origin().patience().toNanos();
        }

        @Override
        public void restartDeadline() {
            untilNanos = log.clock().nanos() + timeout.toNanos();
        }

        @Override
        public CompletionStage<Boolean> keepTurn() {
            // The dry run of a rollback counts as a waiting rollback too, and must not yield to itself.
            return turns.keep(timeout)
                    .thenApply(
                            rollbackWaits -> rollbackWaits && !proposal.origin().restores());
        }

        private Duration left() {
            return Duration.ofNanos(Math.max(1_000_000, untilNanos - log.clock().nanos()));
        }

        CompletionStage<Outcome> run() {
            liveState.propose(hash, proposal.configuration());
            return turns.take(untilNanos, timeout)
                    .thenCompose(taken -> taken ? begin() : timedOut())
                    .whenComplete((_, _) -> liveState.withdraw(hash));
        }

        /** Patience that is left over does not prolong the turn. */
        private CompletionStage<Outcome> begin() {
            long now = log.clock().nanos();
            untilNanos = now + Math.min(timeout.toNanos(), untilNanos - now);
            return attempt();
        }

        private CompletionStage<Outcome> attempt() {
            return log.catchUp(left())
                    .handle((_, failure) -> failure == null)
                    .thenComposeAsync(
                            current -> current ? decide() : unavailable("no majority of the voters has replied"),
                            blocking);
        }

        private CompletionStage<Outcome> decide() {
            LoggedRevision base = follower.logged();
            Position position = log.position();
            Optional<Outcome> known = withoutRound(hash, proposal.ifMatch(), base.mark());
            if (known.isPresent()) {
                return known.get() instanceof Outcome.Accepted && !proposal.dryRun()
                        ? confirm(base.mark(), position, Set.of())
                        : CompletableFuture.completedFuture(known.get());
            }
            ConfigMark mark = mark(base.mark());
            List<Change> changes = base.textChanges(text);
            boolean isSmall =
                    changes.stream().mapToInt(change -> change.text().length()).sum() <= MAX_CHANGE_CHARACTERS;
            ConfigFollower.Stage request = new ConfigFollower.Stage(
                    mark,
                    position,
                    calls.self(),
                    isSmall && changes.size() == 1 ? changes.getFirst() : null,
                    isSmall && changes.size() != 1 ? changes : null,
                    text.length(),
                    left().toMillis(),
                    proposal.origin().restores(),
                    proposal.isRollback());
            StagingWait staging = new StagingWait(calls, scheduler, request, timeout, this);
            return staging.run()
                    .thenComposeAsync(
                            verdicts -> (staging.hasYielded()
                                            ? Optional.<Outcome>of(new Outcome.Cancelled())
                                            : obstacle(verdicts, mark))
                                    .map(outcome -> discard(mark, verdicts, outcome))
                                    .orElseGet(() -> commit(
                                            ContentIndex.withContents(
                                                    base.replaceBy(mark, changes), base.mark(), base.text(), text),
                                            mark,
                                            verdicts)),
                            blocking);
        }

        private ConfigMark mark(ConfigMark base) {
            List<ResourceChange> changes = ConfigDiff.between(
                    liveState.live().document(), proposal.configuration().document());
            ConfigMark.Note note = new ConfigMark.Note(
                    proposal.origin().message(),
                    changes.stream()
                            .limit(ConfigMark.Note.MAX_OBJECTS)
                            .map(ResourceChange::report)
                            .toList(),
                    changes.size());
            return new ConfigMark(
                    base.number() + 1,
                    hash,
                    base.number(),
                    base.hash(),
                    log.clock().millis(),
                    proposal.origin().author(),
                    note,
                    base.nextAncestry(proposal.origin().byController()));
        }

        /** The outcome, unless the revision is to be written. No revision goes live that no node has tried. */
        private Optional<Outcome> obstacle(Map<String, Verdict> verdicts, ConfigMark mark) {
            Optional<Outcome> rejection = verdicts.entrySet().stream()
                    .filter(verdict -> verdict.getValue().rejected())
                    .findFirst()
                    .map(verdict -> new Outcome.Refused(
                            verdict.getKey(), verdict.getValue().reason()));
            Verdict own = verdicts.getOrDefault(calls.self(), new Verdict(false, "did not stage it"));
            long live = follower.logged().mark().number();
            if (live != mark.base()) {
                return Optional.of(new Outcome.Stale(live));
            } else if (rejection.isPresent()) {
                return rejection;
            } else if (!own.equals(Verdict.STAGED)) {
                return Optional.of(new Outcome.Unavailable("node " + calls.self() + ": " + own.reason()));
            }
            return proposal.dryRun()
                    ? Optional.of(new Outcome.Accepted(mark.number(), hash, List.copyOf(away(verdicts))))
                    : Optional.empty();
        }

        private Set<String> away(Map<String, Verdict> verdicts) {
            return verdicts.entrySet().stream()
                    .filter(verdict -> !verdict.getValue().equals(Verdict.STAGED))
                    .map(Map.Entry::getKey)
                    .collect(Collectors.toCollection(TreeSet::new));
        }

        /** Waits only for the nodes that have staged it. If another change was first, a proposal for any base replaces that one. */
        private CompletionStage<Outcome> discard(ConfigMark mark, Map<String, Verdict> verdicts, Outcome outcome) {
            Set<String> away = away(verdicts);
            CompletionStage<?> discarded = calls.gather(node -> {
                CompletionStage<Boolean> reply = calls.call(node, ConfigFollower.DISCARD, mark, REPLY_GRACE);
                return away.contains(node) ? CompletableFuture.completedFuture(true) : reply;
            });
            boolean again = outcome instanceof Outcome.Stale
                    && proposal.ifMatch().isEmpty()
                    && !log.clock().isMissed(log.clock().nanos() - untilNanos);
            return discarded.thenCompose(_ -> again ? attempt() : CompletableFuture.completedFuture(outcome));
        }

        private CompletionStage<Outcome> commit(Command command, ConfigMark mark, Map<String, Verdict> verdicts) {
            return log.write(command, left().plus(REPLY_GRACE))
                    .thenCompose(written -> written.isPresent()
                            ? confirm(mark, written.get(), away(verdicts))
                            : log.catchUp(left().plus(REPLY_GRACE))
                                    .thenCompose(_ -> discard(
                                            mark,
                                            verdicts,
                                            new Outcome.Stale(
                                                    follower.logged().mark().number()))))
                    .exceptionally(_ ->
                            new Outcome.Unknown(mark.base(), "no majority of the voters has confirmed it in time"));
        }

        /** A node that returns during the wait is no longer listed as cut off, but may still compile. So it is asked too. */
        private CompletionStage<Outcome> confirm(ConfigMark mark, Position position, Set<String> away) {
            Set<String> asked = new HashSet<>(away);
            return unconfirmed(mark, position, asked)
                    .thenCompose(first -> unconfirmed(mark, position, asked)
                            .thenApply(late -> new Outcome.Accepted(
                                    mark.number(),
                                    hash,
                                    Stream.of(away, first, late)
                                            .flatMap(Collection::stream)
                                            .sorted()
                                            .toList())));
        }

        /** Asks the members that are not among those asked, and adds them there. */
        private CompletionStage<List<String>> unconfirmed(ConfigMark mark, Position position, Set<String> asked) {
            List<String> nodes = calls.members().stream()
                    .filter(node -> !asked.contains(node))
                    .toList();
            asked.addAll(nodes);
            Duration timeout = left().plus(REPLY_GRACE);
            ConfigFollower.Confirm request = new ConfigFollower.Confirm(mark.number(), position, timeout.toMillis());
            return calls.gather(
                            nodes,
                            node -> calls.call(node, ConfigFollower.CONFIRM, request, timeout)
                                    .exceptionally(failure -> !StagingWait.isAway(calls, node, failure)))
                    .thenApply(replies -> replies.byNode().entrySet().stream()
                            .filter(reply -> !reply.getValue())
                            .map(Map.Entry::getKey)
                            .toList());
        }
    }
}
