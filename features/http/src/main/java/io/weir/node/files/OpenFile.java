package io.weir.node.files;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;

/**
 * One version of a file, open for one response. A file that is renamed or removed keeps its content, and one that grows
 * keeps its first bytes. One that is overwritten in place, as by {@code cp}, can no longer be read. Blocks; not
 * thread-safe.
 */
final class OpenFile implements Closeable {
    private static final int TAIL_BYTES = 1024;

    private final RootFolder.Entry file;
    private final SeekableByteChannel channel;
    private final long size;
    /** The last bytes of this version, which appending leaves as they are. */
    private final ByteBuffer tail;

    OpenFile(RootFolder folder, RootFolder.Entry file) throws IOException {
        this.file = file;
        channel = folder.open(file);
        try {
            size = channel.size();
            tail = readTail();
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    long size() {
        return size;
    }

    /** Up to {@code count} bytes; throws if they may belong to another version. */
    ByteBuffer read(long position, int count) throws IOException {
        ByteBuffer bytes = bytes(position, count);
        if (isOverwritten()) {
            throw new IOException(file.path() + " was overwritten while it was sent; replace files by renaming");
        }
        return bytes;
    }

    private ByteBuffer bytes(long position, int count) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(count);
        channel.position(position).read(bytes);
        return bytes.flip();
    }

    private ByteBuffer readTail() throws IOException {
        int count = (int) Math.min(size, TAIL_BYTES);
        return bytes(size - count, count);
    }

    /** Java has no attributes of an open file, so they come from its path while that still names it. */
    private boolean isOverwritten() throws IOException {
        BasicFileAttributes now;
        try {
            now = Files.readAttributes(file.path(), BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        } catch (FileSystemException removed) {
            return false;
        }
        BasicFileAttributes before = file.attributes();
        if (!Objects.equals(now.fileKey(), before.fileKey())
                || now.size() == before.size() && now.lastModifiedTime().equals(before.lastModifiedTime())) {
            return false;
        }
        return channel.size() <= before.size() || !readTail().equals(tail);
    }

    boolean isOpen() {
        return channel.isOpen();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
