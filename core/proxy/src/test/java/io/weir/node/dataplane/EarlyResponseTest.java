package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.formation.NodeSettings.Transport;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.EveryTransport;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestCertificates;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import io.weir.policy.api.testkit.Scale;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A response that is sent before the request is complete reaches a client that first sends its whole body. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class EarlyResponseTest {
    private static final TestCa CA = TestCa.root("early");
    private static final int ROUNDS = Scale.of(2, 12);
    private static final int SIZE = 8_000_000;
    private static final String UPLOAD =
            "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + SIZE + "\r\n\r\n" + "x".repeat(SIZE);

    /** Closes with unread data, which resets the connection. */
    private static void rejectMidway(TestBackend.Connection connection) throws IOException {
        connection.socket().setTcpNoDelay(true);
        connection.head();
        connection.skip(SIZE / 4);
        connection.write("HTTP/1.1 413 Content Too Large\r\nContent-Length: 9\r\n\r\ntoo large");
    }

    private static void assertRejected(
            Transport transport, Documents configuration, Function<TestGateway, WireClient> connect) {
        TestCertificates certificates = new TestCertificates()
                .put("own", CA.leaf("localhost").hosts("localhost").issue());
        try (TestGateway gateway =
                TestGateway.start(transport, 1, FakePorts.NO_LIMITS, certificates, configuration.toString())) {
            for (int i = 0; i < ROUNDS; i++) {
                try (WireClient client = connect.apply(gateway)) {
                    WireMessage response = client.send(UPLOAD).answer();
                    assertThat(response.status() + " " + response.body()).isEqualTo("413 too large");
                }
            }
            assertThat(gateway.observations()).allMatch(seen -> seen.failures() == 0);
            Await.until(() -> "closed, with their unsent buffers", () -> gateway.upstreamConnections() == 0);
        }
    }

    @EveryTransport
    void inPlainText(Transport transport) {
        try (TestBackend backend = TestBackend.playing(EarlyResponseTest::rejectMidway)) {
            assertRejected(transport, Documents.to(backend), TestGateway::client);
        }
    }

    @EveryTransport
    void aResetIsNotTheEndOfAResponseWithoutALength(Transport transport) {
        CountDownLatch received = new CountDownLatch(1);
        try (TestBackend backend = TestBackend.playing(connection -> {
                    connection.request();
                    connection.write("HTTP/1.1 200 OK\r\n\r\npart");
                    received.await();
                    connection.reset();
                });
                TestGateway gateway =
                        TestGateway.start(transport, Documents.to(backend).toString());
                WireClient client = gateway.client()) {
            assertThat(client.send("GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n")
                            .head()
                            .status())
                    .isEqualTo(200);
            assertThat(client.chunk()).isEqualTo("part");
            received.countDown();
            assertThat(client.toTheEnd()).as("no last chunk").isEmpty();
        }
    }

    @EveryTransport
    void overTlsOnBothSides(Transport transport, @TempDir Path folder) throws IOException {
        Files.writeString(folder.resolve("ca.pem"), CA.pem());
        try (TestBackend backend = TestBackend.secure(
                CA.trusting(CA.leaf("backend").addresses("127.0.0.1").issue()), EarlyResponseTest::rejectMidway)) {
            assertRejected(
                    transport,
                    Documents.to(backend)
                            .tls("", "own")
                            .upstream("tls: { trust: \"file:" + folder.resolve("ca.pem") + "\" }"),
                    gateway -> WireClient.secure(gateway.address("public"), CA.trusting(), "localhost"));
        }
    }
}
