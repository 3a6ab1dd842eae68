package io.weir.node.support;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The folder {@code damaged} of a data directory. It has a folder for each time that the node has found damage, with the files as they
 * were. Only an operator deletes them. Blocks.
 */
public record Quarantine(Path dataDir) {
    public static final String FOLDER = "damaged";
    public static final String REASON = "reason.txt";

    private static final Logger LOG = LoggerFactory.getLogger(Quarantine.class);
    private static final DateTimeFormatter NAME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    /**
     * Returns the new folder, in which the files have the same paths as in the data directory. Those that do not exist are skipped.
     *
     * @param reason names the file and what is wrong with it
     * @param copied files that the caller will replace, and that must not be missing until then
     */
    public Path keep(String reason, List<Path> moved, List<Path> copied) throws IOException {
        Path folder = newFolder();
        for (Path file : copied) {
            if (Files.exists(file)) {
                Files.copy(file, place(folder, file), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        PrivateFiles.replace(folder.resolve(REASON), ByteBuffer.wrap((reason + "\n").getBytes(StandardCharsets.UTF_8)));
        for (Path file : moved) {
            if (Files.exists(file)) {
                Files.move(file, place(folder, file), StandardCopyOption.ATOMIC_MOVE);
                PrivateFiles.syncFolderOf(file);
            }
        }
        LOG.error("{}. The files are kept in {}", reason, folder);
        return folder;
    }

    private Path newFolder() throws IOException {
        Path parent = dataDir.resolve(FOLDER);
        String time = NAME.format(Instant.now());
        synchronized (Quarantine.class) {
            PrivateFiles.createFolder(parent);
            Path folder = parent.resolve(time);
            for (int number = 2; Files.exists(folder); number++) {
                folder = parent.resolve(time + "-" + number);
            }
            PrivateFiles.createFolder(folder);
            return folder;
        }
    }

    private Path place(Path folder, Path file) throws IOException {
        Path place = folder.resolve(dataDir.toAbsolutePath().relativize(file.toAbsolutePath()));
        Files.createDirectories(Objects.requireNonNull(place.getParent()), PrivateFiles.executable(folder));
        return place;
    }
}
