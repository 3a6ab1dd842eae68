package io.weir.node.cluster;

import io.weir.node.log.FixedState;
import io.weir.node.log.Row;
import io.weir.node.log.Table;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * The tables that belong to the revision with which a node goes on while its log catches up. New consumers under old access rules
 * would be a state that the gateway has never had. Reads take no lock. Thread-safe.
 */
final class FrozenTables {
    private final FixedState state;
    /** The reads under way, and 1 until the release. */
    private final AtomicInteger users = new AtomicInteger(1);

    FrozenTables(FixedState state) {
        this.state = state;
    }

    /** @param live is read instead after the release */
    @SuppressWarnings("ReferenceEquality")
    Table table(String name, Table live) {
        Table frozen = state.table(name);
        if (frozen == Table.EMPTY) {
            return frozen;
        }
        return new Table() {
            @Override
            public byte[] get(byte[] key) {
                return read(frozen, live, table -> table.get(key));
            }

            @Override
            public List<Row> scan(byte[] from, int limit) {
                return read(frozen, live, table -> table.scan(from, limit));
            }
        };
    }

    private <T> T read(Table frozen, Table live, Function<Table, T> read) {
        if (users.getAndUpdate(known -> known == 0 ? 0 : known + 1) == 0) {
            return read.apply(live);
        }
        try {
            return read.apply(frozen);
        } finally {
            release();
        }
    }

    /** The owner calls it once. */
    void release() {
        if (users.decrementAndGet() == 0) {
            state.close();
        }
    }
}
