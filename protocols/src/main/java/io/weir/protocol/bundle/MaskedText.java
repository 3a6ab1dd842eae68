package io.weir.protocol.bundle;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file's text with a plain word, a mask, in place of each {@code ${NAME}} and {@code ${NAME:-default}}. A parser reads that text, and its
 * results are then unmasked. So no value is ever read as syntax. Lines keep their numbers.
 */
public final class MaskedText {
    private static final int MAX_NESTING = 8;

    /** A default ends at the brace that matches, or else at the first one. */
    private static final Pattern VARIABLE =
            Pattern.compile("(\\$?)\\$\\{([A-Za-z_]\\w*)(?::-(" + balanced(MAX_NESTING) + "|[^}\r\n]*))?}");

    private static final Pattern LINE_BREAK_OR_VARIABLE = Pattern.compile("\r\n?|\n|" + VARIABLE);

    /** Such a value is no syntax in any format. Without a mask, YAML gives it its type. */
    private static final Pattern HARMLESS = Pattern.compile("(?!(?i)null$)\\w[\\w.-]*");

    /** What the JVM makes of bytes that its locale cannot decode. */
    private static final char UNDECODABLE = 0xFFFD;

    private final Function<String, Optional<String>> environment;
    private final String file;
    private final Mode mode;
    private final List<Variable> variables = new ArrayList<>();
    private final List<String> mistakes = new ArrayList<>();
    private final Pattern mask;
    private final String text;

    private enum Mode {
        ALL,
        KNOWN,
        NONE
    }

    /** One {@code ${…}} of the file. */
    public record Variable(String written, int line) {}

    private MaskedText(String source, String file, Function<String, Optional<String>> environment, Mode mode) {
        this.environment = environment;
        this.file = file;
        this.mode = mode;
        String prefix = "weirVariable";
        while (source.contains(prefix)) {
            prefix += "X";
        }
        mask = Pattern.compile(prefix + "(\\d+)x");

        StringBuilder masked = new StringBuilder();
        Matcher found = LINE_BREAK_OR_VARIABLE.matcher(source);
        int line = 1;
        while (mode != Mode.NONE && found.find()) {
            if (found.group(2) == null) {
                line++;
                continue;
            }
            Variable variable = new Variable(found.group(), line);
            String word = prefix + variables.size() + "x";
            variables.add(variable);
            if (mode == Mode.KNOWN) {
                String value = fill(variable.written, UnaryOperator.identity(), _ -> {});
                word = value.equals(variable.written) || HARMLESS.matcher(value).matches() ? value : word;
            }
            found.appendReplacement(masked, Matcher.quoteReplacement(word));
        }
        text = found.appendTail(masked).toString();
    }

    /** For a configuration of Weir, in which a variable that is not set is a mistake. */
    public static MaskedText of(String source, String file, Function<String, Optional<String>> environment) {
        return new MaskedText(source, file, environment, Mode.ALL);
    }

    /** For formats that have variables of their own: those that are not set stay. Values that need no mask are in the text. */
    public static MaskedText ofKnown(String source, String file, Function<String, Optional<String>> environment) {
        return new MaskedText(source, file, environment, Mode.KNOWN);
    }

    /** For a text whose variables are not filled in. */
    public static MaskedText unchanged(String source) {
        return new MaskedText(source, "", _ -> Optional.empty(), Mode.NONE);
    }

    private static String balanced(int depth) {
        return depth == 0 ? "[^{}\r\n]*+" : "(?:[^{}\r\n]++|\\{" + balanced(depth - 1) + "})*+";
    }

    public String text() {
        return text;
    }

    public boolean hasVariables() {
        return !variables.isEmpty();
    }

    /** Replaces the masks in a part of the text, or in what a parser has made of it. */
    public String replace(String part, Function<Variable, String> replacement) {
        return mask.matcher(part)
                .replaceAll(found ->
                        Matcher.quoteReplacement(replacement.apply(variables.get(Integer.parseInt(found.group(1))))));
    }

    /** Inserts the values into a parsed word. Call {@link #end} after the last one. */
    public String unmask(String word) {
        return replace(word, variable -> value(variable, UnaryOperator.identity()));
    }

    /** @param unescape reads the text of a default, which is written in the syntax of the file */
    public String value(Variable variable, UnaryOperator<String> unescape) {
        return fill(
                variable.written,
                unescape,
                mistake -> mistakes.add(file + ":" + variable.line + ": the environment variable " + mistake));
    }

    /** @throws IllegalArgumentException with a line for each variable that was unmasked, and is missing or cannot be inserted */
    public void end() {
        if (!mistakes.isEmpty()) {
            throw new IllegalArgumentException(
                    String.join("\n", mistakes.stream().distinct().toList()));
        }
    }

    private String fill(String written, UnaryOperator<String> unescape, Consumer<String> mistakes) {
        StringBuilder filled = new StringBuilder();
        Matcher found = VARIABLE.matcher(written);
        int end = 0;
        while (found.find()) {
            filled.append(unescape.apply(written.substring(end, found.start())));
            filled.append(valueOf(found, unescape, mistakes));
            end = found.end();
        }
        return filled + unescape.apply(written.substring(end));
    }

    private String valueOf(MatchResult found, UnaryOperator<String> unescape, Consumer<String> mistakes) {
        if (!found.group(1).isEmpty()) {
            return unescape.apply(found.group().substring(1));
        }
        String name = found.group(2);
        Optional<String> value = environment.apply(name);
        if (value.orElse("").isEmpty() && found.group(3) != null) {
            return fill(found.group(3), unescape, mistakes);
        }
        if (value.isEmpty() && mode == Mode.ALL) {
            mistakes.accept(name + " is not set (expected a value, or ${" + name + ":-default})");
        }
        if (value.orElse("").indexOf(UNDECODABLE) >= 0) {
            mistakes.accept(name + " is not valid in this locale (expected UTF-8, and LC_ALL=C.UTF-8)");
        }
        return value.orElse(found.group());
    }
}
