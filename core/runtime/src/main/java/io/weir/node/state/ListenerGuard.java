package io.weir.node.state;

import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;

/** Judges the clients of listeners before TLS and before routing. Thread-safe; runs on event loops. */
public interface ListenerGuard extends Filter {
    /** Whether the connections of this peer are closed. */
    boolean refuses(String listener, byte[] address);

    /** Runs for each request before it has a route. It must not wait. */
    @Override
    Outcome onRequest(FilterContext exchange);

    /** Runs in place of {@link #onRequest} if the head cannot be read. The head then has only the listener and the peer's address. */
    void onMalformed(FilterContext exchange);
}
