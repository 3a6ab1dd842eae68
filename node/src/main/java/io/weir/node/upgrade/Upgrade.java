package io.weir.node.upgrade;

import io.weir.node.cluster.ClusterCalls;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.CoreLog;
import io.weir.node.cluster.MemberSystem;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.Periodic;
import io.weir.node.cluster.Release;
import io.weir.node.cluster.SystemActors;
import io.weir.node.cluster.UnmergedData;
import io.weir.node.configuration.ConfigControl;
import io.weir.node.configuration.LoggedRevision;
import io.weir.node.log.Change;
import io.weir.node.log.Command;
import io.weir.node.state.NodeCalls;
import io.weir.node.support.DamagedException;
import io.weir.node.support.Failures;
import io.weir.node.support.OnDemandTask;
import io.weir.node.support.PrivateFiles;
import io.weir.protocol.cluster.ReplicaMessage.Quorum;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Props;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a node from the stores of release 0.3.0 or older to the log. When a majority of the seeds runs, the oldest core node merges the
 * stores of all core nodes, and founds the log with the result in one step. The stores are kept, so a crash loses nothing. A node that
 * starts later is a {@link Latecomer}. Confined to one actor.
 */
public final class Upgrade {
    private static final Logger LOG = LoggerFactory.getLogger(Upgrade.class);
    private static final Duration TICK = Duration.ofMillis(500);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);
    private static final NodeCalls.Topic<Boolean, Inventory> INVENTORY =
            new NodeCalls.Topic<>("upgrade-freeze", Boolean.class, Inventory.class);
    private static final NodeCalls.Topic<Boolean, LoggedRevision> REVISION =
            new NodeCalls.Topic<>("upgrade-revision", Boolean.class, LoggedRevision.class);

    private final ActorSystem<?> system;
    private final NodeCalls calls;
    private final Node node;
    private final ClusterLog log;
    private final CoreLog core;
    private final LoggedRevision stored;
    private final ActorRef<Runnable> actor;
    private final OnDemandTask timer;
    private final CompletableFuture<Void> majorityVotes = new CompletableFuture<>();
    private int seeds = -1;
    /** This node's stores are part of the first snapshot. */
    private boolean included;

    private boolean busy;
    private boolean done;

    /**
     * @param seeds the number of seeds or discovered nodes
     * @param waiting gets what a node waits for that has not started yet
     * @param files reads the entries that core nodes have outside of distributed data
     */
    public record Node(
            Path dataDir,
            Supplier<CompletionStage<Integer>> seeds,
            Consumer<String> waiting,
            Supplier<CompletionStage<List<Change>>> files) {}

    /** @param keys the durable ones of a core node */
    record Inventory(long revision, List<String> keys) {}

    private Upgrade(ActorSystem<?> system, NodeCalls calls, Node node) throws IOException {
        this.system = system;
        this.calls = calls;
        this.node = node;
        log = ClusterLog.get(system);
        core = CoreLog.get(system);
        stored = storedRevision(
                node.dataDir(), UnmergedData.isHeldBy(Members.of(system).self()));
        actor = SystemActors.tasks(system, "weir-upgrade", Props.empty());
        timer = Periodic.onDemand(system, "upgrade", TICK, () -> {
            actor.tell(this::check);
            return false;
        });
    }

    /** @param hasData the log does not have this node's state yet, so the file may be the only copy */
    private static LoggedRevision storedRevision(Path dataDir, boolean hasData) throws IOException {
        try {
            return ConfigControl.storedRevision(dataDir);
        } catch (DamagedException e) {
            if (hasData) {
                throw new DamagedException(e.getMessage() + "; remove " + dataDir.resolve("config")
                        + " to let this node fetch the configuration from the cluster again");
            }
            return LoggedRevision.NONE;
        }
    }

    /** Call before the node joins. Blocks on the disk. */
    public static void start(ActorSystem<?> process, ClusterCalls calls, Node node) throws IOException {
        try {
            MemberSystem.forEach(process, member -> {
                try {
                    startIn(member, calls.within(member), node);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** The old stores are the distributed data of a member system. */
    private static void startIn(ActorSystem<?> system, ClusterCalls calls, Node node) throws IOException {
        if (Members.of(system).isCore() && Files.exists(UnmergedData.mergedMarker(node.dataDir()))) {
            // In place of the handlers of an earlier member system.
            List.of(INVENTORY, REVISION).forEach(calls::withdraw);
            return;
        }
        Upgrade upgrade = new Upgrade(system, calls, node);
        if (UnmergedData.isHeldBy(Members.of(system).self())) {
            upgrade.log.holdWritesUntil(upgrade.majorityVotes);
        }
        calls.serve(
                INVENTORY,
                _ -> CompletableFuture.supplyAsync(upgrade::inventory, upgrade.actor::tell)
                        .thenCompose(reply -> reply));
        calls.serve(REVISION, _ -> CompletableFuture.completedFuture(upgrade.stored));
        Members.onChange(system, () -> upgrade.actor.tell(upgrade::check));
    }

    private CompletionStage<Inventory> inventory() {
        included = true;
        CompletionStage<List<String>> keys =
                Members.of(system).isCore() ? OldKeys.ids(system) : CompletableFuture.completedFuture(List.of());
        return keys.thenApply(ids -> new Inventory(stored.mark().number(), ids));
    }

    private void check() {
        Members members = Members.of(system);
        if (done || !members.isUp()) {
            return;
        }
        timer.wake();
        if (busy) {
            return;
        }
        if (log.position().history().exists() || core.knowsCluster()) {
            finish(members);
        } else if (members.leads()
                && members.allAtLeast(Release.REQUIRED)
                && members.cores().stream().anyMatch(UnmergedData::isHeldBy)) {
            run(countSeeds().thenCompose(_ -> migrate()));
        }
    }

    private void run(CompletionStage<?> step) {
        busy = true;
        step.whenComplete((_, failure) -> actor.tell(() -> {
            busy = false;
            timer.wake();
            if (failure != null) {
                LOG.info(
                        "the state of an earlier release is not in the log yet, trying again: {}",
                        Failures.unwrap(failure).getMessage());
            }
        }));
    }

    private CompletionStage<?> countSeeds() {
        return node.seeds().get().thenAcceptAsync(count -> seeds = count, actor::tell);
    }

    private CompletionStage<?> migrate() {
        Members members = Members.of(system);
        if (members.cores().size() * 2 <= seeds) {
            node.waiting()
                    .accept(
                            "a majority of the seeds, to move their data into the log. If they are lost for good, start this node with --form-cluster");
            return CompletableFuture.completedFuture(null);
        }
        if (members.active().size() < members.count()) {
            return CompletableFuture.completedFuture(null);
        }
        // The replicator learns of a new member a moment later than this class.
        Executor settled = CompletableFuture.delayedExecutor(
                members.cores().size() > 1 ? TICK.toMillis() : 0, TimeUnit.MILLISECONDS, actor::tell);
        return calls.callAll(INVENTORY, true, CALL_TIMEOUT)
                .thenComposeAsync(this::merged, settled)
                .thenCompose(entries -> node.files()
                        .get()
                        .thenApply(more ->
                                Stream.concat(entries.stream(), more.stream()).toList()))
                .thenAccept(entries -> {
                    if (!Members.ids(Members.of(system).all()).equals(Members.ids(members.all()))) {
                        throw new IllegalStateException("the members have changed");
                    }
                    LOG.info(
                            "the state of {} core nodes is moved into the log: {} entries",
                            members.cores().size(),
                            entries.size());
                    core.found(entries);
                });
    }

    private CompletionStage<List<Change>> merged(NodeCalls.Replies<Inventory> replies) {
        if (!replies.missing().isEmpty()) {
            throw new IllegalStateException("no reply from " + String.join(", ", replies.missing()));
        }
        Map.Entry<String, Inventory> newest = replies.byNode().entrySet().stream()
                .max(Comparator.comparingLong(reply -> reply.getValue().revision()))
                .orElseThrow();
        List<String> keys = replies.byNode().values().stream()
                .flatMap(reply -> reply.keys().stream())
                .distinct()
                .toList();
        CompletionStage<LoggedRevision> revision =
                newest.getValue().revision() == stored.mark().number()
                        ? CompletableFuture.completedFuture(stored)
                        : calls.call(newest.getKey(), REVISION, true, CALL_TIMEOUT);
        return OldKeys.read(system, keys, Quorum.ALL)
                .thenCombine(
                        revision,
                        (entries, live) -> Stream.concat(
                                        entries.stream(),
                                        Command.of(LoggedRevision.SET, live.entries()).changes().stream())
                                .toList());
    }

    /** A founder that crashes before others vote may be replaced by a second one, so it must have acknowledged nothing. */
    private void finish(Members members) {
        boolean hasData = UnmergedData.isHeldBy(members.self());
        int voters = core.status().map(status -> status.voters().size()).orElse(0);
        if (!members.isCore()) {
            done = log.position().history().exists();
        } else if (hasData && seeds < 0) {
            run(countSeeds());
        } else if (voters > 0 && (!hasData || voters * 2 > seeds || !included && voters > 1)) {
            majorityVotes.complete(null);
            CompletionStage<?> merged =
                    hasData && !included ? Latecomer.merge(system, stored) : CompletableFuture.completedFuture(null);
            run(merged.thenRunAsync(this::mark, system.dispatchers().lookup(DispatcherSelector.blocking())));
        }
    }

    private void mark() {
        try {
            PrivateFiles.replace(UnmergedData.mergedMarker(node.dataDir()));
            OldStores.completeMarkers(node.dataDir());
            actor.tell(() -> done = true);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
