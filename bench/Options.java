import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What was asked for.
 *
 * @param rows the groups of {@link RequestBench}; or rows of {@link PolicyBench}, {@link ClusterBench}, {@link KubernetesBench}, {@link SessionBench} or {@link OverloadBench}, where none means all; or the folder for {@link RuleSetBench}
 * @param releases the folders of the distributions to measure, by name
 */
record Options(
        String kind,
        List<String> rows,
        int rounds,
        int seconds,
        boolean quick,
        boolean onlyWeir,
        boolean recordsFlight,
        String date,
        Path root,
        Path home,
        Map<String, Path> releases) {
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
        boolean recordsFlight = false;
        String date = "undated";
        Path home = Path.of(System.getProperty("weir.home", ".")).toAbsolutePath();
        Map<String, Path> releases = new LinkedHashMap<>(Map.of(Subject.WEIR, home));
        for (int i = 0; i < args.length; i++) {
            if (kind.equals("cluster") && (ClusterBench.ROWS.contains(args[i]) || ScaleBench.ROWS.contains(args[i]))
                    || kind.equals("policies") && PolicyBench.NAMES.contains(args[i])
                    || kind.equals("rule-set") && rows.isEmpty() && !args[i].startsWith("--")
                    || kind.equals("protection") && ProtectionBench.NAMES.contains(args[i])
                    || kind.equals("kubernetes") && KubernetesBench.ROWS.contains(args[i])
                    || kind.equals("sessions") && SessionBench.ROWS.contains(args[i])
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
                case "all",
                        "baseline",
                        "auth",
                        "policies",
                        "websocket",
                        "cache",
                        "cluster",
                        "budget",
                        "customers",
                        "sessions",
                        "steady",
                        "warm-up",
                        "changes",
                        "loops",
                        "overload",
                        "kubernetes",
                        "protection",
                        "rule-set" -> kind = args[i];
                case "--beside" -> {
                    Path other = Path.of(args[++i]).toAbsolutePath().normalize();
                    releases.put(
                            Subject.WEIR + " " + other.getFileName().toString().replaceFirst("^weir-", ""), other);
                }
                case "--only-weir" -> onlyWeir = true;
                case "--jfr" -> recordsFlight = true;
                case "--dist" -> i++; // the launcher has set weir.home
                case "--quick" -> quick = true;
                case "--rounds" -> rounds = Integer.parseInt(args[++i]);
                case "--seconds" -> seconds = Integer.parseInt(args[++i]);
                case "--date" -> date = args[++i];
                default -> {
                    System.err.println(
                            "weir: there is no option or benchmark '" + args[i] + "'; see weir bench --help");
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
                seconds > 0
                        ? seconds
                        : alternates ? (quick ? 1 : 2) : quick || kind.matches("policies|protection") ? 2 : 5,
                quick,
                onlyWeir,
                recordsFlight,
                date,
                root,
                home,
                releases);
    }
}
