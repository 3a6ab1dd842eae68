package io.weir.node.sessions;

import io.weir.node.sessions.decide.SessionTable.SessionKey;
import io.weir.protocol.cluster.SessionMessage.Session;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ObjLongConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Caches assignments, so that requests of known sessions need no remote call. Thread-safe. */
final class SessionCache {
    private final int capacity;
    private final ConcurrentHashMap<SessionKey, Entry> entries = new ConcurrentHashMap<>();

    /** Goes round the map. Starting anew each time would empty its first buckets, and then search through them. */
    private final AtomicReference<@Nullable Iterator<SessionKey>> victims = new AtomicReference<>();

    private final Runnable onUse;
    private volatile boolean isolated;

    /** @param onUse called on the request path for each session that is used or added */
    SessionCache(int capacity, Runnable onUse) {
        this.onUse = onUse;
        this.capacity = capacity;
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
        Entry entry = entries.get(key);
        return entry == null || !entry.isShared(nowNanos)
                ? null
                : new SessionCopies.Copy(entry.endpoint, TimeUnit.NANOSECONDS.toMillis(nowNanos - entry.usedNanos));
    }

    private @Nullable Entry used(SessionKey key, long nowNanos) {
        Entry entry = entries.get(key);
        if (entry == null) {
            return null;
        }
        if (entry.isIdle(nowNanos)) {
            entries.remove(key, entry);
            return null;
        }
        entry.usedNanos = nowNanos;
        onUse.run();
        return entry;
    }

    /** Marks the sessions of a recovered endpoint for revalidation with their owners. */
    void markForRevalidation(String upstream, String endpoint) {
        entries.forEach((key, entry) -> {
            if (entry.endpoint.equals(endpoint) && key.upstream().equals(upstream)) {
                entry.doubted = true;
            }
        });
    }

    /** An isolated node misses moves, so it revalidates all sessions when it returns. One call at a time; true for a return. */
    boolean setIsolated(boolean now) {
        boolean returns = isolated && !now;
        if (returns) {
            entries.values().forEach(entry -> entry.doubted = true);
        }
        isolated = now;
        return returns;
    }

    List<SessionKey> guesses() {
        return entries.entrySet().stream()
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
        put(key, new Entry(endpoint, true, idleNanos, nowNanos));
    }

    void put(SessionKey key, String endpoint, long idleNanos, long nowNanos) {
        put(key, new Entry(endpoint, false, idleNanos, nowNanos));
    }

    /** Keeps another node's copy, if there is room and this cache has none. The owner is asked before it is used. */
    void adopt(SessionKey key, String endpoint, long idleNanos, long usedNanos) {
        Entry copy = new Entry(endpoint, false, idleNanos, usedNanos);
        copy.doubted = true;
        if (entries.size() < capacity) {
            entries.merge(key, copy, (own, other) -> own.guessed ? other : own);
            onUse.run();
        }
    }

    private void put(SessionKey key, Entry entry) {
        if (entries.size() >= capacity && !entries.containsKey(key)) {
            dropAny();
        }
        entries.put(key, entry);
        onUse.run();
    }

    void expire(long nowNanos) {
        entries.values().removeIf(entry -> entry.isIdle(nowNanos));
    }

    /** Assignments used since the last call, by partition. */
    Map<Integer, List<Session>> usedSinceLastCall(long nowNanos) {
        Map<Integer, List<Session>> used = new HashMap<>();
        for (Map.Entry<SessionKey, Entry> entry : entries.entrySet()) {
            Entry value = entry.getValue();
            if (value.isShared(nowNanos) && value.usedNanos - value.reportedNanos > 0) {
                value.reportedNanos = value.usedNanos;
                used.computeIfAbsent(entry.getKey().partition(), p -> new ArrayList<>())
                        .add(value.session(entry.getKey()));
            }
        }
        return used;
    }

    /** Everything cached of one partition. */
    List<Session> ofPartition(int partition, long nowNanos) {
        List<Session> found = new ArrayList<>();
        for (Map.Entry<SessionKey, Entry> entry : entries.entrySet()) {
            if (entry.getKey().partition() == partition && entry.getValue().isShared(nowNanos)) {
                found.add(entry.getValue().session(entry.getKey()));
            }
        }
        return found;
    }

    /** The partitions that have a session here. */
    IntStream partitions() {
        return entries.keySet().stream().mapToInt(SessionKey::partition).distinct();
    }

    /** @param each receives each assignment and its idle time in milliseconds */
    void forEach(long nowNanos, ObjLongConsumer<Session> each) {
        entries.forEach((key, entry) -> {
            if (entry.isShared(nowNanos)) {
                each.accept(entry.session(key), TimeUnit.NANOSECONDS.toMillis(nowNanos - entry.usedNanos));
            }
        });
    }

    int size() {
        return entries.size();
    }

    /** The owner is authoritative, so evicting any entry costs only one query. */
    private void dropAny() {
        Iterator<SessionKey> borrowed = victims.getAndSet(null);
        Iterator<SessionKey> victim = borrowed != null && borrowed.hasNext()
                ? borrowed
                : entries.keySet().iterator();
        if (victim.hasNext()) {
            entries.remove(victim.next());
        }
        victims.set(victim);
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
