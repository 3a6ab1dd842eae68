package io.weir.node.files;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.weir.config.model.ContentCoding;
import io.weir.node.internals.netty.NettyInternals.DirectMemory;
import io.weir.policy.api.StoredBody;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Recent results of all routes with files, so that most requests need neither the disk nor another thread. Thread-safe. */
final class FileCache {
    /** How long a result is used without a look at the disk. */
    static final long VALID_NANOS = 1_000_000_000;

    private static final long MAX_BYTES = 16 * 1024 * 1024;
    private static final int ENTRY_BYTES = 1024;

    /** Includes evicted contents that slow clients still read. */
    private static final AtomicLong BYTES = new AtomicLong();

    private static final Cache<Key, Entry> ENTRIES = Caffeine.newBuilder()
            .maximumWeight(MAX_BYTES)
            .<Key, Entry>weigher((key, entry) -> ENTRY_BYTES
                    + key.path.length()
                    + (entry.found instanceof Found.InMemory file ? file.content().length : 0))
            .removalListener((_, entry, _) -> {
                if (entry != null && entry.found instanceof Found.InMemory file) {
                    file.content().release();
                }
            })
            .build();

    private FileCache() {}

    /** @param codings that the client accepts, the best one first */
    record Key(Site site, String path, Slash slash, List<ContentCoding> codings) {}

    /** How the client's path ends, which a rewrite can hide. Relative links in an index depend on it. */
    enum Slash {
        PRESENT,
        /** It is missing, and the route matches the path with a slash too. */
        MISSING,
        /** The rewritten path decides. */
        AS_REWRITTEN
    }

    record Entry(Found found, long checkedNanos, AtomicBoolean rechecking) {
        /** One request looks at the disk again, while the others go on with this result for a moment. */
        boolean isUsable(long nowNanos) {
            long age = nowNanos - checkedNanos;
            return age < VALID_NANOS || rechecking.getAndSet(true) && age < 2 * VALID_NANOS;
        }
    }

    static @Nullable Entry get(Key key) {
        return ENTRIES.getIfPresent(key);
    }

    /** The caller keeps its own reference to a content. */
    static void put(Key key, Found found, long checkedNanos) {
        if (found instanceof Found.NoFile
                || found instanceof Found.InMemory file && file.content().retain()) {
            ENTRIES.put(key, new Entry(found, checkedNanos, new AtomicBoolean()));
        } else {
            ENTRIES.invalidate(key);
        }
    }

    static boolean hasRoom() {
        return BYTES.get() < 2 * MAX_BYTES;
    }

    /** Bytes that count as used until the last reference is released. Its creator has the first. */
    static final class Content implements StoredBody {
        private final DirectMemory memory;
        private final int length;
        private final AtomicInteger references = new AtomicInteger(1);

        Content(byte[] bytes) {
            length = bytes.length;
            // Outside of the heap, the transport sends it without a copy.
            memory = new DirectMemory(Math.max(1, length));
            memory.buffer().put(0, bytes);
            BYTES.addAndGet(length);
        }

        @Override
        public long length() {
            return length;
        }

        @Override
        public ByteBuffer from(long position, int max) {
            return memory.buffer().slice((int) position, (int) Math.min(max, length - position));
        }

        @Override
        public boolean retain() {
            return references.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
        }

        @Override
        public void release() {
            if (references.decrementAndGet() == 0) {
                memory.free();
                BYTES.addAndGet(-length);
            }
        }
    }
}
