package io.weir.node.log;

import io.weir.node.support.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Iterator;
import java.util.Objects;

/** {@code log/entries} in a data directory. */
public final class FileDisk implements LogDisk {
    private final Path file;

    public FileDisk(Path dataDir) {
        file = dataDir.resolve("log").resolve("entries");
    }

    /** Whether this node has been admitted to a log. */
    public boolean exists() {
        return Files.exists(file);
    }

    /** For a node that is no core node any more. */
    public void delete() throws IOException {
        Files.deleteIfExists(file);
    }

    @Override
    public long size() throws IOException {
        return Files.exists(file) ? Files.size(file) : 0;
    }

    @Override
    public byte[] read(long offset, int length) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(offset);
            return in.readNBytes(length);
        }
    }

    @Override
    public void append(byte[] bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.APPEND)) {
            PrivateFiles.write(channel, ByteBuffer.wrap(bytes));
            channel.force(false);
        }
    }

    @Override
    public void truncate(long size) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(size);
            channel.force(false);
        }
    }

    @Override
    public void replace(Iterator<byte[]> content) throws IOException {
        Path folder = Objects.requireNonNull(file.getParent());
        if (Files.notExists(folder)) {
            PrivateFiles.open(folder);
            PrivateFiles.syncFolderOf(folder);
        }
        PrivateFiles.replace(file, channel -> {
            while (content.hasNext()) {
                PrivateFiles.write(channel, ByteBuffer.wrap(content.next()));
            }
        });
    }

    @Override
    public void keepCopy() throws IOException {
        Files.copy(
                file,
                file.resolveSibling("entries.replaced"),
                StandardCopyOption.REPLACE_EXISTING,
                StandardCopyOption.COPY_ATTRIBUTES);
    }

    @Override
    public String toString() {
        return file.toString();
    }
}
