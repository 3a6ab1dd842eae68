package io.weir.node.upgrade.decide;

import io.weir.node.quotas.decide.QuotaAccount;
import io.weir.node.quotas.decide.QuotaCredit;
import io.weir.node.quotas.decide.QuotaKey;
import io.weir.node.quotas.decide.QuotaLedger;
import io.weir.node.upgrade.decide.QuotaSheet.Row;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.ToLongBiFunction;

/**
 * A node's side of one partition of the quotas, beside nodes of release 0.3.0. In each round it writes its claims to a majority
 * ({@link #plan}), then reads all claims from a majority ({@link #confirm}), and takes only what fits beside those of the others. Of two
 * nodes that claim at the same time, at least one sees the other. If both do, the one with the higher name withdraws. It claims only
 * for waiting requests, so that the move to the log finds no reserve. Not thread-safe.
 */
public final class SheetClaims {
    /** Of all nodes together. A partition is replicated as one message, and these take two thirds of a frame. */
    private static final int MAX_ROWS = 4_000;

    private static final long MAX_WAIT_NANOS = 4_000_000_000L;

    private final String self;
    private final long run;
    private final Map<Long, Row> rows = new HashMap<>();
    private final List<Waiter> waiters = new ArrayList<>();
    private Map<String, QuotaSheet> others = Map.of();
    private Set<Long> running = Set.of();
    private Map<Long, Row> stored = Map.of();
    private Map<Long, Row> planned = Map.of();
    private boolean loaded;

    /** @param callback as in {@link QuotaLedger#await} */
    public record Waiter(QuotaKey key, LongConsumer callback, Runnable otherwise, long sinceNanos) {}

    /** @param self names this node's sheet; no other running node has the same name */
    public SheetClaims(String self, long run) {
        this.self = self;
        this.run = run;
    }

    public void await(Waiter waiter) {
        waiters.add(waiter);
    }

    public void charge(QuotaKey key, long tokens) {
        long used = used(key.id()) + tokens;
        rows.put(key.id(), new Row(used, used, key.account().endMillis));
    }

    private long used(long id) {
        Row row = rows.get(id);
        return row == null ? 0 : row.used();
    }

    public boolean isDue() {
        return !waiters.isEmpty() || !rows.equals(stored);
    }

    /** Starts a round. Returns the sheet to write before the read; empty if the stored one is current. */
    public Optional<QuotaSheet> plan(long nowMillis) {
        if (!loaded) {
            return Optional.empty();
        }
        rows.values().removeIf(row -> row.isExpired(nowMillis));
        planned = new HashMap<>(rows);
        int room = MAX_ROWS
                - others.values().stream()
                        .mapToInt(sheet -> sheet.rows().size())
                        .sum();
        for (Waiter waiter : waiters) {
            long id = waiter.key.id();
            QuotaAccount account = waiter.key.account();
            long claimed = claimed(id) + account.cost;
            long prior = sum((name, sheet) -> name.compareTo(self) < 0 ? sheet.claimed(id) : sheet.spent(id, running));
            if (claimed + prior <= account.limit && (planned.containsKey(id) || planned.size() < room)) {
                planned.put(id, new Row(used(id), claimed, account.endMillis));
            }
        }
        return planned.equals(stored) ? Optional.empty() : Optional.of(new QuotaSheet(run, planned));
    }

    private long claimed(long id) {
        Row row = planned.get(id);
        return row == null ? 0 : row.claimed();
    }

    private long sum(ToLongBiFunction<String, QuotaSheet> part) {
        return others.entrySet().stream()
                .mapToLong(sheet -> part.applyAsLong(sheet.getKey(), sheet.getValue()))
                .sum();
    }

    /**
     * Ends a round. Returns whether anything has changed; if not, the next round should wait a moment.
     *
     * @param sheets by node, read from a majority after a majority had stored the planned sheet
     * @param reachable the runs that can still return their reserves
     */
    public boolean confirm(Map<String, QuotaSheet> sheets, Set<Long> reachable) {
        Map<String, QuotaSheet> before = others;
        others = new HashMap<>(sheets);
        QuotaSheet own = others.remove(self);
        running = reachable;
        if (!loaded && own != null) {
            own.rows().forEach((id, row) -> {
                long used = used(id) + row.claimed();
                rows.put(id, new Row(used, used, row.endMillis()));
            });
            planned = own.rows();
        }
        boolean changed = !loaded || !planned.equals(stored) || !others.equals(before);
        stored = planned;
        loaded = true;
        return waiters.removeIf(this::decides) || changed;
    }

    private boolean decides(Waiter waiter) {
        long id = waiter.key.id();
        QuotaAccount account = waiter.key.account();
        long next = used(id) + account.cost;
        long free = account.limit - sum((name, sheet) -> sheet.claimed(id));
        if (next <= Math.min(claimed(id), free)) {
            charge(waiter.key, account.cost);
            waiter.callback.accept(free - next);
            return true;
        }
        boolean exhausted = next > account.limit - sum((name, sheet) -> sheet.spent(id, running));
        if (exhausted) {
            waiter.callback.accept(QuotaCredit.DENIED);
        }
        return exhausted;
    }

    /** Ends the requests that have waited too long. */
    public void tick(long nowNanos) {
        waiters.removeIf(waiter -> {
            boolean late = nowNanos - waiter.sinceNanos >= MAX_WAIT_NANOS;
            QuotaAccount account = waiter.key.account();
            if (late && account.failsOpen) {
                charge(waiter.key, account.cost);
            }
            if (late) {
                waiter.callback.accept(account.failsOpen ? 0 : QuotaCredit.WAIT);
            }
            return late;
        });
    }

    /** The log has taken over. */
    public void handOver() {
        waiters.forEach(waiter -> waiter.otherwise.run());
        waiters.clear();
    }
}
