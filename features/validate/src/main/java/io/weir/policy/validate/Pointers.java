package io.weir.policy.validate;

import io.weir.config.json.JsonPointer;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** JSON Pointers (RFC 6901) and the references that carry them. */
final class Pointers {
    private Pointers() {}

    static String child(String pointer, String name) {
        return pointer + "/" + JsonPointer.escaped(name);
    }

    static String child(String pointer, int item) {
        return pointer + "/" + item;
    }

    /** The pointer of a local reference ({@code #/a/b}); null for other references. */
    static @Nullable String of(String reference) {
        if (!reference.equals("#") && !reference.startsWith("#/")) {
            return null;
        }
        try {
            return URLDecoder.decode(reference.substring(1).replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException badEscape) {
            return null;
        }
    }

    /** Replaces the value at a pointer, which must exist below the root. */
    static void replace(JsonNode root, String pointer, JsonNode value) {
        int slash = pointer.lastIndexOf('/');
        JsonNode parent = find(root, pointer.substring(0, slash));
        String name = pointer.substring(slash + 1).replace("~1", "/").replace("~0", "~");
        if (parent instanceof ObjectNode object) {
            object.set(name, value);
        } else if (parent instanceof ArrayNode array) {
            array.set(Integer.parseInt(name), value);
        }
    }

    /** Null if absent. */
    static @Nullable JsonNode find(JsonNode root, String pointer) {
        return JsonPointer.of(pointer).find(root);
    }
}
