package io.weir.node.idempotency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.parse.ConfigReader;
import io.weir.node.state.ExplainService;
import io.weir.node.state.LimitQuery;
import io.weir.node.state.PolicyStates;
import io.weir.node.state.RecentRequests;
import io.weir.node.testkit.FrameBackend;
import io.weir.node.testkit.FrameClient;
import io.weir.node.testkit.Gzip;
import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.Http2Code;
import io.weir.node.testkit.LocalCalls;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.ClusterRecords;
import io.weir.policy.api.ClusterState;
import io.weir.policy.api.testkit.Await;
import io.weir.policy.api.testkit.LocalState;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The policy on the wire, judged by what the backend gets. */
@SuppressWarnings("NullAway.Init")
@ExtendWith(NoLeaks.class)
@Tag("wire")
class IdempotencyTest {
    private static final String DOCUMENT = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:0" }]
            upstreams: [{ name: u, endpoints: ["@BACKEND@"] }]
            consumers:
              - { name: ann, api-keys: [{ sha256: %s }] }
              - { name: bob, api-keys: [{ sha256: %s }] }
              - { name: guest }
            policies:
              - { name: auth, authenticate: { any-of: [{ api-key: { header: X-Key } }, { anonymous: { consumer: guest } }] } }
              - { name: once, idempotency: { @FIELDS@ } }
              - { name: gzip, compress: {} }
              - { name: pages, errors: { pages: [{ status: 500, backend: true, body: sorry }] } }
            routes: [{ name: r, policies: [auth, once, gzip, pages], to: u }]
            """.formatted(Hashes.sha256(secret("ann")), Hashes.sha256(secret("bob")));
    private static final String ANN = "X-Key: " + secret("ann") + "\r\n";
    private static final String KEY = ANN + "Idempotency-Key: k\r\n";
    private static final String UNKNOWN = "idempotency-result-unknown";
    private static final String IN_USE = "idempotency-key-in-use";

    private volatile Instant now = Instant.now();
    private final LocalState state = new LocalState(() -> now);
    private final AtomicInteger claims = new AtomicInteger();
    private final AtomicInteger reads = new AtomicInteger();
    private final Semaphore responses = new Semaphore(0);

    /** The replies to claims wait for it. */
    private volatile CompletableFuture<Boolean> confirmed = CompletableFuture.completedFuture(true);

    private TestBackend backend;
    private TestGateway gateway;

    private static String secret(String consumer) {
        return consumer + "-has-a-key-that-is-long-enough";
    }

    private String document(String fields) {
        return DOCUMENT.replace("@BACKEND@", backend.address()).replace("@FIELDS@", fields);
    }

    private void start(String fields, TestBackend started) {
        backend = started;
        ClusterState delayed = (ClusterState) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ClusterState.class},
                (_, _, terms) -> delayed(state.records((ClusterRecords.Terms) terms[0])));
        gateway = TestGateway.start(ports -> ports.with(PolicyStates.class, _ -> delayed), document(fields));
    }

    private ClusterRecords delayed(ClusterRecords records) {
        return new ClusterRecords() {
            @Override
            public CompletionStage<Result> claim(String owner, String key, byte[] value) {
                CompletionStage<Result> result = records.claim(owner, key, value);
                CompletionStage<Result> reply = confirmed.thenCompose(_ -> result);
                claims.incrementAndGet();
                return reply;
            }

            @Override
            public CompletionStage<Optional<Found>> get(String owner, String key) {
                reads.incrementAndGet();
                return records.get(owner, key);
            }
        };
    }

    @AfterEach
    void stop() {
        if (gateway != null) {
            gateway.close();
            backend.close();
        }
    }

    private static TestBackend counting() {
        AtomicInteger count = new AtomicInteger();
        return TestBackend.answering(_ -> TestBackend.ok("order " + count.incrementAndGet()));
    }

    /** Responds when the test allows it. */
    private TestBackend waiting() {
        return TestBackend.answering(_ -> {
            responses.acquireUninterruptibly();
            return TestBackend.ok("done");
        });
    }

    private WireClient begin(String line, String headers, String body) {
        String host = headers.contains("Host:") ? "" : "Host: example.com\r\n";
        return gateway.client()
                .send(line + " HTTP/1.1\r\n" + host + headers + "Content-Length: " + body.length() + "\r\n\r\n" + body);
    }

    private WireMessage send(String line, String headers, String body) {
        int ended = gateway.ended().size();
        try (WireClient client = begin(line, headers, body)) {
            WireMessage response = client.answer();
            awaitEnded(ended + 1);
            return response;
        }
    }

    private WireMessage post(String headers) {
        return send("POST /orders", headers, "one");
    }

    private WireClient beginAtBackend() {
        WireClient client = begin("POST /orders", KEY, "one");
        Await.until(() -> "the backend has it", () -> backend.requests().size() == 1);
        return client;
    }

    private void awaitEnded(int count) {
        Await.until(() -> count + " requests have ended", () -> gateway.ended().size() >= count);
    }

    @Test
    void anUploadWithAnotherBoundaryIsTheSameRequest() {
        start("", counting());
        BiFunction<String, String, WireMessage> upload = (boundary, content) -> send(
                "POST /orders",
                KEY + "Content-Type: multipart/form-data; boundary=" + boundary + "\r\n",
                "--" + boundary + "\r\nContent-Disposition: form-data; name=\"a\"\r\n\r\n" + content + "\r\n--"
                        + boundary + "--\r\n");

        assertThat(upload.apply("first", "invoice").body()).isEqualTo("order 1");
        assertThat(upload.apply("----second", "invoice").body()).isEqualTo("order 1");
        assertThat(upload.apply("first", "another").status()).isEqualTo(422);
    }

    @Test
    void replaysStatusHeadersAndBodyUntilTheLifetimeEnds() {
        start(
                "lifetime: 1h",
                TestBackend.answering(_ -> WireMessage.lines(
                        "HTTP/1.1 201 Created",
                        "Location: /orders/7",
                        "Set-Cookie: s=1",
                        "Connection: x-hop",
                        "X-Hop: 1",
                        "Transfer-Encoding: chunked",
                        "",
                        "2",
                        "ok",
                        "1",
                        "!",
                        "0",
                        "")));

        WireMessage first = post(KEY);
        WireMessage again = post(ANN + "Idempotency-Key: \"k\"\r\n");

        assertThat(first.field("Set-Cookie")).contains("s=1");
        assertThat(first.field("Idempotent-Replayed")).isEmpty();
        assertThat(again.start()).isEqualTo("HTTP/1.1 201 Created");
        assertThat(again.body()).isEqualTo(first.body()).isEqualTo("ok!");
        assertThat(again.fields())
                .contains("Location: /orders/7", "Idempotent-Replayed: true")
                .noneMatch(line -> line.startsWith("Set-Cookie") || line.startsWith("X-Hop"));
        assertThat(backend.requests()).extracting(WireMessage::body).containsExactly("one");
        assertThat(backend.request().field("Idempotency-Key")).contains("k");

        now = now.plus(Duration.ofHours(1));
        assertThat(post(KEY).field("Idempotent-Replayed")).isEmpty();
        assertThat(backend.requests()).hasSize(2);
    }

    @Test
    void aReplayHasTheCodingThatItsOwnClientAccepts() {
        String text = "text ".repeat(1000);
        String coded = Gzip.of(text);
        start(
                "",
                TestBackend.answering(_ -> "HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\n"
                        + "Content-Encoding: gzip\r\nContent-Length: " + coded.length() + "\r\n\r\n" + coded));
        String gzip = KEY + "Accept-Encoding: gzip\r\n";

        assertThat(Gzip.decoded(post(gzip).body())).isEqualTo(text);
        assertThat(post(KEY).body()).isEqualTo(text);
        assertThat(Gzip.decoded(post(gzip).body())).isEqualTo(text);
        assertThat(backend.requests()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"'500 Error\r\nContent-Length: 2\r\n\r\nno', 500, sorry", "'204 No Content\r\n\r\n', 204, ''"})
    void replaysErrorsAndEmptyResponses(String response, int status, String body) {
        start("", TestBackend.answering(_ -> "HTTP/1.1 " + response));

        for (WireMessage each : List.of(post(KEY), post(KEY))) {
            assertThat(each.status()).isEqualTo(status);
            assertThat(each.body()).isEqualTo(body);
        }
        assertThat(backend.requests()).hasSize(1);
    }

    @Test
    void comparesWhatTheClientSentAndTransformsEachReplay() {
        start(
                "",
                TestBackend.answering(
                        _ -> "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: 2\r\n\r\n{}"));
        String edit = "{ body: [{ merge: { by: \"{request.header.X-By}\" } }] }";
        gateway.change(
                document("").replace("compress: {}", "transform: { request: " + edit + ", response: " + edit + " }"));
        String json = KEY + "Content-Type: application/json\r\n";

        assertThat(send("POST /", json + "X-By: a\r\n", "{}").body()).isEqualTo("{\"by\":\"a\"}");
        assertThat(send("POST /", json + "X-By: b\r\n", "{}").body()).isEqualTo("{\"by\":\"b\"}");
        assertThat(backend.requests()).extracting(WireMessage::body).containsExactly("{\"by\":\"a\"}");
    }

    @Test
    void explainClaimsNoKey() {
        start("", counting());
        List<String> headers = List.of(KEY.split("\r\n"));

        assertThat(gateway.plane()
                        .explainer(
                                unused(LimitQuery.class),
                                unused(RecentRequests.class),
                                new LocalCalls("one"),
                                _ -> gateway.snapshots().current())
                        .explain(new ExplainService.Request("public", "POST", "a", "/", headers, "", "127.0.0.1", ""))
                        .toCompletableFuture()
                        .join()
                        .toString())
                .contains("only if its key is new");
        assertThat(claims).hasValue(0);
    }

    private static <T> T unused(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, _) -> {
            throw new UnsupportedOperationException(method.getName());
        }));
    }

    @Test
    void rejectsAnotherRequestWithTheSameKey() {
        start("", counting());
        post(KEY);

        assertThat(List.of(
                        send("POST /orders", KEY, "two"),
                        send("PATCH /orders", KEY, "one"),
                        send("POST /other", KEY, "one"),
                        send("POST /orders?a", KEY, "one"),
                        post(KEY + "Host: example.org\r\n")))
                .extracting(WireMessage::problem)
                .containsOnly("idempotency-key-reused");
        assertThat(backend.requests()).hasSize(1);
    }

    @Test
    void keysOfConsumersAndScopesNeverMeet() {
        start("", counting());
        String anonymous = "Idempotency-Key: k\r\n";
        String bob = "X-Key: " + secret("bob") + "\r\n" + anonymous;

        assertThat(List.of(post(KEY), post(bob), post(KEY), post(bob)))
                .extracting(WireMessage::body)
                .containsExactly("order 1", "order 2", "order 1", "order 2");
        assertThat(post(anonymous).problem()).isEqualTo("idempotency-key-invalid");

        gateway.change(document("scope: \"header:X-Tenant\""));
        String a = "X-Tenant: a\r\n";
        assertThat(List.of(
                        post(anonymous + a), post(anonymous + "X-Tenant: b\r\n"), post(KEY + a), post(anonymous + a)))
                .extracting(WireMessage::body)
                .containsExactly("order 3", "order 4", "order 5", "order 3");
        assertThat(post(KEY).problem()).isEqualTo("idempotency-key-invalid");
    }

    @Test
    void checksOnlyTheKeysOfItsMethods() {
        start("", counting());
        assertThat(List.of(post(ANN), post(ANN), send("PUT /", KEY, ""), send("PUT /", KEY, "")))
                .extracting(WireMessage::body)
                .doesNotHaveDuplicates();
        for (String key : List.of("", "\"\"", "\"open", "k".repeat(256), "ä", "a\r\nIdempotency-Key: a")) {
            assertThat(post(ANN + "Idempotency-Key: " + key + "\r\n").problem()).isEqualTo("idempotency-key-invalid");
        }

        gateway.change(document("required: true, header: X-Once, max-request: 1KiB"));
        assertThat(post(KEY).problem()).isEqualTo("idempotency-key-missing");
        assertThat(send("POST /", ANN + "X-Once: k\r\n", "x".repeat(1025)).status())
                .isEqualTo(413);
        assertThat(send("GET /", ANN, "").status()).isEqualTo(200);
        assertThat(claims).hasValue(0);
    }

    @Test
    void aConcurrentRequestGets409OrWaits() {
        start("", waiting());
        try (WireClient first = beginAtBackend()) {
            WireMessage second = post(KEY);
            assertThat(second.problem()).isEqualTo(IN_USE);
            assertThat(second.field("Retry-After")).contains("1");
            gateway.change(document("wait: 30ms"));
            assertThat(post(KEY).problem()).isEqualTo(IN_USE);

            gateway.change(document("wait: 1m"));
            reads.set(0);
            try (WireClient third = begin("POST /orders", KEY, "one")) {
                Await.until(() -> "it waits", () -> reads.get() >= 2);
                responses.release();
                assertThat(third.answer().body())
                        .isEqualTo(first.answer().body())
                        .isEqualTo("done");
            }
        }
        assertThat(backend.requests()).hasSize(1);
    }

    @Test
    void aClaimThatIsNotRenewedHasAnUnknownResultUntilItsResponseComes() {
        start("", waiting());
        try (WireClient first = beginAtBackend()) {
            Await.until(() -> "the result is unknown", () -> {
                now = now.plusSeconds(16);
                return post(KEY).problem().equals(UNKNOWN);
            });
            responses.release();
            first.answer();
        }
        assertThat(post(KEY).body()).isEqualTo("done");
        assertThat(backend.requests()).hasSize(1);
    }

    @Test
    void storesTheResponseForAClientThatHasLeft() {
        start("wait: 1m", waiting());
        beginAtBackend().reset();
        Await.until(() -> "the client has left", () -> gateway.connections() == 0);
        responses.release();

        assertThat(post(KEY).body()).isEqualTo("done");
        assertThat(backend.requests()).hasSize(1);
    }

    @Test
    void freesTheKeyOfAClientThatLeavesWhileItsClaimIsPending() {
        start("wait: 1m", counting());
        confirmed = new CompletableFuture<>();
        WireClient client = begin("POST /orders", KEY, "one");
        Await.until(() -> "a claim", () -> claims.get() == 1);
        client.reset();
        awaitEnded(1);
        confirmed.complete(true);

        assertThat(post(KEY).field("Idempotent-Replayed")).isEmpty();
        assertThat(backend.requests()).hasSize(1);
    }

    @Test
    void forwardsNothingWithoutAConfirmedClaim() {
        start("", counting());
        confirmed = CompletableFuture.failedFuture(new IOException("no majority"));

        assertThat(post(KEY).problem()).isEqualTo("undecided");
        assertThat(backend.accepted()).isZero();
    }

    @Test
    void aRefusedConnectionLeavesTheKeyFreeAndIsRetried() {
        start("", counting());
        TestBackend gone = counting();
        gone.close();
        gateway.change(document("").replace(backend.address(), gone.address()));
        assertThat(post(KEY).problem()).isEqualTo("connect-failed");

        gateway.change(document("").replace(backend.address(), gone.address() + "\", \"" + backend.address()));
        assertThat(List.of(post(KEY), post(ANN + "Idempotency-Key: 2\r\n"), post(ANN + "Idempotency-Key: 3\r\n")))
                .extracting(WireMessage::body)
                .containsExactly("order 1", "order 2", "order 3");
    }

    @ParameterizedTest
    @CsvSource({
        "reset, connection-lost, " + UNKNOWN,
        "truncated, connection-lost, " + UNKNOWN,
        "silent, answer-timeout, " + UNKNOWN,
        "503, '', ''"
    })
    void aPutIsSentOnceDespiteRetriesAndHedges(String failure, String firstProblem, String laterProblem) {
        TestBackend.Script script = connection -> {
            connection.request();
            switch (failure) {
                case "reset" -> connection.reset();
                case "truncated" -> connection.write("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf");
                case "silent" -> connection.waitForTheEnd();
                default -> connection.write("HTTP/1.1 503 Busy\r\nContent-Length: 0\r\nConnection: close\r\n\r\n");
            }
        };
        start("", TestBackend.playing(script));
        try (TestBackend other = TestBackend.playing(script)) {
            gateway.change(document("methods: [PUT]")
                    .replace(backend.address(), backend.address() + "\", \"" + other.address())
                    .replace(
                            "to: u",
                            "to: u, retry: { attempts: 3, on: [reset, timeout, 503], budget: 100% }"
                                    + (failure.equals("silent")
                                            ? ", hedge: { after: 1ms, budget: 100% }, timeouts: { response: 100ms }"
                                            : "")));

            assertThat(send("PUT /", KEY, "one").problem()).isEqualTo(firstProblem);
            assertThat(send("PUT /", KEY, "one").problem()).isEqualTo(laterProblem);
            Await.until(() -> "a request", () -> backend.accepted() + other.accepted() > 0);
            assertThat(backend.accepted() + other.accepted()).isEqualTo(1);

            if (!failure.equals("truncated")) {
                send("PUT /", ANN, "one");
                Await.until(() -> "repeats without a key", () -> backend.accepted() + other.accepted() > 2);
            }
        }
    }

    @Test
    void retriesARefusedStreamAndReplaysTrailers() {
        AtomicInteger streams = new AtomicInteger();
        FrameBackend frames = FrameBackend.answering(request -> {
            if (streams.incrementAndGet() == 1) {
                request.wire().reset(request.stream(), Http2Code.REFUSED_STREAM.number());
            } else {
                request.wire()
                        .headers(request.stream(), false, ":status", "200", "content-type", "application/grpc")
                        .data(request.stream(), false, "reply")
                        .headers(request.stream(), true, "grpc-status", "0");
            }
        });
        start("", TestBackend.playing(frames::play));
        gateway.change(document("")
                .replace("name: u,", "name: u, protocol: h2,")
                .replace("name: public,", "name: public, protocols: [http/1.1, h2c],"));

        try (FrameClient client = FrameClient.plain(gateway.address("public"))) {
            for (int i = 0; i < 2; i++) {
                int stream = client.request(
                        "POST",
                        "/a.B/C",
                        false,
                        "content-type",
                        "application/grpc",
                        "te",
                        "trailers",
                        "x-key",
                        secret("ann"),
                        "idempotency-key",
                        "k");
                client.data(stream, true, "call");
                FrameClient.Response response = client.answer(stream);
                assertThat(response.body()).isEqualTo("reply");
                assertThat(response.trailers().field("grpc-status")).contains("0");
            }
        }
        assertThat(streams).hasValue(2);
    }

    @Test
    void aStreamThatIsRefusedAfterItsResponseHasBegunCountsAsSent() {
        FrameBackend frames = FrameBackend.answering(request -> request.wire()
                .headers(request.stream(), false, ":status", "200", "content-length", "5")
                .reset(request.stream(), Http2Code.REFUSED_STREAM.number()));
        start("", TestBackend.playing(frames::play));
        gateway.change(document("").replace("name: u,", "name: u, protocol: h2,"));

        assertThat(post(KEY).problem()).isEqualTo("connection-lost");
        assertThat(post(KEY).problem()).isEqualTo(UNKNOWN);
        assertThat(frames.requests()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLargeResponseGoesOnlyToTheFirstClient(boolean chunked) {
        String large = "x".repeat(0x800);
        start(
                "max-response: 1KiB",
                TestBackend.answering(_ -> chunked
                        ? "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n800\r\n" + large + "\r\n0\r\n\r\n"
                        : TestBackend.ok(large)));

        assertThat(post(KEY).body()).isEqualTo(large);
        WireMessage again = post(KEY);
        assertThat(again.problem()).isEqualTo("idempotency-response-not-stored");
        assertThat(again.body()).contains("status 200");
        assertThat(backend.requests()).hasSize(1);
    }

    @Test
    void aFullStoreRejectsNewKeysAndKeepsTheOldOnes() {
        start("max-response: 1KiB, max-store: 4KiB, client-share: 75%", TestBackend.saying("x".repeat(1000)));
        String bob = "X-Key: " + secret("bob") + "\r\n";

        assertThat(List.of(
                        post(KEY),
                        post(ANN + "Idempotency-Key: 2\r\n"),
                        post(ANN + "Idempotency-Key: 3\r\n"),
                        post(bob + "Idempotency-Key: 1\r\n"),
                        post(bob + "Idempotency-Key: 2\r\n"),
                        post(KEY)))
                .extracting(WireMessage::problem)
                .containsExactly("", "", "too-many-idempotency-keys", "", "idempotency-store-full", "");
        assertThat(backend.requests()).hasSize(3);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "lifetime: 1h | no policy here identifies one",
                "scope: route, methods: [GET] | a method that changes something",
                "scope: route, lifetime: 91d | from 1m to 90d",
                "scope: route, max-store: 64KiB | no room for one response",
                "scope: route, max-store: 4GiB } }, { name: more, idempotency: { | for all of them together"
            })
    void rejectsUnsafeConfigurations(String fields, String error) {
        String text = """
                weir: 1
                upstreams: [{ name: u, endpoints: ["127.0.0.1:1"] }]
                policies: [{ name: once, idempotency: { %s } }]
                routes: [{ name: r, policies: [once], to: u }]
                """.formatted(fields);

        assertThatThrownBy(() -> ConfigReader.read(text, "test.yaml").orThrow()).hasMessageContaining(error);
    }
}
