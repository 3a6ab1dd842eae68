package io.weir.node.limits.decide.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Whatever crashes, pauses, is lost or late: no window holds more than its limit promises. {@code -Dweir.seed=N} replays
 * one schedule and prints what happened in it.
 */
@Tag("slow")
class LeaseSimulationTest {
    @Test
    void noWindowEverHoldsMoreThanTheLimitPromises() {
        Tally tally = new Tally();
        Seeds.ofCommit(Scale.of(5_000, 100_000)).forEachInParallel(seed -> run(Setting.draw(seed), tally));
        System.out.println(tally);
        if (!Seeds.isReplay()) {
            assertThat(Fault.values()).allMatch(fault -> tally.count(fault) > 0);
        }
    }

    /** The owner learns of the departure while the other nodes still use their shares. */
    @Test
    void norWhenAMemberLeavesWhileTheOwnerIsCutOff() {
        Seeds.fixed(73_978, 1).forEach(seed -> run(Setting.draw(seed), new Tally()));
    }

    /** The others have replied to it, and then use their shares. */
    @Test
    void norWhenANewOwnerIsPausedWhileItWaitsForOneMember() {
        Seeds.fixed(118_915_779, 1).forEach(seed -> run(Setting.drawLong(seed), new Tally()));
    }

    @Test
    void norWhenTheOwnerMoves() {
        Seeds.ofCommit(Scale.of(100, 10_000)).forEachInParallel(seed -> run(Setting.drawMove(seed), new Tally()));
    }

    /** It has just joined, so it does not know for how long the partition had no owner. */
    @Test
    void norWhenANewOwnerGetsOldLeasesBackAfterSharesWereUsed() {
        Seeds.fixed(118_916_148, 1).forEach(seed -> run(Setting.drawLong(seed), new Tally()));
    }

    @Test
    void norWhenFaultsLastAndOverlap() {
        Tally tally = new Tally();
        Seeds.ofCommit(Scale.of(6, 3_000)).forEachInParallel(seed -> run(Setting.drawLong(seed), new Tally()));
        Seeds.fixed(6).forEach(seed -> run(Setting.drawLong(seed), tally));
        if (!Seeds.isReplay()) {
            assertThat(tally.byShare.sum()).isPositive();
        }
    }

    private static void run(Setting setting, Tally tally) {
        new World(setting, Slip.NONE, tally, Seeds.isReplay()).run();
    }
}
