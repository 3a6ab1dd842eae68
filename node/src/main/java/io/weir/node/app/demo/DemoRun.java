package io.weir.node.app.demo;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Manages the processes of one demo run. */
final class DemoRun implements AutoCloseable {
    private static final Duration READY_WITHIN = Duration.ofSeconds(90);
    private static final Duration PROBED_WITHIN = Duration.ofSeconds(10);
    /** Longer than the default grace time of a node and the 30 s in which it leaves. */
    private static final long GRACE_MILLIS = 45_000;

    private static final long LOOK_MILLIS = 200;

    private static final String SECRET = "cluster-secret";

    private final DemoPlan plan;
    private final DemoProcess.Launcher launcher;
    private final List<DemoProcess> backends = new ArrayList<>();
    private final List<DemoProcess> nodes = new ArrayList<>();
    private volatile boolean ending;

    /** The logs are then kept. */
    private volatile boolean failed;

    DemoRun(DemoPlan plan, DemoProcess.Launcher nursery) {
        this.plan = plan;
        this.launcher = nursery;
    }

    /**
     * Starts all processes, prints a summary and monitors them until the last node exits or the thread is stopped.
     *
     * @return false if startup failed
     */
    boolean untilEnded(String token) throws IOException, InterruptedException {
        System.out.println("weir: starting " + plan.nodes() + " nodes and " + DemoPlan.BACKENDS + " backends ...");
        long begun = System.nanoTime();
        startAll();
        if (!awaitReady(begun, token)) {
            failed = !ending;
            return false;
        }
        System.out.printf("weir: ready after %.1f s%n", (System.nanoTime() - begun) / 1e9);
        System.out.print(DemoText.of(plan, nodes, backends, launcher.folder(), token));
        System.out.flush();
        watch();
        return true;
    }

    private synchronized void startAll() throws IOException {
        if (ending) {
            return;
        }
        for (int backend = 1; backend <= DemoPlan.BACKENDS; backend++) {
            String port = Integer.toString(plan.backendPort(backend));
            List<String> arguments = List.of("demo-backend", "--name", "b" + backend, "--port", port);
            backends.add(launcher.start("backend b" + backend, "backend", arguments));
        }
        writeSecret(launcher.folder().resolve(SECRET));
        for (int node = 1; node <= plan.nodes(); node++) {
            nodes.add(launcher.start("node " + node, "node", nodeArguments(node)));
        }
    }

    /** Creates the cluster secret, needed for certificate uploads, with owner-only access from the start. */
    private static void writeSecret(Path file) throws IOException {
        byte[] secret = new byte[32];
        new SecureRandom().nextBytes(secret);
        Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(file, Base64.getEncoder().encodeToString(secret) + "\n");
    }

    private List<String> nodeArguments(int node) {
        Path folder = launcher.folder();
        List<String> settings = new ArrayList<>(List.of(
                "weir.node.name=node-" + node,
                "weir.node.data-dir=" + folder.resolve("node-" + node),
                "weir.node.port-offset=" + (node - 1),
                "weir.node.warm-up=never",
                "weir.admin.port=" + plan.adminPort(node),
                "weir.admin.token-file=" + folder.resolve("admin-token"),
                "weir.cluster.port=" + plan.clusterPort(node),
                "weir.cluster.seeds=" + plan.seeds(),
                "weir.cluster.secret-file=" + folder.resolve(SECRET),
                // Set on every node, because relative paths resolve against the configuration file.
                "weir.node.document=" + folder.resolve("weir.yaml"),
                "weir.access-log.output=" + folder.resolve("access-" + node + ".log")));
        if (plan.regions()) {
            settings.add("weir.node.region=" + plan.region(node));
        }
        if (plan.nodes() == 1) {
            settings.add("weir.cluster.discovery.form-after=0s");
        }
        List<String> arguments = new ArrayList<>(List.of("node"));
        settings.forEach(setting -> arguments.addAll(List.of("--set", setting)));
        return arguments;
    }

    private boolean awaitReady(long begun, String token) throws InterruptedException {
        HttpClient client =
                HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(1)).build();
        for (int node = 1; node <= plan.nodes(); node++) {
            while (get(client, node, "/health/ready", token).isEmpty()) {
                for (DemoProcess child : children()) {
                    if (!child.isAlive()) {
                        System.err.println("weir: " + child.name() + " did not start:\n" + child.logTail());
                        return false;
                    }
                }
                if (System.nanoTime() - begun > READY_WITHIN.toNanos()) {
                    System.err.println("weir: node " + node + " is not ready after " + READY_WITHIN.toSeconds()
                            + " s; the end of its log:\n" + nodes.get(node - 1).logTail());
                    return false;
                }
                Thread.sleep(LOOK_MILLIS);
            }
        }
        awaitProbes(client, token);
        return true;
    }

    /** An endpoint gets no traffic before a probe has passed. On a busy machine the demo begins without some. */
    private void awaitProbes(HttpClient client, String token) throws InterruptedException {
        long end = System.nanoTime() + PROBED_WITHIN.toNanos();
        for (int node = 1; node <= plan.nodes(); node++) {
            while (System.nanoTime() < end
                    && get(client, node, "/v1/upstreams", token)
                            .filter(upstreams ->
                                    !upstreams.contains("\"usable\":false") && !upstreams.contains("\"new: "))
                            .isEmpty()) {
                Thread.sleep(LOOK_MILLIS);
            }
        }
    }

    /** The body of a response with 200. */
    private Optional<String> get(HttpClient client, int node, String path, String token) throws InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + plan.adminPort(node) + path);
        HttpRequest request = HttpRequest.newBuilder(uri)
                .header("Authorization", "Bearer " + token)
                .timeout(Duration.ofSeconds(2))
                .build();
        try {
            HttpResponse<String> response = client.send(request, BodyHandlers.ofString());
            return response.statusCode() == 200 ? Optional.of(response.body()) : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** Reports dead processes and continues, since users kill nodes on purpose. */
    private void watch() throws InterruptedException {
        Set<DemoProcess> gone = new HashSet<>();
        while (nodes.stream().anyMatch(DemoProcess::isAlive)) {
            for (DemoProcess child : children()) {
                if (!child.isAlive() && !ending && gone.add(child)) {
                    System.out.println("weir: " + child.name() + " (pid " + child.pid() + ") has ended with status "
                            + child.process().exitValue() + "; the others keep running");
                }
            }
            Thread.sleep(LOOK_MILLIS);
        }
        if (!ending) {
            System.out.println("weir: the last node has ended");
        }
    }

    private List<DemoProcess> children() {
        List<DemoProcess> all = new ArrayList<>(backends);
        all.addAll(nodes);
        return all;
    }

    /** Ends all processes, nodes first, and removes the folder. */
    @Override
    public synchronized void close() {
        if (ending) {
            return;
        }
        ending = true;
        System.out.println("weir: stopping ...");
        try {
            endAll(nodes);
            endAll(backends);
        } catch (InterruptedException _) {
            children().forEach(child -> child.process().destroyForcibly());
            Thread.currentThread().interrupt();
        }
        if (launcher.keep() || failed) {
            System.out.println("weir: kept " + launcher.folder());
        } else {
            Folders.remove(launcher.folder());
        }
    }

    private static void endAll(List<DemoProcess> children) throws InterruptedException {
        children.forEach(DemoProcess::end);
        long end = System.nanoTime() + Duration.ofMillis(GRACE_MILLIS).toNanos();
        for (DemoProcess child : children) {
            child.awaitEnd(Math.max(1, (end - System.nanoTime()) / 1_000_000));
        }
    }
}
