package io.weir.node.limits;

import static io.weir.node.testkit.JsonText.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weir.node.testkit.Admissions;
import io.weir.node.testkit.Answer;
import io.weir.node.testkit.CountedLoad;
import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.KeepAliveClient;
import io.weir.node.testkit.Namespaces;
import io.weir.node.testkit.PauseReports;
import io.weir.node.testkit.ProcessCluster;
import io.weir.policy.api.testkit.Await;
import io.weir.policy.api.testkit.Scale;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Three core nodes and two edge nodes, as real processes with TLS in network namespaces, while packets between them are delayed
 * and lost. Clients exceed the limits on all nodes all the time, and the backend counts what is admitted.
 *
 * <p>Only {@code ./weir test --long} judges what must happen in time, which needs an idle machine. Other runs wait for it, and count a node
 * that reports a pause as one that is cut off.
 */
@Tag("faults")
@Tag("process")
@Tag("slow")
class ProcessPartitionTest {

    @Test
    void limitsHoldAndNodesCatchUp(@TempDir Path folder) throws Exception {
        Optional<String> obstacle = Namespaces.obstacle();
        assumeTrue(obstacle.isEmpty(), () -> "no network namespaces: " + obstacle.orElseThrow());
        Optional<String> noDelay = Namespaces.obstacleToDelay();

        Namespaces.run(Cases.class, folder.resolve("cases.log"), folder.toString(), "" + noDelay.isEmpty());

        assumeTrue(noDelay.isEmpty(), () -> "only the case with delay; the others passed: " + noDelay.orElseThrow());
    }

    /** Runs in the namespace of the router. */
    static final class Cases {
        private static final boolean TIMED = Boolean.getBoolean("weir.long");

        private static final int NODES = 5;
        private static final int DEAF_CORE = 1;
        private static final int REFUSING_CORE = 2;
        private static final int EDGE = 3;
        private static final int STOPPING_EDGE = 4;
        private static final List<String> ZONES = List.of("a", "b", "c", "c", "a");

        private static final int RATE = 40;
        private static final int BURST = 20;
        private static final long SECOND = 1_000_000_000L;

        /** Until then the fallback shares of nodes that are cut off are within the limit. */
        private static final long SHARES_RESERVED = 3 * SECOND;

        /** Several keys, so that each core node is likely to own one. */
        private static final List<String> EXACT = List.of("/deny/busy", "/deny/2", "/deny/3");

        private static final List<String> SHARED = List.of("/share/busy", "/share/2", "/share/3");
        private static final String LOST_KEY = "a-key-that-somebody-lost";
        private static final String KEY = "a-key-of-somebody-else";
        private static final String DOCUMENT = """
                weir: 1
                listeners: [{ name: public, address: "0.0.0.0:@PORT@" }]
                upstreams: [{ name: counter, endpoints: ["@BACKEND@"] }]
                policies:
                  - { name: deny, rate-limit: { key: "header:X-Client", rate: 40/s, burst: 20, on-owner-unavailable: deny } }
                  - { name: share, rate-limit: { key: "header:X-Client", rate: 40/s, burst: 20 } }
                  - { name: key, authenticate: { any-of: [{ api-key: { header: X-Api-Key } }] } }
                routes:
                  - { name: deny, match: { path: /deny/** }, policies: [deny], to: counter }
                  - { name: share, match: { path: /share/** }, policies: [share], to: counter }
                  - { name: key, match: { path: /key }, policies: [key], respond: { body: ok } }
                  - { name: change, match: { path: /change }, respond: { body: "@CHANGE@" } }
                consumers:
                  - { name: loser, api-keys: [{ sha256: "@LOST@" }] }
                  - { name: other, api-keys: [{ sha256: "@KEY@" }] }
                """;

        private final Namespaces network;
        private final ProcessCluster cluster;
        private final CountedLoad load;
        private final long begun = System.nanoTime();
        private final List<PauseReports> logs;

        /** The nodes that have reported a pause since the case before the running one began. */
        private final Set<Integer> pausedEarlier = new HashSet<>();

        private final Set<Integer> paused = new HashSet<>();

        private Cases(Namespaces network, ProcessCluster cluster, CountedLoad load) {
            this.network = network;
            this.cluster = cluster;
            this.load = load;
            logs = IntStream.range(0, NODES)
                    .mapToObj(node -> new PauseReports(cluster.log(node)))
                    .toList();
        }

        public static void main(String[] arguments) throws IOException {
            Path folder = Path.of(arguments[0]);
            try (Namespaces network = new Namespaces(NODES);
                    CountedLoad load = new CountedLoad(InetAddress.getByName(Namespaces.ROUTER));
                    ProcessCluster cluster =
                            ProcessCluster.startIn(network, folder, document(load, "first"), settings())) {
                try {
                    new Cases(network, cluster, load).run(Boolean.parseBoolean(arguments[1]));
                } catch (AssertionError | RuntimeException e) {
                    IntStream.range(0, NODES)
                            .forEach(node ->
                                    System.out.println(cluster.node(node).output()));
                    throw e;
                }
            }
        }

        private static String[] settings() {
            return Stream.concat(
                            IntStream.range(0, NODES).mapToObj(node -> node + ":weir.node.zone=" + ZONES.get(node)),
                            Stream.of(
                                    "weir.admin.allow-plaintext=true",
                                    REFUSING_CORE + ":weir.isolated=refuse-credentials",
                                    EDGE + ":weir.node.role=edge",
                                    STOPPING_EDGE + ":weir.node.role=edge",
                                    STOPPING_EDGE + ":weir.isolated=stop"))
                    .toArray(String[]::new);
        }

        private static String document(CountedLoad load, String change) {
            return DOCUMENT.replace("@BACKEND@", load.backend())
                    .replace("@CHANGE@", change)
                    .replace("@LOST@", Hashes.sha256(LOST_KEY))
                    .replace("@KEY@", Hashes.sha256(KEY));
        }

        private void run(boolean delays) throws IOException {
            for (int node = 0; node < NODES; node++) {
                for (String path : paths()) {
                    load.request(address(node), path, "X-Client: " + path + "\r\n", path.endsWith("busy") ? 20 : 70);
                }
            }
            awaitUse("at the start");
            if (delays) {
                distantZones();
            }
            edgesCutOff();
            coreCutOff();
            // Last, because the nodes are then slower to remove a member for a while.
            oneWayLoss();
            EXACT.forEach(path -> assertWithin(path, begun, System.nanoTime(), 0));
        }

        private void distantZones() throws IOException {
            network.delay((one, other) -> !ZONES.get(one).equals(ZONES.get(other)), Duration.ofMillis(20));
            expect("all nodes confirm a change", () -> change("far"), List::isEmpty);
            for (int i = 0; i < 3 * NODES; i++) {
                int node = i % NODES;
                String headers = "X-Client: rare-" + i / 2 + "\r\nX-Sent: 0\r\n";
                expect(
                        "a client far below its limit is served",
                        () -> get(node, "/share/rare", headers).status(),
                        status -> status == 200);
            }
            Await.sleep(Scale.of(0, 20_000));
            awaitUse("with 40 ms between the zones");
            network.heal();
            readPauses(Set.of());
            double extra = extraShares(Set.of());
            SHARED.forEach(path -> assertWithin(path, begun, System.nanoTime(), extra));
        }

        /** Two core nodes on one side, and one on the other. */
        private void coreCutOff() {
            Queue<Answer> others = load.request(address(EDGE), "/key", key(KEY), 10);
            long cut = cutOff(Set.of(REFUSING_CORE));
            Await.until(
                    () -> "it rejects credentials",
                    () -> get(REFUSING_CORE, "/key", key(KEY)).body().contains("node-out-of-date"));
            assertThat(served(REFUSING_CORE, "/change", "").status()).isEqualTo(200);
            awaitMembers(NODES - 2);
            assertThat(change("majority")).contains("node-2");
            awaitUse("by the majority");
            assertThat(served(EDGE, "/key", key(KEY)).status()).isEqualTo(200);
            Await.sleep(Scale.of(0, 20_000));
            network.heal();
            awaitMembers(NODES - 1);
            // It is ready throughout, and serves with its last revision until it has caught up.
            Await.until(
                    () -> "it is no longer listed as cut off",
                    () -> !report().path("cutOff").toString().contains("node-2"));
            cluster.awaitReady(REFUSING_CORE);
            assertThat(served(REFUSING_CORE, "/change", "").body()).isEqualTo("majority");
            assertThat(others)
                    .as("of an edge node with the majority")
                    .allMatch(response -> response.status() == 200 || !TIMED && isUnavailable(response));
            judgeShares(cut, Set.of(REFUSING_CORE));
        }

        private void edgesCutOff() {
            Queue<Answer> changes = load.request(address(EDGE), "/change", "", 5);
            Queue<Answer> revoked = load.request(address(EDGE), "/key", key(LOST_KEY), 5);
            long cut = cutOff(Set.of(EDGE, STOPPING_EDGE));
            String revocation = "{\"kind\":\"api-key\",\"value\":\"" + Hashes.sha256(LOST_KEY) + "\"}";
            assertEdgesMissing(missing(cluster.post(0, "/v1/revocations", revocation, cluster.token())));
            assertEdgesMissing(change("missed"));
            assertThat(cluster.node(STOPPING_EDGE).awaitEnd()).as("exit status").isEqualTo(3);
            expect(
                    "it is ready and isolated",
                    () -> cluster.readiness(EDGE),
                    text -> text.contains("\"ready\":true") && text.contains("\"isolated\":true"));
            assertThat(served(EDGE, "/change", "").body()).isNotEqualTo("missed");
            Await.sleep(Scale.of(0, 20_000));

            long healed = System.nanoTime();
            network.heal();
            Await.until(() -> "it is back", () -> cluster.readiness(EDGE).contains("\"isolated\":false"));
            long back = System.nanoTime();
            cluster.awaitReady(EDGE);
            assertThat(served(EDGE, "/change", "").body()).isEqualTo("missed");
            assertThat(served(EDGE, "/key", key(LOST_KEY)).status()).isEqualTo(401);
            assertThat(changes)
                    .noneMatch(response -> response.sentNanos() > back
                            ? response.status() == 200 && !response.body().equals("missed")
                            : response.receivedNanos() < healed
                                    && response.status() != 200
                                    && (TIMED || !isUnavailable(response)));
            assertThat(revoked).noneMatch(response -> response.sentNanos() > back && response.status() == 200);
            awaitUse("after the edge nodes were cut off");
            judgeShares(cut, Set.of(EDGE, STOPPING_EDGE));
        }

        /** On a slow machine, a core node may confirm too late. */
        private static void assertEdgesMissing(List<String> missing) {
            assertThat(missing)
                    .filteredOn(node -> TIMED || !node.matches("node-[0-2]"))
                    .containsExactly("node-3", "node-4");
        }

        /** A core node still sends, but receives nothing. In a long run that lasts until it is removed. */
        private void oneWayLoss() {
            long cut = System.nanoTime();
            network.drop((_, to) -> to == DEAF_CORE);
            Await.sleep(Scale.of(2_000, 25_000));
            network.heal();
            awaitMembers(NODES - 1);
            cluster.awaitReady(DEAF_CORE);
            awaitUse("after the loss in one direction");
            judgeShares(cut, Set.of(DEAF_CORE));
        }

        private long cutOff(Set<Integer> side) {
            long cut = System.nanoTime();
            network.drop((from, to) -> side.contains(from) != side.contains(to));
            return cut;
        }

        /** In a lasting partition, each node without a majority may add its share. */
        private void judgeShares(long cut, Set<Integer> isolated) {
            long now = System.nanoTime();
            readPauses(isolated);
            for (String path : SHARED) {
                assertWithin(path, cut - SECOND / 2, cut + SHARES_RESERVED, extraShares(Set.of()));
                assertWithin(path, cut, now, extraShares(isolated));
            }
            pausedEarlier.clear();
            pausedEarlier.addAll(paused);
            paused.clear();
        }

        /** A node that was not cut off counts as paused too if it has lost the majority. */
        private void readPauses(Set<Integer> isolated) {
            for (int node = 0; node < NODES && !TIMED; node++) {
                boolean wasCutOff = isolated.contains(node);
                if (logs.get(node).next().stream().anyMatch(pause -> !(pause.isolated() && wasCutOff))) {
                    paused.add(node);
                }
            }
        }

        /** As a part of the limit. */
        private double extraShares(Set<Integer> isolated) {
            return Stream.of(isolated, paused, pausedEarlier)
                            .flatMap(Set::stream)
                            .distinct()
                            .count()
                    / (NODES - 1.0);
        }

        private void assertWithin(String path, long from, long to, double extra) {
            Admissions counted = load.counted(path, from, to);

            assertThat(counted.worstExcess(RATE * (1 + extra), BURST * (1 + extra)))
                    .as(() -> "excess of " + path + ", in each second " + counted.perSlot(from, to, SECOND))
                    .isLessThanOrEqualTo(0);
        }

        /** A limit that admitted nothing would hold too. */
        private void awaitUse(String when) {
            long from = System.nanoTime();
            Await.until(() -> "the limits are used " + when, () -> {
                long now = System.nanoTime();
                long since = TIMED ? Math.max(from, now - SECOND) : from;
                return paths().stream()
                        .allMatch(path -> load.counted(path, since, now).count() >= RATE * 0.6);
            });
            System.out.printf(
                    "%.1f s: the limits are used %s%n",
                    ManagementFactory.getRuntimeMXBean().getUptime() / 1e3, when);
        }

        private static List<String> paths() {
            return Stream.concat(EXACT.stream(), SHARED.stream()).toList();
        }

        private void awaitMembers(int count) {
            Await.until(
                    () -> count + " reachable members",
                    () -> report().path("members")
                            .findValuesAsString("reachable")
                            .equals(Collections.nCopies(count, "true")));
        }

        private JsonNode report() {
            return json(
                    onceOpen(() -> cluster.send(0, "GET", "/v1/cluster", "")).body());
        }

        /** Repeats a change while the writer moves. Returns the nodes that are missing. */
        private List<String> change(String body) {
            return missing(Await.result(
                    HttpResponse::body,
                    () -> onceOpen(() -> cluster.tryPut(0, document(load, body))),
                    response -> response.statusCode() == 200));
        }

        /** A node that was paused for long joins again, and its admin API is closed meanwhile. */
        private HttpResponse<String> onceOpen(Supplier<HttpResponse<String>> request) {
            try {
                return request.get();
            } catch (UncheckedIOException e) {
                if (TIMED) {
                    throw e;
                }
                cluster.awaitReady(0);
                return request.get();
            }
        }

        private static List<String> missing(HttpResponse<String> response) {
            return json(response.body())
                    .path("missing")
                    .valueStream()
                    .map(JsonNode::asString)
                    .toList();
        }

        private static String key(String key) {
            return "X-Api-Key: " + key + "\r\n";
        }

        private InetSocketAddress address(int node) {
            return new InetSocketAddress(network.host(node), cluster.dataPort(node));
        }

        /** A timed run allows one attempt. */
        private static <T> T expect(String what, Supplier<T> attempt, Predicate<T> accepted) {
            T result = TIMED ? attempt.get() : Await.result(last -> what + ": " + last, attempt, accepted);
            assertThat(result).as(what).matches(accepted);
            return result;
        }

        private Answer served(int node, String path, String headers) {
            return expect(
                    "a response to " + path, () -> get(node, path, headers), response -> !isUnavailable(response));
        }

        /** What a node that is paused does to a request. */
        private static boolean isUnavailable(Answer response) {
            return response.status() == 0 || response.status() == 503;
        }

        private Answer get(int node, String path, String headers) {
            try (KeepAliveClient client = new KeepAliveClient(address(node))) {
                return client.get(path, headers);
            } catch (IOException e) {
                return new Answer(0, 0, 0, Map.of(), e.toString());
            }
        }
    }
}
