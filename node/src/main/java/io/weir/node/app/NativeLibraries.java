package io.weir.node.app;

import io.weir.node.support.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses where LMDB, Netty, Brotli and zstd unpack native libraries. Falls back to a directory beside the node's data on
 * hosts with a {@code noexec} temporary directory or a read-only root.
 */
final class NativeLibraries {
    private static final Logger LOG = LoggerFactory.getLogger(NativeLibraries.class);
    private static final String TEMPORARY = "java.io.tmpdir";
    /** Libraries that use the JDK's default folder need their own property, because newer JDKs fix that folder at their start. */
    private static final List<String> PROPERTIES =
            List.of(TEMPORARY, "jffi.extract.dir", "lmdbjava.extract.dir", "ZstdTempFolder");

    private NativeLibraries() {}

    /**
     * Call before any native library is loaded.
     *
     * @param dataDir locked by this process
     * @throws IOException with a remedy, if no directory is usable
     */
    static void chooseFolder(Path dataDir) throws IOException {
        Path temporary = Path.of(System.getProperty(TEMPORARY, "/tmp"));
        Path folder = folder(temporary, dataDir);
        if (!folder.equals(temporary)) {
            LOG.info(
                    "native libraries are unpacked in {}, as {} cannot be written or is mounted noexec",
                    folder,
                    temporary);
            PROPERTIES.forEach(property -> System.setProperty(property, folder.toString()));
        }
    }

    static Path folder(Path temporary, Path dataDir) throws IOException {
        if (canLoadFrom(temporary)) {
            return temporary;
        }
        Path own = dataDir.resolve("tmp").toAbsolutePath();
        if (!make(own) || !canLoadFrom(own)) {
            throw new IOException("native libraries cannot be loaded from " + temporary + " nor from " + own
                    + ": both are read-only or mounted noexec (expected WEIR_JAVA_OPTS=-D" + TEMPORARY
                    + "=FOLDER with one that is not)");
        }
        return own;
    }

    /** Creates the directory and removes files left by a killed process. */
    private static boolean make(Path folder) {
        try {
            PrivateFiles.open(folder);
            try (Stream<Path> files = Files.list(folder)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    Files.deleteIfExists(file);
                }
            }
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private static boolean canLoadFrom(Path folder) {
        // Nodes may share a process, and containers that share the folder may have the same process id.
        Path probe = folder.resolve(
                "weir-" + Long.toHexString(ThreadLocalRandom.current().nextLong()) + ".probe");
        try {
            Files.createFile(probe, PrivateFiles.executable(probe));
            // The kernel's check also covers mount options.
            boolean executable = Files.isExecutable(probe);
            Files.delete(probe);
            return executable;
        } catch (IOException _) {
            return false;
        }
    }
}
