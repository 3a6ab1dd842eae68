package io.weir.cli;

import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code access}, and what other commands say about the access that a change gives. */
final class AccessCommand {
    static final Option NO_NEW_ACCESS = new Option("--no-new-access", "fail if anyone gains access to a route");

    static final Command COMMAND = new Command(
            "access",
            "[ROUTE]",
            "Lists who can reach the routes, or the routes that one caller can reach.\n"
                    + "What depends on an address, an expression or another server is conditional.",
            AccessCommand::run,
            new Option("--consumer NAME", "what this consumer can reach"),
            new Option("--group NAME", "what a consumer with only this group can reach"),
            new Option("--plan NAME", "what a consumer with only this plan can reach"),
            new Option("--anonymous", "what a client without a credential can reach"),
            Command.OUTPUT);

    private static final String[] CALLERS = {"consumer", "group", "plan", "anonymous"};
    private static final int MAX_LINES = 20;

    private AccessCommand() {}

    private static int run(Invocation call) {
        String path = call.withQuery("/v1/access", CALLERS);
        JsonNode result = call.api().get(call.operands().isEmpty() ? path : Api.query(path, "route", call.operand(0)));
        boolean ofCaller = Stream.of(CALLERS).anyMatch(call::has);
        return call.show(result, () -> {
            List<JsonNode> rows = Json.list(result.path("access")).stream()
                    .map(AccessCommand::row)
                    .toList();
            if (!rows.isEmpty()) {
                boolean named = rows.stream().anyMatch(row -> row.has("consumers"));
                new Table("route access " + (ofCaller ? "HOW=who" : "who") + " BY=rules" + (named ? " consumers" : ""))
                        .print(call, rows);
            } else if (ofCaller) {
                call.terminal()
                        .note(call.operands().isEmpty() ? "It can reach no route." : "It cannot reach this route.");
            }
            if (!result.path("closed").isEmpty()) {
                call.terminal().print("Nobody can reach: " + Json.text(result, "closed"));
            }
        });
    }

    private static JsonNode row(JsonNode entry) {
        ObjectNode row = entry.deepCopy().asObject();
        if (entry.path("moreConsumers").asBoolean(false)) {
            row.withArray("consumers").add("...");
        }
        return row.put("access", entry.path("conditional").asBoolean(false) ? "conditional" : "yes");
    }

    /** Prints who gains access and which counts are lost, and returns whether anyone gains. */
    static boolean noteEffects(Invocation call, JsonNode preview) {
        if (call.has(NO_NEW_ACCESS.name()) && !preview.has("newAccess")) {
            throw new CliException("the release of this node does not report new access; use an updated one");
        }
        List<JsonNode> gains = Json.list(preview.path("newAccess"));
        gains.stream()
                .limit(MAX_LINES)
                .forEach(gain -> call.terminal().note("new access to " + Json.text(gain, "text")));
        if (gains.size() > MAX_LINES) {
            call.terminal()
                    .note("new access in " + (gains.size() - MAX_LINES) + " more cases; weir diff -o json lists all");
        }
        preview.path("lostCounts").forEach(line -> call.warnOnce(line.asString("")));
        return !gains.isEmpty();
    }

    /** As {@link #noteEffects}; fails if the gain is not wanted. */
    static void review(Invocation call, JsonNode preview) {
        refuseIf(call, noteEffects(call, preview));
    }

    static void refuseIf(Invocation call, boolean gained) {
        if (gained && call.has(NO_NEW_ACCESS.name())) {
            throw new CliException("nothing was changed, because the change gives new access");
        }
    }
}
