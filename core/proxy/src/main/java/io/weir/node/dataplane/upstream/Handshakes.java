package io.weir.node.dataplane.upstream;

import io.weir.node.state.EndpointPlan;
import io.weir.node.state.TrafficRecorder;
import io.weir.node.state.TrafficRecorder.TlsHandshakeOutcome;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts TLS handshakes with one endpoint and logs TLS and HTTP/2 failures: at once, then every ten seconds or when the
 * reason changes. Confined to one loop.
 */
public final class Handshakes {
    private static final Logger LOG = LoggerFactory.getLogger(Handshakes.class);
    private static final long QUIET_NANOS = 10_000_000_000L;

    private final TrafficRecorder recorder;
    private @Nullable String lastReason;
    private long loggedAt;

    public Handshakes(TrafficRecorder recorder) {
        this.recorder = recorder;
    }

    public void succeeded(EndpointPlan endpoint, boolean resumed) {
        recorder.backendHandshake(endpoint, resumed ? TlsHandshakeOutcome.RESUMED : TlsHandshakeOutcome.FULL);
    }

    public void failed(EndpointPlan endpoint, String reason) {
        recorder.backendHandshake(endpoint, TlsHandshakeOutcome.FAILED);
        log(endpoint, "TLS", reason);
    }

    /** The endpoint does not support HTTP/2 or violates it. */
    void broken(EndpointPlan endpoint, String reason) {
        log(endpoint, "HTTP/2", reason);
    }

    private void log(EndpointPlan endpoint, String what, String reason) {
        long now = System.nanoTime();
        if (!reason.equals(lastReason) || now - loggedAt >= QUIET_NANOS) {
            lastReason = reason;
            loggedAt = now;
            LOG.warn("upstream {}: {} to {} fails: {}", endpoint.upstream(), what, endpoint.id(), reason);
        }
    }
}
