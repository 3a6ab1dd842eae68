package io.weir.node.usage;

import static com.datadoghq.sketch.ddsketch.encoding.VarEncodingHelper.decodeUnsignedVarLong;
import static com.datadoghq.sketch.ddsketch.encoding.VarEncodingHelper.encodeUnsignedVarLong;
import static io.weir.node.usage.ClusterUsage.OTHER;

import com.datadoghq.sketch.ddsketch.encoding.ByteArrayInput;
import com.datadoghq.sketch.ddsketch.encoding.GrowingByteArrayOutput;
import com.datadoghq.sketch.ddsketch.encoding.Input;
import com.datadoghq.sketch.ddsketch.encoding.Output;
import io.weir.node.usage.ClusterUsage.Dimension;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The counts of one period, in bounded memory. Requests are counted twice, with and without their consumer, so that the totals of
 * routes and of consumers both stay exact when rare combinations are merged. Not thread-safe.
 */
final class UsageTable {
    static final int MAX_COMBINATIONS = 15_000;
    static final int MAX_CONSUMER_ROWS = 40_000;
    static final int MAX_ENDPOINT_ROWS = 10_000;

    /** Of each kind, in a minute that has too many consumers anyway. Keeping more would cost a third of a node's CPU. */
    static final int CROWDED_ROWS = 2_000;

    /** Of what follows the rows of version 1. Release 0.2.0 stops reading before it, and adds up rows that it cannot tell apart. */
    private static final int VERSION = 2;

    /** Precedes the region, which follows the rows of version 2. Tables without it have no region. */
    private static final int VERSION_WITH_REGION = 3;

    /** Precedes the rows by location, which follow the region of the summary. */
    private static final int VERSION_WITH_LOCATIONS = 4;

    private static final int MAX_ASN_ROWS = 5_000;

    /** A smaller table takes about one block of the disk, as a change would. */
    private static final int MIN_ROWS_FOR_CHANGES = 64;

    /** Empty until a request has a country or an ASN. From then on it has all requests, without consumers and endpoints. */
    private final Rows byLocation = new Rows();

    private final Rows summary = new Rows();
    private final Rows byConsumer = new Rows();
    private long requests;

    /** Of the node that has counted. If there is one, it follows the rows, where release 0.4.0 stops reading. */
    private String region;

    UsageTable() {
        this("");
    }

    UsageTable(String region) {
        this.region = region;
    }

    /** The summary, or the rows by consumer. */
    record Decoded(String region, List<Map.Entry<Key, UsageCounts>> rows) {
        void forEach(BiConsumer<Key, UsageCounts> to) {
            rows.forEach(row -> to.accept(row.getKey(), row.getValue()));
        }
    }

    /** An empty text means that the request had none. {@code route} is {@code API/VERSION} if there is an {@code api}. */
    record Key(
            String api,
            String route,
            String upstream,
            String endpoint,
            String consumer,
            String method,
            String status,
            String apiKey,
            String outcome,
            String country,
            String asn) {
        Key(
                String api,
                String route,
                String upstream,
                String endpoint,
                String consumer,
                String method,
                String status,
                String apiKey,
                String outcome) {
            this(api, route, upstream, endpoint, consumer, method, status, apiKey, outcome, "", "");
        }

        private Key at(String itsCountry, String itsAsn) {
            return new Key(api, route, upstream, "", "", method, status, "", outcome, itsCountry, itsAsn);
        }

        private Key withLocation(String itsCountry, String itsAsn) {
            return new Key(
                    api, route, upstream, endpoint, consumer, method, status, apiKey, outcome, itsCountry, itsAsn);
        }

        private boolean hasLocation() {
            return !country.isEmpty() || !asn.isEmpty();
        }

        private boolean hasAsn() {
            return !asn.isEmpty() && !asn.equals(OTHER);
        }

        String get(Dimension dimension, String region) {
            return switch (dimension) {
                case API -> api;
                case VERSION -> api.isEmpty() ? "" : route.substring(route.indexOf('/') + 1);
                case ROUTE -> route;
                case UPSTREAM -> upstream;
                case ENDPOINT -> endpoint;
                case CONSUMER -> consumer;
                case METHOD -> method;
                case STATUS -> status;
                case KEY -> apiKey;
                case OUTCOME -> outcome;
                case REGION -> region;
                case COUNTRY -> country;
                case ASN -> asn;
            };
        }

        /** The default multiplier, 31, makes numbered routes and consumers collide. */
        @Override
        public int hashCode() {
            int hash = route.hashCode() * 0x9E3779B1 + consumer.hashCode();
            hash = hash * 0x9E3779B1 + upstream.hashCode() + endpoint.hashCode();
            hash = (hash * 0x9E3779B1 + country.hashCode()) * 0x9E3779B1 + asn.hashCode();
            return (hash * 0x9E3779B1 + method.hashCode()) * 31
                    + status.hashCode()
                    + 7 * apiKey.hashCode()
                    + outcome.hashCode();
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Key key
                    && route.equals(key.route)
                    && consumer.equals(key.consumer)
                    && status.equals(key.status)
                    && method.equals(key.method)
                    && upstream.equals(key.upstream)
                    && endpoint.equals(key.endpoint)
                    && api.equals(key.api)
                    && apiKey.equals(key.apiKey)
                    && outcome.equals(key.outcome)
                    && country.equals(key.country)
                    && asn.equals(key.asn);
        }

        /** Without the location. */
        Key withEndpoint(String other) {
            return new Key(api, route, upstream, other, consumer, method, status, apiKey, outcome);
        }

        private Key withoutConsumer() {
            return new Key(api, route, upstream, endpoint, "", method, status, "", outcome);
        }

        private Key withDetails(String itsKey, String itsOutcome) {
            return new Key(api, route, upstream, endpoint, consumer, method, status, itsKey, itsOutcome);
        }

        private boolean hasEndpoint() {
            return !endpoint.isEmpty() && !endpoint.equals(OTHER);
        }

        private Key merged(boolean keepsConsumer) {
            return new Key(
                    OTHER,
                    OTHER,
                    OTHER,
                    OTHER,
                    keepsConsumer ? consumer : OTHER,
                    OTHER,
                    status,
                    keepsConsumer ? apiKey : OTHER,
                    outcome,
                    country,
                    asn);
        }
    }

    /** @param live whether rows by consumer have the endpoint too */
    void add(Key key, boolean live, long bytesIn, long bytesOut, long micros, long cost, long nowSeconds) {
        requests++;
        if (keepsLocations(key.hasLocation())) {
            byLocation.of(key.at(key.country, key.asn)).add(bytesIn, bytesOut, micros, cost, nowSeconds);
        }
        byConsumer.of(key.withEndpoint(live ? key.endpoint : "")).add(bytesIn, bytesOut, micros, cost, nowSeconds);
        summary.of(key.withoutConsumer()).add(bytesIn, bytesOut, micros, cost, nowSeconds);
    }

    /** Call before the summary gets the new requests. */
    private boolean keepsLocations(boolean needed) {
        if (needed && byLocation.rows.isEmpty()) {
            summary.rows.forEach((key, counts) -> byLocation.of(key.at("", "")).add(counts));
        }
        return needed || !byLocation.rows.isEmpty();
    }

    /** The table for the minute after this one. It keeps fewer rows once it has too many consumers, and at once if this one had. */
    UsageTable nextMinute() {
        UsageTable next = new UsageTable(region);
        next.byConsumer.shrinks = true;
        next.byConsumer.crowded = byConsumer.lost.cardinality() > MAX_CONSUMER_ROWS - CROWDED_ROWS;
        return next;
    }

    /** Adds a shorter period of the same run of a node, without its endpoints. */
    void add(byte[] encoded) throws IOException {
        read(encoded, true).forEach((key, counts) -> byConsumer.of(key).add(counts));
        Decoded located = readLocations(encoded);
        if (keepsLocations(located.rows.stream().anyMatch(row -> row.getKey().hasLocation()))) {
            located.forEach(
                    (key, counts) -> byLocation.of(key.at(key.country, key.asn)).add(counts));
        }
        Decoded shorter = read(encoded, false);
        region = region.isEmpty() ? shorter.region : region;
        shorter.forEach((key, counts) -> {
            summary.of(key.withEndpoint("")).add(counts);
            requests += counts.requests;
        });
    }

    long requests() {
        return requests;
    }

    /** The length of the summary, the summary, the rows by consumer, and a checksum. */
    byte[] encode() {
        return encode(summary.rows.entrySet(), byLocation.rows.entrySet(), byConsumer.rows.entrySet());
    }

    /**
     * Encodes the rows that have changed since the last call, with all their counts. Empty if the caller must use {@link #encode}
     * instead: at the first call, after rare rows were merged, and if a change would save little.
     */
    Optional<byte[]> takeChange() {
        List<Rows> all = List.of(summary, byLocation, byConsumer);
        int rows = all.stream().mapToInt(part -> part.rows.size()).sum();
        int changed = all.stream().mapToInt(part -> part.changed.size()).sum();
        Optional<byte[]> change =
                all.stream().allMatch(part -> part.listsChanges) && rows >= MIN_ROWS_FOR_CHANGES && changed <= rows / 2
                        ? Optional.of(encode(summary.changed, byLocation.changed, byConsumer.changed))
                        : Optional.empty();
        all.forEach(part -> part.forgetChanges(true));
        return change;
    }

    /**
     * The table that a whole one has become through its changes, in their order.
     *
     * @param consumers false leaves out the rows by consumer, which are most of the work
     */
    static byte[] merge(List<byte[]> chain, boolean consumers) throws IOException {
        UsageTable merged = new UsageTable();
        for (byte[] encoded : chain) {
            Input in = section(encoded, false);
            List<String> seen = new ArrayList<>();
            Decoded summary = readRows(in, seen);
            merged.region = summary.region;
            summary.forEach(merged.summary.rows::put);
            readLocated(in, seen).ifPresent(located -> located.forEach(merged.byLocation.rows::put));
            if (consumers) {
                read(encoded, true).forEach(merged.byConsumer.rows::put);
            }
        }
        return merged.encode();
    }

    private byte[] encode(
            Collection<Map.Entry<Key, UsageCounts>> summed,
            Collection<Map.Entry<Key, UsageCounts>> located,
            Collection<Map.Entry<Key, UsageCounts>> ofConsumers) {
        byte[] first = Rows.encode(summed, region, located);
        byte[] second = Rows.encode(ofConsumers, region, List.of());
        ByteBuffer all = ByteBuffer.allocate(first.length + second.length + 2 * Integer.BYTES)
                .putInt(first.length)
                .put(first)
                .put(second);
        return all.putInt(checksum(all.array())).array();
    }

    static boolean isIntact(byte[] encoded) {
        return encoded.length > 2 * Integer.BYTES
                && ByteBuffer.wrap(encoded).getInt(encoded.length - Integer.BYTES) == checksum(encoded);
    }

    private static int checksum(byte[] encoded) {
        CRC32C crc = new CRC32C();
        crc.update(encoded, 0, encoded.length - Integer.BYTES);
        return (int) crc.getValue();
    }

    /** @throws IOException if the table is malformed */
    static Decoded read(byte[] encoded, boolean consumers) throws IOException {
        return readRows(section(encoded, consumers), new ArrayList<>());
    }

    /** The rows by location, or the summary of a table that has none. */
    static Decoded readLocations(byte[] encoded) throws IOException {
        Input in = section(encoded, false);
        List<String> seen = new ArrayList<>();
        Decoded summary = readRows(in, seen);
        Optional<Decoded> located = readLocated(in, seen);
        located.ifPresent(found -> found.rows.replaceAll(row ->
                Map.entry(row.getKey().at(row.getKey().country, row.getKey().asn), row.getValue())));
        return located.orElse(summary);
    }

    /** The rows that follow the summary, with their keys as they were in the table. */
    private static Optional<Decoded> readLocated(Input in, List<String> seen) throws IOException {
        if (!in.hasRemaining() || decodeUnsignedVarLong(in) != VERSION_WITH_LOCATIONS) {
            return Optional.empty();
        }
        Decoded located = readRows(in, seen);
        for (int i = 0; i < located.rows.size(); i++) {
            Map.Entry<Key, UsageCounts> row = located.rows.get(i);
            located.rows.set(i, Map.entry(row.getKey().withLocation(text(in, seen), text(in, seen)), row.getValue()));
        }
        return Optional.of(located);
    }

    private static Input section(byte[] encoded, boolean consumers) throws IOException {
        int length =
                encoded.length < Integer.BYTES ? -1 : ByteBuffer.wrap(encoded).getInt();
        if (length < 0 || length > encoded.length - 2 * Integer.BYTES) {
            throw new IOException("a usage table is truncated");
        }
        int middle = Integer.BYTES + length;
        int start = consumers ? middle : Integer.BYTES;
        return ByteArrayInput.wrap(encoded, start, (consumers ? encoded.length - Integer.BYTES : middle) - start);
    }

    private static Decoded readRows(Input in, List<String> seen) throws IOException {
        List<Map.Entry<Key, UsageCounts>> rows = new ArrayList<>();
        for (long left = decodeUnsignedVarLong(in); left > 0; left--) {
            Key key = new Key(
                    text(in, seen),
                    text(in, seen),
                    text(in, seen),
                    text(in, seen),
                    text(in, seen),
                    text(in, seen),
                    text(in, seen),
                    "",
                    "");
            rows.add(Map.entry(key, UsageCounts.read(in)));
        }
        boolean detailed = in.hasRemaining() && decodeUnsignedVarLong(in) == VERSION;
        for (int i = 0; detailed && i < rows.size(); i++) {
            UsageCounts counts = rows.get(i).getValue();
            rows.set(i, Map.entry(rows.get(i).getKey().withDetails(text(in, seen), text(in, seen)), counts));
            counts.cost = decodeUnsignedVarLong(in);
            counts.last = decodeUnsignedVarLong(in);
        }
        boolean located = detailed && in.hasRemaining() && decodeUnsignedVarLong(in) == VERSION_WITH_REGION;
        return new Decoded(located ? text(in, seen) : "", rows);
    }

    /** A text is its number, followed by its characters where it first occurs. */
    private static String text(Input in, List<String> seen) throws IOException {
        int number = (int) decodeUnsignedVarLong(in);
        if (number == seen.size()) {
            StringBuilder text = new StringBuilder();
            for (long left = decodeUnsignedVarLong(in); left > 0; left--) {
                text.append((char) decodeUnsignedVarLong(in));
            }
            seen.add(text.toString());
        }
        if (number < 0 || number >= seen.size()) {
            throw new IOException("a usage table refers to a text that it does not have");
        }
        return seen.get(number);
    }

    private static void writeText(Output out, String text, Map<String, Integer> seen) throws IOException {
        Integer number = seen.get(text);
        encodeUnsignedVarLong(out, number == null ? seen.size() : number);
        if (number == null) {
            seen.put(text, seen.size());
            encodeUnsignedVarLong(out, text.length());
            for (int i = 0; i < text.length(); i++) {
                encodeUnsignedVarLong(out, text.charAt(i));
            }
        }
    }

    private static final class Rows {
        private final Map<Key, UsageCounts> rows = new HashMap<>();
        private int mergeAt = 2 * MAX_COMBINATIONS;
        boolean shrinks;
        boolean crowded;

        /** A bit for each row that has lost its consumer, by its hash. */
        final BitSet lost = new BitSet();

        final List<Map.Entry<Key, UsageCounts>> changed = new ArrayList<>();

        /** Whether {@link #changed} is the whole difference to the last change. It cannot express that a row is gone. */
        boolean listsChanges;

        /** The caller adds to the row. */
        UsageCounts of(Key key) {
            UsageCounts known = rows.get(key);
            UsageCounts counts = known != null ? known : newRow(key);
            if (listsChanges && !counts.changed) {
                counts.changed = true;
                changed.add(Map.entry(key, counts));
            }
            return counts;
        }

        void forgetChanges(boolean listsNext) {
            changed.forEach(row -> row.getValue().changed = false);
            changed.clear();
            listsChanges = listsNext;
        }

        private UsageCounts newRow(Key key) {
            if (rows.size() >= (crowded ? 3 * CROWDED_ROWS : mergeAt)) {
                mergeRarest(Key::hasAsn, MAX_ASN_ROWS, rare -> rare.at(rare.country, OTHER));
                mergeRarest(Key::hasEndpoint, MAX_ENDPOINT_ROWS, rare -> rare.withEndpoint(OTHER));
                mergeRarest(
                        row -> !row.hasEndpoint() && !row.route.equals(OTHER),
                        crowded ? CROWDED_ROWS : MAX_COMBINATIONS,
                        rare -> rare.merged(true));

                mergeRarest(
                        row -> row.route.equals(OTHER),
                        crowded ? CROWDED_ROWS : MAX_CONSUMER_ROWS,
                        this::withoutConsumer);

                crowded |= shrinks && !lost.isEmpty();
                mergeAt = rows.size() + MAX_COMBINATIONS;
            }
            return rows.computeIfAbsent(key, _ -> new UsageCounts());
        }

        private Key withoutConsumer(Key rare) {
            lost.set((rare.hashCode() * 0x9E3779B1) >>> 12);
            return rare.merged(false);
        }

        private void mergeRarest(Predicate<Key> among, int keep, UnaryOperator<Key> coarser) {
            List<Map.Entry<Key, UsageCounts>> candidates = rows.entrySet().stream()
                    .filter(row -> among.test(row.getKey()))
                    .toList();
            if (candidates.size() <= keep) {
                return;
            }
            forgetChanges(false);
            long[] ranks = candidates.stream()
                    .mapToLong(row -> row.getValue().requests)
                    .sorted()
                    .toArray();
            int excess = ranks.length - keep;
            long threshold = ranks[excess - 1];
            long ties = excess
                    - Arrays.stream(ranks).filter(rank -> rank < threshold).count();
            Map<Key, UsageCounts> merged = new HashMap<>();
            for (Map.Entry<Key, UsageCounts> row : candidates) {
                UsageCounts counts = row.getValue();
                if (counts.requests < threshold || counts.requests == threshold && ties-- > 0) {
                    Key key = row.getKey();
                    rows.remove(key);
                    merged.merge(coarser.apply(key), counts, Rows::sum);
                }
            }
            merged.forEach((key, counts) -> rows.merge(key, counts, Rows::sum));
        }

        private static UsageCounts sum(UsageCounts into, UsageCounts more) {
            into.add(more);
            return into;
        }

        static byte[] encode(
                Collection<Map.Entry<Key, UsageCounts>> rows,
                String region,
                Collection<Map.Entry<Key, UsageCounts>> locations) {
            GrowingByteArrayOutput out = GrowingByteArrayOutput.withDefaultInitialCapacity();
            Map<String, Integer> seen = new HashMap<>();
            try {
                boolean located = !locations.isEmpty();
                write(rows, out, seen, region, located);
                if (located) {
                    encodeUnsignedVarLong(out, VERSION_WITH_LOCATIONS);
                    write(locations, out, seen, region, true);
                    for (Map.Entry<Key, UsageCounts> row : locations) {
                        writeText(out, row.getKey().country, seen);
                        writeText(out, row.getKey().asn, seen);
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return out.trimmedCopy();
        }

        private static void write(
                Collection<Map.Entry<Key, UsageCounts>> rows,
                Output out,
                Map<String, Integer> seen,
                String region,
                boolean moreFollows)
                throws IOException {
            encodeUnsignedVarLong(out, rows.size());
            for (Map.Entry<Key, UsageCounts> row : rows) {
                Key key = row.getKey();
                for (String text :
                        List.of(key.api, key.route, key.upstream, key.endpoint, key.consumer, key.method, key.status)) {
                    writeText(out, text, seen);
                }
                row.getValue().write(out);
            }
            encodeUnsignedVarLong(out, VERSION);
            for (Map.Entry<Key, UsageCounts> row : rows) {
                writeText(out, row.getKey().apiKey, seen);
                writeText(out, row.getKey().outcome, seen);
                encodeUnsignedVarLong(out, row.getValue().cost);
                encodeUnsignedVarLong(out, row.getValue().last);
            }
            if (!region.isEmpty() || moreFollows) {
                encodeUnsignedVarLong(out, VERSION_WITH_REGION);
                writeText(out, region, seen);
            }
        }
    }
}
