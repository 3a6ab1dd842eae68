package io.weir.node.testkit;

import io.weir.node.app.Main;
import io.weir.node.app.TestClockMain;
import io.weir.policy.api.testkit.Await;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Nodes as real processes, for tests whose subject is the process: signals, its heap, its network, or another release. */
public final class ProcessCluster extends NodeCluster {
    static final String CONFIRM_LATE = CONFIRM_WITHIN + "=4s";
    static final String DECIDE_LATE = "pekko.cluster.distributed-data.weir.decide-within=40s";

    private final Map<Integer, String> releases = new ConcurrentHashMap<>();
    private @Nullable Namespaces network;
    private @Nullable Relays relays;
    private List<Integer> boundPorts = List.of();
    private Class<?> main = Main.class;

    private ProcessCluster(Path folder, int size, boolean tls, String... settings) {
        super(folder, size, tls, settings);
    }

    /** Starts nodes 0 to size - 1 and waits until all are ready. {@link NodeCluster} explains the arguments. */
    public static ProcessCluster start(Path folder, int size, String document, String... settings) {
        return new ProcessCluster(folder, size, false, settings).start(document);
    }

    /** The same, with nodes that miss no deadline because the machine is slow. Prefer it if no node is frozen or cut off. */
    public static ProcessCluster startWithTestClock(Path folder, int size, String document, String... settings) {
        ProcessCluster cluster = new ProcessCluster(folder, size, false, settings);
        cluster.main = TestClockMain.class;
        return cluster.start(document);
    }

    /** The same, with nodes of another release until they are {@link #update updated}. */
    public static ProcessCluster startRelease(
            Path folder, int size, String document, String classPath, String... settings) {
        ProcessCluster cluster = new ProcessCluster(folder, size, false, settings);
        IntStream.range(0, size).forEach(node -> cluster.releases.put(node, classPath));
        return cluster.start(document);
    }

    /** As {@link #startRelease}, with links that can be cut. */
    public static ProcessCluster startReleaseWith(
            Relays links, Path folder, int size, String document, String classPath, String... settings) {
        ProcessCluster cluster = new ProcessCluster(folder, size, false, settings);
        IntStream.range(0, size).forEach(node -> cluster.releases.put(node, classPath));
        cluster.relays = links;
        cluster.boundPorts = Ports.lasting(size);
        return cluster.start(document);
    }

    /** The same, with each node on a host of its own, and with mutual TLS between them. */
    public static ProcessCluster startIn(Namespaces network, Path folder, String document, String... settings) {
        ProcessCluster cluster = new ProcessCluster(folder, network.size(), true, settings);
        cluster.network = network;
        return cluster.start(document);
    }

    /** Starts no node, so that the test can fill the data directories. The first starts must be in the order of the nodes. */
    public static ProcessCluster prepare(Path folder, int size, String... settings) {
        ProcessCluster cluster = new ProcessCluster(folder, size, false, settings);
        cluster.writeFiles("");
        return cluster;
    }

    /** As {@link #prepare}, with the hosts and the TLS of {@link #startIn}. */
    public static ProcessCluster prepareIn(Namespaces network, Path folder, String... settings) {
        ProcessCluster cluster = new ProcessCluster(folder, network.size(), true, settings);
        cluster.network = network;
        cluster.writeFiles("");
        return cluster;
    }

    private ProcessCluster start(String document) {
        writeFiles(document);
        startAll();
        return this;
    }

    /** Stops a node in order, starts it with the classes under test, and waits until it is ready. */
    public void update(int node) {
        node(node).terminate();
        install(node);
        startAgain(node);
    }

    /** As {@link #update(int)}, to another release. */
    public void update(int node, String classPath) {
        node(node).terminate();
        install(node, classPath);
        startAgain(node);
    }

    /** The node's next start uses the classes under test. */
    public void install(int node) {
        releases.remove(node);
    }

    /** The node's next start uses another release. */
    public void install(int node, String classPath) {
        releases.put(node, classPath);
    }

    /** Sends the node's process a signal, by its name: {@code STOP} freezes it, {@code CONT} wakes it. */
    public void signal(int node, String name) {
        node(node).signal(name);
    }

    @Override
    public JvmChild node(int node) {
        return (JvmChild) super.node(node);
    }

    /** A process has the system's clock. If the machine has paused it, it rejects changes until it has caught up. */
    @Override
    HttpResponse<String> change(String document) {
        return Await.result(
                HttpResponse::body, () -> tryReplace(0, document), response -> response.statusCode() == 200);
    }

    @Override
    String host(int node) {
        return network == null ? super.host(node) : network.host(node);
    }

    @Override
    TestNode launch(int node, List<String> options, Map<String, String> variables, Path log) {
        List<String> wrapper = new ArrayList<>(network == null ? List.of() : network.enter(node));
        if (!variables.isEmpty()) {
            wrapper.add("env");
            variables.forEach((name, value) -> wrapper.add(name + "=" + value));
        }
        // A process has the system's clock. The test's own settings come later, and take precedence.
        List<String> arguments = new ArrayList<>(List.of("node", "--set", CONFIRM_LATE));
        if (network == null) { // across broken links, tests wait for changes to fail
            arguments.addAll(List.of("--set", DECIDE_LATE));
        }
        arguments.addAll(options);
        if (relays != null) {
            relays.close(node);
            arguments.addAll(
                    relays.open(node, new InetSocketAddress(host(node), clusterPort(node)), boundPorts.get(node)));
        }
        String release = releases.get(node);
        return release == null
                ? JvmChild.start(wrapper, main, "node", log, arguments)
                : JvmChild.startRelease(wrapper, release, log, arguments);
    }
}
