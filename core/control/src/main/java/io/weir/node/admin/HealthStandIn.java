package io.weir.node.admin;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.weir.config.model.HostPort;
import io.weir.protocol.admin.ReadyReport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves {@code weir.health.address} between two actor systems, for which Pekko HTTP cannot. A load balancer would take a closed port
 * for a failed node. Thread-safe.
 */
public final class HealthStandIn implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HealthStandIn.class);

    private @Nullable HttpServer server;

    public synchronized void open(HostPort address, NodeLifecycle lifecycle) {
        try {
            HttpServer bound = HttpServer.create(new InetSocketAddress(address.host(), address.port()), 0);
            bound.createContext("/", exchange -> respond(exchange, lifecycle));
            bound.start();
            server = bound;
        } catch (IOException e) {
            LOG.warn("the health checks on {} pause while this node joins again: {}", address, e.getMessage());
        }
    }

    private static void respond(HttpExchange exchange, NodeLifecycle lifecycle) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            boolean live = path.equals(HealthResource.LIVE);
            if (!live && !path.equals(HealthResource.READY)) {
                exchange.sendResponseHeaders(404, -1);
                return;
            }
            List<String> missing = live || lifecycle.isReadyMeanwhile()
                    ? lifecycle.stalled().stream().toList()
                    : List.of(HealthResource.NO_MEMBER);
            byte[] body = AdminResponses.write(new ReadyReport(missing.isEmpty(), missing, true))
                    .getBytes(StandardCharsets.UTF_8);
            boolean head = exchange.getRequestMethod().equals("HEAD");
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(missing.isEmpty() ? 200 : 503, head ? -1 : body.length);
            if (!head) {
                exchange.getResponseBody().write(body);
            }
        }
    }

    /** Frees the port, if it is open. */
    @Override
    public synchronized void close() {
        if (server != null) {
            server.stop(0);
            server = null;
        }
    }
}
