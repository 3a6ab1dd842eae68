package io.weir.node.faults;

import io.weir.node.faults.Fault.Kind;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * The faults of a seed. They come in episodes: up to three overlapping troubles, their repairs in another order, and a pause that is
 * sometimes too short for a recovery. It ends with all faults repaired. A longer schedule of a seed begins with the shorter one.
 * After the first recovery, and then every 15 minutes, one link is broken for long enough to be judged.
 *
 * @param autoRoles the cluster chooses the roles, and replaces the core nodes that the faults take away
 */
record Schedule(Discovery discovery, boolean autoRoles, List<Step> steps) {
    /** A start, the time that the cluster has to recover, and some more in which it must agree. */
    private static final int RECOVERY_SECONDS = 30;

    private static final Duration BETWEEN_BROKEN_LINKS = Duration.ofMinutes(15);

    private static final Set<Trouble> NEED_PROCESSES =
            Set.of(Trouble.FREEZE_SOME, Trouble.FREEZE_ALL, Trouble.FILL_DISKS, Trouble.MOVE_SOME, Trouble.MOVE_ALL);

    /** How nodes find each other. Seeds are read at a start, so only with DNS can a running node learn of a new address. */
    enum Discovery {
        SEEDS,
        DNS
    }

    /**
     * @param pauseMillis after it
     * @param awaitsStart the pause begins when the nodes are ready
     */
    record Step(Fault fault, long pauseMillis, boolean awaitsStart) {
        /** Such a pause is only an estimate: it lasts until all nodes have started and have had time to recover. */
        boolean awaitsRecovery() {
            return pauseMillis >= 1000L * RECOVERY_SECONDS && !fault.kind().isCut();
        }
    }

    /** Each is drawn once before any is drawn again, so that a few minutes have all of them. */
    private enum Trouble {
        KILL_SOME,
        KILL_ALL,
        POWER_CUT_SOME,
        POWER_CUT_ALL,
        STOP_SOME,
        STOP_ALL,
        FREEZE_SOME,
        FREEZE_ALL,
        ISOLATE,
        CUT_LINK,
        CUT_ONE_WAY,
        FILL_DISKS,
        ERASE_DISKS,
        DAMAGE_AFTER_STOP,
        DAMAGE_AFTER_POWER_CUT,
        DAMAGE_WHILE_ALL_ARE_DOWN,
        MOVE_SOME,
        MOVE_ALL,
        STEP_CLOCKS
    }

    private enum RegionTrouble {
        CUT_OFF,
        LOST,
        RESTART_WHILE_CUT_OFF,
        FLAP
    }

    static Schedule of(long seed, Duration length) {
        return of(seed, length, false);
    }

    /** @param regions every other episode then hits a whole region, beginning with the first */
    static Schedule of(long seed, Duration length, boolean regions) {
        return of(seed, length, regions, Set.of());
    }

    /** Only the faults that an {@link EmbeddedPlatform} has, and no long broken link, for which there is a scenario. */
    static Schedule withoutProcesses(long seed, Duration length) {
        return of(seed, length, false, NEED_PROCESSES);
    }

    private static Schedule of(long seed, Duration length, boolean regions, Set<Trouble> excluded) {
        // Neighbouring seeds would give Random nearly the same first numbers.
        Generator generator = new Generator(
                new Random(new SplittableRandom(seed).nextLong()),
                seed % 2 == 0 ? Discovery.SEEDS : Discovery.DNS,
                Math.floorMod(seed, 4) == 3,
                excluded);
        long nextLink = excluded.isEmpty() ? 0 : Long.MAX_VALUE;
        for (int episode = 0; generator.millis() < length.toMillis(); ) {
            if (generator.hasRecovered() && generator.millis() >= nextLink) {
                generator.linkEpisode(nextLink == 0);
                nextLink += BETWEEN_BROKEN_LINKS.toMillis();
            } else if (regions && episode++ % 2 == 0) {
                generator.regionEpisode();
            } else {
                generator.episode();
            }
        }
        return new Schedule(generator.discovery, generator.autoRoles, List.copyOf(generator.steps));
    }

    private static final class Generator {
        private final Random random;
        private final Discovery discovery;
        private final boolean autoRoles;
        private final Set<Trouble> excluded;
        private final List<Step> steps = new ArrayList<>();
        private final Deque<Trouble> deck = new ArrayDeque<>();
        private final List<Fault> repairs = new ArrayList<>();
        /** Neither down nor frozen. */
        private final List<Host> running = new ArrayList<>();

        private boolean erased;

        /** A node was stopped in order since the last recovery, which can reduce the voters. */
        private boolean shrunk;

        Generator(Random random, Discovery discovery, boolean autoRoles, Set<Trouble> excluded) {
            this.excluded = excluded;
            this.autoRoles = autoRoles;
            this.random = random;
            this.discovery = discovery;
        }

        void episode() {
            running.clear();
            running.addAll(Host.ALL);
            erased = false;
            for (int troubles = 1 + random.nextInt(3); troubles > 0; troubles--) {
                if (deck.isEmpty()) {
                    deck.addAll(shuffled(List.of(Trouble.values())));
                    deck.removeAll(excluded);
                }
                if (!begin(deck.getFirst())) {
                    break;
                }
                deck.removeFirst();
                pause(0, 8);
            }
            pause(1, 8);
            for (Fault repair : shuffled(repairs.stream().distinct().toList())) {
                add(repair);
                // Some machines boot much later than others.
                pause(0, random.nextInt(6) == 0 ? 15 : 1);
            }
            repairs.clear();
            // A second disk is only erased when the first one has been filled again.
            if (erased || random.nextInt(3) > 0) {
                pause(RECOVERY_SECONDS, RECOVERY_SECONDS + 3);
                shrunk = false;
            } else {
                pause(2, 8);
            }
        }

        long millis() {
            return steps.stream().mapToLong(Step::pauseMillis).sum();
        }

        boolean hasRecovered() {
            return !steps.isEmpty() && steps.getLast().awaitsRecovery();
        }

        void linkEpisode(boolean betweenCores) {
            List<Host> cores = shuffled(Host.CORES);
            Host other = betweenCores || random.nextBoolean() ? cores.get(1) : Host.E1;
            List<Host> ends = shuffled(List.of(cores.get(0), other));
            add((random.nextInt(3) == 0 ? Kind.CUT_ONE_WAY : Kind.CUT).between(ends.subList(0, 1), ends.subList(1, 2)));
            pause(45, 75);
            add(Kind.HEAL.of());
            pause(RECOVERY_SECONDS, RECOVERY_SECONDS + 3);
        }

        void regionEpisode() {
            List<Host> region = shuffled(Host.CORES).getFirst().neighbours();
            add(Fault.isolate(region));
            RegionTrouble trouble = shuffled(List.of(RegionTrouble.values())).getFirst();
            switch (trouble) {
                case CUT_OFF -> pause(0, 10);
                case LOST -> add(Kind.POWER_CUT.of(region));
                case RESTART_WHILE_CUT_OFF -> {
                    pause(0, 10);
                    List<Host> hosts = some(region);
                    add((random.nextBoolean() ? Kind.KILL : Kind.POWER_CUT).of(hosts));
                    steps.add(new Step(Kind.START.of(hosts), 0, true));
                }
                case FLAP -> {
                    pause(2, 14);
                    add(Kind.HEAL.of());
                    pause(1, 8);
                    add(Fault.isolate(region));
                }
            }
            pause(8, 18);
            add(Kind.HEAL.of());
            if (trouble == RegionTrouble.LOST) {
                add(Kind.START.of(region));
            }
            pause(RECOVERY_SECONDS, RECOVERY_SECONDS + 3);
        }

        /** False if it needs more running nodes than the episode has left, or has to wait for a recovery. */
        private boolean begin(Trouble trouble) {
            boolean whole = running.size() == Host.ALL.size();
            // After orderly stops, one node can be the only voter, and its disk is then no minority.
            if (running.isEmpty()
                    || (!whole && trouble == Trouble.MOVE_ALL)
                    || (shrunk && trouble == Trouble.ERASE_DISKS)) {
                return false;
            }
            switch (trouble) {
                case KILL_SOME -> end(Kind.KILL, some(running));
                case KILL_ALL -> end(Kind.KILL, all());
                case POWER_CUT_SOME -> end(Kind.POWER_CUT, some(running));
                case POWER_CUT_ALL -> end(Kind.POWER_CUT, all());
                case STOP_SOME -> end(Kind.STOP, some(running));
                case STOP_ALL -> end(Kind.STOP, all());
                case FREEZE_SOME -> freeze(some(running));
                case FREEZE_ALL -> freeze(all());
                case ISOLATE -> cut(Fault.isolate(some(Host.ALL)));
                case CUT_LINK -> {
                    List<Host> cores = shuffled(Host.CORES);
                    Host other = random.nextInt(3) == 0 ? Host.E1 : cores.get(1);
                    cut(Kind.CUT.between(List.of(cores.get(0)), List.of(other)));
                }
                case CUT_ONE_WAY -> {
                    List<Host> few = some(Host.ALL);
                    cut(
                            random.nextBoolean()
                                    ? Kind.CUT_ONE_WAY.between(few, Fault.rest(few))
                                    : Kind.CUT_ONE_WAY.between(Fault.rest(few), few));
                }
                case FILL_DISKS -> {
                    List<Host> hosts = some(Host.ALL);
                    add(Kind.FILL_DISK.of(hosts));
                    repairs.add(Kind.FREE_DISK.of(hosts));
                }
                case ERASE_DISKS -> {
                    List<Host> hosts = some(running);
                    end(Kind.KILL, hosts);
                    add(Kind.ERASE_DISK.of(minority(hosts)));
                }
                case DAMAGE_AFTER_STOP -> damage(Kind.STOP, some(running));
                case DAMAGE_AFTER_POWER_CUT -> damage(Kind.POWER_CUT, some(running));
                case DAMAGE_WHILE_ALL_ARE_DOWN -> damage(Kind.KILL, all());
                case MOVE_SOME ->
                    move(some(running.stream()
                            .filter(host -> discovery == Discovery.DNS || !host.isCore())
                            .toList()));
                case MOVE_ALL -> move(shuffled(Host.ALL));
                case STEP_CLOCKS -> {
                    List<Host> hosts = random.nextInt(4) == 0 ? Host.ALL : some(Host.ALL);
                    int seconds = List.of(3, 90, 3_600).get(random.nextInt(3));
                    add(Fault.stepClock(hosts, random.nextBoolean() ? seconds : -seconds));
                    repairs.add(Fault.stepClock(hosts, 0));
                }
            }
            return true;
        }

        private void damage(Kind end, List<Host> hosts) {
            // After orderly stops of several nodes, one of them can be the only voter.
            boolean mayLeaveOne = shrunk || end == Kind.STOP && hosts.size() > 1;
            end(end, hosts);
            add(new Fault(Kind.DAMAGE_FILES, mayLeaveOne ? List.of() : minority(hosts), List.of(), random.nextInt()));
        }

        /** Of those that may be core nodes, one at most in an episode. */
        private List<Host> minority(List<Host> hosts) {
            List<Host> chosen = hosts.stream()
                    .filter(host -> !host.isCore() && !autoRoles || !erased && host == hosts.getFirst())
                    .toList();
            erased = true;
            return chosen;
        }

        private void move(List<Host> hosts) {
            end(random.nextBoolean() ? Kind.KILL : Kind.STOP, hosts);
            add(Kind.MOVE.of(hosts));
        }

        /** At once, or one after the other. */
        private void end(Kind kind, List<Host> hosts) {
            shrunk |= kind == Kind.STOP;
            if (random.nextBoolean()) {
                add(kind.of(hosts));
            } else {
                for (Host host : hosts) {
                    add(kind.of(host));
                    pause(0, 3);
                }
            }
            running.removeAll(hosts);
            hosts.forEach(host -> repairs.add(Kind.START.of(host)));
        }

        private void freeze(List<Host> hosts) {
            add(Kind.FREEZE.of(hosts));
            running.removeAll(hosts);
            hosts.forEach(host -> repairs.add(Kind.THAW.of(host)));
        }

        private void cut(Fault cut) {
            add(cut);
            repairs.add(Kind.HEAL.of());
        }

        /** One or two, the first of them usually a core node. */
        private List<Host> some(List<Host> hosts) {
            List<Host> order = shuffled(hosts);
            if (random.nextInt(3) > 0) {
                order.stream()
                        .filter(Host::isCore)
                        .findFirst()
                        .ifPresent(core -> Collections.swap(order, 0, order.indexOf(core)));
            }
            return List.copyOf(order.subList(0, Math.min(order.size(), 1 + random.nextInt(2))));
        }

        /** All that run, or all core nodes among them. */
        private List<Host> all() {
            boolean edges = random.nextBoolean();
            return shuffled(
                    running.stream().filter(host -> edges || host.isCore()).toList());
        }

        private <T> List<T> shuffled(List<T> items) {
            List<T> copy = new ArrayList<>(items);
            Collections.shuffle(copy, random);
            return copy;
        }

        private void add(Fault fault) {
            if (!fault.hosts().isEmpty() || fault.kind() == Kind.HEAL) {
                steps.add(new Step(fault, 0, false));
            }
        }

        private void pause(int minSeconds, int maxSeconds) {
            long millis = 1000L * minSeconds + random.nextInt(1000 * (maxSeconds - minSeconds));
            if (!steps.isEmpty()) {
                Step last = steps.removeLast();
                steps.add(new Step(last.fault(), last.pauseMillis() + millis, last.awaitsStart()));
            }
        }
    }
}
