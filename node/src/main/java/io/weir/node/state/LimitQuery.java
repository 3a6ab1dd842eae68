package io.weir.node.state;

import io.weir.config.model.Policy;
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

    /** This node's rate limit counters since startup. Thread-safe and cheap to read. */
    interface LimitCounters {
        /** Lease requests sent to owners. */
        long asks();

        /** Leases received. */
        long grants();

        /** Tokens of those leases. */
        long tokensGranted();

        /** Replies reporting that no tokens are available for a while. */
        long refusals();

        /** Replies that were late, duplicated or from an outdated owner. */
        long grantsIgnored();

        /** Requests that this node denied. */
        long denials();

        /** Requests that policies in shadow mode would have denied, by policy. */
        Map<String, Long> shadowDenials();

        /** Requests admitted from standing shares. */
        long admittedByShare();

        /** Gauge: partitions whose owner is missing, so that shares are active. */
        long sharesAwake();

        /** Gauge: partitions that this node owns. */
        long partitionsOwned();
    }
}
