package io.weir.policy.transform.format;

import io.weir.config.json.JsonTokens;
import io.weir.config.json.JsonTokens.MalformedException;
import io.weir.config.json.MemberNames;
import io.weir.policy.transform.Transform;
import io.weir.policy.transform.format.XmlElement.XmlNames;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonToken;

/**
 * Writes what {@link XmlWriter} writes, from the tokens of a JSON text and without a tree. It gives up on attributes, which must precede
 * the members before them, on text that XML cannot hold, and on every fault. Single use.
 */
final class JsonToXml {
    /** A longer result is left to {@link XmlWriter}, which limits repeated names. */
    private static final int MAX_GROWTH = 16;

    private static final int CACHED_TAGS = 64;

    /** A number of this length has few enough digits for {@link TypeInference}. */
    private static final int SHORT_NUMBER = 15;

    private static final byte[] PROLOG = bytes(XmlWriter.PROLOG);
    private static final byte[] ONLY_ITEM = bytes(" weir:array=\"true\"");

    /**
     * @param isArray the policy's {@code arrays} has the name
     * @param isText its values are not inferred
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Tag(String name, byte[] bytes, boolean isArray, boolean isText) {}

    private final byte[] json;
    private final JsonTokens tokens;
    private final Transform.Xml form;
    private final long maxBytes;
    private final @Nullable Tag[] tags = new Tag[CACHED_TAGS];
    private byte[] out;
    private int size;
    private int values;
    private boolean weir;
    private boolean xsi;

    /** The member of the object that has ended last, if it had only one and that was no array. */
    private @Nullable Tag onlyMember;

    private JsonToXml(byte[] json, Transform.Xml form) {
        this.json = json;
        tokens = new JsonTokens(json);
        this.form = form;
        maxBytes = Math.min(MAX_GROWTH * (json.length + 64L), XmlWriter.MAX_REPEATED);
        out = new byte[2 * json.length + 64];
    }

    /** Null if the body needs a tree, or is faulty. */
    static byte @Nullable [] convert(byte[] json, Transform.Xml form, int depth) {
        if (json.length > XmlWriter.MAX_REPEATED / 2) {
            return null;
        }
        try {
            return new JsonToXml(json, form).document(depth);
        } catch (MalformedException | BodyFault _) {
            return null;
        }
    }

    private byte @Nullable [] document(int depth) throws MalformedException, BodyFault {
        Tag root = form.root()
                .map(name -> tag(name, name))
                .orElseGet(() -> form.hints() ? tag("", "weir:value") : tag("root", "root"));
        JsonToken first = tokens.nextValue();
        if (!element(root, first, false, new MemberNames(), depth) || !tokens.isAtEnd()) {
            return null;
        }
        Tag only = first == JsonToken.START_OBJECT && form.root().isEmpty() ? onlyMember : null;
        if (only == null) {
            weir |= form.hints() && form.root().isEmpty();
            return declared(root, 0, size);
        }
        // As the root, the member would lack the hint that it is no array.
        return only.isArray
                ? null
                : declared(only, root.bytes.length + "<>".length(), size - root.bytes.length - "</>".length());
    }

    /** The document whose root is the element in this range. */
    private byte[] declared(Tag root, int start, int end) {
        byte[] declarations = bytes(XmlWriter.declarations(weir, xsi));
        int open = 1 + root.bytes.length;
        byte[] document = Arrays.copyOf(PROLOG, PROLOG.length + declarations.length + end - start);
        System.arraycopy(out, start, document, PROLOG.length, open);
        System.arraycopy(declarations, 0, document, PROLOG.length + open, declarations.length);
        System.arraycopy(out, start + open, document, PROLOG.length + open + declarations.length, end - start - open);
        return document;
    }

    /** @param levels how many objects and arrays may still be opened */
    private boolean element(Tag tag, JsonToken token, boolean isNoArray, MemberNames outer, int levels)
            throws MalformedException, BodyFault {
        if (++values > TreeBuilder.MAX_VALUES || size > maxBytes) {
            return false;
        }
        write('<');
        write(tag.bytes);
        if (isNoArray) {
            hint("array", "false");
        }
        switch (token) {
            case START_OBJECT -> {
                return levels > 0 && object(tag, outer.openInner(), levels - 1);
            }
            case START_ARRAY -> {
                if (levels == 0 || !array(outer, levels - 1)) {
                    return false;
                }
            }
            case VALUE_STRING -> {
                if (!string(tag)) {
                    return false;
                }
            }
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> number(tag);
            case VALUE_TRUE, VALUE_FALSE -> {
                endStartTag(tag.isText ? "boolean" : null);
                write(token == JsonToken.VALUE_TRUE ? "true" : "false");
            }
            default -> {
                xsi = true;
                write(" xsi:nil=\"true\"/>");
                return true;
            }
        }
        endTag(tag);
        return true;
    }

    private boolean object(Tag tag, MemberNames names, int levels) throws MalformedException, BodyFault {
        String name = tokens.nextName();
        if (name == null) {
            hint("type", "object");
            write("/>");
            onlyMember = null;
            return true;
        }
        write('>');
        Tag only = null;
        for (boolean isFirst = true; name != null; name = tokens.nextName(), isFirst = false) {
            Tag member = member(name);
            if (member == null || !names.add(name)) {
                return false;
            }
            JsonToken token = tokens.nextValue();
            boolean written = token == JsonToken.START_ARRAY
                    ? levels > 0 && repeated(member, names, levels - 1)
                    : element(member, token, member.isArray, names, levels);
            if (!written) {
                return false;
            }
            only = isFirst && token != JsonToken.START_ARRAY ? member : null;
        }
        onlyMember = only;
        endTag(tag);
        return true;
    }

    /** Writes an array that is a member, as one element for each item. */
    private boolean repeated(Tag tag, MemberNames outer, int levels) throws MalformedException, BodyFault {
        int hintAt = size + 1 + tag.bytes.length;
        int items = 0;
        for (JsonToken token = tokens.nextItem(); token != null; token = tokens.nextItem()) {
            if (!element(tag, token, false, outer, levels)) {
                return false;
            }
            items++;
        }
        if (form.hints() && items == 0) {
            write('<');
            write(tag.bytes);
            hint("array", "empty");
            write("/>");
        } else if (form.hints() && items == 1 && !tag.isArray) {
            weir = true;
            reserve(ONLY_ITEM.length);
            System.arraycopy(out, hintAt, out, hintAt + ONLY_ITEM.length, size - hintAt);
            System.arraycopy(ONLY_ITEM, 0, out, hintAt, ONLY_ITEM.length);
            size += ONLY_ITEM.length;
        }
        return ++values <= TreeBuilder.MAX_VALUES;
    }

    private boolean array(MemberNames outer, int levels) throws MalformedException, BodyFault {
        endStartTag("array");
        Tag item = tag(XmlElement.ITEM, form.hints() ? XmlElement.ITEM : "item");
        for (JsonToken token = tokens.nextItem(); token != null; token = tokens.nextItem()) {
            if (!element(item, token, false, outer, levels)) {
                return false;
            }
        }
        return true;
    }

    private boolean string(Tag tag) throws BodyFault {
        int length = tokens.length();
        boolean inferred = !tag.isText
                && length > 0
                && TypeInference.mayBegin(
                        tokens.isPlain()
                                ? (char) json[tokens.start()]
                                : tokens.text().charAt(0))
                && TypeInference.other(tokens.text()) != null;
        endStartTag(inferred ? "string" : null);
        if (tokens.isPlain() && writeIfPlain()) {
            return true;
        }
        String whole = TreeBuilder.wellFormed(tokens.text());
        StringBuilder escaped = new StringBuilder(length + 16);
        XmlWriter.escape(whole, escaped);
        write(bytes(escaped.toString()));
        return XmlNames.isText(whole);
    }

    private void number(Tag tag) throws BodyFault {
        int start = tokens.start();
        // An exponent is written out, and zero loses its sign.
        if (tokens.length() <= SHORT_NUMBER
                && !tokens.hasExponent()
                && (json[start] != '-' || json[start + 1] != '0')) {
            endStartTag(tag.isText ? "number" : null);
            writeIfPlain();
        } else {
            String plain = PlainNumber.text(TreeBuilder.numberOf(tokens.text()));
            endStartTag(tag.isText || TypeInference.other(plain) == null ? "number" : null);
            write(plain);
        }
    }

    /** Null if the member may be an attribute or the element's text. */
    private @Nullable Tag member(String name) {
        int slot = name.hashCode() & (CACHED_TAGS - 1);
        Tag known = tags[slot];
        if (known != null && !known.name.equals(name)) {
            slot ^= 1; // so that two names with one slot do not evict each other in turn
            known = tags[slot];
        }
        if (known == null || !known.name.equals(name)) {
            if (name.startsWith("@") || name.equals("#text")) {
                return null;
            }
            known = tag(name, XmlWriter.elementName(name));
            tags[slot] = known;
        }
        return known;
    }

    private Tag tag(String name, String encoded) {
        return new Tag(
                name,
                bytes(encoded),
                form.arrays().contains(name),
                form.types() == Transform.Types.TEXT || form.texts().contains(name));
    }

    private void endStartTag(@Nullable String type) {
        if (type != null) {
            hint("type", type);
        }
        write('>');
    }

    private void endTag(Tag tag) {
        int length = tag.bytes.length;
        reserve(length + "</>".length());
        out[size] = '<';
        out[size + 1] = '/';
        System.arraycopy(tag.bytes, 0, out, size + 2, length);
        out[size + 2 + length] = '>';
        size += length + "</>".length();
    }

    private void hint(String name, String value) {
        if (form.hints()) {
            weir = true;
            write(" weir:");
            write(name);
            write("=\"");
            write(value);
            write('"');
        }
    }

    /** Copies the current plain token, unless it needs an escape. */
    private boolean writeIfPlain() {
        int start = tokens.start();
        int length = tokens.length();
        reserve(length);
        for (int i = 0; i < length; i++) {
            byte c = json[start + i];
            if (c > '~' || c == '&' || c == '<' || c == '>') {
                return false;
            }
            out[size + i] = c;
        }
        size += length;
        return true;
    }

    private void write(String ascii) {
        reserve(ascii.length());
        for (int i = 0; i < ascii.length(); i++) {
            out[size++] = (byte) ascii.charAt(i);
        }
    }

    private void write(char ascii) {
        reserve(1);
        out[size++] = (byte) ascii;
    }

    private void write(byte[] bytes) {
        reserve(bytes.length);
        System.arraycopy(bytes, 0, out, size, bytes.length);
        size += bytes.length;
    }

    private void reserve(int more) {
        if (more > out.length - size) {
            out = Arrays.copyOf(out, Math.max(2 * out.length, size + more));
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
