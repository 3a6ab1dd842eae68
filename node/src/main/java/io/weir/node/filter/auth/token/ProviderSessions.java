package io.weir.node.filter.auth.token;

import com.nimbusds.jose.util.Base64URL;
import io.weir.config.model.Credential;
import io.weir.policy.api.support.Claims;
import io.weir.protocol.hash.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Revocation names for back-channel logout (OpenID Connect Back-Channel Logout §2.4), by the issuer's session id or by
 * subject. Hashed to a fixed length. Immutable.
 */
final class ProviderSessions {
    static final String ID = "sid";

    private final String of;

    ProviderSessions(Credential.Oidc policy) {
        of = policy.issuer() + "\n" + policy.clientId() + "\n";
    }

    /** The names by which a session with these claims may have been ended. */
    List<String> names(Map<String, Object> claims) {
        String sid = Claims.text(claims, ID);
        String subject = Claims.text(claims, "sub");
        return List.of(name("person", subject), sid.isEmpty() ? name("without-id", subject) : name("session", sid));
    }

    /**
     * The names to revoke. Sessions without an issuer session id are revoked by subject.
     *
     * @param sid empty if the issuer sent none; likewise {@code subject}
     */
    List<String> ended(String sid, String subject) {
        List<String> names = new ArrayList<>();
        if (sid.isEmpty()) {
            names.add(name("person", subject));
        } else {
            names.add(name("session", sid));
            if (!subject.isEmpty()) {
                names.add(name("without-id", subject));
            }
        }
        return names;
    }

    private String name(String kind, String value) {
        byte[] hash = Sha256.of((of + kind + "\n" + value).getBytes(StandardCharsets.UTF_8));
        return "provider-" + kind + "-" + Base64URL.encode(hash).toString().substring(0, 22);
    }
}
