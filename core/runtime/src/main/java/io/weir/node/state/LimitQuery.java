package io.weir.node.state;

import io.weir.config.model.Policy;
import io.weir.protocol.admin.LimitView;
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
}
