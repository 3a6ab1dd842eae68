package io.weir.node.cluster.decide;

import static io.weir.node.cluster.decide.EdgeWorld.MS;
import static io.weir.node.cluster.decide.EdgeWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.cluster.decide.EdgeWorld.Core;
import io.weir.node.cluster.decide.EdgeWorld.Edge;
import io.weir.node.cluster.decide.EdgeWorld.Mistake;
import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Seeds;
import io.weir.protocol.cluster.EdgeMessage.Node;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The membership of edge nodes under seeded schedules of faults. {@code -Dweir.seed=N} repeats one. */
@Tag("slow")
class EdgeSimulationTest {

    @Test
    void smallClustersKeepTheirPromises() {
        Seeds.ofCommit(Scale.of(150, 10_000))
                .forEach(seed -> assertThat(broken(seed, 6, Mistake.NONE)).isEmpty());
    }

    @Test
    void twoHundredNodesKeepTheirPromises() {
        Seeds.ofCommit(Scale.of(2, 100))
                .forEach(seed -> assertThat(broken(seed, 195, Mistake.NONE)).isEmpty());
    }

    @ParameterizedTest
    @EnumSource(value = Mistake.class, mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void eachMistakeIsCaught(Mistake mistake) {
        assertThat(Seeds.anyFixed(0, 3_000, seed -> broken(seed, 6, mistake).isPresent()))
                .isTrue();
    }

    @Test
    void eachCoreNodeAdmitsStarvedEdgeNodesOneAfterTheOther() {
        Seeds.fixed(Scale.of(5, 100)).forEach(seed -> {
            EdgeWorld world = new EdgeWorld(seed, Mistake.NONE);
            for (int i = 0; i < 3; i++) {
                world.new Core("core-" + i);
            }
            world.announceCores(MS, 300 * MS);
            for (int i = 0; i < 12; i++) {
                world.new Edge("starved-" + i).starved = true;
            }
            Edge usual = world.new Edge("usual");
            world.run(2 * SECOND);
            assertThat(world.edges).filteredOn(edge -> edge.home != null).containsExactly(usual);

            for (int round = 0; round < 16; round++) {
                world.run(3 * SECOND);
                List<Edge> starting = world.edges.stream()
                        .filter(edge -> edge.starved && edge.alive && edge.home != null)
                        .toList();
                // Two may have the same home: one can change it just as its turn comes.
                assertThat(starting).hasSizeLessThanOrEqualTo(world.cores.size());
                // The first ones never end their turn.
                boolean crashes = round == 0;
                starting.forEach(edge -> {
                    edge.alive = !crashes;
                    edge.starved = crashes;
                });
            }
            assertThat(world.edges).allMatch(edge -> edge.home != null);
        });
    }

    @Test
    void aStarvedEdgeNodeWaitsOnlyForSomeTimeAndOnlyOnce() {
        EdgeWorld world = new EdgeWorld(1, Mistake.NONE);
        world.new Core("core");
        world.announceCores(MS, 300 * MS);
        for (int i = 0; i < 20; i++) {
            world.new Edge("starved-" + i).starved = true;
        }
        world.run(6 * SECOND);
        Edge first =
                world.edges.stream().filter(edge -> edge.home != null).findAny().orElseThrow();

        first.pausedUntil = world.now() + 10 * SECOND;
        world.run(14 * SECOND);
        assertThat(first.givenUp).isPositive();
        assertThat(world.cores.getFirst().entry(first)).isPresent();

        world.run(60 * SECOND);
        assertThat(world.edges).allMatch(edge -> edge.home != null);
    }

    private static Optional<String> broken(long seed, int edges, Mistake mistake) {
        Schedule schedule = new Schedule(new EdgeWorld(seed, mistake));
        try {
            schedule.run(edges);
            return Optional.empty();
        } catch (Broken e) {
            return Optional.of(schedule.phase + ", at " + schedule.world.now() / MS + " ms: " + e.getMessage());
        }
    }

    private static final class Broken extends RuntimeException {
        Broken(String promise) {
            super(promise);
        }
    }

    /** Single faults, each with its time limit, and then faults at random. */
    private static final class Schedule {
        final EdgeWorld world;
        String phase = "start";
        private int names;

        Schedule(EdgeWorld world) {
            this.world = world;
        }

        void run(int edges) {
            for (int i = world.random.nextBoolean() ? 3 : 5; i > 0; i--) {
                world.new Core("core-" + i);
            }
            world.announceCores(MS, 300 * MS);
            world.run(300 * MS);
            grow(edges);
            settle(3 * SECOND);
            expect(
                    world.edges.stream().noneMatch(edge -> edge.servedUnknown),
                    "all core nodes know a node before it serves");
            idle();
            if (world.random.nextBoolean()) {
                rest();
            }
            List<Runnable> faults = List.of(
                    this::edgesCrash,
                    this::edgesLeave,
                    this::coreCrashes,
                    this::coreIsCutOff,
                    this::edgeIsCutOff,
                    this::coreIsPaused,
                    this::edgeRestarts);
            faults.get(world.random.nextInt(faults.size())).run();
            chaos();
        }

        private void idle() {
            phase = "idle";
            long before = world.messages;
            world.run(5 * SECOND);
            expect(world.messages - before <= 11L * world.edges.size(), "one heartbeat and one reply a second");
        }

        private void rest() {
            phase = "rest";
            live().forEach(edge -> edge.idle = true);
            world.run(22 * SECOND + world.random.nextLong(10 * SECOND));
            long before = world.messages;
            world.revision++;
            settle(20 * SECOND);
            expect(world.messages - before <= 5L * world.edges.size(), "one heartbeat and one reply in ten seconds");
            expect(live().stream().allMatch(edge -> edge.liveRevision == world.revision), "a missed change is noticed");
            expectUndisturbed();
        }

        private void edgesCrash() {
            phase = "edge nodes crash";
            boolean all = world.random.nextBoolean();
            live().stream().filter(_ -> all || world.random.nextBoolean()).forEach(edge -> edge.alive = false);
            settle(3 * SECOND);
            expectUndisturbed();
            grow(5);
        }

        private void edgesLeave() {
            phase = "edge nodes leave";
            live().stream().filter(_ -> world.random.nextBoolean()).forEach(edge -> edge.state.leave());
            settle(500 * MS);
            expectUndisturbed();
            grow(5);
        }

        private void edgeRestarts() {
            phase = "an edge node restarts";
            Edge edge = any(live());
            edge.alive = false;
            world.run(world.random.nextLong(2 * SECOND));
            world.new Edge(edge.address);
            settle(3 * SECOND);
            expectUndisturbed();
        }

        private void coreCrashes() {
            phase = "a core node crashes with an edge node";
            any(world.cores).alive = false;
            any(live()).alive = false;
            world.announceCores(100 * MS, 500 * MS);
            settle(4 * SECOND);
            expectUndisturbed();
        }

        private void coreIsCutOff() {
            phase = "a core node is cut off from the others";
            any(world.cores).cutOff = true;
            world.announceCores(3_500 * MS, 4_800 * MS);
            settle(8 * SECOND);
            expectUndisturbed();
        }

        private void coreIsPaused() {
            phase = "a core node is paused";
            any(world.cores).pausedUntil = world.now() + world.random.nextLong(3 * SECOND);
            settle(6 * SECOND);
            expect(live().stream().allMatch(edge -> edge.givenUp == 0), "no healthy node is given up");
        }

        private void edgeIsCutOff() {
            phase = "an edge node is cut off";
            Edge edge = any(live());
            edge.idle &= world.random.nextBoolean();
            world.run(2 * SECOND);
            edge.deaf = true;
            edge.mute = true;
            world.run((edge.idle ? 14 : 5) * SECOND);
            expect(edge.home == null, "it knows that it is isolated");
            expect(edge.givenUp > 0, "changes no longer wait for it");
            world.run(3 * SECOND);
            expect(world.cores.stream().allMatch(core -> core.entry(edge).isEmpty()), "it is removed");
            expect(edge.listed, "changes name it");
            edge.deaf = false;
            edge.mute = false;
            settle(3 * SECOND);
        }

        private void chaos() {
            phase = "faults at random";
            for (int step = 0; step < 25; step++) {
                if (live().isEmpty()) {
                    grow(1);
                }
                any(live()).idle ^= step % 8 == 0;
                disturb(any(live()), any(world.cores));
                world.run(world.random.nextLong(2 * SECOND));
            }
            world.loss = 0;
            world.edges.forEach(EdgeSimulationTest::connect);
            world.cores.stream()
                    .filter(core -> !core.alive || core.cutOff)
                    .toList()
                    .forEach(this::restore);
            settle(45 * SECOND);
        }

        private void disturb(Edge edge, Core core) {
            boolean coresAreWell = world.majority().size() == world.cores.size();
            switch (world.random.nextInt(12)) {
                case 0 -> grow(1 + world.edges.size() / 20);
                case 1 -> edge.alive = false;
                case 2 -> {
                    edge.state.leave();
                    edge.after(2 * SECOND, edge::left);
                }
                case 3 -> {
                    edge.alive = false;
                    world.new Edge(edge.address);
                }
                case 4, 5, 6 -> {
                    edge.mute = world.random.nextInt(3) > 0;
                    edge.deaf = !edge.mute || world.random.nextBoolean();
                    edge.after(world.random.nextLong(8 * SECOND), () -> connect(edge));
                }
                case 7 ->
                    edge.pausedUntil = Math.max(edge.pausedUntil, world.now() + world.random.nextLong(8 * SECOND));
                case 8 ->
                    core.pausedUntil = Math.max(core.pausedUntil, world.now() + world.random.nextLong(3 * SECOND));
                case 9 -> world.loss = world.random.nextBoolean() ? 0 : world.random.nextDouble(0.4);
                default -> {
                    if (coresAreWell) {
                        core.alive = world.random.nextBoolean();
                        core.cutOff = core.alive;
                        world.announceCores(100 * MS, 4_800 * MS);
                    } else {
                        world.cores.stream()
                                .filter(one -> !one.alive || one.cutOff)
                                .toList()
                                .forEach(this::restore);
                    }
                }
            }
        }

        /** A core node that was away starts again as a new member. */
        private void restore(Core core) {
            core.alive = false;
            world.new Core(core.address);
            world.announceCores(100 * MS, SECOND);
        }

        private void grow(int count) {
            for (int i = 0; i < count; i++) {
                world.new Edge("edge-" + names++);
            }
        }

        /** After this time, all nodes of the majority's side agree on who runs. */
        private void settle(long duration) {
            world.run(duration);
            Set<Node> running = new HashSet<>();
            live().forEach(edge -> running.add(edge.node(true)));
            for (Core core : world.majority()) {
                expect(
                        running.equals(new HashSet<>(core.entries().stream()
                                .map(RosterState.Entry::edge)
                                .toList())),
                        core.address + " has the edge nodes that run");
            }
            world.cores.forEach(core -> running.add(core.node(world.majority().contains(core))));
            for (Edge edge : live()) {
                expect(
                        world.majority().stream().anyMatch(core -> core.address.equals(edge.home)),
                        edge.address + " has a home in the majority");
                expect(running.equals(new HashSet<>(edge.members)), edge.address + " has the members");
                expect(!edge.mustCatchUp, edge.address + " has caught up after it was left out");
            }
        }

        private void expectUndisturbed() {
            for (Edge edge : live()) {
                expect(edge.givenUp == 0, "the healthy " + edge.address + " is not given up");
                expect(edge.isolations == 0, "the healthy " + edge.address + " is not isolated");
            }
        }

        private List<Edge> live() {
            return world.edges.stream().filter(edge -> edge.alive).toList();
        }

        private <T> T any(List<T> all) {
            return all.get(world.random.nextInt(all.size()));
        }
    }

    private static void connect(Edge edge) {
        edge.deaf = false;
        edge.mute = false;
    }

    private static void expect(boolean holds, String promise) {
        if (!holds) {
            throw new Broken(promise);
        }
    }
}
