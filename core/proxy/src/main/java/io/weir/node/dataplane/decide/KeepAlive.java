package io.weir.node.dataplane.decide;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides how long connections to an endpoint may be idle. A request that crosses the endpoint's close may or may not have been
 * processed, so one that cannot be repeated only gets a connection that is far from that time. Not thread-safe.
 */
public final class KeepAlive {
    private static final long SECOND = 1_000_000_000L;
    /** Below the default timeouts of all common servers. */
    private static final long SAFE_WHEN_UNKNOWN = SECOND / 2;

    private static final Pattern TIMEOUT = Pattern.compile("(?i)\\btimeout *= *\"?(\\d{1,6})\\b");

    private long announced = Long.MAX_VALUE;
    private long learned = Long.MAX_VALUE;
    private long learnedAt;

    /** Takes the value of a {@code Keep-Alive} header; empty if the response has none. */
    public void announce(String header) {
        Matcher timeout = TIMEOUT.matcher(header);
        long nanos = timeout.find() ? Long.parseLong(timeout.group(1)) * SECOND : -1;
        announced = nanos < 0 ? Long.MAX_VALUE : nanos - Math.min(SECOND, nanos / 2);
    }

    /** The endpoint has closed a connection after it was idle for so long. */
    public void closedAfter(long idleNanos, long nowNanos) {
        learned = idleNanos;
        learnedAt = nowNanos;
    }

    /** When an idle connection is closed. */
    public long maxIdle(long configuredNanos) {
        return Math.min(configuredNanos, announced);
    }

    /** Whether a request that cannot be repeated may use the connection. */
    public boolean isSafe(long idleNanos, long nowNanos) {
        // A restart looks like a very short timeout, so short times are forgotten soon.
        boolean known = learned != Long.MAX_VALUE && nowNanos - learnedAt < Math.max(2 * SECOND, 100 * learned);
        long limit = known ? Math.min(announced, learned / 2) : announced;
        return idleNanos < (limit == Long.MAX_VALUE ? SAFE_WHEN_UNKNOWN : limit);
    }
}
