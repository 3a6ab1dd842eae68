package io.weir.node.app.demo;

import io.weir.node.support.LocalPorts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The demo's ports. All derive from the base port, so that several demos can run side by side.
 *
 * @param nodes 1 to 9
 * @param basePort node 1's data port; admin is +100, cluster +200, HTTPS +363 and the first backend +1021
 * @param regions whether nodes and backends are spread over {@link #REGIONS}
 */
record DemoPlan(int nodes, int basePort, boolean regions) {
    static final List<String> REGIONS = List.of("eu", "us", "ap");
    static final int BACKENDS = 3;
    static final int DEFAULT_BASE_PORT = 8080;
    static final int MAX_NODES = 9;
    private static final int ADMIN = 100;
    private static final int CLUSTER = 200;
    private static final int SECURE = 363;
    private static final int BACKEND = 1021;
    private static final int MAX_PORT = 65535;

    /** A port that the demo needs, and what for. */
    record RequiredPort(int port, String purpose) {}

    DemoPlan {
        if (nodes < 1 || nodes > MAX_NODES) {
            throw new IllegalArgumentException("--nodes must be 1 to " + MAX_NODES + ", not " + nodes);
        }
        if (regions && nodes < REGIONS.size()) {
            throw new IllegalArgumentException(
                    "--nodes must be " + REGIONS.size() + " to " + MAX_NODES + " with --regions, not " + nodes);
        }
        if (basePort < 1 || basePort > MAX_PORT - BACKEND - BACKENDS) {
            throw new IllegalArgumentException(
                    "--base-port must be 1 to " + (MAX_PORT - BACKEND - BACKENDS) + ", not " + basePort);
        }
    }

    /** Of a node or a backend, from 1; empty without regions. */
    String region(int number) {
        return regions ? REGIONS.get((number - 1) % REGIONS.size()) : "";
    }

    /** The configuration, relative to the installation. */
    String example() {
        return regions ? "examples/regions.yaml" : "examples/weir.yaml";
    }

    /** @param node from 1 */
    int dataPort(int node) {
        return basePort + node - 1;
    }

    int adminPort(int node) {
        return basePort + ADMIN + node - 1;
    }

    int clusterPort(int node) {
        return basePort + CLUSTER + node - 1;
    }

    int securePort(int node) {
        return basePort + SECURE + node - 1;
    }

    /** @param backend from 1 */
    int backendPort(int backend) {
        return basePort + BACKEND + backend - 1;
    }

    /** The seed list shared by all nodes: {@code host:port,host:port,...}. */
    String seeds() {
        return IntStream.rangeClosed(1, nodes)
                .mapToObj(node -> "127.0.0.1:" + clusterPort(node))
                .collect(Collectors.joining(","));
    }

    /** The example configuration with this plan's ports in place of the defaults. */
    String document(String example) {
        String text = example.replace("127.0.0.1:" + DEFAULT_BASE_PORT, "127.0.0.1:" + basePort)
                .replace("127.0.0.1:" + (DEFAULT_BASE_PORT + SECURE), "127.0.0.1:" + securePort(1));
        for (int backend = 1; backend <= BACKENDS; backend++) {
            int usual = DEFAULT_BASE_PORT + BACKEND + backend - 1;
            text = text.replace("127.0.0.1:" + usual, "127.0.0.1:" + backendPort(backend));
        }
        return text;
    }

    List<RequiredPort> requiredPorts() {
        List<RequiredPort> needs = new ArrayList<>();
        for (int node = 1; node <= nodes; node++) {
            needs.add(new RequiredPort(dataPort(node), "node " + node + "'s listener public"));
            needs.add(new RequiredPort(securePort(node), "node " + node + "'s listener secure"));
            needs.add(new RequiredPort(adminPort(node), "node " + node + "'s admin API"));
            needs.add(new RequiredPort(clusterPort(node), "node " + node + "'s cluster port"));
        }
        for (int backend = 1; backend <= BACKENDS; backend++) {
            needs.add(new RequiredPort(backendPort(backend), "backend b" + backend));
        }
        return needs;
    }

    /** An error message for the first port in use; empty if all are free. */
    Optional<String> conflict() {
        return requiredPorts().stream()
                .filter(need -> !LocalPorts.isFree(need.port()))
                .findFirst()
                .map(need -> "port " + need.port() + " is in use (needed by " + need.purpose() + ")");
    }
}
