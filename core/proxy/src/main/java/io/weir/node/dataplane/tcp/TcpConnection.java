package io.weir.node.dataplane.tcp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.weir.node.dataplane.exchange.ConnectionAdmission;
import io.weir.node.dataplane.exchange.ListenerState;
import io.weir.node.dataplane.exchange.LoopExchanges;
import io.weir.node.dataplane.exchange.OpenConnection;
import io.weir.node.dataplane.exchange.ProxiedAddresses;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.loop.NetworkMemory;
import io.weir.node.dataplane.loop.TimerEntry;
import io.weir.node.dataplane.tcp.TcpAttempts.UpstreamProxyHeader;
import io.weir.node.dataplane.tls.ClientHelloHandler.TlsAlert;
import io.weir.node.dataplane.tls.TlsConnection;
import io.weir.node.state.Snapshot;
import io.weir.node.state.Snapshot.TcpPlan;
import io.weir.node.state.StalenessGuard;
import io.weir.node.state.TcpRecord.TcpCloseReason;
import io.weir.node.state.TrafficRecorder.ConnectionRefusal;
import io.weir.node.state.TrafficRecorder.TcpMeter;
import io.weir.node.state.TrafficRecorder.TlsHandshakeOutcome;
import io.weir.node.state.UpstreamPlan;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A proxied TCP connection. Relays data, closes and resets between client and endpoint, with backpressure. Both sides
 * are confined to one loop.
 */
public final class TcpConnection implements OpenConnection {
    private static final Logger LOG = LoggerFactory.getLogger(TcpConnection.class);
    private static final long LINGER_NANOS = 2_000_000_000L;

    private final LoopExchanges traffic;
    private final LoopContext loop;
    private final ListenerState gate;
    private final @Nullable TlsConnection tls;
    private final ListenerState.Framing framing;
    private final boolean proxied;
    private final TcpSide client = new TcpSide(this);
    private final SniRouter router;
    private final TcpSummary summary;
    private final TimerEntry clock = new TimerEntry() {
        @Override
        protected void onDeadline(long nowNanos) {
            deadlinePassed(nowNanos);
        }
    };
    private Phase phase = Phase.START;
    private @Nullable TcpSide backend;
    private @Nullable TcpAttempts attempts;
    private @Nullable TcpRelay relay;
    private @Nullable ByteBuf pending;
    private TcpMeter meter = TcpMeter.NONE;
    private long idleNanos;
    private boolean counted;
    /** The client has ended TLS, by close_notify or FIN, before the endpoint was reached, and its data is still to be delivered. */
    private boolean clientEnded;

    private @Nullable ConnectionAdmission admission;

    private enum Phase {
        /** Waiting for the client's first bytes to choose the upstream. */
        START,
        CONNECT,
        FORWARD,
        CLOSE,
        DONE
    }

    /**
     * @param tls the TLS terminated here; null for passthrough
     * @param proxied whether to wait for the PROXY header, signalled by {@link ProxiedAddresses.HeaderRead}
     */
    public TcpConnection(LoopExchanges traffic, ListenerState gate, @Nullable TlsConnection tls, boolean proxied) {
        this.traffic = traffic;
        this.loop = traffic.loop();
        this.gate = gate;
        this.framing = gate.settings().framing();
        this.tls = tls;
        this.proxied = proxied;
        this.router = new SniRouter(this, client, tls);
        this.summary = new TcpSummary(gate.name());
    }

    /**
     * Takes a connection from an HTTPS listener before its handshake.
     *
     * @param first the handler that has read the ClientHello; it passes the bytes on afterwards
     */
    public static void takeOver(
            ChannelHandlerContext first, LoopExchanges traffic, ListenerState gate, String serverName) {
        TcpConnection next = new TcpConnection(traffic, gate, null, true);
        next.router.knownName = serverName;
        first.fireChannelInactive(); // the HTTP connection releases its timer and its slot
        first.pipeline().removeLast();
        first.pipeline().addLast(next.client);
        first.fireChannelActive();
        next.onProxyHeader(); // if there was one, it has been read
    }

    int random() {
        return (int) loop.random();
    }

    /** The last handler of the client's pipeline. */
    public ChannelHandler handler() {
        return client;
    }

    void onActive(TcpSide side) {
        if (side != client) {
            return;
        }
        admission = traffic.connections().opened(this, client.channel(), gate, framing, tls);
        if (!(client.channel().remoteAddress() instanceof InetSocketAddress peer)) {
            finish(TcpCloseReason.CLIENT_RESET); // already disconnected
            return;
        }
        summary.begin(peer.getAddress());
        if (!traffic.hasMemory()) {
            loop.recorder().connectionRefused(gate.name(), ConnectionRefusal.OVERLOADED);
            finish(TcpCloseReason.OVERLOADED);
            return;
        }
        counted = gate.enter();
        if (counted) {
            setDeadline(System.nanoTime() + gate.settings().headNanos());
            if (!proxied) {
                start();
            }
        } else {
            loop.recorder().connectionRefused(gate.name(), ConnectionRefusal.CONNECTIONS);
            gate.leave(); // a rejected connection must not occupy a slot
            finish(TcpCloseReason.OVERLOADED);
        }
    }

    /** Called when the PROXY header has been read. */
    void onProxyHeader() {
        if (phase == Phase.START && ProxiedAddresses.client(client.channel()) instanceof InetSocketAddress announced) {
            summary.setClient(announced.getAddress());
            start();
        }
    }

    /** After a pause the node must resynchronize before routing. */
    private void start() {
        StalenessGuard freshness = loop.snapshots().freshness();
        long now = System.nanoTime();
        if (!freshness.isStale(now)) {
            choose();
            return;
        }
        client.setReading(false);
        freshness.await(now, loop.events(), current -> {
            if (phase == Phase.START && !current) {
                finish(TcpCloseReason.NO_UPSTREAM);
            } else if (phase == Phase.START) {
                choose();
                client.setReading(phase == Phase.START);
            }
        });
    }

    private void choose() {
        Snapshot revision = loop.snapshots().current();
        String name = gate.nameIn(revision);
        TcpPlan plan = name == null ? null : revision.tcp().get(name);
        if (plan == null) {
            finish(TcpCloseReason.NO_UPSTREAM);
        } else {
            router.begin(plan);
        }
    }

    void onHandshake(TcpSide side, SslHandshakeCompletionEvent handshake) {
        if (side == client && phase == Phase.START) {
            router.onHandshake(handshake);
        }
    }

    /** Records the SNI name. */
    void recordServerName(String serverName) {
        summary.serverName = serverName;
    }

    /** @param alert sent to the client first; null for none */
    void reject(TcpCloseReason how, @Nullable TlsAlert alert) {
        if (alert == null) {
            finish(how);
        } else if (phase == Phase.START) {
            summary.end = how;
            phase = Phase.CLOSE;
            setDeadline(System.nanoTime() + LINGER_NANOS);
            client.closeWith(Unpooled.wrappedBuffer(alert.bytes()));
        }
    }

    /** Connects to the chosen upstream. */
    void connect(UpstreamPlan upstream, String serverName) {
        admission().established(this, null);
        if (admission().denial() != null) {
            finish(TcpCloseReason.BAD_START);
        }
        if (phase != Phase.START) {
            return;
        }
        phase = Phase.CONNECT;
        recordServerName(serverName);
        client.setReading(false);
        idleNanos = upstream.model().timeouts().tcpIdle().toNanos();
        meter = loop.recorder().tcpBegun(gate.name(), upstream.name());
        TcpAttempts begun = new TcpAttempts(
                this,
                traffic,
                upstream,
                summary.clientAddress(),
                UpstreamProxyHeader.of(upstream, client.channel(), serverName, tls));
        attempts = begun;
        summary.upstream = upstream;
        summary.attempts = begun;
        begun.next();
    }

    void onUnreachable(TcpCloseReason why) {
        finish(why);
    }

    void onReached(TcpSide side) {
        backend = side;
        phase = Phase.FORWARD;
        summary.connectedNanos = System.nanoTime();
        ByteBuf first = pending;
        pending = null;
        TcpRelay begun = new TcpRelay(this, client, side, summary, meter, idleNanos);
        relay = begun;
        begun.begin(first, clientEnded);
    }

    /** Handles bytes received before or after relaying. */
    void onBytes(TcpSide side, ByteBuf in) {
        if (side == client && (phase == Phase.START || phase == Phase.CONNECT)) {
            pending = pending == null ? in : NetworkMemory.join(pending, in);
        } else {
            in.release();
        }
    }

    /** Handles end of input before relaying. A plaintext client may half-close; a TLS client can receive no more. */
    void onInputEnded(TcpSide side, boolean inTls) {
        if (phase == Phase.START) {
            finish(TcpCloseReason.BAD_START);
        } else if (inTls && side == client && pending != null) {
            clientEnded = true;
            client.close();
        } else if (inTls && side == client) {
            finish(TcpCloseReason.CLIENT_RESET);
        }
    }

    void onFailure(TcpSide side, Throwable cause) {
        if (!(cause instanceof IOException || cause instanceof DecoderException)) {
            LOG.error("a connection failed and is closed", cause);
        }
        if (isNeeded(side)) {
            finish(brokenBy(side));
        } else {
            side.close();
        }
    }

    /** False for a failed attempt, and for a client that has sent all its data. */
    private boolean isNeeded(TcpSide side) {
        return side == client ? !clientEnded : side == backend;
    }

    TcpCloseReason brokenBy(TcpSide side) {
        return side == client ? TcpCloseReason.CLIENT_RESET : TcpCloseReason.BACKEND_RESET;
    }

    void onGone(TcpSide side) {
        if (isNeeded(side)) {
            finish(brokenBy(side));
        }
    }

    private void deadlinePassed(long now) {
        TcpAttempts known = attempts;
        switch (phase) {
            case START -> {
                if (tls != null) {
                    tls.end(TlsHandshakeOutcome.TIMEOUT);
                }
                finish(TcpCloseReason.BAD_START);
            }
            case CONNECT -> {
                if (known != null) {
                    known.onTimeout();
                }
            }
            case FORWARD -> {
                if (relay != null) {
                    relay.onIdle(now);
                }
            }
            case CLOSE -> cut();
            case DONE -> {}
        }
    }

    void setDeadline(long nanos) {
        loop.timer().set(clock, nanos);
    }

    /** Established connections continue until the grace time is over. */
    @Override
    public void drain() {
        if (phase == Phase.START) {
            finish(TcpCloseReason.STOPPED);
        }
    }

    @Override
    public void onCertificateInvalid() {
        finish(TcpCloseReason.CREDENTIAL_ENDED);
    }

    private ConnectionAdmission admission() {
        return Objects.requireNonNull(admission, "not connected");
    }

    @Override
    public void abort() {
        finish(TcpCloseReason.STOPPED);
        cut();
    }

    private void cut() {
        TcpSide known = backend;
        if (!client.isGone()) {
            client.reset();
        }
        if (known != null && !known.isGone()) {
            known.reset();
        }
    }

    /** Closes both sides. */
    void finish(TcpCloseReason how) {
        if (phase == Phase.CLOSE || phase == Phase.DONE) {
            return;
        }
        phase = Phase.CLOSE;
        summary.end = how;
        setDeadline(System.nanoTime() + LINGER_NANOS);
        if (relay != null) {
            relay.end();
        }
        if (pending != null) {
            pending.release();
            pending = null;
        }
        TcpAttempts opening = backend == null ? attempts : null;
        if (opening != null) {
            opening.release();
        }
        client.end(how);
        TcpSide known = backend;
        if (known != null) {
            known.end(how);
        }
        endIfGone();
    }

    /** Completes the connection once it is finished and both sides are closed. */
    void endIfGone() {
        TcpSide known = backend;
        if (phase != Phase.CLOSE || !client.isGone() || known != null && !known.isGone()) {
            return;
        }
        phase = Phase.DONE;
        loop.timer().remove(clock);
        if (attempts != null) {
            attempts.release();
        }
        if (tls != null) {
            tls.end(TlsHandshakeOutcome.GONE);
        }
        meter.closed();
        if (counted) {
            gate.leave();
            loop.recorder().tcpEnded(summary.ended());
        }
        admission().closed();
    }
}
