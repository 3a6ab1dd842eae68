package io.weir.node.log;

import io.weir.policy.api.testkit.Seeds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Simulated time, network and machines, on one thread. All chance comes from the seed. */
final class World {
    static final String REALM = "ours";
    private static final long HEALING_MILLIS = 15_000;
    private static final int MAX_FRAMES_A_SECOND = 10_000;

    final Random random;
    final int snapshotEvery;

    /** See {@link TableDisk#memoryBytes}. */
    int tableBytes = 1 << 20;

    final boolean traces = Seeds.isReplay();
    final List<Machine> machines = new ArrayList<>();
    final Checks checks = new Checks(this);
    /** From and to. */
    final Set<List<Machine>> cut = new HashSet<>();

    /** From and to: connections that carry nothing until their sender replaces them. */
    final Set<List<Machine>> stalled = new HashSet<>();

    long now;
    double loss;
    double duplication;

    /** If not 0, the machines are in {@link #regions}, whose round trips are between 20 ms and this, with up to a fifth as jitter. */
    long roundTripMillis;

    /** The share of frames that are late by up to seconds. */
    double lateness;
    /** Sees each frame with its receiver, and returns whether it is dropped. */
    BiPredicate<Machine, Frame> drops = (_, _) -> false;

    Predicate<Machine> isSeed = _ -> true;

    /** Called regularly for each core node that runs, and may change its role. Null while each machine keeps its role. */
    @Nullable
    Consumer<Machine> roles;

    /** Gives each process its membership, in place of a rough model. Set it before the first machine is added. */
    @Nullable
    Function<Machine.Run, Machine.Life> lives;

    /** At least three. They count only if there is a {@link #roundTripMillis round trip}. */
    int regions = 5;

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::millis).thenComparingLong(Event::number));
    private long numbers;
    private long second;
    private int framesOfSecond;

    private record Event(long millis, long number, Runnable task) {}

    World(long seed, int snapshotEvery) {
        // The first values of neighbouring seeds are alike.
        random = new Random(new SplittableRandom(seed).nextLong());
        this.snapshotEvery = snapshotEvery;
    }

    /** Returns when all are voters. */
    World found(int cores, int edges, List<Change> entries) {
        for (int i = 0; i < cores + edges; i++) {
            add((i < cores ? "core" : "edge") + i, i < cores, REALM);
        }
        Machine first = machines.getFirst();
        first.run().serverLoop.execute(() -> first.server().found(entries));
        heal();
        return this;
    }

    Machine add(String name, boolean core, String realm) {
        Machine machine = new Machine(this, name, core, realm);
        machines.add(machine);
        machine.start();
        return machine;
    }

    List<Machine> cores() {
        return machines.stream().filter(machine -> machine.core).toList();
    }

    /** Without those of another cluster. */
    List<Machine> ours() {
        return machines.stream().filter(machine -> machine.realm.equals(REALM)).toList();
    }

    /** The core nodes of this cluster that run. */
    List<Machine> running() {
        return ours().stream().filter(one -> one.core && one.runs()).toList();
    }

    Machine leader() {
        return ours().stream().filter(Machine::leads).findFirst().orElseThrow();
    }

    List<Machine> followers() {
        return ours().stream().filter(one -> one.core && !one.leads()).toList();
    }

    <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    long nextNumber() {
        return ++numbers;
    }

    void after(long millis, Runnable task) {
        events.add(new Event(now + millis, nextNumber(), task));
    }

    void run(long millis) {
        runUntil(millis, () -> false);
    }

    /** Looks at the condition every 50 ms. */
    boolean runUntil(long millis, BooleanSupplier condition) {
        long end = now + millis;
        while (now < end) {
            long next = Math.min(end, now + 50);
            while (!events.isEmpty() && events.element().millis() <= next) {
                Event event = events.remove();
                now = event.millis();
                event.task().run();
            }
            now = next;
            LibraryErrors.requireNone();
            checks.requireNoFailure();
            if (condition.getAsBoolean()) {
                return true;
            }
        }
        return false;
    }

    boolean connects(Machine from, Machine to) {
        return cut.isEmpty() || !cut.contains(List.of(from, to));
    }

    /** Separates these machines from all others. */
    void isolate(List<Machine> side) {
        for (Machine other : machines) {
            for (Machine one : side) {
                if (!side.contains(other)) {
                    cut.add(List.of(one, other));
                    cut.add(List.of(other, one));
                }
            }
        }
    }

    void carry(Machine from, String address, Frame frame) {
        checks.sent(frame);
        framesOfSecond = second == now / 1000 ? framesOfSecond + 1 : 0;
        second = now / 1000;
        checks.expect(framesOfSecond < MAX_FRAMES_A_SECOND, "a storm of frames");
        for (Machine to : machines) {
            if (to.address.equals(address)
                    && connects(from, to)
                    && !stalled.contains(List.of(from, to))
                    && !drops.test(to, frame)
                    && random.nextDouble() >= loss) {
                byte[] bytes = Frame.encode(frame);
                for (int copies = random.nextDouble() < duplication ? 2 : 1; copies > 0; copies--) {
                    after(
                            distanceMillis(from, to) + 1 + random.nextInt(random.nextDouble() < lateness ? 3_000 : 8),
                            () -> {
                                if (to.runs() && to.address.equals(address)) {
                                    to.run().receive(Frame.decode(bytes));
                                }
                            });
                }
            }
        }
    }

    int regionOf(Machine machine) {
        return roundTripMillis == 0 ? 0 : machines.indexOf(machine) % regions;
    }

    long distanceMillis(Machine from, Machine to) {
        int apart = Math.abs(regionOf(from) - regionOf(to));
        long oneWay = (20 + (roundTripMillis - 20) * (apart - 1) / (regions - 2)) / 2;
        return apart == 0 ? 0 : oneWay + random.nextLong(oneWay / 5);
    }

    void endFaults() {
        trace("all faults end");
        cut.clear();
        drops = (_, _) -> false;
        loss = 0;
        duplication = 0;
        lateness = 0;
        for (Machine machine : machines) {
            machine.disk.full = false;
            machine.disk.powerFailure = null;
            machine.start();
            machine.freeze(0);
        }
    }

    /** Ends all faults but one. The others must go on if they are a majority of all voters that any of them knows. */
    void healWithout(Machine away) {
        endFaults();
        away.crash();
        run(5_000);
        List<List<LogStatus.Voting>> groups = running().stream()
                .map(one -> one.status().voters())
                .filter(voters -> !voters.isEmpty())
                .toList();
        // Followers do not hear each other, so their own view of who is alive is of no use.
        Set<Long> present = running().stream().map(one -> one.run().uid).collect(Collectors.toSet());
        if (!groups.isEmpty()
                && groups.stream()
                        .allMatch(voters -> voters.size()
                                < 2
                                        * voters.stream()
                                                .filter(voter -> present.contains(voter.uid()))
                                                .count())) {
            require(checks.writes(any(running()), HEALING_MILLIS), "a majority cannot write");
        }
    }

    /** Ends all faults. Then each core node must vote, and each node must be able to write and have all that was acknowledged. */
    void heal() {
        endFaults();
        long end = now + HEALING_MILLIS;
        require(runUntil(HEALING_MILLIS, this::isWhole), "the cluster has not healed");
        for (Machine machine : ours()) {
            end += 2L * roundTripMillis; // the writes follow each other
            require(checks.writes(machine, end - now), machine.name + " cannot write");
        }
        require(runUntil(end - now, this::isWhole), "the cluster has not stayed whole");
        ours().forEach(machine -> checks.hasAll(machine.run()));
    }

    private boolean isWhole() {
        machines.forEach(Machine::start);
        List<Machine> cores = ours().stream().filter(one -> one.core).toList();
        List<String> names = cores.stream().map(one -> one.name).sorted().toList();
        return ours().stream().noneMatch(one -> one.run().stopping)
                && ours().stream().map(one -> one.run().position).distinct().count() == 1
                && cores.stream()
                        .allMatch(one -> one.status().hasLeader()
                                && one.status().votes()
                                && one.status().voters().stream().allMatch(voter -> voter.alive() || !one.leads())
                                && one.voters().equals(names));
    }

    void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new AssertionError(otherwise + " at " + now + " ms\n"
                    + machines.stream().map(Machine::toString).collect(Collectors.joining("\n")));
        }
    }

    void trace(String event) {
        if (traces) {
            System.out.println(now + " " + event);
        }
    }
}
