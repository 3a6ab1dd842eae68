package io.weir.node.log;

import io.weir.node.support.PrivateFiles;
import io.weir.node.support.Quarantine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * {@code log/entries}, {@code log/tables} and {@code log-synced} in a data directory. The last lies outside the folder, so that the loss of
 * the folder shows.
 */
public final class FileDisk implements LogDisk {
    private static final int SECTOR_BYTES = 512;

    private final Path dataDir;
    private final Path file;
    private final Path mark;
    private final TableFiles tables;

    /** For a log whose tables do not change. */
    public FileDisk(Path dataDir) {
        this(dataDir, Integer.MAX_VALUE);
    }

    /** @param memoryBytes see {@link TableDisk#memoryBytes} */
    public FileDisk(Path dataDir, int memoryBytes) {
        this.dataDir = dataDir;
        file = dataDir.resolve("log").resolve("entries");
        mark = dataDir.resolve("log-synced");
        tables = new TableFiles(file.resolveSibling("tables"), memoryBytes, new Quarantine(dataDir));
    }

    /** Whether this node has been admitted to a log. */
    @Override
    public boolean exists() {
        try {
            return Files.exists(file) || Files.exists(mark) || !tables.files().isEmpty();
        } catch (IOException _) {
            return true; // opening it reports the failure
        }
    }

    /** For a node that is no core node any more. */
    public void delete() throws IOException {
        tables.deleteAll();
        Files.deleteIfExists(mark);
        Files.deleteIfExists(file);
    }

    /** The file, its mark and the folder of the tables. */
    List<Path> paths() {
        return List.of(file.resolveSibling("tables"), file, mark);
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
    public Optional<byte[]> readMark() throws IOException {
        try (InputStream in = Files.newInputStream(mark)) {
            return Optional.of(in.readNBytes(SECTOR_BYTES));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }

    @Override
    public void writeMark(byte[] bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(mark, StandardOpenOption.WRITE)) {
            PrivateFiles.write(channel, ByteBuffer.wrap(bytes));
            channel.force(false);
        } catch (NoSuchFileException _) {
            PrivateFiles.replace(mark, ByteBuffer.wrap(bytes));
        }
    }

    @Override
    public String markName() {
        return mark.toString();
    }

    @Override
    public String keepEnd(long offset) throws IOException {
        Path end = file.resolveSibling("entries.cut");
        try (FileChannel from = FileChannel.open(file)) {
            PrivateFiles.replace(end, to -> to.transferFrom(from.position(offset), 0, from.size() - offset));
        }
        return end.toString();
    }

    @Override
    public void setAside(String reason, boolean withTables) throws IOException {
        tables.setAside(reason, withTables ? tables.files() : List.of(), List.of(file, mark));
    }

    @Override
    public String remedy() {
        return "No other node has this data. `weir recover " + dataDir
                + "` keeps what can still be read. Restoring a backup instead loses the configuration, consumers, revocations and"
                + " counts that came after it, so move the data directory aside first, and keep it";
    }

    @Override
    public String toString() {
        return file.toString();
    }
}
