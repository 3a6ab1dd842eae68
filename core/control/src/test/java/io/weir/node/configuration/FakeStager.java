package io.weir.node.configuration;

import io.weir.config.model.GatewayConfig;
import io.weir.node.state.Occasion;
import io.weir.policy.api.StagingException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/** Stages everything, or refuses while it is told to. */
public final class FakeStager implements Stager {
    volatile String refusal = "";
    volatile boolean hangs;
    final AtomicInteger staged = new AtomicInteger();
    final AtomicInteger activated = new AtomicInteger();
    final AtomicInteger discarded = new AtomicInteger();

    @Override
    public CompletionStage<Staged> stage(
            long revision, String documentHash, GatewayConfig document, Occasion occasion) {
        if (!refusal.isEmpty()) {
            return CompletableFuture.failedStage(new StagingException(refusal));
        }
        // A test may reset it as soon as it sees the count.
        boolean hangsNow = hangs;
        staged.incrementAndGet();
        if (hangsNow) {
            return new CompletableFuture<>();
        }
        return CompletableFuture.completedStage(new Staged() {
            @Override
            public void activate() {
                activated.incrementAndGet();
            }

            @Override
            public void discard() {
                discarded.incrementAndGet();
            }
        });
    }
}
