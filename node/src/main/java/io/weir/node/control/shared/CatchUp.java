package io.weir.node.control.shared;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/** Tracks whether this node is in sync with the others. Thread-safe. */
final class CatchUp {
    private static final int NEVER = -1;

    private final CompletableFuture<Void> first = new CompletableFuture<>();
    private final AtomicInteger absences = new AtomicInteger();
    private volatile int covered = NEVER;

    boolean done() {
        return covered == absences.get();
    }

    CompletionStage<Void> first() {
        return first.minimalCompletionStage();
    }

    /** Invalidates completed and running reads after an absence. */
    void wasAway() {
        absences.incrementAndGet();
    }

    /** @return a token for the read that starts now, to pass to {@link #end} */
    int begin() {
        return absences.get();
    }

    void end(int begun) {
        covered = begun;
        first.complete(null);
    }

    /** Contact with the other nodes was lost. */
    void lost() {
        covered = NEVER;
    }
}
