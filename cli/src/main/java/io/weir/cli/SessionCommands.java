package io.weir.cli;

import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code session list}, {@code find}, {@code end} and {@code move}. */
final class SessionCommands {
    private static final String PATH = "/v1/sessions";
    private static final String KEY =
            "\nKEY is as clients send it, or as it is listed. With -, it is read from the standard input.";

    private SessionCommands() {}

    static List<Command> all() {
        return List.of(
                new Command(
                        "session list",
                        "UPSTREAM",
                        "Counts the sticky sessions by key of each endpoint, and lists a page of them.",
                        SessionCommands::list,
                        new Option("--endpoint ADDRESS", "list only those of this endpoint"),
                        new Option("-n --limit N", "up to 1000; default: 100"),
                        new Option("--after CURSOR", "the next page"),
                        Command.OUTPUT),
                new Command(
                        "session find",
                        "UPSTREAM KEY",
                        "Prints the endpoint of a session." + KEY,
                        call -> post(call, "find", "is at"),
                        Command.OUTPUT),
                new Command(
                        "session end",
                        "UPSTREAM KEY",
                        "Ends a session on all nodes, so that its next request is balanced." + KEY,
                        call -> post(call, "end", "has ended at"),
                        Command.OUTPUT),
                new Command(
                        "session move",
                        "UPSTREAM KEY ENDPOINT",
                        "Moves a session on all nodes." + KEY,
                        call -> post(call, "move", "has moved to"),
                        Command.OUTPUT));
    }

    private static int list(Invocation call) {
        JsonNode page = call.api()
                .get(call.withQuery(Api.query(PATH, "upstream", call.operand(0)), "endpoint", "limit", "after"));
        return call.show(page, () -> {
            if (page.path("count").asLong(0) == 0) {
                call.terminal().note("No sessions by key.");
                return;
            }
            new Table("endpoint SESSIONS=count").print(call, page.path("endpoints"));
            if (!page.path("sessions").isEmpty()) {
                call.terminal().print("");
                new Table("key endpoint").print(call, page.path("sessions"));
            }
            if (page.hasNonNull("next")) {
                call.terminal().note("There are more: --after " + Json.text(page, "next"));
            }
        });
    }

    private static int post(Invocation call, String action, String result) {
        String key = call.operand(1).equals("-") ? call.terminal().readValue("-") : call.operand(1);
        ObjectNode body = Json.object().put("upstream", call.operand(0)).put("key", key);
        JsonNode session = call.api()
                .post(PATH + "/" + action, call.operand(2).isEmpty() ? body : body.put("endpoint", call.operand(2)));
        return call.show(
                session,
                "The session " + Json.text(session, "key") + " " + result + " " + Json.text(session, "endpoint") + ".");
    }
}
