package io.weir.policy.graphql;

import io.weir.protocol.http.Problem;
import io.weir.protocol.http.Problem.Fault;
import java.util.List;

/**
 * GraphQL problems, each listed in {@code docs/reference/errors.md}. Their {@code errors} have the {@code message} that GraphQL
 * clients expect.
 */
final class GraphqlProblems {
    /** Signals clients to send the full query. */
    static final String NOT_FOUND = "PersistedQueryNotFound";

    static final Problem REQUEST = Problem.of(400, "graphql-request", "Not a valid GraphQL request");
    static final Problem SYNTAX = Problem.of(400, "graphql-syntax", "Invalid GraphQL syntax");
    static final Problem LIMITS = Problem.of(400, "graphql-limits", "The query exceeds the limits");
    static final Problem INTROSPECTION = because(
            Problem.of(403, "graphql-introspection", "Introspection is disabled"),
            "This route does not allow introspection queries");
    static final Problem UNKNOWN = Problem.of(400, "graphql-not-persisted", "Unknown persisted query");
    static final Problem METHOD = Problem.of(405, "method-not-allowed", "Method not allowed");
    static final Problem TYPE = Problem.of(415, "unsupported-media-type", "Unsupported media type");
    static final Problem WEBSOCKET = REQUEST.withDetail("Query limits cannot be enforced over a WebSocket");
    static final Problem OVERLOADED = Problem.of(503, "overloaded", "Too many queries are waiting to be read");

    private GraphqlProblems() {}

    static Problem because(Problem problem, String message) {
        return problem.withDetail(message).withErrors(List.of(new Fault(Fault.In.MESSAGE, message, problem.title())));
    }

    /** @param word the error code that clients match on */
    static Problem unknown(String word) {
        return UNKNOWN.withErrors(List.of(new Fault(Fault.In.MESSAGE, word, UNKNOWN.title())));
    }

    /** Rejects a request with a problem. */
    static final class GraphqlRejection extends Exception {
        private static final long serialVersionUID = 1;

        private final transient Problem problem;

        GraphqlRejection(Problem problem) {
            super(problem.type(), null, false, false);
            this.problem = problem;
        }

        Problem problem() {
            return problem;
        }

        /** For a malformed GraphQL request. */
        static GraphqlRejection request(String why) {
            return new GraphqlRejection(GraphqlProblems.because(GraphqlProblems.REQUEST, why));
        }
    }
}
