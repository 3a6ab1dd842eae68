package io.weir.policy.graphql;

import io.weir.protocol.http.Problem;

/** Rejects a request with a problem. */
final class Refused extends Exception {
    private static final long serialVersionUID = 1;

    private final transient Problem problem;

    Refused(Problem problem) {
        super(problem.type(), null, false, false);
        this.problem = problem;
    }

    Problem problem() {
        return problem;
    }

    /** For a malformed GraphQL request. */
    static Refused request(String why) {
        return new Refused(GraphqlRefusals.because(GraphqlRefusals.REQUEST, why));
    }
}
