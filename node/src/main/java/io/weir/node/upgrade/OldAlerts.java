package io.weir.node.upgrade;

import com.fasterxml.jackson.databind.JsonNode;
import io.weir.node.cluster.NodeCalls;
import io.weir.node.support.RecordFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** Reads the states of alerts as releases 0.2.0 and 0.3.0 have stored them: in one file on a majority of the core nodes. Thread-safe. */
public final class OldAlerts {
    private static final NodeCalls.Topic<Boolean, Ledger> LAST =
            new NodeCalls.Topic<>("upgrade-alerts", Boolean.class, Ledger.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    record Ledger(long version, Map<String, JsonNode> rules) {
        Map<String, String> texts() {
            return rules.entrySet().stream()
                    .collect(Collectors.toUnmodifiableMap(
                            Map.Entry::getKey, rule -> rule.getValue().toString()));
        }
    }

    private final NodeCalls calls;

    /** Call before the node joins. Blocks on the disk. */
    public OldAlerts(Path file, NodeCalls calls) {
        this.calls = calls;
        Ledger ledger = RecordFiles.read(file, Ledger.class).orElse(new Ledger(0, Map.of()));
        calls.serve(LAST, any -> CompletableFuture.completedFuture(ledger));
    }

    /** The entries for the log. Fails unless all core nodes reply. */
    public CompletionStage<Map<String, String>> last() {
        return calls.gather(calls.cores(), node -> calls.call(node, LAST, true, TIMEOUT))
                .thenApply(replies -> {
                    if (!replies.missing().isEmpty()) {
                        throw new IllegalStateException("no alerts from " + String.join(", ", replies.missing()));
                    }
                    List<Ledger> all = List.copyOf(replies.byNode().values());
                    // A write that has failed may have left the same version on a minority.
                    return Collections.max(
                                    all,
                                    Comparator.comparingLong(Ledger::version)
                                            .thenComparingInt(one -> Collections.frequency(all, one)))
                            .texts();
                });
    }
}
