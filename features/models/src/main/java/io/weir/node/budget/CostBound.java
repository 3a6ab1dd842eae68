package io.weir.node.budget;

import io.weir.node.models.ModelApi;
import io.weir.node.models.ModelRequest;
import io.weir.node.models.ModelRequest.InvalidException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The most that a request can cost. Pure. It rests on lists of what is known to be harmless, because providers keep adding fields.
 *
 * @param request with a limit on its output, and with the option that makes a stream report its usage
 * @param unbounded the fields, content and tools that can make it cost more
 * @param isFixed whether the amount is the cost, whatever the usage says
 * @param writtenLimit the limit on the output that the client has not sent; 0 if there is none
 */
record CostBound(ModelRequest request, long amount, List<String> unbounded, boolean isFixed, long writtenLimit) {
    /** For the text that a provider puts around the messages, and around tools and schemas. */
    private static final int TEMPLATE_TOKENS = 128;

    private static final int TOOL_TOKENS = 1024;

    private static final Set<String> PLAIN_FIELDS = words("""
            cache_control dimensions echo encoding_format frequency_penalty function_call functions include input instructions logit_bias
            logprobs messages metadata min_p model n best_of output_config output_format parallel_tool_calls presence_penalty
            prompt_cache_key prompt_cache_options prompt_cache_retention reasoning reasoning_effort repetition_penalty response_format
            safety_identifier seed stop stop_sequences store stream stream_options suffix system temperature text thinking tool_choice
            client_metadata context_management diagnostics max_tool_calls moderation
            tools top_k top_logprobs top_p truncation user verbosity
            contents systemInstruction system_instruction generationConfig generation_config toolConfig tool_config safetySettings
            safety_settings labels""");

    /** The fields that choose a price. They are plain with a word that has one. */
    private static final List<String> TIER_FIELDS = List.of("service_tier", "serviceTier", "speed", "inference_geo");

    /** What the settings of an account can choose for a request that says nothing. */
    private static final Map<String, List<String>> ACCOUNT_TIERS =
            Map.of("service_tier", List.of("priority", "scale"), "inference_geo", List.of("us"));

    private static final Set<String> AUDIO_FIELDS = words("audio modalities");

    /** Fields that are plain with these values. */
    private static final Set<String> PLAIN_VALUES = words("background=false modalities=text thread=create");

    private static final Set<String> TOOL_FIELDS = words(
            "tools functions response_format output_config output_format text generationConfig generation_config");

    private static final Set<String> PLAIN_PARTS = words("""
            text input_text output_text refusal message function_call function_call_output custom_tool_call custom_tool_call_output
            tool_use tool_result thinking redacted_thinking search_result apply_patch_call apply_patch_call_output
            local_shell_call local_shell_call_output shell_call shell_call_output local tool_reference
            mid_conv_system tool_addition tool_removal
            thought functionCall functionResponse function_response""");

    /** Input whose tokens are not in the body, but within the model's context. */
    private static final Set<String> HIDDEN_INPUT = words("""
            image image_url input_image images file file_url input_file document reasoning item_reference previous_response_id
            conversation thread compaction cachedContent cached_content inlineData inline_data fileData file_data thoughtSignature
            thought_signature""");

    private static final Pattern PLAIN_TOOLS = Pattern.compile(
            "function|custom|namespace|local|tool_reference|function(D|_d)eclarations|clear_(thinking|tool_uses)_\\d+");

    /** The client runs these too, but the provider adds their description. */
    private static final Pattern DESCRIBED_TOOLS =
            Pattern.compile("apply_patch|local_shell|shell|(bash|text_editor|memory)_\\d+");

    private static final int DESCRIPTION_TOKENS = 2048;

    private static Set<String> words(String text) {
        return Set.of(text.split("\\s+"));
    }

    /** The price lacks what the operation needs. */
    static final class NoPriceException extends Exception {
        private static final long serialVersionUID = 1L;

        /** @param fields those that would allow it */
        NoPriceException(String fields) {
            super(fields, null, false, false);
        }
    }

    static CostBound of(ModelRequest sent, Price price) throws InvalidException, NoPriceException {
        return switch (sent.api()) {
            case IMAGE, IMAGE_EDIT, SPEECH, TRANSCRIPTION, TRANSLATION, MODERATION -> MediaBound.of(sent, price);
            default -> ofText(sent, price);
        };
    }

    private static CostBound ofText(ModelRequest sent, Price price) throws InvalidException, NoPriceException {
        if (!price.has(TokenKind.INPUT)) {
            throw new NoPriceException("input and output");
        }
        ModelApi api = sent.api();
        OutputLimit limit = OutputLimit.of(sent, price.limits());
        List<String> unbounded = new ArrayList<>(limit.unbounded());
        boolean hasTools = false;
        for (String field : sent.fields()) {
            hasTools |= TOOL_FIELDS.contains(field);
            if (!isPlain(sent, field, price)) {
                unbounded.add(field);
            }
        }
        for (String part : sent.parts()) {
            if (!isPlainPart(api, part, price)) {
                unbounded.add(part);
            }
        }
        // A token has at least one byte.
        long input = (long) sent.bytes().length + TEMPLATE_TOKENS + (hasTools ? TOOL_TOKENS : 0);
        for (String tool : sent.tools()) {
            input += DESCRIBED_TOOLS.matcher(tool).matches() ? DESCRIPTION_TOKENS : 0;
        }
        Set<TokenKind> inputs = EnumSet.of(TokenKind.INPUT, TokenKind.CACHED_INPUT);
        long context = api == ModelApi.EMBEDDINGS ? 0 : price.limits().maxInput();
        if (context > 0 && unbounded.removeIf(HIDDEN_INPUT::contains)) {
            input = context;
            inputs.addAll(List.of(TokenKind.AUDIO_INPUT, TokenKind.IMAGE_INPUT));
        } else if (context > 0 && !price.limits().ofPattern()) {
            input = Math.min(input, context);
        }
        for (String tool : sent.tools()) {
            if (!PLAIN_TOOLS.matcher(tool).matches()
                    && !DESCRIBED_TOOLS.matcher(tool).matches()) {
                unbounded.add(tool);
            }
        }
        if (api != ModelApi.EMBEDDINGS) {
            inputs.add(TokenKind.CACHE_WRITE);
        }
        if (api == ModelApi.MESSAGES) {
            inputs.add(TokenKind.CACHE_WRITE_1H);
        }
        if (sent.parts().contains("input_audio")) {
            inputs.add(TokenKind.AUDIO_INPUT);
        }
        boolean speaks = sent.has("audio") || sent.text("modalities").equals("other");
        Set<TokenKind> outputs = EnumSet.of(TokenKind.OUTPUT);
        if (speaks || api.isGemini() && !limit.onlyText() && price.has(TokenKind.AUDIO_OUTPUT)) {
            outputs.add(TokenKind.AUDIO_OUTPUT);
        }
        if (!limit.onlyText() && price.has(TokenKind.IMAGE_OUTPUT)) {
            outputs.add(TokenKind.IMAGE_OUTPUT);
        }
        BigDecimal dearest = BigDecimal.ZERO;
        for (List<String> tiers : possibleTiers(sent, price)) {
            dearest = dearest.max(ofTokens(price, tiers, inputs, input, outputs, limit.tokens()));
        }
        long amount = Price.roundUp(dearest) + price.units().perRequest().orElse(0L);
        return new CostBound(limit.request(), amount, unbounded, false, limit.written());
    }

    /** Whatever kind the tokens turn out to be. */
    static BigDecimal ofTokens(
            Price price, List<String> tiers, Set<TokenKind> inputs, long input, Set<TokenKind> outputs, long output) {
        Tariff tariff = price.tariff(tiers);
        return tariff.highest(inputs, input)
                .multiply(BigDecimal.valueOf(Math.min(Price.MAX_TOKENS, input)))
                .add(tariff.highest(outputs, input).multiply(BigDecimal.valueOf(Math.min(Price.MAX_TOKENS, output))))
                .multiply(price.factor(tiers));
    }

    private static boolean isPlain(ModelRequest sent, String field, Price price) {
        String text = sent.text(field);
        if (TIER_FIELDS.contains(field)) {
            String tier = tier(sent, field, price);
            return !text.isEmpty() && Usage.isUsual(tier) || tier.equals("flex") || price.knows(tier);
        }
        return PLAIN_FIELDS.contains(field)
                || sent.api().outputLimits.contains(field)
                || sent.api() == ModelApi.COMPLETIONS && field.equals("prompt") && !sent.isList(field)
                || AUDIO_FIELDS.contains(field) && price.has(TokenKind.AUDIO_OUTPUT)
                || PLAIN_VALUES.contains(field + "=" + text);
    }

    /** Anthropic's compaction is a summary in plain text, and OpenAI's is encrypted. */
    private static boolean isPlainPart(ModelApi api, String part, Price price) {
        return PLAIN_PARTS.contains(part)
                || part.equals("compaction") && api == ModelApi.MESSAGES
                || part.equals("input_audio") && price.has(TokenKind.AUDIO_INPUT);
    }

    private static String tier(ModelRequest sent, String field, Price price) {
        return price.wordFor(sent.api(), sent.text(field).toLowerCase(Locale.ROOT));
    }

    /** A provider may also serve a request in the standard tier, in place of the one that it asks for. */
    private static List<List<String>> possibleTiers(ModelRequest sent, Price price) {
        List<List<String>> all = List.of(List.of());
        if (price.tiers().isEmpty() && price.factors().isEmpty()) {
            return all;
        }
        for (String field : TIER_FIELDS) {
            String asked = tier(sent, field, price);
            List<String> words = asked.isEmpty() || asked.equals("auto")
                    ? ACCOUNT_TIERS.getOrDefault(field, List.of())
                    : price.servedAs(sent.api(), asked);
            List<List<String>> more = new ArrayList<>(all);
            for (List<String> before : all) {
                words.forEach(word -> more.add(Stream.concat(before.stream(), Stream.of(word))
                        .distinct()
                        .toList()));
            }
            all = more;
        }
        return all;
    }

    /** What in the configuration would allow a feature that has no bound. */
    static String remedy(String feature) {
        String price = HIDDEN_INPUT.contains(feature)
                ? "max-input"
                : TIER_FIELDS.contains(feature)
                        ? "tiers or factors"
                        : AUDIO_FIELDS.contains(feature)
                                ? "audio-output"
                                : feature.equals("input_audio") ? "audio-input" : "";
        return (price.isEmpty() ? "" : price + " in the model's price, or ") + "\"" + feature + "\" in allow-unbounded";
    }
}
