package io.weir.node.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * File metadata that reveals changes without reading the file. Symlinks are followed, to detect swapped links (as in
 * Kubernetes volumes) as well as files replaced by an editor.
 *
 * @param identity the inode; empty if the file does not exist
 * @param statusChanged no program can set it. So it also shows {@code chown}, {@code chmod}, and a copy that keeps size and time
 */
public record FileStamp(String identity, long bytes, FileTime modified, FileTime statusChanged) {
    public static final FileStamp MISSING = new FileStamp("", 0, FileTime.fromMillis(0), FileTime.fromMillis(0));
    private static final int MAX_LINKS = 8;
    private static final String ATTRIBUTES = "fileKey,size,lastModifiedTime";

    public static FileStamp of(Path path) {
        boolean isUnix = path.getFileSystem().supportedFileAttributeViews().contains("unix");
        try {
            Map<String, Object> found = Files.readAttributes(path, isUnix ? "unix:ctime," + ATTRIBUTES : ATTRIBUTES);
            FileTime modified = (FileTime) Objects.requireNonNull(found.get("lastModifiedTime"));
            return new FileStamp(
                    String.valueOf(found.get("fileKey")),
                    (Long) Objects.requireNonNull(found.get("size")),
                    modified,
                    (FileTime) found.getOrDefault("ctime", modified));
        } catch (IOException _) {
            return MISSING;
        }
    }

    public static Map<Path, FileStamp> of(Collection<Path> files) {
        return files.stream().collect(Collectors.toMap(file -> file, FileStamp::of));
    }

    /** When the path has last got other contents: by a change of its file, or of a link or the name of a folder on the way to it. */
    public static Instant lastChange(Path path) {
        return Collections.max(
                List.of(of(path).statusChanged.toInstant(), lastChangeOnTheWay(path.toAbsolutePath(), MAX_LINKS)));
    }

    private static Instant lastChangeOnTheWay(Path path, int links) {
        List<Instant> times = new ArrayList<>(List.of(Instant.EPOCH));
        for (Path step = path; step != null && links > 0; step = step.getParent()) {
            try {
                if (Files.isSymbolicLink(step)) {
                    times.add(
                            ((FileTime) Files.getAttribute(step, "unix:ctime", LinkOption.NOFOLLOW_LINKS)).toInstant());
                    times.add(lastChangeOnTheWay(step.resolveSibling(Files.readSymbolicLink(step)), links - 1));
                } else if (Files.isDirectory(step)) {
                    FileStamp folder = of(step);
                    // A new entry sets both times, and a rename only this one.
                    if (folder.statusChanged.compareTo(folder.modified) > 0) {
                        times.add(folder.statusChanged.toInstant());
                    }
                }
            } catch (IOException | UnsupportedOperationException _) {
                return Instant.MAX; // it may be changing right now
            }
        }
        return Collections.max(times);
    }

    /** Whether both are of one file, so that any difference was made in place. */
    public boolean isSameFile(FileStamp other) {
        return !identity.isEmpty() && identity.equals(other.identity);
    }

    /** How many intervals ago the file was written. Empty if that was longer ago than {@link FilePoller#QUIET_POLLS}, or seems to lie in the future. */
    public OptionalLong recentWriteInPolls(Instant now) {
        long polls = Duration.between(modified.toInstant(), now).dividedBy(FilePoller.INTERVAL);
        return polls >= 0 && polls < FilePoller.QUIET_POLLS ? OptionalLong.of(polls) : OptionalLong.empty();
    }
}
