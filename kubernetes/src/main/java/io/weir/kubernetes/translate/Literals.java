package io.weir.kubernetes.translate;

import static io.weir.kubernetes.translate.Json.mapping;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Writes the text of users so that the configuration does not read it as a pattern or a template. */
final class Literals {
    private static final Pattern ESCAPE = Pattern.compile("%([0-9A-Fa-f]{2})|[^A-Za-z0-9/._~!$&'()*+,;=:@-]");
    private static final Pattern NOT_IN_URL = Pattern.compile("[ \"<>^`{|}]|\\P{ASCII}");

    private Literals() {}

    /** In the normal form in which requests are matched (RFC 3986 §6.2.2). It has no braces and no segment {@code **}. */
    static String path(String text) {
        return ESCAPE.matcher(text).replaceAll(Literals::normal).replaceAll("(?<=/)\\*\\*(?=/|$)", "%2A%2A");
    }

    /** Encodes the printable characters that a URL cannot have, which include braces. */
    static String url(String text) {
        return NOT_IN_URL.matcher(text).replaceAll(found -> path(found.group()));
    }

    private static String normal(MatchResult found) {
        if (found.group(1) == null) {
            return HexFormat.of()
                    .withPrefix("%")
                    .withUpperCase()
                    .formatHex(found.group().getBytes(StandardCharsets.UTF_8));
        }
        String decoded = Character.toString(Integer.parseInt(found.group(1), 16));
        return decoded.matches("[A-Za-z0-9._~-]") ? decoded : found.group().toUpperCase(Locale.ROOT);
    }

    /** As {@link #path}, without trailing slashes: the root is empty. */
    static String prefix(String text) {
        String path = path(text);
        int end = path.length();
        while (end > 0 && path.charAt(end - 1) == '/') {
            end--;
        }
        return path.substring(0, end);
    }

    /** For {@code match.path}: this path alone. */
    static JsonNode exactly(String path) {
        return path.contains("*") ? mapping("exact", path) : Json.node(path);
    }

    /** For {@code match.path}: a {@link #prefix} and all paths below it. */
    static JsonNode below(String prefix) {
        return prefix.contains("*") ? mapping("prefix", prefix) : Json.node(prefix + "/**");
    }

    /** A {@link #path} for the policy {@code rewrite}. */
    static String template(String path) {
        return path.replace("*", "%2A");
    }

    static String regex(String text) {
        return text.replaceAll("[\\\\.+*?()|\\[\\]{}^$]", "\\\\$0");
    }

    /** A regex that must match the whole value. A group would hide its plain prefix, which ranks paths. */
    static ObjectNode wholeMatch(String regex) {
        String bare = regex.startsWith("^") ? regex.substring(1) : regex;
        return mapping("regex", bare.contains("|") ? "^(?:" + bare + ")$" : "^" + bare + "$");
    }
}
