package io.weir.node.log;

import io.weir.node.support.DamagedException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * How much of the {@link LogFile} was on disk before anything was acknowledged. It is written after each sync, in a file of its own. So
 * what is unreadable beyond it is a write that was cut short, and what is unreadable before it has been lost.
 *
 * @param generation counts how often the file has been replaced
 * @param alone this node is the only voter, so no other has all entries
 */
record SyncMark(long generation, long length, boolean alone) {
    private static final byte FORMAT = 1;
    private static final int BYTES = 2 * Long.BYTES + 2;

    /** Empty if there is none. */
    static Optional<SyncMark> read(LogDisk disk) throws IOException {
        Optional<byte[]> stored = disk.readMark();
        if (stored.isEmpty()) {
            return Optional.empty();
        }
        byte[] content = Records.read(new ByteArrayInputStream(stored.get()));
        if (content == null || content.length != BYTES || content[0] != FORMAT) {
            throw new DamagedException(disk.markName() + " is damaged");
        }
        ByteBuffer in = ByteBuffer.wrap(content, 1, BYTES - 1);
        return Optional.of(new SyncMark(in.getLong(), in.getLong(), in.get() != 0));
    }

    /** Empty also if it is damaged. */
    static Optional<SyncMark> ifIntact(LogDisk disk) throws IOException {
        try {
            return read(disk);
        } catch (DamagedException _) {
            return Optional.empty();
        }
    }

    void write(LogDisk disk) throws IOException {
        disk.writeMark(Records.frame(ByteBuffer.allocate(BYTES)
                .put(FORMAT)
                .putLong(generation)
                .putLong(length)
                .put((byte) (alone ? 1 : 0))
                .array()));
    }
}
