package io.weir.node.health.decide;

/**
 * One node's probe state for one endpoint: DOWN after {@code fall} consecutive failures, UP after {@code rise}
 * successes. An initial success is UP at once. Immutable.
 *
 * @param streak consecutive results that contradict {@code state}
 * @param reason describes the last failure; empty if none
 */
public record ProbeHistory(State state, int streak, String reason) {
    /** Nothing is known yet. */
    public static final ProbeHistory UNKNOWN = new ProbeHistory(State.UNKNOWN, 0, "");

    public enum State {
        UNKNOWN,
        UP,
        DOWN
    }

    /** @param why reason of a failure; ignored for a success */
    public ProbeHistory next(boolean success, String why, int rise, int fall) {
        if (success) {
            boolean up = state != State.DOWN || streak + 1 >= rise;
            return up ? new ProbeHistory(State.UP, 0, "") : new ProbeHistory(State.DOWN, streak + 1, reason);
        }
        boolean down = state == State.DOWN || streak + 1 >= fall;
        return down ? new ProbeHistory(State.DOWN, 0, why) : new ProbeHistory(state, streak + 1, why);
    }
}
