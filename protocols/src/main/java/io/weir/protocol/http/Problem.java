package io.weir.protocol.http;

import java.util.List;

/**
 * An error response (RFC 9457). Types are stable and listed in {@code docs/reference/errors.md}.
 *
 * @param status 400 to 599
 * @param type e.g. {@code no-route}, sent as {@code urn:weir:problem:no-route}
 * @param title a short sentence, the same for every occurrence
 * @param detail describes this occurrence without internal details; may be empty
 * @param errors individual errors by location; usually empty
 */
public record Problem(int status, String type, String title, String detail, List<Fault> errors) {
    public static final Problem METHOD_NOT_ALLOWED = of(405, "method-not-allowed", "Method not allowed");

    public Problem {
        errors = List.copyOf(errors);
    }

    public Problem(int status, String type, String title, String detail) {
        this(status, type, title, detail, List.of());
    }

    public static Problem of(int status, String type, String title) {
        return new Problem(status, type, title, "");
    }

    public Problem withDetail(String newDetail) {
        return new Problem(status, type, title, newDetail, errors);
    }

    public Problem withErrors(List<Fault> newErrors) {
        return new Problem(status, type, title, detail, newErrors);
    }

    /**
     * One error in a request.
     *
     * @param in the kind of {@code place}
     * @param place a JSON Pointer (RFC 6901) into the body, or e.g. {@code query:NAME}
     * @param detail the expectation; never a value from the request
     */
    public record Fault(In in, String place, String detail) {
        /** The kind of location. Its lower-case name is the member name in the response. */
        public enum In {
            POINTER,
            PARAMETER,
            /** The place is the message that GraphQL clients match on. */
            MESSAGE
        }

        public static Fault at(String pointer, String detail) {
            return new Fault(In.POINTER, pointer, detail);
        }
    }
}
