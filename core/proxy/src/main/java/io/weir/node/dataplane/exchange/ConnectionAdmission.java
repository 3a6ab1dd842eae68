package io.weir.node.dataplane.exchange;

import io.weir.node.dataplane.tls.TlsConnection;
import io.weir.node.dataplane.tls.TlsConnection.Standing;
import io.weir.node.state.Snapshot;
import io.weir.protocol.http.Problem;
import org.jspecify.annotations.Nullable;

/**
 * Serves a client connection only as long as its listener would still admit it. {@link OpenConnections} has it reviewed after each
 * change and when a certificate expires, and each request over TLS asks for its {@link #denial}. Confined to its loop.
 */
public final class ConnectionAdmission {
    /** A client is asked to move this long before its certificate expires, so that none of its requests crosses the expiry. */
    private static final long BEFORE_EXPIRY_MILLIS = 5_000;

    private final OpenConnections all;
    private final ListenerState gate;
    private final @Nullable TlsConnection tls;
    private final ListenerState.Framing framing;
    /** The peer whose PROXY header is believed; null without that protocol. */
    private final byte @Nullable [] proxy;

    private OpenConnection connection;
    /** As ALPN names it, or {@code h2c}; null for TCP, and while it is unknown. */
    private @Nullable String protocol;

    private Stage stage = Stage.SERVING;
    private long drainStartNanos;
    private long graceNanos;

    /** A connection only moves on in this order. */
    private enum Stage {
        SERVING,
        /** The client is asked to use another connection. An idle one stays open. */
        LEAVING,
        /** It closes when it is idle. */
        RETIRED,
        /** It also closes its tunnels, and is cut off at the end of the grace time. */
        DRAINING
    }

    ConnectionAdmission(
            OpenConnections all,
            OpenConnection connection,
            ListenerState gate,
            ListenerState.Framing framing,
            @Nullable TlsConnection tls,
            byte @Nullable [] proxy) {
        this.all = all;
        this.connection = connection;
        this.gate = gate;
        this.framing = framing;
        this.tls = tls;
        this.proxy = proxy;
    }

    /**
     * The handshake is complete, or the protocol is known in another way. The listener may have changed in the meantime.
     *
     * @param next the handler from now on
     * @param name null for TCP
     */
    public void established(OpenConnection next, @Nullable String name) {
        connection = next;
        protocol = name;
        all.review(this);
    }

    public void closed() {
        all.closed(this);
    }

    /** Whether the client is to send no further request on this connection. */
    public boolean isLeaving() {
        return stage != Stage.SERVING;
    }

    public boolean isRetired() {
        return stage.compareTo(Stage.RETIRED) >= 0;
    }

    public boolean isDraining() {
        return stage == Stage.DRAINING;
    }

    /** When a WebSocket on a draining connection is closed. */
    long tunnelEndNanos() {
        return drainStartNanos + Tunnel.closeAfterNanos(graceNanos, all.random());
    }

    /** Why a new request is not served; null if it is. */
    public @Nullable Problem denial() {
        if (proxy != null && gate.settings().trust().hasLists() && !isDraining() && isOutdated()) {
            all.review(this); // a list changes without notice
        }
        return switch (standing()) {
            case ADMITTED -> null;
            case LIST_EXPIRED -> DataPlaneProblems.NO_REVOCATION_LIST;
            case EXPIRED, REVOKED -> DataPlaneProblems.CLIENT_CERTIFICATE;
        };
    }

    /** Null if the listener is removed, and no other has its name. The revision then lacks the routes and policies that were meant for it. */
    @Nullable
    String listenerIn(Snapshot revision) {
        return gate.nameIn(revision);
    }

    /** Whether the client's certificate is revoked or has expired. */
    boolean hasLostCertificate() {
        Standing standing = standing();
        return standing == Standing.REVOKED || standing == Standing.EXPIRED;
    }

    private Standing standing() {
        return tls == null ? Standing.ADMITTED : tls.standing(gate.tls(), all.clock());
    }

    /** Whether the listener has gone, or no longer speaks to such a client. */
    boolean isOutdated() {
        ListenerState.Settings terms = gate.settings();
        return gate.isRemoved()
                || !terms.framing().equals(framing)
                || protocol != null && !terms.protocols().contains(protocol)
                || proxy != null && !terms.trust().contains(proxy)
                || tls != null && tls.isOutdated(gate.tls());
    }

    /** Ends what the client's certificate no longer covers. Returns when to call again, in Unix milliseconds. */
    long reviewCertificate(long nowMillis) {
        if (tls == null) {
            return Long.MAX_VALUE;
        }
        boolean revoked = standing() == Standing.REVOKED;
        long end = tls.certificateEndMillis();
        if (!revoked && end == Long.MAX_VALUE) {
            return end;
        }
        if (!revoked && nowMillis < end - BEFORE_EXPIRY_MILLIS) {
            return end - BEFORE_EXPIRY_MILLIS;
        }
        retire();
        if (!revoked && nowMillis < end) {
            return end;
        }
        long[] next = {Long.MAX_VALUE};
        connection.forEachExchange(exchange -> {
            long due = revoked ? nowMillis : exchange.credential.deadline(end, nowMillis);
            if (nowMillis >= due) {
                exchange.credential.onLost();
            } else {
                next[0] = Math.min(next[0], due);
            }
        });
        connection.onCertificateInvalid();
        return next[0];
    }

    /** Other nodes keep their connections: they have no other way to this one. */
    void askToMove(boolean now) {
        if (stage == Stage.SERVING && gate.settings().internalRoute() == null) {
            stage = Stage.LEAVING;
            if (now) {
                connection.askToMove();
            }
        }
    }

    private void retire() {
        if (!isRetired()) {
            stage = Stage.RETIRED;
            connection.retire();
        }
    }

    /** @param nanos WebSockets are closed during the second half of this time */
    void drain(long startNanos, long nanos) {
        if (stage != Stage.DRAINING) {
            stage = Stage.DRAINING;
            drainStartNanos = startNanos;
            graceNanos = nanos;
            connection.drain();
        }
    }

    void abort() {
        connection.abort();
    }
}
