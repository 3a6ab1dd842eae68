package io.weir.node.support;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owner-only files (0600, directories 0700) for password hashes, tokens and the like. On file systems without POSIX
 * permissions, the mount controls access.
 */
public final class PrivateFiles {
    private static final Logger LOG = LoggerFactory.getLogger(PrivateFiles.class);
    private static final Set<PosixFilePermission> OWNER = EnumSet.of(
            PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE, PosixFilePermission.OWNER_EXECUTE);

    private PrivateFiles() {}

    /** Creation attributes that make {@code file} private from the start. */
    public static FileAttribute<?>[] attributes(Path file) {
        return attributes(file, "rw-------");
    }

    /** Creation attributes for a private directory or executable. */
    public static FileAttribute<?>[] executable(Path file) {
        return attributes(file, "rwx------");
    }

    private static FileAttribute<?>[] attributes(Path file, String permissions) {
        return hasPermissions(file)
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }

    private static boolean hasPermissions(Path file) {
        return file.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /** Creates the directory, or recursively removes other users' permissions. Failures to change them are only logged. */
    public static void open(Path folder) throws IOException {
        Path parent = folder.toAbsolutePath().getParent();
        if (parent != null) {
            Files.createDirectories(parent);
        }
        if (Files.notExists(folder)) {
            Files.createDirectory(folder, executable(folder));
        } else if (hasPermissions(folder)) {
            restrict(folder.toRealPath());
        }
    }

    /** Creates the directory if it is missing, so that it survives a power failure. */
    public static void createFolder(Path folder) throws IOException {
        if (Files.notExists(folder)) {
            open(folder);
            syncFolderOf(folder);
        }
    }

    /** Writes the file atomically, through {@code NAME.new}. On return it survives a power failure. */
    public static void replace(Path file, ByteBuffer... content) throws IOException {
        replace(file, channel -> {
            for (ByteBuffer part : content) {
                write(channel, part);
            }
        });
    }

    /** Writes the content of a file. */
    public interface Content {
        void writeTo(FileChannel channel) throws IOException;
    }

    public static void write(FileChannel channel, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }

    /** The same for content that need not fit in memory. */
    public static void replace(Path file, Content content) throws IOException {
        Path fresh = file.resolveSibling(file.getFileName() + ".new");
        try {
            try (FileChannel channel = create(fresh)) {
                content.writeTo(channel);
                channel.force(true);
            }
            Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } finally {
            if (Files.isRegularFile(fresh)) {
                Files.delete(fresh);
            }
        }
        syncFolderOf(file);
    }

    /** Writes and syncs a file that the caller verifies and then renames. Creates its directory. */
    public static void copy(InputStream content, Path file) throws IOException {
        createFolder(Objects.requireNonNull(file.getParent()));
        try (FileChannel channel = create(file)) {
            content.transferTo(Channels.newOutputStream(channel));
            channel.force(true);
        }
    }

    private static FileChannel create(Path file) throws IOException {
        return FileChannel.open(
                file,
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING),
                attributes(file));
    }

    /** Makes the name of a new file survive a power failure. */
    public static void syncFolderOf(Path file) throws IOException {
        try (FileChannel folder =
                FileChannel.open(file.toAbsolutePath().resolveSibling("."), StandardOpenOption.READ)) {
            folder.force(true);
        }
    }

    private static void restrict(Path folder) throws IOException {
        Files.walkFileTree(folder, new SimpleFileVisitor<>() {
            private boolean complained;

            @Override
            public FileVisitResult preVisitDirectory(Path path, BasicFileAttributes attributes) {
                return visitFile(path, attributes);
            }

            @Override
            public FileVisitResult visitFile(Path path, BasicFileAttributes attributes) {
                if (!attributes.isSymbolicLink()) {
                    try {
                        Set<PosixFilePermission> there = Files.getPosixFilePermissions(path);
                        if (there.retainAll(OWNER)) {
                            Files.setPosixFilePermissions(path, there);
                        }
                    } catch (IOException | UnsupportedOperationException e) {
                        complain(path, e);
                    }
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path path, IOException failure) {
                complain(path, failure);
                return FileVisitResult.CONTINUE;
            }

            private void complain(Path path, Exception failure) {
                if (!complained) {
                    complained = true;
                    LOG.warn("Other users of this machine may be able to read {}: {}", path, failure.toString());
                }
            }
        });
    }
}
