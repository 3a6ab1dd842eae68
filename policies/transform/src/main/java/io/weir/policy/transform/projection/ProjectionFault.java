package io.weir.policy.transform.projection;

/** An evaluation failure. An expected outcome, so it has no stack trace. */
public final class ProjectionFault extends Exception {
    private static final long serialVersionUID = 1L;

    public enum Kind {
        /** The body does not fit the expression. */
        UNFIT,
        /** It would take more steps, memory or time than are allowed. */
        TOO_COSTLY,
        /** The result is too large or too deep. */
        TOO_LARGE
    }

    private final Kind kind;

    ProjectionFault(Kind kind) {
        super(kind.name(), null, false, false);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }
}
