package io.weir.policy.cache;

import io.weir.policy.api.FilterContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** An answer that is on its way to the store, for which other requests wait. Thread-safe. */
final class Flight {
    /** So often those who wait look whether it is still worth it. */
    private static final Duration LOOK = Duration.ofSeconds(1);

    private static final AtomicLong NUMBERS = new AtomicLong(System.nanoTime());

    private final LongSupplier clock;
    private final long number = NUMBERS.incrementAndGet();
    private final String key;
    private final Place place;
    private final Set<Waiter> waiters = new LinkedHashSet<>(4);
    private boolean over;
    private volatile @Nullable Arriving arriving;
    private volatile boolean outdated;
    private volatile String asking = "";
    private volatile String variantKey = "";
    private volatile long fetchedUntil;
    private volatile boolean fetched;
    private volatile boolean fetchedHere;

    /** @param place what is known of it before it comes */
    Flight(String key, Place place, LongSupplier clock) {
        this.clock = clock;
        this.key = key;
        this.place = place;
    }

    /** One request, told once on its own loop. */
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

    /** Under which requests wait for it. */
    String key() {
        return key;
    }

    /** The key of the variant that it brings, where answers were not known to differ when it began; empty: none. */
    String variantKey() {
        return variantKey;
    }

    void isAlsoUnder(String newKey) {
        variantKey = newKey;
    }

    /** Its own, by which other nodes know it. */
    long number() {
        return number;
    }

    Place place() {
        return place;
    }

    /** This node asks a backend for it, or is being given it: others wait for so long. */
    void fetching(long mostNanos) {
        fetchedHere = true;
        fetchedUntil = clock.getAsLong() + mostNanos;
        fetched = true;
    }

    /** Another node has just said that it is being fetched, which is believed for a while. */
    void told() {
        if (!fetchedHere) {
            fetchedUntil = clock.getAsLong() + Peering.PATIENCE.toNanos();
            fetched = true;
        }
    }

    /**
     * Whether somebody is known to fetch it. Only then other nodes are told so: if what nodes merely hope for counted, some that
     * wait for each other in a ring would keep each other waiting.
     */
    boolean isFetched() {
        return fetched && clock.getAsLong() - fetchedUntil < 0;
    }

    /** Whether there is something to wait for; see {@link #await}. */
    boolean isUnderWay(boolean forAll) {
        boolean overdue = fetchedHere && !isFetched();
        return !overdue && !outdated && !isLanded() && (forAll || arriving == null);
    }

    /**
     * {@code then} runs on the loop of {@code exchange} when the answer has begun to come, when the flight is over, and else after a moment, to
     * look whether it {@link #isUnderWay}; never within this call.
     *
     * @param forAll it is of no use before it is complete
     */
    void await(FilterContext exchange, boolean forAll, Runnable then) {
        Waiter waiter = new Waiter(exchange.loop(), forAll, then);
        synchronized (this) {
            if (!over && (forAll || arriving == null)) {
                waiters.add(waiter);
                exchange.background().schedule(LOOK, () -> look(waiter));
                return;
            }
        }
        waiter.loop.execute(waiter);
    }

    private void look(Waiter waiter) {
        synchronized (this) {
            waiters.remove(waiter);
        }
        waiter.run();
    }

    /** What it brings must not be stored, nor begun to be given: something has changed since it began. */
    void outdate() {
        outdated = true;
    }

    boolean isOutdated() {
        return outdated;
    }

    /** Which other node is asked for it; empty: none. */
    void asks(String member) {
        asking = member;
    }

    /** Whether it waits for that very node: who waits for each other waits in vain. */
    boolean waitsFor(String member) {
        return !member.isEmpty() && asking.equals(member);
    }

    synchronized boolean isLanded() {
        return over;
    }

    /** The answer as far as it has come; null: nothing has, or not in a way that others could use before it is complete. */
    @Nullable
    Arriving arriving() {
        return arriving;
    }

    /** The answer begins to come, and others may have it while it comes. */
    void open(Arriving begun) {
        List<Waiter> told = new ArrayList<>();
        synchronized (this) {
            arriving = begun;
            waiters.removeIf(waiter -> !waiter.forAll && told.add(waiter));
        }
        told.forEach(waiter -> waiter.loop.execute(waiter));
    }

    void land() {
        synchronized (this) {
            over = true;
        }
        wake();
    }

    /** Those who wait look again. */
    void wake() {
        List<Waiter> told;
        synchronized (this) {
            told = List.copyOf(waiters);
            waiters.clear();
        }
        told.forEach(waiter -> waiter.loop.execute(waiter));
    }
}
