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

/** {@code log/entries} and {@code log/tables} in a data directory. */
public final class FileDisk implements LogDisk {
    private final Path file;
    private final TableFiles tables;

    /** For a log whose tables do not change. */
    public FileDisk(Path dataDir) {
        this(dataDir, Integer.MAX_VALUE);
    }

    /** @param memoryBytes see {@link TableDisk#memoryBytes} */
    public FileDisk(Path dataDir, int memoryBytes) {
        file = dataDir.resolve("log").resolve("entries");
        tables = new TableFiles(file.resolveSibling("tables"), memoryBytes);
    }

    /** Whether this node has been admitted to a log. */
    public boolean exists() {
        return Files.exists(file);
    }

    /** For a node that is no core node any more. */
    public void delete() throws IOException {
        Files.deleteIfExists(file);
        tables.deleteAll();
    }

    @Override
    public TableFiles tables() {
        return tables;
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
        PrivateFiles.createFolder(Objects.requireNonNull(file.getParent()));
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
