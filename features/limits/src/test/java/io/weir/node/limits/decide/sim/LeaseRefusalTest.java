package io.weir.node.limits.decide.sim;

import static io.weir.node.limits.decide.sim.Setting.MS;
import static io.weir.node.limits.decide.sim.Setting.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Policy.WhenOwnerLost;
import io.weir.node.limits.decide.LimitSpec;
import io.weir.node.limits.decide.sim.Setting.Planned;
import io.weir.node.limits.decide.sim.Setting.WireSetting;
import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Clients within their limits who change nodes with each request are never refused. */
class LeaseRefusalTest {
    private static final int SCHEDULES = Scale.of(100, 20_000);
    private static final long[] BURSTS = {1, 2, 3, 5, 10, 30, 100, 300};

    @Test
    void refusesNobodyWithinTheLimitWhateverNodeIsAsked() {
        assertNobodyIsRefused(Traffic.Demand.WITHIN, List.of());
    }

    @Test
    void refusesNobodyWithinTheLimitWhileNodesStopAndStartAsPlanned() {
        assertNobodyIsRefused(Traffic.Demand.WITHIN, List.of(Fault.HANDOVER, Fault.JOIN, Fault.LEAVE));
    }

    /** Slow coordinators, late messages, handovers that are lost: whoever is far below the limit does not notice. */
    @Test
    void refusesNobodyFarBelowTheLimitButJustAfterACrash() {
        assertNobodyIsRefused(Traffic.Demand.FAR_WITHIN, Fault.PLANNED);
    }

    /** Clients begin half a second after the nodes, and wait for the first owner. */
    @Test
    void refusesNobodyFarBelowTheLimitOfANewClusterWhosePartitionIsNotPlacedYet() {
        assertNobodyIsRefused(Traffic.Demand.FAR_WITHIN, List.of(), 3 * SECOND);
    }

    private static List<Planned> faults(long seed, List<Fault> kinds) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Planned> faults = new ArrayList<>();
        int count = kinds.isEmpty() ? 0 : kinds.contains(Fault.CRASH) ? 2 : 1;
        for (int i = 0; i < count; i++) {
            Fault fault = kinds.get(random.nextInt(kinds.size()));
            faults.add(new Planned(fault, random.nextLong(SECOND, 5 * SECOND), random.nextLong(SECOND / 5, SECOND)));
        }
        return faults;
    }

    /** Whether a fault that costs a whole node or its connections has just happened. */
    private static boolean isExcused(List<Planned> faults, long now) {
        return faults.stream()
                .filter(planned -> planned.fault() != Fault.HANDOVER
                        && planned.fault() != Fault.JOIN
                        && planned.fault() != Fault.LEAVE)
                .anyMatch(planned -> now >= planned.at() && now < planned.at() + planned.length() + 2 * SECOND);
    }

    private static void assertNobodyIsRefused(Traffic.Demand demand, List<Fault> kinds) {
        assertNobodyIsRefused(demand, kinds, 0);
    }

    /** {@code -Dweir.seed=N} replays one schedule and prints what happened in it. */
    private static void assertNobodyIsRefused(Traffic.Demand demand, List<Fault> kinds, long latestPlacement) {
        Tally tally = new Tally();
        Seeds.ofCommit(SCHEDULES).forEach(seed -> {
            Setting setting = setting(seed, demand, faults(seed, kinds));
            World world = new World(setting, Slip.NONE, tally, Seeds.isReplay());
            world.placeAfter(latestPlacement == 0 ? 0 : new SplittableRandom(seed).nextLong(latestPlacement));
            world.onDenial((node, _) -> complain(world, setting, node));
            world.run();
        });
        assertThat(tally.admissions.sum()).isPositive();
    }

    private static void complain(World world, Setting setting, SimNode node) {
        long now = world.scheduler().now();
        // A node that joins while there is no owner has no share.
        boolean joined = setting.demand() == Traffic.Demand.FAR_WITHIN
                && Integer.parseInt(node.name().substring("node".length())) >= setting.nodes();
        // Without a majority, the requests that have waited get a share that starts empty.
        boolean isolated = node.leases().counts().isolated() > 0;
        // A real node finishes its requests before it leaves. A simulated one can still have one that waits for an
        // owner.
        boolean left = node.view().hasRemoved(node.name());
        if (!joined && !isolated && !left && !isExcused(setting.faults(), now)) {
            throw new World.Broken("seed " + setting.seed() + ": at " + now / 1e9 + " s " + node + " refuses one of "
                    + setting.keys().getFirst().limit() + "; " + setting.faults());
        }
    }

    private static Setting setting(long seed, Traffic.Demand demand, List<Planned> faults) {
        SplittableRandom random = new SplittableRandom(seed ^ 0x1234567L);
        boolean far = demand == Traffic.Demand.FAR_WITHIN;
        // Of a bucket smaller than the cluster some nodes have no share.
        long burst = BURSTS[random.nextInt(far ? 4 : 0, BURSTS.length)];
        // What is refilled while a message is under way must be little beside a tenth of the burst.
        double fastest = Math.min(1_000, 30.0 * burst);
        // What is far below a limit is also far below a node's part of it, and that gains a token in a second.
        double slowest = far ? 6 : burst / 20.0;
        double rate = Math.exp(random.nextDouble(Math.log(slowest), Math.log(Math.max(slowest + 1, fastest))));
        LimitSpec limit = new LimitSpec("sim", rate, burst, WhenOwnerLost.SHARE);
        WireSetting wire = new WireSetting(0, 0, 0, MS / 2, 0);
        return new Setting(
                seed,
                3 + random.nextInt(3),
                Setting.keys(limit, 1),
                (faults.isEmpty() ? 5 : 14) * SECOND,
                wire,
                demand,
                faults);
    }
}
