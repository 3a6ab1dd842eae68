package io.weir.node.dataplane.accept;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.DomainSocketAddress;
import io.weir.node.internals.netty.NettyInternals;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the node's state to systemd (sd_notify(3)). It uses Netty's sockets, because the JDK has no Unix datagrams. */
public final class SystemdNotifier {
    private static final Logger LOG = LoggerFactory.getLogger(SystemdNotifier.class);

    private final DomainSocketAddress address;
    private String last = "";
    private boolean warned;

    private SystemdNotifier(String path) {
        address = new DomainSocketAddress(path.startsWith("@") ? '\0' + path.substring(1) : path);
    }

    /** Empty unless a unit of {@code Type=notify} has started this process. */
    public static Optional<SystemdNotifier> ofEnvironment() {
        return Optional.ofNullable(System.getenv("NOTIFY_SOCKET"))
                .filter(path -> !path.isEmpty())
                .map(SystemdNotifier::new);
    }

    /** Sends only changes. Does not block. Returns false if it is worth trying again. */
    public synchronized boolean report(boolean started, List<String> waitingFor) {
        String status = waitingFor.isEmpty()
                ? "ready"
                : "waiting for " + String.join("; ", waitingFor).replace('\n', ' ');
        String message = (started ? "READY=1\n" : "") + "STATUS=" + status;
        try {
            if (!message.equals(last) && send(message.getBytes(StandardCharsets.UTF_8))) {
                last = message;
            }
            return message.equals(last);
        } catch (IOException | UnsatisfiedLinkError e) {
            if (!warned) {
                LOG.warn("systemd cannot be notified ({}): use Type=exec in the unit", e.toString());
            }
            warned = true;
            return e instanceof UnsatisfiedLinkError;
        }
    }

    private boolean send(byte[] message) throws IOException {
        Epoll.ensureAvailability();
        return NettyInternals.sendDatagram(address, message);
    }
}
