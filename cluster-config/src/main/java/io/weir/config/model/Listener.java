package io.weir.config.model;

import java.util.List;
import java.util.Optional;

/**
 * A data-plane socket.
 *
 * @param trusted networks (CIDR) whose {@code Forwarded} and {@code X-Forwarded-*} headers are trusted
 * @param tls empty for plaintext
 * @param tcp empty for an HTTP listener
 * @param proxyProtocol each connection starts with a PROXY header, which only {@code trusted} peers may send
 * @param protocols for plaintext; {@code tls} has its own list
 */
public record Listener(
        String name,
        HostPort address,
        ListenerLimits limits,
        ListenerTimeouts timeouts,
        List<String> trusted,
        Optional<ListenerTls> tls,
        Optional<ListenerTcp> tcp,
        boolean proxyProtocol,
        List<String> protocols) {
    /** Supported plaintext protocols; {@code h2c} uses prior knowledge (RFC 9113 §3.3). */
    public static final List<String> PROTOCOLS = List.of("http/1.1", "h2c");

    /** The default plaintext protocols. */
    public static final List<String> USUAL_PROTOCOLS = List.of("http/1.1");

    public Listener {
        trusted = List.copyOf(trusted);
        protocols = List.copyOf(protocols);
    }
}
