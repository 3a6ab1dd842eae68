package io.weir.node.dataplane.http3;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.weir.node.dataplane.accept.UdpBindException;
import io.weir.node.dataplane.exchange.ListenerState;
import io.weir.node.dataplane.exchange.LoopExchanges;
import io.weir.node.dataplane.tls.ListenerTlsContext;
import io.weir.node.state.TrafficRecorder.ConnectionRefusal;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The UDP sockets of a listener, one for each loop on the same port. Thread-safe.
 *
 * <p>A wildcard socket replies from the address that the kernel prefers, and Netty cannot choose another. So each floating address
 * has its own socket on each loop. Linux delivers a packet to those instead of the wildcard sockets.
 */
public final class Http3Listener {
    private static final long CLOSING_MILLIS = 1_000;

    private final ListenerState gate;
    private final Admission admission;
    private final int port;
    private final int loops;
    private final SecretKeySpec tokenKey = RetryTokens.newKey();

    /** Ordered by address, then by loop. */
    private final List<QuicSocket> sockets;

    private final AtomicInteger connections = new AtomicInteger();
    private volatile ListenerTlsContext tls;
    private volatile boolean draining;

    /** The limits for each client address, which are shared with TCP. */
    public interface Admission {
        /** Returns null if admitted. The connection then counts until it is closed. */
        @Nullable
        ConnectionRefusal admit(Channel connection, InetAddress address);
    }

    private Http3Listener(
            List<LoopExchanges> traffic,
            List<InetSocketAddress> addresses,
            ListenerState gate,
            Admission admission,
            ListenerTlsContext tls) {
        this.gate = gate;
        this.admission = admission;
        this.port = addresses.getFirst().getPort();
        this.loops = traffic.size();
        this.tls = tls;
        this.sockets = IntStream.range(0, addresses.size())
                .boxed()
                .flatMap(address -> traffic.stream().map(one -> new QuicSocket(this, address, one, loops, tokenKey)))
                .toList();
    }

    /**
     * Opens the sockets without reading yet. Blocks; never call on an event loop.
     *
     * @param floating further addresses to bind on the same port, if {@code address} is the wildcard
     */
    public static Http3Listener bind(
            List<LoopExchanges> traffic,
            InetSocketAddress address,
            List<InetAddress> floating,
            ListenerState gate,
            Admission admission,
            ListenerTlsContext tls)
            throws UdpBindException {
        List<InetSocketAddress> addresses = new ArrayList<>(List.of(address));
        floating.forEach(one -> addresses.add(new InetSocketAddress(one, address.getPort())));
        for (InetSocketAddress one : addresses) {
            requireFree(one);
        }
        Http3Listener listener = new Http3Listener(traffic, addresses, gate, admission, tls);
        for (int i = 0; i < listener.sockets.size(); i++) {
            InetSocketAddress target = addresses.get(i / listener.loops);
            ChannelFuture bound = listener.sockets.get(i).bind(target).awaitUninterruptibly();
            if (!bound.isSuccess()) {
                listener.close();
                throw new UdpBindException(target, bound.cause());
            }
        }
        return listener;
    }

    /** With SO_REUSEPORT the port would silently be shared with another process. */
    private static void requireFree(InetSocketAddress address) throws UdpBindException {
        try {
            new DatagramSocket(address).close();
        } catch (IOException e) {
            throw new UdpBindException(address, e);
        }
    }

    /** Starts reading, or continues with the TLS setup of a new revision. */
    public void serve(ListenerTlsContext newTls) {
        tls = newTls;
        sockets.forEach(QuicSocket::read);
    }

    /** Rejects new connections and sends GOAWAY on the others. They need the sockets, which close after the last one. */
    public void drain() {
        if (!draining) {
            draining = true;
            connections.incrementAndGet();
            sockets.forEach(QuicSocket::drain);
            connectionClosed();
        }
    }

    /** Closes the sockets and their connections. Blocks briefly; never call on an event loop. */
    public void close() {
        sockets.stream()
                .map(QuicSocket::close)
                .toList()
                .forEach(closing -> closing.awaitUninterruptibly(CLOSING_MILLIS));
    }

    public boolean isOpen() {
        return sockets.stream().anyMatch(QuicSocket::isOpen);
    }

    public int port() {
        return port;
    }

    void connectionOpened() {
        connections.incrementAndGet();
    }

    void connectionClosed() {
        if (connections.decrementAndGet() == 0 && draining) {
            sockets.forEach(QuicSocket::close);
        }
    }

    boolean isDraining() {
        return draining;
    }

    QuicSocket socket(int addressIndex, int loop) {
        return sockets.get(addressIndex * loops + loop);
    }

    ListenerState gate() {
        return gate;
    }

    Admission admission() {
        return admission;
    }

    ListenerTlsContext tls() {
        return tls;
    }
}
