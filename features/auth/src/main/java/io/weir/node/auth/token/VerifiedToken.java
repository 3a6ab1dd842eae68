package io.weir.node.auth.token;

import io.weir.node.auth.decide.TokenRules.TokenVerdict;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A verified token with its validity period. Thread-safe. */
public abstract class VerifiedToken extends TokenCache.Entry {
    private final TokenVerdict.Valid times;
    private volatile @Nullable Seen seen;

    /** A result derived from the token at one version of the revocation list. */
    private record Seen(Object by, Object conclusion, long version) {}

    VerifiedToken(byte[] hash, TokenVerdict.Valid times) {
        super(hash, times.untilSeconds());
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
    public abstract Map<String, Object> claims();

    final boolean isValidAt(long nowSeconds) {
        return times.holdsAt(nowSeconds);
    }

    /** The result that {@code by} cached at this revocation version, or {@code orElse}. Allocates nothing. */
    @SuppressWarnings("ReferenceEquality")
    public final Object cachedResult(Object by, long version, Object orElse) {
        Seen last = seen;
        return last != null && last.by == by && last.version == version ? last.conclusion : orElse;
    }

    public void cacheResult(Object by, long version, Object conclusion) {
        seen = new Seen(by, conclusion, version);
    }

    final boolean hasResult() {
        return seen != null;
    }

    final void dropResult() {
        seen = null;
    }
}
