package io.weir.node.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.outbound.OutboundCalls;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.Logged;
import io.weir.node.testkit.SwitchedRevocations;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.TestIssuer;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.DenialReason;
import io.weir.policy.api.testkit.Await;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Others who decide about requests: introspection, forward-auth. */
@Tag("wire")
class DecidersOnTheWireTest {
    private final TestIssuer issuer = TestIssuer.start();
    private final TestBackend backend = TestBackend.saying("in");
    private final SwitchedRevocations revocations = new SwitchedRevocations();
    private final ExecutorService workers = Executors.newFixedThreadPool(2);

    @AfterEach
    void close() {
        issuer.close();
        backend.close();
        workers.shutdownNow();
    }

    private TestGateway gateway(String credential) {
        return TestGateway.start(
                AuthFakes.asking(
                        new OutboundCalls(new TestClock()),
                        _ -> (TestIssuer.SECRET + "\n").getBytes(StandardCharsets.UTF_8),
                        revocations,
                        workers),
                Documents.to(backend)
                        .route("policies: [in]")
                        .more("  - { name: open, match: { path: /open }, to: backend }\n"
                                + "policies: [{ name: in, authenticate: { any-of: [{ " + credential + " }] } }]")
                        .toString());
    }

    private String introspection(String more) {
        return "introspection: { endpoint: \"" + issuer.issuer() + TestIssuer.INTROSPECT + "\", client-id: \""
                + TestIssuer.CLIENT + "\", client-secret: \"env:SECRET\"" + more + " }";
    }

    private static WireMessage ask(WireClient client, String token) {
        return client.get("/", "Authorization: Bearer " + token + "\r\n");
    }

    private static Map<String, Object> active(Object... more) {
        Map<String, Object> response = new HashMap<>(Map.of(
                "active",
                true,
                "sub",
                "ann",
                "scope",
                "read",
                "exp",
                Instant.now().getEpochSecond() + 600));
        for (int i = 0; i < more.length; i += 2) {
            response.put((String) more[i], more[i + 1]);
        }
        return response;
    }

    @Test
    void anActiveTokenLetsInAndIsAskedAboutOnce() {
        try (TestGateway gateway = gateway(introspection(", audience: orders"));
                WireClient client = gateway.client()) {
            String token = issuer.opaque(active("aud", List.of("orders")));
            for (int i = 0; i < 3; i++) {
                assertThat(ask(client, token).status()).isEqualTo(200);
                assertThat(backend.request().field("X-Consumer-Name")).contains("ann");
                assertThat(backend.request().field("Authorization")).isEmpty();
            }
            assertThat(issuer.asked(TestIssuer.INTROSPECT)).isEqualTo(1);
            issuer.forget(token);
            assertThat(ask(client, token).status()).as("believed for a while").isEqualTo(200);
            revocations.revoke(Revocations.Kind.CONSUMER, "ann");
            assertThat(ask(client, token).status()).isEqualTo(401);
        }
    }

    @Test
    void onlyA401LeadsToTheLoginPage() {
        try (TestBackend decider = TestBackend.answering(request -> WireMessage.lines(
                        "HTTP/1.1 " + (request.field("Authorization").isPresent() ? "403" : "401") + " No",
                        "Set-Cookie: s=",
                        "Content-Length: 0",
                        ""));
                TestGateway gateway = gateway("forward-auth: { url: \"http://" + decider.address()
                        + "/\", login: \"https://login.test/?rd={url}\", original-url: true, timeout: 1m }");
                WireClient client = gateway.client()) {
            WireMessage response = client.send("GET /a?b=1&c=%20 HTTP/1.1\r\nHost: h:81\r\n\r\n")
                    .answer();

            assertThat(response.status()).isEqualTo(302);
            assertThat(response.field("Location"))
                    .contains("https://login.test/?rd=http%3A%2F%2Fh%3A81%2Fa%3Fb%3D1%26c%3D%2520");
            assertThat(response.field("Set-Cookie")).contains("s=");
            assertThat(decider.request().field("X-Original-URL")).contains("http://h:81/a?b=1&c=%20");
            assertThat(ask(client, "known").status()).isEqualTo(403);
            assertThat(backend.requests()).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"If-Match", "If-None-Match", "If-Modified-Since", "If-Unmodified-Since", "If-Range", "Range"})
    void theAuthServerGetsConditionsOnlyIfTheyAreNamed(String header) {
        for (String named : List.of("", ", " + header)) {
            try (TestBackend decider = TestBackend.saying("ok");
                    TestGateway gateway = gateway("forward-auth: { url: \"http://" + decider.address()
                            + "/\", copy-request-headers: ['*'" + named + "], timeout: 1m }");
                    WireClient client = gateway.client()) {
                assertThat(client.get("/", header + ": v\r\nX-Other: 1\r\n").status())
                        .isEqualTo(200);
                WireMessage question = decider.request();
                assertThat(question.field("X-Other")).contains("1");
                assertThat(question.field(header).orElse("")).isEqualTo(named.isEmpty() ? "" : "v");
                assertThat(backend.request().field(header)).contains("v");
            }
        }
    }

    @Test
    void withoutACacheEveryRequestAsks() {
        try (TestGateway gateway = gateway(introspection(", cache: 0"));
                WireClient client = gateway.client()) {
            String token = issuer.opaque(active());
            assertThat(ask(client, token).status()).isEqualTo(200);
            assertThat(ask(client, token).status()).isEqualTo(200);
            issuer.forget(token);
            assertThat(ask(client, token).status()).isEqualTo(401);
            assertThat(issuer.asked(TestIssuer.INTROSPECT)).isEqualTo(3);
        }
    }

    @Test
    void aTokenThatIsNotActiveNotForUsOrOverIsWrongAndNotAskedAboutAgain() {
        try (TestGateway gateway = gateway(introspection(", audience: orders, issuer: id"));
                WireClient client = gateway.client()) {
            List<String> bad = List.of(
                    "unknown",
                    issuer.opaque(Map.of("active", false, "sub", "ann", "aud", "orders")),
                    issuer.opaque(active("aud", "others")),
                    issuer.opaque(active("aud", "orders", "iss", "other")),
                    issuer.opaque(active("aud", "orders", "exp", 5)),
                    issuer.opaque(active("aud", "orders", "nbf", Instant.now().getEpochSecond() + 600)));
            for (String token : bad) {
                for (int i = 0; i < 2; i++) {
                    WireMessage response = ask(client, token);
                    assertThat(response.status()).as(token).isEqualTo(401);
                    assertThat(response.field("WWW-Authenticate"))
                            .contains("Bearer realm=\"weir\", error=\"invalid_token\"");
                }
            }
            assertThat(issuer.asked(TestIssuer.INTROSPECT)).isEqualTo(bad.size());
            assertThat(backend.requests()).isEmpty();
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"ERROR_500", "GARBAGE", "SILENT"})
    void aServerThatFailsLetsNobodyInAndNobodyIsToldThatTheTokenIsWrong(TestIssuer.Mood mood) {
        try (TestGateway gateway = gateway(introspection(", timeout: 300ms"));
                WireClient client = gateway.client()) {
            String token = issuer.opaque(active());
            issuer.mood(mood);
            WireMessage response = ask(client, token);
            assertThat(response.status()).isEqualTo(503);
            assertThat(response.problem()).isEqualTo("authentication-unavailable");
            issuer.mood(TestIssuer.Mood.WELL);
            assertThat(ask(client, token).status()).isEqualTo(200);
        }
    }

    @Test
    void requestsWithTheSameNewTokenWaitForOneResponse() {
        try (TestGateway gateway = gateway(introspection(", timeout: 4s"))) {
            String token = issuer.opaque(active());
            issuer.mood(TestIssuer.Mood.SILENT);
            List<WireClient> clients = new ArrayList<>();
            for (int i = 0; i < 5; i++) {
                WireClient client = gateway.client();
                clients.add(client.send("GET / HTTP/1.1\r\nHost: h\r\nAuthorization: Bearer " + token + "\r\n\r\n"));
            }
            Await.until(() -> "one question", () -> issuer.asked(TestIssuer.INTROSPECT) == 1);
            issuer.mood(TestIssuer.Mood.WELL);
            clients.forEach(client -> assertThat(client.answer().status()).isEqualTo(200));
            assertThat(issuer.asked(TestIssuer.INTROSPECT)).isEqualTo(1);
            clients.forEach(WireClient::close);
        }
    }

    private static String decider(TestBackend decider, String more) {
        return "forward-auth: { url: \"http://" + decider.address() + "/check?a=b\""
                + (more.contains("timeout") ? "" : ", timeout: 1m") + more + " }";
    }

    private static String answer(int status, String... lines) {
        return "HTTP/1.1 " + status + " X\r\n" + WireMessage.lines(lines).stripLeading()
                + "Content-Length: 3\r\n\r\nyes";
    }

    @Test
    void theDeciderIsToldOfTheRequestAndTellsTheBackend() {
        try (TestBackend decider =
                        TestBackend.answering(_ -> answer(200, "X-User: ann", "X-Roles: a, b", "X-Other: x"));
                TestGateway gateway =
                        gateway(decider(decider, ", copy-response-headers: [X-Roles], consumer-header: X-User"));
                WireClient client = gateway.client()) {
            WireMessage got = client.send(WireMessage.lines(
                                    "POST /a%20b?c=d HTTP/1.1",
                                    "Host: shop.example:80",
                                    "Authorization: Basic YTpi",
                                    "Cookie: s=1",
                                    "X-Roles: root",
                                    "X_Roles: root",
                                    "X-User: root",
                                    "X-Forwarded-Uri: /other",
                                    "X-Mine: m",
                                    "Content-Length: 2",
                                    "")
                            + "hi")
                    .answer();
            assertThat(got.status()).isEqualTo(200);
            WireMessage asked = decider.request();
            assertThat(asked.start()).isEqualTo("GET /check?a=b HTTP/1.1");
            assertThat(asked.field("X-Forwarded-Method")).contains("POST");
            assertThat(asked.field("X-Forwarded-Uri")).contains("/a%20b?c=d");
            assertThat(asked.field("X-Forwarded-Host"))
                    .as("as clients write it")
                    .contains("shop.example:80");
            assertThat(asked.field("X-Forwarded-Proto")).contains("http");
            assertThat(asked.field("X-Forwarded-For")).contains("127.0.0.1");
            assertThat(asked.field("Authorization")).contains("Basic YTpi");
            assertThat(asked.field("Cookie")).contains("s=1");
            assertThat(asked.field("X-Mine")).isEmpty();
            WireMessage forwarded = backend.request();
            assertThat(forwarded.body()).isEqualTo("hi");
            assertThat(forwarded.values("X-Roles")).containsExactly("a, b");
            assertThat(forwarded.values("X_Roles")).isEmpty();
            assertThat(forwarded.field("X-Consumer-Name")).contains("ann");
            assertThat(forwarded.field("Authorization")).isEmpty();
            assertThat(forwarded.field("Cookie")).contains("s=1");
            assertThat(forwarded.field("X-Other")).isEmpty();
            assertThat(forwarded.field("X-User"))
                    .as("only the decider names people")
                    .isEmpty();
            client.get("/open", "X-User: root\r\nX-Roles: root\r\n");
            assertThat(backend.request().field("X-User")).isEmpty();
            assertThat(backend.request().field("X-Roles")).isEmpty();
        }
    }

    @ParameterizedTest(name = "{0}: {1}, {2}")
    @CsvSource({
        "401, 401, it asks for a credential",
        "403, 403, it says no",
        "300, 300, the lowest status that is no success",
        "301, 301, it has moved",
        "302, 302, it sends to a login",
        "499, 499, the highest status of a denial",
        "429, 429, it has a limit of its own",
        "500, 503, it fails",
        "304, 503, it says nothing about a request that had no condition",
    })
    void whatTheDeciderAnswersIsAnswered(int says, int status, String reason) {
        try (TestBackend decider = TestBackend.answering(
                        _ -> answer(says, "Location: /login", "Set-Cookie: a=b", "Set-Cookie: c=d", "X-Inner: x"));
                TestGateway gateway = gateway(decider(decider, ""));
                WireClient client = gateway.client()) {
            WireMessage response = client.get("/");
            assertThat(response.status()).as(reason).isEqualTo(status);
            assertThat(response.field("X-Inner")).isEmpty();
            assertThat(backend.requests()).isEmpty();
            if (status == says) {
                assertThat(response.body()).isEqualTo("yes");
                assertThat(response.field("Location")).contains("/login");
                assertThat(response.values("Set-Cookie")).containsExactly("a=b", "c=d");
            } else {
                assertThat(response.problem()).isEqualTo("authentication-unavailable");
            }
            Await.until(() -> "the request is logged", () -> !gateway.ended().isEmpty());
            assertThat(gateway.ended().getFirst().denialReason() == DenialReason.FORWARD_AUTH)
                    .isEqualTo(says == 401 || says == 403);
        }
    }

    /** The server responds with {@code Cookie: s=server}. */
    @ParameterizedTest
    @CsvSource({
        "Cookie,  Cookie,  s=client, s=server, Basic YTpi",
        "*,       Cookie,  s=client, s=server,",
        "X-Other, Cookie,  ,         s=server, Basic YTpi",
        "X-Other, X-Roles, ,         s=client, Basic YTpi",
    })
    void theServerAndTheBackendGetOnlyTheirOwnCredentials(
            String copied, String returned, String askedWith, String forwardedWith, String authorization) {
        try (TestBackend decider = TestBackend.answering(_ -> answer(200, "Cookie: s=server"));
                TestGateway gateway = gateway(decider(
                        decider,
                        ", copy-request-headers: ['" + copied + "'], copy-response-headers: [" + returned + "]"));
                WireClient client = gateway.client()) {
            client.get("/", "Cookie: s=client\r\nAuthorization: Basic YTpi\r\nX-Forwarded-User: root\r\n");

            assertThat(decider.request().field("Cookie").orElse(null)).isEqualTo(askedWith);
            assertThat(decider.request().field("X-Forwarded-User")).isEmpty();
            assertThat(backend.request().values("Cookie")).containsExactly(forwardedWith);
            assertThat(backend.request().field("Authorization").orElse(null)).isEqualTo(authorization);
        }
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource({"deny, 503", "allow, 200"})
    void aDeciderThatIsDownLetsInOnlyWhereThePolicySaysSo(String whenDown, int status) {
        CountDownLatch end = new CountDownLatch(1);
        try (TestBackend silent = TestBackend.playing(connection -> {
                    connection.request();
                    end.await();
                });
                TestGateway gateway = gateway(decider(silent, ", timeout: 200ms, when-down: " + whenDown));
                WireClient client = gateway.client()) {
            assertThat(client.get("/").status()).as("silent").isEqualTo(status);
            end.countDown();
        }
        try (Logged log = Logged.of(ForwardAuthenticator.class.getName());
                TestBackend gone = TestBackend.saying("");
                TestGateway gateway = gateway(decider(gone, ", when-down: " + whenDown));
                WireClient client = gateway.client()) {
            gone.stopListening();
            assertThat(client.get("/").status()).as("gone").isEqualTo(status);
            client.get("/");
            assertThat(log.lines())
                    .containsExactly(
                            "The forward-auth server " + gone.address() + " gave no decision: the connection failed");
        }
    }

    /** An exchange waits for 5 s unless a policy asks for more, and would then respond with 503. */
    @Test
    void aLongTimeoutHoldsAlsoAfterAnotherCredentialHasWaited() {
        try (TestBackend silent = TestBackend.playing(TestBackend.Connection::waitForTheEnd);
                TestGateway alone = gateway(decider(silent, ", timeout: 7s, when-down: allow"));
                TestGateway second = gateway("all-of: [{ " + decider(silent, ", timeout: 100ms, when-down: allow")
                        + " }, { " + decider(silent, ", timeout: 7s, when-down: allow") + " }]");
                WireClient one = alone.client();
                WireClient two = second.client()) {
            one.send("GET / HTTP/1.1\r\nHost: h\r\n\r\n");
            assertThat(two.get("/").status()).isEqualTo(200);
            assertThat(one.answer().status()).isEqualTo(200);
        }
    }

    @Test
    void callsCarryTheRequestIdAndTheClientsTrace() {
        String parent = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
        try (TestBackend decider = TestBackend.answering(_ -> answer(200));
                TestGateway gateway = gateway(decider(decider, ""));
                WireClient client = gateway.client()) {
            client.get("/", "traceparent: " + parent + "\r\ntracestate: a=1\r\nX-Request-Id: r1\r\n");
            assertThat(decider.request().field("traceparent")).contains(parent);
            assertThat(decider.request().field("tracestate")).contains("a=1");
            assertThat(decider.request().field("X-Request-Id")).contains("r1");
            assertThat(client.get("/", "traceparent: \u00e9\r\ntracestate: \u00e9\r\n")
                            .status())
                    .isEqualTo(200);
            assertThat(decider.request().field("traceparent")).isEmpty();
        }
        try (TestGateway gateway = gateway(introspection(""));
                WireClient client = gateway.client()) {
            client.get("/", "Authorization: Bearer t\r\nX-Request-Id: r2\r\n");
            assertThat(issuer.requestId(TestIssuer.INTROSPECT)).isEqualTo("r2");
        }
    }

    @Test
    void introspectionAllowsForAFastClockAndForNulls() {
        try (TestGateway gateway = gateway(introspection(", issuer: id"));
                WireClient client = gateway.client()) {
            long soon = Instant.now().getEpochSecond() + 25;
            assertThat(ask(client, issuer.opaque(active("iat", soon, "nbf", soon)))
                            .status())
                    .isEqualTo(200);
            issuer.document(
                    TestIssuer.INTROSPECT, "{\"active\":true,\"sub\":\"a\",\"nbf\":null,\"iat\":null,\"iss\":null}");
            assertThat(ask(client, "nulls").status()).isEqualTo(200);
        }
    }

    @Test
    void headersOfTheDeciderReachTheBackendCompleteAndUnchanged() {
        String name = "J\u00c3\u00b6rg"; // the bytes of UTF-8
        try (TestBackend decider = TestBackend.answering(
                        _ -> answer(200, "X-User: " + name, "X-Roles: a%20b", "X-Roles: " + name));
                TestGateway gateway =
                        gateway(decider(decider, ", copy-response-headers: [X-Roles], consumer-header: X-User"));
                WireClient client = gateway.client()) {
            assertThat(client.get("/").status()).isEqualTo(200);
            assertThat(backend.request().values("X-Roles")).containsExactly("a%20b", name);
            assertThat(backend.request().field("X-Consumer-Name")).contains("J%C3%B6rg");
        }
    }

    @Test
    void aResponseWithALargeBodyCountsByItsStatus() {
        AtomicInteger status = new AtomicInteger(401);
        try (TestBackend decider = TestBackend.answering(_ -> "HTTP/1.1 " + status
                        + " X\r\nWWW-Authenticate: Basic\r\nX-User: ann\r\nContent-Length: 70000\r\n\r\n"
                        + "x".repeat(70_000));
                TestGateway gateway = gateway(decider(decider, ", when-down: allow, consumer-header: X-User"));
                WireClient client = gateway.client()) {
            WireMessage denial = client.get("/");
            assertThat(denial.status()).isEqualTo(401);
            assertThat(denial.field("WWW-Authenticate")).contains("Basic");
            assertThat(backend.requests()).isEmpty();
            status.set(200);
            assertThat(client.get("/").status()).isEqualTo(200);
            assertThat(backend.request().field("X-Consumer-Name")).contains("ann");
        }
    }

    @Test
    void aRefreshTokenIsNoAccessToken() {
        try (TestGateway gateway = gateway(introspection(""));
                WireClient client = gateway.client()) {
            Map.of("token_type", "refresh_token", "token_use", "refresh_token", "typ", "Refresh")
                    .forEach((name, kind) -> assertThat(ask(client, issuer.opaque(active(name, kind)))
                                    .status())
                            .as(name)
                            .isEqualTo(401));
            assertThat(ask(client, issuer.opaque(active("token_type", "Bearer")))
                            .status())
                    .isEqualTo(200);
        }
    }

    @Test
    void introspectionIsRepeatedIfAKeptConnectionIsClosed() {
        try (TestBackend server = TestBackend.playing(connection -> {
                    connection.request();
                    connection.write(TestBackend.ok("{\"active\":true,\"sub\":\"ann\"}"));
                    connection.request();
                });
                TestGateway gateway = gateway("introspection: { endpoint: \"http://" + server.address()
                        + "/\", client-id: c, client-secret: \"env:SECRET\" }");
                WireClient client = gateway.client()) {
            for (String token : List.of("one", "two", "three")) {
                assertThat(ask(client, token).status()).as(token).isEqualTo(200);
            }
        }
    }

    @Test
    void aDenialKeepsItsContentEncoding() {
        try (TestBackend decider = TestBackend.answering(
                        _ -> "HTTP/1.1 403 No\r\nContent-Encoding: br\r\nContent-Length: 1\r\n\r\n;");
                TestGateway gateway = gateway(decider(decider, ""));
                WireClient client = gateway.client()) {
            assertThat(client.get("/").field("Content-Encoding")).contains("br");
        }
    }
}
