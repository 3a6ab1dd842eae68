package io.weir.node.portal;

import io.weir.config.model.Policy;
import io.weir.config.parse.MappingReader;
import io.weir.config.parse.ValueParsers;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The field {@code portal} of a route.
 *
 * @param title the operator's name on the page
 * @param logo {@code file:PATH}
 * @param plans those that customers may choose
 * @param apiUrl scheme, host and port of the APIs
 * @param realm portals with the same one share their customers
 */
public record PortalPolicy(
        String name,
        String title,
        Optional<String> logo,
        String colour,
        List<String> plans,
        int maxKeys,
        Optional<String> apiUrl,
        String realm)
        implements Policy {
    private static final Pattern COLOUR = Pattern.compile("#\\p{XDigit}{6}");
    private static final Pattern ORIGIN = Pattern.compile("https?://([A-Za-z0-9.-]+|\\[[\\p{XDigit}:]+])(:\\d{1,5})?");
    private static final Map<String, String> IMAGES =
            Map.of("svg", "image/svg+xml", "png", "image/png", "jpg", "image/jpeg", "webp", "image/webp");

    @Override
    public List<String> offeredPlans() {
        return plans;
    }

    /** In another realm, each login is a new customer, also one that was locked out. */
    @Override
    public List<?> powers() {
        return List.of(List.of("realm", realm));
    }

    static PortalPolicy read(String name, MappingReader fields) {
        PortalPolicy portal = new PortalPolicy(
                name,
                fields.value(
                                "name",
                                text -> Optional.of(text).filter(any -> !text.isBlank() && text.length() <= 100),
                                "text of at most 100 characters")
                        .orElse("API portal"),
                fields.value(
                        "logo",
                        text -> ValueParsers.fileReference(text)
                                .filter(file -> !imageType(file).isEmpty()),
                        "file:PATH that ends in .svg, .png, .jpg or .webp"),
                fields.value(
                                "colour",
                                text -> ValueParsers.matching(COLOUR, text),
                                "a colour in quotes, such as \"#0b6bcb\"")
                        .orElse("#0b6bcb"),
                fields.oneOrMore("plans", "names of plans", ValueParsers::name).stream()
                        .distinct()
                        .toList(),
                fields.integer("max-keys", 5, 1, 50),
                fields.value(
                        "api-url",
                        text -> ValueParsers.matching(ORIGIN, text),
                        "a URL without a path, such as https://api.example.com"),
                fields.value("realm", ValueParsers::name, ValueParsers.NAME).orElse(""));
        if (!fields.has("plans") || fields.isEmptyList("plans")) {
            fields.missing("plans", "the plans that customers may choose");
        }
        fields.end();
        return portal;
    }

    /** Empty for other files. */
    static String imageType(String file) {
        return IMAGES.getOrDefault(file.substring(file.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT), "");
    }
}
