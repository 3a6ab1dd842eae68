package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.formation.NodeSettings.Transport;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.EveryTransport;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.Ports;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.Filter;
import io.weir.policy.api.testkit.Await;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Keep-alive, lenient heads, connection-bound authentication, and timeouts and retries of routes. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
public final class UpstreamConnectionsTest {
    private static final String POST = "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n\r\nx";

    @Test
    void aConnectionIsClosedBeforeTheAnnouncedTimeout() {
        try (TestBackend backend = TestBackend.answering(
                        _ -> "HTTP/1.1 204 No Content\r\nKeep-Alive: timeout=1, max=100\r\n\r\n");
                TestGateway gateway = TestGateway.single(
                        Documents.to(backend).upstream("timeouts: { idle: 1h }").toString());
                WireClient client = gateway.client()) {
            assertThat(client.send(POST).answer().status()).isEqualTo(204);
            Await.until(() -> "the gateway closes", () -> backend.open() == 0);
        }
    }

    @EveryTransport
    void postsReuseAConnection(Transport transport) {
        try (TestBackend backend =
                        TestBackend.answering(_ -> "HTTP/1.1 204 No Content\r\nKeep-Alive: timeout=600\r\n\r\n");
                TestGateway gateway =
                        TestGateway.start(transport, Documents.to(backend).toString());
                WireClient client = gateway.client()) {
            for (int i = 0; i < 5; i++) {
                assertThat(client.send(POST).answer().status()).isEqualTo(204);
            }
            assertThat(backend.accepted()).isOne();
        }
    }

    /** The backend closes while the event loop is in a filter, so only the check before reuse can notice. */
    @Test
    void aPostIsNotSentOnAConnectionThatHasJustEnded() {
        Semaphore close = new Semaphore(0);
        try (TestBackend backend = TestBackend.playing(connection -> {
                    connection.request();
                    connection.write("HTTP/1.1 204 No Content\r\nKeep-Alive: timeout=600\r\n\r\n");
                    close.acquire();
                });
                TestGateway gateway = TestGateway.filtering(
                        _ -> {
                            if (backend.open() == 1) {
                                close.release();
                                Await.until(() -> "closed", () -> backend.open() == 0);
                            }
                            return Filter.Outcome.CONTINUE;
                        },
                        Documents.to(backend).toString());
                WireClient client = gateway.client()) {
            assertThat(client.send(POST).answer().status()).isEqualTo(204);
            assertThat(client.send(POST).answer().status()).isEqualTo(204);
            assertThat(backend.requests()).hasSize(2);
        } finally {
            close.release();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "HTTP/1.1 200 OK~Content-Length: 2~Content-Length: 2~~ok, 200",
        "'HTTP/1.1 200 OK~Content-Length: 2, 2~~ok', 200",
        "HTTP/1.1 200 OK^X: y^Content-Length: 2^^ok, 200",
        "HTTP/1.0 200 OK^^ok, 200",
        "HTTP/1.0 200 OK~~ok, 200",
        "HTTP/1.1 200 OK~Content-Length: 2~Content-Length: 3~~ok, 502",
        "HTTP/1.1 200 OK~X: y^Set-Cookie: a=b~Content-Length: 2~~ok, 502",
        "HTTP/1.1 200 OK^X: y~Set-Cookie: a=b^Content-Length: 2^^ok, 502",
        "HTTP/1.1 200 OK^Content-Length: 2^Transfer-Encoding: chunked^^ok, 502",
        "HTTP/1.1 200 OK^Content-Length: 2^ 3^^ok, 502"
    })
    void harmlessFaultsOfAHeadAreRepaired(String response, int status) {
        try (TestBackend backend = TestBackend.playing(connection -> {
                    connection.request();
                    connection.write(response.replace("~", "\r\n").replace("^", "\n"));
                });
                TestGateway gateway = TestGateway.single(Documents.to(backend).toString());
                WireClient client = gateway.client()) {
            WireMessage got = client.get("/");
            assertThat(got.status()).isEqualTo(status);
            assertThat(got.body().equals("ok")).isEqualTo(status == 200);
            assertThat(got.values("content-length")).hasSizeLessThan(2);
        }
    }

    /** Remembers the user of each connection, as IIS does. */
    private static TestBackend authenticating(String scheme) {
        return TestBackend.playing(connection -> {
            boolean challenged = false;
            String user = "";
            while (true) {
                String token = connection
                        .request()
                        .field("authorization")
                        .orElse(scheme)
                        .substring(scheme.length())
                        .strip();
                user = challenged ? token : user;
                challenged = token.equals("hello");
                connection.write(
                        user.isEmpty()
                                ? "HTTP/1.1 401 Unauthorized\r\nWWW-Authenticate: " + scheme
                                        + "\r\nContent-Length: 0\r\n\r\n"
                                : TestBackend.ok(user)
                                        .replaceFirst(
                                                "\r\n",
                                                "\r\nCache-Control: max-age=60\r\nCDN-Cache-Control: max-age=60\r\n"));
            }
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"NTLM", "Negotiate"})
    void anAuthenticatedConnectionBelongsToItsClient(String scheme) {
        assertConnectionsBelongToClients(scheme, documents -> documents);
    }

    /** The tests of the cache repeat it with their policy. */
    public static void assertConnectionsBelongToClients(String scheme, UnaryOperator<Documents> configuration) {
        try (TestBackend one = authenticating(scheme);
                TestBackend two = authenticating(scheme);
                TestGateway gateway = TestGateway.single(
                        configuration.apply(Documents.to(one, two)).toString())) {
            String header = "Authorization: " + scheme;
            try (WireClient first = gateway.client();
                    WireClient second = gateway.client();
                    WireClient anonymous = gateway.client()) {
                assertThat(first.get("/").status()).isEqualTo(401);
                first.get("/", header + " hello\r\n");
                second.get("/", header + " hello\r\n");
                assertThat(second.get("/", header + " second\r\n").body()).isEqualTo("second");
                assertThat(first.get("/", header + " first\r\n").body()).isEqualTo("first");
                for (int i = 0; i < 3; i++) {
                    assertThat(first.get("/" + i).body()).isEqualTo("first");
                    assertThat(second.send(POST).answer().body()).isEqualTo("second");
                    assertThat(anonymous.get("/" + i).status()).isEqualTo(401);
                }
            }
            Await.until(() -> "the connections end with their clients", () -> one.open() + two.open() == 0);
        }
    }

    @Test
    void aBoundConnectionGivesUpItsSlot() {
        try (TestBackend backend = TestBackend.saying("ok");
                TestGateway gateway = TestGateway.single(Documents.to(backend)
                        .upstream("limits: { connections: 1 }, timeouts: { connect: 20s }")
                        .toString());
                WireClient client = gateway.client();
                WireClient other = gateway.client()) {
            client.get("/", "Authorization: NTLM x\r\n");
            assertThat(other.get("/").status()).isEqualTo(200);
            assertThat(backend.accepted()).isEqualTo(2);
            assertThat(client.get("/").status()).isEqualTo(200);
        }
    }

    /** Fails in the given way for the first request. */
    private static TestBackend failingOnce(TestBackend.Script failure) {
        AtomicBoolean failed = new AtomicBoolean();
        return TestBackend.playing(connection -> {
            if (failed.getAndSet(true)) {
                connection.answerAll(_ -> TestBackend.ok("ok"));
            }
            connection.request();
            failure.play(connection);
        });
    }

    @ParameterizedTest
    @CsvSource({"PUT, 2, 200, 2", "POST, 2, 502, 1", "PUT, 0, 502, 1"})
    void aSingleEndpointIsTriedAgain(String method, int attempts, int status, int requests) {
        try (TestBackend backend = failingOnce(TestBackend.Connection::reset);
                TestGateway gateway = TestGateway.single(Documents.to(backend)
                        .route("retry: { attempts: " + attempts + " }")
                        .toString());
                WireClient client = gateway.client()) {
            assertThat(client.send(POST.replace("POST", method)).answer().status())
                    .isEqualTo(status);
            assertThat(backend.requests()).hasSize(requests);
        }
    }

    @Test
    void aPostWaitsForABackendThatRestarts() {
        int port = Ports.lasting(1).getFirst();
        try (TestGateway gateway = TestGateway.single(Documents.toAddresses("127.0.0.1:" + port)
                        .upstream("retry: { attempts: 10, backoff: 50ms, max-backoff: 5s }")
                        .toString());
                WireClient client = gateway.client()) {
            client.send(POST);
            Await.until(
                    () -> "a refused connection",
                    () -> gateway.observations().stream().anyMatch(seen -> seen.failures() > 0));
            try (TestBackend backend = TestBackend.at("127.0.0.1", port)) {
                assertThat(client.answer().status()).isEqualTo(200);
                assertThat(backend.requests())
                        .singleElement()
                        .extracting(WireMessage::body)
                        .isEqualTo("x");
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "1h | timeouts: { response: 100ms } | answer-timeout",
                "1ms | timeouts: { response: 0, total: 300ms } | timeout",
                "1h | retry: { per-try: 300ms, attempts: 10 } | ok"
            })
    void aRouteHasTimeoutsOfItsOwn(String ofUpstream, String route, String outcome) {
        try (TestBackend backend = failingOnce(TestBackend.Connection::waitForTheEnd);
                TestGateway gateway = TestGateway.single(Documents.to(backend)
                        .upstream("timeouts: { response: " + ofUpstream + " }")
                        .route(route)
                        .toString());
                WireClient client = gateway.client()) {
            WireMessage response = client.get("/");
            assertThat(response.status() == 200 ? response.body() : response.problem())
                    .isEqualTo(outcome);
        }
    }
}
