package io.weir.node.sessions.decide;

import io.weir.protocol.hash.Rendezvous;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The assignments of one upstream on one node, in 30 to 40 bytes each. One thread writes, and any thread reads without a lock.
 *
 * <p>It has 256 segments with open addressing, so no growth or sweep handles more than a small part. A slot is never emptied: a sweep
 * replaces the segment. A random seed chooses the position, so that keys cannot be made to collide.
 *
 * <p>The time of the last use is updated at the second use, and then only once in an eighth of the idle time, and a session lasts that much longer.
 */
public final class SessionTable {
    /** For the estimate of a heap's room. */
    public static final int MAX_BYTES_PER_SESSION = 40;

    static final int SEGMENTS = 256;
    private static final int SEGMENTS_PER_GROUP = SEGMENTS / Assignment.GROUPS;
    private static final VarHandle LONGS = MethodHandles.arrayElementVarHandle(long[].class);
    private static final VarHandle SEGMENT = MethodHandles.arrayElementVarHandle(long[][].class);

    /** A slot has the id, the state and the stamp. */
    private static final int SLOT = 3;

    private static final long BEING_WRITTEN = -1;

    // The state, from its lowest bit: the endpoint's number, three flags, the generation of trust, and the last use in
    // milliseconds.
    private static final long ENDPOINT = (1 << 17) - 1;
    private static final long REUSED = 1 << 17;
    private static final long CHOSEN = 1 << 18;
    private static final long REPLACES = 1 << 19;
    private static final int TRUST_SHIFT = 20;
    private static final long TRUST = 63L << TRUST_SHIFT;
    private static final int USED_SHIFT = 26;

    /** The times begin a year before the table, for the sessions of a file. */
    private static final long ORIGIN_MILLIS = Duration.ofDays(365).toMillis();

    /** An owner keeps a session this much longer than loops use it, because their reports take time. */
    private static final long MARGIN_MILLIS = 1_000;

    /** For all nodes to have a revision, and to report their open requests. */
    private static final long REPORT_NANOS = 5_000_000_000L;

    private static final int MAX_TEXTS = 1_000;

    private final String upstream;
    private final long seed;
    private final long originNanos;
    private final long[][] segments = new long[SEGMENTS][];
    private final int[] sizes = new int[SEGMENTS];
    private final EndpointNumbers endpoints = new EndpointNumbers((int) ENDPOINT);
    private final Map<Long, String> texts = new ConcurrentHashMap<>();

    /** Entries of another generation may be outdated. It is never 0. */
    private volatile long trust = 1L << TRUST_SHIFT;

    private volatile int size;
    private volatile long idleMillis;

    /** The idle time by which entries expire. */
    private volatile long keptMillis;

    private long idleChangedNanos;
    private int nextSegment;

    /** Gets the uses that other nodes must learn of. */
    public interface Uses {
        void report(String upstream, long id);
    }

    SessionTable(String upstream, long idleMillis, long seed, long nowNanos) {
        this.upstream = upstream;
        this.idleMillis = idleMillis;
        keptMillis = idleMillis;
        this.seed = seed;
        originNanos = nowNanos - ORIGIN_MILLIS * 1_000_000;
    }

    public String upstream() {
        return upstream;
    }

    /** With those that have expired since the last sweep. */
    public int size() {
        return size;
    }

    public long idleMillis() {
        return idleMillis;
    }

    /** A shorter time ends no session at once, because nodes first have to report those that have open requests. */
    void setIdle(long millis, long nowNanos) {
        if (millis != idleMillis) {
            idleMillis = millis;
            idleChangedNanos = nowNanos;
        }
        if (millis > keptMillis || millis < keptMillis && (size == 0 || nowNanos - idleChangedNanos >= REPORT_NANOS)) {
            keptMillis = millis;
        }
    }

    int sizeOf(int group) {
        return Arrays.stream(sizes, group * SEGMENTS_PER_GROUP, (group + 1) * SEGMENTS_PER_GROUP)
                .sum();
    }

    /**
     * The endpoint for a request; null if the owner must be asked. Any thread; allocates nothing.
     *
     * @param idle that of the request's revision
     */
    public @Nullable String use(long id, long idle, long nowNanos, Uses uses) {
        long[] slots = segment(segmentOf(id));
        int at = slots == null ? -1 : indexOf(slots, id);
        if (slots == null || at < 0) {
            return null;
        }
        long state = (long) LONGS.getAcquire(slots, at + 1);
        long now = millis(nowNanos);
        long age = now - (state >>> USED_SHIFT);
        if (age > idle + idle / 8) {
            return null;
        }
        if ((age > idle / 8 || (state & REUSED) == 0)
                && LONGS.compareAndSet(slots, at + 1, state, withUse(state | REUSED, now))) {
            uses.report(upstream, id);
        }
        String endpoint = endpoints.name((int) (state & ENDPOINT));
        return (state & CHOSEN) != 0 && (state & TRUST) == trust && !Assignment.isReleased(endpoint) ? endpoint : null;
    }

    /** Any thread. Also an entry that has expired since the last sweep. */
    public @Nullable Assignment get(long id, long nowNanos) {
        long[] slots = segment(segmentOf(id));
        int at = slots == null ? -1 : indexOf(slots, id);
        return slots == null || at < 0 ? null : read(slots, at, millis(nowNanos));
    }

    public boolean isLive(Assignment entry) {
        return entry.ageMillis() <= lifetime();
    }

    private long lifetime() {
        return keptMillis + keptMillis / 8 + MARGIN_MILLIS;
    }

    /** Any thread. The live entries of one segment after the other, so that the ids of a later one are higher, without sign. */
    public Stream<List<Assignment>> segmentsFrom(long id, long nowNanos) {
        return IntStream.range(segmentOf(id), SEGMENTS).mapToObj(index -> {
            long[] slots = segment(index);
            List<Assignment> found = new ArrayList<>();
            for (int at = 0; slots != null && at < slots.length; at += SLOT) {
                Assignment entry = (long) LONGS.getAcquire(slots, at) == 0 ? null : read(slots, at, millis(nowNanos));
                if (entry != null && isLive(entry)) {
                    found.add(entry);
                }
            }
            return found;
        });
    }

    /** Any thread. Of the live entries. */
    public Map<String, Long> countByEndpoint(long nowNanos) {
        long oldestUse = millis(nowNanos) - lifetime();
        Map<String, long[]> counts = new HashMap<>();
        for (int index = 0; index < SEGMENTS; index++) {
            long[] slots = segment(index);
            for (int at = 0; slots != null && at < slots.length; at += SLOT) {
                long state = (long) LONGS.getAcquire(slots, at) == 0 ? 0 : (long) LONGS.getAcquire(slots, at + 1);
                if (state != 0 && state >>> USED_SHIFT >= oldestUse) {
                    counts.computeIfAbsent(endpoints.name((int) (state & ENDPOINT)), _ -> new long[1])[0]++;
                }
            }
        }
        Map<String, Long> byEndpoint = new TreeMap<>();
        counts.forEach((endpoint, count) -> byEndpoint.put(endpoint, count[0]));
        return byEndpoint;
    }

    /** Reads each segment of the group when the stream gets there. */
    Iterator<Long> ids(int group) {
        return IntStream.range(group * SEGMENTS_PER_GROUP, (group + 1) * SEGMENTS_PER_GROUP)
                .boxed()
                .flatMap(index -> {
                    long[] slots = Objects.requireNonNullElse(segment(index), new long[0]);
                    return IntStream.range(0, slots.length / SLOT)
                            .mapToLong(slot -> slots[slot * SLOT])
                            .filter(id -> id != 0)
                            .boxed();
                })
                .iterator();
    }

    private Assignment read(long[] slots, int at, long now) {
        long stamp;
        long state;
        do {
            stamp = (long) LONGS.getAcquire(slots, at + 2);
            state = (long) LONGS.getAcquire(slots, at + 1);
        } while (stamp == BEING_WRITTEN || stamp != (long) LONGS.getAcquire(slots, at + 2));
        return new Assignment(
                upstream,
                slots[at],
                stamp,
                endpoints.name((int) (state & ENDPOINT)),
                Math.max(0, now - (state >>> USED_SHIFT)),
                (state & CHOSEN) != 0,
                (state & REPLACES) != 0,
                (state & REUSED) != 0,
                texts.isEmpty() ? "" : texts.getOrDefault(slots[at], ""));
    }

    /**
     * Keeps the entry unless there is a later one. Of two with one stamp, the last use and the knowledge that it is chosen count.
     *
     * @param current whether it comes from the owner, so that it is not outdated
     */
    void merge(Assignment entry, boolean current, long nowNanos) {
        int index = segmentOf(entry.id());
        long[] slots = segments[index];
        int at = slots == null ? -1 : indexOf(slots, entry.id());
        long used = Math.max(0, millis(nowNanos) - entry.ageMillis());
        long flags = (entry.chosen() ? CHOSEN : 0) | (entry.replaces() ? REPLACES : 0) | (entry.reused() ? REUSED : 0);
        if (slots == null || at < 0) {
            add(
                    index,
                    entry.id(),
                    endpoints.take(entry.endpoint()) | flags | (current ? trust : 0) | used << USED_SHIFT,
                    entry.stamp());
        } else {
            long state = (long) LONGS.getAcquire(slots, at + 1);
            long stamp = slots[at + 2];
            used = Math.max(used, state >>> USED_SHIFT);
            if (entry.stamp() > stamp) {
                int number = endpoints.take(entry.endpoint());
                endpoints.release((int) (state & ENDPOINT));
                LONGS.setVolatile(slots, at + 2, BEING_WRITTEN);
                LONGS.setRelease(slots, at + 1, number | flags | (current ? trust : 0) | used << USED_SHIFT);
                LONGS.setRelease(slots, at + 2, entry.stamp());
            } else {
                boolean isSame = entry.stamp() == stamp;
                state = isSame && current ? state & ~TRUST | trust : state;
                LONGS.setRelease(slots, at + 1, withUse(isSame ? state | flags : state, used));
            }
        }
        if (!entry.text().isEmpty() && texts.size() < MAX_TEXTS) {
            texts.put(entry.id(), entry.text());
        }
    }

    private void add(int index, long id, long state, long stamp) {
        long[] slots = segments[index];
        if (slots == null || (sizes[index] + 1) * 5L > slots.length / SLOT * 4L) {
            slots = rebuild(index, sizes[index] + 1, 0);
        }
        put(slots, id, state, stamp);
        sizes[index]++;
        addToSize(1);
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // one thread writes
    private void addToSize(int change) {
        size += change;
    }

    private void put(long[] slots, long id, long state, long stamp) {
        int at = start(slots, id);
        while (slots[at] != 0) {
            at = at + SLOT == slots.length ? 0 : at + SLOT;
        }
        slots[at + 1] = state;
        slots[at + 2] = stamp;
        LONGS.setRelease(slots, at, id);
    }

    /** Replaces a segment by one with room for that many, without the entries that were last used before that time. */
    private long[] rebuild(int index, int entries, long oldestUse) {
        long[] old = Objects.requireNonNullElse(segments[index], new long[0]);
        long[] slots = new long[(entries * 5 / 3 + 2) * SLOT];
        int kept = 0;
        for (int at = 0; at < old.length; at += SLOT) {
            long state = (long) LONGS.getAcquire(old, at + 1);
            // A loop can revive an entry after they were counted.
            if (old[at] != 0 && state >>> USED_SHIFT >= oldestUse && kept < entries) {
                put(slots, old[at], state, old[at + 2]);
                kept++;
            } else if (old[at] != 0) {
                endpoints.release((int) (state & ENDPOINT));
                texts.remove(old[at]);
            }
        }
        addToSize(kept - sizes[index]);
        sizes[index] = kept;
        SEGMENT.setRelease(segments, index, slots);
        return slots;
    }

    /** Removes the expired entries of the next segments. */
    void sweep(int count, long nowNanos) {
        long oldestUse = millis(nowNanos) - lifetime();
        for (int i = 0; i < count; i++) {
            int index = nextSegment++ & SEGMENTS - 1;
            long[] slots = segments[index];
            int live = 0;
            for (int at = 0; slots != null && at < slots.length; at += SLOT) {
                long state = slots[at + 1];
                live += slots[at] != 0 && state >>> USED_SHIFT >= oldestUse ? 1 : 0;
                if ((state & TRUST) != 0 && (state & TRUST) != trust) { // before that generation comes again
                    LONGS.setRelease(slots, at + 1, state & ~TRUST);
                }
            }
            if (live < sizes[index]) {
                rebuild(index, live, oldestUse);
            }
        }
    }

    /** For a cache that is full: forgets the next segment that has entries. */
    void evict() {
        for (int i = 0; i < SEGMENTS; i++) {
            int index = nextSegment++ & SEGMENTS - 1;
            if (sizes[index] > 0) {
                rebuild(index, 0, Long.MAX_VALUE);
                return;
            }
        }
    }

    /** The next use of each session asks its owner. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // one thread writes
    void doubtAll() {
        trust = trust == TRUST ? 1L << TRUST_SHIFT : trust + (1L << TRUST_SHIFT);
    }

    void doubt(long id) {
        long[] slots = segments[segmentOf(id)];
        int at = slots == null ? -1 : indexOf(slots, id);
        if (at >= 0) {
            long _ = (long) LONGS.getAndBitwiseAnd(slots, at + 1, ~TRUST);
        }
    }

    private long @Nullable [] segment(int index) {
        return (long[]) SEGMENT.getAcquire(segments, index);
    }

    private static int segmentOf(long id) {
        return (int) (id >>> 56);
    }

    private int indexOf(long[] slots, long id) {
        for (int at = start(slots, id); ; at = at + SLOT == slots.length ? 0 : at + SLOT) {
            long found = (long) LONGS.getAcquire(slots, at);
            if (found == id || found == 0) {
                return found == 0 ? -1 : at;
            }
        }
    }

    private int start(long[] slots, long id) {
        return (int) Math.unsignedMultiplyHigh(Rendezvous.mix(id ^ seed), slots.length / SLOT) * SLOT;
    }

    private long millis(long nowNanos) {
        return (nowNanos - originNanos) / 1_000_000;
    }

    private static long withUse(long state, long millis) {
        return state & (1L << USED_SHIFT) - 1 | millis << USED_SHIFT;
    }
}
