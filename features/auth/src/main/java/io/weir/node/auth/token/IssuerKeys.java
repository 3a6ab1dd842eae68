package io.weir.node.auth.token;

import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The current keys of one issuer. Thread-safe, never blocks. */
interface IssuerKeys {
    /** Null while no usable keys are available. */
    @Nullable
    KeySet keys();

    /**
     * Waits for keys.
     *
     * @param then runs on {@code loop} when a fetch succeeds or fails
     * @return false if no fetch is running and none may start now
     */
    boolean await(Executor loop, Runnable then);

    /** Whether the keys have expired and their replacement is being fetched, for which callers should {@link #await}. */
    default boolean areOverdue() {
        return false;
    }

    /** Whether the keys were fetched before {@code unixSeconds}, so that newer ones may exist. */
    default boolean areOlderThan(long unixSeconds) {
        return false;
    }

    /** Refetches to find an unknown key. Rate-limited to protect the issuer. */
    boolean refetch(Executor loop, Runnable then);
}
