package io.weir.node.state;

import io.weir.node.state.decide.Slot;
import io.weir.policy.api.Filter;
import org.jspecify.annotations.Nullable;

/** The concurrency limit and the holds of an upstream. As a filter it runs before a request is forwarded. */
public interface UpstreamAdmission extends Filter {
    default boolean isOnHold() {
        return false;
    }

    /** For a request that does not wait, such as a mirrored one. Null if no slot is free. */
    default @Nullable Slot tryAcquire() {
        return Slot.NONE;
    }
}
