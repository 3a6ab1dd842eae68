package io.weir.policy.cache;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.RemovalCause;
import io.weir.policy.cache.MemoryEntry.EntryBytes;
import io.weir.policy.cache.memory.SlabAllocator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A cache's memory tier. Caffeine decides eviction; the bytes are in off-heap slabs. Entries are decoded on lookup, and
 * hot ones stay decoded. Thread-safe; lookups take no lock.
 */
final class MemoryTier {
    /** Leaves part of the slabs free to allow for fragmentation. */
    private static final int LEFT_FREE = 32;

    private static final int ROUNDS = 8;
    private static final int AT_ONCE = 16;

    private final SlabAllocator slabs;

    /** By route, while an entry refers to it. */
    private final Cache<String, MemoryEntry.Memory> routes =
            Caffeine.newBuilder().weakValues().executor(Runnable::run).build();

    private final Cache<CacheSlot, CacheSlot> slots;
    private final Decoded decoded;
    private final CacheStats stats;

    MemoryTier(long max, CacheStats figures) {
        this.stats = figures;
        slabs = new SlabAllocator(max);
        decoded = new Decoded(max);
        slots = Caffeine.newBuilder()
                .maximumWeight(max - max / LEFT_FREE)
                .weigher((CacheSlot _, CacheSlot slot) -> slot.weight())
                .executor(Runnable::run)
                .removalListener(this::removed)
                .build();
    }

    private void removed(@Nullable CacheSlot key, @Nullable CacheSlot slot, RemovalCause cause) {
        if (slot == null) {
            return;
        }
        if (cause == RemovalCause.SIZE) {
            boolean stale = slot instanceof MemoryEntry entry
                    && EntryBytes.isStale(entry.slab(), entry.at(), System.nanoTime());
            (stale ? stats.expired : stats.evicted).increment();
        } else if (cause == RemovalCause.REPLACED) {
            stats.replaced.increment();
        }
        slot.removed();
    }

    /** Null if absent. */
    @Nullable
    CacheValue find(String key) {
        CacheSlot slot = slots.getIfPresent(new CacheSlot(CacheSlot.hash(key)));
        if (slot instanceof VaryEntry signpost) {
            return signpost.key().equals(key) ? signpost.variants() : null;
        }
        if (!(slot instanceof MemoryEntry entry)) {
            return null;
        }
        CachedResponse known = decoded.find(entry);
        if (known == null) {
            known = held(entry, _ -> EntryBytes.isAt(entry.slab(), entry.at(), key) ? entry.decoded() : null);
            decoded.keep(known);
        }
        return known != null && known.key().equals(key) ? known : null;
    }

    private static <T> @Nullable T held(MemoryEntry entry, Function<MemoryEntry, @Nullable T> read) {
        if (!entry.retain()) {
            return null;
        }
        try {
            return read.apply(entry);
        } finally {
            entry.release();
        }
    }

    /** Stores a copy. The entry is returned retained, since it may be evicted at once; null if memory is full. */
    @Nullable
    MemoryEntry put(String key, CachedResponse stored) {
        MemoryEntry entry = entry(key, stored);
        if (entry != null && entry.retain()) {
            slots.put(entry, entry);
        }
        return entry;
    }

    void putIfAbsent(String key, CachedResponse stored) {
        MemoryEntry entry = entry(key, stored);
        if (entry != null && slots.asMap().putIfAbsent(entry, entry) != null) {
            entry.removed();
        }
    }

    private @Nullable MemoryEntry entry(String key, CachedResponse stored) {
        MemoryEntry.Memory memory = routes.get(stored.route(), route -> new MemoryEntry.Memory(slabs, route));
        MemoryEntry entry = MemoryEntry.of(memory, key, stored);
        for (int round = 0; entry == null && round < ROUNDS && makeRoom(); round++) {
            entry = MemoryEntry.of(memory, key, stored);
        }
        return entry;
    }

    /** Evicts the coldest entries when free memory is too fragmented. */
    private boolean makeRoom() {
        List<CacheSlot> coldest = slots.policy()
                .eviction()
                .map(eviction -> List.copyOf(eviction.coldest(AT_ONCE).values()))
                .orElse(List.of());
        for (CacheSlot slot : coldest) {
            if (slots.asMap().remove(slot, slot)) {
                stats.evicted.increment();
            }
        }
        return !coldest.isEmpty();
    }

    /** Updates the Vary index of a URL. */
    Variants updateVariants(String key, Function<@Nullable Variants, Variants> change) {
        VaryEntry[] result = new VaryEntry[1];
        slots.asMap().compute(new CacheSlot(CacheSlot.hash(key)), (_, before) -> {
            VaryEntry known =
                    before instanceof VaryEntry signpost && signpost.key().equals(key) ? signpost : null;
            Variants now = change.apply(known == null ? null : known.variants());
            result[0] = known != null && known.variants().equals(now) ? known : new VaryEntry(key, now);
            return result[0];
        });
        return result[0].variants();
    }

    /** Removes exactly this response, not a replacement. */
    @SuppressWarnings("ReferenceEquality")
    void remove(CachedResponse stored) {
        MemoryEntry entry = stored.entry();
        if (entry == null && !stored.key().isEmpty()) {
            remove(stored.key());
        }
        if (entry != null && slots.policy().getIfPresentQuietly(entry) == entry) {
            slots.asMap().remove(entry, entry);
        }
    }

    /** Returns false if the key was absent. */
    boolean remove(String key) {
        return remove(CacheSlot.hash(key));
    }

    /** Removes by key hash. */
    boolean remove(long hash) {
        return slots.asMap().remove(new CacheSlot(hash)) != null;
    }

    /** Returns the number of entries removed. */
    long clear() {
        long count = slots.estimatedSize();
        slots.invalidateAll();
        return count;
    }

    /** Decodes every entry and removes the matching ones. Returns their number. */
    long removeIf(Predicate<CachedResponse> meant) {
        long count = 0;
        for (CacheSlot slot : slots.asMap().values()) {
            if (slot instanceof MemoryEntry entry) {
                CachedResponse stored = held(entry, MemoryEntry::decoded);
                if (stored != null && meant.test(stored)) {
                    remove(stored);
                    count++;
                }
            }
        }
        return count;
    }

    void forEach(Consumer<CachedResponse> action) {
        removeIf(stored -> {
            action.accept(stored);
            return false;
        });
    }

    long count() {
        slots.cleanUp();
        return slots.estimatedSize();
    }

    long bytes() {
        return slots.policy()
                .eviction()
                .map(one -> one.weightedSize().orElse(0))
                .orElse(0L);
    }

    /** The allocated off-heap bytes. */
    long taken() {
        return slabs.used();
    }

    /** Clears the tier and frees its memory, unless a body is still being sent. */
    boolean close() {
        clear();
        slots.cleanUp();
        return slabs.close();
    }

    /** Stored under the key of a URL whose responses vary. */
    private static final class VaryEntry extends CacheSlot {
        private static final int OVERHEAD = 500;

        private final String key;
        private final Variants variants;

        VaryEntry(String key, Variants variants) {
            super(hash(key));
            this.key = key;
            this.variants = variants;
        }

        String key() {
            return key;
        }

        Variants variants() {
            return variants;
        }

        @Override
        int weight() {
            return OVERHEAD + 2 * key.length();
        }
    }

    /** A direct-mapped cache of decoded entries. Racy reads are safe because of their final fields. Thread-safe. */
    private static final class Decoded {
        private static final int MIN = 16;
        private static final int MAX = 4096;
        private static final int PER_PLACE = 32 << 10;

        /** Larger entries are decoded on each lookup, because clients and backends control key and head sizes. */
        private static final int MAX_SIZE = 4 << 10;

        private final @Nullable CachedResponse[] places;

        /** @param memory the cache capacity, of which this uses a small fraction */
        Decoded(long memory) {
            long wanted = Math.max(MIN, Math.min(MAX, memory / PER_PLACE));
            places = new CachedResponse[(int) Long.highestOneBit(wanted)];
        }

        private int place(MemoryEntry entry) {
            return (int) (entry.hash() >>> 40) & places.length - 1;
        }

        /** Null unless exactly this entry is cached. */
        @SuppressWarnings("ReferenceEquality")
        @Nullable
        CachedResponse find(MemoryEntry entry) {
            CachedResponse known = places[place(entry)];
            return known != null && known.entry() == entry ? known : null;
        }

        void keep(@Nullable CachedResponse stored) {
            MemoryEntry entry = stored == null || isLarge(stored) ? null : stored.entry();
            if (entry != null) {
                places[place(entry)] = stored;
            }
        }

        private static boolean isLarge(CachedResponse stored) {
            return stored.key().length() + stored.headBytes().length > MAX_SIZE;
        }
    }
}
