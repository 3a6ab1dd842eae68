package io.weir.node.events;

import io.weir.protocol.json.DataFormat;
import java.nio.charset.StandardCharsets;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Something that has happened, before it has its place in the feed. */
record Event(String type, ObjectNode data) {

    static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    static JsonNode tree(Object value) {
        return DataFormat.JSON.tree(value);
    }

    static ObjectNode parse(byte[] json) {
        return (ObjectNode) DataFormat.JSON.decodeTree(json);
    }

    static byte[] bytes(JsonNode json) {
        return json.toString().getBytes(StandardCharsets.UTF_8);
    }
}
