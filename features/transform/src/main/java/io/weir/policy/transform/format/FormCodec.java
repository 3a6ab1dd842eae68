package io.weir.policy.transform.format;

import io.weir.config.json.JsonEncoding;
import io.weir.policy.transform.Transform.Types;
import io.weir.protocol.http.value.Charsets;
import io.weir.protocol.http.value.PercentEncoding;
import io.weir.protocol.http.value.QueryParameter;
import java.net.URLEncoder;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Forms ({@code application/x-www-form-urlencoded}) with bracket paths: {@code a[b]=1} is a nested member, {@code
 * a[]=1} appends an item, and {@code a[0][b]=1} is a member of an item.
 */
public final class FormCodec implements Codec {
    private final Types types;
    private final int depth;

    /** @param depth the maximum nesting depth */
    public FormCodec(Types types, int depth) {
        this.types = types;
        this.depth = depth;
    }

    @Override
    public JsonNode read(byte[] body, String charset) throws BodyFault {
        return FormReader.object(reader(charset).read(body));
    }

    @Override
    public Editable readEditable(byte[] body, String charset) throws BodyFault {
        FormReader reader = reader(charset);
        Node root = reader.read(body);
        return new Editable(FormReader.object(root), tree -> new FormEditor(reader.fieldsInUtf8()).write(root, tree));
    }

    private FormReader reader(String charset) throws BodyFault {
        Charset known = Charsets.ofForm(charset);
        if (known == null) {
            throw BodyFault.charset(charset);
        }
        return new FormReader(types, depth, known);
    }

    @Override
    public byte[] write(JsonNode tree) throws BodyFault {
        return new FormWriter().write(tree);
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    /** The fields of one name. It has values or children, never both. */
    private static final class Node {
        final List<JsonNode> values = new ArrayList<>(1);
        /** For each value, the index of its field in the form. */
        final List<Integer> positions = new ArrayList<>(1);

        final Map<String, Node> below = new LinkedHashMap<>();
        boolean items;
    }

    /** Writes an edited tree over the form that it was read from. Fields keep their places, and new ones follow. Single use. */
    private static final class FormEditor {
        private final List<QueryParameter> original;
        /** Begins with a place for each original field, which stays empty if the field is removed. */
        private final List<String> fields;

        FormEditor(List<QueryParameter> original) {
            this.original = original;
            fields = new ArrayList<>(Collections.nCopies(original.size(), ""));
        }

        byte[] write(Node root, JsonNode tree) throws BodyFault {
            members(null, root, FormWriter.root(tree));
            fields.removeIf(String::isEmpty);
            return String.join("&", fields).getBytes(StandardCharsets.ISO_8859_1);
        }

        private void members(@Nullable String parent, Node before, JsonNode object) throws BodyFault {
            for (Map.Entry<String, JsonNode> member : object.properties()) {
                value(FormWriter.name(parent, member.getKey()), before.below.get(member.getKey()), member.getValue());
            }
        }

        private void value(String name, @Nullable Node before, JsonNode value) throws BodyFault {
            if (before == null || before.below.isEmpty() && !fits(before, value)) {
                fields.add(FormWriter.fields(name, value));
            } else if (before.below.isEmpty()) {
                scalars(before, value.isArray() ? value : List.of(value));
            } else if (value.isArray()) {
                for (int i = 0; i < value.size(); i++) {
                    value(name + '[' + i + ']', before.below.get(String.valueOf(i)), value.get(i));
                }
            } else if (value.isObject()) {
                members(name, before, value);
            } else {
                fields.add(FormWriter.fields(name, value));
            }
        }

        /** Whether the original name can have this value: a scalar stays one, or a list of scalars. */
        private static boolean fits(Node before, JsonNode value) {
            return before.items || before.values.size() > 1
                    ? value instanceof ArrayNode array && FormWriter.isFlat(array)
                    : value.isValueNode();
        }

        private void scalars(Node before, Iterable<JsonNode> values) {
            int last = before.values.size() - 1;
            int i = 0;
            for (JsonNode value : values) {
                if (!value.isNull()) {
                    int position = before.positions.get(Math.min(i, last));
                    QueryParameter field = original.get(position);
                    boolean same = i <= last && value.equals(before.values.get(i));
                    String text = same ? field.raw() : field.name() + '=' + FormWriter.scalar(value);
                    if (i++ <= last) {
                        fields.set(position, text);
                    } else {
                        fields.add(text);
                    }
                }
            }
        }
    }

    /** Writes a tree as a form, omitting null and empty values. Single use. */
    private static final class FormWriter {
        private final StringBuilder out = new StringBuilder();

        byte[] write(JsonNode tree) throws BodyFault {
            for (Map.Entry<String, JsonNode> member : root(tree).properties()) {
                value(name(null, member.getKey()), member.getValue());
            }
            return out.toString().getBytes(StandardCharsets.UTF_8);
        }

        static ObjectNode root(JsonNode tree) throws BodyFault {
            if (!(tree instanceof ObjectNode object)) {
                throw BodyFault.unconvertible("A form requires an object");
            }
            return object;
        }

        /** @param parent null for the root */
        static String name(@Nullable String parent, String name) throws BodyFault {
            if (parent != null && name.isEmpty()) {
                throw BodyFault.unconvertible("A name is empty");
            }
            if (name.indexOf('[') >= 0 || name.indexOf(']') >= 0) {
                throw BodyFault.unconvertible("A name has brackets");
            }
            return parent == null ? name : parent + '[' + name + ']';
        }

        /** The fields for one value; empty if it has none. */
        static String fields(String name, JsonNode value) throws BodyFault {
            FormWriter writer = new FormWriter();
            writer.value(name, value);
            return writer.out.toString();
        }

        static String scalar(JsonNode value) {
            return encode(value.isNumber() ? PlainNumber.text(value) : value.asString("null"));
        }

        private void value(String name, JsonNode value) throws BodyFault {
            if (value instanceof ObjectNode object) {
                if (isNumbered(object)) {
                    throw BodyFault.unconvertible("An object has array indexes as names");
                }
                for (Map.Entry<String, JsonNode> member : object.properties()) {
                    value(name(name, member.getKey()), member.getValue());
                }
            } else if (value instanceof ArrayNode array) {
                boolean flat = isFlat(array);
                for (int i = 0; i < array.size(); i++) {
                    value(name + '[' + (flat ? "" : String.valueOf(i)) + ']', array.get(i));
                }
            } else if (!value.isNull()) {
                out.append(out.isEmpty() ? "" : "&")
                        .append(encode(name))
                        .append('=')
                        .append(scalar(value));
            }
        }

        private static boolean isNumbered(ObjectNode object) {
            int next = 0;
            for (Map.Entry<String, JsonNode> member : object.properties()) {
                if (!member.getKey().equals(String.valueOf(next++))) {
                    return false;
                }
            }
            return next > 0;
        }

        private static boolean isFlat(ArrayNode array) {
            for (JsonNode item : array) {
                if (item.isContainer()) {
                    return false;
                }
            }
            return true;
        }
    }

    /** Parses a form into a tree. Single use. */
    private static final class FormReader {
        private static final int MAX_FIELDS = 10_000;

        private final Types types;
        private final int depth;
        private final Charset charset;
        private final List<QueryParameter> fields = new ArrayList<>();

        FormReader(Types types, int depth, Charset charset) {
            this.types = types;
            this.depth = depth;
            this.charset = charset;
        }

        Node read(byte[] body) throws BodyFault {
            String text = new String(body, StandardCharsets.ISO_8859_1);
            if (JsonEncoding.isSentAsForm(text)) {
                throw BodyFault.malformed(JsonEncoding.SENT_AS_FORM);
            }
            Node root = new Node();
            for (QueryParameter field : QueryParameter.in(text)) {
                if (!field.isEmpty() && fields.size() == MAX_FIELDS) {
                    throw BodyFault.malformed("The body has more than " + MAX_FIELDS + " fields");
                }
                if (!field.isEmpty()) {
                    put(root, path(decoded(field.name())), decoded(field.value()));
                    fields.add(field);
                }
            }
            return root;
        }

        /** The fields that were read. Only those that UTF-8 writes differently are encoded again. */
        List<QueryParameter> fieldsInUtf8() throws BodyFault {
            List<QueryParameter> all = new ArrayList<>(fields.size());
            for (QueryParameter field : fields) {
                String name = inUtf8(field.name());
                String value = inUtf8(field.value());
                boolean same = name.equals(field.name()) && value.equals(field.value());
                all.add(same ? field : new QueryParameter(name + '=' + value, name, value));
            }
            return all;
        }

        private String inUtf8(String encoded) throws BodyFault {
            String text = decoded(encoded);
            return text.equals(PercentEncoding.decodeField(encoded, StandardCharsets.UTF_8)) ? encoded : encode(text);
        }

        private String decoded(String text) throws BodyFault {
            String decoded = PercentEncoding.decodeField(text, charset);
            if (decoded == null) {
                throw BodyFault.malformed("A field has invalid percent-encoding, or is not " + charset.name());
            }
            return decoded;
        }

        /** Splits {@code a[b][]} into "a", "b" and "". */
        private List<String> path(String name) throws BodyFault {
            List<String> path = new ArrayList<>(2);
            int open = name.indexOf('[');
            path.add(open < 0 ? name : name.substring(0, open));
            int at = open < 0 ? name.length() : open;
            while (at < name.length()) {
                int close = name.indexOf(']', at);
                if (name.charAt(at) != '[' || close < 0) {
                    throw BodyFault.malformed("A name has unbalanced brackets");
                }
                path.add(name.substring(at + 1, close));
                at = close + 1;
                if (path.size() > depth) {
                    throw TreeBuilder.tooDeep(depth);
                }
            }
            if (name.indexOf(']') >= 0 && open < 0) {
                throw BodyFault.malformed("A name has unbalanced brackets");
            }
            return path;
        }

        private void put(Node root, List<String> path, String text) throws BodyFault {
            Node node = root;
            boolean append = path.size() > 1 && path.getLast().isEmpty();
            for (String name : append ? path.subList(0, path.size() - 1) : path) {
                if (node != root && name.isEmpty()) {
                    throw BodyFault.malformed("A name continues after [], where an index is required");
                }
                if (!node.values.isEmpty()) {
                    throw mixed();
                }
                node = node.below.computeIfAbsent(name, _ -> new Node());
            }
            if (!node.below.isEmpty()) {
                throw mixed();
            }
            node.items |= append;
            node.positions.add(fields.size());
            node.values.add(types == Types.INFERRED ? TypeInference.value(text) : StringNode.valueOf(text));
        }

        private static BodyFault mixed() {
            return BodyFault.malformed("A name is used for both a value and an object");
        }

        private static JsonNode value(Node node) {
            if (node.below.isEmpty()) {
                boolean one = node.values.size() == 1 && !node.items;
                return one
                        ? node.values.getFirst()
                        : JsonNodeFactory.instance.arrayNode().addAll(node.values);
            }
            // The indexes may come in any order: encoders that sort names write 10 before 2.
            List<Node> indexed = new ArrayList<>();
            for (int i = 0; i < node.below.size(); i++) {
                Node item = node.below.get(String.valueOf(i));
                if (item == null) {
                    return object(node);
                }
                indexed.add(item);
            }
            ArrayNode items = JsonNodeFactory.instance.arrayNode();
            indexed.forEach(item -> items.add(value(item)));
            return items;
        }

        private static ObjectNode object(Node node) {
            ObjectNode object = JsonNodeFactory.instance.objectNode();
            node.below.forEach((name, below) -> object.set(name, value(below)));
            return object;
        }
    }
}
