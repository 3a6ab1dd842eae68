package io.weir.cli;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code bill}: what customers owe for a month. A bill can have millions of lines, so only one page is in memory. */
final class BillCommand {
    static final Command COMMAND = new Command(
            "bill",
            "[MONTH]",
            """
            Shows what each customer owes for a UTC month, with one line for each of its plans.
            MONTH is a month such as 2027-01, or last; default: this month. weir get bills lists the closed months.
            The exit status is 1 if the counts of a node may be missing.
            """,
            BillCommand::run,
            new Option(
                    "--search TEXT", "only customers with this in their consumer, name, e-mail address or external id"),
            new Option("--plan NAME", "only the lines of this plan"),
            new Option("-o --output csv|json|wide", "the format; default: text"));

    private static final int MAX_IN_TABLE = 1_000;

    private BillCommand() {}

    private static int run(Invocation call) {
        String month = call.operand(0).isEmpty() ? "current" : call.operand(0);
        return switch (call.format()) {
            case "csv" -> csv(call, month);
            case "json" -> json(call, month);
            default -> table(call, month);
        };
    }

    private static String target(Invocation call, String month, String query) {
        return call.withQuery(Api.path("bills", month) + "?" + query, "search", "plan");
    }

    private static int csv(Invocation call, String month) {
        List<Api.Response> head = new ArrayList<>();
        call.api().lines("GET", target(call, month, "format=csv"), head::add, line -> {
            call.terminal().printFile(line + "\n");
            return true;
        });
        Api.Response csv = head.getFirst();
        csv.header("Weir-Crashes").ifPresent(crashes -> TrafficCommands.noteCrashes(call, crashes));
        return warn(
                call,
                csv.header("Weir-Bill").equals(Optional.of("open")),
                csv.header("Weir-Missing").orElse(""));
    }

    private static int json(Invocation call, String month) {
        StringBuilder before = new StringBuilder("{\"lines\":[\n");
        ObjectNode bill = read(call, month, Long.MAX_VALUE, line -> {
            // A line is held back until it is known whether a comma follows.
            call.terminal().printFile(before + (before.charAt(before.length() - 1) == '}' ? ",\n" : ""));
            before.replace(0, before.length(), Json.line(line));
        });
        call.terminal().printFile(before + "\n]," + Json.line(bill).substring(1) + "\n");
        return warn(call, bill);
    }

    private static int table(Invocation call, String month) {
        List<JsonNode> lines = new ArrayList<>();
        ObjectNode bill = read(call, month, MAX_IN_TABLE, lines::add);
        String corrects =
                lines.stream().allMatch(line -> Json.text(line, "corrects").isEmpty()) ? "" : " corrects";
        new Table("consumer name email EXTERNAL-ID=externalId plan" + corrects
                        + " days units amount | requests included fixed usage id")
                .print(call, lines);
        long more = bill.path("lineCount").asLong(0) - lines.size();
        if (more > 0) {
            call.terminal().note(more + " more lines are in -o csv.");
        }
        call.terminal()
                .note(("Total of " + Json.text(bill, "month") + ": " + Json.text(bill, "total") + " "
                                + Json.text(bill, "currency"))
                        .strip());
        return warn(call, bill);
    }

    /** Passes on the first lines, and returns the other fields of the bill, with the sums of all its pages. */
    private static ObjectNode read(Invocation call, String month, long wanted, Consumer<JsonNode> reader) {
        long limit = Math.min(wanted, 10_000);
        ObjectNode first = (ObjectNode) call.api().get(target(call, month, "limit=" + limit));
        BigDecimal total = BigDecimal.ZERO;
        long count = 0;
        for (JsonNode page = first; ; ) {
            page.path("lines").forEach(reader);
            count += page.path("lineCount").asLong(0);
            total = total.add(new BigDecimal(Json.text(page, "subtotal")));
            if (Json.text(page, "next").isEmpty()) {
                return first.remove(List.of("lines", "subtotal", "next"))
                        .put("lineCount", count)
                        .put("total", total.toPlainString());
            }
            String rest = target(call, Json.text(first, "month"), "limit=" + (count < wanted ? limit : 0));
            page = call.api().get(Api.query(rest, "after", Json.text(page, "next")));
        }
    }

    private static int warn(Invocation call, JsonNode bill) {
        TrafficCommands.noteCrashes(call, bill);
        return warn(call, Json.text(bill, "closedAt").isEmpty(), Json.text(bill, "missing"));
    }

    private static int warn(Invocation call, boolean open, String missing) {
        if (open) {
            call.terminal()
                    .note("The month is still open. The fees assume that each customer keeps its plan until the end.");
        }
        if (!missing.isEmpty()) {
            call.terminal()
                    .note("warning: counts of " + missing + " may be missing"
                            + (open ? "" : "; those that arrive later are corrections in the next bill"));
        }
        return missing.isEmpty() ? 0 : 1;
    }
}
