package io.weir.node.mcp;

import io.weir.config.json.BoundedJsonParser;
import io.weir.config.json.JsonLimits;
import io.weir.node.state.McpCall;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.value.Utf8;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * One JSON-RPC message of a client. Whatever a server could read as another call is rejected. Pure.
 *
 * @param id null unless the client expects a response
 * @param method empty in a response
 * @param name what {@code Mcp-Name} repeats; null if the message has none
 * @param claimsAnswer whether it says that it repeats a call with the answer to a question
 * @param problem null if the message is valid
 */
record McpMessage(
        @Nullable JsonNode id,
        String method,
        @Nullable String name,
        boolean claimsAnswer,
        @Nullable Problem problem) {
    static final String CALL = "tools/call";
    static final String LIST = "tools/list";
    static final Problem INVALID = Problem.of(400, "mcp-request", "Invalid MCP request");
    static final Problem MISMATCH = Problem.of(400, "mcp-header-mismatch", "The headers and the body disagree");

    /** Of a request without a body. */
    static final McpMessage NONE = new McpMessage(null, "", null, false, null);

    private static final int MAX_NAME_LENGTH = 256;
    private static final int MAX_DEPTH = 256;
    private static final int ANY = Integer.MAX_VALUE;
    private static final JsonLimits LIMITS = new JsonLimits(MAX_DEPTH, ANY, ANY, ANY, ANY, false);
    private static final Set<String> MEMBERS = Set.of("jsonrpc", "id", "method", "params", "result", "error");
    private static final String BASE64_START = "=?base64?";
    private static final String BASE64_END = "?=";

    /** The parameter that {@code Mcp-Name} repeats, by method. */
    private static final Map<String, String> NAMED_BY = Map.of(
            CALL,
            "name",
            "prompts/get",
            "name",
            "resources/read",
            "uri",
            "tasks/get",
            "taskId",
            "tasks/update",
            "taskId",
            "tasks/cancel",
            "taskId",
            "events/poll",
            "name",
            "events/stream",
            "name",
            "events/subscribe",
            "name",
            "events/unsubscribe",
            "name");

    static McpMessage read(byte[] body) {
        Problem malformed = BoundedJsonParser.read(body, LIMITS, false).refused();
        if (malformed != null) {
            return new McpMessage(null, "", null, false, malformed);
        }
        try (JsonParser parser = BoundedJsonParser.FACTORY.createParser(ObjectReadContext.empty(), body)) {
            return parser.nextToken() == JsonToken.START_OBJECT
                    ? of(outline(parser, true))
                    : invalid(null, "Send one JSON-RPC message; batches are not supported.");
        } catch (JacksonException _) {
            return new McpMessage(null, "", null, false, BoundedJsonParser.NOT_JSON);
        }
    }

    /** The strings and numbers of an object and of its {@code params}. Other values, such as arguments, become null. */
    private static ObjectNode outline(JsonParser parser, boolean isMessage) {
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        for (String member = parser.nextName(); member != null; member = parser.nextName()) {
            JsonToken token = parser.nextToken();
            if (token == JsonToken.START_OBJECT && isMessage && member.equals("params")) {
                object.set(member, outline(parser, false));
            } else if (token == JsonToken.VALUE_STRING) {
                object.set(member, StringNode.valueOf(parser.getString()));
            } else if (token.isNumeric()) {
                object.set(member, BoundedJsonParser.JsonNumber.of(parser.getString()));
            } else {
                parser.skipChildren();
                object.set(member, NullNode.instance);
            }
        }
        return object;
    }

    private static McpMessage of(ObjectNode message) {
        JsonNode sentId = message.path("id");
        JsonNode id = message.has("method") && (sentId.isString() || sentId.isNumber()) ? sentId : null;
        if (!message.properties().stream().allMatch(member -> MEMBERS.contains(member.getKey()))) {
            return invalid(id, "A message has only the members jsonrpc, id, method, params, result and error.");
        }
        if (!"2.0".equals(message.path("jsonrpc").stringValue(null))) {
            return invalid(id, "jsonrpc must be \"2.0\".");
        }
        if (List.of("method", "result", "error").stream().filter(message::has).count() != 1) {
            return invalid(id, "A message has exactly one of method, result and error.");
        }
        if (!message.has("method")) {
            return NONE;
        }
        if (id == null && !(sentId instanceof MissingNode)) {
            return invalid(null, "id must be a string or a number.");
        }
        return request(id, message.path("method").stringValue(null), message.path("params"));
    }

    private static McpMessage request(@Nullable JsonNode id, @Nullable String method, JsonNode params) {
        if (method == null || !isName(method)) {
            return invalid(id, notAName("method"));
        }
        for (String known : List.of(CALL, LIST)) {
            if (!method.equals(known) && folded(method).equals(known)) {
                return invalid(id, "The method must be spelled " + known + ".");
            }
        }
        String parameter = NAMED_BY.get(method);
        if (parameter == null) {
            return new McpMessage(id, method, null, false, null);
        }
        Set<String> seen = new HashSet<>();
        for (Map.Entry<String, JsonNode> member : params.properties()) {
            if (!seen.add(folded(member.getKey()))) {
                return invalid(id, "params has names that differ only in case or punctuation.");
            }
        }
        String name = params.path(parameter).stringValue(null);
        return method.equals(CALL) && (name == null || !isName(name))
                ? invalid(id, notAName("params.name"))
                : new McpMessage(id, method, name, params.has("inputResponses") || params.has("requestState"), null);
    }

    /** Servers may cut a name at a control character, strip it, or replace half of a surrogate pair. */
    private static boolean isName(String text) {
        return !text.isEmpty()
                && text.length() <= MAX_NAME_LENGTH
                && text.strip().length() == text.length()
                && text.codePoints()
                        .noneMatch(c -> Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE);
    }

    private static String notAName(String place) {
        return place + " must be a string of 1 to " + MAX_NAME_LENGTH
                + " characters, without control characters or surrounding spaces.";
    }

    /** As lenient decoders compare names: Go's ignore case and may ignore {@code _} and {@code -}, and those in C stop at NUL. */
    private static String folded(String name) {
        int end = name.indexOf('\0');
        return (end < 0 ? name : name.substring(0, end))
                .replace("_", "")
                .replace("-", "")
                .toUpperCase(Locale.ROOT)
                .toLowerCase(Locale.ROOT);
    }

    private static McpMessage invalid(@Nullable JsonNode id, String expected) {
        return new McpMessage(id, "", null, false, INVALID.withDetail(expected));
    }

    /** Whether the server may respond with a question to the user. */
    boolean mayAsk() {
        return method.equals(CALL) || method.equals("prompts/get") || method.equals("resources/read");
    }

    McpCall call() {
        return new McpCall(method, method.equals(CALL) ? Objects.requireNonNull(name) : "");
    }

    /**
     * Compares the values of {@code Mcp-Method} and {@code Mcp-Name}, which clients before revision 2026-07-28 do not send.
     *
     * @return null if they agree with the message
     */
    @Nullable
    Problem mismatch(List<String> methods, List<String> names) {
        if (methods.size() > 1 || names.size() > 1) {
            return MISMATCH.withDetail("Send Mcp-Method and Mcp-Name at most once.");
        }
        if (!methods.isEmpty() && !methods.getFirst().equals(method)) {
            return MISMATCH.withDetail("Mcp-Method must be the method of the body.");
        }
        // Extensions define what the header means for their methods.
        boolean compared = !names.isEmpty() && (method.isEmpty() || NAMED_BY.containsKey(method));
        return compared && (name == null || !name.equals(decoded(names.getFirst())))
                ? MISMATCH.withDetail(
                        "Mcp-Name must be the name in the params of the body, in ASCII or as =?base64?...?=.")
                : null;
    }

    /** The text that a value of {@code Mcp-Name} stands for; null if it is malformed. */
    static @Nullable String decoded(String value) {
        if (!value.startsWith(BASE64_START)
                || !value.substring(BASE64_START.length()).endsWith(BASE64_END)) {
            return value.chars().allMatch(c -> c < 0x7f) ? value : null;
        }
        String encoded = value.substring(BASE64_START.length(), value.length() - BASE64_END.length());
        try {
            byte[] bytes = Base64.getDecoder().decode(encoded);
            return encoded.length() % 4 == 0 && Utf8.isValid(bytes) ? new String(bytes, StandardCharsets.UTF_8) : null;
        } catch (IllegalArgumentException _) {
            return null;
        }
    }
}
