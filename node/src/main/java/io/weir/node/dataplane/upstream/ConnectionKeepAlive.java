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
    private long activityAt;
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
        activityAt = now;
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

    /** Records data other than a ping ack. */
    void onActivity() {
        activityAt = receivedAt;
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
        return quietSince + (activityAt == receivedAt ? QUIET_NANOS : STILL_NANOS);
    }

    Action check(long now, long idleNanos) {
        if (now - next(idleNanos) < 0) {
            return Action.WAIT;
        }
        return pingSent ? Action.DEAD : busy ? Action.ASK : Action.LEAVE;
    }
}
