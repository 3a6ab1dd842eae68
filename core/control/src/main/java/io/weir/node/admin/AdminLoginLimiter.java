package io.weir.node.admin;

import io.weir.config.model.Policy;
import io.weir.config.model.RequestKey;
import io.weir.node.state.Limiter;
import io.weir.node.state.Limiter.LimitStatus;
import io.weir.node.state.Limiter.Limiters;
import io.weir.protocol.http.value.ClientAddress;
import java.net.InetAddress;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Slows brute-force attacks. Invalid credentials count against an exact cluster-wide limit per address. An address that
 * exhausts it is blocked until a token is refilled. Thread-safe, never blocks.
 */
final class AdminLoginLimiter {
    /** The name cannot collide with that of a configured policy. */
    private static final Policy.RateLimit LIMIT = new Policy.RateLimit(
            "wrong credentials for the admin API", RequestKey.ADDRESS, 0.5, 20, Policy.WhenOwnerLost.SHARE);

    private static final long MIN_NANOS = 1_000_000_000L;
    private static final int MAX_ADDRESSES = 10_000;

    private final Limiter limiter;
    private final Executor executor;
    private final Map<String, Long> untilNanos = new ConcurrentHashMap<>();

    AdminLoginLimiter(Limiters limiters, Executor executor) {
        this.limiter = limiters.of(LIMIT);
        this.executor = executor;
    }

    static String key(InetAddress address) {
        return ClientAddress.key(address.getAddress());
    }

    /** Nanoseconds for which the key remains blocked; 0 if it is not. */
    long blockedNanos(String key, long nowNanos) {
        Long until = untilNanos.get(key);
        if (until == null) {
            return 0;
        }
        if (until - nowNanos > 0) {
            return until - nowNanos;
        }
        untilNanos.remove(key, until);
        return 0;
    }

    void recordFailure(String key, long nowNanos) {
        byte[] bytes = HexFormat.of().parseHex(key);
        LimitStatus response = new LimitStatus();
        Limiter.Admission admission = limiter.admit(bytes, 0, bytes.length, nowNanos, response);
        if (admission == Limiter.Admission.WAIT) {
            limiter.await(bytes, 0, bytes.length, executor, (later, said) -> decided(key, later, said));
        } else {
            decided(key, admission, response);
        }
    }

    private void decided(String key, Limiter.Admission admission, LimitStatus response) {
        if (admission != Limiter.Admission.DENIED) {
            return;
        }
        long now = System.nanoTime();
        if (untilNanos.size() >= MAX_ADDRESSES) {
            untilNanos.values().removeIf(until -> until - now <= 0);
        }
        if (untilNanos.size() < MAX_ADDRESSES) {
            untilNanos.put(key, now + Math.max(MIN_NANOS, response.resetNanos()));
        }
    }
}
