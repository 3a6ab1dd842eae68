package io.weir.node.dataplane.exchange;

import io.weir.protocol.http.ParsedRequest;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.UpgradeOffer;
import io.weir.protocol.http.WebSocketHandshake;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The protocol to which a request may switch its connection. Reused; confined to its loop. */
final class RequestedUpgrade {
    private boolean webSocket;

    /** The other protocols that the backend is offered. After its 101, only the one that it has chosen is left. */
    private @Nullable UpgradeOffer offer;

    void clear() {
        webSocket = false;
        offer = null;
    }

    /** The request is a valid WebSocket handshake. */
    void onWebSocket() {
        webSocket = true;
    }

    /** Returns whether the request asks for one of these protocols. A WebSocket takes precedence. */
    boolean allow(ParsedRequest request, List<String> protocols) {
        offer = webSocket ? null : UpgradeOffer.of(request, protocols);
        return offer != null;
    }

    boolean isRequested() {
        return webSocket || offer != null;
    }

    boolean isWebSocket() {
        return webSocket;
    }

    /** Whether this 101 fits the request. */
    boolean isAcceptedBy(ParsedRequest request, ParsedResponse head) {
        return offer == null
                ? webSocket && WebSocketHandshake.isAccepted(request, head)
                : offer.choice(head).isPresent();
    }

    void onAccepted(ParsedResponse head) {
        if (offer != null) {
            offer = offer.choice(head).orElseThrow();
        }
    }

    /** The header lines of the request, or of the 101. */
    String lines() {
        return offer == null ? WebSocketHandshake.UPGRADE_LINES : offer.lines();
    }
}
