import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/**
 * {@code ./weir bench policies}: what each policy costs on one node. Rounds alternate between a route with the policy and one without it,
 * which get the same request. Responses, and most bodies of requests, have 2 kB.
 */
final class PolicyBench {
    private static final String JSON = "Content-Type: application/json";
    private static final String KEY = "X-Api-Key: demo-key";
    private static final int USERS = 20_000;
    private static final int MAX_STOP_MILLIS = 20;
    private static final int MAX_WARM_UP_ROUNDS = 10;

    static final String ORDER = IntStream.range(0, 24)
            .mapToObj(i -> "{\"sku\":\"A-%d\",\"name\":\"Article number %d\",\"quantity\":%d,\"price\":19.9,\"gift\":false}"
                    .formatted(100 + i, i, 1 + i % 3))
            .collect(Collectors.joining(",", "{\"id\":4711,\"status\":\"shipped\",\"items\":[", "]"))
            + ",\"usage\":{\"prompt_tokens\":500,\"completion_tokens\":200}}";

    /** The compiler counts as done when it takes less than this part of the node's CPU. */
    private static final double COMPILING = 0.1;

    /**
     * @param base the policies of both routes
     * @param script the arguments of {@code policies.lua}; files are in the folder of the run
     * @param target for the ratio of the CPU; NaN if there is none
     */
    private record Row(String name, String policies, String base, List<String> headers, List<String> script, double target) {
        static Row get(String policy, String... headers) {
            return post(policy, "-", headers);
        }

        static Row post(String policy, String body, String... headers) {
            return new Row(policy, policy, "", List.of(headers), List.of(body, "-"), Double.NaN);
        }

        Row atMost(double ratio) {
            return new Row(name, policies, base, headers, script, ratio);
        }
    }

    private static final List<Row> ROWS = List.of(
            Row.get("add-headers"),
            Row.get("address"),
            Row.get("api-key", KEY),
            Row.get("authorize"),
            new Row("budget", "budget", "api-key", List.of(JSON, KEY), List.of("prompt.json", "-"), 2),
            new Row("budget-100kB", "budget", "api-key", List.of(JSON, KEY), List.of("long-prompt.json", "-"), 2),
            Row.get("cache"),
            Row.get("compress", "Accept-Encoding: gzip"),
            Row.get("concurrency"),
            Row.get("cors", "Origin: https://app.example.com"),
            Row.post("csrf", "order.json", JSON, "Sec-Fetch-Site: same-origin"),
            Row.post("decompress", "order.json.gz", JSON, "Content-Encoding: gzip"),
            Row.get("errors"),
            Row.get("fault"),
            Row.post("graphql", "query.json", JSON),
            Row.get("headers"),
            new Row("jwt-cel-limit", "jwt, authorize, user-limit", "", List.of(), List.of("-", "Authorization", "tokens.txt"), Double.NaN),
            Row.get("maintenance"),
            Row.post("mcp", "call.json", JSON),
            Row.post("models", "prompt.json", JSON),
            Row.get("nginx-headers"),
            Row.get("project").atMost(3),
            Row.get("quota"),
            Row.get("rate-limit"),
            Row.get("request-id"),
            Row.post("request-limits", "order.json", JSON),
            Row.get("rewrite"),
            Row.get("security-headers"),
            Row.post("validate", "order.json", JSON).atMost(2),
            Row.get("xml", "Accept: application/xml").atMost(2.5),
            // The last one, because the node writes its keys for a while afterwards.
            new Row("idempotency", "idempotency", "api-key", List.of(JSON, KEY), List.of("order.json", "Idempotency-Key"), 5));

    static final List<String> NAMES = ROWS.stream().map(Row::name).toList();

    private record Cost(double cpuMicros, double bytes) {}

    interface Load {
        void run() throws IOException, InterruptedException;
    }

    private final Options options;
    private final Report report;
    private Lab lab;
    private Process node;
    private Stops stops;
    private Allocations allocations;
    private long errors;
    private double longestStop;

    PolicyBench(Options options) {
        this.options = options;
        report = new Report(options)
                .about("java", Runtime.version().feature())
                .about("java options", Lab.JAVA_OPTIONS)
                .about("connections", Wrk.CONNECTIONS);
    }

    void run() throws IOException, InterruptedException {
        try (Lab own = new Lab(options, "BACKEND", "POLICIES", "POLICIES-ADMIN")) {
            lab = own;
            start();
            try (Allocations attached = new Allocations(node)) {
                allocations = attached;
                for (Row row : ROWS) {
                    if (options.rows().isEmpty() || options.rows().contains(row.name())) {
                        measure(row);
                    }
                }
            } finally {
                lab.printWarnings();
            }
        }
        report.target("longest stop of all loops", longestStop, MAX_STOP_MILLIS, "ms");
        report.target("failed requests", errors, 0, "");
        report.writeAndExit("-policies");
    }

    private void start() throws IOException, InterruptedException {
        write("order.json", ORDER);
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(lab.work.resolve("order.json.gz")))) {
            out.write(ORDER.getBytes(StandardCharsets.UTF_8));
        }
        write("prompt.json", prompt(2_000));
        write("long-prompt.json", prompt(100_000));
        write("query.json", "{\"query\":\"query($order: Order) { price(order: $order) { id items { sku price } } }\",\"variables\":{\"order\":" + ORDER + "}}");
        write("call.json", "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"tools/call\",\"params\":{\"name\":\"order\",\"arguments\":" + ORDER + "}}");
        int users = options.quick() ? USERS / 10 : USERS;
        UserTokens tokens = new UserTokens(lab, users);
        Files.write(lab.work.resolve("tokens.txt"), IntStream.range(0, users).mapToObj(user -> "Bearer " + tokens.text(user)).toList());

        lab.word("ORDER", ORDER);
        lab.word("ROUTES", ROWS.stream()
                .map(row -> route("with-" + row.name(), (row.base().isEmpty() ? "" : row.base() + ", ") + row.policies())
                        + route("without-" + row.name(), row.base()))
                .collect(Collectors.joining("", route("ready", ""), "")));
        lab.nginx("backend", "backend-policies.conf");
        // The load is all that the node can take, and cheap rejections would lower the cost of a request.
        lab.setting("WEIR_NODE_MAX_LAG", "0");
        stops = new Stops(lab.work.resolve("safepoints.log"));
        node = lab.weir("POLICIES", "weir-policies.yaml", "off", stops.javaOptions());
        lab.awaitAnswer(subject("ready", List.of()));
    }

    private void write(String file, String text) throws IOException {
        Files.writeString(lab.work.resolve(file), text);
    }

    private static String prompt(int bytes) {
        String sentence = "Say what the customer wants, and quote the order.\\n";
        return "{\"model\":\"m\",\"max_tokens\":200,\"messages\":[{\"role\":\"user\",\"content\":\""
                + sentence.repeat(bytes / sentence.length()) + "\"}]}";
    }

    private static String route(String name, String policies) {
        return "  - { name: %s, match: { path: /%s/** }, policies: [%s], to: backend }\n".formatted(name, name, policies);
    }

    private Subject subject(String route, List<String> headers) {
        return new Subject(route, node, "http://127.0.0.1:" + lab.port("POLICIES") + "/" + route + "/v1/chat/completions", headers);
    }

    private void measure(Row row) throws IOException, InterruptedException {
        warmUp("without-", row);
        warmUp("with-", row);
        List<Cost> without = new ArrayList<>();
        List<Cost> with = new ArrayList<>();
        DoubleSummaryStatistics stopped = new DoubleSummaryStatistics();
        for (int round = 0; round < options.rounds(); round++) {
            without.add(round("without-", row));
            stops.take();
            with.add(round("with-", row));
            stopped.combine(stops.take());
        }
        double ratio = Lab.median(IntStream.range(0, with.size())
                .mapToObj(round -> with.get(round).cpuMicros() / without.get(round).cpuMicros())
                .toList());
        double longest = Math.max(0, stopped.getMax());
        longestStop = Math.max(longestStop, longest);
        System.out.printf("%s: %.2f times the CPU, stops of up to %.0f ms%n", row.name(), ratio, longest);
        boolean hasTarget = !Double.isNaN(row.target());
        report.row(
                "policy", row.name(),
                "CPU, µs", Lab.median(with.stream().map(Cost::cpuMicros).toList()),
                "ratio", ratio,
                "allocated bytes", Math.round(Lab.median(with.stream().map(Cost::bytes).toList())),
                "without it", Math.round(Lab.median(without.stream().map(Cost::bytes).toList())),
                "longest stop, ms", longest,
                "target", hasTarget ? "<= " + row.target() : "",
                "met", hasTarget ? report.judge(ratio <= row.target()) : "");
    }

    private void warmUp(String prefix, Row row) throws IOException, InterruptedException {
        warmUp(subject(prefix + row.name(), row.headers()), () -> round(prefix, row));
    }

    /** Repeats the load until the node's compiler is done. */
    static void warmUp(Subject subject, Load load) throws IOException, InterruptedException {
        for (int round = 0; round < MAX_WARM_UP_ROUNDS; round++) {
            double all = subject.cpuMicros();
            double compiler = subject.cpuMicros("Compiler");
            load.run();
            if (subject.cpuMicros("Compiler") - compiler < COMPILING * (subject.cpuMicros() - all)) {
                return;
            }
        }
    }

    private Cost round(String prefix, Row row) throws IOException, InterruptedException {
        List<String> script = Stream.concat(
                        Stream.of(options.root().resolve("bench/conf/policies.lua").toString()),
                        row.script().stream().map(word -> word.contains(".") ? lab.work.resolve(word).toString() : word))
                .toList();
        long before = allocations.bytes();
        Wrk.Round round = Wrk.round(subject(prefix + row.name(), row.headers()), options.seconds(), script);
        if (round.errors() > 0) {
            System.out.println(prefix + row.name() + ": " + round.errors() + " of " + round.requests() + " requests failed");
        }
        errors += round.errors();
        return new Cost(round.cpuMicros(), (double) (allocations.bytes() - before) / Math.max(1, round.requests()));
    }
}
