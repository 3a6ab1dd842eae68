package io.weir.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code explain} and {@code what-if}. */
final class ExplainCommands {
    private ExplainCommands() {}

    static List<Command> all() {
        return List.of(
                new Command(
                        "explain",
                        "REQUEST...",
                        """
                        Shows what would happen to a request and why, without sending it. REQUEST is [METHOD] URL, or a curl line:
                          weir explain GET https://api.example.com/orders/7 -H 'Accept: text/csv'
                          weir explain --consumer acme curl -d x=1 https://api.example.com/orders
                        With -, the curl line is read from the standard input.""",
                        ExplainCommands::explain,
                        new Option("-H --header HEADER...", "'Name: value', or @FILE"),
                        new Option("-d --data BODY", "the body, or @FILE"),
                        new Option("--consumer NAME", "as if this consumer had authenticated"),
                        new Option("--client ADDRESS", "the address that connects"),
                        new Option("--listener NAME", "default: by the URL's port, address, scheme and host"),
                        Command.OUTPUT),
                new Command(
                        "what-if",
                        "PATH",
                        "Replays recent requests against a configuration, and lists those that would change.\nExit status: 0 none would, 1 some would, 2 error.",
                        ExplainCommands::whatIf,
                        FolderChange.SOURCE,
                        FolderChange.TAKE_OVER,
                        ConfigCommands.PART,
                        ConfigCommands.ENV,
                        Command.OUTPUT));
    }

    private static ObjectNode request(Invocation call) {
        String first = call.operand(0);
        boolean pasted = call.operands().size() == 1 && (first.equals("-") || first.startsWith("curl "));
        List<String> words = new ArrayList<>(
                pasted ? CurlLine.split(first.equals("-") ? call.terminal().read("-") : first) : call.operands());
        if (words.indexOf("curl") == 0) {
            words.removeFirst();
        } else if (words.size() == 2) {
            words.addAll(0, List.of("-X", words.removeFirst().toUpperCase(Locale.ROOT)));
        } else if (first.matches("[A-Z]+")) {
            throw call.usage("expected one URL after " + first);
        }
        call.all("header").forEach(header -> words.addAll(List.of("-H", header)));
        call.all("data").forEach(body -> words.addAll(List.of("--data-binary", body)));
        return CurlLine.request(words, call.terminal()).setAll(call.fields("consumer", "client", "listener"));
    }

    private static int explain(Invocation call) {
        ObjectNode request = request(call);
        JsonNode result = call.api().post("/v1/explain", request);
        Terminal terminal = call.terminal();
        return call.show(result, () -> {
            terminal.print(Json.text(result, "summary"));
            terminal.print("");
            for (String field : List.of(
                    "listener",
                    "certificate",
                    "country",
                    "asn",
                    "route",
                    "consumer",
                    "upstream",
                    "endpoint",
                    "problem")) {
                if (!Json.text(result, field).isEmpty()) {
                    terminal.print(String.format("%-13s%s", field + ":", Json.text(result, field)));
                }
            }
            table(call, "ROUTE=name chosen reason", result.path("routes"));
            table(
                    call,
                    "POLICY=name kind outcome TOKENS=limit/tokens detail | QUOTA=limit/quota",
                    result.path("policies"));
            for (JsonNode policy : result.path("policies")) {
                if (!Json.text(policy, "decided").isEmpty()) {
                    terminal.print("");
                    terminal.print(Json.text(policy, "name") + ": " + Json.text(policy, "decided"));
                }
            }
            table(call, "GETS-LESS=endpoint reasons", result.path("avoided"));
            if (!Json.text(result, "backendRequest").isEmpty()) {
                terminal.printLines("\nThe backend would get:\n"
                        + Json.text(result, "backendRequest").strip().indent(2));
            }
        });
    }

    private static void table(Invocation call, String columns, JsonNode rows) {
        if (!rows.isEmpty()) {
            call.terminal().print("");
            new Table(columns).print(call, rows);
        }
    }

    private static int whatIf(Invocation call) {
        JsonNode result = FolderChange.of(call).map(FolderChange::whatIf).orElseGet(() -> whatIfOfFile(call));
        int incomplete = call.show(result, () -> printEffects(result, Integer.MAX_VALUE, call.terminal()::print));
        return result.path("changes").isEmpty() ? incomplete : 1;
    }

    private static JsonNode whatIfOfFile(Invocation call) {
        String text = ConfigCommands.read(call, call.operand(0));
        String part = ConfigCommands.partOfFile(call, call.api().get("/v1/config/parts"));
        call.noteFile(part, call.operand(0));
        return call.api()
                .send(
                        "POST",
                        Api.query("/v1/what-if", "part", part),
                        Map.of("Content-Type", ConfigCommands.mediaType(text)),
                        text)
                .json();
    }

    /** @param max of the kinds of changes */
    static void printEffects(JsonNode result, int max, Consumer<String> print) {
        print.accept(Json.text(result, "changed") + " of " + Json.text(result, "requests")
                + " recent requests would change; " + Json.text(result, "uncertain") + " are uncertain.");
        Json.list(result.path("changes")).stream().limit(max).forEach(change -> {
            print.accept("");
            print.accept("Route " + orNone(change, "route") + ", requests: " + Json.text(change, "requests")
                    + ", consumers: " + orNone(change, "consumers"));
            for (JsonNode difference : change.path("differences")) {
                print.accept("  " + Json.text(difference, "what") + ": " + orNone(difference, "before") + " -> "
                        + orNone(difference, "after"));
            }
            change.path("examples").forEach(example -> print.accept("  example: " + example.asString("")));
        });
    }

    private static String orNone(JsonNode object, String field) {
        String text = Json.text(object, field);
        return text.isEmpty() ? "(none)" : text;
    }
}
