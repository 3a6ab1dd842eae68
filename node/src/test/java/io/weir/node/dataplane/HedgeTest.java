package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ConfigReader;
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
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code hedge} of a route. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class HedgeTest {
    private static final String SOON = "hedge: { after: 1ms, budget: 100% }";

    private final List<String> logged = new CopyOnWriteArrayList<>();

    private TestGateway gateway(Documents config) {
        TestGateway gateway =
                TestGateway.single(config.listener("protocols: [http/1.1, h2c]").toString());
        gateway.observe(record -> logged.add(record.hedge == null ? "none" : record.hedge.word));
        return gateway;
    }

    /** The test responds on {@code held}. */
    private static TestBackend holding(List<TestBackend.Connection> held) {
        return TestBackend.playing(connection -> {
            connection.request();
            held.add(connection);
            connection.waitForTheEnd();
        });
    }

    private static void respond(TestBackend.Connection connection, String how, String body) throws IOException {
        switch (how) {
            case "reset" -> connection.reset();
            case "nothing" -> {}
            default -> connection.write(TestBackend.ok(body).replace("200", how));
        }
    }

    /** One endpoint, whose first connection has the first attempt. */
    @ParameterizedTest
    @CsvSource({
        "0, 200, nothing, 200 a, lost",
        "1, 200, nothing, 200 a, won",
        "1, 404, nothing, 404 a, won",
        "0, 503, 200, 200 b, won",
        "1, 503, 200, 200 b, lost",
        "0, reset, 200, 200 b, won",
        "1, reset, 200, 200 b, lost",
        "0, 500, 503, 503 b, won",
        "1, 429, 500, 500 b, lost"
    })
    void theFirstGoodResponseWins(int early, String a, String b, String expected, String result) throws IOException {
        TestBackend.Connection[] attempts = new TestBackend.Connection[2];
        List<TestBackend.Connection> held = new CopyOnWriteArrayList<>();
        try (TestBackend backend = holding(held);
                TestGateway gateway = gateway(Documents.to(backend).route(SOON));
                WireClient client = gateway.client()) {
            client.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
            Await.until(() -> "both attempts", () -> held.size() == 2);
            held.forEach(connection -> attempts[connection.number()] = connection);
            respond(attempts[early], a, "a");
            Await.until(() -> "one attempt less", () -> gateway.inFlight() < 2);
            respond(attempts[1 - early], b, "b");

            WireMessage response = client.answer();
            assertThat(response.status() + " " + response.body()).isEqualTo(expected);
            Await.until(() -> "the end", () -> gateway.inFlight() == 0 && !logged.isEmpty());
            assertThat(logged).containsExactly(result);
            if (b.equals("nothing")) {
                Await.until(() -> "the loser's end", () -> backend.open() == 1);
            }
        }
    }

    @Test
    void anotherEndpointGetsTheWholeBodyAndItsResponseIsTranslated() {
        String text = "x".repeat(4000);
        try (TestBackend slow = holding(new CopyOnWriteArrayList<>());
                TestBackend fast = TestBackend.answering(request ->
                        TestBackend.ok(request.body()).replaceFirst("\r\n", "\r\nContent-Type: text/plain\r\n"));
                TestGateway gateway = gateway(Documents.to(slow, fast)
                        .route(SOON + ", policies: [z]")
                        .more("policies: [{ name: z, compress: {} }]\n"));
                WireClient client = gateway.client()) {
            for (int i = 0; i < 4; i++) {
                String put =
                        "PUT / HTTP/1.1\r\nHost: a\r\nAccept-Encoding: gzip\r\nTransfer-Encoding: chunked\r\n\r\nfa0\r\n"
                                + text + "\r\n0\r\n\r\n";
                assertThat(client.send(put).answer().field("Content-Encoding")).contains("gzip");
                assertThat(fast.request().body()).isEqualTo(text);
            }
            Await.until(() -> "the end", () -> gateway.inFlight() == 0 && slow.open() == 0 && logged.contains("won"));
        }
    }

    @Test
    void sendsNoHedgeToAnEndpointThatWasRemoved() {
        try (TestBackend removed = holding(new CopyOnWriteArrayList<>());
                TestBackend added = holding(new CopyOnWriteArrayList<>());
                TestGateway gateway = gateway(Documents.to(removed).route(SOON + ", timeouts: { response: 200ms }"));
                WireClient client = gateway.client()) {
            client.send("PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\nx");
            Await.until(() -> "the first attempt", () -> removed.open() == 1);
            gateway.change(Documents.to(added)
                    .route(SOON)
                    .listener("protocols: [http/1.1, h2c]")
                    .toString());

            assertThat(client.send("y").answer().status()).isEqualTo(504);
            Await.until(() -> "the record", () -> !logged.isEmpty());
            assertThat(logged).doesNotContain("lost", "won");
        }
    }

    @Test
    void neverHedgesPostsLargeBodiesOrBeyondTheBudget() {
        try (TestBackend slow = holding(new CopyOnWriteArrayList<>());
                TestGateway gateway = gateway(
                        Documents.to(slow).route("hedge: { after: 1ms, budget: 1% }, timeouts: { response: 50ms }"));
                WireClient client = gateway.client()) {
            client.send("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 0\r\n\r\n")
                    .answer();
            client.send("PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 70000\r\n\r\n" + "x".repeat(70_000))
                    .answer();
            assertThat(client.get("/").status()).isEqualTo(504);
            client.get("/");
            Await.until(() -> "the end", () -> logged.size() == 4 && gateway.inFlight() == 0 && slow.open() == 0);
            assertThat(logged).containsExactly("none", "none", "lost", "no-budget");
        }
    }

    @Test
    void aClientThatLeavesCancelsBothAttempts() {
        List<TestBackend.Connection> held = new CopyOnWriteArrayList<>();
        try (TestBackend slow = holding(held);
                TestGateway gateway = gateway(Documents.to(slow).route(SOON));
                WireClient client = gateway.client()) {
            client.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
            Await.until(() -> "both attempts", () -> held.size() == 2);
            client.reset();
            Await.until(() -> "the end", () -> gateway.inFlight() == 0 && slow.open() == 0);
        }
    }

    @Test
    void backupsGetNoHedges() {
        try (TestBackend slow = holding(new CopyOnWriteArrayList<>());
                TestBackend backup = TestBackend.saying("backup");
                TestGateway gateway = TestGateway.single(Documents.to(slow, backup)
                        .route(SOON + ", timeouts: { response: 50ms }")
                        .toString()
                        .replaceFirst(
                                "\"?" + backup.address() + "\"?",
                                "{ address: " + backup.address() + ", backup: true }"));
                WireClient client = gateway.client()) {
            assertThat(client.get("/").status()).isEqualTo(504);
            assertThat(backup.accepted()).isZero();
        }
    }

    @Test
    void hedgesCallsThatAreDeclaredIdempotent() {
        try (GrpcBackend backend = new GrpcBackend(text -> text);
                TestGateway gateway = gateway(Documents.toAddresses(backend.address())
                        .upstream("protocol: h2")
                        .route("hedge: { after: 1ms, idempotent: true }"));
                FrameClient client = FrameClient.plain(gateway.address("public"))) {
            int call = client.request("POST", "/demo.Echo/Unary", false, "content-type", "application/grpc");
            client.data(call, true, "\0\0\0\0\7" + GrpcBackend.SILENCE);
            Await.until(() -> "both calls", () -> backend.silent() == 2);
            client.reset(call, Http2Code.CANCEL);
            Await.until(() -> "their end", () -> backend.cancelled() == 2 && gateway.inFlight() == 0);
        }
    }

    @Test
    void rejectsBadValuesAndUpstreamsWithSessions() {
        String config = Documents.toAddresses("10.0.0.1:80")
                .upstream("sticky: { cookie: s }")
                .route("hedge: { after: p5, budget: 5 }")
                .toString();
        assertThat(ConfigReader.read(config, "test.yaml").mistakes().toString())
                .contains("a percentile from p50", "a share from 0%", "hedge needs a second endpoint");
    }
}
