package io.weir.node.support;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32;

/**
 * The state of a file with a checksum of its last bytes. It tells an addition at the end, which takes nothing away, from a file that is
 * written anew and may be unfinished.
 */
record FileEnd(FileStamp stamp, long checksum) {
    private static final int BYTES = 4096;
    private static final long UNREADABLE = -1;

    static FileEnd of(Path file, FileStamp stamp) {
        return new FileEnd(stamp, checksum(file, stamp.bytes()));
    }

    /** For a file that may be unfinished already: whatever it has later counts as written anew. */
    static FileEnd unfinished(FileStamp stamp) {
        return new FileEnd(
                new FileStamp(stamp.identity(), Long.MAX_VALUE, stamp.modified(), stamp.statusChanged()), UNREADABLE);
    }

    /** Whether the file has been changed in place, and not only by additions. Blocks. */
    boolean isRewritten(Path file, FileStamp now) {
        return now.isSameFile(stamp)
                && !now.equals(stamp)
                && (now.bytes() < stamp.bytes() || checksum != UNREADABLE && checksum != checksum(file, stamp.bytes()));
    }

    private static long checksum(Path file, long end) {
        if (!Files.isRegularFile(file)) { // to read a pipe would take its bytes
            return UNREADABLE;
        }
        byte[] last = new byte[(int) Math.min(end, BYTES)];
        try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
            in.seek(end - last.length);
            in.readFully(last);
        } catch (IOException _) {
            return UNREADABLE;
        }
        CRC32 checksum = new CRC32();
        checksum.update(last);
        return checksum.getValue();
    }
}
