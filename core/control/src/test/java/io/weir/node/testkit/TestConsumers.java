package io.weir.node.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Consumer;
import io.weir.node.consumers.ConsumerStore;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.log.Command;
import io.weir.node.log.History;
import io.weir.node.log.Position;
import io.weir.node.log.Row;
import io.weir.node.log.Table;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Stored consumers on a log of one node, in memory. */
public final class TestConsumers implements ConsumerStore.Log, Table {
    private final ConcurrentSkipListMap<byte[], byte[]> rows = new ConcurrentSkipListMap<>(Arrays::compareUnsigned);
    private final AtomicLong version = new AtomicLong();
    public final StoredConsumers stored = new StoredConsumers(() -> this, version::get);

    private final ConsumerStore.KeyCheck keyCheck;

    /** Accepts any signature key. */
    public TestConsumers() {
        this(_ -> Optional.empty());
    }

    public TestConsumers(ConsumerStore.KeyCheck keyCheck) {
        this.keyCheck = keyCheck;
    }

    public ConsumerStore store(Supplier<List<Consumer>> configured) {
        return new ConsumerStore(stored, this, configured, keyCheck, ForkJoinPool.commonPool());
    }

    @Override
    public byte[] get(byte[] key) {
        return rows.getOrDefault(key, Row.NONE);
    }

    @Override
    public List<Row> scan(byte[] from, int limit) {
        return rows.tailMap(from).entrySet().stream()
                .limit(limit)
                .map(row -> new Row(row.getKey(), row.getValue()))
                .toList();
    }

    @Override
    public CompletionStage<Void> catchUp(Duration timeout) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public synchronized CompletionStage<Optional<Position>> write(Command command, Duration timeout) {
        if (!Row.unpack(command.rows().get(0).packed()).stream()
                .allMatch(row -> Arrays.equals(get(row.key()), row.value()))) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        Row.unpack(command.rows().get(1).packed())
                .forEach(row -> rows.compute(row.key(), (_, _) -> row.value().length == 0 ? null : row.value()));
        return CompletableFuture.completedFuture(
                Optional.of(new Position(new History("test", 0), version.incrementAndGet())));
    }

    @Override
    public CompletionStage<List<String>> missing(Position position) {
        return CompletableFuture.completedFuture(List.of());
    }

    /** Stores them, whatever the configuration has. */
    public StoredConsumers with(Consumer... consumers) {
        assertThat(store(List::of).takeOver(List.of(consumers))).isEmpty();
        return stored;
    }
}
