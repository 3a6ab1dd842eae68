package io.weir.importers;

import static io.weir.importers.Draft.map;

import io.weir.importers.KongScopes.Attached;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Converts the rate limits of a Kong route. Those of consumers and their groups become plans. */
final class KongLimits {
    static final String ADVANCED = "rate-limiting-advanced";
    static final List<String> NAMES = List.of("rate-limiting", ADVANCED);

    private static final Map<String, Object> UNLIMITED = Map.of("unlimited", true);
    private static final Map<String, String> PERIODS =
            Map.of("1", "second", "60", "minute", "3600", "hour", "86400", "day");

    private final Draft draft;
    private final boolean identified;

    /** Kong counts apart for each period, and for plugins of the route, of the service and of neither. Each count is a policy. */
    private record Count(boolean ofRoute, boolean ofService, String key, String period) {}

    /** @param identified whether the route authenticates */
    KongLimits(Draft draft, boolean identified) {
        this.draft = draft;
        this.identified = identified;
    }

    /**
     * The policies for the plugins of one name.
     *
     * @param common applies to callers without a plugin of their own
     * @param byPlan the plugins that take its place
     */
    List<String> convert(Optional<Attached> common, Map<String, Attached> byPlan) {
        Map<Count, Statement> origins = new LinkedHashMap<>();
        Stream.concat(common.stream(), byPlan.values().stream())
                .forEach(one -> allowances(one).keySet().forEach(count -> origins.putIfAbsent(count, one.plugin())));
        List<String> policies = new ArrayList<>();
        origins.forEach((count, origin) -> {
            Map<String, Object> usual =
                    common.map(one -> allowances(one).get(count)).orElse(UNLIMITED);
            List<Object> plans = new ArrayList<>();
            byPlan.forEach((name, one) -> {
                Map<String, Object> own = allowances(one).getOrDefault(count, UNLIMITED);
                if (!own.equals(usual)) {
                    Map<String, Object> plan = map("name", name);
                    plan.putAll(own);
                    plans.add(plan);
                }
            });
            Map<String, Object> limit = map("key", count.key);
            limit.putAll(usual);
            limit.putAll(map("plans", plans));
            // Equal plugins count apart, so the line is part of the name.
            policies.add(draft.share(
                    "policies",
                    "per-" + count.period + "-" + origin.place.replaceFirst(".*:", ""),
                    origin,
                    map("rate-limit", limit)));
        });
        return policies;
    }

    private Map<Count, Map<String, Object>> allowances(Attached one) {
        Statement config = one.plugin().child("config").taken();
        String key = key(config);
        one.plugin().differs("counted by " + key + " over all nodes; seconds, minutes and hours refill steadily");
        config.children.stream()
                .filter(field ->
                        field.name.matches("policy|strategy|redis.*|sync_rate|fault_tolerant|\\w*dictionary_name"))
                .forEach(field -> field.notNeeded("Weir needs no store"));
        config.all("namespace").forEach(field -> field.differs("plugins with the same namespace count apart"));
        config.all("enforce_consumer_groups", "consumer_groups").forEach(Statement::takenWhole);
        Map<Count, Map<String, Object>> allowances = new LinkedHashMap<>();
        amounts(config)
                .forEach((period, amount) -> allowances.put(
                        new Count(one.isBoundTo("route"), one.isBoundTo("service"), key, period),
                        allowance(period, amount)));
        return allowances;
    }

    private String key(Statement config) {
        return switch (config.text("limit_by", config.text("identifier", "consumer"))) {
            case "consumer", "credential" -> identified ? "consumer" : "address";
            case "ip" -> "address";
            case "header" -> "header:" + config.text("header_name", "");
            default -> "route";
        };
    }

    /** By the name of the period, or else by its seconds. */
    private static Map<String, String> amounts(Statement config) {
        Map<String, String> amounts = new LinkedHashMap<>();
        Stream.of("second", "minute", "hour", "day", "month", "year")
                .forEach(period -> amounts.put(period, config.text(period, "")));
        amounts.values().removeIf(String::isEmpty);
        List<String> limits = config.texts("limit");
        List<String> windows = config.texts("window_size");
        if (limits.size() != windows.size()
                || !Stream.concat(limits.stream(), windows.stream()).allMatch(text -> text.matches("[1-9]\\d{0,8}"))) {
            config.impossible(
                    "limit and window_size must be lists of equally many whole numbers; the limit is left out");
            return amounts;
        }
        for (int i = 0; i < limits.size(); i++) {
            amounts.put(Objects.requireNonNullElse(PERIODS.get(windows.get(i)), windows.get(i)), limits.get(i));
        }
        return amounts;
    }

    private static Map<String, Object> allowance(String period, String amount) {
        if (period.matches("\\d+")) {
            BigDecimal perHour = BigDecimal.valueOf(Long.parseLong(amount) * 3600)
                    .divide(new BigDecimal(period), 6, RoundingMode.UP);
            return map("rate", perHour.stripTrailingZeros().toPlainString() + "/h", "burst", Draft.number(amount));
        }
        return period.matches("day|month|year")
                ? map("quota", map("requests", Draft.number(amount), "per", period))
                : map("rate", amount + "/" + period.charAt(0));
    }
}
