package io.weir.node.limits;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.weir.node.testkit.Answer;
import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.KeepAliveClient;
import io.weir.node.testkit.Namespaces;
import io.weir.node.testkit.ProcessCluster;
import io.weir.node.testkit.SlowLink;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** {@code ./weir bench regions}: a core node and an edge node in each of three regions. It is not part of the test suite. */
@Tag("process")
@Tag("on-request")
class RegionsBench {
    private static final Path REPORT = Path.of("target/regions.txt");
    private static final String MISSED = "MISSED";
    private static final List<String> REGIONS = List.of("eu", "us", "ap");
    private static final int NODES = 6;
    private static final int CUSTOMERS = 100_000;
    private static final Duration ROUND_TRIP = Duration.ofMillis(100);

    /** The requests that the policies {@code small} and {@code little} cover. A call of the model costs 1. */
    private static final int SMALL = 600;

    private static final byte[] USAGE =
            "{\"choices\":[],\"usage\":{\"prompt_tokens\":0,\"completion_tokens\":1000}}".getBytes(UTF_8);
    private static final String DOCUMENT = """
            weir: 1
            listeners: [{ name: public, address: "0.0.0.0:@PORT@" }]
            upstreams: [{ name: model, endpoints: ["@BACKEND@"] }]
            policies:
              - { name: key, authenticate: { any-of: [{ api-key: { header: X-Key } }] } }
              - { name: rate, rate-limit: { key: consumer, rate: 100/s, scope: region } }
              - { name: large, rate-limit: { key: consumer, quota: { requests: 1000000, per: year, credit: 3% } } }
              - { name: small, rate-limit: { key: consumer, quota: { requests: 600, per: year, credit: 10% } } }
              - { name: much, budget: { key: consumer, amount: 1000000, per: year, credit: 3%, prices: { m: { input: 0, output: 1000 } } } }
              - { name: little, budget: { key: consumer, amount: 600, per: year, credit: 10%, prices: { m: { input: 0, output: 1000 } } } }
            routes:
              - { name: key, match: { path: /key }, policies: [key], respond: { body: ok } }
              - { name: large, match: { path: /large }, policies: [key, rate, large], respond: { body: ok } }
              - { name: small, match: { path: /small }, policies: [key, small], respond: { body: ok } }
              - { name: much, match: { path: /much/** }, policies: [key, much], to: model }
              - { name: little, match: { path: /little/** }, policies: [key, little], to: model }
            """;

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void meetsItsTargets(@TempDir Path folder) throws Exception {
        assertThat(Namespaces.obstacle().or(Namespaces::obstacleToDelay))
                .as("what prevents network namespaces")
                .isEmpty();
        Files.deleteIfExists(REPORT);

        Namespaces.run(Run.class, Path.of("target/regions-run.log"), folder.toString());

        assertThat(Files.readString(REPORT)).doesNotContain(MISSED);
    }

    private static int region(int node) {
        return node % REGIONS.size();
    }

    private interface Call {
        Answer send(KeepAliveClient client) throws IOException;
    }

    private static Call get(String path, int customer) {
        return client -> client.get(path, "X-Key: key-" + customer + "\r\n");
    }

    /** Any but the first, whose count is compared. */
    private static Answer ofAnyCustomer(KeepAliveClient client) throws IOException {
        return get("/large", ThreadLocalRandom.current().nextInt(1, CUSTOMERS)).send(client);
    }

    private static Call chat(String path, int customer) {
        return client -> client.send(
                "POST",
                path + "/chat/completions",
                "X-Key: key-" + customer + "\r\nContent-Type: application/json\r\n",
                "{\"model\":\"m\",\"max_tokens\":1000,\"messages\":[{\"role\":\"user\",\"content\":\"Hello\"}]}");
    }

    /** Runs in the namespace of the router. */
    static final class Run {
        private final Namespaces network;
        private final SlowLink link;
        private final ProcessCluster cluster;
        private final List<String> notes = new ArrayList<>();
        private final List<Long> firstRejections = new ArrayList<>();
        private long excess;
        private long failedElsewhere;

        private Run(Namespaces network, SlowLink link, ProcessCluster cluster) {
            this.network = network;
            this.link = link;
            this.cluster = cluster;
        }

        public static void main(String[] arguments) throws Exception {
            List<String> settings = new ArrayList<>(List.of("weir.admin.allow-plaintext=true"));
            for (int node = 0; node < NODES; node++) {
                settings.add(node + ":weir.node.region=" + REGIONS.get(region(node)));
                settings.add(node + ":weir.node.role=" + (node < REGIONS.size() ? "core" : "edge"));
            }
            try (Namespaces network = new Namespaces(NODES)) {
                SlowLink link = new SlowLink(ROUND_TRIP.dividedBy(2), Duration.ZERO, 0, 0);
                network.route((from, to) -> region(from) != region(to), link);
                HttpServer model = startModel();
                String document = DOCUMENT.replace(
                        "@BACKEND@",
                        Namespaces.ROUTER + ":" + model.getAddress().getPort());
                try (ProcessCluster cluster = ProcessCluster.startIn(
                        network, Path.of(arguments[0]), document, settings.toArray(String[]::new))) {
                    try {
                        Files.writeString(REPORT, new Run(network, link, cluster).measure());
                    } finally {
                        IntStream.range(0, NODES)
                                .forEach(node -> System.out.println("node-" + node + ":\n"
                                        + cluster.node(node).output()));
                    }
                } finally {
                    model.stop(0);
                }
            }
        }

        private static HttpServer startModel() throws IOException {
            HttpServer model = HttpServer.create(new InetSocketAddress(Namespaces.ROUTER, 0), 0);
            model.createContext("/", exchange -> {
                exchange.getRequestBody().readAllBytes();
                exchange.getResponseHeaders().add("Content-Type", "application/json");
                exchange.sendResponseHeaders(200, USAGE.length);
                exchange.getResponseBody().write(USAGE);
                exchange.close();
            });
            model.start();
            return model;
        }

        private String measure() throws IOException, InterruptedException {
            for (int first = 0; first < CUSTOMERS; first += 10_000) {
                admin(
                        0,
                        "POST",
                        "/v1/consumers",
                        "application/x-ndjson",
                        IntStream.range(first, first + 10_000)
                                .mapToObj(Run::customer)
                                .collect(Collectors.joining("\n")));
            }
            double waiting = waitingPercent();
            double trips = roundTripsOfChanges();
            double idle = idleMessages();
            failRegion(false);
            failRegion(true);
            return String.format(
                            Locale.ROOT, "%-66s %10s %8s%n", "with 100 ms between three regions", "measured", "at most")
                    + row("requests that wait for another region, of 100,000 customers, %", waiting, 1)
                    + row("a revocation or a sign-up is in force everywhere, round trips", trips, 3)
                    + row("admitted above a quota or budget", (double) excess, 0)
                    + row(
                            "failed requests in the other regions while one is cut off or lost",
                            (double) failedElsewhere,
                            0)
                    + row("traffic between idle regions, messages a second", idle, 10)
                    + "\n" + String.join("\n", notes) + "\n";
        }

        private static String row(String name, double value, int target) {
            return String.format(
                    Locale.ROOT,
                    target == 0 ? "%-66s %10.0f %8d%s%n" : "%-66s %10.2f %8d%s%n",
                    name,
                    value,
                    target,
                    value <= target ? "" : "  " + MISSED);
        }

        private void note(String text) {
            notes.add(text);
            System.out.println(text);
        }

        private static String customer(int number) {
            return "{\"name\":\"customer-" + number + "\",\"api-keys\":[{\"sha256\":\"" + Hashes.sha256("key-" + number)
                    + "\"}]}";
        }

        private void admin(int node, String method, String path, String type, String body) {
            HttpResponse<String> response = cluster.send(node, method, path, type, body);
            assertThat(response.statusCode()).as(response.body()).isBetween(200, 204);
        }

        /** An upper bound: each request counts that takes as long as a round trip, whatever the cause. */
        private double waitingPercent() throws InterruptedException {
            List<Load> warmUp =
                    List.of(new Load(10, 100, RegionsBench::ofAnyCustomer), new Load(1, 500, chat("/much", 0)));
            Await.sleep(25_000);
            stop(warmUp);
            long before = link.bytes();
            Load load = new Load(10, 100, RegionsBench::ofAnyCustomer);
            Load control = new Load(1, 100, get("/key", 0)); // shows the delays of the machine
            Await.sleep(20_000);
            stop(List.of(load, control));
            List<Answer> all = load.of(_ -> true);
            note("between regions for a million requests, at " + all.size() / 20 + " a second: "
                    + (link.bytes() - before) / all.size() + " MB");
            note(String.format(
                    Locale.ROOT,
                    "as slow as a round trip: %.2f %% on core nodes, %.2f %% on edge nodes, and %.2f %% without any limit",
                    slowPercent(load.of(node -> node < REGIONS.size())),
                    slowPercent(load.of(node -> node >= REGIONS.size())),
                    slowPercent(control.of(_ -> true))));
            return slowPercent(all);
        }

        private static double slowPercent(List<Answer> all) {
            return 100.0
                    * all.stream()
                            .filter(one -> one.status() != 200
                                    || one.receivedNanos() - one.sentNanos() >= ROUND_TRIP.toNanos())
                            .count()
                    / all.size();
        }

        /** The median through the slowest region, for the slower of the two kinds. */
        private double roundTripsOfChanges() throws InterruptedException {
            double worst = 0;
            int next = CUSTOMERS;
            for (int edge = REGIONS.size(); edge < NODES; edge++) {
                int node = edge;
                List<Long> signUps = new ArrayList<>();
                List<Long> revocations = new ArrayList<>();
                for (int i = 0; i < 5; i++) {
                    int number = next++;
                    signUps.add(nanosUntil(
                            true,
                            number,
                            () -> admin(
                                    node,
                                    "PUT",
                                    "/v1/consumers/customer-" + number,
                                    "application/json",
                                    customer(number))));
                    revocations.add(nanosUntil(
                            false,
                            number,
                            () -> admin(
                                    node,
                                    "POST",
                                    "/v1/revocations",
                                    "application/json",
                                    "{\"kind\":\"consumer\",\"value\":\"customer-" + number + "\"}")));
                }
                note("through " + REGIONS.get(region(node)) + ": a sign-up is in force after "
                        + median(signUps) / 1_000_000 + " ms, a revocation after " + median(revocations) / 1_000_000
                        + " ms");
                worst = Math.max(worst, (double) Math.max(median(signUps), median(revocations)) / ROUND_TRIP.toNanos());
            }
            note("the first 401 for an unknown key takes " + median(firstRejections) / 1_000_000
                    + " ms on the slowest node");
            return worst;
        }

        private static long median(List<Long> values) {
            return values.stream().sorted().toList().get(values.size() / 2);
        }

        /** From the start of the call until the last node has first admitted or rejected the customer. */
        private long nanosUntil(boolean admitted, int customer, Runnable change) throws InterruptedException {
            Load probes = new Load(1, 10, get("/key", customer));
            if (admitted) {
                // The first 401 for an unknown key waits for the owner of the failure limit. Its probe would see
                // nothing meanwhile.
                Await.until(
                        () -> "a response of each node",
                        () -> probes.answers.stream().noneMatch(Queue::isEmpty));
                firstRejections.add(probes.answers.stream()
                        .map(Queue::element)
                        .mapToLong(first -> first.receivedNanos() - first.sentNanos())
                        .max()
                        .orElseThrow());
            }
            long begun = System.nanoTime();
            change.run();
            long last = begun;
            for (int each = 0; each < NODES; each++) {
                int node = each;
                Answer first = Await.result(
                                _ -> "the change on node " + node,
                                () -> probes.of(other -> other == node).stream()
                                        .filter(one -> one.status() == (admitted ? 200 : 401))
                                        .findFirst(),
                                found -> found.isPresent())
                        .orElseThrow();
                last = Math.max(last, first.receivedNanos());
            }
            stop(List.of(probes));
            return last - begun;
        }

        private double idleMessages() {
            Await.sleep(35_000);
            double before = sentToRegions();
            long begun = System.nanoTime();
            long bytes = link.bytes();
            Await.sleep(15_000);
            double messages = sentToRegions() - before;
            double seconds = (System.nanoTime() - begun) / 1e9;
            assertThat(messages).as("heartbeats are counted").isPositive();
            note("between idle regions: " + Math.round((link.bytes() - bytes) / seconds) + " bytes a second");
            return messages / seconds;
        }

        private double sentToRegions() {
            return IntStream.range(0, NODES)
                    .mapToDouble(node -> metric(node, "weir_region_messages_sent"))
                    .sum();
        }

        private double metric(int node, String name) {
            return cluster.get(node, "/metrics")
                    .lines()
                    .filter(line -> line.startsWith(name))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                    .sum();
        }

        /** Cuts off the region of the log's leader. Meanwhile, one customer uses up a quota and a budget on all nodes. */
        private void failRegion(boolean forGood) throws IOException, InterruptedException {
            int leader = IntStream.range(0, NODES)
                    .filter(node -> metric(node, "weir_log_leader") == 1)
                    .findFirst()
                    .orElseThrow();
            IntPredicate inside = node -> region(node) == region(leader);
            Runnable cut = () -> network.drop((from, to) -> inside.test(from) != inside.test(to));
            if (!forGood) {
                cut.run(); // while it is idle
            }
            Load counted = new Load(1, 500, get("/large", 0));
            List<Load> ample =
                    List.of(counted, new Load(2, 100, RegionsBench::ofAnyCustomer), new Load(1, 500, chat("/much", 0)));
            int customer = forGood ? 2 : 1;
            List<Load> scarce =
                    List.of(new Load(4, 300, get("/small", customer)), new Load(4, 300, chat("/little", customer)));
            if (forGood) {
                Await.sleep(3_000);
                cut.run();
                Await.sleep(10_000);
                IntStream.range(0, NODES)
                        .filter(inside)
                        .forEach(node -> cluster.node(node).close());
                Await.sleep(10_000);
            } else {
                Await.sleep(20_000);
                network.heal();
                Await.sleep(25_000);
                IntStream.range(0, NODES).forEach(cluster::awaitReady);
            }
            stop(ample);
            stop(scarce);
            for (Load load : ample) {
                failedElsewhere += load.failed(inside.negate(), 200);
            }
            for (Load load : scarce) {
                failedElsewhere += load.failed(inside.negate(), 429);
                excess += Math.max(0, load.admitted() - SMALL);
            }
            note((forGood ? "with a lost region" : "with a cut") + ", a quota of " + SMALL + " admitted "
                    + scarce.get(0).admitted() + ", and such a budget "
                    + scarce.get(1).admitted());
            if (!forGood) {
                note("failed requests within their credit in the region that was cut off and returned: "
                        + ample.stream()
                                .mapToLong(load -> load.failed(inside, 200))
                                .sum());
                Await.sleep(2_000);
                JsonNode quota = DataFormat.JSON
                        .mapper()
                        .readTree(cluster.get((leader + 1) % NODES, "/v1/limits?policy=large&key=customer-0"))
                        .path("quota");
                note("after the return, " + counted.admitted() + " requests of a customer count as "
                        + quota.path("spent") + ", and " + quota.path("reserved") + " are reserved");
            }
        }

        private static void stop(List<Load> loads) throws InterruptedException {
            loads.forEach(load -> load.stopped = true);
            for (Load load : loads) {
                for (Thread client : load.clients) {
                    client.join();
                }
            }
        }

        /** Clients on each node, which repeat one call at an interval. A failed connection has the status 0. */
        private final class Load {
            final List<Thread> clients = new ArrayList<>();
            final List<Queue<Answer>> answers = new ArrayList<>();
            final long begunNanos = System.nanoTime();
            volatile boolean stopped;

            Load(int clientsOfNode, long intervalMillis, Call call) {
                for (int node = 0; node < NODES; node++) {
                    InetSocketAddress address = new InetSocketAddress(network.host(node), cluster.dataPort(node));
                    Queue<Answer> own = new ConcurrentLinkedQueue<>();
                    answers.add(own);
                    for (int i = 0; i < clientsOfNode; i++) {
                        Thread client = new Thread(() -> repeat(address, intervalMillis * 1_000_000, call, own));
                        client.setDaemon(true);
                        clients.add(client);
                    }
                }
                clients.forEach(Thread::start);
            }

            private void repeat(InetSocketAddress address, long intervalNanos, Call call, Queue<Answer> own) {
                while (!stopped) {
                    LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(intervalNanos));
                    try (KeepAliveClient client = new KeepAliveClient(address, 20_000)) {
                        boolean open = true;
                        while (open && !stopped) {
                            Answer answer = call.send(client);
                            own.add(answer);
                            open = !answer.header("connection").orElse("").equals("close");
                            LockSupport.parkNanos(answer.sentNanos() + intervalNanos - System.nanoTime());
                        }
                    } catch (IOException e) {
                        own.add(new Answer(System.nanoTime(), System.nanoTime(), 0, Map.of(), e.toString()));
                    }
                }
            }

            List<Answer> of(IntPredicate nodes) {
                return IntStream.range(0, NODES)
                        .filter(nodes)
                        .boxed()
                        .flatMap(node -> answers.get(node).stream())
                        .toList();
            }

            long admitted() {
                return of(_ -> true).stream().filter(one -> one.status() == 200).count();
            }

            /** Prints the first of each node. */
            long failed(IntPredicate nodes, int alsoRight) {
                return IntStream.range(0, NODES)
                        .filter(nodes)
                        .mapToLong(node -> {
                            List<Answer> wrong = answers.get(node).stream()
                                    .filter(one -> one.status() != 200 && one.status() != alsoRight)
                                    .toList();
                            wrong.stream()
                                    .limit(3)
                                    .forEach(one -> System.out.println("one of " + wrong.size() + " failures on node-"
                                            + node + ", from " + (one.sentNanos() - begunNanos) / 1_000_000 + " to "
                                            + (one.receivedNanos() - begunNanos) / 1_000_000 + " ms: " + one.body()));
                            return wrong.size();
                        })
                        .sum();
            }
        }
    }
}
