package io.weir.node.configuration;

import io.weir.node.state.NodeCalls;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/**
 * Lets one node at a time make a change, in the order of arrival, so that their candidates do not compete for ports and for the log.
 * It is only advice: the log decides, and a node that gets no reply goes ahead. Thread-safe.
 */
final class ChangeTurns {
    /** A waiting node asks again after this long. */
    private static final Duration HOLD = Duration.ofMillis(250);

    private static final Duration CALL_TIMEOUT = HOLD.multipliedBy(3);
    private static final NodeCalls.Topic<Claim, Boolean> CLAIM =
            new NodeCalls.Topic<>("config-turn", Claim.class, Boolean.class);
    /** The reply says whether a rollback is waiting. */
    private static final NodeCalls.Topic<Claim, Boolean> KEEP =
            new NodeCalls.Topic<>("config-keep-turn", Claim.class, Boolean.class);

    private final NodeCalls calls;
    /** Those that wait on this node, or are being made. */
    private final AtomicInteger rollbacks = new AtomicInteger();
    /** The first has the turn. */
    private final Map<String, Place> line = new LinkedHashMap<>();

    /**
     * @param millis how long the node needs the turn from now on; 0 gives it up
     * @param hasRollback whether a rollback is waiting on the node
     */
    record Claim(String node, long millis, boolean hasRollback) {}

    private record Place(long endNanos, boolean hasRollback, CompletableFuture<Boolean> granted) {}

    ChangeTurns(NodeCalls calls) {
        this.calls = calls;
        calls.serve(CLAIM, this::onClaim);
        calls.serve(KEEP, claim -> CompletableFuture.completedFuture(onKeep(claim)));
    }

    /** Until the rollback is done, {@link #keep} reports it to the node that has the turn. */
    void noteRollback(CompletionStage<?> done) {
        rollbacks.incrementAndGet();
        done.whenComplete((_, _) -> rollbacks.decrementAndGet());
    }

    /** Prolongs this node's turn. Completes with whether a rollback is waiting on any node. */
    CompletionStage<Boolean> keep(Duration time) {
        return calls.call(keeper(), KEEP, new Claim(calls.self(), time.toMillis(), false), CALL_TIMEOUT)
                .exceptionally(_ -> false)
                .thenApply(elsewhere -> elsewhere || rollbacks.get() > 0);
    }

    /**
     * Completes with false if others had the turn until the deadline.
     *
     * @param longest the turn ends after this time, or else at the deadline
     */
    CompletionStage<Boolean> take(long untilNanos, Duration longest) {
        long leftMillis =
                TimeUnit.NANOSECONDS.toMillis(untilNanos - calls.clock().nanos());
        if (leftMillis <= 0 && calls.clock().isMissed(TimeUnit.MILLISECONDS.toNanos(-leftMillis))) {
            return CompletableFuture.completedFuture(false);
        }
        return claim(leftMillis <= 0 ? longest.toMillis() : Math.min(longest.toMillis(), leftMillis))
                .thenCompose(granted -> granted ? CompletableFuture.completedFuture(true) : take(untilNanos, longest));
    }

    /** Ends this node's turn after the delay, unless it is taken again. */
    CompletionStage<?> end(Duration delay) {
        return claim(delay.toMillis());
    }

    private CompletionStage<Boolean> claim(long millis) {
        return calls.call(keeper(), CLAIM, new Claim(calls.self(), millis, rollbacks.get() > 0), CALL_TIMEOUT)
                .exceptionally(_ -> true);
    }

    private String keeper() {
        return calls.nodes().stream()
                .filter(node -> node.core() && node.reachable())
                .map(NodeCalls.Node::name)
                .findFirst()
                .orElseGet(calls::self);
    }

    private synchronized boolean onKeep(Claim claim) {
        long now = calls.clock().nanos();
        line.computeIfPresent(
                claim.node(),
                (_, place) -> new Place(now + TimeUnit.MILLISECONDS.toNanos(claim.millis()), false, place.granted()));
        return line.values().stream()
                .anyMatch(place -> place.hasRollback() && !calls.clock().isMissed(now - place.endNanos()));
    }

    private synchronized CompletionStage<Boolean> onClaim(Claim claim) {
        long now = calls.clock().nanos();
        Set<String> reachable = calls.nodes().stream()
                .filter(NodeCalls.Node::reachable)
                .map(NodeCalls.Node::name)
                .collect(Collectors.toSet());
        line.entrySet().removeIf(place -> !reachable.contains(place.getKey()));
        Place own = new Place(
                now + TimeUnit.MILLISECONDS.toNanos(claim.millis()), claim.hasRollback(), new CompletableFuture<>());
        if (claim.millis() == 0) {
            line.remove(claim.node());
        } else {
            line.put(claim.node(), own);
        }
        line.values().removeIf(place -> calls.clock().isMissed(now - place.endNanos()));
        line.values().stream().findFirst().ifPresent(first -> first.granted().complete(true));
        return claim.millis() == 0
                ? CompletableFuture.completedFuture(true)
                : own.granted().copy().completeOnTimeout(false, HOLD.toMillis(), TimeUnit.MILLISECONDS);
    }
}
