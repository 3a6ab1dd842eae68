package io.weir.node.audit;

import io.weir.node.support.ChannelWriter;
import io.weir.node.support.DamagedException;
import io.weir.node.support.FileCheck;
import io.weir.node.support.PrivateFiles;
import io.weir.node.support.Quarantine;
import io.weir.node.support.SealedFile;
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
import java.util.Objects;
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
     * Opens the file for appending. A damaged or altered one is set aside as it is, and the chain goes on in a new one. A last line that a
     * crash left incomplete is moved to the file {@code cut}.
     *
     * @param file in a folder of the data directory
     * @param keep number of rotated files to retain
     */
    static AuditJournal open(Path file, long rotateBytes, int keep, ChannelWriter writer) throws IOException {
        Path folder = Objects.requireNonNull(file.toAbsolutePath().getParent());
        Files.createDirectories(folder);
        Optional<String> synced = Optional.empty();
        try {
            synced = synced(file);
        } catch (DamagedException e) {
            Quarantine.beside(folder)
                    .setAside(
                            mark(file).path(),
                            e.getMessage() + ", so a loss of the last entries of " + file + " would not show");
        }
        byte[] content;
        try {
            content = read(file, synced);
        } catch (DamagedException e) {
            Quarantine.beside(folder)
                    .keep(
                            e.getMessage() + "; the audit log goes on in a new file",
                            List.of(file, mark(file).path()),
                            List.of());
            return new AuditJournal(file, rotateBytes, keep, writer, synced.orElse(AuditLine.INITIAL_HASH), 0);
        }
        List<String> lines = AuditLine.completeLines(content);
        int complete = AuditLine.completeBytes(content);
        if (complete < content.length) {
            LOG.warn(
                    "{}: the write of line {} was interrupted. {}",
                    file,
                    lines.size() + 1,
                    keepEnd(file, content, complete));
        }
        String last = lastHash(lines).or(() -> lastHash(aside(file, 1))).orElse(AuditLine.INITIAL_HASH);
        return new AuditJournal(file, rotateBytes, keep, writer, last, complete);
    }

    private static String keepEnd(Path file, byte[] content, int from) {
        Path cut = file.resolveSibling("cut");
        try {
            PrivateFiles.replace(cut, ByteBuffer.wrap(content, from, content.length - from));
            return "It is moved to " + cut;
        } catch (IOException e) {
            return "It is removed, and cannot be kept: " + e.getMessage();
        }
    }

    /** Has the hash of an entry that was on disk. What is unreadable after that entry is an interrupted write, and before it a loss. */
    private static SealedFile mark(Path file) {
        return new SealedFile(file.resolveSibling("synced"), _ -> false);
    }

    private static Optional<String> synced(Path file) throws IOException {
        return mark(file).read().map(hash -> new String(hash, StandardCharsets.US_ASCII));
    }

    /** Verifies the complete lines, and that this entry is among them or in the file before. */
    private static byte[] read(Path file, Optional<String> synced) throws IOException {
        byte[] content = Files.exists(file) ? SealedFile.bytesOf(file) : new byte[0];
        List<String> lines = AuditLine.completeLines(content);
        int broken = AuditLine.firstBroken(lines);
        if (broken >= 0) {
            throw new DamagedException(
                    file + " is damaged: line " + (broken + 1) + " was modified, or lines before it are missing");
        }
        if (synced.isPresent() && !has(lines, synced.get()) && !has(aside(file, 1), synced.get())) {
            throw new DamagedException(file + " is damaged: entries after line " + lines.size() + " are missing");
        }
        return content;
    }

    private static boolean has(List<String> lines, String hash) {
        return lines.stream().anyMatch(line -> line.endsWith(hash + "\"}"));
    }

    /** Reads the rotated files. They never change, so they end with a complete line. */
    static void verifyRotated(Path file, int keep, FileCheck check) throws IOException {
        for (int number = 1; number <= keep; number++) {
            Path older = older(file, number);
            check.read(older, () -> {
                byte[] content = read(older, Optional.empty());
                if (content.length == 0 || AuditLine.completeBytes(content) < content.length) {
                    throw new DamagedException(older + " is damaged: its end is missing");
                }
            });
        }
    }

    /** Reads the current file and its mark. Returns whether both are intact. */
    static boolean verifyCurrent(Path file, FileCheck check) throws IOException {
        boolean marked = check.read(mark(file).path(), () -> synced(file));
        Optional<String> synced = marked ? synced(file) : Optional.empty();
        if (Files.notExists(file) && synced.isPresent() && !has(aside(file, 1), synced.get())) {
            check.found(file + " is missing");
            return false;
        }
        return check.read(file, () -> read(file, synced)) && marked;
    }

    /** As {@link #verifyCurrent}. If the check has set the file aside, the chain goes on in a new one. */
    void verify(FileCheck check) throws IOException {
        if (!verifyCurrent(file, check)) {
            Files.deleteIfExists(mark(file).path());
            if (Files.notExists(file)) {
                channel.close();
                completeBytes = 0;
                channel = append(file);
            }
        }
    }

    void verifyRotated(FileCheck check) throws IOException {
        verifyRotated(file, keep, check);
    }

    /** Only its creation is synced: a mark that is behind is still true. It is one sector, so it is written in place. */
    private void writeMark(String hash) {
        byte[] content = hash.getBytes(StandardCharsets.US_ASCII);
        SealedFile mark = mark(file);
        try {
            if (Files.notExists(mark.path())) {
                mark.write(content);
            } else {
                byte[] seal = SealedFile.seal(ByteBuffer.wrap(content));
                Files.write(
                        mark.path(),
                        ByteBuffer.allocate(seal.length + content.length)
                                .put(seal)
                                .put(content)
                                .array(),
                        StandardOpenOption.WRITE);
            }
        } catch (IOException e) {
            LOG.debug("{} cannot be written", mark.path(), e);
        }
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
            return Files.exists(older) ? AuditLine.completeLines(SealedFile.bytesOf(older)) : List.of();
        } catch (IOException _) {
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
            for (; count > 1; count--) {
                waiting.remove();
            }
            writeMark(AuditLine.hash(waiting.remove()));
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
