package io.weir.cli;

import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code ban list}, {@code ban add} and {@code ban lift}. */
final class BanCommands {
    private static final String PATH = "/v1/bans";
    private static final Option CONSUMER = new Option("--consumer NAME", "a consumer, in place of an address");
    private static final Option POLICY = new Option("--policy NAME", "default: all ban policies");

    private BanCommands() {}

    static List<Command> all() {
        return List.of(
                new Command(
                        "ban list",
                        "[ADDRESS]",
                        "Lists the bans that hold now, the newest first.\nADDRESS may be a network. It selects the bans that overlap with it.",
                        BanCommands::list,
                        CONSUMER,
                        POLICY,
                        new Option("-n --limit N", "default: 100"),
                        Command.OUTPUT),
                new Command(
                        "ban add",
                        "[ADDRESS]",
                        "Bans an address, a network or a consumer on all nodes.\nExample: weir ban add 203.0.113.0/24 --for 1d --reason scraping",
                        BanCommands::add,
                        CONSUMER,
                        POLICY,
                        new Option("--for DURATION", "from 1s to 365d; default: that of the policy"),
                        new Option("--reason TEXT", "for the list and the audit log"),
                        Command.OUTPUT),
                new Command(
                        "ban lift",
                        "[ADDRESS]",
                        "Ends the bans of an address, a network or a consumer on all nodes.",
                        BanCommands::lift,
                        CONSUMER,
                        POLICY,
                        new Option("--all", "those of all clients"),
                        Command.YES,
                        Command.OUTPUT));
    }

    private static String selection(Invocation call) {
        return call.withQuery(
                call.operand(0).isEmpty() ? PATH : Api.query(PATH, "address", call.operand(0)), "consumer", "policy");
    }

    private static int list(Invocation call) {
        JsonNode report = call.api().get(call.withQuery(selection(call), "limit"));
        return call.show(report, () -> {
            JsonNode bans = report.path("bans");
            if (bans.isEmpty()) {
                call.terminal().note(report.path("policies").isEmpty() ? "There is no ban policy." : "No bans.");
                return;
            }
            bans.forEach(
                    ban -> ((ObjectNode) ban).put("mode", ban.path("shadow").asBoolean(false) ? "shadow" : "enforced"));
            new Table("client policy mode until times reason | since by issuer").print(call, bans);
            if (report.path("total").asInt(0) > bans.size()) {
                call.terminal().note(bans.size() + " of " + Json.text(report, "total") + " bans; --limit shows more.");
            }
        });
    }

    private static int add(Invocation call) {
        if (call.operand(0).isEmpty() != call.has("consumer")) {
            throw call.usage("give either ADDRESS or --consumer");
        }
        ObjectNode fields = call.fields("consumer", "policy", "for", "reason");
        JsonNode result = call.api().post(PATH, call.has("consumer") ? fields : fields.put("address", call.operand(0)));
        return call.show(
                result,
                () -> result.path("bans")
                        .forEach(ban -> call.terminal()
                                .print(Json.text(ban, "client") + " is banned by " + Json.text(ban, "policy")
                                        + " until " + Json.text(ban, "until") + " on "
                                        + Json.text(result, "applied"))));
    }

    private static int lift(Invocation call) {
        if (call.operands().size() + (call.has("consumer") ? 1 : 0) + (call.has("all") ? 1 : 0) != 1) {
            throw call.usage("give one of ADDRESS, --consumer and --all");
        }
        if (call.has("all")) {
            call.approve("lift all bans"
                    + call.option("policy").map(name -> " of " + name).orElse(""));
        }
        JsonNode result = call.api().send("DELETE", call.withQuery(selection(call), "all"));
        int total = result.path("total").asInt(0);
        return RuntimeCommands.applied(call, result, total == 1 ? "1 ban is lifted" : total + " bans are lifted");
    }
}
