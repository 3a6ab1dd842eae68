package io.weir.node.credentials;

import io.weir.node.cluster.ConditionalEntries;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** A log in memory, with a copy for each node. */
final class FakeTokenLog {
    final Map<String, String> entries = new HashMap<>();
    final List<Copy> copies = new ArrayList<>();

    enum Link {
        UP,
        /** Gets changes only when it catches up. */
        LAGGING,
        ISOLATED,
        SILENT
    }

    ConditionalEntries follow(Consumer<Set<String>> onChange) {
        Copy copy = new Copy(onChange);
        copies.add(copy);
        return copy;
    }

    final class Copy implements ConditionalEntries {
        Link link = Link.UP;
        private final Consumer<Set<String>> onChange;
        private volatile Map<String, String> local = Map.of();

        Copy(Consumer<Set<String>> onChange) {
            this.onChange = onChange;
        }

        @Override
        public Map<String, String> local() {
            return local;
        }

        @Override
        public CompletionStage<Void> catchUp() {
            local = Map.copyOf(entries);
            onChange.accept(local.keySet());
            return CompletableFuture.completedStage(null);
        }

        @Override
        public CompletionStage<Boolean> replace(Map<String, String> before, Map<String, String> changes) {
            if (link == Link.ISOLATED) {
                return CompletableFuture.failedStage(new IOException("no majority"));
            } else if (link == Link.SILENT) {
                return new CompletableFuture<>();
            } else if (changes.keySet().stream()
                    .anyMatch(id -> !entries.getOrDefault(id, "").equals(before.get(id)))) {
                return CompletableFuture.completedStage(false);
            }
            entries.putAll(changes);
            entries.values().removeIf(String::isEmpty);
            copies.stream().filter(copy -> copy.link == Link.UP).forEach(Copy::catchUp);
            return CompletableFuture.completedStage(true);
        }
    }
}
