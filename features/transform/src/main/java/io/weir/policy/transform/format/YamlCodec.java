package io.weir.policy.transform.format;

import java.io.StringReader;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.MappingStartEvent;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.events.SequenceStartEvent;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * A single YAML 1.2 document with the core schema. Tags, anchors and aliases are not allowed, so the tree is no larger
 * than its text. Keys are always strings.
 */
public final class YamlCodec implements Codec {
    private final int depth;

    /** @param depth the maximum nesting depth */
    public YamlCodec(int depth) {
        this.depth = depth;
    }

    @Override
    public JsonNode read(byte[] body, String charset) throws BodyFault {
        return new YamlReader(depth, null).read(TextBytes.text(body, charset));
    }

    @Override
    public byte[] write(JsonNode tree) {
        return new YamlWriter(new Spellings()).write(tree);
    }

    /** Readers of YAML 1.1 take {@code 0644} for an octal number and {@code yes} for a boolean, so the spelling has a meaning. */
    @Override
    public Editable readEditable(byte[] body, String charset) throws BodyFault {
        Spellings spellings = new Spellings();
        JsonNode tree = new YamlReader(depth, spellings).read(TextBytes.text(body, charset));
        return new Editable(tree, new YamlWriter(spellings)::write);
    }

    /** Parses one YAML document from events, so that invalid input is rejected before it is built. Single use. */
    private static final class YamlReader {
        /** The scanner copies its lookahead every 1,024 characters, so long lines take quadratic time. */
        private static final int MAX_LINE_LENGTH = 256 * 1024;

        /** Plain texts that would be syntax at another place. */
        private static final Pattern INDICATOR = Pattern.compile("^(?:---|\\.\\.\\.)(?:\\s|$)|^[-?](?:\\s|$)|:$");

        private final TreeBuilder tree;
        /** For each open collection, whether a key comes next. */
        private final Deque<Boolean> names = new ArrayDeque<>();

        private int documents;

        /** Null unless the body stays YAML. */
        private final @Nullable Spellings spellings;
        /** The name of the nearest member, and the same for each open collection. */
        private String member = "";

        private final Deque<String> members = new ArrayDeque<>();

        YamlReader(int depth, @Nullable Spellings spellings) {
            this.spellings = spellings;
            tree = new TreeBuilder(depth);
        }

        JsonNode read(String text) throws BodyFault {
            checkLines(text);
            LoaderOptions options = new LoaderOptions();
            options.setCodePointLimit(Integer.MAX_VALUE);
            try {
                ParserImpl parser = new ParserImpl(new StreamReader(new StringReader(text)), options);
                Event event;
                do {
                    event = parser.getEvent();
                    take(event);
                } while (!event.is(Event.ID.StreamEnd));
            } catch (YAMLException _) {
                throw BodyFault.malformed("The body is not valid YAML");
            }
            return tree.tree();
        }

        private static void checkLines(String text) throws BodyFault {
            int start = 0;
            while (start < text.length()) {
                int end = text.indexOf('\n', start);
                int next = end < 0 ? text.length() : end + 1;
                if (next - start > MAX_LINE_LENGTH) {
                    throw BodyFault.malformed("The body has a line of more than " + MAX_LINE_LENGTH + " characters");
                }
                start = next;
            }
        }

        private void take(Event event) throws BodyFault {
            if (event.is(Event.ID.Alias)) {
                throw BodyFault.malformed("The body has an alias, which is not allowed");
            } else if (event instanceof NodeEvent node && node.getAnchor() != null) {
                throw BodyFault.malformed("The body has an anchor, which is not allowed");
            } else if (event instanceof ScalarEvent scalar) {
                scalar(scalar);
            } else if (event instanceof MappingStartEvent mapping) {
                open(mapping.getTag(), true);
            } else if (event instanceof SequenceStartEvent sequence) {
                open(sequence.getTag(), false);
            } else if (event.is(Event.ID.MappingEnd) || event.is(Event.ID.SequenceEnd)) {
                tree.close();
                member = members.pop();
                names.pop();
                valueEnded();
            } else if (event.is(Event.ID.DocumentStart) && ++documents > 1) {
                throw BodyFault.malformed("The body has more than one document");
            }
        }

        private static void checkTag(@Nullable String tag) throws BodyFault {
            if (tag != null) {
                throw BodyFault.malformed("The body has a tag, which is not allowed");
            }
        }

        private boolean isName() {
            return Boolean.TRUE.equals(names.peek());
        }

        private void open(@Nullable String tag, boolean mapping) throws BodyFault {
            checkTag(tag);
            if (isName()) {
                throw BodyFault.malformed("A name is a mapping or a sequence");
            }
            if (mapping) {
                tree.object();
            } else {
                tree.array();
            }
            names.push(mapping);
            members.push(member);
        }

        private void valueEnded() {
            if (tree.inObject()) {
                names.pop();
                names.push(true);
            }
        }

        private void scalar(ScalarEvent scalar) throws BodyFault {
            checkTag(scalar.getTag());
            if (isName()) {
                member = scalar.getValue();
                tree.name(spellings == null || member.isEmpty() ? member : spellings.add(member, spelling(scalar)));
                names.pop();
                names.push(false);
                return;
            }
            JsonNode value = scalar.isPlain() ? YamlScalar.of(scalar.getValue()) : YamlScalar.text(scalar.getValue());
            tree.put(spellings == null ? value : spellings.add(member, value, spelling(scalar)));
            valueEnded();
        }

        /** On one line, and valid at any place of a block. */
        private static String spelling(ScalarEvent scalar) {
            String text = scalar.getValue();
            boolean isOneLine = text.chars().noneMatch(c -> c == '\n' || c == 0x85 || c == 0x2028 || c == 0x2029);
            if (isOneLine && scalar.isPlain() && !INDICATOR.matcher(text).find()) {
                return text;
            }
            return isOneLine && scalar.getScalarStyle() == ScalarStyle.SINGLE_QUOTED
                    ? "'" + text.replace("'", "''") + "'"
                    : YamlWriter.quote(text);
        }
    }

    /** Resolves plain scalars by the core schema (YAML 1.2.2 §10.3.2). */
    private static final class YamlScalar {
        /** More digits than a number may have. */
        private static final int MAX_LENGTH = 200;

        private YamlScalar() {}

        static JsonNode of(String text) throws BodyFault {
            return switch (text) {
                case "", "~", "null", "Null", "NULL" -> NullNode.instance;
                case "true", "True", "TRUE" -> BooleanNode.TRUE;
                case "false", "False", "FALSE" -> BooleanNode.FALSE;
                default -> other(text);
            };
        }

        static JsonNode text(String text) throws BodyFault {
            return StringNode.valueOf(TreeBuilder.wellFormed(text));
        }

        private static JsonNode other(String text) throws BodyFault {
            if (isInfinite(text)) {
                throw BodyFault.malformed("A number is infinite or NaN");
            } else if (isBased(text, "0o", 8)) {
                return TreeBuilder.numberOf(based(text, 8));
            } else if (isBased(text, "0x", 16)) {
                return TreeBuilder.numberOf(based(text, 16));
            }
            return isDecimal(text) ? TreeBuilder.numberOf(decimal(text)) : text(text);
        }

        private static boolean isInfinite(String text) {
            String bare = text.startsWith("-") || text.startsWith("+") ? text.substring(1) : text;
            return switch (bare) {
                case ".inf", ".Inf", ".INF" -> true;
                default -> text.equals(".nan") || text.equals(".NaN") || text.equals(".NAN");
            };
        }

        private static boolean isBased(String text, String prefix, int radix) {
            if (!text.startsWith(prefix) || text.length() == 2 || text.length() > MAX_LENGTH) {
                return false;
            }
            for (int i = 2; i < text.length(); i++) {
                if (text.charAt(i) >= 0x80 || Character.digit(text.charAt(i), radix) < 0) {
                    return false;
                }
            }
            return true;
        }

        private static String based(String text, int radix) {
            return new BigInteger(text.substring(2), radix).toString();
        }

        /** {@code [-+]? ( \. [0-9]+ | [0-9]+ ( \. [0-9]* )? ) ( [eE] [-+]? [0-9]+ )?} */
        static boolean isDecimal(String text) {
            int at = sign(text, 0);
            int whole = digits(text, at);
            int end = at + whole;
            if (end < text.length() && text.charAt(end) == '.') {
                int fraction = digits(text, end + 1);
                if (whole + fraction == 0) {
                    return false;
                }
                end += 1 + fraction;
            } else if (whole == 0) {
                return false;
            }
            if (end < text.length() && (text.charAt(end) == 'e' || text.charAt(end) == 'E')) {
                int power = sign(text, end + 1);
                int count = digits(text, power);
                return count > 0 && power + count == text.length();
            }
            return end == text.length();
        }

        private static int sign(String text, int at) {
            boolean signed = at < text.length() && (text.charAt(at) == '-' || text.charAt(at) == '+');
            return signed ? at + 1 : at;
        }

        private static int digits(String text, int from) {
            int at = from;
            while (at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9') {
                at++;
            }
            return at - from;
        }

        /** Normalizes to JSON: no plus sign, no leading zeros, digits on both sides of the point. */
        private static String decimal(String text) {
            StringBuilder out = new StringBuilder(text.length() + 2);
            int at = sign(text, 0);
            out.append(text.startsWith("-") ? "-" : "");
            int whole = digits(text, at);
            int first = at;
            while (first < at + whole - 1 && text.charAt(first) == '0') {
                first++;
            }
            out.append(whole == 0 ? "0" : text.substring(first, at + whole));
            int end = at + whole;
            if (end < text.length() && text.charAt(end) == '.') {
                int fraction = digits(text, end + 1);
                out.append(fraction == 0 ? "" : text.substring(end, end + 1 + fraction));
                end += 1 + fraction;
            }
            return out.append(text.substring(end)).toString();
        }
    }

    /** Writes block-style YAML. Quotes strings that any YAML version could misread. Single use. */
    private static final class YamlWriter {
        /** Longer names may not fit an implicit key (YAML 1.2.2 §7.4: 1024 characters). */
        private static final int MAX_NAME_LENGTH = 200;

        /** With quotes and escapes, which take up to six characters each. */
        private static final int MAX_KEY_LENGTH = 1_000;

        private static final int MAX_PLAIN_LENGTH = 200;
        private static final Set<String> WORDS = Set.of("null", "true", "false", "yes", "no", "on", "off", "y", "n");

        private final StringBuilder out = new StringBuilder(512);

        private final Spellings spellings;

        YamlWriter(Spellings spellings) {
            this.spellings = spellings;
        }

        byte[] write(JsonNode tree) {
            if (isBlock(tree)) {
                block("", tree, 0);
            } else {
                scalar(tree);
                out.append('\n');
            }
            return out.toString().getBytes(StandardCharsets.UTF_8);
        }

        private static boolean isBlock(JsonNode node) {
            return node.isContainer() && !node.isEmpty();
        }

        private void block(String name, JsonNode node, int indent) {
            if (node instanceof ObjectNode object) {
                for (Map.Entry<String, JsonNode> member : object.properties()) {
                    indent(indent);
                    name(member.getKey(), indent);
                    value(member.getKey(), member.getValue(), indent);
                }
            } else if (node instanceof ArrayNode array) {
                for (JsonNode item : array) {
                    indent(indent);
                    out.append('-');
                    value(name, item, indent);
                }
            }
        }

        private void indent(int indent) {
            out.append("  ".repeat(indent));
        }

        private void name(String name, int indent) {
            int start = out.length();
            String spelling = spellings.of(name);
            out.append(spelling == null ? text(name) : spelling);
            if (name.length() > MAX_NAME_LENGTH || out.length() - start > MAX_KEY_LENGTH) {
                out.insert(start, "? ").append('\n');
                indent(indent);
            }
            out.append(':');
        }

        private void value(String name, JsonNode value, int indent) {
            String spelling = spellings.of(name, value);
            if (isBlock(value)) {
                out.append('\n');
                block(name, value, indent + 1);
            } else if (spelling != null) {
                out.append(spelling.isEmpty() ? "" : " ").append(spelling).append('\n');
            } else {
                out.append(' ');
                scalar(value);
                out.append('\n');
            }
        }

        private void scalar(JsonNode value) {
            if (value.isContainer()) {
                out.append(value.isArray() ? "[]" : "{}");
            } else if (value.isString()) {
                out.append(text(value.stringValue()));
            } else if (value.isNumber()) {
                number(PlainNumber.text(value));
            } else {
                out.append(value.asString("null"));
            }
        }

        /** YAML 1.1 requires a decimal point before an exponent. */
        private void number(String text) {
            int exponent = text.indexOf('E');
            boolean bare = exponent > 0 && text.indexOf('.') < 0;
            out.append(bare ? text.substring(0, exponent) + ".0" + text.substring(exponent) : text);
        }

        private static String text(String text) {
            return isPlain(text) ? text : quote(text);
        }

        static String quote(String text) {
            StringBuilder quoted = new StringBuilder(text.length() + 2).append('"');
            for (int i = 0; i < text.length(); i++) {
                character(quoted, text.charAt(i));
            }
            return quoted.append('"').toString();
        }

        /** Starts with a letter, has only safe characters and is not a keyword. */
        private static boolean isPlain(String text) {
            if (text.isEmpty() || text.length() > MAX_PLAIN_LENGTH || !isLetter(text.charAt(0))) {
                return false;
            }
            for (int i = 1; i < text.length(); i++) {
                char c = text.charAt(i);
                boolean inner = c == ' ' && i < text.length() - 1;
                if (!isLetter(c) && !(c >= '0' && c <= '9') && c != '_' && c != '-' && c != '.' && c != '/' && !inner) {
                    return false;
                }
            }
            return !WORDS.contains(text.toLowerCase(Locale.ROOT));
        }

        private static boolean isLetter(char c) {
            return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z';
        }

        private static void character(StringBuilder out, char c) {
            switch (c) {
                case '"', '\\' -> out.append('\\').append(c);
                case '\n' -> out.append("\\n");
                case '\r' -> out.append("\\r");
                case '\t' -> out.append("\\t");
                default -> {
                    boolean printable =
                            c >= ' ' && c < 0x7f || c >= 0xa1 && c < 0x2000 || c > 0x206f && c < 0xfff0 && c != 0xfeff;
                    if (printable) {
                        out.append(c);
                    } else {
                        out.append(String.format("\\u%04x", (int) c));
                    }
                }
            }
        }
    }
}
