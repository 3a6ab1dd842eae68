package io.weir.node.dataplane.upstream;

/** Keep-alive and idle decisions for one {@link SharedConnection}. Takes the time and returns an action. Single-threaded. */
final class Pulse {
    /** Silence on a busy connection before a ping is sent. */
    static final long QUIET_NANOS = 20_000_000_000L;

    /** The ping interval while only ping acks arrive. gRPC servers reject pings less than five minutes apart. */
    static final long STILL_NANOS = 305_000_000_000L;

    /** Timeout for the ping ack. */
    static final long ANSWER_NANOS = 10_000_000_000L;

    /** An exchange abandoned after this much silence makes the connection suspect. */
    static final long SUSPECT_NANOS = 1_000_000_000L;

    private boolean busy;
    private boolean asked;
    private boolean suspect;
    private long askedAt;
    private long heardAt;
    private long newsAt;
    private long since;

    enum Beat {
        WAIT,
        /** Send a ping. */
        ASK,
        /** Close the idle connection. */
        LEAVE,
        /** The ping timed out. */
        DEAD
    }

    Pulse(long now) {
        heardAt = now;
        newsAt = now;
        since = now;
    }

    /** Called when an idle connection gets an exchange. */
    void busy(long now) {
        busy = true;
        since = now;
    }

    /** The last exchange has ended. */
    void idle(long now) {
        busy = false;
        since = now;
    }

    /** Records received data. Returns whether the connection stops being suspect. */
    boolean heard(long now) {
        boolean relieved = suspect;
        heardAt = now;
        asked = false;
        suspect = false;
        return relieved;
    }

    /** Records data other than a ping ack. */
    void heardNews() {
        newsAt = heardAt;
    }

    /** Whether to withhold new exchanges until data arrives. */
    boolean isSuspect() {
        return suspect;
    }

    /** Records an abandoned exchange sent at {@code sentAt}. Returns whether to ping now. */
    boolean suspects(long sentAt, long now) {
        if (heardAt - sentAt >= 0 || now - sentAt <= SUSPECT_NANOS) {
            return false;
        }
        boolean first = !suspect;
        suspect = true;
        return first;
    }

    /** Records a sent ping. */
    void asked(long now) {
        if (!asked) {
            asked = true;
            askedAt = now;
        }
    }

    /** The time of the next check. */
    long next(long idleNanos) {
        if (asked) {
            return askedAt + ANSWER_NANOS;
        }
        if (!busy) {
            return since + idleNanos;
        }
        long quietSince = heardAt - since > 0 ? heardAt : since;
        return quietSince + (newsAt == heardAt ? QUIET_NANOS : STILL_NANOS);
    }

    Beat look(long now, long idleNanos) {
        if (now - next(idleNanos) < 0) {
            return Beat.WAIT;
        }
        return asked ? Beat.DEAD : busy ? Beat.ASK : Beat.LEAVE;
    }
}
