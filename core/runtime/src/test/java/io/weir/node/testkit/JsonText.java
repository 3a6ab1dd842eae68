package io.weir.node.testkit;

import io.weir.protocol.json.DataFormat;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Reads JSON where a checked exception cannot be thrown. */
public final class JsonText {
    private static final ObjectMapper JSON = DataFormat.JSON.mapper();

    private JsonText() {}

    public static JsonNode json(String text) {
        return JSON.readTree(text);
    }
}
