package io.weir.node.sessions.decide;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The tables of all upstreams in one scope, and the room of each. Half of the heap's room is divided equally among the sticky upstreams,
 * and they can borrow the other half. So keys that are invented for one upstream leave each other its share. One thread writes.
 */
public final class SessionTables {
    static final long SWEEP_NANOS = 250_000_000;

    /** For sessions that arrive before this node has the revision with their upstream. */
    private static final long USUAL_IDLE_MILLIS = Duration.ofMinutes(30).toMillis();

    private static final long MIN_CYCLE_MILLIS = 2_000;
    private static final long MAX_CYCLE_MILLIS = 64_000;

    private final Terms terms;
    private final int capacity;
    private final long seed;
    private final Map<String, SessionTable> tables = new ConcurrentHashMap<>();

    /** By upstream: until when its new keys follow the hash. */
    private final Map<String, Long> hashedUntilNanos = new ConcurrentHashMap<>();

    private final LongAdder refusals = new LongAdder();
    private volatile int share;

    /** What is neither used nor a part of a share. */
    private volatile long spare;

    /** What the live configuration says. */
    public interface Terms {
        /** 0 if the upstream has no sessions by key. */
        long idleMillis(String upstream);

        /** Of the upstreams with sessions by key. */
        default int count() {
            return 1;
        }

        /** Whether its keys are no secret. */
        default boolean showsKeys(String upstream) {
            return false;
        }
    }

    /** @param capacity sessions of all upstreams */
    public SessionTables(Terms terms, int capacity, long seed) {
        this.terms = terms;
        this.capacity = capacity;
        this.seed = seed;
        divide();
    }

    /** Any thread. */
    public @Nullable SessionTable find(String upstream) {
        return tables.get(upstream);
    }

    /** Any thread. */
    public Collection<SessionTable> all() {
        return tables.values();
    }

    /** Any thread. Null if there is no entry, or it has expired. */
    public @Nullable Assignment live(String upstream, long id, long nowNanos) {
        SessionTable table = tables.get(upstream);
        Assignment entry = table == null ? null : table.get(id, nowNanos);
        return table != null && entry != null && table.isLive(entry) ? entry : null;
    }

    SessionTable of(String upstream, long nowNanos) {
        SessionTable table = tables.get(upstream);
        if (table == null) {
            table = new SessionTable(upstream, USUAL_IDLE_MILLIS, seed, nowNanos);
            tables.put(upstream, table);
        }
        followTerms(table, nowNanos);
        return table;
    }

    private void followTerms(SessionTable table, long nowNanos) {
        long idle = terms.idleMillis(table.upstream());
        if (idle > 0) {
            table.setIdle(idle, nowNanos);
        }
    }

    /** Before the node starts. The entry is in doubt until its owner has confirmed it. */
    public void load(Assignment entry, long idleMillis, long nowNanos) {
        SessionTable table =
                tables.computeIfAbsent(entry.upstream(), name -> new SessionTable(name, idleMillis, seed, nowNanos));
        if (table.isLive(entry) && table.size() < capacity) {
            table.merge(entry, false, nowNanos);
        }
    }

    String shownText(String upstream, String key) {
        return terms.showsKeys(upstream) ? key : "";
    }

    /**
     * Keeps a copy, unless there is no room at all.
     *
     * @param evicts whether this node only has a cache
     */
    void store(Assignment entry, boolean current, boolean evicts, long nowNanos) {
        SessionTable table = of(entry.upstream(), nowNanos);
        if (evicts && table.size() >= limit(table)) {
            table.evict();
            divide();
        }
        int before = table.size();
        // Owners accept keys at the same time, each up to the limit.
        if (before < limit(table) * 9 / 8 + 1 || table.get(entry.id(), nowNanos) != null) {
            table.merge(entry, current, nowNanos);
            borrow(table.size() > before && before >= share ? 1 : 0);
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // one thread writes
    private void borrow(int count) {
        spare -= count;
    }

    private long limit(SessionTable table) {
        return Math.max(share, Math.max(share, table.size()) + spare);
    }

    /**
     * Whether a new session is accepted. The last eighth of the room is for keys that backends issue. After a refusal, other keys must
     * follow the hash for the idle time, because they may be in use at its endpoint.
     */
    boolean admit(String upstream, boolean issued, boolean hashed, long nowNanos) {
        SessionTable table = of(upstream, nowNanos);
        if (table.size() >= (issued ? limit(table) : limit(table) * 7 / 8)) {
            refusals.increment();
            followHash(upstream, nowNanos);
            return false;
        }
        return issued || hashed || !followsHash(upstream, nowNanos);
    }

    void followHash(String upstream, long nowNanos) {
        hashedUntilNanos.put(upstream, nowNanos + of(upstream, nowNanos).idleMillis() * 1_000_000);
    }

    /** Any thread. */
    public boolean followsHash(String upstream, long nowNanos) {
        Long until = hashedUntilNanos.get(upstream);
        return until != null && until - nowNanos > 0;
    }

    /** Any thread. The upstreams that have used more than three quarters of their room, with the percentage. */
    public Map<String, Long> nearlyFull() {
        Map<String, Long> found = new HashMap<>();
        for (SessionTable table : tables.values()) {
            long percent = table.size() * 100L / Math.max(1, limit(table) * 7 / 8);
            if (percent > 75) {
                found.put(table.upstream(), percent);
            }
        }
        return found;
    }

    public long refusals() {
        return refusals.sum();
    }

    public long size() {
        long size = 0;
        for (SessionTable table : tables.values()) {
            size += table.size();
        }
        return size;
    }

    public long sizeOf(int group) {
        return tables.values().stream().mapToLong(table -> table.sizeOf(group)).sum();
    }

    void doubtAll() {
        tables.values().forEach(SessionTable::doubtAll);
    }

    /** The sessions of a group. Each segment is read when the iterator gets there. */
    Iterator<SessionId> ids(int group) {
        Iterator<SessionTable> rest = List.copyOf(tables.values()).iterator();
        return new Iterator<>() {
            private String upstream = "";
            private Iterator<Long> ids = List.<Long>of().iterator();

            @Override
            public boolean hasNext() {
                while (!ids.hasNext() && rest.hasNext()) {
                    SessionTable table = rest.next();
                    upstream = table.upstream();
                    ids = table.ids(group);
                }
                return ids.hasNext();
            }

            @Override
            public SessionId next() {
                return new SessionId(upstream, ids.next());
            }
        };
    }

    /** Visits each table once in an eighth of its idle time. Returns the nanoseconds until the next call, or 0 if there are no sessions. */
    long sweep(long elapsedNanos, long nowNanos) {
        long pause = 0;
        for (SessionTable table : tables.values()) {
            followTerms(table, nowNanos);
            long cycleNanos = Math.clamp(table.idleMillis() / 8, MIN_CYCLE_MILLIS, MAX_CYCLE_MILLIS) * 1_000_000;
            table.sweep(
                    Math.clamp(SessionTable.SEGMENTS * elapsedNanos / cycleNanos, 1, SessionTable.SEGMENTS / 8),
                    nowNanos);
            if (table.size() > 0) {
                pause = SessionNode.earlier(pause, Math.max(SWEEP_NANOS, cycleNanos / 16));
            }
        }
        tables.values().removeIf(table -> table.size() == 0);
        hashedUntilNanos.values().removeIf(until -> until - nowNanos <= 0);
        divide();
        return pause;
    }

    private void divide() {
        int count = Math.max(1, Math.max(terms.count(), tables.size()));
        share = Math.max(1, capacity / 2 / count);
        spare = capacity
                - (long) share * count
                - tables.values().stream()
                        .mapToLong(table -> Math.max(0, table.size() - share))
                        .sum();
    }
}
