package io.weir.node.auth.token;

import io.weir.protocol.json.JsonFactories;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/** Parses untrusted JSON objects. Rejects duplicate names, which parsers resolve differently (RFC 8725 §2.4). */
final class StrictJson {
    private static final int MAX_DEPTH = 20;
    private static final int MAX_NUMBER_LENGTH = 40;
    private static final JsonMapper MAPPER = JsonMapper.builder(JsonFactories.builder()
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNestingDepth(MAX_DEPTH)
                            .maxNumberLength(MAX_NUMBER_LENGTH)
                            .build())
                    .build())
            .addModule(new SimpleModule().addDeserializer(Number.class, new ExactNumbers()))
            .build();
    private static final ObjectReader OBJECTS = MAPPER.readerFor(new TypeReference<Map<String, Object>>() {});

    private StrictJson() {}

    static byte[] bytes(Map<String, ?> object) {
        return MAPPER.writeValueAsBytes(object);
    }

    /** Null if the text is not a valid object. */
    static @Nullable Map<String, Object> object(byte[] text) {
        try {
            return OBJECTS.readValue(text);
        } catch (JacksonException | NumberFormatException malformed) {
            return null;
        }
    }

    /** Keeps all digits. Integers are longs where they fit, the only integer type in CEL. */
    private static final class ExactNumbers extends ValueDeserializer<Number> {
        @Override
        public Number deserialize(JsonParser parser, DeserializationContext context) {
            if (parser.hasToken(JsonToken.VALUE_NUMBER_FLOAT)) {
                return parser.getDecimalValue();
            }
            return parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER
                    ? parser.getBigIntegerValue()
                    : Long.valueOf(parser.getLongValue());
        }
    }
}
