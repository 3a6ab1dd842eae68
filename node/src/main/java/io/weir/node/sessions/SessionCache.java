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
        return entry == null || entry.doubted ? null : entry.endpoint;
    }

    /** Does not count as a use. */
    SessionCopies.@Nullable Copy peek(SessionKey key, long nowNanos) {
        Entry entry = entries.get(key);
        return entry == null || entry.isIdle(nowNanos)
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

    void markAllForRevalidation() {
        entries.values().forEach(entry -> entry.doubted = true);
    }

    void put(SessionKey key, String endpoint, long idleNanos, long nowNanos) {
        if (entries.size() >= capacity && !entries.containsKey(key)) {
            dropAny();
        }
        entries.put(key, new Entry(endpoint, idleNanos, nowNanos));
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
            if (!value.isIdle(nowNanos) && value.usedNanos - value.reportedNanos > 0) {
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
            if (entry.getKey().partition() == partition && !entry.getValue().isIdle(nowNanos)) {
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
            if (!entry.isIdle(nowNanos)) {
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
        private final long idleNanos;
        private volatile long usedNanos;
        private volatile long reportedNanos;
        private volatile boolean doubted;

        Entry(String endpoint, long idleNanos, long nowNanos) {
            this.endpoint = endpoint;
            this.idleNanos = idleNanos;
            this.usedNanos = nowNanos;
            this.reportedNanos = nowNanos;
        }

        boolean isIdle(long nowNanos) {
            return nowNanos - usedNanos > idleNanos;
        }

        Session session(SessionKey key) {
            return new Session(key.upstream(), key.key(), endpoint, TimeUnit.NANOSECONDS.toMillis(idleNanos));
        }
    }
}
