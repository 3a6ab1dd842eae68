package io.weir.node.configuration;

import io.weir.config.model.GatewayConfig;
import io.weir.node.state.Compilation;
import io.weir.node.state.Occasion;
import io.weir.policy.api.StagingException;
import io.weir.policy.api.testkit.Await;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/** Stages everything, or refuses while it is told to. */
public final class FakeStager implements Stager {
    volatile String refusal = "";
    volatile boolean hangs;

    /** It works on a configuration with an upstream of this name until the name is reset, or the work is cancelled. */
    volatile String slowUpstream = "";

    final AtomicInteger cancelled = new AtomicInteger();
    final AtomicInteger staged = new AtomicInteger();
    final AtomicInteger activated = new AtomicInteger();
    final AtomicInteger discarded = new AtomicInteger();

    @Override
    public CompletionStage<Staged> stage(
            long revision, String documentHash, GatewayConfig document, Occasion occasion, Compilation compilation) {
        if (!refusal.isEmpty()) {
            return CompletableFuture.failedStage(new StagingException(refusal));
        }
        // A test may reset it as soon as it sees the count.
        boolean hangsNow = hangs;
        staged.incrementAndGet();
        if (hangsNow) {
            return new CompletableFuture<>();
        }
        BooleanSupplier isSlow = () -> document.upstreams().stream()
                .anyMatch(upstream -> upstream.name().equals(slowUpstream));
        if (isSlow.getAsBoolean()) {
            compilation.workOn("file:api.json");
            Await.until(() -> "the work ends", () -> !isSlow.getAsBoolean() || compilation.isCancelled());
            cancelled.addAndGet(compilation.isCancelled() ? 1 : 0);
            compilation.checkCancelled();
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
