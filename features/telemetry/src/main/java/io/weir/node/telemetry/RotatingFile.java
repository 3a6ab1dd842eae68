package io.weir.node.telemetry;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;

import io.weir.node.support.ChannelWriter;
import io.weir.node.support.LogThrottle;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file rotated by size: {@code access.log} to {@code access.log.1}, that to {@code .2}, and so on. Other programs may move, delete
 * or truncate the file, so its identity and size are read for each write. Pipes and devices are never rotated.
 */
final class RotatingFile implements LineWriter.LineSink {
    private static final Logger LOG = LoggerFactory.getLogger(RotatingFile.class);

    /** The time that logrotate gets to create the next file and set its owner, after it has moved the last one. */
    private static final long REPLACEMENT_NANOS = 50_000_000;

    /** As in Linux. */
    private static final int MAX_LINKS = 40;

    private final Path path;
    private final long rotateBytes;
    private final int keep;
    private final ChannelWriter writer;
    private final LogThrottle warnings = new LogThrottle();
    private @Nullable FileChannel open;
    private @Nullable Object openKey;

    /** The open file without links; null if it is not rotated. */
    private @Nullable Path rotated;

    /** @param keep the number of rotated files to retain; may be 0 */
    RotatingFile(Path path, long rotateBytes, int keep, ChannelWriter writer) {
        this.writer = writer;
        this.path = path;
        this.rotateBytes = rotateBytes;
        this.keep = keep;
    }

    @Override
    public void write(ByteBuffer lines) throws IOException {
        try {
            if (open != null && isReplaced()) {
                close();
                LockSupport.parkNanos(REPLACEMENT_NANOS);
            }
            FileChannel channel = open == null ? opened() : open;
            Path file = rotated;
            if (file == null) {
                PipeWrites.write(lines, channel, writer);
                return;
            }
            while (lines.hasRemaining()) {
                writer.write(channel, lines);
            }
            if (channel.size() >= rotateBytes && !isReplaced()) {
                close();
                rotate(file);
            }
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    private boolean isReplaced() {
        try {
            return !Objects.equals(openKey, attributes().fileKey());
        } catch (IOException e) {
            return e instanceof NoSuchFileException;
        }
    }

    private BasicFileAttributes attributes() throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class);
    }

    private FileChannel opened() throws IOException {
        Path folder = path.toAbsolutePath().getParent();
        if (folder != null && !Files.isDirectory(folder)) {
            Files.createDirectories(folder);
        }
        FileChannel channel = FileChannel.open(path, CREATE, APPEND);
        open = channel;
        BasicFileAttributes found = attributes();
        openKey = found.fileKey();
        rotated = found.isRegularFile() && !isDescriptor() ? path.toRealPath() : null;
        if (rotated != null && found.size() > 0 && byteAt(found.size() - 1) != '\n') {
            // A crash or a full disk left a partial line.
            writer.write(channel, ByteBuffer.wrap(new byte[] {'\n'}));
        }
        return channel;
    }

    /** Whether the path leads through an open descriptor, as {@code /dev/stderr} does. That file belongs to whoever opened it. */
    private boolean isDescriptor() throws IOException {
        Path step = path.toAbsolutePath();
        for (int i = 0; i < MAX_LINKS; i++) {
            Path folder = Objects.requireNonNull(step.getParent()).toRealPath();
            if (folder.startsWith("/proc") || folder.startsWith("/dev/fd")) {
                return true;
            }
            if (!Files.isSymbolicLink(step)) {
                break;
            }
            step = folder.resolve(Files.readSymbolicLink(step));
        }
        return false;
    }

    private int byteAt(long position) throws IOException {
        ByteBuffer one = ByteBuffer.allocate(1);
        try (FileChannel reader = FileChannel.open(path, READ)) {
            return reader.read(one, position) < 0 ? '\n' : one.get(0);
        }
    }

    /** A file that cannot be rotated grows, which loses no line. */
    private void rotate(Path file) {
        try {
            PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
            PosixFileAttributes access = view == null ? null : view.readAttributes();
            putAside(file);
            if (access != null) {
                create(file, access);
            }
        } catch (IOException e) {
            if (warnings.tryAcquire()) {
                LOG.warn("access log: {} cannot be rotated, and keeps growing: {}", file, LineWriter.reason(e));
            }
        }
    }

    /** Older files move only up to the first free number, so that repeated attempts that fail do not delete one after the other. */
    private void putAside(Path file) throws IOException {
        if (keep == 0) {
            Files.delete(file);
            return;
        }
        int free = 1;
        while (free < keep && Files.exists(aside(file, free))) {
            free++;
        }
        for (int i = free; i > 1; i--) {
            Files.move(aside(file, i - 1), aside(file, i), REPLACE_EXISTING);
        }
        Files.move(file, aside(file, 1), REPLACE_EXISTING);
    }

    private static Path aside(Path file, int number) {
        return file.resolveSibling(file.getFileName() + "." + number);
    }

    /** The next file has the permissions and the group of the last one. */
    private static void create(Path file, PosixFileAttributes access) {
        try {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(access.permissions()));
            PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
            view.setGroup(access.group());
            view.setPermissions(access.permissions()); // the umask may have removed some
        } catch (IOException e) {
            // The node is not in that group, or another program has created the file. A failure to write is reported
            // later.
            LOG.debug("access log: {} did not get the group and permissions of the last file", file, e);
        }
    }

    @Override
    public String name() {
        return path.toString();
    }

    @Override
    public void close() throws IOException {
        FileChannel channel = open;
        open = null;
        if (channel != null) {
            channel.close();
        }
    }
}
