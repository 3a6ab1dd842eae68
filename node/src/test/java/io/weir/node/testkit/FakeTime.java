package io.weir.node.testkit;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Shifts the wall clock of a process, with libfaketime. */
public final class FakeTime {
    private FakeTime() {}

    /** Its variant for threads would take a lock for each look at any clock. */
    public static Optional<Path> library() {
        return Stream.of("lib/x86_64-linux-gnu", "lib/aarch64-linux-gnu", "lib64", "lib")
                .map(lib -> Path.of("/usr", lib, "faketime/libfaketime.so.1"))
                .filter(Files::exists)
                .findFirst();
    }

    /** The environment of processes whose common clock shows this time now, and runs on. Skips the test without the library. */
    public static List<String> startingAt(Instant time) {
        assumeTrue(library().isPresent(), "libfaketime is missing");
        long seconds = Duration.between(Instant.now(), time).toSeconds();
        return List.of(
                "LD_PRELOAD=" + library().orElseThrow(),
                "FAKETIME=" + (seconds < 0 ? "" : "+") + seconds,
                "FAKETIME_DONT_FAKE_MONOTONIC=1",
                "FAKETIME_FORCE_MONOTONIC_FIX=0",
                "NO_FAKE_STAT=1");
    }

    /** The library leaves two files behind for a process that is killed, or was started through {@code env}. */
    static void cleanUpAfter(long pid) {
        try {
            Files.deleteIfExists(Path.of("/dev/shm/faketime_shm_" + pid));
            Files.deleteIfExists(Path.of("/dev/shm/sem.faketime_sem_" + pid));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
