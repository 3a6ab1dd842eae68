package io.weir.node.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Seeds;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Who votes after each kind of event. Every story ends with {@link World#heal}, which checks that nothing was lost. */
@ExtendWith(LibraryErrors.class)
@Tag("slow")
class LogStoriesTest {
    /** Longer than all timeouts. */
    private static final long LONG_MILLIS = 20_000;

    private static final long WRITE_MILLIS = 6_000;

    @ParameterizedTest
    @ValueSource(strings = {"crash", "freeze", "partition"})
    void votersStayWhenTheLeaderIsAway(String fault) {
        story(3, world -> {
            Machine away = world.leader();
            Machine other = world.followers().getFirst();
            String id = id(away);
            switch (fault) {
                case "crash" -> away.crash();
                case "freeze" -> away.freeze(2 * LONG_MILLIS);
                default -> world.isolate(List.of(away));
            }
            assertThat(writes(world, other)).isTrue();
            world.run(LONG_MILLIS);
            assertThat(other.voters()).hasSize(3);
            world.heal();
            assertThat(id(away)).isEqualTo(id);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5})
    void leaderWithoutMajorityAcceptsNoChange(int voters) {
        story(voters, world -> {
            Machine leader = world.leader();
            List<Machine> side = new ArrayList<>(world.followers().subList(0, voters / 2 - 1));
            side.add(leader);
            world.isolate(side);
            assertThat(writes(world, leader)).isFalse();
            assertThat(side).noneMatch(machine -> machine.status().hasLeader());
            CompletableFuture<?> read = world.checks.catchUp(leader);
            world.run(LONG_MILLIS);
            assertThat(read).isCompletedExceptionally();
        });
    }

    @Test
    void theRepetitionsOfAnAppliedBatchBecomeNoEntries() {
        story(3, world -> {
            world.run(LONG_MILLIS);
            world.drops = (_, frame) -> frame instanceof Frame.Done;
            CompletableFuture<?> written = world.followers()
                    .getFirst()
                    .run()
                    .client
                    .write(Command.of("set", Map.of("id", "text")), Duration.ofMinutes(1));
            world.run(300);
            long stored = world.leader().status().self().stored();

            world.run(LONG_MILLIS);
            assertThat(written).isNotDone();
            world.drops = (_, _) -> false;
            await(world, written::isDone);

            assertThat(written).isCompleted();
            assertThat(world.leader().status().self().stored()).isEqualTo(stored);
        });
    }

    /** A node that was away gets the entries together, or a snapshot. */
    @ParameterizedTest
    @CsvSource({"true,0", "true,1", "true,30", "false,0", "false,1", "false,30"})
    void aTableCanBeFixedBeforeTheRowsThatFollowAnEntry(boolean core, int missed) {
        story(3, world -> {
            Machine leader = world.leader();
            Machine node = core
                    ? world.followers().getFirst()
                    : world.machines.stream().filter(one -> !one.core).findAny().orElseThrow();
            LogClient client = node.run().client;
            byte[] key = {1};
            LongFunction<Command> put =
                    value -> Command.of(Rows.of("held", Rows.Op.PUT, List.of(new Row(key, Row.counts(value)))));
            Consumer<Command> write =
                    command -> await(world, leader.run().client.write(command, Duration.ofMinutes(1))::isDone);
            write.accept(put.apply(1));
            await(world, () -> Row.count(client.table("held").get(key)) == 1);
            List<Table> fixed = new ArrayList<>();
            node.run().observer = change -> {
                if (change.text("revision", "key").equals("next") && change.changes("held")) {
                    fixed.add(client.fix("held"));
                }
            };
            if (missed > 0) {
                world.isolate(List.of(node));
            }
            write.accept(Command.of("revision", Map.of("key", "next")));
            LongStream.rangeClosed(2, 2 + missed).mapToObj(put).forEach(write);
            world.heal();
            assertThat(Row.count(client.table("held").get(key))).isEqualTo(2 + missed);
            assertThat(Row.count(fixed.getFirst().get(key))).isOne();
        });
    }

    @Test
    void nodesStartInAnyOrderAfterACrashOfAll() {
        story(5, world -> {
            List<Machine> cores = new ArrayList<>(world.cores());
            cores.forEach(Machine::crash);
            cores.forEach(Machine::move);
            Collections.shuffle(cores, world.random);
            for (Machine early : cores.subList(0, 2)) {
                early.start();
                History history = early.status().self().history();
                early.found();
                assertThat(catchesUp(world, early)).isFalse();
                assertThat(early.status().self().history()).isEqualTo(history);
            }
            cores.get(2).start();
            assertThat(catchesUp(world, cores.get(0))).isTrue();
        });
    }

    @Test
    void aVoterThatStartsAloneHasAllThatItStoredAndLaterDropsWhatWasNotFinal() {
        story(3, world -> {
            Machine alone = world.leader();
            Machine other = world.followers().getFirst();
            IntStream.range(0, 12).forEach(_ -> assertThat(writes(world, alone)).isTrue());
            world.isolate(List.of(alone));
            alone.run().client.write(Command.of(Checks.SET, Map.of("unfinished", "x")), Duration.ofSeconds(1));
            world.run(LONG_MILLIS);
            Position applied = alone.run().tables().orElseThrow().position();
            assertThat(alone.server().serveStored()).isTrue();
            assertThat(alone.run().tables().orElseThrow().position())
                    .as("while it runs")
                    .isEqualTo(applied);
            alone.crash();
            alone.start();
            world.run(LONG_MILLIS);
            assertThat(alone.server().serveStored()).isTrue();
            assertThat(alone.run().tables().orElseThrow().index()).isZero();
            // It has heard of a later change, which does not arrive.
            alone.run().client.await(new Position(applied.history(), applied.index() + 1), Duration.ofHours(1));
            alone.run().client.distrust();
            await(
                    world,
                    () -> alone.run().client.isProvisional()
                            && alone.run().client.hasCopy());
            assertThat(alone.run().client.isBehind()).isTrue();
            world.checks.hasAll(alone.run());
            assertThat(alone.run().copy).containsKey("unfinished");
            assertThat(writes(world, other)).isTrue();
            assertThat(writes(world, alone)).isFalse();

            world.heal();
            assertThat(alone.run().copy).doesNotContainKey("unfinished");
        });
    }

    @Test
    void fiveRegionsOfTenNodesGoOnWithoutTheirLeader() {
        story(
                5,
                world -> {
                    world.roundTripMillis = 250;
                    world.loss = 0.01;
                    for (int lost = 0; lost < 2; lost++) {
                        world.leader().crash();
                        assertThat(world.checks.writes(world.any(world.running()), 2 * WRITE_MILLIS))
                                .isTrue();
                    }
                    // With a bare majority, a lost message can cause another election.
                    world.machines.stream()
                            .filter(Machine::runs)
                            .forEach(machine -> assertThat(world.checks.writes(machine, 2 * WRITE_MILLIS))
                                    .isTrue());
                },
                45);
    }

    @Test
    void oneNodeGrowsToThree() {
        story(1, world -> {
            Machine first = world.leader();
            Machine slow = world.add("slow", true, World.REALM);
            world.drops = (to, frame) -> to.equals(slow) && isLarge(frame);
            world.run(LONG_MILLIS);
            assertThat(slow.status().knowsCluster()).isTrue();
            assertThat(first.voters()).containsExactly(first.name);
            assertThat(writes(world, first)).isTrue();
            world.add("third", true, World.REALM);
            world.heal();
            first.crash();
            assertThat(writes(world, slow)).isTrue();
        });
    }

    @Test
    void fiveNodesShrinkToThree() {
        story(5, world -> {
            for (int i = 0; i < 2; i++) {
                Machine leaving = world.leader();
                stop(world, leaving);
                world.machines.remove(leaving);
                assertThat(remove(world, leaving.name)).isEqualTo(Removal.REMOVED);
            }
            world.heal();
            assertThat(world.leader().voters()).hasSize(3);
            world.leader().crash();
            assertThat(writes(world, world.running().getFirst())).isTrue();
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5})
    void lastNodeOfAnOrderlyStopMakesChangesAndIsWaitedFor(int voters) {
        story(voters, world -> {
            List<Machine> cores = new ArrayList<>(world.cores());
            Collections.shuffle(cores, world.random);
            Machine last = cores.removeFirst();
            for (Machine next : cores) {
                stop(world, next);
                assertThat(writes(world, last)).isTrue();
            }
            assertThat(last.voters()).containsExactly(last.name);
            stop(world, last);
            cores.forEach(Machine::start);
            world.run(LONG_MILLIS);
            for (Machine early : cores) {
                assertThat(early.status().hasLeader()).isFalse();
                assertThat(early.status().voters())
                        .anyMatch(voter -> voter.name().equals(last.name) && !voter.alive());
            }
        });
    }

    @Test
    void orderlyStopsGoOnWhenALastMessageIsLost() {
        story(3, world -> {
            Machine last = world.leader();
            world.drops = (_, frame) ->
                    frame instanceof Frame.Hello hello && hello.from().phase() == Peer.Phase.GONE;
            List<Machine> others = new ArrayList<>(world.followers());
            Collections.shuffle(others, world.random);
            others.forEach(next -> stop(world, next));
            assertThat(writes(world, last)).isTrue();
        });
    }

    @Test
    void stopThatLeavesAMajorityKeepsTheVoters() {
        story(3, world -> {
            List<String> ids = ids(world);
            stop(world, world.leader());
            assertThat(world.leader().voters()).hasSize(3);
            world.heal();
            assertThat(ids(world)).isEqualTo(ids);
        });
    }

    @Test
    void stopOfAllAtOnceKeepsTheVoters() {
        story(3, world -> {
            List<String> ids = ids(world);
            world.cores().forEach(Machine::stop);
            await(world, () -> world.running().isEmpty());
            world.heal();
            assertThat(ids(world)).isEqualTo(ids);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nodeWithAnEmptyDiskReplacesItsFormerSelf(boolean moves) {
        story(3, world -> {
            Machine victim = world.any(world.cores());
            String id = id(victim);
            victim.crash();
            if (moves) {
                victim.move();
            }
            victim.restartWith(victim.disk::erase);
            world.heal();
            assertThat(id(victim)).isNotEqualTo(id);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nodeThatHasLostEntriesMakesNoMajorityWithOneThatLacksThem(boolean oldCopy) {
        story(3, world -> {
            Machine leader = world.leader();
            Machine victim = world.followers().get(0);
            Machine behind = world.followers().get(1);
            Runnable copy = oldCopy ? victim.disk.copy() : victim.disk::erase;
            world.isolate(List.of(behind));
            assertThat(writes(world, leader)).isTrue();
            world.run(2_100);
            String id = id(victim);
            victim.restartWith(copy);
            await(world, () -> !id(victim).equals(id));
            leader.crash();
            world.cut.clear();
            assertThat(writes(world, behind)).isFalse();
        });
    }

    @Test
    void nodeWithTheLogOfAnotherClusterIsNotAdmitted() {
        story(
                3,
                world -> {
                    Machine stranger = world.add("stranger", true, "other");
                    stranger.found();
                    world.run(LONG_MILLIS);
                    byte[] own = stranger.disk.bytes;
                    Optional<byte[]> mark = stranger.disk.mark;
                    stranger.crash();
                    world.machines.remove(stranger);
                    // Even as a member.
                    Machine member = world.add("member", true, World.REALM);
                    member.restartWith(() -> {
                        member.disk.bytes = own;
                        member.disk.mark = mark;
                    });
                    await(world, () -> member.status().withOtherLog().size() == 3);
                    world.run(LONG_MILLIS);
                    assertThat(world.cores().getFirst().voters()).containsExactly("core0", "core1", "core2");
                    assertThat(member.disk.bytes).startsWith(own);
                    member.restartWith(member.disk::erase);
                },
                0);
    }

    @Test
    void lostMachineIsRemovedByName() {
        story(3, world -> {
            Machine lost = world.any(world.cores());
            assertThat(remove(world, lost.name)).isEqualTo(Removal.RUNNING);
            assertThat(remove(world, "nobody")).isEqualTo(Removal.UNKNOWN);
            lost.crash();
            world.machines.remove(lost);
            world.run(3_100);
            assertThat(remove(world, lost.name)).isEqualTo(Removal.REMOVED);
            assertThat(world.leader().voters()).hasSize(2).doesNotContain(lost.name);
            world.add("successor", true, World.REALM);
        });
    }

    @Test
    void formerMajorityDoesNotOverruleAClusterFormedAnew() {
        story(3, world -> {
            Machine survivor = world.any(world.cores());
            List<Machine> others =
                    world.cores().stream().filter(one -> !one.equals(survivor)).toList();
            History before = survivor.status().self().history();
            world.isolate(List.of(survivor));
            world.checks.formAlone(survivor);
            assertThat(writes(world, survivor)).isTrue();
            assertThat(writes(world, others.getFirst())).isTrue();
            History formed = survivor.status().self().history();
            assertThat(formed.replaces(before)).isTrue();
            world.heal();
            assertThat(others).allMatch(one -> one.run().position.history().equals(formed) && one.disk.copies == 1);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyVoterFindsTheSeedsThatReturnAlthoughItIsNoSeed(boolean formedAnew) {
        story(3, world -> {
            Machine survivor = world.leader();
            List<Machine> seeds = world.followers();
            world.isSeed = seeds::contains;
            if (formedAnew) {
                seeds.forEach(Machine::crash);
                world.checks.formAlone(survivor);
            } else {
                seeds.forEach(seed -> stop(world, seed));
            }
            assertThat(writes(world, survivor)).isTrue();
            world.run(LONG_MILLIS);
            seeds.forEach(Machine::start);
            await(world, () -> survivor.voters().size() == 3);
        });
    }

    @Test
    void nodeThatCannotFormAClusterOnAFullDiskVotesAgainLater() {
        story(3, world -> {
            Machine full = world.followers().getFirst();
            full.disk.full = true;
            full.run().serverLoop.execute(() -> full.server().formAlone(world.now));
            await(world, () -> !full.status().failure().isEmpty());
        });
    }

    @Test
    void edgeNodeConfirmsAChangeWithinASecondWhileItsHomeIsFrozen() {
        story(3, world -> {
            Machine edge = world.machines.get(3);
            await(world, () -> edge.run().hasHome());
            Machine home = world.cores().stream()
                    .filter(core -> core.run().followers().contains(edge.address))
                    .findFirst()
                    .orElseThrow();
            home.freeze(LONG_MILLIS);
            Machine other = world.cores().stream()
                    .filter(core -> !core.equals(home))
                    .findFirst()
                    .orElseThrow();
            assertThat(writes(world, other)).isTrue();
            world.run(100);

            CompletableFuture<?> confirmed =
                    other.run().client.await(edge.address, other.run().position, false, Duration.ofSeconds(1));

            await(world, confirmed::isDone);
            assertThat(confirmed).isCompleted();
            world.checks.hasAll(edge.run());
        });
    }

    @Test
    void commandThatCannotBeEncodedFailsAlone() {
        story(1, world -> {
            Machine machine = world.leader();
            Command halfAPair = LogStateTest.put("s", "id", String.valueOf(Character.MIN_HIGH_SURROGATE));
            CompletableFuture<?> invalid = machine.run().client.write(halfAPair, Duration.ofMillis(WRITE_MILLIS));
            assertThat(writes(world, machine)).isTrue();
            assertThat(invalid).isCompletedExceptionally();
        });
    }

    @Test
    void voterThatHasFailedLeavesTheHeap() {
        story(3, world -> {
            Machine full = world.followers().getFirst();
            WeakReference<Tables> former =
                    new WeakReference<>(full.server().tables().orElseThrow());
            full.disk.full = true;
            assertThat(writes(world, world.leader())).isTrue();
            await(world, () -> !full.status().failure().isEmpty());
            full.disk.full = false;
            await(world, () -> full.status().failure().isEmpty());
            world.run(5_000);
            // The node's client turns to the tables of the new voter with the next change.
            assertThat(writes(world, full)).isTrue();
            assertThat(catchesUp(world, full)).isTrue();

            System.gc();
            assertThat(former.get()).isNull();
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void snapshotThatCannotBeStoredLeavesTheTablesAsItsPredecessorNeedsThem(int voters) {
        story(voters, world -> {
            Machine full = world.leader();
            full.disk.tables.memoryBytes = 200;
            full.disk.tables.worker = Runnable::run;
            for (int i = 0; i < 250; i++) {
                assertThat(writes(world, full)).isTrue();
            }
            full.disk.nearlyFull = true;
            for (int i = 0; i < 1_000 && full.status().failure().isEmpty(); i++) {
                writes(world, full);
            }
            assertThat(full.status().failure()).isNotEmpty();
            world.run(5_000);
            assertThat(full.status().damage()).isEmpty();
            full.disk.nearlyFull = false;
            world.heal();

            assertThat(full.disk.setAside).isEmpty();
        });
    }

    @Test
    void fullDiskOfTheLeaderStopsNoChanges() {
        story(3, world -> {
            Machine full = world.leader();
            full.disk.full = true;
            assertThat(writes(world, full)).isTrue();
            assertThat(full.status().failure()).isEqualTo("No space left on device");
            assertThat(catchesUp(world, full)).isTrue();
            world.heal();
            assertThat(full.status().failure()).isEmpty();
        });
    }

    @Test
    void stoppedVoterKeepsItsPlaceIfAnotherHasJustLostItsDisk() {
        story(3, world -> {
            Machine emptied = world.followers().get(0);
            Machine stopped = world.followers().get(1);
            emptied.crash();
            stopped.stop();
            await(world, () -> !stopped.runs());
            // At another address, its former self still counts as alive.
            emptied.move();
            emptied.restartWith(emptied.disk::erase);
            world.run(1_000);
            world.heal();
        });
    }

    @Test
    void newcomerWhoseAdmissionIsLostWithTheLeaderJoinsAgain() {
        story(3, world -> {
            Machine leader = world.leader();
            List<Machine> followers = world.followers();
            world.drops = (to, frame) -> followers.contains(to) && isLarge(frame);
            // The admission gets a higher index than the next leader reaches by itself.
            world.checks.write(leader, 3 * LogState.PART_BYTES, Duration.ofMillis(100));
            Machine newcomer = world.add("newcomer", true, World.REALM);
            await(
                    world,
                    () -> newcomer.status().self().stored()
                            > followers.getFirst().status().self().stored());
            leader.crash();
            world.drops = (_, _) -> false;
            await(world, () -> newcomer.status().votes());
        });
    }

    @Test
    void newcomerThatWasDroppedBeforeItsFirstEntryJoinsWithTheSameId() {
        story(1, world -> {
            Machine newcomer = world.add("newcomer", true, World.REALM);
            world.drops = (_, frame) -> isLarge(frame);
            await(world, () -> newcomer.status().hasLog());
            String id = id(newcomer);
            newcomer.crash();
            world.run(LONG_MILLIS);
            world.heal();
            assertThat(id(newcomer)).isEqualTo(id);
        });
    }

    private static void story(int voters, Consumer<World> story) {
        story(voters, story, 1);
    }

    private static void story(int voters, Consumer<World> story, int edges) {
        Seeds.ofCommit(Scale.of(2, 100)).forEach(seed -> {
            World world = new World(seed, seed % 2 == 0 ? 5 : 2048).found(voters, edges, List.of());
            story.accept(world);
            world.heal();
        });
    }

    private static boolean writes(World world, Machine machine) {
        return world.checks.writes(machine, WRITE_MILLIS);
    }

    private static boolean catchesUp(World world, Machine machine) {
        CompletableFuture<?> done = world.checks.catchUp(machine);
        await(world, done::isDone);
        return !done.isCompletedExceptionally();
    }

    private static Removal remove(World world, String name) {
        world.checks.excuse(name);
        CompletableFuture<Removal> removal =
                world.any(world.running()).run().client.removeVoter(name, Duration.ofMillis(WRITE_MILLIS));
        await(world, removal::isDone);
        return removal.join();
    }

    private static void stop(World world, Machine machine) {
        machine.stop();
        await(world, () -> !machine.runs());
    }

    private static void await(World world, BooleanSupplier condition) {
        world.require(world.runUntil(LONG_MILLIS, condition), "the story does not go on");
    }

    private static boolean isLarge(Frame frame) {
        return frame instanceof Frame.Raft raft && raft.message().isLarge();
    }

    private static String id(Machine machine) {
        return machine.status().self().id();
    }

    private static List<String> ids(World world) {
        return world.cores().stream().map(LogStoriesTest::id).toList();
    }
}
