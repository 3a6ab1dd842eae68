package io.weir.node.budget;

import io.weir.config.model.RequestKey;
import io.weir.config.parse.ConfigLocation;
import io.weir.config.parse.MappingReader;
import io.weir.config.parse.RateLimitReader;
import io.weir.config.parse.ValueParsers;
import io.weir.node.models.ByName;
import io.weir.node.models.ModelBodies;
import io.weir.node.models.Operations;
import io.weir.protocol.admin.Money;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reads the policy {@code budget}. */
final class BudgetReader {
    private static final String PRICE = "a mapping such as { input: 2.50, output: 10 }, for a million tokens";
    private static final String PLAN = "a mapping such as { name: gold, amount: 500 }";
    private static final String PER_MILLION =
            "the price of a million tokens, such as 2.50: below 1000000, with at most 6 decimals";

    private BudgetReader() {}

    static BudgetPolicy read(String name, MappingReader fields) {
        List<RequestKey> keys = RateLimitReader.keys(fields);
        boolean prepaid = fields.has("balance");
        if (prepaid && Stream.of("amount", "per", "zone").anyMatch(fields::has)) {
            fields.mistake(
                    "balance",
                    "cannot be combined with amount, per and zone",
                    "a prepaid balance, or an amount for a period");
        }
        Map<String, Long> plans = plans(fields);
        if (!plans.isEmpty() && !keys.contains(RequestKey.CONSUMER)) {
            fields.mistake("plans", "needs a budget for each consumer", "key: consumer");
        }
        BudgetPolicy policy = new BudgetPolicy(
                name,
                keys,
                fields.required(prepaid ? "balance" : "amount", Money::parse, Money.EXPECTED, 0L),
                prepaid ? Optional.empty() : Optional.of(RateLimitReader.period(fields, 0)),
                plans,
                prices(fields),
                tools(fields),
                Set.copyOf(fields.oneOrMore(
                        "allow-unbounded", "names of fields, content and tools, or \"*\"", text -> ByName.pattern(text)
                                .filter(word -> word.indexOf('*') <= 0))),
                ModelBodies.maxBytes(fields),
                Operations.read(fields));
        if (!policy.hasPrices() && (fields.has("allow-unbounded") || fields.has("max-body"))) {
            fields.missing("prices", "prices beside allow-unbounded and max-body");
        }
        fields.end();
        return policy;
    }

    private static Map<String, Long> plans(MappingReader fields) {
        Map<String, Long> plans = new HashMap<>();
        fields.items("plans", PLAN, (item, at) -> {
            MappingReader plan = fields.item(item, at, PLAN);
            String name = plan.required("name", ValueParsers::name, "a plan of consumers", "");
            if (plans.put(name, plan.required("amount", Money::parse, Money.EXPECTED, 0L)) != null) {
                plan.mistake("name", "appears twice", "each plan once");
            }
            plan.end();
            return name;
        });
        return Map.copyOf(plans);
    }

    private static ByName<Price> prices(MappingReader fields) {
        Map<String, Price> prices = new HashMap<>();
        fields.pairs(
                "prices",
                "for each model, " + PRICE,
                (model, value, place) -> fields.mistakes().add(place, "is one value", PRICE),
                (model, price, place) -> prices.put(name(fields, model, place), price(price)));
        return new ByName<>(prices);
    }

    private static String name(MappingReader fields, String name, ConfigLocation place) {
        if (ByName.pattern(name).isEmpty()) {
            fields.mistakes().add(place, "is not a name", ByName.EXPECTED);
        }
        return name;
    }

    private static Price price(MappingReader fields) {
        long input = fields.required("input", BudgetReader::perMillion, PER_MILLION, 0L);
        Price price = new Price(
                input,
                fields.value("cached-input", BudgetReader::perMillion, PER_MILLION)
                        .orElse(input),
                fields.value("cache-write", BudgetReader::perMillion, PER_MILLION)
                        .orElse((5 * input + 3) / 4),
                fields.value("cache-write-1h", BudgetReader::perMillion, PER_MILLION)
                        .orElse(2 * input),
                fields.required("output", BudgetReader::perMillion, PER_MILLION, 0L),
                fields.integer("max-input", 0, 1, 99_999_999),
                fields.integer("max-output", 4096, 1, 99_999_999),
                fields.value(
                                "output-field",
                                ValueParsers.either("max_tokens", "max_completion_tokens"),
                                "max_completion_tokens or max_tokens")
                        .orElse(false));
        fields.end();
        return price;
    }

    private static Optional<Long> perMillion(String text) {
        return Money.parse(text).filter(price -> price < 1_000_000_000_000L);
    }

    private static ByName<Long> tools(MappingReader fields) {
        Map<String, Long> tools = new HashMap<>();
        fields.pairs(
                "tools", "a mapping such as { search: 0.01 }, for one call", (tool, text, place) -> Money.parse(text)
                        .ifPresentOrElse(price -> tools.put(name(fields, tool, place), price), () -> fields.mistakes()
                                .add(place, "is not an amount", Money.EXPECTED)));
        return new ByName<>(tools);
    }
}
