package io.weir.importers;

import io.weir.config.parse.RegexReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Translates the PCRE expressions of nginx and HAProxy to those of routes. */
final class Regexes {
    /** An escape, a class, the start of a group, or one character. */
    private static final Pattern TOKEN =
            Pattern.compile("\\\\.|\\[\\^?+]?+(?:\\\\.|\\[:\\w+:]|[^]])*+]|\\(\\?|.", Pattern.DOTALL);
    /** Words that must not follow, at the end of an expression. */
    private static final Pattern NOT_AHEAD =
            Pattern.compile("([^|]*)\\(\\?!((?:[\\w/|-]|\\\\[./-])+)\\)(?:\\.\\*\\$?)?");

    private static final int MAX_COMPILED = 20_000;

    /** Each rule is compared with all others. */
    private static final Map<String, Compiled> COMPILED = new ConcurrentHashMap<>();

    private record Compiled(com.google.re2j.Pattern pattern, String literalPrefix) {}

    private Regexes() {}

    /** Empty if RE2 cannot express it. */
    static Optional<String> of(String pcre, boolean anyCase) {
        Matcher ahead = NOT_AHEAD.matcher(pcre);
        String regex = ahead.matches()
                ? ahead.group(1)
                        + notFollowedBy(List.of(ahead.group(2).replace("\\", "").split("\\|", -1)))
                : pcre;
        try {
            return Optional.of(compile((anyCase ? "(?i)" : "") + regex).pattern());
        } catch (com.google.re2j.PatternSyntaxException _) {
            return Optional.empty();
        }
    }

    static com.google.re2j.Pattern compile(String regex) {
        return compiled(regex).pattern;
    }

    /** What every matching path begins with. */
    static String literalPrefix(String regex) {
        return compiled(regex).literalPrefix;
    }

    private static Compiled compiled(String regex) {
        if (COMPILED.size() > MAX_COMPILED) {
            COMPILED.clear();
        }
        return COMPILED.computeIfAbsent(regex, _ -> {
            com.google.re2j.Pattern pattern = com.google.re2j.Pattern.compile(regex);
            return new Compiled(pattern, RegexReader.literalPrefix(pattern));
        });
    }

    /** The text ends, or leaves every word before the word's end. */
    private static String notFollowedBy(List<String> words) {
        Map<String, List<String>> byFirst = new TreeMap<>();
        words.stream()
                .filter(word -> !word.isEmpty())
                .forEach(word -> byFirst.computeIfAbsent(word.substring(0, 1), _ -> new ArrayList<>())
                        .add(word.substring(1)));
        StringBuilder regex =
                new StringBuilder("(?:$|[^" + String.join("", byFirst.keySet()).replace("-", "\\-") + "]");
        byFirst.forEach((first, rests) -> {
            if (!rests.contains("")) {
                regex.append('|').append(Draft.quoted(first)).append(notFollowedBy(rests));
            }
        });
        return regex + ")";
    }

    private static String replace(String regex, Function<String, String> token) {
        return TOKEN.matcher(regex).replaceAll(found -> Matcher.quoteReplacement(token.apply(found.group())));
    }

    /** Escapes what a path in normal form cannot contain. */
    static String encoded(String path) {
        StringBuilder text = new StringBuilder();
        for (byte octet : path.getBytes(StandardCharsets.UTF_8)) {
            boolean plain = octet > ' ' && octet < 127 && "\"#<>?\\^`{|}".indexOf(octet) < 0;
            text.append(plain ? String.valueOf((char) octet) : String.format("%%%02X", octet));
        }
        return text.toString();
    }

    /** For an expression that is written for decoded paths. */
    static String forEncodedPaths(String regex) {
        return replace(
                regex,
                token -> token.startsWith("[")
                        ? token.replaceAll("\\\\? ", "\\\\x20")
                        : token.matches("\\\\?[^!-~]") ? "(?:" + encoded(token.replace("\\", "")) + ")" : token);
    }

    /** Whether each match has a space, which no path has. */
    static boolean needsSpace(String regex) {
        return !regex.contains("|")
                && replace(regex, token -> token.startsWith("[") ? "x" : token)
                        .matches("[^(]*(\\([^()]*\\)[^(]*)* [^?*].*");
    }

    /** Names the groups by a prefix and their number, so that their numbers do not depend on other conditions. */
    static String named(String regex, String prefix) {
        int[] groups = {0};
        return replace(regex, token -> token.equals("(") ? "(?P<" + prefix + ++groups[0] + ">" : token);
    }
}
