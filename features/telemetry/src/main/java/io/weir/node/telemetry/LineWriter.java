package io.weir.node.telemetry;

import io.weir.node.support.EssentialThreads;
import io.weir.node.support.PeriodicWork;
import java.io.Closeable;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that drains the rings, 20 times a second while there are lines, and whenever one is half full. While the sink fails, lines are
 * dropped and counted, and it is retried every second.
 */
final class LineWriter implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(LineWriter.class);
    private static final long LOOK_NANOS = 50_000_000;
    private static final long RETRY_NANOS = 1_000_000_000;
    private static final int CHUNK_BYTES = 64 * 1024;
    private static final int RING_BYTES = 512 * 1024;

    private final List<LineRing> rings = new CopyOnWriteArrayList<>();
    private final ByteBuffer chunk = ByteBuffer.allocateDirect(CHUNK_BYTES);
    private final LineSink sink;
    private final PeriodicWork.Timer runs;
    private final Thread thread = new Thread(() -> EssentialThreads.run(this), "weir-access-log");
    private volatile boolean closing;
    private volatile boolean asleep;
    private final AtomicBoolean reopens = new AtomicBoolean();
    private volatile long lost;
    private boolean failing;
    private long retryAt;

    LineWriter(LineSink sink, PeriodicWork.Timer runs) {
        this.runs = runs;
        this.sink = sink;
        thread.setDaemon(true);
    }

    void start() {

        thread.start();
    }

    /** A ring for one more loop. */
    LineRing newRing() {
        LineRing ring = new LineRing(RING_BYTES, () -> LockSupport.unpark(thread), this::onLine);
        rings.add(ring);
        return ring;
    }

    private void onLine() {
        if (asleep) {
            asleep = false;
            LockSupport.unpark(thread);
        }
    }

    /** Lines lost since the start, in full rings and by a failing sink. */
    long dropped() {
        return lost
                + sink.dropped()
                + rings.stream().mapToLong(LineRing::dropped).sum();
    }

    /** Flushes and stops, waiting at most {@code millis}. */
    void close(long millis) {
        closing = true;
        LockSupport.unpark(thread);
        try {
            thread.join(millis);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void run() {
        while (!closing) {
            if (reopens.getAndSet(false)) {
                closeSink();
            }
            runs.countRun();
            // The flag is set one interval before the thread sleeps, so a line that did not see it is written first.
            boolean wasAsleep = asleep;
            boolean idle = !writeAll();
            if (idle && wasAsleep) {
                LockSupport.park(this);
            } else {
                asleep = idle;
                LockSupport.parkNanos(this, LOOK_NANOS);
            }
        }
        writeAll();
        closeSink();
    }

    /** The sink is opened again for the next line. Any thread. */
    void reopen() {
        reopens.set(true);
        LockSupport.unpark(thread);
    }

    private void closeSink() {
        try {
            sink.close();
        } catch (IOException e) {
            LOG.warn("access log: closing {} failed: {}", sink.name(), reason(e));
        }
    }

    private boolean writeAll() {
        boolean any = false;
        for (LineRing ring : rings) {
            boolean more;
            do {
                chunk.clear();
                ring.drainTo(chunk);
                // A chunk that is mostly full means that more may be waiting.
                more = chunk.position() > CHUNK_BYTES / 2;
                chunk.flip();
                if (chunk.hasRemaining()) {
                    write();
                    any = true;
                }
            } while (more);
        }
        return any;
    }

    private void write() {
        if (failing && System.nanoTime() - retryAt < 0) {
            lose();
            return;
        }
        try {
            sink.write(chunk);
            if (failing) {
                failing = false;
                LOG.info("access log: {} is written again; {} lines were lost so far", sink.name(), dropped());
            }
        } catch (IOException e) {
            failed(e);
        }
    }

    private void failed(IOException e) {
        if (!failing) {
            LOG.error(
                    "access log: {} cannot be written: {}. Lines are dropped (weir_access_log_dropped_total) until it can",
                    sink.name(),
                    reason(e));
        }
        failing = true;
        retryAt = System.nanoTime() + RETRY_NANOS;
        lose();
    }

    private void lose() {
        long lines = 0;
        while (chunk.hasRemaining()) {
            lines += chunk.get() == '\n' ? 1 : 0;
        }
        addLost(lines);
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only this thread writes
    private void addLost(long lines) {
        lost += lines;
    }

    static String reason(IOException e) {
        return e.getClass().getSimpleName() + ": " + e.getMessage();
    }

    /**
     * A single-producer, single-consumer byte ring from one loop to the writer (L. Lamport, "Specifying concurrent program
     * modules", 1983). Adding a line is a copy and a release store, without locks or system calls; a writer that is running
     * is woken only at half full. Lines that do not fit are dropped and counted.
     */
    static final class LineRing {
        private static final VarHandle CURSOR = MethodHandles.arrayElementVarHandle(long[].class);

        /** Indexes in {@link #cursors}, 256 bytes apart to prevent false sharing. */
        private static final int TAIL = 32;

        private static final int DROPPED = TAIL + 1;
        private static final int HEAD = 64;

        private final byte[] ring;
        private final int mask;
        private final Runnable wake;
        private final Runnable onLine;
        private final long[] cursors = new long[96];

        /** Producer-local: the writer's last seen position, and whether it has been woken. */
        private long headSeen;

        private boolean woken;

        /**
         * @param capacity in bytes, a power of two
         * @param wake wakes the writer
         * @param onLine called after each line
         */
        LineRing(int capacity, Runnable wake, Runnable onLine) {
            this.onLine = onLine;
            ring = new byte[capacity];
            mask = capacity - 1;
            this.wake = wake;
        }

        /** Adds a line, its line feed included, or counts it as dropped. Only on the loop. */
        void offer(byte[] line, int length) {
            long tail = cursors[TAIL];
            long end = tail + length;
            if (end - headSeen > ring.length / 2) {
                headSeen = (long) CURSOR.getAcquire(cursors, HEAD);
            }
            long used = end - headSeen;
            if (used > ring.length) {
                CURSOR.setOpaque(cursors, DROPPED, cursors[DROPPED] + 1);
                return;
            }
            copyIn(line, length, (int) tail & mask);
            CURSOR.setRelease(cursors, TAIL, end);
            wakeWhenHalfFull(used);
            onLine.run();
        }

        private void copyIn(byte[] line, int length, int at) {
            int first = Math.min(length, ring.length - at);
            System.arraycopy(line, 0, ring, at, first);
            System.arraycopy(line, first, ring, 0, length - first);
        }

        private void wakeWhenHalfFull(long used) {
            boolean half = used > ring.length / 2;
            if (half && !woken) {
                wake.run();
            }
            woken = half;
        }

        /** Moves as many whole lines as fit. Writer thread only. */
        void drainTo(ByteBuffer lines) {
            long head = cursors[HEAD];
            long waiting = (long) CURSOR.getAcquire(cursors, TAIL) - head;
            int length = wholeLines(head, (int) Math.min(waiting, lines.remaining()));
            int at = (int) head & mask;
            int first = Math.min(length, ring.length - at);
            lines.put(ring, at, first).put(ring, 0, length - first);
            CURSOR.setRelease(cursors, HEAD, head + length);
        }

        private int wholeLines(long head, int max) {
            int length = max;
            while (length > 0 && ring[(int) (head + length - 1) & mask] != '\n') {
                length--;
            }
            return length;
        }

        /** Lines dropped because the ring was full. Any thread. */
        long dropped() {
            return (long) CURSOR.getOpaque(cursors, DROPPED);
        }
    }

    /** A destination for log lines. Writer thread only. */
    interface LineSink extends Closeable {
        /**
         * Writes all of {@code lines}, which holds whole lines. After an exception its position marks the unwritten rest,
         * and the next call starts afresh.
         */
        void write(ByteBuffer lines) throws IOException;

        /** Lines that were written, and turned out to be lost later. Any thread. */
        default long dropped() {
            return 0;
        }

        /** The name used in log messages. */
        String name();

        @Override
        void close() throws IOException;
    }
}
