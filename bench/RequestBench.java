import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The table of {@code docs/reference/performance.md}: Weir beside nginx and HAProxy. Each group of rows has new nodes. TLS is version 1.3 with
 * X25519, AES-128-GCM and a P-256 certificate.
 */
final class RequestBench {
    static final List<String> GROUPS = List.of("plain", "full", "connections", "bodies", "tls", "idle", "h2", "h3", "start");

    private static final String NGINX = "nginx";
    private static final String HAPROXY = "haproxy";
    private static final String SMALL = "/plain/a";
    private static final String CALL = "/demo.Greeter/Say.grpc";
    private static final String[] PORTS = {
        "BACKEND", "GRPC", "BODIES", "NGINX", "NGINX-TLS", "HAPROXY", "HAPROXY-TLS", "HAPROXY-GRPC", "HAPROXY-BODIES", "HAPROXY-TCP"
    };
    private static final long MIB = 1 << 20;
    private static final double NONE = Comparison.NO_TARGET;

    /** The share of HAProxy's highest rate at which latencies are measured. */
    private static final double LATENCY_LOAD = 0.7;

    private final Options options;
    private final Report report;
    private final Comparison table;
    private final List<Process> nodes = new ArrayList<>();
    private Lab lab;
    private Process nginx;
    private Process haproxy;
    private String javaOptions = "";
    private int started;
    private long errors;

    RequestBench(Options options) {
        this.options = options;
        this.report = new Report(options);
        this.table = new Comparison(options, report);
    }

    void run() throws IOException, InterruptedException {
        try (Lab opened = new Lab(options, PORTS)) {
            lab = opened;
            startOthers();
            String versions = version("nginx", "nginx/(\\S+)") + ", " + version("haproxy", "version (\\S+)") + ", Java " + Runtime.version();
            System.out.printf("%s; %d rounds of %d s; us is CPU time in microseconds%n", versions, options.rounds(), options.seconds());
            for (String group : options.rows()) {
                run(group);
                nodes.forEach(lab::end);
                nodes.clear();
            }
            System.out.println("failed requests: " + errors);
            report.about("versions", versions).about("errors", errors).save(options.kind().equals("all") ? "" : "-" + options.kind());
        }
    }

    private void run(String group) throws IOException, InterruptedException {
        switch (group) {
            case "plain" -> plain();
            case "full" -> full();
            case "connections" -> connections();
            case "bodies" -> bodies();
            case "tls" -> tls();
            case "idle" -> idle();
            case "h2" -> http2();
            case "h3" -> http3();
            default -> start();
        }
    }

    private static String version(String program, String pattern) throws IOException, InterruptedException {
        return program + " " + Lab.output(program, "-v").replaceFirst("(?s).*?" + pattern + ".*", "$1");
    }

    private void startOthers() throws IOException, InterruptedException {
        lab.word("FILES", String.valueOf(TlsClients.maxFiles()));
        lab.word("MAXCONN", String.valueOf(TlsClients.maxFiles() / 2 - 500));
        TestIdentity.write(lab.work);
        Bodies.serve(lab.port("BODIES"));
        lab.nginx("backend", "backend.conf");
        restartNginx();
        haproxy = lab.haproxy("haproxy.cfg");
        lab.awaitAnswer(haproxy("http", "HAPROXY"));
    }

    private void restartNginx() throws IOException, InterruptedException {
        if (nginx != null) {
            lab.end(nginx);
        }
        nginx = lab.nginx(NGINX, "nginx.conf");
        lab.awaitAnswer(nginx("http"));
    }

    private void plain() throws IOException, InterruptedException {
        boolean all = options.kind().equals("all");
        List<Subject> subjects = plainSubjects();
        List<Subject> withFloors = new ArrayList<>(subjects);
        withFloors.add(new Subject("haproxy as TCP", haproxy, url("http", "HAPROXY-TCP"), List.of()));
        if (all) {
            for (Subject relay : weir("http", "weir-tcp.yaml", "off")) {
                withFloors.add(new Subject(relay.name() + " as TCP", relay.process(), relay.url(), List.of()));
            }
        }
        table.row("plain: us", HAPROXY, 0.75, withFloors, this::wrk);
        if (all) {
            double rate = LATENCY_LOAD * Wrk.round(haproxy("http", "HAPROXY"), 3).perSecond();
            table.row("plain: p99 at 70 % load, ms", HAPROXY, 1, subjects, one -> H2Load.p99OfHttp1At(rate, one, table.seconds(), lab.work) / 1000);
        }
    }

    /** nginx and HAProxy do none of this. */
    private void full() throws IOException, InterruptedException {
        List<Subject> subjects = new ArrayList<>(plainSubjects());
        for (Subject logging : weir("http", "weir.yaml", lab.work.resolve("access.log").toString())) {
            subjects.add(new Subject(logging.name() + " with log", logging.process(), logging.url(), List.of()));
        }
        subjects.replaceAll(one -> at(one, "/full/a", "X-Api-Key: demo-key"));
        table.row("API key, rate limit, metrics: us", HAPROXY, 0.88, subjects, this::wrk);
    }

    private void connections() throws IOException, InterruptedException {
        List<Subject> closing = plainSubjects().stream().map(one -> at(one, SMALL, "Connection: close")).toList();
        table.row("one connection for each request: us", NGINX, 1, closing, this::wrk);
    }

    private void bodies() throws IOException, InterruptedException {
        List<Subject> weirs = weir("http", "weir.yaml", "off");
        List<Subject> subjects = with(weirs, nginx("http"), haproxy("http", "HAPROXY-BODIES"));
        table.row("1 MiB down: us/MiB", NGINX, 1, subjects, one -> Bodies.transfer(one, 500, 0, MIB));
        table.row("1 MiB up: us/MiB", NGINX, 1, subjects, one -> Bodies.transfer(one, 500, MIB, 0));
        List<Double> before = new ArrayList<>();
        for (Subject weir : weirs) {
            before.add(weir.memoryKib());
        }
        int rounds = options.quick() ? 1 : 3;
        table.measure("1 GiB down: us/MiB", NGINX, 1, rounds, subjects, one -> Bodies.transfer(one, 1, 0, 1024 * MIB));
        table.measure("1 GiB up: us/MiB", NGINX, 1, rounds, subjects, one -> Bodies.transfer(one, 1, 1024 * MIB, 0));
        for (Subject weir : weirs) {
            table.atMost("1 GiB: resident memory grows by, MiB", weir, (weir.memoryKib() - before.remove(0)) / 1024, NONE);
        }
    }

    private void tls() throws IOException, InterruptedException {
        List<Subject> subjects = tlsSubjects();
        table.row("HTTPS: us", NGINX, 0.75, subjects, this::wrk);
        try (TlsClients clients = new TlsClients(options)) {
            table.row("full handshake: us", NGINX, 1, subjects, one -> clients.handshakes(one, false, table.seconds()));
            table.row("resumed handshake: us", NGINX, 1, subjects, one -> clients.handshakes(one, true, table.seconds()));
            errors += clients.failures();
        }
    }

    private void idle() throws IOException, InterruptedException {
        int count = options.quick() ? 2000 : TlsClients.maxIdle();
        restartNginx(); // it would reuse memory that earlier rows have left
        lab.word("PROTOCOLS", "h2, http/1.1");
        // The heap limits the number of sockets.
        javaOptions = count > 25_000 ? "-Xmx1g" : "";
        List<Subject> subjects = with(weir("https", "weir-tls.yaml", "off"), nginx("https"));
        javaOptions = "";
        try (TlsClients clients = new TlsClients(options)) {
            for (Subject subject : subjects) {
                table.warm(List.of(subject), one -> clients.handshakes(one, false, table.seconds()));
                table.atMost(count + " idle TLS connections: KiB each", subject, clients.idleKib(subject, count), 12);
            }
        }
    }

    private void http2() throws IOException, InterruptedException {
        List<Subject> subjects = tlsSubjects();
        table.row("HTTP/2: us", HAPROXY, 0.75, subjects, one -> h2load(one, List.of()));
        double rate = LATENCY_LOAD * H2Load.round(haproxy("https", "HAPROXY-TLS"), 3, List.of()).perSecond();
        table.row("HTTP/2: p99 at 70 % load, ms", HAPROXY, 1, subjects, one -> H2Load.p99At(rate, one, table.seconds(), lab.work, List.of()) / 1000);

        List<String> call = grpcBackend();
        List<Subject> callers = subjects.stream()
                .map(one -> one.name().equals(HAPROXY) ? haproxy("https", "HAPROXY-GRPC") : one)
                .map(one -> at(one, CALL, "content-type: application/grpc", "te: trailers"))
                .toList();
        table.row("gRPC call: us", HAPROXY, NONE, callers, one -> h2load(one, call));
    }

    /** One node, over both protocols. */
    private void http3() throws IOException, InterruptedException {
        lab.word("PROTOCOLS", "h3, h2");
        Subject node = spawn(Map.entry(Subject.WEIR, options.home()), "https", "weir-tls.yaml", "off");
        lab.awaitAnswer(node);
        Thread.sleep(Http3Load.METRICS_MILLIS);
        Subject overTcp = new Subject("weir, HTTP/2", node.process(), node.url(), List.of());
        Http3Load load = new Http3Load(lab.port("NODE" + started + "-ADMIN"), lab.work.resolve("weir-node" + started + "/admin-token"));
        table.row("HTTP/3: us", overTcp.name(), 1.5, List.of(node, overTcp), one -> {
            H2Load.Round round = load.round(one, one == node);
            return counted(one, round.errors(), round.cpuMicros());
        });
    }

    /** Responds to each call with a message of 20 bytes. Returns the options of h2load that make a call. */
    private List<String> grpcBackend() throws IOException, InterruptedException {
        Path files = Files.createDirectories(lab.work.resolve("grpc/demo.Greeter"));
        byte[] message = new byte[25];
        message[4] = 20;
        Path request = Files.write(files.resolve("Say.grpc"), message);
        Path types = Files.writeString(lab.work.resolve("types"), "application/grpc grpc\n");
        lab.spawn(
                "nghttpd", "nghttpd", "--no-tls", "-a", "127.0.0.1", "-n2",
                "--trailer=grpc-status: 0", "--mime-types-file=" + types, "-d", files.getParent().toString(),
                String.valueOf(lab.port("GRPC")));
        Thread.sleep(500);
        return List.of("-d", request.toString());
    }

    /** A new node: the time to ready, its memory at rest, and its first seconds under full load. */
    private void start() throws IOException, InterruptedException {
        for (Map.Entry<String, Path> release : options.releases().entrySet()) {
            List<Double> ready = new ArrayList<>();
            Subject node = null;
            for (int round = 0; round < 3; round++) {
                nodes.forEach(lab::end);
                long begin = System.nanoTime();
                node = spawn(release, "http", "weir.yaml", "off");
                awaitReady(node, lab.port("NODE" + started + "-ADMIN"));
                ready.add((System.nanoTime() - begin) / 1e9);
                if (round == 0) {
                    Thread.sleep(10_000);
                    table.atMost("idle node: resident, MB", node, node.memoryKib() * 1024 / 1e6, 150);
                }
            }
            Wrk.Round first = Wrk.round(node, 10);
            table.atMost("new node: ready after, s", node, Lab.median(ready), 2.5);
            table.warm(List.of(node), this::wrk);
            table.atLeast("first 10 s: share of the later rate", node, first.perSecond() / Wrk.round(node, 10).perSecond(), 0.7);
            table.atMost("first 10 s: failed requests", node, first.errors(), 0);
        }
    }

    /** New connections, or the start of an HTTP client, would take CPU from the node. */
    private void awaitReady(Subject node, int adminPort) throws IOException, InterruptedException {
        byte[] request = "GET /health/ready HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes();
        PacedLoad.Connection admin = new PacedLoad.Connection(adminPort);
        while (admin.exchange(request) != 200) {
            if (!node.process().isAlive()) {
                lab.awaitAnswer(node); // reports the failure
            }
            Thread.sleep(20);
        }
        admin.close();
    }

    private double wrk(Subject subject) throws IOException, InterruptedException {
        Wrk.Round round = Wrk.round(subject, table.seconds());
        return counted(subject, round.errors(), round.cpuMicros());
    }

    private double h2load(Subject subject, List<String> more) throws IOException, InterruptedException {
        H2Load.Round round = H2Load.round(subject, table.seconds(), more);
        return counted(subject, round.errors(), round.cpuMicros());
    }

    private double counted(Subject subject, long failed, double value) throws IOException {
        if (failed > 0) {
            System.out.println(failed + " requests to " + subject.name() + " failed");
            lab.printWarnings();
            errors += failed;
        }
        return value;
    }

    private List<Subject> plainSubjects() throws IOException, InterruptedException {
        return with(weir("http", "weir.yaml", "off"), nginx("http"), haproxy("http", "HAPROXY"));
    }

    private List<Subject> tlsSubjects() throws IOException, InterruptedException {
        lab.word("PROTOCOLS", "h2, http/1.1");
        return with(weir("https", "weir-tls.yaml", "off"), nginx("https"), haproxy("https", "HAPROXY-TLS"));
    }

    /** Starts a node of each release. */
    private List<Subject> weir(String scheme, String configuration, String accessLog) throws IOException, InterruptedException {
        List<Subject> subjects = new ArrayList<>();
        for (Map.Entry<String, Path> release : options.releases().entrySet()) {
            Subject node = spawn(release, scheme, configuration, accessLog);
            lab.awaitAnswer(node);
            subjects.add(node);
        }
        return subjects;
    }

    private Subject spawn(Map.Entry<String, Path> release, String scheme, String configuration, String accessLog) throws IOException {
        String port = "NODE" + ++started;
        lab.reserve(port, port + "-ADMIN");
        Process node = lab.weir(release.getValue(), port, configuration, accessLog, javaOptions);
        nodes.add(node);
        return new Subject(release.getKey(), node, url(scheme, port), List.of());
    }

    private Subject nginx(String scheme) {
        return new Subject(NGINX, nginx, url(scheme, scheme.equals("http") ? "NGINX" : "NGINX-TLS"), List.of());
    }

    private Subject haproxy(String scheme, String port) {
        return new Subject(HAPROXY, haproxy, url(scheme, port), List.of());
    }

    private String url(String scheme, String port) {
        return scheme + "://" + (scheme.equals("http") ? "127.0.0.1:" : "localhost:") + lab.port(port) + SMALL;
    }

    private static Subject at(Subject subject, String path, String... headers) {
        return new Subject(subject.name(), subject.process(), subject.url().replace(SMALL, path), List.of(headers));
    }

    private static List<Subject> with(List<Subject> weirs, Subject... others) {
        return Stream.concat(weirs.stream(), Stream.of(others)).toList();
    }
}
