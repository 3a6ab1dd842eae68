package io.weir.node.dataplane.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.Documents;
import io.weir.node.testkit.Frames;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WebSocketBackend;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.Await;
import java.util.LongSummaryStatistics;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("wire")
final class TunnelClosingTest {
    @ParameterizedTest
    @CsvSource({"0, 0, 0", "10000, 5000, 7500", "60000, 30000, 55000"})
    void closesAreSpreadOverTheSecondHalfOfTheGraceTime(long graceMillis, long first, long last) {
        LongSummaryStatistics closes = new Random(1)
                .longs(10_000)
                .map(random -> Tunnel.closeAfterNanos(TimeUnit.MILLISECONDS.toNanos(graceMillis), random))
                .map(TimeUnit.NANOSECONDS::toMillis)
                .summaryStatistics();
        assertThat(closes.getMin()).isBetween(first, first + 100);
        assertThat(closes.getMax()).isBetween(last - 100, last);
    }

    @Test
    void theEndOfAClientReachesATlsBackendThatIsBehind() throws Exception {
        TestCa ca = TestCa.root("backends");
        CountDownLatch reads = new CountDownLatch(1);
        CompletableFuture<Long> receivedBeforeEnd = new CompletableFuture<>();
        ExchangeProbe probe = new ExchangeProbe();
        try (TestBackend backend =
                        TestBackend.secure(ca.trusting(ca.leaf("backend").issue()), connection -> {
                            WebSocketBackend.accept(connection);
                            reads.await();
                            receivedBeforeEnd.complete(connection.skip(Long.MAX_VALUE));
                        });
                TestGateway gateway = TestGateway.filtering(
                        probe,
                        Documents.to(backend).upstream("tls: { verify: false }").toString());
                WireClient client = gateway.client()) {
            assertThat(client.send(WebSocketBackend.handshake("a", "/")).head().status())
                    .isEqualTo(101);
            client.socket().setTcpNoDelay(true);
            // One small frame at a time, so that no data waits before the end when the backend stops being writable.
            String frame = Frames.frame(0x82, new byte[4000], true);
            long sent = 0;
            while (probe.onLoop(exchange -> ExchangeProbe.forwarder(exchange).isBackendWritable())) {
                client.send(frame);
                sent += frame.length();
                gateway.awaitLoops();
            }

            client.endOutput();
            gateway.awaitLoops();
            gateway.awaitLoops();
            probe.suspendDeadline();
            reads.countDown();

            assertThat(receivedBeforeEnd.get(Await.SECONDS, TimeUnit.SECONDS)).isEqualTo(sent);
        }
    }
}
