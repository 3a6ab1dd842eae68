package io.weir.node.state;

import io.weir.config.model.Endpoint;
import io.weir.config.model.Upstream;
import io.weir.config.model.Upstream.UpstreamProtocol;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * One endpoint of an upstream.
 *
 * @param id {@code host:port}: its identity on every node and across revisions
 * @param address resolved when the snapshot was compiled
 * @param weight 0 takes no new traffic
 * @param status shared with the control plane, survives revisions
 * @param tls null: in plain text
 */
public record EndpointPlan(
        String upstream,
        String id,
        InetSocketAddress address,
        int weight,
        EndpointStatus status,
        UpstreamProtocol protocol,
        @Nullable BackendTls tls) {
    /** A plaintext HTTP/1.1 endpoint. */
    public EndpointPlan(String upstream, String id, InetSocketAddress address, int weight, EndpointStatus status) {
        this(upstream, id, address, weight, status, UpstreamProtocol.HTTP_1_1, null);
    }

    /** An opaque handle to an endpoint's TLS setup, implemented by the data plane. Thread-safe. */
    public interface BackendTls {
        /** Builds handles. May block; thread-safe. */
        interface Compiler {
            /**
             * Null when the upstream is spoken to in plain text.
             *
             * @throws StagingException when what its settings refer to cannot be used, with the reason
             */
            @Nullable
            BackendTls of(Upstream upstream, Endpoint endpoint);
        }
    }
}
