import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** {@code ./weir bench sessions}: sticky sessions by key on three core nodes, beside three HAProxy processes with {@code peers}. */
final class SessionBench {
    static final List<String> ROWS = List.of("peers", "cores", "edges", "capacity");

    private static final int KNOWN = 200_000;
    private static final int CAPACITY = 2_000_000;
    private static final int WATCHED = 600;
    private static final double NO_TARGET = Double.NaN;

    private final Options options;
    private final Report report;
    private final Lab lab;
    private double peersPerSecond = NO_TARGET;

    private interface Work {
        SessionLoad.Result run() throws IOException, InterruptedException;
    }

    private interface Memory {
        double bytes() throws IOException, InterruptedException;
    }

    SessionBench(Options options) throws IOException {
        this.options = options;
        report = new Report(options);
        lab = new Lab(options, "BACKEND", "SECOND", "PEER0", "PEER1", "PEER2", "HAPROXY0", "HAPROXY1", "HAPROXY2");
    }

    void run() throws IOException, InterruptedException {
        lab.nginx("backend", "backend-scale.conf");
        for (String row : ROWS) {
            if (options.rows().isEmpty() || options.rows().contains(row)) {
                if (row.equals("peers")) {
                    measurePeers();
                } else {
                    measureFleet(row);
                }
                lab.printWarnings();
            }
        }
        report.writeAndExit("-sessions");
    }

    private void measurePeers() throws IOException, InterruptedException {
        List<Subject> all = new ArrayList<>();
        List<Integer> ports = IntStream.range(0, 3).mapToObj(i -> lab.port("HAPROXY" + i)).toList();
        for (int i = 0; i < ports.size(); i++) {
            lab.word("SELF", "p" + i);
            lab.word("OWN", ports.get(i).toString());
            all.add(new Subject("haproxy", lab.haproxy("haproxy-sessions.cfg"), "http://127.0.0.1:" + ports.get(i), List.of()));
            lab.awaitAnswer(all.getLast());
        }
        Thread.sleep(6_000); // until the peers have connected
        List<Process> processes = all.stream().map(Subject::process).toList();
        peersPerSecond = measure("peers", processes, new SessionLoad(lab, ports), () -> {
            double kib = 0;
            for (Subject one : all) {
                kib += one.memoryKib();
            }
            return 1024 * kib;
        });
        processes.forEach(lab::end);
    }

    private void measureFleet(String row) throws IOException, InterruptedException {
        try (Fleet fleet = new Fleet(lab, "weir-sessions.yaml", "-Xmx256m", List.of())) {
            fleet.add(Fleet.CORES, 120);
            List<Fleet.Node> cores = List.copyOf(fleet.nodes);
            if (row.equals("edges")) {
                fleet.role = "edge";
                fleet.add(2, 120);
            }
            SessionLoad load = new SessionLoad(lab, ports(row.equals("edges") ? fleet.nodes.subList(Fleet.CORES, 5) : cores));
            if (row.equals("capacity")) {
                measureCapacity(cores, load);
                return;
            }
            // The caches of edge nodes have a bound, and do not count.
            measure(row, fleet.nodes.stream().map(node -> node.process).toList(), load, () -> liveBytes(cores));
            result(row, "sessions that move", countMoves(fleet, load), 0, "");
        }
    }

    /** Returns the new sessions a second at full load. */
    private double measure(String row, List<Process> processes, SessionLoad load, Memory memory) throws IOException, InterruptedException {
        boolean isCores = row.equals("cores");
        load.plainAtFullLoad(2);
        load.fresh(1, true);
        Thread.sleep(1_000);
        double bytesBefore = memory.bytes();
        long sessionsBefore = load.sessions();
        load.fill(KNOWN);
        for (int round = 0; !row.equals("peers") && round < (options.quick() ? 2 : 5); round++) {
            load.plain(1);
            load.known(KNOWN, 5, true);
            load.fresh(3, false);
        }
        List<Double> plain = new ArrayList<>();
        List<Double> fresh = new ArrayList<>();
        List<Double> known = new ArrayList<>();
        for (int round = 0; round < options.rounds() + 2; round++) {
            plain.add(micros(processes, () -> load.plain(options.seconds())));
            known.add(micros(processes, () -> load.known(KNOWN, options.seconds(), false)) / plain.getLast());
            fresh.add(micros(processes, () -> load.fresh(options.seconds(), false)) / plain.getLast());
        }
        result(row, "CPU of a plain request", Lab.median(plain), NO_TARGET, "us");
        result(row, "CPU of a new session", Lab.median(fresh), isCores ? 2 : NO_TARGET, "x plain");
        result(row, "CPU of a known session", Lab.median(known), isCores ? 1.25 : NO_TARGET, "x plain");
        if (options.recordsFlight() && !row.equals("peers")) {
            Path file = Files.createDirectories(options.root().resolve("bench/results/tmp")).resolve("sessions-" + row + ".jfr");
            Lab.output(Lab.tool("jcmd"), "" + processes.getLast().pid(), "JFR.start", "settings=profile", "delay=5s", "duration=10s", "filename=" + file);
            load.fresh(16, true);
        }
        load.fresh(2, true);
        SessionLoad.Result full = load.fresh(2 * options.seconds(), true);
        result(row, "new sessions at full load", full.perSecond(), isCores ? -peersPerSecond : NO_TARGET, "/s");
        result(row, "failed at full load", full.failed(), row.equals("peers") ? NO_TARGET : 0, "");
        result(row, "first requests that agree", load.agreement(300), row.equals("peers") ? NO_TARGET : -100, "%");
        double bytes = (memory.bytes() - bytesBefore) / (load.sessions() - sessionsBefore);
        result(row, "memory of a session", bytes, row.equals("peers") ? NO_TARGET : 120, "bytes");
        return Math.round(full.perSecond());
    }

    private static double micros(List<Process> processes, Work work) throws IOException, InterruptedException {
        ThreadTimes before = ThreadTimes.of(processes);
        double perSecond = work.run().perSecond();
        return ThreadTimes.of(processes).since(before) * 1000 / perSecond;
    }

    /** After an added endpoint, a crash, a join and an orderly stop. */
    private long countMoves(Fleet fleet, SessionLoad load) throws IOException, InterruptedException {
        List<String> first = load.endpoints(WATCHED, ports(fleet.serving), 0);
        long moves = 0;
        for (int event = 1; event <= 4; event++) {
            switch (event) {
                case 1 -> fleet.nodes.getFirst().put("/v1/config/upstreams/sticky", """
                        { "endpoints": ["127.0.0.1:%d", "127.0.0.1:%d", "localhost:%1$d"], "sticky": { "key": "header:X-Session", "idle": "1h" } }
                        """.formatted(lab.port("BACKEND"), lab.port("SECOND")));
                case 2 -> fleet.end(fleet.nodes.getFirst(), false);
                case 3 -> fleet.start(List.of(fleet.nodes.getFirst()), 120);
                default -> fleet.end(fleet.nodes.get(1), true);
            }
            List<String> now = load.endpoints(WATCHED, ports(fleet.serving), event);
            moves += IntStream.range(0, WATCHED).filter(i -> !now.get(i).equals(first.get(i))).count();
        }
        return moves;
    }

    private void measureCapacity(List<Fleet.Node> cores, SessionLoad load) throws IOException, InterruptedException {
        List<String> first = load.endpoints(WATCHED, ports(cores), 0);
        SessionLoad.Result filling = load.fill(CAPACITY);
        // Sweeps and the writing of the files fall into this time.
        SessionLoad.Result using = load.known(CAPACITY, options.quick() ? 20 : 65, false);
        double kept = CAPACITY * 2.0;
        for (Fleet.Node core : cores) {
            kept = Math.min(kept, core.metric("weir_sessions_cached"));
        }
        List<String> now = load.endpoints(WATCHED, ports(cores), 1);
        result("capacity", "sessions on each node", kept, -CAPACITY, "");
        result("capacity", "live heap of a node", liveBytes(cores) / cores.size() / (1 << 20), NO_TARGET, "MiB");
        result("capacity", "longest request among them", using.longestMillis(), NO_TARGET, "ms");
        result("capacity", "failed requests", filling.failed() + using.failed(), 0, "");
        result("capacity", "sessions that move", IntStream.range(0, WATCHED).filter(i -> !now.get(i).equals(first.get(i))).count(), 0, "");
    }

    private static double liveBytes(List<Fleet.Node> nodes) throws IOException, InterruptedException {
        double bytes = 0;
        for (Fleet.Node node : nodes) {
            bytes += Lab.number(Lab.output(Lab.tool("jcmd"), "" + node.process.pid(), "GC.class_histogram"), "Total +\\d+ +(\\d+)");
        }
        return bytes;
    }

    private static List<Integer> ports(List<Fleet.Node> nodes) {
        return nodes.stream().map(Fleet.Node::port).toList();
    }

    private void result(String row, String what, double value, double target, String unit) {
        if (Double.isNaN(target)) {
            System.out.printf("%s: %s: %.2f %s%n", row, what, value, unit);
            report.row("what", row + ": " + what, "measured", value, "target", "", "met", "");
        } else {
            report.target(row + ": " + what, value, target, unit);
        }
    }
}
