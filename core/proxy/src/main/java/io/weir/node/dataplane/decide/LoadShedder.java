package io.weir.node.dataplane.decide;

import io.weir.config.model.Importance;
import java.util.List;

/**
 * The queue of an event loop that is behind ({@code docs/dev/concurrency.md}). New requests and handshakes wait in it, and each turn of the
 * loop serves some of them. Only what has waited for the maximum lag is rejected, so clients that retry at once add little work.
 *
 * <p>Most of a request's cost can come later, with its response. So a turn does not serve for a fixed time. Each request that ends admits the
 * next, spare time admits more, and a turn that has served for too long admits fewer.
 *
 * <p>Times are nanoseconds. Confined to its loop.
 */
public final class LoadShedder {
    private static final long MILLI = 1_000_000;

    /** While the loop is behind, its turns end at most this often. */
    public static final long MIN_TURN = MILLI;

    /** A few requests behind a slow one are no overload. */
    static final int MIN_WAITING_TO_REJECT = 64;

    private static final long SHEDDING_SHOWN = 10_000 * MILLI;

    /** The least part of its time that the loop serves, however much it has to read and reject. With half, retries can sustain an overload. */
    private static final double SERVING_SHARE = 0.75;

    /** Until it is measured. */
    private static final long ASSUMED_COST = MILLI;

    /** The clocks of the loop's thread. */
    public interface Clock {
        long nanos();

        long cpuNanos();
    }

    private final long maxLag;

    /** A longer turn means that the loop is behind. */
    private final long targetTurn;

    private final Clock clock;
    private final Runnable onBehind;

    private final WaitingList critical = new WaitingList();
    private final WaitingList normal = new WaitingList();
    private final WaitingList handshakes = new WaitingList();
    private final WaitingList low = new WaitingList();
    private final List<WaitingList> lists = List.of(low, handshakes, normal, critical);

    private boolean behind;
    private long lastBusyTurn;
    private volatile long sheddingUntil;

    /** The time by which waits are measured. It leaves out pauses, which no rejection would shorten. */
    private long waitTime;

    private long turns;
    private long turnStart;
    private long cpuAtTurnStart;

    /** Each event accounts for the time since the one before it. */
    private long lastEvent;

    private long servingInTurn;
    private long streamingInTurn;
    private int endedInTurn;

    /** Recent sums, which give the cost of a request. */
    private double serving;

    private double admitted;
    private double ended;

    /** How many requests may be admitted. */
    private double credit;

    private boolean handshakeIsNext;

    /**
     * @param maxLag 0: the loop is never behind
     * @param onBehind must arrange the calls of {@link #endTurn}
     */
    public LoadShedder(long maxLag, Clock clock, Runnable onBehind) {
        this.maxLag = maxLag;
        this.targetTurn = maxLag == 0 ? Long.MAX_VALUE : maxLag / 10;
        this.clock = clock;
        this.onBehind = onBehind;
        this.sheddingUntil = clock.nanos();
    }

    /**
     * The part of a delay that the loop's own work explains, if it gets a third of a processor. Rejecting requests does not shorten a wait
     * for other processes.
     *
     * @param cpu the loop's CPU time during the delay
     */
    public static long ownLag(long lag, long cpu) {
        return Math.min(lag, 3 * cpu);
    }

    public long maxLag() {
        return maxLag;
    }

    /** Whether anything was rejected in the last 10 s. Any thread. */
    public boolean isShedding() {
        return sheddingUntil - clock.nanos() > 0;
    }

    /** Whether new requests and handshakes must wait. */
    public boolean isBehind() {
        return behind;
    }

    /** The number of the current turn. It only advances while the loop is behind. */
    public long turn() {
        return turns;
    }

    /** Whether the loop is behind, and has only just learned the result of a write of that turn. Such a wait says nothing about the peer. */
    public boolean explainsWaitSince(long turn) {
        return behind && turns - turn <= 2;
    }

    /** Whether this lag would put the loop behind. */
    public boolean wouldFallBehind(long lag) {
        return lag > targetTurn && !behind;
    }

    /** @param lag how late the loop's timer is by the loop's own work */
    public void onLag(long lag) {
        if (!wouldFallBehind(lag)) {
            return;
        }
        behind = true;
        serving = ASSUMED_COST;
        admitted = 1;
        ended = 0;
        credit = 1;
        beginTurn(clock.nanos(), clock.cpuNanos());
        lastBusyTurn = turnStart;
        onBehind.run();
    }

    /** The loop has read a request or a handshake, or has rejected one. */
    public void onRead() {
        if (behind) {
            lastEvent = clock.nanos();
        }
    }

    /** The loop has worked on the beginning of a response. */
    public void onResponding() {
        if (behind) {
            servingInTurn += sinceLastEvent();
        }
    }

    /** The loop has worked on a later part of a long response. */
    public void onStreaming() {
        if (behind) {
            streamingInTurn += sinceLastEvent();
        }
    }

    /** An admitted request has ended. */
    public void onEnded() {
        if (behind) {
            servingInTurn += sinceLastEvent();
            endedInTurn++;
        }
    }

    private long sinceLastEvent() {
        long before = lastEvent;
        lastEvent = clock.nanos();
        return lastEvent - before;
    }

    /** Call only while the loop is behind. */
    public void addRequest(WaitingList.Entry request, Importance importance) {
        add(importance == Importance.CRITICAL ? critical : importance == Importance.LOW ? low : normal, request);
    }

    /** Call only while the loop is behind. */
    public void addHandshake(WaitingList.Entry handshake) {
        add(handshakes, handshake);
    }

    private void add(WaitingList list, WaitingList.Entry entry) {
        onRead();
        list.add(entry, waitTime + waitOf(lastEvent - turnStart));
    }

    /** One turn alone is never enough for a rejection. */
    private long waitOf(long turn) {
        return Math.min(turn, maxLag / 2);
    }

    public int waitingHandshakes() {
        return handshakes.size();
    }

    public int waiting() {
        return critical.size() + normal.size() + handshakes.size() + low.size();
    }

    /**
     * Serves what the loop has time for, and rejects what has waited too long.
     *
     * @return whether the loop is still behind. If so, call again after it has read its sockets
     */
    public boolean endTurn() {
        long now = clock.nanos();
        long cpu = clock.cpuNanos();
        long length = now - turnStart;
        long cpuInTurn = cpu - cpuAtTurnStart;
        long own = ownLag(length, cpuInTurn);
        boolean isLong = length > targetTurn;
        // In a short turn, the time before an event may have been idle. In a long one, it may have been a pause.
        double served = isLong ? (double) servingInTurn * own / length : Math.min(servingInTurn, cpuInTurn);
        double spare = isLong
                ? SERVING_SHARE * own - served
                : Math.max((double) (length - cpuInTurn), SERVING_SHARE * length - served);
        waitTime += waitOf(own);
        measure(served);
        long allowed = grantCredit(own, served, spare, isLong);
        beginTurn(now, cpu);
        serve(allowed);
        rejectOverdue();
        if (waiting() > 0 || isLong) {
            lastBusyTurn = now;
        }
        behind = now - lastBusyTurn < 2 * targetTurn;
        return behind;
    }

    private void beginTurn(long now, long cpu) {
        turns++;
        turnStart = now;
        cpuAtTurnStart = cpu;
        lastEvent = now;
        servingInTurn = 0;
        streamingInTurn = 0;
        endedInTurn = 0;
    }

    /** Returns how long the next turn may serve. */
    private long grantCredit(long own, double served, double spare, boolean isLong) {
        double allowed = Math.max((double) targetTurn, (own - served) * SERVING_SHARE / (1 - SERVING_SHARE));
        if (streamingInTurn < maxLag) {
            credit += endedInTurn * Math.min(1, allowed / Math.max(1, served)) + Math.max(0, spare) / cost();
        }
        credit = Math.max(isLong ? 1 : 0, Math.min(credit, 1 + allowed / cost()));
        return (long) allowed;
    }

    /** The sums fade with the time spent on serving, and so are kept while the loop waits for a slow backend. */
    private void measure(double served) {
        if (serving > 2 * maxLag) {
            serving /= 2;
            admitted /= 2;
            ended /= 2;
        }
        serving += served;
        ended += endedInTurn;
    }

    private double cost() {
        return serving / Math.max(admitted, ended);
    }

    private void serve(long allowed) {
        long inHandshakes = 0;
        while (credit >= 1 && waiting() > 0 && lastEvent - turnStart < allowed) {
            long before = lastEvent;
            credit--;
            admitted++;
            if (takesHandshake(inHandshakes < allowed / 2)) {
                take(handshakes).serve();
                onEnded();
                inHandshakes += lastEvent - before;
            } else {
                takeRequest().serve();
                onResponding();
            }
        }
    }

    /** Handshakes take turns with normal requests. So new clients get in, and the request after a handshake finds room. */
    private boolean takesHandshake(boolean hasTime) {
        if (handshakes.size() == 0 || critical.size() > 0) {
            return false;
        }
        handshakeIsNext = !handshakeIsNext;
        return normal.size() + low.size() == 0 || handshakeIsNext && hasTime;
    }

    private WaitingList.Entry takeRequest() {
        if (critical.size() > 0) {
            return take(critical);
        }
        return normal.size() > 0 ? take(normal) : take(low);
    }

    /** If not all can be served in time, the newest are, so that those who are served do not wait. */
    private WaitingList.Entry take(WaitingList list) {
        boolean tooMany = list.size() >= MIN_WAITING_TO_REJECT && list.size() * cost() > maxLag;
        return tooMany ? list.takeNewest() : list.takeOldest();
    }

    private void rejectOverdue() {
        boolean rejected = false;
        for (int i = 0; i < lists.size(); i++) {
            WaitingList list = lists.get(i);
            while (waiting() >= MIN_WAITING_TO_REJECT && list.hasWaitedSince(waitTime - maxLag)) {
                list.takeOldest().reject();
                rejected = true;
            }
        }
        if (rejected) {
            onRead();
            sheddingUntil = lastEvent + SHEDDING_SHOWN;
        }
    }
}
