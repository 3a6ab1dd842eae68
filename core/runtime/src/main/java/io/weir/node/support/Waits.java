package io.weir.node.support;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** For code that may block, such as the resources of the admin API. Never call these on a loop or in an actor. */
public final class Waits {
    private Waits() {}

    /** Throws what the stage has failed with. A checked exception stays in its {@link CompletionException}. */
    public static <T> T await(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().join();
        } catch (CompletionException e) {
            throw Failures.unwrap(e) instanceof RuntimeException cause ? cause : e;
        }
    }

    /** For work that takes much CPU time or memory. Virtual threads are not preempted, and nothing bounds their number. */
    public static <T> T runOn(Executor pool, Supplier<T> work) {
        return await(CompletableFuture.supplyAsync(work, pool));
    }
}
