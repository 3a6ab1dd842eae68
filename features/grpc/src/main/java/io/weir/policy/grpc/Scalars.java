package io.weir.policy.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.weir.config.json.BoundedJsonParser.JsonNumber;
import io.weir.policy.grpc.InvalidFieldException.InputLocation;
import io.weir.protocol.http.value.Utf8;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.StringNode;

/** Parses scalar values according to the Protobuf JSON mapping. */
final class Scalars {
    private static final BigInteger INT_MIN = BigInteger.valueOf(Integer.MIN_VALUE);
    private static final BigInteger INT_MOST = BigInteger.valueOf(Integer.MAX_VALUE);
    private static final BigInteger UINT_MOST = BigInteger.valueOf(0xffffffffL);
    private static final BigInteger LONG_LEAST = BigInteger.valueOf(Long.MIN_VALUE);
    private static final BigInteger LONG_MOST = BigInteger.valueOf(Long.MAX_VALUE);
    private static final BigInteger ULONG_MOST = BigInteger.ONE.shiftLeft(64).subtract(BigInteger.ONE);
    /** Has a single value, although it is an open enum. */
    static final String NULL_VALUE = "google.protobuf.NullValue";

    private static final String NOT_A_NUMBER = "NaN";
    private static final String INFINITE = "Infinity";
    private static final String MINUS_INFINITE = "-Infinity";
    private static final int MAX_NUMBER_LENGTH = 100;
    private static final int MAX_EXPONENT_DIGITS = 3;

    private Scalars() {}

    /** Converts to the field's Java representation. */
    static Object ofJson(FieldDescriptor field, JsonNode json, InputLocation at) throws InvalidFieldException {
        return switch (field.getJavaType()) {
            case INT -> integer(field, json, at);
            case LONG -> longInteger(field, json, at);
            case FLOAT -> single(json, at);
            case DOUBLE -> real(json, at);
            case BOOLEAN -> bool(json, at);
            case STRING -> text(json, at);
            case BYTE_STRING -> bytes(json, at);
            case ENUM -> constant(field.getEnumType(), json, at);
            case MESSAGE -> throw new IllegalArgumentException(field + " is a message");
        };
    }

    /** Converts the text of a parameter. */
    static Object ofText(FieldDescriptor field, String text, InputLocation at) throws InvalidFieldException {
        if (field.getJavaType() == FieldDescriptor.JavaType.BOOLEAN) {
            boolean yes = text.equals("true");
            return bool(yes || text.equals("false") ? BooleanNode.valueOf(yes) : StringNode.valueOf(text), at);
        }
        return ofJson(field, StringNode.valueOf(text), at);
    }

    private static Object integer(FieldDescriptor field, JsonNode json, InputLocation at) throws InvalidFieldException {
        boolean unsigned =
                field.getType() == FieldDescriptor.Type.UINT32 || field.getType() == FieldDescriptor.Type.FIXED32;
        BigInteger whole =
                whole(parseNumber(json), unsigned ? BigInteger.ZERO : INT_MIN, unsigned ? UINT_MOST : INT_MOST);
        if (whole == null) {
            throw new InvalidFieldException(at, "is not a 32-bit integer" + (unsigned ? " (unsigned)" : ""));
        }
        return whole.intValue();
    }

    private static Object longInteger(FieldDescriptor field, JsonNode json, InputLocation at)
            throws InvalidFieldException {
        boolean unsigned =
                field.getType() == FieldDescriptor.Type.UINT64 || field.getType() == FieldDescriptor.Type.FIXED64;
        BigInteger whole =
                whole(parseNumber(json), unsigned ? BigInteger.ZERO : LONG_LEAST, unsigned ? ULONG_MOST : LONG_MOST);
        if (whole == null) {
            throw new InvalidFieldException(at, "is not a 64-bit integer" + (unsigned ? " (unsigned)" : ""));
        }
        return whole.longValue();
    }

    private static Object real(JsonNode json, InputLocation at) throws InvalidFieldException {
        Double special = special(json);
        if (special != null) {
            return special;
        }
        BigDecimal number = parseNumber(json);
        double value = number == null ? Double.NaN : Math.copySign(number.doubleValue(), sign(json));
        if (!Double.isFinite(value)) {
            throw new InvalidFieldException(at, "is not a 64-bit number");
        }
        return value;
    }

    private static Object single(JsonNode json, InputLocation at) throws InvalidFieldException {
        Double special = special(json);
        if (special != null) {
            return special.floatValue();
        }
        BigDecimal number = parseNumber(json);
        float value = number == null ? Float.NaN : Math.copySign(number.floatValue(), sign(json));
        if (!Float.isFinite(value)) {
            throw new InvalidFieldException(at, "is not a 32-bit number");
        }
        return value;
    }

    /** A BigDecimal has no negative zero. */
    private static float sign(JsonNode json) {
        return json.isString()
                ? (json.stringValue().startsWith("-") ? -1 : 1)
                : json.numberValue().floatValue();
    }

    private static @Nullable Double special(JsonNode json) {
        if (!json.isString()) {
            return null;
        }
        return switch (json.stringValue()) {
            case NOT_A_NUMBER -> Double.NaN;
            case INFINITE -> Double.POSITIVE_INFINITY;
            case MINUS_INFINITE -> Double.NEGATIVE_INFINITY;
            default -> null;
        };
    }

    static Object bool(JsonNode json, InputLocation at) throws InvalidFieldException {
        if (!json.isBoolean()) {
            throw new InvalidFieldException(at, "is neither true nor false");
        }
        return json.booleanValue();
    }

    /** Rejects lone surrogates, which cannot be encoded for the backend. */
    static String text(JsonNode json, InputLocation at) throws InvalidFieldException {
        if (!json.isString() || !Utf8.canEncode(json.stringValue())) {
            throw new InvalidFieldException(at, "is not a string");
        }
        return json.stringValue();
    }

    /** Base64 in either alphabet, with padding or without. */
    private static Object bytes(JsonNode json, InputLocation at) throws InvalidFieldException {
        String text = text(json, at);
        try {
            Base64.Decoder decoder =
                    text.indexOf('-') >= 0 || text.indexOf('_') >= 0 ? Base64.getUrlDecoder() : Base64.getDecoder();
            return ByteString.copyFrom(decoder.decode(text));
        } catch (IllegalArgumentException _) {
            throw new InvalidFieldException(at, "is not valid Base64");
        }
    }

    /** Parses an enum by name or number. Open (proto3) enums accept any number. */
    private static Object constant(EnumDescriptor type, JsonNode json, InputLocation at) throws InvalidFieldException {
        if (json.isString()) {
            EnumValueDescriptor named = type.findValueByName(json.stringValue());
            if (named != null) {
                return named;
            }
        }
        BigInteger number = whole(parseNumber(json), INT_MIN, INT_MOST);
        EnumValueDescriptor numbered = null;
        if (number != null) {
            numbered = type.isClosed() || type.getFullName().equals(NULL_VALUE)
                    ? type.findValueByNumber(number.intValue())
                    : type.findValueByNumberCreatingIfUnknown(number.intValue());
        }
        if (numbered == null) {
            throw new InvalidFieldException(at, "is not a value of " + type.getFullName());
        }
        return numbered;
    }

    /** The text for NaN and infinities; null for finite numbers. */
    static @Nullable String special(double value) {
        if (Double.isNaN(value)) {
            return NOT_A_NUMBER;
        }
        return Double.isFinite(value) ? null : value > 0 ? INFINITE : MINUS_INFINITE;
    }

    /**
     * Parses numbers in JSON and parameters. Bounded, because expanding {@code 1e999999999} would take minutes. A
     * number or numeric string; otherwise null.
     */
    private static @Nullable BigDecimal parseNumber(JsonNode json) {
        if (json.isNumber()) {
            return json.decimalValue();
        }
        return json.isString() ? parseNumber(json.stringValue()) : null;
    }

    /** By the grammar of JSON (RFC 8259 §6). */
    private static @Nullable BigDecimal parseNumber(String text) {
        return text.length() <= MAX_NUMBER_LENGTH && JsonNumber.isValid(text, MAX_EXPONENT_DIGITS)
                ? new BigDecimal(text)
                : null;
    }

    /** Null when it has a fraction or is out of the bounds. */
    private static @Nullable BigInteger whole(@Nullable BigDecimal number, BigInteger min, BigInteger max) {
        if (number == null || number.stripTrailingZeros().scale() > 0) {
            return null;
        }
        BigInteger whole = number.toBigInteger();
        return whole.compareTo(min) >= 0 && whole.compareTo(max) <= 0 ? whole : null;
    }
}
