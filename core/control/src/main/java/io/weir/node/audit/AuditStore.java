package io.weir.node.audit;

import io.weir.node.audit.AuditRows.Kind;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.Periodic;
import io.weir.node.log.Change;
import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import io.weir.node.support.OnDemandTask;
import io.weir.protocol.admin.AuditReport.Entry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicated entries of all nodes. New and restored entries arrive in a set of the log, which is in the heap. One node moves them to
 * a table on disk in batches, and evicts the oldest. Thread-safe.
 */
final class AuditStore {
    /** Entries have 0.4 to 2 KB. */
    static final int MAX_ENTRIES = 10_000;

    /** Each move reads the index, so it waits for this many entries, and for the {@link #INTERVAL}. */
    static final int MIN_BATCH = 64;

    private static final int MAX_BATCH = 1_000;
    private static final int EVICT_ABOVE = MAX_ENTRIES + MAX_ENTRIES / 10;
    private static final int SHARE_OF_REFUSALS = 5;
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Logger LOG = LoggerFactory.getLogger(AuditStore.class);

    private final ActorSystem<?> system;
    private final ClusterLog log;
    private final ConcurrentSkipListMap<String, Recent> recent = new ConcurrentSkipListMap<>();
    private final OnDemandTask mover;

    /** An entry of the set. The log holds the line anyway; a parsed copy would more than double the memory. */
    record Recent(String line, Kind kind) {}

    AuditStore(ActorSystem<?> system) {
        this.system = system;
        log = ClusterLog.get(system);
        mover = Periodic.onDemandBlocking(system, "audit-archive", INTERVAL, this::move);
        Members.onChange(system, this::wakeIfDue);
    }

    /** The listener of {@link AuditRows#SET}. */
    void changed(Map<String, String> texts) {
        synchronized (recent) {
            texts.forEach((id, text) -> {
                if (text.isEmpty()) {
                    recent.remove(id);
                } else {
                    read(id, text).ifPresent(entry -> recent.put(id, new Recent(text, Kind.of(entry))));
                }
            });
        }
        wakeIfDue();
    }

    /** Has all entries of a command or none, so that a move does not depend on when it starts. */
    private NavigableMap<String, Recent> unmoved() {
        synchronized (recent) {
            return new TreeMap<>(recent);
        }
    }

    private static Optional<Entry> read(String id, String line) {
        Optional<Entry> entry = AuditLine.read(line);
        if (entry.isEmpty()) {
            LOG.error("The audit entry {} has been modified and is ignored", id);
        }
        return entry;
    }

    /**
     * The entries are loaded and decoded as the stream is read.
     *
     * @param select gets all ids, and returns the wanted ones in the wanted order
     */
    Stream<Entry> entries(UnaryOperator<NavigableSet<String>> select) {
        // An entry reaches the table before it leaves this map, so this order misses none.
        NavigableMap<String, Recent> unmoved = unmoved();
        NavigableMap<String, Kind> ids = AuditRows.index(log.table(AuditRows.TABLE));
        unmoved.forEach((id, entry) -> ids.putIfAbsent(id, entry.kind()));
        return select.apply(ids.navigableKeySet()).stream().flatMap(id -> {
            String stored = AuditRows.line(log.table(AuditRows.TABLE), id);
            Recent entry = unmoved.get(id);
            String line = stored.isEmpty() && entry != null ? entry.line() : stored;
            return line.isEmpty() ? Stream.empty() : read(id, line).stream();
        });
    }

    private void wakeIfDue() {
        if (isDue()) {
            mover.wake();
        }
    }

    /** Whether this node has to move or evict entries. */
    private boolean isDue() {
        return recent.size() >= MIN_BATCH && Members.of(system).leads();
    }

    /** Returns whether it has to be repeated. Blocks. */
    private boolean move() {
        while (isDue()) {
            Command command = plan(unmoved(), AuditRows.index(log.table(AuditRows.TABLE)));
            if (command.changes().isEmpty() && command.rows().isEmpty()) {
                return false;
            }
            CompletionStage<Void> moved = log.writeRows(command, ClusterLog.TIMEOUT)
                    .thenCompose(written -> log.await(written.orElseThrow().position(), ClusterLog.TIMEOUT));
            // The timeouts of the log end when the node stops.
            boolean applied = log.clock()
                    .orTimeout(moved, ClusterLog.TIMEOUT.multipliedBy(2))
                    .handle((_, failure) -> failure == null)
                    .join();
            if (!applied || command.changes().size() < MAX_BATCH) {
                return true;
            }
        }
        return false;
    }

    /**
     * One command, so that each entry is in the set or in the table at any time. If two nodes write it, the second changes nothing.
     *
     * @param archived the index of the table. Its entries are never replaced
     */
    static Command plan(NavigableMap<String, Recent> recent, NavigableMap<String, Kind> archived) {
        NavigableMap<String, Kind> all = new TreeMap<>(archived);
        recent.forEach((id, entry) -> all.putIfAbsent(id, entry.kind()));
        Set<String> evicted = all.size() > EVICT_ABOVE ? toEvict(all, MAX_ENTRIES) : Set.of();
        List<Row> rows = new ArrayList<>();
        evicted.stream().filter(archived::containsKey).forEach(id -> rows.addAll(AuditRows.removal(id)));
        List<Change> removals = new ArrayList<>();
        int room = MAX_BATCH;
        for (Map.Entry<String, Recent> entry : recent.entrySet()) {
            String id = entry.getKey();
            if (evicted.contains(id) || archived.containsKey(id)) {
                removals.add(Change.put(AuditRows.SET, id, ""));
            } else if (room > 0 && AuditRows.fits(id)) {
                room--;
                removals.add(Change.put(AuditRows.SET, id, ""));
                rows.addAll(AuditRows.of(
                        id, entry.getValue().line(), entry.getValue().kind()));
            }
        }
        return new Command(
                List.of(), removals, rows.isEmpty() ? List.of() : List.of(Rows.of(AuditRows.TABLE, Rows.Op.PUT, rows)));
    }

    /**
     * Selects entries to evict, oldest first. Events of policies and rejected requests go first when they exceed their shares, so that
     * unprivileged clients cannot flush out real changes by failing often. Changes of consumers are next, beyond half
     * of the entries.
     *
     * @param max number of entries to retain
     */
    static Set<String> toEvict(NavigableMap<String, Kind> held, int max) {
        Set<String> gone = new LinkedHashSet<>();
        int over = Math.max(0, held.size() - max);
        for (Kind kind : List.of(Kind.POLICY, Kind.REFUSAL, Kind.CONSUMER)) {
            List<String> ids = ids(held, kind);
            int share = kind == Kind.CONSUMER ? max / 2 : kind == Kind.POLICY ? max / 10 : max / SHARE_OF_REFUSALS;
            ids.stream()
                    .limit(Math.min(over - gone.size(), Math.max(0, ids.size() - share)))
                    .forEach(gone::add);
        }
        held.keySet().stream()
                .filter(id -> !gone.contains(id))
                .limit(over - gone.size())
                .toList()
                .forEach(gone::add);
        return gone;
    }

    private static List<String> ids(NavigableMap<String, Kind> held, Kind kind) {
        return held.entrySet().stream()
                .filter(entry -> entry.getValue() == kind)
                .map(Map.Entry::getKey)
                .toList();
    }
}
