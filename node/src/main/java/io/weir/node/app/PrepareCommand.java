package io.weir.node.app;

import io.weir.cli.Syntax;
import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.NodeSettingsReader;
import io.weir.config.formation.NodeSettingsReader.SettingSources;
import io.weir.config.formation.NodeSettingsReader.SettingsException;
import io.weir.node.app.demo.Folders;
import io.weir.node.configuration.StartFile;
import io.weir.node.support.LocalPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The trial run from which the launcher makes a node's class archive: it briefly exercises a cluster of two nodes.
 */
final class PrepareCommand implements Callable<Integer> {
    static final Syntax SYNTAX = new Syntax("prepare", "", "Runs a node for a moment.");

    /** At the lowest priority on a busy machine, the trial takes minutes. */
    private static final int LOOKS = 6000;

    private static final int FIRST_PORT = 61_000;
    private static final int MAX_PORT_TRIES = 1_000;
    private static final long LOOK_MILLIS = 100;
    private static final int READ_TIMEOUT_MILLIS = 60_000;

    @Override
    public Integer call() throws IOException, SettingsException, InterruptedException, ExecutionException {
        Path folder = Files.createTempDirectory("weir-prepare");
        int[] ports = freePorts(6);
        NodeProcess first = node(folder, ports, 0);
        NodeProcess second = node(folder, ports, 1);
        FutureTask<Boolean> served = new FutureTask<>(() -> {
            try {
                return use(folder.resolve("1"), ports[3], ports[1]);
            } finally {
                second.stop();
                first.stop();
            }
        });
        new Thread(served, "weir-prepare").start();
        FutureTask<Integer> other = new FutureTask<>(second::run);
        new Thread(other, "weir-prepare-second").start();
        try {
            int status = Math.max(first.run(), other.get());
            // The archive of a trial that served nothing would lack the classes of requests.
            return status == 0 && !served.get() ? 1 : status;
        } finally {
            Folders.remove(folder);
        }
    }

    /** In ascending order. They lie above those that Linux gives to connections, one of which could take them while the nodes start. */
    private static int[] freePorts(int count) throws IOException {
        int[] ports = ThreadLocalRandom.current()
                .ints(MAX_PORT_TRIES, FIRST_PORT, 1 << 16)
                .distinct()
                .filter(LocalPorts::isFree)
                .limit(count)
                .sorted()
                .toArray();
        if (ports.length < count) {
            throw new IOException("there are no " + count + " free ports from " + FIRST_PORT + " on");
        }
        return ports;
    }

    /** @param ports two each for listeners, the admin API and the cluster */
    private static NodeProcess node(Path folder, int[] ports, int index) throws SettingsException, IOException {
        Path file = Files.writeString(folder.resolve("weir.yaml"), document(ports[0]));
        List<String> sets = List.of(
                "weir.node.name=prepare-" + index,
                "weir.node.document=" + file,
                "weir.node.warm-up=never",
                "weir.node.data-dir=" + folder.resolve(Integer.toString(index)),
                "weir.node.port-offset=" + (ports[index] - ports[0]),
                "weir.admin.port=" + ports[2 + index],
                "weir.cluster.port=" + ports[4 + index],
                "weir.cluster.seeds=127.0.0.1:" + ports[4] + ",127.0.0.1:" + ports[5],
                "weir.access-log.output=" + folder.resolve("access-" + index + ".log"));
        NodeSettings settings =
                NodeSettingsReader.read(new SettingSources(Optional.empty(), sets, Map.of(), "prepare"));
        return new NodeProcess(settings, StartFile.initial(settings));
    }

    private static String document(int port) {
        return """
                        weir: 1
                        listeners: [{ name: public, address: "127.0.0.1:@PORT@" }]
                        upstreams: [{ name: self, endpoints: ["127.0.0.1:@PORT@"], health: { active: { tcp: true } } }]
                        policies:
                          - { name: limit, rate-limit: { key: address, rate: 100/s } }
                          - { name: key, authenticate: { any-of: [{ api-key: { header: X-Api-Key } }] } }
                        consumers: [{ name: nobody, api-keys: [{ sha256: @HASH@ }] }]
                        routes:
                          - { name: closed, match: { path: /closed/** }, policies: [key], to: self }
                          - { name: there, match: { path: /there }, respond: { body: there } }
                          - { name: via, match: { path: /via }, policies: [limit], rewrite: { prefix: /via, replacement: /there }, to: self }
                        """.replace("@HASH@", "ab".repeat(32)).replace("@PORT@", Integer.toString(port));
    }

    /** Whether the node has served a request. */
    private static boolean use(Path folder, int adminPort, int dataPort) throws IOException, InterruptedException {
        for (int look = 0; !isOk(dataPort, "/via", ""); look++) {
            if (look == LOOKS) {
                return false;
            }
            Thread.sleep(LOOK_MILLIS);
        }
        String token = Files.readString(folder.resolve("admin-token")).strip();
        for (String path : List.of("/health/ready", "/v1/cluster", "/v1/upstreams", "/metrics", "/v1/config")) {
            isOk(adminPort, path, token);
        }
        return true;
    }

    /** The classes of an HTTP client would be archived too, and each node would load them. */
    private static boolean isOk(int port, String path, String token) {
        String request =
                "GET %s HTTP/1.1\r\nHost: 127.0.0.1:%s\r\nUser-Agent: weir\r\nAccept: */*\r\nAuthorization: Bearer %s\r\nConnection: close\r\n\r\n";
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(READ_TIMEOUT_MILLIS);
            socket.getOutputStream().write(request.formatted(path, port, token).getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII)
                    .startsWith("HTTP/1.1 200");
        } catch (IOException notYet) {
            return false;
        }
    }
}
