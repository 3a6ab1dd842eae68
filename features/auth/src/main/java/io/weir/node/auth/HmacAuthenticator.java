package io.weir.node.auth;

import io.weir.config.model.Credential;
import io.weir.node.auth.Authenticator.AuthenticatorContext;
import io.weir.node.auth.FailedLoginLimiter.FailedLogin;
import io.weir.node.auth.signature.decide.ContentDigest;
import io.weir.node.auth.signature.decide.HmacInput;
import io.weir.node.auth.signature.decide.HmacInput.HmacRequirements;
import io.weir.node.auth.signature.decide.SignedRequest;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.RequestHead;
import java.util.EnumSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Verifies headers signed with a shared secret, as in draft-cavage-http-signatures and Kong. Follows the same rules as
 * message signatures.
 */
final class HmacAuthenticator implements Authenticator {
    private static final HeaderName AUTHORIZATION = HeaderName.of("authorization");
    private static final HeaderName PROXY_AUTHORIZATION = HeaderName.of("proxy-authorization");
    private static final byte[] HMAC = {'h', 'm', 'a', 'c'};
    private static final byte[] SIGNATURE = {'s', 'i', 'g', 'n', 'a', 't', 'u', 'r', 'e'};

    /**
     * In seconds. With replay protection, a starting node must reject requests dated up to this far ahead, because they
     * may have been seen before.
     */
    private static final long MAX_AHEAD_ONCE = 10;

    private final Credential.Hmac policy;
    private final HmacRequirements terms;
    private final SignatureKeys keys;
    private final AuthenticatorContext parts;

    HmacAuthenticator(Credential.Hmac policy, AuthenticatorContext parts) {
        this.policy = policy;
        this.parts = parts;
        long skew = policy.clockSkew().toSeconds();
        long ahead = policy.replay() == Credential.Replay.REFUSE ? Math.min(skew, MAX_AHEAD_ONCE) : skew;
        terms = new HmacRequirements(policy.headers(), skew, ahead);
        keys = new SignatureKeys(parts, EnumSet.copyOf(policy.algorithms()), "hmac");
    }

    @Override
    public Result authenticate(FilterContext exchange, AuthCallback later) {
        RequestHead head = exchange.head();
        long range = find(head);
        if (range < 0) {
            return Result.ABSENT;
        }
        strip(exchange);
        int start = (int) (range >>> 32);
        int end = (int) range;
        HmacInput input = HmacInput.parse(head.text(start, end));
        SignedRequest request =
                new SignedRequest(head, exchange.isSecure(), exchange.body().length() > 0);
        byte[] base =
                input != null && terms.accept(input, request, exchange.clock().millis() / 1000)
                        ? input.base(request)
                        : null;
        if (input == null || base == null) {
            return Result.WRONG;
        }
        if (parts.guesses().rejectIfBlocked(exchange, "")) {
            return Result.RESPONDED;
        }
        FailedLogin guess = new FailedLogin("", start, end);
        SignedRequestCheck.Claim claim = claim(input, base, request, guess);
        boolean mustBeEmpty = exchange.body().length() < 0
                && !terms.accept(input, request.withBody(), exchange.clock().millis() / 1000);
        return new SignedRequestCheck(exchange, later, parts, mustBeEmpty ? claim.withoutBody() : claim).begin();
    }

    /** As in Kong, {@code Proxy-Authorization} comes first and leaves {@code Authorization} to the backend. */
    private static HeaderName header(RequestHead head) {
        return find(head, PROXY_AUTHORIZATION) < 0 ? AUTHORIZATION : PROXY_AUTHORIZATION;
    }

    private static long find(RequestHead head) {
        return find(head, header(head));
    }

    private static long find(RequestHead head, HeaderName header) {
        long range = AuthSchemes.find(head, header, HMAC);
        return range < 0 ? AuthSchemes.find(head, header, SIGNATURE) : range;
    }

    private SignedRequestCheck.Claim claim(HmacInput input, byte[] base, SignedRequest request, FailedLogin guess) {
        return new SignedRequestCheck.Claim(
                keys.candidates(input.keyId(), input.algorithm()),
                base,
                () -> input.otherBases(request),
                input.signature(),
                body(input, request),
                policy.mostBodyBytes(),
                mark(input, base, request),
                guess);
    }

    /** Every signed digest must match the body. */
    private static @Nullable Predicate<byte[]> body(HmacInput input, SignedRequest request) {
        boolean old = input.covers("digest");
        boolean current = input.covers("content-digest");
        String oldDigest = request.field("digest");
        String digest = request.field("content-digest");
        return !old && !current
                ? null
                : body -> (!old || ContentDigest.matchesLegacy(oldDigest, body))
                        && (!current || ContentDigest.matches(digest, body));
    }

    private ReplayDetector.@Nullable Mark mark(HmacInput input, byte[] base, SignedRequest request) {
        if (policy.replay() != Credential.Replay.REFUSE) {
            return null;
        }
        long date = HmacRequirements.date(input, request);
        return ReplayMarks.of(input.keyId(), base, date, terms.aheadSeconds(), date + terms.skewSeconds() + 1);
    }

    @Override
    public void strip(FilterContext exchange) {
        if (find(exchange.head(), PROXY_AUTHORIZATION) >= 0) {
            parts.stripping().header(exchange, PROXY_AUTHORIZATION);
        }
        if (find(exchange.head(), AUTHORIZATION) >= 0) {
            parts.stripping().header(exchange, AUTHORIZATION);
        }
    }

    @Override
    public void withhold(FilterContext exchange) {
        RequestHead head = exchange.head();
        long range = find(head);
        HmacInput input = range < 0 ? null : HmacInput.parse(head.text((int) (range >>> 32), (int) range));
        if (input != null && keys.contains(input.keyId())) {
            strip(exchange);
        }
    }

    @Override
    public boolean isRepeated(RequestHead head) {
        return AuthSchemes.isRepeated(head, header(head))
                || header(head).equals(PROXY_AUTHORIZATION) && find(head, AUTHORIZATION) >= 0;
    }

    @Override
    public String challenge(boolean wrong) {
        return "hmac realm=\"weir\"";
    }
}
