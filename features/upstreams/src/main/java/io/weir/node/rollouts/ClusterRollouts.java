package io.weir.node.rollouts;

import io.weir.config.model.EnumNames;
import io.weir.config.parse.Configuration;
import io.weir.config.parse.Parts;
import io.weir.config.parse.Rollout;
import io.weir.config.parse.Units;
import io.weir.node.admin.ConfigProblems;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.ConfigService.Live;
import io.weir.node.admin.ConfigService.Outcome;
import io.weir.node.cluster.Periodic;
import io.weir.node.configuration.ConfigControl;
import io.weir.node.configuration.Rollbacks;
import io.weir.node.rollouts.RolloutCounters.Counts;
import io.weir.node.rollouts.decide.Sample;
import io.weir.node.rollouts.decide.Verdict;
import io.weir.node.state.NodeCalls;
import io.weir.node.support.OnDemandTask;
import io.weir.protocol.admin.RolloutsReport;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the rollouts. The first core node collects the counts of all nodes and turns each {@link Verdict} into a revision. It keeps no state:
 * the plan is in the live revision, and each node has its own counts, so the next node goes on where a lost one has stopped. A proposal names
 * its base revision, so only one succeeds if two nodes decide at once. Thread-safe.
 */
public final class ClusterRollouts {
    public static final Duration INTERVAL = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(ClusterRollouts.class);
    private static final NodeCalls.Topic<Integer, Reply> COUNTS =
            new NodeCalls.Topic<>("rollout-counts", Integer.class, Reply.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final String AUTHOR = "automatic rollout";

    final RolloutEdits edits = new RolloutEdits();

    private final NodeCalls calls;
    private final ConfigService config;
    private final RolloutCounters counters;
    private final Rollbacks rollbacks;
    private final InstantSource clock;
    private volatile List<Rollout> running = List.of();
    private String loggedFailure = "";

    record Reply(List<Counts> counts) {}

    public ClusterRollouts(
            NodeCalls calls, ConfigService config, RolloutCounters counters, Rollbacks rollbacks, InstantSource clock) {
        this.rollbacks = rollbacks;
        this.calls = calls;
        this.config = config;
        this.counters = counters;
        this.clock = clock;
    }

    /** Only the deciding node has a timer, and only while a rollout runs. */
    public static ClusterRollouts start(
            ActorSystem<?> system,
            NodeCalls calls,
            ConfigControl config,
            RolloutCounters counters,
            Rollbacks rollbacks,
            InstantSource clock,
            Duration interval) {
        ClusterRollouts rollouts = new ClusterRollouts(calls, config, counters, rollbacks, clock);
        calls.serve(COUNTS, _ -> CompletableFuture.completedFuture(new Reply(counters.counts())));
        OnDemandTask timer = Periodic.onDemandBlocking(system, "rollouts", interval, rollouts::poll);
        Runnable wake = () -> {
            if (rollouts.decides()) {
                timer.wake();
            }
        };
        config.onActivate(() -> {
            rollouts.follow();
            wake.run();
        });
        calls.onChange(wake);
        return rollouts;
    }

    private synchronized void follow() {
        running = running(config.live());
        counters.follow(running);
    }

    private static List<Rollout> running(Live live) {
        return Parts.rolloutsOf(live.configuration().text()).stream()
                .filter(Rollout::runs)
                .toList();
    }

    private boolean decides() {
        return !running.isEmpty() && calls.cores().indexOf(calls.self()) == 0;
    }

    long nowMillis() {
        return clock.millis();
    }

    /** Blocks. Returns whether it has to run again. */
    private boolean poll() {
        if (!decides()) {
            return false;
        }
        NodeCalls.Replies<Reply> replies =
                calls.callAll(COUNTS, 0, TIMEOUT).toCompletableFuture().join();
        // A node that is too busy to reply may be the one that sees the errors.
        boolean complete = calls.nodes().stream()
                .noneMatch(node -> node.reachable() && replies.missing().contains(node.name()));
        String failure = "";
        for (Rollout rollout : running) {
            Live live = config.live();
            try {
                if (running(live).contains(rollout)) {
                    next(live, rollout, pooled(rollout, replies), complete)
                            .ifPresent(next -> propose(live, rollout, next));
                }
            } catch (RuntimeException e) {
                failure = "The rollout of " + rollout.route() + " cannot be changed now; retrying: " + e.getMessage();
            }
        }
        if (!failure.isEmpty() && !failure.equals(loggedFailure)) {
            LOG.error("{}", failure);
        }
        loggedFailure = failure;
        return true;
    }

    private Optional<Rollout> next(Live live, Rollout rollout, Counts counts, boolean complete) {
        long now = clock.millis();
        if (!rollout.controls(live.document())) {
            return Optional.of(
                    rollout.ended(Rollout.State.CANCELLED, now, "another change has set the upstreams of the route"));
        }
        Verdict verdict = Verdict.of(rollout, counts.baseline(), counts.canary(), now);
        return switch (verdict.action()) {
            case WAIT -> Optional.empty();
            case ADVANCE -> complete ? Optional.of(rollout.advanced(now, verdict.reason())) : Optional.empty();
            case ROLL_BACK -> Optional.of(rollout.ended(Rollout.State.ROLLED_BACK, now, verdict.reason()));
        };
    }

    private void propose(Live live, Rollout rollout, Rollout next) {
        String text = edits.apply(live.configuration().parts(), next).stored();
        String message = RolloutEdits.message(next);
        Outcome outcome = config.put(
                        new Configuration(text, config.read(text, Parts.MAIN).orThrow()),
                        OptionalLong.of(live.revision()),
                        false,
                        next.state() == Rollout.State.ROLLED_BACK
                                ? ConfigService.Origin.ofRollback(AUTHOR, message, false)
                                : new ConfigService.Origin(AUTHOR, message, false))
                .toCompletableFuture()
                .join();
        if (outcome instanceof Outcome.Accepted) {
            (next.state() == Rollout.State.ROLLED_BACK ? LOG.atWarn() : LOG.atInfo()).log("{}", message);
            if (next.state() == Rollout.State.ROLLED_BACK) {
                undo(edits.undoing(live.configuration().parts(), rollout));
            }
        } else if (!(outcome instanceof Outcome.Stale)) {
            throw new IllegalStateException(
                    ConfigProblems.of(outcome, OptionalLong.empty()).report().detail());
        }
    }

    /** Lets features undo what a rollout has caused. */
    CompletionStage<Void> undo(Rollbacks.Rollback rollback) {
        return rollbacks.announce(rollback).thenAccept(notes -> notes.forEach(note -> LOG.warn("{}", note)));
    }

    private static Counts pooled(Rollout rollout, NodeCalls.Replies<Reply> replies) {
        List<Counts> own = replies.byNode().values().stream()
                .flatMap(reply -> reply.counts.stream())
                .filter(counts ->
                        counts.route().equals(rollout.route()) && counts.sinceMillis() == rollout.sinceMillis())
                .toList();
        return new Counts(rollout.route(), rollout.sinceMillis(), sum(own, Counts::baseline), sum(own, Counts::canary));
    }

    private static Sample sum(List<Counts> counts, Function<Counts, Sample> side) {
        return counts.stream().map(side).reduce(Sample.EMPTY, Sample::plus);
    }

    /** Calls the other nodes only while a rollout runs. */
    public CompletionStage<RolloutsReport> report() {
        List<Rollout> all = Parts.rolloutsOf(config.live().configuration().text());
        CompletionStage<NodeCalls.Replies<Reply>> counted = all.stream().anyMatch(Rollout::runs)
                ? calls.survey(COUNTS, 0, TIMEOUT)
                : CompletableFuture.completedFuture(new NodeCalls.Replies<>(Map.of(), List.of()));
        return counted.thenApply(replies -> new RolloutsReport(
                all.stream()
                        .map(rollout -> report(rollout, pooled(rollout, replies)))
                        .toList(),
                replies.missing()));
    }

    private RolloutsReport.Rollout report(Rollout rollout, Counts counts) {
        Verdict verdict = Verdict.of(rollout, counts.baseline(), counts.canary(), clock.millis());
        String intent = switch (verdict.action()) {
            case WAIT -> "";
            case ADVANCE -> "going on: ";
            case ROLL_BACK -> "rolling back: ";
        };
        return new RolloutsReport.Rollout(
                rollout.route(),
                rollout.from(),
                rollout.to(),
                EnumNames.of(rollout.state()),
                Rollout.percent(rollout.state() == Rollout.State.COMPLETED ? Rollout.WHOLE : rollout.share()),
                rollout.plan().steps().stream().map(Rollout::percent).toList(),
                Units.duration(Duration.ofMillis(rollout.plan().eachMillis())),
                rollout.by(),
                Instant.ofEpochMilli(rollout.sinceMillis()).toString(),
                rollout.runs() ? intent + verdict.reason() : rollout.reason(),
                rollout.runs() ? side(counts.baseline()) : null,
                rollout.runs() ? side(counts.canary()) : null);
    }

    private static RolloutsReport.Side side(Sample sample) {
        return new RolloutsReport.Side(
                sample.requests(),
                sample.errors(),
                sample.clientErrors(),
                sample.percentileMillis(50),
                sample.percentileMillis(95));
    }
}
