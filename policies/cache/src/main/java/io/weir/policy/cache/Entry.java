package io.weir.policy.cache;

import io.weir.policy.api.StoredBody;
import io.weir.policy.cache.memory.Holding;
import io.weir.policy.cache.memory.Pieces;
import io.weir.policy.cache.memory.Slabs;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * A response in the memory tier: 40 bytes on the heap and an off-heap {@link EntryBytes} record. Kept minimal, because
 * there may be millions. Reference-counted by the store and by readers.
 */
class Entry extends Slot implements StoredBody {
    private static final AtomicIntegerFieldUpdater<Entry> HOLDERS =
            AtomicIntegerFieldUpdater.newUpdater(Entry.class, "holders");
    /** This object, the table's node and slot, Caffeine's node and sketch (policies/cache/docs/design.md). */
    private static final int OVERHEAD = 136;

    private final Memory memory;
    private final long address;

    @SuppressWarnings("UnusedVariable") // accessed through HOLDERS
    private volatile int holders = 1;

    /** The low 32 bits of the last purge number it was checked against. */
    volatile int checked;

    /** @param address of its record, which the entry frees */
    Entry(long hash, Memory memory, long address, long checked) {
        super(hash);
        this.memory = memory;
        this.address = address;
        this.checked = (int) checked;
    }

    /** An entry whose body is stored separately. */
    static final class Large extends Entry {
        private final Pieces pieces;

        /** @param pieces already retained for this entry */
        Large(long hash, Memory memory, long address, long checked, Pieces pieces) {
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
        return Slabs.at(address);
    }

    /** Decodes the record. The entry must be retained. */
    Stored decoded() {
        return EntryBytes.read(this, memory.routes());
    }

    StoredBody body() {
        return this;
    }

    /** The entry must be retained. */
    @Override
    int weight() {
        return OVERHEAD + memory.slabs().taken(address);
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
    public ByteBuffer from(long position, int most) {
        int start = EntryBytes.bodyStart(slab(), at()) + (int) position;
        return slab().slice(start, (int) Math.min(most, length() - position));
    }

    @Override
    public boolean retain() {
        return Holding.take(HOLDERS, this);
    }

    @Override
    public void release() {
        if (Holding.leave(HOLDERS, this)) {
            memory.slabs().giveBack(address);
            cleared();
        }
    }

    void cleared() {}

    /** The storage of one cache's entries. */
    record Memory(Slabs slabs, Routes routes) {}

    /** Null if memory is full or the response cannot be encoded. */
    static @Nullable Entry of(Memory memory, String key, Stored stored) {
        EntryBytes record = EntryBytes.of(key, stored, memory.routes());
        if (record == null) {
            return null;
        }
        StoredBody body = stored.body();
        boolean large = record.length() + body.length() > memory.slabs().largestBlock() / 4;
        Pieces pieces = large ? pieces(memory.slabs(), body) : null;
        if (large && pieces == null) {
            return null;
        }
        int bytes = record.length() + (large ? 0 : (int) body.length());
        long address = memory.slabs().take(bytes);
        if (address == Slabs.NONE) {
            if (pieces != null) {
                pieces.release();
            }
            return null;
        }
        ByteBuffer slab = memory.slabs().slab(address);
        record.write(slab, Slabs.at(address), large ? 0 : (int) body.length());
        if (pieces != null) {
            return new Large(hash(key), memory, address, stored.checked(), pieces);
        }
        Pieces.copy(body, 0, (int) body.length(), slab, Slabs.at(address) + record.length());
        return new Entry(hash(key), memory, address, stored.checked());
    }

    /** Shares a body that is already in the slabs, as after a 304. */
    private static @Nullable Pieces pieces(Slabs slabs, StoredBody body) {
        if (body instanceof Pieces known && known.isOf(slabs)) {
            return known.retain() ? known : null;
        }
        return Pieces.of(slabs, body);
    }
}
