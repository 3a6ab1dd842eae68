package io.weir.node.decide.limit;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * A node's right to admit a number of requests until a deadline on its own clock. Loops take tokens by compare-and-set,
 * and the control side may drain it at any time. A token from {@link #take} stays valid whatever happens to the lease.
 */
final class Lease {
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

    /** The bucket's unleased tokens at grant time. */
    final long rest;

    /** The renewal time: half the lifetime. */
    final long askAfterNanos;

    /** The renewal threshold: a quarter of the tokens. */
    final long askBelow;

    private volatile long left;
    private volatile boolean called;

    Lease(long id, long tokens, long askSentNanos, long lifeNanos, long rest) {
        this.id = id;
        this.tokens = tokens;
        this.askSentNanos = askSentNanos;
        this.rest = rest;
        this.expiresNanos = askSentNanos + lifeNanos;
        this.askAfterNanos = askSentNanos + lifeNanos / 2;
        this.askBelow = tokens / 4;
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
    boolean callOnce() {
        return !called && CALLED.compareAndSet(this, false, true);
    }
}
