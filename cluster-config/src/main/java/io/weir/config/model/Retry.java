package io.weir.config.model;

import io.weir.protocol.grpc.GrpcCode;
import java.util.Set;

/**
 * The retry policy of an upstream.
 *
 * @param attempts retries after the first attempt; 0 to 10
 * @param statuses response statuses to retry, e.g. 503
 * @param codes gRPC codes to retry if no response data preceded them, whether or not the call is idempotent
 * @param budgetPercent limits retries to this percentage of active requests; 3 concurrent retries are always allowed
 */
public record Retry(int attempts, Set<Condition> on, Set<Integer> statuses, Set<GrpcCode> codes, int budgetPercent) {
    /** Two retries on other endpoints, after a connect failure or a reset before the response. */
    public static final Retry DEFAULT =
            new Retry(2, Set.of(Condition.CONNECT_FAILURE, Condition.RESET), Set.of(), Set.of(), 20);

    public enum Condition {
        CONNECT_FAILURE,
        RESET,
        TIMEOUT
    }

    public Retry {
        on = Set.copyOf(on);
        statuses = Set.copyOf(statuses);
        codes = Set.copyOf(codes);
    }
}
