package io.weir.policy.validate;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.json.BoundedJsonParser;
import io.weir.config.json.JsonLimits;
import io.weir.node.testkit.Allocations;
import io.weir.policy.api.testkit.Seeds;
import io.weir.policy.validate.JsonValidationFilter.JsonCheck;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Single quotes stand for double ones. */
final class TokenCheckTest {
    private static final List<String> NUMBERS = words(
            "0 -0 1 2 -1 1.0 1.5 0.1 -0.0 1e1 1e1000 2147483648 999999999999999999 9223372036854775808 18446744073709551617");
    private static final List<String> SCALARS =
            words("null true false '' 'a' 'ab' 'abc' '😀' '😀😀' '\\ud83d' '1' '2027-01-03' 'a\\u0062'");
    private static final List<String> TYPES = words("'object' 'array' 'string' 'integer' 'number' 'boolean' 'null'");
    private static final List<String> NAMES = words("'a' 'b' 'c' '\\u0061' 'long'");
    private static final List<String> KEYWORDS = words(
            "type type type properties properties properties required items items"
                    + " additionalProperties minProperties maxProperties minItems maxItems minLength maxLength minimum maximum"
                    + " exclusiveMinimum exclusiveMaximum const enum pattern format $ref $ref not uniqueItems readOnly writeOnly title x-a");

    private static List<String> words(String text) {
        return List.of(text.split(" "));
    }

    private static byte[] bytes(String text) {
        return text.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    }

    private static BodySchema compile(String schema, boolean formats) {
        JsonNode tree =
                BoundedJsonParser.read(bytes(schema), JsonLimits.DEFAULT, true).tree();
        return SchemaCompiler.of(Objects.requireNonNull(tree, schema), formats).root();
    }

    private static String pick(Random random, List<String> words) {
        return words.get(random.nextInt(words.size()));
    }

    private static String several(int count, IntFunction<String> one) {
        return IntStream.range(0, count).mapToObj(one).collect(Collectors.joining(","));
    }

    private static String value(Random random, int levels) {
        return switch (random.nextInt(levels == 0 ? 2 : 4)) {
            case 0 -> pick(random, NUMBERS);
            case 1 -> pick(random, SCALARS);
            case 2 -> "[" + several(random.nextInt(4), _ -> value(random, levels - 1)) + "]";
            default ->
                "{" + several(random.nextInt(4), _ -> pick(random, NAMES) + ":" + value(random, levels - 1)) + "}";
        };
    }

    private static String schema(Random random, int levels, String reference) {
        if (levels == 0) {
            return random.nextInt(4) == 0 ? "false" : "true";
        }
        Map<String, String> keywords = new LinkedHashMap<>();
        for (int i = random.nextInt(4); i >= 0; i--) {
            String keyword = pick(random, KEYWORDS);
            keywords.put(keyword, argument(random, keyword, levels - 1, reference));
        }
        return keywords.entrySet().stream()
                .map(keyword -> "'" + keyword.getKey() + "':" + keyword.getValue())
                .collect(Collectors.joining(",", "{", "}"));
    }

    private static String argument(Random random, String keyword, int levels, String reference) {
        return switch (keyword) {
            case "type" ->
                random.nextBoolean() ? pick(random, TYPES) : "[" + several(3, _ -> pick(random, TYPES)) + "]";
            case "properties" -> "{" + several(2, i -> NAMES.get(i) + ":" + schema(random, levels, reference)) + "}";
            case "required" -> "[" + several(random.nextInt(3), _ -> pick(random, NAMES)) + "]";
            case "items", "additionalProperties", "not" -> schema(random, levels, reference);
            case "minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum" ->
                pick(random, NUMBERS).replace("e1000", "e999");
            case "const" -> pick(random, SCALARS);
            case "enum" -> "[1,[],{'a':1}," + several(4, _ -> pick(random, SCALARS)) + "]";
            case "pattern" -> pick(random, words("'^a' 'b$' '^.$'"));
            case "format" -> pick(random, words("'date' 'int32' 'other'"));
            case "$ref" -> reference;
            case "uniqueItems", "readOnly", "writeOnly" -> "true";
            case "title", "x-a" -> "'text'";
            default -> Integer.toString(random.nextInt(4));
        };
    }

    @Test
    void acceptsOnlyWhatTheLibraryAcceptsWithinTheSameSteps() {
        Random random = new Random(Seeds.ofCommit());
        JsonLimits narrow = new JsonLimits(2, 2, 2, 2, 3, true);
        int valid = 0;
        int accepted = 0;
        for (int i = 0; i < 1_000; i++) {
            String text = "{'$defs':{'any':{},'one':" + schema(random, 2, "'#/$defs/any'") + "},"
                    + schema(random, 3, "'#/$defs/one'").substring(1);
            BodySchema schema = compile(text, random.nextBoolean());
            for (int j = 0; j < 60; j++) {
                byte[] body = j % 10 == 0 ? RandomJson.broken(random) : bytes(value(random, 3));
                JsonLimits limits = j % 4 == 0 ? narrow : JsonLimits.DEFAULT;
                long steps = j % 3 == 0 ? random.nextInt(40) : 10_000;
                JsonNode tree = BoundedJsonParser.read(body, limits, true).tree();
                boolean expected = tree != null && JsonCheck.validate(tree, schema, steps) == null;
                valid += expected ? 1 : 0;
                if (schema.isPlainlyValid(body, limits, steps)) {
                    accepted++;
                    assertThat(expected)
                            .as("%s in %d steps against %s", new String(body, StandardCharsets.UTF_8), steps, text)
                            .isTrue();
                }
            }
        }
        assertThat(accepted).isGreaterThan(valid / 2);
    }

    @Test
    void findsADuplicateAmongAnyNumberOfNames() {
        BodySchema schema = compile("{}", false);
        for (int count = 1; count < 40; count++) {
            String members = several(count, i -> "'m" + i + "':{'m0':0}");
            assertThat(schema.isPlainlyValid(bytes("[{" + members + "},{" + members + "}]"), JsonLimits.DEFAULT, 1_000))
                    .isTrue();
            for (int twice = 0; twice < count; twice++) {
                assertThat(schema.isPlainlyValid(
                                bytes("{" + members + ",'m" + twice + "':0}"), JsonLimits.DEFAULT, 1_000))
                        .isFalse();
            }
        }
    }

    /** With a tree it takes 47 kB. */
    @Test
    void aValidBodyOfTwoKilobytesAllocatesLittle() {
        JsonCheck check = new JsonCheck(
                JsonLimits.DEFAULT,
                compile(
                        "{'type':'array','items':{'$ref':'#/$defs/item'},'$defs':{'item':{'required':['sku'],'properties':"
                                + "{'sku':{'type':'string','maxLength':20},'quantity':{'type':'integer','minimum':1}}}}}",
                        false));
        byte[] body = bytes("["
                + several(24, _ -> "{'sku':'A-100','name':'Article number 1','quantity':2,'price':19.9,'gift':false}")
                + "]");
        assertThat(Allocations.leastOf(
                        () -> assertThat(check.check(body, 10_000)).isNull()))
                .isLessThan(16_000);
    }
}
