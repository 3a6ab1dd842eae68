package io.weir.node.bans;

import io.weir.config.parse.Units;
import io.weir.node.bans.decide.Ban;
import io.weir.node.bans.decide.BanTable;
import io.weir.node.bans.decide.BanTerms;
import io.weir.node.bans.decide.StrikeCounts;
import io.weir.node.state.decide.GcraRate;
import io.weir.node.support.OnDemandTask;
import io.weir.node.support.RecordTexts;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Adds up the strikes that all nodes send for a key, and writes its ban. The write has the key's former entry as its condition, so of the
 * two nodes that count a key only one succeeds. A ban that cannot be written is tried again with the next strike. All that clients can
 * cause is bounded: the counts, the rate of writes, and the number of entries.
 */
final class BanWriter {
    static final int MAX_BANS = 20_000;
    static final GcraRate WRITES = GcraRate.of(20, 500);

    private static final int MAX_KEYS = 100_000;
    private static final int MAX_STRIKES = 1_000_000;
    private static final int MAX_PENDING = 1_000;
    private static final int MAX_WAITING_BATCHES = 200;
    private static final int EVICTED_AT_ONCE = 200;
    private static final Duration STANDBY_DELAY = Duration.ofMillis(400);
    private static final Duration EXPIRY_INTERVAL = Duration.ofMinutes(1);
    private static final long WARNING_MILLIS = 60_000;

    private final BanStore store;
    private final BanTable table;
    private final UnaryOperator<String> storedText;
    private final InstantSource clock;
    private final OnDemandTask.Scheduler scheduler;
    private final Executor thread;
    private final OnDemandTask expiry;
    private final AtomicInteger waitingBatches = new AtomicInteger();
    private final LongAdder started = new LongAdder();
    private final LongAdder postponed = new LongAdder();
    private volatile boolean used;
    private volatile Warning warning = new Warning("", 0);

    // Confined to the thread.
    private final StrikeCounts counts = new StrikeCounts(MAX_KEYS, MAX_STRIKES);
    private final Map<String, Writes> writesByPolicy = new HashMap<>();
    private boolean evicting;

    private record Warning(String text, long until) {}

    /** Those of one policy, so that a flood on one does not delay the bans of another. */
    private static final class Writes {
        final Set<String> pending = new HashSet<>();
        private long fullAtNanos;

        boolean tryAcquire(long nowMillis) {
            long now = TimeUnit.MILLISECONDS.toNanos(nowMillis);
            // The clock may have been set back.
            fullAtNanos = Math.min(fullAtNanos, now + WRITES.intervalNanos() * WRITES.burst());
            if (!WRITES.admits(fullAtNanos, now)) {
                return false;
            }
            fullAtNanos = WRITES.after(fullAtNanos, now);
            return true;
        }

        boolean isIdle(long nowMillis) {
            return pending.isEmpty() && fullAtNanos <= TimeUnit.MILLISECONDS.toNanos(nowMillis);
        }
    }

    /** @param storedText the entry with an id, or an empty text. It changes after the table */
    BanWriter(
            BanStore store,
            BanTable table,
            UnaryOperator<String> storedText,
            OnDemandTask.Scheduler scheduler,
            InstantSource clock) {
        this.store = store;
        this.table = table;
        this.storedText = storedText;
        this.clock = clock;
        this.scheduler = scheduler;
        thread = task -> scheduler.schedule(task, Duration.ZERO);
        expiry = new OnDemandTask("ban-counts", EXPIRY_INTERVAL, scheduler, () -> {
            counts.expire(clock.millis());
            writesByPolicy.values().removeIf(writes -> writes.isIdle(clock.millis()));
            return counts.keys() > 0 || !writesByPolicy.isEmpty();
        });
    }

    /** Completes with whether the batch was counted. */
    CompletionStage<Boolean> count(StrikeSender.Batch batch) {
        if (waitingBatches.get() >= MAX_WAITING_BATCHES) {
            return CompletableFuture.completedFuture(false);
        }
        used = true;
        waitingBatches.incrementAndGet();
        return CompletableFuture.supplyAsync(
                () -> {
                    waitingBatches.decrementAndGet();
                    batch.strikes()
                            .forEach(strikes -> count(
                                    strikes,
                                    Objects.requireNonNull(
                                            batch.terms().get(strikes.key().policy())),
                                    batch.time()));
                    expiry.wake();
                    return true;
                },
                thread);
    }

    private void count(StrikeSender.Strikes strikes, BanTerms terms, long time) {
        String id = strikes.key().id();
        String before = storedText.apply(id);
        Ban last = table.get(id);
        if (!terms.counts(time, last)
                || !counts.add(id, terms, strikes.count(), strikes.routes(), time, clock.millis())) {
            return;
        }
        Writes writes = writesByPolicy.computeIfAbsent(strikes.key().policy(), _ -> new Writes());
        if (writes.pending.size() >= MAX_PENDING) {
            postpone("too many are due at once");
            return;
        }
        if (!writes.pending.add(id)) {
            return;
        }
        String reason = terms.after() == 1
                ? strikes.cause()
                : terms.after() + " responses within " + Units.duration(Duration.ofMillis(terms.withinMillis()))
                        + ", last " + strikes.cause();
        List<String> routes = counts.routes(id);
        scheduler.schedule(
                () -> write(writes, id, before, terms.next(strikes.key(), last, reason, routes, clock.millis())),
                strikes.standby() ? STANDBY_DELAY : Duration.ZERO);
    }

    private void write(Writes writes, String id, String before, Ban ban) {
        if (!writes.pending.contains(id)) {
            return; // the entry has changed
        }
        if (!writes.tryAcquire(clock.millis())) {
            writes.pending.remove(id);
            postpone("too many are due at once");
            return;
        }
        store.replace(Map.of(id, before), Map.of(id, RecordTexts.encode(ban)))
                .whenCompleteAsync(
                        (written, failure) -> {
                            writes.pending.remove(id);
                            if (failure != null) {
                                postpone("the log has not confirmed them");
                            } else if (written) {
                                started.increment();
                                store.audit(ban);
                                evictIfFull();
                            }
                        },
                        thread);
    }

    /** Without conditions, which a busy table would seldom meet. At worst, a ban that was renewed this moment ends early. */
    private void evictIfFull() {
        int excess = table.size() - MAX_BANS;
        if (evicting || excess <= 0) {
            return;
        }
        long now = clock.millis();
        List<Ban> evicted = Ban.toEvict(table.all().toList(), excess + EVICTED_AT_ONCE, now);
        if (evicted.stream().anyMatch(ban -> ban.holdsAt(now))) {
            warn("ends bans early, because there are more than " + MAX_BANS
                    + "; ban whole networks, or use an address policy");
        }
        evicting = true;
        store.replace(Map.of(), removalsOf(evicted))
                .whenCompleteAsync(
                        (_, failure) -> {
                            evicting = false;
                            if (failure == null && !evicted.isEmpty()) {
                                evictIfFull();
                            }
                        },
                        thread);
    }

    static Map<String, String> removalsOf(List<Ban> bans) {
        return bans.stream().map(ban -> ban.key().id()).distinct().collect(Collectors.toMap(id -> id, _ -> ""));
    }

    /** A key begins to count anew when it is banned, and when its ban is lifted. */
    void onChanged(Set<String> ids) {
        if (used) {
            thread.execute(() -> ids.forEach(this::forget));
        }
    }

    /** Drops the counts, and the bans that are not written yet, of the keys with strikes from such routes. */
    CompletionStage<Boolean> forgetRoutes(Predicate<List<String>> routes) {
        return CompletableFuture.supplyAsync(
                () -> {
                    counts.withRoutes(routes).forEach(this::forget);
                    return true;
                },
                thread);
    }

    private void forget(String id) {
        counts.forget(id);
        writesByPolicy.values().forEach(writes -> writes.pending.remove(id));
    }

    private void postpone(String cause) {
        postponed.increment();
        warn("postpones bans, because " + cause);
    }

    private void warn(String text) {
        warning = new Warning(text, clock.millis() + WARNING_MILLIS);
    }

    Optional<String> warning() {
        return Optional.of(warning).filter(last -> clock.millis() < last.until).map(Warning::text);
    }

    long started() {
        return started.sum();
    }

    long postponed() {
        return postponed.sum();
    }
}
