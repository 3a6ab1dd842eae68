package io.weir.node.app;

/** Initializes libraries on another core while the main thread starts the node. A failure recurs where the library is used. */
final class Preload {
    private Preload() {}

    static void start(Runnable initialization) {
        Thread thread = new Thread(initialization, "weir-preload");
        thread.setUncaughtExceptionHandler((failed, ignored) -> {});
        thread.setDaemon(true);
        thread.start();
    }
}
