package io.weir.node.limits.decide;

import static io.weir.node.limits.decide.LimitTimes.later;

import io.weir.config.model.Policy;
import io.weir.node.limits.decide.BucketKey.StandingShares;
import io.weir.node.limits.decide.OwnerTracker.OwnerWatch;
import io.weir.node.limits.decide.OwnerTracker.OwnerWatch.LastPing;
import io.weir.node.limits.decide.OwnerTracker.OwnerWatch.Share;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/**
 * A node's local state for one bucket. Event loops admit from it without locks; the control side installs leases and
 * denials.
 *
 * <p>A lease is installed by a volatile write of a new object. The old one is then emptied by get-and-set, so a token
 * is either taken by a loop or returned, never both.
 */
public final class LimitCell {
    /** No token is held and no denial is cached: wait for the owner. */
    public static final long WAIT = -1;

    /** Long enough for a partition to get a new owner on a slow machine. */
    public static final long MAX_WAIT_NANOS = 3_000_000_000L;

    /** Long enough for a crashed owner to be replaced. */
    public static final long MAX_FAILOVER_WAIT_NANOS = 15_000_000_000L;

    /** 73 years: a denial must not wrap around to an admission. */
    private static final long MAX_RESET_NANOS = Long.MAX_VALUE / 4;

    /** Marks a cell removed from its table; its share can no longer be spent. */
    private static final long CLOSED = Long.MAX_VALUE;

    private static final long LOOK_AGAIN_NANOS = 1_000_000_000;
    private static final long WORTH_WAITING_NANOS = 1_000_000_000;
    private static final VarHandle SHARE_EMPTY;
    private static final VarHandle DENIED;

    static {
        try {
            MethodHandles.Lookup lookup = MethodHandles.lookup();
            SHARE_EMPTY = lookup.findVarHandle(LimitCell.class, "shareEmptyNanos", long.class);
            DENIED = lookup.findVarHandle(LimitCell.class, "denied", long.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    final BucketKey key;
    final OwnerWatch owner;
    private final NodeLeases nodeLeases;

    volatile @Nullable Lease lease;
    /** The owner grants nothing before this time. */
    volatile long denyUntilNanos;
    /** When the owner will have a token; may be later than {@link #denyUntilNanos}. */
    volatile long tokenAtNanos;
    /** When the share was or will be empty; it refills at its rate from then on. */
    @SuppressWarnings("unused") // accessed through a VarHandle
    private volatile long shareEmptyNanos;
    /** Total number of denials. */
    private volatile long denied;

    /** Only the control side touches this. */
    final LeaseDemand demand;

    LimitCell(BucketKey key, OwnerWatch owner, NodeLeases nodeLeases, long nowNanos) {
        this.key = key;
        this.owner = owner;
        this.nodeLeases = nodeLeases;
        this.denyUntilNanos = nowNanos;
        this.tokenAtNanos = nowNanos;
        this.shareEmptyNanos = nowNanos - key.limit().fillNanos();
        this.demand = new LeaseDemand(nowNanos);
    }

    public BucketKey key() {
        return key;
    }

    /**
     * Takes one token. Returns the estimated tokens left (0 or more) if admitted, {@link #WAIT}, or a lower value if
     * denied; see {@link #resetNanos}.
     */
    public long admit(long nowNanos) {
        Lease held = lease;
        while (held != null && held.isLive(nowNanos)) {
            long left = held.take();
            if (left >= 0) {
                if (left == 0 || (left <= held.askBelow || nowNanos - held.askAfterNanos >= 0) && held.claimRenewal()) {
                    nodeLeases.call(this);
                }
                return left + unleasedTokens(held, nowNanos);
            }
            Lease now = lease;
            if (now == held) {
                break;
            }
            held = now;
        }
        return withoutLease(nowNanos);
    }

    /**
     * Estimates the bucket's tokens outside the lease: those at grant time plus refill, capped by the capacity that the
     * lease leaves. Too high only if other nodes have taken some since.
     */
    private long unleasedTokens(Lease held, long nowNanos) {
        LimitSpec limit = key.limit();
        double gained = (nowNanos - held.askSentNanos) * limit.ratePerSecond() / 1e9;
        return Math.max(0, (long) Math.min((double) (limit.burst() - held.tokens), held.rest + gained));
    }

    private long withoutLease(long nowNanos) {
        LastPing heard = owner.heard;
        if (isOwnerMissing(heard, nowNanos)) {
            owner.missedBy++;
            return whileLost(heard, nowNanos);
        }
        if (nowNanos - denyUntilNanos < 0) {
            return deny(tokenAtNanos - nowNanos);
        }
        return WAIT;
    }

    /** Whether this node decides alone, so that a denial may come below the limit. */
    public boolean isOwnerMissing(long nowNanos) {
        return isOwnerMissing(owner.heard, nowNanos);
    }

    private boolean isOwnerMissing(@Nullable LastPing heard, long nowNanos) {
        return heard == null
                ? nodeLeases.membership().isIsolated(nowNanos)
                : OwnerWatch.isLost(heard, nodeLeases.times(), nowNanos);
    }

    private long whileLost(@Nullable LastPing heard, long nowNanos) {
        return switch (key.limit().whenOwnerLost()) {
            case ADMIT -> key.limit().burst() - 1;
            case DENY -> deny(LOOK_AGAIN_NANOS);
            case SHARE -> {
                Share share = share(heard, nowNanos);
                if (share != null) {
                    yield takeOfShare(share, nowNanos);
                }
                yield tokenAtNanos - nowNanos > 0 ? deny(tokenAtNanos - nowNanos) : WAIT;
            }
        };
    }

    /** Owners reserve no shares of slow limits, so only an isolated node has one, in excess of the limit. */
    private @Nullable Share share(@Nullable LastPing heard, long nowNanos) {
        Share share = owner.share(heard, nodeLeases.membership(), nowNanos);
        boolean usable = share != null
                && (!key.limit().isSlow()
                        || !share.counted() && nodeLeases.membership().isIsolated(nowNanos));
        return usable ? share : null;
    }

    /** The number of equal shares, one of which is this node's; 0 if it has none. */
    private int slots(Share share) {
        return StandingShares.slots(key, nodeLeases.membership().self, share.members());
    }

    /**
     * How long the oldest waiting request may wait. As many as the limit admits soon wait for the next owner. Requests of
     * a slow limit beyond them are denied at once, since limits on failed logins block a client only after a denial. Control
     * side only.
     *
     * @param failoverNanos the wait for the next owner
     */
    public long maxWaitNanos(long failoverNanos, long nowNanos) {
        LimitSpec limit = key.limit();
        if (limit.whenOwnerLost() != Policy.WhenOwnerLost.SHARE) {
            return MAX_WAIT_NANOS;
        }
        if (limit.admitsSoon(demand.waiting)) {
            return failoverNanos;
        }
        return limit.isSlow() && OwnerWatch.isLost(owner.heard, nodeLeases.times(), nowNanos) ? 0 : MAX_WAIT_NANOS;
    }

    /**
     * A token bucket stored as the time at which it was empty (compare GCRA, ITU-T I.371). It starts empty when the
     * share activates, and holds at most what it gains in the whole bucket's fill time.
     */
    private long takeOfShare(Share share, long nowNanos) {
        LimitSpec limit = key.limit();
        long wakes = share.fromNanos();
        int slots = nodeLeases.membership().retired ? 0 : slots(share);
        if (slots == 0) {
            // This node is leaving, or the bucket is too small to give it a share. The owner may return soon.
            return nowNanos - wakes < WORTH_WAITING_NANOS ? WAIT : deny(LOOK_AGAIN_NANOS);
        }
        double exact = slots * 1e9 / limit.ratePerSecond();
        long interval = (long) Math.ceil(exact);
        long fullSince = nowNanos - limit.fillNanos();
        while (true) {
            long seen = (long) SHARE_EMPTY.getVolatile(this);
            if (seen == CLOSED) {
                return WAIT;
            }
            long empty = later(seen, later(wakes, fullSince));
            long next = empty + interval;
            if (nowNanos - next < 0) {
                // A newly active share is empty whatever the client did, and the owner may return soon.
                boolean isFirst = seen - wakes <= 0 && next - nowNanos < WORTH_WAITING_NANOS;
                return isFirst || nowNanos - wakes < WORTH_WAITING_NANOS ? WAIT : deny(next - nowNanos);
            }
            if (SHARE_EMPTY.compareAndSet(this, seen, next)) {
                nodeLeases.shareUsed(share.counted());
                return (nowNanos - next) / interval;
            }
        }
    }

    /** Deducts tokens from the share if the owner is missing, and returns whether it is. Control side only. */
    boolean chargeShare(long tokens, long nowNanos) {
        Share share = key.limit().shared() ? share(owner.heard, nowNanos) : null;
        if (share == null) {
            return false;
        }
        long wakes = share.fromNanos();
        int slots = slots(share);
        if (slots <= 0) {
            return false;
        }
        double nanos = 1e9 * tokens * slots / key.limit().ratePerSecond();
        while (true) {
            long seen = (long) SHARE_EMPTY.getVolatile(this);
            long empty = later(seen, later(wakes, nowNanos - key.limit().fillNanos()));
            long next = nowNanos + (long) Math.min((double) MAX_RESET_NANOS, empty - nowNanos + nanos);
            if (SHARE_EMPTY.compareAndSet(this, seen, next)) {
                return true;
            }
        }
    }

    /** Whether a charge is too small to change an admission soon, so that it can be sent with others. */
    boolean canDefer(long tokens, long nowNanos) {
        Lease held = lease;
        return held != null && held.isLive(nowNanos) && held.left() > 0 && tokens < held.rest / 100;
    }

    private long deny(long resetNanos) {
        DENIED.getAndAdd(this, 1L);
        nodeLeases.denied();
        return -2 - Math.clamp(resetNanos, 0, MAX_RESET_NANOS);
    }

    /** The retry delay encoded in a denial. */
    public static long resetNanos(long denial) {
        return -2 - denial;
    }

    /** Closes the cell, so that stale references find no tokens. */
    void close() {
        SHARE_EMPTY.setVolatile(this, CLOSED);
    }

    long denied() {
        return denied;
    }

    /**
     * A node's right to admit a number of requests until a deadline on its own clock. Loops take tokens by compare-and-set,
     * and the control side may drain it at any time. A token from {@link #take} stays valid whatever happens to the lease.
     */
    static final class Lease {
        private static final VarHandle LEFT;
        private static final VarHandle CALLED;

        static {
            try {
                MethodHandles.Lookup lookup = MethodHandles.lookup();
                LEFT = lookup.findVarHandle(Lease.class, "left", long.class);
                CALLED = lookup.findVarHandle(Lease.class, "called", boolean.class);
            } catch (ReflectiveOperationException e) {
                throw new ExceptionInInitializerError(e);
            }
        }

        static final long NONE = -1;

        final long id;
        final long tokens;
        final long askSentNanos;
        final long expiresNanos;
        final long roundTripNanos;

        /** The bucket's unleased tokens at grant time. */
        final long rest;

        /** The renewal time: half the lifetime, and earlier for a far owner. */
        final long askAfterNanos;

        /** The renewal threshold: a quarter of the tokens, and those that a round trip will use. */
        final long askBelow;

        private volatile long left;
        private volatile boolean called;

        Lease(long id, long tokens, long askSentNanos, long lifeNanos, long rest, long roundTripNanos) {
            this.roundTripNanos = roundTripNanos;
            this.id = id;
            this.tokens = tokens;
            this.askSentNanos = askSentNanos;
            this.rest = rest;
            this.expiresNanos = askSentNanos + lifeNanos;
            this.askAfterNanos = askSentNanos + (lifeNanos - roundTripNanos) / 2;
            this.askBelow = tokens / 4
                    + 3
                            * tokens
                            * Math.min(roundTripNanos, lifeNanos)
                            / (4 * (LeaseDemand.HORIZON_NANOS + roundTripNanos));
            this.left = tokens;
        }

        boolean isLive(long nowNanos) {
            return nowNanos - expiresNanos < 0;
        }

        /** Takes a token and returns the remainder, or {@link #NONE}. */
        long take() {
            for (long seen = left; seen > 0; seen = left) {
                if (LEFT.compareAndSet(this, seen, seen - 1)) {
                    return seen - 1;
                }
            }
            return NONE;
        }

        /** Ends the lease; returns what was left. */
        long drain() {
            return (long) LEFT.getAndSet(this, 0L);
        }

        /** The most that may still be taken. */
        long left() {
            return left;
        }

        /** True for only one caller, which must trigger renewal. */
        boolean claimRenewal() {
            return !called && CALLED.compareAndSet(this, false, true);
        }
    }

    /**
     * A node's recent demand and lease request state for one bucket. Control side only.
     *
     * <p>Demand is an arrival count that decays with time constant {@link #HORIZON_NANOS}: what a steady stream needs for
     * that long.
     */
    static final class LeaseDemand {
        static final long HORIZON_NANOS = 100_000_000;

        final long createdNanos;

        /** When an expiring lease last returned tokens. */
        long expiredNanos;

        /** Client requests waiting for a grant. */
        long waiting;

        /** A lease request is outstanding, last sent at {@link #askedNanos}. */
        boolean asking;

        long askedNanos;
        /** When it was first sent. Resends keep this time, so that the owner grants only once. */
        long firstAskedNanos;
        /** Since when requests have had no reply. */
        long unansweredNanos;
        /** Whether any lease request has been sent. */
        boolean everAsked;
        /** The earliest time at which the owner allows another request. */
        long askAfterNanos;
        /** The send time of the newest request that got a reply. */
        long repliedNanos;
        /** The id of the newest installed lease. */
        long lastLease;
        /** The lease last reported to the owner as ended. */
        long returnedLease;
        /** The tokens returned from that lease. */
        long returnedTokens;

        /** The current lease's remainder at the last check. */
        private long seenLeft;

        private double decayed;
        private long decayedNanos;
        private long arrivals;
        private long deniedSeen;

        LeaseDemand(long nowNanos) {
            createdNanos = nowNanos;
            expiredNanos = nowNanos;
            decayedNanos = nowNanos;
            askedNanos = nowNanos;
            firstAskedNanos = nowNanos;
            askAfterNanos = nowNanos;
            repliedNanos = nowNanos - 1;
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

        /** The estimated arrivals within the horizon. */
        long expected(long horizonNanos, long nowNanos) {
            double passed = Math.max(0, nowNanos - decayedNanos);
            decayed = decayed * Math.exp(-passed / (double) horizonNanos) + arrivals;
            decayedNanos = nowNanos;
            arrivals = 0;
            return (long) Math.ceil(decayed);
        }
    }
}
