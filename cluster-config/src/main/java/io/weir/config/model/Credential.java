package io.weir.config.model;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A kind of credential that a policy accepts, and its location in the request. */
public sealed interface Credential {
    /** Among the audiences of a token policy, it turns the check off. */
    String ANY_AUDIENCE = "*";

    /** Empty unless it is a token or a login. */
    default Optional<ClaimMapping> claimMapping() {
        if (this instanceof Jwt jwt) {
            return Optional.of(jwt.mapping());
        } else if (this instanceof Introspection introspection) {
            return Optional.of(introspection.mapping());
        }
        return this instanceof Oidc oidc ? Optional.of(oidc.mapping()) : Optional.empty();
    }

    /** The location of an API key in a request. */
    enum Place {
        HEADER,
        QUERY,
        COOKIE
    }

    /**
     * A secret sent verbatim; the configuration holds its hash.
     *
     * @param name the header, parameter or cookie
     * @param scheme an optional prefix in the header, e.g. {@code Token}
     * @param keys a list with one {@code NAME:SHA256} on each line, which is accepted instead of the keys of consumers
     */
    record ApiKey(Place place, String name, Optional<String> scheme, Optional<SecretRef> keys) implements Credential {
        /** In the name of a list that the Kubernetes controller has made. Its callers are named {@code NAMESPACE/ENTRY}. */
        public static final String OF_SECRET = "@keys";

        public ApiKey(Place place, String name, Optional<String> scheme) {
            this(place, name, scheme, Optional.empty());
        }

        /** The lists of keys that these credentials name. */
        public static List<SecretRef> listsOf(List<Credential> credentials) {
            return credentials.stream()
                    .flatMap(one -> one instanceof ApiKey key ? key.keys.stream() : Stream.empty())
                    .toList();
        }
    }

    /**
     * A user name and password (RFC 7617).
     *
     * @param realm sent in the challenge
     * @param users {@code file:PATH} of additional users, one {@code NAME:HASH} per line; empty for consumers only
     */
    record Basic(String realm, Optional<String> users) implements Credential {
        /** The default realm. */
        public static final String REALM = "weir";
    }

    /**
     * A signed token (RFC 7519).
     *
     * @param issuers one must match {@code iss}; {@code *} stands for any text without a slash
     * @param audience one must be in {@code aud}, or is {@link #ANY_AUDIENCE}; if it is empty, tokens must have no {@code aud}
     * @param algorithms empty allows all that suit the issuer's keys
     * @param leeway allowed clock skew
     * @param requiredClaims values that claims must equal or contain
     * @param maxAge since {@code iat}
     * @param type the required {@code typ}, e.g. {@code at+jwt} (RFC 9068)
     * @param from the token's location; empty for {@code Authorization: Bearer}
     */
    record Jwt(
            List<String> issuers,
            List<String> audience,
            TokenKeys keys,
            List<String> algorithms,
            Duration leeway,
            Map<String, String> requiredClaims,
            Optional<Duration> maxAge,
            Optional<String> type,
            Optional<TokenPlace> from,
            boolean acceptsBound,
            ClaimMapping mapping)
            implements Credential {
        public Jwt {
            issuers = List.copyOf(issuers);
            audience = List.copyOf(audience);
            algorithms = List.copyOf(algorithms);
            requiredClaims = Map.copyOf(requiredClaims);
        }

        /** The same rules for one of the issuers. */
        public Jwt of(String issuer) {
            return new Jwt(
                    List.of(issuer),
                    audience,
                    keys,
                    algorithms,
                    leeway,
                    requiredClaims,
                    maxAge,
                    type,
                    from,
                    acceptsBound,
                    mapping);
        }
    }

    /**
     * A token validated by introspection (RFC 7662).
     *
     * @param issuer required in responses and matched against {@code consumers[].jwt}; empty skips the check
     * @param cache how long a result is cached, at most until the token expires; zero disables caching
     * @param trust CAs for the endpoint, as PEM; empty uses the system trust store
     */
    record Introspection(
            URI endpoint,
            String clientId,
            SecretRef clientSecret,
            ClientAuth clientAuth,
            Optional<String> issuer,
            List<String> audience,
            Map<String, String> requiredClaims,
            Duration cache,
            Duration timeout,
            Optional<SecretRef> trust,
            Optional<TokenPlace> from,
            boolean acceptsBound,
            ClaimMapping mapping)
            implements Credential {
        public Introspection {
            audience = List.copyOf(audience);
            requiredClaims = Map.copyOf(requiredClaims);
        }

        /** A server that names no issuer stands for one. The query of its URL may have a key. */
        public String issuerOrServer() {
            return issuer.orElseGet(() -> endpoint.toString().replaceFirst("\\?.*", ""));
        }
    }

    /**
     * Delegates the decision to an external server, whose response may go to the client.
     *
     * @param requestFields headers sent to it besides method, address and client, or {@link #ALL}
     * @param responseFields its response headers to pass to backends
     * @param consumerField its response header that names the consumer
     * @param admitsWhenDown whether to fail open when it does not respond
     * @param login where clients are sent after a 401; may contain {@link #URL}
     * @param sendsOriginalUrl whether it also gets {@code X-Original-URL} and {@code X-Original-Method}
     * @param clientFields headers of its 2xx response to pass to the client
     * @param verifies whether its certificate is verified
     */
    record ForwardAuth(
            URI url,
            List<String> requestFields,
            List<String> responseFields,
            Optional<String> consumerField,
            Duration timeout,
            boolean admitsWhenDown,
            Optional<SecretRef> trust,
            Optional<String> login,
            boolean sendsOriginalUrl,
            List<String> clientFields,
            boolean verifies)
            implements Credential {
        /** Stands for the escaped URL of the request. */
        public static final String URL = "{url}";

        /** The same for its path and query. */
        public static final String URI = "{uri}";

        public static final String ALL = "*";

        public static final Duration MIN_TIMEOUT = Duration.ofMillis(100);
        public static final Duration MAX_TIMEOUT = Duration.ofMinutes(10);

        public ForwardAuth {
            requestFields = List.copyOf(requestFields);
            responseFields = List.copyOf(responseFields);
        }
    }

    /**
     * Browser login (OpenID Connect Core, code flow with PKCE) with a session cookie.
     *
     * @param keys the issuer's discovery document or key set
     * @param parameters extra parameters of the authorization request
     * @param login the path that starts a login
     * @param callback the path that the issuer redirects back to
     * @param logout the path that ends a session
     * @param backChannelLogout the path for the issuer's logout notifications
     * @param baseUrl the gateway's external URL; empty derives it from each request
     * @param claims ID token claims to keep besides the mapped ones
     * @param groups the groups to keep, with {@code *} as a wildcard; empty keeps all
     * @param clientAuth empty follows the discovery document
     * @param accessTokenHeader the header in which backends get the access token
     */
    record Oidc(
            String issuer,
            TokenKeys.Discovered keys,
            String clientId,
            SecretRef clientSecret,
            List<String> scopes,
            Map<String, String> parameters,
            String login,
            String callback,
            String logout,
            String backChannelLogout,
            Optional<URI> baseUrl,
            Session session,
            List<String> claims,
            List<String> groups,
            ClaimMapping mapping,
            Optional<ClientAuth> clientAuth,
            Optional<String> accessTokenHeader,
            ProviderLogout providerLogout)
            implements Credential {
        public Oidc {
            scopes = List.copyOf(scopes);
            parameters = Map.copyOf(parameters);
            claims = List.copyOf(claims);
            groups = List.copyOf(groups);
        }
    }

    /**
     * @param cookie the cookie name
     * @param lifetime the maximum session age
     * @param idle the idle timeout
     * @param refresh the maximum age of the claims; empty never refreshes them
     */
    record Session(String cookie, Duration lifetime, Duration idle, Optional<Duration> refresh) {
        public static final Session DEFAULT =
                new Session("weir-session", Duration.ofHours(8), Duration.ofMinutes(30), Optional.empty());
    }

    /** How the gateway sends its client secret (OpenID Connect Core §9). */
    enum ClientAuth {
        CLIENT_SECRET_BASIC,
        CLIENT_SECRET_POST;

        /** The name in the configuration and in discovery documents. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** What a logout sends to the provider (OpenID Connect RP-Initiated Logout §2). */
    enum ProviderLogout {
        /** The client id and {@code id_token_hint}, for which sessions keep the ID token. */
        ID_TOKEN,
        CLIENT_ID,
        /** Only the gateway's session ends. */
        OFF
    }

    /** Where a token is when not in {@code Authorization}. */
    record TokenPlace(Place place, String name) {}

    /**
     * The TLS client certificate, verified by the listener.
     *
     * @param by the attribute matched against the consumers' {@code certificates}
     */
    record Mtls(By by) implements Credential {}

    /** The attribute that identifies a client certificate. */
    enum By {
        SAN_DNS,
        SAN_URI,
        SAN_EMAIL,
        /** The whole distinguished name. */
        SUBJECT,
        /** The common name of the subject; it may also be a consumer's name. */
        SUBJECT_CN,
        /** The SHA-256 of the whole certificate. */
        FINGERPRINT
    }

    /**
     * An HTTP message signature (RFC 9421) made with a consumer's key.
     *
     * @param components must be signed; {@code content-digest} only for requests with a body
     * @param algorithms the allowed algorithms
     * @param maxAge since {@code created}
     * @param leeway allowed clock skew
     * @param tag the required {@code tag}
     * @param label selects one of several signatures; empty for any
     * @param needsNonce whether a {@code nonce} is required
     * @param replay the replay protection
     * @param mostBodyBytes the largest body whose digest is checked
     */
    record Signature(
            List<String> components,
            List<SignatureAlgorithm> algorithms,
            Duration maxAge,
            Duration leeway,
            Optional<String> tag,
            Optional<String> label,
            boolean needsNonce,
            Replay replay,
            int mostBodyBytes)
            implements Credential {
        public static final List<String> COMPONENTS = List.of("@method", "@target-uri", "content-digest");
        public static final List<SignatureAlgorithm> ALGORITHMS = List.of(
                SignatureAlgorithm.RSA_PSS_SHA512,
                SignatureAlgorithm.RSA_V1_5_SHA256,
                SignatureAlgorithm.ECDSA_P256_SHA256,
                SignatureAlgorithm.ECDSA_P384_SHA384,
                SignatureAlgorithm.ED25519,
                SignatureAlgorithm.HMAC_SHA256);
        public static final Duration MAX_AGE = Duration.ofMinutes(5);
        public static final Duration LEEWAY = Duration.ofSeconds(10);
        public static final int MAX_BODY_BYTES = 1024 * 1024;

        public Signature {
            components = List.copyOf(components);
            algorithms = List.copyOf(algorithms);
        }
    }

    /** Selects the signed requests that are accepted only once. */
    enum Replay {
        /** None of them. */
        ALLOW,
        /** Those whose signature has a nonce. */
        NONCE,
        /** All. Without a nonce, the signature itself must be unique. */
        REFUSE
    }

    /**
     * Headers signed with a shared secret, as in draft-cavage-http-signatures and Kong: {@code Authorization: hmac
     * username="…", algorithm="…", headers="…", signature="…"}.
     *
     * @param headers must be signed besides the date; {@code digest} only for requests with a body
     * @param clockSkew how far the signed date may be from now
     * @param replay {@link Replay#ALLOW} or {@link Replay#REFUSE}
     * @param mostBodyBytes the largest body whose digest is checked
     */
    record Hmac(
            List<String> headers,
            List<SignatureAlgorithm> algorithms,
            Duration clockSkew,
            Replay replay,
            int mostBodyBytes)
            implements Credential {
        public static final List<String> HEADERS = List.of("request-line", "digest");
        public static final List<SignatureAlgorithm> ALGORITHMS =
                List.of(SignatureAlgorithm.HMAC_SHA256, SignatureAlgorithm.HMAC_SHA384, SignatureAlgorithm.HMAC_SHA512);
        public static final Duration CLOCK_SKEW = Duration.ofMinutes(5);

        public Hmac {
            headers = List.copyOf(headers);
            algorithms = List.copyOf(algorithms);
        }
    }

    /**
     * Admits requests without a credential, but not those with an invalid one. Must be listed explicitly, and last.
     *
     * @param consumer the consumer to attribute them to, if any
     */
    record Anonymous(Optional<String> consumer) implements Credential {}

    /**
     * Maps token claims to an identity. Claim names may be dotted paths: {@code realm_access.roles}.
     *
     * @param consumer the claim that identifies the caller
     * @param declaredOnly admits only configured consumers
     * @param byName also matches a consumer that declares no subjects by its name
     * @param scopes the claim with the scopes
     * @param groups the claim with additional groups, if any
     * @param trustsEmail whether an address counts if the issuer does not say whether it is verified
     * @param perIssuer empty if the configuration does not say whether equal subjects of other issuers are the same callers
     */
    record ClaimMapping(
            String consumer,
            boolean declaredOnly,
            boolean byName,
            String scopes,
            Optional<String> groups,
            boolean trustsEmail,
            Optional<Boolean> perIssuer) {
        public static final ClaimMapping DEFAULT =
                new ClaimMapping("sub", false, true, "scope", Optional.empty(), false, Optional.empty());

        /** Whether the issuer is part of the identity of a caller that is no consumer. */
        public boolean isPerIssuer() {
            return perIssuer.orElse(false);
        }
    }

    /** The source of the keys that verify an issuer's tokens. */
    sealed interface TokenKeys {
        /**
         * Found through OpenID Connect Discovery (§4).
         *
         * @param document the discovery URL; empty for the issuer's well-known location
         * @param trust CAs as PEM; empty uses the system trust store
         * @param plaintext whether the document may name a key set without TLS
         */
        record Discovered(Optional<URI> document, Optional<SecretRef> trust, boolean plaintext) implements TokenKeys {}

        /** A JWK set (RFC 7517 §5) that the issuer publishes. */
        record Published(URI uri, Optional<SecretRef> trust) implements TokenKeys {}

        /** A JWK set, or PEM public keys or certificates, stored on each node. */
        record Kept(SecretRef text) implements TokenKeys {}

        /** A secret that is shared with the issuer, for HS256, HS384 and HS512: at least 32 bytes. */
        record Shared(SecretRef secret) implements TokenKeys {}
    }
}
