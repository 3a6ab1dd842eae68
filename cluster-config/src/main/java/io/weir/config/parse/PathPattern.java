package io.weir.config.parse;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A route's path pattern: {@code /exact}, {@code /prefix/**}, {@code /orders/{id}}.
 *
 * @param text as written
 * @param literal the prefix before the first parameter or {@code /**}
 * @param parameters names in order
 */
record PathPattern(String text, String literal, Set<String> parameters) {
    static final String EXPECTED = "a path such as /exact, /prefix/** or /orders/{id}";
    static final String LITERAL = "a path without parameters, e.g. /orders";

    private static final int MAX_PARAMETERS = 16;
    private static final int MAX_TRANSLATED = 256;
    private static final Pattern REGEX_SIGNS = Pattern.compile("^[~^]|\\$$|\\.[*+]|][*+]|\\\\[dw.]|\\(.*\\|");
    private static final Pattern PARAMETER = Pattern.compile("[A-Za-z_][A-Za-z0-9_-]{0,63}");
    private static final String UNRESERVED = "._~!$&'()*+,;=:@-";
    private static final String HEX = "0123456789ABCDEF";

    static Optional<String> parameterName(String text) {
        return ValueParsers.matching(PARAMETER, text);
    }

    /** Empty if invalid; see {@link #reason}. */
    static Optional<PathPattern> of(String text) {
        if (!reason(text, true).isEmpty()) {
            return Optional.empty();
        }
        Set<String> parameters = new LinkedHashSet<>();
        int end = text.endsWith("/**") ? text.length() - 3 : text.length();
        for (int open = text.indexOf('{'); open >= 0; open = text.indexOf('{', open + 1)) {
            parameters.add(text.substring(open + 1, text.indexOf('}', open)));
            end = Math.min(end, open);
        }
        return Optional.of(new PathPattern(text, text.substring(0, end), parameters));
    }

    /** A path without parameters or wildcard. */
    static Optional<String> literal(String text) {
        return of(text).filter(path -> path.literal.equals(text)).map(PathPattern::text);
    }

    /** Why {@code text} is not a path pattern; empty if it is one. */
    static String reason(String text) {
        return reason(text, false);
    }

    /** @param literalStars whether {@code *} within a segment is text, as the {@code exact} and {@code prefix} of a path declare */
    static String reason(String text, boolean literalStars) {
        if (!text.startsWith("/")) {
            return "does not begin with '/'";
        }
        if (text.indexOf('?') >= 0 || text.indexOf('#') >= 0) {
            return "has a query or a fragment, which are not part of a path";
        }
        List<String> parameters = new ArrayList<>();
        String[] segments = text.substring(1).split("/", -1);
        for (int i = 0; i < segments.length; i++) {
            String wrong = segmentReason(segments[i], i == segments.length - 1, parameters, literalStars);
            if (!wrong.isEmpty()) {
                return wrong;
            }
        }
        if (parameters.size() > MAX_PARAMETERS) {
            return "has more than " + MAX_PARAMETERS + " parameters";
        }
        return new LinkedHashSet<>(parameters).size() < parameters.size() ? "has a parameter twice" : "";
    }

    private static String segmentReason(String segment, boolean last, List<String> parameters, boolean literalStars) {
        if (segment.equals("**")) {
            return last ? "" : "has '**' before its end";
        }
        if (segment.isEmpty()) {
            return last ? "" : "has an empty segment";
        }
        if (segment.equals(".") || segment.equals("..")) {
            return "has a dot segment, which no normalised path has";
        }
        if (segment.startsWith("{") && segment.endsWith("}")) {
            String name = segment.substring(1, segment.length() - 1);
            parameters.add(name);
            return parameterName(name).isPresent() ? "" : "has a bad parameter name \"" + name + "\"";
        }
        if (segment.equals("*") && !literalStars) {
            return "has the segment \"*\"";
        }
        if (segment.indexOf('{') >= 0 || segment.indexOf('}') >= 0 || segment.indexOf('*') >= 0 && !literalStars) {
            return "has '{', '}' or '*' within the segment \"" + segment
                    + "\"; parameters and wildcards must be whole segments";
        }
        return hasValidCharacters(segment)
                ? ""
                : "has a character that must be percent-encoded (in capitals) in \"" + segment + "\"";
    }

    /** Character by character: a regular expression would need a stack as deep as the text is long. */
    private static boolean hasValidCharacters(String segment) {
        for (int i = 0; i < segment.length(); i++) {
            char c = segment.charAt(i);
            boolean letter = c >= 'A' && c <= 'Z' || c >= 'a' && c <= 'z' || c >= '0' && c <= '9';
            if (c == '%' && i + 2 < segment.length() && isHex(segment, i + 1) && isHex(segment, i + 2)) {
                i += 2;
            } else if (!letter && UNRESERVED.indexOf(c) < 0) {
                return false;
            }
        }
        return true;
    }

    private static boolean isHex(String text, int at) {
        return HEX.indexOf(text.charAt(at)) >= 0;
    }

    /** Whether it matches any suffix. */
    boolean isPrefix() {
        return text.endsWith("/**");
    }

    /** Whether every matching path starts with {@code prefix}, ending at a segment boundary. */
    boolean beginsWith(String prefix) {
        String bare = prefix.endsWith("/") ? prefix.substring(0, prefix.length() - 1) : prefix;
        return literal.equals(bare) || literal.startsWith(bare + "/");
    }

    /** Weir's form of a path in the syntax of another proxy or framework; empty if it does not look like one. */
    static Optional<String> translated(String text) {
        if (text.length() > MAX_TRANSLATED) {
            return Optional.empty();
        }
        String own = text.replaceFirst("^= +", "")
                .replaceFirst("^\\^~ +(.*?)/?$", "$1/**")
                .replaceFirst("^PathPrefix\\(`(.*?)/?`\\)$", "$1/**")
                .replaceFirst("^Path\\(`(.*)`\\)$", "$1")
                .replaceFirst("/(\\*\\w*|\\.\\*|:\\w+[*+]|\\{\\*\\*?\\w+}|\\{\\w+(\\+|\\.\\.\\.)})$", "/**")
                .replaceFirst("(?<=\\w)\\*$", "/**")
                .replaceAll("/:([A-Za-z_]\\w*)(?=/|$)", "/{$1}")
                .replaceAll("/<(?:\\w+:)?(\\w+)>(?=/|$)", "/{$1}");
        if (!own.equals(text) && reason(own).isEmpty()) {
            return Optional.of(own);
        }
        if (!REGEX_SIGNS.matcher(text).find()) {
            return Optional.empty();
        }
        String regex = text.replaceFirst("^~\\*? *", "").replaceAll("\\{(\\w+):([^{}]+)}", "(?P<$1>$2)");
        return Optional.of("{ regex: '" + (text.startsWith("~*") ? "(?i)" : "") + (regex.startsWith("/") ? "^" : "")
                + regex + "' }");
    }
}
