package io.weir.node.testkit;

import io.weir.node.auth.Revocations;
import io.weir.node.auth.Revocations.SessionRevoker;
import io.weir.node.state.StalenessGuard;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Revocations that a test makes itself. Thread-safe. */
public final class SwitchedRevocations implements Revocations, SessionRevoker {
    private final Map<String, Long> revoked = new ConcurrentHashMap<>();
    private final AtomicLong version = new AtomicLong();
    private final StalenessGuard freshness = new StalenessGuard();

    private volatile Outage outage = Outage.NONE;

    /** What happens when a session is ended. */
    public enum Outage {
        NONE,
        /** Only this node gets the revocation. */
        NOT_REPLICATED,
        NOT_WRITTEN
    }

    public void outage(Outage next) {
        outage = next;
    }

    public void revoke(Kind kind, String value) {
        revoked.put(kind + " " + value, System.currentTimeMillis());
        version.incrementAndGet();
    }

    @Override
    public boolean isRevoked(Kind kind, String value) {
        return revoked.containsKey(kind + " " + value);
    }

    @Override
    public long revokedAtMillis(Kind kind, String value) {
        return revoked.getOrDefault(kind + " " + value, Long.MIN_VALUE);
    }

    @Override
    public CompletionStage<Boolean> end(String name, Instant forget, String by) {
        if (outage != Outage.NOT_WRITTEN) {
            revoke(Kind.SESSION, name);
        }
        return CompletableFuture.completedFuture(outage == Outage.NONE);
    }

    @Override
    public StalenessGuard freshness() {
        return freshness;
    }

    @Override
    public long version() {
        return version.get();
    }
}
