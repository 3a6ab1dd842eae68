package io.weir.node.files;

import io.weir.node.files.decide.FilePaths;
import io.weir.node.state.UnservedFiles;
import io.weir.protocol.http.value.PercentEncoding;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds and opens files below a folder, and none that is outside of it or private. Blocks. */
final class RootFolder {
    private static final Set<OpenOption> READ = Set.of(StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);

    private final Path root;
    private final String uri;
    private final UnservedFiles unserved;

    /** @param path without links */
    record Entry(Path path, BasicFileAttributes attributes) {
        long modifiedMillis() {
            return attributes.lastModifiedTime().toMillis();
        }

        /** Equal for the same content. A program can restore the time of modification, but not that of the last change. */
        String version() throws IOException {
            Object changed = path.getFileSystem().supportedFileAttributeViews().contains("unix")
                    ? Files.getAttribute(path, "unix:ctime", LinkOption.NOFOLLOW_LINKS)
                    : "";
            return path.toUri() + " " + attributes.fileKey() + " " + attributes.lastModifiedTime() + " "
                    + attributes.size() + " " + changed;
        }
    }

    /** Resolves links now: a deployment may point the root to another folder at any time. */
    RootFolder(Path configured, UnservedFiles unserved) throws IOException {
        this.unserved = unserved;
        root = configured.toRealPath();
        uri = root.toUri().toString().replaceFirst("/$", "");
    }

    /** A file or folder; null if there is none that may be served. */
    @Nullable
    Entry find(List<String> segments) throws IOException {
        // From a URI, the name's bytes are UTF-8 whatever the locale of the process.
        StringBuilder named = new StringBuilder(uri);
        segments.forEach(name -> named.append('/').append(PercentEncoding.encode(name, PercentEncoding.UNRESERVED)));
        try {
            Path requested = segments.isEmpty() ? root : Path.of(URI.create(named.toString()));
            Path path = requested.toRealPath();
            return isInside(path) && !unserved.contains(requested, path)
                    ? new Entry(path, Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS))
                    : null;
        } catch (AccessDeniedException e) {
            throw e;
        } catch (FileSystemException missing) {
            return null; // also a name that is too long, a file in place of a folder, and a loop of links
        }
    }

    /** As {@link #find}, for regular files: reading a pipe or a device could block for ever. */
    @Nullable
    Entry file(List<String> segments) throws IOException {
        Entry entry = find(segments);
        return entry != null && entry.attributes.isRegularFile() ? entry : null;
    }

    private boolean isInside(Path path) {
        for (int i = root.getNameCount(); i < path.getNameCount(); i++) {
            if (!FilePaths.isLinkTarget(path.getName(i).toString())) {
                return false;
            }
        }
        return path.startsWith(root);
    }

    /** Another file has taken the place of the one that was found, so its attributes and digest do not apply. */
    static final class ReplacedException extends IOException {
        private static final long serialVersionUID = 1L;

        ReplacedException(Path path) {
            super(path + " was replaced while it was opened");
        }
    }

    /** Opens exactly the file that was found, or throws. */
    SeekableByteChannel open(Entry file) throws IOException {
        SeekableByteChannel channel = openPath(file);
        try {
            BasicFileAttributes now =
                    Files.readAttributes(file.path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            if (!Objects.equals(now.fileKey(), file.attributes.fileKey())) {
                throw new ReplacedException(file.path);
            }
        } catch (IOException e) {
            channel.close();
            throw e;
        }
        return channel;
    }

    /** Follows no link, so that one which has replaced a folder since {@link #find} cannot lead out of the root. */
    private SeekableByteChannel openPath(Entry file) throws IOException {
        try (DirectoryStream<Path> folder = Files.newDirectoryStream(root)) {
            return folder instanceof SecureDirectoryStream<Path> secure
                    ? open(secure, file.path, root.getNameCount())
                    : Files.newByteChannel(file.path, READ);
        }
    }

    private static SeekableByteChannel open(SecureDirectoryStream<Path> folder, Path file, int name)
            throws IOException {
        if (name == file.getNameCount() - 1) {
            return folder.newByteChannel(file.getName(name), READ);
        }
        try (SecureDirectoryStream<Path> inner =
                folder.newDirectoryStream(file.getName(name), LinkOption.NOFOLLOW_LINKS)) {
            return open(inner, file, name + 1);
        }
    }
}
