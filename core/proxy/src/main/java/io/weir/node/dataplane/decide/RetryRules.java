package io.weir.node.dataplane.decide;

import io.weir.config.model.Upstream.Retry;
import io.weir.protocol.grpc.GrpcCode;
import io.weir.protocol.http.Method;

/**
 * An upstream's {@link Retry} settings, compiled for allocation-free decisions. Immutable.
 *
 * <p>An unsent request is always safe to retry. A sent one may have been processed, so it is retried only if its method
 * is idempotent (RFC 9110 §9.2.2); this includes every failure status. The caller checks the {@link RetryBudget} last,
 * so that a retry denied for another reason uses no budget.
 */
public final class RetryRules {
    private static final int FIRST_STATUS = 400;
    private static final int LAST_STATUS = 599;

    private static final int MAX_OTHER_ADDRESSES = 4;

    private final Retry settings;
    private final int attempts;
    private final boolean onConnectFailure;
    private final boolean onReset;
    private final boolean onTimeout;
    private final boolean[] onCode = new boolean[GrpcCode.values().length];
    private final boolean[] onStatus = new boolean[LAST_STATUS - FIRST_STATUS + 1];

    public RetryRules(Retry settings) {
        this.settings = settings;
        attempts = settings.attempts();
        onConnectFailure = settings.on().contains(Retry.Condition.CONNECT_FAILURE);
        onReset = settings.on().contains(Retry.Condition.RESET);
        onTimeout = settings.on().contains(Retry.Condition.TIMEOUT);
        for (int status : settings.statuses()) {
            onStatus[status - FIRST_STATUS] = true;
        }
        for (GrpcCode code : settings.codes()) {
            onCode[code.number()] = true;
        }
    }

    /**
     * @param failed failed attempts, including this one; at least 1
     * @param sent whether this attempt wrote any of the request
     * @param replayable whether all body bytes read from the client are still buffered
     * @param responseBegun whether any of a response was forwarded to the client
     */
    public RetryDecision afterFailure(
            Retry.Condition failure,
            Method method,
            int failed,
            boolean sent,
            boolean replayable,
            boolean responseBegun) {
        // A connection that never opened carried nothing, whatever the sent flag is.
        boolean acted = sent && failure != Retry.Condition.CONNECT_FAILURE;
        return decide(isRetried(failure), method, failed, acted, replayable, responseBegun);
    }

    /**
     * For a response head that has not been forwarded.
     *
     * @param failed failed attempts, including this one; at least 1
     * @param replayable as for {@link #afterFailure}
     */
    public RetryDecision afterStatus(int status, Method method, int failed, boolean replayable) {
        return decide(isRetried(status), method, failed, true, replayable, false);
    }

    /**
     * For a gRPC call that ended with this code before any response data. All calls are POST, so configuring the code
     * declares them safe to retry. Other parameters are as for {@link #afterStatus}.
     */
    public RetryDecision afterCode(GrpcCode code, int failed, boolean replayable) {
        return decide(isRetried(code), Method.POST, failed, false, replayable, false);
    }

    /** Whether a call that ends with this code counts as a failure. */
    public boolean isRetried(GrpcCode code) {
        return onCode[code.number()];
    }

    /** Whether a response with this status counts as a failure. */
    public boolean isRetried(int status) {
        return status >= FIRST_STATUS && status <= LAST_STATUS && onStatus[status - FIRST_STATUS];
    }

    /** Whether another address of a name is tried after a failed connection. That does not count as a retry. */
    public static boolean triesOtherAddress(int addresses, int tried) {
        return tried < Math.min(addresses - 1, MAX_OTHER_ADDRESSES);
    }

    /** The delay after {@code earlier} delays: between half and all of a time that doubles. */
    public long backoffNanos(int earlier, long random) {
        long max = (long) Math.min(
                (double) settings.maxBackoff().toNanos(),
                Math.scalb((double) settings.backoff().toNanos(), earlier));
        return max / 2 + (random >>> 1) % (max / 2);
    }

    public boolean repeatsAfterConnectFailure() {
        return onConnectFailure && attempts > 0;
    }

    public boolean repeatsAfterReset() {
        return onReset && attempts > 0;
    }

    public boolean repeatsAtSameEndpoint() {
        return settings.sameEndpoint();
    }

    public int budgetPercent() {
        return settings.budgetPercent();
    }

    private boolean isRetried(Retry.Condition failure) {
        return switch (failure) {
            case CONNECT_FAILURE -> onConnectFailure;
            case RESET -> onReset;
            case TIMEOUT -> onTimeout;
        };
    }

    private RetryDecision decide(
            boolean configured, Method method, int failed, boolean acted, boolean replayable, boolean responseBegun) {
        if (responseBegun) {
            return RetryDecision.RESPONSE_BEGUN;
        } else if (!configured) {
            return RetryDecision.NOT_CONFIGURED;
        } else if (failed > attempts) {
            return RetryDecision.NO_ATTEMPTS_LEFT;
        } else if (acted && !method.isIdempotent()) {
            return RetryDecision.NOT_IDEMPOTENT;
        }
        return replayable ? RetryDecision.RETRY : RetryDecision.BODY_GONE;
    }

    /** Whether a failed attempt is tried again and, if it is not, the first reason against it. */
    public enum RetryDecision {
        RETRY,
        /** Part of a response has already been forwarded. */
        RESPONSE_BEGUN,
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
}
