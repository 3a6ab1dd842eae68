package io.weir.node.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.formation.NodeSettings.Transport;
import io.weir.node.state.Limiter;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Costs from the bodies of responses, on a gateway with sockets. */
@ExtendWith(NoLeaks.class)
class BodyCostTest {
    private final AtomicLong taken = new AtomicLong();

    private final Limiter counting = new Limiter() {
        @Override
        public Admission admit(byte[] key, int start, int end, long nowNanos, LimitStatus response) {
            taken.incrementAndGet();
            return Admission.ADMITTED;
        }

        @Override
        public void await(byte[] key, int start, int end, Executor loop, Waiter waiter) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void charge(byte[] key, long tokens) {
            taken.addAndGet(tokens);
        }
    };

    private TestGateway gateway(TestBackend backend) {
        String policies =
                "policies: [{ name: small, compress: {} }, { name: tokens, rate-limit: { key: address, rate: 1000/m, cost: { response-json: [/usage/in, /usage/out] } } }]";
        return TestGateway.start(
                Transport.AUTO,
                1,
                policy -> counting,
                Documents.to(backend)
                        .route("policies: [small, tokens]")
                        .more(policies)
                        .toString());
    }

    @ParameterizedTest
    @CsvSource({"application/json; charset=utf-8, 43", "application/x-ndjson, 43", "text/plain, 1"})
    void theCostIsReadBeforeTheResponseIsCompressed(String type, long cost) {
        String body = "{\"text\": \"" + "a".repeat(300_000) + "\", \"usage\": {\"in\": 12, \"out\": 30.5}}";
        try (TestBackend backend = TestBackend.answering(request -> "HTTP/1.1 200 OK\r\n"
                        + WireMessage.lines("Content-Type: " + type, "Content-Length: " + body.length(), "") + body);
                TestGateway gateway = gateway(backend);
                WireClient client = gateway.client()) {
            assertThat(client.get("/", "Accept-Encoding: gzip\r\n").field("Content-Encoding"))
                    .contains("gzip");
            assertThat(taken).hasValue(cost);
            assertThat(backend.request().field("Accept-Encoding")).contains("identity");
            assertThat(client.get("/").body().equals(body)).isTrue();
        }
    }

    @Test
    void eventsAreNotDelayedAndAClientThatLeavesIsStillCharged() {
        String first = ": {\"usage\": {\"in\": 999}}\r\ndata: {\"usage\":\r\ndata: {\"in\": 10}}\r\n\r\n";
        CompletableFuture<Void> left = new CompletableFuture<>();
        try (TestBackend backend = TestBackend.playing(connection -> {
                    connection.request();
                    connection.write("HTTP/1.1 200 OK\r\n"
                            + WireMessage.lines("Content-Type: text/event-stream", "Transfer-Encoding: chunked", "")
                            + chunk(first));
                    left.join();
                    connection.write(chunk("data: {\"broken\n\n")
                            + chunk("data: {\"usage\": {\"out\": 2")
                            + chunk("5}}\n\ndata: [DONE]\n\n")
                            + chunk(""));
                });
                TestGateway gateway = gateway(backend)) {
            try (WireClient client = gateway.client()) {
                client.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n").head();
                assertThat(client.chunk()).isEqualTo(first);
                assertThat(taken).hasValue(10);
                client.reset();
            }
            Await.until(() -> "the client is gone", () -> gateway.connections() == 0);
            left.complete(null);
            Await.until(() -> "the whole cost, not " + taken, () -> taken.get() == 35 && gateway.inFlight() == 0);
        }
    }

    private static String chunk(String text) {
        return Integer.toHexString(text.length()) + "\r\n" + text + "\r\n";
    }
}
