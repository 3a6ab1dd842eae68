package io.weir.node.usage;

import io.weir.node.cluster.NodeCalls;
import io.weir.node.cluster.NodeCalls.Topic;
import io.weir.node.support.Worker;
import io.weir.node.usage.UsageStore.Content;
import io.weir.node.usage.UsageStore.Cursor;
import io.weir.node.usage.UsageStore.Listing;
import io.weir.node.usage.UsageStore.Segment;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Saves this node's counts, and copies from every other node the segments that are newer there. Thread-safe, never blocks. */
final class UsageReplicator {
    private static final Topic<Cursor, Listing> LIST = new Topic<>("usage-list", Cursor.class, Listing.class);
    private static final Topic<Wanted, Fetched> FETCH = new Topic<>("usage-fetch", Wanted.class, Fetched.class);

    /** The receiver saves its counts and copies from the node that is named. */
    private static final Topic<String, Boolean> SYNC = new Topic<>("usage-sync", String.class, Boolean.class);

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(3);
    private static final int BATCH_BYTES = 1 << 20;
    private static final int BATCH_SEGMENTS = 100;
    private static final Cursor START = new Cursor(0, 0);

    private final UsageCollector collector;
    private final UsageStore store;
    private final NodeCalls calls;
    private final Worker disk;
    private final Map<String, Peer> peers = new ConcurrentHashMap<>();

    record Wanted(List<Segment> segments) {}

    /** @param handled how many of the wanted segments this covers, including those that are gone */
    record Fetched(List<Content> contents, int handled) {}

    UsageReplicator(UsageCollector collector, UsageStore store, NodeCalls calls, Worker disk) {
        this.collector = collector;
        this.store = store;
        this.calls = calls;
        this.disk = disk;
        calls.serve(LIST, cursor -> disk.call(() -> store.changesAfter(cursor)));
        calls.serve(FETCH, wanted -> disk.call(() -> fetched(wanted)));
        calls.serve(SYNC, node -> save().thenCompose(saved -> peer(node).copy()));
    }

    CompletableFuture<Boolean> save() {
        return disk.call(() -> {
            for (Content content : collector.unsaved()) {
                store.put(content);
                collector.saved(content);
            }
            return true;
        });
    }

    /** Also writes what the disk did not take earlier. A failure is logged. */
    CompletableFuture<Boolean> saveAndFlush() {
        save();
        return disk.call(() -> {
            store.flush();
            return true;
        });
    }

    /** Called periodically. */
    void tick() {
        saveAndFlush();
        List<String> members = calls.members();
        peers.keySet().retainAll(members);
        members.stream().filter(node -> !node.equals(calls.self())).forEach(node -> peer(node)
                .copyIfIdle());
    }

    /** Exchanges all counts up to now with every node. Completes with the nodes for which that failed. */
    CompletionStage<List<String>> sync() {
        CompletableFuture<Boolean> saved = save();
        return calls.gather(node -> (node.equals(calls.self())
                                ? saved.copy()
                                : saved.thenCompose(done -> calls.call(node, SYNC, calls.self(), SYNC_TIMEOUT))
                                        .thenCompose(done -> peer(node).copy()))
                        .orTimeout(SYNC_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS))
                .thenApply(NodeCalls.Replies::missing);
    }

    private Fetched fetched(Wanted wanted) throws IOException {
        List<Content> contents = new ArrayList<>();
        int handled = 0;
        for (long bytes = 0; handled < wanted.segments.size() && bytes < BATCH_BYTES; handled++) {
            Optional<Content> content = store.get(wanted.segments.get(handled));
            content.ifPresent(contents::add);
            bytes += content.map(found -> found.bytes().length).orElse(0);
        }
        return new Fetched(contents, handled);
    }

    private Peer peer(String node) {
        return peers.computeIfAbsent(node, Peer::new);
    }

    /** Copies from one node, one round at a time. */
    private final class Peer {
        private final String node;
        private CompletableFuture<Boolean> last = CompletableFuture.completedFuture(true);
        private Cursor cursor = START;
        private int damaged;

        Peer(String node) {
            this.node = node;
        }

        synchronized void copyIfIdle() {
            if (last.isDone()) {
                copy();
            }
        }

        synchronized CompletableFuture<Boolean> copy() {
            last = last.exceptionally(failure -> false).thenCompose(before -> round());
            return last;
        }

        private CompletionStage<Boolean> round() {
            if (damaged != store.damaged()) {
                damaged = store.damaged();
                cursor = START;
            }
            return calls.call(node, LIST, cursor, CALL_TIMEOUT)
                    .thenCompose(listing -> fetch(listing.segments()).thenCompose(done -> {
                        cursor = listing.next();
                        return listing.more() ? round() : CompletableFuture.completedFuture(true);
                    }));
        }

        private CompletionStage<Boolean> fetch(List<Segment> offered) {
            return disk.call(() -> offered.stream().filter(store::needs).toList())
                    .thenCompose(needed -> needed.isEmpty()
                            ? CompletableFuture.completedFuture(true)
                            : calls.call(
                                            node,
                                            FETCH,
                                            new Wanted(needed.stream()
                                                    .limit(BATCH_SEGMENTS)
                                                    .toList()),
                                            CALL_TIMEOUT)
                                    .thenCompose(this::keep)
                                    .thenCompose(handled -> fetch(needed.subList(handled, needed.size()))));
        }

        private CompletionStage<Integer> keep(Fetched fetched) {
            return disk.call(() -> {
                for (Content content : fetched.contents) {
                    store.put(content);
                }
                return fetched.handled;
            });
        }
    }
}
