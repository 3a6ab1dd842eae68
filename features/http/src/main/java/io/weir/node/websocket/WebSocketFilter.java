package io.weir.node.websocket;

import io.weir.node.state.CoreContext;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.Problem;

/** Rejects WebSocket upgrades or sets their timeouts. */
record WebSocketFilter(WebSocketPolicy policy) implements Filter {
    private static final Problem REFUSED = Problem.of(403, "websocket-refused", "WebSocket not allowed");

    @Override
    public Outcome onRequest(FilterContext exchange) {
        if (!exchange.isWebSocket()) {
            return Outcome.CONTINUE;
        }
        if (!policy.allowed()) {
            return exchange.deny(REFUSED);
        }
        CoreContext.of(exchange).limitTunnel(policy.idle(), policy.lifetime());
        return Outcome.CONTINUE;
    }
}
