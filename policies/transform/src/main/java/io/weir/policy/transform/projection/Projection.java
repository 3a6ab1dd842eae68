package io.weir.policy.transform.projection;

import com.dashjoin.jsonata.JException;
import com.dashjoin.jsonata.Jsonata;
import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A compiled JSONata expression. {@link Meter} bounds the steps, depth, value sizes and time of an evaluation. Regular
 * expressions, which the library matches by backtracking, and {@code $eval} are not allowed. Thread-safe.
 */
public final class Projection {
    /** Maximum source length in characters. */
    public static final int MAX_LENGTH = 4_000;

    private final String text;
    /** Pooled, because the library's expressions are not thread-safe. */
    private final Queue<Jsonata> idle = new ConcurrentLinkedQueue<>();

    private Projection(String text) {
        this.text = ExactLiterals.in(text);
        idle.add(parse(this.text));
    }

    /** The error in an expression; empty if it is valid. */
    public static Optional<String> mistake(String text) {
        if (text.length() > MAX_LENGTH) {
            return Optional.of("has more than " + MAX_LENGTH + " characters");
        }
        String refused = RefusedWords.find(text);
        if (!refused.isEmpty()) {
            return Optional.of(refused);
        }
        try {
            parse(text);
            parse(ExactLiterals.in(text));
            return Optional.empty();
        } catch (JException e) {
            int at = e.getLocation();
            return Optional.of(
                    "is not valid JSONata: " + oneLine(e.getMessage()) + (at > 0 ? " (at character " + at + ")" : ""));
        } catch (StackOverflowError e) {
            return Optional.of("is nested too deeply");
        } catch (RuntimeException e) {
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
     * Evaluates the expression; returns JSON null if there is no result.
     *
     * @param input not modified; its depth is already bounded
     * @param most the approximate maximum result size in characters
     * @param deepest the maximum nesting of the result
     */
    public JsonNode project(JsonNode input, long most, int deepest) throws ProjectionFault {
        Jsonata pooled = idle.poll();
        Jsonata expression = pooled == null ? parse(text) : pooled;
        Meter meter = new Meter();
        try {
            Jsonata.Frame frame = expression.createFrame();
            meter.watch(frame);
            Object result = expression.evaluate(JsonValue.of(input), frame);
            meter.result(result, most);
            return JsonValue.node(result, deepest);
        } catch (ProjectionFault e) {
            throw e;
        } catch (StackOverflowError e) {
            throw new ProjectionFault(ProjectionFault.Kind.TOO_COSTLY);
        } catch (RuntimeException e) {
            throw new ProjectionFault(meter.isUsedUp() ? ProjectionFault.Kind.TOO_COSTLY : ProjectionFault.Kind.UNFIT);
        } finally {
            idle.offer(expression);
        }
    }

    /** Rewrites long numeric literals, which the library would read as doubles, into {@code $number} calls on strings. */
    private static final class ExactLiterals {
        private static final Pattern NUMBER =
                Pattern.compile("(?:0|[1-9][0-9]*)(?:\\.[0-9]+)?(?:[eE][+-]?[0-9]{1,3}(?![0-9]))?");
        /** The number of digits that a double represents exactly. */
        private static final int DIGITS = 15;

        private ExactLiterals() {}

        /** An equivalent expression; character positions may shift. */
        static String in(String text) {
            StringBuilder out = new StringBuilder();
            Matcher number = NUMBER.matcher(text);
            char before = 0;
            int at = 0;
            while (at < text.length()) {
                char c = text.charAt(at);
                int end = at + 1;
                if (c == '"' || c == '\'' || c == '`') {
                    end = Math.min(text.length(), RefusedWords.end(text, at));
                } else if (text.startsWith("/*", at)) {
                    int close = text.indexOf("*/", at + 2);
                    end = close < 0 ? text.length() : close + 2;
                } else if (Character.isLetter(c) || c == '$' || c == '_') {
                    while (end < text.length()
                            && (Character.isLetterOrDigit(text.charAt(end)) || text.charAt(end) == '_')) {
                        end++;
                    }
                } else {
                    boolean negative = c == '-' && !RefusedWords.endsValue(before);
                    if (number.region(negative ? at + 1 : at, text.length()).lookingAt()) {
                        end = number.end();
                        if (new BigDecimal(number.group()).precision() > DIGITS) {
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
    }

    /** Finds forbidden constructs, skipping strings, backtick names and comments. */
    private static final class RefusedWords {
        /** After these a slash is a division. */
        private static final String ENDS_OF_VALUES = ")]}'\"`$_*%";

        private static final String EVAL = "$eval";
        private static final String MATCH = "$match";

        private RefusedWords() {}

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
}
