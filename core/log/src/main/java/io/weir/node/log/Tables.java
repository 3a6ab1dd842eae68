package io.weir.node.log;

import io.weir.node.support.UnreadableTableException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The tables of one history at one index. When the changed rows exceed {@link TableDisk#memoryBytes}, the largest layer is closed, and
 * {@link TableMerger} moves it into the table's base. A snapshot has the layers, and names the position of each base. Layers hold whole
 * values, so any base between that position and the snapshot gives the same rows. One thread changes it; any may read it.
 */
public final class Tables {
    /** The layer of an {@link Table#ARCHIVE} is closed at this fraction of {@link TableDisk#memoryBytes}. */
    private static final int ARCHIVE_DIVISOR = 32;

    final CountFeeds feeds = new CountFeeds();

    private final History history;
    private final TableDisk disk;
    private final @Nullable Tables below;
    private final Map<String, LayeredTable> tables = new ConcurrentHashMap<>();
    private volatile long index;
    private Table missing = Table.EMPTY;

    /** @param bases of all tables; {@link Position#NONE} for one that has only layers */
    record Saved(Map<String, Position> bases, List<Slice> slices) {
        static final Saved NONE = new Saved(Map.of(), List.of());
    }

    /** Rows of the layer that has this {@link Layer#end}. The oldest layer comes first. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Slice(String table, long end, byte[] packed) {}

    /** @param below has the rows that this one has not changed; null if the disk has them */
    Tables(History history, TableDisk disk, @Nullable Tables below) {
        this.history = history;
        this.disk = disk;
        this.below = below;
    }

    /** Tables whose reads fail. */
    static Tables unavailable(TableDisk disk) {
        Tables none = new Tables(History.NONE, disk, null);
        none.missing = new Table() {
            @Override
            public byte[] get(byte[] key) {
                throw beingFetched();
            }

            @Override
            public List<Row> scan(byte[] from, int limit) {
                return List.of(new Row(from, get(from)));
            }
        };
        return none;
    }

    /** The tables of the snapshot at that position for which the disk has no base. */
    static List<String> lacking(TableDisk disk, Saved saved, Position at) {
        return saved.bases().keySet().stream()
                .filter(name -> find(disk, name, saved, at).isEmpty())
                .sorted()
                .toList();
    }

    private static Optional<TableDisk.Base> find(TableDisk disk, String name, Saved saved, Position at) {
        Position named = saved.bases().getOrDefault(name, Position.NONE);
        if (named.equals(Position.NONE)) {
            return Optional.of(disk.create(name));
        }
        // A cluster that was formed anew starts with the bases of its former history.
        Position oldest = named.history().equals(at.history()) ? named : new Position(at.history(), 0);
        return disk.bases().stream()
                .filter(base -> base.table().equals(name))
                .filter(base -> base.position().equals(named)
                        || base.position().includes(oldest) && at.includes(base.position()))
                .findFirst();
    }

    /** Call on a new instance, if nothing is {@link #lacking} or it has tables below it. */
    Tables restore(Saved saved, long at) {
        if (below == null) {
            for (String name : saved.bases().keySet()) {
                TableDisk.Base base =
                        find(disk, name, saved, new Position(history, at)).orElseThrow();
                tables.put(name, new LayeredTable(base, base));
            }
        }
        List<Slice> slices = saved.slices();
        for (int i = 0; i < slices.size(); i++) {
            Slice slice = slices.get(i);
            LayeredTable table = writable(slice.table());
            Row.unpack(slice.packed()).forEach(row -> table.put(row.key(), row.value()));
            boolean continues = i + 1 < slices.size()
                    && slices.get(i + 1).table().equals(slice.table())
                    && slices.get(i + 1).end() == slice.end();
            if (slice.end() != 0 && !continues) {
                table.close(slice.end());
            }
        }
        index = at;
        dropMerged();
        return this;
    }

    Saved save(Predicate<String> wanted) {
        Map<String, Position> bases = new TreeMap<>();
        List<Slice> slices = new ArrayList<>();
        new TreeMap<>(tables).forEach((name, table) -> {
            if (wanted.test(name)) {
                Position merged = table.base.position();
                table.dropUntil(merged, history);
                bases.put(name, merged);
                table.layers()
                        .forEach(layer ->
                                layer.pages().forEach(page -> slices.add(new Slice(name, layer.end(), page))));
            }
        });
        return new Saved(bases, slices);
    }

    /** Any thread. Its rows are those of {@link #index}, or later ones. */
    public Table table(String name) {
        Table own = tables.get(name);
        return own != null ? own : below == null ? missing : below.table(name);
    }

    @SuppressWarnings("ReferenceEquality")
    boolean has(String name) {
        return table(name) != Table.EMPTY;
    }

    /** Any thread. See {@link LogClient#fix}. */
    @SuppressWarnings("ReferenceEquality")
    TableDisk.Fixed fix(String name) {
        LayeredTable own = tables.get(name);
        Tables other = below;
        if (own != null) {
            return own.fix(other == null ? own.base::fix : () -> other.fix(name));
        }
        if (missing != Table.EMPTY) {
            throw beingFetched();
        }
        return other == null ? TableDisk.Fixed.EMPTY : other.fix(name);
    }

    private static UnreadableTableException beingFetched() {
        return new UnreadableTableException(new IOException("this node fetches its tables again"));
    }

    /** Any thread. The last entry of the log that has been applied. */
    public long index() {
        return index;
    }

    /** The entries may not be final, so no reader may rely on their indexes. */
    void markProvisional() {
        index = 0;
    }

    public Position position() {
        return new Position(history, index);
    }

    Collection<String> names() {
        return tables.keySet();
    }

    Collection<LayeredTable> all() {
        return tables.values();
    }

    List<TableDisk.Base> bases() {
        return all().stream().map(table -> table.base).toList();
    }

    LayeredTable writable(String name) {
        return tables.computeIfAbsent(name, _ -> {
            TableDisk.Base base = disk.create(name);
            return new LayeredTable(base, below == null ? base : new Below(below, name));
        });
    }

    void drop(String name) {
        tables.remove(name);
        feeds.drop(name);
    }

    /** Call after the changes of each entry. All voters close the same layers, so their bases reach the same positions. */
    void advance(long next) {
        long open = 0;
        for (LayeredTable table : all()) {
            if (table.isArchive() && table.open().bytes() > disk.memoryBytes() / ARCHIVE_DIVISOR) {
                table.close(next);
            }
            open += table.open().bytes();
        }
        if (open > disk.memoryBytes()) {
            Collections.max(
                            all(),
                            Comparator.comparingLong(
                                            (LayeredTable table) -> table.open().bytes())
                                    .thenComparing(table -> table.base.table()))
                    .close(next);
        }
        index = next;
    }

    /** The heap that closed layers take. */
    long backlog() {
        return closed().mapToLong(Layer::bytes).sum();
    }

    /**
     * Whether the layers that were closed after the last snapshot justify an early one. A snapshot writes the whole state, so the small
     * layers of archives wait for the next regular one, unless they are many.
     */
    boolean needsSnapshot(long lastSnapshot) {
        long archived = 0;
        for (LayeredTable table : all()) {
            for (Layer layer : table.layers()) {
                if (layer.end() > lastSnapshot) {
                    if (!table.isArchive()) {
                        return true;
                    }
                    archived += layer.bytes();
                }
            }
        }
        return archived > disk.memoryBytes() / 2;
    }

    private Stream<Layer> closed() {
        return all().stream().flatMap(table -> table.layers().stream()).filter(layer -> layer.end() != 0);
    }

    void dropMerged() {
        all().forEach(table -> table.dropUntil(table.base.position(), history));
    }

    /** The other owner may create its table later. */
    private record Below(Tables tables, String name) implements Table {
        @Override
        public byte[] get(byte[] key) {
            return tables.table(name).get(key);
        }

        @Override
        public List<Row> scan(byte[] from, int limit) {
            return tables.table(name).scan(from, limit);
        }
    }
}
