package io.weir.node.portal;

import io.weir.config.model.Consumer;
import io.weir.policy.api.Identity;
import io.weir.policy.api.support.Claims;
import io.weir.protocol.hash.Sha256;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A person at an identity provider.
 *
 * @param consumer follows from realm, issuer and subject alone, so that counts outlive even the deletion of the consumer
 * @param email and {@code name} are what the provider claims. They grant nothing
 * @param company the consumer that all logins with its value of the company claim share; empty if it has none
 */
record Login(
        String consumer,
        String issuer,
        String subject,
        String email,
        boolean emailVerified,
        String name,
        String company) {
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}]");
    private static final int MAX_ID_LENGTH = 256;
    static final int MAX_TEXT_LENGTH = 120;

    /**
     * Empty unless the caller has a session or a token with issuer and subject.
     *
     * @param sessionIssuer sessions do not keep the claim {@code iss}
     */
    static Optional<Login> of(Identity identity, String sessionIssuer, PortalPolicy portal) {
        Map<String, Object> claims = identity.claims();
        String issuer = switch (identity.method()) {
            case "oidc" -> sessionIssuer;
            case "jwt", "introspection" -> text(claims, "iss");
            default -> "";
        };
        String subject = text(claims, "sub");
        // With a token that was issued to a customer's consumer, each account could open the next one.
        if (!isId(issuer) || !isId(subject) || Consumer.hasSignedUp(subject)) {
            return Optional.empty();
        }
        String scope = portal.realm() + '\n' + issuer + '\n';
        return Optional.of(new Login(
                consumerFor(scope + subject),
                issuer,
                subject,
                printable(text(claims, claims.containsKey("email") ? "email" : Claims.UNVERIFIED_EMAIL)),
                claims.containsKey("email")
                        && String.valueOf(claims.get("email_verified")).equals("true"),
                printable(text(claims, "name")),
                portal.companyClaim()
                        .map(claim -> single(Claims.at(claims, claim)))
                        .filter(value -> isId(value) && !value.isBlank())
                        // No subject has a line break.
                        .map(value -> consumerFor(scope + "company\n" + value))
                        .orElse("")));
    }

    /** Names it among the members of a team. */
    String id() {
        return consumer.substring(Consumer.SIGNED_UP_PREFIX.length());
    }

    /**
     * The names for an account of its own. It needs the next one when colleagues have kept the last. They are few, because each has a
     * fresh quota.
     */
    List<String> ownConsumers() {
        return List.of(consumer, consumerFor(consumer + "/2"), consumerFor(consumer + "/3"));
    }

    private static String consumerFor(String text) {
        return Consumer.SIGNED_UP_PREFIX + Sha256.hex(text).substring(0, Consumer.SIGNED_UP_DIGITS);
    }

    /** Empty unless it is one text or number, alone or in a list. */
    private static String single(@Nullable Object claim) {
        Object value = claim instanceof List<?> list && list.size() == 1 ? list.getFirst() : claim;
        return value instanceof String || value instanceof Number ? Claims.scalar(value) : "";
    }

    private static boolean isId(String text) {
        return !text.isEmpty()
                && text.length() <= MAX_ID_LENGTH
                && !INVISIBLE.matcher(text).find();
    }

    private static String text(Map<String, Object> claims, String name) {
        return claims.get(name) instanceof String text ? text : "";
    }

    static String printable(String text) {
        return INVISIBLE
                .matcher(text.substring(0, Math.min(MAX_TEXT_LENGTH, text.length())))
                .replaceAll("");
    }
}
