package io.weir.node.cluster;

import io.weir.node.log.Change;
import io.weir.node.log.Command;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;

/** A small set of the {@link ClusterLog} whose entries are changed by compare-and-set. Thread-safe, never blocks. */
public interface ConditionalEntries {
    /** This node's copy, which may be outdated. Immutable. */
    Map<String, String> local();

    /** Completes when the copy has all that was acknowledged before this call. Fails without a majority. */
    CompletionStage<Void> catchUp();

    /**
     * Completes with whether the changes were made, which requires that their entries are still as in {@code before}. After a failure
     * they may take effect all the same.
     *
     * @param changes by id; an empty text removes its entry
     */
    CompletionStage<Boolean> replace(Map<String, String> before, Map<String, String> changes);

    /** @param set part of the stored format */
    static ConditionalEntries start(ActorSystem<?> system, String set) {
        return start(system, set, _ -> {});
    }

    /** @param onChange gets the ids of entries after they have changed in {@link #local} */
    static ConditionalEntries start(ActorSystem<?> system, String set, Consumer<Set<String>> onChange) {
        Logged entries = new Logged(ClusterLog.get(system), set);
        entries.log.subscribe(set, texts -> {
            entries.changed(texts);
            onChange.accept(texts.keySet());
        });
        return entries;
    }

    final class Logged implements ConditionalEntries {
        /** Reports wait for it, and then use the copy. */
        private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);

        private final ClusterLog log;
        private final String set;
        private volatile Map<String, String> copy = Map.of();

        private Logged(ClusterLog log, String set) {
            this.log = log;
            this.set = set;
        }

        private void changed(Map<String, String> texts) {
            Map<String, String> next = new HashMap<>(copy);
            next.putAll(texts);
            next.values().removeIf(String::isEmpty);
            copy = Map.copyOf(next);
        }

        @Override
        public Map<String, String> local() {
            return copy;
        }

        @Override
        public CompletionStage<Void> catchUp() {
            return log.catchUp(READ_TIMEOUT);
        }

        @Override
        public CompletionStage<Boolean> replace(Map<String, String> before, Map<String, String> changes) {
            List<Change> conditions = changes.keySet().stream()
                    .map(id -> Change.put(set, id, before.getOrDefault(id, "")))
                    .toList();
            return log.write(new Command(conditions, Command.of(set, changes).changes()), ClusterLog.TIMEOUT)
                    .thenApply(Optional::isPresent);
        }
    }
}
