package io.weir.node.control.acme;

import io.weir.node.control.shared.NotReplicated;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Blocks on cluster operations. Use only on the order thread. */
final class Waiting {
    private static final long BOUND_SECONDS = 15;

    private Waiting() {}

    /**
     * Waits for a cluster operation, on the order thread only.
     *
     * @throws OrderFailure if the other nodes do not confirm it
     */
    static <T> T on(CompletionStage<T> stage) throws OrderFailure, InterruptedException {
        try {
            return stage.toCompletableFuture().get(BOUND_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new OrderFailure("the other nodes do not reply");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof NotReplicated) {
                throw new OrderFailure("most of the other nodes do not reply");
            }
            throw new IllegalStateException(e.getCause());
        }
    }
}
