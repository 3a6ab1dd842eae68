package io.weir.config.change;

import io.weir.config.model.AddressPolicy;
import io.weir.config.model.Consumer;
import io.weir.config.model.Credential;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Plan;
import io.weir.config.model.Policy;
import io.weir.config.model.TokenIssuer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the access that a change gives back: what it grants, the live configuration does not, and an earlier one did. Access that
 * is granted for the first time is not reported. Not thread-safe.
 */
public final class RestoredAccess {
    private static final Pattern WORD = Pattern.compile("[A-Za-z0-9]+");
    /** Begins the id of a key or a password. */
    private static final String SECRET = "secret";

    /** Granted by the change, and not yet found in an earlier configuration. */
    private final Map<List<?>, Grant> open = new LinkedHashMap<>();

    private final List<Grant> restored = new ArrayList<>();

    /** The disabled consumers that the change enables. One that states its result means that. */
    private final List<Grant> enabled = new ArrayList<>();

    /** What is revoked stays invalid, whatever the configuration has. */
    public record Revoked(Predicate<String> consumer, Predicate<String> apiKey, Predicate<String> signatureKey) {}

    /**
     * @param id equal in all configurations that grant this
     * @param written appears in the text of each of them
     * @param owner the consumer or policy that has the credential or attribute; empty for a rule
     */
    private record Grant(List<?> id, String written, String action, Optional<Instant> expires, String owner) {
        Grant(List<?> id, String written, String action, Optional<Instant> expires) {
            this(id, written, action, expires, "");
        }

        Grant(List<?> id, String written, String action) {
            this(id, written, action, Optional.empty());
        }

        Grant of(String name) {
            return new Grant(id, written, action, expires, name);
        }

        boolean isValidAt(Instant now) {
            return expires.map(now::isBefore).orElse(true);
        }
    }

    private static final Revoked NONE = new Revoked(_ -> false, _ -> false, _ -> false);

    public RestoredAccess(GatewayConfig live, GatewayConfig next, Revoked revoked, Instant now) {
        ChangedRange<Consumer> consumers = ChangedRange.of(live.consumers(), next.consumers());
        consumers.after().stream()
                .flatMap(consumer -> grants(consumer, revoked))
                .filter(grant -> grant.isValidAt(now))
                .forEach(grant -> open.put(grant.id, grant));
        consumers.before().stream()
                .filter(consumer -> revoked.consumer.test(consumer.name()))
                .forEach(consumer -> addEscapes(consumer, consumers.after(), revoked));
        consumers.before().stream().flatMap(consumer -> grants(consumer, NONE)).forEach(grant -> {
            Grant again = open.remove(grant.id);
            if (again != null && !grant.isValidAt(now)) {
                restored.add(again);
            }
        });
        Set<String> disabled = consumers.before().stream()
                .filter(Consumer::disabled)
                .map(Consumer::name)
                .collect(Collectors.toSet());
        consumers.after().stream()
                .filter(consumer -> !consumer.disabled() && disabled.contains(consumer.name()))
                .map(Consumer::name)
                .filter(revoked.consumer.negate())
                .forEach(name -> enabled.add(new Grant(List.of(name), name, "enable " + name + " again").of(name)));
        addPolicies(live, next);
    }

    /** A revocation goes by the name, so it does not follow the credentials that leave a revoked consumer. */
    private void addEscapes(Consumer consumer, List<Consumer> after, Revoked revoked) {
        grants(consumer, NONE)
                .filter(grant -> grant.id.getFirst().equals(SECRET))
                .flatMap(grant -> Stream.ofNullable(open.remove(grant.id)))
                .forEach(restored::add);
        consumer.tokens().stream()
                .filter(token -> !revoked.consumer.test(token.subject())
                        && after.stream()
                                .noneMatch(next -> next.tokens().contains(token) && revoked.consumer.test(next.name())))
                .forEach(token -> restored.add(new Grant(
                                List.of(SECRET, token),
                                "",
                                "make the tokens for " + token.subject() + " of the revoked " + consumer.name()
                                        + " valid again")
                        .of(consumer.name())));
    }

    private void addPolicies(GatewayConfig live, GatewayConfig next) {
        Map<String, Policy> before = guards(live);
        guards(next).forEach((name, policy) -> {
            if (!before.getOrDefault(name, policy).equals(policy)) {
                open(new Grant(List.of(policy), name, "return the access policy " + name + " to an earlier version"));
            }
        });
        Map<String, Set<String>> guarded = guardsByRoute(live);
        guardsByRoute(next)
                .forEach((route, remaining) -> guarded.getOrDefault(route, Set.of()).stream()
                        // The access rule of plans has their names in its own.
                        .filter(policy -> !remaining.contains(policy)
                                && !(Policy.isImplied(policy) && remaining.contains(Plan.POLICY)))
                        .sorted()
                        .reduce((one, other) -> one + ", " + other)
                        .ifPresent(lost -> open(new Grant(
                                List.of(route, remaining),
                                route,
                                "serve the route " + route + " without " + lost + " again"))));
        Set<List<?>> signing = signingKeys(live).map(Grant::id).collect(Collectors.toSet());
        signingKeys(next).filter(keys -> !signing.contains(keys.id)).forEach(this::open);
        if (live.defaults().deniesWithoutRule() && !next.defaults().deniesWithoutRule()) {
            open(new Grant(List.of(false), "", "serve routes without an authorize policy again"));
        }
    }

    /** The sources of the keys that verify tokens. */
    private static Stream<Grant> signingKeys(GatewayConfig config) {
        List<Grant> all = new ArrayList<>();
        for (Policy policy : config.policies()) {
            if (policy instanceof TokenIssuer issuer) {
                all.add(new Grant(
                                List.of(SECRET, TokenIssuer.class, issuer.keySet()),
                                "issuer",
                                "accept the signing keys of the key set " + issuer.keySet() + " again")
                        .of(policy.name()));
            } else if (policy instanceof Policy.Authenticate authenticate) {
                for (Credential credential : authenticate.requirement().credentials()) {
                    if (credential instanceof Credential.Jwt jwt
                            && !(jwt.keys() instanceof Credential.TokenKeys.Discovered)) {
                        all.add(new Grant(
                                        List.of(SECRET, jwt.keys()),
                                        "jwt",
                                        "accept the earlier signing keys of " + String.join(", ", jwt.issuers())
                                                + " again")
                                .of(policy.name()));
                    }
                }
            }
        }
        return all.stream();
    }

    private void open(Grant grant) {
        open.put(grant.id, grant);
    }

    /** From now on it looks only for the {@link #credentials}, which takes fewer earlier configurations. */
    public RestoredAccess ofCredentials() {
        open.keySet().removeIf(id -> !id.getFirst().equals(SECRET));
        return this;
    }

    /** From now on it looks only for the {@link #consents}. */
    public RestoredAccess ofCallers() {
        open.values().removeIf(grant -> grant.owner.isEmpty());
        return this;
    }

    /** The consumers, credentials, groups and scopes that come back. */
    public List<Consent> consents() {
        return Stream.concat(restored.stream(), enabled.stream())
                .filter(grant -> !grant.owner.isEmpty())
                .map(grant -> new Consent(grant.owner, "it would " + grant.action))
                .toList();
    }

    /** Whether earlier configurations can add to the result. */
    public boolean needsHistory() {
        return !open.isEmpty();
    }

    /** False if the configuration with this text adds nothing. Much cheaper than parsing it. */
    public boolean mayBeIn(String text) {
        Set<String> wanted = open.values().stream()
                .map(grant -> words(grant.written)
                        .max(Comparator.comparingInt(String::length))
                        .orElse(""))
                .collect(Collectors.toSet());
        return wanted.contains("") || words(text).anyMatch(wanted::contains);
    }

    private static Stream<String> words(String text) {
        return WORD.matcher(text).results().map(MatchResult::group).map(word -> word.toLowerCase(Locale.ROOT));
    }

    public void compareWith(GatewayConfig earlier) {
        Set<List<?>> granted = new HashSet<>();
        earlier.consumers().forEach(consumer -> grants(consumer, NONE).forEach(grant -> granted.add(grant.id)));
        guards(earlier).values().forEach(policy -> granted.add(List.of(policy)));
        guardsByRoute(earlier).forEach((route, policies) -> granted.add(List.of(route, policies)));
        signingKeys(earlier).forEach(keys -> granted.add(keys.id));
        granted.add(List.of(earlier.defaults().deniesWithoutRule()));
        open.values().stream().filter(grant -> granted.contains(grant.id)).forEach(restored::add);
        open.keySet().removeAll(granted);
    }

    /** One phrase each, such as {@code make the API key "ci" of acme valid again}. */
    public List<String> actions() {
        return restored.stream().map(Grant::action).toList();
    }

    /** Those of the {@link #actions} that make a secret valid again. */
    public List<String> credentials() {
        return restored.stream()
                .filter(grant -> grant.id.getFirst().equals(SECRET))
                .map(Grant::action)
                .toList();
    }

    private static Stream<Grant> grants(Consumer consumer, Revoked revoked) {
        String name = consumer.name();
        if (revoked.consumer.test(name)) {
            return Stream.empty();
        }
        String again = " of " + name + " valid again";
        List<Grant> all = new ArrayList<>();
        for (Consumer.ApiKey key : consumer.apiKeys()) {
            if (!revoked.apiKey.test(key.sha256())) {
                String label = "the API key " + key.label();
                all.add(new Grant(
                        List.of(SECRET, "api-key", key.sha256()),
                        key.sha256(),
                        "make " + label + again,
                        key.expires()));
                addScopes(key.sha256(), label + " of " + name, key.scopes(), all);
            }
        }
        for (Consumer.SignatureKey key : consumer.signatureKeys()) {
            if (!revoked.signatureKey.test(key.id())) {
                String label = "the signature key " + key.id();
                all.add(new Grant(
                        List.of(SECRET, key.id(), key.material()), key.id(), "make " + label + again, key.expires()));
                addScopes(key.id(), label + " of " + name, key.scopes(), all);
            }
        }
        consumer.basic()
                .ifPresent(basic -> all.add(
                        new Grant(List.of(SECRET, basic), basic.password(), "make an earlier password" + again)));
        consumer.tokens()
                .forEach(token -> all.add(
                        new Grant(List.of(token), token.subject(), "make the tokens for " + token.subject() + again)));
        // A fingerprint or distinguished name may be written in another form, so the consumer's name is searched for.
        consumer.certificates()
                .forEach(certificate -> all.add(new Grant(
                        List.of("certificate", certificate), name, "make the certificate " + certificate + again)));
        consumer.groups()
                .forEach(group -> all.add(
                        new Grant(List.of("group", name, group), name, "return " + name + " to the group " + group)));
        return all.stream().map(grant -> grant.of(name));
    }

    private static void addScopes(String key, String label, List<String> scopes, List<Grant> all) {
        scopes.forEach(scope ->
                all.add(new Grant(List.of("scope", key, scope), key, "give the scope " + scope + " back to " + label)));
    }

    /** The policies that decide who has access, by name. */
    private static Map<String, Policy> guards(GatewayConfig config) {
        Map<String, Policy> guards = new LinkedHashMap<>();
        for (Policy policy : config.policies()) {
            if (policy instanceof Policy.Authenticate
                    || policy instanceof Policy.Authorize
                    || policy instanceof AddressPolicy) {
                guards.put(policy.name(), policy);
            }
        }
        return guards;
    }

    private static Map<String, Set<String>> guardsByRoute(GatewayConfig config) {
        Set<String> guards = guards(config).keySet();
        return config.policiesByRoute().entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey,
                        route -> route.getValue().stream()
                                .filter(guards::contains)
                                .collect(Collectors.toSet())));
    }
}
