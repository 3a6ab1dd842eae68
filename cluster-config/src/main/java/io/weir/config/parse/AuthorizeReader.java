package io.weir.config.parse;

import io.weir.config.expression.Expression;
import io.weir.config.expression.Variables;
import io.weir.config.model.AccessRule;
import io.weir.config.model.Policy;
import io.weir.config.parse.PolicyKind.Rule;
import java.util.List;
import java.util.Optional;

/** Reads {@code authorize}: a tree of all-of, any-of and not whose leaves are request conditions. */
public final class AuthorizeReader {
    static final String EXPECTED =
            "one of all-of, any-of, not, anyone, authenticated, group, scope, claim, consumer, plan, method, certificate, cel";
    private static final List<String> KINDS = List.of(
            "all-of",
            "any-of",
            "not",
            "anyone",
            "authenticated",
            "group",
            "scope",
            "claim",
            "consumer",
            "plan",
            "method",
            "certificate",
            "cel",
            "groups");
    private static final String CEL = "a boolean expression over " + Variables.names();
    private static final ValueType<String> TEXT =
            ValueType.text("text", AuthorizeReader::text, "text of at most 500 characters");
    private static final ValueType<String> TRUE = ValueType.words("true");
    private static final int MAX_DEPTH = 8;
    private static final int MAX_LENGTH = 500;
    private static final AccessRule NOBODY = new AccessRule.AnyOf(List.of());

    public static final PolicyKind<Policy.Authorize> KIND = PolicyKind.of(
                    "authorize",
                    Policy.Authorize.class,
                    "a mapping such as { group: gold }",
                    AuthorizeReader::read,
                    Rule.GUARDS)
            .about("Decides who may do what.")
            .needsConsumer(policy -> policy.rule().requiresIdentity());

    private AuthorizeReader() {}

    static Policy.Authorize read(String name, MappingReader fields) {
        return new Policy.Authorize(name, rule(fields, 1));
    }

    private static AccessRule rule(MappingReader fields, int depth) {
        if (depth > MAX_DEPTH) {
            fields.mistakes().add(fields.place(), "is nested too deeply", "at most " + MAX_DEPTH + " levels");
            return NOBODY;
        }
        long kinds = KINDS.stream().filter(fields::has).count();
        Optional<AccessRule> rule = items(
                        fields.about("True if all of these conditions are true. A mapping has exactly one"
                                + " condition, and conditions can be nested eight levels deep."),
                        "all-of",
                        depth)
                .<AccessRule>map(AccessRule.AllOf::new)
                .or(() -> items(fields.about("True if one of these conditions is true."), "any-of", depth)
                        .map(AccessRule.AnyOf::new))
                .or(() -> fields.about("True if this condition is known to be false.")
                        .child("not", EXPECTED)
                        .map(item -> new AccessRule.Not(rule(item, depth + 1))))
                .or(() -> leaf(fields));
        if (depth == 1) {
            rule = rule.or(() -> groups(fields));
        }
        fields.end();
        if (kinds != 1) {
            fields.mistakes().add(fields.place(), "is not exactly one condition", EXPECTED);
        }
        return rule.orElse(NOBODY);
    }

    private static Optional<List<AccessRule>> items(MappingReader fields, String field, int depth) {
        if (!fields.has(field)) {
            return Optional.empty();
        }
        List<AccessRule> items = fields.items(
                field,
                "conditions",
                (item, path) -> rule(MappingReader.of(fields.reading(), item, path, EXPECTED), depth + 1));
        if (items.isEmpty()) {
            fields.mistake(field, "is empty", "at least one condition");
        }
        return Optional.of(items);
    }

    private static Optional<AccessRule> leaf(MappingReader fields) {
        return fields.about(
                        "Always true. Use it for routes that are public on purpose, or that lead [around a guard](reference/policies/together.md#a-guard-covers-every-way) on purpose.")
                .value("anyone", TRUE)
                .<AccessRule>map(_ -> new AccessRule.Anyone())
                .or(() -> fields.about("True if the caller has a valid credential other than `anonymous`.")
                        .value("authenticated", TRUE)
                        .map(_ -> new AccessRule.Authenticated()))
                .or(() -> fields.about("True if the consumer is in this group, by its configuration or by its token.")
                        .value("group", TEXT)
                        .map(AccessRule.Group::new))
                .or(() -> fields.about("True if the credential has this scope. Tokens have"
                                + " scopes, and so do API keys with `scopes`.")
                        .value("scope", ValueTypes.SCOPE)
                        .map(AccessRule.Scope::new))
                .or(() -> fields.about("True if a claim of the token has a value.")
                        .child("claim", "{ name: dept, value: sales }")
                        .map(AuthorizeReader::claim))
                .or(() -> fields.about("True if the consumer has this name.")
                        .value("consumer", TEXT)
                        .map(AccessRule.ConsumerNamed::new))
                .or(() -> fields.about("True if the consumer has this plan.")
                        .value("plan", ValueTypes.NAME)
                        .map(AccessRule.Plan::new))
                .or(() -> methods(fields))
                .or(() -> fields.about("True if the client certificate matches all of these patterns, in"
                                + " which `*` stands for any text. At least one is required.")
                        .child("certificate", "{ san: \"*.example.com\" }")
                        .map(AuthorizeReader::certificate))
                .or(() -> cel(fields));
    }

    private static Optional<AccessRule> cel(MappingReader fields) {
        Optional<String> text = fields.about(
                        "True if this [expression](reference/policies/authorize.md#expressions) is true.")
                .value("cel", ValueType.text("expression in CEL", Optional::of, CEL));
        return text.map(said -> {
            Expression.Checked checked = Expression.check(said);
            checked.variables().forEach(name -> GeoReader.noteVariable(name, fields.mistakes(), fields.place("cel")));
            checked.mistakes().forEach(mistake -> fields.mistake("cel", mistake, CEL));
            return checked.mistakes().isEmpty() ? new AccessRule.Cel(said, checked.variables()) : NOBODY;
        });
    }

    private static Optional<String> text(String text) {
        return text.isEmpty() || text.length() > MAX_LENGTH ? Optional.empty() : Optional.of(text);
    }

    private static AccessRule claim(MappingReader fields) {
        AccessRule claim = new AccessRule.Claim(
                fields.about("The claim. It may be nested, as in `realm_access.roles`.")
                        .required("name", TEXT, ""),
                fields.about("The claim must equal this value, or be a list that contains it.")
                        .required("value", TEXT, ""));
        fields.end();
        return claim;
    }

    private static Optional<AccessRule> methods(MappingReader fields) {
        List<String> methods = fields.about("True if the request has one of these methods. `GET` includes `HEAD`.")
                .oneOrMore("method", ValueTypes.METHOD);
        if (fields.isEmptyList("method")) {
            fields.mistake("method", "is empty", "at least one method");
        }
        return fields.has("method") ? Optional.of(new AccessRule.Method(methods)) : Optional.empty();
    }

    private static AccessRule certificate(MappingReader fields) {
        AccessRule.Certificate rule = new AccessRule.Certificate(
                fields.about("A host, mail address, URI or IP address among the alternative names.")
                        .value("san", TEXT),
                fields.about("The subject, written as in `CN=a,O=b` (RFC 2253).")
                        .value("subject", TEXT),
                fields.about("The issuer, written like `subject`.").value("issuer", TEXT));
        fields.end();
        if (rule.san().or(rule::subject).or(rule::issuer).isEmpty()) {
            fields.mistakes().add(fields.place(), "has no pattern", "san, subject or issuer");
        }
        return rule;
    }

    private static Optional<AccessRule> groups(MappingReader fields) {
        List<String> groups = fields.about("True if the consumer is in one of these groups. This"
                        + " short form can only be the whole policy.")
                .words("groups", ValueTypes.NAME.expecting("a group's name"));
        if (!fields.has("groups")) {
            return Optional.empty();
        }
        if (groups.isEmpty()) {
            fields.mistake("groups", "has no group", "at least one group");
        }
        return Optional.of(AccessRule.groups(groups));
    }
}
