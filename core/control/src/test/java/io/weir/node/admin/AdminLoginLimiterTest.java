package io.weir.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

final class AdminLoginLimiterTest {
    private static final String KEY = "0a000001";
    private static final int MAX_ADDRESSES = 10_000;

    private final FakeGuessLimit limit = new FakeGuessLimit();
    private final AdminLoginLimiter logins = new AdminLoginLimiter(_ -> limit, Runnable::run);
    private final long start = System.nanoTime();

    @Test
    void anAddressIsBlockedFromItsFirstDenialUntilTheNextToken() {
        limit.left.set(1);
        logins.recordFailure(KEY, start);
        assertThat(logins.blockedNanos(KEY, start)).isZero();

        logins.recordFailure(KEY, start);
        long blocked = logins.blockedNanos(KEY, start);
        assertThat(blocked).isGreaterThanOrEqualTo(limit.resetNanos);
        assertThat(logins.blockedNanos("0a000002", start)).isZero();
        assertThat(logins.blockedNanos(KEY, start + blocked - 1)).isEqualTo(1);
        assertThat(logins.blockedNanos(KEY, start + blocked)).isZero();
    }

    @Test
    void aFullTableKeepsItsBlocksAndTakesNoMore() {
        limit.left.set(0);
        limit.resetNanos = Duration.ofDays(1).toNanos();
        for (int address = 0; address <= MAX_ADDRESSES; address++) {
            logins.recordFailure(key(address), start);
        }

        assertThat(logins.blockedNanos(key(0), start)).isPositive();
        assertThat(logins.blockedNanos(key(MAX_ADDRESSES - 1), start)).isPositive();
        assertThat(logins.blockedNanos(key(MAX_ADDRESSES), start)).isZero();
    }

    private static String key(int address) {
        return HexFormat.of().toHexDigits(address);
    }
}
