package io.weir.node.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.weir.node.admin.AuditLog;
import io.weir.node.log.Change;
import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.node.log.Table;
import io.weir.protocol.admin.AuditReport.Entry;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The stored format of audit entries in the replicated log. An entry starts in {@link #SET}, and moves to {@link #TABLE}. There it has
 * two rows: its line, and its kind. The rows of the kinds are small, and serve as the index.
 */
public final class AuditRows {
    /** Lines by id. Backups have all entries in this form. */
    public static final String SET = "audit";

    public static final String TABLE = Table.ARCHIVE + "audit";

    /** The first byte of a key; the id follows. The index is last, so a scan of it reads no line. */
    private static final char LINE = 'e';

    private static final char INDEX = 'i';

    /** Decides which entries are evicted first. The names are stored. */
    enum Kind {
        POLICY,
        REFUSAL,
        CONSUMER,
        OTHER;

        static Kind of(Entry entry) {
            if (entry.role().equals(AuditLog.POLICY)) {
                return POLICY;
            }
            if (entry.outcome() == 401 || entry.outcome() == 403) {
                return REFUSAL;
            }
            return entry.resource().startsWith("/v1/consumers") || entry.role().equals(AuditLog.CUSTOMER)
                    ? CONSUMER
                    : OTHER;
        }
    }

    private AuditRows() {}

    /** An id contains the name of its node, which may be too long for a key. */
    static boolean fits(String id) {
        return key(LINE, id).length <= Row.MAX_KEY_BYTES;
    }

    static List<Row> of(String id, String line, Kind kind) {
        return List.of(
                new Row(key(LINE, id), line.getBytes(UTF_8)),
                new Row(key(INDEX, id), kind.name().getBytes(UTF_8)));
    }

    static List<Row> removal(String id) {
        return List.of(new Row(key(LINE, id), Row.NONE), new Row(key(INDEX, id), Row.NONE));
    }

    /** The kinds of all entries, by id. */
    static NavigableMap<String, Kind> index(Table table) {
        NavigableMap<String, Kind> kinds = new TreeMap<>();
        for (Row row : table.scan(key(INDEX, ""), Integer.MAX_VALUE)) {
            kinds.put(id(row), Kind.valueOf(new String(row.value(), UTF_8)));
        }
        return kinds;
    }

    /** Empty if there is no such entry. */
    static String line(Table table, String id) {
        return new String(table.get(key(LINE, id)), UTF_8);
    }

    /** Adds the entries of the table to those of {@link #SET}. Read the sets first, so that an entry that moves is not missed. */
    public static Map<String, Map<String, String>> addTo(Map<String, Map<String, String>> sets, Table table) {
        for (String id : index(table).keySet()) {
            String line = line(table, id);
            if (!line.isEmpty()) {
                sets.computeIfAbsent(SET, _ -> new TreeMap<>()).put(id, line);
            }
        }
        return sets;
    }

    /** Adds the missing entries among these rows. Only a backup by a node of release 0.4.0 has the table as rows. */
    public static List<Command> restore(List<Row> rows) {
        return rows.stream()
                .filter(row -> row.key()[0] == LINE)
                .map(row -> new Command(
                        List.of(Change.put(SET, id(row), "")),
                        List.of(Change.put(SET, id(row), new String(row.value(), UTF_8)))))
                .toList();
    }

    private static byte[] key(char prefix, String id) {
        return (prefix + id).getBytes(UTF_8);
    }

    private static String id(Row row) {
        return new String(row.key(), 1, row.key().length - 1, UTF_8);
    }
}
