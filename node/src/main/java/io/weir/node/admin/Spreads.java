package io.weir.node.admin;

import io.weir.protocol.admin.ProblemReport;
import io.weir.protocol.http.Problem;

/** The error for a change that could not be stored. */
final class Spreads {
    private Spreads() {}

    static Refusal notStored() {
        Problem problem = new Problem(
                503,
                "not-stored",
                "The change could not be stored",
                "This node could not write the change to disk. It is not in effect.");
        return new Refusal(ProblemReport.of(problem), Answers.header("Retry-After", "2"));
    }
}
