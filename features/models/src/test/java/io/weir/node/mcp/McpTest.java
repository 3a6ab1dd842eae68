package io.weir.node.mcp;

import static io.weir.node.testkit.JsonText.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.MACSigner;
import io.weir.config.formation.NodeSettings.Transport;
import io.weir.config.parse.ConfigReader;
import io.weir.node.auth.AuthFakes;
import io.weir.node.auth.Revocations;
import io.weir.node.state.Limiter;
import io.weir.node.testkit.Gzip;
import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

@ExtendWith(NoLeaks.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("wire")
class McpTest {
    private static final String DOCUMENT = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:0" }]
            upstreams: [{ name: server, endpoints: ["%s"] }]
            consumers:
              - { name: ann, api-keys: [{ sha256: "%s" }] }
              - { name: root, groups: [admins], api-keys: [{ sha256: "%s" }] }
            policies:
              - { name: mcp, mcp: { body: 200KiB } }
              - { name: named, mcp: { resource: "https://mcp.example.com/v1", authorization-servers: "https://id.example.com", scopes: [tools] } }
              - { name: keys, authenticate: { any-of: [{ api-key: { header: X-Key } }] } }
              - { name: tools, authorize: { any-of: [{ cel: "mcp.method != 'tools/call' || mcp.tool.startsWith('get')" }, { group: admins }] } }
              - { name: never, authorize: { all-of: [{ cel: "mcp.tool != 'get-secret'" }, { any-of: [{ method: POST }, { cel: "mcp.method == ''" }] }] } }
              - { name: per-tool, rate-limit: { key: mcp-tool, rate: 1/s } }
              - { name: one-tool, rate-limit: { key: "mcp-tool:get-spent", rate: 1/s } }
              - { name: lists, rate-limit: { key: "mcp-method:tools/list", rate: 1/s } }
              - { name: cors, cors: { origins: ["https://app.example.com"] } }
            routes:
              - { name: mcp, match: { path: /mcp }, policies: [mcp, keys, tools, never, per-tool, one-tool, lists, cors], to: server }
              - { name: own, match: { hosts: [own.example.com], path: /own }, policies: [mcp], to: server }
              - { name: named, match: { path: /v1/** }, policies: [named, keys], to: server }
              - { name: rest, policies: [keys], to: server }
            """;
    private static final String ANN = "Host: a\r\nX-Key: ann\r\n";
    private static final String JSON = "Content-Type: application/json\r\n";
    private static final String EVENTS = "Content-Type: text/event-stream\r\n";
    private static final String LIST = quoted("{'jsonrpc':'2.0','id':7,'method':'tools/list'}");
    private static final String PAGE = quoted("{'jsonrpc':'2.0','id':7,'result':{'tools':[{'name':'drop'},"
            + "{'name':'get','max':1.10},{'name':'get-secret'},{'name':1}],'nextCursor':'2','cacheScope':'public'}}");
    private static final String FILTERED = quoted(
            "{'jsonrpc':'2.0','id':7,'result':{'tools':[{'name':'get','max':1.10}],'nextCursor':'2','cacheScope':'private'}}");

    private final List<String> counted = new CopyOnWriteArrayList<>();
    private final List<String> forwarded = new CopyOnWriteArrayList<>();
    private volatile String response = "";
    private TestBackend backend;
    private TestGateway gateway;

    @BeforeAll
    void start() {
        backend = TestBackend.answering(request -> {
            forwarded.add(request.body());
            return response;
        });
        gateway = TestGateway.start(
                Transport.AUTO,
                1,
                policy -> new CountingLimiter(policy.name()),
                DOCUMENT.formatted(backend.address(), Hashes.sha256("ann"), Hashes.sha256("root")));
    }

    @AfterAll
    void stop() {
        gateway.close();
        backend.close();
    }

    @BeforeEach
    void reset() {
        counted.clear();
        forwarded.clear();
        respond(JSON, "{}");
    }

    private final class CountingLimiter implements Limiter {
        private final String name;

        CountingLimiter(String name) {
            this.name = name;
        }

        @Override
        public Admission admit(byte[] key, int start, int end, long nowNanos, LimitStatus status) {
            counted.add(name + " " + new String(key, start, end - start, UTF_8));
            return name.equals("one-tool") ? Admission.DENIED : Admission.ADMITTED;
        }

        @Override
        public void await(byte[] key, int start, int end, Executor loop, Waiter waiter) {
            throw new AssertionError("no request waits");
        }
    }

    private static String quoted(String text) {
        return text.replace('\'', '"');
    }

    private static String call(String tool) {
        return quoted("{'jsonrpc':'2.0','id':'c','method':'tools/call','params':{'name':'" + tool + "'}}");
    }

    private void respond(String headers, String body) {
        response = "HTTP/1.1 200 OK\r\n" + headers + "Content-Length: " + body.length() + "\r\n\r\n" + body;
    }

    private WireMessage send(String line, String headers, String body) {
        try (WireClient client = gateway.client()) {
            return client.send(
                            line + " HTTP/1.1\r\n" + headers + "Content-Length: " + body.length() + "\r\n\r\n" + body)
                    .answer();
        }
    }

    private WireMessage post(String body) {
        return send("POST /mcp", ANN + JSON, body);
    }

    @Test
    void forwardsAllowedMessagesAsTheyWereSent() {
        String large = call("get").replace("}}", ", \"arguments\":{\"text\":\"" + "x".repeat(100_000) + "\"}}}");
        List<String> bodies = List.of(
                call("get"),
                large,
                quoted("{'jsonrpc':'2.0','method':'notifications/initialized'}"),
                quoted("{'jsonrpc':'2.0','id':1,'result':{}}"));
        bodies.forEach(this::post);
        assertThat(forwarded).isEqualTo(bodies);
        assertThat(send("DELETE /mcp", ANN, "").status()).isEqualTo(200);
        assertThat(post(large.replace("get", "drop")).body()).contains("\"code\":403");
    }

    @Test
    void deniesACallWithAJsonRpcErrorAndCountsItAsDenied() {
        List<String> recorded = new CopyOnWriteArrayList<>();
        gateway.observe(
                record -> recorded.add(record.operation + " " + record.effectiveStatus() + " " + record.reason()));
        WireMessage denied = post(call("drop"));
        assertThat(denied.status()).isEqualTo(200);
        assertThat(denied.body())
                .startsWith(quoted("{'jsonrpc':'2.0','id':'c','error':{'code':403,'message':'Access denied'"));
        assertThat(post(call("drop").replace("\"id\":\"c\",", "")).status())
                .as("without an id")
                .isEqualTo(403);
        assertThat(forwarded).isEmpty();
        Await.until(
                recorded::toString,
                () -> recorded.stream()
                                .filter(line -> line.startsWith("tools/call drop 403 "))
                                .count()
                        == 2);
        assertThat(send("POST /mcp", "Host: a\r\nX-Key: root\r\n" + JSON, call("drop"))
                        .body())
                .isEqualTo("{}");
    }

    @Test
    void limitsCountOnlyTheCallsThatHaveTheirKey() {
        post(quoted("{'jsonrpc':'2.0','id':1,'method':'initialize'}"));
        send("GET /mcp", ANN, "");
        post(LIST);
        post(call("get"));
        assertThat(post(call("get-spent")).body()).contains("\"code\":429");
        assertThat(counted)
                .containsExactly("lists tools/list", "per-tool get", "per-tool get-spent", "one-tool get-spent");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            POST | application/json                 | Mcp-Name: get-other               | 400 | -32020
            POST | application/json                 | Mcp_Name: get-other               | 400 | -32020
            POST | application/json                 | Mcp-Name: get;Mcp-Name: get       | 400 | -32020
            POST | application/json                 | Mcp-Method: tools/list            | 400 | -32020
            POST | application/json                 | Content-Encoding: gzip            | 415 | unsupported-media-type
            POST | application/json; charset=utf-7  | A: b                              | 415 | unsupported-media-type
            POST | text/plain                       | A: b                              | 415 | unsupported-media-type
            GET  | application/json                 | A: b                              | 400 | -32600
            PUT  | application/json                 | A: b                              | 405 | method-not-allowed
            """)
    void rejectsRequestsThatCouldHideACall(String method, String type, String headers, int status, String text) {
        WireMessage rejected = send(
                method + " /mcp",
                ANN + "Content-Type: " + type + "\r\n" + headers.replace(";", "\r\n") + "\r\n",
                call("get"));
        assertThat(rejected.status()).isEqualTo(status);
        assertThat(rejected.body()).contains(text);
        assertThat(forwarded).isEmpty();
    }

    @Test
    void rejectsWebSockets() {
        String upgrade = String.join(
                "\r\n",
                "Connection: Upgrade",
                "Upgrade: websocket",
                "Sec-WebSocket-Version: 13",
                "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==",
                "");
        assertThat(send("GET /mcp", ANN + upgrade, "").body()).contains("websocket-refused");
    }

    @ParameterizedTest
    @CsvSource({
        "/mcp, a, https://app.example.com, 200",
        "/mcp, a, https://other.example.com, 403",
        "/mcp, a, null, 403",
        "/mcp, rebound.example.com, http://rebound.example.com, 403",
        "/mcp, localhost:8080, http://localhost:8080, 200",
        "/mcp, localhost:8080, http://localhost:3000, 403",
        "/own, own.example.com, http://own.example.com, 200"
    })
    void checksTheOrigin(String path, String host, String origin, int status) {
        String headers = "Host: " + host + "\r\nX-Key: ann\r\nOrigin: " + origin + "\r\n" + JSON;
        assertThat(send("POST " + path, headers, call("get")).status()).isEqualTo(status);
    }

    @Test
    void filtersAListAndKeepsItOutOfSharedCaches() {
        respond(JSON + "Cache-Control: public, max-age=60\r\nETag: \"1\"\r\n", PAGE);
        WireMessage list = post(LIST);
        assertThat(list.body()).isEqualTo(FILTERED);
        assertThat(list.values("Cache-Control")).containsExactly("private, no-store");
        assertThat(list.values("ETag")).isEmpty();
        assertThat(names(send("POST /mcp", "Host: a\r\nX-Key: root\r\n" + JSON, LIST)))
                .containsExactly("drop", "get");
        respond(JSON + "Content-Encoding: gzip\r\n", Gzip.of(PAGE));
        assertThat(post(LIST).body()).isEqualTo(FILTERED);
        respond(JSON, "[" + PAGE + "]");
        assertThat(post(LIST).body()).isEqualTo("[" + FILTERED + "]");
    }

    private static List<String> names(WireMessage list) {
        return json(list.body()).findValuesAsString("name");
    }

    @Test
    void filtersEventStreamsAlsoWhenTheyAreResumed() {
        String before = "id: 1\ndata: \n\n: ping\n\ndata: { \"method\": \"notifications/progress\" }\n\nid: 2\n";
        respond(EVENTS, before + "data: " + PAGE.replace("[", "[\r\ndata: ") + "\r\n\r\n");
        assertThat(post(LIST).body()).isEqualTo(before + "data: " + FILTERED + "\n\n");
        assertThat(send("GET /mcp", ANN + "Last-Event-ID: 0\r\n", "").body())
                .isEqualTo(before + "data: " + FILTERED + "\n\n");
    }

    @Test
    void filtersLargeListsInAStreamThatIsLargerThanTheLimit() {
        String tools = IntStream.range(0, 200)
                .mapToObj(i -> "{'name':'" + (i % 2 == 0 ? "get" : "set") + i + "','title':'" + "x".repeat(600) + "'}")
                .collect(Collectors.joining(","));
        respond(EVENTS, quoted("data: {'result':{'tools':[" + tools + "]}}\n\n").repeat(2));
        assertThat(post(LIST).body().split("\n\n", 0))
                .hasSize(2)
                .allSatisfy(event -> assertThat(
                                json(event.substring("data: ".length())).findValuesAsString("name"))
                        .hasSize(100)
                        .allMatch(name -> name.startsWith("get")));
    }

    @Test
    void sendsAnErrorInPlaceOfAListThatCannotBeFiltered() {
        String tooLarge = PAGE.replace("drop", "drop" + "x".repeat(210_000));
        for (String page : List.of(PAGE + "x", quoted("{'result':{'tools':{'drop':{}}}}"), tooLarge)) {
            respond(JSON, page);
            assertUnreadable(post(LIST).body());
            respond(EVENTS, "data: " + page + "\n\n");
            assertUnreadable(post(LIST).body().substring("data: ".length()));
            try (WireClient client = gateway.client()) {
                assertThat(client.send("GET /mcp HTTP/1.1\r\n" + ANN + "Connection: close\r\n\r\n")
                                .toTheEnd())
                        .as("502, or cut off after its head")
                        .doesNotContain("drop")
                        .doesNotEndWith("0\r\n\r\n");
            }
        }
        respond(EVENTS, quoted("{'result':{'tools':[{'name':'drop'}]}}\n"));
        assertUnreadable(post(LIST).body().substring("data: ".length()));
        respond(JSON + "Content-Encoding: unknown\r\n", "drop");
        assertUnreadable(post(LIST).body());
    }

    private static void assertUnreadable(String body) {
        JsonNode error = json(body);
        assertThat(error.path("id").asInt()).isEqualTo(7);
        assertThat(error.at("/error/data/type").asString()).endsWith("mcp-list-unreadable");
        assertThat(body).doesNotContain("drop");
    }

    @Test
    void leadsClientsToTheConfiguredLogin() {
        assertThat(send("POST /v1/x", "Host: a\r\n" + JSON, LIST).values("WWW-Authenticate"))
                .containsExactly(
                        quoted(
                                "Bearer realm='weir', scope='tools', resource_metadata='https://mcp.example.com/.well-known/oauth-protected-resource/v1'"),
                        quoted("ApiKey realm='weir'"));
        assertThat(send("GET /.well-known/oauth-protected-resource/v1", "Host: a\r\n", "")
                        .body())
                .isEqualTo(quoted(
                        "{'resource':'https://mcp.example.com/v1','authorization_servers':['https://id.example.com'],"
                                + "'scopes_supported':['tools'],'bearer_methods_supported':['header']}"));
        assertThat(send("GET /.well-known/oauth-protected-resource/mcp", "Host: a\r\n", "")
                        .status())
                .as("a route without a login has no document")
                .isEqualTo(401);
    }

    @Test
    void listsTheToolsThatAFurtherScopeWouldAllow() throws JOSEException {
        String secret = "a secret that is long enough for HS256";
        JWSObject token = new JWSObject(
                new JWSHeader(JWSAlgorithm.HS256),
                new Payload(Map.of(
                        "iss",
                        "idp",
                        "aud",
                        "tools",
                        "sub",
                        "ann",
                        "exp",
                        Instant.now().getEpochSecond() + 600)));
        token.sign(new MACSigner(secret));
        String document = """
                weir: 1
                listeners: [{ name: public, address: "127.0.0.1:0" }]
                upstreams: [{ name: server, endpoints: ["%s"] }]
                policies:
                  - { name: mcp, mcp: {} }
                  - { name: login, authenticate: { any-of: [{ jwt: { issuer: idp, audience: tools, secret: "env:K" } }] } }
                  - name: rule
                    authorize:
                      any-of: [{ cel: "mcp.tool == ''" }, { all-of: [{ cel: "mcp.tool == 'get'" }, { scope: read }] }, { group: admins }]
                routes: [{ name: all, policies: [mcp, login, rule], to: server }]
                """;
        respond(JSON, PAGE);
        try (TestGateway other = TestGateway.start(
                        AuthFakes.asking(
                                _ -> new CompletableFuture<>(),
                                _ -> secret.getBytes(UTF_8),
                                Revocations.NONE,
                                Runnable::run),
                        document.formatted(backend.address()));
                WireClient client = other.client()) {
            Function<String, WireMessage> post =
                    body -> client.send("POST /mcp HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer " + token.serialize()
                                    + "\r\n" + JSON + "Content-Length: " + body.length() + "\r\n\r\n" + body)
                            .answer();

            assertThat(post.apply(LIST).body()).isEqualTo(FILTERED);
            assertThat(post.apply(call("get")).values("WWW-Authenticate"))
                    .singleElement()
                    .asString()
                    .contains("insufficient_scope");
        }
    }

    @Test
    void takesTheLoginFromTheOtherPolicies() {
        String document = """
                weir: 1
                defaults: { authorize: deny }
                listeners: [{ name: public, address: "127.0.0.1:0" }]
                upstreams: [{ name: server, endpoints: [] }]
                policies:
                  - { name: mcp, mcp: {} }
                  - { name: login, authenticate: { any-of: [{ jwt: { issuer: "http://127.0.0.1:%d", audience: tools } }] } }
                  - { name: rule, authorize: { any-of: [{ scope: read }, { not: { scope: guest } }] } }
                  - { name: open, authorize: { anyone: true } }
                routes:
                  - { name: all, policies: [mcp, login, rule], to: server }
                  - { name: own, match: { path: /own }, policies: [mcp, login, rule], to: server }
                  - { name: page, match: { path: /.well-known/oauth-protected-resource/own }, policies: [open], respond: { status: 200, body: mine } }
                """;
        try (TestGateway other = TestGateway.single(document.formatted(backend.port()));
                WireClient client = other.client()) {
            for (String path : List.of("", "/a/b")) {
                String wellKnown = "/.well-known/oauth-protected-resource" + path;
                assertThat(client.send("GET " + (path.isEmpty() ? "/" : path) + " HTTP/1.1\r\nHost: a:81\r\n\r\n")
                                .answer()
                                .values("WWW-Authenticate"))
                        .containsExactly(quoted(
                                "Bearer realm='weir', scope='read', resource_metadata='http://a:81" + wellKnown + "'"));
                JsonNode metadata = json(client.send("GET " + wellKnown + " HTTP/1.1\r\nHost: a:81\r\n\r\n")
                        .answer()
                        .body());
                assertThat(metadata.path("resource").asString()).isEqualTo("http://a:81" + path);
                assertThat(metadata.at("/authorization_servers/0").asString()).isEqualTo("http://" + backend.address());
            }
            assertThat(client.get("/.well-known/oauth-protected-resource/own").body())
                    .isEqualTo("mine");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            authorize: { cel: "mcp.tool == 'a'" }                              | p      | an mcp policy as well
            rate-limit: { key: [address, mcp-tool], rate: 1/s }                | p      | an mcp policy as well
            concurrency: { key: "mcp-method:ping", max: 1 }                    | p      | an mcp policy as well
            authorize: { cel: "mcp.arguments.a == 1" }                         | p, mcp | undeclared reference
            cache: {}                                                          | p, mcp | has made for one caller
            authenticate: { any-of: [{ jwt: { issuer: "https://a.example" } }] } | p, mcp | an audience
            mcp: { scopes: [a] }                                               | p      | no authorization server is known
            mcp: { resource: "https://a.example/a?b" }                         | p      | without user, fragment or query
            """)
    void rejectsConfigurationsThatCannotWork(String policy, String names, String message) {
        String document = """
                weir: 1
                upstreams: [{ name: u, endpoints: [] }]
                policies: [{ name: mcp, mcp: {} }, { name: p, %s }]
                routes: [{ name: r, policies: [%s], to: u }]
                """;
        assertThat(ConfigReader.read(document.formatted(policy, names), "weir.yaml")
                        .mistakes()
                        .toString())
                .contains(message);
    }
}
