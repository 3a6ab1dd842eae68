package io.weir.policy.validate;

import io.weir.policy.validate.SafeKeywords.JsonOrder;
import io.weir.policy.validate.SafeKeywords.ValueFormat;
import io.weir.policy.validate.SchemaCompiler.SafePattern;
import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A schema in the form that {@link TokenCheck} applies. One with a keyword that needs a tree, such as {@code oneOf}, admits no type, and
 * so leaves its values to the library. Only the {@link Compiler} changes a rule.
 */
final class TokenRule {
    static final int OBJECT = 1;
    static final int ARRAY = 2;
    static final int STRING = 4;
    static final int INTEGER = 8;
    static final int FRACTION = 16;
    static final int BOOLEAN = 32;
    static final int NULL = 64;

    static final TokenRule ANY = new TokenRule();

    /** The library would need a deep stack for a longer chain. */
    private static final int MAX_REFERENCES = 4;

    private static final Map<String, Integer> TYPES = Map.of(
            "object", OBJECT,
            "array", ARRAY,
            "string", STRING,
            "integer", INTEGER,
            "number", INTEGER | FRACTION,
            "boolean", BOOLEAN,
            "null", NULL);

    /** Keywords that reject nothing. */
    private static final Set<String> ANNOTATIONS = Set.of(
            "$anchor",
            "$comment",
            "$defs",
            "$dynamicAnchor",
            "default",
            "definitions",
            "deprecated",
            "description",
            "example",
            "examples",
            "externalDocs",
            "readOnly",
            "title",
            "writeOnly",
            "xml");

    /** @param rule null if {@code properties} does not name it */
    record Member(@Nullable TokenRule rule, boolean required) {}

    int types = -1;

    /** At least the steps that the library spends on one value, without those for its parts and for {@link #tests}. */
    long steps;

    /** The same for the longest chain of references that leads here. */
    int referenceSteps;

    final Map<String, Member> members = new HashMap<>();
    int required;

    /** Null admits all, as for {@link #items}. */
    @Nullable
    TokenRule otherMembers;

    @Nullable
    TokenRule items;

    int minMembers;
    int maxMembers = Integer.MAX_VALUE;
    int minItems;
    int maxItems = Integer.MAX_VALUE;
    int minLength;
    int maxLength = Integer.MAX_VALUE;

    /** The keywords that need the value of a scalar. */
    final List<Predicate<JsonNode>> tests = new ArrayList<>(0);

    /** Compiles the schemas of one document, each of them once. Not thread-safe. */
    static final class Compiler {
        private final JsonNode document;
        private final boolean formats;
        private final IdentityHashMap<JsonNode, TokenRule> rules = new IdentityHashMap<>();

        /** Instead of recursion, because chains of schemas may be long. */
        private final Deque<Runnable> unread = new ArrayDeque<>();

        /** @see SchemaCompiler#of */
        Compiler(JsonNode document, boolean formats) {
            this.document = document;
            this.formats = formats;
        }

        TokenRule compile(JsonNode schema) {
            TokenRule rule = ruleOf(schema);
            while (!unread.isEmpty()) {
                unread.remove().run();
            }
            return rule;
        }

        private TokenRule ruleOf(JsonNode written) {
            JsonNode schema = written;
            int steps = 0;
            for (int i = 0; i < MAX_REFERENCES && isOnlyReference(schema); i++) {
                String pointer = Pointers.of(schema.path("$ref").asString(""));
                // The checker has decoded the pointer already, and the library may read an escape in it differently.
                JsonNode target =
                        pointer == null || !schema.path("$ref").asString("").equals("#" + pointer)
                                ? null
                                : Pointers.find(document, pointer);
                if (target == null) {
                    break;
                }
                steps += schema.size();
                schema = target;
            }
            TokenRule rule = rules.get(schema);
            if (rule == null) {
                TokenRule fresh = new TokenRule();
                JsonNode source = schema;
                rules.put(schema, fresh);
                unread.add(() -> read(source, fresh));
                rule = fresh;
            }
            rule.referenceSteps = Math.max(rule.referenceSteps, steps);
            return rule;
        }

        private static boolean isOnlyReference(JsonNode schema) {
            return schema.has("$ref")
                    && schema.propertyStream()
                            .allMatch(keyword -> keyword.getKey().equals("$ref") || isAnnotation(keyword.getKey()));
        }

        private static boolean isAnnotation(String keyword) {
            return ANNOTATIONS.contains(keyword) || keyword.startsWith("x-");
        }

        private void read(JsonNode schema, TokenRule rule) {
            // The library makes an error for each type of a list that does not match.
            rule.steps = 2L
                    + schema.size()
                    + (long) ValidationBudget.OF_AN_ERROR * schema.path("type").size();
            if (!schema.isObject() && !schema.booleanValue(false)) {
                rule.types = 0;
            }
            for (Map.Entry<String, JsonNode> keyword : schema.properties()) {
                read(keyword.getKey(), keyword.getValue(), rule);
            }
            for (JsonNode name : schema.path("required")) {
                Member known = rule.members.getOrDefault(name.asString(""), new Member(null, false));
                rule.required += known.required ? 0 : 1;
                rule.members.put(name.asString(""), new Member(known.rule, true));
            }
        }

        private void read(String keyword, JsonNode value, TokenRule rule) {
            switch (keyword) {
                case "type" -> rule.types &= types(value);
                case "properties" ->
                    value.forEachEntry((name, schema) -> rule.members.put(name, new Member(ruleOf(schema), false)));
                case "required" -> {} // after the properties
                case "additionalProperties" -> rule.otherMembers = ruleOf(value);
                case "items" -> rule.items = ruleOf(value);
                case "minProperties" -> rule.minMembers = count(value, rule);
                case "maxProperties" -> rule.maxMembers = count(value, rule);
                case "minItems" -> rule.minItems = count(value, rule);
                case "maxItems" -> rule.maxItems = count(value, rule);
                case "minLength" -> rule.minLength = count(value, rule);
                case "maxLength" -> rule.maxLength = count(value, rule);
                case "minimum" -> bound(value, order -> order >= 0, rule);
                case "maximum" -> bound(value, order -> order <= 0, rule);
                case "exclusiveMinimum" -> bound(value, order -> order > 0, rule);
                case "exclusiveMaximum" -> bound(value, order -> order < 0, rule);
                case "const" -> among(List.of(value), rule);
                case "enum" -> among(value, rule);
                case "pattern" -> {
                    SafePattern pattern = SafePattern.of(value.asString(""));
                    rule.tests.add(scalar -> !scalar.isString() || pattern.matches(scalar.stringValue()));
                }
                case "format" -> {
                    if (formats) {
                        rule.tests.add(scalar -> ValueFormat.matches(value.asString(""), scalar));
                    }
                }
                default -> rule.types &= isAnnotation(keyword) ? -1 : 0;
            }
        }

        private static int types(JsonNode names) {
            int types = TYPES.getOrDefault(names.asString(""), 0);
            for (JsonNode name : names) {
                types |= TYPES.getOrDefault(name.asString(""), 0);
            }
            return types;
        }

        private static int count(JsonNode value, TokenRule rule) {
            rule.types &= value.isInt() ? -1 : 0;
            return value.intValue(0);
        }

        private static void bound(JsonNode value, IntPredicate order, TokenRule rule) {
            BigDecimal limit = value.decimalValue(BigDecimal.ZERO);
            rule.tests.add(scalar ->
                    !scalar.isNumber() || order.test(scalar.decimalValue().compareTo(limit)));
        }

        private static void among(Iterable<JsonNode> values, TokenRule rule) {
            Set<JsonNode> sorted = new TreeSet<>(JsonOrder.INSTANCE);
            values.forEach(sorted::add);
            rule.types &= ~(OBJECT | ARRAY);
            rule.tests.add(sorted::contains);
        }
    }
}
