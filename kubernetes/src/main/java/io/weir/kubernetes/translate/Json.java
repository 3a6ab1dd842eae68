package io.weir.kubernetes.translate;

import io.weir.protocol.hash.Sha256;
import io.weir.protocol.json.DataFormat;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Reads and builds JSON trees. */
final class Json {

    private Json() {}

    static byte[] bytes(JsonNode tree) {
        return DataFormat.JSON.bytes(tree);
    }

    /** The reverse of {@link #bytes}. */
    static JsonNode parse(byte[] json) {
        return DataFormat.JSON.decodeTree(json);
    }

    /** From names and values in turn. Empty optionals, lists and maps are left out. */
    static ObjectNode mapping(Object... pairs) {
        return with(JsonNodeFactory.instance.objectNode(), pairs);
    }

    /** Adds to a mapping, as {@link #mapping} does. */
    static ObjectNode with(ObjectNode target, Object... pairs) {
        for (int i = 0; i < pairs.length; i += 2) {
            Object value = pairs[i + 1] instanceof Optional<?> optional ? optional.orElse(null) : pairs[i + 1];
            if (value != null
                    && !(value instanceof Collection<?> list && list.isEmpty())
                    && !(value instanceof Map<?, ?> map && map.isEmpty())) {
                target.set((String) pairs[i], node(value));
            }
        }
        return target;
    }

    static JsonNode node(Object value) {
        JsonNodeFactory nodes = JsonNodeFactory.instance;
        return switch (value) {
            case JsonNode tree -> tree;
            case Collection<?> list -> {
                ArrayNode array = nodes.arrayNode();
                list.forEach(item -> array.add(node(item)));
                yield array;
            }
            case Map<?, ?> map -> {
                ObjectNode object = nodes.objectNode();
                map.forEach((name, item) -> object.set(name.toString(), node(item)));
                yield object;
            }
            case Integer number -> nodes.numberNode(number);
            case Long number -> nodes.numberNode(number);
            default -> value instanceof Boolean flag ? nodes.booleanNode(flag) : nodes.stringNode(value.toString());
        };
    }

    /** The items of a list; none if it is missing. */
    static List<JsonNode> items(JsonNode list) {
        return list.isArray() ? list.valueStream().toList() : List.of();
    }

    static List<String> texts(JsonNode list) {
        return items(list).stream().map(each -> each.asString("")).toList();
    }

    /** Empty if the value is missing or the empty text. */
    static Optional<String> text(JsonNode value) {
        return Optional.of(value.asString("")).filter(text -> !text.isEmpty());
    }

    static Optional<JsonNode> unlessEmpty(JsonNode value) {
        return value.isEmpty() ? Optional.empty() : Optional.of(value);
    }

    /** 64 bits of SHA-256, for names. */
    static String digest(String text) {
        return Sha256.hex(text).substring(0, 16);
    }
}
