package io.weir.node.log;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A table as layers of changes in the heap, over a base. Writing each change to a file would cost a page for each row. One thread
 * changes it; any may read it.
 */
final class LayeredTable implements Table {
    private static final int MAX_PAGE_ROWS = 2_000;

    final TableDisk.Base base;
    private final Table below;
    private long writes;

    /** The newest first. Only that one changes. */
    private volatile List<Layer> layers = List.of(new Layer());

    /** @param below the base, or a table of another owner that stands in for it */
    LayeredTable(TableDisk.Base base, Table below) {
        this.base = base;
        this.below = below;
    }

    @Override
    public byte[] get(byte[] key) {

        List<Layer> all = layers;
        for (int i = 0; i < all.size(); i++) {
            byte[] value = all.get(i).get(key);
            if (value != null) {
                return value;
            }
        }
        return below.get(key);
    }

    @Override
    public List<Row> scan(byte[] from, int limit) {
        List<Layer> all = layers; // before the base, which may take over a layer meanwhile
        NavigableMap<byte[], byte[]> page = new TreeMap<>(Arrays::compareUnsigned);
        scanBase(all, from, limit, page);
        for (int i = 0; i < all.size(); i++) {
            List<Layer> newer = all.subList(0, i);
            all.get(i).forEachPresent(from, () -> page.size() < limit ? null : page.lastKey(), row -> {
                if (isCurrent(newer, row)) {
                    page.put(row.key(), row.value());
                }
                if (page.size() > limit) {
                    page.pollLastEntry();
                }
            });
        }
        return page.entrySet().stream()
                .map(row -> new Row(row.getKey(), row.getValue()))
                .toList();
    }

    /** Each layer is read once, however many rows were removed: in a queue, that may be nearly all. */
    private void scanBase(List<Layer> all, byte[] from, int limit, Map<byte[], byte[]> page) {
        byte[] next = from;
        for (int size = limit; page.size() < limit; size = Math.max(limit, Math.min(2 * size, MAX_PAGE_ROWS))) {
            List<Row> rows = below.scan(next, size);
            for (int i = 0; i < rows.size() && page.size() < limit; i++) {
                Row row = rows.get(i);
                byte[] value = changed(all, row.key(), row.value());
                if (value.length > 0) {
                    page.put(row.key(), value);
                }
            }
            if (rows.size() < size) {
                return;
            }
            next = rows.get(size - 1).nextKey();
        }
    }

    private static boolean isCurrent(List<Layer> newer, Row row) {
        return newer.stream().allMatch(layer -> layer.get(row.key()) == null);
    }

    private static byte[] changed(List<Layer> all, byte[] key, byte[] unchanged) {
        for (int i = 0; i < all.size(); i++) {
            byte[] value = all.get(i).get(key);
            if (value != null) {
                return value;
            }
        }
        return unchanged;
    }

    /** Its present rows over those of a fixed base, for other threads. */
    LayeredTable over(Table fixedBase) {
        return over(fixedLayers(), fixedBase);
    }

    private LayeredTable over(List<Layer> fixedLayers, Table fixedBase) {
        LayeredTable fixed = new LayeredTable(base, fixedBase);
        fixed.layers = fixedLayers;
        return fixed;
    }

    private List<Layer> fixedLayers() {
        List<Layer> all = layers;
        return Stream.concat(Stream.of(all.getFirst().fixed()), all.stream().skip(1))
                .toList();
    }

    /**
     * Any thread. Its present rows. No row is copied.
     *
     * @param fixBelow fixes the base, or the table that stands in for it
     */
    TableDisk.Fixed fix(Supplier<TableDisk.Fixed> fixBelow) {
        List<Layer> fixedLayers = fixedLayers(); // before the base, which may take over a layer meanwhile
        TableDisk.Fixed fixedBase = fixBelow.get();
        Table rows = over(fixedLayers, fixedBase);
        return new TableDisk.Fixed() {
            @Override
            public byte[] get(byte[] key) {
                return rows.get(key);
            }

            @Override
            public List<Row> scan(byte[] from, int limit) {
                return rows.scan(from, limit);
            }

            @Override
            public void close() {
                fixedBase.close();
            }
        };
    }

    /** All rows, in no order. Much faster than scans. */
    void forEach(Consumer<Row> to) {
        List<Layer> all = layers;
        for (List<Row> rows = below.scan(Row.NONE, MAX_PAGE_ROWS);
                !rows.isEmpty();
                rows = below.scan(rows.getLast().nextKey(), MAX_PAGE_ROWS)) {
            rows.stream().filter(row -> isCurrent(all, row)).forEach(to);
        }
        for (int i = 0; i < all.size(); i++) {
            List<Layer> newer = all.subList(0, i);
            all.get(i).forEachPresent(Row.NONE, () -> null, row -> {
                if (isCurrent(newer, row)) {
                    to.accept(row);
                }
            });
        }
    }

    /** Rises with each change. */
    long writes() {
        return writes;
    }

    void put(byte[] key, byte[] value) {
        writes++;
        open().put(key, value);
    }

    boolean isArchive() {
        return Table.isArchive(base.table());
    }

    Layer open() {
        return layers.getFirst();
    }

    /** Later changes go to a new layer. */
    void close(long index) {
        open().close(index);
        layers = Stream.concat(Stream.of(new Layer()), layers.stream()).toList();
    }

    /** The oldest first. */
    List<Layer> layers() {
        List<Layer> all = new ArrayList<>(layers);
        Collections.reverse(all);
        return all;
    }

    /** Forgets the closed layers up to that position, which the base has reached. */
    void dropUntil(Position merged, History history) {
        if (merged.history().equals(history)) {
            layers = layers.stream()
                    .filter(layer -> layer.end() == 0 || layer.end() > merged.index())
                    .toList();
        }
    }

    /** Any thread; blocks. */
    void merge(Layer closed, History history) throws IOException {
        base.merge(closed.sorted(), new Position(history, closed.end()));
    }
}
