package io.weir.node.portal;

import io.weir.config.model.Policy;
import io.weir.config.parse.MappingReader;
import io.weir.config.parse.ValueParsers;
import io.weir.config.parse.ValueType;
import io.weir.config.parse.ValueTypes;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The field {@code portal} of a route.
 *
 * @param title the operator's name on the page
 * @param logo {@code file:PATH}
 * @param plans those that customers may choose
 * @param apiUrl scheme, host and port of the APIs
 * @param realm portals with the same one share their customers
 * @param companyClaim logins with the same value in it share an account
 */
public record PortalPolicy(
        String name,
        String title,
        Optional<String> logo,
        String colour,
        List<String> plans,
        int maxKeys,
        Optional<String> apiUrl,
        String realm,
        Optional<String> companyClaim)
        implements Policy {
    private static final Pattern COLOUR = Pattern.compile("#\\p{XDigit}{6}");
    static final Pattern ORIGIN = Pattern.compile("https?://([\\w.-]+|\\[[\\p{XDigit}:]+])(:\\d{1,5})?");

    /** Not those of the profile, which users edit (OpenID Connect Core §5.1). */
    private static final Pattern COMPANY_CLAIM = Pattern.compile(
            "(?!((given_|family_|middle_|nick|preferred_user)?name|email|phone_number|profile|website)$)\\p{Graph}{1,200}");

    private static final Map<String, String> IMAGES =
            Map.of("svg", "image/svg+xml", "png", "image/png", "jpg", "image/jpeg", "webp", "image/webp");

    @Override
    public List<String> offeredPlans() {
        return plans;
    }

    /** In another realm, each login is a new customer, also one that was locked out. A company claim opens accounts to other logins. */
    @Override
    public List<?> powers() {
        return Stream.concat(
                        Stream.of(List.of("realm", realm)),
                        companyClaim.map(claim -> List.of("company-claim", claim)).stream())
                .toList();
    }

    static PortalPolicy read(String name, MappingReader fields) {
        PortalPolicy portal = new PortalPolicy(
                name,
                fields.about("The title of the page.")
                        .valueOr(
                                "name",
                                ValueType.text(
                                        "text",
                                        text -> Optional.of(text).filter(_ -> !text.isBlank() && text.length() <= 100),
                                        "text of at most 100 characters"),
                                "API portal"),
                fields.about("An image on each node, of at most 256 KiB: `.svg`, `.png`, `.jpg` or `.webp`.")
                        .value(
                                "logo",
                                ValueTypes.FILE.parsedBy(
                                        text -> ValueParsers.fileReference(text)
                                                .filter(file -> !imageType(file).isEmpty()),
                                        "file:PATH that ends in .svg, .png, .jpg or .webp")),
                fields.about("The colour of the header and the buttons. Write it in quotes.")
                        .valueOr(
                                "colour",
                                ValueType.matching("`#RRGGBB`", COLOUR, "a colour in quotes, such as \"#0b6bcb\""),
                                "#0b6bcb"),
                fields
                        .about("The plans that customers may choose.")
                        .oneOrMore("plans", ValueTypes.NAME.expecting("names of plans"))
                        .stream()
                        .distinct()
                        .toList(),
                fields.about("The most keys of one customer. Keys that are about to expire,"
                                + " such as rotated ones, have as many places again.")
                        .integer("max-keys", 5, 1, 50),
                fields.about(
                                "The scheme, host and port of the APIs, for examples and downloads.",
                                "that of the portal, with the host and listener that a route requires")
                        .value(
                                "api-url",
                                ValueType.matching(
                                        "URL", ORIGIN, "a URL without a path, such as https://api.example.com")),
                fields.about("Portals with the same realm share their customers, so give"
                                + " each product its own. Do not change it later.")
                        .valueOr("realm", ValueTypes.NAME, ""),
                fields.about(
                                "Logins with the same value in this claim [share an account](reference/portal.md#companies)."
                                        + " The provider must vouch for it, as for `org_id`, `tid` or `hd`.")
                        .value(
                                "company-claim",
                                ValueType.text(
                                        "name of a claim",
                                        text -> Optional.of(text).filter(COMPANY_CLAIM.asMatchPredicate()),
                                        "a claim that users cannot set themselves, such as org_id")));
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
