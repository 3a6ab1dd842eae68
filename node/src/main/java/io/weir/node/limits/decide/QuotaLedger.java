package io.weir.node.limits.decide;

import io.weir.node.limits.decide.QuotaSheet.Row;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A node's side of one partition of the quotas. Not thread-safe.
 *
 * <p>Quotas have no owner. In each round a node writes its claims to a majority ({@link #plan}), then reads all claims
 * from a majority ({@link #confirm}), and takes only what fits beside those of the others. Of two nodes that claim at the
 * same time, at least one sees the other, so the sum never exceeds the quota. If both do, the one with the higher name
 * withdraws. A claim is lowered only after the reserve has been given up.
 */
public final class QuotaLedger {
    /** Of all nodes together. A partition is replicated as one message, and these take two thirds of a frame. */
    static final int MAX_ROWS = 4_000;

    /** Keeps nodes that add keys at the same time from exceeding {@link #MAX_ROWS} by much. */
    private static final int MAX_NEW_CELLS = 100;

    /** After this many failed rounds in a row, requests no longer wait. */
    private static final int MAX_FAILURES = 2;

    private final String self;
    private final long run;
    private final Map<Long, QuotaCell> cells = new HashMap<>();
    private final Map<Long, Row> rows = new HashMap<>();
    private Map<String, QuotaSheet> others = Map.of();
    private Set<Long> running = Set.of();
    private int otherRows;
    private int newCells;
    private boolean loaded;
    private boolean unwritten;
    private boolean stopping;
    private int failures;
    private long plannedNanos;

    /** @param self names this node's sheet; no other running node has the same name */
    public QuotaLedger(String self, long run) {
        this.self = self;
        this.run = run;
    }

    /** Gets or creates a cell; null if the partition is full. */
    public @Nullable QuotaCell cell(long id, QuotaCell.Terms terms, long endMillis, long nowNanos) {
        QuotaCell cell = cells.get(id);
        if (cell == null) {
            Row row = rows.get(id);
            if (row == null && (newCells >= MAX_NEW_CELLS || otherRows + rows.size() + newCells >= MAX_ROWS)) {
                return null;
            }
            cell = new QuotaCell(terms, endMillis, nowNanos);
            if (row == null) {
                newCells++;
            } else {
                cell.restore(row.claimed());
            }
            cells.put(id, cell);
        }
        cell.use(terms, nowNanos);
        return cell;
    }

    /** Decides a request exactly once, now or in a later call. */
    public void await(QuotaCell cell, Consumer<QuotaCell.Decision> callback, long nowNanos) {
        cell.await(callback, nowNanos);
        cell.giveUp(failures >= MAX_FAILURES, nowNanos);
    }

    /** Counts further tokens for a request that was admitted. */
    public void charge(QuotaCell cell, long tokens) {
        cell.charge(tokens);
    }

    /** Whether a round should start, if none is under way. */
    public boolean isDue(long nowNanos) {
        for (QuotaCell cell : cells.values()) {
            boolean settles = stopping || nowNanos - plannedNanos >= cell.roundNanos();
            boolean mayBeReset = cell.isExhausted() && !stopping;
            if (cell.isUrgent() || settles && (mayBeReset || !cell.isSettled())) {
                return true;
            }
        }
        return unwritten || failures > 0 || !loaded;
    }

    /** Whether {@link #tick} has nothing to do until the next request. */
    public boolean isIdle(long nowNanos) {
        return cells.isEmpty() && !isDue(nowNanos);
    }

    /** Starts a round. Returns the sheet to write before the read; empty if the stored one is current. */
    public Optional<QuotaSheet> plan(long nowNanos, long nowMillis) {
        plannedNanos = nowNanos;
        if (!loaded) {
            return Optional.empty();
        }
        unwritten |= rows.entrySet()
                .removeIf(row -> row.getValue().isExpired(nowMillis) && !cells.containsKey(row.getKey()));
        cells.forEach((id, cell) -> {
            Row row = cell.plan(others(id), !stopping, nowNanos);
            unwritten |= row.claimed() == 0 ? rows.remove(id) != null : !row.equals(rows.put(id, row));
        });
        newCells = 0;
        return unwritten ? Optional.of(new QuotaSheet(run, rows)) : Optional.empty();
    }

    /**
     * Ends a round.
     *
     * @param sheets by node, read from a majority after a majority had stored the planned sheet
     * @param reachable the runs that can still return their reserves
     * @return whether anything has changed; if not, the next round should wait for a tick
     */
    public boolean confirm(Map<String, QuotaSheet> sheets, Set<Long> reachable) {
        Map<String, QuotaSheet> before = others;
        others = new HashMap<>(sheets);
        QuotaSheet own = others.remove(self);
        otherRows =
                others.values().stream().mapToInt(sheet -> sheet.rows().size()).sum();
        running = reachable;
        boolean changed = !loaded || unwritten || !others.equals(before);
        if (!loaded && own != null) {
            own.rows().forEach((id, row) -> rows.put(id, new Row(row.claimed(), row.claimed(), row.endMillis())));
            cells.forEach((id, cell) -> cell.restore(own.claimed(id)));
        }
        loaded = true;
        unwritten = false;
        failures = 0;
        cells.forEach((id, cell) -> cell.confirm(others(id)));
        return changed;
    }

    /** Ends a round whose write or read did not reach a majority. */
    public void fail() {
        failures++;
    }

    private QuotaCell.Others others(long id) {
        long claimed = 0;
        long prior = 0;
        long spent = 0;
        for (Map.Entry<String, QuotaSheet> sheet : others.entrySet()) {
            Row row = sheet.getValue().rows().get(id);
            if (row != null) {
                long gone = sheet.getValue().spent(id, running);
                claimed += row.claimed();
                prior += sheet.getKey().compareTo(self) < 0 ? row.claimed() : gone;
                spent += gone;
            }
        }
        return new QuotaCell.Others(claimed, prior, spent);
    }

    /** Ends overdue requests and drops idle cells. Call every few dozen milliseconds. */
    public void tick(long nowNanos) {
        cells.values().forEach(cell -> cell.giveUp(failures >= MAX_FAILURES, nowNanos));
        cells.values().removeIf(cell -> cell.closeIfIdle(nowNanos - QuotaCell.HOLD_NANOS));
    }

    /** Returns the reserves with the next round, and claims no more. */
    public void stop() {
        stopping = true;
    }
}
