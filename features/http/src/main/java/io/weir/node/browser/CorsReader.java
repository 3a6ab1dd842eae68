package io.weir.node.browser;

import io.weir.config.parse.MappingReader;
import io.weir.config.parse.Units;
import io.weir.config.parse.ValueParsers;
import io.weir.node.browser.decide.BrowserPolicy;
import io.weir.node.browser.decide.BrowserPolicy.Cors;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads {@code cors}. */
final class CorsReader {
    private static final String ORIGINS = Origins.ORIGIN + ", or several: https://**.example.com; or null; or * alone";
    private static final Duration MAX_DURATION = Duration.ofDays(1);

    private CorsReader() {}

    static Cors read(String name, MappingReader fields) {
        if (!fields.has("origins")) {
            fields.missing("origins", "a list of origins, or *");
        }
        boolean unsafe = fields.flag("unsafe-any-origin", false);
        Cors cors = new Cors(
                name,
                list(fields, "origins", ORIGINS, text -> origin(text, unsafe), List.of()),
                list(fields, "methods", ValueParsers.METHOD + "; or * alone", ValueParsers::method, Cors.METHODS),
                list(fields, "headers", ValueParsers.FIELD + "; or * alone", ValueParsers::headerName, List.of()),
                list(fields, "expose", ValueParsers.FIELD + "; or * alone", ValueParsers::headerName, List.of()),
                maxAge(fields),
                fields.flag("credentials", false),
                fields.flag("private-network", false),
                fields.value("refused-preflight", ValueParsers.either("no-headers", "error"), "error or no-headers")
                        .orElse(false));
        fields.end();
        check(fields, cors, unsafe);
        return cors;
    }

    private static Optional<String> origin(String text, boolean unsafe) {
        if (text.equals("null")) {
            return Optional.of(text);
        }
        return Origins.pattern(text.replace("://**.", "://*."), unsafe).map(valid -> text.toLowerCase(Locale.ROOT));
    }

    /** One or more values, or {@code *} alone. */
    private static List<String> list(
            MappingReader fields,
            String field,
            String expected,
            Function<String, Optional<String>> parse,
            List<String> normal) {
        if (fields.tree(field) == null) {
            return normal;
        }
        List<String> words =
                fields.oneOrMore(field, expected, text -> text.equals("*") ? Optional.of(text) : parse.apply(text));
        if (words.contains("*") && words.size() > 1) {
            fields.mistake(field, "combines * with other values", "* alone, or a list without it");
        }
        if (fields.isEmptyList(field)) {
            fields.mistake(field, "is empty", "at least one, or omit the field");
        }
        return words;
    }

    private static Duration maxAge(MappingReader fields) {
        String expected = "a duration with its unit, at most 1d; 0 disables preflight caching";
        return fields.value(
                        "max-age",
                        text -> Units.duration(text)
                                .filter(age -> age.compareTo(MAX_DURATION) <= 0
                                        && age.equals(age.truncatedTo(ChronoUnit.SECONDS))),
                        expected)
                .orElse(Cors.MAX_AGE);
    }

    /** Rejects settings that would let any site act as its visitor, or that browsers would misinterpret. */
    private static void check(MappingReader fields, Cors cors, boolean unsafe) {
        if (!cors.credentials()) {
            return;
        }
        if (cors.origins().equals(BrowserPolicy.ANY) && !unsafe) {
            fields.mistake(
                    "credentials",
                    "cannot be allowed for every origin",
                    "a list of origins when credentials are allowed, or unsafe-any-origin: true");
        } else if (cors.origins().contains("null")) {
            String message = "cannot be allowed for the origin null, which any page can use";
            fields.mistake("credentials", message, "origins without null when credentials are allowed");
        }
        if (cors.exposed().equals(BrowserPolicy.ANY)) {
            String message = "is *, which is not a wildcard in requests with credentials";
            fields.mistake("expose", message, "a list of names when credentials are allowed");
        }
    }

    /** Serialized origins (RFC 6454 §6.2) and patterns with one wildcard label. */
    static final class Origins {
        static final String ORIGIN =
                "an origin as browsers send it: https://app.example.com, without path or default port; or with "
                        + "one wildcard label: https://*.example.com";

        private static final Pattern FORM =
                Pattern.compile("([a-z][a-z0-9+.-]{0,30})://(\\[[0-9a-f:.]+]|[^:/]+)(:\\d{1,5})?");

        private Origins() {}

        /** In lower case. */
        static Optional<String> pattern(String text) {
            return pattern(text, false);
        }

        /** @param wide whether a wildcard may cover a top-level domain */
        static Optional<String> pattern(String text, boolean wide) {
            String origin = text.toLowerCase(Locale.ROOT);
            Matcher matcher = FORM.matcher(origin);
            if (!matcher.matches()
                    || ValueParsers.hostPattern(matcher.group(2)).isEmpty()
                    || !wide && isTooWide(matcher.group(2))) {
                return Optional.empty();
            }
            String port = matcher.group(3);
            return port == null || isGoodPort(matcher.group(1), port.substring(1))
                    ? Optional.of(origin)
                    : Optional.empty();
        }

        /** Detects wildcards over a whole top-level domain, such as {@code *.com}. */
        private static boolean isTooWide(String host) {
            return host.startsWith("*.") && host.indexOf('.', 2) < 0 && !host.equals("*.localhost");
        }

        private static boolean isGoodPort(String scheme, String port) {
            boolean byDefault =
                    scheme.equals("https") && port.equals("443") || scheme.equals("http") && port.equals("80");
            return !byDefault
                    && !port.startsWith("0")
                    && ValueParsers.integer(port, 1, 65_535).isPresent();
        }
    }
}
