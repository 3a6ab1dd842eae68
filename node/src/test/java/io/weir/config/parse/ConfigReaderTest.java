package io.weir.config.parse;

import static io.weir.node.testkit.NeedsFeature.Feature.PORTAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Credential;
import io.weir.config.model.FieldEdits;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.HostPort;
import io.weir.config.model.Policy;
import io.weir.config.model.Policy.Requirement;
import io.weir.config.model.Reach;
import io.weir.config.model.RequestKey;
import io.weir.config.model.Route.Action;
import io.weir.config.model.Route.Rewrite;
import io.weir.config.model.Upstream;
import io.weir.config.model.Upstream.Balance;
import io.weir.config.model.Upstream.Health;
import io.weir.config.model.Upstream.Retry;
import io.weir.config.model.Upstream.Sticky;
import io.weir.node.testkit.NeedsFeature;
import io.weir.node.testkit.Repository;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ConfigReaderTest {
    private static final Path EXAMPLE = Repository.path("examples/weir.yaml");

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "HASH")
    void readsEveryBalancingStrategyByItsWord(Balance.Kind kind) {
        GatewayConfig document =
                read("weir: 1\nupstreams: [{ name: u, endpoints: [a:1], balance: " + kind.word() + " }]");

        assertThat(document.upstreams().getFirst().balance()).isEqualTo(new Balance(kind, Optional.empty()));
    }

    @Test
    void readsBoundedLoadSlowStartAndOutliers() {
        Upstream upstream = read("""
                weir: 1
                upstreams:
                  - name: u
                    endpoints: [a:1]
                    balance: { hash: address, max-load: 125% }
                    slow-start: 30s
                    health:
                      outliers: { error-margin: 9%, latency-factor: 4, min-requests: 7, ejection: 1m, max-ejection: 1h, max-share: 20% }
                """).upstreams().getFirst();

        assertThat(upstream.balance().maxLoadPercent()).isEqualTo(125);
        assertThat(upstream.balance().slowStart()).hasSeconds(30);
        assertThat(upstream.health().outliers())
                .contains(new Upstream.Health.Outliers(9, 4, 7, Duration.ofMinutes(1), Duration.ofHours(1), 20));
    }

    @Test
    @NeedsFeature(PORTAL)
    void theExampleDocumentIsValid() throws Exception {
        ParseResult result = ConfigReader.read(Files.readString(EXAMPLE), "weir.yaml");

        assertThat(result.mistakes()).isEmpty();
        GatewayConfig document = result.orThrow();
        assertThat(document.listeners()).extracting(listener -> listener.name()).containsExactly("public", "secure");
        assertThat(document.apis().getFirst().versions().getFirst().sunset()).contains(LocalDate.of(2027, 6, 1));
        assertThat(document.routes()).extracting(route -> route.name()).contains("ping", "canary", "limited");
    }

    /** Whoever may send a document must not be able to end the node that reads it. */
    @Test
    void pathsAndPointersMayBeLong() {
        String path = "/" + "a%20".repeat(50_000);
        String document = """
                weir: 1
                upstreams: [{ name: o, endpoints: ["127.0.0.1:1"] }]
                policies:
                  - name: t
                    transform: { request: { accept: [application/json], to: application/json, body: [{ patch: [{ op: add, path: "%s", value: 1 }] }] } }
                routes: [{ name: a, match: { path: "%s" }, policies: [t], to: o }]
                """.formatted("/a~0".repeat(50_000), path);

        assertThat(ConfigReader.read(document, "weir.yaml").mistakes()).isEmpty();
    }

    @Test
    void anUpstreamIsReadWithEverythingItCanSay() {
        GatewayConfig document = read("""
                weir: 1
                upstreams:
                  - name: orders
                    endpoints:
                      - 10.0.0.11:9001
                      - { address: "[::1]:9002", weight: 3 }
                    balance: { hash: "header:X-Session" }
                    sticky: { learned: "query:sid", idle: 10m }
                    health:
                      active: { path: "/healthz?full=1", host: a.example.com, interval: 2s, timeout: 1s, rise: 1, fall: 4, probers: 2, status: 200-299 }
                      passive: { consecutive-failures: 7, ejection: 1m }
                      panic: 30%
                    timeouts: { connect: 300ms, response: 1.5s, idle: 5m, total: 20s }
                    retry: { attempts: 1, on: [connect-failure, timeout, 503], budget: 10% }
                    limits: { connections: 100, pending: 50 }
                """);

        Upstream orders = document.upstreams().get(0);
        assertThat(orders.endpoints())
                .extracting(endpoint -> endpoint.id())
                .containsExactly("10.0.0.11:9001", "[::1]:9002");
        assertThat(orders.endpoints().get(1).weight()).isEqualTo(3);
        assertThat(orders.endpoints().get(1).address()).isEqualTo(new HostPort("::1", 9002));
        RequestKey key = new RequestKey(RequestKey.Kind.HEADER, "X-Session");
        assertThat(orders.balance()).isEqualTo(new Balance(Balance.Kind.HASH, Optional.of(key)));
        assertThat(orders.sticky())
                .contains(new Sticky.Learned(
                        new RequestKey(RequestKey.Kind.QUERY, "sid"),
                        Duration.ofMinutes(10),
                        Reach.GATEWAY_BY_DEFAULT));
        assertThat(orders.health().active())
                .contains(new Health.Active(
                        new Health.Probe.Http(
                                "/healthz?full=1", Optional.of("a.example.com"), 200, 299, "GET", FieldEdits.NONE, ""),
                        Duration.ofSeconds(2),
                        Duration.ofSeconds(1),
                        1,
                        4,
                        2,
                        Upstream.Health.Target.TRAFFIC));
        assertThat(orders.health().panicPercent()).isEqualTo(30);
        assertThat(orders.timeouts().response()).isEqualTo(Duration.ofMillis(1500));
        assertThat(orders.retry())
                .isEqualTo(new Retry(
                        1,
                        Set.of(Retry.Condition.CONNECT_FAILURE, Retry.Condition.TIMEOUT),
                        Set.of(503),
                        Set.of(),
                        10));
        assertThat(orders.limits().pending()).isEqualTo(50);
    }

    @Test
    void policiesAreReadWithTheirUnits() {
        GatewayConfig document = read("""
                weir: 1
                policies:
                  - { name: hourly, rate-limit: { key: "header:X-Tenant", rate: 5000/h } }
                  - { name: fast, rate-limit: { key: route, rate: 2.5/s, burst: 40, when-owner-lost: deny } }
                  - { name: in, authenticate: { any-of: [ { api-key: { query: key } } ] } }
                  - { name: gold, authorize: { groups: [gold] } }
                """);

        Policy.RateLimit hourly = (Policy.RateLimit) document.policies().get(0);
        assertThat(hourly.ratePerSecond()).isEqualTo(5000 / 3600.0);
        assertThat(hourly.burst()).isEqualTo(5000);
        Policy.RateLimit fast = (Policy.RateLimit) document.policies().get(1);
        assertThat(fast)
                .isEqualTo(new Policy.RateLimit(
                        "fast", new RequestKey(RequestKey.Kind.ROUTE, ""), 2.5, 40, Policy.WhenOwnerLost.DENY));
        assertThat(document.policies().get(2))
                .isEqualTo(Policy.Authenticate.of(
                        "in",
                        Requirement.anyOf(new Credential.ApiKey(Credential.Place.QUERY, "key", Optional.empty()))));
    }

    @Test
    void routesForwardRedirectOrRespond() {
        GatewayConfig document = read("""
                weir: 1
                upstreams: [ { name: a, endpoints: [localhost:1] }, { name: b, endpoints: [localhost:2] } ]
                routes:
                  - name: split
                    match: { hosts: ["*.Example.com"], path: "/x/{id}", headers: { X-Beta: "1" }, query: [debug] }
                    to: [ { upstream: a, weight: 95 }, { upstream: b, weight: 5 } ]
                    rewrite: { prefix: /x, replacement: /y }
                    response-headers: { set: { X-A: b }, remove: [Server] }
                  - { name: away, match: { path: /away }, redirect: { status: 301, location: "https://example.com{path}" } }
                  - { name: ping, match: { path: /ping }, respond: { body: pong } }
                """);

        assertThat(document.routes().get(0).match().hosts()).containsExactly("*.example.com");
        assertThat(document.routes().get(0).action())
                .isEqualTo(new Action.Forward(List.of(new Action.Target("a", 95), new Action.Target("b", 5))));
        assertThat(document.routes().get(0).rewrite()).contains(new Rewrite("/x", "/y"));
        assertThat(document.routes().get(1).action())
                .isEqualTo(new Action.Redirect(301, "https://example.com{path}", Optional.empty(), Map.of()));
        assertThat(document.routes().get(2).action())
                .isEqualTo(new Action.Respond(200, "pong", "text/plain; charset=utf-8"));
    }

    @Test
    void jsonAndYamlAreTheSameDocument() {
        String json = "{\"weir\": 1,\n\t\"upstreams\": [{\"name\": \"a\", \"endpoints\": [\"localhost:1\"]}],\n"
                + "\t\"routes\": [{\"name\": \"r\", \"match\": {\"path\": \"/**\"}, \"to\": \"a\"}]}";
        String yaml = """
                weir: 1
                upstreams: [ { name: a, endpoints: [localhost:1] } ]
                routes: [ { name: r, match: { path: /** }, to: a } ]
                """;

        assertThat(ConfigReader.read(json, "x.json").orThrow()).isEqualTo(read(yaml));
    }

    private static GatewayConfig read(String text) {
        return ConfigReader.read(text, "test.yaml").orThrow();
    }
}
