package io.weir.policy.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.Frame;
import io.weir.node.testkit.FrameClient;
import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.Http2Code;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.Caches;
import io.weir.policy.api.testkit.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** RFC 9111 over real sockets, against a backend that remembers what it was asked. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class CacheOnTheWireTest {
    private static String document(TestBackend backend) {
        return """
                weir: 1
                listeners: [ { name: public, address: 127.0.0.1:0 } ]
                upstreams: [ { name: origin, endpoints: [ "%s" ] } ]
                policies:
                  - { name: cache, cache: { memory: 16MiB, max-entry: 4MiB } }
                routes:
                  - { name: all, match: { path: /** }, policies: [ cache ], to: origin }
                """.formatted(backend.address());
    }

    private static String answer(String fields, String body) {
        return "HTTP/1.1 200 OK\r\n" + fields + "Content-Length: " + body.length() + "\r\n\r\n" + body;
    }

    /** What a client and a backend see of each other. */
    private record Scene(TestBackend backend, TestGateway gateway, WireClient client) implements AutoCloseable {
        static Scene of(Function<WireMessage, String> response) {
            TestBackend backend = TestBackend.answering(response);
            TestGateway gateway = TestGateway.start(document(backend));
            return new Scene(backend, gateway, gateway.client());
        }

        int asked() {
            return backend.requests().size();
        }

        @Override
        public void close() {
            client.close();
            gateway.close();
            backend.close();
        }
    }

    @Test
    void whatIsFreshIsAnsweredWithoutTheBackend() {
        try (Scene scene = Scene.of(_ -> answer("Cache-Control: max-age=60\r\nX-Own: 1\r\n", "hello"))) {
            WireMessage first = scene.client.get("/a");
            WireMessage second = scene.client.get("/a");

            assertEquals(
                    "weir; fwd=uri-miss; fwd-status=200; stored",
                    first.field("Cache-Status").orElse(""));
            assertEquals("hello", second.body());
            assertEquals("weir; hit; ttl=60", second.cacheStatus());
            assertEquals("1", second.field("X-Own").orElse(""));
            assertEquals(1, scene.asked());
            assertTrue(second.field("Date").isPresent());
        }
    }

    @Test
    void onlyIfCachedIsNotForwarded() {
        try (Scene scene = Scene.of(_ -> answer("Cache-Control: max-age=60\r\n", "hello"))) {
            WireMessage none = scene.client.get("/a", "Cache-Control: only-if-cached\r\n");

            assertEquals(504, none.status());
            assertEquals("not-cached", none.problem());
            assertEquals(0, scene.asked());
        }
    }

    @Test
    void variantsLieBesideEachOther() {
        Function<WireMessage, String> backend = request -> answer(
                "Cache-Control: max-age=60\r\nVary: Accept-Encoding, X-Kind\r\n",
                request.field("Accept-Encoding").orElse("")
                        + request.field("X-Kind").orElse(""));
        try (Scene scene = Scene.of(backend)) {
            scene.client.get("/a", "Accept-Encoding: gzip, br;q=0.9\r\n");
            scene.client.get("/a", "X-Kind: k\r\n");

            assertEquals(
                    "gzip, br;q=0.9",
                    scene.client
                            .get("/a", "Accept-Encoding: br;q=0.90,GZIP\r\n")
                            .body());
            assertEquals("k", scene.client.get("/a", "X-Kind: k\r\n").body());
            assertEquals(2, scene.asked());
        }
    }

    private static String byKind(WireMessage request) {
        String kind = request.field("X-Kind").orElse("");
        return answer("Cache-Control: max-age=60\r\n" + (kind.isEmpty() ? "" : "Vary: X-Kind\r\n"), kind);
    }

    /** §4.1: many backends forget {@code Vary} where nothing was said that they could go by. */
    @Test
    void theResponseToWhoHasNoPreferenceTakesNobodysPlace() {
        try (Scene scene = Scene.of(CacheOnTheWireTest::byKind)) {
            scene.client.get("/a", "X-Kind: k\r\n");
            assertEquals("", scene.client.get("/a").body());

            assertEquals("k", scene.client.get("/a", "X-Kind: k\r\n").body());
            assertEquals("", scene.client.get("/a").body());
            assertEquals(2, scene.asked());
        }
    }

    @Test
    void oneResponseIsForAllWhenTheBackendStopsTellingThemApart() {
        AtomicInteger asked = new AtomicInteger();
        Function<WireMessage, String> backend = _ -> answer(
                "Cache-Control: max-age=60\r\n" + (asked.getAndIncrement() == 0 ? "Vary: X-Kind\r\n" : ""),
                "answer-" + asked.get());
        try (Scene scene = Scene.of(backend)) {
            scene.client.get("/a", "X-Kind: 1\r\n");
            scene.client.get("/a", "X-Kind: 2\r\n");

            assertEquals("answer-2", scene.client.get("/a", "X-Kind: 3\r\n").body());
            assertEquals("answer-2", scene.client.get("/a").body());
        }
    }

    @Test
    void whatIsStaleIsConfirmed() {
        Function<WireMessage, String> backend =
                request -> request.field("If-None-Match").isPresent()
                        ? "HTTP/1.1 304 Not Modified\r\nCache-Control: max-age=60\r\nX-New: 1\r\n\r\n"
                        : answer("Cache-Control: max-age=0\r\nETag: \"v1\"\r\nX-Old: 1\r\n", "hello");
        try (Scene scene = Scene.of(backend)) {
            scene.client.get("/a");
            WireMessage confirmed = scene.client.get("/a");
            WireMessage hit = scene.client.get("/a");

            assertEquals(
                    "\"v1\"",
                    scene.backend.requests().get(1).field("If-None-Match").orElse(""));
            assertEquals(200, confirmed.status());
            assertEquals("hello", confirmed.body());
            assertEquals("1", confirmed.field("X-New").orElse(""), "§3.2 the confirmation's fields");
            assertEquals("1", hit.field("X-Old").orElse(""), "§3.2 the others stay");
            assertEquals(2, scene.asked());
        }
    }

    @Test
    void aClientsOwnConditionIsAnsweredFromTheStore() {
        Function<WireMessage, String> backend = _ -> answer(
                "Cache-Control: max-age=60\r\nETag: W/\"v1\"\r\nLast-Modified: Thu, 01 Jan 2015 00:00:00 GMT\r\n",
                "hello");
        try (Scene scene = Scene.of(backend)) {
            scene.client.get("/a");
            WireMessage same = scene.client.get("/a", "If-None-Match: \"x\", \"v1\"\r\n");
            WireMessage other = scene.client.get(
                    "/a", "If-None-Match: \"x\"\r\nIf-Modified-Since: Thu, 01 Jan 2099 00:00:00 GMT\r\n");
            WireMessage unchanged = scene.client.get("/a", "If-Modified-Since: Thu, 01 Jan 2015 00:00:00 GMT\r\n");

            assertEquals(304, same.status());
            assertEquals("W/\"v1\"", same.field("ETag").orElse(""));
            assertEquals("", same.field("Content-Length").orElse(""));
            assertEquals(200, other.status(), "RFC 9110 §13.1.3: the tag counts");
            assertEquals(304, unchanged.status());
            assertEquals(1, scene.asked());
        }
    }

    @Test
    void headAndRangesAreAnsweredFromTheWhole() {
        Function<WireMessage, String> backend =
                _ -> answer("Cache-Control: max-age=60\r\nETag: \"v1\"\r\nContent-Type: text/plain\r\n", "0123456789");
        try (Scene scene = Scene.of(backend)) {
            scene.client.get("/a");
            WireMessage head = scene.client
                    .send("HEAD /a HTTP/1.1\r\nHost: example.com\r\n\r\n")
                    .answerToHead();
            WireMessage part = scene.client.get("/a", "Range: bytes=2-4\r\n");
            WireMessage last = scene.client.get("/a", "Range: bytes=-3\r\nIf-Range: \"v1\"\r\n");
            WireMessage whole = scene.client.get("/a", "Range: bytes=2-4\r\nIf-Range: \"v2\"\r\n");
            WireMessage nowhere = scene.client.get("/a", "Range: bytes=10-\r\n");

            assertEquals("10", head.field("Content-Length").orElse(""));
            assertEquals(206, part.status());
            assertEquals("234", part.body());
            assertEquals("bytes 2-4/10", part.field("Content-Range").orElse(""));
            assertEquals("789", last.body());
            assertEquals("0123456789", whole.body());
            assertEquals(416, nowhere.status());
            assertEquals("bytes */10", nowhere.field("Content-Range").orElse(""));
            assertEquals(1, scene.asked());
        }
    }

    @Test
    void staleAnswersAreGivenWhileANewOneIsFetched() {
        AtomicInteger version = new AtomicInteger();
        Function<WireMessage, String> backend = _ -> answer(
                "Cache-Control: max-age=1, stale-while-revalidate=60\r\nAge: " + (version.get() == 0 ? 11 : 0) + "\r\n",
                "v" + version.getAndIncrement());
        try (Scene scene = Scene.of(backend)) {
            scene.client.get("/a");
            WireMessage stale = scene.client.get("/a");
            Await.until(() -> "a new one", () -> scene.asked() == 2);

            assertEquals("v0", stale.body());
            assertEquals("weir; hit; ttl=-10", stale.cacheStatus());
            Await.until(
                    () -> "the new one is given",
                    () -> !scene.client.get("/a").body().equals("v0"));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 304, 500})
    void refreshesInTheBackgroundCountAsResponsesOfTheEndpoint(int status) {
        AtomicInteger asked = new AtomicInteger();
        String fields = "Cache-Control: max-age=1, stale-while-revalidate=60\r\nETag: \"a\"\r\n";
        try (Scene scene = Scene.of(_ -> asked.getAndIncrement() == 0
                ? answer(fields + "Age: 11\r\n", "old")
                : "HTTP/1.1 " + status + " X\r\n" + fields + "Content-Length: 0\r\n\r\n")) {
            scene.client.get("/a");
            scene.client.get("/a");
            Await.until(
                    () -> "the refresh",
                    () -> !scene.gateway.backgroundStatuses().isEmpty());
            assertEquals(List.of(status), scene.gateway.backgroundStatuses());
        }
    }

    @Test
    void refreshesInTheBackgroundAreNotCountedAsRequests() {
        CacheStores caches = new CacheStores();
        String fields = "Cache-Control: max-age=600, stale-while-revalidate=600\r\nETag: \"a\"\r\n";
        TestBackend backend = TestBackend.answering(request -> {
            if (request.field("If-None-Match").isEmpty()) {
                return answer(fields + "Age: 700\r\n", "old");
            }
            return request.target().equals("/same")
                    ? "HTTP/1.1 304 Not Modified\r\n" + fields + "Age: 0\r\n\r\n"
                    : answer("Cache-Control: max-age=600\r\n", "new");
        });
        try (backend;
                TestGateway gateway = TestGateway.start(ports -> FakePorts.caching(ports, caches), document(backend));
                WireClient client = gateway.client()) {
            for (String path : new String[] {"/same", "/changed"}) {
                client.get(path);
                Await.until(
                        () -> "a fresh response",
                        () -> !client.get(path).cacheStatus().contains("ttl=-"));
            }
            Caches.Stats figures = caches.stats().getFirst();

            assertEquals(2, figures.misses());
            assertEquals(0, figures.revalidated());
        }
    }

    @Test
    void staleAnswersAreBetterThanErrors() {
        AtomicInteger asked = new AtomicInteger();
        Function<WireMessage, String> backend = _ -> asked.getAndIncrement() == 0
                ? answer("Cache-Control: max-age=1, stale-if-error=60\r\nAge: 11\r\n", "old")
                : "HTTP/1.1 503 No\r\nContent-Length: 0\r\n\r\n";
        try (Scene scene = Scene.of(backend)) {
            scene.client.get("/a");
            WireMessage rescued = scene.client.get("/a");
            scene.backend.close();
            WireMessage again = scene.client.get("/a");

            assertEquals("old", rescued.body());
            assertEquals("weir; fwd=stale; fwd-status=503; ttl=-10; detail=stale-if-error", rescued.cacheStatus());
            assertEquals("old", again.body());
        }
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', textBlock = """
            must-revalidate  | §5.2.2.2 an error where the backend cannot be asked
            no-cache         | §5.2.2.4 an error where the backend cannot be asked
            proxy-revalidate | §5.2.2.8 an error where the backend cannot be asked
            s-maxage=1       | §5.2.2.10 an error where the backend cannot be asked
            """)
    void whatHasToBeConfirmedIsNotGivenWithoutTheBackend(String directive, String rule) {
        String control = "Cache-Control: max-age=1, stale-if-error=60, " + directive;
        try (Scene scene = Scene.of(_ -> answer(control + "\r\nETag: \"a\"\r\nAge: 5\r\n", "old"))) {
            scene.client.get("/a");
            scene.backend.close();

            assertEquals(
                    502, scene.client.get("/a", "Cache-Control: max-stale\r\n").status(), rule);
        }
    }

    /** §4.2.3: an age is that of when the backend was asked. */
    @Test
    void whatTookTheBackendAWhileIsAsMuchOlder() {
        Function<WireMessage, String> backend = _ -> {
            try {
                Thread.sleep(1100); // what is measured
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            return answer("Cache-Control: max-age=600\r\nAge: 7\r\n", "hello");
        };
        try (Scene scene = Scene.of(backend)) {
            scene.client.get("/a");
            int age = Integer.parseInt(scene.client.get("/a").field("Age").orElse(""));

            assertTrue(age >= 8 && age < 600, "age " + age);
            assertEquals(1, scene.asked());
        }
    }

    @Test
    void requestsForTheSameWaitForTheFirst() throws InterruptedException {
        CountDownLatch go = new CountDownLatch(1);
        TestBackend backend = TestBackend.playing(connection -> connection.answerAll(_ -> {
            try {
                go.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            return answer("Cache-Control: max-age=60\r\n", "hello");
        }));
        try (backend;
                TestGateway gateway = TestGateway.start(document(backend))) {
            List<WireClient> clients = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                clients.add(gateway.client().send("GET /a HTTP/1.1\r\nHost: example.com\r\n\r\n"));
            }
            Await.until(() -> "the backend is asked", () -> backend.requests().size() == 1);
            go.countDown();
            for (WireClient client : clients) {
                assertEquals("hello", client.answer().body());
                client.close();
            }
            assertEquals(1, backend.requests().size());
        }
    }

    @Test
    void whatIsNotFitIsNotWaitedForAgain() {
        try (Scene scene = Scene.of(_ -> answer("Cache-Control: no-store\r\n", "own"))) {
            WireMessage first = scene.client.get("/a");
            scene.client.get("/a");

            assertEquals(
                    "weir; fwd=uri-miss; fwd-status=200; detail=no-store",
                    first.field("Cache-Status").orElse(""));
            assertEquals(2, scene.asked());
        }
    }

    @Test
    void chunksAreStoredAsTheWhole() {
        String head =
                WireMessage.lines("HTTP/1.1 200 OK", "Cache-Control: max-age=60", "Transfer-Encoding: chunked", "");
        String chunks = WireMessage.lines("3", "abc", "4;x=y", "defg", "0", "X-Trailer: 1", "");
        Function<WireMessage, String> backend = _ -> head + chunks;
        try (Scene scene = Scene.of(backend)) {
            assertEquals("abcdefg", scene.client.get("/a").body());
            WireMessage hit = scene.client.get("/a");

            assertEquals("abcdefg", hit.body());
            assertEquals("7", hit.field("Content-Length").orElse(""));
            assertEquals(1, scene.asked());
        }
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', textBlock = """
            Content-Length: 10~~01234             | §3.3 less than Content-Length says
            Transfer-Encoding: chunked~~5~01234~  | §3.3 chunks without the last one
            """)
    void whatIsCutOffIsNeverGiven(String raw, String rule) {
        AtomicInteger asked = new AtomicInteger();
        TestBackend backend = TestBackend.playing(connection -> {
            connection.request();
            boolean first = asked.getAndIncrement() == 0;
            connection.write("HTTP/1.1 200 OK\r\nCache-Control: max-age=60\r\n"
                    + (first ? raw.replace("~", "\r\n") : "Content-Length: 10\r\n\r\n0123456789"));
            if (!first) {
                connection.waitForTheEnd();
            }
        });
        try (backend;
                TestGateway gateway = TestGateway.start(document(backend));
                WireClient cut = gateway.client();
                WireClient client = gateway.client()) {
            cut.send("GET /a HTTP/1.1\r\nHost: example.com\r\n\r\n").toTheEnd();

            assertEquals("0123456789", client.get("/a").body(), rule);
            assertEquals("0123456789", client.get("/a").body(), rule);
            assertEquals(2, asked.get(), rule);
        }
    }

    @Test
    void aClientThatGoesAwayDoesNotCutWhatIsStored() {
        CountDownLatch gone = new CountDownLatch(1);
        TestBackend backend = TestBackend.playing(connection -> {
            while (true) {
                connection.request();
                connection.write("HTTP/1.1 200 OK\r\nCache-Control: max-age=60\r\nContent-Length: 10\r\n\r\n01234");
                gone.await();
                connection.write("56789");
            }
        });
        try (backend;
                TestGateway gateway = TestGateway.start(document(backend));
                WireClient client = gateway.client()) {
            WireClient leaving = gateway.client().send("GET /a HTTP/1.1\r\nHost: example.com\r\n\r\n");
            leaving.head();
            leaving.reset();
            Await.until(() -> "the client is gone", () -> gateway.connections() == 1);
            gone.countDown();

            assertEquals("0123456789", client.get("/a").body());
            assertEquals(1, backend.requests().size());
        }
    }

    @Test
    void largeAnswersAreGivenAsFastAsClientsTakeThem() {
        String body = "0123456789abcdef".repeat(3 * 64 * 1024); // 3 MiB
        try (Scene scene = Scene.of(_ -> answer("Cache-Control: max-age=60\r\n", body))) {
            assertEquals(body, scene.client.get("/a").body());
            try (WireClient slow = new WireClient(scene.gateway.address("public"), 4096)) {
                slow.send("GET /a HTTP/1.1\r\nHost: example.com\r\n\r\nGET /a HTTP/1.1\r\nHost: example.com\r\n\r\n");
                assertEquals(body, scene.client.get("/a").body());

                assertEquals(body, slow.answer().body());
                assertEquals(body, slow.answer().body());
            }
            assertEquals(1, scene.asked());
        }
    }

    @Test
    void largeAnswersAreGivenOverHttp2() {
        String body = "0123456789abcdef".repeat(3 * 64 * 1024);
        TestBackend backend = TestBackend.answering(_ -> answer("Cache-Control: max-age=60\r\n", body));
        String document = document(backend).replace("127.0.0.1:0 }", "127.0.0.1:0, protocols: [http/1.1, h2c] }");
        try (backend;
                TestGateway gateway = TestGateway.start(document);
                WireClient client = gateway.client();
                FrameClient frames = FrameClient.plain(gateway.address("public"))) {
            client.get("/a");
            FrameClient.Response hit = frames.answer(frames.get("/a"));

            assertEquals(body, hit.body());
            assertTrue(hit.head().field("cache-status").orElse("").startsWith("weir; hit; ttl="));
            assertEquals(1, backend.requests().size());
        }
    }

    @Test
    void whatIsTooLargePassesWithoutBeingStored() {
        String body = "x".repeat(5 << 20);
        try (Scene scene = Scene.of(_ -> answer("Cache-Control: max-age=60\r\n", body))) {
            assertEquals(5 << 20, scene.client.get("/a").body().length());
            assertEquals(5 << 20, scene.client.get("/a").body().length());
            assertEquals(2, scene.asked());
        }
    }

    @Test
    void onlyWhatIsListedOfTheQueryCounts() {
        TestBackend backend =
                TestBackend.answering(request -> answer("Cache-Control: max-age=60\r\n", request.target()));
        String document = document(backend)
                .replace("max-entry: 4MiB", "max-entry: 4MiB, key: { query: [id, page], headers: [X-Tenant] }");
        try (backend;
                TestGateway gateway = TestGateway.start(document);
                WireClient client = gateway.client()) {
            client.get("/a?utm=1&page=2&id=1");
            String same = client.get("/a?id=1&page=2&x=9").body();
            String other = client.get("/a?id=2").body();
            client.get("/a?id=1&page=2", "X-Tenant: t\r\n");

            assertEquals("/a?page=2&id=1", same, "what does not count is not forwarded");
            assertEquals("/a?id=2", other);
            assertEquals(3, backend.requests().size());
        }
    }

    @Test
    void aSlowClientDoesNotHoldUpWhatIsStored() {
        String body = "0123456789abcdef".repeat(3 * 64 * 1024); // 3 MiB, more than sockets take
        try (Scene scene = Scene.of(_ -> answer("Cache-Control: max-age=60\r\n", body));
                WireClient slow = new WireClient(scene.gateway.address("public"), 4096)) {
            slow.send("GET /a HTTP/1.1\r\nHost: example.com\r\n\r\n").head();

            assertEquals(body, scene.client.get("/a").body());
            assertEquals(1, scene.asked());
            assertEquals(body, slow.bytes(body.length()));
        }
    }

    @Test
    void whoWaitedGoesOnWhenTheFirstFails() {
        CountDownLatch go = new CountDownLatch(1);
        AtomicInteger asked = new AtomicInteger();
        TestBackend backend = TestBackend.playing(connection -> {
            while (true) {
                connection.request();
                boolean first = asked.getAndIncrement() == 0;
                go.await();
                connection.write(
                        first
                                ? WireMessage.lines("HTTP/1.1 500 No", "Content-Length: 0", "")
                                : answer("Cache-Control: max-age=60\r\n", "hello"));
            }
        });
        try (backend;
                TestGateway gateway = TestGateway.start(document(backend))) {
            WireClient first = gateway.client().send("GET /a HTTP/1.1\r\nHost: example.com\r\n\r\n");
            Await.until(() -> "the backend is asked", () -> asked.get() == 1);
            List<WireClient> others = new ArrayList<>();
            for (int i = 0; i < 5; i++) {
                others.add(gateway.client().send("GET /a HTTP/1.1\r\nHost: example.com\r\n\r\n"));
            }
            go.countDown();

            assertEquals(500, first.answer().status());
            others.forEach(client -> assertEquals("hello", client.answer().body()));
            first.close();
            others.forEach(WireClient::close);
        }
    }

    @Test
    void aBackendThatFailsIsAskedAgainByTheNext() {
        AtomicInteger asked = new AtomicInteger();
        Function<WireMessage, String> backend = _ -> asked.getAndIncrement() == 0
                ? "HTTP/1.1 500 No\r\nContent-Length: 0\r\n\r\n"
                : answer("Cache-Control: max-age=60\r\n", "hello");
        try (Scene scene = Scene.of(backend)) {
            assertEquals(500, scene.client.get("/a").status());
            assertEquals("hello", scene.client.get("/a").body());
            assertEquals("hello", scene.client.get("/a").body());
            assertEquals(2, asked.get());
        }
    }

    @Test
    void fieldsThatDirectivesNameAreNotStored() {
        String fields =
                "Cache-Control: max-age=60, no-cache=\"Set-Cookie\", private=\"X-Own\"\r\nSet-Cookie: a=b\r\nX-Own: 1\r\n";
        try (Scene scene = Scene.of(_ -> answer(fields, "hello"))) {
            WireMessage first = scene.client.get("/a");
            WireMessage second = scene.client.get("/a");

            assertEquals("a=b", first.field("Set-Cookie").orElse(""), "§5.2.2.4 only what is stored loses it");
            assertEquals("", second.field("Set-Cookie").orElse(""));
            assertEquals("", second.field("X-Own").orElse(""), "§5.2.2.7");
            assertEquals(1, scene.asked());
        }
    }

    @Test
    void editsOfTheRouteHoldForWhatIsStored() {
        TestBackend backend = TestBackend.answering(
                _ -> answer("Cache-Control: max-age=60\r\nX-Inner: 1\r\nConnection: X-Hop\r\nX-Hop: 1\r\n", "hello"));
        String document = document(backend)
                .replace(
                        "to: origin }", "to: origin, response-headers: { set: { X-Gateway: w }, remove: [X-Inner] } }");
        try (backend;
                TestGateway gateway = TestGateway.start(document);
                WireClient client = gateway.client()) {
            client.get("/a");
            WireMessage hit = client.get("/a");

            assertEquals("w", hit.field("X-Gateway").orElse(""));
            assertEquals("", hit.field("X-Inner").orElse(""));
            assertEquals("", hit.field("X-Hop").orElse(""), "§3.1 what is for the connection");
            assertEquals("1.1 weir", hit.field("Via").orElse(""));
            assertEquals(1, backend.requests().size());
        }
    }

    @Test
    void whatIsStoredStaysWithinItsBound() {
        CacheStores caches = new CacheStores();
        TestBackend backend = TestBackend.answering(_ -> answer("Cache-Control: max-age=60\r\n", "x".repeat(4096)));
        String document =
                document(backend).replace("memory: 16MiB, max-entry: 4MiB", "memory: 256KiB, max-entry: 8KiB");
        try (backend;
                TestGateway gateway = TestGateway.start(ports -> FakePorts.caching(ports, caches), document);
                WireClient client = gateway.client()) {
            for (int i = 0; i < 300; i++) {
                client.get("/" + i);
            }
            Caches.Stats figures = caches.stats().getFirst();

            assertEquals(300, figures.stored());
            assertTrue(figures.bytes() <= 256 * 1024, figures.toString());
            assertTrue(figures.bytes() > 128 * 1024, figures.toString());
            assertTrue(figures.removed().size() >= 300 - 64, figures.toString());
        }
    }

    @Test
    void aRevisionKeepsWhatIsStoredUnlessThePolicySaysSomethingElse() {
        TestBackend backend = TestBackend.answering(_ -> answer("Cache-Control: max-age=60\r\n", "hello"));
        String document = document(backend);
        try (backend;
                TestGateway gateway = TestGateway.start(document);
                WireClient client = gateway.client()) {
            client.get("/a");
            gateway.change(document.replace("name: all", "name: all"));
            client.get("/a");
            assertEquals(1, backend.requests().size());
            gateway.change(document.replace("memory: 16MiB", "memory: 17MiB"));
            client.get("/a");
            assertEquals(2, backend.requests().size());
        }
    }

    @Test
    void eachConsumerHasAnswersOfItsOwnWhereThePolicySaysSo() {
        TestBackend backend = TestBackend.answering(_ -> answer("Cache-Control: max-age=60\r\n", "hello"));
        String people = """
                consumers:
                  - { name: a, api-keys: [ { sha256: "%s" } ] }
                  - { name: b, api-keys: [ { sha256: "%s" } ] }
                """.formatted(Hashes.sha256("key-of-a"), Hashes.sha256("key-of-b"));
        String document = document(backend)
                        .replace("max-entry: 4MiB", "max-entry: 4MiB, key: { consumer: true }")
                        .replace("policies: [ cache ]", "policies: [ cache, in ]")
                        .replace(
                                "policies:\n",
                                "policies:\n  - { name: in, authenticate: { any-of: [ { api-key: { header: X-Api-Key } } ] } }\n")
                + people;
        try (backend;
                TestGateway gateway = TestGateway.start(document);
                WireClient client = gateway.client()) {
            for (String key : List.of("key-of-a", "key-of-b", "key-of-a", "key-of-b")) {
                assertEquals(
                        "hello", client.get("/a", "X-Api-Key: " + key + "\r\n").body());
            }
            assertEquals(401, client.get("/a").status(), "who may not ask is not given what is stored");
            assertEquals(2, backend.requests().size());
        }
    }

    @Test
    void aStreamThatIsResetDoesNotCutWhatIsStored() {
        CountDownLatch gone = new CountDownLatch(1);
        TestBackend backend = TestBackend.playing(connection -> {
            while (true) {
                connection.request();
                connection.write("HTTP/1.1 200 OK\r\nCache-Control: max-age=60\r\nContent-Length: 10\r\n\r\n01234");
                gone.await();
                connection.write("56789");
            }
        });
        String document = document(backend).replace("127.0.0.1:0 }", "127.0.0.1:0, protocols: [http/1.1, h2c] }");
        try (backend;
                TestGateway gateway = TestGateway.start(document);
                WireClient client = gateway.client();
                FrameClient frames = FrameClient.plain(gateway.address("public"))) {
            int stream = frames.get("/a");
            frames.head(stream);
            frames.reset(stream, Http2Code.CANCEL).ping(7);
            frames.await(Frame.PING); // the reset has been read before it
            gone.countDown();

            assertEquals("0123456789", client.get("/a").body());
            assertEquals(1, backend.requests().size());
            Await.until(() -> "nothing is under way", () -> gateway.inFlight() == 0);
        }
    }

    @Test
    void eachClientGetsAnEventStreamOfItsOwn() {
        String begun = """
            HTTP/1.1 200 OK\r
            Cache-Control: max-age=60\r
            Content-Type: text/event-stream\r
            Transfer-Encoding: chunked\r
            \r
            6\r
            data:1\r
            """;
        try (Scene scene = Scene.of(_ -> begun);
                WireClient second = scene.gateway.client()) {
            for (WireClient client : List.of(scene.client, second)) {
                assertTrue(client.send("GET /events HTTP/1.1\r\nHost: a\r\n\r\n")
                        .head()
                        .cacheStatus()
                        .contains("detail=stream"));
                assertEquals("data:1", client.chunk());
            }
        }
    }
}
