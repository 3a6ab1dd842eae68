package io.weir.node.issuer;

import io.weir.config.model.Policy;
import io.weir.config.model.Reach;
import io.weir.config.model.TokenIssuer;
import io.weir.config.parse.AuthenticateReader;
import io.weir.config.parse.MappingReader;
import io.weir.config.parse.ServerUrls;
import io.weir.config.parse.Units;
import io.weir.config.parse.ValueType;
import io.weir.config.parse.ValueTypes;
import io.weir.node.issuer.decide.KeyRing;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The settings of {@code token-endpoint}.
 *
 * @param audience not empty
 * @param lifetime of tokens
 * @param keyRotation how long each key signs
 */
public record TokenEndpoint(
        String name,
        String issuer,
        List<String> audience,
        Duration lifetime,
        Duration keyRotation,
        String keySet,
        Optional<Policy.FailedLoginLimit> failureLimit)
        implements Policy, TokenIssuer {
    private static final String ISSUER = "the public URL of the issuer, such as https://api.example.com/oauth: "
            + ServerUrls.SECURE + ", with letters, digits and -._~ in its path";
    private static final String AUDIENCE = "the aud of the tokens, a string or a list of strings";

    static TokenEndpoint read(String name, MappingReader fields) {
        String issuer = fields.about("The `iss` of the tokens. Clients must reach the gateway at"
                        + " this URL. It needs `https`, except on loopback.")
                .required("issuer", ValueTypes.URL.parsedBy(TokenEndpoint::issuer, ISSUER), "https://localhost");
        List<String> audience = fields.about("The `aud` of the tokens.", "the issuer")
                .oneOrMore("audience", ValueTypes.ASCII.expecting(AUDIENCE));
        if (fields.isEmptyList("audience")) {
            fields.mistake("audience", "is empty", AUDIENCE);
        }
        Duration lifetime = fields.about("How long a token is valid. It is shorter if the API key expires sooner.")
                .valueOr(
                        "lifetime",
                        ValueType.duration(Duration.ofSeconds(10), Duration.ofHours(24)),
                        Duration.ofMinutes(15));
        Duration rotation = fields.about(
                        "How long each [signing key](reference/token-endpoint.md#signing-keys) is used. It must"
                                + " not be shorter than `lifetime`.")
                .valueOr(
                        "key-rotation",
                        ValueType.duration(Duration.ofMinutes(1), Duration.ofDays(365)),
                        Duration.ofDays(30));
        if (rotation.compareTo(lifetime) < 0) {
            fields.mistake("key-rotation", "is shorter than lifetime", "at least " + Units.duration(lifetime));
        }
        TokenEndpoint endpoint = new TokenEndpoint(
                name,
                issuer,
                audience.isEmpty() ? List.of(issuer) : List.copyOf(audience),
                lifetime,
                rotation,
                fields.about("Another name replaces all signing keys at once, so"
                                + " that no earlier token is accepted any more.")
                        .valueOr("key-set", ValueTypes.NAME, "default"),
                AuthenticateReader.failureLimit(fields));
        fields.end();
        return endpoint;
    }

    /** Its path becomes part of the paths of routes. */
    private static Optional<String> issuer(String text) {
        return ServerUrls.secure(text)
                .filter(url -> url.getRawPath().matches("(/(?!\\.\\.?(/|$))[\\w.~-]+){0,20}/?"))
                .map(_ -> text);
    }

    /** Its tokens pass wherever their issuer and one of their audiences is accepted. */
    @Override
    public List<?> powers() {
        return audience.stream().map(one -> List.of(issuer, one)).toList();
    }

    @Override
    public Policy withFailureScope(Reach usual) {
        return new TokenEndpoint(
                name,
                issuer,
                audience,
                lifetime,
                keyRotation,
                keySet,
                failureLimit.map(own -> own.withDefaultScope(usual)));
    }

    KeyRing.Terms terms() {
        return new KeyRing.Terms(lifetime.toSeconds(), keyRotation.toSeconds());
    }

    /** That of the issuer, without a slash at its end. */
    String path() {
        return URI.create(issuer).getRawPath().replaceFirst("/$", "");
    }

    /** The URL of a path on the issuer's host. */
    String url(String path) {
        return URI.create(issuer).resolve(path).toString();
    }
}
