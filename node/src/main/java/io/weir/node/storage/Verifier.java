package io.weir.node.storage;

import io.weir.node.cluster.CoreLog;
import io.weir.node.log.LogStatus;
import io.weir.node.state.NodeCalls;
import io.weir.node.support.Daemons;
import io.weir.node.support.FileCheck;
import io.weir.node.support.Quarantine;
import io.weir.protocol.admin.VerificationReport;
import io.weir.protocol.admin.VerificationReport.Check;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;

/** This node's part in a verification. It reads on a thread of its own, which ends with the verification. Thread-safe. */
public final class Verifier {
    static final NodeCalls.Topic<Start, Progress> START =
            new NodeCalls.Topic<>("verify-start", Start.class, Progress.class);
    static final NodeCalls.Topic<String, Progress> PROGRESS =
            new NodeCalls.Topic<>("verify-progress", String.class, Progress.class);

    private static final int MAX_REMEMBERED = 8;
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long MIN_COMPARISON_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** A digest reads each row, which takes about that much longer than reading the blocks of the files. */
    private static final int DIGEST_FACTOR = 10;

    private final ActorSystem<?> system;
    private final NodeCalls calls;
    private final String node;
    private final Quarantine quarantine;
    private final List<Part> parts;

    /** By id, oldest first. */
    private final Map<String, Run> runs = new LinkedHashMap<>();

    private volatile @Nullable Run running;

    /** @param compares whether the voters are about to get a request for their digests */
    record Start(String id, boolean compares) {}

    /** @param known false if the node has not got the request, or has restarted since */
    record Progress(boolean known, boolean running, List<Check> checks) {}

    private static final class Run {
        final List<Check> checks = new CopyOnWriteArrayList<>();
        final Optional<VoterComparison> comparison;
        volatile boolean done;

        Run(Optional<VoterComparison> comparison) {
            this.comparison = comparison;
        }
    }

    private Verifier(ActorSystem<?> system, NodeCalls calls, Path dataDir, List<Part> parts) {
        this.system = system;
        this.calls = calls;
        this.node = calls.self();
        this.quarantine = new Quarantine(dataDir);
        this.parts = parts;
    }

    public static void serve(ActorSystem<?> system, NodeCalls calls, Path dataDir, List<Part> parts) {
        Verifier verifier = new Verifier(system, calls, dataDir, parts);
        Executor blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
        CoreLog.get(system).follow(verifier::onStatus);
        calls.serve(START, start -> CompletableFuture.supplyAsync(() -> verifier.start(start), blocking));
        calls.serve(PROGRESS, id -> CompletableFuture.supplyAsync(() -> verifier.progress(id), blocking));
    }

    private void onStatus(LogStatus status) {
        Run run = running;
        if (run != null) {
            run.comparison.ifPresent(comparison -> comparison.add(status));
        }
    }

    /** A request during a run shares its result. Blocks. */
    private synchronized Progress start(Start start) {
        Run run = running;
        if (run == null) {
            List<Path> before = kept();
            Run next = new Run(CoreLog.get(system)
                    .status()
                    .filter(status ->
                            start.compares && status.votes() && status.voters().size() > 1)
                    .map(VoterComparison::new));
            running = next;
            run = next;
            Daemons.start("weir-verify", () -> run(next, before));
        }
        runs.put(start.id, run);
        if (runs.size() > MAX_REMEMBERED) {
            runs.remove(runs.keySet().iterator().next());
        }
        return progress(start.id);
    }

    private synchronized Progress progress(String id) {
        Run run = runs.get(id);
        return run == null
                ? new Progress(false, false, List.of())
                : new Progress(true, !run.done, List.copyOf(run.checks));
    }

    private void run(Run run, List<Path> keptBefore) {
        try {
            long startNanos = calls.clock().nanos();
            for (Part part : parts) {
                if (!system.getWhenTerminated().toCompletableFuture().isDone()) {
                    part.verify(node, new FileCheck(quarantine)).ifPresent(run.checks::add);
                }
            }
            long endNanos = calls.clock().nanos()
                    + MIN_COMPARISON_NANOS
                    + DIGEST_FACTOR * (calls.clock().nanos() - startNanos);
            run.comparison.ifPresent(comparison -> {
                while (!comparison.isOver(reachable())
                        && !calls.clock().isMissed(calls.clock().nanos() - endNanos)) {
                    LockSupport.parkNanos(POLL_NANOS);
                }
                run.checks.add(comparison.result());
            });
            addRepairsOfLog(run, keptBefore);
        } finally {
            running = null;
            run.done = true;
        }
    }

    /** The log forgets its damage when it begins the repair, which may be before or after its files were read. */
    private void addRepairsOfLog(Run run, List<Path> keptBefore) {
        kept().stream()
                .filter(folder -> !keptBefore.contains(folder)
                        && (Files.exists(folder.resolve("log")) || Files.exists(folder.resolve("tables"))))
                .map(Quarantine::reason)
                .findFirst()
                .ifPresent(reason -> run.checks.replaceAll(check -> check.part().equals(DataFiles.LOG)
                        ? new Check(
                                node, check.part(), VerificationReport.DAMAGED, check.files(), check.bytes(), reason)
                        : check));
    }

    private List<String> reachable() {
        return calls.nodes().stream()
                .filter(NodeCalls.Node::reachable)
                .map(NodeCalls.Node::name)
                .toList();
    }

    private List<Path> kept() {
        try {
            return quarantine.folders();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
