package io.weir.config.access;

import io.weir.config.access.Condition.Kind;
import io.weir.config.access.Login.CredentialType;
import io.weir.config.model.Credential;
import io.weir.config.model.Policy;
import io.weir.config.model.SecretRef;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The ways of passing an authenticate policy. */
final class LoginGrants {
    private LoginGrants() {}

    /**
     * @param assumed the consumer that requests without a credential count as
     * @param hasToken whether a bearer token is among its credentials
     */
    record Entry(Grant grant, Optional<String> assumed, boolean hasToken) {
        static final Entry ANONYMOUS = new Entry(Grant.ANYONE, Optional.empty(), false);
    }

    static List<Entry> of(Policy.Authenticate policy) {
        boolean onlyOfFile = Policy.Authenticate.isOfNamespace(policy.name())
                && policy.requirement().credentials().stream()
                        .anyMatch(one -> one instanceof Credential.Basic basic
                                && basic.users().isPresent());
        return of(policy.requirement()).stream()
                .filter(entry -> !onlyOfFile
                        || entry.grant.logins().stream().noneMatch(login -> login.type() == CredentialType.PASSWORD))
                .flatMap(entry -> confine(entry.grant.by(policy.name()), policy)
                        .map(grant -> new Entry(grant, entry.assumed, entry.hasToken)))
                .toList();
    }

    /** {@code consumer-groups} does not keep out callers that are no consumers. */
    private static Stream<Grant> confine(Grant grant, Policy.Authenticate policy) {
        List<String> groups = policy.consumerGroups();
        if (policy.namesNoConsumers()
                && !grant.logins().isEmpty()
                && !Set.of(CredentialType.API_KEY, CredentialType.SIGNATURE, CredentialType.PASSWORD)
                        .contains(grant.logins().getFirst().type())) {
            return grant.and(Condition.DECLARED.not()).stream();
        }
        if (groups.isEmpty() || grant.logins().isEmpty()) {
            return Stream.of(grant);
        }
        Optional<Grant> members = grant.and(Condition.of(Kind.GROUP, groups));
        return grant.logins().getFirst().isOnlyForConsumers()
                ? members.stream()
                : Stream.of(members.flatMap(one -> one.and(Condition.DECLARED)), grant.and(Condition.DECLARED.not()))
                        .flatMap(Optional::stream);
    }

    private static List<Entry> of(Policy.Requirement requirement) {
        return switch (requirement) {
            case Policy.Requirement.AnyOf any ->
                any.items().stream().flatMap(item -> of(item).stream()).toList();
            case Policy.Requirement.AllOf all -> {
                List<Entry> known = List.of(Entry.ANONYMOUS);
                for (Policy.Requirement item : all.items()) {
                    known = known.stream()
                            .flatMap(one -> of(item).stream()
                                    .flatMap(next -> one
                                            .grant
                                            .and(next.grant)
                                            .map(both -> new Entry(
                                                    both, one.assumed.or(next::assumed), one.hasToken || next.hasToken))
                                            .stream()))
                            .toList();
                }
                yield known;
            }
            case Policy.Requirement.One one -> {
                Credential credential = one.credential();
                yield credential instanceof Credential.Anonymous anonymous
                        ? List.of(new Entry(Grant.ANYONE, anonymous.consumer(), false))
                        : of(credential).stream()
                                .map(grant -> new Entry(
                                        grant,
                                        Optional.empty(),
                                        credential instanceof Credential.Jwt
                                                || credential instanceof Credential.Introspection))
                                .toList();
            }
        };
    }

    private static List<Grant> of(Credential credential) {
        return switch (credential) {
            case Credential.ApiKey key ->
                List.of(key.keys().map(LoginGrants::listed).orElseGet(() -> own("an API key", CredentialType.API_KEY)));
            case Credential.Basic basic ->
                Stream.concat(
                                Stream.of(own("a password", CredentialType.PASSWORD)),
                                basic
                                        .users()
                                        .map(file -> Grant.of(Condition.of(
                                                Kind.CREDENTIAL,
                                                "a password of " + file,
                                                Login.of(CredentialType.NAME, file))))
                                        .stream())
                        .toList();
            case Credential.Mtls mtls ->
                List.of(own(
                        "a client certificate",
                        mtls.by() == Credential.By.SUBJECT_CN
                                ? CredentialType.COMMON_NAME
                                : CredentialType.CERTIFICATE));
            case Credential.Signature _, Credential.Hmac _ -> List.of(own("a signature", CredentialType.SIGNATURE));
            case Credential.Jwt jwt ->
                jwt.issuers().stream()
                        .map(issuer -> token(
                                "a token of ",
                                issuer,
                                keyServer(jwt.keys()),
                                jwt.mapping(),
                                jwt.audience(),
                                jwt.requiredClaims()))
                        .toList();
            case Credential.Introspection asked ->
                List.of(token(
                        "a token of ",
                        asked.issuer().orElse(server(asked.endpoint())),
                        asked.endpoint().toString(),
                        asked.mapping(),
                        asked.audience(),
                        asked.requiredClaims()));
            case Credential.Oidc oidc ->
                List.of(token("a login at ", oidc.issuer(), "", oidc.mapping(), List.of(oidc.clientId()), Map.of()));
            case Credential.ForwardAuth _, Credential.Anonymous _ -> of((Credential.ForwardAuth) credential);
        };
    }

    private static List<Grant> of(Credential.ForwardAuth forward) {
        String server = server(forward.url());
        Condition allowed = Condition.of(Kind.PROVISO, server + " allows it", forward.url());
        List<Grant> all = new ArrayList<>(List.of(Grant.of(allowed)));
        if (forward.consumerField().isPresent()) {
            all.add(Grant.of(
                    Condition.of(Kind.CREDENTIAL, "a name from " + server, Login.of(CredentialType.NAME, server)),
                    allowed));
        }
        if (forward.admitsWhenDown()) {
            all.add(Grant.of(Condition.of(Kind.PROVISO, server + " is down", "")));
        }
        return all;
    }

    /** Empty if the issuer names it, or the keys are local. */
    private static String keyServer(Credential.TokenKeys keys) {
        if (keys instanceof Credential.TokenKeys.Discovered discovered) {
            return discovered.document().map(URI::toString).orElse("");
        }
        return keys instanceof Credential.TokenKeys.Published published
                ? published.uri().toString()
                : "";
    }

    /** The rest of a URL may have secrets. */
    private static String server(URI url) {
        return url.getScheme() + "://" + url.getRawAuthority().replaceFirst(".*@", "");
    }

    private static Grant own(String text, CredentialType type) {
        return Grant.of(Condition.of(Kind.CREDENTIAL, text, Login.of(type, "")));
    }

    /** The caller of a listed key is never a consumer, whatever its name is. */
    private static Grant listed(SecretRef list) {
        Credential.ClaimMapping usual = Credential.ClaimMapping.DEFAULT;
        Credential.ClaimMapping apart = new Credential.ClaimMapping(
                usual.consumer(), false, false, usual.scopes(), Optional.empty(), false, Optional.empty());
        return Grant.of(Condition.of(
                Kind.CREDENTIAL, "an API key of " + list, new Login(CredentialType.NAME, list.toString(), apart, "")));
    }

    private static Grant token(
            String text,
            String issuer,
            String server,
            Credential.ClaimMapping mapping,
            List<String> audience,
            Map<String, String> claims) {
        Credential.ClaimMapping open = new Credential.ClaimMapping(
                mapping.consumer(),
                false,
                mapping.byName(),
                mapping.scopes(),
                mapping.groups(),
                mapping.trustsEmail(),
                Optional.empty());
        List<Condition> all = new ArrayList<>(List.of(
                Condition.of(Kind.CREDENTIAL, text + issuer, new Login(CredentialType.TOKEN, issuer, open, server))));
        if (mapping.declaredOnly()) {
            all.add(Condition.DECLARED);
        }
        if (!audience.isEmpty() && !audience.contains(Credential.ANY_AUDIENCE)) {
            all.add(Condition.of(Kind.AUDIENCE, audience));
        }
        new TreeMap<>(claims).forEach((name, value) -> all.add(RuleGrants.claim(name, value)));
        return Grant.ANYONE.with(all);
    }
}
