package io.weir.node.limits.decide.sim;

import static io.weir.node.limits.decide.sim.Setting.MS;
import static io.weir.node.limits.decide.sim.Setting.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Policy.WhenOwnerLost;
import io.weir.node.limits.decide.BucketKey;
import io.weir.node.limits.decide.LimitSpec;
import io.weir.node.limits.decide.sim.Setting.Planned;
import io.weir.node.limits.decide.sim.Setting.WireSetting;
import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The cost of limits follows their traffic, and they hold with many edge nodes. */
@Tag("slow")
final class LeaseScaleTest {

    private static final BucketKey KEY = BucketKey.of(new LimitSpec("sim", 400, 400, WhenOwnerLost.SHARE), "k");

    /** Three core nodes and the edge nodes, with requests that the test sends. */
    private static final class Run {
        final Tally tally = new Tally();
        final World world;
        int admitted;
        int denied;

        Run(long seed, int edges) {
            Setting setting =
                    new Setting(seed, 3, List.of(KEY), 0, WireSetting.QUIET, Traffic.Demand.SCRIPTED, List.of());
            world = new World(setting, Slip.NONE, tally, false);
            world.edges(edges);
            world.onAdmission(() -> admitted++);
            world.onDenial((_, _) -> denied++);
            world.begin();
            pass(SECOND);
        }

        /** Returns the messages and timer runs in that time. */
        long pass(long nanos) {
            long before = tally.steps.sum();
            world.scheduler().runUntil(world.scheduler().now() + nanos);
            return tally.steps.sum() - before;
        }

        void requestOnAll() {
            world.cluster().able().forEach(node -> node.request(KEY));
        }
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "CRASH",
                "OWNER_CRASH",
                "OWNER_PAUSE",
                "HANDOVER",
                "JOIN",
                "LEAVE",
                "EDGES_JOIN",
                "EDGES_END",
                "STORM"
            })
    void withoutRequestsNoMessageIsSentAndNoTimerRuns(Fault before) {
        Seeds.fixed(Scale.of(4, 200)).forEach(seed -> {
            Run run = new Run(seed, 4);
            run.requestOnAll();
            new Chaos(run.world, new SplittableRandom(seed))
                    .plan(List.of(new Planned(before, seed % 2 * 20 * SECOND, SECOND)));
            run.pass(50 * SECOND);
            assertThat(run.pass(600 * SECOND)).isZero();

            run.admitted = 0;
            SimNode node = run.world.cluster().able().getFirst();
            for (int i = 0; i < KEY.limit().burst(); i++) {
                node.request(KEY);
            }
            run.pass(50 * MS);
            assertThat(run.admitted).as("the whole burst at once").isEqualTo(400);
        });
    }

    @Test
    void anEdgeNodeWithFewRequestsIsNotPinged() {
        long alone = stepsForEdgesAtOneRequestASecond(1);
        // A request, its grant and the lease's return, and a few timer runs. Pings would add 30 steps a second.
        assertThat(stepsForEdgesAtOneRequestASecond(21) - alone).isLessThan(20 * 10 * 7);
    }

    @Test
    void requestsThatAreResentToASlowOwnerStartNoPings() {
        Run run = new Run(1, 20);
        run.pass(20 * SECOND);
        run.requestOnAll();
        run.pass(5 * SECOND);
        long quiet = run.pass(SECOND);

        SimNode owner = Objects.requireNonNull(run.world.placement().ownerOr(null));
        owner.pause(1_300 * MS);
        run.requestOnAll();
        run.pass(6 * SECOND);

        assertThat(run.admitted).as("all but one on the paused node").isEqualTo(2 * 23 - 1);
        // Pings would add 30 steps a second for each edge node.
        assertThat(run.pass(SECOND) - quiet).isLessThan(20 * 10);
    }

    private static long stepsForEdgesAtOneRequestASecond(int edges) {
        Run run = new Run(1, edges);
        run.pass(20 * SECOND);
        long steps = 0;
        for (int i = 0; i < 10; i++) {
            run.requestOnAll();
            steps += run.pass(SECOND);
        }
        assertThat(run.admitted).isEqualTo(10 * (3 + edges));
        return steps;
    }

    @Test
    void edgeNodesWithoutRequestsAddNothingToTheCostOfOthers() {
        // From 78 edge nodes on, the bucket is too small for credit, which would save messages.
        assertThat(stepsForOneBusyEdge(Scale.of(110, 197))).isLessThan(stepsForOneBusyEdge(78) * 11 / 10);
    }

    private static long stepsForOneBusyEdge(int edges) {
        Run run = new Run(1, edges);
        run.pass(20 * SECOND);
        SimNode edge = run.world.cluster().able().stream()
                .filter(SimNode::isEdge)
                .findFirst()
                .orElseThrow();
        long steps = 0;
        for (int i = 0; i < 100; i++) {
            edge.request(KEY);
            steps += run.pass(100 * MS);
        }
        assertThat(run.admitted).isEqualTo(100);
        return steps;
    }

    @Test
    void afterARestRequestsWaitForTheSuccessorOfACrashedOwner() {
        Seeds.fixed(Scale.of(4, 200)).forEach(seed -> {
            Run run = new Run(seed, 2);
            run.pass(20 * SECOND);
            Objects.requireNonNull(run.world.placement().ownerOr(null)).end();
            run.requestOnAll();
            run.pass(15 * SECOND);
            assertThat(List.of(run.admitted, run.denied)).containsExactly(4, 0);
        });
    }

    @Test
    void anOwnerThatHasStalledDeniesNobodyFarBelowTheLimit() {
        Seeds.fixed(Scale.of(20, 200)).forEach(seed -> {
            Run run = new Run(seed, 0);
            run.pass(6 * SECOND);
            run.requestOnAll();
            run.pass(SECOND);
            SimNode owner = Objects.requireNonNull(run.world.placement().ownerOr(null));
            owner.pause(2 * SECOND);
            run.world.scheduler().after(MS, owner, () -> owner.request(KEY));
            run.pass(4 * SECOND);
            assertThat(List.of(run.admitted, run.denied)).containsExactly(4, 0);
        });
    }

    @Test
    void afterARestANodeThatIsCutOffServesItsShare() {
        Run run = new Run(1, 1);
        run.pass(20 * SECOND);
        SimNode edge = run.world.cluster().able().stream()
                .filter(SimNode::isEdge)
                .findFirst()
                .orElseThrow();
        run.world.cluster().ableCores().forEach(core -> run.world.wire().breakLink(edge, core, 60 * SECOND));
        edge.request(KEY);
        run.pass(4 * SECOND);
        assertThat(run.admitted).isZero();
        run.pass(SECOND);
        assertThat(List.of(run.admitted, run.denied)).containsExactly(1, 0);
    }

    @Test
    void theLimitIsAvailableAgainSoonAfterAllEdgeNodesHaveEnded() {
        Seeds.fixed(Scale.of(1, 20)).forEach(seed -> {
            World world = saturated(seed, 22, 14, List.of(new Planned(Fault.EDGES_END, 8 * SECOND, 0)));
            List<Long> admissions = new ArrayList<>();
            world.onAdmission(() -> admissions.add(world.scheduler().now()));
            world.run();
            assertThat(admissions.stream().filter(at -> at >= 10 * SECOND).count())
                    .isGreaterThan(4 * 400 * 95 / 100);
        });
    }

    /** To 50 nodes, and to 200 in a long run. {@link World} checks each admission. */
    @Test
    void theLimitHoldsWhileAClusterDoublesAndLosesItsOwner() {
        Seeds.fixed(Scale.of(1, 20)).forEach(seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            List<Planned> faults = new ArrayList<>();
            for (Fault fault : List.of(Fault.EDGES_JOIN, Fault.OWNER_CRASH, Fault.PARTITION, Fault.JOIN)) {
                faults.add(new Planned(fault, random.nextLong(6 * SECOND, 8 * SECOND), 3 * SECOND));
            }
            World world = saturated(seed, Scale.of(23, 98), 17, faults);
            world.run();
            assertThat(world.tally().admissions.sum()).isGreaterThan(7 * 400);
        });
    }

    private static World saturated(long seed, int edges, int seconds, List<Planned> faults) {
        Setting setting = new Setting(
                seed, 3, List.of(KEY), seconds * SECOND, WireSetting.QUIET, Traffic.Demand.SATURATED, faults);
        World world = new World(setting, Slip.NONE, new Tally(), false);
        world.edges(edges);
        return world;
    }
}
