package io.weir.node.sessions;

import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Learned sessions: which endpoint a key belongs to, the same on every node. Thread-safe. */
public interface SessionService {
    /** In place of an endpoint: the cluster does not keep the session, and the hash of its key decides. */
    String BY_HASH = "#";

    /** The locally cached endpoint for the key, or null. Counts as a use; sends no message. */
    @Nullable
    String cached(String upstream, String key);

    /**
     * Compare-and-set at the owner: assigns {@code proposed} if the key has no endpoint or has {@code lost}. Calls
     * {@code then} once, on {@code loop}, with the resulting endpoint or {@link #BY_HASH}, or with {@code proposed} if the owner times out.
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

    /** Moves a session whose endpoint has failed a request, if that was its only request. Calls {@code then} as {@link #learn} does. */
    default void moveIfNew(String upstream, String key, String from, String to, Executor loop, Runnable then) {
        loop.execute(then);
    }

    /**
     * Ends a session whose cookie the backend has deleted. That may have been another cookie of the same name, so the session is resumed at
     * its endpoint if the key comes again within the idle time.
     */
    default void release(String upstream, String key, String endpoint) {}

    /** That of the live revision. */
    default long idleNanos(String upstream) {
        return 0;
    }

    /** Whether proposals must follow the hash of their key, so that nodes agree although the cluster may not keep them. */
    default boolean followsHash(String upstream) {
        return false;
    }

    /** The sessions of this node's region; empty unless regions are in effect. Allocates nothing. */
    default Optional<SessionService> ofRegion() {
        return Optional.empty();
    }
}
