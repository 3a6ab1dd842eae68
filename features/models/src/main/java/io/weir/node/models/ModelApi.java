package io.weir.node.models;

import io.weir.policy.api.UpstreamRequest;
import io.weir.protocol.http.value.PercentEncoding;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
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

    private static final Pattern OF_THREAD = Pattern.compile("/threads/[\\w-]+/messages$");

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
        String path = withoutTrailingSlash(request.path());
        for (ModelApi api : ALL) {
            if (api.endsIn(path)) {
                return request.method().equals("POST") && isPlain(path) ? api : null;
            }
        }
        return null;
    }

    /** Whether a lenient backend could take the request for one of these operations, although {@link #of} does not. */
    static boolean resembles(UpstreamRequest request) {
        String method = request.method();
        String path = PercentEncoding.decodeBytes(request.path(), false)
                .toLowerCase(Locale.ROOT)
                .replace('\\', '/')
                .replaceAll(";[^/]*", "")
                .replaceAll("/+", "/")
                .replaceFirst("(\\.\\w*)?[/.\\s]*$", "");
        return (method.equals("POST") || method.equals("PUT") || method.equals("PATCH"))
                && Stream.of(ALL).anyMatch(api -> api.endsIn(path));
    }

    /** OpenAI's assistants have messages too, below a thread. */
    private boolean endsIn(String path) {
        return path.endsWith(suffix)
                && !(this == MESSAGES && OF_THREAD.matcher(path).find());
    }

    static boolean isPlain(String path) {
        return PLAIN_PATH.matcher(path).matches();
    }

    static String withoutTrailingSlash(String path) {
        return path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
    }

    public boolean isFree() {
        return this == COUNT_OF_RESPONSE || this == COUNT_OF_MESSAGE;
    }
}
