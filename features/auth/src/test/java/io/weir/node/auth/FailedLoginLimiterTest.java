package io.weir.node.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Policy.FailedLoginLimit;
import io.weir.node.auth.FailedLoginLimiter.FailedLogin;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.TestExchange;
import io.weir.node.testkit.TestHead;
import io.weir.policy.api.Blame;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FailedLoginLimiterTest {
    private static TestExchange from(int client) {
        return TestExchange.of(TestHead.of("GET /").from(192, 0, 2, client));
    }

    /** Anybody can get a name blocked, so that must not count towards the ban of the address of its owner. */
    @ParameterizedTest
    @CsvSource({
        "address,          1, bob, ADDRESS",
        "address,          2, ann,",
        "name,             2, ann, SHARED",
        "name,             1, bob,",
        "name and address, 1, ann, ADDRESS",
        "name and address, 1, bob,",
        "name and address, 2, ann,"
    })
    void aUsedUpLimitBlocksOnlyItsKey(String usedUp, int client, String name, @Nullable Blame blame) {
        FailedLoginLimiter limiter = FailedLoginLimiter.of(
                FailedLoginLimit.DEFAULT,
                "",
                policy -> (policy.name().contains("by " + usedUp + ",") ? FakePorts.NOTHING_LEFT : FakePorts.NO_LIMITS)
                        .of(policy),
                new FailedLoginLimiter.Memory());
        assertThat(limiter.charge(from(1), new FailedLogin("ann", 0, 1), later -> {}))
                .isPositive();
        TestExchange next = from(client);

        assertThat(limiter.rejectIfBlocked(next, name)).isEqualTo(blame != null);
        assertThat(next.blamed).isEqualTo(Stream.ofNullable(blame).toList());
    }
}
