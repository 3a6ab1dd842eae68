package io.weir.node.app;

import io.weir.config.parse.NamedFiles;
import io.weir.node.support.ChannelWriter;
import io.weir.node.support.Folders;
import io.weir.node.support.PrivateFiles;
import io.weir.node.upgrade.OldStores;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds {@code weir.node.data-dir} exclusively until closed. The OS lock on {@value #LOCK} is authoritative and is
 * released however the process exits; the pid in the file is only for messages. Nothing else in this process may open
 * the file, because closing any descriptor releases the lock (POSIX).
 */
final class DataDirectory implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);
    private static final String SETTING = "weir.node.data-dir: ";
    private static final String LOCK = "lock";
    private static final List<String> STORES = List.of("audit", "config");

    private final FileChannel lockFile;

    private DataDirectory(FileChannel lockFile) {
        this.lockFile = lockFile;
    }

    /** Acquires a file lock; returns null if another process holds it. */
    interface Locking {
        @Nullable
        FileLock tryLock(FileChannel file) throws IOException;
    }

    /**
     * Creates the directory if needed and restricts it to its owner.
     *
     * @throws IOException naming the setting and the cause, also if another process holds the directory
     */
    static DataDirectory open(Path folder) throws IOException {
        return open(folder, FileChannel::tryLock, FileChannel::write);
    }

    static DataDirectory open(Path folder, Locking locking, ChannelWriter writer) throws IOException {
        Path file = folder.resolve(LOCK);
        FileChannel channel = prepare(folder, file);
        if (!lock(channel, file, locking)) {
            channel.close();
            throw new IOException(SETTING + folder + " is in use by " + holder(file));
        }
        try {
            channel.truncate(0);
            writer.write(
                    channel,
                    ByteBuffer.wrap((ProcessHandle.current().pid() + "\n").getBytes(StandardCharsets.US_ASCII)));
        } catch (IOException e) {
            LOG.warn("{} cannot be written: {}", file, e.getMessage());
        }
        return new DataDirectory(channel);
    }

    /**
     * Keeps nodes out of an existing directory, and changes nothing in it.
     *
     * @throws IOException if it is in use, or is no data directory
     */
    static DataDirectory openToRead(Path folder) throws IOException {
        requireDataDirectory(folder);
        Path file = folder.resolve(LOCK);
        FileChannel channel = FileChannel.open(Files.exists(file) ? file : folder, StandardOpenOption.READ);
        if (Files.exists(file) && !lock(channel, file, own -> own.tryLock(0, Long.MAX_VALUE, true))) {
            channel.close();
            throw new IOException(folder + " is in use by " + holder(file));
        }
        return new DataDirectory(channel);
    }

    /** As {@link #open}, for a command that changes the files of a stopped node. */
    static DataDirectory openExisting(Path folder) throws IOException {
        requireDataDirectory(folder);
        requireOwner(folder);
        return open(folder);
    }

    /** Keeps root from writing into the directory of another user. */
    static void requireOwner(Path folder) throws IOException {
        if (Files.notExists(folder)) {
            return;
        }
        Path lock = folder.resolve(LOCK);
        Path own = Files.exists(lock, LinkOption.NOFOLLOW_LINKS) ? lock : folder.toRealPath();
        String owner = Files.getOwner(own, LinkOption.NOFOLLOW_LINKS).getName();
        if ("root".equals(System.getProperty("user.name")) && !owner.equals("root")) {
            throw new IOException(folder + " belongs to " + owner
                    + ", who could not read files of root; run the command as " + owner);
        }
    }

    private static void requireDataDirectory(Path folder) throws IOException {
        List<Path> entries;
        try {
            entries = Folders.list(folder);
        } catch (IOException e) {
            throw new IOException(NamedFiles.unreadable(folder, e), e);
        }
        if (Stream.of("config", "log", "log-synced").map(folder::resolve).noneMatch(entries::contains)) {
            throw new IOException(folder + " is no data directory of a node (expected its weir.node.data-dir)");
        }
    }

    /**
     * The default directory is named after the host, so a node starts empty when that name has changed. Call before it is created.
     *
     * @return a warning, if other directories beside it have data
     */
    static Optional<String> warnIfRenamed(Path folder) throws IOException {
        Path parent = folder.getParent();
        if (parent == null || Files.exists(folder) || !Files.isDirectory(parent)) {
            return Optional.empty();
        }
        List<String> others = Folders.list(parent).stream()
                .filter(other -> !other.endsWith("proxy") && Files.exists(other.resolve("log-synced")))
                .map(other -> other.getFileName().toString())
                .sorted()
                .toList();
        return others.stream()
                .findFirst()
                .map(other -> "it has started with the empty data directory " + folder + ", although " + parent
                        + " has the data of " + String.join(", ", others) + ". If the host name has changed, stop the"
                        + " node, and start it with --set weir.node.name=" + other);
    }

    /** Adds the directory to a failed start if its disk is full, because the system's error names no path. */
    static Optional<IOException> blameFullDisk(Path folder, long freeBytes, Exception failure) {
        return freeBytes < 1 << 20
                ? Optional.of(new IOException(
                        SETTING + "the disk of " + folder + " is full; free some space (" + failure.getMessage() + ")",
                        failure))
                : Optional.empty();
    }

    private static FileChannel prepare(Path folder, Path file) throws IOException {
        try {
            PrivateFiles.open(folder);
            for (String store : STORES) {
                PrivateFiles.open(folder.resolve(store));
            }
            OldStores.protect(folder);
            return FileChannel.open(
                    file, Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE), PrivateFiles.attributes(file));
        } catch (IOException e) {
            throw new IOException(SETTING + NamedFiles.unwritable(folder, e), e);
        }
    }

    private static boolean lock(FileChannel channel, Path file, Locking locking) {
        try {
            return locking.tryLock(channel) != null;
        } catch (OverlappingFileLockException byThisProcess) {
            return false;
        } catch (IOException e) {
            LOG.warn("{} cannot be locked ({}): make sure that no other node uses this folder", file, e.getMessage());
            return true;
        }
    }

    /** The pid in the file may be stale or belong to another machine or container. */
    private static String holder(Path file) throws IOException {
        String id = Files.readString(file).strip();
        boolean here = id.matches("\\d{1,18}")
                && Long.parseLong(id) != ProcessHandle.current().pid()
                && ProcessHandle.of(Long.parseLong(id)).isPresent();
        return here ? "process " + id : "another process, perhaps of another container or machine";
    }

    @Override
    public void close() throws IOException {
        lockFile.close();
    }
}
