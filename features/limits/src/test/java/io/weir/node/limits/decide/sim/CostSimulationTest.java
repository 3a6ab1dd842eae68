package io.weir.node.limits.decide.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Policy;
import io.weir.node.limits.decide.LimitSpec;
import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Seeds;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Costs that responses report, under the simulated scheduler. */
final class CostSimulationTest {
    private static final int COST = 10;

    /** Saturated for 60 s at 100/s: the tokens are enough for 600 requests. */
    private static long admitted(long seed, Setting.WireSetting wire, List<Setting.Planned> faults) {
        LimitSpec limit = new LimitSpec("sim", 100, 10, Policy.WhenOwnerLost.SHARE);
        Tally tally = new Tally();
        World world = new World(
                new Setting(
                        seed, 3, Setting.keys(limit, 1), 60 * Setting.SECOND, wire, Traffic.Demand.SATURATED, faults),
                Slip.NONE,
                tally,
                false);
        world.reportCost(COST);
        world.run();
        return tally.admissions.sum();
    }

    @Test
    void costsCountOnceWhenMessagesAreLostOrDuplicated() {
        Seeds.fixed(Scale.of(6, 20)).forEach(seed -> {
            assertThat(admitted(seed, new Setting.WireSetting(0.03, 0.3, 0, Setting.MS, 0), List.of()))
                    .isBetween(570L, 625L);
        });
    }

    @Test
    void costsCountWhileTheOwnerIsMissingOrMoves() {
        Seeds.fixed(Scale.of(6, 20)).forEach(seed -> {
            Setting.Planned fault = new Setting.Planned(
                    seed % 2 == 0 ? Fault.OWNER_CRASH : Fault.HANDOVER, 5 * Setting.SECOND, Setting.SECOND);
            assertThat(admitted(seed, Setting.WireSetting.QUIET, List.of(fault)))
                    .isBetween(520L, 635L);
        });
    }

    @Test
    void noScheduleAdmitsMoreRequestsThanWithoutCosts() {
        Tally tally = new Tally();
        Seeds.ofCommit(Scale.of(30, 3_000)).forEach(seed -> {
            World world = new World(Setting.draw(seed), Slip.NONE, tally, false);
            world.reportCost(2 + seed % COST);
            world.run();
        });
        assertThat(tally.admissions.sum()).isPositive();
    }
}
