package io.weir.node.faults;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.weir.node.faults.Event.Forwarded;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/** Three endpoints that all nodes always reach, and the configuration that leads to them. They record each request. */
final class Backends implements AutoCloseable {
    static final String NAME = "x-backend";
    static final String ID = "X-Id";

    private static final long SLOT_MILLIS = 700;

    /** Long enough that faults hit requests which a backend has. */
    private static final long ONCE_MILLIS = 500;

    private static final String CONFIGURATION =
            """
            weir: 1
            listeners: [{ name: public, address: "0.0.0.0:@PORT@" }]
            upstreams:
              - { name: plain, endpoints: [@ALL@] }
              - { name: slots, endpoints: [@ALL@], limits: { concurrency: %d, queue: 10, wait: 1s } }
              - { name: session, endpoints: [@ALL@], sticky: { key: "header:X-Key" } }
              - { name: cookie, endpoints: [@ALL@], sticky: { cookie: s } }
            policies:
              - { name: key, authenticate: { any-of: [{ api-key: { header: X-Key } }], failure-limit: off } }
              - { name: deny, rate-limit: { key: "header:X-Key", rate: %d/s, burst: %d, on-owner-unavailable: deny } }
              - { name: share, rate-limit: { key: "header:X-Key", rate: %2$d/s, burst: %3$d } }
              - { name: quota, rate-limit: { key: "header:X-Key", quota: { requests: %d, per: year, zone: %s } } }
              - { name: credit, rate-limit: { key: "header:X-Key", quota: { requests: 10000, per: year, zone: %5$s } } }
              - { name: once, idempotency: { header: X-Key, scope: route, client-share: 100%%, wait: 200ms } }
              - { name: budget, budget: { key: "header:X-Key", balance: 0.004, prices: { m: { input: 0, output: 1 } } } }
              - { name: calm, rate-limit: { key: "header:X-Key", rate: 1000/s } }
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
            """;

    private final String address;
    private final boolean regions;
    private final List<HttpServer> servers = new ArrayList<>();

    Backends(History history, String address, Executor threads) throws IOException {
        // Each response would wait for a delayed acknowledgement. Only the first server of a JVM reads this.
        System.setProperty("sun.net.httpserver.nodelay", "true");
        this.address = address;
        regions = history.regions;
        for (String name : List.of("a", "b", "c")) {
            HttpServer server = HttpServer.create(new InetSocketAddress(address, 0), 128);
            server.createContext("/", exchange -> respond(history, name, exchange));
            server.setExecutor(threads);
            server.start();
            servers.add(server);
        }
    }

    private static void respond(History history, String name, HttpExchange exchange) throws IOException {
        try (exchange) {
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
            exchange.getResponseHeaders().add(NAME, once ? OnceChecks.response(id) : name);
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
        return (regions ? withRegions(CONFIGURATION) : CONFIGURATION)
                        .formatted(
                                LimitChecks.SLOTS,
                                LimitChecks.RATE,
                                LimitChecks.BURST,
                                LimitChecks.QUOTA,
                                zoneWithoutNewYear())
                        .replace("@ALL@", endpoints)
                + calm;
    }

    private static String withRegions(String plain) {
        return plain.replace("requests: 10000,", "requests: 10000, credit: 3%%,")
                        .replace(
                                "\npolicies:\n",
                                """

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
