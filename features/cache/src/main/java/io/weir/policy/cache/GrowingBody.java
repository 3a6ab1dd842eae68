package io.weir.policy.cache;

import io.weir.policy.api.StoredBody;
import io.weir.policy.api.StreamingResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * A partly received body with one writer and any number of independent readers. A slow reader blocks no other and
 * retains no more than a cache entry would. Thread-safe.
 */
final class GrowingBody implements StreamingResponse.Body {
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final long length;
    private final List<Reader> readers = new ArrayList<>(2);
    private ByteBuffer[] parts = new ByteBuffer[2];
    private long[] starts = new long[2];
    private int count;
    private long received;
    private boolean cut;
    private int reading;
    private Runnable whenUnread = () -> {};

    /** A reader waiting for more data. */
    private record Reader(Executor loop, Runnable then) {}

    /** @param length the total length; -1 if unknown */
    GrowingBody(long length) {
        this.length = length;
    }

    /** A complete copy; empty if the source has been freed. */
    static Optional<GrowingBody> copy(StoredBody stored) {
        if (!stored.retain()) {
            return Optional.empty();
        }
        ByteBuffer whole = ByteBuffer.allocateDirect((int) stored.length());
        while (whole.hasRemaining()) {
            whole.put(stored.from(whole.position(), whole.remaining()).duplicate());
        }
        stored.release();
        GrowingBody copy = new GrowingBody(whole.capacity());
        copy.complete(whole.flip());
        return Optional.of(copy);
    }

    @Override
    public long length() {
        return length;
    }

    /** Takes ownership of the array. */
    void add(byte[] data) {
        synchronized (this) {
            if (count == parts.length) {
                parts = Arrays.copyOf(parts, 2 * count);
                starts = Arrays.copyOf(starts, 2 * count);
            }
            parts[count] = ByteBuffer.wrap(data);
            starts[count++] = received;
            received += data.length;
        }
        wake();
    }

    /** Replaces the parts with the complete body. */
    void complete(ByteBuffer whole) {
        synchronized (this) {
            parts = new ByteBuffer[] {whole};
            starts = new long[1];
            count = 1;
            received = whole.remaining();
        }
        wake();
    }

    /** Signals that no more data follows. */
    void end() {
        synchronized (this) {
            cut = received != length;
        }
        wake();
    }

    synchronized long received() {
        return received;
    }

    /** Copies all received bytes into {@code to}. */
    synchronized void copyTo(ByteBuffer to) {
        for (int part = 0; part < count; part++) {
            to.put(parts[part].duplicate());
        }
    }

    @Override
    public synchronized ByteBuffer from(long position, int max) {
        if (position >= received) {
            return NOTHING;
        }
        int found = Arrays.binarySearch(starts, 0, count, position);
        int part = found >= 0 ? found : -found - 2;
        int offset = (int) (position - starts[part]);
        return parts[part].slice(offset, Math.min(max, parts[part].remaining() - offset));
    }

    @Override
    public synchronized boolean isAborted() {
        return cut;
    }

    @Override
    public void enter() {
        enter(1);
    }

    @Override
    public void leave() {
        leave(1);
    }

    synchronized void enter(int newReaders) {
        reading += newReaders;
    }

    void leave(int leaving) {
        Runnable callback = () -> {};
        synchronized (this) {
            reading -= leaving;
            if (reading == 0) {
                callback = whenUnread;
                whenUnread = () -> {};
            }
        }
        callback.run();
    }

    /** Runs {@code then} once, on any thread, as soon as there are no readers. */
    void whenUnread(Runnable then) {
        synchronized (this) {
            if (reading > 0) {
                whenUnread = then;
                return;
            }
        }
        then.run();
    }

    @Override
    public void await(long position, Executor loop, Runnable then) {
        synchronized (this) {
            if (position >= received && !cut && received != length) {
                readers.add(new Reader(loop, then));
                return;
            }
        }
        loop.execute(then);
    }

    private void wake() {
        List<Reader> waitingReaders;
        synchronized (this) {
            if (readers.isEmpty()) {
                return;
            }
            waitingReaders = List.copyOf(readers);
            readers.clear();
        }
        waitingReaders.forEach(reader -> reader.loop.execute(reader.then));
    }

    /** Accumulates the body of a response being stored. Confined to the exchange's loop. */
    static final class BodyAccumulator {
        /** Larger bodies are kept off-heap, so that they can be sent without copying. */
        private static final int DIRECT = 16 * 1024;

        private final CacheStore store;
        private GrowingBody body = new GrowingBody(-1);
        private long reserved;
        private boolean active;

        BodyAccumulator(CacheStore store) {
            this.store = store;
        }

        /**
         * Returns false if the body or the in-flight total is too large.
         *
         * @param declared the declared length, or -1
         */
        boolean begin(long declared) {
            active = declared <= store.policy().maxEntryBytes() && reserve(Math.max(0, declared));
            body = new GrowingBody(declared);
            return active;
        }

        private boolean reserve(long bytes) {
            boolean there = store.reserve(bytes);
            reserved += there ? bytes : 0;
            return there;
        }

        boolean isActive() {
            return active;
        }

        /** The body for concurrent readers. If its length is known, memory for all of it is reserved. */
        GrowingBody growing() {
            return body;
        }

        /** Returns false and discards the body if it or the in-flight total grows too large. */
        boolean add(byte[] data) {
            if (!active) {
                return true;
            }
            long length = body.received() + data.length;
            if (length > store.policy().maxEntryBytes() || length > reserved && !reserve(length - reserved)) {
                end();
                return false;
            }
            body.add(data);
            return true;
        }

        /** The complete body in one buffer. */
        ByteBuffer body() {
            int length = (int) body.received();
            ByteBuffer whole = length > DIRECT ? ByteBuffer.allocateDirect(length) : ByteBuffer.allocate(length);
            body.copyTo(whole);
            body.complete(whole.flip());
            return whole;
        }

        /** The memory stays reserved until the last reader has finished. */
        void end() {
            long taken = reserved;
            reserved = 0;
            active = false;
            body.end();
            if (taken > 0) {
                body.whenUnread(() -> store.release(taken));
            }
            body = new GrowingBody(-1);
        }
    }
}
