package io.weir.policy.cache;

import io.weir.policy.api.FilterContext;
import io.weir.policy.cache.CacheStores.CachePeers;
import io.weir.policy.cache.PurgeLog.PurgeTarget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A fetch in progress that other requests wait for. Thread-safe. */
final class PendingFetch {
    /** How often waiters recheck the fetch. */
    private static final Duration RECHECK_INTERVAL = Duration.ofSeconds(1);

    private static final AtomicLong NUMBERS = new AtomicLong(System.nanoTime());

    private final LongSupplier clock;
    private final long number = NUMBERS.incrementAndGet();
    private final String key;
    private final PurgeTarget place;
    private final Set<Waiter> waiters = new LinkedHashSet<>(4);
    private boolean over;
    private volatile @Nullable ArrivingResponse arriving;
    private volatile boolean outdated;
    private volatile String asking = "";
    private volatile String variantKey = "";
    private volatile long fetchedUntil;
    private volatile boolean fetched;
    private volatile boolean fetchedHere;
    private volatile int failure = -1;

    /** @param place the purge attributes known before the response */
    PendingFetch(String key, PurgeTarget place, LongSupplier clock) {
        this.clock = clock;
        this.key = key;
        this.place = place;
    }

    /** A waiting request, notified once on its own loop. */
    private static final class Waiter implements Runnable {
        private final Executor loop;
        private final boolean forAll;
        private @Nullable Runnable then;

        Waiter(Executor loop, boolean forAll, Runnable then) {
            this.loop = loop;
            this.forAll = forAll;
            this.then = then;
        }

        /** Only on the loop. */
        @Override
        public void run() {
            Runnable known = then;
            then = null;
            if (known != null) {
                known.run();
            }
        }
    }

    /** The coalescing key. */
    String key() {
        return key;
    }

    /** The variant's key, if Vary was unknown when the fetch began; otherwise empty. */
    String variantKey() {
        return variantKey;
    }

    void setVariantKey(String newKey) {
        variantKey = newKey;
    }

    /** Identifies the fetch to peers. */
    long number() {
        return number;
    }

    PurgeTarget place() {
        return place;
    }

    /** Marks this node as fetching or receiving the response; waiters wait at most this long. */
    void fetching(long maxNanos) {
        fetchedHere = true;
        fetchedUntil = clock.getAsLong() + maxNanos;
        fetched = true;
    }

    /** Records a peer's report that the fetch is in progress, which is valid for a limited time. */
    void onPeerProgress() {
        if (!fetchedHere) {
            fetchedUntil = clock.getAsLong() + CachePeers.SILENCE_TIMEOUT.toNanos();
            fetched = true;
        }
    }

    /**
     * Whether some node is confirmed to be fetching. Only then is progress reported to peers; otherwise a cycle of
     * waiting nodes could keep itself alive.
     */
    boolean isBeingFetched() {
        return fetched && clock.getAsLong() - fetchedUntil < 0;
    }

    /** Whether there is something to wait for; see {@link #await}. */
    boolean isPending(boolean forAll) {
        boolean overdue = fetchedHere && !isBeingFetched();
        return !overdue && !outdated && !isComplete() && (forAll || arriving == null);
    }

    /**
     * Runs {@code then} on the exchange's loop when the response starts, the fetch ends, or it is time to recheck
     * {@link #isPending}. Never runs it within this call.
     *
     * @param forAll waits for the complete body
     */
    void await(FilterContext exchange, boolean forAll, Runnable then) {
        Waiter waiter = new Waiter(exchange.loop(), forAll, then);
        synchronized (this) {
            if (!over && (forAll || arriving == null)) {
                waiters.add(waiter);
                exchange.background().schedule(RECHECK_INTERVAL, () -> recheck(waiter));
                return;
            }
        }
        waiter.loop.execute(waiter);
    }

    private void recheck(Waiter waiter) {
        synchronized (this) {
            waiters.remove(waiter);
        }
        waiter.run();
    }

    /** The resource changed after the fetch began, so the response must not be stored or served to new readers. */
    void outdate() {
        outdated = true;
    }

    boolean isOutdated() {
        return outdated;
    }

    /** @param status the backend's; 0 if there was no response */
    void fail(int status) {
        failure = status;
    }

    /** The status from {@link #fail}; negative if the backend has not failed. */
    int failure() {
        return failure;
    }

    /** Records the peer being queried; empty for none. */
    void awaitPeer(String member) {
        asking = member;
    }

    /** Whether it waits for this member. Detects deadlock between two nodes. */
    boolean waitsFor(String member) {
        return !member.isEmpty() && asking.equals(member);
    }

    synchronized boolean isComplete() {
        return over;
    }

    /** The arriving response; null if it has not started or cannot be shared until complete. */
    @Nullable
    ArrivingResponse arriving() {
        return arriving;
    }

    /** Makes the arriving response available to waiters. */
    void open(ArrivingResponse begun) {
        List<Waiter> waitingNow = new ArrayList<>();
        synchronized (this) {
            arriving = begun;
            waiters.removeIf(waiter -> !waiter.forAll && waitingNow.add(waiter));
        }
        waitingNow.forEach(waiter -> waiter.loop.execute(waiter));
    }

    void complete() {
        synchronized (this) {
            over = true;
        }
        wake();
    }

    /** Wakes all waiters. */
    void wake() {
        List<Waiter> waitingNow;
        synchronized (this) {
            waitingNow = List.copyOf(waiters);
            waiters.clear();
        }
        waitingNow.forEach(waiter -> waiter.loop.execute(waiter));
    }
}
