package io.weir.policy.cache;

import io.weir.policy.api.Caches;
import io.weir.policy.api.Caches.Purge;
import io.weir.policy.cache.disk.DiskLog;
import io.weir.policy.cache.disk.PurgeSyncMarker;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A cache's disk tier. Stored entries are also written here and read back after eviction from memory. One thread writes
 * ({@link DiskWriter}) and two read; event loops only query the index. Thread-safe.
 */
final class DiskTier {
    private static final long TIMEOUT_SECONDS = 10;
    private static final long PATIENCE_OF_A_REQUEST_MILLIS = 1_000;
    private static final int MAX_READS = 1_000;
    private static final int MAX_WAITING = 100_000;
    private static final int PART_OF_ALL = 4;
    private static final int MAX_KEY_LENGTH = 8 << 10;

    private final String name;
    private final InstantSource clock;
    private final long maxBytes;
    private final long maxPending;
    private final Predicate<CachedResponse> purged;
    private final DiskWriter writer;
    private final ThreadPoolExecutor readers;
    /** Keys with pending writes, whose disk content is out of date. */
    private final ConcurrentHashMap<Long, Integer> pending = new ConcurrentHashMap<>();

    private final AtomicLong pendingBytes = new AtomicLong();
    private final LongAdder found = new LongAdder();

    /**
     * The cluster state that decides whether disk content is valid.
     *
     * @param current whether this node has all of the members' purges
     * @param alone whether it is the only member
     */
    record PurgeSyncState(BooleanSupplier current, BooleanSupplier alone) {}

    /**
     * Queues writes, but does no I/O before {@link #start}.
     *
     * @param folder this policy's directory
     * @param purged tests whether a response has been purged
     */
    DiskTier(
            CachePolicy policy,
            CachePolicy.Disk disk,
            Path folder,
            PurgeSyncState trust,
            Predicate<CachedResponse> purged,
            InstantSource clock) {
        this.clock = clock;
        this.name = policy.name();
        this.maxBytes = disk.sizeBytes();
        this.maxPending = policy.memoryBytes() / PART_OF_ALL;
        this.purged = purged;
        this.writer = new DiskWriter(name, folder, maxBytes, trust, alive(folder, policy), clock);
        readers = new ThreadPoolExecutor(
                2, 2, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(MAX_READS), task -> thread(task, "read"));
        readers.allowCoreThreadTimeOut(true);
    }

    /** @param before completes when the previous user has released the directory */
    void start(CompletableFuture<Void> before) {
        before.thenRunAsync(writer, task -> thread(task, "write").start());
    }

    /** Includes the policy fingerprint, so that another policy's content is ignored. */
    static PurgeSyncMarker alive(Path folder, CachePolicy policy) {
        return new PurgeSyncMarker(folder, Long.toHexString(fingerprint(policy)));
    }

    private static long fingerprint(CachePolicy policy) {
        long hash = 7;
        for (char letter : policy.identity().toCharArray()) {
            hash = (hash ^ letter) * 0x100000001B3L;
        }
        return hash;
    }

    private Thread thread(Runnable task, String does) {
        Thread thread = new Thread(task, "weir-cache-" + name + "-" + does);
        thread.setDaemon(true);
        return thread;
    }

    /** Flushes pending writes and accepts no more. */
    CompletableFuture<Void> close() {
        return writer.close();
    }

    boolean isOff() {
        return writer.isOff();
    }

    /** Whether the key may be on disk. Safe on an event loop. */
    boolean mayHave(String key) {
        DiskContent known = writer.ready();
        long hash = CacheSlot.hash(key);
        return known != null && known.has(hash) && !pending.containsKey(hash);
    }

    /**
     * Passes the entry to {@code then} on {@code loop}; empty if absent or the read times out.
     *
     * @param promote receives it first, off the loop; returns false if it is no longer valid
     */
    void load(String key, Predicate<CacheValue> promote, Executor loop, Consumer<Optional<CacheValue>> then) {
        CompletableFuture<Optional<CacheValue>> loaded = new CompletableFuture<>();
        loaded.completeOnTimeout(Optional.empty(), PATIENCE_OF_A_REQUEST_MILLIS, TimeUnit.MILLISECONDS)
                .thenAcceptAsync(then, loop);
        try {
            readers.execute(() -> loaded.complete(Optional.ofNullable(read(key)).filter(promote)));
        } catch (RejectedExecutionException tooMany) {
            loaded.complete(Optional.empty());
        }
    }

    /** Reads an entry; blocks on the disk. */
    @Nullable
    CacheValue read(String key) {
        DiskContent known = writer.ready();
        if (known == null) {
            return null;
        }
        try {
            DiskContent.DiskRead response = known.read(key, clock.millis());
            if (response.corrupt()) {
                writer.damaged("a response is fetched again");
            }
            CacheValue held = response.held();
            if (held instanceof CachedResponse stored && purged.test(stored)
                    || pending.containsKey(CacheSlot.hash(key))) {
                return null;
            }
            found.add(held == null ? 0 : 1);
            return held;
        } catch (ClosedChannelException dropped) {
            return null;
        } catch (IOException | RuntimeException e) {
            writer.switchOff(e);
            return null;
        }
    }

    private void begin(long hash) {
        pending.merge(hash, 1, Integer::sum);
    }

    private void end(long hash) {
        pending.computeIfPresent(hash, (_, count) -> count == 1 ? null : count - 1);
    }

    /** Queues a write. Any older disk copy is out of date immediately. */
    void write(String key, MemoryEntry entry) {
        long bytes = entry.weight();
        boolean fits = bytes <= maxBytes / PART_OF_ALL
                && pendingBytes.get() + bytes <= maxPending
                && key.length() <= MAX_KEY_LENGTH;
        if (writer.isOff() || !fits || !entry.retain()) {
            drop(key);
            return;
        }
        pendingBytes.addAndGet(bytes);
        begin(entry.hash());
        writer.submit(new DiskWriter.Work() {
            @Override
            public void run(DiskContent to) throws IOException {
                CachedResponse stored = entry.decoded();
                if (purged.test(stored)) {
                    to.drop(key);
                } else {
                    to.write(key, stored, entry.checked, clock.millis());
                }
            }

            @Override
            public void over() {
                entry.release();
                pendingBytes.addAndGet(-bytes);
                end(entry.hash());
            }
        });
    }

    /** Queues a write of a URL's Vary index. */
    void write(String key, Variants variants) {
        change(CacheSlot.hash(key), to -> to.write(key, variants));
    }

    /** Invalidates the entry. */
    void drop(String key) {
        change(CacheSlot.hash(key), to -> to.drop(key));
    }

    /** Evicts the entry with this key hash. */
    void forget(long hash) {
        change(hash, to -> to.forget(hash));
    }

    private interface Change {
        void make(DiskContent to) throws IOException;
    }

    private void change(long hash, Change change) {
        if (writer.waiting() > MAX_WAITING) {
            writer.switchOff(new IOException("it is too slow"));
        }
        begin(hash);
        writer.submit(new DiskWriter.Work() {
            @Override
            public void run(DiskContent to) throws IOException {
                change.make(to);
            }

            @Override
            public void over() {
                end(hash);
            }
        });
    }

    /** Records a purge from before the tier was opened. */
    void note(Purge purge) {
        writer.submit(to -> to.purge(purge));
    }

    /** On return, either the purge is on disk or the disk content will never be used. */
    void purge(Purge purge) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        writer.submit(new DiskWriter.Work() {
            @Override
            public void run(DiskContent to) throws IOException {
                to.purge(purge);
                done.complete(true);
            }

            @Override
            public void over() {
                done.complete(false);
            }
        });
        try {
            done.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            writer.switchOff(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            writer.switchOff(e);
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Reads all files, and drops the damaged ones. Blocks. */
    Optional<Caches.Verified> verify() throws IOException {
        if (writer.ready() == null) {
            return Optional.empty();
        }
        List<Path> damaged = DiskLog.verify(writer.folder());
        if (!damaged.isEmpty()) {
            writer.damaged("its older responses are deleted");
            writer.submit(to -> to.dropDamaged(damaged));
        }
        return Optional.of(new Caches.Verified(writer.folder(), damaged));
    }

    /** Waits for all queued writes. For tests. */
    void flush() {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        writer.submit(new DiskWriter.Work() {
            @Override
            public void run(DiskContent to) {}

            @Override
            public void over() {
                done.complete(true);
            }
        });
        done.join();
        if (!writer.isOff() && writer.ready() == null) {
            flush();
        }
    }

    Caches.Disk stats() {
        DiskContent known = writer.ready();
        boolean off = writer.isOff();
        return new Caches.Disk(
                !off,
                off || known == null ? 0 : known.count(),
                off || known == null ? 0 : known.bytes(),
                maxBytes,
                found.sum(),
                writer.damaged());
    }
}
