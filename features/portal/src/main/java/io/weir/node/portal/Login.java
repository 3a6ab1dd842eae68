package io.weir.node.portal;

import io.weir.config.model.Consumer;
import io.weir.policy.api.Identity;
import io.weir.protocol.hash.Sha256;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A person at an identity provider.
 *
 * @param consumer follows from realm, issuer and subject alone, so that counts outlive even the deletion of the consumer
 * @param email and {@code name} are what the provider claims. They are shown to operators and decide nothing
 */
record Login(String consumer, String issuer, String subject, String email, boolean emailVerified, String name) {
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}]");
    private static final int MAX_ID_LENGTH = 256;
    private static final int MAX_TEXT_LENGTH = 120;

    /**
     * Empty unless the caller has a session or a token with issuer and subject.
     *
     * @param sessionIssuer sessions do not keep the claim {@code iss}
     */
    static Optional<Login> of(Identity identity, String sessionIssuer, String realm) {
        Map<String, Object> claims = identity.claims();
        String issuer =
                switch (identity.method()) {
                    case "oidc" -> sessionIssuer;
                    case "jwt", "introspection" -> text(claims, "iss");
                    default -> "";
                };
        String subject = text(claims, "sub");
        // With a token that was issued to a customer's consumer, each account could open the next one.
        if (!isId(issuer) || !isId(subject) || Consumer.hasSignedUp(subject)) {
            return Optional.empty();
        }
        String hash = Sha256.hex(realm + '\n' + issuer + '\n' + subject);
        return Optional.of(new Login(
                Consumer.SIGNED_UP_PREFIX + hash.substring(0, Consumer.SIGNED_UP_DIGITS),
                issuer,
                subject,
                printable(text(claims, "email")),
                String.valueOf(claims.get("email_verified")).equals("true"),
                printable(text(claims, "name"))));
    }

    private static boolean isId(String text) {
        return !text.isEmpty()
                && text.length() <= MAX_ID_LENGTH
                && !INVISIBLE.matcher(text).find();
    }

    private static String text(Map<String, Object> claims, String name) {
        return claims.get(name) instanceof String text ? text : "";
    }

    private static String printable(String text) {
        return INVISIBLE
                .matcher(text.substring(0, Math.min(MAX_TEXT_LENGTH, text.length())))
                .replaceAll("");
    }
}
