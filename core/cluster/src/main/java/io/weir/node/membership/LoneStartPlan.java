package io.weir.node.membership;

import java.time.Duration;

/** Decides when a voter with a region starts alone, and when it starts over. It outlives the actor systems of its node. Not thread-safe. */
final class LoneStartPlan {
    /** For a node that joins again, and holds its requests meanwhile: time to connect to the other regions. */
    private static final long CONNECT_NANOS = Duration.ofSeconds(8).toNanos();

    /** The same node, if it has had a connection. The other voters have then been silent for seconds already. */
    private static final long LOST_NANOS = Duration.ofSeconds(3).toNanos();

    /** Time for the held requests to pass, before the node holds requests again. */
    private static final long RELEASE_NANOS = Duration.ofSeconds(1).toNanos();

    /** A node without a usable configuration never serves. */
    private static final long MAX_OPENING_NANOS = Duration.ofSeconds(5).toNanos();

    private State state = State.DONE;
    private boolean holds;
    private boolean wasLed;
    private long patienceNanos;
    private long ledNanos;
    private long aloneUntilNanos;

    private enum State {
        JOINING,
        READING,
        ALONE,
        /** It starts over because it hears a leader. */
        RETURNING,
        /** It starts over because it was cut off as a member that had not caught up. */
        RETREATING,
        /** It has caught up with the others, or has no state to start with. */
        DONE
    }

    enum Action {
        /** Go on as any other core node. */
        JOIN,
        WAIT,
        /** Then call {@link #onRead}. */
        START_ALONE,
        /** Start over, to join the others. */
        RETURN,
        /** Start over, to start alone. */
        RETREAT
    }

    enum Contact {
        /** The node hears a leader, or a node that does. */
        LED,
        /** It is no voter. */
        NO_SEAT,
        /** No leader, but the node must not start alone: for example, a majority is there and about to elect one. */
        UNDECIDED,
        CUT_OFF
    }

    /** How far the present actor system has come. */
    enum Progress {
        SEARCHING,
        JOINED,
        UP,
        CAUGHT_UP,
        SERVING
    }

    /**
     * Call for each actor system.
     *
     * @param rejoins whether the node has had an earlier one
     * @param after how long the first one waits for the other voters
     */
    void begin(boolean rejoins, Duration after, long nowNanos) {
        patienceNanos = state == State.RETREATING ? 0 : rejoins ? CONNECT_NANOS : after.toNanos();
        holds = rejoins;
        wasLed = false;
        ledNanos = nowNanos;
        state = State.JOINING;
    }

    Action next(Contact contact, Progress progress, long nowNanos) {
        return switch (state) {
            case JOINING -> whileJoining(contact, progress, nowNanos);
            case ALONE -> whileAlone(contact, progress, nowNanos);
            case READING, RETURNING, RETREATING -> Action.WAIT;
            case DONE -> Action.JOIN;
        };
    }

    private Action whileJoining(Contact contact, Progress progress, long nowNanos) {
        if (progress.compareTo(Progress.CAUGHT_UP) >= 0) {
            state = State.DONE;
        } else if (contact == Contact.LED || wasLed) {
            // A follower gets no status while all is well, and hears the other followers only after it has lost the
            // leader.
            wasLed = contact == Contact.LED;
            ledNanos = nowNanos;
            patienceNanos = holds ? LOST_NANOS : patienceNanos;
        } else if (contact == Contact.CUT_OFF && nowNanos - ledNanos >= patienceNanos) {
            // A member that has not caught up could serve nothing until the link returns.
            state = progress == Progress.SEARCHING ? State.READING : State.RETREATING;
            return state == State.READING ? Action.START_ALONE : Action.RETREAT;
        }
        return Action.JOIN;
    }

    /** @param intact whether the node has started with the state on its disk */
    void onRead(boolean intact, long nowNanos) {
        state = intact ? State.ALONE : State.DONE;
        aloneUntilNanos = nowNanos + (holds ? MAX_OPENING_NANOS : 0);
    }

    private Action whileAlone(Contact contact, Progress progress, long nowNanos) {
        if (holds && progress == Progress.SERVING) {
            holds = false;
            aloneUntilNanos = nowNanos + RELEASE_NANOS;
        }
        if ((contact == Contact.LED || contact == Contact.NO_SEAT)
                && progress.compareTo(Progress.UP) >= 0
                && nowNanos - aloneUntilNanos >= 0) {
            state = State.RETURNING;
            return Action.RETURN;
        }
        return Action.WAIT;
    }
}
