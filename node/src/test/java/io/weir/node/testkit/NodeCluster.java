package io.weir.node.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.certificates.local.CertFolder;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Whole nodes on loopback, each with a data directory that survives its restarts, and a client of their admin API. Prefer an {@link
 * EmbeddedCluster} to a {@link ProcessCluster}. Both take these arguments:
 *
 * <ul>
 *   <li>The size is at most 5.
 *   <li>In the configuration, {@code @PORT@} stands for the listener's port, and {@code @TLS@} for that of another one. Nodes add their
 *       number. It may be empty.
 *   <li>A setting is {@code key=value} for all nodes, or {@code 2:key=value} for one. {@code @CLUSTER@} stands for the cluster port of
 *       node 0. A key in capitals is an environment variable.
 * </ul>
 */
public abstract sealed class NodeCluster implements AutoCloseable permits EmbeddedCluster, ProcessCluster {
    /** The setting for how long a change waits for the confirmation of each node. */
    public static final String CONFIRM_WITHIN = "pekko.cluster.distributed-data.weir.confirm-within";

    private static final String TOKEN = "a-token-for-tests-0123456789abcdef";
    private static final int TLS = 100;
    private static final int ADMIN = 200;
    private static final int CLUSTER = 1021;
    /** A machine that is busy gives a young process a second of work in twenty. */
    private static final Duration READY = Duration.ofMinutes(3);

    private static final long POLL_MILLIS = 100;

    private final HttpClient client = HttpClient.newHttpClient();
    private final Path folder;
    private final int base;
    private final List<Integer> adminPorts;
    private final List<Integer> clusterPorts;
    private final List<TestNode> nodes = new CopyOnWriteArrayList<>();
    private final boolean tls;
    private final List<String> more;
    private final List<String> unset = new CopyOnWriteArrayList<>();

    NodeCluster(Path folder, int size, boolean tls, String... more) {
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

    /** @param options those of {@code weir node} */
    abstract TestNode launch(int node, List<String> options, Map<String, String> variables, Path log);

    /** Adds a setting for later starts. */
    public void set(String setting) {
        more.add(setting);
    }

    /** Leaves a setting out of later starts, for a release that does not have it. */
    public void unset(String key) {
        unset.add(key);
    }

    String host(int node) {
        return "127.0.0.1";
    }

    /** Writes the configuration file for later starts, unless it is empty, and the secrets. */
    public void writeFiles(String document) {
        try {
            Files.createDirectories(folder);
            if (!document.isEmpty()) {
                Files.writeString(folder.resolve("weir.yaml"), document(document));
            }
            Files.writeString(folder.resolve("admin-token"), TOKEN + "\n");
            Files.writeString(folder.resolve("secret"), Secret.text(1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts all nodes (again) and waits until they are ready. */
    public void startAll() {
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

    /** Starts those again that have ended. */
    public void startMissing() {
        for (int node = 0; node < nodes.size(); node++) {
            if (!nodes.get(node).isAlive()) {
                startAgain(node);
            }
        }
    }

    /** Replaces the configuration, and waits until all nodes serve it. */
    public void configure(String document) {
        HttpResponse<String> response = change(document);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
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

    HttpResponse<String> change(String document) {
        return tryReplace(0, document);
    }

    /** Deletes as the nodes' own token may. */
    public HttpResponse<String> delete(int node, String path) {
        return send(authorized(node, path).DELETE());
    }

    private TestNode startNode(int node, String... options) {
        List<String> arguments = new ArrayList<>(List.of(options));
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
        Map<String, String> variables = new LinkedHashMap<>(JvmChild.NO_WARM_UP);
        if (Files.exists(folder.resolve("weir.yaml"))) {
            settings.add("weir.node.document=" + folder.resolve("weir.yaml"));
        }
        for (String given : more) {
            String setting = given.startsWith(node + ":") ? given.substring(2) : given;
            if (Character.isUpperCase(setting.charAt(0)) || setting.startsWith("_")) {
                variables.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
            } else if (!Character.isDigit(setting.charAt(0))) {
                settings.add(
                        setting.replace("@CLUSTER@", clusterPorts.getFirst().toString()));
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
        return launch(node, arguments, variables, log(node));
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
            TestNode process = nodes.get(node);
            if (!process.isAlive() || System.nanoTime() > end) {
                String output = process.output();
                close();
                throw new AssertionError("node " + node + " is not ready:\n" + output);
            }
            Await.sleep(POLL_MILLIS);
        }
    }

    /** Whether it takes traffic now. */
    public boolean isReady(int node) {
        try {
            return send(HttpRequest.newBuilder(admin(node, "/health/ready"))).statusCode() == 200;
        } catch (UncheckedIOException _) {
            return false;
        }
    }

    /** Sends a request to its listener, and returns whether any response came. */
    public boolean serves(int node) {
        try (WireClient client = new WireClient(new InetSocketAddress(host(node), dataPort(node)))) {
            return client.get("/").status() > 0;
        } catch (UncheckedIOException _) {
            return false;
        }
    }

    /** What the node says of its readiness; empty: it does not answer. */
    public String readiness(int node) {
        try {
            return send(HttpRequest.newBuilder(admin(node, "/health/ready"))).body();
        } catch (UncheckedIOException _) {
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

    /** The node's log, with that of its earlier runs. */
    public Path log(int node) {
        return folder.resolve("node-" + node + ".log");
    }

    public int clusterPort(int node) {
        return clusterPorts.get(node);
    }

    public int dataPort(int node) {
        return base + node;
    }

    public TestNode node(int node) {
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
        HttpResponse<String> response = send(authorized(node, "/v1/config")
                .header("If-Match", etag)
                .header("Content-Type", "application/yaml")
                .PUT(BodyPublishers.ofString(document)));

        assertThat(response.statusCode()).as(response.body()).isBetween(200, 204);
    }

    public HttpResponse<String> tryPut(int node, String document) {
        return send(node, "PUT", "/v1/config", document(document));
    }

    /** As {@link #tryPut}, and accepts that the counts and balances of the configuration before are left behind. */
    public HttpResponse<String> tryReplace(int node, String document) {
        return send(node, "PUT", "/v1/config?accept=*", document(document));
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
            return response.get(Await.SECONDS, TimeUnit.SECONDS);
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
        nodes.forEach(TestNode::close);
    }
}
