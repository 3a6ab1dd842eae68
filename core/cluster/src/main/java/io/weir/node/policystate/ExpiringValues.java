package io.weir.node.policystate;

import io.weir.node.cluster.ClusterLog;
import io.weir.node.log.Change;
import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Values with an end, in one table of the log. Writes remove expired rows in passing, so there is no timer. Thread-safe, never blocks.
 */
public final class ExpiringValues {
    /** Part of the stored format. A row has the end in Unix milliseconds, then the value. */
    public static final String TABLE = Change.UNFOLLOWED + "policy-values";

    /** Twice as many rows are looked at as are written, so at most half of the rows stay after their end. */
    private static final int WRITES_PER_SWEEP = 64;

    private final ClusterLog log;
    private final InstantSource clock;
    private final AtomicLong writes = new AtomicLong();

    ExpiringValues(ClusterLog log, InstantSource clock) {
        this.log = log;
        this.clock = clock;
    }

    CompletionStage<Boolean> claim(byte[] key, Instant until) {
        Row claim = row(key, new byte[0], until);
        return replace(new Row(key, Row.NONE), claim)
                .thenCompose(first -> first
                        ? CompletableFuture.completedFuture(true)
                        : read(key)
                                .thenCompose(stored -> isLive(stored)
                                        ? CompletableFuture.completedFuture(false)
                                        : replaceExpired(stored, claim)));
    }

    /** A sweep may remove the expired row meanwhile. */
    private CompletionStage<Boolean> replaceExpired(Row expired, Row claim) {
        return replace(expired, claim)
                .thenCompose(done -> done
                        ? CompletableFuture.completedFuture(true)
                        : replace(new Row(claim.key(), Row.NONE), claim));
    }

    CompletionStage<Void> put(byte[] key, byte[] value, Instant until) {
        return write(Command.of(rows(Rows.Op.PUT, List.of(row(key, value, until)))))
                .thenAccept(_ -> {});
    }

    CompletionStage<Void> remove(byte[] key) {
        return write(Command.of(rows(Rows.Op.PUT, List.of(new Row(key, Row.NONE)))))
                .thenAccept(_ -> {});
    }

    CompletionStage<Optional<byte[]>> get(byte[] key) {
        return read(key)
                .thenApply(stored -> Optional.of(stored)
                        .filter(this::isLive)
                        .map(row -> Arrays.copyOfRange(row.value(), Long.BYTES, row.value().length)));
    }

    private CompletionStage<Row> read(byte[] key) {
        return log.get(TABLE, List.of(key)).thenApply(found -> found.rows().getFirst());
    }

    private CompletionStage<Boolean> replace(Row before, Row after) {
        return write(Command.of(rows(Rows.Op.EXPECT, List.of(before)), rows(Rows.Op.PUT, List.of(after))));
    }

    private CompletionStage<Boolean> write(Command command) {
        if (writes.incrementAndGet() % WRITES_PER_SWEEP == 0) {
            sweep();
        }
        return log.writeRows(command, ClusterPolicyStates.TIMEOUT).thenApply(Optional::isPresent);
    }

    /** Keys are hashes, so a random start finds a fair sample. If a row changes meanwhile, all wait for a later sweep. */
    private void sweep() {
        int count = 2 * WRITES_PER_SWEEP;
        byte[] start = ByteBuffer.allocate(Long.BYTES)
                .putLong(ThreadLocalRandom.current().nextLong())
                .array();
        log.scan(TABLE, start, count)
                .thenCompose(page -> {
                    removeExpired(page);
                    return page.size() == count
                            ? CompletableFuture.completedFuture(List.<Row>of())
                            : log.scan(TABLE, new byte[1], count - page.size());
                })
                .thenAccept(this::removeExpired);
    }

    private void removeExpired(List<Row> page) {
        List<Row> expired = page.stream().filter(row -> !isLive(row)).toList();
        if (!expired.isEmpty()) {
            List<Row> removals =
                    expired.stream().map(row -> new Row(row.key(), Row.NONE)).toList();
            log.writeRows(Command.of(rows(Rows.Op.EXPECT, expired), rows(Rows.Op.PUT, removals)), ClusterLog.TIMEOUT);
        }
    }

    private boolean isLive(Row row) {
        return row.value().length >= Long.BYTES && ByteBuffer.wrap(row.value()).getLong() > clock.millis();
    }

    private static Row row(byte[] key, byte[] value, Instant until) {
        return new Row(
                key,
                ByteBuffer.allocate(Long.BYTES + value.length)
                        .putLong(ClusterPolicyStates.millis(until))
                        .put(value)
                        .array());
    }

    private static Rows rows(Rows.Op op, List<Row> rows) {
        return Rows.of(TABLE, op, rows);
    }
}
