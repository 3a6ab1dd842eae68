package io.weir.node.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.weir.config.model.HostPort;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.Configuration;
import io.weir.node.admin.ConfigService.Outcome;
import io.weir.node.health.FakeHealth;
import io.weir.node.limits.FakeLimits;
import io.weir.node.support.ReplicationResult;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.json.DataFormat;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

@Tag("wire")
class AdminServerTest {
    private static final String TOKEN = "a-token-of-many-characters";
    private static final HttpClient CLIENT = HttpClient.newHttpClient();
    private static final ObjectMapper JSON = DataFormat.JSON.mapper();

    private static ActorSystem<Void> system;

    private final FakeNode node = new FakeNode();
    private AdminServer server;

    @BeforeAll
    static void startSystem() {
        // Membership is played by a port here, so Pekko Management's own check of it is switched off.
        system = ActorSystem.create(
                Behaviors.empty(), "admin", ConfigFactory.parseString("""
                        pekko.loglevel = ERROR
                        pekko.http.server.remote-address-attribute = on
                        pekko.http.server.parsing.max-content-length = 16m
                        pekko.management.health-checks.readiness-checks {
                          cluster-membership = ""
                          sharding = ""
                        }
                        """).withFallback(ConfigFactory.load()));
    }

    @AfterAll
    static void endSystem() {
        system.terminate();
    }

    @BeforeEach
    void startServer() {
        server = AdminClient.serve(
                system, node.ports(), AdminListenerSettings.plain(new HostPort("127.0.0.1", 0), AdminToken.of(TOKEN)));
    }

    @AfterEach
    void stopServer() throws Exception {
        server.stop().toCompletableFuture().get(Await.SECONDS, TimeUnit.SECONDS);
    }

    @ParameterizedTest(name = "{0} {1} -> {2}")
    @CsvSource({
        "GET, /v1/cluster, 200, application/json",
        "GET, /v1/nodes/self, 200, application/json",
        "GET, /v1/config, 200, application/yaml; charset=UTF-8",
        "GET, /v1/routes, 200, application/json",
        "GET, /v1/access, 200, application/json",
        "GET, /v1/access?group=a&plan=b, 400, application/problem+json",
        "GET, /v1/access?route=nothing, 404, application/problem+json",
        "GET, /v1/upstreams, 200, application/json",
        "GET, /v1/limits?policy=per-client&key=10.0.0.1, 200, application/json",
        "GET, /v1/sessions?upstream=orders, 200, application/json",
        "GET, /metrics, 200, text/plain; version=0.0.4; charset=UTF-8",
        "GET, /health/live, 200, application/json",
        "GET, /health/ready, 200, application/json",
        "HEAD, /v1/cluster, 200, application/json",
        "GET, /v1/nothing, 404, application/problem+json",
        "GET, /v2, 404, application/problem+json",
        "GET, /v1/cluster/, 200, application/json",
        "DELETE, /v1/config, 405, application/problem+json",
        "GET, /v1/upstreams/orders/endpoints/127.0.0.1:9001/drain, 405, application/problem+json",
        "GET, /v1/cluster?x=1, 400, application/problem+json",
        "GET, /v1/limits?policy=per-client, 400, application/problem+json",
        "GET, /v1/limits?policy=per-client&key=x, 400, application/problem+json",
        "GET, /v1/limits?policy=none&key=x, 404, application/problem+json",
        "GET, /v1/sessions?upstream=none, 404, application/problem+json",
        "GET, /v1/sessions?upstream=orders&limit=many, 400, application/problem+json",
        "PUT, /v1/config?dry-run=maybe, 400, application/problem+json",
        "PUT, /v1/config, 415, application/problem+json",
    })
    void everyResponseHasItsStatusAndForm(String method, String path, int status, String type) throws Exception {
        HttpResponse<String> response = send(request(path).method(method, HttpRequest.BodyPublishers.noBody()));
        assertThat(response.statusCode()).isEqualTo(status);
        assertThat(response.headers().firstValue("Content-Type")).hasValue(type);
    }

    @ParameterizedTest
    @CsvSource({"''", "Basic YTpi", "Bearer", "Bearer wrong", "Bearer a-token-of-many-character", "bearer x"})
    void whoeverHasNotTheTokenIsRefused(String authorization) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(uri("/v1/nothing"));
        if (!authorization.isEmpty()) {
            request.header("Authorization", authorization);
        }
        HttpResponse<String> response = send(request);
        assertThat(response.statusCode()).isEqualTo(401);
        assertThat(response.headers().firstValue("WWW-Authenticate").orElse("")).startsWith("Bearer realm=\"weir\"");
        assertThat(json(response).path("type").asString()).isEqualTo("urn:weir:problem:unauthorized");
        assertThat(json(response).path("field").asString()).isEqualTo("Authorization");
    }

    @Test
    void healthNeedsNoTokenAndSaysWhatIsMissing() throws Exception {
        node.ready = false;
        node.listening = false;
        HttpResponse<String> response = send(HttpRequest.newBuilder(uri("/health/ready")));
        assertThat(response.statusCode()).isEqualTo(503);
        assertThat(json(response).path("waitingFor")).hasSize(2);
        assertThat(send(HttpRequest.newBuilder(uri("/health/live"))).statusCode())
                .isEqualTo(200);
    }

    @Test
    void theClusterShowsWhetherItsMembersAgree() throws Exception {
        JsonNode agreed = json(send(request("/v1/cluster")));
        assertThat(agreed.path("leader").asString()).isEqualTo("node-1");
        assertThat(agreed.path("revisionAgreed").asBoolean()).isTrue();
        assertThat(agreed.path("healthAgreed").asBoolean()).isTrue();
        assertThat(agreed.path("members")).hasSize(2);
        assertThat(agreed.path("members").get(1).path("revision").asLong()).isEqualTo(12);

        node.get(FakeHealth.class).otherView = "00000000000000bb";
        assertThat(json(send(request("/v1/cluster"))).path("healthAgreed").asBoolean(true))
                .isFalse();
    }

    @Test
    void aMethodThatIsNotThereNamesThoseThatAre() throws Exception {
        HttpResponse<String> response = send(request("/v1/config").DELETE());
        assertThat(response.headers().firstValue("Allow")).hasValue("GET, HEAD, PUT");
    }

    @Test
    void theNodeTellsWhereItListens() throws Exception {
        JsonNode self = json(send(request("/v1/nodes/self")));
        assertThat(self.path("adminAddress").asString())
                .isEqualTo(server.address().toString());
        assertThat(self.path("clusterAddress").asString()).isEqualTo("127.0.0.1:7401");
        assertThat(self.path("transport").asString()).isEqualTo("epoll");
        assertThat(self.path("tls").asString()).isEqualTo("BoringSSL");
        assertThat(self.path("ready").asBoolean()).isTrue();
    }

    @ParameterizedTest(name = "Accept: {0}")
    @CsvSource(delimiter = '|', textBlock = """
            application/json                          | application/json
            application/yaml                          | application/yaml; charset=UTF-8
            */*                                       | application/yaml; charset=UTF-8
            application/json, */*                     | application/json
            application/yaml;q=0.5, application/json  | application/json
            application/json;q=0.1, */*;q=0.9         | application/yaml; charset=UTF-8
            text/html                                 | application/problem+json
            """)
    void theDocumentComesInTheFormThatIsAskedFor(String accept, String type) throws Exception {
        HttpResponse<String> response = send(request("/v1/config").header("Accept", accept));
        assertThat(response.headers().firstValue("Content-Type")).hasValue(type);
        if (!type.contains("problem")) {
            assertThat(response.headers().firstValue("ETag")).hasValue("\"r12\"");
            assertThat(ConfigReader.read(response.body(), "x").orThrow()).isEqualTo(node.live.document());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"weir: 1 # one\n", "{\n  \"weir\" : 1\n}\n"})
    void aConfigurationComesBackAsItWasSubmitted(String text) throws Exception {
        node.live = new ConfigService.Live(13, "", Configuration.of(text));
        assertThat(send(request("/v1/config")).body()).isEqualTo(text);
        assertThat(send(request("/v1/config").header("Accept", "application/json"))
                        .body())
                .isEqualTo(text.startsWith("{") ? text : "{\"weir\":1}");
    }

    @Test
    void aNodeThatDoesNotKnowTheConfigurationYetReturnsNone() throws Exception {
        node.live = new ConfigService.Live(0, "", Configuration.EMPTY);
        node.ready = false;
        for (String path : List.of("/v1/config", "/v1/routes", "/v1/upstreams")) {
            assertThat(send(request(path)).statusCode()).as(path).isEqualTo(503);
        }
        node.ready = true;
        assertThat(send(request("/v1/config")).body()).isEqualTo("weir: 1\n");
    }

    @Test
    void jsonOnOneLineIsShownAsYamlUnlessJsonIsAskedFor() throws Exception {
        node.live = new ConfigService.Live(13, "", Configuration.of("{\"weir\":1}"));
        assertThat(send(request("/v1/config")).body()).isEqualTo("weir: 1\n");
        assertThat(send(request("/v1/config").header("Accept", "application/json"))
                        .body())
                .isEqualTo("{\"weir\":1}");
    }

    @Test
    void aClientThatHasTheRevisionIsNotSentItAgain() throws Exception {
        HttpResponse<String> response = send(request("/v1/config").header("If-None-Match", "\"r12\""));
        assertThat(response.statusCode()).isEqualTo(304);
        assertThat(response.body()).isEmpty();
    }

    @Test
    void anAcceptedDocumentIsAnsweredWithItsRevisionAndChanges() throws Exception {
        accept(new Outcome.Accepted(13, "abc"));
        HttpResponse<String> response =
                send(put(FakeNode.DOCUMENT.replace("[GET]", "[PUT]")).header("If-Match", "\"r12\""));
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("ETag")).hasValue("\"r13\"");
        assertThat(json(response).path("changes").get(0).asString()).isEqualTo("route all: changed");
        assertThat(node.lastIfMatch).isEqualTo(OptionalLong.of(12));
    }

    @Test
    void theFormOfADocumentIsWhatTheBodySays() throws Exception {
        accept(new Outcome.Accepted(13, "abc"));
        HttpResponse<String> response = send(request("/v1/config?dry-run=true")
                .header("Content-Type", "application/json; charset=utf-8")
                .PUT(HttpRequest.BodyPublishers.ofString("{\"weir\": 1}")));
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(json(response).path("dryRun").asBoolean()).isTrue();
        assertThat(response.headers().firstValue("ETag")).isEmpty();
    }

    @Test
    void aDocumentOfTenThousandRoutesGoesInAndOut() throws Exception {
        StringBuilder large = new StringBuilder(FakeNode.DOCUMENT);
        for (int i = 0; i < 10_000; i++) {
            large.append("  - name: route-").append(i).append('\n');
            large.append("    match: { hosts: [\"tenant-")
                    .append(i % 100)
                    .append(".example.com\"], path: \"/resources/")
                    .append(i)
                    .append("/items/{item}/parts/**\", methods: [GET, HEAD, POST] }\n");
            large.append("    policies: [per-client]\n    to: orders\n");
        }
        accept(new Outcome.Accepted(13, "abc"));
        HttpResponse<String> response = send(put(large.toString()));
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);

        node.live = new ConfigService.Live(13, "abc", Configuration.of(large.toString()));
        assertThat(send(request("/v1/config")).body()).isEqualTo(large.toString());
        assertThat(json(send(request("/v1/routes"))).path("routes")).hasSize(10_003);
    }

    @Test
    void everyMistakeOfADocumentIsTold() throws Exception {
        String wrong = "weir: 1\nlisteners:\n  - { nam: a }\nroutes:\n  - { name: r, to: nowhere }\nbogus: 1\n";
        HttpResponse<String> response = send(put(wrong));
        assertThat(response.statusCode()).isEqualTo(422);
        JsonNode errors = json(response).path("errors");
        assertThat(errors.size())
                .isEqualTo(ConfigReader.read(wrong, "x").mistakes().size())
                .isGreaterThan(3);
        assertThat(errors.get(0).path("line").asInt()).isEqualTo(3);
        assertThat(errors.get(0).path("message").asString()).isNotEmpty();
    }

    @Test
    void aChangeThatWasNotMadeSaysWhy() throws Exception {
        accept(new Outcome.Stale(14));
        HttpResponse<String> changed = send(put(FakeNode.DOCUMENT).header("If-Match", "\"r12\""));
        assertThat(changed.statusCode()).isEqualTo(412);
        assertThat(changed.headers().firstValue("ETag")).hasValue("\"r14\"");
        assertThat(send(put(FakeNode.DOCUMENT)).body()).contains("503", "has not applied revision 14");
        accept(new Outcome.Stale(12));
        assertThat(send(put(FakeNode.DOCUMENT)).statusCode()).isEqualTo(409);

        accept(new Outcome.Refused("node-2", "port 8080 is in use"));
        JsonNode refused = json(send(put(FakeNode.DOCUMENT)));
        assertThat(refused.path("status").asInt()).isEqualTo(409);
        assertThat(refused.path("node").asString()).isEqualTo("node-2");
        assertThat(refused.path("detail").asString()).isEqualTo("port 8080 is in use");

        accept(new Outcome.Cancelled());
        assertThat(json(send(put(FakeNode.DOCUMENT))).path("status").asInt())
                .as("clients send a change again after 503")
                .isEqualTo(409);

        accept(new Outcome.Unavailable("node-2 cannot be reached."));
        HttpResponse<String> unavailable = send(put(FakeNode.DOCUMENT));
        assertThat(unavailable.statusCode()).isEqualTo(503);
        assertThat(unavailable.headers().firstValue("Retry-After")).hasValue("5");

        node.outcome = CompletableFuture.failedFuture(new TimeoutException());
        HttpResponse<String> late = send(put(FakeNode.DOCUMENT));
        assertThat(late.statusCode()).isEqualTo(503);
        assertThat(late.body()).contains("Try again");
        node.isolated = true;
        assertThat(send(put(FakeNode.DOCUMENT)).body()).contains("cannot reach a majority");
    }

    @Test
    void anEntityTagThatIsNoneIsRefused() throws Exception {
        JsonNode problem = json(send(put(FakeNode.DOCUMENT).header("If-Match", "\"12\"")));
        assertThat(problem.path("status").asInt()).isEqualTo(400);
        assertThat(problem.path("field").asString()).isEqualTo("If-Match");
    }

    @Test
    void aClientThatAsksFirstNeedNotSendABodyThatIsTooLarge() {
        try (WireClient client = new WireClient(
                new InetSocketAddress("127.0.0.1", server.address().port()))) {
            client.send("PUT /v1/config HTTP/1.1\r\nHost: " + server.address() + "\r\nAuthorization: Bearer " + TOKEN
                    + "\r\nContent-Type: application/yaml\r\nContent-Length: " + (TextBody.MAX_BYTES + 1)
                    + "\r\nExpect: 100-continue\r\n\r\n");
            assertThat(client.head().status()).isEqualTo(413);
        }
    }

    /** The body is larger than the buffers of the sockets, so a server that stopped reading would make the writing fail. */
    @ParameterizedTest
    @CsvSource({"false, true, 413", "true, true, 413", "false, false, 401", "true, false, 401"})
    void aClientThatSendsTooMuchGetsItsAnswer(boolean chunked, boolean authorized, int status) throws Exception {
        byte[] body = new byte[2 * (int) TextBody.MAX_BYTES];
        String head =
                "PUT /v1/config HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Type: application/yaml\r\n"
                        + (authorized ? "Authorization: Bearer " + TOKEN + "\r\n" : "")
                        + (chunked
                                ? "Transfer-Encoding: chunked\r\n\r\n"
                                : "Content-Length: " + body.length + "\r\n\r\n");
        try (Socket socket = new Socket("127.0.0.1", server.address().port())) {
            var out = socket.getOutputStream();
            out.write(head.getBytes(StandardCharsets.US_ASCII));
            int chunk = 0x10000;
            for (int sent = 0; sent < body.length; sent += chunk) {
                out.write((chunked ? "10000\r\n" : "").getBytes(StandardCharsets.US_ASCII));
                out.write(body, sent, chunk);
                out.write((chunked ? "\r\n" : "").getBytes(StandardCharsets.US_ASCII));
            }
            out.write((chunked ? "0\r\n\r\n" : "").getBytes(StandardCharsets.US_ASCII));
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .startsWith("HTTP/1.1 " + status);
        }
    }

    @Test
    void aBodyThatIsNoTextIsRefused() throws Exception {
        HttpResponse<String> response = send(request("/v1/config")
                .header("Content-Type", "application/yaml")
                .PUT(HttpRequest.BodyPublishers.ofByteArray(new byte[] {(byte) 0xc3, 0x28})));
        assertThat(response.statusCode()).isEqualTo(400);
    }

    @ParameterizedTest
    @CsvSource({"PUT /v1/config, 401", "POST /v1/nothing, 401", "GET /health/live, 200"})
    void aBodyThatIsNotReadLeavesTheConnectionUsable(String line, int status) throws Exception {
        byte[] body = new byte[8_000_000];
        try (Socket socket = new Socket("127.0.0.1", server.address().port())) {
            var out = socket.getOutputStream();
            out.write((line + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + body.length + "\r\n\r\n")
                    .getBytes(StandardCharsets.US_ASCII));
            out.write(body);
            out.write("GET /health/live HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"
                    .getBytes(StandardCharsets.US_ASCII));
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .startsWith("HTTP/1.1 " + status)
                    .containsSubsequence("\r\n\r\n", "HTTP/1.1 200");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET /%zz HTTP/1.1", "GET / HTTP/9.9", "GET /v1/config?a=%zz HTTP/1.1", "nonsense"})
    void whatIsNoRequestIsAProblemToo(String line) throws Exception {
        try (Socket socket = new Socket("127.0.0.1", server.address().port())) {
            socket.getOutputStream()
                    .write((line + "\r\nHost: x\r\nConnection: close\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(response)
                    .contains("Content-Type: application/problem+json")
                    .contains("urn:weir:problem:");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "POST, /v1/upstreams/ordres/endpoints/127.0.0.1:9001/drain, orders",
        "PUT, /v1/upstreams/ordres/registrations/127.0.0.1:9001?ttl=30s, orders",
        "GET, /v1/sessions?upstream=ordres, orders",
        "GET, /v1/limits?policy=per-cleint&key=10.0.0.1, per-client",
        "GET, /v1/apis/shpo/versions, shop",
        "GET, /v1/config/routes/al, all",
        "GET, /v1/config/policies/per-cleint, per-client",
        "GET, /v1/config/parts/mian, main"
    })
    void suggestsANameForAMistypedOne(String method, String target, String name) throws Exception {
        HttpResponse<String> response = send(request(target).method(method, HttpRequest.BodyPublishers.noBody()));
        assertThat(response.statusCode()).isEqualTo(404);
        assertThat(json(response).path("detail").asString()).endsWith("; did you mean " + name + "?");
    }

    @Test
    void drainingNamesTheNodesThatHaveNotHeardOfIt() throws Exception {
        String endpoint = "/v1/upstreams/orders/endpoints/127.0.0.1:9001";
        node.get(FakeHealth.class).drainSpread = new ReplicationResult(List.of("node-1"), List.of("node-2"), true);
        for (String change : List.of("/drain", "/undrain")) {
            HttpResponse<String> response = send(request(endpoint + change).POST(HttpRequest.BodyPublishers.noBody()));
            assertThat(response.statusCode()).isEqualTo(202);
            assertThat(json(response).path("applied").toString()).isEqualTo("[\"node-1\"]");
            assertThat(json(response).path("missing").toString()).isEqualTo("[\"node-2\"]");
        }
        node.get(FakeHealth.class).drainSpread = new ReplicationResult(List.of(), List.of("node-1", "node-2"), false);
        assertThat(send(request(endpoint + "/drain").POST(HttpRequest.BodyPublishers.noBody()))
                        .statusCode())
                .isEqualTo(503);
    }

    @Test
    void aDrainFindsAnAddressInAnotherSpelling() throws Exception {
        String endpoint = "/v1/upstreams/orders/endpoints/%5B::FFFF:7f00:1%5D:9002";
        send(request(endpoint + "/drain").POST(HttpRequest.BodyPublishers.noBody()));
        assertThat(node.get(FakeHealth.class).drained).containsExactly("127.0.0.1:9002");
        send(request(endpoint + "/undrain").POST(HttpRequest.BodyPublishers.noBody()));
        assertThat(node.get(FakeHealth.class).drained).isEmpty();
    }

    @Test
    void anEndpointIsDrainedAndUndrained() throws Exception {
        String endpoint = "/v1/upstreams/orders/endpoints/127.0.0.1%3A9001";
        JsonNode drained = json(send(request(endpoint + "/drain").POST(HttpRequest.BodyPublishers.noBody())));
        assertThat(drained.path("draining").asBoolean()).isTrue();
        assertThat(node.get(FakeHealth.class).drained).containsExactly("127.0.0.1:9001");
        send(request(endpoint + "/undrain").POST(HttpRequest.BodyPublishers.noBody()));
        assertThat(node.get(FakeHealth.class).drained).isEmpty();

        send(request(endpoint + "/drain?sessions=move").POST(HttpRequest.BodyPublishers.noBody()));
        assertThat(node.get(FakeHealth.class).drained).containsExactly("127.0.0.1:9001?sessions=move");
        node.get(FakeHealth.class).drained.clear();
        for (String wrong : List.of("/drain?sessions=all", "/drain?session=move", "/undrain?sessions=move")) {
            HttpResponse<String> refused = send(request(endpoint + wrong).POST(HttpRequest.BodyPublishers.noBody()));
            assertThat(refused.statusCode()).as(wrong).isEqualTo(400);
        }
        assertThat(node.get(FakeHealth.class).drained).isEmpty();

        String misspelled = "/v1/upstreams/odrers/endpoints/127.0.0.1:9001/drain";
        assertThat(json(send(request(misspelled).POST(HttpRequest.BodyPublishers.noBody())))
                        .path("field")
                        .asString())
                .isEqualTo("upstream");

        String unknown = "/v1/upstreams/orders/endpoints/10.0.0.1:1/drain";
        assertThat(send(request(unknown).POST(HttpRequest.BodyPublishers.noBody()))
                        .statusCode())
                .isEqualTo(404);
    }

    @Test
    void aLimitIsAskedForByTheBytesThatItsKeyHasInRequests() throws Exception {
        String inRegion = "/v1/limits?policy=per-client&key=10.0.0.1&region=";
        assertThat(json(send(request(inRegion + "eu"))).path("region").asString())
                .isEqualTo("eu");
        assertThat(send(request(inRegion + "us")).statusCode()).isEqualTo(400);
        JsonNode limit = json(send(request("/v1/limits?policy=per-client&key=10.0.0.1")));
        assertThat(limit.path("tokens").asDouble()).isEqualTo(150.5);
        assertThat(limit.path("key").asString()).isEqualTo("10.0.0.1");
        assertThat(node.get(FakeLimits.class).lastKey).containsExactly(10, 0, 0, 1);
    }

    @Test
    void routesShowTheirVersionsAndWhereTheyLead() throws Exception {
        JsonNode routes = json(send(request("/v1/routes"))).path("routes");
        assertThat(routes).hasSize(3);
        assertThat(routes.get(0).path("to").get(0).asString()).isEqualTo("orders");
        assertThat(routes.get(1).path("name").asString()).isEqualTo("shop/v1");
        assertThat(routes.get(1).path("sunset").asString()).isEqualTo("2027-01-01");
        assertThat(routes.get(1).path("versionBy").asString()).isEqualToIgnoringCase("header:X-Version");
    }

    @Test
    void anAddressInUseIsNamed() {
        assertThatThrownBy(() -> AdminClient.serve(
                        system, node.ports(), AdminListenerSettings.plain(server.address(), AdminToken.of(TOKEN))))
                .isInstanceOf(CompletionException.class)
                .hasCauseInstanceOf(BindException.class)
                .hasMessageContaining(server.address().toString());
    }

    private void accept(Outcome outcome) {
        node.outcome = CompletableFuture.completedFuture(outcome);
    }

    private HttpRequest.Builder put(String document) {
        return request("/v1/config")
                .header("Content-Type", "application/yaml")
                .PUT(HttpRequest.BodyPublishers.ofString(document));
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(uri(path)).header("Authorization", "Bearer " + TOKEN);
    }

    private URI uri(String path) {
        return URI.create("http://" + server.address() + path);
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static JsonNode json(HttpResponse<String> response) throws Exception {
        return JSON.readTree(response.body());
    }
}
