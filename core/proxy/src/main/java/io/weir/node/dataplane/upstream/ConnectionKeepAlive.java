package io.weir.node.dataplane.upstream;

/** Keep-alive and idle decisions for one {@link Http2UpstreamConnection}. Takes the time and returns an action. Single-threaded. */
final class ConnectionKeepAlive {
    /** Silence on a busy connection before a ping is sent. */
    static final long QUIET_NANOS = 20_000_000_000L;

    /** The ping interval while only ping acks arrive. gRPC servers reject pings less than five minutes apart. */
    static final long STILL_NANOS = 305_000_000_000L;

    /** Timeout for the ping ack. */
    static final long PING_TIMEOUT_NANOS = 10_000_000_000L;

    /** An exchange abandoned after this much silence makes the connection suspect. */
    static final long SUSPECT_NANOS = 1_000_000_000L;

    private boolean busy;
    private boolean pingSent;
    private boolean suspect;
    private long pingSentAt;
    private long receivedAt;
    /** Whether only ping acks have arrived since the last ping. */
    private boolean still;

    private long since;

    enum Action {
        WAIT,
        /** Send a ping. */
        ASK,
        /** Close the idle connection. */
        LEAVE,
        /** The ping timed out. */
        DEAD
    }

    ConnectionKeepAlive(long now) {
        receivedAt = now;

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
    boolean onReceived(long now) {
        boolean relieved = suspect;
        receivedAt = now;
        pingSent = false;
        suspect = false;
        return relieved;
    }

    /** Records a response head or data. Returns whether {@link #next} has become earlier. */
    boolean onActivity() {
        boolean earlier = still;
        still = false;
        return earlier;
    }

    /** Whether to withhold new exchanges until data arrives. */
    boolean isSuspect() {
        return suspect;
    }

    /** Records an abandoned exchange sent at {@code sentAt}. Returns whether to ping now. */
    boolean suspects(long sentAt, long now) {
        if (receivedAt - sentAt >= 0 || now - sentAt <= SUSPECT_NANOS) {
            return false;
        }
        boolean first = !suspect;
        suspect = true;
        return first;
    }

    /** Records a sent ping. */
    void pingSent(long now) {
        still = true;
        if (!pingSent) {
            pingSent = true;
            pingSentAt = now;
        }
    }

    /** The time of the next check. */
    long next(long idleNanos) {
        if (pingSent) {
            return pingSentAt + PING_TIMEOUT_NANOS;
        }
        if (!busy) {
            return since + idleNanos;
        }
        long quietSince = receivedAt - since > 0 ? receivedAt : since;
        return quietSince + (still ? STILL_NANOS : QUIET_NANOS);
    }

    Action check(long now, long idleNanos) {
        if (now - next(idleNanos) < 0) {
            return Action.WAIT;
        }
        return pingSent ? Action.DEAD : busy ? Action.ASK : Action.LEAVE;
    }
}
