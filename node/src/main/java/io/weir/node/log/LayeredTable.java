package io.weir.node.log;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A table as layers of changes in the heap, over a base. Writing each change to a file would cost a page for each row. One thread
 * changes it; any may read it.
 */
final class LayeredTable implements Table {
    final TableDisk.Base base;
    private final Table below;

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
        List<Row> found = new ArrayList<>();
        for (byte[] next = from; found.size() < limit; ) {
            List<Row> page = withRemoved(next, limit);
            page.stream()
                    .filter(row -> row.value().length > 0)
                    .limit(limit - found.size())
                    .forEach(found::add);
            if (page.size() < limit) {
                break;
            }
            next = page.get(limit - 1).nextKey();
        }
        return found;
    }

    private List<Row> withRemoved(byte[] from, int limit) {
        List<Layer> all = layers; // before the base, which may take over a layer meanwhile
        NavigableMap<byte[], byte[]> page = new TreeMap<>(Arrays::compareUnsigned);
        below.scan(from, limit).forEach(row -> page.put(row.key(), row.value()));
        for (int i = all.size() - 1; i >= 0; i--) {
            all.get(i).forEach(from, () -> page.size() < limit ? null : page.lastKey(), row -> {
                page.put(row.key(), row.value());
                if (page.size() > limit) {
                    page.pollLastEntry();
                }
            });
        }
        return page.entrySet().stream()
                .map(row -> new Row(row.getKey(), row.getValue()))
                .toList();
    }

    void put(byte[] key, byte[] value) {
        open().put(key, value);
    }

    Layer open() {
        return layers.get(0);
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
