package io.weir.policy.cache;

import io.weir.policy.api.StoredBody;
import io.weir.policy.cache.PurgeLog.PurgeTarget;
import io.weir.policy.cache.decide.CacheControl;
import io.weir.policy.cache.decide.CacheReuse;
import io.weir.policy.cache.decide.Storability;
import io.weir.protocol.http.value.HttpDate;
import io.weir.protocol.http.value.MediaType;
import org.jspecify.annotations.Nullable;

/**
 * A response that is or will be cached. Shared by all loops; immutable except for its purge check number.
 *
 * @see StoredHead
 */
final class CachedResponse implements CacheValue {
    private static final long NANOS = 1_000_000_000L;

    private final @Nullable MemoryEntry entry;
    private final String key;
    private final String route;
    private final PurgeTarget place;
    private final StoredHead head;
    private final StoredBody body;
    private final byte[] headBytes;
    private final long lifetime;
    private final long initialAge;
    private final long arrivedNanos;
    private final long checked;

    /**
     * A response to be stored.
     *
     * @param lifetime in seconds, like {@code initialAge}
     * @param arrivedNanos {@link System#nanoTime} of its arrival or last revalidation
     * @param checked the last purge number it was checked against
     */
    CachedResponse(
            String route,
            PurgeTarget place,
            StoredHead head,
            StoredBody body,
            long lifetime,
            long initialAge,
            long arrivedNanos,
            long checked) {
        this.entry = null;
        this.key = "";
        this.route = route;
        this.place = place;
        this.head = head;
        this.body = body;
        this.headBytes = head.bytes();
        this.lifetime = lifetime;
        this.initialAge = initialAge;
        this.arrivedNanos = arrivedNanos;
        this.checked = checked;
    }

    /** A response found in memory or, without {@code entry}, on disk. */
    CachedResponse(
            @Nullable MemoryEntry entry,
            StoredBody body,
            String key,
            String route,
            PurgeTarget place,
            StoredHead head,
            byte[] headBytes,
            long lifetime,
            long initialAge,
            long arrivedNanos,
            long checked) {
        this.entry = entry;
        this.key = key;
        this.route = route;
        this.place = place;
        this.head = head;
        this.body = body;
        this.headBytes = headBytes;
        this.lifetime = lifetime;
        this.initialAge = initialAge;
        this.arrivedNanos = arrivedNanos;
        this.checked = checked;
    }

    /** The memory entry, or null. */
    @Nullable
    MemoryEntry entry() {
        return entry;
    }

    /** The cache key; empty if not stored. */
    String key() {
        return key;
    }

    String route() {
        return route;
    }

    PurgeTarget place() {
        return place;
    }

    StoredHead head() {
        return head;
    }

    /** The whole head, ready to be sent. */
    byte[] headBytes() {
        return headBytes;
    }

    /** Must be retained while it is read. */
    StoredBody body() {
        return body;
    }

    /** A view for the one client whose request got this 304. It must not be stored. */
    CachedResponse withPersonalHeadersOf(StoredHead confirmation) {
        StoredHead own = head.withPersonalHeadersOf(confirmation);
        return own.lines().size() == head.lines().size()
                ? this
                : new CachedResponse(route, place, own, body, lifetime, initialAge, arrivedNanos, checked);
    }

    /** Whether each use needs its own request to the backend, so that waiting for another request gains nothing. */
    boolean isAlwaysRevalidated() {
        return Storability.isAlwaysRevalidated(control(), lifetime);
    }

    /** See {@link Storability#isForEveryone}. */
    boolean isForEveryone() {
        return Storability.isForEveryone(control(), head.expires(), lifetime);
    }

    /**
     * Whether it is a fresh style sheet, script, font or image from a file, which visitors and users get alike. A stale one does not
     * count, because a 304 to a user would not show that visitors may still have it.
     */
    boolean isFreshAsset() {
        return head.status() == 200
                && head.times().lastModified() != HttpDate.NONE
                && at(System.nanoTime()).isGood()
                && Storability.isAsset(MediaType.essence(head.header("content-type")));
    }

    CacheControl control() {
        return head.control();
    }

    long age(long nowNanos) {
        return initialAge + Math.max(0, nowNanos - arrivedNanos) / NANOS;
    }

    CacheReuse.Stored at(long nowNanos) {
        return new CacheReuse.Stored(head.control(), age(nowNanos), lifetime);
    }

    long lifetime() {
        return lifetime;
    }

    long initialAge() {
        return initialAge;
    }

    long arrivedNanos() {
        return arrivedNanos;
    }

    /** The last purge number it was checked against. A memory entry keeps only the low 32 bits. */
    long checked() {
        MemoryEntry known = entry;
        return known == null ? checked : known.checked & 0xFFFFFFFFL;
    }

    /** Records a check against the purge log up to this number. */
    void check(long number) {
        MemoryEntry known = entry;
        if (known != null) {
            known.checked = (int) number;
        }
    }
}
