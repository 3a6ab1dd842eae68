package io.weir.policy.grpc;

import io.weir.protocol.http.Problem;

/** Transcoding and gRPC-Web problems, each listed in {@code docs/reference/errors.md}. */
final class GrpcProblems {
    static final Problem NO_PATH = Problem.of(404, "no-operation", "No matching operation");
    static final Problem NO_METHOD = Problem.of(405, "method-not-allowed", "Method not allowed");
    static final Problem CLIENT_STREAM = Problem.of(501, "not-implemented", "Not implemented")
            .withDetail("Client-streaming methods can be called only with gRPC");
    static final Problem WRONG_TYPE = Problem.of(415, "unsupported-media-type", "Unsupported media type");
    static final Problem ENCODED = WRONG_TYPE.withDetail("The body has a content coding");
    static final Problem NO_BODY_TAKEN = WRONG_TYPE.withDetail("The method takes no body");
    static final Problem BAD_PARAMETERS = Problem.of(400, "invalid-parameters", "Invalid parameters");
    static final Problem BAD_MESSAGE =
            Problem.of(400, "invalid-message", "The body is not a valid message for the method");
    static final Problem NOT_BASE64 =
            Problem.of(400, "bad-request", "The request is malformed").withDetail("The body is not valid Base64");
    static final Problem OVERLOADED = Problem.of(503, "overloaded", "Too many bodies are waiting to be read");

    private GrpcProblems() {}
}
