package io.weir.node.warmup;

import io.weir.node.state.NodeCalls;
import io.weir.node.status.NodeFigures;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Finds out whether another node can take the traffic. It asks one node at a time, and usually only one. Thread-safe. */
public final class ReadyPeers {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final NodeCalls calls;
    private volatile String lastReady = "";

    public ReadyPeers(NodeCalls calls) {
        this.calls = calls;
    }

    /** Nodes of other regions do not count, because they serve other clients. Never fails. */
    public CompletionStage<Boolean> any() {
        String first = lastReady;
        List<String> others = calls.nodes().stream()
                .filter(NodeCalls.Node::reachable)
                .map(NodeCalls.Node::name)
                .filter(name -> !name.equals(calls.self()) && !calls.isFar(name))
                .sorted(Comparator.comparing(name -> !name.equals(first)))
                .toList();
        CompletionStage<Boolean> found = CompletableFuture.completedFuture(false);
        for (String node : others) {
            found = found.thenCompose(ready -> ready ? CompletableFuture.completedFuture(true) : isReady(node));
        }
        return calls.clock().completeOnTimeout(found, false, TIMEOUT);
    }

    private CompletionStage<Boolean> isReady(String node) {
        return calls.call(node, NodeFigures.TOPIC, 0, CALL_TIMEOUT).handle((figures, _) -> {
            boolean ready = figures != null && figures.readiness().ready();
            if (ready) {
                lastReady = node;
            }
            return ready;
        });
    }
}
