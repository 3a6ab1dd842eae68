package io.weir.node.auth.decide;

/**
 * The timeouts of a login session. Pure; times are Unix seconds.
 *
 * @param lifetimeSeconds since login
 * @param idleSeconds since the last activity recorded in the cookie
 */
public record SessionTimeouts(long lifetimeSeconds, long idleSeconds) {
    /** When the session expires. */
    public long end(long started, long seen) {
        return Math.min(started + lifetimeSeconds, seen + idleSeconds);
    }

    /** Whether to refresh the cookie's last-seen time: after a quarter of the idle timeout, not on every request. */
    public boolean isRenewalDue(long started, long seen, long now) {
        return now - seen >= idleSeconds / 4 && end(started, seen) < started + lifetimeSeconds;
    }
}
