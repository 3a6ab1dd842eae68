package io.weir.kubernetes.translate;

/**
 * Why an object, or a piece of it, cannot be used.
 *
 * @param reason of a condition or an event
 */
record Problem(String reason, String message) {
    static final String UNSUPPORTED = "UnsupportedValue";

    Failure failure() {
        return new Failure(this);
    }

    static Failure failure(String reason, String message) {
        return new Problem(reason, message).failure();
    }

    static Failure unsupported(String message) {
        return failure(UNSUPPORTED, message);
    }

    /** Ends the translation of the smallest piece that can fail on its own, such as a rule or a listener. */
    static final class Failure extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final String reason;

        private Failure(Problem problem) {
            super(problem.message, null, false, false);
            reason = problem.reason;
        }

        Problem problem() {
            return new Problem(reason, String.valueOf(getMessage()));
        }
    }
}
