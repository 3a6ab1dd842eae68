package io.weir.node.browser;

import io.weir.config.parse.MappingReader;
import io.weir.config.parse.Syntax;
import io.weir.config.parse.SyntaxNode;
import io.weir.config.parse.ValueParsers;
import io.weir.config.parse.ValueType;
import io.weir.config.parse.ValueTypes;
import io.weir.node.browser.CorsReader.Origins;
import io.weir.node.browser.decide.BrowserPolicy.SecurityHeader;
import io.weir.node.browser.decide.BrowserPolicy.SecurityHeaders;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Reads {@code security-headers}. */
final class SecurityHeadersReader {
    private static final String OFF = "off";
    private static final String FRAMES =
            "off, deny, same-origin, or a list of same-origin and origins: " + Origins.ORIGIN;
    private static final int MAX_LENGTH = 8000;
    private static final Map<SecurityHeader, Set<String>> WORDS = Map.of(
            SecurityHeader.X_CONTENT_TYPE_OPTIONS,
            Set.of("nosniff"),
            SecurityHeader.REFERRER_POLICY,
            Set.of(
                    "no-referrer",
                    "no-referrer-when-downgrade",
                    "origin",
                    "origin-when-cross-origin",
                    "same-origin",
                    "strict-origin",
                    "strict-origin-when-cross-origin",
                    "unsafe-url"),
            SecurityHeader.CROSS_ORIGIN_OPENER_POLICY,
            Set.of("same-origin", "same-origin-allow-popups", "noopener-allow-popups", "unsafe-none"),
            SecurityHeader.CROSS_ORIGIN_RESOURCE_POLICY,
            Set.of("same-origin", "same-site", "cross-origin"),
            SecurityHeader.CROSS_ORIGIN_EMBEDDER_POLICY,
            Set.of("require-corp", "credentialless", "unsafe-none"));

    private SecurityHeadersReader() {}

    static SecurityHeaders read(String name, MappingReader fields) {
        Map<SecurityHeader, String> values = new EnumMap<>(SecurityHeader.class);
        for (SecurityHeader field : SecurityHeader.values()) {
            String value = fields.about(meaning(field)).valueOr(field.word(), type(field), field.defaultValue());
            if (!value.isEmpty() && !value.equals(OFF)) {
                values.put(field, value);
            }
        }
        SecurityHeaders headers = new SecurityHeaders(
                name,
                values,
                frames(fields, values),
                fields.about("With `false`, the headers that the backend sends are kept.")
                        .flag("override", true),
                fields.about("The headers that are removed from the responses of backends.")
                        .wordsOr(
                                "remove",
                                ValueTypes.HEADER.parsedBy(
                                        SecurityHeadersReader::editable, ValueParsers.FIELD + " that may be edited"),
                                SecurityHeaders.REMOVED));
        fields.end();
        return headers;
    }

    private static String meaning(SecurityHeader field) {
        return switch (field) {
            case X_CONTENT_TYPE_OPTIONS ->
                "The header `X-Content-Type-Options`. Here and in the other fields, `off` omits the header.";
            case REFERRER_POLICY -> "The header `Referrer-Policy`.";
            case PERMISSIONS_POLICY -> "The header `Permissions-Policy`.";
            case CROSS_ORIGIN_OPENER_POLICY ->
                "The header `Cross-Origin-Opener-Policy`. A login in a pop-up"
                        + " of another origin needs `same-origin-allow-popups`.";
            case CROSS_ORIGIN_RESOURCE_POLICY ->
                "The header `Cross-Origin-Resource-Policy`. Images and"
                        + " scripts for other sites need `cross-origin`.";
            case CROSS_ORIGIN_EMBEDDER_POLICY -> "The header `Cross-Origin-Embedder-Policy`.";
            case CONTENT_SECURITY_POLICY ->
                "The header `Content-Security-Policy`. Without it, that of the backend is kept.";
        };
    }

    private static ValueType<String> type(SecurityHeader field) {
        Set<String> words = WORDS.get(field);
        return words == null
                ? ValueTypes.ASCII
                        .also(new Syntax.Words(List.of(OFF)))
                        .parsedBy(
                                text -> ValueParsers.headerValue(text)
                                        .filter(value -> !value.isEmpty() && value.length() <= MAX_LENGTH),
                                ValueParsers.VALUE + ", at most " + MAX_LENGTH + " characters, or off")
                : ValueType.oneOf(
                        Stream.concat(words.stream().sorted(), Stream.of(OFF)).toList(), Function.identity());
    }

    private static Optional<String> editable(String text) {
        return ValueParsers.headerName(text).filter(ValueParsers::mayEdit);
    }

    /** An explicit {@code frame-ancestors} in the content security policy takes precedence. */
    private static List<String> frames(MappingReader fields, Map<SecurityHeader, String> values) {
        boolean said = hasFrameAncestors(values.getOrDefault(SecurityHeader.CONTENT_SECURITY_POLICY, ""));
        if (fields.tree("frames") == null) {
            return said ? List.of(OFF) : List.of("deny");
        }
        List<String> frames = fields.about(
                        "Who may show the pages in a frame: nobody (`deny`), `same-origin`, or"
                                + " a list of `same-origin` and origins. It is sent as `X-Frame-Options`"
                                + " and `frame-ancestors`, and `off` sends neither. A `frame-ancestors`"
                                + " in `content-security-policy` takes precedence.",
                        "`deny`")
                .oneOrMore(
                        "frames",
                        ValueType.of(
                                SecurityHeadersReader::frame,
                                FRAMES,
                                new Syntax.Words(List.of("off", "deny", "same-origin")),
                                new Syntax.Text("origin", ".+://.+")));
        if (frames.size() > 1 && (frames.contains(OFF) || frames.contains("deny"))) {
            fields.mistake("frames", "combines off or deny with other values", FRAMES);
        }
        if (said && !frames.equals(List.of(OFF))) {
            String message = "is also set in content-security-policy (frame-ancestors)";
            fields.mistake("frames", message, "one of the two");
        }
        if (frames.isEmpty() && fields.tree("frames") instanceof SyntaxNode.Sequence) {
            fields.mistake("frames", "is empty", FRAMES);
        }
        return frames;
    }

    private static boolean hasFrameAncestors(String policy) {
        return Stream.of(policy.split(";", -1))
                .anyMatch(part -> (part.strip() + " ").toLowerCase(Locale.ROOT).startsWith("frame-ancestors "));
    }

    private static Optional<String> frame(String text) {
        return Set.of(OFF, "deny", "same-origin").contains(text) ? Optional.of(text) : Origins.pattern(text);
    }
}
