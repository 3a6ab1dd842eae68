package io.weir.policy.validate;

import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Finds out whether a schema allows only texts without a comma. In doubt it does not. */
final class CommaFreeTexts {
    private static final Set<String> FORMATS = Set.of("uuid", "date", "date-time", "time", "ipv4", "ipv6", "hostname");

    /** Letters, digits, and signs that follow the comma in ASCII, so that no range between two of them includes it. */
    private static final String PLAIN = "[\\w:/@-]|\\\\[dw./-]";

    /** An anchored pattern of such characters and classes of them, with repetitions. */
    private static final Pattern PLAIN_PATTERN =
            Pattern.compile("\\^(?:" + PLAIN + "|\\[(?:" + PLAIN + "|\\.)++]|[+*?()]|\\{\\d++(?:,\\d*+)?})*+\\$");

    private static final int MAX_DEPTH = 8;

    private CommaFreeTexts() {}

    static boolean only(JsonNode document, String pointer) {
        return only(document, Pointers.find(document, pointer), 0);
    }

    private static boolean only(JsonNode document, @Nullable JsonNode schema, int depth) {
        if (schema == null || depth > MAX_DEPTH) {
            return false;
        }
        Predicate<JsonNode> lacksComma = value -> !value.asString("").contains(",");
        Predicate<JsonNode> part = inner -> only(document, inner, depth + 1);
        return FORMATS.contains(schema.path("format").asString(""))
                || PLAIN_PATTERN.matcher(schema.path("pattern").asString("")).matches()
                || schema.has("const") && lacksComma.test(schema.get("const"))
                || all(schema.path("enum"), lacksComma)
                || all(schema.path("anyOf"), part)
                || all(schema.path("oneOf"), part)
                || !schema.path("allOf").isEmpty() && !all(schema.path("allOf"), part.negate())
                || schema.has("$ref")
                        && only(
                                document,
                                Pointers.find(
                                        document,
                                        schema.get("$ref").asString("").substring(1)),
                                depth + 1);
    }

    /** False for an empty list. */
    private static boolean all(JsonNode list, Predicate<JsonNode> holds) {
        for (JsonNode item : list) {
            if (!holds.test(item)) {
                return false;
            }
        }
        return !list.isEmpty();
    }
}
