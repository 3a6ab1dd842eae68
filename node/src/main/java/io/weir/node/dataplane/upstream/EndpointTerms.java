package io.weir.node.dataplane.upstream;

import io.weir.config.model.UpstreamLimits;
import io.weir.config.model.UpstreamProtocol;
import io.weir.node.dataplane.tls.EndpointTls;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.UpstreamPlan;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** A revision's precomputed connection settings for one endpoint. */
record EndpointTerms(
        UpstreamPlan upstream,
        EndpointPlan endpoint,
        int mostConnections,
        int mostWaiting,
        int connectMillis,
        long idleNanos) {

    static EndpointTerms of(UpstreamPlan upstream, EndpointPlan endpoint) {
        UpstreamLimits limits = upstream.model().limits();
        long connectMillis = upstream.model().timeouts().connect().toMillis();
        return new EndpointTerms(
                upstream,
                endpoint,
                limits.connections(),
                limits.pending(),
                (int) Math.min(connectMillis, Integer.MAX_VALUE),
                upstream.model().timeouts().idle().toNanos());
    }

    InetSocketAddress address() {
        return endpoint.address();
    }

    UpstreamProtocol protocol() {
        return endpoint.protocol();
    }

    /** Null for plaintext. */
    @Nullable
    EndpointTls tls() {
        return (EndpointTls) endpoint.tls();
    }

    /** Whether address and protocol are unchanged. */
    boolean isReachedAs(EndpointTerms before) {
        return address().equals(before.address()) && protocol() == before.protocol();
    }
}
