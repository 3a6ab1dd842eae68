package io.weir.node.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.cluster.decide.NodeLife.Standing;
import io.weir.node.cluster.decide.RemovalPlan;
import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Judges the promises for a broken link: the lives of the nodes run together with the log, its removals and the roles. */
@ExtendWith(LibraryErrors.class)
@Tag("slow")
class BrokenLinkSimulationTest {
    /** As promised in {@code docs/reference/cluster-failures.md}. */
    private static final long SETTLED_MILLIS = 15_000;

    private static final long SETTLED_IN_REGIONS_MILLIS = 25_000;
    private static final long TEN_MINUTES = 600_000;
    private static final long CHECK_MILLIS = 5_000;
    private static final int EDGES = 2;

    /** One link of each size and direction stays broken for ten minutes, and with {@code --long} all do. */
    @ParameterizedTest
    @CsvSource({"3, BOTH_WAYS", "3, THERE", "3, BACK", "5, BOTH_WAYS", "5, THERE", "5, BACK"})
    void oneEndOfEachLinkIsRemovedOnceAndStaysOutUntilTheRepair(int cores, BrokenLink fault) {
        List<List<Integer>> links = new ArrayList<>();
        IntStream.range(0, cores)
                .forEach(one -> IntStream.range(0, one).forEach(other -> links.add(List.of(one, other))));
        long seed = Seeds.ofCommit();
        List<Integer> longest = links.get(Math.floorMod(seed, links.size()));
        links.parallelStream().forEach(link -> {
            World world = world(seed + links.indexOf(link), cores, false);
            List<Machine> ends = link.stream().map(world.machines::get).toList();
            fault.cut(world, ends.get(0), ends.get(1));

            Machine out = settle(world, ends);
            staysSo(world, out, link.equals(longest) ? TEN_MINUTES : Scale.of(20_000, (int) TEN_MINUTES));
            recover(world);
            assertThat(starts(world)).containsExactlyInAnyOrderEntriesOf(startsWith(world, out, 2));
        });
    }

    @ParameterizedTest
    @EnumSource(BrokenLink.class)
    void betweenRegionsToo(BrokenLink fault) {
        stories(3, true, world -> {
            List<Machine> ends = anyLink(world, world.cores());
            fault.cut(world, ends.get(0), ends.get(1));

            Machine out = settle(world, ends);
            staysSo(world, out, 60_000);
            recover(world);
            assertThat(starts(world)).containsExactlyInAnyOrderEntriesOf(startsWith(world, out, 2));
        });
    }

    @Test
    void aLinkThatReturnsWithinFiveSecondsCostsNoMember() {
        stories(3, false, world -> {
            List<Machine> ends = anyLink(world, world.cores());
            BrokenLink.BOTH_WAYS.cut(world, ends.get(0), ends.get(1));
            world.run(5_000);
            recover(world);
            world.run(SETTLED_MILLIS);
            assertThat(starts(world).values()).containsOnly(1);
        });
    }

    /** While one end is out, the two members that are left could each count its vote, and remove the other. */
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void eachMoveOfTheBrokenLinkCostsAtMostOneRemoval(int cores) {
        stories(cores, false, world -> {
            for (int move = 1; move <= 5; move++) {
                List<Machine> ends = anyLink(world, world.cores());
                world.cut.clear();
                world.any(List.of(BrokenLink.values())).cut(world, ends.get(0), ends.get(1));
                world.run(SETTLED_MILLIS);

                staysSo(world, settle(world, ends), 30_000);
                assertThat(system(ends.get(0)).removals.entries()).hasSizeLessThanOrEqualTo(move);
                // A node that has just been admitted by the end that is removed has to start over.
                assertThat(restarts(world)).isLessThanOrEqualTo(cores == 3 ? 2 * move - 1 : move);
            }
            recover(world);
        });
    }

    /** The crash comes at any time before or after the removal, and hits an end or another node. */
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void theClusterRecoversFromACrashBesideABrokenLink(int cores) {
        stories(cores, false, world -> {
            List<Machine> ends = anyLink(world, world.cores());
            world.any(List.of(BrokenLink.values())).cut(world, ends.get(0), ends.get(1));
            world.run(world.random.nextInt(20_000));
            Machine crashed = world.any(world.cores());
            crashed.crash();
            world.run(2 * SETTLED_MILLIS);

            List<Machine> members = world.running().stream()
                    .filter(BrokenLinkSimulationTest::hasMajority)
                    .toList();
            int expected = ends.contains(crashed) ? cores - 1 : cores == 3 ? 0 : cores - 2;
            world.require(members.size() == expected, members.size() + " members have a majority");
            members.forEach(member -> world.require(world.checks.writes(member, 2_000), member.name + " cannot write"));

            crashed.start();
            world.run(2 * SETTLED_MILLIS);
            staysSo(world, settle(world, ends), 30_000);
            recover(world);
        });
    }

    @Test
    void theRemovedEndKeepsItsSeat() {
        stories(3, false, world -> {
            world.roles = new Roles(world)::tick;
            List<Machine> cores = world.cores();
            List<Machine> ends = anyLink(world, cores);
            world.any(List.of(BrokenLink.values())).cut(world, ends.get(0), ends.get(1));

            staysSo(world, settle(world, ends), 60_000);
            assertThat(world.cores()).isEqualTo(cores);
        });
    }

    @Test
    void anEdgeNodeKeepsItsHomeAndItsPlaceThroughABrokenLinkOfThatHome() {
        stories(3, false, world -> {
            Machine edge = world.machines.get(3);
            Machine home = Objects.requireNonNull(edge.run().home);
            Machine other = world.any(
                    world.cores().stream().filter(core -> !core.equals(home)).toList());
            BrokenLink.BOTH_WAYS.cut(world, other, home);

            // Until just before one end is removed.
            world.require(
                    !world.runUntil(
                            9_000,
                            () -> !home.equals(edge.run().home)
                                    || world.cores().stream()
                                            .anyMatch(
                                                    core -> !system(core).roster.hasReachable(edge.address))),
                    "the edge node has lost its place");
        });
    }

    @Test
    void theEntryOfARemovalExpires() {
        World world = world(Seeds.ofCommit(), 3, false);
        List<Machine> ends = anyLink(world, world.cores());
        BrokenLink.BOTH_WAYS.cut(world, ends.get(0), ends.get(1));
        settle(world, ends);
        recover(world);
        assertThat(system(ends.get(0)).removals.entries()).hasSize(1);

        world.run(RemovalPlan.EXPIRY.toMillis());
        assertThat(system(ends.get(0)).removals.entries()).isEmpty();
    }

    /** Returns the end that is no member. */
    private static Machine settle(World world, List<Machine> ends) {
        world.run(world.roundTripMillis > 0 ? SETTLED_IN_REGIONS_MILLIS : SETTLED_MILLIS);
        List<Machine> out =
                world.cores().stream().filter(core -> !hasMajority(core)).toList();
        world.require(
                out.size() == 1 && ends.containsAll(out),
                "without a majority: " + out.stream().map(core -> core.name).toList());
        return out.getFirst();
    }

    /** All nodes but that one have a majority and write, that one gets their changes, and no membership ends. */
    private static void staysSo(World world, Machine out, long millis) {
        List<Machine> others =
                world.machines.stream().filter(machine -> !machine.equals(out)).toList();
        Map<String, Integer> starts = new HashMap<>(starts(world));
        starts.remove(out.name); // its next actor system may be starting
        for (long end = world.now + millis; world.now < end; ) {
            Machine writer = world.any(others);
            world.require(world.checks.writes(writer, 2_000), writer.name + " cannot write");
            CompletableFuture<?> read = writer.run().client.catchUp(Duration.ofSeconds(2));
            world.require(
                    world.runUntil(
                            2_000, () -> read.isDone() && out.run().position.includes(writer.run().position)),
                    out.name + " lacks a change");
            world.require(
                    !world.runUntil(
                            CHECK_MILLIS,
                            () -> others.stream()
                                    .anyMatch(other -> ModelLife.of(other).isIsolated())),
                    "a node is isolated");
            world.require(system(out).standing() == Standing.OUTSIDE, out.name + " has joined");
            world.require(out.status().votes() && out.status().hasLeader(), out.name + " does not vote");
            assertThat(starts(world)).containsAllEntriesOf(starts);
            starts = starts(world);
        }
    }

    private static boolean hasMajority(Machine core) {
        return system(core).runs()
                && system(core).standing() == Standing.MEMBER
                && !system(core).isIsolated();
    }

    private static ModelSystem system(Machine machine) {
        return ModelLife.of(machine).system;
    }

    private static Map<String, Integer> starts(World world) {
        return world.machines.stream()
                .collect(Collectors.toMap(machine -> machine.name, machine -> ModelLife.of(machine).starts));
    }

    private static Map<String, Integer> startsWith(World world, Machine one, int starts) {
        return world.machines.stream()
                .collect(Collectors.toMap(machine -> machine.name, machine -> machine.equals(one) ? starts : 1));
    }

    private static int restarts(World world) {
        return starts(world).values().stream().mapToInt(starts -> starts - 1).sum();
    }

    private static List<Machine> anyLink(World world, List<Machine> cores) {
        Machine one = world.any(cores);
        return List.of(
                one, world.any(cores.stream().filter(core -> !core.equals(one)).toList()));
    }

    private static void stories(int cores, boolean regions, Consumer<World> story) {
        Seeds.ofCommit(Scale.of(3, 200)).forEachInParallel(seed -> story.accept(world(seed, cores, regions)));
    }

    private static World world(long seed, int cores, boolean regions) {
        World world = new World(seed, 64);
        world.lives = run -> new ModelLife(world, run);
        world.regions = 3;
        world.roundTripMillis = regions ? 100 : 0;
        world.found(cores, regions ? 0 : EDGES, List.of());
        recover(world);
        return world;
    }

    private static void recover(World world) {
        world.endFaults();
        world.require(world.runUntil(SETTLED_IN_REGIONS_MILLIS, () -> isWhole(world)), "no recovery");
        world.heal();
    }

    private static boolean isWhole(World world) {
        Set<ModelSystem> cores =
                world.cores().stream().map(BrokenLinkSimulationTest::system).collect(Collectors.toSet());
        return world.cores().stream()
                        .allMatch(core -> hasMajority(core)
                                && system(core).members.keySet().equals(cores))
                && world.machines.stream()
                        .allMatch(machine -> machine.core || machine.run().hasHome());
    }
}
