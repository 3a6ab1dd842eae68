package io.weir.protocol.http.value;

import io.weir.protocol.http.value.StructuredField.Bare;
import io.weir.protocol.http.value.StructuredField.InnerList;
import io.weir.protocol.http.value.StructuredField.Item;
import io.weir.protocol.http.value.StructuredField.Kind;
import io.weir.protocol.http.value.StructuredField.Member;
import io.weir.protocol.http.value.StructuredField.Rules;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Parses one structured field (RFC 9651 §4.2) in one pass. Single use. */
final class StructuredParser {
    private static final int MAX_DIGITS = 15;
    private static final int MAX_WHOLE_DIGITS = 12;
    private static final int MAX_FRACTION_DIGITS = 3;

    private final String text;
    private final Rules rules;
    private int at;

    /** Invalid input. Has no stack trace, because clients can trigger it at will. */
    static final class Malformed extends Exception {
        private static final long serialVersionUID = 1L;

        Malformed() {
            super("is not a structured field", null, false, false);
        }
    }

    StructuredParser(String text, Rules rules) {
        this.text = text;
        this.rules = rules;
    }

    Map<String, Member> dictionary() throws Malformed {
        Map<String, Member> members = new LinkedHashMap<>();
        skipSpaces();
        while (at < text.length()) {
            String key = key();
            Member member = next() == '=' ? valueAfterEquals() : new Item(Bare.TRUE, parameters());
            put(members, key, member);
            endOfMember();
        }
        return members;
    }

    private <T> void put(Map<String, T> values, String key, T value) throws Malformed {
        if (values.put(key, value) != null && rules == Rules.UNIQUE_KEYS) {
            throw new Malformed();
        }
    }

    private Member valueAfterEquals() throws Malformed {
        at++;
        return member();
    }

    Item single() throws Malformed {
        skipSpaces();
        Item item = item();
        skipSpaces();
        if (at < text.length()) {
            throw new Malformed();
        }
        return item;
    }

    List<Member> list() throws Malformed {
        List<Member> members = new ArrayList<>();
        skipSpaces();
        while (at < text.length()) {
            members.add(member());
            endOfMember();
        }
        return members;
    }

    /** Expects a comma and another member, or the end. */
    private void endOfMember() throws Malformed {
        skipWhite();
        if (at == text.length()) {
            return;
        }
        expect(',');
        skipWhite();
        if (at == text.length()) {
            throw new Malformed();
        }
    }

    private Member member() throws Malformed {
        return next() == '(' ? innerList() : item();
    }

    private InnerList innerList() throws Malformed {
        at++;
        List<Item> items = new ArrayList<>();
        skipSpaces();
        while (next() != ')') {
            items.add(item());
            if (next() != ' ' && next() != ')') {
                throw new Malformed();
            }
            skipSpaces();
        }
        at++;
        return new InnerList(items, parameters());
    }

    private Item item() throws Malformed {
        return new Item(bare(), parameters());
    }

    private Map<String, Bare> parameters() throws Malformed {
        if (next() != ';') {
            return Map.of();
        }
        Map<String, Bare> parameters = new LinkedHashMap<>();
        while (next() == ';') {
            at++;
            skipSpaces();
            String key = key();
            Bare value = Bare.TRUE;
            if (next() == '=') {
                at++;
                value = bare();
            }
            put(parameters, key, value);
        }
        return parameters;
    }

    private String key() throws Malformed {
        int start = at;
        char first = next();
        if (first != '*' && !isLower(first)) {
            throw new Malformed();
        }
        while (isKey(next())) {
            at++;
        }
        return text.substring(start, at);
    }

    private static boolean isLower(char c) {
        return c >= 'a' && c <= 'z';
    }

    private static boolean isKey(char c) {
        return isLower(c) || c >= '0' && c <= '9' || c == '_' || c == '-' || c == '.' || c == '*';
    }

    private Bare bare() throws Malformed {
        char first = next();
        if (first == '-' || isDigit(first)) {
            return number();
        }
        if (first == '*' || isLetter(first)) {
            return token();
        }
        if (rules == Rules.LAST_KEY_COUNTS && (first == '@' || first == '%')) {
            throw new Malformed();
        }
        return switch (first) {
            case '"' -> string();
            case ':' -> bytes();
            case '?' -> bool();
            case '@' -> date();
            case '%' -> display();
            default -> throw new Malformed();
        };
    }

    private Bare number() throws Malformed {
        int start = at;
        if (next() == '-') {
            at++;
        }
        int digits = at;
        while (isDigit(next())) {
            at++;
        }
        int whole = at - digits;
        if (next() != '.') {
            if (whole == 0 || whole > MAX_DIGITS) {
                throw new Malformed();
            }
            return new Bare(Kind.INTEGER, Long.toString(Long.parseLong(text.substring(start, at))));
        }
        return decimal(start, whole);
    }

    private Bare decimal(int start, int whole) throws Malformed {
        at++;
        int point = at;
        while (isDigit(next())) {
            at++;
        }
        int fraction = at - point;
        if (whole == 0 || whole > MAX_WHOLE_DIGITS || fraction == 0 || fraction > MAX_FRACTION_DIGITS) {
            throw new Malformed();
        }
        BigDecimal value = new BigDecimal(text.substring(start, at)).stripTrailingZeros();
        return new Bare(Kind.DECIMAL, (value.scale() < 1 ? value.setScale(1) : value).toPlainString());
    }

    private Bare string() throws Malformed {
        int start = at++;
        while (next() != '"') {
            if (next() == '\\') {
                at++;
                if (next() != '"' && next() != '\\') {
                    throw new Malformed();
                }
            } else if (next() < 0x20 || next() > 0x7e) {
                throw new Malformed();
            }
            at++;
        }
        at++;
        return new Bare(Kind.STRING, text.substring(start, at));
    }

    private Bare token() {
        int start = at;
        while (isToken(next())) {
            at++;
        }
        return new Bare(Kind.TOKEN, text.substring(start, at));
    }

    /** Accepts missing padding and non-zero pad bits, and normalizes both. */
    private Bare bytes() throws Malformed {
        int end = text.indexOf(':', at + 1);
        if (end < 0) {
            throw new Malformed();
        }
        String encoded = text.substring(at + 1, end);
        at = end + 1;
        try {
            return new Bare(
                    Kind.BYTES,
                    ":" + Base64.getEncoder().encodeToString(Base64.getDecoder().decode(encoded)) + ":");
        } catch (IllegalArgumentException _) {
            throw new Malformed();
        }
    }

    private Bare bool() throws Malformed {
        at++;
        if (next() != '0' && next() != '1') {
            throw new Malformed();
        }
        at++;
        return new Bare(Kind.BOOLEAN, text.substring(at - 2, at));
    }

    private Bare date() throws Malformed {
        at++;
        if (next() != '-' && !isDigit(next())) {
            throw new Malformed();
        }
        Bare number = number();
        if (number.kind() != Kind.INTEGER) {
            throw new Malformed();
        }
        return new Bare(Kind.DATE, "@" + number.text());
    }

    private Bare display() throws Malformed {
        int start = at;
        int end = text.startsWith("%\"", start) ? text.indexOf('"', start + 2) : -1;
        if (end < 0) {
            throw new Malformed();
        }
        ByteBuffer said = ByteBuffer.allocate(end - start);
        at += 2;
        while (at < end) {
            char c = next();
            at++;
            if (c < 0x20 || c > 0x7e) {
                throw new Malformed();
            }
            said.put((byte) (c == '%' ? escaped() : c));
        }
        if (at > end) {
            throw new Malformed();
        }
        at++;
        check(said.flip());
        return new Bare(Kind.DISPLAY, text.substring(start, at));
    }

    private int escaped() throws Malformed {
        int value = lowerHex(next()) << 4;
        at++;
        value |= lowerHex(next());
        at++;
        return value;
    }

    private static int lowerHex(char c) throws Malformed {
        if (!isDigit(c) && (c < 'a' || c > 'f')) {
            throw new Malformed();
        }
        return Character.digit(c, 16);
    }

    private static void check(ByteBuffer utf8) throws Malformed {
        try {
            StandardCharsets.UTF_8.newDecoder().decode(utf8);
        } catch (CharacterCodingException _) {
            throw new Malformed();
        }
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private static boolean isLetter(char c) {
        return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z';
    }

    private static boolean isToken(char c) {
        return isLetter(c) || isDigit(c) || c > ' ' && "!#$%&'*+-.^_`|~:/".indexOf(c) >= 0;
    }

    /** Returns NUL at the end of the input; it is never valid in a header. */
    private char next() {
        return at < text.length() ? text.charAt(at) : '\0';
    }

    private void expect(char wanted) throws Malformed {
        if (next() != wanted) {
            throw new Malformed();
        }
        at++;
    }

    private void skipSpaces() {
        while (next() == ' ') {
            at++;
        }
    }

    private void skipWhite() {
        while (next() == ' ' || next() == '\t') {
            at++;
        }
    }
}
