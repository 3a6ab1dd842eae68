package io.weir.node.auth;

import io.weir.config.model.PasswordHash;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/**
 * Limits the heap that checks of passwords take at once. Argon2 needs tens of MiB for each, and the number of workers follows the cores.
 * Blocks; thread-safe.
 */
final class PasswordMemory {
    static final PasswordMemory OF_PROCESS =
            new PasswordMemory(Runtime.getRuntime().maxMemory() / 4);

    private final int maxKib;
    private final Semaphore freeKib;

    PasswordMemory(long maxBytes) {
        maxKib = (int) Math.min(Integer.MAX_VALUE, maxBytes >> 10);
        freeKib = new Semaphore(maxKib, true);
    }

    /** Runs the check once there is room for it. One that needs more than the limit runs alone. */
    boolean run(PasswordHash hash, BooleanSupplier check) {
        if (!(hash instanceof PasswordHash.Argon2id argon2)) {
            return check.getAsBoolean();
        }
        int kib = Math.min(maxKib, argon2.memoryKib());
        freeKib.acquireUninterruptibly(kib);
        try {
            return check.getAsBoolean();
        } finally {
            freeKib.release(kib);
        }
    }
}
