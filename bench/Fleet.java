import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The processes of one cluster, started by the launcher. The first three are core nodes and seeds, the others edge nodes. */
final class Fleet implements AutoCloseable {
    static final int CORES = 3;
    private static final int MAX_NODES = 25;
    private static final int ADMIN_PORTS = MAX_NODES;
    private static final int CLUSTER_PORTS = 2 * MAX_NODES;

    final List<Node> nodes = new ArrayList<>();
    /** The nodes that a load balancer would use. */
    final List<Node> serving = new CopyOnWriteArrayList<>();

    private final Lab lab;
    private final int basePort = freePorts(3 * MAX_NODES);
    private final Path document;
    private final String javaOptions;
    private final List<String> more;

    /** @param cpuSeconds the most that one of the nodes had used when it became ready */
    record Start(double seconds, double cpuSeconds) {}

    Fleet(Lab lab) throws IOException {
        this(lab, "weir-cluster.yaml", "", List.of());
    }

    /** @param more settings of all nodes, without {@code weir.} */
    Fleet(Lab lab, String configuration, String javaOptions, List<String> more) throws IOException {
        this.lab = lab;
        this.javaOptions = javaOptions;
        this.more = more;
        lab.word("WEIR", Integer.toString(basePort));
        this.document = Files.move(lab.conf(configuration), lab.work.resolve(basePort + ".yaml"));
    }

    /** Starts that many more nodes at once, and waits until all are ready. */
    Start add(int count, int timeoutSeconds) throws IOException, InterruptedException {
        List<Node> added = IntStream.range(nodes.size(), nodes.size() + count)
                .mapToObj(Node::new)
                .toList();
        nodes.addAll(added);
        return start(added, timeoutSeconds);
    }

    Start start(List<Node> stopped, int timeoutSeconds) throws IOException, InterruptedException {
        long begun = System.nanoTime();
        for (Node node : stopped) {
            node.spawn();
        }
        List<Node> waiting = new ArrayList<>(stopped);
        double cpuSeconds = 0;
        while (!waiting.isEmpty()) {
            // Frequent requests would take CPU from the nodes.
            Thread.sleep(100 + 25L * waiting.size());
            for (Node node : List.copyOf(waiting)) {
                if (!node.process.isAlive() || System.nanoTime() - begun > timeoutSeconds * 1_000_000_000L) {
                    throw new IOException(node.name + " is not ready after " + (System.nanoTime() - begun) / 1_000_000_000
                            + " s: " + node.get("/health/ready", "") + "\n"
                            + Files.readString(lab.work.resolve(node.name + ".out")));
                }
                if (node.isReady()) {
                    cpuSeconds = Math.max(cpuSeconds, node.cpuSeconds());
                    waiting.remove(node);
                    serving.add(node);
                }
            }
        }
        return new Start((System.nanoTime() - begun) / 1e9, cpuSeconds);
    }

    /** The leader of the replicated log. */
    Node leader() throws IOException {
        for (Node node : serving) {
            if (node.metric("weir_log_leader") == 1) {
                return node;
            }
        }
        throw new IOException("no node is the leader");
    }

    double cpuSeconds() throws IOException {
        double sum = 0;
        for (Node node : nodes) {
            sum += node.cpuSeconds();
        }
        return sum;
    }

    double compilerSeconds() throws IOException {
        double sum = 0;
        for (Node node : nodes) {
            sum += node.subject().cpuMicros("CompilerThre") / 1e6;
        }
        return sum;
    }

    @Override
    public void close() {
        nodes.forEach(node -> node.process.destroyForcibly());
        nodes.forEach(node -> node.process.onExit().join());
    }

    /** Below the ports of outgoing connections, which could take the port of a node while it restarts. */
    static int freePorts(int count) {
        int first = ThreadLocalRandom.current().nextInt(10_000, 20_000);
        for (int port = first; port < first + count; port++) {
            try {
                new ServerSocket(port).close();
            } catch (IOException taken) {
                return freePorts(count);
            }
        }
        return first;
    }

    final class Node {
        final int index;
        final String name;
        Process process;

        private Node(int index) {
            this.index = index;
            this.name = "node-" + (basePort + index);
        }

        int port() {
            return basePort + index;
        }

        private void spawn() throws IOException {
            List<String> settings = new ArrayList<>(List.of(
                    "node.name=" + name,
                    "node.data-dir=" + lab.work.resolve(name),
                    "node.document=" + document,
                    "node.port-offset=" + index,
                    "admin.port=" + (port() + ADMIN_PORTS),
                    "cluster.port=" + (port() + CLUSTER_PORTS),
                    IntStream.range(0, CORES)
                            .mapToObj(seed -> "\"127.0.0.1:" + (basePort + CLUSTER_PORTS + seed) + "\"")
                            .collect(Collectors.joining(",", "cluster.seeds=[", "]"))));
            settings.addAll(more);
            if (index >= CORES) {
                settings.add("node.role=edge");
            }
            List<String> command = new ArrayList<>(List.of(lab.options.launcher(), "node"));
            settings.forEach(setting -> command.addAll(List.of("--set", "weir." + setting)));
            process = lab.spawn(name, javaOptions, command.toArray(String[]::new));
        }

        boolean isReady() {
            return get("/health/ready", "").startsWith("200");
        }

        /** Whether this node has the other among its reachable members that are up. */
        boolean seesUp(Node other) throws IOException {
            for (JsonNode member : new ObjectMapper()
                    .readTree(get("/v1/cluster", token()).lines().skip(1).collect(Collectors.joining()))
                    .path("members")) {
                if (member.path("name").asText().equals(other.name)) {
                    return member.path("reachable").asBoolean()
                            && member.path("status").asText().equals("up");
                }
            }
            return false;
        }

        void signal(String signal) throws IOException, InterruptedException {
            Lab.output("sh", "-c", "kill -" + signal + " " + process.pid());
        }

        double cpuSeconds() throws IOException {
            return subject().cpuMicros() / 1e6;
        }

        double memoryMib() throws IOException {
            return subject().memoryKib() / 1024;
        }

        private Subject subject() {
            return new Subject(name, process, "", List.of());
        }

        double messagesSent() throws IOException {
            return metric("weir_cluster_messages_sent");
        }

        /** The sum of its series; NaN if the node has no such metric. */
        double metric(String metric) throws IOException {
            return get("/metrics", token())
                    .lines()
                    .filter(line -> line.startsWith(metric))
                    .map(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                    .reduce(Double::sum)
                    .orElse(Double.NaN);
        }

        /** Replaces the configuration of the cluster. */
        void apply(Path configuration) throws IOException {
            String response = call("/v1/config", token(), Files.readAllBytes(configuration));
            if (!response.startsWith("200")) {
                throw new IOException("the configuration is rejected: " + response);
            }
        }

        /** A small change of the configuration. False if it is not acknowledged. */
        boolean addConsumer() throws IOException {
            String name = "consumer-" + System.nanoTime();
            return call("/v1/config/consumers/" + name, token(), "{}".getBytes()).startsWith("20");
        }

        private String token() throws IOException {
            return Files.readString(lab.work.resolve(name).resolve("admin-token")).strip();
        }

        private String get(String path, String token) {
            return call(path, token, new byte[0]);
        }

        /** The status and the body of a response of the admin API, or the error. With content, the method is PUT. */
        private String call(String path, String token, byte[] content) {
            try {
                HttpURLConnection call = (HttpURLConnection) URI.create("http://127.0.0.1:" + (port() + ADMIN_PORTS) + path)
                        .toURL()
                        .openConnection();
                call.setReadTimeout(10_000);
                if (!token.isEmpty()) {
                    call.setRequestProperty("Authorization", "Bearer " + token);
                }
                if (content.length > 0) {
                    call.setRequestMethod("PUT");
                    call.setRequestProperty("Content-Type", "application/yaml");
                    call.setDoOutput(true);
                    call.getOutputStream().write(content);
                }
                int status = call.getResponseCode();
                try (var body = status < 400 ? call.getInputStream() : call.getErrorStream()) {
                    return status + "\n" + (body == null ? "" : new String(body.readAllBytes()));
                }
            } catch (IOException e) {
                return e.toString();
            }
        }
    }
}
