package io.weir.node.admin;

import io.weir.protocol.admin.AuditReport.Entry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** Remembers what it was told. */
public final class FakeAudit implements AuditLog {
    public final List<Event> events = new CopyOnWriteArrayList<>();
    public volatile boolean replicated = true;

    @Override
    public CompletionStage<Receipt> append(Event event) {
        events.add(event);
        return CompletableFuture.completedFuture(new Receipt("entry-" + events.size(), replicated));
    }

    @Override
    public Stream<Entry> oldestFirst(String after) {
        return Stream.empty();
    }

    @Override
    public Stream<Entry> newestFirst(String after, String before) {
        return Stream.empty();
    }
}
