package io.weir.node.state;

import io.weir.node.state.decide.Slot;
import io.weir.policy.api.Filter;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The concurrency limit and the holds of an upstream. As a filter it runs before a request is forwarded. */
public interface UpstreamAdmission extends Filter {
    default boolean isOnHold() {
        return false;
    }

    /**
     * For a request without a client, such as a mirrored one. It waits with the lowest importance.
     *
     * @param then runs later on the loop, with whether the request is admitted, unless the slot has been released
     */
    default Slot acquire(Executor loop, Consumer<Boolean> then) {
        loop.execute(() -> then.accept(true));
        return Slot.NONE;
    }
}
