package io.weir.node.filter.auth;

import io.weir.config.model.Credential;
import io.weir.config.model.Credential.Place;
import io.weir.config.model.Credential.TokenPlace;
import io.weir.node.filter.auth.Authenticator.AuthenticatorContext;
import io.weir.node.filter.auth.Authenticator.CredentialStripper;
import io.weir.node.filter.auth.token.TokenValidator;
import io.weir.node.filter.auth.token.VerifiedToken;
import io.weir.node.state.Revocations;
import io.weir.policy.api.DenialReason;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.Identity;
import io.weir.policy.api.Identity.CredentialLifetime;
import io.weir.policy.api.support.Claims;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.Cookies;
import io.weir.protocol.http.value.QueryBytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * Authenticates bearer tokens (RFC 6750). A cached token costs one hash and two lookups, without allocation; a new one
 * is validated first.
 */
final class TokenAuthenticator implements Authenticator {
    private static final String JWT = "jwt";
    private static final String INTROSPECTION = "introspection";
    private static final Object NOTHING = new Object();

    private final TokenLocation location;
    private final TokenValidator judge;
    private final TokenIdentities identities;
    private final Revocations revocations;

    private TokenAuthenticator(
            TokenLocation location, TokenValidator judge, TokenIdentities identities, Revocations revocations) {
        this.location = location;
        this.judge = judge;
        this.identities = identities;
        this.revocations = revocations;
    }

    /** For signed tokens (RFC 7519): a new one is verified on a worker. */
    static TokenAuthenticator of(Credential.Jwt jwt, AuthenticatorContext parts) {
        Revocations revocations = parts.ports().revocations();
        return new TokenAuthenticator(
                new TokenLocation(jwt.from(), parts.stripping()),
                parts.ports().providers().validator(jwt),
                new TokenIdentities(
                        parts.consumers(), revocations, claims -> Claims.text(claims, "iss"), jwt.mapping(), JWT),
                revocations);
    }

    /** For tokens validated by introspection (RFC 7662). */
    static TokenAuthenticator of(Credential.Introspection policy, AuthenticatorContext parts) {
        Revocations revocations = parts.ports().revocations();
        String issuer = policy.issuer().orElse("");
        return new TokenAuthenticator(
                new TokenLocation(policy.from(), parts.stripping()),
                parts.ports().providers().validator(policy),
                new TokenIdentities(parts.consumers(), revocations, claims -> issuer, policy.mapping(), INTROSPECTION),
                revocations);
    }

    @Override
    public Result authenticate(FilterContext exchange, AuthCallback later) {
        long range = location.take(exchange);
        if (range == TokenLocation.NONE) {
            return Result.ABSENT;
        }
        int start = (int) (range >>> 32);
        int end = (int) range;
        if (end - start > TokenValidator.MAX_LENGTH) {
            return Result.InvalidCredential.because(DenialReason.TOKEN_MALFORMED);
        }
        byte[] buffer = exchange.head().buffer();
        byte[] hash = Sha256.scratch(buffer, start, end);
        VerifiedToken known = judge.cached(hash);
        if (known != null) {
            return result(known);
        }
        TokenValidator.Outcome outcome = judge.verify(
                hash.clone(),
                Arrays.copyOfRange(buffer, start, end),
                exchange.loop(),
                decided -> later.onResult(result(decided)));
        return outcome == null ? Result.PENDING : result(outcome);
    }

    /** Skips verification. */
    @Override
    public void strip(FilterContext exchange) {
        location.take(exchange);
    }

    @Override
    public void withhold(FilterContext exchange) {
        long range = location.find(exchange.head());
        byte[] buffer = exchange.head().buffer();
        if (range != TokenLocation.NONE
                && judge.isIntendedRecipient(Arrays.copyOfRange(buffer, (int) (range >>> 32), (int) range))) {
            location.take(exchange);
        }
    }

    @Override
    public boolean isRepeated(RequestHead head) {
        return location.isRepeated(head);
    }

    /** Whether the identity comes from a bearer token. */
    static boolean isTokenIdentity(Identity identity) {
        return identity.method().equals(JWT) || identity.method().equals(INTROSPECTION);
    }

    /** RFC 6750 §3. */
    @Override
    public String challenge(boolean wrong) {
        return wrong ? "Bearer realm=\"weir\", error=\"invalid_token\"" : "Bearer realm=\"weir\"";
    }

    private Result result(TokenValidator.Outcome outcome) {
        if (outcome instanceof TokenValidator.Outcome.Good good) {
            return result(good.token());
        }
        return outcome instanceof TokenValidator.Outcome.Bad bad
                ? Result.InvalidCredential.because(bad.reason())
                : Result.UNAVAILABLE;
    }

    /** Cached until the configuration or the revocation list changes. */
    private Result result(VerifiedToken token) {
        long version = revocations.version();
        Object concluded = token.cachedResult(this, version, NOTHING);
        if (concluded instanceof Result known) {
            return known;
        }
        Identity identity = identities.of(token.claims());
        Result result = identity == null
                ? Result.InvalidCredential.because(identities.denial(token.claims()))
                : new Result.ValidCredential(identity.limitedTo(CredentialLifetime.ENDLESS.until(token.endMillis())));
        token.cacheResult(this, version, result);
        return result;
    }

    /** The location of a token in a request, by default {@code Authorization: Bearer} (RFC 6750 §2.1). Immutable. */
    private static final class TokenLocation {
        static final long NONE = -1;

        private static final HeaderName AUTHORIZATION = HeaderName.of("authorization");
        private static final byte[] BEARER = Octets.ascii("bearer");
        private static final byte[] NO_SCHEME = new byte[0];

        private final Place place;
        private final String name;
        private final HeaderName field;
        /** Also matches the spellings that CGI treats as the same header. */
        private final HeaderName spellings;

        private final byte[] parameter;
        private final byte[] scheme;
        private final CredentialStripper stripping;

        TokenLocation(Optional<TokenPlace> from, CredentialStripper stripping) {
            place = from.map(TokenPlace::place).orElse(Place.HEADER);
            name = from.map(TokenPlace::name).orElse("");
            field = from.isEmpty() ? AUTHORIZATION : HeaderName.of(name);
            spellings = HeaderName.loose(field.toString());
            scheme = field.equals(AUTHORIZATION) ? BEARER : NO_SCHEME;
            parameter = name.getBytes(StandardCharsets.UTF_8);
            this.stripping = stripping;
        }

        /** Strips the token and returns its range in the head's buffer, or {@link #NONE}. */
        long take(FilterContext exchange) {
            long range = find(exchange.head());
            if (range != NONE) {
                switch (place) {
                    case HEADER -> stripping.header(exchange, field);
                    case QUERY -> stripping.parameter(exchange, name);
                    case COOKIE -> stripping.cookie(exchange, name);
                }
            }
            if (place == Place.HEADER
                    && scheme.length == 0
                    && AuthSchemes.hasCgiAlias(exchange.head(), field, spellings)) {
                // Never verified, so dropped even if the policy forwards credentials.
                exchange.request().removeClientHeader(spellings);
            }
            return range;
        }

        boolean isRepeated(RequestHead head) {
            return switch (place) {
                case HEADER -> AuthSchemes.isRepeated(head, field) || AuthSchemes.hasCgiAlias(head, field, spellings);
                case QUERY -> QueryBytes.isRepeated(head.buffer(), head.queryStart(), head.queryEnd(), parameter);
                case COOKIE -> Cookies.isRepeated(head, name);
            };
        }

        /** Like {@link #take}, without stripping. */
        long find(RequestHead head) {
            return switch (place) {
                case HEADER -> AuthSchemes.find(head, field, scheme);
                case QUERY -> QueryBytes.find(head.buffer(), head.queryStart(), head.queryEnd(), parameter);
                case COOKIE -> Cookies.range(head, name);
            };
        }
    }
}
