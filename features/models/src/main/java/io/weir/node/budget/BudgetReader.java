package io.weir.node.budget;

import io.weir.config.model.RequestKey;
import io.weir.config.parse.MappingReader;
import io.weir.config.parse.RateLimitReader;
import io.weir.config.parse.ReachReader;
import io.weir.config.parse.Syntax;
import io.weir.config.parse.ValueType;
import io.weir.config.parse.ValueTypes;
import io.weir.node.models.ByName;
import io.weir.node.models.ModelBodies;
import io.weir.node.models.Operations;
import io.weir.protocol.admin.Money;
import io.weir.protocol.http.value.Unicode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reads the policy {@code budget}. */
final class BudgetReader {
    private static final String PLAN = "a mapping such as { name: gold, amount: 500 }";
    private static final ValueType<Long> AMOUNT = ValueTypes.MONEY
            .parsedBy(
                    text -> text.equals("unlimited") ? Optional.of(BudgetPolicy.UNLIMITED) : Money.parse(text),
                    Money.EXPECTED + ", or unlimited")
            .also(new Syntax.Words(List.of("unlimited")));

    private BudgetReader() {}

    static BudgetPolicy read(String name, MappingReader fields) {
        List<RequestKey> keys = RateLimitReader.keys(
                fields.about("The [key](reference/configuration.md#keys), or several. Each value has its own"
                        + " budget. For teams, use `group:team-*`, `metadata:team` or `claim:team`. `all` is one ceiling over"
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
                                        "What each key may spend in a period, with up to six decimals."
                                                + " With `unlimited`, the policy only has prices and counts.",
                                        "required without `balance`")
                                .required("amount", AMOUNT, 0L),
                prepaid ? Optional.empty() : Optional.of(RateLimitReader.period(fields, 0)),
                RateLimitReader.credit(fields, "at most 1 %, for 10 s"),
                plans,
                amounts(fields, keys),
                prices(fields),
                new ByName<>(PriceReader.amounts(
                        fields.about(
                                "The price of one call, by the MCP tool. Names are written as in `prices`. A call"
                                        + " that the tool fails is charged too, and other MCP methods are free.",
                                "those of the route's first budget that has prices"),
                        "tools",
                        "a mapping such as { search: 0.01 }, for one call",
                        (tool, place) -> PriceReader.name(fields, tool, place))),
                Set.copyOf(fields.about("The fields, content and tools that are allowed although their [cost has no"
                                + " bound](reference/policies/budget.md#what-has-no-bound). `\"*\"` allows all.")
                        .oneOrMore(
                                "allow-unbounded",
                                ValueType.text(
                                        "name",
                                        text -> ByName.pattern(text).filter(word -> word.indexOf('*') <= 0),
                                        "names of fields, content and tools, or \"*\""))),
                Set.copyOf(fields.about("Fields of the usage that cost nothing, although Weir [does not"
                                + " know them](reference/prices.md#what-weir-does-not-understand).")
                        .oneOrMore("free-usage", ValueTypes.ASCII.expecting("fields as weir status names them"))),
                fields.about(
                                "Whether responses state their [model, tokens and cost](reference/policies/budget.md#the-cost-of-one-request).")
                        .flag("response-headers", true),
                ModelBodies.maxBytes(fields),
                Operations.read(fields));
        if (!policy.hasPrices()
                && Stream.of("allow-unbounded", "free-usage", "response-headers", "max-body")
                        .anyMatch(fields::has)) {
            fields.missing("prices", "prices beside allow-unbounded, free-usage, response-headers and max-body");
        }
        ReachReader.rejectFor("a budget", fields).end();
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
                    ReachReader.rejectFor("a budget", plan).end();
                    return name;
                });
        return Map.copyOf(plans);
    }

    private static Map<String, Long> amounts(MappingReader fields, List<RequestKey> keys) {
        Map<String, Long> amounts = PriceReader.amounts(
                fields.about("Other amounts for single consumers or teams, by the value of the key, such as"
                        + " `{ ada: 200 }`. They come before `plans`."),
                "amounts",
                "a mapping such as { ada: 200 }",
                (name, _) -> Unicode.normalize(name));
        if (!amounts.isEmpty()
                && (keys.size() > 1
                        || keys.getFirst().mayBeSecret()
                        || keys.getFirst().kind() == RequestKey.Kind.ALL)) {
            fields.mistake(
                    "amounts",
                    "needs one key whose values are names",
                    "a key such as consumer, group:team-* or metadata:team");
        }
        return amounts;
    }

    private static ByName<Price> prices(MappingReader fields) {
        Map<String, Price> prices = new HashMap<>();
        fields.about(
                        "The [prices](reference/prices.md) by the model."
                                + " `gpt-*` stands for all names that begin so, and the longest match wins.",
                        "those of the route's first budget that has prices")
                .pairs(
                        "prices",
                        "for each model, " + PriceReader.EXPECTED,
                        null,
                        (model, price, place) ->
                                prices.put(PriceReader.name(fields, model, place), PriceReader.read(price, model)));
        return new ByName<>(prices);
    }
}
