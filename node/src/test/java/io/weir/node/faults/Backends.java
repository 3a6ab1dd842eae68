package io.weir.node.faults;

import com.nimbusds.jose.util.JSONObjectUtils;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.weir.node.faults.Event.Forwarded;
import io.weir.node.faults.Event.Route;
import io.weir.node.testkit.TestKey;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/**
 * Three endpoints that all nodes always reach, and the configuration that leads to them. They record each request. The configuration also
 * names a key server and a file, which all nodes share.
 */
final class Backends implements AutoCloseable {
    static final String NAME = "x-backend";
    static final String ID = "X-Id";
    static final String NO_ENDPOINT = "no-endpoint";

    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final String VERSION = "X-Version";
    private static final TestKey ISSUER = TestKey.of("ES256", "first");

    private static final long SLOT_MILLIS = 700;

    /** Long enough that faults hit requests which a backend has. */
    private static final long ONCE_MILLIS = 500;

    private static final String CONFIGURATION = """
            weir: 1
            listeners: [{ name: public, address: "0.0.0.0:@PORT@" }]
            upstreams:
              - { name: plain, endpoints: [@ALL@] }
              - { name: slots, endpoints: [@ALL@], limits: { concurrency: %d, queue: 10, wait: 1s } }
              - { name: session, endpoints: [@ALL@], sticky: { key: "header:X-Key" } }
              - { name: cookie, endpoints: [@ALL@], sticky: { cookie: s } }
              - { name: file, endpoints: [@ALL@], credentials: { header: X-Version, value: "file:@FILE@" } }
              - name: primary
                endpoints: [@ALL@]
                balance: first
                health: { active: { path: /probe, interval: 1s, timeout: 1s }, panic-threshold: 0%% }
            policies:
              - { name: key, authenticate: { any-of: [{ api-key: { header: X-Key } }], failure-limit: off } }
              - { name: deny, rate-limit: { key: "header:X-Key", rate: %d/s, burst: %d, on-owner-unavailable: deny } }
              - { name: share, rate-limit: { key: "header:X-Key", rate: %2$d/s, burst: %3$d } }
              - { name: quota, rate-limit: { key: "header:X-Key", quota: { requests: %d, per: year, zone: %s } } }
              - { name: credit, rate-limit: { key: "header:X-Key", quota: { requests: 10000, per: year, zone: %5$s } } }
              - { name: once, idempotency: { header: X-Key, scope: route, client-share: 100%%, wait: 200ms } }
              - { name: budget, budget: { key: "header:X-Key", balance: 0.004, prices: { m: { input: 0, output: 1 } } } }
              - { name: calm, rate-limit: { key: "header:X-Key", rate: 1000/s } }
              - name: jwt
                authenticate:
                  any-of: [{ jwt: { issuer: idp, audience: api, jwks: "@KEYS@", allow-plaintext: true, consumer: { by-name: false } } }]
              - { name: cached, cache: { memory: 1MiB } }
            consumers:
              - { name: first, groups: [none] }
            routes:
              - { name: key, match: { path: /key/** }, policies: [key], respond: { body: ok } }
              - { name: deny, match: { path: /deny/** }, policies: [deny], to: plain }
              - { name: share, match: { path: /share/** }, policies: [share], to: plain }
              - { name: quota, match: { path: /quota/** }, policies: [quota], to: plain }
              - { name: credit, match: { path: /credit/** }, policies: [credit], to: plain }
              - { name: slots, match: { path: /slots/** }, to: slots }
              - { name: once, match: { path: /once/** }, policies: [once], to: plain }
              - { name: budget, match: { path: /budget/** }, policies: [budget], to: plain }
              - { name: session, match: { path: /session/** }, to: session }
              - { name: cookie, match: { path: /cookie/** }, to: cookie }
              - { name: jwt, match: { path: /jwt/** }, policies: [jwt], respond: { body: ok } }
              - { name: primary, match: { path: /primary/** }, to: primary }
              - { name: file, match: { path: /file/** }, to: file }
              - { name: cached, match: { path: /cached/** }, policies: [cached], to: plain }
            """;

    private final History history;
    private final String address;
    private final Path file;
    private final List<HttpServer> servers = new ArrayList<>();
    private final AtomicBoolean keyServerFails = new AtomicBoolean();
    private volatile int version;

    /** @param folder gets the watched file */
    Backends(History history, String address, Path folder, Executor threads) throws IOException {
        // Each response would wait for a delayed acknowledgement. Only the first server of a JVM reads this.
        System.setProperty("sun.net.httpserver.nodelay", "true");
        this.history = history;
        this.address = address;
        file = folder.resolve("version");
        Files.writeString(file, expected(Route.FILE));
        for (String name : NAMES) {
            HttpServer server = HttpServer.create(new InetSocketAddress(address, 0), 128);
            server.createContext("/", exchange -> respond(name, exchange));
            server.createContext(
                    "/probe", exchange -> send(exchange, name.equals(expected(Route.PRIMARY)) ? 200 : 503, name));
            server.createContext("/keys", exchange -> send(exchange, keyServerFails.get() ? 500 : 200, keys()));
            server.setExecutor(threads);
            server.start();
            servers.add(server);
        }
    }

    /** It outlasts any run and any step of a clock. */
    static String token(String subject) {
        long end = Instant.now().plus(Duration.ofDays(1)).getEpochSecond();
        return ISSUER.sign(Map.of("iss", "idp", "aud", "api", "sub", subject, "exp", end));
    }

    private String keys() {
        return keyServerFails.get() ? "{}" : JSONObjectUtils.toJSONString(Map.of("keys", List.of(ISSUER.jwk())));
    }

    boolean keyServerFails() {
        return keyServerFails.get();
    }

    void setKeyServerFails(boolean fails) {
        if (keyServerFails.getAndSet(fails) != fails) {
            history.add(new Event.KeyServer(history.now(), fails));
        }
    }

    /** The name in a current response of {@link Route#PRIMARY} or {@link Route#FILE}. */
    String expected(Route route) {
        return expected(route, version);
    }

    private static String expected(Route route, int version) {
        return route == Route.PRIMARY ? NAMES.get(version % NAMES.size()) : "version-" + version;
    }

    /** Makes the next endpoint the primary, and replaces the watched file. */
    synchronized void switchOver() {
        int next = version + 1;
        List.of(Route.PRIMARY, Route.FILE)
                .forEach(route -> history.add(new Event.Switched(history.now(), route, expected(route, next))));
        version = next;
        try {
            Files.move(
                    Files.writeString(file.resolveSibling("version.new"), expected(Route.FILE)),
                    file,
                    StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void send(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(status, body.length());
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.US_ASCII));
        }
    }

    private void respond(String name, HttpExchange exchange) throws IOException {
        try (exchange) {
            if (!exchange.getRequestHeaders().containsKey(ID)) {
                exchange.sendResponseHeaders(200, -1);
                return;
            }
            long arrived = history.now();
            if (exchange.getRequestURI().getPath().startsWith("/slots/")) {
                Await.sleep(SLOT_MILLIS);
            }
            long id = Long.parseLong(exchange.getRequestHeaders().getFirst(ID));
            history.add(new Forwarded(arrived, history.now(), id));
            boolean once = exchange.getRequestURI().getPath().startsWith("/once/");
            boolean model = exchange.getRequestURI().getPath().startsWith("/budget/");
            if (once || model) {
                Await.sleep(ONCE_MILLIS);
            }
            boolean cached = exchange.getRequestURI().getPath().startsWith("/cached/");
            if (cached) {
                exchange.getResponseHeaders().add("Cache-Control", "max-age=86400");
            }
            String sent = exchange.getRequestHeaders().getFirst(VERSION);
            exchange.getResponseHeaders()
                    .add(NAME, once || cached ? OnceChecks.response(id) : sent == null ? name : sent);
            String usage = model ? "{\"usage\":{\"completion_tokens\":" + BudgetChecks.cost(id) + "}}" : "";
            exchange.sendResponseHeaders(200, model ? usage.length() : -1);
            if (model) {
                exchange.getResponseBody().write(usage.getBytes(StandardCharsets.US_ASCII));
            }
        }
    }

    String configuration() {
        String endpoints = servers.stream()
                .map(server -> '"' + address + ":" + server.getAddress().getPort() + '"')
                .collect(Collectors.joining(", "));
        String calm = Host.ALL.stream()
                .map(host -> "  - { name: calm-#, match: { path: /calm/# }, policies: [calm], to: plain }\n"
                        .replace("#", host.toString()))
                .collect(Collectors.joining());
        return (history.regions ? withRegions(CONFIGURATION) : CONFIGURATION)
                        .formatted(
                                LimitChecks.SLOTS,
                                LimitChecks.RATE,
                                LimitChecks.BURST,
                                LimitChecks.QUOTA,
                                zoneWithoutNewYear())
                        .replace("@ALL@", endpoints)
                        .replace("@FILE@", file.toString())
                        .replace(
                                "@KEYS@",
                                "http://" + address + ":"
                                        + servers.getFirst().getAddress().getPort() + "/keys")
                + calm;
    }

    private static String withRegions(String plain) {
        return plain.replace("requests: 10000,", "requests: 10000, credit: 3%%,")
                        .replace("\npolicies:\n", """

              - name: local
                endpoints: [@ALL@]
                limits: { concurrency: 200, scope: region }
                sticky: { key: "header:X-Key", scope: region }
            policies:
              - { name: regional, rate-limit: { key: "header:X-Key", rate: %2$d/s, burst: %3$d, scope: region } }
              - { name: local, rate-limit: { key: "header:X-Key", rate: 1000/s, scope: region } }
            """)
                + "  - { name: regional, match: { path: /regional/** }, policies: [regional], to: plain }\n"
                + "  - { name: local, match: { path: /local/** }, policies: [local], to: local }\n";
    }

    /** No clock of the run may reach another period of the quota. */
    private static String zoneWithoutNewYear() {
        Instant now = Instant.now();
        Duration margin = Duration.ofHours(6);
        boolean near = now.minus(margin).atZone(ZoneOffset.UTC).getYear()
                != now.plus(margin).atZone(ZoneOffset.UTC).getYear();
        return near ? "Pacific/Kiritimati" : "UTC";
    }

    @Override
    public void close() {
        servers.forEach(server -> server.stop(0));
    }
}
