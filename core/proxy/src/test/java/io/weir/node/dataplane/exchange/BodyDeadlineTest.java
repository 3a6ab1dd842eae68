package io.weir.node.dataplane.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.FrameClient;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.Filter;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("wire")
final class BodyDeadlineTest {
    @Test
    void theDeadlineOfAFilterThatHasJustAskedForTheBodyIsNotTheClients() {
        Filter asksLate = context -> {
            context.loop().execute(() -> {
                context.body().collect(10, () -> context.resume(Filter.Outcome.CONTINUE));
                ((ExchangeContext) context).exchange.onDeadline();
            });
            return Filter.Outcome.WAIT;
        };
        try (TestBackend backend = TestBackend.saying("ok");
                TestGateway gateway =
                        TestGateway.filtering(asksLate, Documents.to(backend).toString());
                WireClient client = gateway.client()) {
            client.send("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\nhi");

            assertThat(client.answer().status()).isEqualTo(200);
            assertThat(backend.request().body()).isEqualTo("hi");
        }
    }

    @Test
    void theEndOfAnUploadRenewsTheIdleTimeoutOfItsResponse() {
        ExchangeProbe probe = new ExchangeProbe();
        try (TestBackend backend = TestBackend.playing(connection -> {
                    connection.head();
                    connection
                            .write("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\na")
                            .waitForTheEnd();
                });
                TestGateway gateway = TestGateway.filtering(
                        probe,
                        Documents.to(backend)
                                .upstream("timeouts: { idle: 10m }")
                                .toString());
                WireClient client = gateway.client()) {
            client.send("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\nh");
            probe.awaitResponseBytes(1);
            long beforeEnd = System.nanoTime();

            client.send("i");
            probe.await(
                    "the end of the upload", exchange -> exchange.bodyReader().ended());

            assertThat(probe.deadlineNanos() - beforeEnd).isGreaterThanOrEqualTo(TimeUnit.MINUTES.toNanos(10));
        }
    }

    /** A window grows with the measured speed, so the test itself offers what a large window would have collected. */
    @Test
    void eachPartOfALargeHttp2WindowRenewsTheDeadlineOfAnUpload() {
        int window = 1024 * 1024;
        ExchangeProbe probe = new ExchangeProbe();
        try (TestBackend backend = TestBackend.playing(TestBackend.Connection::waitForTheEnd);
                TestGateway gateway = TestGateway.filtering(
                        probe,
                        Documents.to(backend).listener("protocols: [h2c]").toString());
                FrameClient client = FrameClient.plain(gateway.address("public"))) {
            client.request("POST", "/", false);
            ByteBuf collected = Unpooled.wrappedBuffer(new byte[window]);
            for (int part = 1; part <= 2; part++) {
                probe.await(
                        "a writable backend",
                        exchange -> ExchangeProbe.forwarder(exchange).isBackendWritable());
                long before = probe.deadlineNanos();

                int left = probe.onLoop(exchange -> {
                    exchange.onBytes(collected);
                    return collected.readableBytes();
                });

                assertThat(left).isEqualTo(window - part * 256 * 1024);
                assertThat(probe.deadlineNanos() - before).isPositive();
            }
        }
    }
}
