package io.weir.node.limits.decide;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/**
 * Protocol durations in nanoseconds. Clock rates may differ by up to {@link #longer 2.5 %}; the side that must act
 * later adds that margin.
 *
 * @param lease L: the maximum lease lifetime, from the node's request
 * @param ping how often an owner pings each member
 * @param silent T1: a member is silent when its last acknowledged ping was sent this long ago
 * @param wake T2, above T1: a node activates its share after this long without a ping
 * @param shareEnd T3: a share ends this long after its node's last known majority contact through the owner
 * @param fence F: an owner stops granting after this long without replies from a majority
 * @param confirmed how long a share continues after a majority confirmed its node's membership
 * @param askAgain the resend interval for lease requests
 * @param rest pings and shares end when a member has not used an owner's keys for this long
 */
public record LimitTimes(
        long lease,
        long ping,
        long silent,
        long wake,
        long shareEnd,
        long fence,
        long confirmed,
        long askAgain,
        long rest) {
    /**
     * A member cannot be removed earlier than 4 s after it was cut off (the failure detector's pause and the resolver's
     * {@code stable-after}, see {@code pekko.conf}), and no partition gets a new owner for one more second.
     */
    public static final LimitTimes DEFAULT = new LimitTimes(
            MILLISECONDS.toNanos(500),
            MILLISECONDS.toNanos(100),
            MILLISECONDS.toNanos(500),
            MILLISECONDS.toNanos(800),
            MILLISECONDS.toNanos(4000),
            MILLISECONDS.toNanos(1000),
            MILLISECONDS.toNanos(500),
            MILLISECONDS.toNanos(100),
            MILLISECONDS.toNanos(10_000));

    /** After this long without a reply a request is replaced, since its lease would be half over. */
    long askAnew() {
        return lease / 2;
    }

    /** The resend interval of a request that has had no reply for so long. It grows, so that a slow owner can catch up. */
    long askAgainAfter(long waitedNanos) {
        return Math.max(askAgain, Math.min(4 * askAgain, waitedNanos / 4));
    }

    /** After this long, a member either knows of a new edge node or has no share within the limit. */
    long spread() {
        return shareEnd + fence + lease;
    }

    static long later(long one, long other) {
        return one - other > 0 ? one : other;
    }

    /** The longest that {@code nanos} on another machine's clock can last on this one. */
    static long longer(long nanos) {
        return nanos + nanos / 40;
    }

    /** The shortest that {@code nanos} on another machine's clock can last on this one. */
    static long shorter(long nanos) {
        return nanos - nanos / 40;
    }
}
