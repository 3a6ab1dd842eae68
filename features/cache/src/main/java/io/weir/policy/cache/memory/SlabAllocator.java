package io.weir.policy.cache.memory;

import io.weir.policy.api.support.NativeBlock;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An off-heap allocator over a bounded number of slabs. Uses two-level segregated fit (M. Masmano et al., "TLSF: a new
 * dynamic memory allocator for real-time systems", 2004): allocating and freeing take constant time, adjacent free
 * blocks are merged, and the overhead is eight bytes plus rounding to 8. Empty slabs are returned to the system, except
 * one.
 *
 * <p>An address consists of the slab number and the payload offset. Allocating and freeing take a lock for some tens of
 * instructions; reading does not. Thread-safe.
 */
public final class SlabAllocator {
    /** No block. */
    public static final long NONE = -1;

    static final int MAX_SLAB = 2 << 20;
    private static final int MIN_SLAB = 16 << 10;
    private static final int SLABS_AT_LEAST = 4;
    private static final Logger LOG = LoggerFactory.getLogger(SlabAllocator.class);

    private final int slabBytes;
    private final int maxSlabs;
    private final FreeBlocks free = new FreeBlocks(this);
    private volatile @Nullable NativeBlock[] slabs = new NativeBlock[8];
    private int slabCount;
    private int wholeFree;
    private boolean full;
    private long used;

    /** @param max the total capacity in bytes; at least 64 KiB */
    public SlabAllocator(long max) {
        slabBytes = Math.clamp(max / SLABS_AT_LEAST & -1024, MIN_SLAB, MAX_SLAB);
        maxSlabs = (int) Math.min(Integer.MAX_VALUE / 2, Math.max(1, max / slabBytes));
    }

    /** The maximum payload of a block. */
    public int largestBlock() {
        return slabBytes - Block.END - Block.HEADER;
    }

    /** The block size for this payload, including overhead. */
    public static int blockSize(int bytes) {
        return Math.max(Block.MIN, bytes + Block.HEADER + 7 & -8);
    }

    /** The size of the block, which must still be allocated. */
    public int blockSize(long address) {
        return Block.size(slab(address), at(address) - Block.HEADER);
    }

    /** Allocates a block; {@link #NONE} if memory is full. */
    public synchronized long allocate(int bytes) {
        int size = blockSize(bytes);
        if (bytes > largestBlock()) {
            return NONE;
        }
        long block = free.find(size);
        if (block == NONE) {
            block = newSlab();
        }
        if (block == NONE) {
            return NONE;
        }
        int whole = free.remove(block);
        wholeFree -= whole == slabBytes - Block.END ? 1 : 0;
        int rest = whole - size;
        if (rest >= Block.MIN) {
            free.add(block + size, rest, size);
            Block.setPrevious(slab(block), at(block) + whole, rest);
        } else {
            size = whole;
        }
        Block.use(slab(block), at(block), size);
        used += size;
        return block + Block.HEADER;
    }

    /** Frees a block, which must not be read afterwards. */
    public synchronized void release(long address) {
        long block = address - Block.HEADER;
        ByteBuffer slab = slab(block);
        int size = Block.size(slab, at(block));
        if (Block.isFree(slab, at(block))) {
            throw new IllegalStateException("freed twice");
        }
        used -= size;
        int previous = Block.previous(slab, at(block));
        int next = at(block) + size;
        if (Block.isFree(slab, next)) {
            size += free.remove(block + size);
        }
        if (previous > 0 && Block.isFree(slab, at(block) - previous)) {
            block -= previous;
            size += free.remove(block);
        }
        Block.setPrevious(slab, at(block) + size, size);
        if (size == slabBytes - Block.END && wholeFree++ > 0) {
            drop(block);
        } else {
            free.add(block, size, Block.previous(slab, at(block)));
        }
    }

    private long newSlab() {
        if (slabCount == maxSlabs) {
            return NONE;
        }
        NativeBlock memory;
        try {
            memory = new NativeBlock(slabBytes);
        } catch (OutOfMemoryError e) {
            if (!full) {
                full = true;
                LOG.warn("The cache has less memory than its policy allows, because the system has no more", e);
            }
            return NONE;
        }
        int number = 0;
        @Nullable NativeBlock[] known = slabs;
        while (number < known.length && known[number] != null) {
            number++;
        }
        known = Arrays.copyOf(known, number < known.length ? known.length : 2 * known.length);
        known[number] = memory;
        slabs = known;
        slabCount++;
        wholeFree++;
        Block.use(memory.buffer(), slabBytes - Block.END, 0);
        Block.setPrevious(memory.buffer(), slabBytes - Block.END, slabBytes - Block.END);
        long block = (long) number << 32;
        free.add(block, slabBytes - Block.END, 0);
        return block;
    }

    private void drop(long block) {
        wholeFree--;
        slabCount--;
        @Nullable NativeBlock[] known = slabs.clone();
        NativeBlock memory = known[(int) (block >>> 32)];
        known[(int) (block >>> 32)] = null;
        slabs = known;
        if (memory != null) {
            memory.close();
        }
    }

    /** The block's slab. Its holders read and write at {@link #at}. */
    public ByteBuffer slab(long address) {
        NativeBlock slab = slabs[(int) (address >>> 32)];
        if (slab == null) {
            throw new IllegalStateException("the block's slab was already freed");
        }
        return slab.buffer();
    }

    /** The block's offset in its slab. */
    public static int at(long address) {
        return (int) address;
    }

    /** The total size of allocated blocks. */
    public synchronized long used() {
        return used;
    }

    /** Bytes of all slabs. */
    public synchronized long held() {
        return (long) slabCount * slabBytes;
    }

    /** Frees all slabs. Returns false if blocks are still allocated. */
    public synchronized boolean close() {
        if (used > 0) {
            return false;
        }
        for (NativeBlock slab : slabs) {
            if (slab != null) {
                slab.close();
            }
        }
        slabs = new NativeBlock[8];
        free.clear();
        slabCount = maxSlabs;
        return true;
    }

    /**
     * The layout of a block header: its size with a free bit, and the previous block's size. A free block stores two
     * free-list links in its payload.
     */
    static final class Block {
        static final int HEADER = 8;
        static final int MIN = 32;
        /** A sentinel at the end of each slab, so that the last block has a neighbour that is never free. */
        static final int END = 16;

        private static final int PREVIOUS = 4;
        private static final int NEXT_FREE = 8;
        private static final int LAST_FREE = 16;
        private static final int FREE = 1;

        private Block() {}

        static int size(ByteBuffer slab, int at) {
            return slab.getInt(at) & ~FREE;
        }

        static boolean isFree(ByteBuffer slab, int at) {
            return (slab.getInt(at) & FREE) != 0;
        }

        static int previous(ByteBuffer slab, int at) {
            return slab.getInt(at + PREVIOUS);
        }

        static void setPrevious(ByteBuffer slab, int at, int size) {
            slab.putInt(at + PREVIOUS, size);
        }

        static void use(ByteBuffer slab, int at, int size) {
            slab.putInt(at, size);
        }

        static void free(ByteBuffer slab, int at, int size, int previous) {
            slab.putInt(at, size | FREE);
            slab.putInt(at + PREVIOUS, previous);
        }

        static long nextFree(ByteBuffer slab, int at) {
            return slab.getLong(at + NEXT_FREE);
        }

        static void setNextFree(ByteBuffer slab, int at, long block) {
            slab.putLong(at + NEXT_FREE, block);
        }

        static long lastFree(ByteBuffer slab, int at) {
            return slab.getLong(at + LAST_FREE);
        }

        static void setLastFree(ByteBuffer slab, int at, long block) {
            slab.putLong(at + LAST_FREE, block);
        }
    }
}
