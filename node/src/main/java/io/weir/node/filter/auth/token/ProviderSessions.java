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
 * The names by which sessions are revoked when their issuer says that its own have ended (OpenID Connect Back-Channel Logout
 * §2.4): by its session's id, or by the person. Hashes, so that they are of one length. Immutable.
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
     * What is to be revoked. Where a session here does not know the issuer's id of it, all of the person's end.
     *
     * @param sid and {@code subject}: empty where the issuer does not say it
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
