package io.weir.node.models;

import io.weir.policy.api.UpstreamRequest;
import io.weir.protocol.http.value.PercentEncoding;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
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
    COUNT_OF_MESSAGE("/messages/count_tokens"),
    COMPACTION("/responses/compact"),
    IMAGE("/images/generations"),
    IMAGE_EDIT("/images/edits"),
    SPEECH("/audio/speech"),
    TRANSCRIPTION("/audio/transcriptions"),
    TRANSLATION("/audio/translations"),
    MODERATION("/moderations"),
    GEMINI(":generateContent"),
    GEMINI_STREAM(":streamGenerateContent"),
    COUNT_OF_CONTENT(":countTokens");

    /** Gemini's own API has the model in the path. */
    private static final Pattern MODEL_IN_PATH = Pattern.compile("/models/([\\w.@-]{1,200}):\\w+/?$");

    /** The operations that a route always reads. It reads the others only where they would be rejected otherwise. */
    private static final Set<ModelApi> BASIC = EnumSet.range(CHAT, COUNT_OF_MESSAGE);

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
                && BASIC.stream().anyMatch(api -> api.endsIn(path));
    }

    /** OpenAI's assistants have messages too, below a thread. */
    private boolean endsIn(String path) {
        return path.endsWith(suffix)
                && (!isGemini() || MODEL_IN_PATH.matcher(path).find())
                && !(this == MESSAGES && OF_THREAD.matcher(path).find());
    }

    static boolean isPlain(String path) {
        return PLAIN_PATH.matcher(path).matches();
    }

    static String withoutTrailingSlash(String path) {
        return path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
    }

    public boolean isFree() {
        return this == COUNT_OF_RESPONSE || this == COUNT_OF_MESSAGE || this == COUNT_OF_CONTENT;
    }

    /** Whether {@link Operations} can pass it unread. */
    public boolean isOptional() {
        return !BASIC.contains(this);
    }

    public boolean isGemini() {
        return suffix.startsWith(":");
    }

    /** Empty if the model is in the body. */
    String modelIn(String path) {
        Matcher model = MODEL_IN_PATH.matcher(path);
        return isGemini() && model.find() ? model.group(1) : "";
    }

    /** What precedes the operation in a path of it. */
    String basePath(String path) {
        return path.substring(0, path.lastIndexOf(isGemini() ? "/models/" : suffix));
    }

    String path(String basePath, String model) {
        return basePath + (isGemini() ? "/models/" + model : "") + suffix;
    }

    /** As {@code gen_ai.provider.name} of OpenTelemetry, which names the format. */
    String format() {
        return isGemini() ? "gcp.gen_ai" : this == MESSAGES || this == COUNT_OF_MESSAGE ? "anthropic" : "openai";
    }

    /** As {@code gen_ai.operation.name}. */
    String operation() {
        return switch (this) {
            case CHAT, RESPONSES, MESSAGES -> "chat";
            case COMPLETIONS -> "text_completion";
            case GEMINI, GEMINI_STREAM -> "generate_content";
            case COUNT_OF_RESPONSE, COUNT_OF_MESSAGE, COUNT_OF_CONTENT -> "count_tokens";
            default -> name().toLowerCase(Locale.ROOT);
        };
    }
}
