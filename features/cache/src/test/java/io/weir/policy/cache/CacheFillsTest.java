package io.weir.policy.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.Caches.Purge;
import io.weir.policy.api.testkit.Await;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Requests that wait for what another is fetching have it while it comes. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class CacheFillsTest {
    private static final String REQUEST = "GET /a HTTP/1.1\r\nHost: example.com\r\n\r\n";
    private static final String HALF = "0123456789abcdef".repeat(16 * 1024); // 256 KiB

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

    private static String head(String fields, int length) {
        return "HTTP/1.1 200 OK\r\nCache-Control: max-age=60\r\n" + fields + "Content-Length: " + length + "\r\n\r\n";
    }

    /** Sends half of an answer, and the rest when it is let. */
    private static TestBackend halting(CountDownLatch go) {
        return TestBackend.playing(connection -> {
            connection.request();
            connection.write(head("", 2 * HALF.length()) + HALF);
            go.await();
            connection.write(HALF);
            connection.waitForTheEnd();
        });
    }

    /** Sends the first response at once, and the later ones to GET when it is let. */
    private static TestBackend slowAfterTheFirst(CountDownLatch go, String first, String later) {
        AtomicInteger asked = new AtomicInteger();
        return TestBackend.playing(connection -> {
            while (true) {
                if (connection.request().method().equals("POST")) {
                    connection.write("HTTP/1.1 204 No Content\r\n\r\n");
                } else if (asked.getAndIncrement() == 0) {
                    connection.write(first);
                } else {
                    go.await();
                    connection.write(later);
                }
            }
        });
    }

    @Test
    void aFailureGivesAllWhoWaitTheStaleResponse() {
        CacheStores stores = new CacheStores();
        CountDownLatch go = new CountDownLatch(1);
        String stale = head("Cache-Control: stale-if-error=600\r\nAge: 90\r\n", 3) + "old";
        try (TestBackend backend = slowAfterTheFirst(go, stale, "HTTP/1.1 500 No\r\nContent-Length: 0\r\n\r\n");
                TestGateway gateway = TestGateway.start(ports -> FakePorts.caching(ports, stores), document(backend));
                WireClient first = gateway.client();
                WireClient second = gateway.client()) {
            first.send(REQUEST).answer();
            first.send(REQUEST);
            Await.until(() -> "the backend is asked", () -> backend.requests().size() == 2);
            second.send(REQUEST);
            Await.until(
                    () -> "the second waits", () -> stores.stats().getFirst().coalesced() == 1);
            go.countDown();

            assertEquals("old", first.answer().body());
            assertEquals("old", second.answer().body());
            assertEquals(2, backend.requests().size());
        }
    }

    private static int counter(boolean secure, String path) {
        return CacheStore.counter(CacheRequest.primary(secure, "example.com", path));
    }

    /** A path that does not happen to share the counter of invalidations with {@code /a}. */
    private static String unrelatedPath() {
        String path = "/b";
        while (counter(false, path) == counter(false, "/a") || counter(true, path) == counter(false, "/a")) {
            path += "b";
        }
        return path;
    }

    @ParameterizedTest
    @CsvSource({"true, uri-miss", "false, stale"})
    void onlyAChangeOfItsOwnUrlUndoesARevalidation(boolean own, String next) {
        String changed = own ? "/a" : unrelatedPath();
        CountDownLatch go = new CountDownLatch(1);
        String stored = head("Cache-Control: no-cache\r\nETag: \"a\"\r\n", 3) + "old";
        try (TestBackend backend = slowAfterTheFirst(go, stored, "HTTP/1.1 304 Not Modified\r\n\r\n");
                TestGateway gateway = TestGateway.start(document(backend));
                WireClient reader = gateway.client();
                WireClient writer = gateway.client()) {
            reader.send(REQUEST).answer();
            reader.send(REQUEST);
            Await.until(() -> "the backend is asked", () -> backend.requests().size() == 2);
            writer.send("POST " + changed + " HTTP/1.1\r\nHost: example.com\r\nContent-Length: 0\r\n\r\n")
                    .answer();
            go.countDown();
            reader.answer();

            assertThat(reader.send(REQUEST).answer().cacheStatus()).contains("fwd=" + next);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "X-Forwarded-Host: b.example, X-Forwarded-Host: c.example, false",
        "X-Forwarded-Host: b.example, X-Other: 1, false",
        "X-Forwarded-Host: example.com, X-Other: 1, true",
        "X-Forwarded-Prefix: /b, X-Forwarded-Prefix: /c, false",
        "X-Forwarded-Prefix: /b, X-Forwarded-Prefix: /b, true",
        "X-Forwarded-Port: 8080, X-Forwarded-Port: 80, false",
        "X-Forwarded-Port: 80, X-Other: 1, true",
        "X-Forwarded-Port: 443, X-Other: 1, false",
        "X-Forwarded-Scheme: http, X-Other: 1, true",
        "X-Forwarded-Scheme: https, X-Other: 1, false",
        "X-Forwarded-Ssl: on, X-Other: 1, false",
        "Forwarded: for=192.0.2.1;host=b.example, Forwarded: for=192.0.2.1;host=c.example, false",
        "Forwarded: for=192.0.2.1;host=b.example, Forwarded: for=192.0.2.2;host=b.example, true"
    })
    void theUrlThatATrustedProxyReportsIsPartOfTheKey(String first, String second, boolean shared) {
        try (TestBackend backend = TestBackend.answering(_ -> head("", 0));
                TestGateway gateway = TestGateway.start(
                        document(backend).replace("127.0.0.1:0", "127.0.0.1:0, trusted: [127.0.0.0/8]"));
                WireClient client = gateway.client()) {
            client.get("/a", first + "\r\n");
            client.get("/a", second + "\r\n");
            client.get("/a", first + "\r\n");

            assertEquals(shared ? 1 : 2, backend.requests().size());
        }
    }

    @Test
    void aRemovedPolicyKeepsNoResponsesAndHasNoStatistics() {
        CacheStores stores = new CacheStores();
        try (TestBackend backend = TestBackend.answering(_ -> head("", 0));
                TestGateway gateway = TestGateway.start(ports -> FakePorts.caching(ports, stores), document(backend));
                WireClient client = gateway.client()) {
            client.get("/a");
            stores.forEach(store -> stores.live(List.of(store.policy())));
            assertEquals(1, stores.stats().getFirst().entries());

            stores.live(List.of());

            assertEquals(List.of(), stores.stats());
            stores.forEach(store -> stores.live(List.of(store.policy())));
            assertEquals(0, stores.stats().getFirst().entries());
        }
    }

    @Test
    void whoWaitsHasTheResponseWhileItComes() {
        CountDownLatch go = new CountDownLatch(1);
        try (TestBackend backend = halting(go);
                TestGateway gateway = TestGateway.start(document(backend));
                WireClient first = gateway.client().send(REQUEST);
                WireClient second = gateway.client()) {
            assertEquals(200, first.head().status());
            second.send(REQUEST);
            WireMessage head = second.head();
            assertEquals(HALF, second.bytes(HALF.length()), "it is not complete yet");
            go.countDown();

            assertEquals(HALF, second.bytes(HALF.length()));
            assertEquals(HALF + HALF, first.bytes(2 * HALF.length()));
            assertEquals("weir; fwd=uri-miss; collapsed; ttl=60", head.cacheStatus());
            assertEquals(HALF + HALF, second.get("/a").body());
            assertEquals(1, backend.requests().size());
        }
    }

    @Test
    void whoIsSlowOrLeavesHoldsUpNobody() {
        CountDownLatch go = new CountDownLatch(1);
        try (TestBackend backend = halting(go);
                TestGateway gateway = TestGateway.start(document(backend));
                WireClient client = gateway.client()) {
            WireClient leaving = gateway.client().send(REQUEST);
            leaving.head();
            WireClient slow = new WireClient(gateway.address("public"), 4096).send(REQUEST);
            slow.head();
            WireClient alsoLeaving = gateway.client().send(REQUEST);
            alsoLeaving.bytes(1000);
            client.send(REQUEST);
            client.head();
            leaving.reset();
            alsoLeaving.reset();
            Await.until(() -> "two are gone", () -> gateway.connections() == 2);
            go.countDown();

            assertEquals(HALF + HALF, client.bytes(2 * HALF.length()));
            assertEquals(HALF + HALF, slow.bytes(2 * HALF.length()));
            slow.close();
            assertEquals(1, backend.requests().size());
        }
    }

    @Test
    void whoHasReadAPartOfWhatIsCutOffIsCutOff() {
        CountDownLatch go = new CountDownLatch(1);
        AtomicInteger asked = new AtomicInteger();
        TestBackend backend = TestBackend.playing(connection -> {
            connection.request();
            if (asked.getAndIncrement() == 0) {
                connection.write(head("", 10) + "01234");
                go.await();
            } else {
                connection.write(head("", 10) + "0123456789");
                connection.waitForTheEnd();
            }
        });
        try (backend;
                TestGateway gateway = TestGateway.start(document(backend));
                WireClient first = gateway.client().send(REQUEST);
                WireClient second = gateway.client();
                WireClient third = gateway.client()) {
            first.head();
            second.send(REQUEST).head();
            assertEquals("01234", second.bytes(5));
            go.countDown();

            assertEquals("", second.toTheEnd());
            assertEquals("0123456789", third.get("/a").body());
        }
    }

    @Test
    void whoWantsTheVariantThatIsComingHasItWhileItComes() {
        CountDownLatch go = new CountDownLatch(1);
        TestBackend backend = TestBackend.playing(connection -> {
            connection.request();
            connection.write(head("Vary: X-Kind\r\n", 10) + "01234");
            go.await();
            connection.write("56789");
            connection.waitForTheEnd();
        });
        try (backend;
                TestGateway gateway = TestGateway.start(document(backend));
                WireClient first = gateway.client().send(REQUEST);
                WireClient late = gateway.client()) {
            first.head();
            late.send(REQUEST).head();
            assertEquals("01234", late.bytes(5));
            go.countDown();

            assertEquals("56789", late.bytes(5));
            assertEquals(1, backend.requests().size());
        }
    }

    @Test
    void whoWantsAnotherVariantWaitsForThatOne() {
        CountDownLatch go = new CountDownLatch(1);
        TestBackend backend = TestBackend.playing(connection -> connection.answerAll(request -> {
            String kind = request.field("X-Kind").orElse("");
            wait(go);
            return head("Vary: X-Kind\r\n", kind.length()) + kind;
        }));
        CacheStores caches = new CacheStores();
        try (backend;
                TestGateway gateway = TestGateway.start(ports -> FakePorts.caching(ports, caches), document(backend))) {
            List<WireClient> clients = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                clients.add(gateway.client()
                        .send("GET /a HTTP/1.1\r\nHost: example.com\r\nX-Kind: k" + i % 2 + "\r\n\r\n"));
            }
            Await.until(
                    () -> "all but one wait", () -> caches.stats().getFirst().coalesced() == 19);
            go.countDown();
            for (int i = 0; i < 20; i++) {
                assertEquals("k" + i % 2, clients.get(i).answer().body());
                clients.get(i).close();
            }
            assertEquals(2, backend.requests().size());
        }
    }

    /** RFC 9111 §4, §5.2.2.5: whoever has waited for it has to ask for an answer of its own. */
    @Test
    void whatIsNotToBeStoredIsGivenToNobodyWhoWaits() {
        CountDownLatch go = new CountDownLatch(1);
        AtomicInteger asked = new AtomicInteger();
        TestBackend backend = TestBackend.playing(connection -> connection.answerAll(_ -> {
            String own = "own-" + asked.incrementAndGet();
            wait(go);
            return head("Cache-Control: no-store\r\n", own.length()) + own;
        }));
        CacheStores caches = new CacheStores();
        try (backend;
                TestGateway gateway = TestGateway.start(ports -> FakePorts.caching(ports, caches), document(backend))) {
            List<WireClient> clients = new ArrayList<>();
            for (int i = 0; i < 5; i++) {
                clients.add(gateway.client().send(REQUEST));
            }
            Await.until(() -> "four wait", () -> caches.stats().getFirst().coalesced() == 4);
            go.countDown();
            Set<String> bodies = new HashSet<>();
            for (WireClient client : clients) {
                bodies.add(client.answer().body());
                client.close();
            }
            assertEquals(5, bodies.size());
        }
    }

    @Test
    void aStaleResponseAfterAnErrorIsNoMiss() {
        String stale = "HTTP/1.1 200 OK\r\nCache-Control: max-age=60, stale-if-error=600\r\nAge: 70\r\n"
                + "Content-Length: 3\r\n\r\nold";
        String failure = "HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\n\r\n";
        AtomicReference<String> next = new AtomicReference<>(stale);
        TestBackend backend = TestBackend.answering(_ -> next.get());
        CacheStores caches = new CacheStores();
        try (backend;
                TestGateway gateway = TestGateway.start(ports -> FakePorts.caching(ports, caches), document(backend));
                WireClient client = gateway.client()) {
            client.send(REQUEST).answer();
            next.set(failure);
            assertEquals("old", client.send(REQUEST).answer().body());
            assertEquals(1, caches.stats().getFirst().stale());
            assertEquals(1, caches.stats().getFirst().misses());

            next.set(head("", 3) + "new");
            assertEquals("new", client.send(REQUEST).answer().body());
            Await.until(
                    () -> "the new response is a miss",
                    () -> caches.stats().getFirst().misses() == 2);
        }
    }

    @Test
    void whoAsksAfterAPurgeDoesNotGetWhatWasAskedForBefore() {
        CountDownLatch go = new CountDownLatch(1);
        AtomicInteger asked = new AtomicInteger();
        TestBackend backend = TestBackend.playing(connection -> {
            while (true) {
                connection.request();
                boolean first = asked.getAndIncrement() == 0;
                connection.write(head("Cache-Tag: t\r\n", 10) + (first ? "01234" : "new-new-ne"));
                if (first) {
                    go.await();
                    connection.write("56789");
                }
            }
        });
        CacheStores caches = new CacheStores();
        try (backend;
                TestGateway gateway = TestGateway.start(ports -> FakePorts.caching(ports, caches), document(backend));
                WireClient before = gateway.client().send(REQUEST);
                WireClient after = gateway.client()) {
            before.head();
            caches.purge(new Purge(Purge.Kind.TAG, "t"));

            assertEquals("new-new-ne", after.get("/a").body());
            go.countDown();
            assertEquals("0123456789", before.bytes(10));
            assertEquals("new-new-ne", after.get("/a").body());
            assertTrue(asked.get() >= 2);
        }
    }

    private static void wait(CountDownLatch go) {
        try {
            go.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
