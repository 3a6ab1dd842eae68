package io.weir.node.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.weir.config.parse.Configuration;
import io.weir.node.admin.AdminClient;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.FakeNode;
import io.weir.node.cluster.ClusterCalls;
import io.weir.node.rollouts.ClusterRollouts;
import io.weir.node.rollouts.RolloutCounters;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.testkit.InProcessCluster;
import io.weir.node.testkit.TestUsage;
import io.weir.node.usage.ClusterUsage;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Parts, objects, history and confirmation through the admin APIs of three members. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("cluster")
class ConfigChangesTest {
    private static final String HASH = "$pbkdf2-sha256$i=4096$c2FsdHNhbHQ$ZiMD/VuDIBLM8rT9ZlFkcm8vO44PH2jtvpsH6s4pwvU";
    private static final String MAIN = """
        weir: 1 # a private remark
        upstreams:
          - name: orders
            endpoints:
              - 127.0.0.1:9001 # first
        routes:
          - { name: all, match: { path: /a }, to: orders }
        """;
    private static final String SHOP = "weir: 1\nroutes: [{name: shop, match: {path: /shop}, to: orders}]\n";
    private static final String UPSTREAM = "{endpoints: ['127.0.0.1:9002']}";

    private final List<Member> members = new ArrayList<>();
    private final AtomicLong rolloutMillis = new AtomicLong(System.currentTimeMillis());
    private InProcessCluster cluster;
    private Path directory;
    private int started;

    /** The latest revision with only {@link #MAIN}. The history does not keep the first one for all tests. */
    private String clean = "1";

    private record Member(
            FakeNode node,
            AdminClient admin,
            ClusterUsage usage,
            RolloutCounters counters,
            ClusterCalls calls,
            AtomicLong counted) {
        void close() {
            admin.close();
            usage.close();
        }
    }

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        directory = folder;
        cluster = InProcessCluster.of(3, folder);
        for (int i = 0; i < 3; i++) {
            join(cluster.system(i));
        }
        members.forEach(member -> Await.until(() -> "ready", member.node.config::ready));
    }

    private Member join(ActorSystem<Void> system) throws IOException {
        String name = "member-" + ++started;
        ClusterCalls calls = ClusterCalls.start(system);
        ClusterUsage usage = TestUsage.open(directory.resolve(name + "-usage"), calls, InstantSource.system());
        usage.start();
        ConfigControl config = ConfigControl.start(
                system, calls, directory.resolve(name), new FakeStager(), Optional.of(Configuration.of(MAIN)));
        config.watch(usage, new Rollbacks());
        FakeNode node = new FakeNode();
        node.config = config;
        node.usage = usage;
        RolloutCounters counters = new RolloutCounters(_ -> 0);
        node.provide(
                ClusterRollouts.class,
                ClusterRollouts.start(
                        system,
                        calls,
                        config,
                        counters,
                        new Rollbacks(),
                        () -> Instant.ofEpochMilli(rolloutMillis.get()),
                        Duration.ofMillis(50)));
        Member member = new Member(node, AdminClient.of(node), usage, counters, calls, new AtomicLong());
        config.onActivate(() -> member.counted.set(config.live().revision()));
        members.add(member);
        return member;
    }

    @AfterAll
    void stop() {
        members.forEach(Member::close);
        cluster.close();
    }

    @BeforeEach
    void reset() {
        clean = expect(200, "POST /revisions/" + clean + "/restore", "")
                .path("revision")
                .asString();
    }

    /** @param line the method, and a path that is below /v1/config unless it begins with /v1 */
    private HttpResponse<String> send(int member, String line, String body, String... headers) {
        String[] words = line.split(" ", 2);
        AdminClient admin = members.get(member).admin;
        HttpRequest.Builder request = admin.request((words[1].startsWith("/v1") ? "" : "/v1/config") + words[1])
                .header("Content-Type", "application/yaml")
                .method(words[0], HttpRequest.BodyPublishers.ofString(body));
        for (int i = 0; i < headers.length; i += 2) {
            request.setHeader(headers[i], headers[i + 1]);
        }
        return assertDoesNotThrow(() -> admin.send(request));
    }

    private JsonNode expect(int status, String line, String body, String... headers) {
        HttpResponse<String> response = send(0, line, body, headers);
        assertThat(response.statusCode()).as("%s: %s", line, response.body()).isEqualTo(status);
        return assertDoesNotThrow(() -> AdminClient.json(response));
    }

    private String text(String path) {
        return send(1, "GET " + path, "").body();
    }

    private JsonNode latest() {
        return expect(200, "GET /revisions", "").at("/revisions/0");
    }

    private String[] tokenOfShop(String name) {
        String body = "{\"name\": \"" + name + "\", \"role\": \"admin\", \"part\": \"shop\"}";
        return new String[] {
            "Authorization",
            "Bearer "
                    + expect(201, "POST /v1/tokens", body, "Content-Type", "application/json")
                            .path("secret")
                            .asString()
        };
    }

    @Test
    void partsAreValidatedTogetherAndChangedSeparately() {
        expect(200, "PUT /parts/shop", SHOP, "If-None-Match", "*");
        expect(412, "PUT /parts/shop", SHOP, "If-None-Match", "*");
        assertThat(expect(422, "PUT /v1/config", "weir: 1").at("/errors/0").toString())
                .contains("\"part\":\"shop\"", "\"line\":2", "\"column\":49");
        assertThat(expect(422, "POST /v1/what-if?part=other", SHOP).toString()).contains("of part other");
        String tag = "\"r" + latest().path("revision").asString() + "\"";
        expect(200, "PUT /v1/config", MAIN + "# more\n", "If-Match", tag);
        expect(200, "PUT /v1/config", MAIN + "# more\n", "If-Match", tag);
        expect(412, "PUT /v1/config", MAIN, "If-Match", tag);
        assertThat(text("/parts/shop")).isEqualTo(SHOP);
        assertThat(expect(200, "GET /routes", "").findValuesAsString("part")).containsExactly("main", "shop");

        JsonNode moved = expect(200, "PATCH /parts", "shop: null\nstore: |\n" + SHOP.indent(2));
        assertThat(moved.path("objects")).isEmpty();
        assertThat(moved.path("diff").asString()).contains("--- a/shop\n+++ /dev/null", "+++ b/store");
        assertThat(expect(200, "GET /parts", "").findValuesAsString("name")).containsExactly("main", "store");
        expect(400, "DELETE /parts/main", "");
        expect(200, "DELETE /parts/store", "");
        assertThat(members.get(2).node.config.live().configuration().text()).isEqualTo(MAIN + "# more\n");
    }

    @Test
    void objectsAndEndpointsAreEditedInPlace() {
        String tag = send(0, "GET /routes/all", "").headers().firstValue("ETag").orElseThrow();
        assertThat(expect(200, "DELETE /routes/all?dry-run=true", "")
                        .path("objects")
                        .toString())
                .isEqualTo("[{\"section\":\"routes\",\"name\":\"all\",\"change\":\"removed\"}]");
        String endpoints = " /upstreams/orders/endpoints/127.0.0.1:900";
        expect(201, "PUT" + endpoints + 2, "{}");
        expect(200, "PATCH" + endpoints + 1, "weight: 5");
        assertThat(expect(200, "GET" + endpoints + 1, "").path("weight").asInt())
                .isEqualTo(5);
        expect(200, "DELETE" + endpoints + 2, "");
        expect(404, "DELETE" + endpoints + 2, "");
        expect(
                200,
                "PATCH /routes/all",
                "{\"match\": {\"path\": \"/b\"}}",
                "If-Match",
                tag,
                "Content-Type",
                "application/merge-patch+json");
        expect(412, "DELETE /routes/all", "", "If-Match", tag);
        expect(412, "DELETE /routes/all", "", "If-Match", "\"r0\"");
        expect(422, "DELETE /upstreams/orders", "");
        expect(422, "PATCH /routes/all", "to: null");
        expect(422, "PUT /consumers/a", "{");
        expect(400, "PUT /consumers/a", "name: b");
        expect(404, "PATCH /consumers/a", "{}");
        expect(409, "PATCH /routes/all?part=shop", "{}");
        expect(405, "DELETE /revisions/1", "");
        assertThat(text("/v1/config"))
                .isEqualTo(MAIN.replace("/a", "/b")
                        .replace("127.0.0.1:9001", "{ address: \"127.0.0.1:9001\", weight: 5 }"));
        assertThat(send(0, "GET /routes/all", "", "Accept", "application/yaml").body())
                .isEqualTo("name: all\nmatch:\n  path: /b\nto: orders\n");
    }

    @Test
    void anObjectThatIsReadAndWrittenBackKeepsItsTexts() {
        String written = MAIN.replace("to: orders", "to: orders, response-headers: { set: { X-Release: 1.10 } }");
        expect(200, "PUT /parts/main", written);

        JsonNode route = expect(200, "GET /routes/all", "");
        expect(200, "PUT /routes/all", route.toString());

        assertThat(route.at("/response-headers/set/X-Release").stringValue(null))
                .isEqualTo("1.10");
        assertThat(text("/v1/config")).isEqualTo(written);
    }

    @Test
    void concurrentChangesThroughAllNodesSucceedUnlessTheyAreInvalid() {
        List<CompletableFuture<HttpResponse<String>>> responses = IntStream.range(0, 45)
                .mapToObj(i -> CompletableFuture.supplyAsync(
                        () -> i % 10 == 1
                                ? send(i % 3, "PUT /parts/p" + i, "weir: 1\nconsumers: [{name: c" + i + "}]")
                                : send(i % 3, "PUT /consumers/c" + i, i % 10 == 0 ? "wrong: 1" : "{}"),
                        task -> new Thread(task).start()))
                .toList();
        for (int i = 0; i < responses.size(); i++) {
            assertThat(responses.get(i).join().body())
                    .contains(i % 10 == 0 ? "invalid-document" : "[\"consumer c" + i + ": added\"]");
        }
        members.forEach(member ->
                assertThat(member.node.config.live().document().consumers()).hasSize(40));
    }

    @Test
    void historyShowsChangesAndHidesSecretsOfOtherParts() {
        String revision = "/revisions/"
                + expect(
                                201,
                                "PUT /consumers/ann",
                                "basic: {username: ann, password: '" + HASH + "'}",
                                "X-Weir-Message",
                                "f%C3%BCr 100% + more")
                        .path("revision")
                        .asString();
        assertThat(text("/revisions"))
                .contains("\"by\":\"admin\",\"message\":\"für 100% + more\",\"objects\":[{\"section\":\"consumers\"");
        String[] token = tokenOfShop("reader");
        for (String path : List.of(
                "/parts/main",
                "/consumers",
                "/consumers/ann",
                revision,
                revision + "/diff",
                "/revisions/0/diff?to=live")) {
            assertThat(text(path)).contains(HASH);
            assertThat(send(0, "GET " + path, "", token).body()).contains("ann").doesNotContain(HASH, "private");
        }
        expect(200, "PUT /parts/shop", SHOP);
        expect(200, "POST /revisions/" + clean + "/restore?part=main", "");
        assertThat(text("/v1/config") + text("/parts/shop")).isEqualTo(MAIN + SHOP);
    }

    @Test
    void aTokenChangesOnlyItsPart() {
        String[] token = tokenOfShop("team");
        expect(201, "PUT /upstreams/own", UPSTREAM, token);
        assertThat(text("/parts/shop")).contains("own");
        for (String line : List.of(
                "PUT /v1/config",
                "PUT /parts/other",
                "PATCH /parts",
                "DELETE /routes/all",
                "PUT /consumers/a?part=main",
                "PUT /upstreams/orders/endpoints/127.0.0.1:1",
                "POST /revisions/" + clean + "/restore?part=main",
                "POST /v1/what-if?part=main",
                "PUT /v1/upstreams/orders/registrations/127.0.0.1:1?ttl=1m")) {
            expect(403, line, "weir: 1", token);
        }
        assertThat(expect(400, "PUT /v1/upstreams/own/registrations/127.0.0.1:1?ttl=0", "", token)
                        .path("field")
                        .asString())
                .as("access is granted")
                .isEqualTo("ttl");
        String asks =
                "authenticate: {any-of: [{introspection: {endpoint: 'https://a.test/', client-id: one, client-secret: 'env:ID'}}]}";
        expect(201, "PUT /policies/asks?part=shop", asks);
        expect(200, "PUT /policies/asks", asks.replace("one", "two"), token);
        expect(403, "PUT /policies/asks", asks.replace("a.test", "b.test"), token);
        expect(403, "PUT /policies/listed", "address: {deny: ['https://a.test/list']}", token);
        expect(403, "PUT /listeners/l", "address: '127.0.0.1:1'", token);
        expect(403, "PUT /routes/disk", "{match: {path: /disk/**}, files: {root: /}}", token);
        expect(201, "PUT /certificates/client", "uploaded: true");
        for (String tls : List.of("{certificate: client}", "{trust: 'env:CA'}", "{trust: 'file:ca.pem'}")) {
            expect(403, "PATCH /upstreams/own", "tls: " + tls, token);
            expect(403, "PATCH /upstreams/own", "health: {active: {tcp: true, tls: " + tls + "}}", token);
        }
        expect(200, "PATCH /upstreams/own", "tls: {trust: 'file:ca.pem'}");
        expect(200, "PATCH /upstreams/own?confirm=5m", "balance: least-request", token);
        expect(200, "POST /confirm", "", token);
        expect(200, "DELETE /routes/all?confirm=5m", "");
        expect(403, "DELETE /confirm", "", token);
    }

    @Test
    void aTokenStaysInTheScopeOfItsPart() {
        String[] token = tokenOfShop("scoped");
        expect(
                200,
                "PUT /v1/config",
                MAIN
                        + "defaults: {parts: [{name: shop, hosts: ['*.shop.test'], paths: [/cart], consumer-groups: [buyers], consumers: [c], upstreams: [orders]}]}\n");
        String login = "authenticate: {any-of: [{api-key: {header: X-Key}}]%s}";
        for (String match : List.of(
                "path: /cart",
                "hosts: [bank.test], path: /cart",
                "hosts: [a.shop.test]",
                "hosts: [a.shop.test], path: /carts",
                "hosts: {regex: '.*|a.shop.test'}, path: /cart",
                "hosts: [a.shop.test], path: {regex: '^/cart/x|/'}")) {
            expect(403, "PUT /routes/r", "{match: {" + match + "}, to: orders}", token);
        }
        expect(403, "PUT /apis/a", "{path: /cart, versions: [{name: v1, to: orders}]}", token);
        expect(403, "PUT /consumers/c", "groups: [buyers, admins]", token);
        expect(403, "PUT /policies/login", login.formatted(""), token);

        expect(201, "PUT /routes/r", "{match: {hosts: [a.shop.test], path: /cart/**}, to: orders}", token);
        expect(201, "PUT /consumers/c", "groups: [buyers]", token);
        expect(403, "PUT /policies/login", login.formatted(", consumer-groups: [buyers]"), token);
        expect(201, "PUT /policies/login", login.formatted(", consumer-groups: [buyers], other-routes: keep"), token);
    }

    @Test
    void aScopeDeniesWhatItDoesNotList() {
        String[] token = tokenOfShop("listed");
        String main = MAIN + """
                policies:
                  - {name: login, authenticate: {any-of: [{api-key: {header: X-Key}}]}}
                  - {name: boss, authorize: {cel: "consumer.name == 'shop-chief'"}}
                defaults: {parts: [{name: shop%s}]}
                """;
        String key = "api-keys: [{name: k, sha256: " + "7e".repeat(32) + ", scopes: [admin]}]";
        Map<String, String> needs = Map.of(
                "PUT /consumers/shop-a {groups: [buyers], plan: enterprise}",
                "plans",
                "PUT /consumers/shop-b {groups: [buyers], metadata: {tenant: bank}}",
                "fields",
                "PUT /consumers/shop-c {groups: [buyers], external-id: cus_1}",
                "fields",
                "PUT /consumers/shop-d {groups: [buyers], " + key + "}",
                "fields",
                "PUT /consumers/shop-j {groups: [buyers], jwt: [{issuer: 'https://id.test', subject: alice}]}",
                "fields",
                "PUT /upstreams/same {endpoints: ['127.0.0.1:9001']}",
                "upstreams",
                "PUT /routes/e {match: {path: /cart}, to: orders}",
                "upstreams",
                "PUT /routes/f {match: {path: /cart/f}, respond: {status: 200}, policies: [theirs]}",
                "policies",
                "PUT /policies/g {ext-authz: {upstream: orders}}",
                "upstreams");
        expect(200, "PUT /v1/config", main.formatted(""));
        expect(201, "PUT /policies/theirs?part=other", "rate-limit: {rate: 1/s, key: all}");
        expect(403, "PUT /routes/r", "{match: {path: /r}, respond: {status: 200}}", token);
        expect(403, "PUT /consumers/shop-c", "groups: [buyers]", token);

        String place = ", paths: [/cart], consumer-groups: [buyers]";
        expect(200, "PUT /v1/config", main.formatted(place));
        needs.forEach((change, field) ->
                assertThat(change(403, change, token)).contains("in " + field + " of the part's scope"));
        expect(403, "PUT /consumers/shop-chief", "groups: [buyers]", token);
        expect(403, "PUT /consumers/carol", "groups: [buyers]", token);
        expect(201, "PUT /routes/shared", "{match: {path: /cart/s}, respond: {status: 200}, policies: [login]}", token);

        expect(
                200,
                "PUT /v1/config",
                main.formatted(
                        place + ", plans: [enterprise], upstreams: ['*'], policies: [theirs],"
                                + " fields: [consumers.metadata, consumers.external-id, consumers.jwt, consumers.api-keys.scopes]"));
        needs.keySet().forEach(change -> change(201, change, token));

        expect(200, "PUT /v1/config", main.formatted(place));
        expect(200, "PATCH /consumers/shop-a", "disabled: true", token);
        expect(403, "PATCH /routes/e", "match: {path: /cart/**}", token);
        expect(200, "DELETE /routes/e", "", token);
    }

    private String change(int status, String change, String[] token) {
        String[] words = change.split(" ", 3);
        return expect(status, words[0] + " " + words[1], words[2], token).toString();
    }

    @Test
    void aTokenWithoutAScopeCannotBorrowTheCredentialsOfAnUpstream() {
        String[] token = tokenOfShop("borrower");
        expect(201, "PUT /upstreams/paid", "{endpoints: ['127.0.0.1:9002'], credentials: {bearer: 'env:KEY'}}");
        assertThat(change(403, "PUT /routes/r {match: {path: /r}, to: paid}", token))
                .contains("which has credentials");
        change(201, "PUT /routes/r {match: {path: /r}, to: orders}", token);
    }

    @Test
    void aTokenCannotSendASecretToAnotherServer() {
        String[] token = tokenOfShop("sender");
        String edits = "{set: {Authorization: {from: 'env:KEY'}}}";
        String probe = "health: {active: {path: /, headers: {X-Key: {from: 'file:key'}}}}";
        expect(201, "PUT /upstreams/own", UPSTREAM, token);
        expect(201, "PUT /policies/vendor", "headers: {request: " + edits + "}");
        expect(403, "PUT /routes/r", "{match: {path: /r}, to: own, request-headers: " + edits + "}", token);
        expect(403, "PUT /routes/r", "{match: {path: /r}, to: own, policies: [vendor]}", token);
        expect(403, "PATCH /upstreams/own", probe, token);

        expect(201, "PUT /routes/r?part=shop", "{match: {path: /r}, to: own, request-headers: " + edits + "}");
        expect(200, "PATCH /upstreams/own", probe);
        expect(200, "PATCH /routes/r", "match: {path: /moved}", token);
        expect(200, "PATCH /upstreams/own", "balance: first", token);
        expect(403, "PATCH /routes/r", "to: orders", token);
        for (String change :
                List.of("endpoints: ['127.0.0.1:9003']", "host: other.test", "health: {active: {port: 9003}}")) {
            expect(403, "PATCH /upstreams/own", change, token);
        }
        expect(403, "PUT /v1/upstreams/own/registrations/127.0.0.1:1?ttl=1m", "", token);
        assertThat(send(0, "GET /policies/vendor", "", token).body()).contains("env:KEY");
    }

    @Test
    void aRollbackKeepsLaterChangesAndConflictingOnesAreRejected() {
        expect(201, "PUT /upstreams/new?confirm=5m", UPSTREAM);
        assertThat(text("/v1/status")).contains("\"kind\":\"confirmation\"");
        expect(201, "PUT /consumers/later", "{}");
        expect(200, "PUT /parts/shop", SHOP);
        expect(409, "PATCH /upstreams/new", "balance: least-request");
        expect(409, "PATCH /routes/shop", "to: new");
        expect(409, "PUT /v1/config", MAIN);
        expect(409, "PUT /v1/config", text("/v1/config"));
        expect(409, "PUT /upstreams/new", UPSTREAM);
        expect(409, "PUT /consumers/other?confirm=1m", "{}");
        expect(409, "POST /confirm?base=0", "");
        expect(200, "DELETE /confirm", "");
        expect(409, "POST /confirm", "");
        assertThat(text("/v1/config") + text("/parts/shop")).isEqualTo(MAIN + "consumers:\n  - name: later\n" + SHOP);
    }

    @Test
    void aConfirmedChangeStaysAndAnUnconfirmedOneDoesNot() {
        expect(200, "PUT /parts/shop?confirm=5m", SHOP);
        expect(200, "POST /confirm", "");
        expect(200, "DELETE /parts/shop?confirm=1s", "");
        awaitRollback(() -> {});
        assertThat(text("/parts/shop")).isEqualTo(SHOP);
        assertThat(latest().path("message").asString()).contains("not confirmed in time");
    }

    private void awaitRollback(Runnable meanwhile) {
        Await.until(() -> "the rollback", () -> {
            meanwhile.run();
            return members.stream()
                    .allMatch(member -> member.node
                            .config
                            .live()
                            .configuration()
                            .parts()
                            .pending()
                            .isEmpty());
        });
    }

    private JsonNode startRollout(int status, String fields, String... headers) {
        List<String> all = new ArrayList<>(List.of("Content-Type", "application/json"));
        all.addAll(List.of(headers));
        return expect(status, "POST /v1/rollouts/all", "{\"to\": \"next\"" + fields + "}", all.toArray(String[]::new));
    }

    /** Each member gets these requests, once it counts the current step. */
    private void serve(String upstream, int status, int requests) {
        long revision = latest().path("revision").asLong();
        ExchangeRecord exchange = TestUsage.request("all", "", status, 1);
        exchange.upstream = upstream;
        exchange.upstreamStartNanos = exchange.startNanos;
        for (Member member : members) {
            Await.until(() -> "the step", () -> member.counted.get() == revision);
        }
        for (Member member : members) {
            IntStream.range(0, requests).forEach(_ -> member.counters.accept(exchange));
        }
    }

    private JsonNode rollout() {
        return expect(200, "GET /v1/rollouts", "").at("/rollouts/0");
    }

    private void awaitRollout(String state, String share) {
        Await.until(() -> rollout().toString(), () -> {
            JsonNode now = rollout();
            return now.path("state").asString().equals(state)
                    && now.path("share").asString().equals(share);
        });
    }

    @Test
    @Order(Integer.MAX_VALUE - 3)
    void aRolloutIsCheckedAndEndsByAbortChangeOrErrors() {
        startRollout(404, "");
        expect(201, "PUT /upstreams/next", UPSTREAM);
        for (String wrong : List.of(
                "steps\": \"10%,5%",
                "steps\": \"0%",
                "steps\": \"100%",
                "steps\": \"1%,",
                "steps\": \"10",
                "each\": \"0",
                "errorMargin\": \"51%")) {
            assertThat(wrong)
                    .startsWith(startRollout(400, ", \"" + wrong + "\"")
                            .path("field")
                            .asString("none"));
        }
        String[] token = tokenOfShop("releaser");
        startRollout(403, "", token);
        String before = text("/v1/config");

        startRollout(200, ", \"steps\": \"0.5%,100%\"");
        assertThat(text("/routes/all"))
                .contains("{\"upstream\":\"orders\",\"weight\":9950},{\"upstream\":\"next\",\"weight\":50}");
        assertThat(expect(200, "GET /v1/status", "").at("/rollouts/0/share").asString())
                .isEqualTo("0.5%");
        startRollout(409, "");
        expect(403, "DELETE /v1/rollouts/all", "", token);
        expect(200, "DELETE /v1/rollouts/all", "");
        expect(404, "DELETE /v1/rollouts/all", "");
        assertThat(text("/v1/config")).isEqualTo(before);

        String during = startRollout(200, "").path("revision").asString();
        assertThat(expect(200, "PUT /v1/config", before).path("warnings").toString())
                .contains("cancels the rollout of all");
        awaitRollout("cancelled", "1%");
        expect(200, "POST /revisions/" + during + "/restore", "");
        assertThat(rollout().path("state").asString()).isEqualTo("cancelled");
        startRollout(409, "");
        expect(200, "PUT /v1/config", before);

        // The rollback of a pending change of the same route must not bring the split back.
        startRollout(200, "");
        expect(200, "PATCH /routes/all?confirm=1h", "priority: 1");
        serve("orders", 200, 300);
        serve("next", 500, 2);
        awaitRollout("rolled-back", "1%");
        // The status comes from another node, which activates the revision on its own.
        Await.until(() -> text("/v1/status"), () -> text("/v1/status").contains("back on orders"));
        assertThat(text("/v1/status")).contains("requests failed at next");
        assertThat(latest().path("message").asString()).startsWith("rollout of all to next rolled back at 1%");
        expect(200, "DELETE /confirm", "");
        assertThat(text("/v1/config")).isEqualTo(before);
    }

    @Test
    @Order(Integer.MAX_VALUE - 2)
    void aRolloutGoesOnAfterTheDecidingNodeHasDied() throws IOException {
        expect(201, "PUT /upstreams/next", UPSTREAM);
        startRollout(200, ", \"steps\": \"10%,50%\", \"each\": \"1h\"");
        // No node alone has enough requests.
        serve("orders", 200, 200);
        serve("next", 200, 200);
        rolloutMillis.addAndGet(3_600_000);
        awaitRollout("running", "50%");
        assertThat(rollout().at("/canary/requests").asInt()).isZero();
        serve("orders", 200, 200);
        serve("next", 200, 200);

        int deciding = IntStream.range(0, 3)
                .filter(i -> members.get(i)
                        .calls
                        .cores()
                        .getFirst()
                        .equals(members.get(i).calls.self()))
                .findFirst()
                .orElseThrow();
        members.remove(deciding).close();
        cluster.killForGood(deciding);
        rolloutMillis.addAndGet(3_600_000);

        awaitRollout("completed", "100%");
        assertThat(latest().path("message").asString())
                .endsWith("completed: 0 of 400 requests failed at next, and 0 of 400 at orders");
        assertThat(expect(200, "GET /routes/all", "").path("to").asString()).isEqualTo("next");
        Await.until(() -> "a third member", join(cluster.grow()).node.config::ready);
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void errorsRollAChangeBackAfterItsNodeHasDied() {
        assertThat(expect(200, "PUT /upstreams/orders?confirm=1h", UPSTREAM)
                        .at("/pending/routes/0")
                        .asString())
                .isEqualTo("all");
        members.remove(0).close();
        cluster.kill(0);
        Consumer<ExchangeRecord> loop = members.get(1).usage.forLoop();
        awaitRollback(() -> loop.accept(TestUsage.request("all", "", 502, 1)));
        assertThat(text("/v1/config")).isEqualTo(MAIN);
        assertThat(latest().path("message").asString()).contains("requests failed");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aNewMemberCopiesTheHistory() throws IOException {
        expect(201, "PUT /consumers/early", "{}");
        ConfigService joined = join(cluster.grow()).node.config;
        Await.until(
                () -> "an earlier revision",
                () -> joined.revision(clean).toCompletableFuture().join().isPresent());
        Await.until(
                () -> "the same history",
                () -> send(members.size() - 1, "GET /revisions", "").body().equals(text("/revisions")));
    }

    @Test
    @Order(1)
    void reportsKeysThatAreRemovedOrComeBack() {
        String hash = "5e".repeat(32);
        String consumer = "{api-keys: [{name: leaked, sha256: " + hash + "}]}";
        assertThat(expect(201, "PUT /consumers/c09?dry-run=true", consumer).path("restoredAccess"))
                .isEmpty();
        String withKey =
                expect(201, "PUT /consumers/c09", consumer).path("revision").asString();
        assertThat(revoke("api-key", hash).path("matches").toString()).contains("leaked", "of c09");
        assertThat(revoke("api-key", "6e".repeat(32)).path("unknown").toString())
                .contains("No consumer has");
        assertThat(revoke("consumer", "c9").path("unknown").toString()).contains("did you mean c09");
        assertThat(revoke("signature-key", "k").path("unknown")).hasSize(1);
        assertThat(revoke("token", "j").path("unknown")).isEmpty();
        JsonNode listed = expect(200, "GET /v1/revocations", "").path("revocations");
        assertThat(listed).hasSize(5);
        assertThat(listed.findValues("matches")).hasSize(1);

        assertThat(expect(200, "PUT /consumers/c09", "{plan: a}")
                        .at("/removedKeys/0/sha256")
                        .asString())
                .isEqualTo(hash);
        String restore = "POST /revisions/" + withKey + "/restore?dry-run=true";
        assertThat(expect(200, restore, "").path("restoredAccess"))
                .as("it is revoked")
                .isEmpty();
        listed.findValuesAsString("id").forEach(id -> expect(200, "DELETE /v1/revocations/" + id, ""));
        assertThat(expect(200, restore, "").at("/restoredAccess/0").asString())
                .isEqualTo("make the API key \"leaked\" of c09 valid again");
    }

    private JsonNode revoke(String kind, String value) {
        String body = "{\"kind\": \"" + kind + "\", \"value\": \"" + value + "\"}";
        return expect(200, "POST /v1/revocations", body, "Content-Type", "application/json");
    }

    @Test
    @Order(1)
    void filtersThatNameNothingAreReported() {
        for (String report : List.of("/v1/usage", "/v1/errors")) {
            assertThat(expect(200, "GET " + report + "?route=all&upstream=orders", "")
                            .path("unknown"))
                    .isEmpty();
            assertThat(expect(200, "GET " + report + "?upstream=ordres", "")
                            .at("/unknown/0")
                            .asString())
                    .isEqualTo("There is no upstream \"ordres\"; did you mean orders?");
        }
        for (String report : List.of("/v1/usage?format=csv&", "/v1/logs?")) {
            assertThat(send(0, "GET " + report + "consumer=c3", "").headers().firstValue("Weir-Unknown"))
                    .contains("There%20is%20no%20consumer%20%22c3%22");
        }
        members.get(1).usage.forLoop().accept(TestUsage.request("deleted", "from-token", 200, 1));
        assertThat(expect(200, "GET /v1/errors?route=deleted&consumer=from-token", "")
                        .path("unknown"))
                .isEmpty();
    }

    @Test
    @Order(1)
    void reportsThePlaceholdersOfAViewersCopy() {
        String route = "{match: {path: /h}, to: orders, request-headers: {set: {X-Api-Key: hidden}}}";
        assertThat(expect(201, "PUT /routes/hidden?dry-run=true", route).path("hiddenValues"))
                .extracting(JsonNode::asString)
                .containsExactly("routes/hidden.request-headers.set.X-Api-Key");
        expect(201, "PUT /routes/hidden", route);
        assertThat(expect(200, "PUT /routes/hidden?dry-run=true", route.replace("/h", "/i"))
                        .path("hiddenValues"))
                .isEmpty();
    }
}
