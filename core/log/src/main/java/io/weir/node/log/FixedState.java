package io.weir.node.log;

import io.weir.node.support.BackgroundPace;
import io.weir.protocol.hash.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * All entries and tables at one index of the log, whatever changes afterwards. It keeps files and up to some ten megabytes of heap, so close
 * it soon. One thread at a time; reads block, and throw an {@link java.io.UncheckedIOException} if they meet damage.
 */
public final class FixedState implements AutoCloseable {
    private final long index;
    private final List<Change> entries;
    private final Map<String, Part> tables = new TreeMap<>();
    private final AtomicBoolean closed = new AtomicBoolean();

    /** @param live with {@code writes}, it identifies these rows within a process */
    private record Part(LayeredTable live, long writes, TableDisk.Fixed base, LayeredTable rows) {}

    /** The digest that a table had after so many writes. */
    record Known(long writes, long digest) {}

    /** Call on the thread that changes the tables. */
    FixedState(List<Change> entries, Tables all) {
        this.entries = entries;
        index = all.index();
        try {
            for (LayeredTable table : all.all()) {
                TableDisk.Fixed base = table.base.fix();
                tables.put(table.base.table(), new Part(table, table.writes(), base, table.over(base)));
            }
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Of the last entry of the log that it has. */
    public long index() {
        return index;
    }

    /** Of all sets, followed or not. */
    public List<Change> entries() {
        return entries;
    }

    public SortedSet<String> tableNames() {
        return new TreeSet<>(tables.keySet());
    }

    public Table table(String name) {
        Part part = tables.get(name);
        return part == null ? Table.EMPTY : part.rows;
    }

    /**
     * The sum of a hash of each entry and row, so neither their order nor their division into layers matters. Part of the protocol.
     *
     * @param known spares it the tables that have not changed; it is updated
     */
    long digest(Map<LayeredTable, Known> known) {
        MessageDigest sha256 = Sha256.digest();
        BackgroundPace pace = new BackgroundPace();
        long sum = 0;
        for (Change entry : entries) {
            sum += hash(sha256, bytes(entry.set()), bytes(entry.id()), bytes(entry.text()));
        }
        known.keySet().retainAll(tables.values().stream().map(Part::live).toList());
        for (Part part : tables.values()) {
            Known last = known.get(part.live);
            if (last == null || last.writes != part.writes) {
                byte[] name = bytes(part.live.base.table());
                long[] own = {0};
                part.rows.forEach(row -> {
                    own[0] += hash(sha256, name, row.key(), row.value());
                    pace.step();
                });
                last = new Known(part.writes, own[0]);
                known.put(part.live, last);
            }
            sum += last.digest;
        }
        return sum;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static long hash(MessageDigest sha256, byte[] name, byte[] key, byte[] value) {
        sha256.update(ByteBuffer.allocate(2 * Integer.BYTES)
                .putInt(name.length)
                .putInt(key.length)
                .flip());
        sha256.update(name);
        sha256.update(key);
        return ByteBuffer.wrap(sha256.digest(value)).getLong();
    }

    @Override
    public void close() {
        if (!closed.getAndSet(true)) {
            tables.values().forEach(part -> part.base.close());
        }
    }
}
