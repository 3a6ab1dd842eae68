package io.weir.node.admin;

import com.typesafe.config.ConfigFactory;
import io.weir.config.model.HostPort;
import io.weir.node.cluster.NodeScope;
import io.weir.node.support.NodeEnvironment;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestKind;
import io.weir.protocol.json.DataFormat;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** An admin API on a free port over ports that a test plays, and a client that has its token. */
public final class AdminClient implements AutoCloseable {
    public static final String TOKEN = "a-token-of-many-characters";
    private static final HttpClient CLIENT = HttpClient.newHttpClient();
    private static final ObjectMapper JSON = DataFormat.JSON.mapper();

    private final AdminServer server;

    private AdminClient(AdminServer server) {
        this.server = server;
    }

    public static AdminClient of(FakeNode node) {
        return of(node, AdminListenerSettings.plain(new HostPort("127.0.0.1", 0), AdminToken.of(TOKEN)));
    }

    public static AdminClient of(FakeNode node, AdminListenerSettings listening) {
        return new AdminClient(serve(Shared.SYSTEM, node.ports(), listening));
    }

    /** For tests that start servers themselves. */
    static ActorSystem<?> system() {
        return Shared.SYSTEM;
    }

    /** The admin API of a node that has started. */
    static AdminServer serve(ActorSystem<?> system, AdminServices ports, AdminListenerSettings listening) {
        TestKind.WIRE.requireTag();
        NodeLifecycle lifecycle = new NodeLifecycle();
        AdminServer server = AdminServer.bind(system, listening, lifecycle)
                .toCompletableFuture()
                .join();
        server.open(ports);
        lifecycle.started();
        return server;
    }

    /** One actor system for the tests of a run; it ends with the process. */
    private static final class Shared {
        // Membership is played by a port here, so Pekko Management's own check of it is switched off.
        static final ActorSystem<Void> SYSTEM = ActorSystem.create(
                Behaviors.empty(),
                "admin-tests",
                ActorSystemSetup.create(
                        BootstrapSetup.create(ConfigFactory.parseString("""
                        pekko.loglevel = ERROR
                        pekko.daemonic = on
                        pekko.scheduler.implementation = io.weir.node.membership.TicklessScheduler
                        pekko.jvm-shutdown-hooks = off
                        pekko.http.server.remote-address-attribute = on
                        pekko.http.server.parsing.max-content-length = 16m
                        pekko.management.health-checks.readiness-checks {
                          cluster-membership = ""
                          sharding = ""
                        }
                        """).withFallback(ConfigFactory.load())),
                        new NodeScope(new NodeEnvironment(new TestClock(), Map.of(), _ -> {}))));
    }

    public HostPort address() {
        return server.address();
    }

    /** What can be asked. */
    AdminRoutes resources() {
        return server.resources();
    }

    public HttpRequest.Builder request(String path) {
        return anonymous(path).header("Authorization", "Bearer " + TOKEN);
    }

    public HttpRequest.Builder anonymous(String path) {
        return HttpRequest.newBuilder(URI.create("http://" + server.address() + path));
    }

    public HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        CompletableFuture<Stream<String>> endless = new CompletableFuture<>();
        HttpResponse<String> response = CLIENT.send(
                request.build(),
                head -> head.headers().allValues("Content-Type").contains("text/event-stream")
                        ? unread(endless)
                        : HttpResponse.BodyHandlers.ofString().apply(head));
        // Newer JDKs fail the call if the body is closed before it has returned.
        endless.thenAccept(Stream::close);
        return response;
    }

    /** For a body that does not end. */
    private static HttpResponse.BodySubscriber<String> unread(CompletableFuture<Stream<String>> body) {
        return HttpResponse.BodySubscribers.mapping(
                HttpResponse.BodySubscribers.ofLines(StandardCharsets.UTF_8), lines -> {
                    body.complete(lines);
                    return "";
                });
    }

    /** The lines of a response as they arrive. */
    public Stream<String> lines(HttpRequest.Builder request) throws Exception {
        return CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofLines()).body();
    }

    public HttpResponse<String> get(String path) throws Exception {
        return send(request(path));
    }

    public HttpResponse<String> delete(String path) throws Exception {
        return send(request(path).DELETE());
    }

    public HttpResponse<String> post(String path, String json) throws Exception {
        return send(request(path).header("Content-Type", "application/json").POST(BodyPublishers.ofString(json)));
    }

    public static JsonNode json(HttpResponse<String> response) throws Exception {
        return JSON.readTree(response.body());
    }

    @Override
    public void close() {
        server.stop().toCompletableFuture().join();
    }
}
