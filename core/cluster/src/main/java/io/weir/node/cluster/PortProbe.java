package io.weir.node.cluster;

import io.weir.config.model.HostPort;
import io.weir.node.support.Daemons;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Member;

/** Tells whether the process of a node has ended. */
public final class PortProbe {
    /** Shorter than the time a change waits for confirmations. */
    static final Duration BOUND = Duration.ofMillis(800);

    private PortProbe() {}

    /** On a thread of its own, because many nodes can vanish together. */
    static CompletableFuture<Boolean> start(HostPort there) {
        return CompletableFuture.supplyAsync(() -> hasEnded(there), task -> Daemons.start("weir-probe", task));
    }

    static HostPort addressOf(Member member) {
        Address address = member.address();
        return new HostPort(address.host().get(), (Integer) address.port().get());
    }

    /** A refused connection means that the process has exited; without a reply it may still run. Blocks. */
    public static boolean hasEnded(HostPort there) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(there.host(), there.port()), (int) BOUND.toMillis());
            return false;
        } catch (ConnectException _) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
