package io.weir.node.auth.token;

import io.weir.config.model.Credential;
import io.weir.node.auth.decide.TokenRules;
import io.weir.node.auth.decide.TokenRules.TokenVerdict;
import io.weir.node.auth.token.IdentityProviders.FetchCounters;
import io.weir.node.state.CallContext;
import io.weir.node.state.CoreContext;
import io.weir.node.state.HttpCalls;
import io.weir.node.support.LogThrottle;
import io.weir.policy.api.DenialReason;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.support.Claims;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Validates tokens by introspection (RFC 7662). Coalesces concurrent calls and caches results. If the issuer does not
 * respond, a token is neither valid nor invalid.
 */
final class Introspector implements TokenValidator {
    private static final Logger LOG = LoggerFactory.getLogger(Introspector.class);
    private static final int REMEMBERED = TokenCache.sizeForHeap(16 * 1024);
    private static final int REFUSALS_REMEMBERED = 4 * 1024;
    /** Limit on concurrent calls. */
    private static final int MAX_CONCURRENT_CALLS = 1_000;

    private static final class Refusal extends TokenCache.Entry {
        private final long untilSeconds;
        private final Outcome.Bad outcome;

        Refusal(byte[] hash, long untilSeconds, Outcome.Bad outcome) {
            super(hash, untilSeconds);
            this.untilSeconds = untilSeconds;
            this.outcome = outcome;
        }
    }

    private final Credential.Introspection policy;
    private final ProviderClient calls;
    private final TokenClock clock;
    private final FetchCounters counters;
    private final TokenRules rules;
    private final long cacheSeconds;
    private final TokenCache<VerifiedToken> active = new TokenCache<>(REMEMBERED);
    private final TokenCache<Refusal> inactive = new TokenCache<>(REFUSALS_REMEMBERED);
    private final Map<ByteBuffer, List<Consumer<Outcome>>> pending = new ConcurrentHashMap<>();
    private final AtomicInteger activeCalls = new AtomicInteger();
    private final LogThrottle failures = new LogThrottle();

    Introspector(Credential.Introspection policy, ProviderClient calls, TokenClock clock, FetchCounters counters) {
        this.policy = policy;
        this.calls = calls;
        this.clock = clock;
        this.counters = counters;
        this.rules = new TokenRules(List.of(), new HashSet<>(policy.audience()), policy.requiredClaims(), 0, 0, "");
        this.cacheSeconds = policy.cache().toSeconds();
    }

    @Override
    public @Nullable VerifiedToken cached(byte[] hash) {
        VerifiedToken token = active.find(hash);
        return token != null && token.isValidAt(clock.seconds()) ? token : null;
    }

    @Override
    public @Nullable Outcome verify(byte[] hash, byte[] token, Executor loop, Consumer<Outcome> then) {
        return verify(hash, token, loop, CallContext.NONE, then);
    }

    @Override
    public @Nullable Outcome verifyFor(FilterContext exchange, byte[] hash, byte[] token, Consumer<Outcome> then) {
        return verify(hash, token, exchange.loop(), CoreContext.of(exchange).callContext(), then);
    }

    private @Nullable Outcome verify(
            byte[] hash, byte[] token, Executor loop, CallContext context, Consumer<Outcome> then) {
        if (token.length > MAX_LENGTH || token.length == 0) {
            return new Outcome.Bad(DenialReason.TOKEN_MALFORMED);
        }
        Refusal refusal = inactive.find(hash);
        if (refusal != null && clock.seconds() < refusal.untilSeconds) {
            return refusal.outcome;
        }
        boolean[] first = new boolean[1];
        boolean room = activeCalls.get() < MAX_CONCURRENT_CALLS;
        List<Consumer<Outcome>> joined = pending.compute(ByteBuffer.wrap(hash), (same, waiting) -> {
            first[0] = waiting == null;
            List<Consumer<Outcome>> those = waiting == null && room ? new ArrayList<>(1) : waiting;
            if (those != null) {
                those.add(outcome -> loop.execute(() -> then.accept(outcome)));
            }
            return those;
        });
        if (joined == null) {
            return Outcome.UNKNOWN;
        }
        if (first[0]) {
            introspect(hash, token, context);
        }
        return null;
    }

    private void introspect(byte[] hash, byte[] token, CallContext context) {
        activeCalls.incrementAndGet();
        try {
            calls.within(context)
                    .postWithin(
                            policy.endpoint(),
                            Map.of(
                                    "token",
                                    new String(token, StandardCharsets.ISO_8859_1),
                                    "token_type_hint",
                                    "access_token"),
                            new ProviderClient.Client(policy.clientId(), policy.clientSecret(), policy.clientAuth()),
                            policy.trust(),
                            policy.timeout())
                    .whenComplete((reply, failure) -> onResponse(hash, reply, failure));
        } catch (RuntimeException e) {
            onResponse(hash, null, e);
        }
    }

    private void onResponse(byte[] hash, HttpCalls.@Nullable Reply reply, @Nullable Throwable failure) {
        Outcome outcome = reply == null ? Outcome.UNKNOWN : outcome(hash, reply.body());
        activeCalls.decrementAndGet();
        counters.count(!(outcome instanceof Outcome.Unknown));
        if (outcome instanceof Outcome.Unknown) {
            logFailure(failure == null ? "the introspection response is invalid" : KeySource.reason(failure));
        }
        List<Consumer<Outcome>> waiting = pending.remove(ByteBuffer.wrap(hash));
        if (waiting != null) {
            waiting.forEach(one -> one.accept(outcome));
        }
    }

    private void logFailure(String reason) {
        if (failures.tryAcquire()) {
            LOG.warn("{} cannot introspect tokens: {}", policy.endpoint(), reason);
        }
    }

    private Outcome outcome(byte[] hash, byte[] body) {
        Map<String, Object> claims = StrictJson.object(body);
        if (claims == null || !(claims.get("active") instanceof Boolean isActive)) {
            return Outcome.UNKNOWN;
        }
        long now = clock.seconds();
        DenialReason flaw = isActive ? denialReason(claims, now) : DenialReason.TOKEN_INACTIVE;
        if (flaw != null) {
            Outcome.Bad outcome = new Outcome.Bad(flaw);
            inactive.put(new Refusal(hash, now + cacheSeconds, outcome), now);
            return outcome;
        }
        VerifiedToken token = new Introspected(hash, claims, times(claims, now));
        active.put(token, now);
        return new Outcome.Good(token);
    }

    /** A cached result; the token itself may be valid for longer. */
    private static final class Introspected extends VerifiedToken {
        private final long endMillis;

        Introspected(byte[] hash, Map<String, Object> claims, TokenVerdict.Valid times) {
            super(hash, claims, times);
            Long end = Claims.seconds(claims.get("exp"));
            endMillis = end == null ? Long.MAX_VALUE : millis(end);
        }

        @Override
        public long endMillis() {
            return endMillis;
        }
    }

    /** The reason to reject an active token (not meant for this gateway, or expired), or null. */
    private @Nullable DenialReason denialReason(Map<String, Object> claims, long now) {
        boolean foreign = policy.issuer().isPresent()
                && claims.containsKey("iss")
                && !policy.issuer().get().equals(claims.get("iss"));
        if (foreign) {
            return DenialReason.TOKEN_ISSUER;
        }
        TokenVerdict verdict = rules.validate("", ending(claims, now));
        if (verdict instanceof TokenVerdict.Invalid bad) {
            return bad.reason();
        }
        TokenVerdict.Valid good = (TokenVerdict.Valid) verdict;
        if (good.holdsAt(now)) {
            return null;
        }
        return now < good.fromSeconds() ? DenialReason.TOKEN_NOT_YET_VALID : DenialReason.TOKEN_EXPIRED;
    }

    /** The validity period of a token that passed {@link #denialReason}. */
    private TokenVerdict.Valid times(Map<String, Object> claims, long now) {
        TokenVerdict.Valid good = (TokenVerdict.Valid) rules.validate("", ending(claims, now));
        return new TokenVerdict.Valid(good.fromSeconds(), Math.min(good.untilSeconds(), now + cacheSeconds));
    }

    private Map<String, Object> ending(Map<String, Object> claims, long now) {
        Map<String, Object> ending = new HashMap<>(claims);
        ending.putIfAbsent("exp", now + Math.max(1, cacheSeconds));
        return ending;
    }
}
