package io.weir.node.cluster.decide;

import static io.weir.node.cluster.decide.NodeLife.Action.EXIT;
import static io.weir.node.cluster.decide.NodeLife.Action.LEAVE_AND_RESTART;
import static io.weir.node.cluster.decide.NodeLife.Action.NONE;
import static io.weir.node.cluster.decide.NodeLife.Action.RESTART;
import static io.weir.node.cluster.decide.NodeLife.Action.START_ALONE;
import static io.weir.node.cluster.decide.NodeLife.State.CHANGING_ROLE;
import static io.weir.node.cluster.decide.NodeLife.State.CUT_OFF;
import static io.weir.node.cluster.decide.NodeLife.State.JOINING;
import static io.weir.node.cluster.decide.NodeLife.State.JOINING_AGAIN;
import static io.weir.node.cluster.decide.NodeLife.State.SERVING;
import static io.weir.node.cluster.decide.NodeLife.State.STARTING;
import static io.weir.node.cluster.decide.NodeLife.State.STARTING_ALONE;
import static io.weir.node.cluster.decide.NodeLife.State.STOPPING;

import io.weir.config.formation.NodeSettings.IsolationMode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The life of a node, from the start of its process to its end ({@code docs/dev/membership.md}). Pekko never admits a removed member again,
 * so the node restarts its actor system to join again. Meanwhile it either goes on with its last state, or holds requests. Times are
 * nanoseconds. Not thread-safe.
 */
public final class NodeLife {
    /** The states in which the present actor system has not taken over the requests yet. */
    private static final Set<State> CATCHING_UP = EnumSet.of(JOINING, JOINING_AGAIN, CHANGING_ROLE);

    private static final Set<State> RUNNING = EnumSet.complementOf(EnumSet.of(STOPPING));

    /** The first row that matches applies. An event without a row is ignored. */
    private static final List<Transition> TRANSITIONS = List.of(
            row(Event.JOINS, Set.of(STARTING), JOINING, NONE),
            row(Event.CAUGHT_UP, CATCHING_UP, SERVING, NONE),
            row(Event.CAUGHT_UP, Set.of(STARTING_ALONE), CUT_OFF, NONE),
            row(Event.ISOLATED, Set.of(SERVING), CUT_OFF, NONE),
            row(Event.RECONNECTED, Set.of(CUT_OFF), SERVING, NONE),
            row(Event.NO_LEADER, CATCHING_UP, STARTING_ALONE, START_ALONE),
            row(Event.NO_LEADER_AS_MEMBER, CATCHING_UP, JOINING_AGAIN, RESTART),
            row(Event.DAMAGED, Set.of(STARTING_ALONE), JOINING, NONE),
            row(Event.LEADER_HEARD, Set.of(STARTING_ALONE, CUT_OFF), JOINING_AGAIN, RESTART),
            row(Event.REMOVED, RUNNING, JOINING_AGAIN, RESTART),
            row(Event.REPLACED, Set.of(SERVING), CHANGING_ROLE, LEAVE_AND_RESTART),
            row(Event.REPLACED, RUNNING, CHANGING_ROLE, RESTART),
            row(Event.RESIGNS, RUNNING, CHANGING_ROLE, LEAVE_AND_RESTART),
            row(Event.GIVES_UP, RUNNING, STOPPING, EXIT),
            row(Event.STOP, RUNNING, STOPPING, NONE));

    /** Before a node that joins again starts alone: time to connect to the other regions. */
    private static final long CONNECT = seconds(8);

    /** The same, if it has had a connection. The other voters have then been silent for seconds already. */
    private static final long CONNECTION_LOST = seconds(3);

    /** When a link returns, a removed node may reach the others for seconds before it learns of its removal. */
    private static final long RECENT_CUT = seconds(15);

    /** A node that goes on is ready for this long while it has a majority and has not caught up. */
    private static final long MAX_CATCH_UP = seconds(60);

    /** With {@code weir.isolated = stop}. Core nodes get time to remove a failed one of their own, before an edge node gives up. */
    private static final long CORE_GIVES_UP = seconds(3);

    private static final long EDGE_GIVES_UP = seconds(5);

    private static final long RECENT_REMOVAL = seconds(120);
    /** Faults of the network often come in pairs. */
    private static final int REMOVALS_WITHOUT_PAUSE = 2;

    private static final int MAX_DOUBLINGS = 3;

    public enum State {
        /** It has no role yet, or its features are starting. */
        STARTING,
        JOINING,
        SERVING,
        /** It serves without a majority. */
        CUT_OFF,
        /** It becomes the only member of a cluster that the other voters do not join, to serve its region. */
        STARTING_ALONE,
        JOINING_AGAIN,
        /** A core node starts again as an edge node. A promotion needs no restart, and so is no state. */
        CHANGING_ROLE,
        STOPPING
    }

    public enum Event {
        /** The features of the present actor system have started, and it looks for its cluster. */
        JOINS,
        /** They take the requests from now on. */
        CAUGHT_UP,
        ISOLATED,
        RECONNECTED,
        /** A voter with a region has waited in vain for a majority. */
        NO_LEADER,
        /** The same, after the cluster has admitted it. A join cannot be taken back. */
        NO_LEADER_AS_MEMBER,
        /** It cannot start alone. */
        DAMAGED,
        /** It is alone, and hears the other voters. */
        LEADER_HEARD,
        /** The others have removed this member, or do not know it. */
        REMOVED,
        /** Another node has its seat. */
        REPLACED,
        /** It is a voter too many. It loses its seat only by an orderly leave. */
        RESIGNS,
        /** It is isolated or removed, and must not join again. */
        GIVES_UP,
        STOP
    }

    public enum Action {
        NONE,
        START_ALONE,
        /** End the actor system at once, and start another. */
        RESTART,
        /** The same, after an orderly leave. */
        LEAVE_AND_RESTART,
        /** End the actor system at once, and then the process. */
        EXIT
    }

    /** What a node's voter hears. */
    public enum Contact {
        /** A leader, or a node that hears one. */
        LEADER,
        /** The node is no voter. */
        NO_SEAT,
        /** No leader, but the node must not start alone: for example, a majority is there and about to elect one. */
        UNDECIDED,
        CUT_OFF
    }

    /** The place of an actor system in its cluster. */
    public enum Standing {
        OUTSIDE,
        JOINING,
        MEMBER
    }

    /**
     * @param isolated see {@code Members.isIsolated}
     * @param hasLog whether the copy of the log has caught up once in this actor system
     * @param trusted false after a pause until the node has caught up, after damage, and if the cluster was formed anew
     */
    public record Facts(
            Contact contact, Standing standing, boolean core, boolean isolated, boolean hasLog, boolean trusted) {}

    private record Transition(Event event, Set<State> from, State to, Action action) {}

    private final IsolationMode mode;
    private final boolean hasRegion;
    private final Deque<Long> removals = new ArrayDeque<>();

    private State state = STARTING;
    /** Whether the requests belong to an earlier actor system. */
    private boolean returning;

    private boolean goesOn;
    private boolean trusted = true;
    private OptionalLong lastCutOff = OptionalLong.empty();
    private OptionalLong majoritySince = OptionalLong.empty();
    private Duration pause = Duration.ZERO;
    private long aloneAt;
    private boolean stranded;
    private Attempt attempt = new Attempt(0);

    /** What is known of the present actor system. */
    private static final class Attempt {
        /** How long it waits for a leader that it has heard before. */
        final long patience;

        boolean mayStartAlone;
        boolean alone;
        boolean ending;
        boolean wasMember;
        boolean hadMajority;
        boolean hadLeader;
        OptionalLong isolatedSince = OptionalLong.empty();

        Attempt(long patience) {
            this.patience = patience;
        }
    }

    public NodeLife(IsolationMode mode, boolean hasRegion) {
        this.mode = mode;
        this.hasRegion = hasRegion;
    }

    private static Transition row(Event event, Set<State> from, State to, Action action) {
        return new Transition(event, from, to, action);
    }

    private static long seconds(long count) {
        return Duration.ofSeconds(count).toNanos();
    }

    /**
     * Call for each actor system.
     *
     * @param startAloneAfter how long the first one waits for the other voters
     */
    public void begin(Duration startAloneAfter, long now) {
        long first = startAloneAfter.toNanos();
        attempt = new Attempt(returning ? CONNECTION_LOST : first);
        aloneAt = now + (stranded ? 0 : returning ? CONNECT : first);
    }

    /** Call whenever the facts may have changed, before each other event, and twice a second while it {@link #awaitsTime}. */
    public Action observe(Facts facts, long now) {
        trusted = facts.trusted;
        goesOn &= trusted;
        if (attempt.ending) {
            return NONE;
        }
        note(facts, now);
        return eventOf(facts, now).map(event -> on(event, now)).orElse(NONE);
    }

    private void note(Facts facts, long now) {
        boolean member = facts.standing == Standing.MEMBER;
        attempt.wasMember |= member && facts.core;
        attempt.hadMajority |= member && !facts.isolated;
        attempt.isolatedSince = since(facts.isolated, attempt.isolatedSince, now);
        majoritySince =
                since(returning && (facts.contact == Contact.LEADER || member && !facts.isolated), majoritySince, now);
        lastCutOff = state == CUT_OFF ? OptionalLong.of(now) : lastCutOff;
        // A follower gets no status while all is well, so the leader was there until the first status without it.
        if (facts.contact == Contact.LEADER || attempt.hadLeader) {
            attempt.hadLeader = facts.contact == Contact.LEADER;
            aloneAt = now + attempt.patience;
        }
    }

    private static OptionalLong since(boolean holds, OptionalLong before, long now) {
        return holds ? OptionalLong.of(before.orElse(now)) : OptionalLong.empty();
    }

    private Optional<Event> eventOf(Facts facts, long now) {
        if (attempt.wasMember && facts.standing == Standing.OUTSIDE) {
            return Optional.of(Event.REMOVED);
        }
        if (awaitsTime() && now - attempt.isolatedSince.getAsLong() >= (facts.core ? CORE_GIVES_UP : EDGE_GIVES_UP)) {
            return Optional.of(Event.GIVES_UP);
        }
        if (attempt.alone) {
            boolean heard = facts.contact == Contact.LEADER || facts.contact == Contact.NO_SEAT;
            return heard && facts.standing == Standing.MEMBER ? Optional.of(Event.LEADER_HEARD) : Optional.empty();
        }
        if (attempt.mayStartAlone && !facts.hasLog && facts.contact == Contact.CUT_OFF && now - aloneAt >= 0) {
            return Optional.of(facts.standing == Standing.OUTSIDE ? Event.NO_LEADER : Event.NO_LEADER_AS_MEMBER);
        }
        return Optional.of(facts.isolated ? Event.ISOLATED : Event.RECONNECTED);
    }

    /** @param mayStartAlone false for a node that forms its cluster by force */
    public void join(boolean mayStartAlone, long now) {
        attempt.mayStartAlone = mayStartAlone && hasRegion && mode != IsolationMode.STOP;
        on(Event.JOINS, now);
    }

    public Action on(Event given, long now) {
        Event event = given == Event.REMOVED && mode == IsolationMode.STOP ? Event.GIVES_UP : given;
        Optional<Transition> match = TRANSITIONS.stream()
                .filter(row -> row.event == event && row.from.contains(state))
                .filter(row -> !attempt.ending || event == Event.STOP)
                .findFirst();
        match.ifPresent(row -> take(row, now));
        return match.map(Transition::action).orElse(NONE);
    }

    private void take(Transition row, long now) {
        switch (row.event) {
            case CAUGHT_UP -> {
                returning = false;
                goesOn = false;
            }
            case NO_LEADER -> attempt.alone = true;
            case DAMAGED -> {
                attempt.alone = false;
                attempt.mayStartAlone = false;
                goesOn = false;
            }
            default -> {}
        }
        if (row.action == RESTART || row.action == LEAVE_AND_RESTART) {
            restart(row, now);
        }
        attempt.ending |= row.action != NONE && row.action != START_ALONE;
        state = row.to;
    }

    private void restart(Transition row, long now) {
        if (!returning) {
            boolean wasCutOff = state == CUT_OFF || wasCutOffWithin(RECENT_CUT, now);
            goesOn = mode == IsolationMode.SERVE && wasCutOff && trusted;
            majoritySince = OptionalLong.empty();
        }
        goesOn &= row.action == RESTART; // an orderly leave ends the voter
        returning = true;
        stranded = row.event == Event.NO_LEADER_AS_MEMBER;
        // Between regions, removals in a row come from the link.
        pause = row.event == Event.REMOVED && !goesOn && !hasRegion ? pauseAfterRemoval(now) : Duration.ZERO;
    }

    private boolean wasCutOffWithin(long nanos, long now) {
        return lastCutOff.isPresent() && now - lastCutOff.getAsLong() < nanos;
    }

    /** A start takes CPU from the other nodes, and its lack is the usual reason for one removal after the other. */
    private Duration pauseAfterRemoval(long now) {
        removals.removeIf(earlier -> now - earlier > RECENT_REMOVAL);
        removals.add(now);
        int excess = removals.size() - REMOVALS_WITHOUT_PAUSE;
        return excess <= 0 ? Duration.ZERO : Duration.ofSeconds(2L << Math.min(MAX_DOUBLINGS, excess - 1));
    }

    public State state() {
        return state;
    }

    /** Whether the present actor system may look for a cluster to join. */
    public boolean searches() {
        return !attempt.alone && !attempt.ending;
    }

    /** Whether a deadline runs that no voter's status reports. */
    public boolean awaitsTime() {
        return mode == IsolationMode.STOP
                && attempt.hadMajority
                && attempt.isolatedSince.isPresent()
                && !attempt.ending;
    }

    /** The time between the end of the last actor system and the start of the next. */
    public Duration pause() {
        return pause;
    }

    /** Whether the node joins again, and serves with its last state meanwhile. */
    public boolean goesOn() {
        return goesOn;
    }

    /** Whether the node joins again, and requests wait for that. */
    public boolean holds() {
        return returning && !goesOn;
    }

    /** Whether the node has served with its region in a recent cut. It is then fit for traffic although its log has not caught up. */
    public boolean returnsWithRegion(long now) {
        return hasRegion && mode == IsolationMode.SERVE && wasCutOffWithin(MAX_CATCH_UP, now);
    }

    /** Whether the node {@link #goesOn}, and is fit for traffic. */
    public boolean isReadyMeanwhile(long now) {
        return goesOn && now - majoritySince.orElse(now) < MAX_CATCH_UP;
    }
}
