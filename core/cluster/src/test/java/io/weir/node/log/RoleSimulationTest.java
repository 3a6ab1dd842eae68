package io.weir.node.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Core nodes are lost and replaced by edge nodes, under the faults of {@link LogSimulationTest} and with its invariants. */
@ExtendWith(LibraryErrors.class)
@Tag("slow")
class RoleSimulationTest {
    /** An appointment that got lost has to expire. */
    private static final long SETTLING_MILLIS = 70_000;

    @Test
    void keepsThreeVotersAndAllAcknowledgedWrites() {
        Seeds.ofCommit(Scale.of(12, 1_500)).forEachInParallel(RoleSimulationTest::run);
    }

    @Test
    void replacesAllMachinesOneAfterTheOtherWithoutAnExtraVoter() {
        World world = world(Seeds.orReplayed(1));
        for (Machine old : List.copyOf(world.machines)) {
            replace(world, old);
            world.run(Roles.REPLACE_AFTER.toMillis() + 10_000);
            world.heal();
            assertThat(world.leader().voters()).hasSize(Roles.WANTED);
        }
        assertThat(world.leader().voters()).allMatch(name -> name.startsWith("new"));
    }

    @Test
    void aRestartChangesNoRoleAndALongAbsenceDoes() {
        World world = world(Seeds.orReplayed(2));
        Machine core = world.followers().getFirst();
        core.crash();
        world.run(Roles.REPLACE_AFTER.toMillis());
        world.heal();
        assertThat(world.leader().voters()).containsExactly("core0", "core1", "core2");

        core.crash();
        world.run(Roles.REPLACE_AFTER.toMillis() + 10_000);
        core.start();
        world.run(5_000);
        world.heal();
        assertThat(core.core).isFalse();
        assertThat(world.leader().voters()).hasSize(Roles.WANTED).contains("edge3");
    }

    private static World world(long seed) {
        World world = new World(seed, List.of(5, 64, 2048).get(Math.floorMod(seed, 3)));
        world.found(Roles.WANTED, 3, List.of());
        world.roles = new Roles(world)::tick;
        return world;
    }

    private static void replace(World world, Machine victim) {
        victim.crash();
        world.machines.remove(victim);
        world.checks.excuse(victim.name);
        world.add("new" + world.nextNumber(), false, World.REALM);
    }

    private static void run(long seed) {
        World world = world(seed);
        for (int round = 0; round < 2; round++) {
            Machine victim = world.any(world.cores());
            if (world.random.nextBoolean()) {
                replace(world, victim);
            } else {
                victim.crash();
            }
            // The faults begin before, during or after the promotion.
            world.run(world.random.nextInt(12_000));
            LogSimulationTest.disturb(world);
            world.endFaults();
            world.run(5_000);
            world.endFaults();
            world.run(SETTLING_MILLIS);
            assertThat(world.leader().status().voters())
                    .filteredOn(LogStatus.Voting::alive)
                    .hasSizeBetween(Roles.WANTED, 6);
            deleteIfSpare(world, victim);
            world.heal();
            LogSimulationTest.requireQuiet(world);
        }
    }

    /** A change of the leader can add voters. One that is lost then needs no successor. */
    private static void deleteIfSpare(World world, Machine victim) {
        if (!world.machines.contains(victim) && world.leader().voters().contains(victim.name)) {
            assertThat(world.leader().voters()).hasSizeGreaterThan(Roles.WANTED + 1);
            CompletableFuture<Removal> removal =
                    world.leader().run().client.removeVoter(victim.name, Duration.ofSeconds(5));
            world.runUntil(5_000, removal::isDone);
        }
    }
}
