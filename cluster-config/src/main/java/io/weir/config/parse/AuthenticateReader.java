package io.weir.config.parse;

import io.weir.config.model.Credential;
import io.weir.config.model.IdentityTemplate;
import io.weir.config.model.Policy;
import io.weir.config.model.Policy.FailedLoginLimit;
import io.weir.config.model.Policy.Requirement;
import io.weir.config.model.Reach;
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
                    Rule.ONCE_PER_ROUTE)
            .about("Identifies the caller by a credential.");

    private AuthenticateReader() {}

    static Policy.Authenticate read(String name, MappingReader fields) {
        boolean forward = fields.about(
                        "Whether backends receive the valid credentials. If they do, a request that has a"
                                + " credential twice gets 401, because the backend could read the other one.")
                .flag("forward-credentials", false);
        Requirement requirement = branch(fields, 1).orElseGet(Requirement::anyOf);
        if (fields.has("any-of") == fields.has("all-of")) {
            fields.mistakes().add(fields.place(), "needs one of any-of and all-of", "exactly one");
        }
        Map<String, IdentityTemplate> forwarded = forward(fields);
        Optional<FailedLoginLimit> guessing = failureLimit(fields.renamed("guessing", "failure-limit"));
        boolean strips = fields.about(
                        "Routes without this policy remove its credentials and headers from requests. With"
                                + " `keep` they [forward"
                                + " them](reference/policies/authenticate.md#what-backends-receive), except"
                                + " `X-Consumer-…` and the sessions of `oidc`, and the policy counts failed attempts on"
                                + " its own. Use that for the routes of independent teams.")
                .valueOr("other-routes", ValueType.either("strip", "keep"), true);
        List<String> groups = ScopeReader.groups(fields);
        fields.end();
        checkAnonymous(requirement, fields);
        return new Policy.Authenticate(name, requirement, forward, forwarded, guessing, strips, groups);
    }

    private static Map<String, IdentityTemplate> forward(MappingReader fields) {
        Map<String, IdentityTemplate> templates = new LinkedHashMap<>();
        Mistakes mistakes = fields.mistakes();
        fields.about("Further headers for backends, by their names. A value may contain"
                        + " `{consumer.name}`, `{consumer.groups}`, `{consumer.plan}`,"
                        + " `{consumer.external-id}`, `{consumer.metadata.NAME}`, `{scope}` and"
                        + " `{claim.NAME}`. A header is left out if one of its values is unknown.")
                .pairs("forward", "a mapping such as { X-User: \"{claim.email}\" }", (name, text, place) -> {
                    Optional<IdentityTemplate> template =
                            ValueParsers.headerValue(text).flatMap(IdentityTemplate::parse);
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
        Optional<Requirement> any = items(
                        fields.about("The request needs one of these credentials, and the first valid one counts."
                                + " Use either `any-of` or `all-of`. They can be nested four levels deep."),
                        "any-of",
                        depth)
                .map(Requirement.AnyOf::new);
        Optional<Requirement> all = items(
                        fields.about("The request needs all of these credentials. The first one identifies"
                                + " the consumer, and the scopes and claims of all are combined."),
                        "all-of",
                        depth)
                .map(Requirement.AllOf::new);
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
        SyntaxNode tree = fields.about(
                        "Limits the [failed attempts](reference/policies/authenticate.md#failed-attempts)"
                                + " to guess a credential.",
                        "that of the fields below")
                .takes("failure-limit", ValueType.words(OFF))
                .tree("failure-limit");
        if (tree == null) {
            return Optional.of(FailedLoginLimit.DEFAULT);
        }
        if (tree instanceof Scalar scalar && scalar.text().equals(OFF)) {
            return Optional.empty();
        }
        return fields.child("failure-limit", FAILURE_LIMIT).map(AuthenticateReader::failureTerms);
    }

    private static FailedLoginLimit failureTerms(MappingReader fields) {
        int failures = fields.about("The number of failed attempts that are allowed in the time `per`.")
                .valueOr("failures", ValueType.integer(1, MAX_FAILURES), FailedLoginLimit.DEFAULT.failures());
        Duration per = fields.about("The time in which `failures` attempts are allowed.")
                .valueOr(
                        "per",
                        ValueType.duration(Duration.ofSeconds(1), MAX_FAILURE_PERIOD)
                                .expecting("a duration from 1s to 24h"),
                        FailedLoginLimit.DEFAULT.per());
        Reach scope = ReachReader.read(fields, "its own count, and allows all `failures`", Reach.GATEWAY_BY_DEFAULT);
        fields.end();
        return new FailedLoginLimit(failures, per, scope);
    }
}
