package io.weir.policy.transform.projection;

import com.dashjoin.jsonata.Jsonata;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import io.weir.config.json.BoundedJsonParser;
import io.weir.config.json.BoundedJsonParser.JsonNumber;
import io.weir.policy.transform.projection.Projection.JsonataValues;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Makes the values of {@link JsonataValues#of} from the tokens of a JSON text, without a tree. Each method returns null in any doubt. */
final class TokenValues {
    /** Such a text has fewer values than a tree may have. */
    private static final int MAX_BYTES = 1 << 20;

    private static final int MAX_INT_LENGTH = 9;

    private TokenValues() {}

    static @Nullable Object read(byte[] json, int depth) {
        if (json.length > MAX_BYTES || !BoundedJsonParser.isPlainUtf8(json)) {
            return null;
        }
        try (JsonParser parser = BoundedJsonParser.FACTORY.createParser(json)) {
            Object value = value(parser, parser.nextToken(), depth);
            return value != null && parser.nextToken() == null ? value : null;
        } catch (IOException malformed) {
            return null;
        }
    }

    private static @Nullable Object value(JsonParser parser, @Nullable JsonToken token, int levels) throws IOException {
        if (token == null) {
            return null;
        }
        return switch (token) {
            case START_OBJECT -> levels == 0 ? null : object(parser, levels - 1);
            case START_ARRAY -> levels == 0 ? null : array(parser, levels - 1);
            case VALUE_STRING -> text(parser.getText());
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> number(parser, token);
            case VALUE_TRUE, VALUE_FALSE -> token == JsonToken.VALUE_TRUE;
            default -> Jsonata.NULL_VALUE;
        };
    }

    private static @Nullable Object object(JsonParser parser, int levels) throws IOException {
        Map<String, Object> members = new LinkedHashMap<>();
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            Object value = value(parser, parser.nextToken(), levels);
            if (value == null || text(name) == null || members.put(name, value) != null) {
                return null;
            }
        }
        return members;
    }

    private static @Nullable Object array(JsonParser parser, int levels) throws IOException {
        List<Object> items = new ArrayList<>();
        for (JsonToken token = parser.nextToken(); token != JsonToken.END_ARRAY; token = parser.nextToken()) {
            Object item = value(parser, token, levels);
            if (item == null) {
                return null;
            }
            items.add(item);
        }
        return items;
    }

    private static @Nullable Object number(JsonParser parser, JsonToken token) throws IOException {
        if (token == JsonToken.VALUE_NUMBER_INT && parser.getTextLength() <= MAX_INT_LENGTH) {
            return parser.getIntValue();
        }
        JsonNode number = JsonNumber.of(parser.getText());
        return number == null ? null : JsonataValues.of(number);
    }

    /** Null if it has a lone surrogate. */
    private static @Nullable String text(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i)) && Character.isBmpCodePoint(text.codePointAt(i++))) {
                return null;
            }
        }
        return text;
    }
}
