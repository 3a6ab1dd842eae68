package io.weir.node.cluster;

import io.weir.node.state.NodeCalls;
import io.weir.node.state.NodeCalls.Node;
import io.weir.node.state.NodeCalls.Topic;
import io.weir.node.support.OnDemandTask;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Copies what each node produces to the core nodes. A node announces that it has changes, and repeats that until each core node
 * has pulled them. An edge node announces to one core node only, if that can pass the changes on. Core nodes also pull from each other when one starts, and when a node is gone that may have reached only some
 * of them. Thread-safe, never blocks.
 *
 * @param <C> a position in the changes of one node
 */
public final class CursorPull<C> {

    /** Ends a round with a node whose data changes faster than it is pulled. */
    private static final int MAX_PAGES = 30;

    public record Page<C>(C next, boolean more) {}

    /** This node's copy. */
    public interface Store<C> {
        /** Fetches the changes of the node after the cursor, and keeps them. The first page of a round is 0. */
        CompletionStage<Page<C>> pull(String node, C cursor, int page);

        /** Adds what this node has produced to the copy, and writes the copy to the disk. */
        CompletionStage<?> save();
    }

    /**
     * @param sync the topic that makes its receiver pull from the caller and save
     * @param start the cursor before all changes
     * @param interval between two announcements
     * @param timeout how long a report or a node that leaves waits for another node
     * @param relayed whether a pull from a core node also returns what it has pulled from others
     */
    public record Settings<C>(
            String name, String sync, C start, Duration interval, Duration timeout, boolean relayed) {}

    private final Settings<C> settings;
    private final Topic<String, Boolean> changedTopic;
    private final Topic<String, Boolean> syncTopic;
    private final NodeCalls calls;
    private final Store<C> store;
    private final OnDemandTask timer;
    private final Map<String, Peer> peers = new ConcurrentHashMap<>();
    private final AtomicBoolean changed = new AtomicBoolean();
    private volatile boolean started;

    /** Only used by tick(). */
    private String ownId = "";

    /** Replies to other nodes at once; announcing and pulling begin with {@link #start}. */
    public CursorPull(Settings<C> settings, NodeCalls calls, OnDemandTask.Scheduler scheduler, Store<C> store) {
        this.settings = settings;
        this.calls = calls;
        this.store = store;
        timer = new OnDemandTask(settings.name() + "-copy", settings.interval(), scheduler, this::tick);
        changedTopic = new Topic<>(settings.name() + "-changed", String.class, Boolean.class);
        syncTopic = new Topic<>(settings.sync(), String.class, Boolean.class);
        calls.serve(changedTopic, node -> peer(node).pull().whenComplete((_, _) -> pulled(node)));
        calls.serve(
                syncTopic,
                node -> (calls.isCore() ? peer(node).pull() : done())
                        .thenCompose(_ -> store.save())
                        .thenApply(_ -> true));
    }

    /** Further calls do nothing. */
    public void start() {
        if (!started) {
            started = true;
            calls.onChange(timer::wake);
        }
    }

    /** This node has produced something. */
    public void changed() {
        changed.set(true);
        wake();
    }

    private void pulled(String node) {
        if (settings.relayed() && !calls.cores().contains(node)) {
            changed.set(true);
        }
        wake();
    }

    private void wake() {
        if (started) {
            timer.wake();
        }
    }

    /** Makes the next pulls begin at the start, after this node has lost data. */
    public void rewind() {
        peers.values().forEach(peer -> peer.rewind.set(true));
    }

    /**
     * Pulls from all nodes now, and completes with those for which that failed, or which are absent. An edge node keeps no copies, so it lacks all
     * others. Never fails.
     *
     * @param sync first make each node save, and pull from this one
     */
    public CompletionStage<List<String>> pullAll(boolean sync) {
        CompletionStage<?> saved = sync ? store.save() : done();
        return calls.survey(node -> {
                    if (node.equals(calls.self())) {
                        return bounded(saved);
                    } else if (!calls.isCore()) {
                        return CompletableFuture.failedFuture(new IllegalStateException("this is an edge node"));
                    }
                    return bounded(saved.thenCompose(_ -> sync ? sync(node) : done())
                            .thenCompose(_ -> peer(node).pull())
                            .thenCompose(_ -> peer(node).unfinished
                                    ? CompletableFuture.failedFuture(new IOException(node + " has further changes"))
                                    : done()));
                })
                .thenApply(NodeCalls.Replies::missing);
    }

    /** For a node that has become a core node: pulls all that the others have, and saves it. Fails if none of them replies. */
    public CompletionStage<?> catchUp() {
        List<String> others = calls.nodes().stream()
                .filter(node -> node.core() && node.reachable() && !node.name().equals(calls.self()))
                .map(Node::name)
                .toList();
        return calls.gather(others, node -> peer(node).pullToEnd())
                .thenCompose(pulled -> pulled.byNode().isEmpty()
                        ? CompletableFuture.failedFuture(
                                new IOException("no core node has sent its " + settings.name()))
                        : store.save().thenApply(_ -> true));
    }

    /** Makes all core nodes store this node's changes now, and completes with those for which that failed. Never fails. */
    public CompletionStage<List<String>> handOver() {
        CompletionStage<Boolean> saved = store.save().handle((_, failure) -> failure == null);
        return calls.gather(calls.cores(), node -> bounded(saved.thenCompose(_ -> sync(node))))
                .thenApply(NodeCalls.Replies::missing);
    }

    private CompletionStage<Boolean> sync(String node) {
        return calls.call(node, syncTopic, calls.self(), settings.timeout());
    }

    private CompletionStage<Boolean> bounded(CompletionStage<?> work) {
        return calls.clock().orTimeout(work.thenApply(_ -> true), settings.timeout());
    }

    private boolean tick() {
        List<Node> nodes = calls.nodes();
        boolean anyGone =
                peers.keySet().retainAll(nodes.stream().map(Node::name).toList());
        boolean produced = changed.getAndSet(false);
        boolean isCore = calls.isCore();
        CompletionStage<?> saved = store.save().whenComplete((_, failure) -> {
            if (failure != null) {
                wake();
            }
        });
        List<Node> receivers = receivers(nodes);
        String formerId = ownId;
        nodes.stream().filter(node -> node.name().equals(calls.self())).forEach(self -> ownId = self.id());

        for (Node node : nodes) {
            if (node.name().equals(calls.self())) {
                continue;
            }
            Peer peer = peer(node.name());
            // The others have dropped their announcements to a node that they have removed.
            boolean isNew = !node.id().equals(peer.id) || !ownId.equals(formerId);
            peer.id = node.id();
            boolean receives = receivers.contains(node);
            if (receives && (produced || !isCore && (isNew || !peer.receives))) {
                peer.announcement.due.set(true);
            }
            peer.receives = receives;

            if (isCore && node.core() && (isNew || anyGone)) {
                peer.catchUp.due.set(true);
            }

            if (node.reachable()) {
                saved.whenComplete((_, _) -> peer.announcement.runIfDue());
                peer.catchUp.runIfDue();
            }
        }
        return false;
    }

    /** The nodes that get this node's announcements. */
    private List<Node> receivers(List<Node> nodes) {
        List<Node> cores = nodes.stream().filter(Node::core).toList();
        List<Node> anywhere = cores.stream().filter(Node::reachable).toList();
        List<Node> near =
                anywhere.stream().filter(core -> !calls.isFar(core.name())).toList();
        List<Node> reachable = near.isEmpty() ? anywhere : near;
        // The view is that of the home. This node may still fail to reach a core node, or that one may fail to store.
        boolean failing = peers.values().stream().anyMatch(peer -> peer.announcement.failing);
        return calls.isCore() || !settings.relayed() || reachable.isEmpty() || failing
                ? cores
                : List.of(reachable.get(Math.floorMod(calls.self().hashCode(), reachable.size())));
    }

    private Peer peer(String node) {
        return peers.computeIfAbsent(node, Peer::new);
    }

    private static CompletableFuture<Boolean> done() {
        return CompletableFuture.completedFuture(true);
    }

    /** A call that is repeated at each tick until it succeeds, one at a time. */
    private final class Duty {
        final AtomicBoolean due = new AtomicBoolean();
        volatile boolean failing;
        private final AtomicBoolean running = new AtomicBoolean();
        private final Supplier<CompletionStage<?>> call;

        Duty(Supplier<CompletionStage<?>> call) {
            this.call = call;
        }

        void runIfDue() {
            if (due.get() && running.compareAndSet(false, true)) {
                due.set(false);
                call.get().whenComplete((_, failure) -> {
                    failing = failure != null;
                    due.compareAndSet(false, failing);
                    running.set(false);
                    if (due.get()) {
                        wake();
                    }
                });
            }
        }
    }

    private final class Peer {
        final Duty announcement;
        final Duty catchUp = new Duty(() -> pull().thenRun(CursorPull.this::wake));
        final AtomicBoolean rewind = new AtomicBoolean();
        private final String node;
        private CompletableFuture<Boolean> last = done();
        private C cursor = settings.start();
        private volatile boolean unfinished;

        // Only used by tick().
        String id = "";
        boolean receives;

        Peer(String node) {
            this.node = node;
            announcement = new Duty(() -> calls.call(node, changedTopic, calls.self(), settings.timeout()));
        }

        CompletionStage<Boolean> pullToEnd() {
            return pull().thenCompose(_ -> unfinished ? pullToEnd() : done());
        }

        /** One round at a time. */
        synchronized CompletionStage<Boolean> pull() {
            if (node.equals(calls.self())) {
                return done();
            }
            last = last.exceptionally(_ -> false).thenCompose(_ -> page(0));
            return last;
        }

        private CompletionStage<Boolean> page(int index) {
            unfinished = index == MAX_PAGES;
            if (unfinished) {
                catchUp.due.set(true);
                wake();
                return done();
            }
            cursor = rewind.getAndSet(false) ? settings.start() : cursor;
            return store.pull(node, cursor, index).thenCompose(page -> {
                cursor = page.next();
                return page.more() ? page(index + 1) : done();
            });
        }
    }
}
