package io.weir.node.billing;

import io.weir.node.state.NodeCalls;
import io.weir.node.usage.ClusterUsage;
import io.weir.protocol.admin.UsageReport;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.YearMonth;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Asks the nodes of the cluster whether a month and its counts are complete. Its methods block. */
final class CountingNodes {
    private static final NodeCalls.Topic<Boolean, State> STATE =
            new NodeCalls.Topic<>("bill-state", Boolean.class, State.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final NodeCalls calls;
    private final ClusterUsage usage;

    /** @param dropped whether the node has failed to count a request since its start */
    record State(long millis, boolean dropped) {}

    record Gaps(List<String> missing, List<UsageReport.Crash> crashes) {
        static final Gaps NONE = new Gaps(List.of(), List.of());
    }

    CountingNodes(NodeCalls calls, ClusterUsage usage, InstantSource clock) {
        this.calls = calls;
        this.usage = usage;
        calls.serve(STATE, _ -> CompletableFuture.completedFuture(new State(clock.millis(), usage.dropped() > 0)));
    }

    /** A closed month is final, so one clock that is ahead must not close it. */
    boolean mostCoresHavePassed(Instant time) {
        List<String> cores = calls.cores();
        Map<String, State> states = calls.gather(cores, core -> calls.call(core, STATE, true, TIMEOUT))
                .toCompletableFuture()
                .join()
                .byNode();
        return 2
                        * states.values().stream()
                                .filter(state -> state.millis >= time.toEpochMilli())
                                .count()
                > cores.size();
    }

    /** Makes all nodes write their counts, and returns what the month may still lack. */
    Gaps flush(YearMonth month) {
        return usage.flushAll()
                .thenCombine(calls.callAll(STATE, true, TIMEOUT), CountingNodes::withDropping)
                .thenCombine(usage.crashes(month.atDay(1), month.plusMonths(1).atDay(1)), Gaps::new)
                .toCompletableFuture()
                .join();
    }

    private static List<String> withDropping(List<String> silent, NodeCalls.Replies<State> states) {
        Stream<String> dropping = states.byNode().entrySet().stream()
                .filter(node -> node.getValue().dropped)
                .map(Map.Entry::getKey);
        return Stream.concat(silent.stream(), dropping).distinct().sorted().toList();
    }
}
