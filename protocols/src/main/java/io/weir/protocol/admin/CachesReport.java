package io.weir.protocol.admin;

import java.util.List;

/**
 * {@code GET /v1/cache}: the caches of the queried node.
 *
 * @param trusted whether it has all purges; otherwise it serves nothing from cache
 */
public record CachesReport(boolean trusted, List<Cache> caches) {
    /**
     * One policy's cache. Counters start at node startup or the last policy change.
     *
     * @param entries stored responses, plus one per URL with variants
     * @param bytes in use, out of {@code mostBytes}
     * @param hits served fresh
     * @param stale served stale
     * @param misses forwarded to the backend
     * @param revalidated confirmed by the backend
     * @param coalesced requests that waited for another
     * @param passed bypassed the cache
     * @param noRoom cacheable responses not stored for lack of memory
     * @param peerHits local misses served by a peer
     * @param peerMisses local misses that peers also missed
     * @param peerFailures unreachable peers or unusable replies
     * @param peerServed responses served to peers
     */
    public record Cache(
            String policy,
            long entries,
            long bytes,
            long mostBytes,
            long hits,
            long stale,
            long misses,
            long revalidated,
            long coalesced,
            long passed,
            long stored,
            long noRoom,
            Removed removed,
            long peerHits,
            long peerMisses,
            long peerFailures,
            long peerServed,
            Disk disk) {}

    /**
     * The disk tier.
     *
     * @param on whether it is configured and has not failed
     * @param found responses read from it
     * @param spoilt corrupt records, which were not served
     */
    @Schema(name = "CacheDisk")
    public record Disk(boolean on, long entries, long bytes, long mostBytes, long found, long spoilt) {}

    /**
     * Removed entries by cause.
     *
     * @param size evicted while fresh
     * @param expired evicted while stale
     * @param invalidated by an unsafe method or a backend response
     */
    @Schema(name = "CacheRemoved")
    public record Removed(long size, long expired, long replaced, long invalidated, long purged) {}
}
