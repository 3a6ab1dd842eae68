package io.weir.policy.cache;

import io.weir.policy.cache.disk.Alive;
import io.weir.policy.cache.disk.DiskLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the one thread does that writes to a cache's folder: it takes over what is there, then makes the changes in the order in
 * which they were submitted. Where the disk fails it is switched off, and what is there is not believed by the next start either.
 * The rest is thread-safe.
 */
final class DiskWriter implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskWriter.class);
    private static final long ALIVE_EVERY_MILLIS = 5_000;
    private static final long SETTLING_MILLIS = 50;

    private final String name;
    private final Path folder;
    private final long mostBytes;
    private final DiskTier.Trust trust;
    private final Alive alive;
    private final LinkedBlockingQueue<Work> work = new LinkedBlockingQueue<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile @Nullable DiskContent ready;
    private volatile boolean ours;
    private volatile boolean off;

    /** Something for the writer. */
    interface Work {
        void run(DiskContent to) throws IOException;

        /** Whether it is done or never will be. */
        default void over() {}
    }

    /** @param name of the cache */
    DiskWriter(String name, Path folder, long mostBytes, DiskTier.Trust trust, Alive alive) {
        this.name = name;
        this.folder = folder;
        this.mostBytes = mostBytes;
        this.trust = trust;
        this.alive = alive;
    }

    /** Returns when it is closed or switched off. */
    @Override
    public void run() {
        try (DiskLog log = DiskLog.open(folder, mostBytes)) {
            ours = true;
            DiskContent opened = DiskContent.open(log, alive, System.currentTimeMillis());
            prepare(opened);
            goOn(opened);
        } catch (IOException | RuntimeException e) {
            switchOff(e);
        } finally {
            drain();
            ended.complete(null);
        }
    }

    /**
     * What is there is believed only once the node knows all purges that the members know, and only if they then know all that
     * there were. Until then it is written to, but not read. All that was to be written meanwhile comes first.
     */
    private void prepare(DiskContent to) throws IOException {
        while (!off && !trust.current().getAsBoolean()) {
            work(to, SETTLING_MILLIS);
        }
        if (off) {
            return; // it ends before it was of use to anybody
        }
        to.settle(alive, System.currentTimeMillis(), trust.alone().getAsBoolean());
        for (int backlog = work.size(); backlog > 0 && !off; backlog--) {
            work(to, 0);
        }
        LOG.info("cache {}: {} responses on disk in {}", name, to.count(), folder);
    }

    private void goOn(DiskContent to) throws IOException {
        long said = 0;
        while (!off) {
            long now = System.currentTimeMillis();
            if (now - said >= ALIVE_EVERY_MILLIS && trust.current().getAsBoolean()) {
                alive.say(now, trust.alone().getAsBoolean());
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

    /** How much there is still to be done. */
    int waiting() {
        return work.size();
    }

    /** What has still to be written is written, and nothing after that. */
    CompletableFuture<Void> close() {
        submit(to -> off = true); // behind all that has still to be written
        return ended;
    }

    void switchOff(Exception why) {
        off = true;
        ready = null;
        LOG.error("cache {}: {} is no longer used; responses are cached in memory only", name, folder, why);
        try {
            if (ours) {
                alive.withdraw();
            }
        } catch (IOException e) {
            LOG.error("cache {}: delete {} before the node restarts, it may contain purged responses", name, folder, e);
        }
        work.add(to -> {}); // it may be waiting for something to do
    }

    boolean isOff() {
        return off;
    }

    /** What can be read; null: nothing yet, or nothing any more. */
    @Nullable
    DiskContent ready() {
        return ready;
    }
}
