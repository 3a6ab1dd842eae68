package io.weir.node.state;

import io.weir.node.state.decide.Slot;
import io.weir.policy.api.Filter;
import io.weir.protocol.http.Problem;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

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

    /** Null unless each endpoint has a limit. */
    default @Nullable EndpointSlots endpoints() {
        return null;
    }

    /** The slots of {@code limits.endpoint-concurrency}. Thread-safe. */
    interface EndpointSlots {
        /** Null if this node has no free slot of the endpoint. */
        @Nullable
        Slot tryAcquire(EndpointPlan endpoint);

        /** Whether this node knows that a request would have to wait for another to end. */
        boolean isFull(EndpointPlan endpoint);

        /**
         * Joins the queue of the endpoint.
         *
         * @param exchange null for a request without a client
         * @param then runs later on the loop, unless the slot has been released
         */
        Slot await(EndpointPlan endpoint, @Nullable CoreContext exchange, Executor loop, Consumer<Admission> then);

        Duration maxWait();

        /** Counts a request that gets no slot, and returns its response. */
        Problem reject(Admission reason);
    }

    enum Admission {
        ADMITTED,
        QUEUE_FULL,
        TIMED_OUT
    }
}
