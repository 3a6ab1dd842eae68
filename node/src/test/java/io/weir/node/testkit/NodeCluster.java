package io.weir.node.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.certificates.local.CertFolder;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Nodes as real processes on loopback, each with a data directory that survives its restarts. */
public final class ProcessCluster implements AutoCloseable {
    /** The setting for how long a change waits for the confirmation of each node. */
    public static final String CONFIRM_WITHIN = "pekko.cluster.distributed-data.weir.confirm-within";

    private static final String TOKEN = "a-token-for-tests-0123456789abcdef";
    private static final int TLS = 100;
    private static final int ADMIN = 200;
    private static final int CLUSTER = 1021;
    /** A machine that is busy gives a young process a second of work in twenty. */
    private static final Duration READY = Duration.ofMinutes(3);

    private static final long POLL_MILLIS = 150;

    private final HttpClient client =
            HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(2)).build();
    private final Path folder;
    private final int base;
    private final List<Integer> adminPorts;
    private final List<Integer> clusterPorts;
    private final List<JvmChild> nodes = new CopyOnWriteArrayList<>();
    private final Map<Integer, String> releases = new ConcurrentHashMap<>();
    private final boolean tls;
    private final List<String> more;
    private final List<String> unset = new CopyOnWriteArrayList<>();
    private @Nullable Namespaces network;

    private ProcessCluster(Path folder, int size, boolean tls, String... more) {
        this.tls = tls;
        this.more = new CopyOnWriteArrayList<>(more);
        this.folder = folder;
        this.base = Ports.freeDemoBase();
        // Like that of the listeners they must still be free when a node starts again: the system gives them to nobody.
        this.adminPorts =
                IntStream.range(0, size).mapToObj(i -> base + ADMIN + i).toList();
        this.clusterPorts =
                IntStream.range(0, size).mapToObj(i -> base + CLUSTER + i).toList();
    }

    /**
     * Starts nodes 0 to size - 1 and waits until all are ready.
     *
     * @param size at most 4
     * @param document {@code @PORT@} stands for the listener's port, {@code @TLS@} for that of another one; nodes add their
     *     number. Empty for none
     * @param settings more of them, for all nodes: {@code key=value}; for one node: {@code 2:key=value}, where
     *     {@code @CLUSTER@} stands for the cluster port of node 0; for the environment: {@code NAME=value} or {@code
     *     2:NAME=value}
     */
    public static ProcessCluster start(Path folder, int size, String document, String... settings) {
        return start(new ProcessCluster(folder, size, false, settings), document);
    }

    /** The same, with nodes of another release until they are {@link #update updated}. */
    public static ProcessCluster startRelease(
            Path folder, int size, String document, String classPath, String... settings) {
        ProcessCluster cluster = new ProcessCluster(folder, size, false, settings);
        IntStream.range(0, size).forEach(node -> cluster.releases.put(node, classPath));
        return start(cluster, document);
    }

    /** Starts no node, so that the test can fill the data directories. The first starts must be in the order of the nodes. */
    public static ProcessCluster prepare(Path folder, int size, String... settings) {
        return writeFiles(new ProcessCluster(folder, size, false, settings), "");
    }

    /** Stops a node in order, starts it with the classes under test, and waits until it is ready. */
    public void update(int node) {
        nodes.get(node).terminate();
        install(node);
        startAgain(node);
    }

    /** Adds a setting for later starts. */
    public void set(String setting) {
        more.add(setting);
    }

    /** The node's next start uses the classes under test. */
    public void install(int node) {
        releases.remove(node);
    }

    /** The node's next start uses another release. */
    public void install(int node, String classPath) {
        releases.put(node, classPath);
    }

    /** Leaves a setting out of later starts, for a release that does not have it. */
    public void unset(String key) {
        unset.add(key);
    }

    /** As {@link #update(int)}, to another release. */
    public void update(int node, String classPath) {
        nodes.get(node).terminate();
        install(node, classPath);
        startAgain(node);
    }

    /** The same, with mutual TLS between the nodes. */
    public static ProcessCluster startWithTls(Path folder, int size, String document) {
        return start(new ProcessCluster(folder, size, true), document);
    }

    /** The same, with each node on a host of its own. */
    public static ProcessCluster startIn(Namespaces network, Path folder, String document, String... settings) {
        ProcessCluster cluster = new ProcessCluster(folder, network.size(), true, settings);
        cluster.network = network;
        return start(cluster, document);
    }

    private String host(int node) {
        return network == null ? "127.0.0.1" : network.host(node);
    }

    private static ProcessCluster start(ProcessCluster cluster, String document) {
        writeFiles(cluster, document).startAll();
        return cluster;
    }

    private static ProcessCluster writeFiles(ProcessCluster cluster, String document) {
        Path folder = cluster.folder;
        try {
            Files.createDirectories(folder);
            if (!document.isEmpty()) {
                Files.writeString(folder.resolve("weir.yaml"), cluster.document(document));
            }
            Files.writeString(folder.resolve("admin-token"), TOKEN + "\n");
            Files.writeString(folder.resolve("secret"), Secret.text(1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return cluster;
    }

    /** Starts all nodes (again) and waits until they are ready. */
    public void startAll() {
        if (adminPorts.size() == 1) {
            startAllNow();
        } else {
            // Two clusters that start at once would take the CPU from those that run.
            ForkLock.holding("cluster-start", this::startAllNow);
        }
    }

    private void startAllNow() {
        nodes.clear();
        for (int node = 0; node < adminPorts.size(); node++) {
            nodes.add(startNode(node));
        }
        for (int node = 0; node < nodes.size(); node++) {
            awaitReady(node);
        }
    }

    /** Starts a node again that has ended, and waits until it is ready. Any thread, one for each node. */
    public void startAgain(int node) {
        startUnready(node);
        awaitReady(node);
    }

    /** Starts a node again that has ended, and does not wait. */
    public void startUnready(int node, String... options) {
        if (node == nodes.size()) {
            nodes.add(startNode(node, options));
        } else {
            nodes.set(node, startNode(node, options));
        }
    }

    /** Starts those again that have ended: on a machine that stands still for seconds the others remove a node. */
    public void startMissing() {
        for (int node = 0; node < nodes.size(); node++) {
            if (!nodes.get(node).isAlive()) {
                startAgain(node);
            }
        }
    }

    /** Replaces the configuration, and waits until all nodes serve it. */
    public void configure(String document) {
        Await.until(() -> "a new configuration", () -> tryPut(0, document).statusCode() == 200);
        Await.until(
                () -> "one revision on all nodes",
                () -> IntStream.range(0, nodes.size())
                                .mapToObj(node -> get(node, "/metrics")
                                        .lines()
                                        .filter(line -> line.startsWith("weir_config_revision"))
                                        .toList())
                                .distinct()
                                .count()
                        == 1);
    }

    /** Deletes as the nodes' own token may. */
    public HttpResponse<String> delete(int node, String path) {
        return send(authorized(node, path).DELETE());
    }

    private JvmChild startNode(int node, String... options) {
        List<String> arguments = new ArrayList<>(List.of("node"));
        arguments.addAll(List.of(options));
        String seeds = IntStream.range(0, clusterPorts.size())
                .filter(seed -> !more.contains(seed + ":weir.node.role=edge"))
                .mapToObj(seed -> host(seed) + ":" + clusterPorts.get(seed))
                .collect(Collectors.joining(","));
        List<String> settings = new ArrayList<>(List.of(
                "weir.node.name=node-" + node,
                "weir.node.data-dir=" + folder.resolve("node-" + node),
                "weir.node.port-offset=" + node,
                "weir.access-log.output=" + accessLog(node),
                "weir.admin.address=" + host(node),
                "weir.cluster.address=" + host(node),
                "weir.admin.port=" + adminPorts.get(node),
                "weir.admin.token-file=" + folder.resolve("admin-token"),
                "weir.cluster.port=" + clusterPorts.get(node),
                "weir.cluster.secret-file=" + folder.resolve("secret"),
                "weir.cluster.seeds=" + seeds));
        if (clusterPorts.size() == 1) {
            settings.add("weir.cluster.discovery.form-after=0s");
        }
        if (more.stream().noneMatch(setting -> setting.startsWith(CONFIRM_WITHIN))) {
            // On a busy machine, a healthy node can need more than the usual second, and would be named as missing.
            settings.add(CONFIRM_WITHIN + "=4s");
        }
        List<String> wrapper = new ArrayList<>(network == null ? List.of() : network.enter(node));
        if (Files.exists(folder.resolve("weir.yaml"))) {
            settings.add("weir.node.document=" + folder.resolve("weir.yaml"));
        }
        for (String given : more) {
            String setting = given.startsWith(node + ":") ? given.substring(2) : given;
            if (Character.isUpperCase(setting.charAt(0))) {
                wrapper.addAll(List.of("env", setting));
            } else if (!Character.isDigit(setting.charAt(0))) {
                settings.add(setting.replace("@CLUSTER@", clusterPorts.get(0).toString()));
            }
        }
        if (tls) {
            CertFolder.Leaf leaf = certificate(node);
            settings.add("weir.cluster.tls.certificate=" + leaf.chain());
            settings.add("weir.cluster.tls.key=" + leaf.key());
            settings.add("weir.cluster.tls.trust=" + leaf.authority());
        }
        settings.removeIf(setting -> unset.contains(setting.substring(0, setting.indexOf('='))));
        for (String setting : settings) {
            arguments.add("--set");
            arguments.add(setting);
        }
        Path log = folder.resolve("node-" + node + ".log");
        String release = releases.get(node);
        return release == null
                ? JvmChild.start(wrapper, "node", log, arguments)
                : JvmChild.startRelease(wrapper, release, log, arguments);
    }

    private CertFolder.Leaf certificate(int node) {
        try {
            return new CertFolder(folder.resolve("certs"), Instant.now()).node("node-" + node, List.of());
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    public void awaitReady(int node) {
        long end = System.nanoTime() + READY.toNanos();
        while (!isReady(node)) {
            JvmChild process = nodes.get(node);
            if (!process.isAlive() || System.nanoTime() > end) {
                String output = process.output();
                close();
                throw new AssertionError("node " + node + " is not ready:\n" + output);
            }
            Await.sleep(POLL_MILLIS);
        }
    }

    /** Sends the node's process a signal, by its name: {@code STOP} freezes it, {@code CONT} wakes it. */
    public void signal(int node, String name) {
        try {
            new ProcessBuilder("kill", "-" + name, Long.toString(nodes.get(node).pid()))
                    .start()
                    .waitFor();
            // A process runs on until one of its threads has taken the signal.
            Path status = Path.of("/proc/" + nodes.get(node).pid() + "/status");
            while (name.equals("STOP")
                    && Files.exists(status)
                    && !Files.readString(status).contains("(stopped)")) {
                Await.sleep(5);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    /** Whether it takes traffic now. */
    public boolean isReady(int node) {
        try {
            return send(HttpRequest.newBuilder(admin(node, "/health/ready"))).statusCode() == 200;
        } catch (UncheckedIOException e) {
            return false;
        }
    }

    /** What the node says of its readiness; empty: it does not answer. */
    public String readiness(int node) {
        try {
            return send(HttpRequest.newBuilder(admin(node, "/health/ready"))).body();
        } catch (UncheckedIOException e) {
            return "";
        }
    }

    /** The document's text with this cluster's ports. */
    public String document(String text) {
        return text.replace("@PORT@", Integer.toString(base)).replace("@TLS@", Integer.toString(tlsPort(0)));
    }

    /** Of a second listener, for TLS. */
    public int tlsPort(int node) {
        return base + TLS + node;
    }

    /** What the node says of each exchange, as a file. */
    public Path accessLog(int node) {
        return folder.resolve("node-" + node + ".access");
    }

    public int clusterPort(int node) {
        return clusterPorts.get(node);
    }

    public int dataPort(int node) {
        return base + node;
    }

    public JvmChild node(int node) {
        return nodes.get(node);
    }

    /** The body of an admin answer that must be 200. */
    public String get(int node, String path) {
        return get(node, path, TOKEN);
    }

    public String get(int node, String path, String token) {
        HttpResponse<String> response = send(authorized(node, path).setHeader("Authorization", "Bearer " + token));
        assertThat(response.statusCode()).as(path + ": " + response.body()).isEqualTo(200);
        return response.body();
    }

    public int status(int node, String path, String token) {
        return send(authorized(node, path).setHeader("Authorization", "Bearer " + token))
                .statusCode();
    }

    /** The data of the first server-sent event. */
    public String firstEvent(int node, String path) {
        try (Stream<String> lines =
                send(authorized(node, path).build(), BodyHandlers.ofLines()).body()) {
            return lines.filter(line -> line.startsWith("data:")).findFirst().orElseThrow();
        }
    }

    /** Replaces the document, at the revision that node 0 has now. */
    public void put(int node, String document) {
        String etag = send(authorized(node, "/v1/config"))
                .headers()
                .firstValue("ETag")
                .orElseThrow();
        HttpResponse<String> response = untilStaged(() -> send(authorized(node, "/v1/config")
                .header("If-Match", etag)
                .header("Content-Type", "application/yaml")
                .PUT(BodyPublishers.ofString(document))));

        assertThat(response.statusCode()).as(response.body()).isBetween(200, 204);
    }

    /** A cold node on a busy machine can need longer to compile a change than it may. Nothing is changed then, so it is sent again. */
    private static HttpResponse<String> untilStaged(Supplier<HttpResponse<String>> change) {
        return Await.result(HttpResponse::body, change, response -> !response.body()
                .contains("did not stage it in time. Nothing was changed"));
    }

    public HttpResponse<String> tryPut(int node, String document) {
        return untilStaged(() -> send(node, "PUT", "/v1/config", document(document)));
    }

    public HttpResponse<String> send(int node, String method, String path, String yaml) {
        return send(node, method, path, "application/yaml", yaml);
    }

    public HttpResponse<String> send(int node, String method, String path, String type, String body) {
        return send(authorized(node, path).header("Content-Type", type).method(method, BodyPublishers.ofString(body)));
    }

    /** Posts JSON to the admin API as whoever has this token. */
    public HttpResponse<String> post(int node, String path, String json, String token) {
        return send(HttpRequest.newBuilder(admin(node, path))
                .header("Authorization", "Bearer " + token)
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(json)));
    }

    /** The nodes' own token. */
    public String token() {
        return TOKEN;
    }

    private HttpRequest.Builder authorized(int node, String path) {
        return HttpRequest.newBuilder(admin(node, path)).header("Authorization", "Bearer " + TOKEN);
    }

    public URI admin(int node, String path) {
        return URI.create("http://" + host(node) + ":" + adminPorts.get(node) + path);
    }

    private HttpResponse<String> send(HttpRequest.Builder request) {
        return send(request.build(), BodyHandlers.ofString());
    }

    /** The timeout of a request would not cover the response's body. */
    private <T> HttpResponse<T> send(HttpRequest request, HttpResponse.BodyHandler<T> body) {
        var response = client.sendAsync(request, body);
        try {
            return response.get(30, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            response.cancel(true);
            throw new UncheckedIOException(new IOException(request.toString(), e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    @Override
    public void close() {
        nodes.forEach(JvmChild::close);
    }
}
