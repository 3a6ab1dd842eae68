package io.weir.node.budget;

import io.weir.config.parse.ConfigLocation;
import io.weir.config.parse.MappingReader;
import io.weir.config.parse.ValueType;
import io.weir.config.parse.ValueTypes;
import io.weir.node.models.ByName;
import io.weir.protocol.admin.Money;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the price of a model. */
final class PriceReader {
    static final String EXPECTED = "a mapping such as { input: 2.50, output: 10 }, for a million tokens";

    private static final String LONG = "a mapping such as { above: 200000, input: 5, output: 15 }";
    private static final Pattern TIER = Pattern.compile("[a-z0-9_-]{1,40}");
    private static final ValueType<Long> PER_MILLION = ValueTypes.MONEY.parsedBy(
            text -> Money.parse(text).filter(price -> price < 1_000_000_000_000L),
            "the price of a million tokens, such as 2.50: below 1000000, with at most 6 decimals");

    private PriceReader() {}

    static Price read(MappingReader fields, String model) {
        Price.Units units = units(fields);
        boolean byUnits = Stream.of("per-request", "per-image", "per-million-characters", "per-minute")
                .anyMatch(fields::has);
        Tariff standard = tariff(fields, !byUnits);
        Map<String, Tariff> tiers = new HashMap<>();
        fields.about(
                        "The prices of other [tiers](reference/prices.md#tiers-speeds-and-regions), such as `priority` or `flex`."
                                + " Each has the fields for tokens, and may have `long-context`.")
                .pairs("tiers", "for each tier, " + EXPECTED, null, (tier, prices, place) -> {
                    tiers.put(tier(fields, tier, place), tariff(prices, true).completedBy(standard));
                    prices.end();
                });
        Map<String, Long> factors = amounts(
                fields.about("What the price of tokens is multiplied with in a tier, at a speed or in a region, such as"
                        + " `{ fast: 6, us: 1.1 }`."),
                "factors",
                "a mapping such as { fast: 6, us: 1.1 }",
                (tier, place) -> tier(fields, tier, place));
        if (!Collections.disjoint(tiers.keySet(), factors.keySet())) {
            fields.mistake("factors", "has a name that is in tiers too", "prices or a factor for each name");
        }
        Price price = new Price(
                standard,
                Map.copyOf(tiers),
                factors,
                amounts(
                        fields.about("The price of one unit, by the field of the usage that counts it, such as"
                                + " `{ server_tool_use.web_search_requests: 0.01 }`."),
                        "fees",
                        "a mapping such as { server_tool_use.web_search_requests: 0.01 }",
                        (field, _) -> field),
                units,
                limits(fields, model, standard));
        long context = price.limits().maxInput();
        // The bound would rest on a limit that the provider does not have.
        if (context > 0 && standard.longContext().ceilingKey(context) != null) {
            fields.mistake(
                    "max-input",
                    "is not above the start of long-context",
                    "the largest context that the provider accepts, also with a beta header");
        }
        fields.end();
        return price;
    }

    private static Tariff tariff(MappingReader fields, boolean required) {
        Map<TokenKind, Long> rates = rates(fields, required);
        NavigableMap<Long, Map<TokenKind, Long>> longContext = new TreeMap<>();
        fields.about(
                        "Higher prices for all tokens of a request with a long input. Each item has `above` and the fields for tokens.")
                .items("long-context", LONG, (item, at) -> {
                    MappingReader raised = fields.item(item, at, LONG);
                    long above = raised.about(
                                    "The item applies to more input tokens than this, including the cached ones.")
                            .required("above", ValueType.integer(1, 99_999_999), 0);
                    if (longContext.put(above, rates(raised, true)) != null) {
                        raised.mistake("above", "appears twice", "each number once");
                    }
                    raised.end();
                    return above;
                });
        if (rates.isEmpty() && Stream.of("long-context", "tiers", "factors").anyMatch(fields::has)) {
            fields.missing("input", "input and output beside long-context, tiers and factors");
        }
        return new Tariff(rates, Collections.unmodifiableNavigableMap(longContext));
    }

    private static Map<TokenKind, Long> rates(MappingReader fields, boolean required) {
        String needed = "required for tokens";
        Map<TokenKind, Long> rates = new EnumMap<>(TokenKind.class);
        read(fields.about("The price of input tokens.", needed), TokenKind.INPUT, rates);
        read(fields.about("The price of output tokens, which include reasoning.", needed), TokenKind.OUTPUT, rates);
        read(
                fields.about("The price of tokens that are read from the provider's cache.", "`input`"),
                TokenKind.CACHED_INPUT,
                rates);
        read(
                fields.about("The price of tokens that are written to the provider's cache.", "1.25 times `input`"),
                TokenKind.CACHE_WRITE,
                rates);
        read(
                fields.about("The price of tokens that are written to that cache for an hour.", "twice `input`"),
                TokenKind.CACHE_WRITE_1H,
                rates);
        read(
                fields.about("The price of audio tokens in the input. It allows such input."),
                TokenKind.AUDIO_INPUT,
                rates);
        read(
                fields.about("The price of audio tokens in the output. It allows such output."),
                TokenKind.AUDIO_OUTPUT,
                rates);
        read(fields.about("The price of image tokens in the input.", "`input`"), TokenKind.IMAGE_INPUT, rates);
        read(fields.about("The price of image tokens in the output.", "`output`"), TokenKind.IMAGE_OUTPUT, rates);
        if (!required && rates.isEmpty()) {
            return Map.of();
        }
        Stream.of("input", "output")
                .filter(field -> !fields.has(field))
                .forEach(field -> fields.missing(field, PER_MILLION.expected()));
        long input = rates.getOrDefault(TokenKind.INPUT, 0L);
        rates.putIfAbsent(TokenKind.CACHED_INPUT, input);
        rates.putIfAbsent(TokenKind.CACHE_WRITE, (5 * input + 3) / 4);
        rates.putIfAbsent(TokenKind.CACHE_WRITE_1H, 2 * input);
        return Map.copyOf(rates);
    }

    private static void read(MappingReader fields, TokenKind kind, Map<TokenKind, Long> rates) {
        fields.value(kind.field(), PER_MILLION).ifPresent(rate -> rates.put(kind, rate));
    }

    private static Price.Units units(MappingReader fields) {
        return new Price.Units(
                fields.about("Is added to the cost of each request. It allows moderations, also if it is 0.")
                        .value("per-request", PER_MILLION.expecting(Money.EXPECTED)),
                new ByName<>(amounts(
                        fields.about("The price of one [image](reference/prices.md#images-speech-and-moderation), by"
                                + " `QUALITY/SIZE`. A name may end in `*`."),
                        "per-image",
                        "a mapping such as { \"hd/*\": 0.12, \"*\": 0.04 }",
                        (variant, place) -> name(fields, variant, place))),
                fields.about("The price of speech for a million characters of text.")
                        .value("per-million-characters", PER_MILLION),
                fields.about("The price of a minute of audio in transcriptions and translations.")
                        .value("per-minute", PER_MILLION.expecting(Money.EXPECTED)));
    }

    private static Price.Limits limits(MappingReader fields, String model, Tariff standard) {
        boolean isFree = standard.rates().values().stream().allMatch(rate -> rate == 0);
        return new Price.Limits(
                fields.about(
                                "The largest context that the provider accepts, in tokens, also with a beta header."
                                        + " No request reserves more input, and it bounds the cost of [images and files](reference/policies/budget.md#what-has-no-bound).")
                        .integer("max-input", 0, 1, 99_999_999),
                model.endsWith("*"),
                fields.about(
                                "The limit on output tokens that Weir writes into a request that has none. Longer responses"
                                        + " are cut, so give reasoning models at least 25000.",
                                "`4096`; none for a free model")
                        .integer("max-output", isFree ? 0 : 4096, 1, 99_999_999),
                fields.about("The field of chat completions in which that limit is written. Use"
                                + " `max_tokens` for a server that ignores the newer field.")
                        .valueOr("output-field", ValueType.either("max_tokens", "max_completion_tokens"), false));
    }

    /** A mapping of names to amounts. {@code check} reports a name that is not valid. */
    static Map<String, Long> amounts(
            MappingReader fields, String field, String expected, BiFunction<String, ConfigLocation, String> check) {
        Map<String, Long> amounts = new HashMap<>();
        fields.typedPairs(
                field,
                expected,
                ValueTypes.MONEY,
                (name, text, place) -> Money.parse(text)
                        .ifPresentOrElse(
                                amount -> amounts.put(check.apply(name, place), amount),
                                () -> fields.mistakes().add(place, "is not an amount", Money.EXPECTED)));
        return Map.copyOf(amounts);
    }

    static String name(MappingReader fields, String name, ConfigLocation place) {
        if (ByName.pattern(name).isEmpty()) {
            fields.mistakes().add(place, "is not a name", ByName.EXPECTED);
        }
        return name;
    }

    private static String tier(MappingReader fields, String name, ConfigLocation place) {
        if (!TIER.matcher(name).matches() || Usage.isUsual(name)) {
            fields.mistakes()
                    .add(
                            place,
                            "is not the name of another tier",
                            "a word in lower case, such as priority, flex, fast or us");
        }
        return name;
    }
}
