package io.weir.node.telemetry;

import io.weir.node.state.InUse;
import io.weir.node.state.PeerPlan;
import io.weir.node.telemetry.SeriesCounters.Series;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The series that event loops count. Limits their number, and drops those whose route, endpoint, listener or consumer is gone. A
 * loop looks up a series once, not for each request. Thread-safe.
 */
final class SeriesTable {
    /** The label that names beyond a limit share. It cannot collide with a configured name. */
    static final String OTHER = "(other)";

    /** The series of what was removed stay for the next scrapes, so that their last counts are not lost. */
    static final long KEPT_NANOS = 300_000_000_000L;

    static final int MAX_REMOVED = 256;

    /** Series that count against one limit. They are apart, so that one kind cannot crowd out another. */
    enum Limit {
        NONE(Integer.MAX_VALUE),
        NAMES(2_000),
        TUNNELS(2_000),
        CONSUMERS(2_000),
        /** From DNS, registrations and Kubernetes. */
        ADDRESSES(1_000),
        VERSION_CALLERS(1_000),
        METHODS(500),
        PROBLEMS(256);

        final int max;

        Limit(int max) {
            this.max = max;
        }
    }

    private record Key(Series series, List<String> labels) {}

    private static final class Row {
        final Limit limit;
        final Map<Integer, SeriesCounters> byLoop = new ConcurrentHashMap<>(2);
        volatile long removedNanos;

        Row(Limit limit) {
            this.limit = limit;
        }

        boolean hasOpenItems() {
            return byLoop.values().stream().anyMatch(SeriesCounters::hasOpenItems);
        }
    }

    private final Map<Key, Row> rows = new ConcurrentHashMap<>();
    private final Map<Key, Row> removed = new ConcurrentHashMap<>();
    private final Map<Limit, LongAdder> sizes = new ConcurrentHashMap<>();
    private final AtomicInteger version = new AtomicInteger();

    /** Null if the series is new and its limit is reached. Concurrent loops may exceed a limit by one each. */
    @Nullable
    SeriesCounters find(int loop, Limit limit, Series series, String... labels) {
        Key key = new Key(series, List.of(labels));
        Row row = rows.get(key);
        if (row == null && size(limit).sum() >= limit.max) {
            return null;
        }
        return counters(loop, key, row == null ? add(key, limit) : row);
    }

    /** The same for a series that no limit applies to. */
    SeriesCounters of(int loop, Series series, String... labels) {
        Key key = new Key(series, List.of(labels));
        Row row = rows.get(key);
        return counters(loop, key, row == null ? add(key, Limit.NONE) : row);
    }

    private Row add(Key key, Limit limit) {
        return rows.computeIfAbsent(key, _ -> {
            Row earlier = removed.remove(key);
            Row row = earlier == null ? new Row(limit) : earlier;
            size(row.limit).increment();
            return row;
        });
    }

    private static SeriesCounters counters(int loop, Key key, Row row) {
        SeriesCounters known = row.byLoop.get(loop);
        return known != null
                ? known
                : row.byLoop.computeIfAbsent(loop, _ -> new SeriesCounters(key.series, key.labels));
    }

    private LongAdder size(Limit limit) {
        LongAdder known = sizes.get(limit);
        return known != null ? known : sizes.computeIfAbsent(limit, _ -> new LongAdder());
    }

    /** Changes when series were removed. Loops then look up theirs again. */
    int version() {
        return version.getAcquire();
    }

    /** Not at the same time as {@link #report}. */
    void retain(InUse inUse, long nowNanos) {
        boolean changed = false;
        for (Key key : List.copyOf(rows.keySet())) {
            if (!key.series.isInUse(key.labels, inUse)) {
                boolean gone = remove(key, nowNanos);
                changed |= gone;
                if (!gone && !key.labels.getFirst().equals(PeerPlan.NAME)) {
                    inUse.callAgain();
                }
            }
        }
        removed.entrySet().stream()
                .sorted(Comparator.comparingLong(entry -> nowNanos - entry.getValue().removedNanos))
                .skip(MAX_REMOVED)
                .toList()
                .forEach(entry -> removed.remove(entry.getKey()));
        if (changed) {
            version.incrementAndGet();
        }
    }

    private boolean remove(Key key, long nowNanos) {
        return rows.computeIfPresent(key, (_, row) -> {
                    if (row.hasOpenItems()) {
                        return row;
                    }
                    row.removedNanos = nowNanos;
                    removed.put(key, row);
                    size(row.limit).decrement();
                    return null;
                })
                == null;
    }

    void report(Instruments to, long nowNanos) {
        removed.values().removeIf(row -> nowNanos - row.removedNanos > KEPT_NANOS);
        // A row that moves between the maps meanwhile is reported once.
        Map<Key, Row> all = new HashMap<>(removed);
        all.putAll(rows);
        all.values().forEach(row -> row.byLoop.values().forEach(counters -> counters.report(to)));
    }
}
