package io.weir.node.billing;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Plan;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Instant;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.Currency;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * The prices of one UTC month. Each plan has the last price that it had in the month. Pure.
 *
 * @param offered for each plan, the days on which it existed, each as the bit of its number
 */
record Tariff(YearMonth month, String currency, Map<String, Plan.Price> prices, Map<String, Integer> offered) {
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

    /** @param history each list by the time from which it holds */
    static Tariff of(YearMonth month, NavigableMap<Instant, PriceList> history) {
        Instant start = start(month);
        Instant end = start(month.plusMonths(1));
        Map<String, Plan.Price> prices = new HashMap<>();
        Map<String, Integer> offered = new HashMap<>();
        String currency = "";
        for (var list : history.subMap(Objects.requireNonNullElse(history.floorKey(start), start), end)
                .entrySet()) {
            Instant until = history.higherKey(list.getKey());
            int first = list.getKey().isBefore(start) ? 1 : day(list.getKey());
            int last = until == null || until.isAfter(end) ? month.lengthOfMonth() : day(until.minusMillis(1));
            int days = (int) ((2L << last) - (1L << first));
            prices.putAll(list.getValue().plans);
            list.getValue().plans.keySet().forEach(plan -> offered.merge(plan, days, (some, more) -> some | more));
            currency = list.getValue().plans.isEmpty() ? currency : list.getValue().currency;
        }
        return new Tariff(month, currency, prices, offered);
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

    BigDecimal fee(String plan, int days) {
        return share(price(plan).fixed(), days, month.lengthOfMonth());
    }

    /** Rounded up, in the customer's favour. */
    long included(String plan, int days) {
        return -Math.floorDiv(-price(plan).included() * days, month.lengthOfMonth());
    }

    BigDecimal usage(String plan, long units, long included) {
        return share(
                price(plan).unit(), Math.max(0, units - included), price(plan).per());
    }

    BigDecimal zero() {
        return share(0, 0, 1);
    }

    /** Rounded to the minor unit of the currency. */
    private BigDecimal share(long millionths, long part, long whole) {
        return BigDecimal.valueOf(millionths, MILLIONTHS)
                .multiply(BigDecimal.valueOf(part))
                .divide(
                        BigDecimal.valueOf(whole),
                        DECIMALS.getOrDefault(currency.toUpperCase(Locale.ROOT), 2),
                        RoundingMode.HALF_UP);
    }
}
