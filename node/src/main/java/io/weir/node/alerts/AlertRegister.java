package io.weir.node.alerts;

import io.weir.node.cluster.Election;
import io.weir.node.cluster.NodeCalls;
import io.weir.node.support.RecordFiles;
import io.weir.node.support.Worker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The state of all rules, on a majority of the core nodes. A node accepts each version only once, so of two nodes that change the same version, at most one succeeds. Thread-safe, never blocks. */
final class AlertRegister implements AutoCloseable {
    private static final NodeCalls.Topic<Long, Reply> READ =
            new NodeCalls.Topic<>("alerts-read", Long.class, Reply.class);
    private static final NodeCalls.Topic<byte[], Boolean> WRITE =
            new NodeCalls.Topic<>("alerts-write", byte[].class, Boolean.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    record Ledger(long version, Map<String, AlertState> rules) {}

    /**
     * @param revision of the node's configuration; 0 if the node must not decide
     * @param values its last measurements, by rule */
    record Candidate(String node, long revision, boolean hasSecrets, long startedMillis, Map<String, String> values) {}

    /** @param newer null unless it is newer than the caller's */
    record Reply(Candidate candidate, @Nullable Ledger newer) {}

    record View(Ledger ledger, Election.Result<Candidate> election) {}

    private final Worker disk = new Worker("weir-alerts-disk");
    private final Path file;
    private final NodeCalls calls;
    private final Election<Candidate> election;
    private volatile Ledger ledger;

    AlertRegister(Path file, NodeCalls calls, Election<Candidate> election, Supplier<Candidate> self) {
        this.election = election;
        this.file = file;
        this.calls = calls;
        ledger = RecordFiles.read(file, Ledger.class).orElse(new Ledger(0, Map.of()));
        calls.serve(
                READ,
                version -> CompletableFuture.completedFuture(
                        new Reply(self.get(), ledger.version() > version ? ledger : null)));
        calls.serve(WRITE, bytes -> disk.call(() -> RecordFiles.decode(bytes, Ledger.class))
                .thenCompose(this::accept));
    }

    /** A full disk is logged and does not stop alerts: the state is then in memory only. */
    private CompletionStage<Boolean> accept(Ledger offered) {
        return disk.call(() -> {
                    if (offered.version() <= ledger.version()) {
                        return false;
                    }
                    ledger = offered;
                    RecordFiles.write(file, offered);
                    return true;
                })
                .exceptionally(failure -> failure.getCause() instanceof IOException);
    }

    private <Q, R> CompletionStage<NodeCalls.Replies<R>> callCores(NodeCalls.Topic<Q, R> topic, Q request) {
        return calls.gather(calls.cores(), node -> calls.call(node, topic, request, TIMEOUT));
    }

    /** This node's copy, which may be outdated. */
    Ledger ledger() {
        return ledger;
    }

    boolean isEmpty() {
        return ledger.rules().isEmpty();
    }

    /** The replies also elect the node that decides. */
    CompletionStage<View> read() {
        return callCores(READ, ledger.version()).thenCompose(replies -> {
            Collection<Reply> all = replies.byNode().values();
            Election.Result<Candidate> result = election.count(
                    all.stream().map(Reply::candidate).toList(),
                    replies.missing().size());
            Ledger newest = all.stream()
                    .flatMap(reply -> Stream.ofNullable(reply.newer()))
                    .max(Comparator.comparingLong(Ledger::version))
                    .orElse(ledger);
            return calls.isCore()
                    ? accept(newest).thenApply(accepted -> new View(ledger, result))
                    : CompletableFuture.completedFuture(new View(newest, result));
        });
    }

    /** Whether a majority has accepted the successor of {@code base}. If not, it may still take effect. */
    CompletionStage<Boolean> write(Ledger base, Map<String, AlertState> rules) {
        return callCores(WRITE, RecordFiles.encode(new Ledger(base.version() + 1, rules)))
                .thenApply(replies -> 2 * Collections.frequency(replies.byNode().values(), true)
                        > replies.byNode().size() + replies.missing().size());
    }

    @Override
    public void close() {
        disk.stop();
    }
}
