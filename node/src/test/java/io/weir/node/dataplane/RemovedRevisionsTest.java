package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.formation.NodeSettings;
import io.weir.node.telemetry.Telemetry;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WebSocketBackend;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.lang.ref.WeakReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a data plane keeps of revisions that are no longer live. */
@Tag("wire")
class RemovedRevisionsTest {
    private static String document(TestBackend backend, String name) {
        return """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:0" }]
            upstreams: [{ name: %1$s, endpoints: ["%2$s"] }]
            consumers: [{ name: ann, api-keys: [{ sha256: "%3$s" }] }, { name: %1$s }]
            policies: [{ name: login, authenticate: { any-of: [{ api-key: { header: X-Key } }] } }, { name: small, compress: {} }]
            routes: [{ name: %1$s, policies: [login, small], to: %1$s }]
            """.formatted(name, backend.address(), Hashes.sha256("secret"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"socket", "events", "silence"})
    void aLastingRequestDoesNotKeepItsRevision(String kind) {
        try (TestBackend backend = TestBackend.playing(connection -> {
                    WireMessage request = connection.request();
                    connection
                            .write(
                                    switch (kind) {
                                        case "socket" -> WebSocketBackend.accepting(request);
                                        case "events" -> "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\n";
                                        default -> "";
                                    })
                            .waitForTheEnd();
                });
                TestGateway gateway = TestGateway.single(document(backend, "first"));
                WireClient client = gateway.client()) {
            WeakReference<Object> consumer = new WeakReference<>(
                    gateway.snapshots().current().document().consumers().get(1));
            client.send("GET / HTTP/1.1\r\nHost: a\r\nX-Key: secret\r\n"
                    + (kind.equals("socket")
                            ? "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n"
                            : "")
                    + "\r\n");
            Await.until(
                    () -> "the request is forwarded", () -> backend.requests().size() == 1);
            gateway.change(document(backend, "second"));

            Await.until(() -> "the old consumers are collected", () -> {
                System.gc();
                return consumer.get() == null;
            });
            assertThat(backend.open()).isOne();
        }
    }

    @Test
    void seriesAndConnectionsEndWithTheirNames() {
        int names = 1_500;
        try (Telemetry telemetry = Telemetry.start(new NodeSettings.AccessLog(new NodeSettings.Target.Off(), 0, 0));
                TestBackend backend = TestBackend.saying("ok");
                TestGateway gateway =
                        TestGateway.reporting(telemetry, FakePorts.NO_LIMITS, document(backend, "name-0"));
                WireClient client = gateway.client()) {
            gateway.snapshots().onRemoval(telemetry::retain);
            for (int i = 1; i <= names; i++) {
                gateway.change(document(backend, "name-" + i));
                assertThat(client.get("/", "X-Key: secret\r\n").status()).isEqualTo(200);
                if (i % 50 == 0) {
                    gateway.awaitLoops();
                    gateway.snapshots().forgetRemoved(_ -> false, () -> {});
                    Await.until(() -> "one connection", () -> backend.open() == 1);
                }
            }
            gateway.awaitLoops();
            assertThat(telemetry.metricsText(false))
                    .contains("route=\"name-" + names + "\"", "route=\"name-" + (names - 1) + "\"")
                    .doesNotContain("(other)", "\"name-1\"");
        }
    }
}
