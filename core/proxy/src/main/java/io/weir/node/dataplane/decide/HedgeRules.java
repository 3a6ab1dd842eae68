package io.weir.node.dataplane.decide;

import io.weir.config.model.Route.Action.Hedge;

/**
 * Decides when a request is hedged, from recent response times and a budget (Dean and Barroso, "The Tail at Scale", 2013). One for
 * each route, upstream and event loop; confined to that loop.
 */
public final class HedgeRules {
    /** Too few responses have been seen for the percentile. */
    public static final long UNKNOWN = -1;

    /** The budget that quiet times can save for a burst. */
    private static final int MAX_SAVED = 10;

    private static final long MIN_NANOS = 1_000_000;
    private static final int PER_DOUBLING = 8;
    /** From {@link #MIN_NANOS} to 17 minutes. */
    private static final int BUCKETS = 20 * PER_DOUBLING;

    private static final int SAMPLES_PER_UPDATE = 10;
    /** The window is long enough for this many responses above the percentile. */
    private static final int TAIL_SAMPLES = 25;

    private final Hedge hedge;
    private final double tail;
    private final float[] counts;
    private double total;
    private int untilUpdate = SAMPLES_PER_UPDATE;
    private long delayNanos;
    private double saved;

    public HedgeRules(Hedge hedge) {
        this.hedge = hedge;
        boolean fixed = hedge.percentile() == 0;
        tail = (100 - hedge.percentile()) / 100;
        counts = new float[fixed ? 0 : BUCKETS];
        delayNanos = fixed ? hedge.after().toNanos() : UNKNOWN;
        saved = hedge.budget() > 0 ? 1 : 0;
    }

    public Hedge settings() {
        return hedge;
    }

    /** Adds the share of one request to the budget. */
    public void onRequest() {
        saved = Math.min(MAX_SAVED, saved + hedge.budget());
    }

    public boolean hasBudget() {
        return saved >= 1;
    }

    /** Requires {@link #hasBudget}. */
    public void onHedge() {
        saved--;
    }

    /** From the end of a request to its second attempt, or {@link #UNKNOWN}. */
    public long delayNanos() {
        return delayNanos;
    }

    /** @param nanos of the first attempt; if it was cancelled, the time until then, so that hedging does not lower the percentile */
    public void onResponse(long nanos) {
        if (counts.length == 0) {
            return;
        }
        double doublings = Math.log((double) Math.max(nanos, MIN_NANOS) / MIN_NANOS) / Math.log(2);
        counts[Math.min(BUCKETS - 1, (int) Math.ceil(doublings * PER_DOUBLING))]++;
        total++;
        if (--untilUpdate == 0) {
            untilUpdate = SAMPLES_PER_UPDATE;
            update();
        }
    }

    private void update() {
        double allowed = total * tail;
        if (allowed < 1) {
            return;
        }
        int bucket = BUCKETS - 1;
        double above = counts[bucket];
        while (bucket > 0 && above <= allowed) {
            above += counts[--bucket];
        }
        delayNanos = (long) (MIN_NANOS * Math.pow(2, (double) bucket / PER_DOUBLING));
        if (allowed >= TAIL_SAMPLES) {
            total /= 2;
            for (int i = 0; i < BUCKETS; i++) {
                counts[i] /= 2;
            }
        }
    }
}
