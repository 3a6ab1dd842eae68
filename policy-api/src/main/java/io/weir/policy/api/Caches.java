package io.weir.policy.api;

import io.weir.config.model.Policy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The caches of this node, as the control plane sees them. Thread-safe. */
public interface Caches {
    /** Of a node without the cache module. */
    Caches NONE = new Caches() {};

    /** The configuration with these policies is live now. */
    default void live(List<? extends Policy> policies) {}

    /** Whether one of these policies caches. */
    default boolean isUsedBy(List<? extends Policy> policies) {
        return true;
    }

    /** Serves the requests of other nodes' caches. */
    default Optional<Filter> peerServer() {
        return Optional.empty();
    }

    /** Uses the caches of other nodes from now on. */
    default void share(PeerDirectory peers) {}

    /** Before connections are drained: from now on other nodes decide which node fetches the keys that this one owns. */
    default void leave() {}

    /** Finishes pending disk writes; blocks for some seconds at most. */
    default void close() {}

    /**
     * On return, no cache holds matching entries and in-flight fetches will not store any. May be slow.
     *
     * @param id the cluster-wide purge id
     */
    default void purge(String id, Purge purge) {}

    /** Purges on this node only. */
    default void purge(Purge purge) {
        purge("", purge);
    }

    /**
     * Invalidates a URL on behalf of another node.
     *
     * @param url host, path and query, without scheme
     */
    default void changed(String url) {}

    /** Registers a listener for local invalidations. It is called at once, on any loop. */
    default void onInvalidation(Consumer<String> listener) {}

    /**
     * Serves nothing from cache while {@code current} is false, since purges may be missing.
     *
     * @param alone whether no other node could have issued a purge
     */
    default void trust(BooleanSupplier current, BooleanSupplier alone) {}

    /** Reads all files of the caches on disk, and drops the damaged ones. Blocks. */
    default List<Verified> verify() throws IOException {
        return List.of();
    }

    /** Reads the caches below the data directory of a stopped node, and changes nothing. Blocks. */
    default List<Verified> verifyStopped() throws IOException {
        return List.of();
    }

    /** The folder of one cache, and its damaged files. */
    record Verified(Path folder, List<Path> damaged) {}

    /** Statistics for each cache policy. */
    default List<Stats> stats() {
        return List.of();
    }

    /** The stored responses for a URL under any key; at most {@code max} per policy. */
    default List<Found> find(String url, int max) {
        return List.of();
    }

    /**
     * A stored response.
     *
     * @param age in seconds
     * @param ttl remaining freshness in seconds; 0 or less if stale
     * @param etag empty if none
     */
    record Found(
            String policy, String route, int status, long age, long ttl, long bytes, String etag, List<String> tags) {}

    /**
     * Statistics of one local cache; all but the first three numbers are counters.
     *
     * @param bytes used, out of {@code maxBytes}
     * @param noRoom cacheable responses dropped for lack of space
     * @param peerHits hits in other nodes' caches
     * @param peerMisses misses in them
     * @param peerFailures failed or unusable peer lookups
     * @param peerServed responses served to peers
     */
    record Stats(
            String policy,
            long entries,
            long bytes,
            long maxBytes,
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
     * Disk cache statistics; all but the first three numbers are counters.
     *
     * @param on whether it is enabled and has not failed
     * @param found responses read from disk
     * @param corrupt corrupt entries, which were not served
     */
    record Disk(boolean on, long entries, long bytes, long maxBytes, long found, long corrupt) {
        /** For a policy without a disk cache. */
        public static final Disk NONE = new Disk(false, 0, 0, 0, 0, 0);
    }

    /**
     * Removals by cause.
     *
     * @param size evicted while fresh
     * @param expired evicted when stale
     * @param replaced by another response
     * @param invalidated by an unsafe method or an upstream response
     */
    record Removed(long size, long expired, long replaced, long invalidated, long purged) {}

    /**
     * Selects entries to remove from all caches.
     *
     * @param value a URL, URL prefix or tag; empty for everything
     */
    record Purge(Kind kind, String value) {
        public enum Kind {
            URL,
            PREFIX,
            TAG,
            ALL
        }
    }
}
