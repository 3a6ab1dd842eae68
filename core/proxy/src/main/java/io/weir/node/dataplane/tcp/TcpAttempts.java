package io.weir.node.dataplane.tcp;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.weir.config.model.Credential;
import io.weir.config.model.Upstream.ProxyProtocol;
import io.weir.config.model.Upstream.Retry;
import io.weir.config.model.Upstream.UpstreamTimeouts;
import io.weir.node.dataplane.decide.ProxyHeader;
import io.weir.node.dataplane.decide.ProxyHeader.ProxyHeaderWriter;
import io.weir.node.dataplane.decide.RetryRules;
import io.weir.node.dataplane.exchange.LoopExchanges;
import io.weir.node.dataplane.exchange.ProxiedAddresses;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.loop.LoopCounters.Outcome;
import io.weir.node.dataplane.loop.Sockets;
import io.weir.node.dataplane.tls.EndpointTls;
import io.weir.node.dataplane.tls.TlsConnection;
import io.weir.node.dataplane.tls.TlsFailure;
import io.weir.node.dataplane.upstream.Handshakes;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.TcpRecord.TcpCloseReason;
import io.weir.node.state.UpstreamPlan;
import io.weir.node.x509.decide.ClientCertificateNames;
import io.weir.policy.api.ClientTls;
import io.weir.protocol.http.Method;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tries endpoints in turn until one connects. Failed attempts sent no data, so retrying is always safe. Confined to its loop. */
final class TcpAttempts {
    private final TcpConnection connection;
    private final LoopExchanges traffic;
    private final LoopContext loop;
    private final UpstreamPlan upstream;
    private final byte[] client;
    private final byte[] header;
    private final RetryRules retries;
    private @Nullable Attempt current;
    private @Nullable EndpointPlan endpoint;
    private TcpCloseReason reason = TcpCloseReason.NO_ENDPOINT;
    private long excluded;
    private int failures;
    private int otherAddresses;
    private int skipped;
    private int begun;
    /** What remains of the connect timeout after the time for a failover. */
    private long restToConnectNanos;

    private long begunNanos;

    private @Nullable EndpointPlan reached;

    /**
     * @param client the client address, used for hash balancing
     * @param header sent first on each connection; may be empty
     */
    TcpAttempts(TcpConnection connection, LoopExchanges traffic, UpstreamPlan upstream, byte[] client, byte[] header) {
        this.connection = connection;
        this.traffic = traffic;
        this.loop = traffic.loop();
        this.upstream = upstream;
        this.client = client;
        this.header = header;
        this.retries = traffic.retries(upstream);
    }

    /** One connection attempt. */
    private final class Attempt {
        final EndpointPlan target;
        final TcpSide side = new TcpSide(connection);
        final long begunMillis = System.currentTimeMillis();
        private @Nullable Channel channel;
        private @Nullable SslHandler ssl;
        /** The connection failed without a timeout. */
        private boolean refused;

        Attempt(EndpointPlan target) {
            this.target = target;
        }

        void begin(@Nullable EndpointTls tls, @Nullable SslContext context) {
            ChannelFuture connecting = loop.connect(target, connectMillis(), new ChannelInitializer<Channel>() {
                @Override
                protected void initChannel(Channel created) {
                    if (tls != null && context != null) {
                        ssl = tls.handler(context, created.alloc());
                        created.pipeline().addLast(ssl);
                    }
                    created.pipeline().addLast(side);
                }
            });
            channel = connecting.channel();
            connecting.addListener(_ -> connected(connecting));
        }

        @SuppressWarnings("ReferenceEquality") // identity of the current attempt
        private boolean isOver() {
            return current != this;
        }

        private void connected(ChannelFuture connecting) {
            SslHandler known = ssl;
            if (isOver()) {
                connecting.channel().close();
            } else if (!connecting.isSuccess()) {
                boolean own = connecting.cause() instanceof Sockets.NoSocketException;
                refused = !own && !(connecting.cause() instanceof ConnectTimeoutException);
                failed(this, own ? TcpCloseReason.OVERLOADED : TcpCloseReason.CONNECT_FAILED);
            } else if (known == null) {
                UpstreamProxyHeader.send(header, connecting.channel());
                side.allowHalfClosure();
                reached();
            } else {
                UpstreamProxyHeader.send(header, connecting.channel());
                known.handshakeFuture().addListener(done -> secured(known, done.isSuccess(), done.cause()));
            }
        }

        private void secured(SslHandler known, boolean good, @Nullable Throwable cause) {
            if (isOver()) {
                side.reset();
            } else if (good) {
                handshakes(target).succeeded(target, EndpointTls.isResumed(known, begunMillis));
                side.allowHalfClosure();
                reached();
            } else {
                handshakes(target)
                        .failed(target, TlsFailure.reason(cause == null ? new IllegalStateException() : cause));
                failed(this, TcpCloseReason.CONNECT_FAILED);
            }
        }

        void abandon() {
            if (channel != null) {
                channel.close();
            }
        }

        private void reached() {
            current = null;
            reached = target;
            record(target, Outcome.SUCCESS);
            connection.onReached(side);
        }
    }

    /** The latency of a TCP connection is the time to open it. */
    private void record(EndpointPlan target, Outcome outcome) {
        long now = System.nanoTime();
        loop.counters().record(upstream, target, null, outcome, now - begunNanos, now);
    }

    private Handshakes handshakes(EndpointPlan target) {
        return traffic.pools().handshakes(target);
    }

    private int connectMillis() {
        return (int) Math.min(upstream.model().timeouts().connect().toMillis(), Integer.MAX_VALUE);
    }

    /** Tries until an endpoint connects or none is left, then notifies {@code connection}. */
    void next() {
        EndpointPlan target = loop.picker().pickFor(upstream, client, loop.counters(), excluded, (int) loop.random());
        if (target == null) {
            connection.onUnreachable(reason);
            return;
        }
        endpoint = target;
        begun++;
        if (!traffic.pools().tryOpen(upstream, target)) {
            skip(target);
            return;
        }
        loop.counters().begun(upstream, target.status());
        UpstreamTimeouts timeouts = upstream.model().timeouts();
        restToConnectNanos = timeouts.connect().minus(timeouts.failover()).toNanos();
        begunNanos = System.nanoTime();
        connection.setDeadline(begunNanos + timeouts.failover().toNanos());
        Attempt attempt = new Attempt(target);
        current = attempt;
        EndpointTls tls = (EndpointTls) target.tls();
        SslContext context = tls == null ? null : tls.current();
        if (target.isUnresolved()) {
            attempt.refused = true;
            failed(attempt, TcpCloseReason.CONNECT_FAILED);
        } else if (tls != null && context == null) {
            handshakes(target).failed(target, "the client certificate for the upstream is not available");
            failed(attempt, TcpCloseReason.CONNECT_FAILED);
        } else {
            attempt.begin(tls, context);
        }
    }

    /** A full endpoint was not tried, so it does not count against {@code retry.attempts}. */
    private void skip(EndpointPlan full) {
        reason = TcpCloseReason.OVERLOADED;
        excluded |= upstream.bit(full);
        if (++skipped < Math.min(upstream.endpoints().length, Long.SIZE)) {
            next();
        } else {
            connection.onUnreachable(reason);
        }
    }

    private void failed(Attempt attempt, TcpCloseReason why) {
        current = null;
        EndpointPlan target = attempt.target;
        traffic.pools().closed(target);
        loop.counters().ended(target.status());
        if (why != TcpCloseReason.OVERLOADED) {
            record(target, Outcome.UNREACHABLE);
        }
        retry(target, why, attempt.refused);
    }

    private void retry(EndpointPlan target, TcpCloseReason why, boolean refused) {
        reason = why;
        if (why == TcpCloseReason.CONNECT_FAILED
                && RetryRules.triesOtherAddress(target.origin().addresses(), otherAddresses)) {
            otherAddresses++;
            excluded |= target.origin().fallback() == null ? upstream.bit(target) : 0;
            next();
            return;
        }
        excluded |= upstream.bit(target);
        // Refused connections on the way to a backup or another region do not count as attempts.
        boolean free =
                refused && begun <= Long.SIZE && retries.repeatsAfterConnectFailure() && upstream.failsOverFrom(target);
        if (free || isRetried(++failures)) {
            next();
        } else {
            connection.onUnreachable(why);
        }
    }

    /** The endpoint of the last attempt; null before the first. */
    @Nullable
    EndpointPlan endpoint() {
        return endpoint;
    }

    /** Number of retries. */
    int retryCount() {
        return Math.max(0, begun - 1);
    }

    /** Times out the current attempt. */
    void onTimeout() {
        Attempt attempt = current;
        if (attempt != null && restToConnectNanos > 0 && !hasAlternative(attempt.target)) {
            connection.setDeadline(System.nanoTime() + restToConnectNanos);
            restToConnectNanos = 0;
        } else if (attempt != null) {
            failed(attempt, TcpCloseReason.CONNECT_FAILED);
            attempt.abandon();
        }
    }

    private boolean hasAlternative(EndpointPlan slow) {
        boolean retried =
                RetryRules.triesOtherAddress(slow.origin().addresses(), otherAddresses) || isRetried(failures + 1);
        return retried
                && loop.picker().pickFor(upstream, client, loop.counters(), excluded | upstream.bit(slow), (int)
                                loop.random())
                        != null;
    }

    private boolean isRetried(int failed) {
        return retries.afterFailure(Retry.Condition.CONNECT_FAILURE, Method.GET, failed, false, true, false)
                .isRetry();
    }

    /** Releases the endpoint without affecting its health. */
    void release() {
        Attempt attempt = current;
        EndpointPlan held = attempt == null ? reached : attempt.target;
        current = null;
        reached = null;
        if (held != null) {
            traffic.pools().closed(held);
            loop.counters().ended(held.status());
        }
        if (attempt != null) {
            attempt.abandon();
        }
    }

    /** The PROXY header sent to an endpoint before anything else, including TLS. */
    static final class UpstreamProxyHeader {
        private static final byte[] NONE = {};

        private UpstreamProxyHeader() {}

        /** The header describing {@code client}; empty if the upstream does not use the PROXY protocol. */
        static byte[] of(UpstreamPlan upstream, Channel client, String serverName, @Nullable TlsConnection tls) {
            ProxyProtocol version = upstream.model().proxyProtocol().orElse(null);
            if (version != null
                    && ProxiedAddresses.client(client) instanceof InetSocketAddress from
                    && ProxiedAddresses.server(client) instanceof InetSocketAddress to) {
                ProxyHeader header = new ProxyHeader(
                        from.getAddress().getAddress(),
                        from.getPort(),
                        to.getAddress().getAddress(),
                        to.getPort());
                return switch (version) {
                    case V1 -> ProxyHeaderWriter.line(header);
                    case V2 -> ProxyHeaderWriter.binary(header, serverName);
                    case V2_TLS -> ProxyHeaderWriter.binary(header, serverName, tlsField(tls));
                };
            }
            return NONE;
        }

        private static byte[] tlsField(@Nullable TlsConnection tls) {
            ClientTls client = tls == null ? null : tls.client();
            if (tls == null || client == null) {
                return ProxyHeaderWriter.tlsField("", false, false, "");
            }
            boolean verified = !client.clientChain().isEmpty();
            List<String> names = verified
                    ? ClientCertificateNames.of(
                            Credential.By.SUBJECT_CN, client.clientChain().getFirst())
                    : List.of();
            return ProxyHeaderWriter.tlsField(
                    client.protocol(), verified, tls.isResumed(), names.size() == 1 ? names.getFirst() : "");
        }

        /** Writes the header on a new connection, before any handler sees it become active. */
        static void send(byte[] header, Channel backend) {
            ChannelHandlerContext first = backend.pipeline().firstContext();
            if (header.length > 0 && first != null) {
                first.writeAndFlush(Unpooled.wrappedBuffer(header), backend.voidPromise());
            }
        }
    }
}
