package io.weir.node.budget;

import io.weir.node.models.ModelApi;
import io.weir.node.models.ModelRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The most that a request can cost. Pure. It rests on lists of what is known to be harmless, because providers keep adding fields.
 *
 * @param request with a limit on its output, and with the option that makes a stream report its usage
 * @param unbounded the fields, content and tools that can make it cost more
 */
record CostBound(ModelRequest request, long amount, List<String> unbounded) {
    /** For the text that a provider puts around the messages, and around tools and schemas. */
    private static final int TEMPLATE_TOKENS = 128;

    private static final int TOOL_TOKENS = 1024;

    private static final Set<String> PLAIN_FIELDS = words(
            """
            cache_control dimensions echo encoding_format frequency_penalty function_call functions include input instructions logit_bias
            logprobs messages metadata min_p model n best_of output_config output_format parallel_tool_calls presence_penalty
            prompt_cache_key prompt_cache_options prompt_cache_retention reasoning reasoning_effort repetition_penalty response_format
            safety_identifier seed stop stop_sequences store stream stream_options suffix system temperature text thinking tool_choice
            client_metadata context_management max_tool_calls
            tools top_k top_logprobs top_p truncation user verbosity""");

    /** Fields that are plain with these values. */
    private static final Set<String> PLAIN_VALUES = words(
            """
            background=false modalities=text speed=standard inference_geo=global service_tier=auto service_tier=default
            service_tier=flex service_tier=standard_only thread=create""");

    private static final Set<String> TOOL_FIELDS =
            words("tools functions response_format output_config output_format text");

    private static final Set<String> PLAIN_PARTS = words(
            """
            text input_text output_text refusal message function_call function_call_output custom_tool_call custom_tool_call_output
            tool_use tool_result thinking redacted_thinking search_result apply_patch_call apply_patch_call_output
            local_shell_call local_shell_call_output""");

    /** Input whose tokens are not in the body, but within the model's context. */
    private static final Set<String> HIDDEN_INPUT = words(
            """
            image image_url input_image images file file_url input_file document reasoning item_reference previous_response_id
            conversation thread""");

    private static final Pattern PLAIN_TOOLS =
            Pattern.compile("function|custom|namespace|clear_(thinking|tool_uses)_\\d+");

    /** The client runs these too, but the provider adds their description. */
    private static final Pattern DESCRIBED_TOOLS =
            Pattern.compile("apply_patch|local_shell|(bash|text_editor|memory)_\\d+");

    private static final int DESCRIPTION_TOKENS = 2048;

    private static Set<String> words(String text) {
        return Set.of(text.split("\\s+"));
    }

    static CostBound of(ModelApi api, ModelRequest sent, Price price) throws ModelRequest.InvalidException {
        ModelRequest request = bounded(api, sent, price);
        List<String> unbounded = new ArrayList<>();
        boolean hasTools = false;
        for (String field : request.fields()) {
            hasTools |= TOOL_FIELDS.contains(field);
            boolean plain = PLAIN_FIELDS.contains(field)
                    || api.outputLimits.contains(field)
                    || api == ModelApi.COMPLETIONS && field.equals("prompt") && !request.isList(field)
                    || PLAIN_VALUES.contains(field + "=" + request.text(field));
            if (!plain) {
                unbounded.add(field);
            }
        }
        request.parts().stream().filter(part -> !PLAIN_PARTS.contains(part)).forEach(unbounded::add);
        // A token has at least one byte.
        long input = (long) sent.bytes().length
                + TEMPLATE_TOKENS
                + (hasTools ? TOOL_TOKENS : 0)
                + DESCRIPTION_TOKENS
                        * request.tools().stream()
                                .filter(DESCRIBED_TOOLS.asMatchPredicate())
                                .count();
        if (price.maxInput() > 0 && api != ModelApi.EMBEDDINGS) {
            input = unbounded.removeIf(HIDDEN_INPUT::contains) ? price.maxInput() : Math.min(input, price.maxInput());
        }
        request.tools().stream()
                .filter(PLAIN_TOOLS
                        .asMatchPredicate()
                        .or(DESCRIBED_TOOLS.asMatchPredicate())
                        .negate())
                .forEach(unbounded::add);
        long choices = Math.max(1, Math.max(request.positiveNumber("n"), request.positiveNumber("best_of")));
        return new CostBound(request, price.atMost(api, input, choices * outputLimit(api, request)), unbounded);
    }

    static boolean isHiddenInput(String feature) {
        return HIDDEN_INPUT.contains(feature);
    }

    private static long outputLimit(ModelApi api, ModelRequest request) throws ModelRequest.InvalidException {
        long limit = 0;
        for (String field : api.outputLimits) {
            limit = Math.max(limit, request.positiveNumber(field));
        }
        return limit;
    }

    private static ModelRequest bounded(ModelApi api, ModelRequest sent, Price price)
            throws ModelRequest.InvalidException {
        ModelRequest request = sent;
        long limit = outputLimit(api, sent);
        if (api == ModelApi.CHAT && price.onlyMaxTokens() && !sent.has("max_tokens")) {
            request = sent.withNumber("max_tokens", limit == 0 ? price.maxOutput() : limit);
        } else if (limit == 0 && !api.outputLimits.isEmpty()) {
            request = sent.withNumber(api.outputLimits.get(0), price.maxOutput());
        }
        boolean optional = api == ModelApi.CHAT || api == ModelApi.COMPLETIONS;
        return optional && sent.text("stream").equals("true") && !sent.asksForUsage() ? request.withUsage() : request;
    }
}
