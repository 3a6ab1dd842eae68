package io.weir.node.sessions;

import io.weir.protocol.admin.SessionsView;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Learned sessions: which endpoint a key belongs to, the same on every node. Thread-safe. */
public interface SessionService {
    /** The locally cached endpoint for the key, or null. Counts as a use; sends no message. */
    @Nullable
    String cached(String upstream, String key);

    /**
     * Compare-and-set at the owner: assigns {@code proposed} if the key has no endpoint or has {@code lost}. Calls
     * {@code then} once, on {@code loop}, with the resulting endpoint, or with {@code proposed} if the owner times out.
     */
    void assign(
            String upstream, String key, String proposed, @Nullable String lost, Executor loop, Consumer<String> then);

    /**
     * Assigns a key to the endpoint that has issued it, in place of any other. Calls {@code then} once, on {@code loop}, when the
     * owner has confirmed it or has timed out.
     */
    default void learn(String upstream, String key, String endpoint, Executor loop, Runnable then) {
        assign(upstream, key, endpoint, null, loop, assigned -> {
            if (assigned.equals(endpoint)) {
                then.run();
            } else {
                assign(upstream, key, endpoint, assigned, loop, _ -> then.run());
            }
        });
    }

    /** The sessions of this node's region; empty unless regions are in effect. Allocates nothing. */
    default Optional<SessionService> ofRegion() {
        return Optional.empty();
    }

    /** Learned session inspection for the admin API. Thread-safe. */
    interface SessionQuery {
        /** @param max limits the listed assignments, but not the total count */
        CompletionStage<SessionsView> sessions(String upstream, int max);
    }
}
