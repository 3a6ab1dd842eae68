package io.weir.policy.cache;

import io.weir.policy.api.Caches;
import io.weir.policy.api.Purge;
import io.weir.policy.cache.disk.Alive;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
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
 * What one cache has on disk: all that it stores is written there as well, and what is no longer in memory is read from there.
 * One thread writes ({@link DiskWriter}), two read; a loop only asks the index whether there is anything. Thread-safe.
 */
final class DiskTier {
    private static final long PATIENCE_SECONDS = 10;
    private static final long PATIENCE_OF_A_REQUEST_MILLIS = 1_000;
    private static final int MAX_READS = 1_000;
    private static final int MAX_WAITING = 100_000;
    private static final int PART_OF_ALL = 4;
    private static final int MAX_KEY_LENGTH = 8 << 10;

    private final String name;
    private final long mostBytes;
    private final long mostPending;
    private final Predicate<Stored> purged;
    private final DiskWriter writer;
    private final ThreadPoolExecutor readers;
    /** Keys of which something has still to be written: what is on disk is out of date. */
    private final ConcurrentHashMap<Long, Integer> pending = new ConcurrentHashMap<>();

    private final AtomicLong pendingBytes = new AtomicLong();
    private final LongAdder found = new LongAdder();
    private final LongAdder spoilt = new LongAdder();

    /**
     * What the cluster says.
     *
     * @param current whether no purge can be missing of those that the members know
     * @param alone whether this node is the only member
     */
    record Trust(BooleanSupplier current, BooleanSupplier alone) {}

    /**
     * Takes what is to be written from now on, but touches nothing before {@link #start}.
     *
     * @param folder this policy's own
     * @param purged whether an answer has been purged by now
     */
    DiskTier(CachePolicy policy, CachePolicy.Disk disk, Path folder, Trust trust, Predicate<Stored> purged) {
        this.name = policy.name();
        this.mostBytes = disk.sizeBytes();
        this.mostPending = policy.memoryBytes() / PART_OF_ALL;
        this.purged = purged;
        this.writer = new DiskWriter(name, folder, mostBytes, trust, alive(folder, policy));
        readers = new ThreadPoolExecutor(
                2, 2, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(MAX_READS), task -> thread(task, "read"));
        readers.allowCoreThreadTimeOut(true);
    }

    /** @param before when it is done nobody else of this node has the folder */
    void start(CompletableFuture<Void> before) {
        before.thenRunAsync(writer, task -> thread(task, "write").start());
    }

    /** What is stored for another policy is not found by this one. */
    static Alive alive(Path folder, CachePolicy policy) {
        return new Alive(folder, Long.toHexString(fingerprint(policy)));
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

    /** What has still to be written is written, and nothing after that. */
    CompletableFuture<Void> close() {
        return writer.close();
    }

    boolean isOff() {
        return writer.isOff();
    }

    /** Whether there may be something under the key. On a loop. */
    boolean mayHave(String key) {
        DiskContent known = writer.ready();
        long hash = Slot.hash(key);
        return known != null && known.has(hash) && !pending.containsKey(hash);
    }

    /**
     * Tells {@code then} on {@code loop} what is under the key; empty: nothing, or reading takes too long.
     *
     * @param promote is given it first, elsewhere; false: it does not hold any more
     */
    void load(String key, Predicate<Held> promote, Executor loop, Consumer<Optional<Held>> then) {
        CompletableFuture<Optional<Held>> loaded = new CompletableFuture<>();
        loaded.completeOnTimeout(Optional.empty(), PATIENCE_OF_A_REQUEST_MILLIS, TimeUnit.MILLISECONDS)
                .thenAcceptAsync(then, loop);
        try {
            readers.execute(() -> loaded.complete(Optional.ofNullable(read(key)).filter(promote)));
        } catch (RejectedExecutionException tooMany) {
            loaded.complete(Optional.empty());
        }
    }

    /** What is under the key. Reads the disk. */
    @Nullable
    Held read(String key) {
        DiskContent known = writer.ready();
        if (known == null) {
            return null;
        }
        try {
            DiskContent.Answer answer = known.read(key, System.currentTimeMillis());
            spoilt.add(answer.spoilt() ? 1 : 0);
            Held held = answer.held();
            if (held instanceof Stored stored && purged.test(stored) || pending.containsKey(Slot.hash(key))) {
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
        pending.computeIfPresent(hash, (any, count) -> count == 1 ? null : count - 1);
    }

    /** Writes what has just been stored; what there is of it is out of date from now on. */
    void write(String key, Entry entry) {
        long bytes = entry.weight();
        boolean fits = bytes <= mostBytes / PART_OF_ALL
                && pendingBytes.get() + bytes <= mostPending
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
                Stored stored = entry.decoded();
                if (purged.test(stored)) {
                    to.drop(key);
                } else {
                    to.write(key, stored, entry.checked);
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

    /** Writes by what the answers of a URL differ. */
    void write(String key, Variants variants) {
        change(Slot.hash(key), to -> to.write(key, variants));
    }

    /** What is under the key does not hold any more. */
    void drop(String key) {
        change(Slot.hash(key), to -> to.drop(key));
    }

    /** What is under the key with this hash has had to make room. */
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

    /** It was purged before this was opened. */
    void note(Purge purge) {
        writer.submit(to -> to.purge(purge));
    }

    /** When it returns, the purge is on the disk, or nothing that is there will be believed. */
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
            done.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            writer.switchOff(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            writer.switchOff(e);
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Waits until all that was said before has been written: for tests. */
    void settle() {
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
            settle();
        }
    }

    Caches.Disk figures() {
        DiskContent known = writer.ready();
        boolean off = writer.isOff();
        return new Caches.Disk(
                !off,
                off || known == null ? 0 : known.count(),
                off || known == null ? 0 : known.bytes(),
                mostBytes,
                found.sum(),
                spoilt.sum());
    }
}
