package io.weir.node.auth.token;

import io.weir.node.auth.decide.TokenRules.TokenVerdict;
import java.util.Collections;
import java.util.Map;

/** A verified token with its validity period. Thread-safe. */
public class VerifiedToken extends TokenCache.Entry {
    private final Map<String, Object> claims;
    private final TokenVerdict.Valid times;
    private volatile Seen seen = new Seen(new Object(), new Object(), 0);

    /** A result derived from the token at one version of the revocation list. */
    private record Seen(Object by, Object conclusion, long version) {}

    VerifiedToken(byte[] hash, Map<String, Object> claims, TokenVerdict.Valid times) {
        super(hash, times.untilSeconds());
        this.claims = Collections.unmodifiableMap(claims);
        this.times = times;
    }

    /** The expiry in Unix milliseconds; {@link Long#MAX_VALUE} if it has none. */
    public long endMillis() {
        return millis(times.untilSeconds());
    }

    static long millis(long seconds) {
        return seconds > Long.MAX_VALUE / 1_000 ? Long.MAX_VALUE : seconds * 1_000;
    }

    /** As JSON values; not to be modified. */
    public final Map<String, Object> claims() {
        return claims;
    }

    final boolean isValidAt(long nowSeconds) {
        return times.holdsAt(nowSeconds);
    }

    /** The result that {@code by} cached at this revocation version, or {@code orElse}. Allocates nothing. */
    public final Object cachedResult(Object by, long version, Object orElse) {
        Seen last = seen;
        return last.by == by && last.version == version ? last.conclusion : orElse;
    }

    public final void cacheResult(Object by, long version, Object conclusion) {
        seen = new Seen(by, conclusion, version);
    }
}
