package io.weir.policy.transform;

import io.weir.policy.transform.format.BodyFault;
import io.weir.protocol.http.Problem;

/** Conversion problems, each listed in {@code docs/reference/errors.md}. */
final class TransformProblems {
    static final Problem WRONG_TYPE = Problem.of(415, "unsupported-media-type", "Unsupported media type");
    static final Problem ENCODED = WRONG_TYPE.withDetail("The body has a content coding");
    static final Problem NOT_ACCEPTABLE = Problem.of(406, "not-acceptable", "No acceptable media type");
    static final Problem OVERLOADED = Problem.of(503, "overloaded", "Too many bodies are waiting to be converted");
    static final Problem TOO_LARGE =
            Problem.of(502, "answer-too-large", "The upstream response is too large to convert");
    static final Problem BAD_RESPONSE = Problem.of(502, "bad-answer", "The upstream response cannot be converted");

    private TransformProblems() {}

    /** The problem for a faulty backend response. */
    static Problem ofResponse(BodyFault fault) {
        return BAD_RESPONSE.withDetail(fault.problem().detail());
    }
}
