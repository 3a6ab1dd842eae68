package io.weir.node.limits.decide.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.policy.api.testkit.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The simulator sees what it is there to see: each known mistake breaks the promise within a few thousand schedules. */
@Tag("slow")
class LeaseSlipsTest {
    private static final int ENOUGH = 5_000;

    @ParameterizedTest
    @EnumSource(Slips.class)
    void eachKnownMistakeIsSeen(Slips slip) {
        Tally tally = new Tally();
        assertThat(Seeds.anyFixed(0, ENOUGH, seed -> new World(Setting.draw(seed), slip, tally, false).breaks()))
                .as("%s, %s", slip, tally)
                .isTrue();
    }
}
