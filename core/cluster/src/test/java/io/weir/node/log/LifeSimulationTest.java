package io.weir.node.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.cluster.decide.NodeLife.Standing;
import io.weir.node.cluster.decide.NodeLife.State;
import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Seeds;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Judges the promised times of recovery: the lives of the nodes run together with the log, the roles and the links of edge nodes. */
@ExtendWith(LibraryErrors.class)
@Tag("slow")
class LifeSimulationTest {
    /** As promised in {@code docs/reference/cluster-failures.md}. */
    private static final long RECOVERY_MILLIS = 15_000;

    private static final long RECOVERY_IN_REGIONS_MILLIS = 25_000;
    private static final long REMOVAL_MILLIS = 12_000;

    @Test
    void aNodeThatReturnsHoldsNoRequestAndHasChangesBeforeItHasJoined() {
        Seeds.ofCommit(Scale.of(4, 100)).forEachInParallel(seed -> {
            World world = world(seed, seed % 2 == 0);
            Machine cut = world.any(world.cores());
            ModelLife life = ModelLife.of(cut);
            world.isolate(List.of(cut));
            world.run(REMOVAL_MILLIS);
            Machine other = world.leader();
            assertThat(world.checks.writes(other, 2_000)).isTrue();

            world.cut.clear();
            world.require(
                    world.runUntil(5_000, () -> cut.run().position.equals(other.run().position)),
                    "it lacks the change");
            assertThat(life.life.state()).isEqualTo(State.RETURNING);
            recover(world);
            assertThat(life.starts).isEqualTo(2);
            assertThat(life.heldMillis).isZero();
        });
    }

    @Test
    void aRegionServesThroughASecondCutAtAnyMomentOfItsReturn() {
        LongStream.iterate(0, millis -> millis < 9_000, millis -> millis + Scale.of(700, 100))
                .parallel()
                .forEach(millis -> cutTwice(world(Seeds.orReplayed(millis), true), world -> world.run(millis)));
    }

    /** That moment is too short for the steps above. */
    @Test
    void aRegionServesThroughASecondCutJustAfterItsCoreNodeWasAdmitted() {
        cutTwice(world(Seeds.ofCommit(), true), world -> {
            ModelLife core = ModelLife.of(world.machines.getFirst());
            world.require(
                    world.runUntil(
                            RECOVERY_IN_REGIONS_MILLIS,
                            () -> core.starts == 2 && core.system.standing() != Standing.OUTSIDE),
                    "it is not admitted");
        });
    }

    private static void cutTwice(World world, Consumer<World> between) {
        Machine core = world.machines.get(0);
        Machine edge = world.machines.get(3);
        world.isolate(List.of(core, edge));
        world.run(REMOVAL_MILLIS);
        world.cut.clear();
        between.accept(world);
        world.isolate(List.of(core, edge));
        world.run(RECOVERY_IN_REGIONS_MILLIS);
        world.require(
                ModelLife.of(core).life.state() == State.CUT_OFF && core.equals(edge.run().home),
                "the region is not together");
        world.require(world.checks.writes(world.machines.get(1), 2_000), "the others cannot write");
        recover(world);
        assertThat(ModelLife.of(core).heldMillis).isZero();
    }

    @Test
    void aRegionThatHasStartedAloneGoesOnWhileItReturns() {
        World world = world(Seeds.ofCommit(), true);
        Machine core = world.machines.get(0);
        world.isolate(List.of(core, world.machines.get(3)));
        core.crash();
        core.start();
        world.run(35_000);
        assertThat(ModelLife.of(core).life.state()).isEqualTo(State.CUT_OFF);

        recover(world);
        assertThat(ModelLife.of(core).heldMillis).isZero();
    }

    @Test
    void aNodeThatWasPausedHoldsRequestsUntilItHasCaughtUp() {
        World world = world(Seeds.ofCommit(), false);
        Machine frozen = world.any(world.cores());
        frozen.freeze(REMOVAL_MILLIS);
        world.run(REMOVAL_MILLIS);

        recover(world);
        assertThat(ModelLife.of(frozen).heldMillis).isBetween(1_000L, 5_000L);
    }

    @Test
    void aReplacedCoreNodeReturnsWithOneStart() {
        Seeds.ofCommit(Scale.of(4, 100)).forEachInParallel(seed -> {
            World world = world(seed, false);
            world.roles = new Roles(world)::tick;
            Machine old = world.any(world.cores());
            boolean crashes = seed % 2 == 0;
            if (crashes) {
                old.crash();
            } else {
                world.isolate(List.of(old));
            }
            awaitReplacement(world, old);

            recover(world);
            assertThat(old.core).isFalse();
            assertThat(ModelLife.of(old).starts).isEqualTo(crashes ? 1 : 2);
            assertThat(ModelLife.of(old).heldMillis).isZero();
        });
    }

    @Test
    void aSingleVoterOutlivesTheSecondNodeAndPromotesItWithTheThird() {
        Seeds.ofCommit(Scale.of(4, 100)).forEachInParallel(seed -> {
            World world = new World(seed, 64);
            world.lives = run -> new ModelLife(world, run);
            world.found(1, 1, List.of());
            recover(world);
            world.roles = new Roles(world, true)::tick;
            Machine first = world.leader();
            world.run(30_000);

            world.machines.get(1).crash();
            world.run(30_000);
            assertThat(first.leads()).isTrue();
            assertThat(first.voters()).containsExactly(first.name);
            recover(world);

            world.add("third", false, World.REALM);
            world.run(20_000);
            recover(world);
            assertThat(world.leader().voters()).hasSize(3);

            first.crash();
            world.run(20_000);
            assertThat(world.running()).anyMatch(Machine::leads);
            recover(world);
        });
    }

    /** With processes, this has once taken a minute. */
    @Test
    void twoVotersCrashDuringAPromotionWhileAThirdJoinsAgainAndOneReturnsDamaged() {
        Seeds.ofCommit(Scale.of(8, 400)).forEachInParallel(seed -> {
            World world = world(seed, false);
            world.roles = new Roles(world)::tick;
            List<Machine> before = world.cores();
            Machine returning = world.any(before);
            world.isolate(List.of(returning));
            world.require(world.runUntil(40_000, () -> world.cores().size() > before.size()), "no promotion");
            Machine promoted = world.cores().stream()
                    .filter(core -> !before.contains(core))
                    .findFirst()
                    .orElseThrow();
            world.run(world.random.nextInt(1_500));
            world.cut.clear();
            world.run(world.random.nextInt(3_000));

            Machine damaged = world.any(
                    before.stream().filter(core -> !core.equals(returning)).toList());
            promoted.crash();
            damaged.crash();
            world.run(world.random.nextInt(8_000));
            damaged.restartWith(() -> LogSimulationTest.damage(damaged.disk, world.random));
            recover(world);
        });
    }

    @Test
    void theClusterRecoversInTimeAfterCutsCrashesAndPauses() {
        Seeds.ofCommit(Scale.of(10, 1_000)).forEachInParallel(seed -> {
            World world = world(seed, seed % 3 == 0);
            if (seed % 3 == 1) {
                world.roles = new Roles(world)::tick;
            }
            for (int episode = 0; episode < 3; episode++) {
                for (int faults = 1 + world.random.nextInt(3); faults > 0; faults--) {
                    inject(world, world.any(world.machines));
                    world.run(world.random.nextInt(12_000));
                }
                recover(world);
            }
        });
    }

    private static void inject(World world, Machine victim) {
        switch (world.random.nextInt(5)) {
            case 0 -> victim.crash();
            case 1 -> world.cores().forEach(Machine::crash);
            case 2 ->
                world.isolate(world.machines.stream()
                        .filter(other -> other.equals(victim) || world.random.nextInt(4) == 0)
                        .toList());
            case 3 -> world.cut.clear();
            default -> {
                victim.start();
                victim.freeze(world.random.nextInt(10_000));
            }
        }
    }

    /** Three core nodes and three edge nodes; with regions, one of each in a region, up to 100 ms apart. */
    private static World world(long seed, boolean regions) {
        World world = new World(seed, 64);
        world.lives = run -> new ModelLife(world, run);
        world.regions = 3;
        world.roundTripMillis = regions ? 100 : 0;
        world.found(3, 3, List.of());
        recover(world);
        return world;
    }

    private static void awaitReplacement(World world, Machine old) {
        world.require(
                world.runUntil(
                        40_000,
                        () -> world.running().stream()
                                .anyMatch(core -> !core.equals(old)
                                        && core.leads()
                                        && !core.voters().contains(old.name))),
                "it is not replaced");
    }

    private static void recover(World world) {
        world.endFaults();
        long start = world.now;
        boolean recovered = world.runUntil(
                world.roundTripMillis > 0 ? RECOVERY_IN_REGIONS_MILLIS : RECOVERY_MILLIS, () -> agree(world));
        Map<String, State> states = world.machines.stream()
                .collect(Collectors.toMap(
                        machine -> machine.name,
                        machine -> ModelLife.of(machine).life.state()));
        world.require(recovered, "no recovery: " + states);
        world.trace("recovered after " + (world.now - start) + " ms");
        world.heal();
    }

    /** All serve, and the core nodes are the only members of one cluster. */
    private static boolean agree(World world) {
        Set<ModelSystem> cores =
                world.cores().stream().map(core -> ModelLife.of(core).system).collect(Collectors.toSet());
        return world.machines.stream()
                        .map(ModelLife::of)
                        .allMatch(node -> node.life.state() == State.SERVING && !node.isIsolated())
                && cores.stream()
                        .allMatch(core -> core.members.keySet().equals(cores)
                                && core.run
                                        .lastStatus()
                                        .filter(log -> log.votes() && log.hasLeader())
                                        .isPresent())
                && world.machines.stream()
                        .allMatch(machine -> machine.core
                                || machine.run().home != null
                                        && cores.contains(ModelLife.of(machine.run().home).system));
    }
}
