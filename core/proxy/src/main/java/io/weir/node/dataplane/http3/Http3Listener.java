package io.weir.node.dataplane.http3;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.weir.node.dataplane.exchange.ListenerState;
import io.weir.node.dataplane.exchange.LoopExchanges;
import io.weir.node.dataplane.tls.ListenerTlsContext;
import io.weir.node.state.TrafficRecorder.ConnectionRefusal;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** The UDP sockets of a listener, one for each loop on the same port. Thread-safe. */
public final class Http3Listener {
    private static final long CLOSING_MILLIS = 1_000;

    private final ListenerState gate;
    private final Admission admission;
    private final int port;
    private final SecretKeySpec tokenKey = RetryTokens.newKey();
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
            List<LoopExchanges> traffic, int port, ListenerState gate, Admission admission, ListenerTlsContext tls) {
        this.gate = gate;
        this.admission = admission;
        this.port = port;
        this.tls = tls;
        this.sockets = traffic.stream()
                .map(one -> new QuicSocket(this, one, traffic.size(), tokenKey))
                .toList();
    }

    /** Opens the sockets without reading yet. Blocks; never call on an event loop. */
    public static Http3Listener bind(
            List<LoopExchanges> traffic,
            InetSocketAddress address,
            ListenerState gate,
            Admission admission,
            ListenerTlsContext tls)
            throws IOException {
        new DatagramSocket(address).close(); // with SO_REUSEPORT the port would silently be shared with another process
        Http3Listener listener = new Http3Listener(traffic, address.getPort(), gate, admission, tls);
        for (QuicSocket socket : listener.sockets) {
            ChannelFuture bound = socket.bind(address).awaitUninterruptibly();
            if (!bound.isSuccess()) {
                listener.close();
                throw new IOException(bound.cause().getMessage(), bound.cause());
            }
        }
        return listener;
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

    QuicSocket socket(int loop) {
        return sockets.get(loop);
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
