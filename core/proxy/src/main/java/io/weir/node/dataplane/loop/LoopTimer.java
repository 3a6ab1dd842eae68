package io.weir.node.dataplane.loop;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A hashed timing wheel (Varghese and Lauck, 1987) with lazy rescheduling. Extending a deadline, the usual case, only
 * writes a field; the entry moves when its old slot comes up. Deadlines fire at most two ticks late. Confined to one
 * loop.
 */
public final class LoopTimer {
    private static final Logger LOG = LoggerFactory.getLogger(LoopTimer.class);

    /** 16.8 ms. */
    static final int TICK_SHIFT = 24;

    private static final int SLOTS = 1024;

    private final TimerEntry[] heads = new TimerEntry[SLOTS];
    private long current;
    private long postponedNanos;

    private final Runnable onUse;
    private boolean used;

    /** @param onUse called by the first {@link #set} after {@link #nextAdvance} */
    public LoopTimer(long nowNanos, Runnable onUse) {
        this.onUse = onUse;
        current = nowNanos >> TICK_SHIFT;
        for (int i = 0; i < SLOTS; i++) {
            heads[i] = new Head();
        }
    }

    private static final class Head extends TimerEntry {
        Head() {
            next = this;
            before = this;
        }

        @Override
        protected void onDeadline(long nowNanos) {
            throw new IllegalStateException("the head of a list has no deadline");
        }
    }

    /** The longest interval between {@link #advance} calls that keeps full precision. */
    public static long tickNanos() {
        return 1L << TICK_SHIFT;
    }

    /** @param deadline on the clock that {@link #advance} is given */
    public void set(TimerEntry timed, long deadline) {
        if (!used) {
            used = true;
            onUse.run();
        }
        timed.deadline = deadline;
        timed.postponedNanos = postponedNanos;
        long tick = turn(deadline);
        if (timed.tick < 0) {
            link(timed, tick);
        } else if (tick < timed.tick) {
            unlink(timed);
            link(timed, tick);
        }
    }

    /** Cancels the deadline but keeps the entry linked for reuse. */
    public void clear(TimerEntry timed) {
        timed.deadline = TimerEntry.NEVER;
    }

    /** Cancels the deadline and unlinks the entry. */
    public void remove(TimerEntry timed) {
        timed.deadline = TimerEntry.NEVER;
        if (timed.tick >= 0) {
            unlink(timed);
        }
    }

    private long turn(long deadline) {
        long tick = (deadline >> TICK_SHIFT) + 1;
        return Math.max(current + 1, Math.min(tick, current + SLOTS - 1));
    }

    private void link(TimerEntry timed, long tick) {
        TimerEntry head = heads[(int) (tick & (SLOTS - 1))];
        TimerEntry last = known(head.before);
        timed.tick = tick;
        timed.next = head;
        timed.before = last;
        last.next = timed;
        head.before = timed;
    }

    private static void unlink(TimerEntry timed) {
        known(timed.before).next = timed.next;
        known(timed.next).before = timed.before;
        timed.tick = -1;
        timed.next = null;
        timed.before = null;
    }

    private static TimerEntry known(@Nullable TimerEntry linked) {
        if (linked == null) {
            throw new IllegalStateException("not linked");
        }
        return linked;
    }

    /** Extends all deadlines by the time that the loop was late, in which it could not have noticed any progress. */
    public void postpone(long nanos) {
        postponedNanos += nanos;
    }

    /** The total time by which the loop has been late. */
    public long postponedNanos() {
        return postponedNanos;
    }

    /** A clock that stands still while the loop is late, for a deadline that spans several steps. */
    public long loopTime() {
        return System.nanoTime() - postponedNanos;
    }

    public void setByLoopTime(TimerEntry timed, long deadline) {
        set(timed, deadline + postponedNanos);
    }

    /** Fires all expired deadlines. */
    public void advance(long nowNanos) {
        long target = nowNanos >> TICK_SHIFT;
        while (current < target) {
            current++;
            expire(heads[(int) (current & (SLOTS - 1))], nowNanos);
        }
    }

    /**
     * The time until {@link #advance} is needed again: one tick while deadlines are being set, otherwise half the way to the next
     * entry. So a loop that hangs meanwhile is found to be late before that entry expires.
     */
    public long nextAdvance(long maxNanos) {
        if (used) {
            used = false;
            return tickNanos();
        }
        long maxTicks = Math.min(2 * (maxNanos >> TICK_SHIFT), SLOTS - 1);
        int ticks = 1;
        while (ticks < maxTicks && moveExtended(current + ticks)) {
            ticks++;
        }
        return Math.max(1, ticks / 2) * tickNanos();
    }

    /** Moves entries whose deadlines were extended, so that the loop does not wake for them. Returns whether the slot is empty. */
    @SuppressWarnings("ReferenceEquality")
    private boolean moveExtended(long tick) {
        TimerEntry head = heads[(int) (tick & (SLOTS - 1))];
        for (TimerEntry timed = known(head.next); timed != head; timed = known(head.next)) {
            long later = turn(timed.deadline);
            if (later <= tick) {
                return false;
            }
            unlink(timed);
            if (timed.deadline != TimerEntry.NEVER) {
                link(timed, later);
            }
        }
        return true;
    }

    @SuppressWarnings("ReferenceEquality")
    private void expire(TimerEntry head, long nowNanos) {
        TimerEntry timed = known(head.next);
        while (timed != head) {
            unlink(timed);
            if (timed.deadline <= nowNanos) {
                timed.deadline += postponedNanos - timed.postponedNanos;
                timed.postponedNanos = postponedNanos;
            }
            if (timed.deadline <= nowNanos) {
                timed.deadline = TimerEntry.NEVER;
                fire(timed, nowNanos);
            } else if (timed.deadline != TimerEntry.NEVER) {
                link(timed, turn(timed.deadline));
            }
            timed = known(head.next);
        }
    }

    /** A failure must not stop the timeouts of all other connections. */
    private static void fire(TimerEntry timed, long nowNanos) {
        try {
            timed.onDeadline(nowNanos);
        } catch (RuntimeException | Error e) {
            LOG.error("a timeout could not be handled", e);
        }
    }
}
