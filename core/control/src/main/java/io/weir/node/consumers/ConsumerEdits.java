package io.weir.node.consumers;

import io.weir.config.model.Consumer;
import io.weir.config.parse.ConsumerJson;
import io.weir.node.admin.AdminException;
import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import io.weir.node.log.Table;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns changes of consumers into one command, which holds only if the rows that it has read are unchanged. Not thread-safe. */
public final class ConsumerEdits {
    /** Requests parse it. */
    static final int MAX_BYTES = 32 * 1024;

    private static final SecureRandom SEEDS = new SecureRandom();

    private final Table table;
    private final Configured configured;

    /** An id is no secret. */
    private final SplittableRandom ids = new SplittableRandom(SEEDS.nextLong());

    private final Map<ByteBuffer, Row> expected = new LinkedHashMap<>();
    private final Map<ByteBuffer, Row> puts = new LinkedHashMap<>();
    private final Set<ByteBuffer> moved = new HashSet<>();

    public enum Effect {
        CREATED,
        UPDATED,
        UNCHANGED;

        /** @param before empty if there was no such consumer */
        static Effect of(byte[] before, byte[] after) {
            return before.length == 0 ? CREATED : Arrays.equals(before, after) ? UNCHANGED : UPDATED;
        }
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

    /** With the changes so far, and without the id. Empty if there is no such consumer. */
    byte[] json(String name) {
        return ConsumerJson.withoutId(row(StoredConsumers.key(name)));
    }

    private byte[] row(byte[] key) {
        ByteBuffer id = ByteBuffer.wrap(key);
        Row changed = puts.get(id);
        return (changed != null ? changed : expected.computeIfAbsent(id, _ -> new Row(key, table.get(key)))).value();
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
        if (!takesOver) {
            requireOwnName(next.name());
        }
        Set<UniqueValue> values = UniqueValue.of(next);
        values.forEach(value -> otherOwner(value, next.name()).ifPresent(owner -> {
            throw conflict(isTaken(value, owner));
        }));
        return write(next, json, values, takesOver);
    }

    /** @throws AdminException if only a consumer of the configuration has it */
    void requireOwnName(String name) {
        if (configured.names.contains(name) && row(StoredConsumers.key(name)).length == 0) {
            throw conflict(
                    "\"" + name + "\" is a consumer of the configuration. Change it there, or run weir consumer move.");
        }
    }

    /** Checks nothing: it takes its values from any consumer that has them. The caller must store those without them. */
    Effect write(Consumer next, byte[] json, Set<UniqueValue> values) {
        return write(next, json, values, false);
    }

    private Effect write(Consumer next, byte[] json, Set<UniqueValue> values, boolean takesOver) {
        byte[] key = StoredConsumers.key(next.name());
        byte[] before = row(key);
        String id = before.length > 0 ? ConsumerJson.id(before) : takesOver ? "" : idOfNew(next);
        byte[] after = ConsumerJson.withId(json, id);
        if (!Arrays.equals(before, after)) {
            release(before, values);
        }
        if (takesOver) {
            moved.add(ByteBuffer.wrap(key));
        }
        // The consumer comes first, so that a request never finds a key without it.
        set(key, after);
        values.forEach(value -> set(value.key(), key));
        return Effect.of(before, after);
    }

    /** A consumer that returns with its name and external id gets its identity back. The name of a portal's customer follows from the login. */
    private String idOfNew(Consumer next) {
        if (Consumer.hasSignedUp(next.name())) {
            return "";
        }
        Optional<byte[]> former = DeletedIds.byExternalId(next).filter(key -> row(key).length > 0);
        if (former.isPresent()) {
            String id = DeletedIds.id(row(former.get()));
            set(former.get(), Row.NONE);
            return id;
        }
        return HexFormat.of().toHexDigits(ids.nextLong(), Consumer.ID_LENGTH);
    }

    /** The name of the consumer that has the value, unless that is this name. */
    Optional<String> otherOwner(UniqueValue value, String name) {
        byte[] holder = row(value.key());
        if (holder.length == 0) {
            return Optional.ofNullable(configured.owners.get(value))
                    .filter(owner -> !owner.equals(name) && json(owner).length == 0);
        }
        return Arrays.equals(holder, StoredConsumers.key(name))
                ? Optional.empty()
                : storedOwner(value).map(Consumer::name);
    }

    Optional<Consumer> storedOwner(UniqueValue value) {
        byte[] holder = row(value.key());
        return holder.length == 0
                ? Optional.empty()
                : StoredConsumers.read(row(holder))
                        .filter(owner -> UniqueValue.of(owner).contains(value));
    }

    static String isTaken(UniqueValue value, String owner) {
        return "The consumer \"" + owner + "\" has " + value + " already.";
    }

    /** Adds the API key or the signature keys with this value to a stored consumer, which owns them from now on. Ignores other values. */
    void handOver(UniqueValue value, Consumer from, String to) {
        byte[] key = StoredConsumers.key(to);
        Consumer taker = StoredConsumers.read(row(key))
                .filter(one -> !UniqueValue.of(one).contains(value))
                .orElse(null);
        if (taker == null) {
            return;
        }
        Consumer next = switch (value.kind()) {
            case API_KEY ->
                taker.withApiKeys(plus(
                        taker.apiKeys(), from.apiKeys(), one -> one.sha256().equals(value.value())));
            case SIGNATURE_KEY ->
                taker.withSignatureKeys(plus(
                        taker.signatureKeys(),
                        from.signatureKeys(),
                        one -> one.id().equals(value.value())));
            case USER, SUBJECT, CERTIFICATE, EXTERNAL_ID -> taker;
        };
        if (!next.equals(taker)) {
            set(key, ConsumerJson.withId(ConsumerJson.write(next), taker.id()));
            set(value.key(), key);
        }
    }

    private static <T> List<T> plus(List<T> own, List<T> others, Predicate<T> wanted) {
        return Stream.concat(own.stream(), others.stream().filter(wanted)).toList();
    }

    private static AdminException conflict(String detail) {
        return AdminException.of(409, "consumer-conflict", "The consumer conflicts with another", detail);
    }

    private void release(byte[] json, Set<UniqueValue> kept) {
        StoredConsumers.read(json)
                .ifPresent(before -> UniqueValue.of(before).stream()
                        .filter(value -> !kept.contains(value))
                        .map(UniqueValue::key)
                        .filter(key -> Arrays.equals(row(key), StoredConsumers.key(before.name())))
                        .forEach(key -> set(key, Row.NONE)));
    }

    /** It must exist. */
    public void delete(String name) {
        byte[] key = StoredConsumers.key(name);
        Consumer deleted = ConsumerJson.read(row(key));
        release(row(key), Set.of());
        set(key, Row.NONE);
        if (Consumer.hasSignedUp(name)) {
            putTeam(name, Row.NONE);
        }
        set(DeletedIds.byName(name), DeletedIds.value(deleted.id()));
        if (!Consumer.hasSignedUp(name)) {
            DeletedIds.byExternalId(deleted).ifPresent(former -> set(former, DeletedIds.value(deleted.id())));
        }
    }

    /** With the changes so far. */
    public PortalRows portalRows() {
        return new PortalRows(this::row);
    }

    /** An empty array removes it. */
    public void putTeam(String consumer, byte[] team) {
        set(PortalRows.teamKey(consumer), team);
    }

    public void putLink(String name, String value) {
        set(PortalRows.linkKey(name), value.getBytes(StandardCharsets.UTF_8));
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
