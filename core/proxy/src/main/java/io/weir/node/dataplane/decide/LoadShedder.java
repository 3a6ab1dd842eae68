package io.weir.node.dataplane.decide;

import io.weir.config.model.Importance;

/**
 * Decides which requests an event loop rejects when it cannot keep up. The signal is its lag: how late its timer runs, which is about how long
 * a turn takes and how long ready data waits. Without this, each turn of an overloaded loop is longer than the last, until all clients time out.
 *
 * <p>Shedding starts when the loop has been behind for several turns, its lag exceeds the maximum, and many requests arrive in one turn. So a
 * pause, a burst, or a few clients that wait for their responses cause none. It then admits requests at a rate, because most of a request's
 * cost can come later, with its response. That rate is the measured throughput, corrected so that the lag stays near a small target: the loop
 * always has work, and little waits. It is enforced with a virtual queue (GCRA), which more important requests may fill further.
 *
 * <p>Clients that wait for their responses always ask for more than any rate admits, although they cannot overload the loop. So from time
 * to time a <em>trial</em> admits everything but low importance, until the lag reaches the maximum or the requests in progress keep growing.
 *
 * <p>Times are nanoseconds. Confined to its loop.
 */
public final class LoadShedder {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1000 * MILLI;

    private static final long TARGET_LAG = 60 * MILLI;
    /** A deviation from the target is worked off in this time. Shorter ones oscillate with slow backends. */
    private static final double CORRECTION_TIME = 1.5 * SECOND;

    private static final int MIN_ARRIVALS_IN_TURN = 64;
    private static final double MIN_RATE = 10;
    /** For each second in which the loop rejects requests although it has time to spare. */
    private static final double GROWTH = 1.2;
    /** After so many such seconds in a row, the estimate is far too low, as after a stall of the machine. It then triples. */
    private static final int SLOW_GROWTHS = 3;

    private static final double FAST_GROWTH = 3;
    /** Shedding ends after this time without a rejection. */
    private static final long CALM = 10 * SECOND;

    /** A trial that fails delays requests, so the time between trials doubles. */
    private static final long FIRST_TRIAL = 5 * SECOND;

    private static final long MAX_BETWEEN_TRIALS = 40 * SECOND;

    private static final long LOW_QUEUE = 250 * MILLI;
    private static final long NORMAL_QUEUE = 2 * LOW_QUEUE;
    private static final long CRITICAL_QUEUE = 3 * LOW_QUEUE;

    /** A second with fewer responses compiles little. */
    private static final int MIN_SERVED_TO_WARM_UP = 20;

    private final long maxLag;

    /** What is left of it. */
    private long warmUp;

    private long lastTick;
    private long lastLag;
    /** Grows with late turns, and shrinks with the time between them. */
    private long debt;

    private int arrivalsInTurn;
    private long arrivalsInWindow;
    private long windowStart;
    private long served;
    private long servedBeforeWindow;
    private long maxLagInWindow;
    private long starvedInWindow;
    /** Requests a second. Without shedding, those of the last window. */
    private double capacity;

    /** Arrivals a second in the last window, as far as the loop was alert. */
    private double demand;

    private int growths;

    private volatile boolean shedding;
    private long requestQueueEnd;
    private long handshakeQueueEnd;
    private long lastRejection;

    /** While shedding. Only its difference to {@link #served} has a meaning, as the change of the requests in progress. */
    private long admitted;

    private long nextTrial;
    private long betweenTrials;
    private boolean onTrial;
    private double demandBeforeTrial;

    /**
     * @param maxLag 0: never sheds
     * @param warmUp the first time under load, in which it does not shed. Until its code is compiled, a loop shows a fraction of its capacity
     */
    public LoadShedder(long maxLag, long warmUp, long now) {
        this.warmUp = warmUp;
        this.maxLag = maxLag;
        this.lastTick = now;
        this.windowStart = now;
    }

    /**
     * The part of a lag that the loop's own work explains, if it gets a third of a processor. Rejecting requests does not shorten a wait
     * for other processes, so that would lower the rate without end.
     *
     * @param cpu the loop's CPU time since its last tick
     */
    public static long ownLag(long lag, long cpu) {
        return Math.min(lag, 3 * cpu);
    }

    /** Any thread. */
    public boolean isShedding() {
        return shedding;
    }

    /** False on a healthy loop, which admits everything without further calls. */
    public boolean isAlert() {
        return debt > 0 || shedding;
    }

    /** An admitted request has got its response. */
    public void onServed() {
        served++;
    }

    public void onTick(long now, long lag) {
        debt = lag < TARGET_LAG ? Math.max(0, debt - (now - lastTick)) : Math.min(debt + debtOf(lag), 3 * maxLag);
        lastTick = now;
        lastLag = lag;
        arrivalsInWindow += arrivalsInTurn;
        arrivalsInTurn = 0;
        maxLagInWindow = Math.max(maxLagInWindow, lag);
        if (now - windowStart >= SECOND) {
            endWindow(now);
        }
        if (shedding) {
            shedding = now - lastRejection < CALM;
        }
    }

    /** The loop has waited this long for a processor. Its code has not been compiled meanwhile, so the warm-up lasts longer. */
    public void onStarved(long nanos) {
        starvedInWindow += nanos;
    }

    /** One turn alone, which may be a pause of the process, is never enough. */
    private long debtOf(long lag) {
        return Math.min(lag, maxLag * 3 / 2);
    }

    private void endWindow(long now) {
        if (served - servedBeforeWindow >= MIN_SERVED_TO_WARM_UP || maxLagInWindow >= TARGET_LAG) {
            warmUp = Math.max(0, warmUp - Math.max(0, now - windowStart - starvedInWindow));
        }
        demand = (double) arrivalsInWindow * SECOND / (now - windowStart);
        double throughput = throughput(now);
        if (!shedding) {
            capacity = throughput;
        } else if (throughput > capacity) {
            capacity = (capacity + throughput) / 2;
        } else if (maxLagInWindow > 5 * TARGET_LAG) {
            capacity = (2 * capacity + throughput) / 3;
        }
        if (shedding && maxLagInWindow < TARGET_LAG && lastRejection - windowStart > 0) {
            capacity = Math.max(MIN_RATE, capacity) * (++growths > SLOW_GROWTHS ? FAST_GROWTH : GROWTH);
        } else {
            growths = 0;
        }
        windowStart = now;
        servedBeforeWindow = served;
        arrivalsInWindow = 0;
        maxLagInWindow = 0;
        starvedInWindow = 0;
    }

    private double throughput(long now) {
        return (double) (served - servedBeforeWindow) * SECOND / Math.max(SECOND, now - windowStart);
    }

    /** The end of a virtual queue after one more admission. */
    private long extended(long end, long now, long lag) {
        long excess = Math.max(lag, lastLag) - TARGET_LAG;
        // A request takes several turns, so a large lag must go quickly.
        long weighted = excess + 2 * Math.max(0, excess - 2 * TARGET_LAG);
        double rate = capacity * Math.exp(-weighted / CORRECTION_TIME);
        return now + Math.max(0, end - now) + (long) (SECOND / Math.max(MIN_RATE, rate));
    }

    /** @param lag of the present turn so far */
    public boolean admitsRequest(long now, long lag, Importance importance) {
        if (!sheds(now, lag)) {
            return true;
        }
        long room = importance == Importance.CRITICAL
                ? CRITICAL_QUEUE
                : importance == Importance.LOW ? LOW_QUEUE : NORMAL_QUEUE;
        if (requestQueueEnd - now < room) {
            requestQueueEnd = extended(requestQueueEnd, now, lag);
        } else if (importance == Importance.LOW || !admitsOnTrial(now, lag)) {
            lastRejection = now;
            return false;
        }
        admitted++;
        return true;
    }

    private boolean admitsOnTrial(long now, long lag) {
        if (now - nextTrial < 0) {
            return false;
        }
        if (!onTrial) {
            onTrial = true;
            admitted = served;
            demandBeforeTrial = demand;
        }
        // The estimate of the capacity may be far too low. Clients that ask again at once do so many times within the
        // target lag.
        double trialRoom = Math.max(capacity * maxLag, demandBeforeTrial * TARGET_LAG) / SECOND;
        if (Math.max(lag, lastLag) < maxLag && admitted - served < trialRoom) {
            return true;
        }
        scheduleTrial(now, Math.min(2 * betweenTrials, MAX_BETWEEN_TRIALS));
        return false;
    }

    private void scheduleTrial(long now, long delay) {
        onTrial = false;
        betweenTrials = delay;
        nextTrial = now + delay;
    }

    /**
     * A TLS handshake can cost more than its requests. Handshakes have a queue of their own with the same rate, so they are only rejected when
     * most requests need one, and the request after a handshake finds room.
     */
    public boolean admitsHandshake(long now, long lag) {
        if (!sheds(now, lag)) {
            return true;
        }
        if (handshakeQueueEnd - now < LOW_QUEUE) {
            handshakeQueueEnd = extended(handshakeQueueEnd, now, lag);
        } else if (!admitsOnTrial(now, lag)) {
            lastRejection = now;
            return false;
        }
        return true;
    }

    private boolean sheds(long now, long lag) {
        arrivalsInTurn++;
        if (shedding) {
            return true;
        }
        if (arrivalsInTurn < MIN_ARRIVALS_IN_TURN
                || Math.max(lag, lastLag) < Math.max(maxLag, warmUp)
                || debt + debtOf(Math.max(0, lag)) < maxLag * 5 / 2) {
            return false;
        }
        capacity = Math.max(capacity, throughput(now));
        requestQueueEnd = now + LOW_QUEUE;
        handshakeQueueEnd = now + LOW_QUEUE;
        lastRejection = now;
        scheduleTrial(now, FIRST_TRIAL);
        shedding = true;
        return true;
    }
}
