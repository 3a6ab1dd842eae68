package io.weir.node.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Random faults, then healing, twice. {@link Checks} and {@link World#heal} have the invariants. {@code -Dweir.seed=N} replays one
 * schedule and prints what happened in it.
 */
@ExtendWith(LibraryErrors.class)
@Tag("slow")
class LogSimulationTest {
    private enum Fault {
        BAD_NETWORK,
        PARTITION,
        ONE_WAY,
        PAUSE,
        CRASH,
        POWER_FAILURE,
        FULL_DISK,
        STOP
    }

    /** At most one between two healings, so that a majority keeps its disks. */
    private enum Event {
        NONE,
        EMPTY_DISK,
        OLD_COPY,
        DAMAGED_LOG,
        DAMAGED_TABLE,
        OTHER_STATE,
        LOST_MACHINE,
        NEWCOMER,
        FORM_ALONE,
        STRANGER
    }

    @Test
    void keepsAcknowledgedWritesAndHeals() {
        Seeds.ofCommit(Scale.of(30, 3_000)).forEachInParallel(LogSimulationTest::run);
    }

    @Test
    void repeatsAScheduleExactly() {
        long seed = Seeds.ofCommit();
        assertThat(run(seed).nextNumber()).isEqualTo(run(seed).nextNumber());
    }

    static World run(long seed) {
        World world = new World(seed, List.of(5, 16, 64, 1024).get(Math.floorMod(seed, 4)));
        world.tableBytes = world.any(List.of(80, 300, 1_500));
        // Some snapshots have several pieces.
        int size = world.random.nextInt(12) == 0 ? 300_000 : 1;
        world.found(
                world.any(List.of(1, 2, 3, 3, 3, 4, 4, 5)),
                world.random.nextInt(3),
                Stream.of("a", "b", "c")
                        .map(id -> Change.put(Change.UNFOLLOWED, id, id.repeat(size)))
                        .toList());
        Map<Machine, Runnable> copies = new HashMap<>();
        world.cores().forEach(core -> copies.put(core, core.disk.copy()));
        Set<Machine> harmed = new HashSet<>();
        for (int round = 0; round < 2; round++) {
            // The others learn from a reply to a heartbeat how far a disk is.
            world.run(2_100);
            happen(world, world.any(List.of(Event.values())), copies);
            world.machines.stream().filter(one -> !one.disk.setAside.isEmpty()).forEach(harmed::add);
            disturb(world);
            if (world.random.nextInt(3) == 0) {
                world.healWithout(world.any(world.ours()));
            }
            world.heal();
            requireQuiet(world);
            world.machines.forEach(one -> assertThat(one.disk.setAside)
                    .as("only damage is set aside")
                    .hasSizeLessThanOrEqualTo(harmed.contains(one) ? 2 : 0));
            world.checks.endExcuses();
        }
        return world;
    }

    private static void happen(World world, Event event, Map<Machine, Runnable> copies) {
        List<Machine> cores = world.ours().stream().filter(one -> one.core).toList();
        Machine victim = world.any(cores);
        world.trace(event + " " + victim.name);
        if (event == Event.NEWCOMER) {
            world.add("new" + world.nextNumber(), true, World.REALM);
        } else if (event == Event.FORM_ALONE) {
            world.isolate(List.of(victim));
            world.checks.formAlone(victim);
            world.run(50);
        } else if (event == Event.STRANGER) {
            Machine stranger = world.add("stranger" + world.nextNumber(), true, "other" + world.nextNumber());
            stranger.found();
        } else if (cores.size() >= 3 && event == Event.EMPTY_DISK) {
            victim.crash();
            if (world.random.nextBoolean()) {
                victim.move();
            }
            victim.restartWith(victim.disk::erase);
        } else if (cores.size() >= 3 && event == Event.OLD_COPY && copies.containsKey(victim)) {
            victim.restartWith(copies.get(victim));
            // Only a node that it reaches can know better.
            world.run(100);
        } else if (cores.size() >= 3 && event == Event.LOST_MACHINE) {
            lose(world, victim);
        } else if (cores.size() >= 3 && event == Event.DAMAGED_LOG) {
            int before = victim.disk.setAside.size();
            victim.restartWith(() -> damage(victim.disk, world.random));
            assertThat(victim.disk.setAside).hasSize(before + 1);
        } else if (event == Event.DAMAGED_TABLE) {
            world.ours().stream().filter(one -> !one.core).forEach(edge -> edge.disk.clientTables.findDamage());
            int before = victim.disk.setAside.size();
            if (cores.size() >= 3 && victim.disk.tables.findDamage()) {
                world.checks.excuse(victim.name);
                world.drops = (to, frame) -> to.equals(victim)
                        && victim.disk.setAside.size() > before
                        && (frame instanceof Frame.Raft || frame instanceof Frame.Update);
                world.require(
                        world.runUntil(3_000, () -> victim.disk.tables.damage().isEmpty()), "the damage stays");
                world.require(victim.run().client.isBehind(), "a node that gets no changes goes on serving");
                world.drops = (_, _) -> false;
            }
        } else if (cores.size() >= 3 && event == Event.OTHER_STATE) {
            world.checks.excuse(victim.name);
            int before = victim.disk.setAside.size();
            victim.server()
                    .tables()
                    .orElseThrow()
                    .writable(Change.UNFOLLOWED + "stray")
                    .put(new byte[] {1}, new byte[] {1});
            world.any(world.ours())
                    .run()
                    .client
                    .write(
                            Command.of(List.of(Housekeeping.thoroughComparison("" + world.nextNumber()))),
                            Duration.ofSeconds(5));
            world.require(
                    world.runUntil(5_000, () -> victim.disk.setAside.size() > before), "the difference is not found");
        }
    }

    static void damage(MemoryDisk disk, Random random) {
        int at = random.nextInt(disk.bytes.length);
        byte[] bytes = disk.bytes.clone();
        switch (random.nextInt(5)) {
            case 0 -> bytes[at] ^= 1;
            case 1 -> Arrays.fill(bytes, at, bytes.length, (byte) 0x55);
            case 2 -> bytes = Arrays.copyOf(bytes, at);
            case 3 -> bytes = new byte[0];
            default -> disk.mark = Optional.of(new byte[30]);
        }
        disk.bytes = bytes;
    }

    private static void lose(World world, Machine victim) {
        victim.crash();
        world.machines.remove(victim);
        world.checks.excuse(victim.name);
        world.run(3_100);
        CompletableFuture<Removal> removal =
                world.any(world.ours()).run().client.removeVoter(victim.name, Duration.ofSeconds(5));
        world.runUntil(5_000, removal::isDone);
        assertThat(removal).isCompletedWithValue(Removal.REMOVED);
        world.add("successor" + world.nextNumber(), true, World.REALM);
    }

    static void disturb(World world) {
        List<Fault> faults = new ArrayList<>(List.of(world.any(List.of(Fault.values()))));
        Stream.of(Fault.values()).filter(_ -> world.random.nextBoolean()).forEach(faults::add);
        int calm = world.any(List.of(3, 10, 25));
        for (long end = world.now + 4_000 + world.random.nextInt(12_000); world.now < end; ) {
            Machine machine = world.any(world.ours());
            if (!machine.runs() && world.random.nextInt(6) == 0) {
                if (world.random.nextBoolean()) {
                    machine.move();
                }
                machine.start();
            } else if (machine.runs() && world.random.nextInt(calm) == 0) {
                Machine leader =
                        world.ours().stream().filter(Machine::leads).findFirst().orElse(machine);
                inject(world, world.any(faults), world.random.nextInt(3) == 0 ? leader : machine);
            } else if (machine.runs()) {
                for (int count = 1 + world.random.nextInt(2); count > 0; count--) {
                    world.checks.use(machine);
                }
            }
            world.run(1 + world.random.nextInt(world.random.nextBoolean() ? 10 : 300));
        }
    }

    private static void inject(World world, Fault fault, Machine machine) {
        world.trace(fault + " " + machine.name);
        switch (fault) {
            case BAD_NETWORK -> {
                world.loss = world.any(List.of(0.0, 0.05, 0.3));
                world.duplication = world.any(List.of(0.0, 0.2));
                world.lateness = world.any(List.of(0.0, 0.05, 0.3));
            }
            case PARTITION -> {
                world.cut.clear();
                world.isolate(world.machines.stream()
                        .filter(other -> other.equals(machine) || world.random.nextInt(3) == 0)
                        .toList());
            }
            case ONE_WAY -> {
                boolean deaf = world.random.nextBoolean();
                world.machines.stream()
                        .filter(other -> !other.equals(machine) && world.random.nextBoolean())
                        .forEach(other -> world.cut.add(deaf ? List.of(other, machine) : List.of(machine, other)));
            }
            case PAUSE -> {
                int millis = world.random.nextInt(6_000);
                machine.run().serverLoop.pause(millis);
                machine.run().clientLoop.pause(world.random.nextBoolean() ? millis : 0);
            }
            case CRASH -> machine.crash();
            case POWER_FAILURE -> machine.disk.powerFailure = machine::crash;
            case FULL_DISK -> machine.disk.full = !machine.disk.full;
            case STOP -> {
                if (machine.core && !machine.run().stopping) {
                    machine.stop();
                }
            }
        }
    }

    /** A settled cluster sends one heartbeat a second to each follower, and its reply. */
    static void requireQuiet(World world) {
        world.run(5_000);
        List<Frame> frames = new ArrayList<>();
        world.drops = (_, frame) -> !frames.add(frame);
        world.run(2_000);
        world.drops = (_, _) -> false;
        assertThat(frames)
                .allMatch(frame ->
                        frame instanceof Frame.Raft raft && !raft.message().isLarge());
        assertThat(frames)
                .filteredOn(frame -> ((Frame.Raft) frame).message().kind() != RaftWire.Kind.APPENDED)
                .hasSize(2 * world.followers().size());
    }
}
