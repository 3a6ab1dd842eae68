package io.weir.node.decide.limit;

/**
 * A node's recent demand and lease request state for one bucket. Control side only.
 *
 * <p>Demand is an arrival count that decays with time constant {@link #HORIZON_NANOS}: what a steady stream needs for
 * that long.
 */
final class Demand {
    static final long HORIZON_NANOS = 100_000_000;

    /** Client requests waiting for a grant. */
    long waiting;

    /** A lease request is outstanding, last sent at {@link #askedNanos}. */
    boolean asking;

    long askedNanos;
    /** When it was first sent. Resends keep this time, so that the owner grants only once. */
    long firstAskedNanos;
    /** Whether any lease request has been sent. */
    boolean everAsked;
    /** The earliest time at which the owner allows another request. */
    long askAfterNanos;
    /** The send time of the newest request that got a reply. */
    long answeredNanos;
    /** The id of the newest installed lease. */
    long lastLease;
    /** The lease last reported to the owner as ended. */
    long toldOver;
    /** The tokens returned from that lease. */
    long toldRest;

    /** The current lease's remainder at the last check. */
    private long seenLeft;

    private double faded;
    private long fadedNanos;
    private long arrivals;
    private long deniedSeen;

    Demand(long nowNanos) {
        fadedNanos = nowNanos;
        askedNanos = nowNanos;
        firstAskedNanos = nowNanos;
        askAfterNanos = nowNanos;
        answeredNanos = nowNanos - 1;
    }

    /** Records that the current lease is down to {@code left} tokens. */
    void spent(long left) {
        arrivals += Math.max(0, seenLeft - left);
        seenLeft = left;
    }

    /** The current lease is over, and {@code rest} of it was not used. */
    void ended(long rest) {
        spent(rest);
        seenLeft = 0;
    }

    void installed(Lease lease) {
        lastLease = lease.id;
        seenLeft = lease.tokens;
    }

    /** @param deniedEver a monotonic total */
    void denied(long deniedEver) {
        arrivals += deniedEver - deniedSeen;
        deniedSeen = deniedEver;
    }

    /** The estimated arrivals within {@link #HORIZON_NANOS}. */
    long expected(long nowNanos) {
        double passed = Math.max(0, nowNanos - fadedNanos);
        faded = faded * Math.exp(-passed / HORIZON_NANOS) + arrivals;
        fadedNanos = nowNanos;
        arrivals = 0;
        return (long) Math.ceil(faded);
    }
}
