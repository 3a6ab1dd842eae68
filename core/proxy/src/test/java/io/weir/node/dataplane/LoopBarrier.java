package io.weir.node.dataplane;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Waits for the event loops of a data plane, which only this package can reach. */
public final class LoopBarrier {
    private static final long BOUND_SECONDS = 90;

    private LoopBarrier() {}

    /** Returns when each loop has finished its current event and its queued tasks. Never call on a loop. */
    public static void await(DataPlane plane, int loops) {
        for (int i = 0; i < loops; i++) {
            CompletableFuture.runAsync(() -> {}, plane.loop(i).events())
                    .orTimeout(BOUND_SECONDS, TimeUnit.SECONDS)
                    .join();
        }
    }
}
