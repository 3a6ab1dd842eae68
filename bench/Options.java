import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What was asked for.
 *
 * @param rows the groups of {@link RequestBench}; or rows of {@link PolicyBench}, {@link ClusterBench} or {@link OverloadBench}, where none means all; or the folder for {@link RuleSetBench}
 * @param releases the folders of the distributions to measure, by name
 */
record Options(
        String kind,
        List<String> rows,
        int rounds,
        int seconds,
        boolean quick,
        boolean onlyWeir,
        String date,
        Path root,
        Path home,
        Map<String, Path> releases) {
    private static final String USAGE =
            """
            usage: weir bench [all|GROUP...|baseline] [--beside DIR]... [--quick] [--rounds N] [--seconds N]
                   weir bench auth|websocket|cache [--quick] [--rounds N] [--seconds N]
                   weir bench policies|protection [ROW...] [--quick] [--rounds N] [--seconds N]
                   weir bench cluster [ROW...] [--quick]
                   weir bench budget|customers|steady|loops|kubernetes [--quick]
                   weir bench regions
                   weir bench rule-set DIR
                   weir bench overload [ROW...] [--quick] [--only-weir]
              all                Weir beside the nginx and HAProxy on the PATH, against its targets; in these groups:
                plain, full              HTTP/1.1, without and with gateway policies
                connections, bodies      a connection for each request; bodies of 1 MiB and 1 GiB
                tls, idle                HTTPS and handshakes; memory of idle connections
                h2, h3                   HTTP/2 over TLS to HTTP/1.1, and gRPC calls; HTTP/3
                start                    time to ready, idle memory, the first seconds of load
              baseline           plain without Weir
              auth               cost of authentication policies
              policies           CPU and allocated bytes of each policy, against their targets; a row is one such as validate or xml
              protection         CPU of a request with the policies for the open internet; COUNTRY_DATABASE names a real database
                ban, banned              a route with a ban; a banned address
                list, country            a list of 1,000,000 networks; a rule on countries
                waf, waf-json            the Core Rule Set on a GET; on 2 kB of JSON
                saturated                delays of a plain route while the firewall is saturated
              websocket          10,000 idle WebSockets: memory and CPU
              cache              cache hits, compared with nginx and Varnish
              cluster            3, 9 and 25 nodes against their targets; the exit status is 1 if one is missed
                start, start9, start25   time until nodes that start at once are ready
                share, freeze, kill      share of an exceeded limit: after a start, around a failure
                keys                     CPU with a limit on 20,000 clients
                idle, idle25             CPU and messages a minute after the last request
                update, grow             a rolling restart; adding nodes up to 25 and back (--quick: 6)
                replace, replace-kill    all of 5 nodes are replaced: in order; by kill -9, two minutes apart
                cores7, busy             7 core nodes at once; a rolling restart beside 40 busy processes
              overload           3 nodes, 3 HAProxy and 3 nginx instances; the exit status is 1 if Weir misses a target
                errors, fast-failure     one server fails a third of its requests; all of them, at once
                slow                     one server is 20 times slower
                double, places           twice the capacity; a service that takes 12 requests at a time
                one-user                 one user calls a path that fails
                node                     one node gets three times its own capacity
              regions            6 nodes in three regions that are 100 ms apart, against their targets
              budget             3 nodes: what a budget and an idempotency key add to the median request
              customers          3 nodes with 1,000,000 stored consumers (--quick: a tenth), rates and quotas, against their targets
              steady             delays beside HAProxy with 20,000 routes, 100,000 users and changes (--quick: a tenth), against their targets
              loops              the writes that event loops share; the rate of two loops against one (not with --quick)
              kubernetes         the controller on 3 nodes with 1,000 and 5,000 routes (--quick: a tenth), against its targets
              rule-set           the regression tests of the Core Rule Set in DIR, through nginx and Weir; the exit status is 1 if Weir passes fewer
              --dist DIR         measure this distribution, and build nothing
              --beside DIR       also measure this distribution, such as an earlier release""";

    /** The script that starts nodes. */
    String launcher() {
        return home.resolve("weir").toString();
    }

    static Options read(String[] args) {
        String kind = "all";
        List<String> rows = new ArrayList<>();
        int rounds = 0;
        int seconds = 0;
        boolean quick = false;
        boolean onlyWeir = false;
        String date = "undated";
        Path home = Path.of(System.getProperty("weir.home", ".")).toAbsolutePath();
        Map<String, Path> releases = new LinkedHashMap<>(Map.of(Subject.WEIR, home));
        for (int i = 0; i < args.length; i++) {
            if (kind.equals("cluster") && ClusterBench.ROWS.contains(args[i])
                    || kind.equals("policies") && PolicyBench.NAMES.contains(args[i])
                    || kind.equals("rule-set") && rows.isEmpty() && !args[i].startsWith("--")
                    || kind.equals("protection") && ProtectionBench.NAMES.contains(args[i])
                    || kind.equals("overload") && OverloadBench.ROWS.contains(args[i])) {
                rows.add(args[i]);
                continue;
            }
            if (RequestBench.GROUPS.contains(args[i])) {
                kind = rows.isEmpty() ? args[i] : kind + "-" + args[i];
                rows.add(args[i]);
                continue;
            }
            switch (args[i]) {
                case "all", "baseline", "auth", "policies", "websocket", "cache", "cluster", "budget", "customers", "steady", "loops", "overload", "kubernetes", "protection", "rule-set" -> kind = args[i];
                case "--beside" -> {
                    Path other = Path.of(args[++i]).toAbsolutePath().normalize();
                    releases.put(Subject.WEIR + " " + other.getFileName().toString().replaceFirst("^weir-", ""), other);
                }
                case "--only-weir" -> onlyWeir = true;
                case "--dist" -> i++; // the launcher has set weir.home
                case "--quick" -> quick = true;
                case "--rounds" -> rounds = Integer.parseInt(args[++i]);
                case "--seconds" -> seconds = Integer.parseInt(args[++i]);
                case "--date" -> date = args[++i];
                default -> {
                    System.err.println(USAGE);
                    System.exit(2);
                }
            }
        }
        Path root = Path.of(System.getProperty("weir.root", ".")).toAbsolutePath();
        if (kind.equals("all")) {
            rows = RequestBench.GROUPS;
        } else if (kind.equals("baseline")) {
            rows = List.of("plain");
            releases.clear();
        }

        boolean alternates = !rows.isEmpty() && RequestBench.GROUPS.containsAll(rows);
        return new Options(
                kind,
                rows,
                rounds > 0 ? rounds : alternates ? (quick ? 3 : 9) : quick ? 2 : 3,
                seconds > 0 ? seconds : alternates ? (quick ? 1 : 2) : quick || kind.matches("policies|protection") ? 2 : 5,
                quick,
                onlyWeir,
                date,
                root,
                home,
                releases);
    }
}
