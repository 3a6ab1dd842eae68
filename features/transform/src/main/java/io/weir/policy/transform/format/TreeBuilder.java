package io.weir.policy.transform.format;

import io.weir.config.json.BoundedJsonParser.JsonNumber;
import io.weir.protocol.http.value.Utf8;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ContainerNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** Builds a size- and depth-limited tree from parser events of any format. Single use. */
final class TreeBuilder {
    /** A value takes about 30 bytes in memory but may be one byte in the body. */
    static final int MAX_VALUES = 1_000_000;

    private final int depth;
    private final Deque<ContainerNode<?>> open = new ArrayDeque<>();
    private final Deque<String> names = new ArrayDeque<>();
    private @Nullable JsonNode root;
    private int values;
    /** By identity, which the steps keep. Null without byte strings. */
    private @Nullable IdentityHashMap<String, byte[]> byteStrings;

    /** @param depth the maximum nesting depth */
    TreeBuilder(int depth) {
        this.depth = depth;
    }

    void object() throws BodyFault {
        container(JsonNodeFactory.instance.objectNode());
    }

    void array() throws BodyFault {
        container(JsonNodeFactory.instance.arrayNode());
    }

    private void container(ContainerNode<?> container) throws BodyFault {
        if (open.size() >= depth) {
            throw tooDeep(depth);
        }
        put(container);
        open.push(container);
    }

    /** Closes the innermost container. */
    void close() {
        open.pop();
    }

    /** Whether {@link #name} or a value is expected. */
    boolean inObject() {
        return open.peek() instanceof ObjectNode;
    }

    /** Sets the name of the next member. */
    void name(String name) throws BodyFault {
        if (!(open.peek() instanceof ObjectNode object)) {
            throw BodyFault.malformed("A name is outside of an object");
        }
        if (object.has(name)) {
            throw BodyFault.malformed("A name appears twice in one object");
        }
        names.push(wellFormed(name));
    }

    void text(String text) throws BodyFault {
        put(StringNode.valueOf(wellFormed(text)));
    }

    /** A byte string, as a text in base64url. */
    void bytes(byte[] bytes) throws BodyFault {
        String text = new String(Base64.getUrlEncoder().withoutPadding().encode(bytes), StandardCharsets.ISO_8859_1);
        if (byteStrings == null) {
            byteStrings = new IdentityHashMap<>();
        }
        byteStrings.put(text, bytes);
        put(new StringNode(text));
    }

    /** The bytes of the texts that {@link #bytes} has made. An equal text from elsewhere is not among them. */
    Map<String, byte[]> byteStrings() {
        return byteStrings == null ? Map.of() : byteStrings;
    }

    /** @param text a number by RFC 8259 §6 */
    void number(String text) throws BodyFault {
        put(numberOf(text));
    }

    /** @param single whether the value was a 32-bit float */
    void real(double value, boolean single) throws BodyFault {
        if (!Double.isFinite(value)) {
            throw BodyFault.malformed("A number is infinite or NaN");
        }
        number(single ? Float.toString((float) value) : Double.toString(value));
    }

    static JsonNode numberOf(String text) throws BodyFault {
        return bounded(JsonNumber.of(text));
    }

    /** Like {@link #number}, for a body that stays JSON. */
    void numberAsWritten(String text) throws BodyFault {
        put(bounded(JsonNumber.asWritten(text)));
    }

    private static JsonNode bounded(@Nullable JsonNode number) throws BodyFault {
        if (number == null) {
            throw BodyFault.malformed("A number has more than 100 characters, or is beyond e999");
        }
        return number;
    }

    void put(JsonNode value) throws BodyFault {
        if (++values > MAX_VALUES) {
            throw tooMany();
        }
        ContainerNode<?> outer = open.peek();
        if (outer instanceof ObjectNode object) {
            object.set(names.pop(), value);
        } else if (outer instanceof ArrayNode array) {
            array.add(value);
        } else if (root != null) {
            throw BodyFault.malformed("The body has trailing data");
        } else {
            root = value;
        }
    }

    static BodyFault tooMany() {
        return BodyFault.malformed("The body has more than " + MAX_VALUES + " values");
    }

    static BodyFault tooDeep(int depth) {
        return BodyFault.malformed("The body nests deeper than " + depth + " levels");
    }

    /** Rejects lone surrogates, which UTF-8 cannot encode. */
    static String wellFormed(String text) throws BodyFault {
        if (!Utf8.canEncode(text)) {
            throw BodyFault.malformed("A string has a lone surrogate");
        }
        return text;
    }

    /** The finished tree. */
    JsonNode tree() throws BodyFault {
        if (!open.isEmpty()) {
            throw BodyFault.malformed("The body is truncated");
        }
        JsonNode whole = root;
        if (whole == null) {
            throw BodyFault.malformed("The body is empty");
        }
        return whole;
    }

    void nullValue() throws BodyFault {
        put(NullNode.instance);
    }
}
