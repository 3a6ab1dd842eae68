package io.weir.policy.cache;

import io.weir.policy.api.Caches;
import java.util.concurrent.atomic.LongAdder;

/** A cache's counters on this node. */
final class CacheStats {
    final LongAdder hits = new LongAdder();
    final LongAdder stale = new LongAdder();
    final LongAdder misses = new LongAdder();
    final LongAdder revalidated = new LongAdder();
    final LongAdder coalesced = new LongAdder();
    final LongAdder passed = new LongAdder();
    final LongAdder stored = new LongAdder();
    /** Evicted while fresh. */
    final LongAdder evicted = new LongAdder();
    /** Evicted while stale. */
    final LongAdder expired = new LongAdder();

    final LongAdder replaced = new LongAdder();
    /** Dropped because of an unsafe request or a backend response. */
    final LongAdder invalidated = new LongAdder();
    /** Not stored for lack of memory. */
    final LongAdder crowded = new LongAdder();

    final LongAdder purged = new LongAdder();

    Caches.Removed removed() {
        return new Caches.Removed(evicted.sum(), expired.sum(), replaced.sum(), invalidated.sum(), purged.sum());
    }

    final LongAdder peerHits = new LongAdder();
    final LongAdder peerMisses = new LongAdder();
    final LongAdder peerFailures = new LongAdder();
    final LongAdder peerServed = new LongAdder();
}
