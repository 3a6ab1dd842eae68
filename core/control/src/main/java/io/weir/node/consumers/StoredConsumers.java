package io.weir.node.consumers;

import io.weir.config.model.Consumer;
import io.weir.config.parse.ConsumerJson;
import io.weir.node.cluster.RevisionGate;
import io.weir.node.log.Row;
import io.weir.node.log.RowNames;
import io.weir.node.log.Table;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** This node's copy of the stored consumers. A lookup takes microseconds, no lock, and no other node. Thread-safe. */
public final class StoredConsumers {
    public static final String TABLE = RevisionGate.TABLE;
    public static final StoredConsumers NONE = new StoredConsumers(() -> Table.EMPTY, () -> 0);

    private static final char PREFIX = RevisionGate.CONSUMER_PREFIX;
    private static final int SCAN_ROWS = 5_000;

    private final Supplier<Table> table;
    private final LongSupplier version;
    private final BooleanSupplier rejectsCredentials;
    private final StoredConsumers latest;
    private final StoredConsumers forRequests;

    public StoredConsumers(Supplier<Table> table, LongSupplier version) {
        this(table, version, null);
    }

    /** @param gate null if requests read the same table */
    StoredConsumers(Supplier<Table> table, LongSupplier version, @Nullable RevisionGate gate) {
        this.table = table;
        this.version = version;
        rejectsCredentials = () -> false;
        latest = this;
        forRequests = gate == null ? this : new StoredConsumers(gate, this);
    }

    private StoredConsumers(RevisionGate gate, StoredConsumers latest) {
        table = gate::consumers;
        version = latest.version;
        rejectsCredentials = gate::rejectsCredentials;
        this.latest = latest;
        forRequests = this;
    }

    /** Those by which an accepted credential ends. A node that {@link #rejectsCredentials} does not end all open requests. */
    public StoredConsumers forOpenRequests() {
        return rejectsCredentials() ? latest : this;
    }

    /** Those that belong to the live revision. Credentials are checked against them; see {@link RevisionGate}. */
    public StoredConsumers forRequests() {
        return forRequests;
    }

    /** See {@link RevisionGate#rejectsCredentials}. Only those {@link #forRequests} ever do, and then their reads fail. */
    public boolean rejectsCredentials() {
        return rejectsCredentials.getAsBoolean();
    }

    /** Whether a row of the table has a consumer. The others lead to one from a {@link UniqueValue}, or are {@link DeletedIds} or {@link PortalRows}. */
    public static boolean isConsumer(byte[] key) {
        return key[0] == PREFIX;
    }

    static byte[] key(String name) {
        return (PREFIX + RowNames.bounded(name)).getBytes(StandardCharsets.UTF_8);
    }

    Table table() {
        return table.get();
    }

    /** Rises after each change. Read it before what it is to cover. */
    public long version() {
        return version.getAsLong();
    }

    /** False if no consumer has ever been stored. */
    @SuppressWarnings("ReferenceEquality")
    public boolean inUse() {
        return table() != Table.EMPTY;
    }

    /** As the admin API shows it. Empty if there is no such consumer. */
    public byte[] json(String name) {
        return ConsumerJson.withoutId(row(name));
    }

    /** With the id. */
    byte[] row(String name) {
        return inUse() ? table().get(key(name)) : Row.NONE;
    }

    public WithdrawnRows withdrawnRows(Predicate<String> accepted) {
        return new WithdrawnRows(table()::get, accepted);
    }

    public PortalRows portalRows() {
        return new PortalRows(table()::get);
    }

    public boolean has(String name) {
        return row(name).length > 0;
    }

    public Optional<Consumer> find(String name) {
        return read(row(name));
    }

    public Optional<Consumer> find(UniqueValue value) {
        return inUse() ? owner(table(), value) : Optional.empty();
    }

    /** A restore can leave a row whose consumer no longer has the value. */
    static Optional<Consumer> owner(Table rows, UniqueValue value) {
        return read(rows.get(rows.get(value.key())))
                .filter(owner -> UniqueValue.of(owner).contains(value));
    }

    /** The consumer that probably has the API key with this hash. */
    public Optional<Consumer> candidate(byte[] sha256) {
        Table rows = table();
        return read(rows.get(rows.get(UniqueValue.key(UniqueValue.Kind.API_KEY, sha256))));
    }

    /** The consumer in a row, unless that is empty. */
    public static Optional<Consumer> read(byte[] json) {
        return json.length == 0 ? Optional.empty() : Optional.of(ConsumerJson.read(json));
    }

    /** The name, if a change of a consumer's row enables it, gives it a credential, or changes what access rules read. */
    public static Optional<String> gainingAccess(byte[] before, byte[] after) {
        Optional<Consumer> former = read(before);
        Optional<Consumer> next = read(after);
        // Without a disabled consumer, its name is free for the subject of a token.
        return next.isEmpty()
                ? former.filter(Consumer::disabled).map(Consumer::name)
                : next.filter(_ -> !credentials(former).containsAll(credentials(next)))
                        .map(Consumer::name);
    }

    private static Set<Object> credentials(Optional<Consumer> consumer) {
        return consumer.filter(one -> !one.disabled()).stream()
                .<Object>flatMap(one -> Stream.of(
                                one.apiKeys(),
                                one.basic().stream().toList(),
                                one.tokens(),
                                one.certificates(),
                                one.signatureKeys(),
                                List.of(List.of(one.groups(), one.plan(), one.metadata(), one.externalId())))
                        .flatMap(List::stream))
                .collect(Collectors.toSet());
    }

    /** What a consumer of the configuration shares with a stored one, for a message. */
    public Optional<String> conflict(Consumer configured) {
        if (has(configured.name())) {
            return Optional.of("\"" + configured.name() + "\" is also a stored consumer");
        }
        return UniqueValue.of(configured).stream()
                .flatMap(value -> find(value).stream()
                        .map(owner -> value + " of \"" + configured.name() + "\" belongs to the stored consumer \""
                                + owner.name() + "\""))
                .findFirst();
    }

    /**
     * The next consumers that are wanted, by name. May take seconds.
     *
     * @param word ASCII text in the JSON of each that is wanted, so that the others need not be parsed
     */
    public List<Consumer> search(String prefix, String after, int limit, String word, Predicate<Consumer> wanted) {
        return page(
                        prefix,
                        after,
                        limit,
                        row -> new String(row.value(), StandardCharsets.ISO_8859_1).contains(word)
                                && wanted.test(ConsumerJson.read(row.value())))
                .stream()
                .map(ConsumerJson::read)
                .toList();
    }

    /** Whether one of them has signed up in a portal. */
    public boolean hasCustomers() {
        return inUse()
                && !search(Consumer.SIGNED_UP_PREFIX, "", 1, "", consumer -> Consumer.hasSignedUp(consumer.name()))
                        .isEmpty();
    }

    /** The rows of the next consumers that are wanted, by name. May take seconds. */
    List<byte[]> page(String prefix, String after, int limit, Predicate<Row> wanted) {
        byte[] start = (PREFIX + RowNames.start(prefix)).getBytes(StandardCharsets.UTF_8);
        byte[] next = new Row(key(after), Row.NONE).nextKey();
        return scan(start, Arrays.compareUnsigned(start, next) > 0 ? start : next, limit, wanted).stream()
                .map(Row::value)
                .toList();
    }

    /** The names of the consumers whose row of a team is wanted. */
    Set<String> withTeam(Predicate<byte[]> wanted) {
        byte[] start = PortalRows.teamKey("");
        return scan(start, start, Integer.MAX_VALUE, row -> wanted.test(row.value())).stream()
                .flatMap(row -> PortalRows.ownerOfTeam(row.key()).stream())
                .collect(Collectors.toSet());
    }

    private List<Row> scan(byte[] start, byte[] first, int limit, Predicate<Row> wanted) {
        List<Row> found = new ArrayList<>();
        byte[] from = first;
        for (int size = Math.min(limit, SCAN_ROWS); ; size = SCAN_ROWS) {
            List<Row> rows = table().scan(from, size);
            for (Row row : rows) {
                if (!row.startsWith(start) || wanted.test(row) && found.add(row) && found.size() == limit) {
                    return found;
                }
            }
            if (rows.size() < size) {
                return found;
            }
            from = rows.get(size - 1).nextKey();
        }
    }
}
