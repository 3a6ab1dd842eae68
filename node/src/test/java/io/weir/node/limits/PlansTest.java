package io.weir.node.limits;

import static io.weir.node.testkit.NeedsFeature.Feature.MODELS;
import static io.weir.node.testkit.NeedsFeature.Feature.PORTAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.change.AffectedRoutes;
import io.weir.config.change.PlanChanges;
import io.weir.config.parse.ConfigReader;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.state.Limiter.Limiters;
import io.weir.node.state.Thresholds;
import io.weir.node.testkit.InProcessCluster;
import io.weir.node.testkit.NeedsFeature;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.protocol.hash.Sha256;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The section {@code plans}, on a gateway whose quotas are in a real log. */
@Tag("cluster")
@NeedsFeature(MODELS)
class PlansTest {
    private static final String DOCUMENT = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:0" }]
            upstreams: [{ name: u, endpoints: ["%s"] }]
            policies:
              - { name: keys, authenticate: { any-of: [{ api-key: { header: X-Key } }] } }
              - { name: prices, budget: { key: route, balance: 100, prices: { m: { input: 0, output: 900000 } } } }
            routes:
              - { name: orders, match: { path: /orders }, policies: [keys], to: u }
              - { name: model, match: { path: /chat/completions }, policies: [keys, prices], to: u }
              - { name: open, match: { path: /open }, to: u }
            plans:
              - { name: free, routes: [orders], quota: { requests: 3, per: year } }
              - { name: gold, routes: [orders, model], quota: { requests: 6, per: year }, budget: { amount: 1, per: year } }
            webhooks: [{ name: list, events: [quota.*] }]
            consumers:
              - { name: acme, plan: free, api-keys: [{ sha256: %s }] }
            """;

    @ParameterizedTest
    @CsvSource({"allow, 'plan: free,', 403", "allow, 'plan: other,', 403", "allow, '', 200", "deny, '', 403"})
    void anExceptedRouteIsClosedToAllPlansAndOpensToNobody(String withoutRule, String plan, int status) {
        String document = """
        weir: 1
        defaults: { authorize: %s }
        listeners: [{ name: public, address: "127.0.0.1:0" }]
        policies: [{ name: keys, authenticate: { any-of: [{ api-key: { header: X-Key } }] } }]
        routes:
          - { name: orders, match: { path: /orders }, policies: [keys], respond: { status: 200 } }
          - { name: admin, match: { path: /admin }, policies: [keys], respond: { status: 200 } }
        plans: [{ name: free, routes: "*", except: adm* }, { name: other, routes: orders }]
        consumers: [{ name: acme, %s api-keys: [{ sha256: %s }] }]
        """.formatted(withoutRule, plan, Sha256.hex("k"));
        try (TestGateway gateway = TestGateway.start(document);
                WireClient client = gateway.client()) {
            assertThat(statuses(client, "/admin", 1)).containsExactly(status);

            gateway.change(document.replace(", except: adm*", ""));
            assertThat(statuses(client, "/admin", 1)).containsExactly(plan.contains("free") ? 200 : 403);
        }
    }

    private static List<Integer> statuses(WireClient client, String path, int count) {
        return IntStream.range(0, count)
                .mapToObj(_ -> client.get(path, "X-Key: k\r\n").status())
                .toList();
    }

    @Test
    @NeedsFeature(PORTAL)
    void aChangeOfPlanHoldsAtOnceAndKeepsTheCount(@TempDir Path folder) {
        List<Thresholds.Use> uses = new CopyOnWriteArrayList<>();
        AtomicReference<ClusterLimits> limits = new AtomicReference<>();
        try (InProcessCluster cluster =
                        InProcessCluster.of(1, folder, system -> limits.set(ClusterLimits.start(system)));
                TestBackend backend = TestBackend.saying("ok")) {
            ClusterLog.get(cluster.system(0))
                    .whenCaughtUp()
                    .toCompletableFuture()
                    .join();
            String free = DOCUMENT.formatted(backend.address(), Sha256.hex("k"));
            try (TestGateway gateway = TestGateway.start(
                            ports -> ports.with(Limiters.class, Objects.requireNonNull(limits.get()))
                                    .with(Thresholds.class, uses::add),
                            free);
                    WireClient client = gateway.client()) {
                assertThat(statuses(client, "/chat/completions", 1)).containsExactly(403);
                assertThat(statuses(client, "/orders", 4)).containsExactly(200, 200, 200, 429);

                gateway.change(free.replace("plan: free", "plan: gold"));

                String body = "{\"model\":\"m\",\"max_tokens\":2}";
                client.send("POST /chat/completions HTTP/1.1\r\nHost: x\r\nX-Key: k\r\nContent-Length: " + body.length()
                        + "\r\n\r\n" + body);
                assertThat(client.answer().body()).contains("can cost 1.80, and 1.00 are unspent in the budget @plan");
                assertThat(statuses(client, "/orders", 4)).containsExactly(200, 200, 200, 429);

                assertThat(uses.stream()
                                .map(use -> use.policy() + " " + use.used() + " " + use.exhausted())
                                .distinct())
                        .containsExactly("@plan/free 3 true", "@plan/gold 5 false", "@plan/gold 6 true");

                gateway.change(free.replace("plan: free, ", ""));
                assertThat(statuses(client, "/orders", 1)).containsExactly(403);
            }
        }
    }

    @Test
    void warnsOfARouteThatLeavesItsLastPlan() {
        String before = DOCUMENT.formatted("a:1", Sha256.hex("k"));
        String after = before.replaceFirst(".*name: gold.*\\n", "");

        assertThat(PlanChanges.warnings(
                        ConfigReader.read(before, "a.yaml").orThrow(),
                        ConfigReader.read(after, "a.yaml").orThrow()))
                .satisfiesExactly(
                        route -> assertThat(route).startsWith("the route model is in no plan any more"),
                        plan -> assertThat(plan).startsWith("consumers with the plan gold lose"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            requests: 3  | requests: 4  | model orders
            lifetime: 5m | lifetime: 6m | token
            b:1          | b:2          | routed
            """)
    void aChangeAffectsTheRoutesThatDependOnIt(String from, String to, String routes) {
        String before = DOCUMENT.formatted("a:1", Sha256.hex("k"))
                .replace(
                        "] }]\npolicies:\n",
                        "] }, { name: b, endpoints: [\"b:1\"] }]\npolicies:\n  - { name: m, models: { routes: [{ model: m, to: b }] } }\n")
                .replace("plans:\n", """
                          - { name: routed, match: { path: /routed }, policies: [m], to: u }
                          - { name: token, match: { path: /token }, token-endpoint: { issuer: "https://example.com", lifetime: 5m } }
                        plans:
                        """);

        assertThat(AffectedRoutes.between(
                        ConfigReader.read(before, "a.yaml").orThrow(),
                        ConfigReader.read(before.replace(from, to), "a.yaml").orThrow()))
                .containsExactly(routes.split(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            routes: [orders],      | routes: [order],  | there is no "order" in routes
            routes: [orders],      | routes: [open],   | no policy of "open" identifies a consumer
            routes: [orders],      |                   | the routes or apis that the plan opens
            [orders, model]        | [orders]          | a policy budget with prices on a route of the plan
            name: gold             | name: free        | there is another plan "free"
            policies: [keys], to   | policies: ["@plan"], to | is "@plan" (expected
            """)
    void mistakesAreNamed(String from, @Nullable String to, String message) {
        String document = DOCUMENT.formatted("a:1", Sha256.hex("k")).replace(from, Objects.requireNonNullElse(to, ""));

        assertThatThrownBy(() -> ConfigReader.read(document, "test.yaml").orThrow())
                .hasMessageContaining(message);
    }
}
