package io.weir.node.app.demo;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.weir.cli.Arguments;
import io.weir.cli.Option;
import io.weir.cli.Syntax;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A backend that includes its name in responses. The last path segment selects the behaviour: {@code healthz}; {@code
 * slow?ms=N} responds after N milliseconds; {@code fail} returns 500; {@code echo} returns the request body; {@code completions} responds as a model API; anything
 * else describes the request as JSON. {@link DemoLogin} has the paths below {@code /demo-login}.
 */
public final class DemoBackend implements AutoCloseable {
    private static final int THREADS = 64;
    private static final int SLOWEST_MILLIS = 60_000;
    private static final Pattern MILLIS = Pattern.compile("(?:^|&)ms=([0-9]{1,6})(?:&|$)");

    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    private final String name;
    private final HttpServer server;
    private @Nullable DemoLogin login;

    private DemoBackend(String name, HttpServer server) {
        this.name = name;
        this.server = server;
    }

    /** @param address with port 0, the system chooses one */
    public static DemoBackend start(String name, InetSocketAddress address) throws IOException {
        DemoBackend backend = new DemoBackend(name, HttpServer.create(address, 0));
        backend.server.createContext("/", backend::respond);
        backend.server.createContext(DemoLogin.PATH, exchange -> backend.login().respond(exchange));
        backend.server.setExecutor(backend.threads);
        backend.server.start();
        return backend;
    }

    /** Made on first use, because its key takes time. */
    private synchronized DemoLogin login() {
        if (login == null) {
            login = new DemoLogin();
        }
        return login;
    }

    public int port() {
        return server.getAddress().getPort();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            URI uri = exchange.getRequestURI();
            String path = uri.getRawPath();
            String last = path.substring(path.lastIndexOf('/') + 1);
            if (last.equals("echo")) {
                echo(exchange);
                return;
            }
            exchange.getRequestBody().readAllBytes();
            int status = 200;
            if (last.equals("slow")) {
                pause(uri.getRawQuery());
            } else if (last.equals("fail")) {
                status = 500;
            }
            send(
                    exchange,
                    status,
                    DataFormat.JSON.bytes(last.equals("completions") ? completion() : describe(exchange)));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private Map<String, Object> completion() {
        Map<String, Object> message = Map.of("role", "assistant", "content", "Hello from " + name + ".");
        return Map.of(
                "choices", List.of(Map.of("index", 0, "message", message, "finish_reason", "stop")),
                "usage", Map.of("prompt_tokens", 20, "completion_tokens", 995, "total_tokens", 1015));
    }

    private Map<String, Object> describe(HttpExchange exchange) {
        Map<String, Object> echo = new LinkedHashMap<>();
        echo.put("backend", name);
        echo.put("method", exchange.getRequestMethod());
        echo.put("path", exchange.getRequestURI().toString());
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        exchange.getRequestHeaders().forEach((field, values) -> headers.put(field, String.join(", ", values)));
        echo.put("headers", headers);
        return echo;
    }

    private void echo(HttpExchange exchange) throws IOException {
        String type = exchange.getRequestHeaders().getFirst("Content-Type");
        exchange.getResponseHeaders().set("Content-Type", type == null ? "application/octet-stream" : type);
        exchange.getResponseHeaders().set("X-Backend", name);
        exchange.sendResponseHeaders(200, 0);
        try (InputStream body = exchange.getRequestBody()) {
            body.transferTo(exchange.getResponseBody());
        }
    }

    private void send(HttpExchange exchange, int status, byte[] body) throws IOException {
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        boolean head = exchange.getRequestMethod().equals("HEAD");
        exchange.sendResponseHeaders(status, head ? -1 : body.length);
        if (!head) {
            exchange.getResponseBody().write(body);
        }
    }

    private static void pause(@Nullable String query) throws InterruptedException {
        Matcher millis = MILLIS.matcher(query == null ? "" : query);
        Thread.sleep(millis.find() ? Math.min(SLOWEST_MILLIS, Integer.parseInt(millis.group(1))) : 1000);
    }

    /** {@code weir demo-backend}: runs one backend until terminated. */
    public static final class DemoBackendCommand implements Callable<Integer> {
        public static final Syntax SYNTAX = new Syntax(
                "demo-backend",
                "",
                "Runs a small backend that includes its name in its responses.",
                new Option("--name NAME", "The backend's name. Default: b1."),
                new Option("--address ADDRESS", "Default: 127.0.0.1."),
                new Option("--port PORT", "Default: 9101."));

        private final String name;
        private final String address;
        private final int port;

        public DemoBackendCommand(Arguments given) {
            name = given.option("name").orElse("b1");
            address = given.option("address").orElse("127.0.0.1");
            port = given.number("port").orElse(9101);
        }

        @Override
        public Integer call() throws IOException, InterruptedException {
            DemoBackend backend = DemoBackend.start(name, new InetSocketAddress(address, port));
            System.out.println("backend " + name + " on " + address + ":" + backend.port());
            new CountDownLatch(1).await();
            return 0;
        }
    }
}
