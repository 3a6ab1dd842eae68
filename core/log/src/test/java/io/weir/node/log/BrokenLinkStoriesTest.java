package io.weir.node.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The log while only the link between two nodes fails. Every story ends with {@link World#heal}, which checks that nothing was lost. */
@ExtendWith(LibraryErrors.class)
@Tag("slow")
class BrokenLinkStoriesTest {
    private static final long HAND_OVER_MILLIS = 10_000;

    /** Shorter than the time after which a request is repeated. */
    private static final long PROMPT_MILLIS = 300;

    @ParameterizedTest
    @EnumSource(BrokenLink.class)
    void anEdgeNodeWithoutALinkToTheLeaderGetsItsRepliesThroughItsHome(BrokenLink fault) {
        story(3, world -> {
            Machine edge = world.machines.get(3);
            fault.cut(world, world.leader(), edge);
            world.run(2_000);

            assertThat(world.checks.writes(edge, 1_000)).isTrue();
            assertThat(world.checks.writes(edge, PROMPT_MILLIS)).isTrue();
            CompletableFuture<?> read = world.checks.catchUp(edge);
            world.run(PROMPT_MILLIS);
            assertThat(read).isCompleted();
        });
    }

    @ParameterizedTest
    @CsvSource({"3, BOTH_WAYS", "3, THERE", "3, BACK", "5, BOTH_WAYS", "5, THERE", "5, BACK"})
    void theLeadMovesToAVoterThatReachesBothEnds(int voters, BrokenLink fault) {
        story(voters, world -> {
            List<Machine> ends = List.of(world.leader(), world.any(world.followers()));
            fault.cut(world, ends.get(0), ends.get(1));
            world.run(HAND_OVER_MILLIS);

            assertThat(world.leader()).isNotIn(ends);
            assertThat(leadersOf(world, 120_000)).hasSize(1);
            for (Machine core : world.cores()) {
                assertThat(core.status().hasLeader()).isTrue();
                assertThat(core.voters()).hasSize(voters);
                assertThat(world.checks.writes(core, 1_000)).isTrue();
            }
        });
    }

    /** With long round trips, a leader that gets writes always has an entry that is not committed yet. */
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void theLeadAlsoMovesUnderConstantWritesBetweenRegions(int voters) {
        story(voters, world -> {
            world.roundTripMillis = 100;
            List<Machine> ends = List.of(world.leader(), world.any(world.followers()));
            BrokenLink.BOTH_WAYS.cut(world, ends.get(0), ends.get(1));
            List<CompletableFuture<?>> writes = new ArrayList<>();
            for (long end = world.now + HAND_OVER_MILLIS; world.now < end; world.run(50)) {
                world.machines.forEach(writer -> writes.add(world.checks.write(writer, 0, Duration.ofSeconds(20))));
            }

            assertThat(world.leader()).isNotIn(ends);
            world.run(3_000);
            assertThat(writes).allSatisfy(write -> assertThat(write).isCompleted());
        });
    }

    /** After a long outage, TCP can leave a connection silent for minutes, also one to a process that has ended. */
    @Test
    void aConnectionThatCarriesNothingIsReplaced() {
        story(3, world -> {
            Machine leader = world.leader();
            Machine returning = world.any(world.followers());
            returning.crash();
            world.cores().forEach(core -> world.stalled.add(List.of(core, returning)));
            returning.start();

            assertThat(world.runUntil(16_000, () -> returning.status().hasLeader()))
                    .isTrue();
            world.stalled.clear();
            world.run(20_000);
            int reconnects = leader.run().reconnects;
            world.run(60_000);
            assertThat(leader.run().reconnects).isEqualTo(reconnects);
            assertThat(returning.run().reconnects).isLessThanOrEqualTo(4);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"crash", "restart", "freeze", "partition", "deaf", "mute", "full disk", "other link"})
    void theLeadStaysIfNoVoterIsBetterConnected(String fault) {
        story(3, world -> {
            Machine leader = world.leader();
            Machine one = world.followers().get(0);
            Machine other = world.followers().get(1);
            world.run(world.random.nextInt(1_000));
            switch (fault) {
                case "crash" -> one.crash();
                case "restart" -> {
                    one.crash();
                    world.after(5_000, one::start);
                }
                case "freeze" -> one.freeze(8_000);
                case "partition" -> world.isolate(List.of(one));
                case "deaf" -> List.of(leader, other).forEach(from -> BrokenLink.THERE.cut(world, from, one));
                case "mute" -> List.of(leader, other).forEach(to -> BrokenLink.THERE.cut(world, one, to));
                case "full disk" -> {
                    one.disk.full = true;
                    world.checks.writes(leader, 1_000);
                }
                default -> BrokenLink.BOTH_WAYS.cut(world, one, other);
            }
            assertThat(leadersOf(world, 30_000)).containsExactly(leader);
        });
    }

    /** In a ring of five, each voter lacks two links, and a neighbour has one of them. */
    @Test
    void allWriteWhileNoVoterReachesAllOthers() {
        story(5, world -> {
            List<Machine> ring = world.cores();
            for (int i = 0; i < ring.size(); i++) {
                BrokenLink.BOTH_WAYS.cut(world, ring.get(i), ring.get((i + 2) % ring.size()));
            }
            assertThat(leadersOf(world, 60_000)).hasSizeBetween(2, 20);
            ring.forEach(core -> assertThat(world.checks.writes(core, 4_000)).isTrue());
        });
    }

    /** One element for each time that a node has taken the lead. */
    private static List<Machine> leadersOf(World world, long millis) {
        List<Machine> leaders = new ArrayList<>(List.of(world.leader()));
        world.runUntil(millis, () -> {
            List<Machine> now = world.cores().stream().filter(Machine::leads).toList();
            if (!now.isEmpty() && !now.contains(leaders.getLast())) {
                leaders.add(now.getFirst());
            }
            return false;
        });
        return leaders;
    }

    private static void story(int voters, Consumer<World> story) {
        Seeds.ofCommit(Scale.of(2, 100)).forEach(seed -> {
            World world = new World(seed, 2048).found(voters, 1, List.of());
            story.accept(world);
            world.heal();
        });
    }
}
