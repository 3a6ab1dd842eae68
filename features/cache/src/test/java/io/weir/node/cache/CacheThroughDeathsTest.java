package io.weir.node.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weir.node.testkit.CacheCircle;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Three nodes whose caches know each other, of which one dies or says nothing, or whose backend is slow; over real sockets. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class CacheThroughDeathsTest {
    private static final String REQUEST = "GET /a HTTP/1.1\r\nHost: example.com\r\n\r\n";
    private static final String HALF = "0123456789abcdef".repeat(4 * 1024); // 64 KiB

    /** Of one node to another. */
    private static final int CONNECTIONS = 512;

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

    private static CacheCircle circle(TestBackend backend) {
        return new CacheCircle(document(backend), "n1", "n2", "n3");
    }

    private static String head(String fields, int length) {
        return "HTTP/1.1 200 OK\r\nCache-Control: max-age=60\r\n" + fields + "Content-Length: " + length + "\r\n\r\n";
    }

    /** Sends half of its first answer, and the rest when it is let; all others whole, with other fields. */
    private static TestBackend halting(CountDownLatch go, String first, String others) {
        AtomicInteger asked = new AtomicInteger();
        return TestBackend.playing(connection -> {
            while (true) {
                connection.request();
                if (asked.getAndIncrement() == 0) {
                    connection.write(head(first, 2 * HALF.length()) + HALF);
                    go.await();
                    connection.write(HALF);
                } else {
                    connection.write(head(others, 2 * HALF.length()) + HALF + HALF);
                }
            }
        });
    }

    /** Clients of these nodes, each of which has read a half. */
    private static List<WireClient> readers(CacheCircle.Node... nodes) {
        List<WireClient> readers = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            for (CacheCircle.Node node : nodes) {
                readers.add(node.gateway().client().send(REQUEST));
            }
        }
        for (WireClient reader : readers) {
            assertEquals(200, reader.head().status());
            assertEquals(HALF, reader.bytes(HALF.length()));
        }
        return readers;
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource(delimiter = '|', textBlock = """
            ETag: "e"                                     | proves that the rest is the same
            Last-Modified: Thu, 01 Jan 2026 00:00:00 GMT  | does as well, being long ago
            """)
    void whoHasReadAPartGoesOnWhenTheNodeThatFetchesDies(String validator, String reason) {
        CountDownLatch go = new CountDownLatch(1);
        String fields = validator + "\r\n";
        try (TestBackend backend = halting(go, fields, fields);
                CacheCircle circle = circle(backend)) {
            List<CacheCircle.Node> ranking = circle.ranking("/a", "all");
            WireClient fetching = ranking.get(1).gateway().client().send(REQUEST);
            fetching.head();
            List<WireClient> readers = readers(ranking.get(0), ranking.get(2));
            ranking.get(1).close();
            fetching.close();

            for (WireClient reader : readers) {
                assertEquals(HALF, reader.bytes(HALF.length()), reason);
                reader.close();
            }
            assertEquals(2, backend.requests().size());
            go.countDown();
        }
    }

    @Test
    void whoHasReadAPartGoesOnWithWhatTheFetchingNodeHasWhenTheOwnerDies() {
        CountDownLatch go = new CountDownLatch(1);
        try (TestBackend backend = halting(go, "ETag: \"e\"\r\n", "");
                CacheCircle circle = circle(backend)) {
            List<CacheCircle.Node> ranking = circle.ranking("/a", "all");
            WireClient fetching = ranking.get(1).gateway().client().send(REQUEST);
            fetching.head();
            List<WireClient> readers = readers(ranking.get(2));
            ranking.get(0).close();
            go.countDown();

            for (WireClient reader : readers) {
                assertEquals(HALF, reader.bytes(HALF.length()));
                reader.close();
            }
            assertEquals(HALF + HALF, fetching.bytes(2 * HALF.length()));
            fetching.close();
            assertEquals(1, backend.requests().size());
        }
    }

    @ParameterizedTest(name = "{0}, then {1}: {2}")
    @CsvSource(delimiter = '|', textBlock = """
            ETag: "e"    | ETag: "f"    | it is something else now
            ETag: W/"e"  | ETag: W/"e"  | it means the same, but may have other bytes
            X-No: tag    | X-No: tag    | nobody says that it is the same
            """)
    void whereTheRestMayBeOfSomethingElseTheResponseIsCutOff(String first, String others, String reason) {
        CountDownLatch go = new CountDownLatch(1);
        try (TestBackend backend = halting(go, first + "\r\n", others + "\r\n");
                CacheCircle circle = circle(backend)) {
            List<CacheCircle.Node> ranking = circle.ranking("/a", "all");
            WireClient fetching = ranking.get(1).gateway().client().send(REQUEST);
            fetching.head();
            List<WireClient> readers = readers(ranking.get(0), ranking.get(2));
            ranking.get(1).close();
            fetching.close();

            for (WireClient reader : readers) {
                assertEquals("", reader.toTheEnd(), reason);
                reader.close();
            }
            go.countDown();
        }
    }

    @Test
    void aBackendThatTakesLongIsAskedOnceForClientsOfAllNodes() {
        CountDownLatch go = new CountDownLatch(1);
        TestBackend backend = TestBackend.playing(connection -> {
            connection.request();
            go.await(8, TimeUnit.SECONDS); // nobody lets it: so slow it is
            connection.write(head("", HALF.length()) + HALF);
            connection.waitForTheEnd();
        });
        try (backend;
                CacheCircle circle = circle(backend)) {
            List<WireClient> clients = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                circle.nodes()
                        .forEach(node -> clients.add(node.gateway().client().send(REQUEST)));
            }
            for (WireClient client : clients) {
                assertEquals(HALF, client.answer().body());
                client.close();
            }
            assertEquals(1, backend.requests().size());
        }
    }

    @Test
    void aBackendThatPausesWithinItsResponseIsNotTakenForADeadNode() {
        CountDownLatch go = new CountDownLatch(1);
        AtomicInteger asked = new AtomicInteger();
        TestBackend backend = TestBackend.playing(connection -> {
            connection.request();
            connection.write(head("", 2 * HALF.length()) + HALF);
            if (asked.getAndIncrement() == 0) {
                go.await(5, TimeUnit.SECONDS);
            }
            connection.write(HALF);
            connection.waitForTheEnd();
        });
        try (backend;
                CacheCircle circle = circle(backend)) {
            List<CacheCircle.Node> ranking = circle.ranking("/a", "all");
            WireClient fetching = ranking.get(1).gateway().client().send(REQUEST);
            fetching.head();
            for (WireClient reader : readers(ranking.get(0), ranking.get(2))) {
                assertTrue(reader.bytes(HALF.length()).equals(HALF));
                reader.close();
            }
            fetching.close();
            assertEquals(1, backend.requests().size());
        }
    }

    /** In the place of a node: takes connections, and says nothing more than {@code begun}. */
    private static TestBackend frozen(String begun) {
        return TestBackend.playing(connection -> {
            WireMessage question = connection.request();
            if (!question.field("weir-peer-ask").orElse("").equals("alive")) {
                connection.write(begun);
            }
            connection.waitForTheEnd();
        });
    }

    @ParameterizedTest(name = "it has said {0}")
    @CsvSource({"nothing", "a part"})
    void aNodeThatIsFrozenIsDoneWithout(String said) {
        String begun = "HTTP/1.1 200 OK\r\nweir-peer: hit \r\nAge: 0\r\nCache-Control: max-age=60\r\nETag: \"e\"\r\n"
                + "Content-Length: " + 2 * HALF.length() + "\r\n\r\n" + HALF;
        try (TestBackend backend =
                        TestBackend.answering(_ -> head("ETag: \"e\"\r\n", 2 * HALF.length()) + HALF + HALF);
                TestBackend owner = frozen(said.equals("nothing") ? "" : begun);
                CacheCircle circle = circle(backend)) {
            List<CacheCircle.Node> ranking = circle.ranking("/a", "all");
            ranking.get(0).stand(new InetSocketAddress("127.0.0.1", owner.port()));
            try (WireClient client = ranking.get(2).gateway().client();
                    WireClient other = ranking.get(1).gateway().client()) {
                long began = System.nanoTime();
                assertEquals(HALF + HALF, client.get("/a").body());
                long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began);
                assertTrue(seconds >= 2, "it was asked first");
                assertEquals(HALF + HALF, other.get("/a").body());
            }
            assertEquals(1, backend.requests().size());
        }
    }

    @Test
    void aNodeIsNotTakenForDeadWhereAllConnectionsToItAreInUse() throws InterruptedException {
        CountDownLatch go = new CountDownLatch(1);
        TestBackend owner = TestBackend.playing(connection -> {
            while (connection.request().field("weir-peer-ask").orElse("").equals("alive")) {
                connection.write("HTTP/1.1 204 No Content\r\nweir-peer: alive\r\n\r\n");
            }
            connection.write("HTTP/1.1 200 OK\r\nweir-peer: hit \r\nAge: 0\r\nCache-Control: max-age=60\r\n"
                    + "Content-Length: 10\r\n\r\n01234");
            go.await();
            connection.write("56789");
            connection.waitForTheEnd();
        });
        try (TestBackend backend = TestBackend.answering(_ -> head("", 10) + "0123456789");
                owner;
                CacheCircle circle = circle(backend)) {
            List<CacheCircle.Node> ranking = circle.ranking("/a", "all");
            ranking.get(0).stand(new InetSocketAddress("127.0.0.1", owner.port()));
            List<WireClient> clients = new ArrayList<>();
            for (int i = 0; clients.size() < CONNECTIONS; i++) {
                if (circle.ranking("/" + i, "all").get(0).equals(ranking.get(0))) {
                    WireClient client = ranking.get(1).gateway().client();
                    clients.add(client.send("GET /" + i + " HTTP/1.1\r\nHost: example.com\r\n\r\n"));
                    client.head();
                    assertEquals("01234", client.bytes(5));
                }
            }
            go.await(3, TimeUnit.SECONDS); // so long nothing comes, and nobody can be asked why
            go.countDown();
            for (WireClient client : clients) {
                assertEquals("56789", client.bytes(5));
                client.close();
            }
        }
    }

    @Test
    void whatIsStaleIsRefreshedOnceForAllNodes() {
        CountDownLatch go = new CountDownLatch(1);
        AtomicInteger stale = new AtomicInteger(1);
        TestBackend backend = TestBackend.playing(connection -> connection.answerAll(_ -> {
            boolean old = stale.get() == 1;
            if (!old) {
                await(go);
            }
            return "HTTP/1.1 200 OK\r\nCache-Control: max-age=60, stale-while-revalidate=600\r\nAge: "
                    + (old ? 70 : 0) + "\r\nETag: \"" + (old ? "old" : "new") + "\"\r\nContent-Length: 3\r\n\r\n"
                    + (old ? "old" : "new");
        }));
        try (backend;
                CacheCircle circle = circle(backend)) {
            circle.nodes().forEach(node -> assertEquals("old", get(node).body()));
            int before = backend.requests().size();
            stale.set(0);
            circle.nodes().forEach(node -> {
                WireMessage given = get(node);
                assertEquals("old", given.body());
                assertTrue(given.field("Cache-Status").orElse("").startsWith("weir; hit; ttl=-"));
            });
            until("it is refreshed", () -> backend.requests().size() == before + 1);
            go.countDown();
            circle.nodes()
                    .forEach(node -> until("all have it", () -> get(node).body().equals("new")));

            assertEquals(before + 1, backend.requests().size());
        }
    }

    private static void until(String what, BooleanSupplier condition) {
        Await.until(() -> what, condition);
    }

    private static WireMessage get(CacheCircle.Node node) {
        try (WireClient client = node.gateway().client()) {
            return client.get("/a");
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
