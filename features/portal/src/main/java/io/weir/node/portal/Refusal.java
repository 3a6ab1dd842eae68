package io.weir.node.portal;

import io.weir.protocol.http.Problem;

/** Ends a call of the portal. Customers see its problem. */
final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final transient Problem problem;

    Refusal(Problem problem) {
        super(problem.detail(), null, false, false);
        this.problem = problem;
    }

    static Refusal invalid(String detail) {
        return new Refusal(new Problem(400, "portal-request", "Invalid request", detail));
    }

    static Refusal forbidden(String detail) {
        return new Refusal(new Problem(403, "forbidden", "Access denied", detail));
    }

    static Refusal notFound(String detail) {
        return new Refusal(new Problem(404, "portal-not-found", "Not found", detail));
    }

    static Refusal conflict(String detail) {
        return new Refusal(new Problem(409, "portal-conflict", "The account does not allow this", detail));
    }
}
