package io.weir.config.parse;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Route.Action;
import java.math.BigDecimal;
import java.util.List;

/**
 * The gradual move of a route from one upstream to another. It is stored in the revision, in one piece with the weights that it has set.
 * The field names are stored.
 *
 * @param step an index of the plan's steps
 * @param sinceMillis when the step began, or when the rollout ended
 * @param startMillis when the first step began; 0 if 0.5.0 has stored it
 * @param reason why it has ended; empty while it runs
 */
public record Rollout(
        String route,
        String from,
        String to,
        Plan plan,
        String by,
        State state,
        int step,
        long sinceMillis,
        long startMillis,
        String reason) {

    /** 100% in the unit of shares. */
    public static final int WHOLE = 10_000;

    /**
     * All shares are parts of {@link #WHOLE}.
     *
     * @param steps the growing shares of the new upstream
     * @param eachMillis the minimum length of a step
     * @param errorMargin the rise of the error rate that is tolerated
     * @param latencyMargin the rise of the latency that is tolerated, relative to that of the old upstream
     */
    public record Plan(List<Integer> steps, long eachMillis, int errorMargin, int latencyMargin) {}

    public enum State {
        RUNNING,
        COMPLETED,
        ROLLED_BACK,
        ABORTED,
        /** Somebody else has changed the upstreams of the route. */
        CANCELLED
    }

    public boolean runs() {
        return state == State.RUNNING;
    }

    /** The new upstream's share in the current or last step. */
    public int share() {
        return plan.steps.get(step);
    }

    /** The following step, or the completed rollout. */
    public Rollout advanced(long nowMillis, String evidence) {
        return step + 1 < plan.steps.size()
                ? new Rollout(route, from, to, plan, by, state, step + 1, nowMillis, startMillis, "")
                : ended(State.COMPLETED, nowMillis, evidence);
    }

    public Rollout ended(State outcome, long nowMillis, String why) {
        return new Rollout(route, from, to, plan, by, outcome, step, nowMillis, startMillis, why);
    }

    /** What the route's {@code to} has to be. */
    public List<Action.Target> targets() {
        if (!runs()) {
            return List.of(new Action.Target(state == State.COMPLETED ? to : from, 1));
        }
        int unit = share() % 100 == 0 ? 100 : 1;
        return List.of(new Action.Target(from, (WHOLE - share()) / unit), new Action.Target(to, share() / unit));
    }

    /** Whether the route still has the {@link #targets}. */
    public boolean controls(GatewayConfig config) {
        return config.routes().stream()
                .anyMatch(one -> one.name().equals(route)
                        && one.action() instanceof Action.Forward forward
                        && forward.targets().equals(targets()));
    }

    /** Such as {@code 0.5%}. */
    public static String percent(long share) {
        return BigDecimal.valueOf(share, 2).stripTrailingZeros().toPlainString() + "%";
    }
}
