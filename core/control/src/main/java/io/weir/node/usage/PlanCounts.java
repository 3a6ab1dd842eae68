package io.weir.node.usage;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Plan;
import io.weir.node.consumers.ConsumerKeys;
import io.weir.node.log.Change;
import io.weir.node.log.Row;
import io.weir.node.log.RowNames;
import io.weir.node.log.Rows;
import io.weir.node.log.Table;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What one consumer has done with one plan in one UTC month: its requests, and on which days it has got and left the plan. These are all
 * sums, so nodes add to them in any order. Days count from 1. Immutable.
 */
public final class PlanCounts {
    public static final PlanCounts NONE = of(Row.NONE);

    private static final String KIND = "bill-counts";

    /** A cluster that was stopped for a year can still close its last month. */
    private static final int KEPT_MONTHS = 13;

    // The columns of a row: part of the stored format. The last three have one column for each day.
    private static final int REQUESTS = 0;
    private static final int UNITS = 1;
    private static final int DAYS = 31;
    private static final int USED = 2;
    private static final int ENTERED = USED + DAYS;
    private static final int LEFT = ENTERED + DAYS;
    private static final int WIDTH = LEFT + DAYS;

    private final long[] columns;

    private PlanCounts(long[] columns) {
        this.columns = columns;
    }

    public static PlanCounts of(byte[] value) {
        return new PlanCounts(Row.columns(value, WIDTH));
    }

    public long requests() {
        return columns[REQUESTS];
    }

    public long units() {
        return columns[UNITS];
    }

    public long requestsOn(int day) {
        return columns[USED + day - 1];
    }

    public long enteredOn(int day) {
        return columns[ENTERED + day - 1];
    }

    public long leftOn(int day) {
        return columns[LEFT + day - 1];
    }

    /** For a row under {@link #atPrice}. They are in a column that bills nothing by itself, since such a plan is never offered. */
    public long unitsAtPrice() {
        return columns[USED];
    }

    /** Part of the stored format: the plan under which the units of a plan are counted once more, by the price that they had. */
    public static String atPrice(String plan, Plan.Price price, String currency) {
        return '@' + plan + '/' + price.unit() + '/' + price.per() + '/' + currency;
    }

    /** The reverse of {@link #atPrice}. Empty for the rows of other plans and currencies. */
    public static Optional<Plan.Price> priceOf(String row, String plan, String currency) {
        String[] parts = row.split("/", 4);
        return parts.length == 4 && parts[0].equals('@' + plan) && parts[3].equals(currency)
                ? Optional.of(new Plan.Price(0, 0, Long.parseLong(parts[1]), Long.parseLong(parts[2])))
                : Optional.empty();
    }

    /** What {@link Additions#use} takes for each plan of a revision, so that units keep their price. */
    static Map<String, String> withPrices(GatewayConfig config) {
        Map<String, String> plans = new HashMap<>();
        Plan.prices(config.plans())
                .forEach((plan, price) -> plans.put(
                        plan,
                        plan + '\0' + atPrice(plan, price, config.defaults().currency())));
        return plans;
    }

    static String table(YearMonth month) {
        return table(KIND, month);
    }

    /** A table that is kept as long as the counts of that month. */
    public static String table(String kind, YearMonth month) {
        return Table.expiring(
                kind, month.plusMonths(KEPT_MONTHS).atDay(1).atStartOfDay().toEpochSecond(ZoneOffset.UTC));
    }

    /** The keys of its rows are the consumer's key {@link ConsumerKeys#inRow in a row}, a zero byte, and the plan. */
    public static boolean isTable(String name) {
        return name.startsWith(Change.UNFOLLOWED + KIND + '@');
    }

    public static YearMonth monthOf(String table) {
        return YearMonth.from(Instant.ofEpochSecond(Table.expiry(table)).atZone(ZoneOffset.UTC))
                .minusMonths(KEPT_MONTHS);
    }

    /** Raises the counts to those of these rows. */
    public static Rows highest(String table, List<Row> rows) {
        return Rows.add(table, rows, 0, WIDTH);
    }

    /** Collects what one command adds. Consumers are given by their keys. Not thread-safe. */
    public static final class Additions {
        private final Map<YearMonth, List<Row>> byMonth = new TreeMap<>();

        /** @param plan its name, which may be followed by a zero byte and {@link #atPrice} */
        public void use(LocalDate day, String consumer, String plan, long requests, long units) {
            int end = plan.indexOf('\0');
            if (end >= 0) {
                add(day, consumer, plan.substring(end + 1), new long[] {0, 0, units});
            }
            long[] columns = onDay(USED, day, requests);
            columns[REQUESTS] = requests;
            columns[UNITS] = units;
            add(day, consumer, end < 0 ? plan : plan.substring(0, end), columns);
        }

        public void enter(LocalDate day, String consumer, String plan) {
            add(day, consumer, plan, onDay(ENTERED, day, 1));
        }

        public void leave(LocalDate day, String consumer, String plan) {
            add(day, consumer, plan, onDay(LEFT, day, 1));
        }

        private static long[] onDay(int first, LocalDate day, long count) {
            long[] columns = new long[first + day.getDayOfMonth()];
            columns[columns.length - 1] = count;
            return columns;
        }

        private void add(LocalDate day, String consumer, String plan, long[] columns) {
            String first = ConsumerKeys.inRow(consumer);
            byte[] key = (first + '\0' + RowNames.boundedAfter(first, plan)).getBytes(StandardCharsets.UTF_8);
            byMonth.computeIfAbsent(YearMonth.from(day), _ -> new ArrayList<>()).add(new Row(key, Row.counts(columns)));
        }

        public List<Rows> rows() {
            byMonth.values().forEach(rows -> rows.sort(Comparator.comparing(Row::key, Arrays::compareUnsigned)));
            return byMonth.entrySet().stream()
                    .map(month -> Rows.add(table(month.getKey()), month.getValue(), WIDTH, WIDTH))
                    .toList();
        }
    }
}
