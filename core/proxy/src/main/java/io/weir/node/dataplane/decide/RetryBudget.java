package io.weir.node.dataplane.decide;

/**
 * Limits concurrent retries to a share of the active exchanges, so that they cannot multiply the load on a failing
 * upstream. One per upstream and event loop; outlives revisions; confined to that loop.
 */
public final class RetryBudget {
    /** Retries always allowed, since a share of few exchanges would round to zero. */
    public static final int MIN_RETRIES = 3;

    private int running;

    /**
     * Reserves one retry. Call {@link #release} when the attempt fails or its response begins.
     *
     * @param budgetPercent 0 to 100
     * @param active this upstream's exchanges on this loop, including retries
     * @return whether the budget allowed it
     */
    public boolean acquire(int budgetPercent, int active) {
        long allowed = Math.max(MIN_RETRIES, (long) active * budgetPercent / 100);
        if (running >= allowed) {
            return false;
        }
        running++;
        return true;
    }

    public void release() {
        if (running == 0) {
            throw new IllegalStateException("a retry permit was released twice");
        }
        running--;
    }

    /** Retries in progress. */
    public int running() {
        return running;
    }
}
