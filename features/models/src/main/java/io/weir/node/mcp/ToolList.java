package io.weir.node.mcp;

import io.weir.config.adapt.JsonBody;
import io.weir.config.json.BoundedJsonParser;
import io.weir.config.json.JsonLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A message of a server, which may hold a page of tools. The page is recognized by its form, because a resumed stream does not say
 * which request a result belongs to. Pure, and for single use.
 */
final class ToolList {
    private static final int ANY = Integer.MAX_VALUE;
    private static final JsonLimits LIMITS = new JsonLimits(256, ANY, ANY, ANY, ANY, true);

    private final byte[] text;
    private final Optional<JsonNode> tree;

    /** Several only in a batch, which revision 2025-03-26 allows. */
    private final List<ObjectNode> results;

    private ToolList(byte[] text, Optional<JsonNode> tree, List<ObjectNode> results) {
        this.text = text;
        this.tree = tree;
        this.results = results;
    }

    /** Empty if the text may hold tools that cannot be filtered. */
    static Optional<ToolList> read(byte[] text) {
        if (!hasObject(text)) {
            return Optional.of(
                    new ToolList(text, Optional.empty(), List.of())); // such as the empty event that starts a stream
        }
        JsonNode tree = BoundedJsonParser.read(text, LIMITS, true).tree();
        if (tree == null) {
            return Optional.empty();
        }
        List<ObjectNode> results = new ArrayList<>();
        for (JsonNode message : tree.isArray() ? tree : List.of(tree)) {
            if (message.path("result") instanceof ObjectNode result && result.has("tools")) {
                if (!result.path("tools").isArray()) {
                    return Optional.empty();
                }
                results.add(result);
            }
        }
        return Optional.of(new ToolList(text, Optional.of(tree), results));
    }

    private static boolean hasObject(byte[] text) {
        for (byte next : text) {
            if (next == '{') {
                return true;
            }
        }
        return false;
    }

    /** Of the message, in bytes. */
    int size() {
        return text.length;
    }

    List<String> names() {
        List<String> names = new ArrayList<>();
        results.forEach(result -> result.path("tools").forEach(tool -> names.add(name(tool))));
        names.removeIf(String::isEmpty);
        return names;
    }

    private static String name(JsonNode tool) {
        return Objects.requireNonNullElse(tool.path("name").stringValue(null), "");
    }

    /** The message with only these tools. One without a list is unchanged. */
    byte[] with(Set<String> allowed) {
        for (ObjectNode result : results) {
            JsonNode all = result.path("tools");
            ArrayNode kept = result.putArray("tools");
            for (JsonNode tool : all) {
                if (allowed.contains(name(tool))) {
                    kept.add(tool);
                }
            }
            // Also if nothing was removed: another caller may be allowed less.
            if (result.has("cacheScope") || result.has("ttlMs")) {
                result.put("cacheScope", "private");
            }
        }
        return results.isEmpty() ? text : JsonBody.bytes(tree.orElseThrow());
    }
}
