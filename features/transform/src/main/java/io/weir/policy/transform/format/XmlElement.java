package io.weir.policy.transform.format;

import io.weir.policy.transform.Transform;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.xml.stream.XMLStreamReader;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** An element being parsed, and its conversion to a JSON value. */
final class XmlElement {
    /** Cannot clash with an element from another namespace. */
    static final String ITEM = "weir:item";

    private static final String TEXT = "#text";

    private final String name;
    private final String namespace;
    private final String local;
    private final boolean bare;
    private final Transform.Xml form;
    /** Created lazily, since most elements have at most text. */
    private @Nullable ObjectNode attributes;

    private Map<String, List<XmlElement>> children = Map.of();
    private @Nullable StringBuilder text;
    private String type = "";
    private String array = "";
    private boolean nil;
    private final @Nullable ElementOrder order;
    /** Among the children of its parent. */
    private int position;

    private int childCount;
    private boolean interleaved;

    /**
     * Reads the start tag that {@code xml} is positioned at.
     *
     * @param order null unless the tree will be written as XML again
     */
    XmlElement(XMLStreamReader xml, Transform.Xml form, boolean bare, @Nullable ElementOrder order) throws BodyFault {
        this.order = order;
        this.namespace = xml.getNamespaceURI() == null ? "" : xml.getNamespaceURI();
        this.local = xml.getLocalName();
        this.form = form;
        this.bare = bare;
        boolean item = namespace.equals(XmlNames.WEIR) && local.equals("item");
        this.name = item ? ITEM : named(xml.getPrefix(), local);
        attributes(xml);
    }

    String name() {
        return name;
    }

    String local() {
        return local;
    }

    String namespace() {
        return namespace;
    }

    boolean isNamed(String uri, String localName) {
        return namespace.equals(uri) && local.equals(localName);
    }

    /** Whether the attribute is present and true. */
    boolean isTrue(String attribute) {
        ObjectNode known = attributes;
        String value = known == null ? "" : known.path(attribute).asString("").strip();
        return value.equals("1") || value.equals("true");
    }

    List<XmlElement> children(String childName) {
        return children.getOrDefault(childName, List.of());
    }

    List<XmlElement> children() {
        return children.values().stream().flatMap(List::stream).toList();
    }

    /** The member name, including any prefix. */
    private String named(@Nullable String prefix, String localName) {
        String decoded = XmlNames.decode(localName);
        return bare || prefix == null || prefix.isEmpty() ? decoded : prefix + ':' + decoded;
    }

    private void attributes(XMLStreamReader xml) throws BodyFault {
        for (int i = 0; i < xml.getNamespaceCount(); i++) {
            String prefix = xml.getNamespacePrefix(i);
            String uri = xml.getNamespaceURI(i) == null ? "" : xml.getNamespaceURI(i);
            if (bare) {
                continue;
            }
            boolean reserved = "xsi".equals(prefix) || "weir".equals(prefix);
            if (uri.equals(XmlNames.WEIR) || uri.equals(XmlNames.XSI)) {
                continue;
            }
            if (reserved) {
                throw BodyFault.malformed("The body binds the reserved prefix " + prefix + " to another namespace");
            }
            attribute(prefix == null || prefix.isEmpty() ? "@xmlns" : "@xmlns:" + prefix, uri);
        }
        for (int i = 0; i < xml.getAttributeCount(); i++) {
            String uri = xml.getAttributeNamespace(i) == null ? "" : xml.getAttributeNamespace(i);
            String attribute = xml.getAttributeLocalName(i);
            String value = xml.getAttributeValue(i);
            switch (uri) {
                case XmlNames.WEIR -> hint(attribute, value);
                case XmlNames.XSI -> xsi(attribute, value);
                default -> attribute('@' + named(xml.getAttributePrefix(i), attribute), value);
            }
        }
    }

    private void attribute(String name, String value) throws BodyFault {
        ownAttributes().put(TreeBuilder.wellFormed(name), TreeBuilder.wellFormed(value));
    }

    private ObjectNode ownAttributes() {
        ObjectNode known = attributes;
        if (known == null) {
            known = JsonNodeFactory.instance.objectNode();
            attributes = known;
        }
        return known;
    }

    private void hint(String hint, String value) throws BodyFault {
        switch (hint) {
            case "type" -> type = value;
            case "array" -> array = value;
            default -> throw BodyFault.malformed("The body has an unknown attribute of urn:weir:json");
        }
    }

    private void xsi(String attribute, String value) throws BodyFault {
        if (attribute.equals("nil")) {
            nil = value.strip().equals("true") || value.strip().equals("1");
        } else {
            attribute('@' + named("xsi", attribute), value);
        }
    }

    void text(String more) {
        StringBuilder all = text;
        if (all == null) {
            all = new StringBuilder(more.length());
            text = all;
        }
        all.append(more);
    }

    private String content() {
        return text == null ? "" : text.toString();
    }

    void child(XmlElement child) {
        if (children.isEmpty()) {
            children = new LinkedHashMap<>(4);
        }
        List<XmlElement> alike = children.computeIfAbsent(child.name, _ -> new ArrayList<>(1));
        child.position = childCount++;
        interleaved |= !alike.isEmpty() && alike.getLast().position != child.position - 1;
        alike.add(child);
    }

    private boolean isEmptyArray() {
        return array.equals("empty");
    }

    JsonNode value() throws BodyFault {
        if (!children.isEmpty() && !content().isBlank()) {
            throw BodyFault.malformed("An element mixes child elements and text");
        }
        if (type.equals("array")) {
            return items();
        }
        if (children.isEmpty()) {
            return leaf();
        }
        ObjectNode object = ownAttributes();
        for (Map.Entry<String, List<XmlElement>> child : children.entrySet()) {
            String key = TreeBuilder.wellFormed(child.getKey());
            if (object.has(key)) {
                throw BodyFault.malformed("A name appears twice in one element");
            }
            JsonNode member = member(key, child.getValue());
            if (order != null && interleaved) {
                key = order.add(
                        key,
                        member,
                        child.getValue().stream().mapToInt(one -> one.position).toArray());
            }
            object.set(key, member);
        }
        return object;
    }

    private JsonNode member(String key, List<XmlElement> elements) throws BodyFault {
        XmlElement first = elements.getFirst();
        boolean alone = elements.size() == 1;
        boolean listed = first.array.isEmpty() ? form.arrays().contains(key) : !first.array.equals("false");
        if (alone && !listed) {
            return first.value();
        }
        ArrayNode all = JsonNodeFactory.instance.arrayNode();
        for (XmlElement element : elements) {
            if (!element.isEmptyArray()) {
                all.add(element.value());
            }
        }
        return all;
    }

    private JsonNode items() throws BodyFault {
        ArrayNode all = JsonNodeFactory.instance.arrayNode();
        for (XmlElement item : children.getOrDefault(ITEM, List.of())) {
            all.add(item.value());
        }
        return all;
    }

    private JsonNode leaf() throws BodyFault {
        if (!type.equals("object") && attributes == null) {
            return scalar();
        }
        boolean silent = type.equals("object") || content().isEmpty() && type.isEmpty() && !nil;
        return silent ? ownAttributes() : ownAttributes().set(TEXT, scalar());
    }

    private JsonNode scalar() throws BodyFault {
        String content = content();
        if (nil) {
            return NullNode.instance;
        }
        return switch (type) {
            case "" -> plain(content);
            case "string" -> StringNode.valueOf(TreeBuilder.wellFormed(content));
            case "number", "boolean", "json" -> literal(content);
            default -> throw BodyFault.malformed("An element has an unknown type");
        };
    }

    private JsonNode plain(String content) throws BodyFault {
        boolean texts = form.types() == Transform.Types.TEXT || form.texts().contains(name);
        return texts
                ? StringNode.valueOf(TreeBuilder.wellFormed(content))
                : TypeInference.value(TreeBuilder.wellFormed(content));
    }

    private JsonNode literal(String content) throws BodyFault {
        JsonNode value = JsonCodec.read(content.getBytes(StandardCharsets.UTF_8), 1);
        boolean good = switch (type) {
            case "number" -> value.isNumber();
            case "boolean" -> value instanceof BooleanNode;
            default -> value.isString();
        };
        if (!good) {
            throw BodyFault.malformed("An element does not match its declared type");
        }
        return value;
    }

    /**
     * Converts between member names and XML names. Invalid characters are escaped as {@code _xHHHH_} (ISO/IEC 9075-14, as
     * in XmlConvert).
     */
    static final class XmlNames {
        /** The namespace of Weir's hints for JSON features that XML lacks. */
        static final String WEIR = "urn:weir:json";

        static final String XSI = "http://www.w3.org/2001/XMLSchema-instance";

        private XmlNames() {}

        /** Encodes as a name without colons; valid names are unchanged. */
        static String encode(String name) {
            int plain = 0;
            while (plain < name.length() && !needsEscape(name, plain)) {
                plain++;
            }
            if (plain == name.length()) {
                return name.isEmpty() ? "_x_" : name;
            }
            StringBuilder out = new StringBuilder(name.length() + 8).append(name, 0, plain);
            for (int i = plain; i < name.length(); i++) {
                if (needsEscape(name, i)) {
                    out.append(String.format("_x%04X_", (int) name.charAt(i)));
                } else {
                    out.append(name.charAt(i));
                }
            }
            return out.toString();
        }

        private static boolean needsEscape(String name, int at) {
            char c = name.charAt(at);
            return c == '_' && isEscape(name, at) || !(at == 0 ? isStart(c) : isPart(c));
        }

        static String decode(String name) {
            if (name.equals("_x_")) {
                return "";
            }
            if (name.indexOf("_x") < 0) {
                return name;
            }
            StringBuilder out = new StringBuilder(name.length());
            int at = 0;
            while (at < name.length()) {
                if (name.charAt(at) == '_' && isCode(name, at)) {
                    out.append((char) Integer.parseInt(name, at + 2, at + 6, 16));
                    at += 7;
                } else {
                    out.append(name.charAt(at++));
                }
            }
            return out.toString();
        }

        /** Whether the text would be misread as an escape or as the empty name. */
        private static boolean isEscape(String name, int at) {
            // The escape of the next character would supply the closing underscore.
            return hasDigits(name, at) && (name.charAt(at + 6) == '_' || !isPart(name.charAt(at + 6)))
                    || name.equals("_x_");
        }

        private static boolean isCode(String name, int at) {
            return hasDigits(name, at) && name.charAt(at + 6) == '_';
        }

        /** Whether an x, four hex digits and another character follow. */
        private static boolean hasDigits(String name, int at) {
            if (name.length() < at + 7 || name.charAt(at + 1) != 'x') {
                return false;
            }
            for (int i = at + 2; i < at + 6; i++) {
                char c = name.charAt(i);
                if (!(c >= '0' && c <= '9' || c >= 'A' && c <= 'F')) {
                    return false;
                }
            }
            return true;
        }

        /** A subset that is valid in every edition of XML 1.0. */
        static boolean isStart(char c) {
            return c == '_' || isLetter(c);
        }

        static boolean isPart(char c) {
            return isStart(c) || c >= '0' && c <= '9' || c == '-' || c == '.';
        }

        private static boolean isLetter(char c) {
            return c >= 'a' && c <= 'z'
                    || c >= 'A' && c <= 'Z'
                    || c >= 0xc0 && c <= 0xd6
                    || c >= 0xd8 && c <= 0xf6
                    || c >= 0xf8 && c <= 0x131
                    || c >= 0x3b1 && c <= 0x3ce
                    || c >= 0x410 && c <= 0x44f
                    || c >= 0x3041 && c <= 0x3094
                    || c >= 0x4e00 && c <= 0x9fa5
                    || c >= 0xac00 && c <= 0xd7a3;
        }

        /** Whether it needs no escape. */
        static boolean isPlain(String name) {
            return !name.isEmpty() && encode(name).equals(name);
        }

        /** XML 1.0 §2.2. Other characters are invalid even as references. */
        static boolean isText(String text) {
            for (int i = 0; i < text.length(); i++) {
                char c = text.charAt(i);
                if (c < ' ' && c != '\t' && c != '\n' && c != '\r' || c == 0xfffe || c == 0xffff) {
                    return false;
                }
            }
            return true;
        }
    }
}
