package io.weir.policy.validate;

import io.weir.protocol.http.Problem;

/** Validation problems, each listed in {@code docs/reference/errors.md}. */
final class ValidationProblems {
    static final Problem NO_BODY = Problem.of(400, "body-missing", "A request body is required");
    static final Problem BAD_PARAMETERS = Problem.of(400, "invalid-parameters", "Invalid parameters");
    static final Problem BAD_BODY = Problem.of(422, "invalid-body", "The body does not match the schema");
    static final Problem TOO_COSTLY =
            Problem.of(422, "validation-too-costly", "Schema validation exceeded its cost limit");
    static final Problem WRONG_TYPE = Problem.of(415, "unsupported-media-type", "Unsupported media type");
    static final Problem ENCODED = WRONG_TYPE.withDetail("The body has a content coding");
    static final Problem NO_BODY_TAKEN = WRONG_TYPE.withDetail("The operation takes no body");
    static final Problem NO_PATH = Problem.of(404, "no-operation", "No matching operation");
    static final Problem NO_METHOD = Problem.of(405, "method-not-allowed", "Method not allowed");
    static final Problem OVERLOADED = Problem.of(503, "overloaded", "Too many bodies are waiting to be checked");

    private ValidationProblems() {}
}
