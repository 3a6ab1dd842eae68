package io.weir.node.budget;

import io.weir.node.models.ModelApi;
import io.weir.node.models.ModelRequest;
import io.weir.node.models.ModelRequest.InvalidException;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The most tokens that a request for text can produce. Pure.
 *
 * @param request with a limit, and with the option that makes a stream report its usage
 * @param tokens of all choices
 * @param written the limit for one choice if the client has sent none; otherwise 0
 * @param unbounded the options whose output the limit may not cover
 * @param onlyText whether it rules out images and audio. If it says nothing, the model decides
 */
record OutputLimit(ModelRequest request, long tokens, long written, List<String> unbounded, boolean onlyText) {
    static OutputLimit of(ModelRequest sent, Price.Limits limits) throws InvalidException {
        ModelApi api = sent.api();
        if (api.isGemini()) {
            return ofGemini(sent, limits);
        }
        if (api == ModelApi.COMPACTION) { // it takes no limit
            return new OutputLimit(sent, limits.maxOutput(), 0, List.of(), true);
        }
        // That fills Anthropic's cache. Other servers take 0 for no limit.
        boolean wantsNone = api == ModelApi.MESSAGES && sent.text("max_tokens").equals("0");
        long asked = 0;
        for (String field : wantsNone ? List.<String>of() : api.outputLimits) {
            asked = Math.max(asked, sent.positiveNumber(field));
        }
        long written = asked > 0 || wantsNone || api.outputLimits.isEmpty() ? 0 : limits.maxOutput();
        ModelRequest request = sent;
        if (api == ModelApi.CHAT && limits.onlyMaxTokens() && !sent.has("max_tokens") && asked + written > 0) {
            request = sent.withNumber("max_tokens", asked + written).without("max_completion_tokens");
        } else if (written > 0) {
            request = sent.withNumber(api.outputLimits.getFirst(), written);
        }
        if ((api == ModelApi.CHAT || api == ModelApi.COMPLETIONS) && sent.isStream() && !sent.asksForUsage()) {
            request = request.withUsage();
        }
        long choices = Math.max(1, Math.max(sent.positiveNumber("n"), sent.positiveNumber("best_of")));
        boolean runsSeveral = !Set.of("", "standard").contains(sent.text("reasoning"));
        return new OutputLimit(
                request,
                choices * (asked + written),
                written,
                runsSeveral ? List.of("reasoning.mode") : List.of(),
                sent.text("modalities").equals("text"));
    }

    /** Gemini takes each name in two spellings. */
    private static OutputLimit ofGemini(ModelRequest sent, Price.Limits limits) throws InvalidException {
        String field = sent.has("generation_config") ? "generation_config" : "generationConfig";
        JsonNode config = sent.json(field);
        if (!sent.has("contents")
                || sent.has("generation_config") && sent.has("generationConfig")
                || !(config.isObject() || config.isMissingNode())) {
            throw new InvalidException("The body must have \"contents\", and at most one object \"generationConfig\".");
        }
        long asked = Math.max(positive(config, "maxOutputTokens"), positive(config, "max_output_tokens"));
        long choices = Math.max(1, Math.max(positive(config, "candidateCount"), positive(config, "candidate_count")));
        List<JsonNode> modalities = Stream.of("responseModalities", "response_modalities")
                .flatMap(name -> config.path(name).isValueNode()
                        ? Stream.of(config.path(name))
                        : config.path(name).valueStream())
                .filter(modality -> !modality.isNull())
                .toList();
        boolean asksForMedia =
                modalities.stream().anyMatch(modality -> !modality.asString("").equalsIgnoreCase("text"));
        boolean onlyText = !asksForMedia && !modalities.isEmpty();
        List<String> unbounded = asksForMedia ? List.of("responseModalities") : List.of();
        if (asked > 0 || limits.maxOutput() == 0) {
            return new OutputLimit(sent, choices * asked, 0, unbounded, onlyText);
        }
        ObjectNode limited = config instanceof ObjectNode own ? own : JsonNodeFactory.instance.objectNode();
        limited.put("maxOutputTokens", limits.maxOutput()).remove("max_output_tokens");
        return new OutputLimit(
                sent.withObject(field, limited), choices * limits.maxOutput(), limits.maxOutput(), unbounded, onlyText);
    }

    /** 0 if the field is missing or null. */
    private static long positive(JsonNode config, String field) throws InvalidException {
        JsonNode value = config.path(field);
        if (config.hasNonNull(field) && !(value.isInt() && value.asInt(0) > 0 && value.asInt(0) <= 99_999_999)) {
            throw new InvalidException("\"" + field + "\" must be a whole number from 1 to 99999999.");
        }
        return value.asLong(0);
    }
}
