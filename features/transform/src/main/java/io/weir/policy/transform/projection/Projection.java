package io.weir.policy.transform.projection;

import com.dashjoin.jsonata.JException;
import com.dashjoin.jsonata.Jsonata;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.DecimalNode;
import tools.jackson.databind.node.IntNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.LongNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * A compiled JSONata expression. {@link CostMeter} bounds the steps, depth, value sizes and time of an evaluation. Regular
 * expressions, which the library matches by backtracking, and {@code $eval} are not allowed. Thread-safe.
 */
public final class Projection {
    /** Maximum source length in characters. */
    public static final int MAX_LENGTH = 4_000;

    private static final Pattern NUMBER =
            Pattern.compile("(?:0|[1-9][0-9]*)(?:\\.[0-9]+)?(?:[eE][+-]?[0-9]{1,3}(?![0-9]))?");
    /** The number of digits that a double represents exactly. */
    private static final int EXACT_DIGITS = 15;

    /** Functions whose time is linear in the weight of their arguments, or is metered. */
    private static final Set<String> SIMPLE_FUNCTIONS = Set.of(
            "abs",
            "append",
            "average",
            "boolean",
            "ceil",
            "count",
            "exists",
            "filter",
            "floor",
            "join",
            "keys",
            "length",
            "lookup",
            "lowercase",
            "map",
            "max",
            "merge",
            "min",
            "not",
            "number",
            "string",
            "sum",
            "uppercase");

    private static final Pattern VARIABLE = Pattern.compile("\\$([A-Za-z][A-Za-z0-9]*)");

    /** The limits of one evaluation: see {@link CostMeter}. What fits the smaller one has the same result with the larger. */
    public record Budget(long steps, long weight, int depth, Duration time) {
        /** For an expression that {@link #isSimple}. */
        public static final Budget LOOP = new Budget(2_000, 32_000, 50, Duration.ofMillis(2));

        public static final Budget WORKER = new Budget(2_000_000, 8_000_000, 250, Duration.ofSeconds(2));

        public Budget withTime(Duration other) {
            return new Budget(steps, weight, depth, other);
        }
    }

    private final String text;
    private final boolean simple;
    private final List<String> functions;
    /** Pooled, because the library's expressions are not thread-safe. */
    private final Queue<Jsonata> idle = new ConcurrentLinkedQueue<>();

    private Projection(String text) {
        this.text = withExactLiterals(text);
        this.functions = CostMeter.functionsIn(this.text);
        idle.add(parse(this.text));
        // A range or a transform may do much work in one step. Such text within a string only costs the way to a
        // worker.
        simple = !text.contains("..")
                && !text.contains("|")
                && VARIABLE.matcher(text)
                        .results()
                        .map(variable -> variable.group(1))
                        .allMatch(name -> SIMPLE_FUNCTIONS.contains(name) || !isBuiltIn(name));
    }

    private static boolean isBuiltIn(String name) {
        return Jsonata.jsonata("$" + name).evaluate(null) != null;
    }

    /** Whether each step takes little time, so that {@link Budget#LOOP} bounds an evaluation. */
    public boolean isSimple() {
        return simple;
    }

    /** The error in an expression; empty if it is valid. */
    public static Optional<String> mistake(String text) {
        if (text.length() > MAX_LENGTH) {
            return Optional.of("has more than " + MAX_LENGTH + " characters");
        }
        String refused = ForbiddenSyntax.find(text);
        if (!refused.isEmpty()) {
            return Optional.of(refused);
        }
        try {
            parse(text);
            parse(withExactLiterals(text));
            return Optional.empty();
        } catch (JException e) {
            int at = e.getLocation();
            return Optional.of(
                    "is not valid JSONata: " + oneLine(e.getMessage()) + (at > 0 ? " (at character " + at + ")" : ""));
        } catch (StackOverflowError _) {
            return Optional.of("is nested too deeply");
        } catch (RuntimeException _) {
            return Optional.of("is not valid JSONata");
        }
    }

    private static String oneLine(@Nullable String message) {
        return message == null ? "" : message.replace('\n', ' ').strip();
    }

    private static Jsonata parse(String text) {
        Jsonata parsed = Jsonata.jsonata(text);
        parsed.setOutputConvertNulls(false);
        parsed.setValidateInput(false);
        return parsed;
    }

    /** Compiles an expression that passed {@link #mistake}. */
    public static Projection of(String text) {
        return new Projection(text);
    }

    /**
     * Evaluates the expression; returns JSON null if there is no result, and {@code input} itself if the result is equal to it.
     *
     * @param input not modified; its depth is already bounded
     * @param max the approximate maximum result size in characters
     * @param deepest the maximum nesting of the result
     */
    public JsonNode project(JsonNode input, long max, int deepest, Budget budget) throws ProjectionException {
        JsonataValues values = new JsonataValues();
        Result result = evaluate(values, values.of(input), max, deepest, budget);
        return result.isChanged() ? result.tree() : input;
    }

    /** @param isChanged whether the tree differs from the input */
    public record Result(JsonNode tree, boolean isChanged) {}

    /** The same for a JSON text in UTF-8 that may nest as deep as the result. Null if the text is faulty, or needs a tree. */
    public @Nullable Result projectText(byte[] json, long max, int deepest, Budget budget) throws ProjectionException {
        JsonataValues values = new JsonataValues();
        Object input = new TokenValues(values).read(json, deepest);
        return input == null ? null : evaluate(values, input, max, deepest, budget);
    }

    private Result evaluate(JsonataValues values, Object input, long max, int deepest, Budget budget)
            throws ProjectionException {
        Jsonata pooled = idle.poll();
        Jsonata expression = pooled == null ? parse(text) : pooled;
        CostMeter meter = new CostMeter(budget);
        try {
            Jsonata.Frame frame = expression.createFrame();
            meter.watch(frame, functions);
            Object result = expression.evaluate(input, frame);
            meter.result(result, max);
            return new Result(values.node(result, deepest), !JsonataValues.isSame(input, result));
        } catch (ProjectionException e) {
            throw e;
        } catch (StackOverflowError _) {
            throw new ProjectionException(ProjectionException.Kind.TOO_COSTLY);
        } catch (RuntimeException _) {
            throw new ProjectionException(
                    meter.isExhausted() ? ProjectionException.Kind.TOO_COSTLY : ProjectionException.Kind.UNFIT);
        } finally {
            idle.offer(expression);
        }
    }

    /**
     * Rewrites long numeric literals, which the library would read as doubles, into {@code $number} calls on strings.
     * An equivalent expression; character positions may shift.
     */
    private static String withExactLiterals(String text) {
        StringBuilder out = new StringBuilder();
        Matcher number = NUMBER.matcher(text);
        char before = 0;
        int at = 0;
        while (at < text.length()) {
            char c = text.charAt(at);
            int end = at + 1;
            if (c == '"' || c == '\'' || c == '`') {
                end = Math.min(text.length(), ForbiddenSyntax.end(text, at));
            } else if (text.startsWith("/*", at)) {
                int close = text.indexOf("*/", at + 2);
                end = close < 0 ? text.length() : close + 2;
            } else if (Character.isLetter(c) || c == '$' || c == '_') {
                while (end < text.length()
                        && (Character.isLetterOrDigit(text.charAt(end)) || text.charAt(end) == '_')) {
                    end++;
                }
            } else {
                boolean negative = c == '-' && !ForbiddenSyntax.endsValue(before);
                if (number.region(negative ? at + 1 : at, text.length()).lookingAt()) {
                    end = number.end();
                    if (new BigDecimal(number.group()).precision() > EXACT_DIGITS) {
                        out.append("$number(\"").append(text, at, end).append("\")");
                        before = ')';
                        at = end;
                        continue;
                    }
                }
            }
            out.append(text, at, end);
            before = Character.isWhitespace(c) || text.startsWith("/*", at) ? before : text.charAt(end - 1);
            at = end;
        }
        return out.toString();
    }

    /** Finds forbidden constructs, skipping strings, backtick names and comments. */
    private static final class ForbiddenSyntax {
        /** After these a slash is a division. */
        private static final String ENDS_OF_VALUES = ")]}'\"`$_*%";

        private static final String EVAL = "$eval";
        private static final String MATCH = "$match";

        private ForbiddenSyntax() {}

        /** Describes the violation, if any. */
        static String find(String text) {
            char before = 0;
            int at = 0;
            while (at < text.length()) {
                char c = text.charAt(at);
                if (c == '"' || c == '\'' || c == '`') {
                    at = end(text, at);
                    before = c;
                } else if (text.startsWith("/*", at)) {
                    int close = text.indexOf("*/", at + 2);
                    at = close < 0 ? text.length() : close + 2;
                } else if (c == '/' && !endsValue(before)) {
                    return "has a regular expression (at character " + (at + 1) + "), whose running time is unbounded";
                } else if (isWord(text, at, EVAL) || isWord(text, at, MATCH)) {
                    return "has " + (isWord(text, at, EVAL) ? EVAL : MATCH) + " (at character " + (at + 1)
                            + "), which is not available";
                } else {
                    before = Character.isWhitespace(c) ? before : c;
                    at++;
                }
            }
            return "";
        }

        static boolean endsValue(char before) {
            return before != 0 && (Character.isLetterOrDigit(before) || ENDS_OF_VALUES.indexOf(before) >= 0);
        }

        /** The offset after a string or backtick name. */
        static int end(String text, int open) {
            char quote = text.charAt(open);
            int at = open + 1;
            while (at < text.length() && text.charAt(at) != quote) {
                at += text.charAt(at) == '\\' && quote != '`' ? 2 : 1;
            }
            return at + 1;
        }

        private static boolean isWord(String text, int at, String word) {
            int end = at + word.length();
            return text.startsWith(word, at)
                    && (end == text.length()
                            || !Character.isLetterOrDigit(text.charAt(end)) && text.charAt(end) != '_');
        }
    }

    /** An evaluation failure. An expected outcome, so it has no stack trace. */
    public static final class ProjectionException extends Exception {
        private static final long serialVersionUID = 1L;

        public enum Kind {
            /** The body does not fit the expression. */
            UNFIT,
            /** It would take more steps, memory or time than are allowed. */
            TOO_COSTLY,
            /** The result is too large or too deep. */
            TOO_LARGE
        }

        private final Kind kind;

        ProjectionException(Kind kind) {
            super(kind.name(), null, false, false);
            this.kind = kind;
        }

        public Kind kind() {
            return kind;
        }
    }

    /** Converts between JSON trees and JSONata values. Numbers stay exact and keep their spelling unless used in arithmetic. One per evaluation. */
    static final class JsonataValues {
        /** The number of digits that a double represents exactly. */
        private static final int EXACT_DIGITS = 15;

        /** The nodes of the input's numbers. The library passes on the same instances, so a computed number is not among them. */
        private final IdentityHashMap<Object, JsonNode> numbers = new IdentityHashMap<>();

        Object of(JsonNode node) {
            if (node instanceof ObjectNode object) {
                Map<String, Object> map = new LinkedHashMap<>();
                object.properties().forEach(entry -> map.put(entry.getKey(), of(entry.getValue())));
                return map;
            }
            if (node instanceof ArrayNode array) {
                List<Object> list = new ArrayList<>(array.size());
                array.forEach(item -> list.add(of(item)));
                return list;
            }
            return switch (node.getNodeType()) {
                case STRING -> node.stringValue();
                case BOOLEAN -> node.booleanValue();
                case NUMBER -> number(node);
                default -> Jsonata.NULL_VALUE;
            };
        }

        @SuppressWarnings({"removal", "deprecation", "BoxedPrimitiveConstructor"}) // valueOf shares small integers
        private Object number(JsonNode node) {
            if (node.isLong()) {
                return node.numberValue();
            }
            Object value = node.isInt() ? new Integer(node.intValue()) : number(node.decimalValue());
            numbers.put(value, node);
            return value;
        }

        /** The order of members counts, since it is that of columns and elements. */
        static boolean isSame(@Nullable Object input, @Nullable Object result) {
            if (input instanceof Map<?, ?> map && result instanceof Map<?, ?> other) {
                return areSame(map.keySet(), other.keySet()) && areSame(map.values(), other.values());
            }
            return input instanceof List<?> list && result instanceof List<?> other
                    ? areSame(list, other)
                    : Objects.equals(input, result == null ? Jsonata.NULL_VALUE : result);
        }

        private static boolean areSame(Collection<?> inputs, Collection<?> results) {
            if (inputs.size() != results.size()) {
                return false;
            }
            Iterator<?> result = results.iterator();
            for (Object input : inputs) {
                if (!isSame(input, result.next())) {
                    return false;
                }
            }
            return true;
        }

        static Object number(BigDecimal exact) {
            return exact.precision() <= EXACT_DIGITS && Double.isFinite(exact.doubleValue()) && isNear(exact)
                    ? (Object) exact.doubleValue()
                    : exact;
        }

        /** Whether it is in the lossless range of a double. */
        private static boolean isNear(BigDecimal exact) {
            int exponent = exact.precision() - exact.scale();
            return exponent > -300 && exponent < 300;
        }

        @SuppressWarnings("ReferenceEquality")
        JsonNode node(@Nullable Object value, int deepest) throws ProjectionException {
            if (value instanceof Map<?, ?> map) {
                ObjectNode object = JsonNodeFactory.instance.objectNode();
                for (Map.Entry<?, ?> entry : map.entrySet()) {
                    object.set(String.valueOf(entry.getKey()), node(entry.getValue(), deeper(deepest)));
                }
                return object;
            }
            if (value instanceof List<?> list) {
                ArrayNode array = JsonNodeFactory.instance.arrayNode();
                for (Object item : list) {
                    array.add(node(item, deeper(deepest)));
                }
                return array;
            }
            if (value == null || value == Jsonata.NULL_VALUE) {
                return NullNode.instance;
            }
            JsonNode passed = value instanceof Number ? numbers.get(value) : null;
            return passed == null ? scalar(value) : passed;
        }

        private static int deeper(int deepest) throws ProjectionException {
            if (deepest <= 0) {
                throw new ProjectionException(ProjectionException.Kind.TOO_LARGE);
            }
            return deepest - 1;
        }

        private static JsonNode scalar(Object value) throws ProjectionException {
            return switch (value) {
                case String text -> StringNode.valueOf(text);
                case Boolean truth -> BooleanNode.valueOf(truth);
                case Integer whole -> IntNode.valueOf(whole);
                case Long whole -> LongNode.valueOf(whole);
                case BigDecimal exact -> DecimalNode.valueOf(exact);
                case Number number
                when Double.isFinite(number.doubleValue()) -> DecimalNode.valueOf(new BigDecimal(number.toString()));
                default -> throw new ProjectionException(ProjectionException.Kind.UNFIT); // e.g. a function
            };
        }
    }
}
