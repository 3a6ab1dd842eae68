import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * {@code ./weir bench rule-set DIR}: the regression tests of the Core Rule Set, through nginx and through Weir with the same engine and rules.
 * Each test comes from a loopback address of its own, by which its lines are found in the logs. So both get the same bytes, without a marker.
 */
final class RuleSetBench {
    private static final String MODULE = System.getenv().getOrDefault("NGINX_MODSECURITY", "/usr/lib/nginx/modules/ngx_http_modsecurity_module.so");
    private static final Pattern NGINX_MATCH = Pattern.compile("\\*(\\d+) .*?ModSecurity: .*?\\[id \"(\\d+)\"]");
    private static final int CLIENTS = 3;
    private static final int TIMEOUT_MILLIS = 5000;

    private final Options options;
    private final Path ruleSet;

    // By the address of the client.
    private final Map<String, Set<String>> nginxRules = new HashMap<>();
    private final Map<String, Set<String>> weirRules = new HashMap<>();

    RuleSetBench(Options options) {
        this.options = options;
        ruleSet = Path.of(options.rows().isEmpty() ? "" : options.rows().get(0)).toAbsolutePath();
    }

    void run() throws IOException, InterruptedException, ExecutionException {
        Path tests = ruleSet.resolve("tests/regression/tests");
        require(tests, "expected the sources of the Core Rule Set 3.3, as from `apt-get source modsecurity-crs`");
        require(Path.of(MODULE), "install libnginx-mod-http-modsecurity, or set NGINX_MODSECURITY to the module's file");
        List<RuleSetCase> cases = RuleSetCase.readAll(tests);
        EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        Report report;
        // This backend accepts any request. nginx in its place would pass tests for the proxy, by rejecting them.
        try (Servers backend = new Servers(loops.next(), List.of(Servers.Kind.taking(0)));
                Lab lab = new Lab(options, "NGINX", "RULES", "RULES-ADMIN")) {
            lab.word("BACKEND", backend.addresses().get(0));
            lab.word("RULE-SET", ruleSet.toString());
            lab.word("MODULE", MODULE);
            lab.conf("rule-set.conf");
            lab.setting("WEIR_NODE_MAX_LAG", "0");
            List<Integer> weir = sendAll(lab, lab.weir("RULES", "weir-rule-set.yaml", lab.work.resolve("weir.log").toString()), "RULES", cases);
            List<Integer> nginx = sendAll(lab, lab.nginx("nginx", "nginx-rule-set.conf"), "NGINX", cases);
            readLogs(lab.work);
            lab.printWarnings();
            report = compare(cases, nginx, weir);
        } finally {
            loops.shutdownGracefully();
        }
        report.writeAndExit("-rule-set");
    }

    private static void require(Path file, String remedy) {
        if (!Files.exists(file)) {
            System.err.println("weir bench: " + file + " is missing; " + remedy);
            System.exit(2);
        }
    }

    /** Returns the statuses. It ends the proxy, so that its logs are complete. */
    private static List<Integer> sendAll(Lab lab, Process proxy, String port, List<RuleSetCase> cases)
            throws IOException, InterruptedException, ExecutionException {
        lab.awaitAnswer(new Subject(port, proxy, "http://127.0.0.1:" + lab.port(port) + "/", List.of()));
        List<Callable<Integer>> calls = IntStream.range(0, cases.size())
                .<Callable<Integer>>mapToObj(i -> () -> send(client(i), lab.port(port), cases.get(i).request()))
                .toList();
        ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
        try {
            List<Integer> statuses = new ArrayList<>();
            for (Future<Integer> status : clients.invokeAll(calls)) {
                statuses.add(status.get());
            }
            return statuses;
        } finally {
            clients.shutdownNow();
            lab.end(proxy);
        }
    }

    private static String client(int index) {
        return "127.1." + index / 250 + "." + (1 + index % 250);
    }

    private static int send(String client, int port, byte[] request) throws IOException {
        try (Socket socket = new Socket()) {
            socket.bind(new InetSocketAddress(client, 0));
            socket.connect(new InetSocketAddress("127.0.0.1", port));
            socket.setSoTimeout(TIMEOUT_MILLIS);
            try {
                socket.getOutputStream().write(request);
                byte[] start = socket.getInputStream().readNBytes("HTTP/1.1 200".length());
                return (int) Lab.number(new String(start, StandardCharsets.ISO_8859_1), "HTTP/\\d\\.\\d (\\d{3})");
            } catch (SocketException | SocketTimeoutException noResponse) {
                return 0;
            }
        }
    }

    private void readLogs(Path work) throws IOException {
        // nginx cuts long lines before the client's address, but they start with the number of the connection.
        Map<String, String> clients = new HashMap<>();
        Files.readAllLines(work.resolve("connections.log")).forEach(line -> clients.put(line.split(" ")[0], line.split(" ")[1]));
        for (String line : Files.readAllLines(work.resolve("nginx.log"), StandardCharsets.ISO_8859_1)) {
            Matcher match = NGINX_MATCH.matcher(line);
            if (match.find()) {
                rulesOf(nginxRules, clients.get(match.group(1))).add(match.group(2));
            }
        }
        ObjectMapper json = new ObjectMapper();
        for (String line : Files.readAllLines(work.resolve("weir.log"))) {
            JsonNode entry = json.readTree(line);
            if (!entry.path("wafRules").asString().isEmpty()) {
                rulesOf(weirRules, entry.path("client").asString()).addAll(List.of(entry.path("wafRules").asString().split(",")));
            }
        }
    }

    private static Set<String> rulesOf(Map<String, Set<String>> log, String client) {
        return log.computeIfAbsent(client, any -> new TreeSet<>());
    }

    private Report compare(List<RuleSetCase> cases, List<Integer> nginxStatuses, List<Integer> weirStatuses) {
        Report report = new Report(options).about("rule set", ruleSet.getFileName());
        int nginxPassed = 0;
        int weirPassed = 0;
        int rejected = 0;
        List<String> neither = new ArrayList<>();
        for (int i = 0; i < cases.size(); i++) {
            RuleSetCase test = cases.get(i);
            var nginx = new RuleSetCase.Outcome(nginxStatuses.get(i), rulesOf(nginxRules, client(i)));
            var weir = new RuleSetCase.Outcome(weirStatuses.get(i), rulesOf(weirRules, client(i)));
            nginxPassed += test.passes(nginx) ? 1 : 0;
            weirPassed += test.passes(weir) ? 1 : 0;
            if (test.passes(nginx) != test.passes(weir)) {
                rejected += test.passes(nginx) && isRejected(weir) ? 1 : 0;
                report.row(
                        "test", test.title(),
                        "passes in", test.passes(weir) ? "weir" : "nginx",
                        "expected", test.expected().toString().replaceAll("[\"\\\\{}]", ""),
                        "nginx", describe(nginx, weir),
                        "weir", describe(weir, nginx));
            } else if (!test.passes(weir)) {
                neither.add(test.title());
            }
        }
        System.out.println("fail in both: " + String.join(" ", neither));
        report.row(
                "tests", cases.size(),
                "nginx passes", nginxPassed,
                "weir passes", weirPassed,
                "only nginx, as weir rejects before the engine", rejected,
                "neither", neither.size(),
                "met", report.judge(weirPassed >= nginxPassed));
        return report;
    }

    /** The rules only detect, and rule 1 of {@code rule-set.conf} matches every request that the engine gets. */
    private static boolean isRejected(RuleSetCase.Outcome outcome) {
        return outcome.status() >= 400 && outcome.rules().isEmpty();
    }

    private static String describe(RuleSetCase.Outcome own, RuleSetCase.Outcome other) {
        List<String> more = own.rules().stream().filter(id -> !other.rules().contains(id)).toList();
        return (own.status() == 0 ? "no response" : own.status())
                + (isRejected(own) ? " before the engine" : more.isEmpty() || other.rules().isEmpty() ? "" : ", also " + String.join(" ", more));
    }
}
