package io.weir.node.limits.decide.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.policy.api.testkit.Scale;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Whatever crashes, pauses, is lost or late: no window holds more than its limit promises. {@code -Dweir.seed=N} replays
 * one schedule and prints what happened in it.
 */
class LeaseSimulationTest {
    private static final int SCHEDULES = Scale.of(250, 100_000);

    @Test
    void noWindowEverHoldsMoreThanTheLimitPromises() {
        Long seed = Long.getLong("weir.seed");
        if (seed != null) {
            Schedules.replay(seed, Slip.NONE);
            return;
        }
        Tally tally = new Tally();
        Optional<String> broken = Schedules.firstBroken(0, SCHEDULES, Slip.NONE, tally);
        assertThat(broken).isEmpty();
        for (Fault fault : Fault.values()) {
            assertThat(tally.count(fault)).as("%s", fault).isPositive();
        }
    }

    /** The owner learns of the departure while the other nodes still use their shares. */
    @Test
    void norWhenAMemberLeavesWhileTheOwnerIsCutOff() {
        assertThat(Schedules.firstBroken(73_978, 1, Slip.NONE, new Tally())).isEmpty();
    }

    @Test
    void norWhenFaultsLastAndOverlap() {
        Tally tally = new Tally();
        for (long seed = 0; seed < Scale.of(6, 3_000); seed++) {
            new World(Setting.drawLong(seed), Slip.NONE, tally, false).run();
        }
        assertThat(tally.byShare.sum()).isPositive();
    }
}
