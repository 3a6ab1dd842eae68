package io.weir.node.app.demo;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What the demo prints when it is ready. */
final class DemoText {
    private DemoText() {}

    static String of(DemoPlan plan, List<DemoProcess> nodes, List<DemoProcess> backends, Path folder, String token) {
        StringBuilder text = new StringBuilder("\n");
        for (int node = 1; node <= nodes.size(); node++) {
            text.append(String.format(
                    "  %-11s pid %-8d http://127.0.0.1:%d   admin http://127.0.0.1:%d%s%n",
                    nodes.get(node - 1).name(),
                    nodes.get(node - 1).pid(),
                    plan.dataPort(node),
                    plan.adminPort(node),
                    region(plan, node)));
        }
        for (int backend = 1; backend <= backends.size(); backend++) {
            text.append(String.format(
                    "  %-11s pid %-8d http://127.0.0.1:%d%s%n",
                    backends.get(backend - 1).name(),
                    backends.get(backend - 1).pid(),
                    plan.backendPort(backend),
                    region(plan, backend)));
        }
        text.append("\nIts folder (weir.yaml, certs/, admin-token, NAME.log, NAME.pid) and the admin API's token:\n\n");
        text.append("  DEMO=").append(folder).append('\n');
        text.append("  TOKEN=").append(token).append('\n');
        text.append("\nDashboard (sign in with this token): http://127.0.0.1:" + plan.adminPort(1) + "/\n");
        if (plan.regions()) {
            addRegionalCommands(text, plan);
        } else {
            addCommands(text, plan);
        }
        return text.append("\nCtrl-C stops everything.\n").toString();
    }

    private static void addCommands(StringBuilder text, DemoPlan plan) {
        int any = Math.min(2, plan.nodes());
        String one = "127.0.0.1:" + plan.dataPort(1);
        String other = "127.0.0.1:" + plan.dataPort(any);
        text.append("Portal for customers (log in with any name): http://" + one + "/portal/\n");
        text.append("\nAll nodes are one gateway; send requests to any of them:\n\n");
        line(text, "curl -s " + one + "/hello/you", "routing: the backends take turns");
        line(
                text,
                "curl -s --cacert $DEMO/certs/ca.pem https://localhost:" + plan.securePort(any) + "/hello/you",
                "the same over TLS, with the demo's certificate authority");
        line(text, "curl -si " + other + "/orders/v1/7", "a deprecated version: see the response headers");
        line(
                text,
                "for i in 1 2 3 4 5 6 7; do curl -so /dev/null -w '%{http_code} ' " + one + "/limited/x; done",
                "5 a second over all nodes, then 429");
        line(text, "curl -s -H 'X-Session: me' " + other + "/learned/x", "sticky: the same backend, on every node");
        line(
                text,
                "kill -9 $(cat $DEMO/backend-b1.pid); curl -s " + one + "/hello/you",
                "a backend dies; requests still succeed");
        line(
                text,
                "curl -s -H \"Authorization: Bearer $TOKEN\" 127.0.0.1:" + plan.adminPort(1) + "/v1/cluster",
                "the cluster members and their state");
        line(text, "./weir status", "the same in short; ./weir --help lists all commands");
    }

    private static void addRegionalCommands(StringBuilder text, DemoPlan plan) {
        String eu = "127.0.0.1:" + plan.dataPort(1);
        String ports = plan.dataPort(1) + " " + plan.dataPort(2) + " " + plan.dataPort(3);
        String ap = IntStream.rangeClosed(1, plan.nodes())
                .filter(node -> plan.region(node).equals("ap"))
                .mapToObj(node -> "$DEMO/node-" + node + ".pid")
                .collect(Collectors.joining(" ", "$(cat ", ")"));
        text.append("\nThe three regions are one gateway:\n\n");
        line(
                text,
                "for p in " + ports + "; do curl -s 127.0.0.1:$p/hello/you; echo; done",
                "each region uses its own backend; all count against one quota");
        line(
                text,
                "for p in " + ports
                        + "; do curl -so /dev/null -w '%{http_code} ' \"127.0.0.1:$p/limited/[1-7]\"; echo; done",
                "5 a second in each region, then 429");
        line(text, "./weir status", "the regions with their voters, round trips and credit");
        line(text, "./weir usage --by region", "the requests of each");
        line(text, "kill -STOP " + ap, "the region ap is lost; the others go on");
        line(text, "kill -CONT " + ap, "it returns");
        line(
                text,
                "kill -9 $(cat $DEMO/backend-b1.pid); curl -s " + eu + "/hello/you",
                "the backend of eu dies; its requests go to another region");
    }

    private static String region(DemoPlan plan, int number) {
        return plan.regions() ? "   region " + plan.region(number) : "";
    }

    private static void line(StringBuilder text, String command, String why) {
        text.append("  ").append(command).append("\n      # ").append(why).append('\n');
    }
}
