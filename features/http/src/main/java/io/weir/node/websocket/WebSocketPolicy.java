package io.weir.node.websocket;

import io.weir.config.model.Policy;
import io.weir.node.state.CoreContext;
import java.time.Duration;

/**
 * Controls WebSocket upgrades.
 *
 * @param allowed if false, upgrades get 403 and the timeouts are unused
 * @param idle time without a byte in either direction
 * @param lifetime counted from the 101 response; {@link Duration#ZERO} for unlimited
 */
public record WebSocketPolicy(String name, boolean allowed, Duration idle, Duration lifetime) implements Policy {
    /** Rejects all upgrades. */
    public static WebSocketPolicy none(String name) {
        return new WebSocketPolicy(name, false, CoreContext.TUNNEL_IDLE, Duration.ZERO);
    }
}
