package io.weir.config.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An object or array that is being read. */
public final class JsonLevel {
    private static final int MAX_POINTER_LENGTH = 200;

    private final @Nullable JsonLevel parent;
    private final boolean object;
    private final JsonNode node;
    private final Set<String> names;
    private String name = "";
    private int count;

    /** @param wanted whether to build a tree */
    JsonLevel(@Nullable JsonLevel parent, boolean object, boolean wanted) {
        this.parent = parent;
        this.object = object;
        this.names = object ? new HashSet<>() : Set.of();
        if (!wanted) {
            node = NullNode.instance;
        } else {
            node = object ? JsonNodeFactory.instance.objectNode() : JsonNodeFactory.instance.arrayNode();
        }
    }

    @Nullable
    JsonLevel parent() {
        return parent;
    }

    boolean isObject() {
        return object;
    }

    JsonNode node() {
        return node;
    }

    /** Members or items so far. */
    int count() {
        return count;
    }

    /** Starts a member. Returns false for a duplicate name. */
    boolean name(String next) {
        name = next;
        count++;
        return names.add(next);
    }

    void put(JsonNode value) {
        if (!object) {
            count++;
        }
        if (node instanceof ObjectNode members) {
            members.set(name, value);
        } else if (node instanceof ArrayNode items) {
            items.add(value);
        }
    }

    /** The JSON Pointer (RFC 6901) of the last or {@code next} child of {@code level}; the root if it is null. */
    static String pointer(@Nullable JsonLevel level, boolean next) {
        StringBuilder pointer = new StringBuilder();
        for (JsonLevel at = level; at != null; at = at.parent) {
            int item = next && at == level ? at.count : at.count - 1;
            pointer.insert(0, "/" + (at.object ? JsonPointer.escaped(at.name) : String.valueOf(item)));
        }
        return shortened(pointer.toString());
    }

    /** Truncates, so that client input cannot inflate the error response. */
    public static String shortened(String pointer) {
        return pointer.length() <= MAX_POINTER_LENGTH ? pointer : pointer.substring(0, MAX_POINTER_LENGTH) + "...";
    }
}
