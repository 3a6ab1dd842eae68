package io.weir.node.browser;

import io.weir.config.parse.MappingReader;
import io.weir.config.parse.SyntaxNode;
import io.weir.config.parse.ValueParsers;
import io.weir.node.browser.CorsReader.Origins;
import io.weir.node.browser.decide.BrowserPolicy.SecurityHeader;
import io.weir.node.browser.decide.BrowserPolicy.SecurityHeaders;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
            String value = fields.value(field.word(), text -> value(field, text), expected(field))
                    .orElse(field.defaultValue());
            if (!value.isEmpty() && !value.equals(OFF)) {
                values.put(field, value);
            }
        }
        SecurityHeaders headers = new SecurityHeaders(
                name,
                values,
                frames(fields, values),
                fields.flag("override", true),
                fields.tree("remove") != null
                        ? fields.words(
                                "remove", ValueParsers.FIELD + " that may be edited", SecurityHeadersReader::editable)
                        : SecurityHeaders.REMOVED);
        fields.end();
        return headers;
    }

    private static String expected(SecurityHeader field) {
        Set<String> words = WORDS.get(field);
        return words == null
                ? ValueParsers.VALUE + ", at most " + MAX_LENGTH + " characters, or off"
                : String.join(", ", words.stream().sorted().toList()) + " or off";
    }

    private static Optional<String> value(SecurityHeader field, String text) {
        Set<String> words = WORDS.get(field);
        boolean known = words == null
                ? !text.isEmpty()
                        && text.length() <= MAX_LENGTH
                        && ValueParsers.headerValue(text).isPresent()
                : words.contains(text);
        return known || text.equals(OFF) ? Optional.of(text) : Optional.empty();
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
        List<String> frames = fields.oneOrMore("frames", FRAMES, SecurityHeadersReader::frame);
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
