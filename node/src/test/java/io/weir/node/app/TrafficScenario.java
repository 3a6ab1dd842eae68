package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.app.demo.DemoBackend;
import io.weir.node.testkit.Admissions;
import io.weir.node.testkit.Answer;
import io.weir.node.testkit.Hammer;
import io.weir.node.testkit.JsonText;
import io.weir.node.testkit.KeepAliveClient;
import io.weir.node.testkit.NodeCluster;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Three nodes and three backends: clients notice neither a crash nor a change. */
final class TrafficScenario {
    private static final int CLIENTS = 12;
    /** Several, so that the node that is killed owns some. */
    private static final int KEYS = 4;
    /** Rate and burst of the limit. */
    private static final int RATE = 20;

    /** Before and after each event. */
    private static final int RESPONSES = 300;

    private static final String DOCUMENT = """
            weir: 1
            listeners:
              - { name: public, address: "127.0.0.1:@PORT@" }
            upstreams:
              - name: plain
                endpoints: [@ENDPOINTS@]
                balance: round-robin
                health: { active: { path: /healthz, interval: 500ms, timeout: 400ms } }
                retry: { attempts: 2, on: [connect-failure, reset], budget: 50% }
              - name: sticky
                endpoints: [@ENDPOINTS@]
                sticky: { learned: "header:X-Session", idle: 30m }
                health: { active: { path: /healthz, interval: 500ms, timeout: 400ms } }
            policies:
              - { name: per-client, rate-limit: { key: "header:X-Client", rate: 20/s, burst: 20 } }
            routes:
              - { name: limited, match: { path: /limited }, policies: [per-client], respond: { status: 200 } }
              - { name: plain, match: { path: /plain/** }, to: plain }
              - { name: sticky, match: { path: /sticky/** }, to: sticky }
              - { name: note, match: { path: /note }, respond: { status: 200, body: "@NOTE@" } }
            """;

    private final List<DemoBackend> backends = new ArrayList<>();
    private String document = DOCUMENT;

    void run(NodeCluster cluster) throws IOException {
        try {
            startBackends();
            cluster.configure(document.replace("@NOTE@", "one"));
            List<Integer> ports =
                    IntStream.range(0, 3).mapToObj(cluster::dataPort).toList();
            ports.forEach(TrafficScenario::awaitBackends);

            aKilledBackendCostsNothing(ports);
            aNewDocumentCostsNothing(cluster, ports);
            sessionsAndLimitsOutliveANode(cluster, ports);
        } finally {
            backends.forEach(DemoBackend::close);
        }
    }

    private void startBackends() throws IOException {
        List<String> endpoints = new ArrayList<>();
        for (String name : List.of("b1", "b2", "b3")) {
            DemoBackend backend = DemoBackend.start(name, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            backends.add(backend);
            endpoints.add("\"127.0.0.1:" + backend.port() + "\"");
        }
        document = DOCUMENT.replace("@ENDPOINTS@", String.join(", ", endpoints));
    }

    private void aKilledBackendCostsNothing(List<Integer> ports) {
        Hammer hammer = hammer(ports);
        try (hammer) {
            awaitResponses(hammer, RESPONSES);
            backends.getFirst().close();
            awaitResponses(hammer, 3 * RESPONSES);
        }
        // The backend writes head and body separately. No proxy can retry a response whose head it has passed on.
        assertThat(hammer.failures())
                .hasSizeLessThanOrEqualTo(CLIENTS)
                .allSatisfy(failure -> assertThat(failure.reason()).contains("the connection ended after 0 of"));
        assertResponsesSucceeded(hammer);
    }

    private void aNewDocumentCostsNothing(NodeCluster cluster, List<Integer> ports) {
        Hammer hammer = hammer(ports);
        try (hammer) {
            awaitResponses(hammer, RESPONSES);
            cluster.put(1, cluster.document(document.replace("@NOTE@", "two")));
            for (int port : ports) {
                Await.until(
                        () -> "the new document on " + port, () -> note(port).equals("two"));
            }
            awaitResponses(hammer, RESPONSES);
        }
        assertNothingFailed(hammer);
    }

    private void sessionsAndLimitsOutliveANode(NodeCluster cluster, List<Integer> ports) throws IOException {
        List<String> before = sessions(ports.get(2));
        Hammer limited = Hammer.start(
                CLIENTS,
                ports,
                client -> new Hammer.Target(ports.get(client % 3), "/limited", "X-Client: " + client % KEYS + "\r\n"));
        try (limited) {
            awaitAdmissions(limited);
            cluster.node(2).kill();

            assertThat(sessions(ports.get(0))).isEqualTo(before);
            assertThat(sessions(ports.get(1))).isEqualTo(before);
            // Also those whose partition has moved to a new owner by now.
            Await.until(
                    () -> "the dead node removed",
                    () -> JsonText.json(cluster.get(0, "/v1/cluster"))
                                    .path("members")
                                    .size()
                            == 2);
            assertThat(sessions(ports.get(0))).isEqualTo(before);
            awaitAdmissions(limited);
        }
        assertThat(limited.answers()).extracting(Answer::status).containsOnly(200, 429);
        for (int key = 0; key < KEYS; key++) {
            assertThat(admitted(limited, key).worstExcess(RATE, RATE))
                    .as("admissions of key %d above the limit", key)
                    .isNotPositive();
        }
    }

    /** Until each key has got three more buckets' worth. */
    private static void awaitAdmissions(Hammer limited) {
        long from = System.nanoTime();
        for (int key = 0; key < KEYS; key++) {
            int awaited = key;
            Await.until(
                    () -> "admissions of key " + awaited,
                    () -> admitted(limited, awaited).between(from, Long.MAX_VALUE) >= 3 * RATE);
        }
    }

    private static Admissions admitted(Hammer limited, int key) {
        return new Admissions(IntStream.range(0, CLIENTS)
                .filter(client -> client % KEYS == key)
                .mapToObj(limited::answers)
                .flatMap(List::stream)
                .filter(response -> response.status() == 200)
                .toList());
    }

    private static Hammer hammer(List<Integer> ports) {
        return Hammer.start(CLIENTS, ports, client -> new Hammer.Target(ports.get(client % 3), "/plain/x", ""));
    }

    private static void assertNothingFailed(Hammer hammer) {
        assertThat(hammer.failures()).isEmpty();
        assertResponsesSucceeded(hammer);
    }

    private static void assertResponsesSucceeded(Hammer hammer) {
        assertThat(hammer.answers()).hasSizeGreaterThan(100);
        assertThat(hammer.answers())
                .allSatisfy(response ->
                        assertThat(response.status()).as(response.body()).isEqualTo(200));
    }

    /** Whom thirty sessions stay with, asked at one node. */
    private static List<String> sessions(int port) throws IOException {
        List<String> endpoints = new ArrayList<>();
        try (KeepAliveClient client = new KeepAliveClient(port)) {
            for (int session = 0; session < 30; session++) {
                Answer response = client.get("/sticky/x", "X-Session: s" + session + "\r\n");
                assertThat(response.status()).isEqualTo(200);
                endpoints.add(response.backend());
            }
        }
        return endpoints;
    }

    private static String note(int port) {
        try (KeepAliveClient client = new KeepAliveClient(port)) {
            return client.get("/note", "").body();
        } catch (IOException e) {
            return e.toString();
        }
    }

    private static void awaitBackends(int port) {
        Await.until(() -> "an answer from a backend", () -> {
            try (KeepAliveClient client = new KeepAliveClient(port)) {
                return client.get("/plain/x", "").status() == 200;
            } catch (IOException _) {
                return false;
            }
        });
    }

    private static void awaitResponses(Hammer hammer, int count) {
        int before = hammer.count();
        Await.until(() -> count + " more responses", () -> hammer.count() >= before + count);
    }
}
