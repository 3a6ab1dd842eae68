package io.weir.node.rollouts;

import io.weir.config.parse.Rollout;
import io.weir.node.rollouts.decide.Sample;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.RoutePlan;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/** Counts this node's requests on both sides of the running rollouts, from the start of each step. Thread-safe; counting neither locks nor allocates. */
public final class RolloutCounters implements Consumer<ExchangeRecord> {
    private static final int ERRORS = Sample.BUCKETS;
    private static final int CLIENT_ERRORS = ERRORS + 1;

    private final ToLongFunction<String> unanswered;
    private volatile Map<String, Step> byRoute = new HashMap<>();

    private record Step(Rollout rollout, AtomicLongArray baseline, AtomicLongArray canary) {}

    /**
     * The field names are part of the protocol between nodes.
     *
     * @param sinceMillis with the route, identifies the step
     */
    record Counts(String route, long sinceMillis, Sample baseline, Sample canary) {}

    /** @param unanswered by the name of an upstream, see {@link io.weir.node.state.UpstreamPlan#unanswered} */
    public RolloutCounters(ToLongFunction<String> unanswered) {
        this.unanswered = unanswered;
    }

    /** Keeps the counts of the steps that go on. */
    synchronized void follow(List<Rollout> running) {
        Map<String, Step> next = new HashMap<>();
        for (Rollout rollout : running) {
            Step old = byRoute.get(rollout.route());
            next.put(
                    rollout.route(),
                    old != null && old.rollout.equals(rollout)
                            ? old
                            : new Step(
                                    rollout,
                                    new AtomicLongArray(CLIENT_ERRORS + 1),
                                    new AtomicLongArray(CLIENT_ERRORS + 1)));
        }
        byRoute = next;
    }

    @Override
    public void accept(ExchangeRecord exchange) {
        Map<String, Step> steps = byRoute;
        RoutePlan route = exchange.route;
        Step step = steps.isEmpty() || route == null ? null : steps.get(route.name());
        if (step == null || exchange.onHold) {
            return;
        }
        if (step.rollout.to().equals(exchange.upstream)) {
            count(step.canary, exchange);
        } else if (step.rollout.from().equals(exchange.upstream)) {
            count(step.baseline, exchange);
        }
    }

    private static void count(AtomicLongArray side, ExchangeRecord exchange) {
        int status = exchange.effectiveStatus();
        if (status >= 500) {
            side.incrementAndGet(ERRORS);
        } else if (exchange.upstreamStartNanos != 0 || status == 0) {
            // A client that has given up counts with the time that it waited, or an upstream that hangs would go
            // unnoticed.
            long end = exchange.upstreamHeadNanos == 0 ? exchange.endNanos : exchange.upstreamHeadNanos;
            side.incrementAndGet(Sample.bucket((end - exchange.startNanos) / 1e6));
            if (status >= 400) {
                side.incrementAndGet(CLIENT_ERRORS);
            }
        }
    }

    List<Counts> counts() {
        return byRoute.values().stream()
                .map(step -> new Counts(
                        step.rollout.route(),
                        step.rollout.sinceMillis(),
                        sample(step.baseline, step.rollout.from()),
                        sample(step.canary, step.rollout.to())))
                .toList();
    }

    /** Reads the client errors first, so that they are never more than the requests. */
    private Sample sample(AtomicLongArray side, String upstream) {
        return new Sample(
                side.get(ERRORS),
                side.get(CLIENT_ERRORS),
                IntStream.range(0, Sample.BUCKETS).mapToObj(side::get).toList(),
                unanswered.applyAsLong(upstream));
    }
}
