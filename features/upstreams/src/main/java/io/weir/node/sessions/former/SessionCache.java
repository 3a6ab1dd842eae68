package io.weir.node.sessions.former;

import io.weir.node.sessions.former.PartitionTable.SessionKey;
import io.weir.node.state.decide.KeyCapacity;
import io.weir.protocol.cluster.SessionMessage.Session;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;
import java.util.function.ObjLongConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Caches assignments, so that requests of known sessions need no remote call. On core nodes the entries are also the copies that outlast
 * an owner, so none is evicted: a full cache takes no new keys. Thread-safe.
 */
final class SessionCache {
    /** The heap of a session here and at its owner, without the characters of its key. */
    private static final long SESSION_BYTES = 400;

    private final KeyCapacity capacity;

    /** By partition, so that a new owner gets its sessions without a scan of all. */
    private final List<ConcurrentHashMap<SessionKey, Entry>> partitions = new ArrayList<>();

    private final Runnable onUse;
    private volatile boolean isolated;

    /** @param onUse called on the request path for each session that is used or added */
    SessionCache(KeyCapacity capacity, Runnable onUse) {
        this.onUse = onUse;
        this.capacity = capacity;
        for (int i = 0; i < SessionKey.PARTITIONS; i++) {
            partitions.add(new ConcurrentHashMap<>());
        }
    }

    KeyCapacity capacity() {
        return capacity;
    }

    private ConcurrentHashMap<SessionKey, Entry> mapOf(SessionKey key) {
        return partitions.get(key.partition());
    }

    private void forEachEntry(BiConsumer<SessionKey, Entry> action) {
        partitions.forEach(entries -> entries.forEach(action));
    }

    /** The cached endpoint, counted as used now; null when unknown or idle for too long. */
    @Nullable
    String use(SessionKey key, long nowNanos) {
        Entry entry = used(key, nowNanos);
        return entry == null ? null : entry.endpoint;
    }

    /** Also returns null if the session is marked for revalidation, since its owner may have another endpoint. */
    @Nullable
    String useIfValidated(SessionKey key, long nowNanos) {
        Entry entry = used(key, nowNanos);
        return entry == null || entry.doubted || entry.guessed && !isolated ? null : entry.endpoint;
    }

    /** Does not count as a use. */
    SessionCopies.@Nullable Copy peek(SessionKey key, long nowNanos) {
        Entry entry = mapOf(key).get(key);
        return entry == null || !entry.isShared(nowNanos)
                ? null
                : new SessionCopies.Copy(entry.endpoint, TimeUnit.NANOSECONDS.toMillis(nowNanos - entry.usedNanos));
    }

    private @Nullable Entry used(SessionKey key, long nowNanos) {
        Entry entry = mapOf(key).get(key);
        if (entry == null) {
            return null;
        }
        if (entry.isIdle(nowNanos)) {
            remove(key, entry);
            return null;
        }
        entry.usedNanos = nowNanos;
        onUse.run();
        return entry;
    }

    /** Makes the next report of used sessions name this one, so that its owner adopts or corrects it. */
    void reportSoon(SessionKey key) {
        Entry entry = mapOf(key).get(key);
        if (entry != null) {
            entry.reportedNanos = entry.usedNanos - 1;
            onUse.run();
        }
    }

    /** Marks the sessions of a recovered endpoint for revalidation with their owners. */
    void markForRevalidation(String upstream, String endpoint) {
        forEachEntry((key, entry) -> {
            if (entry.endpoint.equals(endpoint) && key.upstream().equals(upstream)) {
                entry.doubted = true;
            }
        });
    }

    /** An isolated node misses moves, so it revalidates all sessions when it returns. One call at a time; true for a return. */
    boolean setIsolated(boolean now) {
        boolean returns = isolated && !now;
        if (returns) {
            forEachEntry((_, entry) -> entry.doubted = true);
        }
        isolated = now;
        return returns;
    }

    List<SessionKey> guesses() {
        return partitions.stream()
                .flatMap(entries -> entries.entrySet().stream())
                .filter(entry -> entry.getValue().guessed)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The endpoint from {@link #guess}, or null. */
    @Nullable
    String guessed(SessionKey key, long nowNanos) {
        Entry entry = used(key, nowNanos);
        return entry != null && entry.guessed ? entry.endpoint : null;
    }

    /** Keeps a choice that no other node has confirmed. It is never passed on as a copy, or it could replace the real assignment. */
    void guess(SessionKey key, String endpoint, long idleNanos, long nowNanos) {
        store(key, new Entry(endpoint, true, idleNanos, nowNanos), capacity.hasRoom(), (_, guess) -> guess);
    }

    /** Keeps what an owner has replied. That may be a proposal for which it had no room. */
    void put(SessionKey key, String endpoint, long idleNanos, long nowNanos) {
        store(key, new Entry(endpoint, false, idleNanos, nowNanos), capacity.hasRoom(), (_, reply) -> reply);
    }

    /** Keeps the copy of an assignment that an owner has. */
    void keep(SessionKey key, String endpoint, long idleNanos, long nowNanos) {
        store(key, new Entry(endpoint, false, idleNanos, nowNanos), capacity.hasReserve(), (_, copy) -> copy);
    }

    /** Keeps another node's copy, if this cache has none. The owner is asked before it is used. */
    void adopt(SessionKey key, String endpoint, long idleNanos, long usedNanos) {
        Entry copy = new Entry(endpoint, false, idleNanos, usedNanos);
        copy.doubted = true;
        store(key, copy, capacity.hasReserve(), (own, other) -> own.guessed ? other : own);
    }

    /** @param choice between an existing entry and the new one */
    private void store(SessionKey key, Entry entry, boolean mayAdd, BinaryOperator<Entry> choice) {
        mapOf(key).compute(key, (_, old) -> {
            if (old != null) {
                return choice.apply(old, entry);
            }
            if (!mayAdd) {
                return null;
            }
            capacity.add(heapBytes(key));
            return entry;
        });
        onUse.run();
    }

    private void remove(SessionKey key, Entry entry) {
        if (mapOf(key).remove(key, entry)) {
            capacity.add(-heapBytes(key));
        }
    }

    private static long heapBytes(SessionKey key) {
        return SESSION_BYTES + key.key().length();
    }

    void expire(long nowNanos) {
        forEachEntry((key, entry) -> {
            if (entry.isIdle(nowNanos)) {
                remove(key, entry);
            }
        });
    }

    /** Assignments used since the last call, by partition. */
    Map<Integer, List<Session>> usedSinceLastCall(long nowNanos) {
        Map<Integer, List<Session>> used = new HashMap<>();
        forEachEntry((key, entry) -> {
            if (entry.isShared(nowNanos) && entry.usedNanos - entry.reportedNanos > 0) {
                entry.reportedNanos = entry.usedNanos;
                used.computeIfAbsent(key.partition(), _ -> new ArrayList<>()).add(entry.session(key));
            }
        });
        return used;
    }

    /** Everything cached of one partition. */
    List<Session> ofPartition(int partition, long nowNanos) {
        return partitions.get(partition).entrySet().stream()
                .filter(entry -> entry.getValue().isShared(nowNanos))
                .map(entry -> entry.getValue().session(entry.getKey()))
                .toList();
    }

    /** The partitions that have a session here. */
    IntStream partitions() {
        return IntStream.range(0, partitions.size())
                .filter(partition -> !partitions.get(partition).isEmpty());
    }

    /** @param each receives each assignment and its idle time in milliseconds */
    void forEach(long nowNanos, ObjLongConsumer<Session> each) {
        forEachEntry((key, entry) -> {
            if (entry.isShared(nowNanos)) {
                each.accept(entry.session(key), TimeUnit.NANOSECONDS.toMillis(nowNanos - entry.usedNanos));
            }
        });
    }

    int size() {
        return partitions.stream().mapToInt(Map::size).sum();
    }

    private static final class Entry {
        private final String endpoint;
        private final boolean guessed;
        private final long idleNanos;
        private volatile long usedNanos;
        private volatile long reportedNanos;
        private volatile boolean doubted;

        Entry(String endpoint, boolean guessed, long idleNanos, long nowNanos) {
            this.endpoint = endpoint;
            this.guessed = guessed;
            this.idleNanos = idleNanos;
            this.usedNanos = nowNanos;
            this.reportedNanos = nowNanos;
        }

        boolean isIdle(long nowNanos) {
            return nowNanos - usedNanos > idleNanos;
        }

        boolean isShared(long nowNanos) {
            return !guessed && !isIdle(nowNanos);
        }

        Session session(SessionKey key) {
            return new Session(key.upstream(), key.key(), endpoint, TimeUnit.NANOSECONDS.toMillis(idleNanos));
        }
    }
}
