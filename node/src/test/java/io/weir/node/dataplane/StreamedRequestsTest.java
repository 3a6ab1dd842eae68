package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.AnyWire;
import io.weir.node.testkit.AnyWire.Message;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.FrameBackend;
import io.weir.node.testkit.FrameClient;
import io.weir.node.testkit.Gzip;
import io.weir.node.testkit.Http2Code;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Bodies of requests that are converted while they stream to a backend. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class StreamedRequestsTest {
    private static final String CHUNKED = "Transfer-Encoding: chunked\r\n\r\n";
    private static final String POLICIES = """
            policies:
              - { name: plain, decompress: { max-size: 400KiB, max-ratio: 100 } }
              - { name: lines, transform: { request: { accept: [application/x-ndjson], to: application/json }, max-body: 64KiB } }
              - { name: csv, transform: { request: { accept: [text/csv], to: application/json }, max-body: 64KiB } }
              - { name: array, transform: { request: { accept: [application/json], to: application/x-ndjson }, max-body: 64KiB } }
              - { name: check, validate: { json: {}, max-body: 100KiB } }
            """;

    static Stream<Arguments> pairs() {
        return Stream.of(AnyWire.values())
                .flatMap(down -> Stream.of(AnyWire.values()).map(up -> Arguments.of(down, up)));
    }

    private static TestGateway gateway(TestBackend backend, AnyWire up, String policies) {
        return TestGateway.single(Documents.to(backend)
                .listener(AnyWire.LISTENER)
                .upstream(up.upstream())
                .route("policies: [" + policies + "]")
                .more(POLICIES)
                .toString());
    }

    private static String items(int count, String between) {
        StringBuilder items = new StringBuilder();
        for (int i = 0; i < count; i++) {
            items.append(i == 0 ? "" : between)
                    .append("{\"n\":")
                    .append(i * 7919L % 100_003)
                    .append('}');
        }
        return items.toString();
    }

    private static Message echo(Message request) {
        return Message.of(
                "200",
                request.body(),
                "x-type",
                request.field("content-type"),
                "x-length",
                request.field("content-length"),
                "x-coding",
                request.field("content-encoding"));
    }

    @ParameterizedTest(name = "{0} to {1}")
    @MethodSource("pairs")
    void largeBodiesArriveWholeWhateverIsSpoken(AnyWire down, AnyWire up) {
        String lines = items(20_000, "\n") + '\n';
        String array = '[' + items(20_000, ",") + ']';
        try (TestBackend backend = up.backend(StreamedRequestsTest::echo);
                TestGateway gateway = gateway(backend, up, "plain, lines")) {
            Message plain = down.ask(
                    gateway,
                    Message.of(
                            "POST /", Gzip.of(array), "content-encoding", "gzip", "content-type", "application/json"));
            assertThat(plain.body()).isEqualTo(array);
            assertThat(plain.field("x-coding")).isEmpty();
            assertThat(plain.field("x-length")).as("nobody knows it beforehand").isEmpty();
            Message both = down.ask(
                    gateway,
                    Message.of(
                            "POST /",
                            Gzip.of(lines),
                            "content-encoding",
                            "gzip",
                            "content-type",
                            "application/x-ndjson"));
            assertThat(both.body()).isEqualTo(array);
            assertThat(both.field("x-type")).isEqualTo("application/json");
            Message received = down.ask(
                    gateway,
                    Message.of(
                            "POST /",
                            lines,
                            "content-length",
                            "" + lines.length(),
                            "content-type",
                            "application/x-ndjson"));
            assertThat(received.body())
                    .as("with another length than it came with")
                    .isEqualTo(array);
            gateway.change(Documents.to(backend)
                    .listener(AnyWire.LISTENER)
                    .upstream(up.upstream())
                    .route("policies: [array]")
                    .more(POLICIES)
                    .toString());
            Message reverse = down.ask(gateway, Message.of("POST /", array, "content-type", "application/json"));
            assertThat(reverse.body()).isEqualTo(lines);
            Await.until(() -> "nothing is under way", () -> gateway.inFlight() == 0);
        }
    }

    @ParameterizedTest
    @EnumSource(AnyWire.class)
    void aShortBodyHasALengthWhereItHadOne(AnyWire up) {
        try (TestBackend backend = up.backend(StreamedRequestsTest::echo);
                TestGateway gateway = gateway(backend, up, "plain, lines")) {
            String body = Gzip.of("{\"a\":1}\n{\"a\":2}");
            Message response = AnyWire.HTTP_1_1.ask(
                    gateway,
                    Message.of(
                            "POST /",
                            body,
                            "content-length",
                            "" + body.length(),
                            "content-encoding",
                            "gzip",
                            "content-type",
                            "application/x-ndjson"));
            assertThat(response.body()).isEqualTo("[{\"a\":1},{\"a\":2}]");
            assertThat(response.field("x-length")).isEqualTo("17");
        }
    }

    private static String chunk(String data) {
        return Integer.toHexString(data.length()) + "\r\n" + data + "\r\n";
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            lines | application/x-ndjson | {"a":"1"}NL{"a"  | :"2"}NL
            csv   | text/csv             | aNL1NL"2         | "NL
            """)
    void anItemArrivesBeforeTheNextOneIsSent(String policy, String type, String first, String second)
            throws InterruptedException {
        LinkedBlockingQueue<String> seen = new LinkedBlockingQueue<>();
        try (TestBackend backend = TestBackend.playing(connection -> {
                    connection.head();
                    for (String chunk = connection.chunk(); !chunk.isEmpty(); chunk = connection.chunk()) {
                        seen.add(chunk);
                    }
                    connection.write(TestBackend.ok("done"));
                });
                TestGateway gateway = gateway(backend, AnyWire.HTTP_1_1, policy);
                WireClient client = gateway.client()) {
            client.send("POST / HTTP/1.1\r\nHost: a\r\nContent-Type: " + type + "\r\n" + CHUNKED);
            client.send(chunk(first.replace("NL", "\n")));
            assertThat(seen.poll(Await.SECONDS, TimeUnit.SECONDS)).isEqualTo("[{\"a\":\"1\"}");
            client.send(chunk(second.replace("NL", "\n")));
            assertThat(seen.poll(Await.SECONDS, TimeUnit.SECONDS)).isEqualTo(",{\"a\":\"2\"}");
            client.send("0\r\n\r\n");
            assertThat(client.answer().body()).isEqualTo("done");
            assertThat(seen.poll()).isEqualTo("]");
        }
    }

    /** Something that cannot be compressed, so that it is on its way to the backend, and then much of the same. */
    private static String bomb() {
        return Gzip.of(items(30_000, ",") + " ".repeat(20_000_000));
    }

    @ParameterizedTest
    @EnumSource(AnyWire.class)
    void aBombIsRefusedAndTheBackendDoesNotTakeItForAWholeRequest(AnyWire down) throws InterruptedException {
        LinkedBlockingQueue<String> end = new LinkedBlockingQueue<>();
        try (TestBackend backend = TestBackend.playing(connection -> {
                    connection.head();
                    try {
                        while (!connection.chunk().isEmpty()) {}
                        end.add("whole");
                    } catch (IOException cut) {
                        end.add("cut");
                    }
                });
                TestGateway gateway = gateway(backend, AnyWire.HTTP_1_1, "plain")) {
            Message response = down.ask(gateway, Message.of("POST /", bomb(), "content-encoding", "gzip"));
            assertThat(response.start()).isEqualTo("413");
            assertThat(response.body()).contains("body-too-large");
            assertThat(end.poll(Await.SECONDS, TimeUnit.SECONDS)).isEqualTo("cut");
            Await.until(() -> "nothing is under way", () -> gateway.inFlight() == 0);
        }
    }

    @ParameterizedTest
    @EnumSource(AnyWire.class)
    void aStreamToTheBackendIsResetWhenItsBodyIsNone(AnyWire down) {
        FrameBackend frames = FrameBackend.saying("whole");
        try (TestBackend backend = TestBackend.playing(frames::play);
                TestGateway gateway = gateway(backend, AnyWire.H2C, "plain, lines")) {
            Message bomb = down.ask(
                    gateway,
                    Message.of(
                            "POST /",
                            Gzip.of(items(30_000, "\n") + "\n!"),
                            "content-type",
                            "application/x-ndjson",
                            "content-encoding",
                            "gzip"));
            assertThat(bomb.start()).isEqualTo("400");
            assertThat(bomb.body()).contains("malformed-body");
            Await.until(() -> "reset: " + frames.resets(), () -> frames.resets().size() == 1);
            assertThat(frames.requests()).isEmpty();
            assertThat(down.ask(gateway, Message.of("POST /", "1\n2\n", "content-type", "application/x-ndjson"))
                            .body())
                    .as("others on the connection go on")
                    .isEqualTo("whole");
        }
    }

    @Test
    void aResponseThatHasBegunIsCutOffWhenTheRequestTurnsOutBad() {
        FrameBackend frames = FrameBackend.early(request -> request.wire()
                .headers(request.stream(), false, ":status", "200")
                .data(request.stream(), false, "begun"));
        try (TestBackend backend = TestBackend.playing(frames::play);
                TestGateway gateway = gateway(backend, AnyWire.H2C, "lines");
                FrameClient client = FrameClient.plain(gateway.address("public"))) {
            int stream = client.request("POST", "/", false, "content-type", "application/x-ndjson");
            client.data(stream, false, "{}\n");
            assertThat(client.bytes(stream, 5).body()).isEqualTo("begun");
            client.data(stream, true, "{\n");
            assertThat(client.resetOf(stream)).isNotEqualTo(Http2Code.NO_ERROR);
            Await.until(() -> "reset: " + frames.resets(), () -> frames.resets().size() == 1);
        }
    }

    @Test
    void whatIsNotTakenStaysWithTheClient() throws InterruptedException {
        String line = "{\"text\":\"" + "x".repeat(10_000) + "\"}\n";
        int lines = 6_000;
        AtomicLong written = new AtomicLong();
        CountDownLatch takes = new CountDownLatch(1);
        try (TestBackend backend = TestBackend.playing(connection -> {
                    connection.socket().setReceiveBufferSize(64 * 1024);
                    connection.head();
                    takes.await();
                    long sum = 0;
                    for (String chunk = connection.chunk(); !chunk.isEmpty(); chunk = connection.chunk()) {
                        sum += chunk.length();
                    }
                    connection.write(TestBackend.ok("" + sum));
                });
                TestGateway gateway = gateway(backend, AnyWire.HTTP_1_1, "lines");
                WireClient client = gateway.client()) {
            client.send("POST / HTTP/1.1\r\nHost: a\r\nContent-Type: application/x-ndjson\r\nContent-Length: "
                    + (long) line.length() * lines + "\r\n\r\n");
            Thread sender = new Thread(() -> {
                for (int i = 0; i < lines; i++) {
                    client.send(line);
                    written.addAndGet(line.length());
                }
            });
            sender.start();
            assertThat(Await.settled(written)).isLessThan((long) line.length() * lines / 2);
            takes.countDown();
            assertThat(client.answer().body()).isEqualTo("" + ((long) line.length() * lines + 1));
            sender.join();
        }
    }

    @Test
    void anotherBackendGetsWhatAFirstDidNotTake() {
        try (TestBackend broken = TestBackend.playing(connection -> {
                    connection.request();
                    connection.reset();
                });
                TestBackend good = AnyWire.HTTP_1_1.backend(StreamedRequestsTest::echo);
                TestGateway gateway = TestGateway.single(Documents.to(broken, good)
                        .upstream(
                                "retry: { attempts: 2, on: [reset] }, health: { passive: { consecutive-failures: 0 } }")
                        .route("policies: [lines]")
                        .more(POLICIES)
                        .toString())) {
            for (int i = 0; i < 4; i++) {
                Message response = AnyWire.HTTP_1_1.ask(
                        gateway, Message.of("PUT /", "1\n2\n", "content-type", "application/x-ndjson"));
                assertThat(response.body()).isEqualTo("[1,2]");
            }
            assertThat(broken.requests()).isNotEmpty();
            assertThat(broken.requests())
                    .allSatisfy(request -> assertThat(request.body()).isEqualTo("[1,2]"));
            int before = broken.requests().size();
            String large = items(20_000, "\n");
            long lost = Stream.generate(() -> AnyWire.HTTP_1_1.ask(
                            gateway, Message.of("PUT /", large, "content-type", "application/x-ndjson")))
                    .limit(4)
                    .filter(response -> response.start().equals("502"))
                    .count();
            assertThat(lost)
                    .as("what is gone cannot be sent again")
                    .isPositive()
                    .isEqualTo(broken.requests().size() - before);
        }
    }

    @Test
    void aFilterThatNeedsTheWholeBodyGetsItConverted() {
        try (TestBackend backend = AnyWire.HTTP_1_1.backend(StreamedRequestsTest::echo);
                TestGateway gateway = gateway(backend, AnyWire.HTTP_1_1, "plain, check")) {
            String good = '[' + items(5_000, ",") + ']';
            String[] fields = {"content-type", "application/json", "content-encoding", "gzip"};
            Message response = AnyWire.H2C.ask(gateway, Message.of("POST /", Gzip.of(good), fields));
            assertThat(response.body()).isEqualTo(good);
            assertThat(response.field("x-length")).isEqualTo("" + good.length());
            assertThat(AnyWire.H2C
                            .ask(gateway, Message.of("POST /", Gzip.of(good + ']'), fields))
                            .body())
                    .contains("malformed-json");
            assertThat(AnyWire.H2C
                            .ask(gateway, Message.of("POST /", Gzip.of('[' + items(20_000, ",") + ']'), fields))
                            .start())
                    .as("more than is held")
                    .isEqualTo("413");
            assertThat(AnyWire.H2C
                            .ask(gateway, Message.of("POST /", Gzip.of(good).substring(0, 900), fields))
                            .body())
                    .contains("malformed-coding");
        }
    }

    /** RFC 9530 has digests there; they are of the bytes that came. */
    @Test
    void trailersOfWhatCameEndHere() {
        try (TestBackend backend = AnyWire.HTTP_1_1.backend(StreamedRequestsTest::echo);
                TestGateway gateway = gateway(backend, AnyWire.HTTP_1_1, "plain, lines");
                WireClient client = gateway.client()) {
            WireMessage response = client.send(
                            "POST / HTTP/1.1\r\nHost: a\r\nContent-Encoding: gzip\r\nContent-Type: application/x-ndjson\r\n"
                                    + CHUNKED + chunk(Gzip.of("1\n2\n")) + "0\r\nContent-Digest: sha-256=:x:\r\n\r\n")
                    .answer();
            assertThat(response.body()).isEqualTo("[1,2]");
            assertThat(backend.request().trailers()).isEmpty();
        }
    }

    @Test
    void anItemThatIsTooLongIsRefusedAndNoBodyStaysNone() {
        try (TestBackend backend = AnyWire.HTTP_1_1.backend(StreamedRequestsTest::echo);
                TestGateway gateway = gateway(backend, AnyWire.HTTP_1_1, "plain, lines");
                WireClient client = gateway.client()) {
            String type = "application/x-ndjson";
            assertThat(AnyWire.HTTP_1_1
                            .ask(gateway, Message.of("POST /", '"' + "x".repeat(70_000) + '"', "content-type", type))
                            .start())
                    .isEqualTo("413");
            assertThat(AnyWire.HTTP_1_1
                            .ask(gateway, Message.of("POST /", "1", "content-type", type + "; charset=shift_jis"))
                            .start())
                    .isEqualTo("415");
            assertThat(AnyWire.HTTP_1_1
                            .ask(gateway, Message.of("POST /", "1\0", "content-type", type + "; charset=utf-16le"))
                            .start())
                    .isEqualTo("200");
            WireMessage none = client.send("POST / HTTP/1.1\r\nHost: a\r\nContent-Encoding: gzip\r\nContent-Type: "
                            + type + "\r\n" + CHUNKED + "0\r\n\r\n")
                    .answer();
            assertThat(none.status()).isEqualTo(200);
            assertThat(none.body()).isEmpty();
        }
    }
}
