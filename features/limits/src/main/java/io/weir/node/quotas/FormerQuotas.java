package io.weir.node.quotas;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The counts that release 0.3.0 has stored. Thread-safe, never blocks. */
public interface FormerQuotas {
    /** Those of a cluster that has never run that release. */
    FormerQuotas NONE = () -> CompletableFuture.completedFuture(null);

    /** Completes when the counts are in the tables. Can be repeated. */
    CompletionStage<?> carryOver();
}
