package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.Documents;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.Await;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("wire")
class StreamLatencyTest {
    @Test
    void theSizeOfAStreamLacksTheFramingOfItsChunks() throws Exception {
        CompletableFuture<Void> headSeen = new CompletableFuture<>();
        CompletableFuture<Long> counted = new CompletableFuture<>();
        try (TestBackend backend = TestBackend.playing(connection -> {
                    connection.request();
                    connection.write("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nab");
                    headSeen.join();
                    connection.write("c\r\n2\r\nde\r\n0\r\n\r\n");
                });
                TestGateway gateway = TestGateway.single(Documents.to(backend).toString());
                WireClient client = gateway.client()) {
            gateway.observe(record -> counted.complete(record.bytesOut));
            client.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n").head();
            headSeen.complete(null);

            assertThat(counted.get(Await.SECONDS, TimeUnit.SECONDS)).isEqualTo(5);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "text/event-stream, Connection: close, head",
        "text/event-stream, Content-Length: 2, head",
        "application/x-ndjson, Connection: close, head",
        "application/json, Content-Length: 2, end"
    })
    void theLatencyOfAStreamEndsWithItsHead(String type, String framing, String expected) throws Exception {
        CompletableFuture<Void> headSeen = new CompletableFuture<>();
        CompletableFuture<String> measured = new CompletableFuture<>();
        try (TestBackend backend = TestBackend.playing(connection -> {
                    connection.request();
                    connection.write("HTTP/1.1 200 OK\r\nContent-Type: " + type + "\r\n" + framing + "\r\n\r\na");
                    headSeen.join();
                    connection.write("b").socket().close();
                });
                TestGateway gateway = TestGateway.single(Documents.to(backend).toString());
                WireClient client = gateway.client()) {
            gateway.observe(record -> measured.complete(
                    record.startNanos + record.latencyNanos() == record.upstreamHeadNanos ? "head" : "end"));
            client.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n").head();
            headSeen.complete(null);

            assertThat(measured.get(Await.SECONDS, TimeUnit.SECONDS)).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "application/json, Connection: close, true",
        "application/json, Content-Length: 2, true",
        "text/event-stream, Connection: close, false"
    })
    void aClientThatGivesUpOnASilentBackendIsNoticed(String type, String framing, boolean stalled) throws Exception {
        CompletableFuture<Boolean> recorded = new CompletableFuture<>();
        try (TestBackend backend = TestBackend.playing(connection -> {
                    connection.request();
                    connection.write("HTTP/1.1 200 OK\r\nContent-Type: " + type + "\r\n" + framing + "\r\n\r\na");
                    recorded.join();
                });
                TestGateway gateway = TestGateway.single(Documents.to(backend).toString())) {
            gateway.observe(record -> recorded.complete(record.stalled));
            try (WireClient client = gateway.client()) {
                long start = System.nanoTime();
                client.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n").head();
                // The silence must be the greater part of the exchange.
                Await.sleep(250 + 2 * TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
            }
            assertThat(recorded.get(Await.SECONDS, TimeUnit.SECONDS)).isEqualTo(stalled);
        }
    }
}
