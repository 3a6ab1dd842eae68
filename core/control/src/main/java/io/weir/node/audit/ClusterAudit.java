package io.weir.node.audit;

import io.weir.node.admin.AuditLog;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.SharedEntries;
import io.weir.node.support.FileCheck;
import io.weir.node.support.NodeClock;
import io.weir.protocol.admin.AuditReport.Entry;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.concurrent.ExecutionContextExecutor;

/** Writes entries to this node's journal and to the {@link AuditStore} of all nodes. The journal retains them longer. Thread-safe. */
public final class ClusterAudit implements AuditLog {
    private static final String FILE = "audit/audit.jsonl";
    private static final long ROTATE_BYTES = 10L * 1024 * 1024;
    private static final int KEEP = 20;
    private static final Duration RETRY = Duration.ofSeconds(2);

    /** Keeps an entry well below the frame size. */
    private static final int MAX_CHANGES = 10;

    private static final int MAX_CHANGE = 120;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'").withZone(ZoneOffset.UTC);
    private static final Logger LOG = LoggerFactory.getLogger(ClusterAudit.class);
    private static final long LINGER_MILLIS = 10;

    private final String node;
    private final NodeClock clock;
    private final AuditJournal journal;
    private final ExecutionContextExecutor blocking;
    private final Scheduler scheduler;
    private final Duration retryAfter;
    private final Semaphore writing = new Semaphore(1, true);
    private final AuditStore store;
    private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();

    /** While events overlap, a write waits a moment for more. */
    private final Executor lingering;

    private volatile boolean overlapping;
    private final SharedEntries entries;
    private long lastMillis;
    private int number;

    /** The journal has failed, and a retry is scheduled. */
    private boolean retrying;

    ClusterAudit(ActorSystem<?> system, String node, AuditJournal journal, Duration retryAfter) {
        clock = NodeScope.clock(system);
        this.node = node;
        this.scheduler = system.scheduler();
        this.retryAfter = retryAfter;
        this.journal = journal;
        this.blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
        this.lingering = CompletableFuture.delayedExecutor(LINGER_MILLIS, TimeUnit.MILLISECONDS, blocking);
        this.store = new AuditStore(system);
        this.entries = SharedEntries.start(system, AuditRows.SET, store::changed);
    }

    /**
     * Call before the node joins. Blocks while reading the journal.
     *
     * @param dataDir contains the journal, {@code audit/audit.jsonl}
     */
    public static ClusterAudit start(ActorSystem<?> system, String nodeName, Path dataDir) throws IOException {
        return new ClusterAudit(
                system,
                nodeName,
                AuditJournal.open(dataDir.resolve(FILE), ROTATE_BYTES, KEEP, FileChannel::write),
                RETRY);
    }

    /** Reads the journal of a stopped node. Blocks. */
    public static void verify(Path dataDir, FileCheck check) throws IOException {
        AuditJournal.verifyRotated(dataDir.resolve(FILE), KEEP, check);
        AuditJournal.verifyCurrent(dataDir.resolve(FILE), check);
    }

    /** Reads this node's journal. Changes wait only while the current file is read. Blocks. */
    public void verify(FileCheck check) throws IOException {
        journal.verifyRotated(check);
        writing.acquireUninterruptibly();
        try {
            journal.verify(check);
        } finally {
            writing.release();
        }
    }

    @Override
    public CompletionStage<Receipt> append(Event event) {
        CompletableFuture<Receipt> receipt = new CompletableFuture<>();
        waiting.add(new Waiting(event, receipt));
        if (!scheduled.getAndSet(true)) {
            (overlapping ? lingering : blocking).execute(this::writeWaiting);
        }
        return receipt;
    }

    private record Waiting(Event event, CompletableFuture<Receipt> receipt) {}

    /** The events that wait share one sync and one command. */
    private void writeWaiting() {
        Map<String, String> lines = new LinkedHashMap<>();
        IdentityHashMap<Waiting, String> ids = new IdentityHashMap<>();
        writing.acquireUninterruptibly();
        try {
            scheduled.set(false);
            for (int count = waiting.size(); count > 0; count--) {
                Waiting next = waiting.remove();
                ids.put(next, add(next.event, lines));
            }
            overlapping = ids.size() > 1;
            flush(false);
        } finally {
            writing.release();
        }
        (lines.isEmpty() ? CompletableFuture.completedStage(false) : entries.store(lines))
                .thenAcceptAsync(
                        replicated -> {
                            if (!replicated) {
                                lines.forEach(entries::publish);
                            }
                            ids.forEach(
                                    (one, id) -> one.receipt.complete(new Receipt(id, replicated && !id.isEmpty())));
                        },
                        blocking);
    }

    /** Returns the id; empty if the entry is lost. */
    private String add(Event event, Map<String, String> lines) {
        try {
            String id = nextId(clock.millis());
            boolean journaled = !event.role().equals(POLICY);
            String line = AuditLine.of(entry(id, event, journaled ? journal.last() : AuditLine.INITIAL_HASH));
            if (journaled) {
                journal.add(line);
            }
            lines.put(id, line);
            return id;
        } catch (IOException | RuntimeException e) {
            LOG.error("The change cannot be written to the audit log: {}", event, e);
            return "";
        }
    }

    /** Requires {@link #writing}. */
    private void flush(boolean isRetry) {
        try {
            journal.flush();
            if (isRetry) {
                retrying = false;
                LOG.info("the audit log is written again");
            }
        } catch (IOException e) {
            if (!retrying) {
                LOG.error("the audit log cannot be written: {}. Entries wait in memory until it can", e.toString());
            }
            if (isRetry || !retrying) {
                scheduler.scheduleOnce(retryAfter, this::retry, blocking);
            }
            retrying = true;
        }
    }

    private void retry() {
        writing.acquireUninterruptibly();
        try {
            flush(true);
        } finally {
            writing.release();
        }
    }

    /** Ids increase even if the clock does not. */
    private String nextId(long nowMillis) {
        number = nowMillis > lastMillis ? 0 : number + 1;
        lastMillis = Math.max(lastMillis, nowMillis);
        return "%s-%s-%03d".formatted(TIME.format(Instant.ofEpochMilli(lastMillis)), node, number);
    }

    private Entry entry(String id, Event event, String previous) {
        return new Entry(
                id,
                TIME.format(Instant.ofEpochMilli(lastMillis)),
                node,
                event.who(),
                event.role(),
                event.address(),
                event.method(),
                event.resource(),
                event.outcome(),
                event.problem(),
                event.before(),
                event.after(),
                summary(event.changes()),
                previous,
                "");
    }

    private static List<String> summary(List<String> changes) {
        List<String> lines = new ArrayList<>();
        for (String change : changes.subList(0, Math.min(MAX_CHANGES, changes.size()))) {
            lines.add(change.length() > MAX_CHANGE ? change.substring(0, MAX_CHANGE) + "…" : change);
        }
        if (changes.size() > MAX_CHANGES) {
            lines.add("and " + (changes.size() - MAX_CHANGES) + " more");
        }
        return lines;
    }

    @Override
    public Stream<Entry> oldestFirst(String after) {
        return store.entries(ids -> ids.tailSet(after, false));
    }

    @Override
    public Stream<Entry> newestFirst(String after, String before) {
        if (before.isEmpty()) {
            return store.entries(ids -> ids.tailSet(after, false).descendingSet());
        }
        return before.compareTo(after) <= 0
                ? Stream.empty()
                : store.entries(ids -> ids.subSet(after, false, before, false).descendingSet());
    }
}
