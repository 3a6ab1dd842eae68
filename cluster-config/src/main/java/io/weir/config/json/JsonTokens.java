package io.weir.config.json;

import io.weir.config.json.BoundedJsonParser.JsonNumber;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.value.Utf8;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.IntNode;

/**
 * The tokens of a JSON text (RFC 8259) in UTF-8, read in place, for policies that handle the usual body without a tree. The library takes
 * twice as long, because it decodes the whole text and copies each name. This class explains no fault: its callers leave such a
 * body to the library. They also limit the depth, and find duplicate names. Single use.
 */
public final class JsonTokens {
    private static final int CACHED_NAMES = 64;
    private static final int MAX_INT_LENGTH = 9;
    private static final String ESCAPES = "\"\\/bfnrt";
    private static final String ESCAPED = "\"\\/\b\f\n\r\t";

    private final byte[] json;
    private final @Nullable String[] names = new String[CACHED_NAMES];
    private int at;
    private boolean isUtf8;

    /** The last token has opened an object or array, so no comma follows. */
    private boolean opened;

    private int start;
    private int end;
    private boolean isInteger;
    private boolean hasExponent;

    /** Of a string that is not {@link #isPlain}. */
    private @Nullable String decoded;

    /** An expected outcome, so it has no stack trace. */
    public static final class MalformedException extends Exception {
        private static final long serialVersionUID = 1L;

        private MalformedException() {
            super(null, null, false, false);
        }
    }

    /** Skips a byte order mark (RFC 8259 §8.1). */
    public JsonTokens(byte[] json) {
        this.json = json;
        boolean hasMark = json.length > 3 && json[0] == (byte) 0xef && json[1] == (byte) 0xbb && json[2] == (byte) 0xbf;
        at = hasMark ? 3 : 0;
    }

    /** Reads a scalar or an opening bracket: at the start of the text, or after a name. */
    public JsonToken nextValue() throws MalformedException {
        int first = peek();
        opened = first == '{' || first == '[';
        return switch (first) {
            case '{', '[' -> {
                at++;
                yield first == '{' ? JsonToken.START_OBJECT : JsonToken.START_ARRAY;
            }
            case '"' -> {
                readString();
                yield JsonToken.VALUE_STRING;
            }
            case 't' -> readWord("true", JsonToken.VALUE_TRUE);
            case 'f' -> readWord("false", JsonToken.VALUE_FALSE);
            case 'n' -> readWord("null", JsonToken.VALUE_NULL);
            default -> readNumber();
        };
    }

    /** In an array: as {@link #nextValue} for its next item. Null at its end. */
    public @Nullable JsonToken nextItem() throws MalformedException {
        return continuesBefore(']') ? nextValue() : null;
    }

    /** In an object: the name of its next member, which has no lone surrogate. Null at its end. */
    public @Nullable String nextName() throws MalformedException {
        if (!continuesBefore('}')) {
            return null;
        }
        require(peek() == '"');
        readString();
        require(peek() == ':' && (decoded == null || Utf8.canEncode(decoded)));
        at++;
        return decoded == null ? plainName() : decoded;
    }

    /** Whether only whitespace is left. */
    public boolean isAtEnd() {
        peek();
        return at == json.length;
    }

    /** The current string or number. A string may have lone surrogates, unless it {@link #isPlain}. */
    public String text() {
        return decoded == null ? Octets.latin1(json, start, end) : decoded;
    }

    /** That of {@link #text}. */
    public int length() {
        return decoded == null ? end - start : decoded.length();
    }

    /** Whether {@link #text} is ASCII without control characters, and stands in the input as it is, from {@link #start} on. */
    public boolean isPlain() {
        return decoded == null;
    }

    public int start() {
        return start;
    }

    public boolean hasExponent() {
        return hasExponent;
    }

    /** The current number, as {@link JsonNumber#of} makes it. */
    public @Nullable JsonNode number() {
        if (!isInteger || end - start > MAX_INT_LENGTH) {
            return JsonNumber.of(text());
        }
        boolean isNegative = json[start] == '-';
        int value = 0;
        for (int i = isNegative ? start + 1 : start; i < end; i++) {
            value = 10 * value + json[i] - '0';
        }
        return IntNode.valueOf(isNegative ? -value : value);
    }

    private boolean continuesBefore(char closing) throws MalformedException {
        boolean isFirst = opened;
        opened = false;
        int next = peek();
        if (next == closing || !isFirst) {
            require(next == closing || next == ',');
            at++;
        }
        return next != closing;
    }

    /** The next byte that is no whitespace. */
    private int peek() {
        int next = byteAt(at);
        while (next <= ' ' && (next == ' ' || next == '\n' || next == '\r' || next == '\t')) {
            next = byteAt(++at);
        }
        return next;
    }

    /** 0 beyond the end. No token has that byte. */
    private int byteAt(int position) {
        return position < json.length ? json[position] : 0;
    }

    private JsonToken readWord(String word, JsonToken token) throws MalformedException {
        for (int i = 0; i < word.length(); i++) {
            require(byteAt(at++) == word.charAt(i));
        }
        return token;
    }

    private JsonToken readNumber() throws MalformedException {
        start = at;
        decoded = null;
        at += byteAt(at) == '-' ? 1 : 0;
        at = byteAt(at) == '0' ? at + 1 : afterDigits(at);
        int wholeEnd = at;
        at = byteAt(at) == '.' ? afterDigits(at + 1) : at;
        hasExponent = byteAt(at) == 'e' || byteAt(at) == 'E';
        if (hasExponent) {
            at = afterDigits(byteAt(at + 1) == '+' || byteAt(at + 1) == '-' ? at + 2 : at + 1);
        }
        end = at;
        isInteger = at == wholeEnd;
        return isInteger ? JsonToken.VALUE_NUMBER_INT : JsonToken.VALUE_NUMBER_FLOAT;
    }

    private int afterDigits(int from) throws MalformedException {
        int i = from;
        while (i < json.length && json[i] >= '0' && json[i] <= '9') {
            i++;
        }
        require(i > from);
        return i;
    }

    private void readString() throws MalformedException {
        byte[] bytes = json;
        int i = at + 1;
        start = i;
        // Bytes beyond ASCII are negative.
        while (i < bytes.length && bytes[i] != '"' && bytes[i] >= ' ' && bytes[i] != '\\') {
            i++;
        }
        at = i;
        decoded = byteAt(i) == '"' ? null : decodeString();
        end = at++;
    }

    /** Reads up to the closing quote. */
    private String decodeString() throws MalformedException {
        StringBuilder text = null;
        int from = start;
        for (int next = byteAt(at); next != '"'; next = byteAt(at)) {
            if (next == '\\') {
                text = (text == null ? new StringBuilder() : text).append(utf8(from));
                text.append(readEscape());
                from = at;
            } else {
                isUtf8 = isUtf8 || next < 0 && Utf8.isValid(json);
                require(next >= ' ' || next < 0 && isUtf8);
                at++;
            }
        }
        return text == null ? utf8(from) : text.append(utf8(from)).toString();
    }

    private String utf8(int from) {
        return new String(json, from, at - from, StandardCharsets.UTF_8);
    }

    private char readEscape() throws MalformedException {
        int kind = byteAt(at + 1);
        at += 2;
        if (kind != 'u') {
            require(ESCAPES.indexOf(kind) >= 0);
            return ESCAPED.charAt(ESCAPES.indexOf(kind));
        }
        int unit = 0;
        for (int i = 0; i < 4; i++) {
            require(HexFormat.isHexDigit(byteAt(at)));
            unit = 16 * unit + HexFormat.fromHexDigit(byteAt(at++));
        }
        return (char) unit;
    }

    /** The objects of an array repeat their names. The same instance then saves its copy, its hash and its comparisons. */
    private String plainName() {
        int slot = (end - start + 7 * json[start] + 13 * json[end - 1]) & (CACHED_NAMES - 1);
        String known = names[slot];
        if (known == null || !isCurrent(known)) {
            slot ^= known == null ? 0 : 1; // so that two names with one slot do not evict each other in turn
            known = names[slot];
            if (known == null || !isCurrent(known)) {
                known = text();
                names[slot] = known;
            }
        }
        return known;
    }

    private boolean isCurrent(String name) {
        if (name.length() != end - start) {
            return false;
        }
        for (int i = 0; i < name.length(); i++) {
            if (name.charAt(i) != json[start + i]) {
                return false;
            }
        }
        return true;
    }

    private static void require(boolean valid) throws MalformedException {
        if (!valid) {
            throw new MalformedException();
        }
    }
}
