package io.weir.node.admin;

import static io.weir.node.admin.AdminRole.VIEWER;
import static io.weir.node.support.Waits.await;

import io.weir.node.admin.AdminServer.AdminAddress;
import io.weir.node.cluster.NodeScope;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Registers all admin API endpoints and the roles they require. Thread-safe. */
final class AdminApi {

    private final AdminRequestHandler handler;
    private final AdminRoutes resources = new AdminRoutes();
    private final AdminAuthenticator callers;

    /** @param adminAddress where it is served, for {@code GET /v1/nodes/self} */
    AdminApi(
            ActorSystem<?> system,
            AdminServices ports,
            AdminListenerSettings listening,
            AdminAddress adminAddress,
            HealthResource health) {
        Executor blocking = system.dispatchers().lookup(DispatcherSelector.blocking());

        NodeResource node = new NodeResource(ports, health, adminAddress, blocking);

        resources
                .addPublic(NodeHealth.LIVE, "liveness check", _ -> await(health.live()))
                .addPublic(
                        NodeHealth.READY,
                        "readiness check, with the conditions not yet met",
                        _ -> await(health.ready()))
                .addPublic("/v1/openapi.json", "this OpenAPI description", new OpenApiResource()::get)
                .add("GET", "/metrics", VIEWER, "this node's metrics in Prometheus' text format", node::metrics)
                .add("GET", "/v1/nodes/self", VIEWER, "this node", node::self);
        ports.resources().register(resources, ports, system);
        AdminLoginLimiter guesses = new AdminLoginLimiter(ports.limiters(), system.executionContext());
        callers = new AdminAuthenticator(ports.tokens(), ports.issuer(), guesses, listening, NodeScope.clock(system));
        AdminHostGuard hosts = new AdminHostGuard(
                listening.address(), listening.hosts(), listening.tls().isPresent());
        handler = new AdminRequestHandler(system, ports, hosts, callers, resources);
    }

    /** Number of requests with invalid credentials. */
    long wrongCredentials() {
        return callers.wrongCredentials();
    }

    AdminRoutes resources() {
        return resources;
    }

    /** Never completes exceptionally. */
    CompletionStage<HttpResponse> handle(HttpRequest request) {
        return handler.handle(request);
    }

    /** {@code /v1/openapi.json}: the OpenAPI 3.1 description, which {@code ./weir docs --update} writes. */
    private static final class OpenApiResource {
        private static final String FILE = "openapi.json";

        private final String description;

        OpenApiResource() {
            try (InputStream file = OpenApiResource.class.getResourceAsStream(FILE)) {
                if (file == null) {
                    throw new IllegalStateException(FILE + " is missing from the class path");
                }
                description = new String(file.readAllBytes(), StandardCharsets.UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        HttpResponse get(AdminRequest call) {
            call.allowQuery();
            return AdminResponses.text(200, AdminResponses.JSON, description);
        }
    }
}
