import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * A situation of {@link OverloadBench}: the servers, the load, each balancer's configuration, and what is measured.
 *
 * @param load starts the clients of three instances with these ports
 */
record OverloadRow(
        String name,
        List<Servers.Kind> servers,
        int seconds,
        BiConsumer<OpenLoad, List<Integer>> load,
        String weir,
        Settings haproxy,
        Settings nginx,
        List<Figure> figures) {

    /** The time that a balancer has to notice the situation. */
    static final int SETTLE_SECONDS = 5;

    /** @param server appended to each server's line */
    record Settings(String upstream, String server) {}

    /** @param counts of the servers after {@link #SETTLE_SECONDS} */
    record Outcome(List<OpenLoad.Result> all, Servers.Counts counts, int seconds) {
        List<OpenLoad.Result> settled() {
            return all.stream()
                    .filter(result -> result.second() >= SETTLE_SECONDS && result.second() < seconds)
                    .toList();
        }

        List<OpenLoad.Result> served() {
            return settled().stream().filter(result -> result.status() == 200).toList();
        }
    }

    /** @param relation of the result to the target: {@code <=}, {@code >=}, or empty without a target */
    record Figure(String what, String unit, String relation, double target, ToDoubleFunction<Outcome> value) {
        boolean holds(double result) {
            return relation.isEmpty() || (relation.equals("<=") ? result <= target : result >= target);
        }
    }

    /** HAProxy takes a server out after errors, for 30 probes. nginx only counts errors if it also repeats the request. */
    private static final String HAPROXY_PROBE = "option httpchk GET /health";

    private static final String HAPROXY_EJECT = "check inter 1s rise 30 observe layer7 error-limit 2 on-error mark-down";
    private static final String NGINX_EJECT = "max_fails=2 fail_timeout=30s";

    static final List<OverloadRow> ALL = List.of(
            new OverloadRow(
                    "errors",
                    oneAmong(5, new Servers.Kind(10, Integer.MAX_VALUE, 1 / 3.0), Servers.Kind.taking(10)),
                    25,
                    even(200),
                    "health: { outliers: {} }",
                    new Settings(HAPROXY_PROBE, HAPROXY_EJECT),
                    new Settings("", NGINX_EJECT),
                    errors("1 of 5 servers fails a third", 1)),
            new OverloadRow(
                    "fast-failure",
                    oneAmong(4, new Servers.Kind(0, Integer.MAX_VALUE, 1), Servers.Kind.taking(50)),
                    20,
                    even(200),
                    "balance: least-request",
                    new Settings("balance leastconn\n" + HAPROXY_PROBE, HAPROXY_EJECT),
                    new Settings("least_conn;", NGINX_EJECT),
                    errors("1 of 4 servers fails at once", 2)),
            new OverloadRow(
                    "slow",
                    oneAmong(5, Servers.Kind.taking(200), Servers.Kind.taking(10)),
                    30,
                    even(30),
                    "balance: peak-ewma",
                    new Settings("balance leastconn", ""),
                    new Settings("least_conn;", ""),
                    List.of(new Figure(
                            "1 of 5 servers takes 200 ms, not 10: p95", "ms", "<=", 60, o -> millis(o.settled(), 95)))),
            // HAProxy and nginx are given the capacity, which Weir has to find: 3 times 2 places for 6 workers.
            new OverloadRow(
                    "double",
                    Collections.nCopies(3, new Servers.Kind(100, 6, 0)),
                    30,
                    even(360),
                    "limits: { concurrency: adaptive }",
                    new Settings("balance leastconn\ntimeout queue 200ms", "maxconn 2"),
                    new Settings("least_conn;", "max_conns=3"),
                    List.of(
                            new Figure(
                                    "twice the capacity: served, of the capacity",
                                    "%",
                                    ">=",
                                    85,
                                    o -> 100.0 * o.served().size() / (180 * (o.seconds() - SETTLE_SECONDS))),
                            new Figure("p99 of those, in service times", "x", "<=", 8, o -> millis(o.served(), 99) / 100))),
            // Instances that share no count can only keep the limit with a third of it each.
            new OverloadRow(
                    "places",
                    List.of(Servers.Kind.taking(100)),
                    20,
                    (load, ports) -> load.arrivals(180, random -> {
                        int node = random.nextInt(10) > 0 ? 0 : 1 + random.nextInt(2);
                        return new OpenLoad.Request(ports.get(node), random.nextInt(10), "/");
                    }),
                    "limits: { concurrency: 12, queue: 30 }",
                    new Settings("timeout queue 1s", "maxconn 4"),
                    new Settings("", "max_conns=4"),
                    List.of(
                            new Figure("12 places, 90 % at one node: most in use", "", "<=", 12, o -> o.counts()
                                    .maxConcurrency()),
                            new Figure(
                                    "places in use", "%", ">=", 90, o -> 100 * o.counts().meanConcurrency() / 12))),
            new OverloadRow(
                    "one-user",
                    Collections.nCopies(3, Servers.Kind.taking(10)),
                    10,
                    OverloadRow::oneUserFails,
                    "sticky: { cookie: server }",
                    new Settings("cookie server insert indirect dynamic\ndynamic-cookie-key bench", ""),
                    new Settings("hash $remote_addr consistent;", ""),
                    List.of(new Figure(
                            "one user gets 503 eight times: others affected, of 30", "", "<=", 0, OverloadRow::affected))));

    /** @param unhealthy how often the overloaded node was not ready, or not up for another one */
    static List<Figure> ofNode(double capacity, int unhealthy, OpenLoad.Request critical) {
        return List.of(
                new Figure("capacity of a node on one CPU, with gzip 9", "/s", "", 0, o -> capacity),
                new Figure(
                        "three times that: served, of the capacity",
                        "%",
                        ">=",
                        90,
                        o -> 100 * o.served().size() / (capacity * (o.seconds() - SETTLE_SECONDS))),
                new Figure("p99 of those", "ms", "", 0, o -> millis(o.served(), 99)),
                new Figure("of the others, 503 with Retry-After", "%", ">=", 99, o -> {
                    List<OpenLoad.Result> others = failed(o);
                    return 100.0 * others.stream().filter(one -> one.status() == 503 && one.retryAfter()).count() / others.size();
                }),
                new Figure("p99 of those", "ms", "", 0, o -> millis(failed(o), 99)),
                new Figure("critical requests that fail", "", "<=", 0, o -> failed(o).stream()
                        .filter(one -> one.request().equals(critical))
                        .count()),
                new Figure("checks in which it is not a healthy member", "", "<=", 0, o -> unhealthy));
    }

    private static List<OpenLoad.Result> failed(Outcome outcome) {
        return outcome.settled().stream().filter(one -> one.status() != 200).toList();
    }

    private static List<Servers.Kind> oneAmong(int count, Servers.Kind one, Servers.Kind others) {
        List<Servers.Kind> all = new ArrayList<>(Collections.nCopies(count, others));
        all.set(1, one);
        return all;
    }

    /** Ten users, each at all instances. */
    static BiConsumer<OpenLoad, List<Integer>> even(double perSecond) {
        return (load, ports) -> load.arrivals(
                perSecond,
                random -> new OpenLoad.Request(ports.get(random.nextInt(ports.size())), random.nextInt(10), "/"));
    }

    private static List<Figure> errors(String what, double target) {
        return List.of(
                new Figure(
                        what + ": errors of clients",
                        "%",
                        "<=",
                        target,
                        o -> 100 - 100.0 * o.served().size() / o.settled().size()),
                new Figure(
                        "errors of servers, before retries",
                        "%",
                        "",
                        0,
                        o -> 100.0 * o.counts().errors() / o.counts().requests()));
    }

    /** Each user has a session after 2 s, and sends a request every second. User 30 calls the path that fails. */
    private static void oneUserFails(OpenLoad load, List<Integer> ports) {
        for (int second = 0; second < 9; second++) {
            for (int user = 0; user <= 30; user++) {
                load.once(1000 * second + 25 * user, new OpenLoad.Request(ports.get((user + second) % 3), user, "/"));
            }
        }
        for (int call = 0; call < 8; call++) {
            load.once(3850 + 15 * call, new OpenLoad.Request(ports.get(0), 30, "/broken"));
        }
    }

    /** Users who got an error or another server. */
    private static double affected(Outcome outcome) {
        return outcome.all().stream()
                .filter(result -> result.request().user() < 30)
                .collect(Collectors.groupingBy(
                        result -> result.request().user(),
                        Collectors.mapping(result -> result.status() + result.server(), Collectors.toSet())))
                .values()
                .stream()
                .filter(seen -> seen.size() > 1 || !seen.iterator().next().startsWith("200"))
                .count();
    }

    /** NaN without results. */
    static double millis(List<OpenLoad.Result> results, int percentile) {
        double[] sorted = results.stream().mapToDouble(OpenLoad.Result::millis).sorted().toArray();
        return sorted.length == 0 ? Double.NaN : sorted[(sorted.length - 1) * percentile / 100];
    }
}
