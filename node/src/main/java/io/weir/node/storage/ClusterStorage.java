package io.weir.node.storage;

import io.weir.config.model.EnumNames;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.CoreLog;
import io.weir.node.cluster.Members;
import io.weir.node.log.LogStatus;
import io.weir.node.log.TableFiles;
import io.weir.node.state.NodeCalls;
import io.weir.node.storage.StorageProblem.Kind;
import io.weir.node.support.Metrics;
import io.weir.node.support.Quarantine;
import io.weir.protocol.admin.StatusReport.Finding;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/** Reports the problems of the files of all nodes. It reads the disk only when it is asked, so it has no timer. Thread-safe. */
public final class ClusterStorage {
    private static final NodeCalls.Topic<Boolean, StorageProblem[]> PROBLEMS =
            new NodeCalls.Topic<>("storage-problems", Boolean.class, StorageProblem[].class);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final ActorSystem<?> system;
    private final NodeCalls calls;
    private final Path dataDir;

    /** Replies to other nodes at once. */
    public ClusterStorage(ActorSystem<?> system, NodeCalls calls, Path dataDir) {
        this.system = system;
        this.calls = calls;
        this.dataDir = dataDir.toAbsolutePath();
        Executor blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
        calls.serve(PROBLEMS, _ -> CompletableFuture.supplyAsync(() -> own().toArray(StorageProblem[]::new), blocking));
    }

    /** Those of the nodes that reply. Never fails. */
    public static CompletionStage<List<Finding>> problems(NodeCalls calls) {
        return calls.callAll(PROBLEMS, true, TIMEOUT)
                .thenApply(replies -> replies.byNode().values().stream()
                        .flatMap(Arrays::stream)
                        .map(StorageProblem::finding)
                        .distinct()
                        .toList());
    }

    /** The damage because of which this node takes no traffic. An isolated node serves what it can. Never blocks. */
    public static Optional<String> underRepair(ActorSystem<?> system) {
        return Optional.of(CoreLog.get(system)
                        .status()
                        .map(LogStatus::repairing)
                        .orElseGet(() -> ClusterLog.get(system).repairing()))
                .filter(damage -> !damage.isEmpty() && !Members.of(system).isIsolated());
    }

    /** Blocks. */
    private List<StorageProblem> own() {
        List<StorageProblem> found = new ArrayList<>();
        CoreLog.get(system).status().ifPresent(log -> found.addAll(StorageProblem.ofLog(log, dataDir)));
        ClusterLog own = ClusterLog.get(system);
        own.tableFiles()
                .damage()
                .or(() -> Optional.of(own.repairing()).filter(damage -> !damage.isEmpty()))
                .ifPresent(damage -> found.add(new StorageProblem(
                        calls.self(), Kind.REPAIRING, "repairing itself from a core node: " + damage)));
        List<Path> kept = kept();
        if (!kept.isEmpty()) {
            found.add(StorageProblem.ofKept(calls.self(), kept, Quarantine.reason(kept.getLast())));
        }
        return found;
    }

    /** A node that is out of file descriptors must still report its metrics. */
    private List<Path> kept() {
        try {
            return new Quarantine(dataDir).folders();
        } catch (IOException _) {
            return List.of();
        }
    }

    static List<TableFiles> tables(ActorSystem<?> system) {
        return Stream.concat(
                        CoreLog.get(system).tableFiles().stream(),
                        Stream.of(ClusterLog.get(system).tableFiles()))
                .toList();
    }

    public void registerMetrics(Metrics metrics) {
        metrics.gauges("weir.storage.problems", "Problems with stored files that this node knows of", "kind", () -> {
            Map<String, Double> counts = new TreeMap<>();
            Stream.of(Kind.values()).forEach(kind -> counts.put(EnumNames.of(kind), 0.0));
            own().forEach(problem -> counts.merge(EnumNames.of(problem.kind()), 1.0, Double::sum));
            return counts;
        });
        metrics.gauges("weir.table.bytes", "Size of the files of each table on this node", "table", () -> {
            Map<String, Double> sizes = new TreeMap<>();
            tables(system)
                    .forEach(files ->
                            files.bytes().forEach((table, bytes) -> sizes.merge(table, (double) bytes, Double::sum)));
            return sizes;
        });
    }
}
