package io.weir.node.log;

import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The part of a {@link Command} that concerns one {@link Table}.
 *
 * @param packed by {@link Row#pack}
 * @param sums of an {@link Op#ADD}: how many of its columns are sums. The others keep the highest value
 * @param width of an {@link Op#ADD}: the number of its columns
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Rows(String table, Op op, byte[] packed, int sums, int width) {
    /** It becomes the name of a file. Voters of all releases must reject the same names. */
    private static final Pattern NAME = Pattern.compile("~?[a-z-]{1,40}(@[0-9]{1,18})?");

    public enum Op {
        /** A condition: the rows have these values before the command. */
        EXPECT,
        /** An empty value removes its row. */
        PUT,
        /** Adds to rows of {@link Row#counts}. */
        ADD,
        /** Each value has an amount and a ceiling. The amount is added to the count, unless that would then exceed the ceiling. */
        CLAIM,
        /** Removes the table. */
        DROP
    }

    public static Rows of(String table, Op op, Collection<Row> rows) {
        return new Rows(table, op, Row.pack(rows), 0, 0);
    }

    public static Rows add(String table, Collection<Row> rows, int sums, int width) {
        return new Rows(table, Op.ADD, Row.pack(rows), sums, width);
    }

    public static boolean isName(String table) {
        return NAME.matcher(table).matches();
    }

    boolean followed() {
        return !table.startsWith(Change.UNFOLLOWED);
    }

    /** Copies of a followed table repeat its changes, and know only {@link Op#PUT}. */
    boolean fits(List<Row> rows) {
        for (Row row : rows) {
            if (row.key().length == 0 || row.key().length > Row.MAX_KEY_BYTES) {
                return false;
            }
        }
        return isName(table) && (!followed() || op == Op.EXPECT || op == Op.PUT);
    }

    /** The value after an {@link Op#ADD}. Counts stay between 0 and the highest number. */
    byte[] added(byte[] before, byte[] more) {
        long[] columns = Row.columns(before, width);
        long[] others = Row.columns(more, width);
        for (int i = 0; i < width; i++) {
            columns[i] = i < sums ? sum(columns[i], others[i]) : Math.max(columns[i], others[i]);
        }
        return Row.counts(columns);
    }

    static long sum(long count, long more) {
        return more > Long.MAX_VALUE - count ? Long.MAX_VALUE : Math.max(0, count + more);
    }

    /** Values may be secret. */
    @Override
    public String toString() {
        return "rows of " + table;
    }
}
