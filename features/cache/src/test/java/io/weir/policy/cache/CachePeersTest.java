package io.weir.policy.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weir.node.testkit.CacheCircle;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.Caches.Purge;
import io.weir.policy.api.testkit.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Three nodes whose caches know each other, over real sockets. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class CachePeersTest {
    private static final String REQUEST = "GET /a HTTP/1.1\r\nHost: example.com\r\n\r\n";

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
        return "HTTP/1.1 200 OK\r\nCache-Control: max-age=60\r\n" + fields + "Content-Length: " + body.length()
                + "\r\n\r\n" + body;
    }

    private static CacheCircle circle(TestBackend backend) {
        return new CacheCircle(document(backend), "n1", "n2", "n3");
    }

    private static WireMessage get(CacheCircle.Node node, String fields) {
        try (WireClient client = node.gateway().client()) {
            return client.get("/a", fields);
        }
    }

    private static String status(WireMessage response) {
        return response.field("Cache-Status").orElse("");
    }

    @Test
    void whatTheOwnerHasTheOthersHaveFromIt() {
        try (TestBackend backend = TestBackend.answering(_ -> answer("Age: 7\r\nX-Own: 1\r\n", "hello"));
                CacheCircle circle = circle(backend)) {
            List<CacheCircle.Node> ranking = circle.ranking("/a", "all");
            get(ranking.get(0), "");
            WireMessage other = get(ranking.get(1), "");
            WireMessage again = get(ranking.get(1), "");

            assertEquals("hello", other.body());
            assertEquals("weir; fwd=uri-miss; fwd-status=200; stored; detail=peer-hit", status(other));
            assertEquals("7", other.field("Age").orElse(""));
            assertEquals("1", other.field("X-Own").orElse(""));
            assertEquals("1.1 weir", other.field("Via").orElse(""));
            assertTrue(other.field("Weir-Peer").isEmpty());
            assertEquals("weir; hit; ttl=53", status(again));
            assertEquals(1, backend.requests().size());
        }
    }

    @Test
    void whatAnotherHasFetchedTheOwnerHasAsWell() {
        try (TestBackend backend = TestBackend.answering(_ -> answer("", "hello"));
                CacheCircle circle = circle(backend)) {
            List<CacheCircle.Node> ranking = circle.ranking("/a", "all");
            WireMessage first = get(ranking.get(1), "");
            WireMessage third = get(ranking.get(2), "");
            WireMessage owner = get(ranking.get(0), "");

            assertEquals("weir; fwd=uri-miss; fwd-status=200; stored", status(first));
            assertEquals("hello", third.body());
            assertEquals("hello", owner.body());
            assertEquals(1, backend.requests().size());
        }
    }

    @Test
    void threeHundredClientsOnThreeNodesAskTheOriginOnce() {
        CountDownLatch go = new CountDownLatch(1);
        TestBackend backend = TestBackend.playing(connection -> connection.answerAll(_ -> {
            await(go);
            return answer("", "hello".repeat(10_000));
        }));
        try (backend;
                CacheCircle circle = circle(backend)) {
            List<WireClient> clients = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                circle.nodes()
                        .forEach(node -> clients.add(node.gateway().client().send(REQUEST)));
            }
            Await.until(() -> "the origin is asked", () -> backend.requests().size() == 1);
            go.countDown();
            for (WireClient client : clients) {
                assertEquals("hello".repeat(10_000), client.answer().body());
                client.close();
            }
            assertEquals(1, backend.requests().size());
        }
    }

    @ParameterizedTest(name = "number {0} of the ranking fetches, and ends: {1}")
    @CsvSource({"0, who owns it", "1, who was told to by the owner", "2, likewise"})
    void whereTheFillingNodeEndsOneOtherFetchesForAll(int filling, String reason) {
        CountDownLatch go = new CountDownLatch(1);
        TestBackend backend = TestBackend.playing(connection -> connection.answerAll(_ -> {
            await(go);
            return answer("", "hello".repeat(10_000));
        }));
        try (backend;
                CacheCircle circle = circle(backend)) {
            List<CacheCircle.Node> ranking = new ArrayList<>(circle.ranking("/a", "all"));
            CacheCircle.Node ending = ranking.remove(filling);
            WireClient first = ending.gateway().client().send(REQUEST);
            Await.until(() -> "the origin is asked", () -> backend.requests().size() == 1);
            long began = System.nanoTime();
            List<WireClient> clients = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                clients.add(ranking.get(i % 2).gateway().client().send(REQUEST));
            }
            ending.close();
            first.close();
            Await.until(
                    () -> "another asks the origin", () -> backend.requests().size() >= 2);
            // Who has waited for 3 s asks as well: on a machine that is so slow there may be more.
            boolean patient = System.nanoTime() - began < 2_500_000_000L;
            go.countDown();
            for (WireClient client : clients) {
                assertEquals("hello".repeat(10_000), client.answer().body());
                client.close();
            }
            assertTrue(backend.requests().size() == 2 || !patient, reason);
        }
    }

    @Test
    void theVariantIsThatOfTheClientsRequest() {
        TestBackend backend = TestBackend.answering(
                request -> answer("Vary: X-Kind\r\n", request.field("X-Kind").orElse("none")));
        try (backend;
                CacheCircle circle = circle(backend)) {
            for (int round = 0; round < 2; round++) {
                circle.nodes().forEach(node -> {
                    assertEquals("a", get(node, "X-Kind: a\r\n").body());
                    assertEquals("b", get(node, "X-Kind: b\r\n").body());
                });
            }
            assertEquals(2, backend.requests().size());
        }
    }

    @Test
    void credentialsMakeVariantsAndStayOnTheirNode() {
        TestBackend backend = TestBackend.answering(
                request -> answer("Vary: Cookie\r\n", request.field("Cookie").orElse("none")));
        try (backend;
                CacheCircle circle = circle(backend)) {
            circle.nodes().forEach(node -> {
                assertEquals("who=a", get(node, "Cookie: who=a\r\n").body());
                assertEquals("who=b", get(node, "Cookie: who=b\r\n").body());
                assertEquals("none", get(node, "").body());
            });
        }
    }

    @Test
    void noNodeSharesAPageBetweenVisitorsAndUsers() {
        try (TestBackend backend = TestBackend.answering(CachePeersTest::page);
                CacheCircle circle = circle(backend)) {
            for (String cookie : List.of("who=a", "", "who=b", "")) {
                for (CacheCircle.Node node : circle.ranking("/a", "all")) {
                    assertEquals(
                            "for " + cookie,
                            get(node, cookie.isEmpty() ? "" : "Cookie: " + cookie + "\r\n")
                                    .body());
                }
            }
            assertEquals(3 + 1 + 3, backend.requests().size());
        }
    }

    @Test
    void concurrentRequestsDoNotGetThePageOfAUser() {
        CountDownLatch release = new CountDownLatch(1);
        TestBackend backend = TestBackend.answering(request -> {
            Await.until(() -> "the release", () -> release.getCount() == 0);
            return page(request);
        });
        try (backend;
                CacheCircle circle = new CacheCircle(document(backend), "n1");
                WireClient ann =
                        circle.ranking("/a", "all").getFirst().gateway().client();
                WireClient bob =
                        circle.ranking("/a", "all").getFirst().gateway().client();
                WireClient visitor =
                        circle.ranking("/a", "all").getFirst().gateway().client()) {
            ann.send(REQUEST.replace("\r\n\r\n", "\r\nCookie: who=a\r\n\r\n"));
            Await.until(() -> "the first request", () -> backend.requests().size() == 1);
            bob.send(REQUEST.replace("\r\n\r\n", "\r\nCookie: who=b\r\n\r\n"));
            visitor.send(REQUEST);
            Await.until(
                    () -> "a waiting request",
                    () -> circle.ranking("/a", "all")
                                    .getFirst()
                                    .caches()
                                    .stats()
                                    .getFirst()
                                    .coalesced()
                            > 0);
            release.countDown();

            assertEquals("for who=a", ann.answer().body());
            assertEquals("for who=b", bob.answer().body());
            assertEquals("for ", visitor.answer().body());
        }
    }

    private static String page(WireMessage request) {
        return answer("", "for " + request.field("Cookie").orElse(""))
                .replace("Cache-Control: max-age=60", "Last-Modified: Mon, 01 Jan 2024 00:00:00 GMT");
    }

    @Test
    void whatIsNotFitIsForwardedByEachNode() {
        TestBackend backend = TestBackend.answering(
                _ -> "HTTP/1.1 200 OK\r\nCache-Control: no-store\r\nContent-Length: 3\r\n\r\nown");
        try (backend;
                CacheCircle circle = circle(backend)) {
            circle.nodes().forEach(node -> assertEquals("own", get(node, "").body()));
            circle.nodes().forEach(node -> assertEquals("own", get(node, "").body()));

            assertEquals(6, backend.requests().size());
        }
    }

    @Test
    void aNodeWhoseOwnerIsGoneAsksTheNextOne() {
        try (TestBackend backend = TestBackend.answering(_ -> answer("", "hello"));
                CacheCircle circle = circle(backend)) {
            List<CacheCircle.Node> ranking = circle.ranking("/a", "all");
            ranking.get(0).close();

            assertEquals("hello", get(ranking.get(2), "").body());
            assertEquals("hello", get(ranking.get(1), "").body());
            assertEquals(1, backend.requests().size());
        }
    }

    @Test
    void theNextNodeDecidesForAnOwnerThatIsLeaving() {
        try (TestBackend backend = TestBackend.answering(_ -> answer("", "hello"));
                CacheCircle circle = circle(backend)) {
            List<CacheCircle.Node> ranking = circle.ranking("/a", "all");
            ranking.get(0).caches().leave();
            get(ranking.get(2), "");
            Await.until(
                    () -> "the next node has a copy",
                    () -> status(get(ranking.get(1), "Cache-Control: only-if-cached\r\n"))
                            .startsWith("weir; hit"));

            assertEquals(1, backend.requests().size());
        }
    }

    @Test
    void anOwnerThatMissedAPurgeIsNotBelieved() {
        AtomicInteger version = new AtomicInteger();
        try (TestBackend backend = TestBackend.answering(_ -> answer("Cache-Tag: t\r\n", "v" + version.get()));
                CacheCircle circle = circle(backend)) {
            List<CacheCircle.Node> ranking = circle.ranking("/a", "all");
            get(ranking.get(0), "");
            version.set(1);
            ranking.get(1).caches().purge("p1", new Purge(Purge.Kind.TAG, "t"));

            assertEquals("v1", get(ranking.get(1), "").body());
            ranking.get(0).caches().purge("p1", new Purge(Purge.Kind.TAG, "t"));
            assertEquals("v1", get(ranking.get(0), "").body());
            ranking.get(2).caches().purge("p1", new Purge(Purge.Kind.TAG, "t"));
            int before = backend.requests().size();
            assertEquals("v1", get(ranking.get(2), "").body());
            assertEquals(before, backend.requests().size(), "what was fetched after the purge is shared");
        }
    }

    @Test
    void aConditionBetweenNodesRenewsWhatIsStale() {
        TestBackend backend = TestBackend.answering(_ -> answer("ETag: \"e\"\r\n", "hello"));
        try (backend;
                CacheCircle circle = circle(backend)) {
            List<CacheCircle.Node> ranking = circle.ranking("/a", "all");
            get(ranking.get(1), "");
            get(ranking.get(1), "Cache-Control: no-cache\r\n");

            assertEquals("hello", get(ranking.get(2), "").body());
            assertEquals("hello", get(ranking.get(0), "").body());
            assertEquals(2, backend.requests().size());
        }
    }

    @Test
    void aClientsOwnConditionIsAnsweredFromWhatAnotherNodeHas() {
        try (TestBackend backend = TestBackend.answering(_ -> answer("ETag: \"e\"\r\n", "hello"));
                CacheCircle circle = circle(backend)) {
            List<CacheCircle.Node> ranking = circle.ranking("/a", "all");
            get(ranking.get(0), "");

            assertEquals(304, get(ranking.get(1), "If-None-Match: \"e\"\r\n").status());
            assertEquals("ell", get(ranking.get(2), "Range: bytes=1-3\r\n").body());
            assertEquals(1, backend.requests().size());
        }
    }

    @Test
    void whatAnUnsafeMethodChangesIsNotTakenFromOthersForAWhile() {
        AtomicInteger version = new AtomicInteger();
        try (TestBackend backend = TestBackend.answering(_ -> answer("", "v" + version.get()));
                CacheCircle circle = circle(backend)) {
            List<CacheCircle.Node> ranking = circle.ranking("/a", "all");
            circle.nodes().forEach(node -> get(node, ""));
            try (WireClient client = ranking.get(1).gateway().client()) {
                client.send("POST /a HTTP/1.1\r\nHost: example.com\r\nContent-Length: 0\r\n\r\n")
                        .answer();
            }
            version.set(1);

            assertEquals("v1", get(ranking.get(1), "").body(), "the owner has not heard of it");
            assertEquals("v0", get(ranking.get(0), "").body());
            ranking.get(0).caches().changed("example.com/a");
            assertEquals("v1", get(ranking.get(0), "").body());
        }
    }

    @Test
    void strangersAreTurnedAway() {
        try (TestBackend backend = TestBackend.answering(_ -> answer("", "hello"));
                CacheCircle circle = circle(backend)) {
            CacheCircle.Node node = circle.ranking("/a", "all").getFirst();
            get(node, "");
            try (WireClient stranger = new WireClient(node.door())) {
                WireMessage without = stranger.get("/a");
                WireMessage wrong = stranger.get("/a", "weir-peer: x\r\nweir-peer-ask: ask.......\r\n");

                assertEquals(403, without.status());
                assertEquals("not-a-peer", without.problem());
                assertEquals(403, wrong.status());
                assertFalse(wrong.body().contains("hello"));
            }
        }
    }

    private static void await(CountDownLatch go) {
        try {
            go.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
