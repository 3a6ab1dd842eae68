package io.weir.config.parse;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** Reads the regular expressions of routes. RE2 matches in time linear in the input and in the size of the expression. */
public final class RegexReader {
    private static final String EXPECTED = "a regular expression in RE2 syntax, such as ^/items/([0-9]+)$";
    private static final int MAX_LENGTH = 1024;
    private static final int MAX_SIZE = 2000;
    private static final Pattern LOOK_AROUND = Pattern.compile("\\(\\?<?[=!]");
    private static final Pattern BACK_REFERENCE = Pattern.compile("\\\\[1-9k]");

    /** Quoted text, an escape, a character class, a counted repetition with its bounds, or one character. */
    private static final Pattern TOKEN = Pattern.compile(
            "(?s)\\\\Q.*?(?:\\\\E|$)|\\\\[xpP]\\{[^}]*}|\\\\.|\\[\\^?]?(?:\\[:\\^?[a-z]+:]|\\\\.|[^]])*]"
                    + "|\\{([0-9]{1,9})(?:,([0-9]{1,9})?)?}|.");

    private RegexReader() {}

    /** Reads {@code { regex: … }}. */
    static Optional<Pattern> only(MappingReader fields) {
        if (!fields.has("regex")) {
            fields.missing("regex", EXPECTED);
        }
        Optional<Pattern> regex = read(fields);
        fields.end();
        return regex;
    }

    /** Reads the field {@code regex}, if it is there. */
    static Optional<Pattern> read(MappingReader fields) {
        return fields.about("A [regular expression](reference/routes.md#regular-expressions) in RE2 syntax.")
                .value("regex", ValueType.text("regular expression", ValueParsers::any, EXPECTED))
                .flatMap(text -> compile(text, fields));
    }

    private static Optional<Pattern> compile(String text, MappingReader fields) {
        if (text.length() > MAX_LENGTH || isTooLarge(text)) {
            fields.mistake(
                    "regex",
                    "is too large",
                    "at most " + MAX_LENGTH + " characters, and " + MAX_SIZE + " with repetitions written out");
            return Optional.empty();
        }
        try {
            return Optional.of(Pattern.compile(text));
        } catch (PatternSyntaxException e) {
            if (LOOK_AROUND.matcher(text).find()) {
                fields.mistake(
                        "regex",
                        "has a look-ahead or look-behind, which RE2 does not support",
                        "a second route with a higher priority for the exception");
            } else if (BACK_REFERENCE.matcher(text).find()) {
                fields.mistake("regex", "has a back-reference, which RE2 does not support", EXPECTED);
            } else {
                fields.mistake("regex", "is invalid: " + e.getDescription(), EXPECTED);
            }
            return Optional.empty();
        }
    }

    /** RE2/J writes out counted repetitions without a limit, so nested ones would exhaust the heap. */
    private static boolean isTooLarge(String text) {
        Deque<Long> opened = new ArrayDeque<>();
        long size = 0;
        long last = 0;
        for (Matcher token = TOKEN.matcher(text); size <= MAX_SIZE && token.find(); ) {
            if (token.group(1) != null) {
                long times = Math.max(1, Long.parseLong(token.group(token.group(2) == null ? 1 : 2)));
                size += last * (times - 1);
                last *= times;
            } else if (token.group().equals("(")) {
                opened.push(size++);
            } else if (token.group().equals(")") && !opened.isEmpty()) {
                last = size - opened.pop();
            } else {
                last = token.group().startsWith("\\Q") ? token.group().length() : 1;
                size += last;
            }
        }
        return size > MAX_SIZE;
    }

    /** Plain text with which every match of an expression that is anchored by {@code ^} begins; otherwise empty. */
    public static String literalPrefix(Pattern regex) {
        List<String> tokens = new ArrayList<>();
        int depth = 0;
        for (Matcher matcher = TOKEN.matcher(regex.pattern()); matcher.find(); ) {
            String token = matcher.group();
            depth += token.equals("(") ? 1 : token.equals(")") ? -1 : 0;
            if (depth == 0 && token.equals("|")) {
                return "";
            }
            tokens.add(token);
        }
        StringBuilder prefix = new StringBuilder();
        for (int i = 1; i < tokens.size() && tokens.getFirst().equals("^"); i++) {
            String token = tokens.get(i);
            boolean optional =
                    i + 1 < tokens.size() && "?*{".indexOf(tokens.get(i + 1).charAt(0)) >= 0;
            if (optional || !token.matches("[A-Za-z0-9/_~-]|\\\\[./-]")) {
                break;
            }
            prefix.append(token.charAt(token.length() - 1));
        }
        return prefix.toString();
    }

    /** The path pattern that covers all matches: {@code /a/**} for {@code ^/a/b+}. */
    public static String enclosingPath(Pattern regex) {
        String prefix = literalPrefix(regex);
        return prefix.substring(0, Math.max(0, prefix.lastIndexOf('/'))) + "/**";
    }
}
