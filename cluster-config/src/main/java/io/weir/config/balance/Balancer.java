package io.weir.config.balance;

/**
 * Chooses the endpoint of a request. Each event loop has one for each upstream, so it may keep state without
 * synchronization. It must not allocate.
 */
public interface Balancer {
    /**
     * @param weights endpoint weights in configuration order; 0 means unavailable. Only the first {@code count} are
     *     valid, and only during the call
     * @return the endpoint index, or -1 if all weights are 0
     */
    int pick(int[] weights, int count, Request request);

    /** The inputs of a balancing decision. */
    interface Request {
        /** Requests in progress at the endpoint, from all nodes. */
        long load(int endpoint);

        /** The endpoint's {@link PeakLatency}; 0 if it is not known. */
        default long latencyNanos(int endpoint) {
            return 0;
        }

        /** The same, but it also falls with time while requests are in flight. */
        default long decayedLatencyNanos(int endpoint) {
            return latencyNanos(endpoint);
        }

        /**
         * A hash of the endpoint and of the request's key: equal on all nodes, and for requests with the same key. Random where
         * there is no key.
         */
        long rank(int endpoint);

        /** Uniformly distributed; the same for the whole choice. */
        long random();
    }
}
