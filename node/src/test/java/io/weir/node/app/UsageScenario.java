package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.NodeCluster;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.hash.Sha256;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three nodes: a report by consumer from any node equals what the backend has counted. */
final class UsageScenario {
    private static final int CONSUMERS = 50;
    private static final String DOCUMENT = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:@PORT@" }]
            upstreams: [{ name: app, endpoints: ["%s"] }]
            policies: [{ name: keys, authenticate: { any-of: [{ api-key: { query: key } }] } }]
            routes: [{ name: counted, policies: [keys], to: app }]
            consumers: [%s]
            """;

    void run(NodeCluster cluster) {
        String consumers = IntStream.range(0, CONSUMERS)
                .mapToObj(i -> "{ name: c" + i + ", api-keys: [{ sha256: '" + Sha256.hex("key-" + i) + "' }] }")
                .collect(Collectors.joining(", "));
        try (TestBackend backend = TestBackend.saying("ok")) {
            cluster.configure(DOCUMENT.formatted(backend.address(), consumers));
            IntStream.range(0, 3).forEach(node -> send(cluster, node));
            IntStream.range(0, 3).forEach(node -> awaitEqual(cluster, node, backend));

            cluster.node(2).kill();
            awaitEqual(cluster, 0, backend);
            cluster.startAgain(2);
            send(cluster, 2);
            send(cluster, 1);
            cluster.node(1).terminate();
            awaitEqual(cluster, 0, backend);
            awaitEqual(cluster, 2, backend);
        }
    }

    private static void send(NodeCluster cluster, int node) {
        Random random = new Random(node);
        try (WireClient client =
                new WireClient(new InetSocketAddress(InetAddress.getLoopbackAddress(), cluster.dataPort(node)))) {
            for (int i = 0; i < 200; i++) {
                assertThat(client.get("/?key=key-" + random.nextInt(CONSUMERS)).status())
                        .isEqualTo(200);
            }
        }
    }

    private static void awaitEqual(NodeCluster cluster, int node, TestBackend backend) {
        Map<String, Long> counted = backend.requests().stream()
                .collect(Collectors.groupingBy(
                        request -> request.field("X-Consumer-Name").orElseThrow(), Collectors.counting()));
        assertThat(counted).hasSize(CONSUMERS);
        Await.until(
                () -> reported(cluster, node) + " becomes " + counted,
                () -> reported(cluster, node).equals(counted));
    }

    private static Map<String, Long> reported(NodeCluster cluster, int node) {
        return cluster.get(node, "/v1/usage?by=consumer&route=counted&format=csv")
                .lines()
                .skip(1)
                .map(line -> line.split(",", 3))
                .collect(Collectors.toMap(cells -> cells[0], cells -> Long.parseLong(cells[1])));
    }
}
