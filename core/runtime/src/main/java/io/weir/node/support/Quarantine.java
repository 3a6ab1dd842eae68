package io.weir.node.support;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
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

    private static final int MAX_REASON_BYTES = 2_000;
    private static final Logger LOG = LoggerFactory.getLogger(Quarantine.class);
    private static final DateTimeFormatter NAME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    /** That of the data directory which has this file or folder at its top. */
    public static Quarantine beside(Path entry) {
        return new Quarantine(Objects.requireNonNull(entry.toAbsolutePath().getParent()));
    }

    /** Moves one file here. If the disk does not allow that, the file stays, and only the log has the reason. */
    public void setAside(Path file, String reason) {
        try {
            keep(reason, List.of(file), List.of());
        } catch (IOException e) {
            LOG.error("{}. The file cannot be set aside: {}", reason, e.toString());
        }
    }

    /** Oldest first. */
    public List<Path> folders() throws IOException {
        return Folders.list(dataDir.resolve(FOLDER)).stream()
                .filter(Files::isDirectory)
                .sorted(Comparator.comparing(
                                (Path folder) -> folder.getFileName().toString().split("-", 2)[0])
                        .thenComparingInt(folder -> folder.toString().length()))
                .toList();
    }

    /** The first line of the reason in one of the {@link #folders}. */
    public static String reason(Path folder) {
        try (InputStream in = Files.newInputStream(folder.resolve(REASON))) {
            return new String(in.readNBytes(MAX_REASON_BYTES), StandardCharsets.UTF_8)
                    .lines()
                    .findFirst()
                    .orElse("");
        } catch (IOException _) {
            return "the reason is not known";
        }
    }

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
