package io.weir.node.dataplane;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.ReferenceCountUtil;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.tls.TlsEngine;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Sends requests to the listeners of a {@linkplain DataPlane#startPrivate private data plane}, from its own loop. For one thread. */
public final class WarmUpClient implements AutoCloseable {
    public static final String HOST = "localhost";

    private final DataPlane plane;
    private final LoopContext loop;

    /** By whether they offer HTTP/2. */
    private final Map<Boolean, SslContext> contexts = new HashMap<>();

    public record Target(String listener, boolean tls, boolean http2) {}

    /**
     * @param headers with names in lower case
     * @param body ASCII; empty for a GET
     * @param succeeds whether its status must be 200, or must not
     */
    public record Request(String path, List<Map.Entry<String, String>> headers, String body, boolean succeeds) {
        String method() {
            return body.isEmpty() ? "GET" : "POST";
        }
    }

    public WarmUpClient(DataPlane plane) {
        this.plane = plane;
        loop = plane.loop(0);
    }

    /**
     * Opens a connection, and closes it after the last response. Fails if a response is missing or has the wrong status.
     *
     * @param requests called on the loop; null ends the connection
     * @return the number of responses
     */
    public CompletableFuture<Integer> send(Target target, Supplier<@Nullable Request> requests) throws SSLException {
        InetSocketAddress address = Objects.requireNonNull(plane.listening().get(target.listener));
        SslContext tls = target.tls ? context(target.http2) : null;
        WarmUpConnection connection = new WarmUpConnection(target, requests);
        new Bootstrap()
                .group(loop.events())
                .channelFactory(
                        (ChannelFactory<Channel>) loop.sockets().transport().client()::get)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        loop.sockets().prepare(channel);
                        if (tls != null) {
                            channel.pipeline().addLast(tls.newHandler(channel.alloc(), HOST, address.getPort()));
                        }
                        channel.pipeline().addLast(connection);
                    }
                })
                .connect(address)
                .addListener(done -> {
                    if (!done.isSuccess()) {
                        connection.result.completeExceptionally(done.cause());
                    }
                });
        return connection.result;
    }

    private SslContext context(boolean http2) throws SSLException {
        SslContext known = contexts.get(http2);
        if (known == null) {
            known = SslContextBuilder.forClient()
                    .sslProvider(TlsEngine.best().provider())
                    // The server is this process.
                    .trustManager(InsecureTrustManagerFactory.INSTANCE)
                    .endpointIdentificationAlgorithm(null)
                    .applicationProtocolConfig(new ApplicationProtocolConfig(
                            ApplicationProtocolConfig.Protocol.ALPN,
                            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                            http2 ? "h2" : "http/1.1"))
                    .build();
            contexts.put(http2, known);
        }
        return known;
    }

    /** Makes requests wait in the loop's queue from now on, as in an overload. None is rejected. */
    public void fallBehind() {
        loop.events().execute(() -> loop.shedder().onLag(Long.MAX_VALUE));
    }

    /** The CPU time that the loop has used, for the client, the gateway and the backend. */
    public CompletableFuture<Long> cpuNanos() {
        return CompletableFuture.supplyAsync(
                ManagementFactory.getThreadMXBean()::getCurrentThreadCpuTime, loop.events());
    }

    /** Call after the data plane has stopped. */
    @Override
    public void close() {
        contexts.values().forEach(ReferenceCountUtil::release);
    }
}
