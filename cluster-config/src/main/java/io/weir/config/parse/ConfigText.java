package io.weir.config.parse;

import io.weir.config.model.AddressPolicy;
import io.weir.config.model.Route;
import io.weir.config.parse.ConfigLocation.ConfigPath;
import io.weir.config.parse.SyntaxNode.ListItemSink;
import io.weir.config.parse.SyntaxNode.SyntaxException;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeId;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.resolver.Resolver;
import tools.jackson.core.io.JsonStringEncoder;

/**
 * Converts valid configuration text between YAML and JSON, dropping comments. The stored text stays as submitted.
 * {@link ConfigReader} gives the same result for both. Stateless, thread-safe.
 */
public final class ConfigText {
    /** Replaces a secret. As a hash, it matches no password. */
    public static final String HIDDEN = "hidden";

    /** YAML is written in batches, because its node tree needs many times the memory of the text. */
    private static final int ITEMS_AT_ONCE = 100;

    private static final Pattern JSON_NUMBER = Pattern.compile("-?(?:0|[1-9][0-9]*)(?:\\.[0-9]+)?(?:[eE][+-]?[0-9]+)?");
    private static final Pattern CREDENTIAL =
            Pattern.compile("(?i)auth|cookie|key|token|secret|session|pass|signature|credential|jwt");
    /** The fields that map names of headers, parameters or cookies to values. */
    private static final Set<String> LITERALS = Set.of("set", "add", "headers", "query", "cookies");

    private static final Set<String> EDITS = Set.of("request", "response", "set", "add", "remove", "rename");

    private static final Resolver RESOLVER = new Resolver();

    private ConfigText() {}

    /** Whether secrets are redacted. */
    public enum Secrets {
        SHOWN,
        /** Redacts password hashes, which allow offline guessing, and the values of headers, queries and cookies, any of which may be a credential. */
        HIDDEN
    }

    /** Without the byte-order mark that some editors write. */
    public static String stripBom(String text) {
        return text.startsWith("\ufeff") ? text.substring(1) : text;
    }

    /** Whether it is read as JSON; otherwise it is YAML. */
    public static boolean isJson(String text) {
        int start = 0;
        while (start < text.length() && Character.isWhitespace(text.charAt(start))) {
            start++;
        }
        return text.startsWith("{", start);
    }

    /** On one line. */
    public static String json(String text, Secrets secrets) {
        return copy(text, secrets, new Json());
    }

    /** One value, on one line. */
    public static String json(SyntaxNode value) {
        StringBuilder text = new StringBuilder();
        Json.write(text, value);
        return text.toString();
    }

    /** In block style. */
    public static String yaml(String text, Secrets secrets) {
        return copy(text, secrets, new Block());
    }

    private static String copy(String text, Secrets secrets, Form form) {
        ListItemSink items = new ListItemSink() {
            @Override
            public boolean takes(String field) {
                return true;
            }

            @Override
            public void take(String field, SyntaxNode item, ConfigPath path, int offset) {
                SyntaxNode typed = TextFields.typed(field, item);
                form.item(field, secrets == Secrets.HIDDEN ? withoutSecrets(field, typed) : typed);
            }
        };
        try {
            SyntaxNode tree = ConfigReader.tree(text, "", new Mistakes(""), items);
            if (!(tree instanceof SyntaxNode.Mapping root)) {
                throw new IllegalArgumentException("the configuration is not a mapping");
            }
            Map<String, SyntaxNode.Entry> entries = new LinkedHashMap<>(root.entries());
            entries.replaceAll((field, entry) -> {
                if (entry.value() instanceof SyntaxNode.Sequence aliased) {
                    aliased.items().forEach(item -> items.take(field, item, ConfigPath.ROOT, 0));
                    return entry;
                }
                return new SyntaxNode.Entry(entry.keyAt(), TextFields.typedField(field, entry.value()));
            });
            return form.document(new SyntaxNode.Mapping(root.at(), entries));
        } catch (SyntaxException e) {
            throw new IllegalArgumentException("a validated configuration cannot be parsed", e);
        }
    }

    public static SyntaxNode withoutSecrets(String field, SyntaxNode item) {
        return field.equals("consumers")
                ? with(item, "basic", basic -> with(basic, "password", ConfigText::hidden))
                : withoutCredentials(field, item);
    }

    /** Whether a header, parameter or cookie of this name probably has a secret value. */
    public static boolean suggestsCredential(String name) {
        return CREDENTIAL.matcher(name).find();
    }

    /** The name and the condition, such as {@code X-Beta=1}. */
    public static String describe(Route.Match.FieldMatch match, Secrets secrets) {
        boolean hide = secrets == Secrets.HIDDEN;
        return match.name()
                + match.condition().map(text -> hide ? "=" + HIDDEN : text).orElse("");
    }

    private static SyntaxNode withoutCredentials(String field, SyntaxNode value) {
        if (value instanceof SyntaxNode.Sequence list) {
            return new SyntaxNode.Sequence(
                    list.at(),
                    list.items().stream()
                            .map(item -> withoutCredentials(field, item))
                            .toList());
        }
        if (!(value instanceof SyntaxNode.Mapping mapping)) {
            String text = SyntaxNodes.text(value);
            boolean listWithKey =
                    AddressPolicy.FIELDS.contains(field) && AddressPolicy.isUrl(text) && text.contains("?");
            return listWithKey ? hidden(value) : value;
        }
        // The rules of API versions have the name in `at`, and the list form of conditions in `name`.
        SyntaxNode.Entry at = mapping.entries().get(LITERALS.contains(field) ? "name" : "at");
        Map<String, SyntaxNode.Entry> entries = new LinkedHashMap<>(mapping.entries());
        entries.replaceAll((name, entry) -> {
            boolean secret = at != null
                    ? name.equals("value") || name.equals("regex")
                    : LITERALS.contains(field) && isLiteral(name, entry.value());
            return new SyntaxNode.Entry(
                    entry.keyAt(), secret ? hidden(entry.value()) : withoutCredentials(name, entry.value()));
        });
        return new SyntaxNode.Mapping(mapping.at(), entries);
    }

    /** Policies have their edits below {@code headers}, and list the names that they remove. */
    private static boolean isLiteral(String name, SyntaxNode value) {
        boolean isEdit = EDITS.contains(name) && !(value instanceof SyntaxNode.Scalar);
        return !isEdit && !isReference(value);
    }

    /** Whether it is {@code { from: "env:KEY" }}, which names a secret and does not contain it. */
    private static boolean isReference(SyntaxNode value) {
        Map<String, SyntaxNode> fields = SyntaxNodes.fields(value);
        SyntaxNode from = fields.get("from");
        return from != null
                && Set.of("from", "prefix").containsAll(fields.keySet())
                && ValueParsers.secretRef(SyntaxNodes.text(from)).isPresent();
    }

    private static SyntaxNode hidden(SyntaxNode secret) {
        return new SyntaxNode.Scalar(secret.at(), HIDDEN, SyntaxNode.Scalar.Form.TEXT);
    }

    private static SyntaxNode with(SyntaxNode tree, String field, UnaryOperator<SyntaxNode> change) {
        if (!(tree instanceof SyntaxNode.Mapping mapping) || !mapping.entries().containsKey(field)) {
            return tree;
        }
        Map<String, SyntaxNode.Entry> entries = new LinkedHashMap<>(mapping.entries());
        entries.computeIfPresent(field, (_, entry) -> new SyntaxNode.Entry(entry.keyAt(), change.apply(entry.value())));
        return new SyntaxNode.Mapping(mapping.at(), entries);
    }

    /** Writes list items as they are parsed, then the enclosing document. */
    private interface Form {
        void item(String field, SyntaxNode item);

        /** @param root with empty lists in place of those whose items were written */
        String document(SyntaxNode.Mapping root);
    }

    private static final class Json implements Form {
        private final Map<String, StringBuilder> lists = new LinkedHashMap<>();

        @Override
        public void item(String field, SyntaxNode item) {
            StringBuilder list = lists.computeIfAbsent(field, _ -> new StringBuilder());
            write(list.length() == 0 ? list : list.append(','), item);
        }

        @Override
        public String document(SyntaxNode.Mapping root) {
            StringBuilder text = new StringBuilder("{");
            root.entries().forEach((field, entry) -> {
                quote(text.length() == 1 ? text : text.append(','), field).append(':');
                if (lists.containsKey(field)) {
                    text.append('[').append(lists.remove(field)).append(']');
                } else {
                    write(text, entry.value());
                }
            });
            return text.append('}').toString();
        }

        private static void write(StringBuilder text, SyntaxNode tree) {
            switch (tree) {
                case SyntaxNode.Mapping mapping -> {
                    String comma = "";
                    text.append('{');
                    for (Map.Entry<String, SyntaxNode.Entry> entry :
                            mapping.entries().entrySet()) {
                        quote(text.append(comma), entry.getKey()).append(':');
                        write(text, entry.getValue().value());
                        comma = ",";
                    }
                    text.append('}');
                }
                case SyntaxNode.Sequence sequence -> {
                    String comma = "";
                    text.append('[');
                    for (SyntaxNode item : sequence.items()) {
                        write(text.append(comma), item);
                        comma = ",";
                    }
                    text.append(']');
                }
                case SyntaxNode.Scalar scalar -> write(text, scalar);
            }
        }

        /** Numbers and booleans that exist only in YAML ({@code 0x10}, {@code yes}) are strings wherever they are valid. */
        private static void write(StringBuilder text, SyntaxNode.Scalar scalar) {
            String word = scalar.text();
            boolean plain = switch (scalar.form()) {
                case TEXT -> false;
                case NUMBER -> JSON_NUMBER.matcher(word).matches();
                case TRUTH -> word.equals("true") || word.equals("false");
                case NOTHING -> true;
            };
            if (plain) {
                text.append(scalar.absent() ? "null" : word);
            } else {
                quote(text, word);
            }
        }

        private static StringBuilder quote(StringBuilder text, String word) {
            JsonStringEncoder.getInstance().quoteAsString(word, text.append('"'));
            return text.append('"');
        }
    }

    private static final class Block implements Form {
        private final Map<String, StringBuilder> lists = new LinkedHashMap<>();
        private final Map<String, List<Node>> waiting = new LinkedHashMap<>();
        private final Yaml yaml = new Yaml(options());

        private static DumperOptions options() {
            DumperOptions options = new DumperOptions();
            options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
            options.setIndicatorIndent(2);
            options.setIndentWithIndicator(true);
            options.setWidth(120);
            options.setSplitLines(false);
            return options;
        }

        @Override
        public void item(String field, SyntaxNode item) {
            List<Node> nodes = waiting.computeIfAbsent(field, _ -> new ArrayList<>());
            nodes.add(node(item));
            if (nodes.size() == ITEMS_AT_ONCE) {
                write(field, nodes);
            }
        }

        /** The field's name is on the first line. */
        private void write(String field, List<Node> nodes) {
            String part = text(field, new SequenceNode(Tag.SEQ, List.copyOf(nodes), DumperOptions.FlowStyle.BLOCK));
            nodes.clear();
            lists.computeIfAbsent(field, _ -> new StringBuilder()).append(part, part.indexOf('\n') + 1, part.length());
        }

        @Override
        public String document(SyntaxNode.Mapping root) {
            StringBuilder text = new StringBuilder();
            root.entries().forEach((field, entry) -> {
                List<Node> rest = waiting.getOrDefault(field, List.of());
                if (!rest.isEmpty()) {
                    write(field, rest);
                }
                StringBuilder list = lists.remove(field);
                if (list == null) {
                    text.append(text(field, node(entry.value())));
                } else {
                    text.append(field).append(":\n").append(list);
                }
            });
            return text.toString();
        }

        private String text(String field, Node value) {
            StringWriter text = new StringWriter();
            NodeTuple entry =
                    new NodeTuple(new ScalarNode(Tag.STR, field, null, null, DumperOptions.ScalarStyle.PLAIN), value);
            yaml.serialize(new MappingNode(Tag.MAP, List.of(entry), DumperOptions.FlowStyle.BLOCK), text);
            return text.toString();
        }

        private static Node node(SyntaxNode tree) {
            return switch (tree) {
                case SyntaxNode.Mapping mapping -> {
                    List<NodeTuple> entries = new ArrayList<>();
                    mapping.entries()
                            .forEach((key, entry) ->
                                    entries.add(new NodeTuple(scalar(key, Tag.STR), node(entry.value()))));
                    yield new MappingNode(Tag.MAP, entries, DumperOptions.FlowStyle.BLOCK);
                }
                case SyntaxNode.Sequence sequence ->
                    new SequenceNode(
                            Tag.SEQ,
                            sequence.items().stream().map(Block::node).toList(),
                            DumperOptions.FlowStyle.BLOCK);
                case SyntaxNode.Scalar scalar -> {
                    boolean isText = scalar.form() == SyntaxNode.Scalar.Form.TEXT;
                    yield scalar(
                            scalar.absent() ? "null" : scalar.text(),
                            isText ? Tag.STR : RESOLVER.resolve(NodeId.scalar, scalar.text(), true));
                }
            };
        }

        private static Node scalar(String text, Tag tag) {
            DumperOptions.ScalarStyle style =
                    text.indexOf('\n') < 0 ? DumperOptions.ScalarStyle.PLAIN : DumperOptions.ScalarStyle.LITERAL;
            // The emitter takes U+0085 for a line break, which is read back as a space or a line feed.
            return new ScalarNode(
                    tag, text, null, null, text.indexOf(0x85) < 0 ? style : DumperOptions.ScalarStyle.DOUBLE_QUOTED);
        }
    }
}
