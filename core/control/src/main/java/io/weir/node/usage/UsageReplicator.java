package io.weir.node.usage;

import io.weir.node.cluster.CursorPull;
import io.weir.node.cluster.CursorPull.Page;
import io.weir.node.state.NodeCalls;
import io.weir.node.state.NodeCalls.Topic;
import io.weir.node.support.Worker;
import io.weir.node.usage.UsageStore.Content;
import io.weir.node.usage.UsageStore.Cursor;
import io.weir.node.usage.UsageStore.Listing;
import io.weir.node.usage.UsageStore.Segment;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.zip.Deflater;
import java.util.zip.DeflaterInputStream;
import java.util.zip.InflaterInputStream;

/** Saves this node's counts, and copies from another node the segments that are newer there. Thread-safe, never blocks. */
final class UsageReplicator implements CursorPull.Store<Cursor> {
    private static final Topic<Cursor, Listing> LIST = new Topic<>("usage-list", Cursor.class, Listing.class);
    private static final Topic<Wanted, Fetched> FETCH = new Topic<>("usage-fetch", Wanted.class, Fetched.class);

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

    private static final int BATCH_BYTES = 1 << 20;
    private static final int BATCH_SEGMENTS = 100;

    private final UsageCollector collector;
    private final UsageStore store;
    private final NodeCalls calls;
    private final Worker disk;
    private final Runnable onStored;

    /** @param deflated for another region: the segment of the current minute is sent whole at each change */
    record Wanted(List<Segment> segments, boolean deflated) {}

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
            for (Content content : collector.unsaved()) {
                put(content);
                collector.saved(content);
            }
            return true;
        });
        disk.call(() -> {
            store.flush();
            return true;
        });
        return saved;
    }

    private void put(Content content) throws IOException {
        onStored.run();
        store.put(content);
    }

    private Fetched fetched(Wanted wanted) throws IOException {
        List<Content> contents = new ArrayList<>();
        int handled = 0;
        for (long bytes = 0; handled < wanted.segments.size() && bytes < BATCH_BYTES; handled++) {
            Optional<Content> content = store.get(wanted.segments.get(handled));
            if (content.isPresent()) {
                contents.add(wanted.deflated ? deflate(content.get()) : content.get());
            }
            bytes += content.map(found -> found.bytes().length).orElse(0);
        }
        return new Fetched(contents, handled, wanted.deflated);
    }

    private static Content deflate(Content plain) throws IOException {
        Deflater fast = new Deflater(Deflater.BEST_SPEED);
        try (InputStream in = new DeflaterInputStream(new ByteArrayInputStream(plain.bytes()), fast)) {
            return new Content(plain.segment(), in.readAllBytes());
        } finally {
            fast.end();
        }
    }

    private static Content inflate(Content deflated) throws IOException {
        try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(deflated.bytes()))) {
            return new Content(deflated.segment(), in.readAllBytes());
        }
    }

    @Override
    public CompletionStage<Page<Cursor>> pull(String node, Cursor cursor, int page) {
        return calls.call(node, LIST, cursor, CALL_TIMEOUT).thenCompose(listing -> fetch(node, listing.segments())
                .thenApplyAsync(
                        done -> {
                            store.noteLost(listing.lost());
                            return new Page<>(listing.next(), listing.more());
                        },
                        disk.executor()));
    }

    private CompletionStage<Boolean> fetch(String node, List<Segment> offered) {
        return disk.call(() -> offered.stream().filter(store::needs).toList())
                .thenCompose(needed -> needed.isEmpty()
                        ? CompletableFuture.completedFuture(true)
                        : calls.call(
                                        node,
                                        FETCH,
                                        new Wanted(
                                                needed.stream()
                                                        .limit(BATCH_SEGMENTS)
                                                        .toList(),
                                                calls.isFar(node)),
                                        CALL_TIMEOUT)
                                .thenCompose(this::keep)
                                .thenCompose(handled -> fetch(node, needed.subList(handled, needed.size()))));
    }

    private CompletionStage<Integer> keep(Fetched fetched) {
        return disk.call(() -> {
            for (Content sent : fetched.contents) {
                Content content = fetched.deflated ? inflate(sent) : sent;
                if (!UsageTable.isIntact(content.bytes())) {
                    throw new IOException("usage was damaged on its way from another node");
                }
                put(content);
            }
            return fetched.handled;
        });
    }
}
