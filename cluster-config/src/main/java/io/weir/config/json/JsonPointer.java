package io.weir.config.json;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** A JSON Pointer (RFC 6901), compiled. Immutable. */
public final class JsonPointer {
    private static final int MAX_INDEX_LENGTH = 9;

    private final String[] tokens;

    private JsonPointer(String[] tokens) {
        this.tokens = tokens;
    }

    /** Parses a pointer, which must be valid. */
    public static JsonPointer of(String text) {
        return new JsonPointer(tokens(text));
    }

    /** The unescaped reference tokens. */
    public static String[] tokens(String text) {
        String[] tokens = text.isEmpty() ? new String[0] : text.substring(1).split("/", -1);
        for (int i = 0; i < tokens.length; i++) {
            tokens[i] = tokens[i].replace("~1", "/").replace("~0", "~");
        }
        return tokens;
    }

    /** Escapes a reference token (§3). */
    public static String escaped(String token) {
        return token.replace("~", "~0").replace("/", "~1");
    }

    public boolean isRoot() {
        return tokens.length == 0;
    }

    /** Whether it leads into this member of the root. */
    public boolean startsWith(String member) {
        return tokens.length > 0 && tokens[0].equals(member);
    }

    /** The last token: a member name or an array index. */
    public String last() {
        return tokens[tokens.length - 1];
    }

    /** Null if the target does not exist. */
    public @Nullable JsonNode find(JsonNode root) {
        return find(root, tokens.length);
    }

    /** The target's parent, or null if it does not exist. */
    public @Nullable JsonNode parent(JsonNode root) {
        return find(root, tokens.length - 1);
    }

    private @Nullable JsonNode find(JsonNode root, int depth) {
        JsonNode at = root;
        for (int i = 0; i < depth && at != null; i++) {
            at = child(at, tokens[i]);
        }
        return at;
    }

    private static @Nullable JsonNode child(JsonNode of, String token) {
        if (of instanceof ObjectNode object) {
            return object.get(token);
        }
        int index = of instanceof ArrayNode array ? index(token, array.size()) : -1;
        return index < 0 ? null : of.get(index);
    }

    /** Parses an array index without leading zeros (RFC 6901 §4); -1 if invalid or not below {@code end}. */
    public static int index(String token, int end) {
        if (token.isEmpty() || token.length() > MAX_INDEX_LENGTH || token.length() > 1 && token.charAt(0) == '0') {
            return -1;
        }
        int index = 0;
        for (int i = 0; i < token.length(); i++) {
            char c = token.charAt(i);
            if (c < '0' || c > '9') {
                return -1;
            }
            index = index * 10 + c - '0';
        }
        return index < end ? index : -1;
    }
}
