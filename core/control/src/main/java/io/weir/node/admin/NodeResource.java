package io.weir.node.admin;

import static io.weir.node.support.Waits.runOn;

import io.weir.node.admin.AdminServer.AdminAddress;
import io.weir.node.admin.AdminServices.NodeInfo;
import io.weir.node.cluster.ClusterView;
import io.weir.protocol.admin.NodeReport;
import io.weir.protocol.http.value.AcceptHeader;
import java.util.concurrent.Executor;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/nodes/self} and {@code /metrics}: this node alone. */
final class NodeResource {
    private final AdminServices ports;
    private final HealthResource health;
    private final AdminAddress adminAddress;
    private final Executor blocking;

    NodeResource(AdminServices ports, HealthResource health, AdminAddress adminAddress, Executor blocking) {
        this.ports = ports;
        this.health = health;
        this.adminAddress = adminAddress;
        this.blocking = blocking;
    }

    HttpResponse self(AdminRequest call) {
        call.allowQuery();
        NodeInfo node = ports.node();
        String clusterAddress = ports.cluster().members().stream()
                .filter(ClusterView.Node::self)
                .map(ClusterView.Node::address)
                .findFirst()
                .orElse("");
        return AdminResponses.ok(new NodeReport(
                node.name(),
                node.version(),
                node.profile().get(),
                node.transport(),
                node.tls().get(),
                Runtime.version().toString(),
                node.uptime().get().toSeconds(),
                health.isReady(),
                ports.config().live().revision(),
                adminAddress.get().toString(),
                clusterAddress,
                node.listeners().get()));
    }

    HttpResponse metrics(AdminRequest call) {
        boolean openMetrics =
                AcceptHeader.prefers(call.header("Accept").orElse(""), "application/openmetrics-text", "text/plain");
        String text = runOn(blocking, () -> ports.metrics().text(openMetrics));
        return AdminResponses.text(
                200, text.endsWith("# EOF\n") ? AdminResponses.OPEN_METRICS : AdminResponses.METRICS, text);
    }
}
