package io.weir.node.admin;

import io.weir.config.model.HostPort;
import io.weir.node.cluster.NodeScope;
import java.net.BindException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.ConnectionContext;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.apache.pekko.http.javadsl.ServerBuilder;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.Host;
import org.apache.pekko.http.javadsl.settings.ParserSettings;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.jspecify.annotations.Nullable;
import scala.concurrent.duration.FiniteDuration;

/**
 * HTTP server of the admin API. Serves health checks from the start, and everything else once the node is a member and
 * {@link #open} was called. Coordinated shutdown closes it after in-flight requests finish.
 */
public final class AdminServer {
    private static final Duration SHUTDOWN_GRACE = Duration.ofSeconds(2);

    /** Longer than reading a large document, staging it everywhere and activating it may take. */
    private static final Duration REQUEST_TIMEOUT = ConfigService.MAX_COMPILATION.plusSeconds(90);

    private final ActorSystem<?> system;
    private final AdminListenerSettings listening;
    private final HealthResource health;
    private final AdminAddress address;
    private final CompletableFuture<ServerBinding> binding = new CompletableFuture<>();
    private volatile @Nullable AdminApi api;

    private AdminServer(ActorSystem<?> system, AdminListenerSettings listening, NodeLifecycle lifecycle) {
        this.system = system;
        this.listening = listening;
        this.health = new HealthResource(system, lifecycle);
        this.address = new AdminAddress(listening.address());
    }

    /** Initializes the model and the parsers of Pekko HTTP. */
    public static synchronized void preload() {
        HttpRequest.create("/").addHeader(HttpHeader.parse("Accept", "text/plain"));
        HttpResponse.create().withEntity("");
    }

    /** Completes when the socket is bound, or fails with a {@link BindException} naming the address. */
    public static CompletionStage<AdminServer> bind(
            ActorSystem<?> system, AdminListenerSettings listening, NodeLifecycle lifecycle) {
        preload(); // waits for another thread in it: classes that initialize each other could deadlock
        AdminServer server = new AdminServer(system, listening, lifecycle);
        ServerBuilder plain = server.at(listening.address());
        ServerBuilder builder = listening
                .tls()
                .map(engines -> plain.enableHttps(ConnectionContext.httpsServer(engines::get))
                        .adaptSettings(AdminServer::withSession))
                .orElse(plain);
        return server.bind(builder).thenApply(bound -> {
            server.binding.complete(bound);
            server.address.bound(addressOf(listening.address(), bound));
            return server;
        });
    }

    public NodeHealth health() {
        return health;
    }

    /** Serves everything from now on. */
    public void open(AdminServices ports) {
        health.open(ports);
        api = new AdminApi(system, ports, listening, address, health);
    }

    private CompletionStage<HttpResponse> handle(HttpRequest request) {
        AdminApi opened = api;
        return opened == null ? health.serveEarly(request) : opened.handle(request);
    }

    private ServerBuilder at(HostPort wanted) {
        return Http.get(system).newServerAt(wanted.host(), wanted.port()).adaptSettings(this::settings);
    }

    private CompletionStage<ServerBinding> bind(ServerBuilder builder) {
        return builder.bind(this::handle).handle((bound, failure) -> {
            if (bound == null) {
                throw new CompletionException(cannotBind(
                        "the admin API", listening.address(), "weir.admin.address and weir.admin.port", failure));
            }
            bound.addToCoordinatedShutdown(SHUTDOWN_GRACE, system);
            return bound;
        });
    }

    private static HostPort addressOf(HostPort wanted, ServerBinding bound) {
        return new HostPort(wanted.host(), bound.localAddress().getPort());
    }

    private ServerSettings settings(ServerSettings settings) {
        // Malformed requests get an error response but are not logged.
        ParserSettings parser = settings.getParserSettings().withIllegalHeaderWarnings(false);
        return settings.withParserSettings(parser)
                // The checks of Host and of malformed requests are those of HTTP/1.
                .withEnableHttp2(false)
                // Health checks in HTTP/1.0 have no Host. Everything else still requires one of the API's own.
                .withDefaultHostHeader(Host.create("localhost"))
                .withParsingErrorHandler(MalformedRequests.class.getName())
                .withTimeouts(settings.getTimeouts()
                        // A connection also counts as idle while its client waits for a response.
                        .withIdleTimeout(FiniteDuration.apply(REQUEST_TIMEOUT.toSeconds() + 1, TimeUnit.SECONDS))
                        .withRequestTimeout(FiniteDuration.apply(
                                NodeScope.clock(system).timeout(REQUEST_TIMEOUT).toSeconds(), TimeUnit.SECONDS)));
    }

    private static ServerSettings withSession(ServerSettings settings) {
        return settings.withParserSettings(settings.getParserSettings().withIncludeSslSessionAttribute(true));
    }

    public static BindException cannotBind(String what, HostPort address, String setting, Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        BindException named = new BindException(
                what + " cannot listen on " + address + ": " + cause.getMessage() + " (see " + setting + ")");
        named.initCause(failure);
        return named;
    }

    /** Whether a service manager may take the start as complete. */
    public boolean hasStarted(boolean expectsDocument) {
        return health.hasStarted(expectsDocument);
    }

    /** Why the node is not ready. */
    public List<String> waitingFor() {
        return health.waitingFor();
    }

    /** The bound address. */
    public HostPort address() {
        return address.get();
    }

    /** Number of requests with invalid credentials. */
    public long wrongCredentials() {
        AdminApi opened = api;
        return opened == null ? 0 : opened.wrongCredentials();
    }

    /** The endpoint table. The server must be open. */
    AdminRoutes resources() {
        return Objects.requireNonNull(api).resources();
    }

    /** Stops listening and gives in-flight requests 2 s to finish. */
    public CompletionStage<Done> stop() {
        return binding.thenCompose(bound -> bound.terminate(SHUTDOWN_GRACE)).thenApply(_ -> Done.getInstance());
    }

    /** Where the admin API is served; known once it is bound. Thread-safe. */
    static final class AdminAddress {
        private volatile HostPort address;

        AdminAddress(HostPort wanted) {
            this.address = wanted;
        }

        HostPort get() {
            return address;
        }

        void bound(HostPort real) {
            address = real;
        }
    }
}
