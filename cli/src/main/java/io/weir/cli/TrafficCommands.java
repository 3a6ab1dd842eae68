package io.weir.cli;

import java.math.BigDecimal;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicBoolean;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code logs}, {@code top}, {@code usage} and {@code errors}: the traffic of all nodes. */
final class TrafficCommands {
    private static final Option ROUTE = new Option("--route NAME", "only this route");
    private static final Option CONSUMER = new Option("--consumer NAME", "only this consumer");
    private static final Option UPSTREAM = new Option("--upstream NAME", "only this upstream");
    private static final Option STATUS = new Option("--status STATUS", "only this class of statuses, such as 5xx");
    private static final Option FROM = new Option("--from TIME", "a time, a date, or how long ago, such as 24h");
    private static final Option TO = new Option("--to TIME", "the end of the period, exclusive; default: now");
    private static final Option ZONE = new Option(
            "--zone ZONE", "of dates and days, such as Europe/Berlin; default: the offset of --from, or UTC");
    private static final Option SORT =
            new Option("--sort requests|errors|bytes|p99", "the order; p99 puts the slowest first");
    private static final Option TOP = new Option("-n --top N", "only the first N");
    private static final Option LIMIT = new Option("-n --limit N", "only the latest N");
    private static final String FIGURES =
            "5XX=figures/errors 4XX=figures/clientErrors P50-MS=figures/p50Millis P99-MS=figures/p99Millis"
                    + " | MEAN-MS=figures/meanMillis BYTES-IN=figures/bytesIn BYTES-OUT=figures/bytesOut";

    private static final String OUTCOMES =
            " FORWARDED=figures/forwarded DENIED=figures/denied ABANDONED=figures/abandoned UNITS=figures/cost";

    private TrafficCommands() {}

    static List<Command> all() {
        Option[] errorFilters = {
            new Option("--state STATES", "open, regressed, resolved or muted; default: open,regressed"),
            ROUTE,
            CONSUMER,
            UPSTREAM,
            STATUS,
            FROM,
            TO,
            ZONE,
            LIMIT,
            Command.OUTPUT
        };
        return List.of(
                new Command(
                        "logs",
                        "",
                        "Prints the recent requests of all nodes.\nColumns: time, node, client, consumer, route, status, duration, method, host and path, problem.",
                        TrafficCommands::logs,
                        new Option("-f --follow", "print new requests until interrupted"),
                        ROUTE,
                        CONSUMER,
                        UPSTREAM,
                        new Option("--status STATUS", "only these, such as 429,5xx or 400-404"),
                        new Option("--slower DURATION", "only those that took longer, such as 1s"),
                        new Option("--method METHOD", "only this method"),
                        new Option("--path PREFIX", "only paths that start with this"),
                        LIMIT,
                        new Option("-o --output json|wide", "one object a line; or with endpoint, request id and key")),
                new Command(
                        "top",
                        "[routes|consumers|endpoints|upstreams]",
                        "Shows live rates and latency of all nodes. In a pipe it prints one sample.",
                        TrafficCommands::top,
                        SORT,
                        TOP,
                        ROUTE,
                        CONSUMER,
                        UPSTREAM,
                        new Option("--seconds N", "the length of a sample, 1 to 10; default: 2"),
                        new Option("--once", "print one sample"),
                        Command.OUTPUT),
                new Command(
                        "usage",
                        "",
                        "Reports requests, errors and latency, by default of the last hour.\nThe slowest route: weir usage --sort p99",
                        TrafficCommands::usage,
                        new Option(
                                "--by KEYS",
                                "route (default), consumer, key, api, version, upstream, endpoint, method, status, outcome, region, country, asn; with commas"),
                        FROM,
                        TO,
                        ZONE,
                        new Option("--step minute|hour|day", "a row for each period"),
                        SORT,
                        TOP,
                        ROUTE,
                        CONSUMER,
                        UPSTREAM,
                        STATUS,
                        new Option("--api NAME", "only this API"),
                        new Option("--key NAME", "only this API key; see weir key list"),
                        new Option("--region NAME", "only the requests to the nodes of this region"),
                        new Option("--country CODE", "only the clients in this country"),
                        new Option("--asn NUMBER", "only the clients in this autonomous system"),
                        new Option(
                                "--outcome forwarded|cached|denied|unrouted|failed|local",
                                "only requests that the gateway handled so"),
                        new Option("-o --output json|yaml|wide|csv", "the format; default: text")),
                new Command(
                        "errors",
                        "",
                        "Lists error groups. Samples of one: weir describe error ID",
                        TrafficCommands::errors,
                        errorFilters),
                new Command("errors list", "", "The same as weir errors.", TrafficCommands::errors, errorFilters),
                new Command(
                        "errors resolve",
                        "ID",
                        "Marks a group as resolved until it occurs again.",
                        call -> mark(call, "resolve"),
                        Command.OUTPUT),
                new Command(
                        "errors mute",
                        "ID",
                        "Mutes a group.",
                        call -> mark(call, "mute"),
                        new Option("--for DURATION", "such as 2h; default: until it is reopened"),
                        Command.OUTPUT),
                new Command(
                        "errors reopen", "ID", "Opens a group again.", call -> mark(call, "reopen"), Command.OUTPUT));
    }

    private static int logs(Invocation call) {
        Terminal terminal = call.terminal();
        AtomicBoolean incomplete = new AtomicBoolean();
        AtomicBoolean unknown = new AtomicBoolean();
        call.api()
                .lines(
                        "GET",
                        call.withQuery(
                                "/v1/logs",
                                "follow",
                                "route",
                                "consumer",
                                "upstream",
                                "status",
                                "slower",
                                "method",
                                "path",
                                "limit"),
                        head -> {
                            unknown.set(call.warn(gaps(head)) != 0);
                            return !unknown.get();
                        },
                        line -> {
                            JsonNode row = Json.parse(line);
                            if (row.has("lost") || row.has("missing")) {
                                incomplete.set(true);
                                terminal.note("warning: "
                                        + (row.has("lost")
                                                ? Json.text(row, "lost") + " requests were skipped on "
                                                : "no reply from ")
                                        + Json.text(row, "node"));
                            } else if (!row.isEmpty()) {
                                terminal.print(
                                        call.isForPrograms() ? line : logLine(row, call.has("output")),
                                        !call.isForPrograms()
                                                && row.path("status").asInt(0) >= 500);
                            }
                            return terminal.flush();
                        });
        if (unknown.get()) {
            return 1;
        }
        if (call.has("follow") && terminal.flush()) {
            throw new CliException("the stream has ended: the node is stopping, or the token is no longer valid");
        }
        return incomplete.get() ? 1 : 0;
    }

    private static String logLine(JsonNode row, boolean wide) {
        StringJoiner line = new StringJoiner(" ");
        for (String field : List.of("time", "node", "client", "consumer", "route", "status")) {
            line.add(row.path(field).asString("-"));
        }
        line.add(BigDecimal.valueOf(row.path("durationMicros").asLong(0) / 100, 1) + "ms")
                .add(row.path("method").asString("-"))
                .add(Json.text(row, "host") + row.path("path").asString("-"));
        if (wide) {
            line.add(row.path("endpoint").asString("-"))
                    .add(row.path("requestId").asString("-"))
                    .add(row.path("apiKey").asString("-"));
        }
        for (String field : List.of("model", "inputTokens", "outputTokens", "cost")) {
            if (row.has(field)) {
                line.add(field.replace("Tokens", "") + "=" + Json.text(row, field));
            }
        }
        return line.add(Json.text(row, "problem")).toString().strip();
    }

    private static int top(Invocation call) {
        String by = call.operands().isEmpty()
                ? "route"
                : call.operand(0).replaceFirst("s$", "").replace("endpoint", "upstream,endpoint");
        boolean live = call.terminal().screen() && !call.has("once") && !call.isForPrograms();
        String seconds = call.option("seconds").orElse("2");
        String target = call.withQuery(
                        Api.query("/v1/usage/live?by=" + by, "seconds", seconds),
                        "sort",
                        "top",
                        "route",
                        "consumer",
                        "upstream")
                + (live && !call.has("top") ? "&top=20" : "");
        int status;
        do {
            JsonNode sample = call.api().get(target);
            if (live) {
                call.terminal().clear();
            }
            status = call.show(sample, () -> {
                for (JsonNode row : sample.path("rows")) {
                    ((ObjectNode) row).put("rate", row.at("/figures/requests").asDouble(0) / Integer.parseInt(seconds));
                }
                new Table(keys(by) + "REQ/S=rate " + FIGURES).print(call, sample.path("rows"));
            });
            live &= sample.path("unknown").isEmpty();
        } while (live && call.terminal().flush());
        return status;
    }

    private static int usage(Invocation call) {
        String asked = call.option("by").orElse("route").replace(" ", "");
        // These names are only unique within their owner.
        String by = asked.equals("endpoint") ? "upstream,endpoint" : asked.equals("key") ? "consumer,key" : asked;
        String target = call.withQuery(
                Api.query("/v1/usage", "by", by),
                "from",
                "to",
                "zone",
                "step",
                "sort",
                "top",
                "route",
                "consumer",
                "upstream",
                "status",
                "api",
                "key",
                "outcome",
                "region",
                "country",
                "asn");
        if (call.format().equals("csv")) {
            Api.Response csv = call.api().send("GET", target + "&format=csv", Map.of(), "");
            call.terminal().printLines(csv.body());
            if (csv.header("Weir-Merged").isPresent() && (by.equals("consumer") || call.has("consumer"))) {
                noteMerged(call);
            }
            csv.header("Weir-Crashes").ifPresent(crashes -> noteCrashes(call, crashes));
            return Math.max(noteLost(call, csv.header("Weir-Lost").orElse("0")), call.warn(gaps(csv)));
        }
        JsonNode report = call.api().get(target);
        noteCrashes(call, report);
        if (report.path("merged").asLong(0) > 0 && (by.equals("consumer") || call.has("consumer"))) {
            noteMerged(call);
        }
        if (report.at("/total/unclassified").asLong(0) > 0) {
            call.terminal()
                    .note("warning: release 0.2.0 counted " + Json.text(report, "total/unclassified")
                            + " of the requests, which are missing from forwarded, denied and units");
        }
        int status = call.show(report, () -> {
            new Table((call.has("step") ? "time " : "") + keys(by) + "REQUESTS=figures/requests "
                            + FIGURES.replace(" |", OUTCOMES + " |")
                            + " CACHED=figures/cached UNROUTED=figures/unrouted last")
                    .print(call, report.path("rows"));
            call.terminal()
                    .note(Json.text(report, "total/requests") + " requests from " + Json.text(report, "from") + " to "
                            + Json.text(report, "to"));
        });
        return Math.max(noteLost(call, report.path("lost").asString("0")), status);
    }

    /** Returns the exit status. */
    private static int noteLost(Invocation call, String requests) {
        if (requests.equals("0")) {
            return 0;
        }
        call.terminal()
                .note("warning: the figures are too low: damaged files had " + requests
                        + " of all requests of this period");
        return 1;
    }

    static void noteCrashes(Invocation call, JsonNode report) {
        report.path("crashes")
                .forEach(crash -> noteCrashes(
                        call,
                        Json.text(crash, "node") + " " + Json.text(crash, "from") + "/" + Json.text(crash, "to")));
    }

    /** A bill must not be written from such a report. */
    private static void noteMerged(Invocation call) {
        call.terminal()
                .note(
                        "warning: the rarest consumers are merged as (other); weir consumer usage has the exact sums of each");
    }

    static void noteCrashes(Invocation call, String crashes) {
        call.terminal()
                .note((crashes.contains("(damaged-disk)")
                                ? "warning: requests are missing: "
                                : "warning: a crash may have lost some seconds of requests: ")
                        + crashes);
    }

    /** The fields {@code missing} and {@code unknown} of a response that has them in headers. */
    static JsonNode gaps(Api.Response response) {
        ObjectNode gaps = Json.object();
        response.header("Weir-Missing")
                .ifPresent(nodes -> gaps.putArray("missing").add(nodes));
        response.header("Weir-Unknown")
                .ifPresent(text ->
                        URLDecoder.decode(text, StandardCharsets.UTF_8).lines().forEach(gaps.putArray("unknown")::add));
        return gaps;
    }

    private static String keys(String by) {
        return by.replaceAll("([^,]+),?", "$1=key/$1 ");
    }

    private static void printMatches(Invocation call, JsonNode groups) {
        List<JsonNode> rows = new ArrayList<>();
        groups.forEach(group -> group.path("matches")
                .forEach(match -> rows.add(match.deepCopy().asObject().put("id", Json.text(group, "id")))));
        if (!rows.isEmpty()) {
            call.terminal().print("");
            call.terminal().print("Matches of the firewall. weir waf tune proposes exclusions for false alarms.");
            new Table("id rule field message").print(call, rows);
        }
    }

    private static int errors(Invocation call) {
        JsonNode report = call.api()
                .get(call.withQuery(
                        Api.query("/v1/errors", "state", call.option("state").orElse("open,regressed")),
                        "route",
                        "consumer",
                        "upstream",
                        "status",
                        "from",
                        "to",
                        "zone",
                        "limit"));
        return call.show(report, () -> {
            for (JsonNode group : report.path("groups")) {
                if (group.has("countOfConsumer")) {
                    ((ObjectNode) group).set("last", group.at("/consumers/0/last"));
                }
                if (Json.text(group, "type").equals("waf-detected")) {
                    ((ObjectNode) group).put("status", "waf");
                }
                List<String> names = group.path("consumers").findValuesAsString("consumer");
                ((ObjectNode) group)
                        .put(
                                "affected",
                                names.size() > 2
                                        ? names.getFirst() + " and " + (names.size() - 1) + " more"
                                        : String.join(",", names));
            }
            String counts = (call.has("consumer") ? "OF-CONSUMER=countOfConsumer " : "")
                    + (call.has("from") || call.has("to") ? "IN-PERIOD=countInPeriod TOTAL=count" : "count");
            new Table("id state " + counts
                            + " status type route last endpoint CONSUMERS=affected cause | upstream first")
                    .print(call, report.path("groups"));
            printMatches(call, report.path("groups"));
            if (report.path("total").asInt(0) > report.path("groups").size()) {
                call.terminal().note("There are " + Json.text(report, "total") + " groups; --limit shows more.");
            }
        });
    }

    private static int mark(Invocation call, String action) {
        JsonNode result = call.api().send("POST", call.withQuery(Api.path("errors", call.operand(0), action), "for"));
        return call.show(result, call.operand(0) + " is " + Json.text(result, "group/state"));
    }
}
