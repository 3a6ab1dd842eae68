package io.weir.policy.cache;

import io.weir.policy.cache.disk.DiskLog;
import io.weir.policy.cache.disk.PurgeSyncMarker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The writer thread of a cache directory. Recovers existing content, then applies changes in submission order. A disk
 * failure disables the tier and invalidates its content for the next start too. All other methods are thread-safe.
 */
final class DiskWriter implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskWriter.class);
    private static final long ALIVE_EVERY_MILLIS = 5_000;
    private static final long SETTLING_MILLIS = 50;

    private final String name;
    private final InstantSource clock;
    private final Path folder;
    private final long maxBytes;
    private final DiskTier.PurgeSyncState trust;
    private final PurgeSyncMarker alive;
    private final LinkedBlockingQueue<Work> work = new LinkedBlockingQueue<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final AtomicLong damaged = new AtomicLong();
    private volatile long quietUntilNanos = System.nanoTime();
    private volatile @Nullable DiskContent ready;
    private volatile boolean ours;
    private volatile boolean off;

    /** A queued operation. */
    interface Work {
        void run(DiskContent to) throws IOException;

        /** Called after it has run or was discarded. */
        default void over() {}
    }

    /** @param name of the cache */
    DiskWriter(
            String name,
            Path folder,
            long maxBytes,
            DiskTier.PurgeSyncState trust,
            PurgeSyncMarker alive,
            InstantSource clock) {
        this.clock = clock;
        this.name = name;
        this.folder = folder;
        this.maxBytes = maxBytes;
        this.trust = trust;
        this.alive = alive;
    }

    /** Returns when it is closed or switched off. */
    @Override
    public void run() {
        try (DiskLog log = DiskLog.open(folder, maxBytes)) {
            ours = true;
            DiskContent opened = DiskContent.open(log, alive, clock.millis());
            if (opened.wasDamaged()) {
                damaged("its responses are deleted");
            }
            prepare(opened);
            writeLoop(opened);
        } catch (IOException | RuntimeException e) {
            switchOff(e);
        } finally {
            drain();
            ended.complete(null);
        }
    }

    /**
     * Existing content becomes readable only when the node has the members' purges and that history is complete. Until
     * then the log is write-only. Writes queued meanwhile are applied first.
     */
    private void prepare(DiskContent to) throws IOException {
        while (!off && !trust.current().getAsBoolean()) {
            work(to, SETTLING_MILLIS);
        }
        if (off) {
            return; // closed before it became readable
        }
        to.settle(alive, clock.millis(), trust.alone().getAsBoolean());
        for (int backlog = work.size(); backlog > 0 && !off; backlog--) {
            work(to, 0);
        }
        LOG.info("cache {}: {} responses on disk in {}", name, to.count(), folder);
    }

    private void writeLoop(DiskContent to) throws IOException {
        long said = 0;
        while (!off) {
            long now = clock.millis();
            if (now - said >= ALIVE_EVERY_MILLIS && trust.current().getAsBoolean()) {
                to.noteLengths();
                alive.write(now, trust.alone().getAsBoolean());
                said = now;
            }
            ready = to;
            work(to, ALIVE_EVERY_MILLIS);
        }
    }

    private void work(DiskContent to, long patienceMillis) throws IOException {
        Work next = poll(patienceMillis);
        if (next != null) {
            try {
                next.run(to);
            } finally {
                next.over();
            }
        }
    }

    private @Nullable Work poll(long patienceMillis) {
        try {
            return work.poll(patienceMillis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            throw new IllegalStateException("unexpected interrupt", e);
        }
    }

    void submit(Work next) {
        if (off) {
            next.over();
            return;
        }
        work.add(next);
        if (off) {
            drain();
        }
    }

    private void drain() {
        off = true;
        ready = null;
        for (Work next = work.poll(); next != null; next = work.poll()) {
            next.over();
        }
    }

    /** Counts damage, and logs it at most once a minute. */
    void damaged(String consequence) {
        long count = damaged.incrementAndGet();
        long now = System.nanoTime();
        if (now - quietUntilNanos >= 0) {
            quietUntilNanos = now + TimeUnit.MINUTES.toNanos(1);
            LOG.warn("cache {}: a file in {} is damaged, and {} ({} so far)", name, folder, consequence, count);
        }
    }

    long damaged() {
        return damaged.get();
    }

    Path folder() {
        return folder;
    }

    /** The number of queued operations. */
    int waiting() {
        return work.size();
    }

    /** Flushes pending writes and accepts no more. */
    CompletableFuture<Void> close() {
        // After all pending writes.
        submit(to -> {
            off = true;
            to.noteLengths();
        });
        return ended;
    }

    void switchOff(Exception why) {
        off = true;
        ready = null;
        LOG.error("cache {}: {} is no longer used; responses are cached in memory only", name, folder, why);
        try {
            if (ours) {
                alive.invalidate();
            }
        } catch (IOException e) {
            LOG.error("cache {}: delete {} before the node restarts, it may contain purged responses", name, folder, e);
        }
        work.add(_ -> {}); // wakes the thread
    }

    boolean isOff() {
        return off;
    }

    /** The readable content; null before recovery and after shutdown. */
    @Nullable
    DiskContent ready() {
        return ready;
    }
}
