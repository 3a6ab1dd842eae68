package io.weir.node.billing;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Plan;
import io.weir.node.usage.PlanCounts;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.time.Instant;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Currency;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The prices of one UTC month. A unit costs the price that it had, and a day the last fee of that day. Pure.
 *
 * @param prices the last ones, which also stand for those in another currency
 * @param lists in their order, each with its days
 * @param offered for each plan, the days on which it existed, each as the bit of its number
 */
record Tariff(
        YearMonth month,
        String currency,
        Map<String, Plan.Price> prices,
        Map<String, Integer> offered,
        List<Period> lists) {
    private static final int MILLIONTHS = 6;

    /** By the codes of ISO 4217. */
    private static final Map<String, Integer> DECIMALS = Currency.getAvailableCurrencies().stream()
            .filter(currency -> currency.getDefaultFractionDigits() >= 0)
            .collect(Collectors.toMap(Currency::getCurrencyCode, Currency::getDefaultFractionDigits));

    /**
     * The prices of one revision. The names of the fields are stored.
     *
     * @param plans empty if no plan has a price
     */
    record PriceList(String currency, Map<String, Plan.Price> plans) {
        static final PriceList NONE = new PriceList("", Map.of());

        static PriceList of(GatewayConfig config) {
            return Plan.areBilled(config.plans())
                    ? new PriceList(config.defaults().currency(), Plan.prices(config.plans()))
                    : NONE;
        }
    }

    /** @param days each as the bit of its number */
    record Period(PriceList list, int days) {}

    /** @param history each list by the time from which it holds */
    static Tariff of(YearMonth month, NavigableMap<Instant, PriceList> history) {
        Instant start = start(month);
        Instant end = start(month.plusMonths(1));
        Map<String, Plan.Price> prices = new HashMap<>();
        Map<String, Integer> offered = new HashMap<>();
        List<Period> lists = new ArrayList<>();
        String currency = "";
        for (var list : history.subMap(Objects.requireNonNullElse(history.floorKey(start), start), end)
                .entrySet()) {
            Instant until = history.higherKey(list.getKey());
            int first = list.getKey().isBefore(start) ? 1 : day(list.getKey());
            int last = until == null || until.isAfter(end) ? month.lengthOfMonth() : day(until.minusMillis(1));
            int days = (int) ((2L << last) - (1L << first));
            lists.add(new Period(list.getValue(), days));
            prices.putAll(list.getValue().plans);
            list.getValue().plans.keySet().forEach(plan -> offered.merge(plan, days, (some, more) -> some | more));
            currency = list.getValue().plans.isEmpty() ? currency : list.getValue().currency;
        }
        return new Tariff(month, currency, prices, offered, lists);
    }

    static Instant start(YearMonth month) {
        return month.atDay(1).atStartOfDay().toInstant(ZoneOffset.UTC);
    }

    static YearMonth monthOf(Instant time) {
        return YearMonth.from(time.atZone(ZoneOffset.UTC));
    }

    private static int day(Instant time) {
        return time.atZone(ZoneOffset.UTC).getDayOfMonth();
    }

    Plan.Price price(String plan) {
        return prices.getOrDefault(plan, Plan.Price.FREE);
    }

    /** @param days each as the bit of its number */
    BigDecimal fee(String plan, int days) {
        return rounded(sumOfDays(plan, days, Plan.Price::fixed), month.lengthOfMonth());
    }

    /** The days on which the first plan has a higher fee than the second, each as the bit of its number. */
    int dearerOn(String plan, String other) {
        int days = 0;
        for (int day = 1; day <= month.lengthOfMonth(); day++) {
            BigDecimal fee = sumOfDays(plan, 1 << day, Plan.Price::fixed);
            days |= fee.compareTo(sumOfDays(other, 1 << day, Plan.Price::fixed)) > 0 ? 1 << day : 0;
        }
        return days;
    }

    /** Rounded up, in the customer's favour. */
    long included(String plan, int days) {
        return sumOfDays(plan, days, Plan.Price::included)
                .divide(BigDecimal.valueOf(month.lengthOfMonth()), 0, RoundingMode.CEILING)
                .longValue();
    }

    private BigDecimal sumOfDays(String plan, int days, ToLongFunction<Plan.Price> amount) {
        BigDecimal sum = BigDecimal.ZERO;
        int open = days;
        for (int i = lists.size() - 1; i >= 0; i--) {
            PriceList list = lists.get(i).list;
            Plan.Price price = list.plans.get(plan);
            if (price != null) {
                long each = amount.applyAsLong(list.currency.equals(currency) ? price : price(plan));
                sum = sum.add(BigDecimal.valueOf(each)
                        .multiply(BigDecimal.valueOf(Integer.bitCount(open & lists.get(i).days))));
                open &= ~lists.get(i).days;
            }
        }
        return sum;
    }

    /**
     * The included units are the first ones of the month. Those that an earlier release has counted without a price come first, and cost the first price.
     *
     * @param counts all rows of the customer in this month
     */
    BigDecimal usage(String plan, Map<String, PlanCounts> counts, long included) {
        long left = counts.getOrDefault(plan, PlanCounts.NONE).units();
        Map<String, Plan.Price> rows = unitPrices(plan, counts.keySet());
        long priced = rows.keySet().stream()
                .mapToLong(row -> counts.getOrDefault(row, PlanCounts.NONE).unitsAtPrice())
                .sum();
        long unpriced = Math.max(0, left - priced);
        BigDecimal sum = cost(firstPrice(plan), unpriced - included);
        long free = Math.max(0, included - unpriced);
        left -= unpriced;
        for (Map.Entry<String, Plan.Price> price : rows.entrySet()) {
            long units = Math.min(
                    left, counts.getOrDefault(price.getKey(), PlanCounts.NONE).unitsAtPrice());
            sum = sum.add(cost(price.getValue(), units - free));
            free = Math.max(0, free - units);
            left -= units;
        }
        return rounded(sum, 1);
    }

    private Plan.Price firstPrice(String plan) {
        return lists.stream()
                .filter(period -> period.list.currency.equals(currency))
                .flatMap(period -> Stream.ofNullable(period.list.plans.get(plan)))
                .findFirst()
                .orElse(price(plan));
    }

    /** In their order. A node that was cut off may have counted at a price of an earlier month, which comes first. */
    private Map<String, Plan.Price> unitPrices(String plan, Set<String> rows) {
        Map<String, Plan.Price> listed = new LinkedHashMap<>();
        for (Period period : lists) {
            Plan.Price price = period.list.plans.get(plan);
            if (price != null && period.list.currency.equals(currency)) {
                listed.putIfAbsent(PlanCounts.atPrice(plan, price, currency), price);
            }
        }
        Map<String, Plan.Price> all = new LinkedHashMap<>();
        for (String row : rows) {
            if (!listed.containsKey(row)) {
                PlanCounts.priceOf(row, plan, currency).ifPresent(price -> all.put(row, price));
            }
        }
        all.putAll(listed);
        return all;
    }

    /** In millionths. */
    private static BigDecimal cost(Plan.Price price, long units) {
        return BigDecimal.valueOf(price.unit())
                .multiply(BigDecimal.valueOf(Math.max(0, units)))
                .divide(BigDecimal.valueOf(price.per()), MathContext.DECIMAL128);
    }

    BigDecimal zero() {
        return rounded(BigDecimal.ZERO, 1);
    }

    /** Rounded to the minor unit of the currency. */
    private BigDecimal rounded(BigDecimal millionths, long divisor) {
        return millionths
                .movePointLeft(MILLIONTHS)
                .divide(
                        BigDecimal.valueOf(divisor),
                        DECIMALS.getOrDefault(currency.toUpperCase(Locale.ROOT), 2),
                        RoundingMode.HALF_UP);
    }
}
