package io.weir.node.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ConfigReader;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.FrameClient;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.Await;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The policy {@code fault}. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class FaultTest {
    private static String config(TestBackend backend, String fault) {
        return Documents.to(backend)
                .listener("protocols: [http/1.1, h2c]")
                .route("policies: [f]")
                .more("policies: [{ name: f, fault: { " + fault + " } }]\n")
                .toString();
    }

    @Test
    void abortsItsShareWithoutCallingTheUpstream() {
        try (TestBackend backend = TestBackend.saying("ok");
                TestGateway gateway = TestGateway.single(config(backend, "abort: 429, share: 25.5%"));
                WireClient client = gateway.client()) {
            long aborted = IntStream.range(0, 400)
                    .mapToObj(_ -> client.get("/"))
                    .filter(response ->
                            response.status() == 429 && response.problem().equals("fault-injected"))
                    .count();
            assertThat(aborted).isBetween(50L, 160L);
            assertThat(backend.requests()).hasSize(400 - (int) aborted);
        }
    }

    @Test
    void delaysARequestWithItsBody() throws InterruptedException {
        try (TestBackend backend = TestBackend.saying("ok");
                TestGateway gateway = TestGateway.single(config(backend, "delay: 50ms"));
                WireClient client = gateway.client()) {
            BlockingQueue<String> logged = new LinkedBlockingQueue<>();
            gateway.observe(
                    record -> logged.add(record.fault() + " " + (record.endNanos - record.startNanos >= 50_000_000)));
            assertThat(client.send("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\nhi")
                            .answer()
                            .body())
                    .isEqualTo("ok");
            assertThat(backend.request().body()).isEqualTo("hi");
            assertThat(logged.poll(Await.SECONDS, TimeUnit.SECONDS)).isEqualTo("delay true");

            gateway.change(config(backend, "delay: 50ms, abort: grpc-not-found"));
            assertThat(client.get("/").status()).isEqualTo(404);
            assertThat(logged.poll(Await.SECONDS, TimeUnit.SECONDS)).isEqualTo("delay,abort true");
        }
    }

    @Test
    void callsGetTheCodeAndKeepTheirDeadline() {
        try (TestBackend backend = TestBackend.saying("ok");
                TestGateway gateway = TestGateway.single(config(backend, "abort: grpc-not-found"));
                FrameClient client = FrameClient.plain(gateway.address("public"))) {
            int call = client.request("POST", "/a.B/C", true, "content-type", "application/grpc");
            assertThat(client.answer(call).head().field("grpc-status")).contains("5");

            gateway.change(config(backend, "delay: 1h"));
            call = client.request("POST", "/a.B/C", true, "content-type", "application/grpc", "grpc-timeout", "20m");
            assertThat(client.answer(call).head().field("grpc-status")).contains("4");
            assertThat(backend.requests()).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"total: 20ms, response: 1m, 1h", "total: 0, total: 20ms, 1h", "total: 20ms, response: 1m, 20ms"})
    void theTotalTimeoutEndsADelay(String ofUpstream, String ofRoute, String delay) {
        try (TestBackend backend = TestBackend.saying("ok");
                TestGateway gateway = TestGateway.single(Documents.to(backend)
                        .upstream("timeouts: { " + ofUpstream + " }")
                        .route("policies: [f], timeouts: { " + ofRoute + " }")
                        .more("policies: [{ name: f, fault: { abort: 429, delay: " + delay + " } }]\n")
                        .toString());
                WireClient client = gateway.client()) {
            assertThat(client.get("/").problem()).isEqualTo("timeout");
            assertThat(backend.requests()).isEmpty();
        }
    }

    @Test
    void rejectsBadValues() {
        String config =
                "weir: 1\npolicies: [{ name: a, fault: { share: 100.1% } }, { name: b, fault: { abort: 200 } }]";
        assertThat(ConfigReader.read(config, "test.yaml").mistakes().toString())
                .contains("delay, abort or both", "a share from 0% to 100%", "a status from 400 to 599");
    }
}
