package io.weir.node.usage;

import io.weir.node.cluster.CursorPull;
import io.weir.node.cluster.CursorPull.Page;
import io.weir.node.state.NodeCalls;
import io.weir.node.state.NodeCalls.Topic;
import io.weir.node.support.Worker;
import io.weir.node.support.Zlib;
import io.weir.node.usage.UsageStore.Content;
import io.weir.node.usage.UsageStore.Cursor;
import io.weir.node.usage.UsageStore.Listing;
import io.weir.node.usage.UsageStore.Segment;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Saves this node's counts, and copies from another node the segments that are newer there. Thread-safe, never blocks. */
final class UsageReplicator implements CursorPull.Store<Cursor> {
    private static final Topic<Cursor, Listing> LIST = new Topic<>("usage-list", Cursor.class, Listing.class);
    private static final Topic<Wanted, Fetched> FETCH = new Topic<>("usage-fetch", Wanted.class, Fetched.class);

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

    private static final int BATCH_BYTES = 1 << 20;
    private static final int BATCH_SEGMENTS = 100;

    /** More is merged, because changes may repeat rows, and the size of a reply is limited. */
    private static final int MAX_CHANGE_BYTES = 4 << 20;

    private final UsageCollector collector;
    private final UsageStore store;
    private final NodeCalls calls;
    private final Worker disk;
    private final Runnable onStored;

    /**
     * @param deflated for another region
     * @param held what the caller {@link UsageStore#held has} of each segment
     */
    record Wanted(List<Segment> segments, boolean deflated, List<Long> held) {}

    /** @param handled how many of the wanted segments this covers, including those that are gone */
    record Fetched(List<Content> contents, int handled, boolean deflated) {}

    UsageReplicator(UsageCollector collector, UsageStore store, NodeCalls calls, Worker disk, Runnable onStored) {
        this.onStored = onStored;
        this.collector = collector;
        this.store = store;
        this.calls = calls;
        this.disk = disk;
        calls.serve(LIST, cursor -> disk.call(() -> store.changesAfter(cursor)));
        calls.serve(FETCH, wanted -> disk.call(() -> fetched(wanted)));
    }

    /** Also writes what the disk did not take earlier. A failure of that is logged. */
    @Override
    public CompletableFuture<Boolean> save() {
        CompletableFuture<Boolean> saved = disk.call(() -> {
            if (!saveUnsaved()) {
                saveUnsaved();
            }
            return true;
        });
        disk.call(() -> {
            store.flush();
            return true;
        });
        return saved;
    }

    /** Returns false if a change was rejected, after damage to an earlier one. */
    private boolean saveUnsaved() throws IOException {
        boolean all = true;
        for (Content content : collector.unsaved()) {
            if (put(content)) {
                collector.saved(content);
            } else {
                collector.rejected(content);
                all = false;
            }
        }
        return all;
    }

    private boolean put(Content content) throws IOException {
        onStored.run();
        return store.put(content);
    }

    private Fetched fetched(Wanted wanted) throws IOException {
        List<Content> contents = new ArrayList<>();
        int handled = 0;
        for (long bytes = 0; handled < wanted.segments.size() && bytes < BATCH_BYTES; handled++) {
            for (Content plain : lacking(wanted, handled)) {
                contents.add(
                        wanted.deflated
                                ? new Content(
                                        plain.segment(), plain.after(), Zlib.WITHOUT_DICTIONARY.deflate(plain.bytes()))
                                : plain);
                bytes += plain.bytes().length;
            }
        }
        return new Fetched(contents, handled, wanted.deflated);
    }

    private List<Content> lacking(Wanted wanted, int index) throws IOException {
        Segment segment = wanted.segments.get(index);
        List<Content> chain = store.since(segment, wanted.held.get(index));
        return chain.size() <= 1 || Content.size(chain) <= MAX_CHANGE_BYTES
                ? chain
                : store.get(segment).stream().toList();
    }

    @Override
    public CompletionStage<Page<Cursor>> pull(String node, Cursor cursor, int page) {
        return calls.call(node, LIST, cursor, CALL_TIMEOUT)
                .thenCompose(listing -> fetch(node, listing.segments())
                        .thenApplyAsync(
                                _ -> {
                                    store.noteLost(listing.lost());
                                    return new Page<>(listing.next(), listing.more());
                                },
                                disk.executor()));
    }

    private CompletionStage<Boolean> fetch(String node, List<Segment> offered) {
        return disk.call(() -> offered.stream().filter(store::needs).toList())
                .thenCompose(needed -> needed.isEmpty()
                        ? CompletableFuture.completedFuture(true)
                        : disk.call(() -> wanted(node, needed))
                                .thenCompose(wanted -> calls.call(node, FETCH, wanted, CALL_TIMEOUT))
                                .thenCompose(this::keep)
                                .thenCompose(handled -> fetch(node, needed.subList(handled, needed.size()))));
    }

    private Wanted wanted(String node, List<Segment> needed) {
        List<Segment> batch = needed.stream().limit(BATCH_SEGMENTS).toList();
        return new Wanted(
                batch, calls.isFar(node), batch.stream().map(store::held).toList());
    }

    private CompletionStage<Integer> keep(Fetched fetched) {
        return disk.call(() -> {
            for (Content sent : fetched.contents) {
                Content content = fetched.deflated
                        ? new Content(sent.segment(), sent.after(), Zlib.WITHOUT_DICTIONARY.inflate(sent.bytes()))
                        : sent;
                if (!UsageTable.isIntact(content.bytes())) {
                    throw new IOException("usage was damaged on its way from another node");
                }
                if (!put(content)) {
                    throw new IOException("a file of usage was damaged while its changes were fetched");
                }
            }
            return fetched.handled;
        });
    }
}
