package io.weir.node.log;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;

/** The files of tables on a {@link MemoryDisk}. They are tiny, so that a few commands cause merges and downloads. */
final class MemoryTables implements TableDisk {
    private static final int BLOCK_BYTES = 400;

    private final MemoryDisk disk;
    private final List<Stored> bases = new ArrayList<>();
    private final ByteArrayOutputStream large = new ByteArrayOutputStream();
    int memoryBytes = 1_500;
    int received;
    private Runnable onDamage = () -> {};
    private final Map<List<String>, Stored> loans = new HashMap<>();
    Executor worker = Runnable::run;

    MemoryTables(MemoryDisk disk) {
        this.disk = disk;
    }

    private final class Stored implements Base {
        private final String table;
        private final NavigableMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
        private Position position = Position.NONE;
        private boolean damaged;

        Stored(String table) {
            this.table = table;
        }

        @Override
        public byte[] get(byte[] key) {
            return rows.getOrDefault(key, Row.NONE);
        }

        @Override
        public List<Row> scan(byte[] from, int limit) {
            return rows.tailMap(from, true).entrySet().stream()
                    .limit(limit)
                    .map(row -> new Row(row.getKey(), row.getValue()))
                    .toList();
        }

        @Override
        public String table() {
            return table;
        }

        @Override
        public Position position() {
            return position;
        }

        @Override
        public void merge(List<Row> sorted, Position next) throws IOException {
            if (position.includes(next)) {
                return;
            }
            disk.writeAtomically(() -> {
                sorted.forEach(row -> rows.compute(row.key(), (_, _) -> row.value().length == 0 ? null : row.value()));
                if (position.equals(Position.NONE)) {
                    bases.add(this);
                }
                position = next;
            });
        }

        @Override
        public Fixed fix() {
            Stored copy = copy(this);
            return new Fixed() {
                @Override
                public byte[] get(byte[] key) {
                    return copy.get(key);
                }

                @Override
                public List<Row> scan(byte[] from, int limit) {
                    return copy.scan(from, limit);
                }

                @Override
                public void close() {}
            };
        }
    }

    @Override
    public Block lend(Base base, Frame.Fetch fetch) throws IOException {
        if (((Stored) base).damaged) {
            throw new IOException("damaged");
        }
        Stored lent = loans.compute(
                List.of(fetch.origin(), fetch.table()),
                (_, old) -> old == null || fetch.offset() == 0 ? copy((Stored) base) : old);
        byte[] all = Row.pack(lent.scan(Row.NONE, Integer.MAX_VALUE));
        int start = (int) Math.min(fetch.offset(), all.length);
        return new Block(
                lent.table,
                lent.position,
                fetch.offset(),
                all.length,
                Arrays.copyOfRange(all, start, Math.min(all.length, start + BLOCK_BYTES)));
    }

    @Override
    public void endLoans() {
        loans.clear();
    }

    /** As if a read had found damage in a base. Returns whether there is one. */
    boolean findDamage() {
        bases.stream().findFirst().ifPresent(base -> base.damaged = true);
        onDamage.run();
        return !bases.isEmpty();
    }

    @Override
    public Optional<String> damage() {
        return bases.stream()
                .filter(base -> base.damaged)
                .map(base -> base.table + " is damaged")
                .findFirst();
    }

    @Override
    public void onDamage(Runnable listener) {
        onDamage = listener;
    }

    @Override
    public void setDamagedAside() {
        bases.removeIf(base -> base.damaged);
    }

    @Override
    public Optional<Position> newest(String table) {
        return Optional.empty();
    }

    @Override
    public Executor reader() {
        return worker;
    }

    @Override
    public int memoryBytes() {
        return memoryBytes;
    }

    @Override
    public Executor worker() {
        return worker;
    }

    @Override
    public void open() {
        setDamagedAside();
    }

    @Override
    public List<Base> bases() {
        return List.copyOf(bases);
    }

    @Override
    public Base create(String table) {
        return new Stored(table);
    }

    @Override
    public void receive(Block block) throws IOException {
        ByteArrayOutputStream arriving = block.isWhole() ? new ByteArrayOutputStream() : large;
        if (block.offset() == 0) {
            arriving.reset();
        }
        arriving.writeBytes(block.bytes());
        if (block.end() == block.size()) {
            create(block.table()).merge(Row.unpack(arriving.toByteArray()), block.position());
            received++;
        }
    }

    @Override
    public void retain(Collection<Base> used) {
        bases.retainAll(used);
    }

    /** What puts the files back as they are now. */
    Runnable copy() {
        List<Stored> saved = bases.stream().map(this::copy).toList();
        return () -> {
            bases.clear();
            saved.forEach(base -> bases.add(copy(base)));
        };
    }

    private Stored copy(Stored base) {
        Stored copy = new Stored(base.table);
        copy.rows.putAll(base.rows);
        copy.position = base.position;
        return copy;
    }
}
