package io.weir.config.parse;

import io.weir.config.model.Credential;
import io.weir.config.model.IdentityTemplate;
import io.weir.config.model.Policy;
import io.weir.config.model.Policy.FailedLoginLimit;
import io.weir.config.model.Policy.Requirement;
import io.weir.config.parse.PolicyKind.Rule;
import io.weir.config.parse.SyntaxNode.Scalar;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads {@code authenticate}: a tree of any-of and all-of whose leaves are credentials. */
public final class AuthenticateReader {
    private static final String BRANCHES = "any-of or all-of, exactly one";
    private static final String TEMPLATE =
            "text with {consumer.name}, {consumer.groups}, {consumer.plan}, {consumer.external-id},"
                    + " {consumer.metadata.NAME}, {scope} or {claim.NAME} in it";
    private static final int MAX_DEPTH = 4;
    private static final String OFF = "off";
    private static final String FAILURE_LIMIT = "off, or a mapping such as { failures: 10, per: 1m }";
    private static final int MAX_FAILURES = 10_000;
    private static final Duration MAX_FAILURE_PERIOD = Duration.ofDays(1);

    public static final PolicyKind<Policy.Authenticate> KIND = PolicyKind.of(
            "authenticate",
            Policy.Authenticate.class,
            "a mapping with any-of or all-of",
            AuthenticateReader::read,
            Rule.GUARDS,
            Rule.ONCE_PER_ROUTE);

    private AuthenticateReader() {}

    static Policy.Authenticate read(String name, MappingReader fields) {
        boolean forward = fields.flag("forward-credentials", false);
        Requirement requirement = branch(fields, 1).orElseGet(Requirement::anyOf);
        if (fields.has("any-of") == fields.has("all-of")) {
            fields.mistakes().add(fields.place(), "needs one of any-of and all-of", "exactly one");
        }
        Map<String, IdentityTemplate> forwarded = forward(fields);
        Optional<FailedLoginLimit> guessing = failureLimit(fields.renamed("guessing", "failure-limit"));
        boolean strips = fields.value("other-routes", ValueParsers.either("strip", "keep"), "strip or keep")
                .orElse(true);
        List<String> groups = ScopeReader.groups(fields);
        fields.end();
        checkAnonymous(requirement, fields);
        return new Policy.Authenticate(name, requirement, forward, forwarded, guessing, strips, groups);
    }

    private static Map<String, IdentityTemplate> forward(MappingReader fields) {
        Map<String, IdentityTemplate> templates = new LinkedHashMap<>();
        Mistakes mistakes = fields.mistakes();
        fields.pairs("forward", "a mapping such as { X-User: \"{claim.email}\" }", (name, text, place) -> {
            Optional<IdentityTemplate> template = ValueParsers.headerValue(text).flatMap(IdentityTemplate::parse);
            if (HeaderEditTarget.addableHeader(name).isEmpty()) {
                mistakes.add(place, "cannot be forwarded", ValueParsers.FIELD);
            } else if (template.isEmpty()) {
                mistakes.add(place, "is not a template", TEMPLATE);
            } else {
                templates.put(name, template.get());
            }
        });
        return templates;
    }

    private static Optional<Requirement> branch(MappingReader fields, int depth) {
        Optional<Requirement> any = items(fields, "any-of", depth).map(Requirement.AnyOf::new);
        Optional<Requirement> all = items(fields, "all-of", depth).map(Requirement.AllOf::new);
        return any.or(() -> all);
    }

    private static Optional<List<Requirement>> items(MappingReader fields, String field, int depth) {
        List<Requirement> read = new ArrayList<>();
        int count = fields.items(field, "credentials, " + CredentialReader.EXPECTED, (item, path) -> {
                    MappingReader one = MappingReader.of(fields.reading(), item, path, CredentialReader.EXPECTED);
                    item(one, depth).ifPresent(read::add);
                    return path;
                })
                .size();
        if (fields.has(field) && count == 0) {
            fields.mistake(field, "is empty", "at least one credential");
        }
        return fields.has(field) ? Optional.of(read) : Optional.empty();
    }

    private static Optional<Requirement> item(MappingReader fields, int depth) {
        boolean nested = fields.has("any-of") || fields.has("all-of");
        if (!nested) {
            return CredentialReader.read(fields).map(Requirement.One::new);
        }
        if (depth == MAX_DEPTH) {
            fields.mistakes().add(fields.place(), "is nested too deeply", "at most " + MAX_DEPTH + " levels");
            return Optional.empty();
        }
        if (fields.has("any-of") && fields.has("all-of")) {
            fields.mistakes().add(fields.place(), "has both any-of and all-of", BRANCHES);
        }
        Optional<Requirement> branch = branch(fields, depth + 1);
        fields.end();
        return branch;
    }

    /** Anonymous admits every request that reaches it, so later items would be unreachable. */
    private static void checkAnonymous(Requirement requirement, MappingReader fields) {
        boolean misplaced = requirement instanceof Requirement.AnyOf any
                ? any.items().stream()
                                .limit(Math.max(0, any.items().size() - 1))
                                .anyMatch(AuthenticateReader::isAnonymous)
                        || any.items().stream().anyMatch(AuthenticateReader::hidesAnonymous)
                : hidesAnonymous(requirement);
        if (misplaced) {
            fields.mistakes()
                    .add(
                            fields.place(),
                            "has anonymous in a position where it is not allowed",
                            "the last of the outermost any-of");
        }
    }

    private static boolean isAnonymous(Requirement requirement) {
        return requirement instanceof Requirement.One one && one.credential() instanceof Credential.Anonymous;
    }

    private static boolean hidesAnonymous(Requirement requirement) {
        List<Requirement> items = requirement instanceof Requirement.AnyOf any
                ? any.items()
                : requirement instanceof Requirement.AllOf all ? all.items() : List.of();
        return items.stream().anyMatch(item -> isAnonymous(item) || hidesAnonymous(item));
    }

    /** Reads {@code failure-limit}: {@code off} or the number of failures allowed. */
    public static Optional<FailedLoginLimit> failureLimit(MappingReader fields) {
        SyntaxNode tree = fields.tree("failure-limit");
        if (tree == null) {
            return Optional.of(FailedLoginLimit.DEFAULT);
        }
        if (tree instanceof Scalar scalar && scalar.text().equals(OFF)) {
            return Optional.empty();
        }
        return fields.child("failure-limit", FAILURE_LIMIT).map(AuthenticateReader::failureTerms);
    }

    private static FailedLoginLimit failureTerms(MappingReader fields) {
        int failures = fields.value(
                        "failures",
                        text -> ValueParsers.integer(text, 1, MAX_FAILURES),
                        "a whole number from 1 to " + MAX_FAILURES)
                .orElse(FailedLoginLimit.DEFAULT.failures());
        Duration per = fields.value("per", AuthenticateReader::failurePeriod, "a duration from 1s to 24h")
                .orElse(FailedLoginLimit.DEFAULT.per());
        fields.end();
        return new FailedLoginLimit(failures, per);
    }

    private static Optional<Duration> failurePeriod(String text) {
        return Units.duration(text).filter(per -> per.toSeconds() >= 1 && per.compareTo(MAX_FAILURE_PERIOD) <= 0);
    }
}
