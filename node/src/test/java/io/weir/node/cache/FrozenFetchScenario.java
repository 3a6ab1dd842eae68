package io.weir.node.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.PauseReports;
import io.weir.node.testkit.ProcessCluster;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/** Clients of three nodes have read half of a response when the node that fetches it is frozen. */
public final class FrozenFetchScenario {
    private static final int READERS = 30;
    private static final String PATH = "/halting";
    private static final String HALF = "0123456789abcdef".repeat(16 * 1024);
    private static final String DOCUMENT = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:@PORT@" }]
            upstreams: [{ name: origin, endpoints: ["%s"] }]
            policies: [{ name: cache, cache: { memory: 16MiB, max-entry: 1MiB, disk: { path: cache, size: 64MiB } } }]
            routes: [{ name: all, policies: [cache], to: origin }]
            """;

    private FrozenFetchScenario() {}

    public static void run(ProcessCluster cluster) {
        CountDownLatch rest = new CountDownLatch(1);
        List<WireClient> clients = new ArrayList<>();
        try (TestBackend origin = origin(rest)) {
            cluster.configure(DOCUMENT.formatted(origin.address()));
            CacheEndToEndTest.awaitOneCache(cluster, origin);
            long pauses = pauses(cluster);
            for (int i = 0; i < READERS; i++) {
                clients.add(new WireClient(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), cluster.dataPort(i % 3))));
            }
            for (int i = 0; i < READERS; i++) {
                clients.get(i).send("GET " + PATH + " HTTP/1.1\r\nHost: example.com\r\nX-Node: " + i % 3 + "\r\n\r\n");
            }
            for (WireClient client : clients) {
                assertThat(client.head().status()).isEqualTo(200);
                assertThat(client.bytes(HALF.length()).equals(HALF)).isTrue();
            }
            int fetching =
                    Integer.parseInt(fetches(origin).getFirst().field("X-Node").orElseThrow());

            cluster.signal(fetching, "STOP");
            try {
                for (int i = 0; i < READERS; i++) {
                    if (i % 3 != fetching) {
                        assertThat(clients.get(i).bytes(HALF.length()).equals(HALF))
                                .isTrue();
                    }
                }
                // A node rightly does without another one that the machine has paused.
                assertThat(fetches(origin)).hasSizeBetween(2, pauses(cluster) == pauses ? 2 : 3);
            } finally {
                cluster.signal(fetching, "CONT");
                rest.countDown();
                cluster.awaitReady(fetching);
            }
        } finally {
            clients.forEach(WireClient::close);
        }
    }

    /** Its first response to the path stops half way. */
    private static TestBackend origin(CountDownLatch rest) {
        AtomicBoolean halted = new AtomicBoolean();
        return TestBackend.playing(connection -> {
            while (true) {
                String target = connection.request().target();
                if (target.equals(PATH)) {
                    connection.write(CacheEndToEndTest.HEAD + 2 * HALF.length() + "\r\n\r\n" + HALF);
                    if (!halted.getAndSet(true)) {
                        rest.await();
                    }
                    connection.write(HALF);
                } else {
                    connection.write(CacheEndToEndTest.response(target));
                }
            }
        });
    }

    private static List<WireMessage> fetches(TestBackend origin) {
        return CacheEndToEndTest.asked(origin, PATH);
    }

    private static long pauses(ProcessCluster cluster) {
        return IntStream.range(0, 3)
                .boxed()
                .flatMap(node -> new PauseReports(cluster.log(node)).next().stream())
                .filter(pause -> !pause.isolated())
                .count();
    }
}
