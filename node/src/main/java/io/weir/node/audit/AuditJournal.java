package io.weir.node.audit;

import io.weir.node.support.ChannelWriter;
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
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's append-only audit file. Lines are synced when they are written; lines that the disk does not take wait in
 * memory. The file is rotated by size, and the hash chain continues in the next one. Blocks; used by one thread at a time.
 */
final class AuditJournal {
    private static final Logger LOG = LoggerFactory.getLogger(AuditJournal.class);

    /** About 5 MB. */
    private static final int MAX_WAITING = 10_000;

    private final Path file;
    private final long rotateBytes;
    private final int keep;
    private final ChannelWriter writer;
    private final Queue<String> waiting = new ArrayDeque<>();
    private FileChannel channel;
    private String last;

    /** Where the last complete line ends. What follows is the rest of a failed write. */
    private long completeBytes;

    private AuditJournal(Path file, long rotateBytes, int keep, ChannelWriter writer, String last, long completeBytes)
            throws IOException {
        this.file = file;
        this.rotateBytes = rotateBytes;
        this.keep = keep;
        this.writer = writer;
        this.last = last;
        this.completeBytes = completeBytes;
        this.channel = append(file).truncate(completeBytes);
    }

    /**
     * Opens the file for appending. Tampering is logged but not repaired, so the break stays visible. A last line that
     * a crash left incomplete is removed.
     *
     * @param keep number of rotated files to retain
     */
    static AuditJournal open(Path file, long rotateBytes, int keep, ChannelWriter writer) throws IOException {
        Files.createDirectories(file.toAbsolutePath().getParent());
        byte[] content = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
        List<String> lines = AuditLine.completeLines(content);
        int broken = AuditLine.firstBroken(lines);
        if (broken >= 0) {
            LOG.error("{}: line {} was modified, or lines before it are missing", file, broken + 1);
        }
        int complete = AuditLine.completeBytes(content);
        if (complete < content.length) {
            LOG.warn("{}: line {} was not written completely and is removed", file, lines.size() + 1);
        }
        String last = lastHash(lines).or(() -> lastHash(aside(file, 1))).orElse(AuditLine.INITIAL_HASH);
        return new AuditJournal(file, rotateBytes, keep, writer, last, complete);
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

    /**
     * Extends the chain. The next {@link #flush} writes the line.
     *
     * @param line of {@link AuditLine#of}
     * @throws IOException if too many lines wait; the chain is unchanged
     */
    void add(String line) throws IOException {
        if (waiting.size() >= MAX_WAITING) {
            throw new IOException(MAX_WAITING + " entries wait for room in " + file);
        }
        waiting.add(line);
        last = AuditLine.hash(line);
    }

    /** Writes the waiting lines. After a failure, the file ends with a complete line and the rest still waits. */
    void flush() throws IOException {
        while (!waiting.isEmpty()) {
            if (!channel.isOpen()) {
                channel = append(file);
            }
            channel.truncate(completeBytes);
            if (completeBytes >= rotateBytes) {
                rotate();
            }
            StringBuilder lines = new StringBuilder();
            int count = 0;
            for (Iterator<String> next = waiting.iterator();
                    next.hasNext() && completeBytes + lines.length() < rotateBytes;
                    count++) {
                lines.append(next.next()).append('\n');
            }
            write(lines.toString());
            for (; count > 0; count--) {
                waiting.remove();
            }
        }
    }

    private void rotate() throws IOException {
        // A rotation that has failed halfway has made room already.
        if (Files.exists(older(file, 1))) {
            Files.deleteIfExists(older(file, keep));
            for (int number = keep - 1; number >= 1; number--) {
                if (Files.exists(older(file, number))) {
                    Files.move(older(file, number), older(file, number + 1), StandardCopyOption.ATOMIC_MOVE);
                }
            }
        }
        channel.close();
        Files.move(file, older(file, 1), StandardCopyOption.ATOMIC_MOVE);
        completeBytes = 0;
        channel = append(file);
    }

    private void write(String lines) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(lines.getBytes(StandardCharsets.UTF_8));
        try {
            while (bytes.hasRemaining()) {
                writer.write(channel, bytes);
            }
            channel.force(false);
            completeBytes = channel.size();
        } catch (IOException e) {
            channel.truncate(completeBytes);
            throw e;
        }
    }
}
