package io.weir.node.quotas;

import io.weir.node.quotas.decide.QuotaKey;
import io.weir.node.quotas.decide.QuotaLedger;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;

/** The quotas of release 0.3.0. Thread-safe, never blocks. */
public interface FormerQuotas {
    /** Those of a cluster that has never run that release. */
    FormerQuotas NONE = new FormerQuotas() {};

    /** Whether a member runs that release, so that all requests are counted as it does. */
    default boolean isInCharge() {
        return false;
    }

    /**
     * @param callback as in {@link QuotaLedger#await}
     * @param otherwise runs instead if the log has taken over meanwhile
     */
    default void await(QuotaKey key, LongConsumer callback, Runnable otherwise) {
        otherwise.run();
    }

    default void charge(QuotaKey key, long tokens, Runnable otherwise) {
        otherwise.run();
    }

    /** While it is in charge. Completes with the count of the key, after setting it to 0 if wanted. */
    default CompletionStage<Long> count(QuotaKey key, boolean resets) {
        return CompletableFuture.completedFuture(0L);
    }

    /** Completes when the counts of that release are in the tables. Can be repeated. */
    default CompletionStage<?> carryOver() {
        return CompletableFuture.completedFuture(null);
    }
}
