package io.weir.policy.cache;

import java.util.concurrent.ThreadLocalRandom;

/**
 * A memory tier entry that serves as its own key, identified by a key hash with a per-process seed. Colliding keys
 * displace each other, so lookups compare the full key.
 */
class CacheSlot {
    private static final long SEED = ThreadLocalRandom.current().nextLong();
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private final long hash;

    CacheSlot(long hash) {
        this.hash = hash;
    }

    static long hash(String key) {
        long hash = SEED ^ key.length();
        for (int i = 0; i < key.length(); i++) {
            hash = (hash ^ key.charAt(i)) * MULTIPLIER;
            hash ^= hash >>> 29;
        }
        return hash;
    }

    final long hash() {
        return hash;
    }

    /** The size in bytes, including object overhead. */
    int weight() {
        return 0;
    }

    /** Called on removal from the store. */
    void removed() {}

    @Override
    public final boolean equals(Object other) {
        return other instanceof CacheSlot slot && slot.hash == hash;
    }

    @Override
    public final int hashCode() {
        return (int) (hash ^ hash >>> 32);
    }
}
