package io.weir.policy.cache.memory;

import io.weir.policy.api.StoredBody;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * A body too large for one block, stored in equal chunks and a shorter last one. Reference-counted by its creator and
 * senders. Thread-safe after construction.
 */
public final class ChunkedSlabBody implements StoredBody {
    private static final AtomicIntegerFieldUpdater<ChunkedSlabBody> HOLDERS =
            AtomicIntegerFieldUpdater.newUpdater(ChunkedSlabBody.class, "holders");
    /** The amount written to a connection at a time; several fit in a slab. */
    private static final int PIECE = 64 * 1024;

    private static final int OF_A_SLAB = 4;

    private final SlabAllocator slabs;
    private final int pieceBytes;
    private final long[] blocks;
    private final long length;

    @SuppressWarnings("UnusedVariable") // accessed through HOLDERS
    private volatile int holders = 1;

    private ChunkedSlabBody(SlabAllocator slabs, int pieceBytes, long[] blocks, long length) {
        this.slabs = slabs;
        this.pieceBytes = pieceBytes;
        this.blocks = blocks;
        this.length = length;
    }

    /** Copies {@code body}, which must be retained. Null if memory is full. */
    public static @Nullable ChunkedSlabBody of(SlabAllocator slabs, StoredBody body) {
        int piece = Math.min(PIECE, slabs.largestBlock() / OF_A_SLAB & -16);
        int count = (int) ((body.length() + piece - 1) / piece);
        long[] blocks = new long[count];
        for (int i = 0; i < count; i++) {
            int part = (int) Math.min(piece, body.length() - (long) i * piece);
            blocks[i] = slabs.allocate(part);
            if (blocks[i] == SlabAllocator.NONE) {
                giveBack(slabs, blocks, i);
                return null;
            }
            copy(body, (long) i * piece, part, slabs.slab(blocks[i]), SlabAllocator.at(blocks[i]));
        }
        return new ChunkedSlabBody(slabs, piece, blocks, body.length());
    }

    /** Copies a part of a body. */
    public static void copy(StoredBody body, long from, int length, ByteBuffer to, int at) {
        for (int done = 0; done < length; ) {
            ByteBuffer part = body.from(from + done, length - done);
            int bytes = part.remaining();
            to.put(at + done, part, part.position(), bytes);
            done += bytes;
        }
    }

    private static void giveBack(SlabAllocator slabs, long[] blocks, int count) {
        for (int i = 0; i < count; i++) {
            slabs.release(blocks[i]);
        }
    }

    /** The slab memory it occupies. */
    public long taken() {
        long last = length - (long) pieceBytes * (blocks.length - 1);
        return (long) SlabAllocator.blockSize(pieceBytes) * (blocks.length - 1) + SlabAllocator.blockSize((int) last);
    }

    @Override
    public long length() {
        return length;
    }

    @Override
    public ByteBuffer from(long position, int max) {
        int piece = (int) (position / pieceBytes);
        int offset = (int) (position % pieceBytes);
        int there = (int) Math.min(pieceBytes - offset, length - position);
        return slabs.slab(blocks[piece]).slice(SlabAllocator.at(blocks[piece]) + offset, Math.min(max, there));
    }

    @Override
    public boolean retain() {
        return RefCounts.retain(HOLDERS, this);
    }

    @Override
    public void release() {
        if (RefCounts.release(HOLDERS, this)) {
            giveBack(slabs, blocks, blocks.length);
        }
    }

    /** Whether it lives in these slabs and can be shared without copying. */
    public boolean isOf(SlabAllocator of) {
        return slabs == of;
    }
}
