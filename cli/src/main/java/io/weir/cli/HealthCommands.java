package io.weir.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** {@code status}, {@code doctor} and {@code debug bundle}. */
final class HealthCommands {
    /** Reports without credentials, literal values of the configuration, or parts of requests. */
    private static final List<String> BUNDLED = List.of(
            "status",
            "diagnostics",
            "cluster",
            "nodes/self",
            "upstreams",
            "registrations",
            "certificates",
            "maintenance",
            "cache",
            "errors",
            "usage?by=route");

    /** The fields of the configuration whose text a bundle keeps. Any other may hold a secret, such as the value of a header. */
    private static final Set<String> STRUCTURE = Set.of(
            "name",
            "address",
            "endpoints",
            "to",
            "upstream",
            "policies",
            "listeners",
            "hosts",
            "methods",
            "balance",
            "protocol",
            "protocols",
            "region",
            "zone");

    private static final int QUICK_POLLS = 10;
    private static final int MAX_SILENT_POLLS = 3;

    private HealthCommands() {}

    static List<Command> all() {
        return List.of(
                new Command(
                        "status",
                        "",
                        "Shows the members, recent traffic and what is wrong now.\nExit status: 0 no problems, 1 problems, 2 error.",
                        HealthCommands::status,
                        Command.OUTPUT),
                new Command(
                        "doctor",
                        "",
                        "Checks ports, clocks, DNS, TLS between nodes, file limits, disk and memory of all nodes, and lists their periodic work.\nExit status: 0 all pass, 1 some do not, 2 error.",
                        HealthCommands::doctor,
                        new Option(
                                "--verify",
                                "instead, have each node read all that it stores, and the voters compare their state"),
                        new Option(
                                "--data-dir DIR",
                                "with --verify: read the directory of a stopped node; needs no cluster"),
                        Command.OUTPUT),
                new Command(
                        "debug bundle",
                        "[FILE]",
                        "Writes reports, metrics and an outline of the configuration to a zip file.\nIt has names and addresses, but no credentials and no requests.",
                        HealthCommands::bundle));
    }

    private static int status(Invocation call) {
        JsonNode status = call.api().get("/v1/status");
        if (!status.has("members")) {
            throw new CliException(call.api().connection() + " is not the admin API of a node");
        }
        JsonNode problems = status.path("problems");
        Terminal terminal = call.terminal();
        call.show(status, () -> {
            terminal.print("Weir " + Json.text(status, "version") + " at "
                    + call.api().connection() + ", revision " + Json.text(status, "revision"));
            JsonNode traffic = status.path("lastMinute");
            if (traffic.isObject()) {
                terminal.print("Last " + Json.text(traffic, "seconds") + " s: " + Json.text(traffic, "requests")
                        + " requests, " + Json.text(traffic, "errors") + " with 5xx, "
                        + Json.text(traffic, "clientErrors") + " with 4xx, p99 " + Json.text(traffic, "p99Millis")
                        + " ms");
            }
            terminal.print("");
            Kind.NODES.table().print(call, status.path("members"), Kind.NODES::isBad);
            JsonNode spare = status.path("survivesFailures");
            if (spare.isNumber() && status.path("members").size() > 1) {
                terminal.print(
                        spare.asInt(0) == 0
                                ? "The cluster survives no further failure of a core node."
                                : "The cluster survives the failure of " + spare.asInt(0) + " more core node"
                                        + (spare.asInt(0) == 1 ? "." : "s."));
            }
            terminal.print("");
            JsonNode regions = status.path("regions");
            if (!regions.isEmpty()) {
                regions.forEach(region -> Kind.REGIONS.summarize((ObjectNode) region));
                Kind.REGIONS.table().print(call, regions, Kind.REGIONS::isBad);
                terminal.print("");
            }
            if (!status.path("rollouts").isEmpty()) {
                new Table("ROLLOUT=route from to share REQUESTS=canary/requests ERRORS=canary/errors detail")
                        .print(call, status.path("rollouts"));
                terminal.print("");
            }
            status.path("notes").forEach(note -> terminal.print(note.asString("")));
            if (problems.isEmpty()) {
                terminal.print("No problems.");
            } else {
                new Table("severity kind name PROBLEM=text since | id").print(call, problems, _ -> true);
            }
        });
        return problems.isEmpty() ? 0 : 1;
    }

    private static int verify(Invocation call) {
        JsonNode latest = call.api().send("POST", "/v1/verifications");
        String path = Api.path("verifications", Json.text(latest, "id"));
        // A node that is too busy to reply may still be reading.
        for (int polls = 0, silent = 0;
                latest.path("running").asBoolean(false)
                        || !latest.path("missing").isEmpty() && silent++ < MAX_SILENT_POLLS;
                polls++) {
            if (polls == QUICK_POLLS) {
                call.terminal().note("The nodes are reading their files. This can take minutes.");
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(polls < QUICK_POLLS ? 200 : 1_000));
            latest = call.api().get(path);
        }
        JsonNode report = latest;
        List<JsonNode> checks = Json.list(report.path("checks"));
        Predicate<JsonNode> bad = check -> !Json.text(check, "status").matches("ok|skipped");
        int incomplete =
                call.show(report, () -> new Table("node part status files bytes detail").print(call, checks, bad));
        return checks.stream().anyMatch(bad) ? 1 : incomplete;
    }

    private static int doctor(Invocation call) {
        if (call.has("data-dir")) {
            throw call.usage("--data-dir needs no cluster: weir doctor --verify --data-dir DIR");
        }
        if (call.has("verify")) {
            return verify(call);
        }
        JsonNode report = call.api().get("/v1/diagnostics");
        List<JsonNode> checks = Json.list(report.path("checks"));
        Predicate<JsonNode> bad = check -> !Json.text(check, "status").equals("ok");
        int incomplete = call.show(report, () -> {
            new Table("node check status detail").print(call, checks, bad);
            if (!report.path("periodic").isEmpty()) {
                call.terminal().print("");
                new Table("task=name interval-ms=intervalMillis nodes").print(call, report.path("periodic"));
            }
        });
        return checks.stream().anyMatch(bad) ? 1 : incomplete;
    }

    private static int bundle(Invocation call) {
        Api api = call.api();
        api.get("/v1/whoami");
        Map<String, Supplier<String>> entries = new TreeMap<>();
        for (String report : BUNDLED) {
            entries.put(report.split("[/?]")[0] + ".json", () -> Json.write(api.get("/v1/" + report)));
        }
        entries.put(
                "metrics.txt", () -> api.send("GET", "/metrics", Map.of(), "").body());
        entries.put("configuration-outline.json", () -> Json.write(outline(ConfigCommands.parts(api), "")));
        String name =
                call.operands().isEmpty() ? "weir-debug-" + Instant.now().getEpochSecond() + ".zip" : call.operand(0);
        int status = 0;
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(Files.createFile(
                call.terminal().folder().resolve(name),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))))) {
            for (var entry : entries.entrySet()) {
                try {
                    byte[] content = entry.getValue().get().getBytes(UTF_8);
                    zip.putNextEntry(new ZipEntry(entry.getKey()));
                    zip.write(content);
                } catch (CliException e) {
                    call.terminal().note("warning: " + entry.getKey() + " is left out: " + e.getMessage());
                    status = 1;
                }
            }
        } catch (IOException e) {
            throw new CliException("cannot write " + name, e);
        }
        call.terminal().print(name);
        return status;
    }

    /** Keeps the structure, names, switches, small numbers and quantities such as {@code 30s}. */
    static JsonNode outline(JsonNode value, String field) {
        if (value.isArray()) {
            return Json.array(
                    Json.list(value).stream().map(item -> outline(item, field)).toList());
        }
        if (value.isObject()) {
            ObjectNode copy = Json.object();
            // Below these, users choose the field names.
            boolean literal = field.matches("headers|query|cookies|set|add|body|claims");
            value.properties()
                    .forEach(
                            each -> copy.set(each.getKey(), outline(each.getValue(), literal ? field : each.getKey())));
            return copy;
        }
        String text = value.asString("");
        boolean kept = value.isBoolean()
                || text.matches("\\d{1,3}|\\d{1,6}(ms|[smhd%]|[KMG]iB|/[smhd])")
                || STRUCTURE.contains(field) && !text.contains("/");
        return kept ? value : JsonNodeFactory.instance.stringNode("(hidden)");
    }
}
