package io.weir.config.parse;

import io.weir.config.parse.ConfigLocation.ConfigPath;
import io.weir.protocol.json.DataFormat;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads JSON values embedded in the configuration, such as a JSON Schema. YAML scalars without a JSON equivalent
 * ({@code yes}, {@code 0x10}, {@code 12:30}) are errors unless quoted.
 */
public final class JsonValues {
    private static final Pattern NUMBER =
            Pattern.compile("-?(?:0|[1-9][0-9]{0,99})(?:\\.[0-9]{1,100})?(?:[eE][+-]?[0-9]{1,3})?");
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final Mistakes mistakes;

    /** Whether scalars are read by the core schema of YAML 1.2. */
    private final boolean foreign;

    private JsonValues(Mistakes mistakes, boolean foreign) {
        this.mistakes = mistakes;
        this.foreign = foreign;
    }

    /** As {@link #text}, for a file that was written for other tools: {@code yes} and {@code 12:30} are texts. */
    static String ofFile(SyntaxNode tree, Mistakes mistakes) {
        return new JsonValues(mistakes, true).value(tree, ConfigPath.ROOT).toString();
    }

    /** As JSON on one line, members in their order. */
    public static String text(SyntaxNode tree, ConfigPath path, Mistakes mistakes) {
        return DataFormat.EXACT_JSON
                .mapper()
                .writer()
                .with(StreamWriteFeature.WRITE_BIGDECIMAL_AS_PLAIN)
                .writeValueAsString(new JsonValues(mistakes, false).value(tree, path));
    }

    /** The string values in the output of {@link #text}, excluding member names. */
    public static List<String> texts(String json) {
        List<String> texts = new ArrayList<>();
        texts(DataFormat.EXACT_JSON.decodeTree(json), texts);
        return texts;
    }

    private static void texts(JsonNode node, List<String> texts) {
        if (node.isString()) {
            texts.add(node.stringValue());
        }
        node.forEach(child -> texts(child, texts));
    }

    private JsonNode value(SyntaxNode tree, ConfigPath path) {
        return switch (tree) {
            case SyntaxNode.Mapping mapping -> {
                ObjectNode object = NODES.objectNode();
                mapping.entries().forEach((name, entry) -> object.set(name, value(entry.value(), path.field(name))));
                yield object;
            }
            case SyntaxNode.Sequence sequence -> {
                ArrayNode array = NODES.arrayNode(sequence.items().size());
                for (SyntaxNode item : sequence.items()) {
                    array.add(value(item, path.item(array.size())));
                }
                yield array;
            }
            case SyntaxNode.Scalar scalar -> value(scalar, path);
        };
    }

    private JsonNode value(SyntaxNode.Scalar scalar, ConfigPath path) {
        return switch (scalar.form()) {
            case TEXT -> NODES.stringNode(scalar.text());
            case NOTHING -> NODES.nullNode();
            case TRUTH -> foreign ? coreScalar(scalar.text()) : truth(scalar, path);
            case NUMBER -> foreign ? coreScalar(scalar.text()) : number(scalar, path);
        };
    }

    /** YAML 1.2 §10.3.2. */
    private static JsonNode coreScalar(String text) {
        if (text.matches("(?i)true|false")) {
            return NODES.booleanNode(Boolean.parseBoolean(text));
        }
        if (text.matches("[-+]?[0-9]{1,99}")) {
            return NODES.numberNode(new BigInteger(text));
        }
        if (text.matches("0x\\p{XDigit}{1,64}")) {
            return NODES.numberNode(new BigInteger(text.substring(2), 16));
        }
        // Generators write the largest double with all its digits, which is more than a JSON number may have here.
        return text.matches("[-+]?(\\.[0-9]{1,400}|[0-9]{1,400}(\\.[0-9]{0,400})?)([eE][-+]?[0-9]{1,3})?")
                ? NODES.numberNode(new BigDecimal(text, new MathContext(90)))
                : NODES.stringNode(text);
    }

    private JsonNode truth(SyntaxNode.Scalar scalar, ConfigPath path) {
        boolean yes = scalar.text().equals("true");
        if (!yes && !scalar.text().equals("false")) {
            mistakes.add(
                    new ConfigLocation(scalar.at(), path), "is " + scalar.kind(), "true or false; a text in quotes");
        }
        return NODES.booleanNode(yes);
    }

    private JsonNode number(SyntaxNode.Scalar scalar, ConfigPath path) {
        String text = scalar.text();
        if (!NUMBER.matcher(text).matches()) {
            mistakes.add(
                    new ConfigLocation(scalar.at(), path), "is " + scalar.kind(), "a JSON number; a text in quotes");
            return NODES.numberNode(0);
        }
        boolean whole = text.chars().allMatch(c -> c == '-' || c >= '0' && c <= '9');
        return whole ? NODES.numberNode(new BigInteger(text)) : NODES.numberNode(new BigDecimal(text));
    }
}
