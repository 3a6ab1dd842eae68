package io.weir.node.app;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.NodeCluster;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/**
 * Counts what three nodes do after their traffic has ended. Time is measured in the runs of a timer of each
 * node, so a slow machine changes nothing. A feature should need no new entry here.
 */
final class IdleScenario {
    private static final int NODES = 3;
    private static final Pattern COUNTER = Pattern.compile(
            "^weir_(?:timer_runs|cluster_messages_sent)_total\\{\\w+=\"(.*)\"} (.*)$", Pattern.MULTILINE);

    /** Runs once a second. */
    private static final String CLOCK = "start-file";

    private static final int WINDOW = 10;

    /** The most runs of a timer, and messages of a type, of one node in a window. They are about twice the usual numbers. */
    private static final Map<String, Integer> ALLOWED = Map.ofEntries(
            entry("event-loop-timeouts", 100 * Runtime.getRuntime().availableProcessors()),
            entry("health-probes", 4),
            entry("replicated-changes", 4),
            entry("health-digest", 2),
            entry("HealthMessage.Digest", 2),
            // The heartbeats of the leader, and the replies
            entry("LogMessage", 44),
            entry("session-expiry", 4),
            entry("alerts", 10),
            // The election for alerts, and the callers of API versions after the start
            entry("CallMessage.Call", 2),
            entry("CallMessage.Part", 2),
            // Liveness of the nodes
            entry("pause-detector", 400),
            entry("overload", 200),
            entry("edge-heartbeat", 50),
            entry("edge-nodes", 50),
            entry("edge-values", 20),
            // At most every 30 s, or once after the traffic
            entry("vault", 1),
            entry("ticket-keys", 1),
            entry("expired-entries", 1),
            entry("session-file", 1),
            entry("usage-compaction", 1),
            entry("version-callers-copy", 1));

    /** Of all types together. */
    private static final int MAX_MESSAGES_OF_PEKKO = 400;

    private static final String CONFIGURATION = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:@PORT@" }]
            upstreams:
              - name: app
                endpoints: ["%s"]
                health: { active: { tcp: true, interval: 5s } }
                sticky: { key: "header:X-Session" }
            policies: [{ name: fair, rate-limit: { key: address, rate: 1000/s } }]
            alerts: [{ name: failing, when: "errors(app) > 50%% for 1h", to: { webhook: "file:%s" } }]
            routes:
              - { name: broken, match: { path: /broken }, respond: { status: 500 } }
              - { name: app, policies: [fair], to: app }
            """;

    /** Call it first: other scenarios leave timers and errors behind. */
    void run(NodeCluster cluster, Path folder) throws IOException {
        try (TestBackend backend = TestBackend.saying("ok")) {
            Path hook = Files.writeString(folder.resolve("hook"), "http://" + backend.address() + "/hook");
            cluster.configure(CONFIGURATION.formatted(backend.address(), hook));
            IntStream.range(0, NODES).forEach(node -> send(cluster, node));

            List<String> excess = new ArrayList<>();
            Await.until(() -> "a quiet window; the last one had " + excess, () -> {
                excess.clear();
                excess.addAll(excessOfNextWindow(cluster));
                return excess.isEmpty();
            });

            // The timers of actors count no runs, but are listed.
            for (JsonNode task : DataFormat.JSON
                    .mapper()
                    .readTree(cluster.get(0, "/v1/diagnostics"))
                    .path("periodic")) {
                String name = task.path("name").asString();
                assertThat(ALLOWED.containsKey(name) || counts(cluster, 0).getOrDefault(name, 0L) > 0)
                        .as("the timer %s is known", name)
                        .isTrue();
            }
            assertThat(cluster.get(NODES - 1, "/v1/errors")).contains("\"count\":" + NODES);
        }
    }

    private static void send(NodeCluster cluster, int node) {
        try (WireClient client =
                new WireClient(new InetSocketAddress(InetAddress.getLoopbackAddress(), cluster.dataPort(node)))) {
            assertThat(client.get("/", "X-Session: " + node + "\r\n").status()).isEqualTo(200);
            assertThat(client.get("/broken").status()).isEqualTo(500);
        }
    }

    private static List<String> excessOfNextWindow(NodeCluster cluster) {
        List<Map<String, Long>> before = IntStream.range(0, NODES)
                .mapToObj(node -> counts(cluster, node))
                .toList();
        long end = before.getFirst().getOrDefault(CLOCK, 0L) + WINDOW;
        while (counts(cluster, 0).getOrDefault(CLOCK, 0L) < end) {
            Await.sleep(500);
        }
        List<String> excess = new ArrayList<>();
        for (int node = 0; node < NODES; node++) {
            Map<String, Long> window = new TreeMap<>(counts(cluster, node));
            before.get(node).forEach((name, count) -> window.merge(name, -count, Long::sum));
            window.remove(CLOCK);
            for (Map.Entry<String, Long> count : window.entrySet()) {
                int allowed = count.getKey().equals("pekko")
                        ? MAX_MESSAGES_OF_PEKKO
                        : ALLOWED.getOrDefault(count.getKey(), 0);
                if (count.getValue() > allowed) {
                    excess.add("node " + node + ": " + count + " (expected at most " + allowed + ")");
                }
            }
        }
        return excess;
    }

    private static Map<String, Long> counts(NodeCluster cluster, int node) {
        return COUNTER.matcher(cluster.get(node, "/metrics"))
                .results()
                .collect(Collectors.toMap(
                        found -> found.group(1).startsWith("pekko.") ? "pekko" : found.group(1),
                        found -> (long) Double.parseDouble(found.group(2)),
                        Long::sum));
    }
}
