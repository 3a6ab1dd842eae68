package io.weir.config.adapt;

import io.weir.protocol.json.DataFormat;
import tools.jackson.databind.JsonNode;

/** Parses and serializes JSON bodies. */
public final class JsonBody {
    private JsonBody() {}

    /** Parses a JSON literal from the configuration. */
    public static JsonNode constant(String json) {
        return DataFormat.EXACT_JSON.decodeTree(json);
    }

    /** UTF-8. Surrogates are escaped, so that a lone one survives. */
    public static byte[] bytes(JsonNode body) {
        return DataFormat.EXACT_JSON.bytes(body);
    }
}
