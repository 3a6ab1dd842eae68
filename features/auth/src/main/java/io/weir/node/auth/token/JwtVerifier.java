package io.weir.node.auth.token;

import com.nimbusds.jose.util.Base64URL;
import io.weir.node.auth.decide.TokenRules;
import io.weir.node.auth.decide.TokenRules.TokenVerdict;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.DenialReason;
import io.weir.policy.api.support.Claims;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the signed tokens of one issuer. A new token is checked on a worker, after waiting for keys if necessary; a
 * cached one costs a hash and a lookup. Thread-safe, never blocks.
 */
final class JwtVerifier implements TokenValidator {
    private static final int REMEMBERED = TokenCache.sizeForHeap(32 * 1024);
    private static final int MIN_REMEMBERED = 8;
    private static final int MAX_OF_ISSUER_LENGTH = 256 * 1024;
    private static final int REFUSALS_REMEMBERED = 4 * 1024;
    private static final long REFUSED_FOR_SECONDS = 60;

    /** A token that was rejected under this key set. */
    private static final class Refusal extends TokenCache.Entry {
        private final KeySet keys;
        private final Outcome.Bad outcome;
        private final TokenVerdict.Valid times;

        Refusal(byte[] hash, long nowSeconds, KeySet keys, Outcome.Bad outcome) {
            super(hash, nowSeconds + REFUSED_FOR_SECONDS);
            this.times = new TokenVerdict.Valid(nowSeconds, nowSeconds + REFUSED_FOR_SECONDS);
            this.keys = keys;
            this.outcome = outcome;
        }
    }

    /** A pending verification and its callback. */
    private record PendingVerification(byte[] hash, Jws token, Executor loop, Consumer<Outcome> then) {
        void complete(Outcome outcome) {
            then.accept(outcome);
        }
    }

    private final IssuerKeys source;
    private final Set<String> algorithms;
    private final TokenRules rules;
    private final BoundedWork workers;
    private final TokenClock clock;
    private final int longest;
    private final TokenCache<SignedToken> verified;
    private final PackedToken.BusyTokens busy;
    private final TokenCache<Refusal> refused = new TokenCache<>(REFUSALS_REMEMBERED);

    /** @param algorithms that may have signed tokens; empty: those that suit the keys */
    JwtVerifier(IssuerKeys source, Set<String> algorithms, TokenRules rules, BoundedWork workers, TokenClock clock) {
        this(source, algorithms, rules, workers, clock, MAX_LENGTH, REMEMBERED);
    }

    /** For tokens received directly from the issuer, which may be long and are used once. */
    static JwtVerifier ofIssuer(IssuerKeys source, TokenRules rules, BoundedWork workers, TokenClock clock) {
        return new JwtVerifier(source, Set.of(), rules, workers, clock, MAX_OF_ISSUER_LENGTH, MIN_REMEMBERED);
    }

    private JwtVerifier(
            IssuerKeys source,
            Set<String> algorithms,
            TokenRules rules,
            BoundedWork workers,
            TokenClock clock,
            int longest,
            int remembered) {
        this.longest = longest;
        this.verified = new TokenCache<>(remembered);
        this.busy = new PackedToken.BusyTokens(remembered, clock);
        this.source = source;
        this.algorithms = algorithms;
        this.rules = rules;
        this.workers = workers;
        this.clock = clock;
    }

    @Override
    public @Nullable VerifiedToken cached(byte[] hash) {
        SignedToken token = verified.find(hash);
        KeySet keys = token == null ? null : source.keys();
        return token != null
                        && keys != null
                        && !source.areOverdue()
                        && token.isSignedBy(keys)
                        && token.isValidAt(clock.seconds())
                ? token
                : null;
    }

    @Override
    public boolean isIntendedRecipient(byte[] token) {
        Jws parsed = token.length > longest ? null : Jws.parse(token);
        Map<String, Object> claims = parsed == null ? null : StrictJson.object(parsed.payload());
        return claims != null && rules.matchesIssuerAndAudience(claims);
    }

    @Override
    public @Nullable Outcome verify(byte[] hash, byte[] token, Executor loop, Consumer<Outcome> then) {
        if (token.length > longest) {
            return new Outcome.Bad(DenialReason.TOKEN_MALFORMED);
        }
        Refusal refusal = refused.find(hash);
        if (refusal != null && refusal.times.holdsAt(clock.seconds()) && refusal.keys.equals(source.keys())) {
            return refusal.outcome;
        }
        Jws parsed = Jws.parse(token);
        return parsed == null
                ? new Outcome.Bad(DenialReason.TOKEN_MALFORMED)
                : attempt(new PendingVerification(hash, parsed, loop, then), true, true);
    }

    /** @param mayAwait true if it has not waited for keys yet; likewise {@code maySearch} */
    private @Nullable Outcome attempt(PendingVerification question, boolean mayAwait, boolean maySearch) {
        Jws token = question.token;
        KeySet keys = source.keys();
        if (mayAwait
                && (keys == null || source.areOverdue())
                && source.await(question.loop, () -> again(question, false, maySearch))) {
            return null;
        }
        if (keys == null) {
            return Outcome.UNKNOWN;
        }
        List<JwsKey> candidates = keys.candidates(token.kid(), token.algorithm(), algorithms);
        if (candidates.isEmpty()) {
            boolean waits = maySearch
                    && (keys.misses(token.kid()) || mayHaveNewerKey(token))
                    && source.refetch(question.loop, () -> again(question, mayAwait, false));
            if (waits) {
                return null;
            }
            boolean changed = maySearch && !keys.equals(source.keys());
            return changed ? attempt(question, mayAwait, false) : withoutKey(token, keys);
        }
        if (candidates.stream().allMatch(JwsKey::isQuick)) {
            return decide(question, keys, candidates, false);
        }
        boolean taken = workers.trySubmit(() -> {
            Outcome outcome = decide(question, keys, candidates, maySearch);
            if (outcome != null) {
                question.loop.execute(() -> question.complete(outcome));
            }
        });
        return taken ? null : Outcome.UNKNOWN;
    }

    /** The issuer may have published the key after the last fetch. Such a token is not reported as invalid. */
    private Outcome withoutKey(Jws token, KeySet keys) {
        Map<String, Object> claims = keys.misses(token.kid()) ? StrictJson.object(token.payload()) : null;
        Long issued =
                claims == null || !rules.matchesIssuerAndAudience(claims) ? null : Claims.seconds(claims.get("iat"));
        return issued != null && source.areOlderThan(issued)
                ? Outcome.UNKNOWN
                : new Outcome.Bad(DenialReason.TOKEN_KEY);
    }

    private void again(PendingVerification question, boolean mayAwait, boolean maySearch) {
        Outcome outcome = attempt(question, mayAwait, maySearch);
        if (outcome != null) {
            question.complete(outcome);
        }
    }

    /** Some issuers have no key ids, or keep the id when they replace a key. */
    private boolean mayHaveNewerKey(Jws token) {
        Map<String, Object> claims = StrictJson.object(token.payload());
        if (claims == null || !rules.matchesIssuerAndAudience(claims)) {
            return false;
        }
        Long issued = Claims.seconds(claims.get("iat"));
        return source.areOlderThan((issued == null ? clock.seconds() : issued) + rules.leewaySeconds());
    }

    /** Null if the token waits for newer keys. */
    private @Nullable Outcome decide(
            PendingVerification question, KeySet keys, List<JwsKey> candidates, boolean maySearch) {
        long now = clock.seconds();
        for (JwsKey key : candidates) {
            if (key.verify(question.token)) {
                return judge(question, keys, key, now);
            }
        }
        if (maySearch && !keys.equals(source.keys())) {
            question.loop.execute(() -> again(question, false, false));
            return null;
        }
        boolean waits = maySearch
                && mayHaveNewerKey(question.token)
                && source.refetch(question.loop, () -> again(question, false, false));
        return waits ? null : reject(question, keys, now, DenialReason.TOKEN_SIGNATURE);
    }

    private Outcome judge(PendingVerification question, KeySet keys, JwsKey key, long now) {
        Map<String, Object> claims = StrictJson.object(question.token.payload());
        if (claims == null) {
            return reject(question, keys, now, DenialReason.TOKEN_MALFORMED);
        }
        TokenVerdict verdict = rules.validate(question.token.type(), claims);
        if (verdict instanceof TokenVerdict.Invalid bad) {
            return reject(question, keys, now, bad.reason());
        }
        TokenVerdict.Valid times = (TokenVerdict.Valid) verdict;
        if (now >= times.untilSeconds()) {
            return reject(question, keys, now, DenialReason.TOKEN_EXPIRED);
        }
        SignedToken token = new SignedToken(question.hash, question.token.payload(), times, busy, key, keys);
        if (!token.isValidAt(now)) {
            // Not cached, because it will become valid.
            return new Outcome.Bad(DenialReason.TOKEN_NOT_YET_VALID);
        }
        verified.put(token, now);
        return new Outcome.Good(token, Collections.unmodifiableMap(claims));
    }

    private Outcome reject(PendingVerification question, KeySet keys, long now, DenialReason reason) {
        Outcome.Bad outcome = new Outcome.Bad(reason);
        refused.put(new Refusal(question.hash, now, keys, outcome), now);
        return outcome;
    }

    /** A token with a verified signature. Thread-safe. */
    private static final class SignedToken extends PackedToken {
        private final JwsKey key;
        /** The last key set known to contain the key. */
        private volatile KeySet keys;

        SignedToken(byte[] hash, byte[] claims, TokenVerdict.Valid times, BusyTokens busy, JwsKey key, KeySet keys) {
            super(hash, claims, times, busy);
            this.key = key;
            this.keys = keys;
        }

        /** Whether its key is still one of the issuer's. */
        boolean isSignedBy(KeySet current) {
            if (keys.equals(current)) {
                return true;
            }
            boolean known = current.contains(key);
            if (known) {
                keys = current;
            }
            return known;
        }
    }

    /**
     * A parsed but unverified compact JWS (RFC 7515 §7.1). Key references in the header ({@code jku}, {@code jwk}, {@code
     * x5u}, {@code x5c}) are ignored.
     *
     * @param algorithm the header's {@code alg}
     * @param kid empty if absent
     * @param type the header's {@code typ}; empty if absent
     * @param signed the signing input
     */
    record Jws(String algorithm, String kid, String type, byte[] signed, byte[] payload, Base64URL signature) {
        private static final int MAX_KID_LENGTH = 256;

        /** Null if the token is malformed, encrypted or has {@code crit} (§4.1.11). */
        static @Nullable Jws parse(byte[] token) {
            int first = indexOf(token, 0);
            int second = first < 0 ? -1 : indexOf(token, first + 1);
            if (second < 0 || indexOf(token, second + 1) >= 0) {
                return null;
            }
            byte[] header = decode(token, 0, first);
            byte[] payload = decode(token, first + 1, second);
            byte[] signature = decode(token, second + 1, token.length);
            Map<String, Object> named = header == null ? null : StrictJson.object(header);
            if (named == null || payload == null || signature == null || signature.length == 0) {
                return null;
            }
            return of(named, Arrays.copyOf(token, second), payload, Base64URL.encode(signature));
        }

        private static @Nullable Jws of(
                Map<String, Object> header, byte[] signed, byte[] payload, Base64URL signature) {
            boolean beyondUs = header.containsKey("crit") || header.containsKey("enc") || header.containsKey("zip");
            boolean keyed = header.containsKey("kid");
            if (beyondUs
                    || !(header.get("alg") instanceof String algorithm)
                    || !(header.getOrDefault("kid", "") instanceof String kid)
                    || !(header.getOrDefault("typ", "") instanceof String type)
                    || kid.length() > MAX_KID_LENGTH
                    || (keyed && kid.isEmpty())) {
                return null;
            }
            return new Jws(algorithm, kid, type, signed, payload, signature);
        }

        private static int indexOf(byte[] token, int from) {
            for (int i = from; i < token.length; i++) {
                if (token[i] == '.') {
                    return i;
                }
            }
            return -1;
        }

        /** Accepts only canonical, unpadded base64url, so that a token has a single encoding. */
        private static byte @Nullable [] decode(byte[] token, int start, int end) {
            byte[] part = Arrays.copyOfRange(token, start, end);
            try {
                byte[] decoded = Base64.getUrlDecoder().decode(part);
                byte[] canonical = Base64.getUrlEncoder().withoutPadding().encode(decoded);
                return Arrays.equals(part, canonical) ? decoded : null;
            } catch (IllegalArgumentException malformed) {
                return null;
            }
        }

        /** Omits the token. */
        @Override
        public String toString() {
            return "a token";
        }
    }
}
