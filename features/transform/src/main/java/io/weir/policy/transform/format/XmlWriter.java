package io.weir.policy.transform.format;

import io.weir.policy.transform.Transform;
import io.weir.policy.transform.format.XmlElement.XmlNames;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Writes a tree as XML; the inverse of {@link XmlReader}. Single use. */
final class XmlWriter {
    static final String PROLOG = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n";

    /** Each item of an array repeats the member's name, so a long name would multiply the size of a body. In characters. */
    static final int MAX_REPEATED = 16 << 20;

    private final Transform.Xml form;
    private final StringBuilder out = new StringBuilder(512).append(PROLOG);
    /** The offset for the root's namespace declarations. */
    private int declarations = -1;

    private boolean weir;
    private boolean xsi;
    private long repeated;

    private final ElementOrder order;

    XmlWriter(Transform.Xml form) {
        this(form, new ElementOrder());
    }

    XmlWriter(Transform.Xml form, ElementOrder order) {
        this.order = order;
        this.form = form;
    }

    byte[] document(JsonNode tree) throws BodyFault {
        if (form.root().isPresent()) {
            element(form.root().get(), form.root().get(), tree, "", Prefixes.NONE);
        } else if (tree instanceof ObjectNode object && object.size() == 1 && isRoot(object)) {
            Map.Entry<String, JsonNode> only = object.properties().iterator().next();
            Prefixes inside = Prefixes.NONE.with(only.getValue());
            element(inside.name(only.getKey()), only.getKey(), only.getValue(), "", Prefixes.NONE);
        } else if (form.hints()) {
            weir = true;
            element("weir:value", "", tree, "", Prefixes.NONE);
        } else {
            element("root", "root", tree, "", Prefixes.NONE);
        }
        out.insert(declarations, declarations(weir, xsi));
        return out.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static boolean isRoot(ObjectNode object) {
        Map.Entry<String, JsonNode> only = object.properties().iterator().next();
        return !Prefixes.NONE.isAttribute(only.getKey(), only.getValue()) && !(only.getValue() instanceof ArrayNode);
    }

    static String declarations(boolean weir, boolean xsi) {
        String hints = weir ? " xmlns:weir=\"" + XmlNames.WEIR + '"' : "";
        return xsi ? hints + " xmlns:xsi=\"" + XmlNames.XSI + '"' : hints;
    }

    /** The element of a member where no prefix is declared. */
    static String elementName(String member) {
        return Prefixes.NONE.name(member);
    }

    /**
     * Writes one element.
     *
     * @param tag the encoded name
     * @param name the member name
     * @param hint Weir's hint attributes
     */
    private void element(String tag, String name, JsonNode value, String hint, Prefixes outer) throws BodyFault {
        out.append('<').append(tag);
        if (declarations < 0) {
            declarations = out.length();
        }
        out.append(hint);
        if (value instanceof ObjectNode object) {
            object(tag, name, object, outer.with(object));
        } else if (value instanceof ArrayNode array) {
            array(tag, array, outer);
        } else {
            scalar(tag, name, value, false);
        }
    }

    private void object(String tag, String name, ObjectNode object, Prefixes prefixes) throws BodyFault {
        boolean attributes = false;
        boolean elements = false;
        boolean interleaved = false;
        for (Map.Entry<String, JsonNode> member : object.properties()) {
            if (prefixes.isAttribute(member.getKey(), member.getValue())) {
                attribute(member.getKey().substring(1), member.getValue().stringValue(null));
                attributes = true;
            } else if (!member.getKey().equals("#text")) {
                elements = true;
                interleaved |= order.has(member.getKey());
            }
        }
        JsonNode text = object.get("#text");
        if (text != null && attributes && !elements && text.isValueNode()) {
            scalar(tag, name, text, true);
            return;
        }
        if (!elements && text == null) {
            out.append(attributes ? "" : type("object")).append("/>");
            return;
        }
        out.append('>');
        if (interleaved) {
            inOrder(object, prefixes);
        } else {
            for (Map.Entry<String, JsonNode> member : object.properties()) {
                if (!prefixes.isAttribute(member.getKey(), member.getValue())) {
                    member(member.getKey(), member.getValue(), prefixes);
                }
            }
        }
        out.append("</").append(tag).append('>');
    }

    /** @param isItem it is one of several elements of its member */
    private record Child(int position, String name, JsonNode value, boolean isItem) {}

    /** Writes the children in the order in which they were read. */
    private void inOrder(ObjectNode object, Prefixes prefixes) throws BodyFault {
        List<Child> children = new ArrayList<>();
        for (Map.Entry<String, JsonNode> member : object.properties()) {
            String name = member.getKey();
            JsonNode[] values = ElementOrder.elements(member.getValue());
            int[] positions = order.positions(name, values);
            if (values.length > 1) {
                countRepeated(name, values.length, prefixes);
                for (int i = 0; i < values.length; i++) {
                    children.add(new Child(positions[i], name, values[i], true));
                }
            } else if (!prefixes.isAttribute(name, member.getValue())) {
                children.add(new Child(values.length == 0 ? 0 : positions[0], name, member.getValue(), false));
            }
        }
        children.sort(Comparator.comparingInt(Child::position));
        for (Child child : children) {
            if (child.isItem) {
                element(prefixes.with(child.value).name(child.name), child.name, child.value, "", prefixes);
            } else {
                member(child.name, child.value, prefixes);
            }
        }
    }

    private void countRepeated(String name, int items, Prefixes prefixes) throws BodyFault {
        repeated += items < 2 ? 0 : 2L * (items - 1) * prefixes.name(name).length();
        if (repeated > MAX_REPEATED) {
            throw BodyFault.unconvertible("The names of the arrays are too long to repeat them for each item in XML");
        }
    }

    private void member(String name, JsonNode value, Prefixes prefixes) throws BodyFault {
        boolean known = form.arrays().contains(name);
        if (!(value instanceof ArrayNode array)) {
            boolean single = known && form.hints();
            weir |= single;
            element(prefixes.with(value).name(name), name, value, single ? " weir:array=\"false\"" : "", prefixes);
            return;
        }
        if (array.isEmpty() && form.hints()) {
            weir = true;
            out.append('<').append(prefixes.name(name)).append(" weir:array=\"empty\"/>");
        }
        boolean alone = array.size() == 1 && !known && form.hints();
        weir |= alone;
        countRepeated(name, array.size(), prefixes);
        for (JsonNode item : array) {
            element(prefixes.with(item).name(name), name, item, alone ? " weir:array=\"true\"" : "", prefixes);
        }
    }

    private void array(String tag, ArrayNode array, Prefixes prefixes) throws BodyFault {
        out.append(type("array")).append('>');
        weir |= form.hints();
        for (JsonNode item : array) {
            element(form.hints() ? XmlElement.ITEM : "item", XmlElement.ITEM, item, "", prefixes);
        }
        out.append("</").append(tag).append('>');
    }

    private String type(String type) {
        weir |= form.hints();
        return form.hints() ? " weir:type=\"" + type + '"' : "";
    }

    /** @param besides whether the element has attributes, so that an empty string needs a type hint */
    private void scalar(String tag, String name, JsonNode value, boolean besides) throws BodyFault {
        if (value.isNull()) {
            xsi = true;
            out.append(" xsi:nil=\"true\"/>");
            return;
        }
        String text = value.isNumber() ? PlainNumber.text(value) : value.asString("");
        if (value.isString() && !XmlNames.isText(text)) {
            literal(value);
        } else {
            out.append(typeOf(name, value, text, besides)).append('>');
            escape(text, out);
        }
        out.append("</").append(tag).append('>');
    }

    private void literal(JsonNode value) throws BodyFault {
        if (!form.hints()) {
            throw BodyFault.unconvertible("A string has characters that XML does not allow");
        }
        out.append(type("json")).append('>');
        escape(new String(JsonCodec.text(value), StandardCharsets.UTF_8), out);
    }

    private String typeOf(String name, JsonNode value, String text, boolean besides) {
        boolean texts = form.types() == Transform.Types.TEXT || form.texts().contains(name);
        boolean inferred = !texts && TypeInference.other(text) != null;
        if (value.isString()) {
            return inferred || besides && text.isEmpty() ? type("string") : "";
        }
        return inferred ? "" : type(value.isNumber() ? "number" : "boolean");
    }

    private void attribute(String name, String value) {
        xsi |= name.startsWith("xsi:");
        out.append(' ').append(Prefixes.encoded(name)).append("=\"");
        escape(value, out);
        out.append('"');
    }

    /** Also escapes characters that attribute or line-end normalization would change. */
    static void escape(String text, StringBuilder out) {
        int from = 0;
        for (int i = 0; i < text.length(); i++) {
            String escape = switch (text.charAt(i)) {
                case '&' -> "&amp;";
                case '<' -> "&lt;";
                case '>' -> "&gt;";
                case '"' -> "&quot;";
                case '\r' -> "&#13;";
                case '\n' -> "&#10;";
                case '\t' -> "&#9;";
                default -> null;
            };
            if (escape != null) {
                out.append(text, from, i).append(escape);
                from = i + 1;
            }
        }
        out.append(text.substring(from));
    }

    /** The prefixes declared by enclosing {@code @xmlns:x} members. Undeclared prefixes are part of the name. */
    private record Prefixes(Set<String> declared) {
        static final Prefixes NONE = new Prefixes(Set.of("xml"));
        /** Bounded, because each declaring element copies the enclosing set. */
        private static final int MAX = 100;

        private static final String DECLARATION = "@xmlns:";

        /** The prefixes in scope inside the element with this value. */
        Prefixes with(JsonNode value) throws BodyFault {
            if (!(value instanceof ObjectNode object)) {
                return this;
            }
            Set<String> more = null;
            for (Map.Entry<String, JsonNode> member : object.properties()) {
                if (isDeclaration(member.getKey(), member.getValue())) {
                    more = more == null ? new HashSet<>(declared) : more;
                    more.add(member.getKey().substring(DECLARATION.length()));
                }
            }
            if (more != null && more.size() > MAX) {
                throw BodyFault.unconvertible("The body declares more than " + MAX + " nested prefixes");
            }
            return more == null ? this : new Prefixes(more);
        }

        private static boolean isDeclaration(String name, JsonNode value) {
            if (!name.startsWith(DECLARATION)
                    || !isUri(value)
                    || value.stringValue(null).isEmpty()) {
                return false;
            }
            String prefix = name.substring(DECLARATION.length());
            return XmlNames.isPlain(prefix)
                    && !Set.of("xml", "xmlns", "xsi", "weir").contains(prefix);
        }

        private static boolean isUri(JsonNode value) {
            return value.isString()
                    && XmlNames.isText(value.stringValue())
                    && !Set.of(
                                    XmlNames.WEIR,
                                    XmlNames.XSI,
                                    "http://www.w3.org/XML/1998/namespace",
                                    "http://www.w3.org/2000/xmlns/")
                            .contains(value.stringValue());
        }

        /** Whether the member is written as an attribute. */
        boolean isAttribute(String name, JsonNode value) {
            if (name.length() < 2
                    || name.charAt(0) != '@'
                    || !value.isString()
                    || !XmlNames.isText(value.stringValue())) {
                return false;
            }
            if (name.equals("@xmlns")) {
                return isUri(value);
            }
            if (name.startsWith(DECLARATION)) {
                return isDeclaration(name, value);
            }
            int colon = name.indexOf(':');
            String prefix = colon < 0 ? "" : name.substring(1, colon);
            return colon < 0
                    || declared.contains(prefix)
                    || prefix.equals("xsi") && !name.equals("@xsi:nil") && name.length() > 5;
        }

        /** The element name for a member. */
        String name(String member) {
            int colon = member.indexOf(':');
            boolean prefixed =
                    colon > 0 && colon < member.length() - 1 && declared.contains(member.substring(0, colon));
            return prefixed ? encoded(member) : XmlNames.encode(member);
        }

        /** Encodes prefix and local name separately. */
        static String encoded(String name) {
            int colon = name.indexOf(':');
            return colon < 0
                    ? XmlNames.encode(name)
                    : name.substring(0, colon + 1) + XmlNames.encode(name.substring(colon + 1));
        }
    }
}
