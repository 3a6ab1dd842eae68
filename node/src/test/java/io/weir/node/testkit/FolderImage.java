package io.weir.node.testkit;

import io.weir.node.support.Folders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The files of a folder at one moment, although somebody may be writing them. */
public final class FolderImage {
    private final Path folder;
    private final SortedMap<Path, Entry> entries;

    /** @param content empty for a folder */
    private record Entry(Optional<ByteBuffer> content, Set<PosixFilePermission> permissions, FileTime modified) {}

    private FolderImage(Path folder, SortedMap<Path, Entry> entries) {
        this.folder = folder;
        this.entries = entries;
    }

    /** If two readings in a row are equal, the folder was like that between them. */
    public static FolderImage of(Path folder) {
        Optional<SortedMap<Path, Entry>> before = Optional.empty();
        while (true) {
            Optional<SortedMap<Path, Entry>> now = read(folder);
            if (now.isPresent() && now.equals(before)) {
                return new FolderImage(folder, now.get());
            }
            before = now;
        }
    }

    /** Empty if a file has disappeared meanwhile. */
    private static Optional<SortedMap<Path, Entry>> read(Path folder) {
        SortedMap<Path, Entry> entries = new TreeMap<>();
        try (Stream<Path> files = Files.exists(folder) ? Files.walk(folder) : Stream.empty()) {
            for (Path file : files.toList()) {
                PosixFileAttributes facts = Files.readAttributes(file, PosixFileAttributes.class);
                Optional<ByteBuffer> content =
                        facts.isDirectory() ? Optional.empty() : Optional.of(ByteBuffer.wrap(Files.readAllBytes(file)));
                entries.put(file, new Entry(content, facts.permissions(), facts.lastModifiedTime()));
            }
            return Optional.of(entries);
        } catch (NoSuchFileException | UncheckedIOException _) {
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Replaces all that is in the folder now. */
    public void restore() {
        try {
            if (!entries.isEmpty()) {
                // The folder itself may be the mount point of a disk.
                for (Path child : Folders.list(folder)) {
                    Folders.delete(child);
                }
            }
            for (Map.Entry<Path, Entry> file : entries.entrySet()) {
                Entry entry = file.getValue();
                if (entry.content().isPresent()) {
                    Files.write(file.getKey(), entry.content().get().array());
                } else {
                    Files.createDirectories(file.getKey());
                }
                Files.setPosixFilePermissions(file.getKey(), entry.permissions());
                Files.setLastModifiedTime(file.getKey(), entry.modified());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
