package io.weir.node.combinations;

import static io.weir.node.testkit.NeedsFeature.Feature.MODELS;
import static io.weir.node.testkit.NeedsFeature.Feature.PORTAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Uninterruptibles;
import io.weir.node.combinations.Gateway.Request;
import io.weir.node.testkit.Gzip;
import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.NeedsFeature;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestCli;
import io.weir.node.testkit.TestKey;
import io.weir.node.testkit.WebSocketBackend;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Features that once went wrong together, with their right results. Each test has a configuration of its own on one node. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("cluster")
class FeaturesTogetherEndToEndTest {
    private static final String CHAT = Trial.POSTED;
    private static final String ASK = "{\"model\":\"m\",\"max_tokens\":10}";
    private static final String KEYS =
            "{ name: keys, authenticate: { any-of: [{ api-key: { header: X-Key } }], failure-limit: \"off\" } }";

    /** A token of output costs 0.1. */
    private static final String PRICES = "prices: { m: { input: 0, output: 100000 } }";

    private Gateway gateway;
    private Path folder;

    private record Result(WireMessage response, List<Backends.Received> received) {
        int status() {
            return response.status();
        }

        String madeFor() {
            return response.field(Backends.MADE_FOR).orElse("");
        }

        List<String> upstreams() {
            return received.stream().map(Backends.Received::upstream).toList();
        }
    }

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        folder = temporary;
        gateway = new Gateway(folder);
        gateway.store("ann", "ann", Map.of());
        gateway.store("bob", "bob", Map.of());
    }

    @AfterAll
    void stop() {
        gateway.close();
    }

    /** Returns the warnings. */
    private String configure(String rest) {
        HttpResponse<String> response =
                gateway.tryConfigure(rest.replace("KEYS", KEYS).replace("PRICES", PRICES));
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return Gateway.json(response.body()).path("warnings").toString();
    }

    private static Request request(String person, String line, String body, String... headers) {
        String[] words = line.split(" ");
        return Gateway.request("api.test", person, words[0], words[1], body).with(List.of(headers));
    }

    private Result send(String person, String line, String body, String... headers) {
        try (WireClient client = gateway.client()) {
            String mark =
                    gateway.send(client, request(person, line, body, headers)).mark();
            return new Result(client.answer(), gateway.backends.received(mark));
        }
    }

    private Result get(String person, String target, String... headers) {
        return send(person, "GET " + target, "", headers);
    }

    private Result ask(String person, String... headers) {
        return send(person, "POST " + CHAT, ASK, headers);
    }

    private String cli(String line) {
        return TestCli.run(gateway.node, folder, folder.resolve("admin-token"), 0, line);
    }

    @Test
    void tenantsThatAServerOrATokenNamesGetTheirOwnCachedResponses() {
        configure("""
                policies:
                  - { name: ask, ext-authz: { upstream: authz, timeout: 30s } }
                  - { name: tenants, authenticate: { any-of: [{ api-key: { header: X-Key } }], forward: { X-Team: "{consumer.metadata.team}" } } }
                  - { name: by-team, cache: { key: { headers: [X-Team] } } }
                  - { name: plain, cache: {} }
                  - { name: for-all, cache: { key: { ignore-headers: [X-Team] } } }
                routes:
                  - { name: a, match: { path: /a }, policies: [ask, by-team], to: app }
                  - { name: b, match: { path: /b }, policies: [tenants, by-team], to: app }
                  - { name: c, match: { path: /c }, policies: [ask, plain], to: app }
                  - { name: d, match: { path: /d }, policies: [tenants, for-all], to: app }
                """);
        for (String target : List.of("/a?private", "/b?shared", "/c?private")) {
            assertThat(get("ann", target).madeFor()).startsWith("team=red");
            assertThat(get("bob", target, "X-Team: red").madeFor()).as(target).startsWith("team=blue");
            Result again = get("ann", target, "X-Team: blue");
            assertThat(again.madeFor()).startsWith("team=red");
            assertThat(again.received).as("a hit for " + target).isEmpty();
        }
        get("ann", "/d?shared");
        assertThat(get("bob", "/d?shared").received)
                .as("a header that the operator leaves out")
                .isEmpty();
    }

    @Test
    @NeedsFeature(MODELS)
    void theTeamThatAServerSetsPaysAndIsJudged() {
        configure("""
                policies:
                  - { name: ask, ext-authz: { upstream: authz, timeout: 30s } }
                  - { name: teams, budget: { key: "header:X-Team", balance: 2, PRICES } }
                  - { name: red, authorize: { cel: "request.headers['x-team'] == 'red'" } }
                routes: [{ name: r, policies: [ask, teams, red], to: app }]
                """);
        assertThat(IntStream.range(0, 4).map(i -> ask("ann", "X-Team: t" + i).status()))
                .containsExactly(200, 200, 429, 429);
        assertThat(gateway.get("/v1/budgets?policy=teams&key=red")
                        .at("/budgets/0/left")
                        .asString())
                .isEqualTo("0.00");
        assertThat(ask("bob", "X-Team: red").status()).isEqualTo(403);
    }

    @Test
    void aRuleJudgesTheHeaderThatTheBackendGets() {
        configure("""
                policies: [KEYS, { name: own, authorize: { cel: "request.headers['x-tenant'] == consumer.name" } }]
                routes: [{ name: r, policies: [keys, own], to: app }]
                """);
        assertThat(get("bob", "/", "X-Tenant: bob").status()).isEqualTo(200);
        assertThat(get("bob", "/", "X-Tenant: bob", "Connection: X-Tenant").status())
                .isEqualTo(403);
        assertThat(get("bob", "/", "X-Tenant: bob", "X_Tenant: ann").status()).isEqualTo(403);
    }

    @Test
    void aCacheThatIsKeyedByTheCallerSharesNothingOfIt() {
        configure("""
                policies:
                  - { name: in-query, authenticate: { any-of: [{ api-key: { query: k } }] } }
                  - { name: by-key, cache: { key: { query: [k, shared] } } }
                  - { name: ask, ext-authz: { upstream: authz, timeout: 30s } }
                  - { name: maybe, authenticate: { any-of: [{ api-key: { header: X-Other } }, { anonymous: {} }] } }
                  - { name: by-consumer, cache: { key: { consumer: true, ignore-headers: [X-Team] } } }
                routes:
                  - { name: a, match: { path: /key }, policies: [in-query, by-key], to: app }
                  - { name: b, match: { path: /unnamed }, policies: [maybe, ask, by-consumer], to: app }
                """);
        for (String person : List.of("ann", "bob")) {
            assertThat(get(person, "/key?shared&k=" + Gateway.keyOf(person)).received)
                    .hasSize(1);
            assertThat(get(person, "/unnamed?private").received).hasSize(1);
        }
        assertThat(get("ann", "/key?shared&k=" + Gateway.keyOf("ann")).received)
                .as("a hit")
                .isEmpty();
    }

    @Test
    void aCostCountsAlthoughARewriteHidesItFromTheClient() {
        configure("""
                policies:
                  - { name: costly, rate-limit: { key: all, quota: { requests: 20, per: year }, cost: { response-header: X-Cost } } }
                  - { name: hide, rewrite: { response: [{ headers: { remove: [X-Cost] } }] } }
                routes: [{ name: r, policies: [costly, hide], to: app }]
                """);
        assertThat(get("", "/").response.field("X-Cost")).isEmpty();
        Await.until(
                () -> "the cost",
                () -> gateway.get("/v1/limits?policy=costly&key=all").toString().contains("\"used\":10"));
    }

    @Test
    @NeedsFeature(MODELS)
    void noSpellingOfAPricedOperationPassesAsAnotherOne() {
        configure("""
                policies: [{ name: spent, budget: { key: all, balance: 0, PRICES, other-operations: ["POST /v1/**"] } }]
                routes: [{ name: r, policies: [spent], to: app }]
                """);
        assertThat(Stream.of(
                                CHAT,
                                "/v1/chat/Completions",
                                "/v1/chat/completions.json",
                                "/v1/files",
                                "/v1/threads/t1/messages")
                        .map(path -> send("", "POST " + path, ASK).status()))
                .containsExactly(429, 403, 403, 200, 200);
    }

    @Test
    void aCustomersKeyIsNoSecondCredentialWhereNothingNamesIt() {
        gateway.store(Gateway.CUSTOMER, "customer", Map.of("groups", List.of("portal")));
        configure("""
                policies:
                  - KEYS
                  - { name: both, authenticate: { all-of: [{ api-key: { header: X-Key } }, { api-key: { header: X-Second } }] } }
                  - { name: unbanned, authorize: { cel: "consumer.groups[0] != 'banned'" } }
                routes:
                  - { name: a, match: { path: /a }, policies: [both], to: app }
                  - { name: b, match: { path: /b }, policies: [keys, unbanned], to: app }
                """);
        assertThat(Stream.of("bob", "customer")
                        .map(second -> get("ann", "/a", "X-Second: " + Gateway.keyOf(second))
                                .status()))
                .containsExactly(200, 403);
        assertThat(get("customer", "/b").status()).isEqualTo(403);
    }

    @Test
    void aHeaderThatWasOnlyRemovedIsStillAKey() {
        configure("""
                policies:
                  - KEYS
                  - { name: by-key, rate-limit: { key: "header:X-Key", quota: { requests: 1, per: year } } }
                  - { name: by-token, rate-limit: { key: "header:Authorization", quota: { requests: 1, per: year } } }
                routes:
                  - { name: a, match: { path: /a }, policies: [keys, by-key], to: app }
                  - { name: b, match: { path: /b }, policies: [by-token], request-headers: { set: { Authorization: { from: "file:ROUTE_SECRET" } } }, to: app }
                """);
        assertThat(Stream.of("ann", "bob", "ann")
                        .map(person -> get(person, "/a").status()))
                .containsExactly(200, 200, 429);
        assertThat(Stream.of("a", "b", "a")
                        .map(token -> get("", "/b", "Authorization: " + token).status()))
                .containsExactly(200, 200, 429);
    }

    @Test
    @NeedsFeature(MODELS)
    void aValueThatTheGatewayLacksOrHasRenamedIsNotTheClientsToChoose() {
        configure("""
                policies:
                  - { name: no-value, authenticate: { any-of: [{ api-key: { header: X-Key } }], forward: { X-Team: "{consumer.metadata.none}" } } }
                  - { name: tenants, authenticate: { any-of: [{ api-key: { header: X-Key } }], forward: { X-Team: "{consumer.metadata.team}" } } }
                  - { name: renamed, rewrite: { request: { headers: { rename: { X-Team: X-Org } } } } }
                  - { name: to-query, rewrite: { request: { query: { set: { team: "{consumer.metadata.team}" } } } } }
                  - { name: a, budget: { key: "header:X-Team", balance: 1, PRICES } }
                  - { name: b, budget: { key: "header:X-Team", balance: 1, PRICES } }
                  - { name: c, budget: { key: "query:team", balance: 1, PRICES } }
                routes:
                  - { name: a, match: { path: /a/** }, policies: [no-value, a], to: app }
                  - { name: b, match: { path: /b/** }, policies: [tenants, renamed, b], to: app }
                  - { name: c, match: { path: /c/** }, policies: [tenants, to-query, c], to: app }
                """);
        AtomicInteger forged = new AtomicInteger();
        Function<String, List<Integer>> statuses = route -> Stream.of("ann", "bob", "ann")
                .map(person -> send(
                                person,
                                "POST /" + route + CHAT + "?team=t" + forged.incrementAndGet(),
                                ASK,
                                "X-Team: t" + forged)
                        .status())
                .toList();
        assertThat(statuses.apply("a")).containsExactly(200, 429, 429);
        assertThat(statuses.apply("b")).containsExactly(200, 200, 429);
        assertThat(statuses.apply("c")).containsExactly(200, 200, 429);
    }

    @Test
    void aServerJudgesTheDecodedBodyOrNone() {
        configure("""
                policies:
                  - { name: ask, ext-authz: { upstream: authz, timeout: 30s, body: 64KiB } }
                  - { name: plain, decompress: {} }
                routes:
                  - { name: decoded, match: { path: /decoded }, policies: [ask, plain], to: app }
                  - { name: coded, match: { path: /coded }, policies: [ask], to: app }
                """);
        String admin = Gzip.of("{\"user\":\"admin\"}");
        assertThat(send("ann", "POST /decoded", admin, "Content-Encoding: gzip").status())
                .isEqualTo(403);
        assertThat(send("ann", "POST /coded", admin, "Content-Encoding: gzip").status())
                .isEqualTo(415);
        assertThat(send("ann", "POST /decoded", Gzip.of("{}"), "Content-Encoding: gzip").received)
                .extracting(one -> one.request().body())
                .containsExactly("{}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"revoked", "disabled", "removed from the configuration"})
    void aWaitingRequestEndsWithItsCredential(String how) {
        String routes = "policies: [KEYS]\nroutes: [{ name: r, policies: [keys], to: app }]\n";
        if (how.startsWith("removed")) {
            configure(routes + "consumers: [{ name: cy, api-keys: [{ sha256: " + Hashes.sha256(Gateway.keyOf("cy"))
                    + " }] }]");
        } else {
            configure(routes);
            gateway.store("cy", "cy", Map.of());
        }
        gateway.admin("POST", "/v1/upstreams/app/hold?for=10m", Map.of());
        try (WireClient client = gateway.client()) {
            String mark = gateway.send(client, request("cy", "POST /pay", "{}")).mark();
            Await.until(() -> "a held request", () -> gateway.held() == 1);
            JsonNode revocation = null;
            switch (how) {
                case "revoked" ->
                    revocation = gateway.admin("POST", "/v1/revocations", Map.of("kind", "consumer", "value", "cy"));
                case "disabled" -> gateway.admin("PATCH", "/v1/consumers/cy", Map.of("disabled", true));
                default -> configure(routes);
            }
            assertThat(client.answer().status()).as("while the hold lasts").isEqualTo(401);
            assertThat(gateway.backends.received(mark)).isEmpty();
            if (revocation != null) {
                gateway.delete("/v1/revocations/" + revocation.path("id").asString());
            }
        } finally {
            gateway.admin("POST", "/v1/upstreams/app/release", Map.of());
            gateway.node.delete(0, "/v1/consumers/cy");
        }
    }

    @Test
    void aWebSocketEndsWhenItsConsumerIsMovedAndDisabled() {
        try (TestBackend echo = WebSocketBackend.echo();
                WireClient client = gateway.client()) {
            configure("""
                      - { name: echo, endpoints: ["%s"] }
                    policies: [KEYS]
                    routes: [{ name: r, policies: [keys], to: echo }]
                    consumers: [{ name: moved, api-keys: [{ sha256: %s }] }]
                    """.formatted(echo.address(), Hashes.sha256(Gateway.keyOf("moved"))));
            gateway.send(
                    client,
                    request(
                            "moved",
                            "GET /",
                            "",
                            "Connection: Upgrade",
                            "Upgrade: websocket",
                            "Sec-WebSocket-Version: 13",
                            "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ=="));
            assertThat(client.head().status()).isEqualTo(101);
            cli("consumer move moved --yes");
            Await.settled(echo::open);
            assertThat(echo.open()).as("a move changes nothing").isEqualTo(1);

            gateway.admin("PATCH", "/v1/consumers/moved", Map.of("disabled", true));

            assertThat(client.frame().opcode()).as("a close frame").isEqualTo(8);
        }
    }

    @Test
    void aCustomerReachesOnlyWhatNamesItWhateverItsGroupsAndAlsoWithoutPlans() {
        String routes = """
                policies:
                  - KEYS
                  - { name: reads, authorize: { method: GET } }
                  - { name: known, authorize: { authenticated: true } }
                  - { name: not-banned, authorize: { not: { group: banned } } }
                  - { name: not-free, authorize: { cel: "consumer.plan != 'free'" } }
                  - { name: beta, authorize: { all-of: [{ group: beta }, { method: GET }] } }
                  - { name: white, authorize: { cel: "consumer.metadata.team == 'white'" } }
                routes:
                  - { name: sold, match: { path: /sold }, policies: [keys], to: app }
                  - { name: internal, match: { path: /internal }, policies: [keys], to: app }
                """
                + Stream.of("reads", "known", "not-banned", "not-free", "beta", "white")
                        .map(rule -> "  - { name: %s, match: { path: /%s }, policies: [keys, %s], to: app }\n"
                                .formatted(rule, rule, rule))
                        .collect(Collectors.joining());
        Supplier<List<String>> reached =
                () -> Stream.of("sold", "internal", "reads", "known", "not-banned", "not-free", "beta", "white")
                        .filter(route -> get("customer", "/" + route).status() != 403)
                        .toList();
        configure(routes + "plans: [{ name: gold, routes: [sold] }]");
        gateway.store(Gateway.CUSTOMER, "customer", Map.of("groups", List.of("portal"), "plan", "gold"));
        assertThat(reached.get()).containsExactly("sold", "white");

        gateway.admin("PATCH", "/v1/consumers/" + Gateway.CUSTOMER, Map.of("groups", List.of("beta")));
        assertThat(reached.get()).containsExactly("sold", "beta", "white");

        configure(routes);
        assertThat(reached.get()).containsExactly("beta", "white");
        assertThat(get("ann", "/internal").status()).isEqualTo(200);
    }

    @Test
    @NeedsFeature(MODELS)
    void aBackupHasNoReservation() throws InterruptedException {
        CountDownLatch saved = new CountDownLatch(1);
        try (TestBackend slow = TestBackend.playing(connection -> {
                    connection.request();
                    Uninterruptibles.awaitUninterruptibly(saved);
                    connection.write("HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nConnection: close\r\n\r\n"
                            + "{\"usage\":{\"prompt_tokens\":1,\"completion_tokens\":10}}");
                    connection.socket().close();
                });
                WireClient client = gateway.client()) {
            configure("""
                      - { name: slow, endpoints: ["%s"] }
                    policies: [KEYS, { name: prepaid, budget: { key: consumer, balance: 50, PRICES } }]
                    routes: [{ name: r, policies: [keys, prepaid], to: slow }]
                    """.formatted(slow.address()));
            Supplier<String> budget = () -> {
                JsonNode view =
                        gateway.get("/v1/budgets?policy=prepaid&key=ann").at("/budgets/0");
                return view.path("reserved").asString() + " reserved, "
                        + view.path("left").asString() + " left";
            };
            gateway.send(client, request("ann", "POST " + CHAT, "{\"model\":\"m\",\"max_tokens\":400}"));
            Await.until(
                    () -> "the request at the backend", () -> !slow.requests().isEmpty());
            assertThat(budget.get()).isEqualTo("40.00 reserved, 10.00 left");
            cli("backup " + folder.resolve("running.weir"));
            saved.countDown();
            assertThat(client.answer().status()).isEqualTo(200);
            Await.until(budget, () -> budget.get().equals("0.00 reserved, 49.00 left"));

            cli("restore " + folder.resolve("running.weir") + " --yes");

            assertThat(budget.get()).isEqualTo("0.00 reserved, 49.00 left");
        }
    }

    @Test
    @NeedsFeature(MODELS)
    void providersGetNeitherTheSecretsNorTheHostOfTheRouteAndAMirrorGetsOneCopy() {
        String policy =
                "policies: [{ name: providers, models: { routes: [{ model: m, to: [{ upstream: failing }, { upstream: spare }] }] } }]\n";
        HttpResponse<String> adapted = gateway.tryConfigure(policy + """
                apis:
                  - name: chat
                    path: /chat
                    versions:
                      - { name: v1, policies: [providers], adapt: { from: v2 } }
                      - { name: v2, to: app, request-headers: { set: { Authorization: { from: "file:ROUTE_SECRET" } } } }
                """);
        assertThat(adapted.statusCode()).isEqualTo(422);
        assertThat(adapted.body()).contains("would send the route's secret headers to all its providers");

        configure(
                policy
                        + "routes: [{ name: r, policies: [providers], to: app, host: app.example.com, mirror: [{ to: mirror }] }]");
        try (WireClient client = gateway.client()) {
            String first =
                    gateway.send(client, request("", "POST " + CHAT, ASK)).mark();
            assertThat(client.answer().status()).isEqualTo(200);
            Await.until(() -> "a copy", () -> gateway.backends.received(first).size() >= 3);
            Await.settled(() -> gateway.backends.received(first).size());

            assertThat(gateway.backends.received(first))
                    .extracting(one ->
                            one.upstream() + " " + one.request().field("Host").orElse(""))
                    .containsExactlyInAnyOrder("failing api.test", "spare api.test", "mirror app.example.com");
        }
        HttpResponse<String> rollout =
                gateway.node.send(0, "POST", "/v1/rollouts/r", "application/json", "{\"to\":\"spare\"}");
        assertThat(rollout.statusCode()).isEqualTo(409);
        assertThat(rollout.body()).contains("chooses the upstream");
    }

    @Test
    @NeedsFeature(MODELS)
    void aProvidersKeyGoesOnlyWithTheOperationsThatTheRouteIsFor() {
        configure("""
                policies:
                  - { name: small, models: { routes: [{ model: m, to: keyed }] } }
                  - { name: company, budget: { key: all, balance: 100, PRICES, other-operations: ["GET /paid/v1/batches/**"] } }
                routes:
                  - { name: paid, match: { path: /paid/** }, policies: [company], to: keyed }
                  - { name: lent, match: { path: /lent/** }, policies: [small], to: keyed }
                  - { name: own, match: { path: /own/** }, policies: [small], to: app }
                """);
        for (String line : List.of(
                "GET /v1/files",
                "GET /v1/files/f1/content",
                "DELETE /v1/models/ft:a",
                "GET /v1/chat/completions",
                "DELETE /v1/batches/1",
                "GET /v1/files;/models",
                "GET /v1/batches/..%2Ffiles")) {
            for (String route : List.of("paid", "lent")) {
                assertThat(send("", line.replace(" /", " /" + route + "/"), "").received)
                        .as(route + " " + line)
                        .isEmpty();
            }
        }
        assertThat(Stream.of(
                        "/paid/v1/models",
                        "/lent/v1/models",
                        "/paid/v1/batches",
                        "/paid/v1/batches/1",
                        "/own/v1/files"))
                .allSatisfy(target ->
                        assertThat(get("", target).status()).as(target).isEqualTo(200));
        for (String path : List.of(
                CHAT,
                CHAT + "/",
                CHAT + "//",
                CHAT + ";a",
                CHAT + ".json",
                "/v1/chat/Completions",
                "/v1/chat/completion%73%20")) {
            assertThat(send("", "POST /own" + path, "{\"model\":\"large\"}").status())
                    .as(path)
                    .isEqualTo(404);
        }
        assertThat(send("", "POST /own" + CHAT + "/", ASK).upstreams()).containsExactly("keyed");
    }

    @Test
    @NeedsFeature(MODELS)
    void oneBudgetCoversAllRoutesAndExplainAgreesWithIt() {
        String document = """
                policies: [{ name: ceiling, budget: { key: %s, balance: 2, PRICES } }]
                routes:
                  - { name: a, match: { path: /v1/** }, policies: [ceiling], to: app }
                  - { name: b, match: { path: /b/** }, policies: [ceiling], to: app }
                """;
        assertThat(configure(document.formatted("route"))).contains("each of its 2 routes can spend the whole amount");
        assertThat(configure(document.formatted("all"))).doesNotContain("ceiling");
        assertThat(gateway.explain(request("", "POST " + CHAT, ASK))
                        .path("upstream")
                        .asString())
                .isEqualTo("app");

        assertThat(Stream.of(CHAT, "/b" + CHAT, CHAT, "/b" + CHAT)
                        .map(path -> send("", "POST " + path, ASK).status()))
                .containsExactly(200, 200, 429, 429);

        assertThat(gateway.explain(request("", "POST " + CHAT, ASK))
                        .path("status")
                        .asInt())
                .isEqualTo(429);
        assertThat(gateway.explain(request("", "POST /v1/images", ASK))
                        .path("status")
                        .asInt())
                .isEqualTo(403);
    }

    @Test
    void aRouteThatClientsCanChooseBesideThatOfAPlanIsRejected() {
        String document = """
                policies: [KEYS]
                routes:
                  - { name: testers, match: { path: /shop/**, headers: { X-Canary: always } }, policies: [keys], to: spare }
                  - { name: shop, match: { path: /shop/** }, policies: [keys], to: app }
                plans: [{ name: gold, routes: [%s], quota: { requests: 5, per: year } }]
                """;
        assertThatThrownBy(() -> configure(document.formatted("shop"))).hasMessageContaining("the same plans as route");
        assertThat(configure(document.formatted("shop, testers"))).doesNotContain("testers");
    }

    @Test
    void aRepetitionIsReplayedWithAnotherKeyInTheQueryAndUsesNoQuota() {
        configure("""
                policies:
                  - { name: in-query, authenticate: { any-of: [{ api-key: { query: key } }] } }
                  - { name: once, idempotency: {} }
                routes: [{ name: pay, policies: [in-query, once], to: app }]
                plans: [{ name: three, routes: [pay], quota: { requests: 3, per: year } }]
                consumers:
                  - { name: one, plan: three, api-keys: [{ sha256: %s }, { sha256: %s }] }
                  - { name: two, plan: three, api-keys: [{ sha256: %s }] }
                """.formatted(Hashes.sha256("old"), Hashes.sha256("new"), Hashes.sha256("other")));
        BiFunction<String, String, String> pay = (key, id) -> {
            Result result = send("", "POST /pay?a=1&key=" + key, "{}", "Idempotency-Key: " + id);
            return result.status() + (result.received.isEmpty() ? "" : " sent");
        };
        assertThat(Stream.of("a", "b", "c", "c", "d").map(id -> pay.apply("old", id)))
                .containsExactly("200 sent", "200 sent", "200 sent", "200", "429");
        assertThat(pay.apply("new", "c")).isEqualTo("200");
        assertThat(Stream.of("a", "a", "a", "b").map(id -> pay.apply("other", id)))
                .containsExactly("200 sent", "200", "200", "200 sent");
        assertThat(IntStream.range(0, 2)
                        .map(_ -> send("", "POST /pay?key=other", "{}").status()))
                .as("requests without a key")
                .containsExactly(200, 429);
    }

    @Test
    @NeedsFeature(PORTAL)
    void noVisitOfAPortalIsCountedForAConsumer() {
        configure("""
                policies:
                  - KEYS
                  - { name: login, authenticate: { any-of: [{ jwt: { issuer: "https://id.example.com", audience: portal, secret: "file:ROUTE_SECRET" } }] } }
                routes:
                  - { name: api, match: { path: /api }, policies: [keys], to: app }
                  - { name: visits, match: { path: /portal/** }, policies: [login], portal: { plans: [gold] } }
                plans: [{ name: gold, routes: [api] }]
                """);
        String token = TestKey.signWithSecret(
                Gateway.ROUTE_SECRET.getBytes(StandardCharsets.US_ASCII),
                "HS256",
                "{\"alg\":\"HS256\"}",
                "{\"iss\":\"https://id.example.com\",\"aud\":\"portal\",\"sub\":\"ann\",\"exp\":"
                        + (Instant.now().getEpochSecond() + 600) + "}");
        assertThat(Stream.of("/", "/portal.js", "/missing", "/api/missing")
                        .map(path -> get("", "/portal" + path, "Authorization: Bearer " + token)
                                .status()))
                .containsExactly(200, 200, 404, 404);

        Supplier<String> usage = () -> gateway.node.get(0, "/v1/usage?route=visits&by=consumer&format=csv");
        Await.until(usage, () -> usage.get().contains("(portal),4,"));
        assertThat(usage.get()).doesNotContain("ann");
    }
}
