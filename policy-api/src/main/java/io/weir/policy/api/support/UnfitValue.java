package io.weir.policy.api.support;

import io.weir.config.model.Template;
import io.weir.protocol.http.Problem;

/** A template value is invalid in its context, or a required one is missing. */
public final class UnfitValue extends Exception {
    private static final long serialVersionUID = 1L;
    private static final Problem UNFIT = Problem.of(400, "unfit-value", "A value is missing or not allowed");

    private final transient Problem problem;

    private UnfitValue(Problem problem) {
        super(problem.detail(), null, false, false);
        this.problem = problem;
    }

    /** For example, a control character in a header. */
    static UnfitValue of(Template.Filled part) {
        return new UnfitValue(UNFIT.withDetail(part.variable() + " has a value that is not allowed in this position"));
    }

    /** A value needed for the path is missing. */
    static UnfitValue missing(Template.Filled part) {
        return new UnfitValue(UNFIT.withDetail(part.variable() + " is missing"));
    }

    /** The expanded path would escape its intended location. */
    public static UnfitValue ofPath() {
        return new UnfitValue(UNFIT.withDetail("The rewritten path would point to another resource"));
    }

    /** The client-facing problem, which never contains the value. */
    public Problem problem() {
        return problem;
    }
}
