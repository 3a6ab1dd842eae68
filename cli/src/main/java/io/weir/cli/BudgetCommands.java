package io.weir.cli;

import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code spend} and {@code budget}: money and tokens. */
final class BudgetCommands {
    private static final String KEY = "\nKEY is the consumer, team, address or value that the policy counts by.";

    private BudgetCommands() {}

    static List<Command> all() {
        return List.of(
                new Command(
                        "spend",
                        "",
                        "Shows money and tokens of whole UTC days, the most expensive first.",
                        BudgetCommands::spend,
                        new Option("--by consumer|model", "default: both"),
                        new Option("--consumer NAME", "only this consumer"),
                        new Option("--prefix TEXT", "only consumers whose name starts with this"),
                        new Option("--model NAME", "only this model, or tool:NAME"),
                        new Option("--from DATE", "default: the start of this month"),
                        new Option("--to DATE", "the end of the period, exclusive; default: tomorrow"),
                        new Option("-n --top N", "only the first N"),
                        new Option("-o --output json|yaml|wide|csv", "the format; default: text")),
                new Command(
                        "budget show",
                        "POLICY KEY",
                        "Shows what is left of a budget." + KEY,
                        BudgetCommands::show,
                        Command.OUTPUT),
                new Command(
                        "budget top-up",
                        "POLICY KEY AMOUNT",
                        "Adds money to a prepaid balance, or to the current period of a budget." + KEY,
                        BudgetCommands::topUp,
                        new Option("--id TEXT", "such as that of the payment; a second top-up with it changes nothing"),
                        Command.OUTPUT));
    }

    private static int spend(Invocation call) {
        String target = call.withQuery("/v1/spend", "by", "consumer", "prefix", "model", "from", "to", "top");
        if (call.format().equals("csv")) {
            Api.Response csv = call.api().send("GET", Api.query(target, "format", "csv"), Map.of(), "");
            call.terminal().printLines(csv.body());
            return call.warn(TrafficCommands.gaps(csv));
        }
        JsonNode report = call.api().get(target);
        return call.show(report, () -> {
            new Table(call.option("by").orElse("consumer,model").replace(',', ' ')
                            + " requests INPUT=inputTokens CACHED=cachedTokens OUTPUT=outputTokens cost unknown")
                    .print(call, report.path("rows"));
            call.terminal()
                    .note((Json.text(report, "total/cost") + " " + Json.text(report, "currency")).strip() + " from "
                            + Json.text(report, "from") + " to " + Json.text(report, "to"));
        });
    }

    private static int show(Invocation call) {
        JsonNode report =
                call.api().get(Api.query(Api.query("/v1/budgets", "policy", call.operand(0)), "key", call.operand(1)));
        return call.show(report, () -> Kind.BUDGETS.table().print(call, described(report)));
    }

    /** The budgets of a report, with the fields of their table that the API does not have. */
    static JsonNode described(JsonNode report) {
        JsonNode budgets = report.path("budgets").deepCopy();
        for (JsonNode budget : budgets) {
            ((ObjectNode) budget)
                    .put("currency", Json.text(report, "currency"))
                    .put(
                            "state",
                            budget.path("usedUp").asBoolean(false)
                                    ? "used-up"
                                    : Json.text(budget, "amount").isEmpty() ? "unlimited" : "ok");
        }
        return budgets;
    }

    private static int topUp(Invocation call) {
        JsonNode result = call.api()
                .post(
                        Api.path("budgets", call.operand(0), "top-ups"),
                        call.fields("id").put("key", call.operand(1)).put("amount", call.operand(2)));
        return call.show(result, () -> {
            new Table("policy key amount spent reserved left RESETS=resetsAt | added")
                    .print(call, List.of(result.path("budget")));
            if (result.path("repeated").asBoolean(false)) {
                call.terminal().note("A top-up with this id was made before, so nothing has changed.");
            }
        });
    }
}
