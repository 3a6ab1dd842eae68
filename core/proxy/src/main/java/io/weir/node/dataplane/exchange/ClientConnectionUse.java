package io.weir.node.dataplane.exchange;

import io.weir.node.dataplane.upstream.BoundConnections;
import io.weir.protocol.http.ParsedRequest;

/** Decides whether the client's connection serves another request, and sends it {@code 100 Continue}. Reused; confined to its loop. */
final class ClientConnectionUse {
    /** Up to this size, the rest of a rejected body is read, which keeps the connection. */
    private static final long MAX_DRAINED_BYTES = 64 * 1024;

    private final Exchange exchange;
    private boolean keepAlive;
    private boolean expectsContinue;

    ClientConnectionUse(Exchange exchange) {
        this.exchange = exchange;
    }

    void clear() {
        keepAlive = false;
        expectsContinue = false;
    }

    void onHead(ListenerState.Settings listener) {
        ParsedRequest request = exchange.request;
        keepAlive = request.keepsConnection();
        if (!keepAlive && request.headers().upgrade() < 0) {
            exchange.client().onLastRequest();
        }
        // NTLM and Negotiate need one connection for several requests.
        if (listener.maxAgeNanos() != 0
                && keepAlive
                && exchange.client().isTooOld(exchange.record.startNanos)
                && !BoundConnections.hasCredentials(request)) {
            keepAlive = false;
            exchange.loop.recorder().connectionExpired(listener.name());
        }
    }

    /** The client sends its body only after {@link #sendContinue}. */
    void onExpectation() {
        expectsContinue = true;
    }

    /** Does nothing unless the client waits for it. */
    void sendContinue() {
        if (expectsContinue) {
            expectsContinue = false;
            exchange.client().sendContinue();
        }
    }

    void closeAfterResponse() {
        keepAlive = false;
    }

    /** Call before the head of a response is written. */
    void onResponse(boolean bodyDelimited) {
        keepAlive &= bodyDelimited && exchange.bodyReader().ended() && !isAskedToMove();
    }

    /**
     * Call before the head of a local response is written.
     *
     * @param unread whether a part of the request body is still to come
     * @return whether that part is to be read and discarded
     */
    boolean onLocalResponse(boolean unread) {
        boolean drains = unread && !expectsContinue && exchange.bodyReader().left() <= MAX_DRAINED_BYTES;
        keepAlive &= (!unread || drains) && !isAskedToMove();
        return drains && keepAlive;
    }

    /** Only HTTP/1 says so in the response. A client of NTLM or Negotiate keeps its connection for as long as possible. */
    private boolean isAskedToMove() {
        ConnectionAdmission admission = exchange.client().admission();
        return admission != null
                && admission.isLeaving()
                && !exchange.client().framesBodies()
                && (admission.isRetired()
                        || !exchange.progress.hasHead()
                        || !BoundConnections.hasCredentials(exchange.request));
    }

    boolean isKept() {
        return keepAlive;
    }

    /** What the response says about the connection. */
    ResponseHeadWriter.Persistence persistence() {
        if (exchange.phase() == Phase.TUNNEL) {
            return ResponseHeadWriter.Persistence.UPGRADE;
        }
        if (!keepAlive) {
            return ResponseHeadWriter.Persistence.CLOSE;
        }
        return exchange.request.http10()
                ? ResponseHeadWriter.Persistence.KEEP_ALIVE
                : ResponseHeadWriter.Persistence.USUAL;
    }
}
