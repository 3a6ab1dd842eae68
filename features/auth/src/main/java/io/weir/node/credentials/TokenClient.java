package io.weir.node.credentials;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.oauth2.sdk.AccessTokenResponse;
import com.nimbusds.oauth2.sdk.AuthorizationGrant;
import com.nimbusds.oauth2.sdk.ClientCredentialsGrant;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.auth.ClientAuthentication;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.ClientSecretPost;
import com.nimbusds.oauth2.sdk.auth.PrivateKeyJWT;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.token.AccessToken;
import com.nimbusds.oauth2.sdk.token.AccessTokenType;
import com.nimbusds.oauth2.sdk.token.TokenTypeURI;
import com.nimbusds.oauth2.sdk.token.TypelessToken;
import com.nimbusds.oauth2.sdk.tokenexchange.TokenExchangeGrant;
import com.nimbusds.oauth2.sdk.util.JSONObjectUtils;
import io.weir.config.model.BackendCredentials;
import io.weir.config.model.Credential;
import io.weir.config.model.SecretRef;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.Secrets;
import io.weir.node.state.TlsContexts;
import io.weir.node.support.Failures;
import io.weir.node.x509.PemKeys;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import net.minidev.json.JSONObject;
import org.jspecify.annotations.Nullable;

/** Requests tokens with the client credentials grant (RFC 6749 §4.4), or by an exchange (RFC 8693). Failures quote nothing of a reply but its error code. Thread-safe. */
final class TokenClient {
    private static final int MAX_REPLY_BYTES = 256 * 1024;
    /** For a reply without {@code expires_in}. */
    private static final Duration DEFAULT_LIFETIME = Duration.ofMinutes(5);

    private static final Duration MAX_LIFETIME = Duration.ofDays(1);
    private static final Pattern ERROR_CODE = Pattern.compile("[a-z_]{1,40}");

    private final BackendCredentials.OAuth2 settings;
    private final HttpCalls calls;
    private final List<X509Certificate> trust;
    private final String secret;
    private final @Nullable PrivateKey key;

    /** Empty unless the gateway exchanges a token of its own. */
    private final String ownToken;

    /** The provider has replied, but does not accept the subject token for this upstream. */
    static final class DeniedException extends IOException {
        private static final long serialVersionUID = 1L;

        DeniedException(String message) {
            super(message);
        }
    }

    /** Blocks. */
    TokenClient(BackendCredentials.OAuth2 settings, Secrets secrets, HttpCalls calls) throws IOException {
        this.settings = settings;
        this.calls = calls;
        trust = settings.trust()
                .map(ref -> TlsContexts.trustedCertificates(ref, secrets))
                .orElse(List.of());
        secret = settings.secret().isEmpty()
                ? ""
                : CredentialsCompiler.text(settings.secret().get(), secrets);
        Optional<SecretRef> subject = settings.exchange().flatMap(BackendCredentials.TokenExchange::subjectToken);
        ownToken = subject.isEmpty() ? "" : CredentialsCompiler.line(subject.get(), secrets);
        try {
            key = settings.auth().isPresent() || secret.isEmpty()
                    ? null
                    : PemKeys.privateKeys(secret).getFirst();
            builder(grant("unused"));
        } catch (IOException | JOSEException | RuntimeException mayQuoteTheKey) {
            throw new IOException(
                    settings.secret().orElseThrow()
                            + " is not a usable private key (expected unencrypted PEM: RSA of 2048 bits or more, P-256, P-384 or P-521)");
        }
    }

    URI url() {
        return settings.tokenUrl();
    }

    /** May sign with a private key, so it is not for event loops. */
    CompletionStage<SharedToken.Issued> fetch() {
        return exchange(ownToken);
    }

    /** As {@link #fetch}. Without a subject token it uses the client credentials grant. */
    CompletionStage<SharedToken.Issued> exchange(String subjectToken) {
        try {
            return calls.send(request(subjectToken)).handle((reply, failure) -> {
                if (failure != null) {
                    throw failed(describe(Failures.unwrap(failure)));
                }
                return token(reply);
            });
        } catch (JOSEException _) {
            return CompletableFuture.failedStage(failed("was not called, because the assertion cannot be signed"));
        }
    }

    private TokenRequest.Builder builder(AuthorizationGrant grant) throws JOSEException {
        if (!secret.isEmpty()) {
            return new TokenRequest.Builder(url(), authentication(), grant);
        }
        return settings.clientId().isEmpty()
                ? new TokenRequest.Builder(url(), grant)
                : new TokenRequest.Builder(url(), new ClientID(settings.clientId()), grant);
    }

    private AuthorizationGrant grant(String subjectToken) {
        try {
            return settings.exchange().isEmpty()
                    ? new ClientCredentialsGrant()
                    : new TokenExchangeGrant(
                            new TypelessToken(subjectToken),
                            TokenTypeURI.parse(settings.exchange().get().type()),
                            null,
                            null,
                            TokenTypeURI.ACCESS_TOKEN,
                            null);
        } catch (ParseException e) {
            throw new IllegalStateException("the reader allows only known types", e);
        }
    }

    private HttpCalls.Call request(String subjectToken) throws JOSEException {
        TokenRequest.Builder builder = builder(grant(subjectToken));
        if (!settings.scopes().isEmpty()) {
            builder.scope(new Scope(settings.scopes().toArray(String[]::new)));
        }
        if (!settings.resources().isEmpty()) {
            builder.resources(settings.resources().toArray(URI[]::new));
        }
        settings.audience().ifPresent(audience -> builder.customParameter("audience", audience));
        HTTPRequest request = builder.build().toHTTPRequest();
        Map<String, String> headers = new HashMap<>(Map.of("Accept", "application/json"));
        request.getHeaderMap().forEach((name, values) -> headers.put(name, values.getFirst()));
        return new HttpCalls.Call(
                        "POST",
                        url(),
                        headers,
                        request.getBody().getBytes(StandardCharsets.UTF_8),
                        settings.timeout(),
                        MAX_REPLY_BYTES,
                        trust)
                .withConfiguredTimeout();
    }

    private ClientAuthentication authentication() throws JOSEException {
        ClientID id = new ClientID(settings.clientId());
        if (key != null) {
            return new PrivateKeyJWT(
                    id, url(), algorithm(key), key, settings.keyId().orElse(null), null);
        }
        return settings.auth().orElseThrow() == Credential.ClientAuth.CLIENT_SECRET_POST
                ? new ClientSecretPost(id, new Secret(secret))
                : new ClientSecretBasic(id, new Secret(secret));
    }

    private static JWSAlgorithm algorithm(PrivateKey key) {
        if (!(key instanceof ECPrivateKey ec)) {
            return JWSAlgorithm.RS256;
        }
        return switch (ec.getParams().getCurve().getField().getFieldSize()) {
            case 256 -> JWSAlgorithm.ES256;
            case 384 -> JWSAlgorithm.ES384;
            default -> JWSAlgorithm.ES512;
        };
    }

    private SharedToken.Issued token(HttpCalls.Reply reply) {
        JSONObject json = json(reply.body());
        if (reply.status() != 200) {
            String code = json.get("error") instanceof String error
                            && ERROR_CODE.matcher(error).matches()
                    ? " " + error
                    : "";
            String what = "returned " + reply.status() + code;
            // RFC 8693 §2.2.2 has invalid_request for a subject token that is not accepted.
            throw code.matches(" (invalid_(request|grant|token)|access_denied)")
                    ? new CompletionException(new DeniedException(url() + " " + what))
                    : failed(what);
        }
        // The type is required, but some providers omit it, and Apigee calls it BearerToken.
        if (json.get("token_type") == null || "BearerToken".equalsIgnoreCase(json.getAsString("token_type"))) {
            json.put("token_type", "Bearer");
        }
        json.keySet().retainAll(List.of("access_token", "token_type", "expires_in"));
        json.remove("expires_in", null);
        AccessToken token;
        try {
            token = AccessTokenResponse.parse(json).getTokens().getAccessToken();
        } catch (ParseException | IllegalArgumentException mayQuoteTheToken) {
            throw failed("returned 200 without a valid token");
        }
        if (!AccessTokenType.BEARER.equals(token.getType()) || !CredentialsCompiler.isLine(token.getValue())) {
            throw failed("returned a token that is not a bearer token of up to 16 KiB");
        }
        if (!json.containsKey("expires_in")) {
            return new SharedToken.Issued(token.getValue(), DEFAULT_LIFETIME);
        }
        if (token.getLifetime() <= 0) {
            throw failed("returned an expired token");
        }
        return new SharedToken.Issued(
                token.getValue(), Duration.ofSeconds(Math.min(token.getLifetime(), MAX_LIFETIME.toSeconds())));
    }

    private static JSONObject json(byte[] body) {
        try {
            return JSONObjectUtils.parse(new String(body, StandardCharsets.UTF_8));
        } catch (ParseException _) {
            return new JSONObject();
        }
    }

    private static String describe(Throwable failure) {
        return switch (failure) {
            case TimeoutException _, HttpTimeoutException _ -> "did not respond in time";
            case ConnectException _ -> "cannot be reached";
            case SSLException _ -> "failed in the TLS handshake: " + failure.getMessage();
            default -> "sent no complete response of up to 256 KiB";
        };
    }

    private CompletionException failed(String what) {
        return new CompletionException(new IOException(url() + " " + what));
    }
}
