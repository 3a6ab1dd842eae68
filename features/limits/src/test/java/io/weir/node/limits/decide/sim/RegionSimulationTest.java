package io.weir.node.limits.decide.sim;

import static io.weir.node.limits.decide.sim.Setting.MS;
import static io.weir.node.limits.decide.sim.Setting.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Policy;
import io.weir.node.limits.decide.BucketKey;
import io.weir.node.limits.decide.LimitSpec;
import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Scheduler;
import io.weir.policy.api.testkit.Seeds;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Limits over several regions. {@link World} checks the bound at each admission: in each region, or in sum. */
@Tag("slow")
class RegionSimulationTest {
    /** Within a region, messages keep their order. */
    private static final Setting.WireSetting LAN = new Setting.WireSetting(0, 0, 0, 1, 0);

    private final Tally tally = new Tally();
    private int requests;
    private int denials;

    /** Five regions of ten nodes. The first five nodes are the core nodes. */
    private World five(long seed, boolean scoped, double rate, long burst, Traffic.Demand demand) {
        return world(seed, new Regions(5, 20 * MS, 250 * MS, 0.01, scoped), 45, rate, burst, demand);
    }

    private World world(long seed, Regions regions, int edges, double rate, long burst, Traffic.Demand demand) {
        World world = new World(
                new Setting(seed, regions.count(), List.of(key(rate, burst)), 0, LAN, demand, List.of()),
                Slip.NONE,
                tally,
                false);
        world.wire().regions = regions;
        world.edges(edges);
        world.onDenial((_, _) -> denials++);
        world.begin();
        return world;
    }

    private static BucketKey key(double rate, long burst) {
        return BucketKey.of(new LimitSpec("sim", rate, burst, Policy.WhenOwnerLost.SHARE), "k");
    }

    /** Runs until that second, with requests at random times to any of the nodes. */
    private void load(World world, List<SimNode> nodes, BucketKey key, double perSecond, int until) {
        SplittableRandom random = new SplittableRandom(until);
        while (world.scheduler().now() < until * SECOND) {
            SimNode node = nodes.get(random.nextInt(nodes.size()));
            requests += node.isAlive() && node.request(key) ? 1 : 0;
            world.scheduler().runUntil(world.scheduler().now() + (long) (random.nextExponential() * 1e9 / perSecond));
        }
    }

    private static void cut(World world, int region, long length) {
        world.wire()
                .cut(
                        world.nodes().stream()
                                .filter(node -> node.region == region)
                                .collect(Collectors.toSet()),
                        length);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theBoundHoldsThroughCutsCrashesAndReturns(boolean scoped) {
        Seeds.fixed(Scale.of(1, 30)).forEach(seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            double rate = scoped && random.nextInt(4) == 0 ? 0.9 : random.nextInt(2, 100);
            World world = five(seed, scoped, rate, random.nextInt(1, 200), Traffic.Demand.DRAWN);
            Scheduler time = world.scheduler();
            SimNode core = world.nodes().get(random.nextInt(5));
            time.after(
                    random.nextLong(8 * SECOND), () -> cut(world, random.nextInt(5), random.nextLong(1, 4 * SECOND)));
            time.after(
                    random.nextLong(8 * SECOND),
                    () -> world.nodes().get(random.nextInt(10)).pause(2 * SECOND));
            time.after(random.nextLong(12 * SECOND), world.nodes().get(random.nextInt(5, 50))::end);
            time.after(random.nextLong(8 * SECOND), core, () -> {
                if (scoped && random.nextBoolean()) {
                    core.resign();
                }
                core.end();
                if (random.nextBoolean()) {
                    world.cluster().ended(core);
                }
                time.after(random.nextLong(8 * SECOND), () -> world.newcomer(false, core.region));
            });
            time.runUntil(20 * SECOND);
            cut(world, random.nextInt(5), 60 * SECOND);
            time.runUntil(28 * SECOND);
        });
        assertThat(denials).isPositive();
    }

    @Test
    void aRegionalLimitNeedsNoOtherRegionAlsoAfterARest() {
        World world = five(1, true, 100, 100, Traffic.Demand.SCRIPTED);
        cut(world, 0, 100 * SECOND);
        world.scheduler().runUntil(SECOND);
        load(world, world.nodes(), key(100, 100), 300, 12);
        world.scheduler().runUntil(30 * SECOND);
        tally.steps.reset();
        world.scheduler().runUntil(40 * SECOND);
        assertThat(tally.steps.sum()).as("messages and timers at rest").isZero();
        load(world, world.nodes(), key(100, 100), 300, 45);

        assertThat(denials).isZero();
        assertThat(tally.farMessages.sum()).isZero();
        assertThat(tally.delayed.sum()).isLessThan(requests / 100);
    }

    /** The clients live on their burst, so a new owner with empty buckets would deny them. */
    @ParameterizedTest
    @CsvSource({"1, true", "0.5, true", "0.5, false"})
    void theBucketsMoveToAnEdgeNodeAndBack(double rate, boolean orderly) {
        World world = five(2, true, rate, 400, Traffic.Demand.SCRIPTED);
        SimNode core = world.nodes().getFirst();
        load(world, world.nodes(), key(rate, 400), 50, 8);
        if (orderly) {
            core.resign();
        }
        core.end();
        world.cluster().ended(core);
        load(world, world.nodes(), key(rate, 400), 50, 12);
        assertThat(world.nodes())
                .filteredOn(node -> node.isEdge() && node.limits().owned() > 0)
                .hasSize(1);
        world.newcomer(false, 0);
        load(world, world.nodes(), key(rate, 400), 50, 30);

        assertThat(denials).isZero();
        assertThat(world.nodes())
                .filteredOn(node -> node.isAlive() && node.limits().owned() > 0)
                .hasSize(5)
                .noneMatch(SimNode::isEdge);
    }

    @ParameterizedTest
    @CsvSource({"100, 80, 10, 0", "100, 150, 150, 0.36", "1000, 500, 2, 0"})
    void leasesFromAFarOwnerLastForTheRoundTrip(int rate, int perSecond, int maxMeanWaitMillis, double maxDenied) {
        World world = world(3, new Regions(3, 100 * MS, 100 * MS, 0, false), 0, rate, rate, Traffic.Demand.SCRIPTED);

        List<SimNode> far = world.nodes().stream()
                .filter(node -> node.seat() == null)
                .limit(1)
                .toList();
        measure(world, perSecond > rate ? world.nodes() : far, rate, perSecond);

        assertThat(tally.delayedNanos.sum() / requests).isLessThan(maxMeanWaitMillis * MS);
        assertThat((double) denials / requests).isLessThanOrEqualTo(maxDenied);
    }

    @ParameterizedTest
    @CsvSource({"1000, 500", "10000, 5000"})
    void fiftyNodesShareALimitOfTheGateway(int rate, int perSecond) {
        World world = five(4, false, rate, rate, Traffic.Demand.SCRIPTED);

        measure(world, world.nodes(), rate, perSecond);
        assertThat(denials).isZero();
    }

    /** Prints the figures of {@code docs/dev/limits.md}. */
    private void measure(World world, List<SimNode> nodes, int rate, int perSecond) {
        load(world, nodes, key(rate, rate), perSecond, 10);
        List.of(tally.delayed, tally.delayedNanos, tally.farMessages, tally.farBytes)
                .forEach(LongAdder::reset);
        requests = 0;
        denials = 0;
        load(world, nodes, key(rate, rate), perSecond, 20);
        System.out.printf(
                "%d a second on %d nodes under %d/s: %d %% denied, %d %% wait for %d ms; %d messages and %d MB for a million%n",
                perSecond,
                nodes.size(),
                rate,
                100 * denials / requests,
                100 * tally.delayed.sum() / requests,
                tally.delayedNanos.sum() / Math.max(1, tally.delayed.sum()) / MS,
                1_000_000 * tally.farMessages.sum() / requests,
                tally.farBytes.sum() / requests);
    }
}
