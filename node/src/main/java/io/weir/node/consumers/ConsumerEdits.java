package io.weir.node.consumers;

import io.weir.config.model.Consumer;
import io.weir.node.admin.AdminException;
import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import io.weir.node.log.Table;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Turns changes of consumers into one command, which holds only if the rows that it has read are unchanged. Not thread-safe. */
public final class ConsumerEdits {
    /** Requests parse it. */
    static final int MAX_BYTES = 32 * 1024;

    private final Table table;
    private final Configured configured;
    private final Map<ByteBuffer, Row> expected = new LinkedHashMap<>();
    private final Map<ByteBuffer, Row> puts = new LinkedHashMap<>();
    private final Set<ByteBuffer> moved = new HashSet<>();

    public enum Effect {
        CREATED,
        UPDATED,
        UNCHANGED
    }

    /** The consumers of one revision. */
    record Configured(List<Consumer> all, Set<String> names, Map<UniqueValue, String> owners) {
        static Configured of(List<Consumer> all) {
            Map<UniqueValue, String> owners = new HashMap<>();
            all.forEach(consumer -> UniqueValue.of(consumer).forEach(value -> owners.put(value, consumer.name())));
            return new Configured(all, all.stream().map(Consumer::name).collect(Collectors.toSet()), owners);
        }
    }

    ConsumerEdits(Table table, Configured configured) {
        this.table = table;
        this.configured = configured;
    }

    /** With the changes so far. Empty if there is no such consumer. */
    byte[] json(String name) {
        return row(StoredConsumers.key(name));
    }

    private byte[] row(byte[] key) {
        ByteBuffer id = ByteBuffer.wrap(key);
        Row changed = puts.get(id);
        return (changed != null ? changed : expected.computeIfAbsent(id, any -> new Row(key, table.get(key)))).value();
    }

    private void set(byte[] key, byte[] value) {
        if (!Arrays.equals(row(key), value)) {
            puts.put(ByteBuffer.wrap(key), new Row(key, value));
        }
    }

    /**
     * @param takesOver whether it may have the name of a configured consumer
     * @throws AdminException if it conflicts with another one; nothing is changed then
     */
    public Effect put(Consumer next, byte[] json, boolean takesOver) {
        byte[] key = StoredConsumers.key(next.name());
        byte[] before = row(key);
        if (before.length == 0 && !takesOver && configured.names.contains(next.name())) {
            throw conflict("\"" + next.name()
                    + "\" is a consumer of the configuration. Change it there, or run weir consumer move.");
        }
        Set<UniqueValue> values = UniqueValue.of(next);
        values.forEach(value -> requireFree(value, next.name(), key));
        if (!Arrays.equals(before, json)) {
            release(before, values);
        }
        if (takesOver) {
            moved.add(ByteBuffer.wrap(key));
        }
        // The consumer comes first, so that a request never finds a key without it.
        set(key, json);
        values.forEach(value -> set(value.key(), key));
        return before.length == 0 ? Effect.CREATED : Arrays.equals(before, json) ? Effect.UNCHANGED : Effect.UPDATED;
    }

    private void requireFree(UniqueValue value, String name, byte[] key) {
        byte[] holder = row(value.key());
        Optional<String> other = holder.length == 0 || Arrays.equals(holder, key)
                ? Optional.empty()
                : StoredConsumers.read(row(holder))
                        .filter(owner -> UniqueValue.of(owner).contains(value))
                        .map(Consumer::name);
        if (holder.length == 0) {
            other = Optional.ofNullable(configured.owners.get(value))
                    .filter(owner -> !owner.equals(name) && json(owner).length == 0);
        }
        if (other.isPresent()) {
            throw conflict("The consumer \"" + other.get() + "\" has " + value + " already.");
        }
    }

    private static AdminException conflict(String detail) {
        return AdminException.of(409, "consumer-conflict", "The consumer conflicts with another", detail);
    }

    private void release(byte[] json, Set<UniqueValue> kept) {
        StoredConsumers.read(json).ifPresent(before -> UniqueValue.of(before).stream()
                .filter(value -> !kept.contains(value))
                .map(UniqueValue::key)
                .filter(key -> Arrays.equals(row(key), StoredConsumers.key(before.name())))
                .forEach(key -> set(key, Row.NONE)));
    }

    void delete(String name) {
        release(json(name), Set.of());
        set(StoredConsumers.key(name), Row.NONE);
    }

    boolean isConfigured(String name) {
        return configured.names.contains(name);
    }

    List<ConsumerStore.Edit> edits() {
        return puts.entrySet().stream()
                .filter(put -> StoredConsumers.isConsumer(put.getValue().key()))
                .map(put -> new ConsumerStore.Edit(
                        Objects.requireNonNull(expected.get(put.getKey())).value(),
                        put.getValue().value(),
                        moved.contains(put.getKey())))
                .toList();
    }

    Command command() {
        Rows conditions = Rows.of(StoredConsumers.TABLE, Rows.Op.EXPECT, expected.values());
        return Command.of(conditions, Rows.of(StoredConsumers.TABLE, Rows.Op.PUT, puts.values()));
    }
}
