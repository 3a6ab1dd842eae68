package io.weir.config.parse;

import io.weir.config.model.EnumWords;
import io.weir.config.model.Health;
import io.weir.config.model.ProxyProtocol;
import java.util.Optional;

/** Reads {@code proxy-protocol} of listeners (accepting) and upstreams (sending). */
final class ProxyProtocolReader {
    static final String FIELD = "proxy-protocol";

    private static final String ACCEPT = "accept";

    private ProxyProtocolReader() {}

    /** Requires trusted peers, since anyone else could spoof client addresses. */
    static boolean accepts(Fields listener) {
        boolean accepts = listener.value(FIELD, text -> Optional.of(text).filter(ACCEPT::equals), ACCEPT)
                .isPresent();
        if (accepts && (!listener.has("trusted") || listener.isEmptyList("trusted"))) {
            listener.mistake(
                    FIELD, "needs trusted: the addresses that may send a PROXY header", "trusted, e.g. [10.0.0.0/8]");
        }
        return accepts;
    }

    static Optional<ProxyProtocol> sends(Fields upstream, Health health) {
        Optional<ProxyProtocol> version =
                upstream.value(FIELD, text -> Terms.oneOf(ProxyProtocol.values(), EnumWords::of, text), "v1 or v2");
        boolean asks = health.active()
                .filter(active -> !(active.probe() instanceof Health.Probe.Tcp))
                .isPresent();
        if (version.isPresent() && asks) {
            upstream.mistake(
                    FIELD,
                    "cannot be combined with HTTP or gRPC probes, which send no PROXY header",
                    "active: { tcp: true }");
        }
        return version;
    }
}
