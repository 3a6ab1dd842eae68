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

/** Reads {@code jwt} of a policy. */
final class JwtReader {
    static final Duration LEEWAY = Duration.ofSeconds(30);
    private static final Duration MAX_LEEWAY = Duration.ofMinutes(5);
    private static final String ISSUER =
            "the issuer exactly as in its tokens, e.g. https://id.example.com, a pattern with *, or a list";
    static final String FROM = "{ header: NAME }, { cookie: NAME } or { query: NAME }";
    static final String AUDIENCE = "the audience of the tokens, a string or a list of strings";
    private static final String KEYS = "an https URL, file:PATH or env:NAME of a JWK set or PEM";
    private static final String PLAINTEXT = "; http needs allow-plaintext: true";
    private static final String CLAIM = "a claim's name, e.g. sub or realm_access.roles";
    private static final Set<String> PUBLIC =
            Set.of("RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA");
    private static final Set<String> SECRET = Set.of("HS256", "HS384", "HS512");

    private JwtReader() {}

    static Optional<Credential> read(MappingReader fields) {
        List<String> issuers = fields.oneOrMore("issuer", ISSUER, ValueParsers::nonEmptyHeaderValue);
        if (!fields.has("issuer")) {
            fields.missing("issuer", ISSUER);
        } else if (fields.json("issuer") instanceof SyntaxNode.Sequence list
                && list.items().isEmpty()) {
            fields.mistake("issuer", "is empty", ISSUER);
        }
        TokenKeys keys = keys(fields, issuers);
        Credential.Jwt jwt = new Credential.Jwt(
                issuers,
                fields.oneOrMore("audience", AUDIENCE, ValueParsers::nonEmptyHeaderValue),
                keys,
                algorithms(fields, keys),
                fields.value("leeway", JwtReader::leeway, "a duration of at most 5m")
                        .orElse(LEEWAY),
                requiredClaims(fields),
                fields.value("max-age", JwtReader::maxAge, "a duration from 1s"),
                fields.value("typ", ValueParsers::mediaWord, "a type such as at+jwt"),
                fields.child("from", FROM).flatMap(JwtReader::place),
                mapping(fields));
        fields.end();
        return Optional.of(jwt);
    }

    private static TokenKeys keys(MappingReader fields, List<String> issuers) {
        boolean plaintext = fields.flag("allow-plaintext", false);
        Optional<URI> document = fields.value("discovery", text -> url(text, plaintext), ServerUrls.SECURE + PLAINTEXT);
        Optional<SecretRef> trust = fields.value("trust", ValueParsers::secretRef, ValueParsers.SECRET);
        Optional<TokenKeys> listed = fields.value("jwks", text -> published(text, trust, plaintext), KEYS + PLAINTEXT);
        Optional<TokenKeys> secret = CredentialReader.secret(fields).map(TokenKeys.Shared::new);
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
        Optional<TokenKeys> kept = ValueParsers.secretRef(text).map(TokenKeys.Kept::new);
        return kept.or(() -> url(text, plaintext).map(uri -> new TokenKeys.Published(uri, trust)));
    }

    /** The algorithms must match the key type: public key or shared secret. */
    private static List<String> algorithms(MappingReader fields, TokenKeys keys) {
        Set<String> suitable = keys instanceof TokenKeys.Shared ? SECRET : PUBLIC;
        String expected =
                "one of " + String.join(", ", suitable.stream().sorted().toList());
        List<String> named = fields.words(
                "algorithms", expected, text -> suitable.contains(text) ? Optional.of(text) : Optional.empty());
        if (fields.has("algorithms") && named.isEmpty()) {
            fields.mistake("algorithms", "is empty", expected);
        }
        return named;
    }

    private static Optional<Duration> leeway(String text) {
        return Units.duration(text).filter(leeway -> leeway.compareTo(MAX_LEEWAY) <= 0);
    }

    private static Optional<Duration> maxAge(String text) {
        return Units.duration(text).filter(age -> age.toSeconds() >= 1);
    }

    static Map<String, String> requiredClaims(MappingReader fields) {
        Map<String, String> claims = new LinkedHashMap<>();
        fields.pairs(
                "required-claims",
                "claims and their required values",
                (claim, value, place) -> claims.put(claim, Unicode.normalize(value)));
        return claims;
    }

    static Optional<TokenPlace> place(MappingReader fields) {
        Optional<TokenPlace> header = fields.value("header", ValueParsers::headerName, ValueParsers.FIELD)
                .map(name -> new TokenPlace(Place.HEADER, name));
        Optional<TokenPlace> cookie = fields.value("cookie", ValueParsers::headerName, "a cookie's name")
                .map(name -> new TokenPlace(Place.COOKIE, name));
        Optional<TokenPlace> query = fields.value("query", ValueParsers::queryName, "a query parameter's name")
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
        Optional<MappingReader> consumer = fields.child("consumer", "{ claim: NAME, required: true }");
        String claim = consumer.flatMap(child -> child.value("claim", ValueParsers::claim, CLAIM))
                .orElse(usual.consumer());
        boolean required = consumer.flatMap(child -> child.value("required", ValueParsers::bool, ValueParsers.TRUTH))
                .orElse(false);
        boolean byName = consumer.flatMap(child -> child.value("by-name", ValueParsers::bool, ValueParsers.TRUTH))
                .orElse(true);
        consumer.ifPresent(MappingReader::end);
        return new ClaimMapping(
                claim,
                required,
                byName,
                fields.value("scopes-claim", ValueParsers::claim, CLAIM).orElse(usual.scopes()),
                fields.value("groups-claim", ValueParsers::claim, CLAIM));
    }
}
