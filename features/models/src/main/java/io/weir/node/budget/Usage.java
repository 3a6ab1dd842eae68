package io.weir.node.budget;

import static io.weir.node.budget.TokenKind.AUDIO_INPUT;
import static io.weir.node.budget.TokenKind.AUDIO_OUTPUT;
import static io.weir.node.budget.TokenKind.CACHED_INPUT;
import static io.weir.node.budget.TokenKind.CACHE_WRITE;
import static io.weir.node.budget.TokenKind.CACHE_WRITE_1H;
import static io.weir.node.budget.TokenKind.IMAGE_INPUT;
import static io.weir.node.budget.TokenKind.IMAGE_OUTPUT;
import static io.weir.node.budget.TokenKind.INPUT;
import static io.weir.node.budget.TokenKind.OUTPUT;

import io.weir.node.models.ModelApi;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The usage of a response, as its provider bills it. Pure. {@code UsageShapesTest} has the formats with their sources.
 *
 * @param steps one for each run of a model
 * @param tiers the words other than the usual ones, by the field that has them
 * @param seconds of audio
 * @param others the counts above zero that are neither tokens nor a breakdown of them, by their field
 * @param missing the input or the output, if the response has some but counts none
 */
record Usage(
        List<Step> steps,
        Map<String, String> tiers,
        BigDecimal seconds,
        Map<String, BigDecimal> others,
        @Nullable TokenKind missing) {
    private static final List<String> TIER_FIELDS =
            List.of("service_tier", "speed", "inference_geo", "serviceTier", "trafficType");
    private static final Set<String> USUAL_TIERS = Set.of(
            "", "auto", "default", "standard", "standard_only", "global", "not_available", "on_demand", "unspecified");

    private static final List<String> DETAILS =
            List.of("prompt_tokens_details", "input_tokens_details", "input_token_details");
    private static final List<String> OUTPUT_DETAILS = List.of("completion_tokens_details", "output_tokens_details");
    private static final List<String> CACHED = List.of(
            "cache_read_input_tokens",
            "prompt_cache_hit_tokens",
            "cached_tokens",
            "num_cached_tokens",
            "cached_prompt_tokens");
    private static final List<String> WRITTEN =
            List.of("cache_creation_input_tokens", "cache_write_tokens", "cache_creation_tokens");

    /** What is read as tokens or seconds, their breakdowns, times, the provider's own price, and a tool that has no fee. */
    private static final Pattern KNOWN = Pattern.compile(String.join(
            "|",
            "(prompt|input|completion|output|total|reasoning|prompt_cache_miss)_tokens",
            String.join("|", CACHED),
            String.join("|", WRITTEN),
            "\\w+_tokens?_details|cache_creation|claude_cache_creation_\\w+|iterations|seconds",
            "(prompt|candidates|thoughts|cachedContent|toolUsePrompt|total)TokenCount|\\w+TokensDetails",
            "\\w+_(time|ms|per_sec|per_second)|time_\\w+|latency_checkpoint|(\\w+_)?cost(_\\w+)?",
            "server_tool_use\\.web_fetch_requests"));

    /** The counts of most responses. They save the search in {@link #KNOWN}. */
    private static final Set<String> COMMON =
            Set.of("prompt_tokens", "completion_tokens", "input_tokens", "output_tokens", "total_tokens");

    private static final List<String> OUTPUT_COUNTS = List.of("completion_tokens", "output_tokens", "total_tokens");
    private static final Pattern DIGITS = Pattern.compile("\\d+");
    private static final Pattern UNPRINTABLE = Pattern.compile("[^!-~]");
    private static final String ON_DEMAND = "on_demand_";
    private static final TokenKind[] KINDS = TokenKind.values();
    private static final int MAX_DIGITS = 12;
    private static final int MAX_OTHERS = 20;

    /**
     * @param model empty for that of the request
     * @param isOther whether it is certainly not the request's model under another name
     */
    record Step(String model, boolean isOther, Map<TokenKind, Long> tokens) {
        long sum(Predicate<TokenKind> wanted) {
            long sum = 0;
            for (TokenKind kind : KINDS) {
                sum += wanted.test(kind) ? tokens.getOrDefault(kind, 0L) : 0;
            }
            return sum;
        }
    }

    static Usage read(ModelApi api, JsonNode usage) {
        List<Step> steps = new ArrayList<>();
        Map<String, BigDecimal> others = new TreeMap<>();
        boolean hasOwn = false;
        // The counts at the top repeat some iterations, and leave out compaction, advisors and declined attempts.
        for (JsonNode iteration : usage.path("iterations")) {
            String type = iteration.path("type").asString("");
            hasOwn |= type.equals("message") || type.equals("fallback_message");
            steps.add(new Step(word(iteration.path("model")), !type.equals("message"), tokens(api, iteration)));
            findOthers("", iteration, others);
        }
        if (!hasOwn) {
            steps.add(new Step("", false, api.isGemini() ? ofGemini(usage) : tokens(api, usage)));
        }
        findOthers("", usage, others);
        Map<String, String> tiers = new LinkedHashMap<>();
        for (String field : TIER_FIELDS) {
            String tier = word(usage.path(field)).toLowerCase(Locale.ROOT);
            tier = tier.startsWith(ON_DEMAND) ? tier.substring(ON_DEMAND.length()) : tier;
            if (!isUsual(tier) && !tiers.containsValue(tier)) {
                tiers.put(field, tier);
            }
        }
        return new Usage(steps, tiers, amount(usage.path("seconds")), others, null);
    }

    /** False if the operation generates text, and nothing says how much. Gemini leaves out counts that are zero. */
    static boolean statesOutput(ModelApi api, JsonNode usage) {
        for (String name : OUTPUT_COUNTS) {
            JsonNode count = usage.path(name);
            if (count.isNumber() ? count.asDouble(0) >= 0 : isDigits(count)) {
                return true;
            }
        }
        return api.outputLimits.isEmpty();
    }

    /** Notes each zero that cannot be true. Some servers write one for a count that they do not have. */
    Usage withMissingCounts(ModelApi api, boolean hasContent) {
        boolean generatesText = api.isGemini() || !api.outputLimits.isEmpty();
        boolean lacksInput = sum(TokenKind::isInput) == 0;
        return generatesText && (lacksInput || hasContent && sum(kind -> !kind.isInput()) == 0)
                ? new Usage(steps, tiers, seconds, others, lacksInput ? INPUT : OUTPUT)
                : this;
    }

    /** With the words for its tiers that the price has. */
    Usage inWordsOf(Price price, ModelApi api) {
        if (tiers.isEmpty()) {
            return this;
        }
        Map<String, String> words = new LinkedHashMap<>(tiers);
        words.replaceAll((_, tier) -> price.wordFor(api, tier));
        return new Usage(steps, words, seconds, others, missing);
    }

    static boolean isUsual(String tier) {
        return USUAL_TIERS.contains(tier);
    }

    long sum(Predicate<TokenKind> wanted) {
        long sum = 0;
        for (Step step : steps) {
            sum += step.sum(wanted);
        }
        return sum;
    }

    private static Map<TokenKind, Long> tokens(ModelApi api, JsonNode usage) {
        long cached = Math.max(highest(usage, CACHED), detail(usage, DETAILS, List.of("cached_tokens")));
        long forAnHour = Math.max(
                count(usage.path("cache_creation").path("ephemeral_1h_input_tokens")),
                count(usage.path("prompt_tokens_details")
                        .path("cache_creation_token_details")
                        .path("ephemeral_1h_input_tokens")));
        long written = Math.max(
                Math.max(highest(usage, WRITTEN), detail(usage, DETAILS, WRITTEN)),
                forAnHour + count(usage.path("cache_creation").path("ephemeral_5m_input_tokens")));
        long output = highest(usage, List.of("completion_tokens", "output_tokens"));
        long total = count(usage.path("total_tokens"));
        long prompt = count(usage.path("prompt_tokens"));
        long stated = prompt > 0 ? prompt : count(usage.path("input_tokens"));
        long ofCache = cached + written;
        // Anthropic's input_tokens leaves out the cache, and OpenAI's includes it. Other servers mix the two.
        boolean isApart = api == ModelApi.MESSAGES && prompt == 0
                || ofCache > stated
                || total == stated + ofCache + output && total != stated + output + reasoning(usage);
        long input = isApart ? stated : stated - ofCache;
        // Some servers count reasoning, or the input of embeddings, only in the total.
        if (api == ModelApi.EMBEDDINGS) {
            input = Math.max(input, total - output - ofCache);
        } else {
            output = Math.max(output, total - input - ofCache);
        }

        Map<TokenKind, Long> tokens = new EnumMap<>(TokenKind.class);
        tokens.put(INPUT, input);
        tokens.put(CACHED_INPUT, cached);
        tokens.put(CACHE_WRITE, written - forAnHour);
        tokens.put(CACHE_WRITE_1H, forAnHour);
        tokens.put(OUTPUT, output);
        boolean hears = api == ModelApi.TRANSCRIPTION || api == ModelApi.TRANSLATION;
        boolean draws = api == ModelApi.IMAGE || api == ModelApi.IMAGE_EDIT;
        long inputText = detail(usage, DETAILS, List.of("text_tokens"));
        long outputText = detail(usage, OUTPUT_DETAILS, List.of("text_tokens"));
        move(tokens, AUDIO_INPUT, hears ? input - inputText : detail(usage, DETAILS, List.of("audio_tokens")));
        move(tokens, IMAGE_INPUT, detail(usage, DETAILS, List.of("image_tokens")));
        move(
                tokens,
                AUDIO_OUTPUT,
                api == ModelApi.SPEECH ? output : detail(usage, OUTPUT_DETAILS, List.of("audio_tokens")));
        move(
                tokens,
                IMAGE_OUTPUT,
                draws ? output - outputText : detail(usage, OUTPUT_DETAILS, List.of("image_tokens")));
        return tokens;
    }

    private static long reasoning(JsonNode usage) {
        return Math.max(
                count(usage.path("reasoning_tokens")), detail(usage, OUTPUT_DETAILS, List.of("reasoning_tokens")));
    }

    private static Map<TokenKind, Long> ofGemini(JsonNode usage) {
        long input = count(usage.path("promptTokenCount")) + count(usage.path("toolUsePromptTokenCount"));
        long cached = Math.min(input, count(usage.path("cachedContentTokenCount")));
        long output = Math.max(
                count(usage.path("candidatesTokenCount")) + count(usage.path("thoughtsTokenCount")),
                count(usage.path("totalTokenCount")) - input);
        Map<TokenKind, Long> tokens =
                new EnumMap<>(Map.of(INPUT, input - cached, CACHED_INPUT, cached, OUTPUT, output));
        move(tokens, AUDIO_INPUT, modality(usage, "prompt", "AUDIO") - modality(usage, "cache", "AUDIO"));
        move(tokens, AUDIO_OUTPUT, modality(usage, "candidates", "AUDIO"));
        move(tokens, IMAGE_OUTPUT, modality(usage, "candidates", "IMAGE"));
        return tokens;
    }

    private static long modality(JsonNode usage, String part, String modality) {
        return usage.path(part + "TokensDetails")
                .valueStream()
                .filter(detail -> detail.path("modality").asString("").equals(modality))
                .mapToLong(detail -> count(detail.path("tokenCount")))
                .sum();
    }

    /** Takes tokens out of the plain input or output. */
    private static void move(Map<TokenKind, Long> tokens, TokenKind kind, long wanted) {
        long moved = Math.max(0, Math.min(wanted, tokens.getOrDefault(kind.plain(), 0L)));
        tokens.merge(kind.plain(), -moved, Long::sum);
        tokens.put(kind, moved);
    }

    private static void findOthers(String path, JsonNode value, Map<String, BigDecimal> others) {
        if (!path.isEmpty() && (COMMON.contains(path) || KNOWN.matcher(path).matches())) {
            return;
        }
        if (value.isArray()) {
            value.forEach(item -> findOthers(path, item, others));
        } else if (value.isObject()) {
            value.properties()
                    .forEach(member -> findOthers(
                            printable((path.isEmpty() ? "" : path + ".") + member.getKey()),
                            member.getValue(),
                            others));
        } else if (amount(value).signum() > 0) {
            others.merge(others.size() < MAX_OTHERS ? path : "(more)", amount(value), BigDecimal::max);
        }
    }

    private static long detail(JsonNode usage, List<String> objects, List<String> names) {
        long highest = 0;
        for (int i = 0; i < objects.size(); i++) {
            highest = Math.max(highest, highest(usage.path(objects.get(i)), names));
        }
        return highest;
    }

    private static long highest(JsonNode object, List<String> names) {
        long highest = 0;
        for (int i = 0; i < names.size(); i++) {
            highest = Math.max(highest, count(object.path(names.get(i))));
        }
        return highest;
    }

    private static long count(JsonNode value) {
        return (long) Math.ceil(number(value));
    }

    /** Some servers write numbers as strings. */
    private static BigDecimal amount(JsonNode value) {
        double number = number(value);
        return number > 0 ? BigDecimal.valueOf(number) : BigDecimal.ZERO;
    }

    private static double number(JsonNode value) {
        double number =
                value.isNumber() || isDigits(value) && value.asString("").length() <= MAX_DIGITS
                        ? value.asDouble(0)
                        : 0;
        return number > 0 ? Math.min((double) Price.MAX_TOKENS, number) : 0;
    }

    private static boolean isDigits(JsonNode value) {
        return value.isString() && DIGITS.matcher(value.stringValue()).matches();
    }

    private static String word(JsonNode value) {
        return value.isString() ? printable(value.asString("")) : "";
    }

    /** The provider's words appear in the status and in logs. */
    private static String printable(String text) {
        return COMMON.contains(text)
                ? text
                : UNPRINTABLE
                        .matcher(text.substring(0, Math.min(200, text.length())))
                        .replaceAll("?");
    }
}
