package io.weir.importers;

import static io.weir.importers.Draft.map;

import io.weir.config.parse.Units;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Converts the budgets of a LiteLLM proxy, and collects the prices of its models. */
final class LitellmBudgets {
    private static final Map<String, String> PERIODS = Map.of(
            "60s|1m",
            "minute",
            "60m|1h",
            "hour",
            "24h|1d",
            "day",
            "7d|1w",
            "week",
            "30d|31d|1mo",
            "month",
            "365d|12mo|1y",
            "year");

    private static final String DESCRIPTIONS =
            "id|key|version|description|metadata|tier|db_model|litellm_provider|max_tokens|(supports|health_check|created|updated)_\\w+";
    private static final BigDecimal PRICE_LIMIT = BigDecimal.valueOf(1_000_000);

    private final Optional<PriceCatalogue> catalogue;
    private final Map<String, Object> prices = new TreeMap<>();
    private final List<Budget> budgets = new ArrayList<>();
    private final List<LitellmDeployment> unpriced = new ArrayList<>();

    private record Budget(String name, Statement origin, Map<String, Object> fields) {}

    LitellmBudgets(Statement root, Optional<PriceCatalogue> catalogue) {
        this.catalogue = catalogue;
        Statement settings = root.child("litellm_settings");
        read("gateway", "all", settings.child("max_budget"), settings.child("budget_duration"));
        read(
                "user",
                "consumer",
                settings.child("max_internal_user_budget"),
                settings.child("internal_user_budget_duration"));
        Map<String, List<String>> defaults = new LinkedHashMap<>();
        defaults.put("default_internal_user_params", List.of("new-user", "consumer"));
        defaults.put("default_key_generate_params", List.of("key", "consumer"));
        defaults.put("default_team_params", List.of("team", "metadata:team"));
        defaults.forEach((field, target) -> {
            Statement params = settings.child(field).taken();
            read(target.get(0), target.get(1), params.child("max_budget"), params.child("budget_duration"));
        });
        for (Statement team : settings.items("default_team_settings")) {
            readTeam(team.text("team_id", ""), team.child("max_budget"), team.child("budget_duration"));
        }
        settings.all("max_end_user_budget", "max_end_user_budget_id")
                .forEach(field -> field.impossible(
                        "Weir does not read the user from the body; give a budget a key such as header:X-User"));
        root.child("router_settings")
                .all("provider_budget_config")
                .forEach(
                        field -> field.takenWhole().impossible("budgets count by the caller, and not by the provider"));
    }

    private void read(String name, String key, Statement amount, Statement duration) {
        Optional<BigDecimal> ceiling = PriceFields.number(amount, 0);
        // For the whole proxy, 0 means no budget.
        if (ceiling.isEmpty() || key.equals("all") && ceiling.get().signum() == 0) {
            ceiling.ifPresent(_ -> amount.notNeeded("it sets no ceiling"));
            return;
        }
        Map<String, Object> fields = map("key", key);
        fields.putAll(terms(ceiling.get(), duration));
        if (!key.equals("all")) {
            amount.differs(
                    key.equals("consumer")
                            ? "it applies to each consumer"
                            : "it applies to each value of the consumers' metadata team");
        }
        budgets.add(new Budget(name, amount, fields));
    }

    /** The teams with one period share a policy, in which all others have no ceiling. */
    private void readTeam(String id, Statement amount, Statement duration) {
        PriceFields.number(amount, 0).ifPresent(ceiling -> {
            Object period = terms(ceiling, duration).get("per");
            if (period == null) {
                amount.impossible("a team's own amount needs a budget_duration; give it a balance with a top-up");
                return;
            }
            Budget budget = budgets.stream()
                    .filter(one ->
                            "metadata:team".equals(one.fields.get("key")) && period.equals(one.fields.get("per")))
                    .findFirst()
                    .orElseGet(() -> new Budget(
                            "teams-" + period,
                            amount,
                            map("key", "metadata:team", "amount", "unlimited", "per", period)));
            if (!budgets.contains(budget)) {
                budgets.add(budget);
            }
            Draft.nested(budget.fields, "amounts").put(id, ceiling);
            amount.differs("it applies to the consumers whose metadata team is " + id);
        });
    }

    /** Another duration gets the next longer period, so that the ceiling holds. */
    private static Map<String, Object> terms(BigDecimal amount, Statement duration) {
        String text = duration.taken().value();
        if (text.isEmpty()) {
            return map("balance", amount);
        }
        Optional<String> same = PERIODS.entrySet().stream()
                .filter(period -> text.matches(period.getKey()))
                .map(Map.Entry::getValue)
                .findFirst();
        long hours =
                Units.duration(Draft.duration(text, "s")).map(Duration::toHours).orElse(Long.MAX_VALUE);
        String period = same.orElse(
                hours < 1 ? "hour" : hours < 24 ? "day" : hours < 7 * 24 ? "week" : hours < 31 * 24 ? "month" : "year");
        duration.differs("the period is the calendar " + period + " in UTC");
        return map("amount", amount, "per", period);
    }

    boolean hasCeiling() {
        return !budgets.isEmpty();
    }

    boolean needsConsumers() {
        return budgets.stream().anyMatch(budget -> !"all".equals(budget.fields.get("key")));
    }

    /** Notes its prices. Returns false if it has none, and a ceiling would not hold with it. */
    boolean addPrices(LitellmDeployment deployment) {
        Statement info = deployment.origin().child("model_info").taken();
        Statement own = new Statement(info.place, List.of("prices"));
        Stream.of(info, deployment.origin().child("litellm_params"))
                .flatMap(parent -> parent.children.stream())
                .filter(field -> PriceFields.isPrice(field) || field.name.matches("mode|max_(in|out)put_tokens"))
                .forEach(field -> own.children.add(field.takenWhole()));
        String model = deployment.model();
        String listed =
                info.text("base_model", model).replaceFirst("^" + Pattern.quote(deployment.provider()) + "/", "");
        info.all("access_groups", "access_via_team_ids")
                .forEach(field -> field.takenWhole()
                        .impossible("every key can use " + deployment.group()
                                + "; limit that with plans or consumers in the policy models"));
        info.children.stream()
                .filter(Statement::isOpen)
                .filter(field -> field.name.matches(DESCRIPTIONS))
                .forEach(field -> field.notNeeded("it only describes the model"));

        for (Statement field : own.children) {
            if (PriceFields.number(field, field.name.matches(".*(token|character).*") ? 6 : 0)
                            .filter(amount -> amount.compareTo(PRICE_LIMIT) >= 0)
                            .isPresent()
                    && PriceFields.isPrice(field)) {
                field.impossible("a provider of " + deployment.group()
                        + " is left out, because this price is too high (expected less than 1 USD for a token)");
                return false;
            }
        }

        Map<String, Object> price = PriceFields.ofLitellm(own, Map.of());
        if (own.isImpossible()) {
            deployment.origin().impossible("of a provider of " + deployment.group() + ", " + own.reasons());
            return false;
        }
        if (price.isEmpty() && model.endsWith("*")) {
            String start = model.substring(0, model.length() - 1);
            List<String> names = catalogue.map(all -> all.names(deployment.provider())).orElse(List.of()).stream()
                    .filter(name -> name.startsWith(start))
                    .toList();
            names.forEach(name -> put(name, listed(deployment, name), deployment));
            if (!names.isEmpty()) {
                deployment
                        .origin()
                        .differs("models of " + deployment.group() + " that the catalogue lacks get 403 no-price");
                return true;
            }
        } else if (price.isEmpty()) {
            price = listed(deployment, listed);
        } else {
            for (Map.Entry<String, Object> field : listed(deployment, listed).entrySet()) {
                // A context from the catalogue may end before its own long prices begin.
                if (field.getKey().equals("max-output")
                        || field.getKey().equals("max-input") && !price.containsKey("long-context")) {
                    price.putIfAbsent(field.getKey(), field.getValue());
                }
            }
        }
        if (price.isEmpty() && !deployment.isLocal()) {
            if (hasCeiling()) {
                deployment
                        .origin()
                        .impossible("a provider of " + deployment.group()
                                + " is left out, because a budget needs the price of " + model + ": "
                                + (catalogue.isEmpty() ? "use --prices FILE, or " : "")
                                + "set input_cost_per_token and output_cost_per_token");
                return false;
            }
            unpriced.add(deployment);
        } else {
            put(model, price.isEmpty() ? free() : price, deployment);
        }
        return true;
    }

    private static Map<String, Object> free() {
        return map("input", BigDecimal.ZERO, "output", BigDecimal.ZERO);
    }

    private Map<String, Object> listed(LitellmDeployment deployment, String name) {
        return catalogue
                .map(all -> Stream.of(name, name.replaceFirst("-20\\d\\d-?\\d\\d-?\\d\\d$", ""))
                        .map(one -> all.find(deployment.provider(), one))
                        .filter(price -> !price.isEmpty())
                        .findFirst()
                        .orElse(Map.of()))
                .orElse(Map.of());
    }

    /** A price belongs to a name, so of two providers with one name the dearer counts. */
    private void put(String model, Map<String, Object> found, LitellmDeployment deployment) {
        Map<String, Object> price = new LinkedHashMap<>(found);
        // Only OpenAI's own servers are sure to know the newer field.
        if (!Set.of("openai", "azure").contains(deployment.provider()) && price.containsKey("input")) {
            price.put("output-field", "max_tokens");
        }
        Object known = prices.get(model);
        if (known instanceof Map<?, ?> other
                && !price.isEmpty()
                && weight(other).compareTo(weight(price)) != 0) {
            deployment
                    .origin()
                    .differs("another provider has a model " + model + ", and the higher price applies to both");
        }
        if (!price.isEmpty()
                && !(known instanceof Map<?, ?> other && weight(other).compareTo(weight(price)) >= 0)) {
            prices.put(model, price);
        }
    }

    private static BigDecimal weight(Map<?, ?> price) {
        return Stream.of("input", "output")
                .map(field -> price.get(field) instanceof BigDecimal rate ? rate : BigDecimal.ZERO)
                .reduce(BigDecimal.ZERO, BigDecimal::add);
    }

    /** Adds the policies, and returns their names. Without a ceiling or a known price there are none. */
    List<String> addTo(Draft draft, Statement origin) {
        boolean hasPrices = prices.values().stream()
                .anyMatch(price -> weight((Map<?, ?>) price).signum() > 0);
        if (!hasCeiling() && !hasPrices) {
            return List.of();
        }
        for (LitellmDeployment deployment : unpriced) {
            if (!prices.containsKey(deployment.model())) {
                put(deployment.model(), free(), deployment);
                deployment.origin().differs(deployment.model() + " has no known price, so its text counts as free");
            }
        }
        Map<String, Object> fields = map("key", "all", "amount", "unlimited", "per", "month", "prices", prices);
        if (!hasCeiling()) {
            fields.put("allow-unbounded", "*");
        }
        draft.setDefault("currency", PriceCatalogue.CURRENCY);
        List<String> names = new ArrayList<>(List.of(draft.add("policies", "prices", origin, map("budget", fields))));
        for (Budget budget : budgets) {
            budget.origin.differs(
                    "each request reserves the most that it can cost, and what has no bound needs allow-unbounded in the policy prices");
            names.add(draft.add("policies", budget.name, budget.origin, map("budget", budget.fields)));
        }
        return names;
    }
}
