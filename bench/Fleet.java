import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import java.io.BufferedWriter;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The processes of one cluster, started by the launcher. The first three are the seeds, and the cluster chooses the roles. */
final class Fleet implements AutoCloseable {
    static final int CORES = 3;
    private static final int MAX_NODES = 25;
    private static final int ADMIN_PORTS = MAX_NODES;
    private static final int CLUSTER_PORTS = 2 * MAX_NODES;

    final List<Node> nodes = new ArrayList<>();
    /** The nodes that a load balancer would use. */
    final List<Node> serving = new CopyOnWriteArrayList<>();

    /** The indexes of the seeds of nodes that start from now on. */
    List<Integer> seeds = IntStream.range(0, CORES).boxed().toList();

    /** {@code weir.node.role} of nodes that are added from now on. If it is empty, the other settings or the cluster choose. */
    String role = "";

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
                    throw new IOException(
                            node.name + " is not ready after " + (System.nanoTime() - begun) / 1_000_000_000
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

    /** Takes the node out of the load balancer, and ends it. */
    void end(Node node, boolean inOrder) throws InterruptedException {
        serving.remove(node);
        Thread.sleep(300);
        if (inOrder) {
            node.process.destroy();
        } else {
            node.process.destroyForcibly();
        }
        node.process.waitFor();
    }

    /** Stores the consumers {@code customer-N} with the API keys {@code key-N}, with the CLI. Returns the seconds of the import. */
    double importConsumers(int count) throws IOException, InterruptedException {
        Path file = lab.work.resolve("consumers.ndjson");
        try (BufferedWriter lines = Files.newBufferedWriter(file)) {
            MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
            for (int number = 1; number <= count; number++) {
                String hash =
                        HexFormat.of().formatHex(sha256.digest(("key-" + number).getBytes(StandardCharsets.UTF_8)));
                lines.write("{\"name\":\"customer-" + number + "\",\"api-keys\":[{\"sha256\":\"" + hash + "\"}]}\n");
            }
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
        Node node = nodes.get(0);
        long begun = System.nanoTime();
        String output = Lab.output(
                lab.options.launcher(),
                "consumer",
                "import",
                file.toString(),
                "--server",
                node.adminUrl(),
                "--token-file",
                node.tokenFile().toString());
        if (!output.contains(" 0 rejected") || output.contains("weir:")) {
            throw new IOException("the import has failed: " + output);
        }
        return (System.nanoTime() - begun) / 1e9;
    }

    /** How often a node has been removed by the others and has joined again. */
    long removals() throws IOException {
        long count = 0;
        for (Node node : nodes) {
            count += node.removals();
        }
        return count;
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
        private final String ownRole = role;
        private long earlierRemovals;

        private Node(int index) {
            this.index = index;
            this.name = "node-" + (basePort + index);
        }

        int port() {
            return basePort + index;
        }

        private long removals() throws IOException {
            return earlierRemovals
                    + Files.readString(lab.work.resolve(name + ".out"))
                            .lines()
                            .filter(line -> line.contains("was removed from the cluster while"))
                            .count();
        }

        private void spawn() throws IOException {
            earlierRemovals = process == null ? 0 : removals();
            List<String> settings = new ArrayList<>(List.of(
                    "node.name=" + name,
                    "node.data-dir=" + lab.work.resolve(name),
                    "node.document=" + document,
                    "node.port-offset=" + index,
                    "admin.port=" + (port() + ADMIN_PORTS),
                    "cluster.port=" + (port() + CLUSTER_PORTS),
                    seeds.stream()
                            .map(seed -> "\"127.0.0.1:" + (basePort + CLUSTER_PORTS + seed) + "\"")
                            .collect(Collectors.joining(",", "cluster.seeds=[", "]"))));
            settings.addAll(more);
            if (!ownRole.isEmpty()) {
                settings.add("node.role=" + ownRole);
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
            for (JsonNode member : json("/v1/cluster").path("members")) {
                if (member.path("name").asString().equals(other.name)) {
                    return member.path("reachable").asBoolean()
                            && member.path("status").asString().equals("up");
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

        /** Adds the counts of its messages to those of their types. */
        void addMessagesSent(Map<String, Double> byType) throws IOException {
            get("/metrics", token())
                    .lines()
                    .filter(line -> line.startsWith("weir_cluster_messages_sent"))
                    .forEach(line -> byType.merge(
                            line.split("\"")[1],
                            Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)),
                            Double::sum));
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
            return addConsumer("consumer-" + System.nanoTime());
        }

        boolean addConsumer(String consumer) throws IOException {
            return call("/v1/config/consumers/" + consumer, token(), "{}".getBytes())
                    .startsWith("20");
        }

        boolean hasConsumer(String consumer) throws IOException {
            return get("/v1/config/consumers/" + consumer, token()).startsWith("200");
        }

        /** Of the whole cluster, as its usage report has them. */
        long requests() throws IOException {
            return json("/v1/usage").at("/total/requests").asLong();
        }

        String status() throws IOException {
            return json("/v1/status").toString();
        }

        private JsonNode json(String path) throws IOException {
            return new ObjectMapper()
                    .readTree(get(path, token()).lines().skip(1).collect(Collectors.joining()));
        }

        void put(String path, String json) throws IOException {
            String response = call(path, token(), json.getBytes());
            if (!response.startsWith("20")) {
                throw new IOException(path + " is rejected: " + response);
            }
        }

        String adminUrl() {
            return "http://127.0.0.1:" + (port() + ADMIN_PORTS);
        }

        Path tokenFile() {
            return lab.work.resolve(name).resolve("admin-token");
        }

        String token() throws IOException {
            return Files.readString(tokenFile()).strip();
        }

        private String get(String path, String token) {
            return call(path, token, new byte[0]);
        }

        /** The status and the body of a response of the admin API, or the error. With content, the method is PUT. */
        private String call(String path, String token, byte[] content) {
            try {
                HttpURLConnection call = (HttpURLConnection)
                        URI.create(adminUrl() + path).toURL().openConnection();
                call.setReadTimeout(10_000);
                if (!token.isEmpty()) {
                    call.setRequestProperty("Authorization", "Bearer " + token);
                }
                if (content.length > 0) {
                    call.setRequestMethod("PUT");
                    call.setRequestProperty(
                            "Content-Type", content[0] == '{' ? "application/json" : "application/yaml");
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
