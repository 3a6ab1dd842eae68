package io.weir.node.decide.retry;

/** Whether a failed attempt is tried again and, if it is not, the first reason against it. */
public enum RetryDecision {
    RETRY,
    /** Part of a response has already been forwarded. */
    ANSWER_BEGUN,
    /** The upstream is not configured to retry this failure. */
    NOT_CONFIGURED,
    NO_ATTEMPTS_LEFT,
    /** The endpoint may have processed a non-idempotent request. */
    NOT_IDEMPOTENT,
    /** Part of the body was read from the client but not buffered. */
    BODY_GONE;

    public boolean isRetry() {
        return this == RETRY;
    }
}
