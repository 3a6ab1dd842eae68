package io.weir.config.parse;

import io.weir.config.model.Credential;
import io.weir.config.model.Credential.ClaimMapping;
import io.weir.config.model.Credential.Place;
import io.weir.config.model.Credential.TokenKeys;
import io.weir.config.model.Credential.TokenPlace;
import io.weir.config.model.SecretRef;
import io.weir.protocol.http.value.Unicode;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Reads {@code jwt} of a policy. */
final class JwtReader {
    static final Duration LEEWAY = Duration.ofSeconds(30);
    private static final Duration MAX_LEEWAY = Duration.ofMinutes(5);
    private static final String ISSUER =
            "the issuer exactly as in its tokens, e.g. https://id.example.com, a pattern with *, or a list";
    static final String FROM = "{ header: NAME }, { cookie: NAME } or { query: NAME }";
    private static final String AUDIENCE = "the audience of the tokens, a string or a list of strings";
    private static final String KEYS = "an https URL, file:PATH or env:NAME of a JWK set or PEM";
    private static final String PLAINTEXT = "; http needs allow-plaintext: true";

    private static final Set<String> PUBLIC =
            Set.of("RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA");
    private static final Set<String> SECRET = Set.of("HS256", "HS384", "HS512");

    private static final ValueType<String> ALGORITHM = ValueType.oneOf(
            Stream.concat(PUBLIC.stream(), SECRET.stream()).sorted().toList(), Function.identity());

    private JwtReader() {}

    static Optional<Credential> read(MappingReader fields) {
        List<String> issuers = fields.about("The token's `iss` must match one of these. See [Several"
                        + " issuers](reference/policies/authenticate-jwt.md#several-issuers).")
                .oneOrMore("issuer", ValueTypes.ASCII.expecting(ISSUER));
        if (!fields.has("issuer")) {
            fields.missing("issuer", ISSUER);
        } else if (fields.json("issuer") instanceof SyntaxNode.Sequence list
                && list.items().isEmpty()) {
            fields.mistake("issuer", "is empty", ISSUER);
        }
        TokenKeys keys = keys(fields, issuers);
        Credential.Jwt jwt = new Credential.Jwt(
                issuers,
                audience(fields),
                keys,
                algorithms(fields, keys),
                fields.about("How far the issuer's clock may be from the node's.")
                        .valueOr("leeway", ValueType.duration(Duration.ZERO, MAX_LEEWAY), LEEWAY),
                requiredClaims(fields),
                fields.about("Tokens are rejected when this much time has passed since their `iat`.", "not checked")
                        .value(
                                "max-age",
                                ValueType.duration(Duration.ofSeconds(1)).expecting("a duration from 1s")),
                fields.about("The type that tokens must have. `at+jwt` (RFC 9068) excludes ID tokens.", "not checked")
                        .value("typ", ValueType.text("text", ValueParsers::mediaWord, "a type such as at+jwt")),
                fields.about("Where the token is.", "`Authorization: Bearer`")
                        .child("from", FROM)
                        .flatMap(JwtReader::place),
                acceptsBound(fields),
                mapping(fields));
        fields.end();
        return Optional.of(jwt);
    }

    private static TokenKeys keys(MappingReader fields, List<String> issuers) {
        boolean plaintext = fields.about("Allows `http` for discovery and keys. Use it in trusted networks only,"
                        + " because whoever can change the keys in transit can sign tokens.")
                .flag("allow-plaintext", false);
        Optional<URI> document = fields.about(
                        "The document that has the URL of the issuer's keys. Use at"
                                + " most one of `discovery`, `jwks` and `secret`.",
                        "the issuer's URL with `/.well-known/openid-configuration`")
                .value(
                        "discovery",
                        ValueTypes.URL.parsedBy(text -> url(text, plaintext), ServerUrls.SECURE + PLAINTEXT));
        Optional<SecretRef> trust = fields.about(
                        "The certificate authorities with which the server of the keys is verified, in PEM.",
                        "the system's authorities")
                .value("trust", ValueTypes.PUBLIC_CONTENT);
        Optional<TokenKeys> listed = fields.about("The issuer's keys: a JWK set, or PEM in a file or a variable.")
                .value(
                        "jwks",
                        ValueType.text(
                                        "URL, `secret:NAME`, `file:PATH`, `env:NAME`",
                                        text -> published(text, trust, plaintext),
                                        KEYS + PLAINTEXT)
                                .orBundledFile());
        Optional<TokenKeys> secret = CredentialReader.secret(
                        fields.about("A shared secret for HS256, HS384 and HS512, of at least 32, 48 and 64 bytes."))
                .map(TokenKeys.Shared::new);
        int ways = (fields.has("discovery") ? 1 : 0) + (fields.has("jwks") ? 1 : 0) + (fields.has("secret") ? 1 : 0);
        if (ways > 1) {
            fields.mistakes().add(fields.place(), "has more than one key source", "one of discovery, jwks, secret");
        }
        // A pattern would let tokens choose the server that is asked for keys.
        if (ways == 0
                && issuers.stream()
                        .anyMatch(issuer ->
                                issuer.contains("*") || url(issuer, plaintext).isEmpty())) {
            fields.mistake(
                    "issuer",
                    "cannot be used for key discovery",
                    "an https URL without *, or discovery, jwks or secret as well" + PLAINTEXT);
        }
        TokenKeys found = listed.or(() -> secret).orElse(new TokenKeys.Discovered(document, trust, plaintext));
        if (trust.isPresent() && (found instanceof TokenKeys.Kept || found instanceof TokenKeys.Shared)) {
            fields.mistake("trust", "has no effect here", "trust only with keys fetched from a URL");
        }
        if (plaintext && (found instanceof TokenKeys.Kept || found instanceof TokenKeys.Shared)) {
            fields.mistake(
                    "allow-plaintext", "has no effect here", "allow-plaintext only with keys fetched from a URL");
        }
        return found;
    }

    private static Optional<URI> url(String text, boolean plaintext) {
        return plaintext ? ServerUrls.any(text).filter(uri -> uri.getRawQuery() == null) : ServerUrls.secure(text);
    }

    private static Optional<TokenKeys> published(String text, Optional<SecretRef> trust, boolean plaintext) {
        Optional<TokenKeys> kept = ValueParsers.publicRef(text).map(TokenKeys.Kept::new);
        return kept.or(() -> url(text, plaintext).map(uri -> new TokenKeys.Published(uri, trust)));
    }

    /** The algorithms must match the key type: public key or shared secret. */
    private static List<String> algorithms(MappingReader fields, TokenKeys keys) {
        Set<String> suitable = keys instanceof TokenKeys.Shared ? SECRET : PUBLIC;
        String expected =
                "one of " + String.join(", ", suitable.stream().sorted().toList());
        List<String> named = fields.about(
                        "The accepted algorithms. `HS256`, `HS384` and `HS512` are"
                                + " for `secret`, and the others for public keys.",
                        "those that fit the keys")
                .words(
                        "algorithms",
                        ALGORITHM.parsedBy(
                                text -> suitable.contains(text) ? Optional.of(text) : Optional.empty(), expected));
        if (fields.has("algorithms") && named.isEmpty()) {
            fields.mistake("algorithms", "is empty", expected);
        }
        return named;
    }

    static List<String> audience(MappingReader fields) {
        return fields.about(
                        "One of these must be in the token's `aud`. `\"*\"` accepts tokens for any service.",
                        "only tokens without `aud`")
                .oneOrMore("audience", ValueTypes.ASCII.expecting(AUDIENCE));
    }

    static boolean acceptsBound(MappingReader fields) {
        return fields.about("Accepts a token with `cnf`, which is bound to a key (DPoP) or a certificate, without"
                        + " a proof. Use it where the backend checks that proof.")
                .flag("accept-bound-tokens", false);
    }

    static Map<String, String> requiredClaims(MappingReader fields) {
        Map<String, String> claims = new LinkedHashMap<>();
        fields.about("The values that claims must have, by the claims' names. A"
                        + " claim that is a list must contain the value.")
                .pairs(
                        "required-claims",
                        "claims and their required values",
                        (claim, value, _) -> claims.put(claim, Unicode.normalize(value)));
        return claims;
    }

    static Optional<TokenPlace> place(MappingReader fields) {
        Optional<TokenPlace> header = fields.about(
                        "The header that has the token. Use exactly one of `header`, `cookie` and `query`.")
                .value("header", ValueTypes.HEADER)
                .map(name -> new TokenPlace(Place.HEADER, name));
        Optional<TokenPlace> cookie = fields.about("The cookie that has the token.")
                .value("cookie", ValueTypes.COOKIE)
                .map(name -> new TokenPlace(Place.COOKIE, name));
        Optional<TokenPlace> query = fields.about("The query parameter that has the token.")
                .value("query", ValueTypes.QUERY_NAME)
                .map(name -> new TokenPlace(Place.QUERY, name));
        fields.end();
        if (List.of("header", "cookie", "query").stream().filter(fields::has).count() != 1) {
            fields.mistakes().add(fields.place(), "needs one of header, cookie and query", "exactly one");
        }
        return header.or(() -> cookie).or(() -> query);
    }

    /** Reads the fields shared with introspection and OIDC. */
    static ClaimMapping mapping(MappingReader fields) {
        ClaimMapping usual = ClaimMapping.DEFAULT;
        Optional<MappingReader> consumer =
                fields.about("How a token identifies a consumer.").child("consumer", "{ claim: NAME, required: true }");
        String claim = consumer.map(child -> child.about("The claim that identifies the caller. The caller is the"
                                + " consumer with this subject in its `jwt`, otherwise the"
                                + " consumer of this name, and otherwise an undeclared one. The name of a"
                                + " consumer whose `jwt` lists other subjects is rejected.")
                        .valueOr("claim", ValueTypes.CLAIM, usual.consumer()))
                .orElse(usual.consumer());
        boolean required = consumer.map(child ->
                        child.about("Only declared consumers are accepted.").flag("required", false))
                .orElse(false);
        Optional<Boolean> perIssuer = consumer.flatMap(child -> child.about(
                        "With `true`, the issuer is part of the name of a caller that is no consumer. With"
                                + " `false`, it is the same caller as an equal subject of another issuer. See [Several"
                                + " issuers](reference/policies/authenticate-jwt.md#several-issuers).",
                        "required where issuers meet")
                .value("per-issuer", ValueTypes.BOOLEAN));
        boolean byName = consumer.map(child -> child.about(
                                "With `false`, consumers are matched by their `jwt` only, and"
                                        + " a caller with the name of a consumer is rejected. Use"
                                        + " that where people choose their own subjects.",
                                "`true`, unless `per-issuer` is")
                        .flag("by-name", !perIssuer.orElse(false)))
                .orElse(true);
        consumer.ifPresent(MappingReader::end);
        return new ClaimMapping(
                claim,
                required,
                byName,
                fields.about("The claim that has the scopes, as a list or as words in a text.")
                        .valueOr("scopes-claim", ValueTypes.CLAIM, usual.scopes()),
                fields.about("The claim with groups that are added to those of the consumer. It is a list,"
                                + " or a text that is one group. `scope` and `scp` are read as words.")
                        .value("groups-claim", ValueTypes.CLAIM),
                fields.about("Whether the claim `email` counts if the issuer sends no `email_verified`. Set it only"
                                + " if users cannot choose their address.")
                        .flag("trust-email", usual.trustsEmail()),
                perIssuer);
    }
}
