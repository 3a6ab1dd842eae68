package io.weir.node.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A lock that the test JVMs of one build share. Within a JVM, only one thread may use a name at a time. */
final class ForkLock {
    private ForkLock() {}

    interface Action {
        void run() throws IOException;
    }

    /** Closing the file releases its lock. */
    private static FileChannel open(String name) {
        try {
            return FileChannel.open(
                    Files.createDirectories(Path.of("target")).resolve(name + ".lock"),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void holding(String name, Action action) {
        try (FileChannel file = open(name)) {
            file.lock();
            action.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
