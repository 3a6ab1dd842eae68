package io.weir.config.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.json.JsonTokens.MalformedException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Single quotes stand for double ones. */
final class JsonTokensTest {
    private static final JsonLimits LIMITS = new JsonLimits(100, 10_000, 10_000, 100_000, 1_000, true);
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final List<String> STRINGS = List.of(
            "'' 'a' 'b' 'abc' 'axc' 'ayc' 'é' 'a€b' '😀' '\\ud83d' '\\ude00' '\\ud83d\\ude00' 'é\\u00E9é' '\\'\\\\\\/\\b\\f\\n\\r\\t' '\177'"
                    .split(" "));
    private static final List<String> OTHERS = List.of(
            "true false null 0 -0 7 -12 999999999 -99999999 2147483648 1.50 -0.0 1e3 1E+3 2.5e-03 1e1000".split(" "));
    private static final byte[] EDITS =
            "{}[]\",:\\ \t\n\r\f\0\37-+.eEu019afnt/\200\277\300\303\355\357\377".getBytes(StandardCharsets.ISO_8859_1);

    private static String value(Random random, int levels) {
        int kind = random.nextInt(levels == 0 ? 2 : 4);
        if (kind < 2) {
            return pick(random, kind == 0 ? STRINGS : OTHERS);
        }
        return IntStream.range(0, random.nextInt(4))
                .mapToObj(_ -> (kind == 2 ? "" : pick(random, STRINGS) + ":") + value(random, levels - 1))
                .collect(Collectors.joining(",", kind == 2 ? "[" : "{", kind == 2 ? "]" : "}"));
    }

    private static String pick(Random random, List<String> words) {
        return words.get(random.nextInt(words.size()));
    }

    /** Inserts, replaces or removes one byte, or cuts the text. */
    private static byte[] edited(Random random, byte[] text) {
        int at = random.nextInt(text.length + 1);
        int inserted = random.nextInt(2);
        int rest = random.nextInt(10) == 0 ? 0 : Math.max(0, text.length - at - random.nextInt(2));
        byte[] edited = Arrays.copyOf(text, at + inserted + rest);
        Arrays.fill(edited, at, at + inserted, EDITS[random.nextInt(EDITS.length)]);
        System.arraycopy(text, text.length - rest, edited, at + inserted, rest);
        return edited;
    }

    private static Optional<JsonNode> read(byte[] text) {
        JsonTokens tokens = new JsonTokens(text);
        try {
            return Optional.of(tree(tokens, tokens.nextValue())).filter(_ -> tokens.isAtEnd());
        } catch (MalformedException | ArithmeticException _) {
            return Optional.empty();
        }
    }

    private static JsonNode tree(JsonTokens tokens, JsonToken token) throws MalformedException {
        if (token == JsonToken.START_OBJECT) {
            ObjectNode object = NODES.objectNode();
            for (String name = tokens.nextName(); name != null; name = tokens.nextName()) {
                object.set(name, tree(tokens, tokens.nextValue()));
            }
            return object;
        } else if (token == JsonToken.START_ARRAY) {
            ArrayNode array = NODES.arrayNode();
            for (JsonToken item = tokens.nextItem(); item != null; item = tokens.nextItem()) {
                array.add(tree(tokens, item));
            }
            return array;
        } else if (token == JsonToken.VALUE_STRING) {
            assertThat(tokens.length()).isEqualTo(tokens.text().length());
            return NODES.stringNode(tokens.text());
        } else if (token.isNumeric()) {
            assertThat(token == JsonToken.VALUE_NUMBER_INT)
                    .isEqualTo(tokens.text().matches("-?\\d+"));
            return Optional.ofNullable(tokens.number()).orElseThrow(ArithmeticException::new);
        }
        return token.isBoolean() ? NODES.booleanNode(token == JsonToken.VALUE_TRUE) : NODES.nullNode();
    }

    @Test
    void acceptsAndReadsExactlyWhatTheLibraryDoes() {
        Random random = new Random(Long.getLong("weir.seed", 1));
        int valid = 0;
        for (int round = 0; round < 20_000; round++) {
            String written = (random.nextInt(20) == 0 ? "\ufeff" : "") + value(random, 3);
            byte[] text = written.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
            for (int edits = random.nextInt(3); edits > 0; edits--) {
                text = edited(random, text);
            }
            Optional<JsonNode> tree = read(text);
            assertThat(tree)
                    .as(new String(text, StandardCharsets.ISO_8859_1))
                    .isEqualTo(Optional.ofNullable(
                            BoundedJsonParser.read(text, LIMITS, true).tree()));
            valid += tree.isPresent() ? 1 : 0;
        }
        assertThat(valid).isBetween(5_000, 15_000);
    }

    @Test
    void repeatedNamesAreOneInstance() {
        JsonNode tree = read("[{\"sku\":1},{\"sku\":2}]".getBytes(StandardCharsets.UTF_8))
                .orElseThrow();

        assertThat(tree.path(1).propertyNames().iterator().next())
                .isSameAs(tree.path(0).propertyNames().iterator().next());
    }
}
