package io.weir.policy.validate;

import io.weir.protocol.http.Problem;
import org.jspecify.annotations.Nullable;

/** Validates a complete body, on a loop or a worker, without I/O. Thread-safe. */
@FunctionalInterface
interface BodyCheck {
    /**
     * Returns null if valid, and {@link Refusals#TOO_COSTLY} if the step budget runs out.
     *
     * @param mostSteps see {@link Steps}
     */
    @Nullable
    Problem check(byte[] body, long mostSteps);
}
