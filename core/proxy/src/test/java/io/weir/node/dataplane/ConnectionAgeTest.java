package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.dataplane.decide.ConnectionAge;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.FrameClient;
import io.weir.node.testkit.GrpcBackend;
import io.weir.node.testkit.Http2Code;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** {@code max-connection-age} of listeners and upstreams. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class ConnectionAgeTest {
    private static final String AGE = "max-connection-age: 100ms";
    private static final String H2C = "protocols: [h2c]";

    @Test
    void jitterOnlyShortensTheAge() {
        assertThat(new ConnectionAge(5, 0).endNanos(1000)).isEqualTo(1005);
        assertThat(new ConnectionAge(5, -1).endNanos(1000)).isEqualTo(805);
        assertThat(new ConnectionAge(5, 0).isOver(0, Long.MAX_VALUE - 1)).isFalse();
    }

    @Test
    void anHttp1ClientIsToldInAResponseAlsoIfTheAgeIsSetLater() {
        try (TestBackend backend = TestBackend.saying("ok");
                TestGateway gateway = TestGateway.single(Documents.to(backend).toString());
                WireClient client = gateway.client()) {
            assertThat(client.get("/").field("Connection")).isEmpty();
            gateway.change(Documents.to(backend).listener(AGE).toString());
            Await.until(() -> "the last response", () -> {
                WireMessage response = client.get("/");
                assertThat(response.body()).isEqualTo("ok");
                return response.fields().contains("Connection: close");
            });
            assertThat(client.isAtItsEnd()).isTrue();
        }
    }

    @Test
    void anHttp2ClientGetsGoAwayAndItsStreamGoesOn() {
        try (TestBackend backend = TestBackend.answering(request -> TestBackend.ok(request.body()));
                TestGateway gateway =
                        TestGateway.single(Documents.to(backend).listener(H2C).toString());
                FrameClient client = FrameClient.plain(gateway.address("public"))) {
            client.sync();
            gateway.change(Documents.to(backend).listener(H2C + ", " + AGE).toString());
            int stream = client.request("POST", "/", false);
            assertThat(client.goneAway().code()).isEqualTo(Http2Code.NO_ERROR);
            client.data(stream, true, "late");
            assertThat(client.answer(stream).body()).isEqualTo("late");
            Await.until(() -> "the end of the connection", () -> gateway.connections() == 0);
        }
    }

    @Test
    void busyAndIdleHttp1ConnectionsToEndpointsAreReplaced() {
        try (TestBackend backend = TestBackend.saying("ok");
                TestGateway gateway = TestGateway.single(Documents.to(backend)
                        .upstream(AGE + ", retry: { attempts: 0 }, timeouts: { idle: 1h }")
                        .toString());
                WireClient client = gateway.client()) {
            Await.until(() -> "a third connection", () -> {
                assertThat(client.get("/").status()).isEqualTo(200);
                return backend.accepted() >= 3;
            });
            Await.until(() -> "no connection", () -> backend.open() == 0);
        }
    }

    @Test
    void anHttp2ConnectionToAnEndpointIsReplacedWhileItsCallGoesOn() {
        try (GrpcBackend backend = new GrpcBackend(text -> text);
                TestGateway gateway = TestGateway.single(Documents.toAddresses(backend.address())
                        .listener(H2C)
                        .upstream(AGE + ", protocol: h2, retry: { attempts: 0 }")
                        .toString());
                FrameClient client = FrameClient.plain(gateway.address("public"))) {
            AtomicInteger opened = new AtomicInteger();
            gateway.onUpstreamOpened(opened::incrementAndGet);
            int first = call(client);
            Await.until(() -> "a second connection", () -> finish(client, call(client)) && opened.get() >= 2);
            finish(client, first);
            Await.until(() -> "no connection", () -> gateway.upstreamConnections() == 0);
        }
    }

    private static int call(FrameClient client) {
        return client.request("POST", "/demo.Echo/Unary", false, "content-type", "application/grpc");
    }

    private static boolean finish(FrameClient client, int call) {
        client.data(call, true, "\0\0\0\0\2hi");
        assertThat(client.answer(call).trailers().field("grpc-status")).contains("0");
        return true;
    }
}
