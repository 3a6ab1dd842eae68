package io.weir.node.models;

import io.weir.policy.api.UpstreamRequest;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The operations of model APIs whose requests and usage Weir can read. They are known by the end of their path. */
public enum ModelApi {
    CHAT("/chat/completions", "max_completion_tokens", "max_tokens"),
    COMPLETIONS("/completions", "max_tokens"),
    RESPONSES("/responses", "max_output_tokens"),
    EMBEDDINGS("/embeddings"),
    MESSAGES("/messages", "max_tokens"),
    COUNT_OF_RESPONSE("/responses/input_tokens"),
    COUNT_OF_MESSAGE("/messages/count_tokens");

    /** Without escapes and parameters, which a backend may read in another way. */
    private static final Pattern PLAIN_PATH = Pattern.compile("[\\w./:@-]*");

    private static final ModelApi[] ALL = values();

    public final String suffix;

    /** The fields that limit the output, the usual one first. */
    public final List<String> outputLimits;

    ModelApi(String suffix, String... outputLimits) {
        this.suffix = suffix;
        this.outputLimits = List.of(outputLimits);
    }

    /** Null for any other request. */
    public static @Nullable ModelApi of(UpstreamRequest request) {
        String path = request.path();
        for (ModelApi api : ALL) {
            if (path.endsWith(api.suffix)) {
                return request.method().equals("POST")
                                && PLAIN_PATH.matcher(path).matches()
                        ? api
                        : null;
            }
        }
        return null;
    }

    public boolean isFree() {
        return this == COUNT_OF_RESPONSE || this == COUNT_OF_MESSAGE;
    }
}
