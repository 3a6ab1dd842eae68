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
import java.util.regex.Pattern;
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

    /** How far the issuer's clock may be ahead. The end of a token gets no leeway. */
    private static final long LEEWAY_SECONDS = 30;

    /** Some servers write these as null if the token has none. */
    private static final List<String> OPTIONAL = List.of("exp", "nbf", "iat", "iss");

    /** Where servers name the kind of a token. */
    private static final List<String> KINDS = List.of("token_type", "token_use", "typ");

    private static final Pattern REFRESH = Pattern.compile("refresh([_ ]?token)?|offline", Pattern.CASE_INSENSITIVE);

    private static final class Refusal extends TokenCache.Entry {
        private final TokenVerdict.Valid times;
        private final Outcome.Bad outcome;

        Refusal(byte[] hash, long fromSeconds, long untilSeconds, Outcome.Bad outcome) {
            super(hash, untilSeconds);
            this.times = new TokenVerdict.Valid(fromSeconds, untilSeconds);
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
    private final PackedToken.BusyTokens busy;
    private final TokenCache<Refusal> inactive = new TokenCache<>(REFUSALS_REMEMBERED);
    private final Map<ByteBuffer, List<Consumer<Outcome>>> pending = new ConcurrentHashMap<>();
    private final AtomicInteger activeCalls = new AtomicInteger();
    private final LogThrottle failures = new LogThrottle();

    Introspector(Credential.Introspection policy, ProviderClient calls, TokenClock clock, FetchCounters counters) {
        this.policy = policy;
        this.calls = calls;
        this.clock = clock;
        this.busy = new PackedToken.BusyTokens(REMEMBERED, clock);
        this.counters = counters;
        this.rules = new TokenRules(
                List.of(),
                new HashSet<>(policy.audience()),
                policy.requiredClaims(),
                0,
                0,
                "",
                policy.mapping().trustsEmail(),
                policy.acceptsBound());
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
        if (refusal != null && refusal.times.holdsAt(clock.seconds())) {
            return refusal.outcome;
        }
        boolean[] first = new boolean[1];
        boolean room = activeCalls.get() < MAX_CONCURRENT_CALLS;
        List<Consumer<Outcome>> joined = pending.compute(ByteBuffer.wrap(hash), (_, waiting) -> {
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
        OPTIONAL.forEach(name -> claims.remove(name, null));
        long now = clock.seconds();
        if (!isActive || isOfOtherIssuer(claims)) {
            return reject(hash, isActive ? DenialReason.TOKEN_ISSUER : DenialReason.TOKEN_INACTIVE, now, cacheSeconds);
        }
        if (isRefreshToken(claims)) {
            return reject(hash, DenialReason.TOKEN_TYPE, now, cacheSeconds);
        }
        TokenVerdict verdict = rules.validate("", ending(claims, now));
        if (verdict instanceof TokenVerdict.Invalid bad) {
            return reject(hash, bad.reason(), now, cacheSeconds);
        }
        TokenVerdict.Valid times = (TokenVerdict.Valid) verdict;
        if (now >= times.untilSeconds()) {
            return reject(hash, DenialReason.TOKEN_EXPIRED, now, cacheSeconds);
        }
        if (now + LEEWAY_SECONDS < times.fromSeconds()) {
            long wait = times.fromSeconds() - LEEWAY_SECONDS - now;
            return reject(hash, DenialReason.TOKEN_NOT_YET_VALID, now, Math.min(wait, cacheSeconds));
        }
        // If the clock is set back, the issuer is asked again.
        VerifiedToken token = new Introspected(
                hash,
                claims,
                new TokenVerdict.Valid(now - LEEWAY_SECONDS, Math.min(times.untilSeconds(), now + cacheSeconds)),
                busy);
        active.put(token, now);
        return new Outcome.Good(token, token.claims());
    }

    private Outcome reject(byte[] hash, DenialReason reason, long now, long forSeconds) {
        Outcome.Bad outcome = new Outcome.Bad(reason);
        inactive.put(new Refusal(hash, now, now + forSeconds, outcome), now);
        return outcome;
    }

    /** A cached result; the token itself may be valid for longer. */
    private static final class Introspected extends PackedToken {
        private final long endMillis;

        Introspected(byte[] hash, Map<String, Object> claims, TokenVerdict.Valid times, BusyTokens busy) {
            super(hash, StrictJson.bytes(claims), times, busy);
            Long end = Claims.seconds(claims.get("exp"));
            endMillis = end == null ? Long.MAX_VALUE : millis(end);
        }

        @Override
        public long endMillis() {
            return endMillis;
        }
    }

    /** Issuers report refresh tokens as active too (RFC 7662 §2.1), but those are not meant for backends. */
    private static boolean isRefreshToken(Map<String, Object> claims) {
        return KINDS.stream()
                .anyMatch(name -> REFRESH.matcher(Claims.text(claims, name)).matches());
    }

    private boolean isOfOtherIssuer(Map<String, Object> claims) {
        return policy.issuer().isPresent()
                && claims.containsKey("iss")
                && !policy.issuer().get().equals(claims.get("iss"));
    }

    private Map<String, Object> ending(Map<String, Object> claims, long now) {
        Map<String, Object> ending = new HashMap<>(claims);
        ending.putIfAbsent("exp", now + Math.max(1, cacheSeconds));
        return ending;
    }
}
