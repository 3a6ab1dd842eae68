package io.weir.config.parse;

import io.weir.config.model.Policy;
import io.weir.config.model.Policy.Errors.Page;
import io.weir.config.model.RewritePolicy.Statuses;
import io.weir.config.parse.PolicyKind.Rule;
import io.weir.protocol.http.value.MediaType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the policies {@code errors} and {@code maintenance}. */
public final class ErrorPolicyReader {
    private static final String PAGE = "a mapping such as { status: 5xx, type: text/html, body: \"file:error.html\" }";
    private static final String STATUS = "a status from 400 to 599, 4xx or 5xx";
    private static final String BODY = "text of at most " + Page.MAX_BYTES + " characters, or file:PATH";
    private static final Pattern TEMPLATE_VARIABLE =
            Pattern.compile("\\{((?:request|response|client|consumer)\\.[\\w.-]+)}");

    public static final PolicyKind<Policy.Errors> ERRORS = PolicyKind.of(
            "errors", Policy.Errors.class, "a mapping with pages", ErrorPolicyReader::errors, Rule.ONCE_PER_ROUTE);

    public static final PolicyKind<Policy.Maintenance> MAINTENANCE = PolicyKind.of(
            "maintenance",
            Policy.Maintenance.class,
            "a mapping such as { allow: [10.0.0.0/8] }, or {}",
            ErrorPolicyReader::maintenance,
            Rule.GUARDS,
            Rule.ONLY_LIMITS);

    private ErrorPolicyReader() {}

    static Policy.Errors errors(String name, MappingReader fields) {
        List<Page> pages = fields.items("pages", "pages", (item, at) -> page(fields.item(item, at, PAGE)));
        if (!fields.has("pages") || fields.isEmptyList("pages")) {
            fields.missing("pages", "a list with " + PAGE);
        }
        fields.end();
        return new Policy.Errors(name, pages);
    }

    private static Page page(MappingReader fields) {
        List<Statuses> statuses = fields.oneOrMore(
                "status", STATUS, text -> RewriteReader.statuses(text).filter(range -> range.from() >= 400));
        Page page = new Page(
                statuses.isEmpty() ? List.of(new Statuses(400, 599)) : statuses,
                fields.oneOrMore("problem", "a problem type such as no-endpoint", ValueParsers::name),
                fields.value("type", ErrorPolicyReader::type, "a media type such as text/html, in UTF-8")
                        .orElse("text/html; charset=utf-8"),
                fields.required("body", ErrorPolicyReader::body, BODY, ""),
                fields.flag("backend", false));
        if (page.backend() && !page.problems().isEmpty()) {
            fields.mistake(
                    "backend", "has no effect with problem, which only the gateway's errors have", "one of the two");
        }
        TEMPLATE_VARIABLE
                .matcher(page.body())
                .results()
                .filter(found -> !Page.VARIABLES.contains(found.group(1)))
                .findFirst()
                .ifPresent(found -> fields.mistake(
                        "body",
                        "has an unknown variable " + found.group(),
                        "one of " + String.join(", ", Page.VARIABLES)));
        fields.end();
        return page;
    }

    private static Optional<String> type(String text) {
        return ValueParsers.headerValue(text)
                .map(MediaType::parse)
                .filter(type -> type.isUtf8() && !type.essence().contains("*"))
                .map(type ->
                        type.essence().startsWith("text/") && type.charset().isEmpty()
                                ? text + "; charset=utf-8"
                                : text);
    }

    private static Optional<String> body(String text) {
        return Optional.of(text).filter(body -> body.length() <= Page.MAX_BYTES && !body.equals("file:"));
    }

    static Policy.Maintenance maintenance(String name, MappingReader fields) {
        Policy.Maintenance policy = new Policy.Maintenance(
                name,
                fields.flag("enabled", true),
                fields.words("allow", AddressPolicyReader.NETWORKS, AddressPolicyReader::networks),
                fields.duration("retry-after", Duration.ZERO, Duration.ofSeconds(1)),
                fields.value("message", ValueParsers::any, "text").orElse(""));
        fields.end();
        return policy;
    }
}
