package io.weir.node.auth.revocation;

import io.weir.node.auth.Revocations.Kind;
import io.weir.node.state.StalenessGuard;
import io.weir.node.support.ReplicationResult;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Revocation management for the admin API. Thread-safe, never blocks. */
public interface RevocationService {
    /**
     * Completes when every member has applied it, or after a second with those that have. Repeating it renews the
     * revocation.
     *
     * @param expires when it may be deleted; empty for never
     * @param by the author
     */
    CompletionStage<ReplicationResult> revoke(Kind kind, String value, Optional<Instant> expires, String by);

    /** Cancels a revocation. */
    CompletionStage<ReplicationResult> restore(String id);

    Optional<Revocation> find(String id);

    /** The id that a revocation of this has or would have. */
    String idOf(Kind kind, String value);

    /**
     * Lists revocations by id.
     *
     * @param after the last id of the previous page; empty for the first
     */
    List<Revocation> list(Optional<Kind> kind, String after, int max);

    int count();

    /** Whether this node may have missed revocations of admin tokens. */
    default StalenessGuard freshness() {
        return StalenessGuard.ALWAYS_CURRENT;
    }

    /** Whether this node has everything that a majority of the members has. */
    boolean caughtUp();

    /** @param by the author */
    record Revocation(String id, Kind kind, String value, Instant at, Optional<Instant> expires, String by) {}
}
