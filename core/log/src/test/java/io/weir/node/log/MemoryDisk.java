package io.weir.node.log;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** A disk that can be full, and can lose its power in the middle of a write. */
final class MemoryDisk implements LogDisk {
    private final Random random;
    final MemoryTables tables = new MemoryTables(this);

    /** Those of an edge node. */
    final MemoryTables clientTables = new MemoryTables(this);

    byte[] bytes = {};
    Optional<byte[]> mark = Optional.empty();
    byte[] cut = {};
    final List<String> setAside = new ArrayList<>();
    int copies;
    boolean full;

    /** There is room for entries and merges, but not for a second file of the log. */
    boolean nearlyFull;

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
        Optional<byte[]> savedMark = mark;
        Runnable savedTables = tables.copy();
        return () -> {
            bytes = saved;
            mark = savedMark;
            savedTables.run();
        };
    }

    void erase() {
        bytes = new byte[0];
        mark = Optional.empty();
        tables.retain(List.of());
    }

    @Override
    public boolean exists() {
        return bytes.length > 0 || mark.isPresent() || !tables.bases().isEmpty();
    }

    @Override
    public Optional<byte[]> readMark() {
        return mark;
    }

    /** Like {@link FileDisk}, it overwrites an existing mark in place, which needs no room. */
    @Override
    public void writeMark(byte[] next) throws IOException {
        writeAtomically(() -> mark = Optional.of(next), full && mark.isEmpty());
    }

    @Override
    public String markName() {
        return "the mark";
    }

    @Override
    public String keepEnd(long offset) {
        cut = read(offset, bytes.length);
        return "memory";
    }

    @Override
    public void setAside(String reason, boolean withTables) throws IOException {
        writeAtomically(() -> {
            setAside.add(reason);
            if (withTables) {
                tables.retain(List.of());
            }
        });
    }

    @Override
    public String remedy() {
        return "Recover it";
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
        if (powerFailure != null && !full && random.nextInt(3) == 0) {
            // It fails while the mark is written.
            bytes = ByteBuffer.allocate(bytes.length + added.length)
                    .put(bytes)
                    .put(added)
                    .array();
            return;
        }
        int start = bytes.length;
        boolean torn = full || powerFailure != null;
        int length = torn ? random.nextInt(added.length + 1) : added.length;
        bytes = Arrays.copyOf(bytes, start + length);
        // The file may have its new size without its first block.
        int hole = torn && random.nextBoolean() ? length / 2 : 0;
        System.arraycopy(added, hole, bytes, start + hole, length - hole);
        finishWrite(full);
    }

    @Override
    public void truncate(long size) throws IOException {
        requirePower();
        bytes = Arrays.copyOf(bytes, (int) size);
    }

    @Override
    public void replace(Iterator<byte[]> content) throws IOException {
        if (nearlyFull) {
            throw new IOException("No space left on device");
        }
        writeAtomically(() -> {
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            content.forEachRemaining(all::writeBytes);
            bytes = all.toByteArray();
        });
    }

    void writeAtomically(Runnable write) throws IOException {
        writeAtomically(write, full);
    }

    private void writeAtomically(Runnable write, boolean lacksRoom) throws IOException {
        requirePower();
        if (!lacksRoom && (powerFailure == null || random.nextBoolean())) {
            write.run();
        }
        finishWrite(lacksRoom);
    }

    @Override
    public void keepCopy() {
        copies++;
    }

    private void finishWrite(boolean lacksRoom) throws IOException {
        if (powerFailure != null) {
            powerFailure.run();
        }
        requirePower();
        if (lacksRoom) {
            throw new IOException("No space left on device");
        }
    }

    private void requirePower() throws IOException {
        if (!powered) {
            throw new IOException("no power");
        }
    }
}
