package io.weir.node.auth;

import io.weir.config.model.CallerNames;
import io.weir.config.model.Consumer;
import io.weir.config.model.Credential.ClaimMapping;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.DenialReason;
import io.weir.policy.api.Identity;
import io.weir.policy.api.Identity.CredentialLifetime;
import io.weir.policy.api.support.Claims;
import io.weir.protocol.http.value.Unicode;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Maps token claims to a configured consumer or to an undeclared identity. */
final class TokenIdentities {
    /** The method of identities from the session of a browser. */
    static final String LOGIN = "oidc";

    private static final int MAX_NAME_LENGTH = 256;

    private final ConsumerIndex consumers;
    private final Revocations revocations;
    private final Function<Map<String, Object>, String> issuer;
    private final ClaimMapping mapping;
    private final String method;
    private String defaultIssuer = "";

    TokenIdentities(
            ConsumerIndex consumers,
            Revocations revocations,
            Function<Map<String, Object>, String> issuer,
            ClaimMapping mapping,
            String method) {
        this.consumers = consumers;
        this.revocations = revocations;
        this.issuer = issuer;
        this.mapping = mapping;
        this.method = method;
    }

    /** Keeps the subjects of servers apart that send no {@code iss}. Call it before the first use; empty for none. */
    TokenIdentities withDefaultIssuer(String name) {
        defaultIssuer = name;
        return this;
    }

    /** Whether the token with these claims was revoked. */
    boolean isRevoked(Map<String, Object> claims) {
        String id = Claims.text(claims, "jti");
        return !id.isEmpty() && revocations.isRevoked(Revocations.Kind.TOKEN, id);
    }

    /** Null if the subject is missing or not admitted, or the token is revoked. */
    @Nullable
    Identity of(Map<String, Object> issued) {
        return of(issued, ConsumerPlan.ALL_GROUPS);
    }

    /** @param keptGroups patterns of the groups retained in the claims */
    @Nullable
    Identity of(Map<String, Object> issued, List<String> keptGroups) {
        Map<String, Object> claims = verified(issued);
        if (!defaultIssuer.isEmpty() && !claims.containsKey("iss")) {
            claims = new HashMap<>(claims);
            claims.put("iss", defaultIssuer);
        }
        String subject = subject(claims);
        if (subject.isEmpty() || subject.length() > MAX_NAME_LENGTH || isRevoked(claims)) {
            return null;
        }
        if (isNameOfAnother(claims, subject)) {
            return null;
        }
        ConsumerPlan declared = mapping.byName() || consumers.isDeclared(issuer.apply(claims), subject)
                ? consumers.bySubject(issuer.apply(claims), subject)
                : null;
        return declared == null && mapping.declaredOnly() ? null : identity(claims, subject, declared, keptGroups);
    }

    /** A login has marked the addresses of its session already. */
    private Map<String, Object> verified(Map<String, Object> claims) {
        return Claims.verified(claims, mapping.trustsEmail() || method.equals(LOGIN));
    }

    private String subject(Map<String, Object> claims) {
        return Unicode.normalize(Claims.text(claims, mapping.consumer()));
    }

    /** Whether the subject merely shares the name of a consumer, or of another issuer's subject. Rules, limits and backends would confuse the two. */
    private boolean isNameOfAnother(Map<String, Object> claims, String subject) {
        if (consumers.isDeclared(issuer.apply(claims), subject)) {
            return false;
        }
        Optional<Consumer> namesake = mapping.byName() ? consumers.consumer(subject) : Optional.empty();
        return namesake.map(consumer -> !consumer.tokens().isEmpty())
                .orElseGet(() -> CallerNames.keyOfShown(subject).isPresent()
                        || consumers
                                .consumer(undeclared(claims, subject, Set.of()).name())
                                .isPresent());
    }

    /** The reason why {@link #of} returns null. */
    DenialReason denial(Map<String, Object> claims) {
        if (isRevoked(claims)) {
            return DenialReason.REVOKED;
        }
        String subject = subject(verified(claims));
        return subject.isEmpty() || subject.length() > MAX_NAME_LENGTH
                ? DenialReason.TOKEN_WITHOUT_CONSUMER
                : isNameOfAnother(claims, subject) ? DenialReason.NAME_OF_A_CONSUMER : DenialReason.UNKNOWN_CONSUMER;
    }

    private CredentialLifetime lifetime(Map<String, Object> claims, String subject, ConsumerPlan consumer) {
        Consumer.TokenSubject named = new Consumer.TokenSubject(issuer.apply(claims), subject);
        CredentialLifetime credentialLifetime = consumer.name().equals(subject)
                ? consumers.lifetime(consumer)
                : consumers.lifetime(consumer, holder -> holder.tokens().contains(named));
        String id = Claims.text(claims, "jti");
        return id.isEmpty()
                ? credentialLifetime
                : credentialLifetime.and(revocations.lifetime(Revocations.Kind.TOKEN, id));
    }

    private ConsumerPlan undeclared(Map<String, Object> claims, String subject, Set<String> groups) {
        if (!mapping.isPerIssuer()) {
            return ConsumerPlan.undeclared(subject, groups);
        }
        String configured = issuer.apply(claims);
        String key = CallerNames.key(
                CallerNames.placeOfIssuer(configured.isEmpty() ? Claims.text(claims, "iss") : configured), subject);
        return new ConsumerPlan(CallerNames.shown(key), groups, key.getBytes(StandardCharsets.UTF_8));
    }

    private Identity identity(
            Map<String, Object> claims, String subject, @Nullable ConsumerPlan declared, List<String> keptGroups) {
        Set<String> groups = new LinkedHashSet<>(declared == null ? Set.of() : declared.groups());
        mapping.groups().ifPresent(claim -> groups.addAll(Claims.values(claims, claim)));
        Set<String> scopes = new LinkedHashSet<>(Claims.words(claims, mapping.scopes()));
        ConsumerPlan consumerPlan =
                declared == null ? undeclared(claims, subject, groups) : declared.withGroups(groups);
        boolean incomplete = mapping.groups()
                .filter(claim -> Claims.isIncomplete(claims, claim))
                .isPresent();
        ConsumerPlan plan = consumerPlan.knownIn(incomplete ? List.of() : keptGroups);
        return new Identity(
                plan,
                method,
                scopes,
                claims,
                IdentityHeaders.lines(plan),
                lifetime(claims, subject, declared == null ? plan : declared));
    }
}
