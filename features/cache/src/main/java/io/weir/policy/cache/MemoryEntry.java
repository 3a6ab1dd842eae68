package io.weir.policy.cache;

import io.weir.policy.api.StoredBody;
import io.weir.policy.cache.PurgeLog.PurgeTarget;
import io.weir.policy.cache.memory.ChunkedSlabBody;
import io.weir.policy.cache.memory.RefCounts;
import io.weir.policy.cache.memory.SlabAllocator;
import io.weir.protocol.http.ParsedResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * A response in the memory tier: 40 bytes on the heap and an off-heap {@link EntryBytes} record. Kept minimal, because
 * there may be millions. Reference-counted by the store and by readers.
 */
class MemoryEntry extends CacheSlot implements StoredBody {
    private static final AtomicIntegerFieldUpdater<MemoryEntry> HOLDERS =
            AtomicIntegerFieldUpdater.newUpdater(MemoryEntry.class, "holders");
    /** This object, the table's node and slot, Caffeine's node and sketch (docs/dev/cache.md). */
    private static final int OVERHEAD = 136;

    private final Memory memory;
    private final long address;

    @SuppressWarnings("UnusedVariable") // accessed through HOLDERS
    private volatile int holders = 1;

    /** The low 32 bits of the last purge number it was checked against. */
    volatile int checked;

    /** @param address of its record, which the entry frees */
    MemoryEntry(long hash, Memory memory, long address, long checked) {
        super(hash);
        this.memory = memory;
        this.address = address;
        this.checked = (int) checked;
    }

    /** An entry whose body is stored separately. */
    static final class Large extends MemoryEntry {
        private final ChunkedSlabBody pieces;

        /** @param pieces already retained for this entry */
        Large(long hash, Memory memory, long address, long checked, ChunkedSlabBody pieces) {
            super(hash, memory, address, checked);
            this.pieces = pieces;
        }

        @Override
        StoredBody body() {
            return pieces;
        }

        @Override
        int weight() {
            return (int) Math.min(Integer.MAX_VALUE, super.weight() + pieces.taken());
        }

        @Override
        void cleared() {
            pieces.release();
        }
    }

    ByteBuffer slab() {
        return memory.slabs().slab(address);
    }

    int at() {
        return SlabAllocator.at(address);
    }

    /** Decodes the record. The entry must be retained. */
    CachedResponse decoded() {
        return EntryBytes.read(this);
    }

    StoredBody body() {
        return this;
    }

    /** The entry must be retained. */
    @Override
    int weight() {
        return OVERHEAD + memory.slabs().blockSize(address);
    }

    @Override
    void removed() {
        release();
    }

    @Override
    public long length() {
        return EntryBytes.bodyLength(slab(), at());
    }

    @Override
    public ByteBuffer from(long position, int max) {
        int start = EntryBytes.bodyStart(slab(), at()) + (int) position;
        return slab().slice(start, (int) Math.min(max, length() - position));
    }

    @Override
    public boolean retain() {
        return RefCounts.retain(HOLDERS, this);
    }

    @Override
    public void release() {
        if (RefCounts.release(HOLDERS, this)) {
            memory.slabs().release(address);
            cleared();
        }
    }

    void cleared() {}

    /** What the entries of one route share. */
    record Memory(SlabAllocator slabs, String route) {}

    /** Null if memory is full or the response cannot be encoded. */
    static @Nullable MemoryEntry of(Memory memory, String key, CachedResponse stored) {
        EntryBytes record = EntryBytes.of(key, stored);
        if (record == null) {
            return null;
        }
        StoredBody body = stored.body();
        boolean large = record.length() + body.length() > memory.slabs().largestBlock() / 4;
        ChunkedSlabBody pieces = large ? pieces(memory.slabs(), body) : null;
        if (large && pieces == null) {
            return null;
        }
        int bytes = record.length() + (large ? 0 : (int) body.length());
        long address = memory.slabs().allocate(bytes);
        if (address == SlabAllocator.NONE) {
            if (pieces != null) {
                pieces.release();
            }
            return null;
        }
        ByteBuffer slab = memory.slabs().slab(address);
        record.write(slab, SlabAllocator.at(address), large ? 0 : (int) body.length());
        if (pieces != null) {
            return new Large(hash(key), memory, address, stored.checked(), pieces);
        }
        ChunkedSlabBody.copy(body, 0, (int) body.length(), slab, SlabAllocator.at(address) + record.length());
        return new MemoryEntry(hash(key), memory, address, stored.checked());
    }

    /** Shares a body that is already in the slabs, as after a 304. */
    private static @Nullable ChunkedSlabBody pieces(SlabAllocator slabs, StoredBody body) {
        if (body instanceof ChunkedSlabBody known && known.isOf(slabs)) {
            return known.retain() ? known : null;
        }
        return ChunkedSlabBody.of(slabs, body);
    }

    /**
     * The binary layout of an entry: 30 bytes of numbers, then key, tags, head and, unless stored separately, the body.
     * Caching metadata is parsed from the head again on lookup.
     */
    static final class EntryBytes {
        private static final int MAX_TEXT = 0xFFFF;
        /** The creation time in {@link System#nanoTime}: arrival minus initial age. */
        private static final int BORN = 0;

        private static final int HEAD = 8;
        private static final int BODY = 12;
        private static final int LIFETIME = 16;
        private static final int NOW_SECONDS = 20;
        private static final int KEY = 24;
        private static final int TAGS = 26;
        private static final int FIXED = 28;
        private static final long NANOS = 1_000_000_000L;

        private final CachedResponse stored;

        private final byte[] key;
        private final byte[] tags;

        private EntryBytes(CachedResponse stored, byte[] key, byte[] tags) {
            this.stored = stored;

            this.key = key;
            this.tags = tags;
        }

        /** Null if a string is too long or the entry would not survive a round trip. */
        static @Nullable EntryBytes of(String key, CachedResponse stored) {
            byte[] keyBytes = key.getBytes(StandardCharsets.ISO_8859_1);
            byte[] tags = String.join(" ", stored.place().tags()).getBytes(StandardCharsets.ISO_8859_1);

            boolean fits = keyBytes.length <= MAX_TEXT && tags.length <= MAX_TEXT;
            return fits && isReadable(stored) ? new EntryBytes(stored, keyBytes, tags) : null;
        }

        /** Directives can remove the very headers that control caching. */
        private static boolean isReadable(CachedResponse stored) {
            StoredHead head = stored.head();
            if (head.control().noCacheFields().isEmpty()
                    && head.control().privateFields().isEmpty()) {
                return true;
            }
            StoredHead again = head(stored.headBytes(), head.nowSeconds());
            return again.control().equals(head.control())
                    && again.date() == head.date()
                    && again.times().expires() == head.times().expires()
                    && again.times().lastModified() == head.times().lastModified()
                    && again.etag().equals(head.etag())
                    && again.targeted() == head.targeted();
        }

        /** Without the body. */
        int length() {
            return FIXED + key.length + tags.length + stored.headBytes().length;
        }

        /** @param bodyLength of the inline body; 0 if it is stored separately */
        void write(ByteBuffer to, int at, int bodyLength) {
            byte[] head = stored.headBytes();
            to.putLong(at + BORN, stored.arrivedNanos() - Math.min(Integer.MAX_VALUE, stored.initialAge()) * NANOS);
            to.putInt(at + HEAD, head.length);
            to.putInt(at + BODY, bodyLength);
            to.putInt(at + LIFETIME, (int) Math.min(Integer.MAX_VALUE, stored.lifetime()));
            to.putInt(at + NOW_SECONDS, (int) stored.head().nowSeconds());

            to.putShort(at + KEY, (short) key.length);
            to.putShort(at + TAGS, (short) tags.length);
            to.put(at + FIXED, key);
            to.put(at + FIXED + key.length, tags);
            to.put(at + FIXED + key.length + tags.length, head);
        }

        static CachedResponse read(MemoryEntry entry) {
            ByteBuffer from = entry.slab();
            int at = entry.at();
            int keyLength = from.getShort(at + KEY) & MAX_TEXT;
            int tagsLength = from.getShort(at + TAGS) & MAX_TEXT;
            String key = text(from, at + FIXED, keyLength);
            String tags = text(from, at + FIXED + keyLength, tagsLength);
            byte[] head = new byte[from.getInt(at + HEAD)];
            from.get(at + FIXED + keyLength + tagsLength, head);
            return new CachedResponse(
                    entry,
                    entry.body(),
                    key,
                    entry.memory.route(),
                    PurgeTarget.of(key, tags.isEmpty() ? List.of() : List.of(tags.split(" ", -1))),
                    head(head, from.getInt(at + NOW_SECONDS) & 0xFFFFFFFFL),
                    head,
                    from.getInt(at + LIFETIME),
                    0,
                    from.getLong(at + BORN),
                    0);
        }

        static StoredHead head(byte[] bytes, long nowSeconds) {
            ParsedResponse parsed = new ParsedResponse();
            if (parsed.parse(bytes, bytes.length) <= 0) {
                throw new IllegalStateException("the stored response head is invalid: " + parsed.fault());
            }
            return StoredHead.of(parsed, nowSeconds);
        }

        private static String text(ByteBuffer from, int at, int length) {
            byte[] bytes = new byte[length];
            from.get(at, bytes);
            return new String(bytes, StandardCharsets.ISO_8859_1);
        }

        static boolean isAt(ByteBuffer from, int at, String key) {
            if ((from.getShort(at + KEY) & MAX_TEXT) != key.length()) {
                return false;
            }
            for (int i = 0; i < key.length(); i++) {
                if ((from.get(at + FIXED + i) & 0xFF) != key.charAt(i)) {
                    return false;
                }
            }
            return true;
        }

        /** 0 if the body is stored separately. */
        static int bodyLength(ByteBuffer from, int at) {
            return from.getInt(at + BODY);
        }

        static int bodyStart(ByteBuffer from, int at) {
            return at
                    + FIXED
                    + (from.getShort(at + KEY) & MAX_TEXT)
                    + (from.getShort(at + TAGS) & MAX_TEXT)
                    + from.getInt(at + HEAD);
        }

        /** Whether it is stale at that time. */
        static boolean isStale(ByteBuffer from, int at, long nowNanos) {
            return (nowNanos - from.getLong(at + BORN)) / NANOS >= from.getInt(at + LIFETIME);
        }
    }
}
