package io.weir.node.state;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * One request of an MCP call in which the server may ask the user a question. The client then repeats the call with the answer (revision
 * 2026-07-28, multi round-trip requests). Attached to the request; confined to its loop.
 */
public final class McpRound {
    /** The client says that it answers a question. It may have invented that. */
    public final boolean claimsAnswer;

    /** A quota has counted an earlier round of this call. */
    public boolean counted;

    private final List<Supplier<CompletionStage<?>>> listeners = new ArrayList<>(2);
    private boolean asked;

    public McpRound(boolean claimsAnswer) {
        this.claimsAnswer = claimsAnswer;
    }

    /** The client gets the question when the listener's result is complete. */
    public void onQuestion(Supplier<CompletionStage<?>> listener) {
        listeners.add(listener);
    }

    /** Call when the server's result turns out to be a question. */
    public CompletionStage<?> ask() {
        asked = true;
        return CompletableFuture.allOf(listeners.stream()
                .map(listener -> listener.get().toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new));
    }

    public boolean hasAsked() {
        return asked;
    }
}
