package io.weir.node.faults;

import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** How much a run asks of the machine, on which five nodes share the processors. */
enum Pace {
    /**
     * The {@link Workload} sends five times a second, and a start counts when the process listens. On a slow machine the work piles
     * up, until nodes get no processor for seconds.
     */
    FIXED(15_000),

    /**
     * For runs that must also pass on a slow machine. The workload waits up to a second while the machine is overloaded, and a
     * start counts when the node is ready. Five JVMs that start at once on two cores need 25 to 55 s for that.
     */
    ADAPTED(60_000);

    private static final long TICK_MILLIS = 200;
    private static final long MAX_TICK_MILLIS = 1_000;
    private static final long LOOK_MILLIS = 50;
    private static final int MAX_THREADS_PER_PROCESSOR = 3;

    /** A start counts as a repair after this time at the latest. */
    final long maxStartMillis;

    Pace(long maxStartMillis) {
        this.maxStartMillis = maxStartMillis;
    }

    void awaitTick() {
        Await.sleep(TICK_MILLIS);
        for (long waited = TICK_MILLIS;
                this == ADAPTED && waited < MAX_TICK_MILLIS && isOverloaded();
                waited += LOOK_MILLIS) {
            Await.sleep(LOOK_MILLIS);
        }
    }

    private static boolean isOverloaded() {
        try {
            List<String> lines = Files.readAllLines(Path.of("/proc/stat"));
            long processors =
                    lines.stream().filter(line -> line.matches("cpu\\d.*")).count();
            return lines.stream()
                    .filter(line -> line.startsWith("procs_running "))
                    .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(' ') + 1)))
                    .anyMatch(runnable -> runnable > MAX_THREADS_PER_PROCESSOR * processors);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
