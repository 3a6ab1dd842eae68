package io.weir.policy.transform.format;

import io.weir.protocol.http.Problem;

/** A body cannot be parsed, edited or serialized. An expected outcome, so it has no stack trace. */
public final class BodyFault extends Exception {
    private static final long serialVersionUID = 1;

    private final transient Problem problem;

    /** @param problem returned for a request body; for a response body its detail goes into a 502 */
    public BodyFault(Problem problem) {
        super(problem.detail(), null, false, false);
        this.problem = problem;
    }

    /** The body does not match its media type, or exceeds a parser limit. */
    public static BodyFault malformed(String detail) {
        return new BodyFault(
                Problem.of(400, "malformed-body", "The body cannot be read").withDetail(detail));
    }

    /** The body is valid but cannot be represented in the target format. */
    public static BodyFault unconvertible(String detail) {
        return new BodyFault(Problem.of(422, "not-convertible", "The body cannot be converted")
                .withDetail(detail));
    }

    static BodyFault tooLarge(String detail) {
        return new BodyFault(Problem.of(413, "body-too-large", "The request body is too large")
                .withDetail(detail));
    }

    /** The name comes from the client, and is shown only if it is short and printable. */
    static BodyFault charset(String name) {
        boolean shown = !name.isEmpty() && name.length() < 40 && name.chars().allMatch(c -> c > ' ' && c < 127);
        return new BodyFault(Problem.of(415, "unsupported-media-type", "Unsupported media type")
                .withDetail("The charset " + (shown ? name : "of the body") + " is not supported"));
    }

    public Problem problem() {
        return problem;
    }
}
