package io.weir.node.app;

import io.weir.node.support.Daemons;

/** Initializes libraries on another core while the main thread starts the node. A failure recurs where the library is used. */
final class Preload {
    private Preload() {}

    static void start(Runnable initialization) {
        Thread thread = Daemons.named("weir-preload").newThread(initialization);
        thread.setUncaughtExceptionHandler((failed, ignored) -> {});
        thread.start();
    }
}
