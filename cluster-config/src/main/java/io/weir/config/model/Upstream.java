package io.weir.config.model;

import java.util.List;
import java.util.Optional;

/**
 * A group of equivalent endpoints. Connections are plaintext without {@code tls}.
 *
 * @param proxyProtocol the PROXY header to send for TCP listeners, if any
 * @param paths overrides {@link Defaults#paths}
 */
public record Upstream(
        String name,
        UpstreamProtocol protocol,
        List<Endpoint> endpoints,
        Balance balance,
        Optional<Sticky> sticky,
        Health health,
        UpstreamTimeouts timeouts,
        Retry retry,
        UpstreamLimits limits,
        Optional<UpstreamTls> tls,
        Optional<ProxyProtocol> proxyProtocol,
        PathHandling paths) {
    public Upstream {
        endpoints = List.copyOf(endpoints);
    }

    /** With default path handling. */
    public Upstream(
            String name,
            UpstreamProtocol protocol,
            List<Endpoint> endpoints,
            Balance balance,
            Optional<Sticky> sticky,
            Health health,
            UpstreamTimeouts timeouts,
            Retry retry,
            UpstreamLimits limits,
            Optional<UpstreamTls> tls,
            Optional<ProxyProtocol> proxyProtocol) {
        this(
                name,
                protocol,
                endpoints,
                balance,
                sticky,
                health,
                timeouts,
                retry,
                limits,
                tls,
                proxyProtocol,
                PathHandling.NONE);
    }
}
