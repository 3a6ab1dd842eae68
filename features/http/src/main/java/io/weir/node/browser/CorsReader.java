package io.weir.node.browser;

import io.weir.config.parse.MappingReader;
import io.weir.config.parse.Syntax;
import io.weir.config.parse.Units;
import io.weir.config.parse.ValueParsers;
import io.weir.config.parse.ValueType;
import io.weir.config.parse.ValueTypes;
import io.weir.node.browser.decide.BrowserPolicy;
import io.weir.node.browser.decide.BrowserPolicy.Cors;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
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
        boolean unsafe = fields.about("Permits `credentials` together with `origins: \"*\"`, and wildcards for a whole"
                        + " top-level domain. Every such site can then act in the name of its visitors.")
                .flag("unsafe-any-origin", false);
        Cors cors = new Cors(
                name,
                list(
                        fields.about("The origins whose pages may read responses, as browsers send them:"
                                + " `https://app.example.com` or `http://localhost:3000`, without a path or a"
                                + " default port. `https://*.example.com` matches one label, and"
                                + " `https://**.example.com` one or more. `null` is for pages without an origin, and"
                                + " `*` alone for all."),
                        "origins",
                        ValueType.text("origin", text -> origin(text, unsafe), ORIGINS),
                        List.of()),
                list(
                        fields.about("The allowed methods, or `*` alone.", "`[GET, HEAD, POST]`"),
                        "methods",
                        ValueTypes.METHOD.expecting(ValueParsers.METHOD + "; or * alone"),
                        Cors.METHODS),
                list(
                        fields.about("The allowed request headers, or `*` alone."
                                + " `Content-Type: application/json` needs an entry too."),
                        "headers",
                        ValueTypes.HEADER.expecting(ValueParsers.FIELD + "; or * alone"),
                        List.of()),
                list(
                        fields.about("Further response headers that pages may read, or `*` alone."),
                        "expose",
                        ValueTypes.HEADER.expecting(ValueParsers.FIELD + "; or * alone"),
                        List.of()),
                maxAge(fields),
                fields.about("Allows cookies, passwords and client certificates. It cannot be combined"
                                + " with `*` in `origins` or `expose`, or with the origin `null`.")
                        .flag("credentials", false),
                fields.about("Allows pages from public networks although the gateway is in a private one.")
                        .flag("private-network", false),
                fields.about("A refused preflight gets 403 (`error`), or 204 without CORS"
                                + " headers (`no-headers`). Browsers treat both as a refusal.")
                        .valueOr("refused-preflight", ValueType.either("no-headers", "error"), false));
        fields.end();
        check(fields, cors, unsafe);
        return cors;
    }

    private static Optional<String> origin(String text, boolean unsafe) {
        if (text.equals("null")) {
            return Optional.of(text);
        }
        return Origins.pattern(text.replace("://**.", "://*."), unsafe).map(_ -> text.toLowerCase(Locale.ROOT));
    }

    /** One or more values, or {@code *} alone. */
    private static List<String> list(MappingReader fields, String field, ValueType<String> type, List<String> normal) {
        if (fields.tree(field) == null) {
            return normal;
        }
        List<String> words = fields.oneOrMore(
                field,
                type.also(new Syntax.Text("", "\\*"))
                        .parsedBy(text -> text.equals("*") ? Optional.of(text) : type.apply(text), type.expected()));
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
        return fields.about("How long browsers may cache the response to a preflight, in whole seconds.")
                .valueOr(
                        "max-age",
                        ValueType.duration(Duration.ZERO, MAX_DURATION)
                                .parsedBy(CorsReader::wholeSeconds, expected)
                                .spelledBy(Units::duration),
                        Cors.MAX_AGE);
    }

    private static Optional<Duration> wholeSeconds(String text) {
        return Units.duration(text)
                .filter(age -> age.compareTo(MAX_DURATION) <= 0 && age.equals(age.truncatedTo(ChronoUnit.SECONDS)));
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
