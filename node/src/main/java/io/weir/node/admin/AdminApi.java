package io.weir.node.admin;

import static io.weir.node.state.AdminRole.ADMIN;
import static io.weir.node.state.AdminRole.OPERATOR;
import static io.weir.node.state.AdminRole.VIEWER;

import io.weir.node.admin.AdminServer.AdminAddress;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Registers all admin API endpoints and the roles they require. Thread-safe. */
final class AdminApi {
    private static final String CUT_OFF = "/v1/cluster/cut-off/{name}";
    private static final String DRAIN = "/v1/upstreams/{upstream}/endpoints/{endpoint}/drain";
    private static final String UNDRAIN = "/v1/upstreams/{upstream}/endpoints/{endpoint}/undrain";
    private static final String CERTIFICATE = "/v1/certificates/{name}";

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
        ClusterResource cluster = new ClusterResource(ports);
        NodeResource node = new NodeResource(ports, health, adminAddress, blocking);
        new ConfigResource(system, ports, blocking).register(resources);
        UpstreamResource upstreams = new UpstreamResource(ports.config(), ports.health());
        MaintenanceResource maintenance = new MaintenanceResource(ports.config(), ports.maintenance());
        KeyedResource keyed = new KeyedResource(ports);
        RevocationResource revocations = new RevocationResource(system, ports);
        CacheResource cache = new CacheResource(ports.purges(), blocking);
        TokenResource tokens = new TokenResource(system, ports.tokens(), ports.cluster());
        CertificateResource certificates = new CertificateResource(system, ports.certificates(), ports.config());
        resources
                .addPublic(HealthResource.LIVE, "liveness check", call -> health.live())
                .addPublic(
                        HealthResource.READY,
                        "readiness check, with the conditions not yet met",
                        call -> health.ready())
                .addPublic("/v1/openapi.json", "this OpenAPI description", new OpenApiResource()::get)
                .add("GET", "/metrics", VIEWER, "this node's metrics in Prometheus' text format", node::metrics)
                .add("GET", "/v1/cluster", VIEWER, "the cluster members and their state", cluster::get)
                .add("DELETE", CUT_OFF, OPERATOR, "confirms that a cut-off node has stopped", cluster::forget)
                .add("GET", "/v1/nodes/self", VIEWER, "this node", node::self)
                .add("GET", "/v1/routes", VIEWER, "routes and API versions", new RouteResource(ports.config())::get)
                .add(
                        "GET",
                        "/v1/apis/{api}/versions",
                        VIEWER,
                        "usage of each version by caller, on all nodes",
                        new VersionResource(ports.config(), ports.traffic())::get)
                .add("GET", "/v1/upstreams", VIEWER, "endpoints with their health status", upstreams::get)
                .add("POST", DRAIN, OPERATOR, "drains an endpoint", upstreams::drain)
                .add("POST", UNDRAIN, OPERATOR, "stops draining an endpoint", upstreams::undrain)
                .add("GET", "/v1/maintenance", VIEWER, "maintenance policies and their state", maintenance::get)
                .add(
                        "POST",
                        "/v1/maintenance/{policy}/on",
                        OPERATOR,
                        "starts maintenance on all nodes",
                        maintenance::on)
                .add(
                        "POST",
                        "/v1/maintenance/{policy}/off",
                        OPERATOR,
                        "ends maintenance on all nodes",
                        maintenance::off)
                .add(
                        "DELETE",
                        "/v1/maintenance/{policy}",
                        OPERATOR,
                        "returns to the configured state",
                        maintenance::reset)
                .add("GET", "/v1/limits", VIEWER, "one bucket of a limit", keyed::limit)
                .add("DELETE", "/v1/limits", OPERATOR, "fills the bucket and quota of one key", keyed::limit)
                .add("GET", "/v1/sessions", VIEWER, "learned sessions of an upstream", keyed::sessions)
                .add("GET", "/v1/revocations", VIEWER, "lists revocations", revocations::list)
                .addWithBody(
                        "POST", "/v1/revocations", OPERATOR, "revokes a credential on all nodes", revocations::revoke)
                .add("DELETE", "/v1/revocations/{id}", OPERATOR, "removes a revocation", revocations::restore)
                .add("GET", "/v1/cache", VIEWER, "cache statistics of this node", cache::get)
                .add("GET", "/v1/cache/lookup", VIEWER, "this node's cache entries for a URL", cache::lookup)
                .add("DELETE", "/v1/cache", OPERATOR, "purges cached responses on all nodes", cache::purge)
                .add("GET", "/v1/tokens", ADMIN, "lists admin tokens", tokens::list)
                .addWithBody(
                        "POST",
                        "/v1/tokens",
                        ADMIN,
                        "creates a token; its secret is returned only once",
                        tokens::create)
                .add("DELETE", "/v1/tokens/{id}", ADMIN, "revokes a token on all nodes", tokens::revoke)
                .add("GET", "/v1/audit", VIEWER, "the audit log", new AuditResource(ports.audit())::get)
                .add("GET", "/v1/certificates", VIEWER, "lists certificates, without their keys", certificates::list)
                .add("GET", CERTIFICATE, VIEWER, "one of them", certificates::get)
                .addWithBody("PUT", CERTIFICATE, ADMIN, "uploads a certificate to all nodes", certificates::put)
                .add("DELETE", CERTIFICATE, ADMIN, "deletes an uploaded certificate", certificates::delete)
                .add("POST", CERTIFICATE + "/order", ADMIN, "renews a certificate with ACME", certificates::order);
        ports.extensions().forEach(extension -> extension.register(resources, ports, system));
        AdminLoginLimiter guesses = new AdminLoginLimiter(ports.limiters(), system.executionContext());
        callers = new AdminAuthenticator(ports.tokens(), ports.issuer(), guesses, listening);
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

    /** {@code /v1/openapi.json}: the OpenAPI 3.1 description. It is not generated; a test compares it with the endpoint table. */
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

        CompletionStage<HttpResponse> get(AdminRequest call) {
            call.allowQuery();
            return CompletableFuture.completedFuture(AdminResponses.text(200, AdminResponses.JSON, description));
        }
    }
}
