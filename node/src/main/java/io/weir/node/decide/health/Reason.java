package io.weir.node.decide.health;

import java.util.function.UnaryOperator;

/**
 * One reason for a health status.
 *
 * @param member the observer; empty if none in particular
 * @param detail the observation
 */
public record Reason(Kind kind, String member, String detail) {
    /** The effect on the endpoint. */
    public enum Kind {
        DOWN,
        EJECTED,
        NOT_EJECTED,
        DRAINED
    }

    static final Reason HALF_IS_EJECTED = new Reason(Kind.NOT_EJECTED, "", "half of the upstream is already ejected");
    static final Reason DRAINED = new Reason(Kind.DRAINED, "", "by an operator");
    static final Reason DRAINED_WITH_SESSIONS = new Reason(Kind.DRAINED, "", "by an operator; sessions move");

    /** @param names of members */
    public String text(UnaryOperator<String> names) {
        return switch (kind) {
            case DOWN -> "down for " + names.apply(member) + ": " + detail;
            case EJECTED -> "ejected by " + names.apply(member) + ": " + detail;
            case NOT_EJECTED -> "not ejected: " + detail;
            case DRAINED -> "drained " + detail;
        };
    }
}
