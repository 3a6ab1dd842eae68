package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.node.state.TcpRecord.TcpCloseReason;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.EndedTcp;
import io.weir.node.testkit.FrameClient;
import io.weir.node.testkit.Frames;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestCertificate;
import io.weir.node.testkit.TestCertificates;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WebSocketBackend;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An open connection is served only as long as its listener would admit it. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class ConnectionAdmissionTest {
    private static final TestCa SERVERS = TestCa.root("servers");
    private static final TestCa CLIENTS = TestCa.root("clients");
    private static final TestCa OTHERS = TestCa.root("others");
    private static final TestCertificate ROBOT = CLIENTS.leaf("robot").client().issue();
    private static final TestCertificate BYSTANDER =
            CLIENTS.leaf("bystander").client().issue();
    private static final TestCertificates CERTIFICATES = new TestCertificates()
            .put("example-com", SERVERS.leaf("example.com").issue())
            .put("other", SERVERS.leaf("other.example").issue());

    private final CountDownLatch finish = new CountDownLatch(1);
    private final TestClock clockOfFiles = new TestClock();
    private final TestBackend backend = TestBackend.playing(connection -> {
        for (WireMessage request = connection.request(); ; request = connection.request()) {
            String line = request.start();
            if (line.contains("/socket")) {
                connection.write(WebSocketBackend.accepting(request));
                WebSocketBackend.echoAll(connection);
                return;
            } else if (line.contains("/events")) {
                connection
                        .write("HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\n:\n")
                        .waitForTheEnd();
                return;
            } else if (line.contains("/download")) {
                connection.write("HTTP/1.1 200 OK\r\nContent-Length: 8\r\n\r\nhalf");
                finish.await();
                connection.write("half");
            } else if (line.contains("/slow")) {
                finish.await();
                connection.write(TestBackend.ok("late"));
            } else {
                connection.write(TestBackend.ok(request.field("client-cert").isPresent() ? "named" : "ok"));
            }
        }
    });

    @TempDir
    Path folder;

    private TestGateway gateway;

    @BeforeEach
    void start() throws IOException {
        Files.writeString(folder.resolve("trust.pem"), CLIENTS.pem() + OTHERS.pem());
        Files.writeString(folder.resolve("crl.pem"), CLIENTS.crl());
        gateway = TestGateway.start(
                CERTIFICATES.ports(clockOfFiles),
                secured(clientAuth("required")).toString());
    }

    @AfterEach
    void stop() {
        finish.countDown();
        gateway.close();
        backend.close();
    }

    private String clientAuth(String mode) {
        return "client: { trust: \"file:%s\", crl: \"file:%s\", mode: %s }"
                .formatted(folder.resolve("trust.pem"), folder.resolve("crl.pem"), mode);
    }

    private Documents secured(String fields) {
        return Documents.to(backend).tls(fields, "example-com");
    }

    private void change(Object document) {
        gateway.change(document.toString());
        gateway.awaitLoops();
    }

    private void write(String file, String text) throws IOException {
        Files.writeString(folder.resolve(file), text);
        gateway.plane().refreshTls();
        gateway.awaitLoops();
    }

    private WireClient client(@Nullable TestCertificate own) {
        return WireClient.secure(gateway.address("public"), SERVERS.trusting(own), "example.com");
    }

    private FrameClient multiplexed() {
        return FrameClient.secure(gateway.address("public"), SERVERS.trusting(ROBOT), "example.com");
    }

    private static WireClient ask(WireClient client, String path) {
        return client.send("GET " + path + " HTTP/1.1\r\nHost: example.com\r\n\r\n");
    }

    private static WireClient socket(WireClient client) {
        String handshake = WebSocketBackend.handshake("example.com", "/socket");
        assertThat(client.send(handshake).head().status()).isEqualTo(101);
        return client;
    }

    private static void assertKept(WireClient client) {
        WireMessage response = client.get("/");
        assertThat(response.status()).isEqualTo(200);
        assertThat(response.field("Connection")).isEmpty();
    }

    private void awaitRequests(int count) {
        Await.until(() -> "at the backend", () -> backend.requests().size() == count);
    }

    @Test
    void aRevokedCertificateEndsAllThatItHasOpened() throws IOException {
        try (WireClient bystander = client(BYSTANDER);
                WireClient idle = client(ROBOT);
                WireClient waiting = ask(client(ROBOT), "/slow");
                WireClient socket = socket(client(ROBOT));
                FrameClient multiplexed = multiplexed()) {
            assertKept(bystander);
            assertKept(idle);
            int download = multiplexed.get("/download");
            multiplexed.bytes(download, 4);
            awaitRequests(5);

            write("crl.pem", CLIENTS.crl(ROBOT.leaf()));

            assertThat(waiting.answer().status()).isEqualTo(401);
            assertThat(waiting.isAtItsEnd()).isTrue();
            assertThat(socket.frame().code()).isEqualTo(1008);
            assertThat(multiplexed.answer(download).isWhole()).isFalse();
            assertThat(multiplexed.isAtItsEnd()).isTrue();
            assertThat(idle.isAtItsEnd()).isTrue();
            assertKept(bystander);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "revision", "site", "required"})
    void aConnectionEndsWhenItsCertificateIsNoLongerEnough(String how) throws IOException {
        change(secured(clientAuth("optional")));
        try (WireClient waiting = ask(client(how.equals("required") ? null : ROBOT), "/slow")) {
            awaitRequests(1);
            String others = "client: { mode: optional, trust: \"file:%s\" }"
                    .formatted(Files.writeString(folder.resolve("others.pem"), OTHERS.pem()));
            switch (how) {
                case "file" -> write("trust.pem", OTHERS.pem());
                case "revision" -> change(secured(others));
                case "site" ->
                    change(secured(clientAuth("optional"))
                            .listener("sites: [{ name: shop, hosts: [example.com], " + others + " }]"));
                default -> change(secured(clientAuth("required")));
            }
            assertThat(waiting.answer().status()).isEqualTo(401);
            assertThat(waiting.isAtItsEnd()).isTrue();
        }
    }

    @Test
    void anExpiredCertificateEndsStreamsAndLetsResponsesFinish() {
        TestCertificate brief = CLIENTS.leaf("brief")
                .client()
                .valid(Instant.now().minusSeconds(60), Instant.now().plusSeconds(3600))
                .issue();
        try (WireClient idle = client(brief);
                WireClient waiting = ask(client(brief), "/slow");
                WireClient download = ask(client(brief), "/download");
                WireClient events = ask(client(brief), "/events");
                WireClient socket = socket(client(brief))) {
            assertKept(idle);
            download.head();
            events.head();
            awaitRequests(5);
            ask(download, "/");

            gateway.clock.advance(Duration.ofHours(2));

            assertThat(socket.frame().code()).isEqualTo(1008);
            assertThat(idle.isAtItsEnd()).isTrue();
            assertThat(events.toTheEnd()).doesNotEndWith("0\r\n\r\n");
            finish.countDown();
            assertThat(waiting.answer().body()).isEqualTo("late");
            assertThat(download.bytes(8)).isEqualTo("halfhalf");
            assertThat(download.answer().status()).as("the next request").isEqualTo(401);
        }
    }

    @Test
    void anExpiredListDeniesOnlyNewRequests() throws IOException {
        write("crl.pem", CLIENTS.crl(Instant.now(), Duration.ofHours(1)));
        try (WireClient client = client(ROBOT);
                WireClient socket = socket(client(ROBOT))) {
            assertKept(client);

            gateway.clock.advance(Duration.ofHours(2));
            clockOfFiles.advance(Duration.ofHours(2));
            change(secured(clientAuth("required")));

            assertThat(client.get("/").problem()).isEqualTo("no-revocation-list");
            assertThat(socket.send(Frames.maskedText("still")).frame().text()).isEqualTo("still");
            write("crl.pem", CLIENTS.crl());
            assertKept(client);
        }
    }

    @Test
    void anExpiredListOnlyHidesTheCertificateIfInvalidOnesAreIgnored() throws IOException {
        write("crl.pem", CLIENTS.crl(Instant.now(), Duration.ofHours(1)));
        change(secured(clientAuth("optional-unverified, forward: true")));
        try (WireClient client = client(ROBOT)) {
            assertThat(client.get("/").body()).isEqualTo("named");
            gateway.clock.advance(Duration.ofHours(2));
            assertThat(client.get("/").body()).isEqualTo("ok");
            write("crl.pem", CLIENTS.crl());
            assertThat(client.get("/").body()).isEqualTo("named");
        }
    }

    @Test
    void otherEditsKeepTheConnectionAndApplyToIt() throws IOException {
        try (WireClient client = client(ROBOT)) {
            assertThat(client.get("/").body()).isEqualTo("ok");
            change(secured(clientAuth("optional, forward: true")).listener("timeouts: { idle: 9m }"));
            assertThat(client.get("/").body()).isEqualTo("named");
            write("trust.pem", CLIENTS.pem());
            assertKept(client);

            write("trust.pem", "half a fi");
            change(secured(clientAuth("optional, forward: true") + ", strict-sni: true, profile: modern"));
            assertKept(client);
            assertThat(gateway.plane().tlsProblems()).singleElement().asString().contains("trust.pem");
            assertThatThrownBy(() -> change(secured(clientAuth("required")))).hasMessageContaining("trust.pem");

            change(secured(""));
            assertThat(client.get("/").body()).isEqualTo("ok");
            assertKept(client);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"removed", "plaintext", "h2", "modern", "strict", "tcp", "proxied"})
    void aConnectionIsDrainedWhenItsListenerOrProtocolIsGone(String how) {
        change(secured(""));
        try (WireClient waiting = WireClient.secure(
                gateway.address("public"),
                SERVERS.trusting(),
                "example.com",
                parameters -> parameters.setProtocols(new String[] {"TLSv1.2"}))) {
            ask(waiting, "/slow");
            awaitRequests(1);
            change(
                    switch (how) {
                        case "removed" -> secured("").toString().replace("name: public", "name: other");
                        case "plaintext" -> Documents.to(backend);
                        case "h2" -> secured("protocols: [h2]");
                        case "modern" -> secured("profile: modern");
                        case "strict" -> Documents.to(backend).tls("strict-sni: true", "other");
                        case "tcp" -> tcp("");
                        default -> secured("").listener("proxy-protocol: accept, trusted: [127.0.0.1]");
                    });
            finish.countDown();
            WireMessage response = waiting.answer();
            assertThat(response.body()).isEqualTo("late");
            assertThat(response.field("Connection")).contains("close");
        }
    }

    /** Without the routes of its listener, the request would get one that it could not reach before. */
    @Test
    void aRemovedListenerRoutesNoFurtherRequest() {
        change(Documents.to(backend));
        try (WireClient kept = ask(ask(gateway.client(), "/download"), "/next")) {
            kept.head();
            change(Documents.to(backend).toString().replace("name: public", "name: other"));
            finish.countDown();

            assertThat(kept.bytes(8)).isEqualTo("halfhalf");
            WireMessage next = kept.answer();
            assertThat(next.status()).isEqualTo(421);
            assertThat(next.field("Connection")).contains("close");
            assertThat(backend.requests()).hasSize(1);
        }
    }

    @Test
    void aListenerRoutesNoRequestOnceItsRoutesAreGone() {
        change(Documents.to(backend));
        try (WireClient kept = gateway.client()) {
            String next = Documents.to(backend).toString().replace("name: public", "name: other");
            gateway.stage(next, () -> assertThat(kept.get("/").status()).isEqualTo(421))
                    .activate();
        }
    }

    @Test
    void aListenerKeepsItsRoutesWhileItIsRenamed() {
        String document = """
                weir: 1
                listeners: [{ name: public, address: "127.0.0.1:%d" }]
                routes:
                  - { name: own, match: { path: /, listeners: [public] }, respond: { body: own } }
                  - { name: others, match: { path: / }, respond: { body: others } }
                """.formatted(gateway.address("public").getPort());
        change(document);
        try (WireClient kept = gateway.client()) {
            gateway.stage(
                            document.replace("public", "other"),
                            () -> assertThat(kept.get("/").body()).isEqualTo("own"))
                    .activate();
        }
    }

    @Test
    void aTcpListenerAcceptsClientsWhileItIsRenamed() {
        String fixed = tcp("").replaceFirst(
                        "127.0.0.1:0", "127.0.0.1:" + gateway.address("public").getPort());
        change(fixed);
        gateway.stage(fixed.replace("name: public", "name: other"), () -> {
                    try (WireClient client = client(null)) {
                        assertKept(client);
                    }
                })
                .activate();
    }

    @Test
    void aPlainConnectionIsCutOffAfterTheGraceTimeWhenTheListenerGetsTls() {
        change(Documents.to(backend));
        try (WireClient idle = gateway.client();
                WireClient events = ask(gateway.client(), "/events")) {
            assertKept(idle);
            events.head();

            change(secured(""));

            assertThat(idle.isAtItsEnd()).isTrue();
            Await.until(() -> "the stream goes on", () -> gateway.connections() == 1);
            gateway.clock.advance(TestGateway.GRACE);
            Await.until(() -> "it is cut off", () -> gateway.connections() == 0);
        }
    }

    @Test
    void aProxyThatIsNoLongerTrustedLosesItsConnections() {
        change(Documents.to(backend).listener("proxy-protocol: accept, trusted: [127.0.0.1]"));
        try (WireClient proxy = gateway.client().send("PROXY TCP4 192.0.2.1 192.0.2.2 1 80\r\n")) {
            assertKept(proxy);
            change(Documents.to(backend).listener("proxy-protocol: accept, trusted: [10.0.0.1]"));
            assertThat(proxy.isAtItsEnd()).isTrue();
        }
    }

    private String tcp(String tls) {
        return secured(tls).listener("tcp: { to: backend }").toString().replaceFirst("(?s)routes:.*", "");
    }

    @ParameterizedTest
    @CsvSource({"revoked, CREDENTIAL_ENDED", "expired, CREDENTIAL_ENDED", "removed, STOPPED"})
    void aTcpConnectionEndsInTheSameCases(String how, TcpCloseReason reason) throws IOException {
        change(tcp(clientAuth("required")));
        try (WireClient client = client(ROBOT)) {
            assertKept(client);
            switch (how) {
                case "revoked" -> write("crl.pem", CLIENTS.crl(ROBOT.leaf()));
                case "expired" ->
                    gateway.clock.advance(Duration.between(
                                    Instant.now(), ROBOT.leaf().getNotAfter().toInstant())
                            .plusSeconds(1));
                default -> {
                    change(tcp(clientAuth("required")).replace("name: public", "name: other"));
                    assertKept(client);
                    gateway.clock.advance(TestGateway.GRACE);
                }
            }
            Await.until(() -> "it has ended", () -> !gateway.endedTcp().isEmpty());
            assertThat(gateway.endedTcp()).extracting(EndedTcp::end).containsExactly(reason);
        }
    }
}
