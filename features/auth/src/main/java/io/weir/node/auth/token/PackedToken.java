package io.weir.node.auth.token;

import io.weir.node.auth.decide.TokenRules.TokenVerdict;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A cached bearer token that keeps its claims as JSON. Parsed claims and the identity that follows from them are over 30 objects, which
 * the collector would copy for each user. So only a bounded number of busy tokens keep them. Thread-safe.
 */
class PackedToken extends VerifiedToken {
    private final byte[] json;
    private final BusyTokens busy;
    private volatile long usedSeconds = Long.MIN_VALUE;

    /** @param json a valid object; not to be modified */
    PackedToken(byte[] hash, byte[] json, TokenVerdict.Valid times, BusyTokens busy) {
        super(hash, times);
        this.json = json;
        this.busy = busy;
    }

    /** Parses them for each call. */
    @Override
    public final Map<String, Object> claims() {
        return Collections.unmodifiableMap(Objects.requireNonNull(StrictJson.object(json)));
    }

    /** A token is busy if it was also used in this second or the one before. */
    @Override
    public final void cacheResult(Object by, long version, Object conclusion) {
        long now = busy.clock.seconds();
        if (usedSeconds < now - 1) {
            usedSeconds = now;
            return;
        }
        boolean hasPlace = hasResult();
        super.cacheResult(by, version, conclusion);
        if (!hasPlace) {
            busy.add(this);
        }
    }

    /** The tokens of one cache that keep a result. Each new one takes the place of the oldest. Thread-safe. */
    static final class BusyTokens {
        private final AtomicReferenceArray<@Nullable PackedToken> places;
        private final AtomicInteger next = new AtomicInteger();
        private final TokenClock clock;

        /** @param cacheSize a quarter of these tokens can be busy */
        BusyTokens(int cacheSize, TokenClock clock) {
            this.places = new AtomicReferenceArray<>(cacheSize / 4);
            this.clock = clock;
        }

        private void add(PackedToken token) {
            PackedToken oldest = places.getAndSet(Math.floorMod(next.getAndIncrement(), places.length()), token);
            if (oldest != null) {
                oldest.dropResult();
            }
        }
    }
}
