package io.weir.node.auth;

import io.weir.config.model.Credential;
import io.weir.node.auth.Authenticator.AuthenticatorContext;
import io.weir.node.auth.token.OwnIssuer;
import io.weir.node.auth.token.TokenValidator;
import io.weir.node.auth.token.VerifiedToken;
import io.weir.node.state.CoreContext;
import io.weir.policy.api.DenialReason;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.Identity;
import io.weir.policy.api.Identity.CredentialLifetime;
import io.weir.policy.api.support.Claims;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.RequestHead;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates bearer tokens (RFC 6750). A busy token costs one hash and two lookups, without allocation. The claims of
 * another cached one are parsed again, and a new one is validated first.
 */
public final class TokenAuthenticator implements Authenticator, CoreContext.AcceptedToken {
    private static final String JWT = "jwt";
    private static final String INTROSPECTION = "introspection";
    private static final Object NOTHING = new Object();

    private final CredentialLocation location;
    private final TokenValidator judge;
    private final TokenIdentities identities;
    private final Revocations revocations;
    private final ConsumerIndex consumers;
    private final Map<String, OwnIssuer> ownIssuers;

    private TokenAuthenticator(
            CredentialLocation location, TokenValidator judge, TokenIdentities identities, AuthenticatorContext parts) {
        this.location = location;
        this.judge = judge;
        this.identities = identities;
        revocations = parts.ports().revocations();
        consumers = parts.consumers();
        ownIssuers = parts.issuers();
    }

    /** For signed tokens (RFC 7519): a new one is verified on a worker. */
    static TokenAuthenticator of(Credential.Jwt jwt, AuthenticatorContext parts) {
        Revocations revocations = parts.ports().revocations();
        return new TokenAuthenticator(
                CredentialLocation.ofToken(jwt.from(), parts.stripping()),
                parts.ports()
                        .providers()
                        .validator(jwt, parts.issuers(), parts.ports().mayCallServers()),
                new TokenIdentities(
                        parts.consumers(), revocations, claims -> Claims.text(claims, "iss"), jwt.mapping(), JWT),
                parts);
    }

    /** For tokens validated by introspection (RFC 7662). */
    static TokenAuthenticator of(Credential.Introspection policy, AuthenticatorContext parts) {
        Revocations revocations = parts.ports().revocations();
        String issuer = policy.issuer().orElse("");
        return new TokenAuthenticator(
                CredentialLocation.ofToken(policy.from(), parts.stripping()),
                parts.ports().providers().validator(policy),
                new TokenIdentities(parts.consumers(), revocations, _ -> issuer, policy.mapping(), INTROSPECTION)
                        .withDefaultIssuer(
                                parts.severalServers() || policy.mapping().isPerIssuer()
                                        ? policy.issuerOrServer()
                                        : ""),
                parts);
    }

    @Override
    public Result authenticate(FilterContext exchange, AuthCallback later) {
        long range = location.take(exchange);
        if (range == CredentialLocation.NONE) {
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
            return result(known, null, exchange);
        }
        TokenValidator.Outcome outcome = judge.verifyFor(
                exchange,
                hash.clone(),
                Arrays.copyOfRange(buffer, start, end),
                decided -> later.onResult(result(decided, exchange)));
        return outcome == null ? Result.PENDING : result(outcome, exchange);
    }

    /** Skips verification. */
    @Override
    public void strip(FilterContext exchange) {
        location.take(exchange);
    }

    /** Whether both read the same token of this request. */
    boolean readsSameToken(TokenAuthenticator other, RequestHead head) {
        return location.find(head) == other.location.find(head);
    }

    @Override
    public void withhold(FilterContext exchange) {
        long range = location.find(exchange.head());
        byte[] buffer = exchange.head().buffer();
        if (range != CredentialLocation.NONE
                && judge.isIntendedRecipient(Arrays.copyOfRange(buffer, (int) (range >>> 32), (int) range))) {
            location.take(exchange);
        }
    }

    @Override
    public boolean isRepeated(RequestHead head) {
        return location.isRepeated(head);
    }

    @Override
    public String readFrom(RequestHead head) {
        long range = location.find(head);
        return head.text((int) (range >>> 32), (int) range);
    }

    /** Whether the identity comes from a bearer token. */
    public static boolean isTokenIdentity(Identity identity) {
        return identity.method().equals(JWT) || identity.method().equals(INTROSPECTION);
    }

    /** RFC 6750 §3. */
    @Override
    public String challenge(boolean wrong) {
        return wrong ? "Bearer realm=\"weir\", error=\"invalid_token\"" : "Bearer realm=\"weir\"";
    }

    private Result result(TokenValidator.Outcome outcome, FilterContext exchange) {
        if (outcome instanceof TokenValidator.Outcome.Good good) {
            return result(good.token(), good.claims(), exchange);
        }
        return outcome instanceof TokenValidator.Outcome.Bad bad
                ? Result.InvalidCredential.because(bad.reason())
                : Result.UNAVAILABLE;
    }

    /**
     * A busy token keeps it until the configuration, a stored consumer or the revocation list changes.
     *
     * @param parsed the claims of a token that has just been verified
     */
    private Result result(VerifiedToken token, @Nullable Map<String, Object> parsed, FilterContext exchange) {
        long version = revocations.version();
        Object concluded = token.cachedResult(this, version, NOTHING);
        if (concluded == NOTHING) {
            Map<String, Object> claims = parsed != null ? parsed : token.claims();
            OwnIssuer own = ownIssuers.get(Claims.text(claims, "iss"));
            if (own != null && own.publicKeys().isEmpty()) {
                return Result.UNAVAILABLE;
            }
            concluded = own == null ? ofOtherIssuer(token, claims) : ofOwnIssuer(token, claims, own);
            token.cacheResult(this, version, concluded);
        }
        if (concluded instanceof ForKey bound) {
            Result ofKey = consumers.use(bound.key, exchange.log());
            return ofKey instanceof Result.ValidCredential ? bound.result : ofKey;
        }
        return (Result) concluded;
    }

    private Result ofOtherIssuer(VerifiedToken token, Map<String, Object> claims) {
        Identity identity = identities.of(claims);
        return identity == null
                ? Result.InvalidCredential.because(identities.denial(claims))
                : new Result.ValidCredential(identity.limitedTo(CredentialLifetime.ENDLESS.until(token.endMillis())));
    }

    /** Such a token stands for an API key. It has the key's consumer, ends with the key, and loses the scopes that the key loses. */
    private Object ofOwnIssuer(VerifiedToken token, Map<String, Object> claims, OwnIssuer issuer) {
        ConsumerIndex.Key key = consumers.keyOf(Claims.text(claims, "sub"), issuer.issuedFor(claims));
        if (key == null || identities.isRevoked(claims)) {
            return Result.InvalidCredential.because(DenialReason.REVOKED);
        }
        Identity owner = key.identity();
        Set<String> scopes = new LinkedHashSet<>(Claims.words(claims, "scope"));
        scopes.retainAll(owner.scopes());
        CredentialLifetime lifetime = owner.lifetime()
                .and(revocations.lifetime(Revocations.Kind.TOKEN, Claims.text(claims, "jti")))
                .until(token.endMillis());
        return new ForKey(
                key,
                new Result.ValidCredential(
                        new Identity(owner.consumer(), JWT, scopes, claims, owner.requestLines(), lifetime)));
    }

    /** A result that holds while the key is valid. */
    private record ForKey(ConsumerIndex.Key key, Result result) {}
}
