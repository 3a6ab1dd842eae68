package io.weir.node.portal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.adapt.JsonBody;
import io.weir.config.model.Consumer;
import io.weir.config.model.Contact;
import io.weir.config.model.Policy;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.ConsumerJson;
import io.weir.node.admin.AuditLog;
import io.weir.node.auth.AuthFakes;
import io.weir.node.auth.Revocations;
import io.weir.node.billing.BillReports;
import io.weir.node.billing.FakeBills;
import io.weir.node.budget.BudgetPolicy;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.consumers.ConsumerStore;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.limits.ClusterLimits;
import io.weir.node.outbound.OutboundCalls;
import io.weir.node.state.Limiter.Limiters;
import io.weir.node.state.NodeServices;
import io.weir.node.telemetry.LogReader;
import io.weir.node.testkit.InProcessCluster;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestBrowser;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestConsumers;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.TestIssuer;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.node.usage.DailyUsage;
import io.weir.policy.api.ConfigFiles;
import io.weir.protocol.admin.LimitView;
import io.weir.protocol.admin.SpendReport;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** The portal on two gateways that share their consumers, with quotas in a real log. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("cluster")
class PortalTest {
    private static final String DOCUMENT = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:0" }]
            upstreams: [{ name: u, endpoints: ["BACKEND"] }]
            policies:
              - { name: keys, authenticate: { any-of: [{ api-key: { header: X-Key } }] } }
              - { name: anybody, authorize: { authenticated: true } }
              - name: login
                authenticate:
                  any-of:
                    - jwt: { issuer: "ISSUER", audience: portal }
                    - api-key: { header: X-Key }
                    - oidc: { issuer: "ISSUER", client-id: "weir & co", client-secret: "env:S", claims: [email, name, org] }
              - name: described
                validate:
                  openapi:
                    openapi: 3.0.3
                    info: { title: "<b>Orders</b>", version: "1" }
                    servers: [{ url: "https://internal.example.com/v1" }]
                    tags: [{ name: Exports }, { name: Reading, description: Look }]
                    paths:
                      /orders/{id}:
                        parameters: [{ name: id, in: path, required: true, schema: { type: integer, minimum: 7 } }]
                        get: { x-backend: internal, tags: [Reading], responses: { "200": { $ref: "#/paths/~1orders~1new/get/responses/200" } } }
                        put:
                          requestBody: { content: { application/json: { schema: { $ref: "#/components/schemas/Order" } } } }
                          responses: { "200": { description: ok } }
                      /orders/new:
                        get: { responses: { "200": { description: ok } } }
                      /orders/all:
                        get: { responses: { "200": { description: ok, content: { text/csv: { schema: { $ref: "#/components/schemas/Export" } } } } } }
                    components:
                      schemas:
                        Order: { type: object, required: [note], properties: { note: { type: string, example: "it's" } } }
                        Export: { type: string }
            routes:
              - { name: orders, match: { path: /v1/** }, policies: [keys, described], to: u }
              - { name: export, match: { path: /v1/orders/all }, policies: [keys, described], to: u }
              - { name: later, match: { path: /v1/orders/new }, respond: { status: 501 } }
              - { name: internal, match: { path: /internal, methods: [GET] }, policies: [keys], to: u }
              - { name: members, match: { path: /members }, policies: [keys, anybody], to: u }
              - name: portal
                match: { path: /** }
                policies: [login]
                portal: { name: "<i>Acme</i>", plans: [free, gold], max-keys: 2, company-claim: org }
            apis:
              - { name: stock, hosts: [stock.example.com], path: /stock, policies: [keys], versioning: { by: "header:X-V" }, versions: [{ name: v2, to: u }] }
            plans:
              - { name: free, routes: [orders], quota: { requests: 2, per: year } }
              - { name: gold, routes: [orders, export], apis: [stock], quota: { requests: 5, per: year }, approval: true }
              - { name: staff, routes: [export] }
            """;

    private final TestConsumers consumers = new TestConsumers();
    private final TestIssuer issuer = TestIssuer.start();
    private final TestBackend backend = TestBackend.saying("ok");
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<TestGateway> gateways = new ArrayList<>();
    private final ConsumerStore operator = consumers.store(List::of);
    private final List<AuditLog.Event> audit = new CopyOnWriteArrayList<>();
    private volatile Duration ahead = Duration.ZERO;
    private InProcessCluster cluster;

    @BeforeAll
    void start(@TempDir Path folder) {
        AtomicReference<ClusterLimits> started = new AtomicReference<>();
        cluster = InProcessCluster.of(1, folder, system -> started.set(ClusterLimits.start(system)));
        ClusterLog.get(cluster.system(0)).whenCaughtUp().toCompletableFuture().join();
        ClusterLimits limits = Objects.requireNonNull(started.get());
        for (int i = 0; i < 2; i++) {
            PortalServices services = new PortalServices(
                    consumers.store(List::of),
                    new Recorded(limits),
                    () -> Instant.now().plus(ahead),
                    event -> CompletableFuture.completedFuture(audit.add(event)),
                    () -> 1);
            gateways.add(TestGateway.start(
                    ports -> AuthFakes.asking(
                                    new OutboundCalls(new TestClock()),
                                    _ -> TestIssuer.SECRET.getBytes(StandardCharsets.UTF_8),
                                    Revocations.NONE,
                                    ForkJoinPool.commonPool())
                            .apply(ports)
                            .with(Limiters.class, limits)
                            .with(StoredConsumers.class, consumers.stored)
                            .with(PortalServices.class, services),
                    document()));
        }
    }

    @AfterEach
    void reset() {
        ahead = Duration.ZERO;
    }

    @AfterAll
    void stop() {
        gateways.forEach(TestGateway::close);
        cluster.close();
        issuer.close();
        backend.close();
    }

    private record Recorded(ClusterLimits limits) implements PortalServices.Reports {
        @Override
        public CompletionStage<LimitView> limit(Policy.RateLimit limit, String consumer) {
            return new ClusterReports(NodeServices.NONE.with(ClusterLimits.class, limits), new TestClock())
                    .limit(limit, consumer);
        }

        @Override
        public CompletionStage<SpendReport.Budget> budget(BudgetPolicy budget, String consumer, String plan) {
            return CompletableFuture.completedFuture(
                    new SpendReport.Budget(budget.name(), consumer, "5.00", "0.00", "1.50", "0.00", "3.50", "", false));
        }

        @Override
        public CompletionStage<DailyUsage.History> history(String consumer, LocalDate from) {
            return CompletableFuture.completedFuture(new DailyUsage.History(Map.of(), Map.of()));
        }

        @Override
        public CompletionStage<List<SpendReport.Day>> spending(String consumer, LocalDate from, LocalDate to) {
            return CompletableFuture.completedFuture(
                    List.of(new SpendReport.Day(to.minusDays(1).toString(), "1.50")));
        }

        @Override
        public CompletionStage<List<BillReports.Statement>> bills(Consumer consumer) {
            return new FakeBills().statements(consumer);
        }

        @Override
        public CompletionStage<LogReader.Failures> errors(String consumer, int limit) {
            String line =
                    "{\"status\":502,\"requestId\":\"" + consumer + "\",\"node\":\"n1\",\"endpoint\":\"10.0.0.1:80\"}";
            return CompletableFuture.completedFuture(new LogReader.Failures(List.of(line), true));
        }
    }

    private String document() {
        return DOCUMENT.replace("BACKEND", backend.address()).replace("ISSUER", issuer.issuer());
    }

    private String origin(int gateway) {
        return "http://127.0.0.1:" + gateways.get(gateway).address("public").getPort();
    }

    private HttpRequest.Builder request(int gateway, String line, String json) {
        String[] words = line.split(" ", 2);
        return HttpRequest.newBuilder(URI.create(origin(gateway) + "/api/" + words[1]))
                .header("Content-Type", "application/json")
                .method(words[0], HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')));
    }

    private CompletableFuture<HttpResponse<String>> send(int gateway, String user, String line, String json) {
        return http.sendAsync(
                request(gateway, line, json)
                        .header("Authorization", "Bearer " + token(user))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /** @param user NAME, or NAME@COMPANY */
    private String token(String user) {
        String[] parts = user.split("@", 2);
        Map<String, Object> claims = issuer.claims(parts[0], "portal");
        claims.put("email", parts[0] + "@example.com");
        claims.put("email_verified", !parts[0].equals("unverified"));
        if (parts.length > 1) {
            claims.put("org", parts[1]);
        }
        return issuer.key().sign(claims);
    }

    private JsonNode call(String user, String line, String json, int status) {
        HttpResponse<String> response = send(0, user, line, json).join();
        assertThat(response.statusCode()).as(line + response.body()).isEqualTo(status);
        assertThat(response.headers().allValues("Cache-Control")).contains("no-store");
        return JsonBody.constant(response.body());
    }

    private String signUp(String user) {
        return call(user, "PUT plan", "{'plan':'free'}", 200).path("consumer").asString();
    }

    private int order(JsonNode key) {
        try (WireClient client = gateways.get(1).client()) {
            return client.get("/v1/orders/7", "X-Key: " + key.path("key").asString() + "\r\n")
                    .status();
        }
    }

    private void edit(String consumer, UnaryOperator<String> json) {
        byte[] next = json.apply(new String(consumers.stored.json(consumer), StandardCharsets.UTF_8))
                .getBytes(StandardCharsets.UTF_8);
        operator.update(consumer, _ -> ConsumerJson.read(next))
                .toCompletableFuture()
                .join();
    }

    @Test
    void leavingKeepsTheCountAndARequestKeepsThePlan() {
        String consumer = signUp("ann");
        JsonNode first = call("ann", "POST keys", "", 201);
        assertThat(call("ann", "PUT plan", "{'plan':'gold'}", 202)
                        .at("/plan/name")
                        .asString())
                .isEqualTo("free");
        assertThat(List.of(order(first), order(first), order(first))).containsExactly(200, 200, 429);

        call("ann", "DELETE plan", "", 200);
        assertThat(order(first)).isEqualTo(401);
        call("ann", "PUT plan", "{'plan':'gold'}", 202);
        call("ann", "POST keys", "", 409);
        assertThat(signUp("ann")).isEqualTo(consumer);
        JsonNode second = call("ann", "POST keys", "", 201);
        assertThat(order(second)).isEqualTo(429);
        assertThat(call("ann", "GET usage", "", 200).at("/quotas/0/left").asInt(-1))
                .isZero();

        call("ann", "PUT plan", "{'plan':'gold'}", 202);
        operator.update(
                        consumer,
                        stored -> new Account(stored.orElseThrow())
                                .approve("gold")
                                .consumer())
                .toCompletableFuture()
                .join();
        assertThat(call("ann", "GET usage", "", 200).at("/quotas/0/left").asInt())
                .isEqualTo(3);
        assertThat(order(second)).isEqualTo(200);
    }

    @Test
    void aRotatedKeyWorksForItsOverlap() {
        signUp("bob");
        JsonNode first = call("bob", "POST keys", "{'name':'ci'}", 201);
        String rotate = "POST keys/" + first.path("id").asString() + "/rotate";
        JsonNode second = call("bob", rotate, "{'overlapSeconds':3600}", 201);
        JsonNode third =
                call("bob", "POST keys/" + second.path("id").asString() + "/rotate", "{'overlapSeconds':0}", 201);

        assertThat(List.of(order(first), order(second), order(third))).containsExactly(200, 401, 200);
        call("bob", rotate, "{'overlapSeconds':7200}", 409);
        JsonNode account = call("bob", "GET account", "", 200);
        assertThat(account.path("keys").findValuesAsString("name")).containsExactly("ci", "ci.3");
        assertThat(account.toString()).doesNotContain("weir_");
    }

    @Test
    void keysAreBoundedUnderConcurrentCallsOnSeveralNodes() {
        signUp("cy");
        List<CompletableFuture<HttpResponse<String>>> calls = IntStream.range(0, 12)
                .mapToObj(i -> send(i % 2, "cy", "POST keys", ""))
                .toList();

        assertThat(calls.stream().map(call -> call.join().statusCode()))
                .containsOnly(201, 409)
                .filteredOn(status -> status == 201)
                .hasSize(2);
        assertThat(call("cy", "GET account", "", 200).path("keys")).hasSize(2);
    }

    @Test
    void aLoginReachesOnlyItsOwnConsumer() {
        String consumer = signUp("dee");
        JsonNode key = call("dee", "POST keys", "", 201);
        signUp("eve");

        call("eve", "DELETE keys/" + key.path("id").asString(), "", 404);
        assertThat(call("dee", "GET errors", "", 200).at("/errors/0").toString())
                .isEqualTo("{\"status\":502,\"requestId\":\"" + consumer + "\"}");
        call(consumer, "GET account", "", 403);
        try (WireClient client = gateways.getFirst().client()) {
            assertThat(client.get("/api/account", "X-Key: " + key.path("key").asString() + "\r\n")
                            .status())
                    .isEqualTo(403);
        }
        edit(consumer, _ -> "{\"name\":\"" + consumer + "\"}");
        Stream.of("GET account", "GET usage", "GET errors", "POST keys", "DELETE plan")
                .forEach(line -> call("dee", line, "", 409));
    }

    @Test
    void aCustomerCannotUndoWhatTheOperatorHasSet() {
        String consumer = signUp("fay");
        call("fay", "PUT plan", "{'plan':'staff'}", 400);
        call("fay", "GET plans/staff/apis", "", 404);

        edit(consumer, json -> json.replace("free", "staff"));
        call("fay", "PUT plan", "{'plan':'free'}", 403);
        call("fay", "DELETE plan", "", 403);
        call("fay", "GET plans/staff/apis", "", 200);
        String key = "keys/" + call("fay", "POST keys", "", 201).path("id").asString();

        edit(consumer, json -> json.replace("\"staff\"", "\"free\",\"disabled\":true"));
        call("fay", "PUT plan", "{'plan':'gold'}", 403);
        call("fay", "DELETE plan", "", 403);
        call("fay", "POST keys", "", 403);
        call("fay", "POST " + key + "/rotate", "{'overlapSeconds':0}", 403);
        assertThat(call("fay", "DELETE " + key, "", 200).path("disabled").asBoolean())
                .isTrue();
    }

    @Test
    void aCookieChangesNothingFromAnotherSite() {
        issuer.logins().user("gus");
        TestBrowser browser = new TestBrowser();
        browser.visit(origin(0) + "/");
        Supplier<HttpRequest.Builder> change = () -> request(0, "PUT plan", "{'plan':'free'}");

        assertThat(browser.send(change.get()).statusCode()).isEqualTo(403);
        assertThat(browser.send(change.get().header("Sec-Fetch-Site", "same-site"))
                        .statusCode())
                .isEqualTo(403);
        assertThat(browser.send(change.get().header("Origin", origin(0))).statusCode())
                .isEqualTo(200);
        assertThat(call("gus", "GET account", "", 200).at("/plan/name").asString())
                .isEqualTo("free");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            PUT plan           | {'plan':'free','consumer':'x'} | 400
            PUT plan           | [                              | 400
            POST keys          | {'name':'<b>'}                 | 400
            POST keys/a/rotate | {'overlapSeconds':-1}          | 400
            POST team/invitations  | {'email':'nobody'}         | 400
            POST team/invitations  | {'role':'admin'}           | 400
            POST team/invitations  | {}                         | 409
            POST invitation/accept | {'token':'ab'}             | 400
            PUT team           | {'name':7}                     | 400
            POST account       | {}                             | 405
            GET v1/consumers   | ``                             | 404
            """)
    void rejectsBadCalls(String line, String json, int status) {
        call("hal", line, json, status);
    }

    @Test
    void callsAreBoundedForEachLogin() {
        assertThat(Stream.generate(
                                () -> send(0, "ida", "DELETE plan", "").join().statusCode())
                        .limit(100))
                .contains(429);
        call("jo", "DELETE plan", "", 200);

        CallLimit limit = new CallLimit(Duration.ofSeconds(5), 2);
        long start = System.nanoTime();
        assertThat(Stream.of(0, 0, 1, 5, 5).map(second -> limit.take("a", start + second * 1_000_000_000L) > 0))
                .containsExactly(false, false, true, false, true);
    }

    @Test
    @Tag("process")
    void describesOnlyWhatThePlanOpensWithCommandsThatWork() throws Exception {
        signUp("kim");
        String key = call("kim", "POST keys", "", 201).path("key").asString();
        JsonNode apis = call("kim", "GET plans/free/apis", "", 200);

        assertThat(apis.findValuesAsString("curl")).hasSize(2);
        for (String curl : apis.findValuesAsString("curl")) {
            ProcessBuilder shell = new ProcessBuilder("sh", "-c", curl + " -s --noproxy '*'");
            shell.environment().put("API_KEY", key);
            assertThat(shell.start().getInputStream()).as(curl).hasContent("ok");
        }
        assertThat(call("kim", "GET " + apis.at("/apis/0/openapi").asString(), "", 200)
                        .toString())
                .contains(
                        origin(0) + "/v1",
                        "\"Order\":",
                        "X-Key",
                        "Look",
                        "#/x-shared/part0",
                        "\"part0\":{\"description\":\"ok\"}")
                .doesNotContain("internal", "/orders/all", "Export");
        assertThat(call("kim", "GET plans/gold/apis", "", 200).findValuesAsString("curl"))
                .hasSize(4)
                .contains("curl -H \"X-Key: $API_KEY\" -H 'X-V: v2' '"
                        + origin(0).replace("127.0.0.1", "stock.example.com") + "/stock/'");
    }

    @Test
    void followsAChangeOfThePlansAlone() {
        gateways.get(1).change(document().replace("requests: 5", "requests: 6"));

        assertThat(send(1, "lou", "GET portal", "").join().body()).contains("\"requests\":6");
        gateways.get(1).change(document());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            [free, gold]        | [free, golt]         | offers "golt", which is not in plans
            [free, gold]        | []                   | the plans that customers may choose
            policies: [login]   | policies: [keys]     | the portal has no login
            max-keys: 2         | colour: red          | a colour in quotes
            max-keys: 2         | logo: "file:a.html"  | ends in .svg
            company-claim: org  | company-claim: email | a claim that users cannot set themselves
            company-claim: org  | company-claim: tid   | tid in the claims of oidc
            policies: [login]   | to: u                | has more than one action
            { path: /** }       | { path: /portal }    | a portal cannot be at /portal
            """)
    void mistakesAreNamed(String from, String to, String message) {
        assertThatThrownBy(() -> gateways.get(1).stage(document().replace(from, to)))
                .hasMessageContaining(message);
    }

    @Test
    void aKeyOpensNoRouteOutsideOfPlans() {
        signUp("lee");
        String key = "X-Key: " + call("lee", "POST keys", "", 201).path("key").asString() + "\r\n";
        try (WireClient client = gateways.get(1).client()) {
            assertThat(client.get("/internal", key).body()).contains("No plan opens this route");
            for (String mistyped : List.of("/v2/orders/7", "/api/orders", "/V2/Orders/")) {
                assertThat(client.get(mistyped, key).status()).isEqualTo(404);
                assertThat(client.get(mistyped, "").status()).isEqualTo(404);
            }
            client.send("DELETE /internal HTTP/1.1\r\nHost: x\r\n" + key + "\r\n");
            assertThat(client.answer().field("Allow")).contains("GET, HEAD");
            client.send("GET /v1/orders/all HTTP/1.1\r\nHost: x:81\r\n" + key + "\r\n");
            assertThat(client.answer().body())
                    .contains("Your plan free does not include this route. It is part of the plan gold."
                            + " See the plans at http://x:81/#plans\"");
            client.get("/v1/orders/7", key);
            client.get("/v1/orders/7", key);
            assertThat(client.get("/v1/orders/7", key).field("Link").orElseThrow())
                    .endsWith("/#plans>; rel=\"help\"");
            assertThat(client.get("/members", key).status())
                    .as("a rule that names nobody")
                    .isEqualTo(403);
        }
    }

    private String invite(String owner, String json) {
        return "{'token':'"
                + call(owner, "POST team/invitations", json, 201).path("token").asString() + "'}";
    }

    /** Asks the node that has not made the changes. */
    private String consumerOf(String user) {
        return JsonBody.constant(send(1, user, "GET account", "").join().body())
                .required("consumer")
                .asString();
    }

    private String member(String user, int index) {
        return "team/members/"
                + call(user, "GET team", "", 200)
                        .at("/members/" + index + "/id")
                        .asString();
    }

    private Contact contact(String consumer) {
        return Contact.of(consumers.stored.find(consumer).orElseThrow());
    }

    @Test
    void aColleagueSharesTheAccountUntilAnOwnerRemovesThem() {
        String consumer = signUp("mia");
        String invitation = invite("mia", "{'email':'Ned@example.com'}");
        call("ola", "POST invitation/accept", invitation, 403);
        call("ned", "POST invitation/accept", invitation, 200);
        call("ola", "POST invitation/accept", invitation, 404);
        assertThat(consumerOf("ned")).isEqualTo(consumer);
        JsonNode first = call("ned", "POST keys", "", 201);
        JsonNode second =
                call("ned", "POST keys/" + first.path("id").asString() + "/rotate", "{'overlapSeconds':3600}", 201);
        Stream.of("DELETE plan", "POST team/invitations", "DELETE " + member("ned", 0))
                .forEach(line -> call("ned", line, "", 403));
        call("ned", "PUT plan", "{'plan':'gold'}", 403);
        call("ned", "PUT " + member("ned", 1), "{'role':'owner'}", 403);
        assertThat(contact(consumer).email()).isEqualTo("mia@example.com");

        call("mia", "DELETE " + member("mia", 1), "", 200);
        assertThat(consumerOf("ned")).isNotEqualTo(consumer);
        JsonNode third =
                call("mia", "POST keys/rotate", "{'overlapSeconds':0}", 201).at("/keys/0");
        assertThat(List.of(order(first), order(second), order(third))).containsExactly(401, 401, 200);
        signUp("mia"); // changes nothing
        assertThat(audit.stream()
                        .filter(event -> event.changes().getFirst().contains(consumer))
                        .map(event -> (event.who() + event.changes().getFirst())
                                .replace("consumer " + consumer, "")
                                .replaceAll("\\p{XDigit}{16,24} |@example.com", "")))
                .containsExactly(
                        "(mia): plan free chosen",
                        "(mia): invitation as member for Ned",
                        "(ned): joined by invitation as member",
                        "(ned): key \"key\" created",
                        "(ned): key \"key.2\" replaces \"key\"",
                        "(mia): removed (ned)",
                        "(mia): all keys rotated");
    }

    @Test
    void aFounderCanHandOverTheAccountAndBeginAgain() {
        String consumer = signUp("pam");
        call("pam", "PUT team", "{'name':'Initech'}", 200);
        call("pam", "DELETE " + member("pam", 0), "", 409);
        call("quin", "POST invitation/accept", invite("pam", "{'role':'owner'}"), 200);
        String kept = invite("pam", "");
        call("quin", "DELETE " + member("quin", 0), "", 200);

        call("pam", "POST invitation/accept", kept, 404);
        assertThat(signUp("pam")).isNotEqualTo(consumer);
        assertThat(contact(consumer)).isEqualTo(new Contact("Initech", "quin@example.com"));
        String again = invite("quin", "");
        call("pam", "POST invitation/accept", again, 409);
        call("pam", "DELETE plan", "", 200);
        call("pam", "POST invitation/accept", again, 200);
        assertThat(consumerOf("pam")).isEqualTo(consumer);

        edit(consumer, json -> json.replace("\"free\"", "\"free\",\"disabled\":true"));
        call("pam", "DELETE " + member("pam", 1), "", 403);
    }

    @Test
    void aClaimOpensTheCompanysAccountButNotAfterARemoval() {
        String company = signUp("rex@acme");
        assertThat(consumerOf("sue@acme")).isEqualTo(company);
        assertThat(Stream.of("sue", "sue@other", "acme").map(this::consumerOf)).doesNotContain(company);
        assertThat(signUp("tom")).as("an earlier account stays").isEqualTo(consumerOf("tom@acme"));
        assertThat(call("rex@acme", "GET team", "", 200).findValuesAsString("role"))
                .containsExactly("owner", "member");

        call("rex@acme", "DELETE " + member("rex@acme", 1), "", 200);
        assertThat(consumerOf("sue@acme")).isNotEqualTo(company);
        call("sue@acme", "POST invitation/accept", invite("rex@acme", ""), 200);
        assertThat(consumerOf("sue@acme")).isEqualTo(company);
    }

    @Test
    void anInvitationWorksOnceUnlessItIsWithdrawnOrOld() {
        signUp("uma");
        String withdrawn = invite("uma", "");
        call(
                "uma",
                "DELETE team/invitations/"
                        + call("uma", "GET team", "", 200)
                                .at("/invitations/0/id")
                                .asString(),
                "",
                200);
        call("vic", "POST invitation/accept", withdrawn, 404);
        String invitation = invite("uma", "");
        ahead = Duration.ofDays(7);
        call("vic", "POST invitation/accept", invitation, 404);
        ahead = Duration.ZERO;

        List<CompletableFuture<HttpResponse<String>>> calls = IntStream.range(0, 4)
                .mapToObj(i -> send(i % 2, "vic" + i, "POST invitation/accept", invitation))
                .toList();
        assertThat(calls.stream().map(call -> call.join().statusCode())).containsExactlyInAnyOrder(200, 404, 404, 404);
    }

    @Test
    void anInvitationForAnAddressRequiresThatItIsVerified() {
        signUp("abe");
        call("unverified", "POST invitation/accept", invite("abe", "{'email':'unverified@example.com'}"), 403);
        call("unverified", "POST invitation/accept", invite("abe", ""), 200);
    }

    @Test
    void onlyAnInvitationFromAfterTheRemovalBringsAMemberBack() {
        signUp("bea");
        String spare = invite("bea", "");
        call("cal", "POST invitation/accept", invite("bea", ""), 200);
        call("bea", "DELETE " + member("bea", 1), "", 200);

        call("cal", "POST invitation/accept", spare, 403);
        call("dot", "POST invitation/accept", spare, 200);
        call("cal", "POST invitation/accept", invite("bea", ""), 200);
    }

    @Test
    void anEarlierCustomerGetsItsAddressAtTheNextVisit() {
        String consumer = signUp("xia");
        edit(consumer, json -> json.replace("xia@example.com", ""));
        call("xia", "GET account", "", 200);
        assertThat(contact(consumer).email()).isEqualTo("xia@example.com");
    }

    @Test
    void visitorsSeeOnlyTheOfferedPlansOfAPublicPortal() {
        gateways.get(1).change(document().replace("org] }", "org] }\n        - anonymous: {}"));
        try (WireClient closed = gateways.get(0).client();
                WireClient open = gateways.get(1).client()) {
            for (String path :
                    List.of("/", "/api/portal", "/api/plans/gold/outlines", "/api/plans/free/apis/0/openapi.json")) {
                assertThat(List.of(
                                closed.get(path, "").status(),
                                open.get(path, "").status()))
                        .as(path)
                        .containsExactly(401, 200);
            }
            assertThat(Stream.of("account", "usage", "team", "errors", "plans/staff/apis")
                            .map(path -> open.get("/api/" + path, "").status()))
                    .containsExactly(401, 401, 401, 401, 404);
            assertThat(open.get("/api/plans/gold/apis/1/reference", "")
                            .field("Content-Security-Policy")
                            .orElseThrow())
                    .endsWith("connect-src http://stock.example.com");

            WireMessage script = open.get("/vendor/scalar.js", "Accept-Encoding: br, gzip\r\n");
            assertThat(script.field("Content-Encoding")).contains("gzip");
            assertThat(open.get(
                                    "/vendor/scalar.js",
                                    "If-None-Match: " + script.field("ETag").orElseThrow() + "\r\n")
                            .status())
                    .isEqualTo(304);
        } finally {
            gateways.get(1).change(document());
        }
    }

    @Test
    void theCheckNamesTheCorsPolicyThatTheReferenceNeeds() {
        String shadowing = document().replace("{ path: /** }", "{ hosts: [dev.example.com], path: /** }");
        assertThat(warnings(shadowing)).contains("its examples call orders on the portal's own host");
        String hosted =
                shadowing.replace("[dev.example.com], path: /** }", "[dev.example.com], path: /** }\n    priority: -1");
        String policy =
                "{ name: portal-cors, cors: { origins: [\"https://dev.example.com\"], methods: \"*\", headers: \"*\", expose: \"*\" } }";
        String mended = hosted.replace("policies:\n", "policies:\n  - " + policy + "\n")
                .replace("[keys], versioning", "[keys, portal-cors], versioning");

        assertThat(warnings(hosted)).contains(policy).endsWith("to the policies of stock");
        assertThat(warnings(hosted.replace("dev.example.com", "dev.localhost")))
                .contains("origins: [\"http://dev.localhost:");
        assertThat(warnings(mended)).isEmpty();
        assertThat(warnings(mended.replace("headers: \"*\"", "headers: Accept")))
                .contains("let the cors policy \"portal-cors\" allow");
        assertThat(warnings(mended.replace("email, name, ", ""))).contains("claims: [email, email_verified, name]");
        assertThat(warnings(mended.replace("org] }", "org] }\n        - anonymous: {}")
                        .replace("com], path: /** }", "com], path: /p/** }")))
                .contains("login: /p/login");
        assertThat(call("yan", "GET plans/gold/outlines", "", 200)
                        .at("/apis/1/cors")
                        .asString())
                .contains(origin(0));
    }

    @Test
    void aCustomerSeesSpendingOnlyUnderABudgetOfItsOwn() {
        signUp("zoe");
        String priced = document()
                .replace("[keys, described]", "[keys, described, cap]")
                .replace(
                        "policies:\n",
                        "policies:\n  - { name: cap, budget: { key: KEY, amount: 5, per: month, prices: { m: { input: 1, output: 1 } } } }\n");
        try {
            gateways.get(1).change(priced.replace("KEY", "consumer"));
            JsonNode usage =
                    JsonBody.constant(send(1, "zoe", "GET usage", "").join().body());
            assertThat(usage.at("/spending/0/amount").asString()).isEqualTo("1.50");
            assertThat(usage.at("/spending/0/day")).isEqualTo(usage.path("to"));

            gateways.get(1).change(priced.replace("KEY", "all"));
            assertThat(send(1, "zoe", "GET usage", "").join().body()).contains("\"spending\":[]");
        } finally {
            gateways.get(1).change(document());
        }
    }

    private static String warnings(String document) {
        return String.join(
                "\n",
                new PortalModule()
                        .checkFiles(
                                ConfigReader.readTolerantly(document, "weir.yaml")
                                        .orThrow(),
                                new ConfigFiles(Path.of("")))
                        .warnings());
    }
}
