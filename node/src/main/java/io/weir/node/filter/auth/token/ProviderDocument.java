package io.weir.node.filter.auth.token;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The relevant parts of an issuer's metadata (OpenID Connect Discovery §3).
 *
 * @param keys the JWKS URL
 */
record ProviderDocument(
        URI keys,
        Optional<URI> authorization,
        Optional<URI> token,
        Optional<URI> introspection,
        Optional<URI> userInfo,
        Optional<URI> endSession) {
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d{1,3}){3}|\\[::1]");

    /** @throws IOException if it is invalid or names another issuer (§4.3) */
    static ProviderDocument read(byte[] text, String issuer) throws IOException {
        Map<String, Object> document = StrictJson.object(text);
        if (document == null) {
            throw new IOException("it is not a JSON object");
        }
        if (!issuer.equals(document.get("issuer"))) {
            throw new IOException("it does not belong to the issuer " + issuer);
        }
        return new ProviderDocument(
                uri(document, "jwks_uri").orElseThrow(() -> new IOException("it has no usable jwks_uri")),
                uri(document, "authorization_endpoint"),
                uri(document, "token_endpoint"),
                uri(document, "introspection_endpoint"),
                uri(document, "userinfo_endpoint"),
                uri(document, "end_session_endpoint"));
    }

    /** Requires TLS or loopback: an attacker who could replace keys in transit could sign tokens. */
    private static Optional<URI> uri(Map<String, Object> document, String name) {
        if (!(document.get(name) instanceof String text)) {
            return Optional.empty();
        }
        try {
            URI uri = new URI(text);
            String scheme = uri.getScheme() == null ? "" : uri.getScheme().toLowerCase(Locale.ROOT);
            String host = uri.getHost() == null ? "" : uri.getHost().toLowerCase(Locale.ROOT);
            boolean secure = scheme.equals("https")
                    || (scheme.equals("http") && LOOPBACK.matcher(host).matches());
            return secure && !host.isEmpty() && uri.getRawUserInfo() == null ? Optional.of(uri) : Optional.empty();
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }
}
