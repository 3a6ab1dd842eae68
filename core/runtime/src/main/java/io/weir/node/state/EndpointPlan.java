package io.weir.node.state;

import io.weir.config.model.Endpoint;
import io.weir.config.model.Upstream;
import io.weir.config.model.Upstream.UpstreamProtocol;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * One endpoint of an upstream.
 *
 * @param id its identity on every node and across revisions: as configured, or {@code address:port} for one of several addresses
 * @param address of a Unix socket or a host; unresolved while a name has no address
 * @param weight 0 takes no new traffic
 * @param status shared with the control plane, survives revisions
 * @param tls null: in plain text
 * @param probe null without active checks
 */
public record EndpointPlan(
        String upstream,
        String id,
        SocketAddress address,
        int weight,
        EndpointStatus status,
        UpstreamProtocol protocol,
        @Nullable BackendTls tls,
        Origin origin,
        @Nullable ProbePlan probe) {

    /**
     * How an endpoint is probed.
     *
     * @param target the endpoint with the port, protocol and TLS of probes
     * @param secrets the values for the placeholders in their headers
     */
    public record ProbePlan(EndpointPlan target, SecretHeaders secrets) {}

    /**
     * Where an endpoint comes from.
     *
     * @param name the address in the configuration, shared by all addresses of a name
     * @param addressText {@code address:port}; empty while a name has no address
     * @param authority the {@code Host} of probes, and of requests if {@code replacesHost}
     * @param region empty if not set
     * @param far it has a region, and this node has another
     * @param addresses how many the name has
     * @param fallback {@code ::1} for {@code localhost}, else null
     */
    public record Origin(
            String name,
            String addressText,
            String authority,
            boolean replacesHost,
            int priority,
            String zone,
            String region,
            boolean far,
            int addresses,
            @Nullable SocketAddress fallback) {

        /** Lower tiers are used first. Within a priority, other regions come after this node's. */
        public int tier() {
            return 2 * priority + (far ? 1 : 0);
        }
    }

    public EndpointPlan(
            String upstream,
            String id,
            InetSocketAddress address,
            int weight,
            EndpointStatus status,
            UpstreamProtocol protocol,
            @Nullable BackendTls tls) {
        this(
                upstream,
                id,
                address,
                weight,
                status,
                protocol,
                tls,
                new Origin(id, id, id, false, 0, "", "", false, 1, null),
                null);
    }

    /** Whether it has active checks, and no probe has passed yet. */
    public boolean isNew() {
        return probe != null && !status.hasPassed();
    }

    /** Whether it is meant to get new clients, healthy or not. */
    public boolean isServing() {
        return weight > 0 && !status.draining();
    }

    public boolean isUnresolved() {
        return address instanceof InetSocketAddress inet && inet.isUnresolved();
    }

    /** Sessions and drains outlive a change of the id, which happens when a name gets a second address or loses it. */
    public boolean isCalled(String other) {
        return origin.name.equals(other) || origin.addressText.equals(other);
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
