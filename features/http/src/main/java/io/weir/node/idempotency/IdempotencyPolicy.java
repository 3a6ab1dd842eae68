package io.weir.node.idempotency;

import io.weir.config.model.Policy;
import io.weir.config.model.RequestKey;
import io.weir.node.state.Replaying;
import io.weir.policy.api.ClusterRecords;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.RequestHead;
import java.time.Duration;
import java.util.List;

/**
 * The policy {@code idempotency}.
 *
 * @param scope whose keys are kept apart, besides those of consumers
 * @param maxWait of a request whose key is in use
 * @param clientShare of the store, from 0 to 1
 */
public record IdempotencyPolicy(
        String name,
        String header,
        boolean required,
        List<String> methods,
        RequestKey scope,
        Duration lifetime,
        Duration maxWait,
        int maxRequestBytes,
        int maxResponseBytes,
        long maxStoreBytes,
        double clientShare)
        implements Policy, Replaying {
    @Override
    public boolean mayReplay(RequestHead head) {
        return methods.contains(head.methodText()) && head.indexOf(HeaderName.of(header), 0) >= 0;
    }

    /** All its routes share one store. */
    @Override
    public boolean countsForOthers() {
        return true;
    }

    @Override
    public List<Counts> counts() {
        return List.of(new Counts("idempotency policy", name, List.of(scope), Counts.UNTIL_EXPIRY));
    }

    ClusterRecords.Terms terms() {
        return new ClusterRecords.Terms(
                lifetime, maxResponseBytes + KeyState.FIXED_BYTES, maxStoreBytes, (long) (maxStoreBytes * clientShare));
    }
}
