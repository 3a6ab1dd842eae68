package io.weir.node.log;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** A disk that can be full, and can lose its power in the middle of a write. */
final class MemoryDisk implements LogDisk {
    private final Random random;
    final MemoryTables tables = new MemoryTables(this);

    /** Those of an edge node. */
    final MemoryTables clientTables = new MemoryTables(this);

    byte[] bytes = {};
    int copies;
    boolean full;
    boolean powered = true;
    /** Runs when the next write is partly done. */
    @Nullable
    Runnable powerFailure;

    MemoryDisk(Random random) {
        this.random = random;
    }

    @Override
    public TableDisk tables() {
        return tables;
    }

    /** What puts this disk back as it is now. */
    Runnable copy() {
        byte[] saved = bytes;
        Runnable savedTables = tables.copy();
        return () -> {
            bytes = saved;
            savedTables.run();
        };
    }

    void erase() {
        bytes = new byte[0];
        tables.retain(List.of());
    }

    @Override
    public long size() {
        return bytes.length;
    }

    @Override
    public byte[] read(long offset, int length) {
        return Arrays.copyOfRange(bytes, (int) offset, (int) Math.min(bytes.length, offset + length));
    }

    @Override
    public void append(byte[] added) throws IOException {
        requirePower();
        int start = bytes.length;
        boolean torn = full || powerFailure != null;
        int length = torn ? random.nextInt(added.length + 1) : added.length;
        bytes = Arrays.copyOf(bytes, start + length);
        // The file may have its new size without its first block.
        int hole = torn && random.nextBoolean() ? length / 2 : 0;
        System.arraycopy(added, hole, bytes, start + hole, length - hole);
        finishWrite();
    }

    @Override
    public void truncate(long size) throws IOException {
        requirePower();
        bytes = Arrays.copyOf(bytes, (int) size);
    }

    @Override
    public void replace(Iterator<byte[]> content) throws IOException {
        writeAtomically(() -> {
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            content.forEachRemaining(all::writeBytes);
            bytes = all.toByteArray();
        });
    }

    void writeAtomically(Runnable write) throws IOException {
        requirePower();
        if (!full && (powerFailure == null || random.nextBoolean())) {
            write.run();
        }
        finishWrite();
    }

    @Override
    public void keepCopy() {
        copies++;
    }

    private void finishWrite() throws IOException {
        if (powerFailure != null) {
            powerFailure.run();
        }
        requirePower();
        if (full) {
            throw new IOException("No space left on device");
        }
    }

    private void requirePower() throws IOException {
        if (!powered) {
            throw new IOException("no power");
        }
    }
}
