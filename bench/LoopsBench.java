import com.sun.tools.attach.AgentInitializationException;
import com.sun.tools.attach.AgentLoadException;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/** {@code ./weir bench loops}: what stands in the way of using many cores. It finds the writes that event loops share, and compares one loop with two. */
final class LoopsBench {
    private static final String CONFIGURATION = "weir-loops.yaml";
    private static final int WARM_UP_SECONDS = 15;
    private static final int WATCHED_CONNECTIONS = 16;
    private static final int WATCHED_REQUESTS = 10_000;

    private final Options options;
    private final Report report;
    private Lab lab;
    private long failed;

    LoopsBench(Options options) {
        this.options = options;
        report = new Report(options).about("java", Runtime.version().feature());
    }

    void run() throws IOException, InterruptedException {
        try (Lab own = new Lab(options, "BACKEND", "WATCHED", "WATCHED-ADMIN", "ONE", "ONE-ADMIN", "TWO", "TWO-ADMIN")) {
            lab = own;
            lab.nginx("backend", "backend.conf");
            // The load is all that a node can take, and cheap rejections would raise its rate.
            lab.setting("WEIR_NODE_MAX_LAG", "0");
            findSharedWrites();
            if (!options.quick()) {
                Process one = start("ONE", 1, "");
                Process two = start("TWO", 2, "");
                compare(one, two, "plain", List.of());
                compare(one, two, "direct", List.of(lab.conf("pipeline.lua").toString()));
            }
        }
        report.target("failed requests", failed, 0, "");
        report.writeAndExit("-loops");
    }

    /** A node has a loop for each processor. */
    private Process start(String port, int loops, String javaOptions) throws IOException {
        return lab.weir(port, CONFIGURATION, "off", "-XX:ActiveProcessorCount=" + loops + " " + javaOptions);
    }

    private Subject route(Process node, String port, String route) throws IOException, InterruptedException {
        Subject subject = new Subject(Subject.WEIR, node, "http://127.0.0.1:" + lab.port(port) + "/" + route, List.of());
        lab.awaitAnswer(subject);
        return subject;
    }

    private Wrk.Round round(Subject subject, int seconds, List<String> script) throws IOException, InterruptedException {
        Wrk.Round round = Wrk.round(subject, seconds, script);
        failed += round.errors();
        return round;
    }

    private void findSharedWrites() throws IOException, InterruptedException {
        Manifest manifest = new Manifest();
        Attributes entries = manifest.getMainAttributes();
        entries.putValue("Manifest-Version", "1.0");
        entries.putValue("Premain-Class", WriteAgent.class.getName());
        entries.putValue("Agent-Class", WriteAgent.class.getName());
        entries.putValue("Can-Retransform-Classes", "true");
        entries.putValue("Boot-Class-Path", jar(LoopWrites.class, new Manifest()).getFileName().toString());
        Path agent = jar(WriteAgent.class, manifest);
        // The quick compiler alone gets through the instrumented code sooner.
        Process node = start("WATCHED", 2, "-Xshare:off -Xmx2g -XX:TieredStopAtLevel=1 -javaagent:" + agent);
        // The list of recent requests takes two atomic operations for each 64, and the timers of the loops take some each second.
        report.target("shared writes of a plain request", sharedWrites(node, "plain", agent), 0.5, "");
        report.target("the same with one key of a limit, which shows that they are found", sharedWrites(node, "limited", agent), -1, "");
        lab.end(node);
    }

    /** For each request over connections that are open already. */
    private double sharedWrites(Process node, String route, Path agent) throws IOException, InterruptedException {
        route(node, "WATCHED", route);
        Path result = lab.work.resolve("shared-writes");
        List<PacedLoad.Connection> connections = new ArrayList<>();
        while (connections.size() < WATCHED_CONNECTIONS) {
            connections.add(new PacedLoad.Connection(lab.port("WATCHED")));
        }
        sendInTurn(connections, route);
        try {
            VirtualMachine jvm = VirtualMachine.attach(Long.toString(node.pid()));
            jvm.loadAgent(agent.toString());
            sendInTurn(connections, route);
            jvm.loadAgent(agent.toString(), result.toString());
            jvm.detach();
        } catch (AttachNotSupportedException | AgentLoadException | AgentInitializationException e) {
            throw new IOException("the agent does not work in the node", e);
        }
        connections.forEach(PacedLoad.Connection::close);
        List<String> places = Files.readAllLines(result);
        System.out.println(WATCHED_REQUESTS + " requests to /" + route);
        places.stream().limit(5).forEach(place -> System.out.println("  " + place.replace("\t", "\n      ")));
        return places.stream().mapToDouble(place -> Lab.number(place, "^(\\d+)")).sum() / WATCHED_REQUESTS;
    }

    private void sendInTurn(List<PacedLoad.Connection> connections, String route) {
        byte[] request = ("GET /" + route + " HTTP/1.1\r\nHost: bench\r\n\r\n").getBytes(StandardCharsets.US_ASCII);
        for (int number = 0; number < WATCHED_REQUESTS; number++) {
            failed += connections.get(number % connections.size()).exchange(request) == 200 ? 0 : 1;
        }
    }

    /** With the nested classes. */
    private Path jar(Class<?> type, Manifest manifest) throws IOException {
        Path file = lab.work.resolve(type.getName() + ".jar");
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(file), manifest);
                DirectoryStream<Path> classes = Files.newDirectoryStream(options.root().resolve("bench/.classes"), type.getName() + "{,$*}.class")) {
            for (Path one : classes) {
                jar.putNextEntry(new JarEntry(one.getFileName().toString()));
                Files.copy(one, jar);
            }
        }
        return file;
    }

    private void compare(Process one, Process two, String route, List<String> script) throws IOException, InterruptedException {
        List<Subject> nodes = List.of(route(one, "ONE", route), route(two, "TWO", route));
        for (Subject node : nodes) {
            round(node, WARM_UP_SECONDS, script);
        }
        List<Double> rates = new ArrayList<>();
        List<Double> costs = new ArrayList<>();
        for (int turn = 0; turn < options.rounds(); turn++) {
            Wrk.Round first = round(nodes.get(0), options.seconds(), script);
            Wrk.Round second = round(nodes.get(1), options.seconds(), script);
            System.out.printf("%s: %.0f requests a second with one loop, %.0f with two%n", route, first.perSecond(), second.perSecond());
            rates.add(second.perSecond() / first.perSecond());
            costs.add(second.cpuMicros() / first.cpuMicros());
        }
        report.row("two loops against one", route, "rate", Lab.median(rates), "CPU for each request", Lab.median(costs));
    }
}
