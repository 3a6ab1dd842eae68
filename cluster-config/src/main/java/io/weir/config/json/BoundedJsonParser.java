package io.weir.config.json;

import io.weir.protocol.http.Problem;
import io.weir.protocol.http.Problem.Fault;
import io.weir.protocol.http.value.Utf8;
import io.weir.protocol.json.JsonFactories;
import java.math.BigDecimal;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.DecimalNode;
import tools.jackson.databind.node.DoubleNode;
import tools.jackson.databind.node.IntNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Parses JSON (RFC 8259) within limits in one pass, building a tree only on request. Strict, so that backends cannot
 * read it differently: valid UTF-8 only, no trailing data, no duplicate names. Single use.
 */
public final class BoundedJsonParser {
    /** For a body that cannot be decoded before it is parsed. */
    public static final Problem NOT_IN_CHARSET =
            Problem.of(400, "malformed-json", "Invalid JSON").withDetail("The body is not in its declared encoding");

    public static final Problem NOT_JSON = Problem.of(400, "malformed-json", "Invalid JSON");

    public static final Problem LIMITS = Problem.of(400, "json-limits", "The JSON body exceeds the limits");

    /** Jackson's name table is shared, and clients could flood it. */
    public static final JsonFactory FACTORY = JsonFactories.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(JsonFactories.MAX_DEPTH)
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .maxNumberLength(1_000)
                    .build())
            .build();

    private final JsonLimits limits;
    private final boolean wanted;
    private final Numbers numbers;
    private @Nullable JsonLevel level;
    private int depth;
    private @Nullable JsonNode root;
    private @Nullable Problem refused;

    private enum Numbers {
        VALUES,
        SIGNED_ZEROS,
        AS_WRITTEN
    }

    private BoundedJsonParser(JsonLimits limits, boolean wanted, Numbers numbers) {
        this.limits = limits;
        this.wanted = wanted;
        this.numbers = numbers;
    }

    /** {@code refused} is null for valid input; {@code tree} is then set if it was requested. */
    public record Result(@Nullable JsonNode tree, @Nullable Problem refused) {}

    /** @param tree whether to build a tree */
    public static Result read(byte[] text, JsonLimits limits, boolean tree) {
        return read(text, new BoundedJsonParser(limits, tree, Numbers.VALUES));
    }

    /** Builds a tree in which a negative zero is a double, because neither int nor BigDecimal has one. */
    public static Result readWithSignedZeros(byte[] text, JsonLimits limits) {
        return read(text, new BoundedJsonParser(limits, true, Numbers.SIGNED_ZEROS));
    }

    /** Builds a tree that is written as JSON again; see {@link JsonNumber#asWritten}. */
    public static Result readAsWritten(byte[] text, JsonLimits limits) {
        return read(text, new BoundedJsonParser(limits, true, Numbers.AS_WRITTEN));
    }

    private static Result read(byte[] text, BoundedJsonParser reading) {
        if (!isPlainUtf8(text)) {
            return new Result(null, NOT_JSON.withDetail("The body is not UTF-8"));
        }
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), text)) {
            reading.read(parser);
        } catch (JacksonException e) {
            reading.refused = malformed(e.getLocation());
        }
        return new Result(reading.refused == null ? reading.root : null, reading.refused);
    }

    /** Prevents encoding detection: other encodings show in the first bytes. The parser skips a UTF-8 BOM (RFC 8259 §8.1). */
    public static boolean isPlainUtf8(byte[] text) {
        for (int i = 0; i < Math.min(4, text.length); i++) {
            if (text[i] == 0) {
                return false;
            }
        }
        return Utf8.isValid(text);
    }

    /** Omits the parser's message, which quotes the input. */
    private static Problem malformed(@Nullable TokenStreamLocation at) {
        return at == null ? NOT_JSON : NOT_JSON.withDetail("Line " + at.getLineNr() + ", column " + at.getColumnNr());
    }

    private void read(JsonParser parser) {
        boolean begun = false;
        for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
            if (begun && level == null) {
                refused = malformed(parser.currentTokenLocation());
            } else {
                take(parser, token);
            }
            if (refused != null) {
                return;
            }
            begun = true;
        }
        if (!begun) {
            refused = NOT_JSON.withDetail("The body is empty");
        }
    }

    private void take(JsonParser parser, JsonToken token) {
        switch (token) {
            case START_OBJECT, START_ARRAY -> open(token == JsonToken.START_OBJECT);
            case END_OBJECT, END_ARRAY -> close();
            case PROPERTY_NAME -> name(parser.currentName());
            case VALUE_STRING -> {
                if (parser.getStringLength() > limits.string()) {
                    refuse("is longer than " + limits.string() + " characters");
                } else {
                    put(wanted ? StringNode.valueOf(parser.getString()) : NullNode.instance);
                }
            }
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> number(parser.getString());
            case VALUE_TRUE, VALUE_FALSE -> put(BooleanNode.valueOf(token == JsonToken.VALUE_TRUE));
            default -> put(NullNode.instance);
        }
    }

    private void number(String text) {
        JsonNode number = numbers == Numbers.AS_WRITTEN ? JsonNumber.asWritten(text) : JsonNumber.of(text);
        if (number == null) {
            refuse(JsonNumber.EXPECTED);
        } else if (numbers == Numbers.SIGNED_ZEROS
                && text.charAt(0) == '-'
                && number.decimalValue().signum() == 0) {
            put(DoubleNode.valueOf(-0.0));
        } else {
            put(number);
        }
    }

    private void open(boolean object) {
        if (depth == limits.depth()) {
            refuse("nests deeper than " + limits.depth() + " levels");
            return;
        }
        JsonLevel inner = new JsonLevel(level, object, wanted);
        put(inner.node());
        if (refused == null) {
            level = inner;
            depth++;
        }
    }

    private void close() {
        JsonLevel inner = level;
        if (inner != null) {
            level = inner.parent();
            depth--;
        }
    }

    private void name(String name) {
        JsonLevel object = level;
        if (object == null) {
            return;
        }
        if (name.length() > limits.name()) {
            refusal(object.parent(), false, "has a name longer than " + limits.name() + " characters");
        } else if (!object.name(name) && !limits.duplicates()) {
            refused = NOT_JSON.withDetail("A name appears twice")
                    .withErrors(List.of(Fault.at(JsonLevel.pointer(object, false), "appears twice")));
        } else if (object.count() > limits.members()) {
            refusal(object.parent(), false, "has more than " + limits.members() + " members");
        }
    }

    private void put(JsonNode value) {
        JsonLevel outer = level;
        if (outer == null) {
            root = value;
            return;
        }
        outer.put(value);
        if (!outer.isObject() && outer.count() > limits.items()) {
            refusal(outer.parent(), false, "has more than " + limits.items() + " items");
        }
    }

    private void refuse(String what) {
        refusal(level, true, what);
    }

    private void refusal(@Nullable JsonLevel at, boolean next, String what) {
        refused = LIMITS.withErrors(List.of(Fault.at(JsonLevel.pointer(at, next), what)));
    }

    /** An object or array that is being read. */
    public static final class JsonLevel {
        private static final int MAX_POINTER_LENGTH = 200;

        private final @Nullable JsonLevel parent;
        private final boolean object;
        private final JsonNode node;
        /** Only of an object that gets no tree. */
        private final Set<String> names;

        private String name = "";
        private int count;

        /** @param wanted whether to build a tree */
        JsonLevel(@Nullable JsonLevel parent, boolean object, boolean wanted) {
            this.parent = parent;
            this.object = object;
            this.names = object && !wanted ? new HashSet<>() : Set.of();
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
            return node instanceof ObjectNode members ? !members.has(next) : names.add(next);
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

    /**
     * Parses JSON numbers exactly, where the library would use doubles. Bounded, because arithmetic on {@code 1e999999999}
     * would take minutes.
     */
    public static final class JsonNumber {
        static final String EXPECTED = "is a number of more than 100 characters, or beyond e999";
        private static final int MAX_LENGTH = 100;
        private static final int MAX_INT_LENGTH = 9;
        private static final int MAX_EXPONENT = 999;

        private JsonNumber() {}

        /** Null when it is out of bounds. {@code text} is a number by RFC 8259 §6. */
        public static @Nullable JsonNode of(String text) {
            int length = text.length();
            if (length > MAX_LENGTH) {
                return null;
            }
            boolean whole = true;
            for (int i = 0; i < length; i++) {
                char c = text.charAt(i);
                if (c == 'e' || c == 'E') {
                    return scaled(text, i);
                }
                whole &= c != '.';
            }
            return whole && length <= MAX_INT_LENGTH
                    ? IntNode.valueOf(Integer.parseInt(text))
                    : DecimalNode.valueOf(new BigDecimal(text));
        }

        /** Like {@link #of}, for a number that is written as JSON again. It keeps spellings such as {@code -0} and {@code 1e3}. */
        public static @Nullable JsonNode asWritten(String text) {
            JsonNode number = of(text);
            boolean isKept = number == null
                    || (number.isInt()
                            ? !text.equals("-0")
                            : number.asString("").equals(text));
            return isKept ? number : DecimalNode.valueOf(new Spelled(text));
        }

        /** Jackson writes a decimal by its {@code toString}. */
        private static final class Spelled extends BigDecimal {
            private static final long serialVersionUID = 1L;

            private final String text;

            Spelled(String text) {
                super(text);
                this.text = text;
            }

            @Override
            public String toString() {
                return text;
            }
        }

        /** Whether the text is a number by RFC 8259 §6 whose exponent has at most so many digits. */
        public static boolean isValid(String text, int maxExponentDigits) {
            int at = text.startsWith("-") ? 1 : 0;
            int whole = digits(text, at);
            if (whole == at || whole > at + 1 && text.charAt(at) == '0') {
                return false;
            }
            at = whole;
            if (at < text.length() && text.charAt(at) == '.') {
                int fraction = digits(text, at + 1);
                if (fraction == at + 1) {
                    return false;
                }
                at = fraction;
            }
            if (at < text.length() && (text.charAt(at) | 0x20) == 'e') {
                at++;
                at += at < text.length() && (text.charAt(at) == '+' || text.charAt(at) == '-') ? 1 : 0;
                int exponent = digits(text, at);
                if (exponent == at || exponent - at > maxExponentDigits) {
                    return false;
                }
                at = exponent;
            }
            return at == text.length();
        }

        private static int digits(String text, int from) {
            int at = from;
            while (at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9') {
                at++;
            }
            return at;
        }

        private static @Nullable JsonNode scaled(String text, int exponentAt) {
            int digits = exponentAt + 1;
            if (text.charAt(digits) == '+' || text.charAt(digits) == '-') {
                digits++;
            }
            while (digits < text.length() - 1 && text.charAt(digits) == '0') {
                digits++;
            }
            boolean near =
                    text.length() - digits <= 3 && Integer.parseInt(text, digits, text.length(), 10) <= MAX_EXPONENT;
            return near ? DecimalNode.valueOf(new BigDecimal(text)) : null;
        }
    }
}
