package io.weir.node.upgrade;

import io.weir.node.state.NodeCalls;
import io.weir.node.support.DamagedException;
import io.weir.node.support.FileCheck;
import io.weir.node.support.Quarantine;
import io.weir.node.support.RecordFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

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
    public OldAlerts(Path file, NodeCalls calls) throws IOException {
        this.calls = calls;
        Ledger ledger = read(file).orElse(new Ledger(0, Map.of()));
        calls.serve(LAST, _ -> CompletableFuture.completedFuture(ledger));
    }

    private static Optional<Ledger> read(Path file) throws IOException {
        try {
            return RecordFiles.read(file, Ledger.class);
        } catch (DamagedException e) {
            Quarantine.beside(Objects.requireNonNull(file.getParent()))
                    .setAside(file, e.getMessage() + "; it has the states of alerts of release 0.3.0 or older");
            return Optional.empty();
        }
    }

    public static void verify(Path file, FileCheck check) throws IOException {
        check.read(file, () -> RecordFiles.read(file, Ledger.class));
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
