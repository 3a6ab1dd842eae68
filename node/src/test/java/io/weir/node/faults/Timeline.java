package io.weir.node.faults;

import io.weir.node.faults.Event.Agreed;
import io.weir.node.faults.Event.Injected;
import io.weir.node.faults.Event.Isolated;
import io.weir.node.faults.Event.Listening;
import io.weir.node.faults.Event.Paused;
import io.weir.node.faults.Event.Ready;
import io.weir.node.faults.Event.Status;
import io.weir.node.faults.Fault.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Which faults were in effect when. It is derived from what was injected, and from the pauses that nodes report of themselves. A timed
 * history has recovered some seconds after a repair, and any other when the run has seen that.
 */
final class Timeline {
    /** The time that the cluster has after a repair. */
    static final long RECOVERY_MILLIS = 15_000;

    /** A node that joins again from another region also waits for dozens of round trips. */
    private static final long IN_REGIONS_MILLIS = 25_000;

    /** In a timed history, a start counts as a repair after this time at the latest. */
    private static final long MAX_START_MILLIS = 15_000;

    /** A core node with a region starts alone when it has waited this long for a majority. */
    private static final long ALONE_AFTER_MILLIS = 30_000;

    /** Before the history, the cluster has always been whole. */
    private static final long ALWAYS = Long.MIN_VALUE / 2;

    /** @param cuts pairs of hosts. TCP needs both directions, so a cut in one direction counts as a whole one */
    record State(
            Set<Host> down,
            Set<Host> frozen,
            Set<Set<Host>> cuts,
            Set<Host> full,
            Set<Host> wrongClock,
            List<Host> cores) {
        static final State WHOLE = new State(Set.of(), Set.of(), Set.of(), Set.of(), Set.of(), Host.CORES);

        State after(Fault fault) {
            List<Host> hosts = fault.hosts();
            return switch (fault.kind()) {
                case KILL, POWER_CUT, STOP ->
                    new State(plus(down, hosts), minus(frozen, hosts), cuts, full, wrongClock, cores);
                case START, FORM_CLUSTER -> new State(minus(down, hosts), frozen, cuts, full, wrongClock, cores);
                case FREEZE -> new State(down, plus(frozen, hosts), cuts, full, wrongClock, cores);
                case THAW -> new State(down, minus(frozen, hosts), cuts, full, wrongClock, cores);
                case CUT, CUT_ONE_WAY -> new State(down, frozen, plus(cuts, links(fault)), full, wrongClock, cores);
                case HEAL -> new State(down, frozen, Set.of(), full, wrongClock, cores);
                case FILL_DISK -> new State(down, frozen, cuts, plus(full, hosts), wrongClock, cores);
                case FREE_DISK, ERASE_DISK -> new State(down, frozen, cuts, minus(full, hosts), wrongClock, cores);
                case STEP_CLOCK ->
                    new State(
                            down,
                            frozen,
                            cuts,
                            full,
                            fault.seconds() == 0 ? minus(wrongClock, hosts) : plus(wrongClock, hosts),
                            cores);
                case NEW_CORES -> new State(down, frozen, cuts, full, wrongClock, hosts);
                case MOVE, RESTART, DAMAGE_FILES, DAMAGE_LOG, START_IN_VAIN -> this;
            };
        }

        boolean isWhole() {
            return after(Kind.NEW_CORES.of(Host.CORES)).equals(WHOLE);
        }

        boolean runs(Host host) {
            return !down.contains(host) && !frozen.contains(host);
        }

        boolean runsAllCores() {
            return cores.stream().allMatch(this::runs);
        }

        /** The ends of the only broken link, if one of them is a core node and all core nodes run. */
        Optional<Set<Host>> brokenLink() {
            return cuts.stream()
                    .findFirst()
                    .filter(ends -> cuts.size() == 1 && runsAllCores() && !Collections.disjoint(ends, cores));
        }

        /** Whether the cuts separate the host from a majority of the core nodes, and no other node connects it with them. */
        boolean cutsOff(Host host) {
            Set<Host> side = reached(host, cores);
            return side.size() * 2 <= cores.size()
                    && side.stream().allMatch(core -> reached(core, cores).equals(side));
        }

        /**
         * The running core nodes that a host reaches, itself included. Empty if it does not run, and if the cuts alone do not
         * determine the sides, as with a {@link BrokenLink}.
         */
        Set<Host> side(Host host) {
            List<Host> running = cores.stream().filter(this::runs).toList();
            Set<Host> side = reached(host, running);
            boolean clear =
                    side.stream().allMatch(core -> reached(core, running).equals(side));
            return runs(host) && clear ? side : Set.of();
        }

        /** Whether this is a running core node, and the others that it reaches are no majority without it. */
        boolean lacksAMajorityOfOthers(Host host) {
            List<Host> others =
                    cores.stream().filter(core -> core != host && runs(core)).toList();
            return cores.contains(host) && runs(host) && reached(host, others).size() * 2 <= cores.size();
        }

        /** Whether all cuts are those around one whole region, or there is none. */
        boolean cutsOnlyARegion() {
            return cuts.isEmpty() || Host.CORES.stream().anyMatch(this::cutsOnlyTheRegionOf);
        }

        private boolean cutsOnlyTheRegionOf(Host host) {
            return cuts.equals(Set.copyOf(links(Fault.isolate(host.neighbours()))));
        }

        private Set<Host> reached(Host host, List<Host> cores) {
            Set<Host> reached = EnumSet.noneOf(Host.class);
            cores.stream()
                    .filter(core -> core == host || !cuts.contains(Set.of(host, core)))
                    .forEach(reached::add);
            return reached;
        }

        private static List<Set<Host>> links(Fault cut) {
            return cut.hosts().stream()
                    .flatMap(one -> cut.others().stream().map(other -> Set.of(one, other)))
                    .toList();
        }

        private static <T> Set<T> plus(Set<T> set, Collection<T> more) {
            Set<T> sum = new HashSet<>(set);
            sum.addAll(more);
            return sum;
        }

        private static <T> Set<T> minus(Set<T> set, Collection<T> less) {
            Set<T> rest = new HashSet<>(set);
            rest.removeAll(less);
            return rest;
        }
    }

    /** Only for timed histories. */
    final long recoveryMillis;

    private final boolean timed;
    private final List<Injected> injected;
    /** Each start is at the time when it counts as a repair, and each pause is a freeze. */
    private final List<Injected> faults = new ArrayList<>();

    private final List<Ready> readies;
    private final List<Agreed> agreements;
    private final NavigableMap<Long, State> states = new TreeMap<>();
    private final List<BrokenLink> brokenLinks = new ArrayList<>();

    Timeline(History history) {
        timed = history.timed;
        recoveryMillis = history.regions ? IN_REGIONS_MILLIS : RECOVERY_MILLIS;
        injected = history.all(Injected.class);
        readies = history.all(Ready.class);
        agreements = history.all(Agreed.class);
        List<Listening> listenings = history.all(Listening.class);
        injected.forEach(event -> addFault(event, listenings));
        faults.sort(Comparator.comparingLong(Injected::at));
        State state = State.WHOLE;
        states.put(Long.MIN_VALUE, state);
        for (Injected event : faults) {
            state = state.after(event.fault());
            states.put(event.at(), state);
        }
        history.all(Paused.class).forEach(this::addPause);
        findBrokenLinks(history);
        if (!timed) {
            silences(history.all(Status.class)).forEach(this::addPause);
            isolations(history.all(Isolated.class)).forEach(this::addPause);
        }
        faults.sort(Comparator.comparingLong(Injected::at));
    }

    private void addFault(Injected event, List<Listening> listenings) {
        Kind kind = event.fault().kind();
        boolean restarts = !timed && kind == Kind.RESTART;
        if (!kind.isStart()) {
            faults.add(
                    restarts
                            ? new Injected(
                                    event.at(), Kind.KILL.of(event.fault().hosts()))
                            : event);
        }
        if (kind.isStart() || restarts) {
            for (Host host : event.fault().hosts()) {
                long booted = Math.max(booted(event, host, listenings), admissible(event, host));
                if (booted < Long.MAX_VALUE) {
                    faults.add(new Injected(booted, Kind.START.of(host)));
                }
            }
        }
    }

    /** A start takes time. It counts when the process listens, unless that takes too long. Without times, it counts when the node is ready. */
    private long booted(Injected start, Host host, List<Listening> listenings) {
        Stream<? extends Event> booted = timed
                ? listenings.stream().filter(event -> event.host() == host)
                : readies.stream().filter(event -> event.host() == host);
        return Stream.concat(
                        booted.filter(event -> event.at() >= start.at()),
                        injected.stream()
                                .filter(event -> event.at() > start.at()
                                        && interrupts(event.fault().kind())
                                        && event.fault().hosts().contains(host)))
                .mapToLong(Event::at)
                .reduce(timed ? start.at() + MAX_START_MILLIS : Long.MAX_VALUE, Math::min);
    }

    /** A core node that has lost files has no vote until a majority of the others admits it. So its start counts only when they can. */
    private long admissible(Injected start, Host host) {
        long lost = last(
                injected,
                start.at(),
                fault -> fault.kind().losesFiles() && fault.hosts().contains(host));
        if (lost == ALWAYS || start.fault().kind() != Kind.START) {
            return start.at();
        }
        long ready = readies.stream()
                .filter(event -> event.host() == host && event.at() >= lost)
                .mapToLong(Ready::at)
                .min()
                .orElse(Long.MAX_VALUE);
        State state = State.WHOLE;
        for (Injected event : injected) {
            state = state.after(event.fault());
            if (event.at() >= start.at() && !state.lacksAMajorityOfOthers(host)) {
                return Math.min(event.at(), ready);
            }
        }
        return ready;
    }

    /** If a link breaks while the cluster recovers from another fault, the sides stay unclear. */
    private void findBrokenLinks(History history) {
        states.forEach((begin, state) -> state.brokenLink()
                .filter(_ -> !sometime(
                        settledSince(begin - 1),
                        begin - 1,
                        before -> !before.cuts().isEmpty() || !before.runsAllCores()))
                .ifPresent(ends -> {
                    long end = states.tailMap(begin).entrySet().stream()
                            .filter(later -> !later.getValue().brokenLink().equals(state.brokenLink())
                                    || !later.getValue().cores().equals(state.cores()))
                            .mapToLong(Map.Entry::getKey)
                            .findFirst()
                            .orElse(Long.MAX_VALUE);
                    brokenLinks.add(BrokenLink.of(history, ends, state.cores(), begin, end));
                }));
    }

    List<BrokenLink> brokenLinks() {
        return brokenLinks;
    }

    /** It may overlap other pauses and an injected freeze. */
    private void addPause(Paused pause) {
        Fault freeze = Kind.FREEZE.of(pause.host());
        states.put(pause.end(), stateAt(pause.end()));
        states.put(pause.at(), stateAt(pause.at()));
        states.subMap(pause.at(), pause.end()).replaceAll((_, state) -> state.after(freeze));
        faults.add(new Injected(pause.at(), freeze));
        faults.add(new Injected(pause.end(), Kind.THAW.of(pause.host())));
    }

    /**
     * A slow machine can also starve only those threads of a node that send its heartbeats, so that it reports no pause. It then counts as
     * paused if another node misses it, although no fault has hit either since the last agreement.
     */
    private List<Paused> silences(List<Status> statuses) {
        List<Paused> found = new ArrayList<>();
        Map<Host, Long> previous = new EnumMap<>(Host.class);
        for (Status status : statuses) {
            if (status.status() == 200) {
                long since = settledSince(status.at());
                long from = previous.getOrDefault(status.host(), 0L);
                Host.ALL.stream()
                        .filter(host -> !status.has(host)
                                && !sometime(
                                        since,
                                        status.end(),
                                        state -> state.brokenLink()
                                                .filter(ends -> ends.contains(host))
                                                .isPresent())
                                && connected(host, since, status.end())
                                && connected(status.host(), since, status.end()))
                        .forEach(host -> found.add(new Paused(from, status.end() + 1, host)));
                previous.put(status.host(), status.at());
            }
        }
        return found;
    }

    /** An edge node whose home may have failed can be too slow to find another. Any other report of isolation excuses nothing. */
    private List<Paused> isolations(List<Isolated> reports) {
        return reports.stream()
                .filter(report -> !cores(report.end()).contains(report.host())
                        && onMajoritySide(report.host(), report.end(), report.end()))
                .filter(report -> sometime(
                        settledSince(report.at()),
                        report.end(),
                        state -> state.brokenLink().isEmpty()
                                && state.side(report.host()).size()
                                        < state.cores().size()))
                .map(report -> new Paused(report.at(), report.end(), report.host()))
                .toList();
    }

    /**
     * Faults that were repaired before the result have no effect at this time. That is one recovery time ago, or without times the
     * beginning of the last agreement.
     */
    long settledSince(long at) {
        return timed
                ? at - recoveryMillis
                : agreements.stream()
                        .filter(agreed -> agreed.end() <= at)
                        .mapToLong(Agreed::at)
                        .max()
                        .orElse(ALWAYS);
    }

    private State stateAt(long at) {
        return states.floorEntry(at).getValue();
    }

    private static boolean interrupts(Kind kind) {
        return kind.isCrash() || kind == Kind.STOP || kind == Kind.FREEZE;
    }

    List<Injected> faults() {
        return faults;
    }

    List<Host> cores(long at) {
        return stateAt(at).cores();
    }

    /** Whether this held at some moment of the period. */
    boolean sometime(long from, long to, Predicate<State> condition) {
        return during(from, to).stream().anyMatch(condition);
    }

    private Collection<State> during(long from, long to) {
        return states.subMap(states.floorKey(from), true, to, true).values();
    }

    /** When the process was started that the host has at this time. */
    long started(Host host, long at) {
        return last(
                injected,
                at,
                fault -> fault.hosts().contains(host)
                        && (fault.kind().isStart()
                                || fault.kind() == Kind.RESTART
                                || fault.kind() == Kind.START_IN_VAIN));
    }

    /** The time of the last such fault or repair until then. */
    long last(long at, Predicate<Fault> kind) {
        return last(faults, at, kind);
    }

    private static long last(List<Injected> faults, long at, Predicate<Fault> kind) {
        return faults.stream()
                .filter(injected -> injected.at() <= at && kind.test(injected.fault()))
                .mapToLong(Injected::at)
                .max()
                .orElse(ALWAYS);
    }

    /** Whether such a fault hit the host in the period. */
    boolean hit(Host host, long from, long to, Predicate<Kind> kind) {
        return last(to, fault -> fault.hosts().contains(host) && kind.test(fault.kind())) >= from;
    }

    /** Whether the host had the same majority of the core nodes on its side during the whole period. */
    boolean connected(Host host, long from, long to) {
        List<Host> common = new ArrayList<>(Host.ALL);
        states.subMap(states.floorKey(from), true, to, true)
                .forEach((at, state) -> common.retainAll(side(host, at, state)));
        return !sometime(from, to, state -> common.size() * 2 <= state.cores().size());
    }

    /** Both ends of one broken link reach all others. */
    private Collection<Host> side(Host host, long at, State state) {
        return state.runs(host) && brokenLinks.stream().anyMatch(link -> link.covers(at, at))
                ? state.cores().stream().filter(state::runs).toList()
                : state.side(host);
    }

    /** The running core nodes on the host's side. */
    Collection<Host> side(Host host, long at) {
        return side(host, at, stateAt(at));
    }

    /**
     * Whether the promises for the majority's side apply to a host in this period. It has reported that it is ready, and has been
     * {@link #connected} since then or {@link #settledSince long enough}.
     */
    boolean onMajoritySide(Host host, long from, long to) {
        return readySince(host, from)
                .map(ready -> connected(host, Math.max(ready, settledSince(from)), to))
                .orElse(false);
    }

    /** Whether the host's region, cut off or not, has had no other fault for the time of a recovery, or since the start of its nodes. */
    boolean hasIntactRegion(Host host, long from, long to) {
        return !sometime(
                        settledSince(from),
                        to,
                        state -> !state.cutsOnlyARegion()
                                || !state.frozen().isEmpty()
                                || !state.full().isEmpty())
                && !sometime(from, to, state -> !host.neighbours().stream().allMatch(state::runs));
    }

    /** Whether a cut around the host's region has been repaired, and the cluster has not recovered from it before the period. */
    boolean isReturning(Host host, long from, long to) {
        return faults.stream()
                .filter(event -> event.fault().kind() == Kind.HEAL)
                .filter(event -> event.at() >= settledSince(from) && event.at() <= to)
                .anyMatch(event -> stateAt(event.at() - 1).cutsOnlyTheRegionOf(host));
    }

    /** Whether its process has reported readiness until then. */
    boolean hasBeenReady(Host host, long at) {
        return readySince(host, at).isPresent();
    }

    /** Whether its process has not reported readiness yet, and is not late for that even if it has to start alone. */
    boolean isStarting(Host host, long at) {
        return readySince(host, at).isEmpty() && at < started(host, at) + MAX_START_MILLIS + ALONE_AFTER_MILLIS;
    }

    /** Whether its process may have become ready without a majority. */
    boolean mayHaveStartedAlone(Host host, long at) {
        long ready = readySince(host, at).orElse(at);
        return sometime(
                started(host, at),
                ready,
                state -> state.after(Kind.START.of(host)).side(host).size() * 2
                        <= state.cores().size());
    }

    /** Whether each core node was down or not ready yet, at some moment of the period. */
    boolean hadNoCore(long from, long to) {
        return states.subMap(states.floorKey(from), true, to, true).entrySet().stream()
                .anyMatch(state -> state.getValue().cores().stream()
                        .allMatch(core -> state.getValue().down().contains(core)
                                || readySince(core, Math.max(from, state.getKey()))
                                        .isEmpty()));
    }

    private Optional<Long> readySince(Host host, long at) {
        long started = started(host, at);
        return started == ALWAYS
                ? Optional.of(ALWAYS)
                : readies.stream()
                        .filter(ready -> ready.host() == host && ready.at() >= started && ready.at() <= at)
                        .map(Ready::at)
                        .findFirst();
    }

    /** Whether all nodes ran and reached each other during the period. */
    boolean allConnected(long from, long to) {
        return !sometime(
                from, to, state -> !state.cuts().isEmpty() || !Host.ALL.stream().allMatch(state::runs));
    }

    /** The last moment until this one at which the cluster had {@link #recovered}. */
    long lastRecovered(long at) {
        return Stream.concat(
                        Stream.of(at),
                        states.subMap(ALWAYS, false, at, true).descendingKeySet().stream()
                                .map(change -> change - 1))
                .filter(moment -> recovered(moment, moment))
                .findFirst()
                .orElse(ALWAYS);
    }

    /** Whether no fault was in effect during the period, nor for the time of a recovery before it. */
    boolean recovered(long from, long to) {
        return !sometime(settledSince(from), to, state -> !state.isWhole());
    }
}
