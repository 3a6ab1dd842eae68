package io.weir.node.billing;

import io.weir.node.events.BlockingLog;
import io.weir.node.log.Change;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import io.weir.protocol.admin.Bill;
import io.weir.protocol.json.DataFormat;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.YearMonth;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What is stored for good: the closed months, their lines, and the history of prices. An instance has all but the lines.
 *
 * <p>They share one table, in this order, whose name comes after those of the counts. Without prices no month is open, so a restore cannot
 * make one close before it has the rest.
 */
record Ledger(NavigableMap<YearMonth, Head> closed, NavigableMap<Instant, Tariff.PriceList> prices) {
    // Part of the stored format, like the names of the fields of all values.
    static final String TABLE = Change.UNFOLLOWED + "bills";
    private static final String HEADS = "h";
    private static final String LINES = "l";
    private static final String PRICES = "p";

    private static final int PAGE = 100;

    /** @param attempt tells its lines from those of a node that did not finish closing the month */
    record Head(Bill.Closed bill, String attempt) {
        Row row() {
            return new Row(key(HEADS + bill.month()), json(this));
        }

        String lines() {
            return Ledger.lines(YearMonth.parse(bill.month()), attempt);
        }
    }

    /** Blocks. */
    static Ledger read(BlockingLog log) {
        Ledger ledger = new Ledger(new TreeMap<>(), new TreeMap<>());
        rows(log, PRICES)
                .forEach(row -> ledger.prices.put(
                        Instant.ofEpochMilli(Long.parseLong(text(row).substring(1))),
                        parse(row, Tariff.PriceList.class)));
        rows(log, HEADS)
                .forEach(row -> ledger.closed.put(YearMonth.parse(text(row).substring(1)), parse(row, Head.class)));
        return ledger;
    }

    private static Stream<Row> rows(BlockingLog log, String start) {
        return log.stream(TABLE, key(start), PAGE).takeWhile(row -> row.startsWith(key(start)));
    }

    Tariff tariff(YearMonth month) {
        return Tariff.of(month, prices);
    }

    /** The months until now that had prices and are not closed, the oldest first. */
    List<YearMonth> open(Instant now) {
        if (prices.isEmpty()) {
            return List.of();
        }
        YearMonth last = Tariff.monthOf(now);
        return Stream.iterate(
                        Tariff.monthOf(prices.firstKey()), month -> !month.isAfter(last), month -> month.plusMonths(1))
                .filter(month ->
                        !closed.containsKey(month) && !tariff(month).prices().isEmpty())
                .toList();
    }

    /** A condition for a command. */
    static Rows isOpen(YearMonth month) {
        return Rows.of(TABLE, Rows.Op.EXPECT, List.of(new Row(key(HEADS + month), Row.NONE)));
    }

    static Rows put(List<Row> rows) {
        return Rows.of(TABLE, Rows.Op.PUT, rows);
    }

    /** The start of the keys of a month's lines. The customer's key follows, and the row has all its lines. */
    static String lines(YearMonth month, String attempt) {
        return LINES + month + attempt;
    }

    static List<Bill.Line> linesOf(Row row) {
        return List.of(parse(row, Bill.Line[].class));
    }

    static Row priceRow(Instant from, Tariff.PriceList list) {
        return new Row(key(PRICES + from.toEpochMilli()), json(list));
    }

    static boolean hasPrices(Row row) {
        return row.startsWith(key(PRICES));
    }

    /** The type of a row's value, unless its key is invalid. */
    static Optional<Class<?>> typeOf(Row row) {
        String key = text(row);
        if (key.startsWith(LINES)) {
            return Optional.of(Bill.Line[].class);
        }
        if (key.matches(HEADS + "\\d{4}-(0[1-9]|1[0-2])")) {
            return Optional.of(Head.class);
        }
        return key.matches(PRICES + "\\d{1,15}") ? Optional.of(Tariff.PriceList.class) : Optional.empty();
    }

    static byte[] key(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static String text(Row row) {
        return new String(row.key(), StandardCharsets.UTF_8);
    }

    static byte[] json(Object value) {
        return DataFormat.JSON.bytes(value);
    }

    static <T> T parse(Row row, Class<T> type) {
        return DataFormat.JSON.decode(row.value(), type);
    }
}
