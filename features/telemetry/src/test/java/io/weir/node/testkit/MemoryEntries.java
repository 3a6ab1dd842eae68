package io.weir.node.testkit;

import io.weir.node.cluster.ConditionalEntries;
import io.weir.node.cluster.ReplicatedValue.NotReplicatedException;
import io.weir.node.state.NodeCalls;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;

/** A set of the log without a log. A node can use it while it reaches a majority of the core nodes. */
public final class MemoryEntries {
    private final AtomicReference<Runnable> beforeWrite = new AtomicReference<>(() -> {});
    private volatile Map<String, String> texts = Map.of();

    public Map<String, String> texts() {
        return texts;
    }

    /** Runs once, between the read of a node and its write. */
    public void beforeNextWrite(Runnable task) {
        beforeWrite.set(task);
    }

    public ConditionalEntries on(NodeCalls node) {
        return new Copy(node);
    }

    private synchronized boolean write(Map<String, String> before, Map<String, String> changes) {
        if (changes.keySet().stream().anyMatch(id -> !texts.getOrDefault(id, "").equals(before.getOrDefault(id, "")))) {
            return false;
        }
        Map<String, String> next = new HashMap<>(texts);
        next.putAll(changes);
        next.values().removeIf(String::isEmpty);
        texts = Map.copyOf(next);
        return true;
    }

    private final class Copy implements ConditionalEntries {
        private final NodeCalls node;
        private volatile Map<String, String> known = Map.of();

        Copy(NodeCalls node) {
            this.node = node;
        }

        private boolean hasMajority() {
            return 2
                            * node.nodes().stream()
                                    .filter(one -> one.core() && one.reachable())
                                    .count()
                    > node.cores().size();
        }

        @Override
        public Map<String, String> local() {
            if (hasMajority()) {
                known = texts;
            }
            return known;
        }

        @Override
        public CompletionStage<Void> catchUp() {
            return hasMajority()
                    ? CompletableFuture.completedFuture(null)
                    : CompletableFuture.failedFuture(new NotReplicatedException("the log", "no reply"));
        }

        @Override
        public CompletionStage<Boolean> replace(Map<String, String> before, Map<String, String> changes) {
            beforeWrite.getAndSet(() -> {}).run();
            return catchUp().thenApply(_ -> write(before, changes));
        }
    }
}
