package io.weir.node.testkit;

import io.weir.node.app.EmbeddedNode;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Whole nodes in the JVM of the test, which cost a tenth of a process each. They can be stopped and killed, their {@link #links} can be
 * cut, and their deadlines are those of a {@link TestClock}. Only a {@link ProcessCluster} can be frozen or run another release.
 */
public final class EmbeddedCluster extends NodeCluster {
    /** Of all nodes that have no {@link #ownClock}. */
    public final TestClock clock = new TestClock();

    public final Relays links = new Relays();

    private final Map<Integer, TestClock> ownClocks = new ConcurrentHashMap<>();
    private final List<Integer> boundPorts;

    private EmbeddedCluster(Path folder, int size, boolean tls, String... settings) {
        super(folder, size, tls, settings);
        boundPorts = Ports.lasting(size);
    }

    /** Starts nodes 0 to size - 1 and waits until all are ready. {@link NodeCluster} explains the arguments. */
    public static EmbeddedCluster start(Path folder, int size, String document, String... settings) {
        EmbeddedCluster cluster = new EmbeddedCluster(folder, size, false, settings);
        cluster.writeFiles(document);
        cluster.startAll();
        return cluster;
    }

    /** The same, with mutual TLS between the nodes. */
    public static EmbeddedCluster startWithTls(Path folder, int size, String document, String... settings) {
        EmbeddedCluster cluster = new EmbeddedCluster(folder, size, true, settings);
        cluster.writeFiles(document);
        cluster.startAll();
        return cluster;
    }

    /** Starts no node, so that the test can fill the data directories or set the clock. The first starts must be in the order of the nodes. */
    public static EmbeddedCluster prepare(Path folder, int size, String... settings) {
        EmbeddedCluster cluster = new EmbeddedCluster(folder, size, false, settings);
        cluster.writeFiles("");
        return cluster;
    }

    /** The node uses it from its next start on. */
    public TestClock ownClock(int node) {
        return ownClocks.computeIfAbsent(node, _ -> new TestClock());
    }

    @Override
    public EmbeddedNode node(int node) {
        return (EmbeddedNode) super.node(node);
    }

    @Override
    TestNode launch(int node, List<String> options, Map<String, String> variables, Path log) {
        List<String> arguments = new ArrayList<>(options);
        arguments.addAll(links.open(
                node,
                new InetSocketAddress(
                        value(options, "weir.cluster.address"), Integer.parseInt(value(options, "weir.cluster.port"))),
                boundPorts.get(node)));
        return EmbeddedNode.start(
                arguments,
                variables,
                ownClocks.getOrDefault(node, clock),
                log,
                () -> links.close(node),
                links.peerRoutes(node));
    }

    /** The last one takes precedence. */
    private static String value(List<String> options, String key) {
        return options.stream()
                .filter(option -> option.startsWith(key + "="))
                .reduce((_, later) -> later)
                .orElseThrow()
                .substring(key.length() + 1);
    }

    @Override
    public void close() {
        super.close();
        links.close();
    }
}
