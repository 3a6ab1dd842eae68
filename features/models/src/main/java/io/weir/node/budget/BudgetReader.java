package io.weir.node.budget;

import io.weir.config.model.RequestKey;
import io.weir.config.parse.ConfigLocation;
import io.weir.config.parse.MappingReader;
import io.weir.config.parse.RateLimitReader;
import io.weir.config.parse.ValueType;
import io.weir.config.parse.ValueTypes;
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
    private static final ValueType<Long> PER_MILLION = ValueTypes.MONEY.parsedBy(
            BudgetReader::perMillion,
            "the price of a million tokens, such as 2.50: below 1000000, with at most 6 decimals");

    private BudgetReader() {}

    static BudgetPolicy read(String name, MappingReader fields) {
        List<RequestKey> keys = RateLimitReader.keys(
                fields.about("The [key](reference/configuration.md#keys), or several. Each value has its own"
                        + " budget. For a team, use a claim such as `claim:team`. `all` is one ceiling over"
                        + " all routes of the policy, while `route` gives each route the whole amount."));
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
                prepaid
                        ? fields.about(
                                        "What each key starts with, in place of `amount`, `per` and `zone`. It is never reset,"
                                                + " and grows by [top-ups](reference/policies/budget.md#balances-and-top-ups).")
                                .required("balance", ValueTypes.MONEY, 0L)
                        : fields.about(
                                        "What each key may spend in a period. Money has"
                                                + " up to six decimals and no currency.",
                                        "required without `balance`")
                                .required("amount", ValueTypes.MONEY, 0L),
                prepaid ? Optional.empty() : Optional.of(RateLimitReader.period(fields, 0)),
                plans,
                prices(fields),
                tools(fields),
                Set.copyOf(fields.about("The fields, content and tools that are allowed although their [cost has no"
                                + " bound](reference/policies/budget.md#what-has-no-bound). `\"*\"` allows all.")
                        .oneOrMore(
                                "allow-unbounded",
                                ValueType.text(
                                        "name",
                                        text -> ByName.pattern(text).filter(word -> word.indexOf('*') <= 0),
                                        "names of fields, content and tools, or \"*\""))),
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
        fields.about("Other amounts for the consumers with a plan. A change of plan keeps what was spent.")
                .items("plans", PLAN, (item, at) -> {
                    MappingReader plan = fields.item(item, at, PLAN);
                    String name = plan.about("The plan of the consumers to whom this item applies.")
                            .required("name", ValueTypes.NAME.expecting("a plan of consumers"), "");
                    if (plans.put(
                                    name,
                                    plan.about("What each of these consumers may spend.")
                                            .required("amount", ValueTypes.MONEY, 0L))
                            != null) {
                        plan.mistake("name", "appears twice", "each plan once");
                    }
                    plan.end();
                    return name;
                });
        return Map.copyOf(plans);
    }

    private static ByName<Price> prices(MappingReader fields) {
        Map<String, Price> prices = new HashMap<>();
        fields.about(
                        "The [prices](reference/policies/budget.md#prices) of a million tokens, by the model."
                                + " `gpt-*` stands for all names that begin so, and the longest match wins.",
                        "those of the route's first budget that has prices")
                .pairs(
                        "prices",
                        "for each model, " + PRICE,
                        null,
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
        long input = fields.about("The price of input tokens. If long prompts cost more, give the higher price.")
                .required("input", PER_MILLION, 0L);
        Price price = new Price(
                input,
                fields.about("The price of tokens that are read from the provider's cache.", "`input`")
                        .valueOr("cached-input", PER_MILLION, input),
                fields.about("The price of tokens that are written to the provider's cache.", "1.25 times `input`")
                        .valueOr("cache-write", PER_MILLION, (5 * input + 3) / 4),
                fields.about("The price of tokens that are written to that cache for an hour.", "twice `input`")
                        .valueOr("cache-write-1h", PER_MILLION, 2 * input),
                fields.about("The price of output tokens, which include reasoning.")
                        .required("output", PER_MILLION, 0L),
                fields.about("The size of the model's context in tokens. It bounds the cost of [images"
                                + " and files](reference/policies/budget.md#what-has-no-bound).")
                        .integer("max-input", 0, 1, 99_999_999),
                fields.about("The limit on output tokens that Weir writes into a request that has none.")
                        .integer("max-output", 4096, 1, 99_999_999),
                fields.about("The field of chat completions in which that limit is written. Use"
                                + " `max_tokens` for a server that ignores the newer field.")
                        .valueOr("output-field", ValueType.either("max_tokens", "max_completion_tokens"), false));
        fields.end();
        return price;
    }

    private static Optional<Long> perMillion(String text) {
        return Money.parse(text).filter(price -> price < 1_000_000_000_000L);
    }

    private static ByName<Long> tools(MappingReader fields) {
        Map<String, Long> tools = new HashMap<>();
        fields.about(
                        "The price of one call, by the MCP tool. Names are written as in `prices`. A call"
                                + " that the tool fails is charged too, and other MCP methods are free.",
                        "those of the route's first budget that has prices")
                .typedPairs(
                        "tools",
                        "a mapping such as { search: 0.01 }, for one call",
                        ValueTypes.MONEY,
                        (tool, text, place) -> Money.parse(text)
                                .ifPresentOrElse(
                                        price -> tools.put(name(fields, tool, place), price),
                                        () -> fields.mistakes().add(place, "is not an amount", Money.EXPECTED)));
        return new ByName<>(tools);
    }
}
