package io.weir.node.cache;

import io.weir.node.support.ReplicationResult;
import io.weir.policy.api.Caches;
import io.weir.policy.api.Caches.Purge;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Cache purging for the admin API. Thread-safe, never blocks. */
public interface PurgeService {
    /** Completes when every member has applied the purge, or after a second with those that have. */
    CompletionStage<Purged> purge(Purge purge);

    /** The number of purges retained for absent members. */
    int count();

    /** Whether this node has all purges that a majority has. If not, its caches are bypassed. */
    boolean caughtUp();

    /** Statistics of this node's caches. */
    List<Caches.Stats> stats();

    /** See {@link Caches#find}. */
    List<Caches.Found> find(String url, int max);

    /** A purge's id and replication result. */
    record Purged(String id, ReplicationResult spread) {}
}
