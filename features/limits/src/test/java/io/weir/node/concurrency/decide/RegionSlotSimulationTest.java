package io.weir.node.concurrency.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Concurrency;
import io.weir.config.model.Importance;
import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Seeds;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Five regions of ten nodes. */
class RegionSlotSimulationTest {
    private static SlotWorld world(long seed, boolean scoped, int max, int queue) {
        SlotWorld world = new SlotWorld(seed, 5, 45, new Concurrency(max, queue, Duration.ofSeconds(10)));
        world.spreadOver(5, scoped);
        return world;
    }

    private static void cut(SlotWorld world, long region, double from, double until) {
        world.isCut = (one, other) ->
                world.now() > from && world.now() < until && (one % 5 == region) != (other % 5 == region);
    }

    @Test
    void eachRegionKeepsItsLimitThroughACutAndTheCrashOfACoreNode() {
        Seeds.fixed(Scale.of(2, 10)).forEach(seed -> {
            SlotWorld world = world(seed, true, 12, 500);
            world.loss = 0.01;
            // The backend counts by key, so each region uses its own.
            IntStream.range(0, 5)
                    .forEach(region ->
                            world.load(0, 12_000, 50, () -> region + 5 * world.random.nextInt(10), () -> region));
            cut(world, seed % 5, 2000, 9000);
            world.after(4000, world.nodes.getFirst()::kill);
            world.runUntil(18_000);
            assertThat(world.peak).isEqualTo(12);
            assertThat(world.requests).noneMatch(SlotWorld.Request::isRejected);
            assertThat(world.farMessages).isZero();
        });
    }

    @Test
    void aLimitOfTheGatewayHoldsThroughACutAndItsRepair() {
        Seeds.fixed(Scale.of(2, 10)).forEach(seed -> {
            SlotWorld world = world(seed, false, 100, 5000);
            world.loss = 0.01;
            world.load(0, 15_000, 300);
            cut(world, seed % 5, 5000, 7000);
            world.runUntil(21_000);

            assertThat(world.peak).isBetween(50, 100);
            assertThat(world.requests)
                    .filteredOn(one -> one.node.index % 5 != seed % 5)
                    .noneMatch(SlotWorld.Request::isRejected);
            System.out.printf("%d messages for a million%n", 1_000_000L * world.farMessages / world.requests.size());
        });
    }

    @Test
    void aClientAtItsLimitGetsItsSlotFromAnotherRegion() {
        SlotWorld world = world(1, false, 1, 0);
        for (int i = 0; i < 100; i++) {
            SlotWorld.Request request = world.send(world.random.nextInt(50), 0, Importance.NORMAL, 0);
            while (request.ended < 0) {
                world.runUntil(world.now() + 1);
            }
        }
        assertThat(world.requests).noneMatch(SlotWorld.Request::isRejected);
    }
}
