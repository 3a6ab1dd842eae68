package io.weir.node.limits.decide;

/**
 * The credit of one partition. While all its buckets are nearly full, each member may admit a few requests of any key without
 * asking. The owner keeps that many tokens back in every bucket, until the credit has ended and all members have reported what
 * they spent. Not thread-safe.
 */
final class OwnerCredit {
    /** Limits that fill more slowly have no credit: their clients rely on the remainder in the responses. */
    static final long MAX_FILL_NANOS = 2_000_000_000L;

    private static final int MAX_SIZE = 4;

    /** Credit ends when a bucket has less than this part of its tokens. */
    static final double NEARLY_FULL = 0.75;

    /** The number of members that may have unreported requests; 0 if there are none. */
    private int members;

    private boolean open;
    private boolean wanted;

    /** The number of members whose credit was counted as spent, at {@link #lostNanos}; 0 if that no longer matters. */
    private int lostMembers;

    private long lostNanos;

    /** The requests of one key that a member may have on credit. All members together have at most a fifth of the bucket. */
    static int size(LimitSpec limit, int members) {
        long burst = limit.burst();
        if (members == 0 || burst < minBurst(members) || limit.fillNanos() > MAX_FILL_NANOS) {
            return 0;
        }
        return Math.clamp(burst / (8L * members), 1, MAX_SIZE);
    }

    static long minBurst(int members) {
        return 5L * members;
    }

    /** The tokens that a bucket keeps back. */
    long reserve(LimitSpec limit) {
        return (long) members * size(limit, members);
    }

    /** Whether a settled bucket has too few tokens for credit. */
    static boolean isLow(OwnerBucket bucket, int members) {
        LimitSpec limit = bucket.key().limit();
        int size = size(limit, members);
        return size > 0
                && (bucket.tokens() < (long) size * members
                        || bucket.tokens() + (double) bucket.leased() < NEARLY_FULL * (double) limit.burst());
    }

    /** Call after a bucket has lost tokens. */
    void check(OwnerBucket bucket) {
        open = open && !isLow(bucket, members);
    }

    /** A member has asked for tokens. */
    void asked(LimitSpec limit, int currentMembers) {
        wanted = wanted || size(limit, currentMembers) > 0;
    }

    /** Whether credit would be used, and the last one is over. */
    boolean isWanted() {
        return wanted && !isOutstanding();
    }

    void open(int currentMembers) {
        members = currentMembers;
        open = true;
    }

    void close() {
        open = false;
    }

    boolean isOpen() {
        return open;
    }

    boolean isOutstanding() {
        return members > 0;
    }

    int members() {
        return members;
    }

    /** No member has unreported requests. */
    void settled() {
        members = 0;
        open = false;
        wanted = false;
    }

    /** Counts the whole credit of so many members as spent, in these settled buckets and in all that {@link #adjust} is given. */
    void writeOff(int count, Iterable<OwnerBucket> buckets, long nowNanos) {
        settled();
        lostMembers = count;
        lostNanos = nowNanos;
        buckets.forEach(this::deduct);
    }

    /** Applies the last write-off to a bucket that was unused until now. */
    void adjust(OwnerBucket unused, SilenceTimeline timeline) {
        if (lostMembers > 0) {
            unused.settle(timeline, lostNanos);
            deduct(unused);
        }
    }

    private void deduct(OwnerBucket bucket) {
        bucket.spend(lost(bucket.key().limit()));
    }

    /** The tokens that the last write-off took from each bucket, probably unspent. */
    long lost(LimitSpec limit) {
        return (long) lostMembers * size(limit, lostMembers);
    }

    /** Returns whether unused buckets are full, and forgets the last write-off then. */
    boolean refilled(SilenceTimeline timeline, long nowNanos) {
        // A write-off can leave a debt of a fifth of the bucket.
        long sinceNanos = nowNanos - MAX_FILL_NANOS * 5 / 4;
        if (!timeline.isUndisturbedSince(sinceNanos) || lostMembers > 0 && lostNanos - sinceNanos > 0) {
            return false;
        }
        lostMembers = 0;
        return true;
    }

    /** The number of members whose credit a successor has to count as spent. */
    int inherited() {
        return Math.max(members, lostMembers);
    }
}
