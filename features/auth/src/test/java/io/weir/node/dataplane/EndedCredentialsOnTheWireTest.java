package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.auth.AuthFakes;
import io.weir.node.auth.Revocations.Kind;
import io.weir.node.outbound.OutboundCalls;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.Frames;
import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.SwitchedRevocations;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.TestIssuer;
import io.weir.node.testkit.WebSocketBackend;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What goes on for somebody ends when the credential does that showed who it is. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class EndedCredentialsOnTheWireTest {
    private static final String EVENTS =
            "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream; charset=utf-8\r\n\r\ndata: 1\n\n";

    private final TestIssuer issuer = TestIssuer.start();
    private final SwitchedRevocations revocations = new SwitchedRevocations();
    private final ExecutorService workers = Executors.newFixedThreadPool(2);

    @AfterEach
    void close() {
        issuer.close();
        workers.shutdownNow();
    }

    private TestGateway gateway(TestBackend backend, Instant expires) {
        return TestGateway.start(
                AuthFakes.asking(new OutboundCalls(new TestClock()), FakePorts.NO_SECRETS, revocations, workers),
                Documents.to(backend)
                        .route("policies: [in]")
                        .more("""
                                policies:
                                  - { name: in, authenticate: { any-of: [{ api-key: { header: X-Key } }, { jwt: { issuer: "%s", jwks: "%s", audience: shop, leeway: 0s } }] } }
                                consumers:
                                  - { name: acme, api-keys: [{ sha256: %s, expires: "%s" }] }
                                  - { name: other, api-keys: [{ sha256: %s }] }
                                """.formatted(
                                        issuer.issuer(),
                                        issuer.jwks(),
                                        Hashes.sha256("secret"),
                                        expires,
                                        Hashes.sha256("other")))
                        .toString());
    }

    private static Instant later(int seconds) {
        return Instant.ofEpochSecond(Instant.now().getEpochSecond() + seconds);
    }

    private static String open(String key) {
        return WebSocketTest.handshake("X-Key: " + key) + "\r\n";
    }

    @ParameterizedTest
    @CsvSource({"API_KEY", "CONSUMER"})
    void aWebSocketEndsSoonAfterTheRevocation(Kind kind) {
        try (TestBackend backend = WebSocketBackend.echo();
                TestGateway gateway = gateway(backend, later(3_600));
                WireClient client = gateway.client();
                WireClient other = gateway.client()) {
            assertThat(client.send(open("secret")).head().status()).isEqualTo(101);
            assertThat(other.send(open("other")).head().status()).isEqualTo(101);
            revocations.revoke(kind, kind == Kind.CONSUMER ? "acme" : Hashes.sha256("secret"));
            assertThat(client.frame().code()).isEqualTo(1008);
            assertThat(gateway.tunnels()).as("the other goes on").isGreaterThan(0);
            other.send(Frames.maskedText("still here"));
            assertThat(other.frame().text()).isEqualTo("still here");
        }
    }

    @Test
    void aWebSocketEndsWhenItsKeyLeavesTheList(@TempDir Path folder) throws IOException {
        String bob = "bob:" + Hashes.sha256("other") + "\n";
        Path both = Files.writeString(folder.resolve("both"), bob + "ann:" + Hashes.sha256("secret"));
        Path rest = Files.writeString(folder.resolve("rest"), bob);
        try (TestBackend backend = WebSocketBackend.echo();
                TestGateway gateway = TestGateway.start(withList(backend, both));
                WireClient client = gateway.client();
                WireClient other = gateway.client()) {
            assertThat(client.send(open("secret")).head().status()).isEqualTo(101);
            assertThat(other.send(open("other")).head().status()).isEqualTo(101);

            gateway.change(withList(backend, rest));

            assertThat(client.frame().code()).isEqualTo(1008);
            other.send(Frames.maskedText("still here"));
            assertThat(other.frame().text()).isEqualTo("still here");
        }
    }

    @ParameterizedTest
    @CsvSource({"gold, ''", "'', ann"})
    void aWebSocketEndsWhenItsUserLeavesAGroupOrThePasswordFile(String lostGroup, String lostUser, @TempDir Path folder)
            throws IOException {
        String password = ":" + OpenBSDBCrypt.generate("2y", "secret".toCharArray(), new byte[16], 4) + "\n";
        Path both = Files.writeString(folder.resolve("both"), "bob" + password + "ann" + password);

        try (TestBackend backend = WebSocketBackend.echo();
                TestGateway gateway = TestGateway.start(withUsers(backend, both, "gold"));
                WireClient client = gateway.client();
                WireClient other = gateway.client()) {
            assertThat(client.send(login("ann")).head().status()).isEqualTo(101);
            assertThat(other.send(login("bob")).head().status()).isEqualTo(101);

            if (!lostUser.isEmpty()) {
                Files.writeString(both, "bob" + password);
            }
            gateway.change(withUsers(backend, both, lostGroup.isEmpty() ? "gold, more" : "lead"));

            assertThat(client.frame().code()).isEqualTo(1008);
            other.send(Frames.maskedText("still here"));
            assertThat(other.frame().text()).isEqualTo("still here");
        }
    }

    private static String login(String user) {
        String basic = Base64.getEncoder().encodeToString((user + ":secret").getBytes(StandardCharsets.UTF_8));
        return WebSocketTest.handshake("Authorization: Basic " + basic) + "\r\n";
    }

    private static String withUsers(TestBackend backend, Path users, String group) {
        return Documents.to(backend)
                .route("policies: [in]")
                .more("""
                        policies: [{ name: in, authenticate: { any-of: [{ basic: { users: 'file:%s' } }] } }]
                        consumers: [{ name: ann, groups: [%s] }]
                        """.formatted(users, group))
                .toString();
    }

    private static String withList(TestBackend backend, Path list) {
        return Documents.to(backend)
                .route("policies: [in]")
                .more(
                        "policies: [{ name: in, authenticate: { any-of: [{ api-key: { header: X-Key, keys: 'file:%s' } }] } }]"
                                .formatted(list))
                .toString();
    }

    @Test
    void aWebSocketEndsWithTheKey() {
        try (TestBackend backend = WebSocketBackend.echo();
                TestGateway gateway = gateway(backend, later(5));
                WireClient client = gateway.client()) {
            assertThat(client.send(open("secret")).head().status()).isEqualTo(101);
            assertThat(client.frame().code()).isEqualTo(1008);
        }
    }

    @Test
    void aStreamOfEventsEndsWithTheToken() {
        Map<String, Object> claims = new HashMap<>(issuer.claims("ann", "shop"));
        claims.put("exp", later(5).getEpochSecond());
        try (TestBackend backend = TestBackend.playing(connection -> {
                    connection.request();
                    connection.write(EVENTS);
                    connection.waitForTheEnd();
                });
                TestGateway gateway = gateway(backend, later(3_600));
                WireClient client = gateway.client()) {
            client.send("GET / HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer "
                    + issuer.key().sign(claims) + "\r\n\r\n");
            assertThat(client.head().status()).isEqualTo(200);
            assertThat(client.bytes(14)).contains("data: 1");
            assertThat(client.isAtItsEnd()).isTrue();
            Await.until(() -> "the backend is told", () -> backend.open() == 0);
        }
    }

    @Test
    void whoWaitsForAResponseIsToldOfTheRevocation() {
        try (TestBackend backend = TestBackend.playing(connection -> {
                    connection.request();
                    connection.waitForTheEnd();
                });
                TestGateway gateway = gateway(backend, later(3_600));
                WireClient client = gateway.client()) {
            client.send("GET / HTTP/1.1\r\nHost: a\r\nX-Key: secret\r\n\r\n");
            Await.until(() -> "asked", () -> backend.requests().size() == 1);
            revocations.revoke(Kind.CONSUMER, "acme");
            assertThat(client.answer().status()).isEqualTo(401);
        }
    }

    @Test
    void aDownloadThatBeganInTimeIsCompleted() {
        CountDownLatch over = new CountDownLatch(1);
        Instant end = later(5);
        try (TestBackend backend = TestBackend.playing(connection -> {
                    connection.request();
                    connection.write("HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\n12345");
                    over.await();
                    connection.write("67890");
                });
                TestGateway gateway = gateway(backend, end);
                WireClient client = gateway.client()) {
            client.send("GET / HTTP/1.1\r\nHost: a\r\nX-Key: secret\r\n\r\n");
            assertThat(client.head().status()).isEqualTo(200);
            Await.until(
                    () -> "the key has been over for a second",
                    () -> Instant.now().isAfter(end.plusSeconds(1)));
            over.countDown();
            assertThat(client.bytes(10)).isEqualTo("1234567890");
        }
    }
}
