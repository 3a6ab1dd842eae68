package io.weir.policy.transform.projection;

import com.dashjoin.jsonata.Jsonata;
import io.weir.config.json.BoundedJsonParser.JsonNumber;
import io.weir.config.json.JsonTokens;
import io.weir.config.json.JsonTokens.MalformedException;
import io.weir.policy.transform.projection.Projection.JsonataValues;
import io.weir.protocol.http.value.Utf8;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;

/** Makes the values of {@link JsonataValues#of} from the tokens of a JSON text, without a tree. Each method returns null in any doubt. */
final class TokenValues {
    /** Such a text has fewer values than a tree may have. */
    private static final int MAX_BYTES = 1 << 20;

    private final JsonataValues values;

    TokenValues(JsonataValues values) {
        this.values = values;
    }

    @Nullable
    Object read(byte[] json, int depth) {
        if (json.length > MAX_BYTES) {
            return null;
        }
        JsonTokens tokens = new JsonTokens(json);
        try {
            Object value = value(tokens, tokens.nextValue(), depth);
            return value != null && tokens.isAtEnd() ? value : null;
        } catch (MalformedException malformed) {
            return null;
        }
    }

    private @Nullable Object value(JsonTokens tokens, JsonToken token, int levels) throws MalformedException {
        return switch (token) {
            case START_OBJECT -> levels == 0 ? null : object(tokens, levels - 1);
            case START_ARRAY -> levels == 0 ? null : array(tokens, levels - 1);
            case VALUE_STRING -> tokens.isPlain() || Utf8.canEncode(tokens.text()) ? tokens.text() : null;
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> number(tokens, token);
            case VALUE_TRUE, VALUE_FALSE -> token == JsonToken.VALUE_TRUE;
            default -> Jsonata.NULL_VALUE;
        };
    }

    private @Nullable Object object(JsonTokens tokens, int levels) throws MalformedException {
        Map<String, Object> members = new LinkedHashMap<>();
        for (String name = tokens.nextName(); name != null; name = tokens.nextName()) {
            Object value = value(tokens, tokens.nextValue(), levels);
            if (value == null || members.put(name, value) != null) {
                return null;
            }
        }
        return members;
    }

    private @Nullable Object array(JsonTokens tokens, int levels) throws MalformedException {
        List<Object> items = new ArrayList<>();
        for (JsonToken token = tokens.nextItem(); token != null; token = tokens.nextItem()) {
            Object item = value(tokens, token, levels);
            if (item == null) {
                return null;
            }
            items.add(item);
        }
        return items;
    }

    private @Nullable Object number(JsonTokens tokens, JsonToken token) {
        JsonNode number = token == JsonToken.VALUE_NUMBER_INT ? tokens.number() : null;
        if (number != null && number.isInt() && number.intValue() != 0) {
            return number.numberValue(); // JSON has only one spelling for it
        }
        number = JsonNumber.asWritten(tokens.text());
        return number == null ? null : values.of(number);
    }
}
