package io.weir.node.limits.decide;

import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The cells of one limit by key bytes, using open addressing with linear probing. Loops read without locks or
 * allocation; only the control side adds and sweeps. A loop treats an entry that is not yet visible as a miss and
 * waits.
 */
public final class LimitCellTable {
    private static final int MIN_SIZE = 64;

    private final NodeLeases nodeLeases;
    private final LimitSpec limit;
    private final long seed;
    private volatile AtomicReferenceArray<@Nullable LimitCell> cells = new AtomicReferenceArray<>(MIN_SIZE);
    private int size;

    LimitCellTable(LimitSpec limit, NodeLeases nodeLeases) {
        this.limit = limit;
        this.nodeLeases = nodeLeases;
        this.seed = BucketKey.seed(limit);
    }

    public LimitSpec limit() {
        return limit;
    }

    /** Any thread. Null if the node has no cell for this key. */
    public @Nullable LimitCell find(byte[] bytes, int start, int end) {
        long hash = BucketKey.hash(seed, bytes, start, end);
        AtomicReferenceArray<@Nullable LimitCell> now = cells;
        int mask = now.length() - 1;
        for (int i = (int) hash & mask; ; i = (i + 1) & mask) {
            LimitCell cell = now.get(i);
            if (cell == null || cell.key.hash() == hash && cell.key.hasBytes(bytes, start, end)) {
                return cell;
            }
        }
    }

    /** Takes a token on the owner's credit. Any thread. Returns the estimated tokens left, or {@link LimitCell#WAIT}. */
    public long admitOnCredit(byte[] bytes, int start, int end, long nowNanos) {
        long left = nodeLeases.credits().take(limit, seed, bytes, start, end, nowNanos);
        if (left >= 0) {
            nodeLeases.counts().onCredit.increment();
        }
        return left;
    }

    /** Control side only; takes ownership of {@code bytes}. */
    LimitCell add(byte[] bytes, long nowNanos) {
        BucketKey key = BucketKey.of(limit, seed, bytes);
        LimitCell cell = new LimitCell(key, nodeLeases.owner(key.partition()), nodeLeases, nowNanos);
        if (2 * (size + 1) > cells.length()) {
            cells = copy(cells.length() * 2, _ -> true);
        }
        put(cells, cell);
        size++;
        return cell;
    }

    /** Control side only. Closes and removes matching cells. */
    void sweep(Predicate<LimitCell> idle, Consumer<LimitCell> removed) {
        int[] closed = {0};
        forEach(cell -> closed[0] += idle.test(cell) ? 1 : 0);
        if (closed[0] == 0) {
            return;
        }
        int length = MIN_SIZE;
        while (length < 4 * (size - closed[0])) {
            length *= 2;
        }
        AtomicReferenceArray<@Nullable LimitCell> before = cells;
        cells = copy(length, cell -> !idle.test(cell));
        for (int i = 0; i < before.length(); i++) {
            LimitCell cell = before.get(i);
            if (cell != null && idle.test(cell)) {
                cell.close();
                removed.accept(cell);
            }
        }
        size -= closed[0];
    }

    boolean isEmpty() {
        return size == 0;
    }

    void forEach(Consumer<LimitCell> action) {
        AtomicReferenceArray<@Nullable LimitCell> now = cells;
        for (int i = 0; i < now.length(); i++) {
            LimitCell cell = now.get(i);
            if (cell != null) {
                action.accept(cell);
            }
        }
    }

    private AtomicReferenceArray<@Nullable LimitCell> copy(int length, Predicate<LimitCell> kept) {
        AtomicReferenceArray<@Nullable LimitCell> copy = new AtomicReferenceArray<>(length);
        forEach(cell -> {
            if (kept.test(cell)) {
                put(copy, cell);
            }
        });
        return copy;
    }

    private static void put(AtomicReferenceArray<@Nullable LimitCell> into, LimitCell cell) {
        int mask = into.length() - 1;
        int i = (int) cell.key.hash() & mask;
        while (into.get(i) != null) {
            i = (i + 1) & mask;
        }
        into.set(i, cell);
    }
}
