package io.weir.node.upgrade;

import com.fasterxml.jackson.databind.JsonNode;
import io.weir.node.cluster.ConditionalEntries;
import io.weir.node.cluster.NodeCalls;
import io.weir.node.cluster.ReplicatedValue.NotReplicatedException;
import io.weir.node.support.RecordFiles;
import io.weir.node.support.RecordTexts;
import io.weir.node.support.Worker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The states of alerts as release 0.3.0 keeps them: in one file on a majority of the core nodes. A node accepts each version only once,
 * so of two nodes that change the same version, at most one succeeds. When no member is old, all calls go to the log. Thread-safe, never
 * blocks.
 */
public final class OldAlerts implements ConditionalEntries, AutoCloseable {
    private static final NodeCalls.Topic<Long, Reply> READ =
            new NodeCalls.Topic<>("alerts-read", Long.class, Reply.class);
    private static final NodeCalls.Topic<byte[], Boolean> WRITE =
            new NodeCalls.Topic<>("alerts-write", byte[].class, Boolean.class);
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

    /** @param newer null unless it is newer than the caller's */
    record Reply(Object candidate, @Nullable Ledger newer) {}

    private final Worker disk = new Worker("weir-alerts-disk");
    private final Path file;
    private final NodeCalls calls;
    private final ConditionalEntries logged;
    private final BooleanSupplier hasPredecessor;
    private final BooleanSupplier inCharge;
    private volatile Ledger ledger;

    /**
     * Call before the node joins. Blocks on the disk.
     *
     * @param hasPredecessor true until the log has the states
     * @param inCharge true until the move to the log begins
     */
    public OldAlerts(
            Path file,
            NodeCalls calls,
            ConditionalEntries logged,
            BooleanSupplier hasPredecessor,
            BooleanSupplier inCharge) {
        this.hasPredecessor = hasPredecessor;
        this.file = file;
        this.calls = calls;
        this.logged = logged;
        this.inCharge = inCharge;
        ledger = RecordFiles.read(file, Ledger.class).orElse(new Ledger(0, Map.of()));
        calls.serve(WRITE, bytes -> disk.call(() -> RecordFiles.decode(bytes, Ledger.class))
                .thenCompose(this::accept));
        // On the same thread as the writes, so that none is under way.
        calls.serve(LAST, any -> disk.call(() -> ledger));
    }

    /** Replaces the handler of the election, because old nodes read the states from its replies. */
    public void serve(Supplier<?> candidate) {
        calls.serve(
                READ,
                version -> CompletableFuture.completedFuture(
                        new Reply(candidate.get(), ledger.version() > version ? ledger : null)));
    }

    /** A full disk is logged and does not stop alerts: the state is then in memory only. */
    private CompletionStage<Boolean> accept(Ledger offered) {
        return disk.call(() -> {
                    if (!inCharge.getAsBoolean() || offered.version() <= ledger.version()) {
                        return false;
                    }
                    ledger = offered;
                    if (calls.isCore()) {
                        RecordFiles.write(file, offered);
                    }
                    return true;
                })
                .exceptionally(failure -> failure.getCause() instanceof IOException);
    }

    private <Q, R> CompletionStage<NodeCalls.Replies<R>> callCores(NodeCalls.Topic<Q, R> topic, Q request) {
        return calls.gather(calls.cores(), node -> calls.call(node, topic, request, TIMEOUT));
    }

    @Override
    public Map<String, String> local() {
        return hasPredecessor.getAsBoolean() ? ledger.texts() : logged.local();
    }

    @Override
    public CompletionStage<Void> catchUp() {
        if (!inCharge.getAsBoolean()) {
            return logged.catchUp();
        }
        return callCores(READ, ledger.version()).thenCompose(replies -> {
            if (replies.byNode().size() <= replies.missing().size()) {
                throw new NotReplicatedException("the alerts", "no reply");
            }
            return accept(replies.byNode().values().stream()
                            .map(Reply::newer)
                            .filter(Objects::nonNull)
                            .max(Comparator.comparingLong(Ledger::version))
                            .orElse(ledger))
                    .thenAccept(accepted -> {});
        });
    }

    @Override
    public CompletionStage<Boolean> replace(Map<String, String> before, Map<String, String> changes) {
        if (!inCharge.getAsBoolean()) {
            return logged.replace(before, changes);
        }
        Ledger base = ledger;
        if (!base.texts().equals(before)) {
            return CompletableFuture.completedFuture(false);
        }
        Map<String, JsonNode> rules = new HashMap<>(base.rules());
        changes.forEach((name, text) ->
                rules.compute(name, (key, old) -> text.isEmpty() ? null : RecordTexts.decode(text, JsonNode.class)));
        return callCores(WRITE, RecordFiles.encode(new Ledger(base.version() + 1, rules)))
                .thenApply(replies -> 2 * Collections.frequency(replies.byNode().values(), true)
                        > replies.byNode().size() + replies.missing().size());
    }

    /** The entries for the log. Call when no node accepts writes any more. Fails unless all core nodes reply. */
    public CompletionStage<Map<String, String>> last() {
        return callCores(LAST, true).thenApply(replies -> {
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

    @Override
    public void close() {
        disk.stop();
    }
}
