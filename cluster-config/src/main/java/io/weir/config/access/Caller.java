package io.weir.config.access;

import io.weir.config.access.Condition.Kind;
import io.weir.config.access.Login.CredentialType;
import io.weir.config.expression.Variables;
import io.weir.config.model.Consumer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Whom a question about access is about. Equal callers reach the same routes.
 *
 * @param name empty if it is not one consumer
 * @param credentials the scopes of each of its valid credentials
 * @param issuers those whose subjects it declares
 * @param attributes what only expressions read
 */
public record Caller(
        Role role,
        String name,
        Set<String> groups,
        String plan,
        Map<CredentialType, Set<Set<String>>> credentials,
        Set<String> issuers,
        List<?> attributes) {
    public static final Caller ANONYMOUS = of(Role.ANONYMOUS, "", Set.of(), "");

    private static final Set<Set<String>> NO_SCOPES = Set.of(Set.of());

    enum Role {
        ANONYMOUS,
        CONSUMER,
        /** It has a name from a token or a server, and is no consumer. */
        UNDECLARED,
        /** Some consumer that has only this group or plan, and any credential. */
        MEMBER
    }

    private enum Truth {
        YES,
        NO,
        OPEN;

        static Truth of(boolean holds) {
            return holds ? YES : NO;
        }
    }

    private static Caller of(Role role, String name, Set<String> groups, String plan) {
        return new Caller(role, name, groups, plan, Map.of(), Set.of(), List.of());
    }

    public static Caller group(String name) {
        return of(Role.MEMBER, "", Set.of(name), "");
    }

    public static Caller plan(String name) {
        return of(Role.MEMBER, "", Set.of(), name);
    }

    public static Caller undeclared(String name) {
        return of(Role.UNDECLARED, name, Set.of(), "");
    }

    /** Keys that have expired do not count, and those that will become valid do. */
    static Caller of(Consumer consumer, Instant now) {
        return of(consumer, now, _ -> false, _ -> false);
    }

    public static Caller of(
            Consumer consumer, Instant now, Predicate<String> revokedApiKey, Predicate<String> revokedSignatureKey) {
        if (consumer.disabled()) {
            return ANONYMOUS;
        }
        Map<CredentialType, Set<Set<String>>> held = new HashMap<>();
        held.put(
                CredentialType.API_KEY,
                consumer.apiKeys().stream()
                        .filter(key -> !revokedApiKey.test(key.sha256())
                                && key.expires().map(now::isBefore).orElse(true))
                        .map(key -> Set.copyOf(key.scopes()))
                        .collect(Collectors.toSet()));
        held.put(
                CredentialType.SIGNATURE,
                consumer.signatureKeys().stream()
                        .filter(key -> !revokedSignatureKey.test(key.id())
                                && key.expires().map(now::isBefore).orElse(true))
                        .map(key -> Set.copyOf(key.scopes()))
                        .collect(Collectors.toSet()));
        held.put(CredentialType.PASSWORD, consumer.basic().isPresent() ? NO_SCOPES : Set.of());
        held.put(CredentialType.CERTIFICATE, consumer.certificates().isEmpty() ? Set.of() : NO_SCOPES);
        return new Caller(
                Role.CONSUMER,
                consumer.name(),
                Set.copyOf(consumer.groups()),
                consumer.plan().orElse(""),
                held,
                consumer.tokens().stream().map(Consumer.TokenSubject::issuer).collect(Collectors.toSet()),
                List.of(consumer.metadata(), consumer.externalId()));
    }

    /** The consumer that anonymous requests count as. */
    static Caller assumed(Consumer consumer) {
        Caller own = of(consumer, Instant.EPOCH);
        return new Caller(Role.CONSUMER, consumer.name(), own.groups, own.plan, Map.of(), Set.of(), own.attributes);
    }

    /** The same caller with its tokens, and only these other credentials. */
    Caller withOnly(Set<CredentialType> types) {
        Map<CredentialType, Set<Set<String>>> kept = new HashMap<>(credentials);
        kept.keySet().retainAll(types);
        return new Caller(role, name, groups, plan, kept, issuers, attributes);
    }

    /** The same caller with only one key, which has these scopes. */
    Caller withKey(CredentialType type, List<String> scopes) {
        return new Caller(role, name, groups, plan, Map.of(type, Set.of(Set.copyOf(scopes))), issuers, attributes);
    }

    /** The same caller with a name that no rule has. */
    Caller unnamed() {
        return name.isEmpty() || Consumer.hasSignedUp(name)
                ? this
                : new Caller(role, "", groups, plan, credentials, issuers, attributes);
    }

    /** Those of the grants that it can use, each with only the conditions that are still open. */
    public List<Grant> left(List<Grant> grants) {
        Set<Set<Condition>> seen = new HashSet<>();
        return grants.stream()
                .flatMap(this::left)
                .filter(grant -> seen.add(grant.conditions()))
                .toList();
    }

    /** Whether it can use the grant with a credential that it declares. */
    public boolean holdsCredentialFor(Grant grant) {
        return left(grant).anyMatch(rest -> !rest.conditions().contains(Condition.BY_NAME));
    }

    private Stream<Grant> left(Grant grant) {
        List<Login> logins = grant.logins();
        if (logins.isEmpty() || role == Role.MEMBER) {
            return left(grant, Set.of()).stream();
        }
        Login first = logins.getFirst();
        Set<Set<String>> held = first.type() == CredentialType.TOKEN
                ? declares(first.source()) ? NO_SCOPES : Set.of()
                : credentials.getOrDefault(
                        first.type() == CredentialType.COMMON_NAME ? CredentialType.CERTIFICATE : first.type(),
                        Set.of());
        if (!held.isEmpty()) {
            return held.stream().flatMap(scopes -> left(grant, scopes).stream());
        }
        boolean byName = first.type() == CredentialType.COMMON_NAME
                ? role == Role.CONSUMER
                : role != Role.ANONYMOUS
                        && !first.isOnlyForConsumers()
                        && first.canHaveName(name)
                        && (first.mapping().byName() || role == Role.UNDECLARED)
                        && (first.type() != CredentialType.TOKEN || issuers.isEmpty());
        return byName ? left(grant, Set.of()).flatMap(rest -> rest.and(Condition.BY_NAME)).stream() : Stream.empty();
    }

    /** @param pattern {@code *} stands for any text without a slash */
    private boolean declares(String pattern) {
        String regex = Stream.of(pattern.split("\\*", -1)).map(Pattern::quote).collect(Collectors.joining("[^/]*"));
        return issuers.stream().anyMatch(issuer -> issuer.matches(regex));
    }

    private Optional<Grant> left(Grant grant, Set<String> scopes) {
        List<Condition> open = new ArrayList<>();
        for (Condition condition : grant.conditions()) {
            Truth truth = role == Role.MEMBER ? ofMember(condition, grant) : truth(condition, grant.logins(), scopes);
            if (truth == Truth.OPEN) {
                open.add(
                        condition.kind() == Kind.EXPRESSION && !grant.logins().isEmpty()
                                ? withInputs(condition, scopes)
                                : condition);
            } else if ((truth == Truth.YES) == condition.negated()) {
                return Optional.empty();
            }
        }
        return Optional.of(grant.with(open));
    }

    /** Of the condition without its negation. */
    private Truth truth(Condition condition, List<Login> logins, Set<String> scopes) {
        return switch (condition.kind()) {
            case CONSUMER -> Truth.of(condition.has(name));
            case CUSTOMER -> Truth.of(Consumer.hasSignedUp(name));
            case DECLARED -> Truth.of(role == Role.CONSUMER);
            case PLAN -> Truth.of(condition.has(plan));
            case GROUP ->
                groups.stream().anyMatch(condition::has)
                        ? Truth.YES
                        : !logins.isEmpty()
                                        && logins.getFirst().mapping().groups().isPresent()
                                ? Truth.OPEN
                                : Truth.NO;
            case SCOPE ->
                scopes.stream().anyMatch(condition::has)
                        ? Truth.YES
                        : logins.size() > 1 || logins.stream().anyMatch(login -> login.type() == CredentialType.TOKEN)
                                ? Truth.OPEN
                                : Truth.NO;
            default -> Truth.OPEN;
        };
    }

    /** A grant for other groups or plans is left out, unless it asks for this one too. */
    private Truth ofMember(Condition condition, Grant grant) {
        if (isMet(condition) || condition.kind() == Kind.DECLARED) {
            return Truth.YES;
        }
        if (!List.of(Kind.GROUP, Kind.PLAN, Kind.CONSUMER).contains(condition.kind())) {
            return Truth.OPEN;
        }
        boolean excluded = condition.kind() == Kind.PLAN && !plan.isEmpty();
        return !excluded
                        && (condition.negated()
                                || grant.conditions().stream().anyMatch(other -> !other.negated() && isMet(other)))
                ? Truth.OPEN
                : Truth.NO;
    }

    private boolean isMet(Condition condition) {
        return condition.kind() == Kind.GROUP
                ? groups.stream().anyMatch(condition::has)
                : condition.kind() == Kind.PLAN && condition.has(plan);
    }

    /** An expression is another condition for a caller with other values of what it reads. */
    private Condition withInputs(Condition expression, Set<String> scopes) {
        Condition.Value value = expression.values().iterator().next();
        Map<String, Object> inputs = new HashMap<>(Map.of(
                Variables.GROUPS,
                groups,
                Variables.PLAN,
                plan,
                Variables.SCOPES,
                scopes,
                Variables.METADATA,
                attributes,
                Variables.EXTERNAL_ID,
                attributes));
        if (value.terms() instanceof RuleGrants.Expression read) {
            inputs.keySet().retainAll(read.rule().variables());
        }
        Condition own = Condition.of(Kind.EXPRESSION, value.text(), List.of(value.terms(), inputs));
        return expression.negated() ? own.not() : own;
    }
}
