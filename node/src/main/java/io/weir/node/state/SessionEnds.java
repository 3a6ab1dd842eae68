package io.weir.node.state;

import java.time.Instant;
import java.util.concurrent.CompletionStage;

/** Ends browser sessions on all nodes, by their {@link Revocations.Kind#SESSION} names. Thread-safe. */
public interface SessionEnds {
    /**
     * Completes with whether the revocation will reach every node.
     *
     * @param forget when all sessions of that name will have expired
     * @param by the author
     */
    CompletionStage<Boolean> end(String name, Instant forget, String by);
}
