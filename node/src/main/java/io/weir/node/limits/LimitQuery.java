package io.weir.node.limits;

import io.weir.config.model.Policy;
import io.weir.node.limits.decide.NodeCounts;
import io.weir.protocol.admin.LimitView;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Rate limit inspection for the admin API. Thread-safe. */
public interface LimitQuery {
    /**
     * Reads one bucket's state from its owner.
     *
     * @param key the bytes that requests are counted under
     * @param keyText the key as shown in the response
     */
    CompletionStage<LimitView> limit(Policy.RateLimit policy, byte[] key, String keyText);

    /** Fills the key's bucket and quota. */
    CompletionStage<?> reset(Policy.RateLimit policy, byte[] key);

    /** This node's rate limit counters since startup. Thread-safe and cheap to read. */
    interface LimitCounters {

        /** Counts of leases and admissions; the values are live. */
        NodeCounts counts();

        /** Requests that policies in shadow mode would have denied, by policy. */
        Map<String, Long> shadowDenials();

        /** Gauge: partitions whose owner is missing, so that shares are active. */
        long sharesAwake();

        /** Gauge: partitions that this node owns. */
        long partitionsOwned();
    }
}
