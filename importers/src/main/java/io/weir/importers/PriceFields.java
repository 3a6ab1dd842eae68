package io.weir.importers;

import static io.weir.importers.Draft.map;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Converts the price of one model from the catalogue of LiteLLM or of models.dev to the fields of {@code prices}. */
final class PriceFields {
    /** A higher limit would make each request without one reserve too much. */
    private static final long MAX_OUTPUT = 32_768;

    /** Catalogues list the context that a model has without a beta header, and the prices of the longer one. */
    private static final long LONG_CONTEXT = 1_048_576;

    /** Writing to a cache costs at most this many times the input. */
    private static final BigDecimal PLAUSIBLE = BigDecimal.valueOf(4);

    private static final Map<String, String> OF_LITELLM = Map.ofEntries(
            Map.entry("input_cost_per_token", "input"),
            Map.entry("output_cost_per_token", "output"),
            Map.entry("cache_read_input_token_cost", "cached-input"),
            Map.entry("input_cost_per_token_cache_hit", "cached-input"),
            Map.entry("cache_creation_input_token_cost", "cache-write"),
            Map.entry("cache_creation_input_token_cost_above_1hr", "cache-write-1h"),
            Map.entry("input_cost_per_audio_token", "audio-input"),
            Map.entry("output_cost_per_audio_token", "audio-output"),
            Map.entry("input_cost_per_image_token", "image-input"),
            Map.entry("output_cost_per_image_token", "image-output"));
    private static final Map<String, String> OF_MODELS_DEV = Map.of(
            "input", "input",
            "output", "output",
            "cache_read", "cached-input",
            "cache_write", "cache-write",
            "input_audio", "audio-input",
            "output_audio", "audio-output");

    /** The field, the thousands of tokens above which it applies, and the tier. */
    private static final Pattern RATE = Pattern.compile("(" + String.join("|", OF_LITELLM.keySet())
            + ")(?:_above_(\\d{1,4})k_tokens)?(?:_(priority|flex|ultrafast|balanced))?");

    /** The prices of tokens by tier, which is empty for the standard, and by the input above which they apply. */
    private final Map<String, TreeMap<Long, Map<String, BigDecimal>>> rates = new TreeMap<>();

    private final Map<String, Object> others = map();
    private final Set<String> lost = new TreeSet<>();
    /** The fields whose price is no number, or is missing. */
    private final Set<String> unreadable = new TreeSet<>();

    private final Statement model;

    private PriceFields(Statement model) {
        this.model = model;
    }

    /** Whether a field of LiteLLM is a price. */
    static boolean isPrice(Statement field) {
        return field.name.contains("cost");
    }

    /**
     * Empty if it has no price that Weir can use.
     *
     * @param images the prices of its images by quality and size, which LiteLLM lists as models of their own
     */
    static Map<String, Object> ofLitellm(Statement model, Map<String, BigDecimal> images) {
        PriceFields price = new PriceFields(model);
        String mode = model.child("mode").value();
        boolean draws = mode.startsWith("image_");
        Map<String, BigDecimal> perImage = new TreeMap<>(images);
        for (Statement field : model.children) {
            Matcher rate = RATE.matcher(field.name);
            if (rate.matches()) {
                long above = rate.group(2) == null ? 0 : 1000 * Long.parseLong(rate.group(2));
                price.rate(
                        Objects.requireNonNullElse(rate.group(3), ""),
                        above,
                        OF_LITELLM.getOrDefault(rate.group(1), ""),
                        price.read(field, 6));
            } else if (draws && field.name.matches("(in|out)put_cost_per_image")) {
                price.read(field, 0).ifPresent(each -> perImage.merge("*", each, BigDecimal::max));
            } else {
                price.readOther(field, mode);
            }
        }
        if (draws && !perImage.isEmpty()) {
            // The provider may choose any quality and size that the request leaves open.
            perImage.put("*", Collections.max(perImage.values()));
            price.others.put("per-image", perImage);
        }
        if (mode.equals("moderation")) {
            price.others.putIfAbsent("per-request", BigDecimal.ZERO);
        }
        if (mode.equals("audio_transcription") && !price.others.containsKey("per-minute")) {
            Map<String, BigDecimal> standard = price.standard();
            Optional.ofNullable(standard.get("input")).ifPresent(input -> standard.putIfAbsent("audio-input", input));
        }
        if (mode.matches("chat|completion|responses")) {
            price.requireBoth("input_cost_per_token", "output_cost_per_token");
        }
        return price.fields(model.child("max_input_tokens"), model.child("max_output_tokens"));
    }

    private void readOther(Statement field, String mode) {
        if (field.name.equals("input_cost_per_character") && mode.equals("audio_speech")) {
            read(field, 6).ifPresent(price -> others.put("per-million-characters", price));
        } else if (field.name.equals("input_cost_per_second") && mode.equals("audio_transcription")) {
            read(field, 3).ifPresent(price -> others.put("per-minute", money(price.multiply(new BigDecimal("0.06")))));
        } else if (field.name.equals("input_cost_per_request")) {
            read(field, 0).ifPresent(price -> others.put("per-request", price));
        } else if (field.name.equals("provider_specific_entry")) {
            field.children.forEach(tier -> read(tier, 0)
                    .ifPresent(factor -> Draft.nested(others, "factors").put(tier.name, factor)));
        } else if (field.name.equals("search_context_cost_per_query")
                && model.child("litellm_provider").value().equals("anthropic")) {
            read(field.child("search_context_size_medium"), 0)
                    .ifPresent(fee -> others.put("fees", map("server_tool_use.web_search_requests", fee)));
        } else if (field.name.equals("tiered_pricing")) {
            for (Statement range : field.children) {
                long above = range.child("range").children.stream()
                        .findFirst()
                        .flatMap(from -> number(from, 0))
                        .orElse(BigDecimal.ZERO)
                        .longValue();
                OF_LITELLM.forEach((name, own) -> rate("", above, own, read(range.child(name), 6)));
            }
        } else if (isPrice(field) && !isHarmless(field)) {
            lost.add(field.name);
        }
    }

    /** Weir passes no batches, and some fields repeat others. */
    private boolean isHarmless(Statement field) {
        return field.name.matches(".*_batch(es|_requests)|.*_dbu_.*")
                || field.children.isEmpty()
                        && number(field, 6).orElse(BigDecimal.ONE).signum() == 0
                || field.name.equals("output_cost_per_second")
                        && field.value()
                                .equals(model.child("input_cost_per_second").value())
                || field.name.equals("output_cost_per_reasoning_token")
                        && field.value()
                                .equals(model.child("output_cost_per_token").value());
    }

    static Map<String, Object> ofModelsDev(Statement model) {
        PriceFields price = new PriceFields(model);
        Statement cost = model.child("cost");
        price.readModelsDev("", cost);
        model.child("experimental").child("modes").children.forEach(mode -> {
            Statement body = mode.child("provider").child("body");
            price.readModelsDev(
                    body.child("service_tier").isPresent()
                            ? body.child("service_tier").value()
                            : mode.name,
                    mode.child("cost"));
        });
        if (cost.child("reasoning").isPresent()
                && !cost.child("reasoning").value().equals(cost.child("output").value())) {
            price.lost.add("reasoning");
        }
        price.requireBoth("cost.input", "cost.output");
        Statement limit = model.child("limit");
        return price.fields(limit.child(limit.child("input").isPresent() ? "input" : "context"), limit.child("output"));
    }

    private void readModelsDev(String tier, Statement cost) {
        Map<Long, Statement> byInput = new HashMap<>(Map.of(0L, cost));
        for (Statement raised : cost.child("tiers").children) {
            number(raised.child("tier").child("size"), 0).ifPresent(size -> byInput.put(size.longValue(), raised));
        }
        if (byInput.size() == 1) {
            byInput.put(200_000L, cost.child("context_over_200k"));
        }
        byInput.forEach((above, prices) ->
                OF_MODELS_DEV.forEach((name, own) -> rate(tier, above, own, read(prices.child(name), 0))));
    }

    /** As {@link #number}, and notes a price that cannot be read. */
    private Optional<BigDecimal> read(Statement field, int powerOfTen) {
        Optional<BigDecimal> price = number(field, powerOfTen);
        if (price.isEmpty() && field.isPresent()) {
            unreadable.add(field.name);
        }
        return price;
    }

    /** A model that reads and writes text must have both prices, or none. A missing one is not 0. */
    private void requireBoth(String input, String output) {
        Map<String, BigDecimal> standard = standard();
        if (standard.containsKey("input") != standard.containsKey("output") && unreadable.isEmpty()) {
            unreadable.add(standard.containsKey("input") ? output : input);
        }
    }

    private void rate(String tier, long above, String field, Optional<BigDecimal> value) {
        value.ifPresent(price -> at(tier, above).put(field, price));
    }

    private Map<String, BigDecimal> standard() {
        return at("", 0);
    }

    private Map<String, BigDecimal> at(String tier, long above) {
        return rates.computeIfAbsent(tier, _ -> new TreeMap<>()).computeIfAbsent(above, _ -> new TreeMap<>());
    }

    private Map<String, Object> fields(Statement maxInput, Statement maxOutput) {
        if (!unreadable.isEmpty()) {
            model.impossible("it is left out, because " + String.join(" and ", unreadable)
                    + " cannot be read (expected a number such as 0.00001)");
            return Map.of();
        }
        Map<String, Object> fields = map();
        Map<String, BigDecimal> standard = standard();
        boolean byUnits =
                others.keySet().stream().anyMatch(field -> field.matches("per-(image|minute|million-characters)"));
        if (standard.values().stream().anyMatch(rate -> rate.signum() > 0)
                || standard.containsKey("input") && !byUnits) {
            standard.putIfAbsent("input", standard.getOrDefault("image-input", BigDecimal.ZERO));
            standard.putIfAbsent("output", standard.getOrDefault("image-output", BigDecimal.ZERO));
            fields.putAll(tariff(""));
            rates.keySet().stream()
                    .filter(tier -> !tier.isEmpty() && tier.matches("[a-z0-9_-]{1,40}"))
                    .forEach(tier -> Draft.nested(fields, "tiers").put(tier, tariff(tier)));
        } else {
            others.remove("factors");
        }
        if (fields.isEmpty() && !byUnits && !others.containsKey("per-request")) {
            return Map.of();
        }
        fields.putAll(others);
        long context = number(maxInput, 0).orElse(BigDecimal.ZERO).longValue();
        long output = Math.min(
                MAX_OUTPUT, number(maxOutput, 0).orElse(BigDecimal.ZERO).longValue());
        long longest = rates.getOrDefault("", new TreeMap<>()).keySet().stream().reduce(0L, Math::max);
        if (context > 0 && context <= longest) {
            context = Math.max(LONG_CONTEXT, 2 * longest);
            model.differs("it has a price beyond its max_input_tokens, so max-input is " + context);
        }
        BigDecimal input = standard.getOrDefault("input", BigDecimal.ZERO);
        Stream.of("cache-write", "cache-write-1h")
                .filter(field -> Optional.ofNullable(standard.get(field))
                        .filter(rate -> rate.signum() > 0)
                        .filter(rate -> rate.compareTo(input) < 0 || rate.compareTo(input.multiply(PLAUSIBLE)) > 0)
                        .isPresent())
                .forEach(field -> model.differs("its " + field + " is unusual beside its input; check it"));
        if (context > 0 && context < 100_000_000) {
            fields.put("max-input", context);
        }
        // Servers reject a limit that leaves no room for the input.
        if (output > 1) {
            fields.put("max-output", context > 1 ? Math.min(output, context / 2) : output);
        }
        if (!lost.isEmpty()) {
            model.differs("Weir does not count " + String.join(", ", lost));
        }
        return fields;
    }

    /** What a tier or a long context leaves out changes in the same proportion as the input. */
    private Map<String, Object> tariff(String tier) {
        Map<String, BigDecimal> base = completed(at(tier, 0), standard());
        Map<String, Object> fields = ordered(base);
        List<Object> longContext = new ArrayList<>();
        rates.getOrDefault(tier, new TreeMap<>()).tailMap(1L).forEach((above, raised) -> {
            Map<String, Object> item = map("above", above);
            item.putAll(ordered(completed(raised, base)));
            longContext.add(item);
        });
        fields.putAll(map("long-context", longContext));
        return fields;
    }

    private static Map<String, BigDecimal> completed(Map<String, BigDecimal> given, Map<String, BigDecimal> base) {
        BigDecimal before = base.getOrDefault("input", BigDecimal.ZERO);
        BigDecimal after = given.getOrDefault("input", before);
        Map<String, BigDecimal> all = new HashMap<>(given);
        base.forEach((field, rate) -> all.putIfAbsent(
                field,
                field.matches("cache.*") && before.signum() > 0
                        ? money(rate.multiply(after).divide(before, MathContext.DECIMAL64))
                        : rate));
        return all;
    }

    private static Map<String, Object> ordered(Map<String, BigDecimal> rates) {
        Map<String, Object> fields = map(
                "input",
                rates.getOrDefault("input", BigDecimal.ZERO),
                "output",
                rates.getOrDefault("output", BigDecimal.ZERO));
        fields.putAll(new TreeMap<>(rates));
        return fields;
    }

    /** Empty unless it is a number from 0 to a billion. */
    static Optional<BigDecimal> number(Statement field, int powerOfTen) {
        return Optional.of(field.value())
                .filter(text -> text.matches("\\d{1,9}(\\.\\d{0,40})?([eE]-\\d{1,2})?"))
                .map(text -> money(new BigDecimal(text).movePointRight(powerOfTen)));
    }

    /** With at most six decimals, and written without an exponent. */
    private static BigDecimal money(BigDecimal amount) {
        BigDecimal rounded = amount.setScale(6, RoundingMode.HALF_UP).stripTrailingZeros();
        return rounded.setScale(Math.max(0, rounded.scale()));
    }
}
