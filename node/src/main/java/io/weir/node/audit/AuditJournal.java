package io.weir.node.audit;

import io.weir.node.support.PrivateFiles;
import io.weir.protocol.admin.AuditReport.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's append-only audit file. Each line is synced before it is acknowledged. The file is rotated by size, and
 * the hash chain continues in the next one. Blocks; used by one thread at a time.
 */
final class AuditJournal {
    private static final Logger LOG = LoggerFactory.getLogger(AuditJournal.class);

    private final Path file;
    private final long rotateBytes;
    private final int keep;
    private FileChannel channel;
    private String last;

    private AuditJournal(Path file, long rotateBytes, int keep, FileChannel channel, String last) {
        this.file = file;
        this.rotateBytes = rotateBytes;
        this.keep = keep;
        this.channel = channel;
        this.last = last;
    }

    /**
     * Opens the file for appending. Tampering is logged but not repaired, so the break stays visible.
     *
     * @param keep number of rotated files to retain
     */
    static AuditJournal open(Path file, long rotateBytes, int keep) throws IOException {
        Files.createDirectories(file.toAbsolutePath().getParent());
        List<String> lines = Files.exists(file) ? Files.readAllLines(file, StandardCharsets.UTF_8) : List.of();
        int broken = AuditLine.firstBroken(lines);
        if (broken >= 0) {
            LOG.error("{}: line {} was modified, or lines before it are missing", file, broken + 1);
        }
        String last = lastHash(lines).or(() -> lastHash(aside(file, 1))).orElse(AuditLine.INITIAL_HASH);
        FileChannel channel = append(file);
        if (channel.size() > 0 && broken == lines.size() - 1) {
            // A full disk or a crash left a partial line.
            write(channel, "\n");
        }
        return new AuditJournal(file, rotateBytes, keep, channel, last);
    }

    private static Optional<String> lastHash(List<String> lines) {
        for (int i = lines.size() - 1; i >= 0; i--) {
            Optional<Entry> entry = AuditLine.read(lines.get(i));
            if (entry.isPresent()) {
                return entry.map(Entry::hash);
            }
        }
        return Optional.empty();
    }

    private static List<String> aside(Path file, int number) {
        try {
            Path older = older(file, number);
            return Files.exists(older) ? Files.readAllLines(older, StandardCharsets.UTF_8) : List.of();
        } catch (IOException e) {
            return List.of();
        }
    }

    private static Path older(Path file, int number) {
        return file.resolveSibling(file.getFileName() + "." + number);
    }

    private static FileChannel append(Path file) throws IOException {
        return FileChannel.open(
                file, Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND), PrivateFiles.attributes(file));
    }

    /** The hash that the next entry must reference. */
    String last() {
        return last;
    }

    /** @param line of {@link AuditLine#of} */
    void add(String line) throws IOException {
        if (channel.size() >= rotateBytes) {
            rotate();
        }
        write(channel, line + "\n");
        channel.force(false);
        last = AuditLine.read(line).map(Entry::hash).orElse(last);
    }

    private void rotate() throws IOException {
        channel.close();
        Files.deleteIfExists(older(file, keep));
        for (int number = keep - 1; number >= 1; number--) {
            if (Files.exists(older(file, number))) {
                Files.move(older(file, number), older(file, number + 1), StandardCopyOption.ATOMIC_MOVE);
            }
        }
        Files.move(file, older(file, 1), StandardCopyOption.ATOMIC_MOVE);
        channel = append(file);
    }

    private static void write(FileChannel channel, String text) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }
}
