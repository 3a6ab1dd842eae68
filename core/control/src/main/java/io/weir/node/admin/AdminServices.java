package io.weir.node.admin;

import io.weir.node.cluster.ClusterView;
import io.weir.node.state.IsolationLimit;
import io.weir.node.state.Limiter.Limiters;
import io.weir.node.state.StalenessGuard;
import io.weir.protocol.admin.NodeReport;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * What the admin server needs, and the resources of all features.
 *
 * @param tokenFreshness holds requests back while a revoked token might still count as valid here
 * @param caughtUp whether the node has the revocations, tokens and switches of the cluster
 */
public record AdminServices(
        NodeInfo node,
        ClusterView cluster,
        ConfigService config,
        AdminTokens tokens,
        AdminIssuer issuer,
        AuditLog audit,
        Limiters limiters,
        StalenessGuard tokenFreshness,
        IsolationLimit isolation,
        BooleanSupplier caughtUp,
        Metrics metrics,
        AdminExtension resources) {

    /** This node's metrics. */
    public interface Metrics {
        /** In Prometheus' text format, or in OpenMetrics, which ends with {@code # EOF}. May take a few milliseconds. */
        String text(boolean acceptsOpenMetrics);
    }

    /**
     * Information about this node.
     *
     * @param profile {@code local}, {@code static} or {@code kubernetes}
     * @param transport {@code io_uring}, {@code epoll} or {@code nio}
     * @param tls the TLS provider (BoringSSL or the JDK) and its version; the first call may load its library
     * @param uptime since the start of the node
     * @param listeners those currently bound
     * @param listening whether all configured listeners are bound
     * @param servesHttp3 whether a listener has open sockets for HTTP/3
     */
    public record NodeInfo(
            String name,
            String version,
            Supplier<String> profile,
            String transport,
            Supplier<String> tls,
            Supplier<Duration> uptime,
            Supplier<List<NodeReport.Listener>> listeners,
            BooleanSupplier listening,
            BooleanSupplier servesHttp3) {}
}
