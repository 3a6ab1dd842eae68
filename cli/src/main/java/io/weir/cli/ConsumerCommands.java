package io.weir.cli;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Stored consumers, and the daily usage of all consumers. */
final class ConsumerCommands {
    private static final Option PREFIX = new Option("--prefix TEXT", "only names that start with it");
    private static final Option[] FILTERS = {
        PREFIX,
        new Option("--search TEXT", "only those that weir consumer find lists"),
        new Option("--plan NAME", "only this plan"),
        new Option("--group NAME", "only members of this group"),
        new Option("--external-id ID", "only the consumer with this id"),
        new Option("-o --output ndjson|csv", "the format; default: ndjson")
    };
    private static final List<String> FIGURES =
            List.of("consumer", "requests", "forwarded", "cached", "denied", "errors", "cost", "bytesIn", "bytesOut");

    /** Of {@code weir get consumers}, which sorts and aligns them in memory. */
    private static final int MAX_LISTED = 10_000;

    private static final Table SIGN_UPS = new Table(
            "consumer state name email VERIFIED=emailVerified plan requested SINCE=requestedAt | issuer subject");

    private ConsumerCommands() {}

    static List<Command> all() {
        return List.of(
                new Command(
                        "consumer import",
                        "FILE",
                        """
                        Stores the consumers of a file. It can be repeated. JSON replaces a consumer; CSV changes the fields that have a column.
                        FILE has a JSON object on each line, or is CSV with the column name and any of external-id, plan, groups,
                        disabled, api-key (the key itself; only its hash is sent), sha256, metadata.NAME. - is the standard input.
                        Other columns are named and ignored.
                        A key may move from one row to another. Exit status 1 if a line is rejected; those that do not depend on it are stored.""",
                        ConsumerUpload::run,
                        new Option("--merge", "JSON lines change only the fields that they have; null removes one"),
                        new Option(
                                "--allow-short-keys",
                                "accept an api-key below 16 characters, or one that looks like a placeholder"),
                        new Option("--skip-column NAME...", "a column of the CSV that is not imported"),
                        new Option("--encoding NAME", "of a file that is not UTF-8, such as windows-1252"),
                        Command.OUTPUT),
                new Command(
                        "consumer export",
                        "",
                        "Prints the stored consumers, as weir consumer import reads them.",
                        ConsumerCommands::export,
                        FILTERS),
                new Command(
                        "consumer find",
                        "TEXT...",
                        "Lists the stored consumers that have all words in their name, contact, e-mail address or external-id.\n"
                                + "Exit status 1 if there is none.",
                        ConsumerCommands::search,
                        Command.OUTPUT),
                new Command(
                        "consumer move",
                        "[NAME...]",
                        "Turns consumers of the configuration into stored ones, by default all. No request fails.\n"
                                + "Exit status 1 if some must stay.",
                        ConsumerCommands::move,
                        Command.YES,
                        Command.OUTPUT),
                new Command(
                        "sign-up list",
                        "",
                        "Lists the customers of portals who wait for the approval of a plan.",
                        ConsumerCommands::signUps,
                        new Option("--all", "all customers of portals"),
                        Command.OUTPUT),
                new Command(
                        "sign-up approve",
                        "CONSUMER PLAN",
                        "Gives a customer the plan that they have requested.",
                        call -> decide(call, "approve", call.fields()),
                        Command.OUTPUT),
                new Command(
                        "sign-up reject",
                        "CONSUMER PLAN",
                        "Rejects a request for a plan. The customer keeps the current one.",
                        call -> decide(call, "reject", call.fields("reason")),
                        new Option("--reason TEXT", "the customer sees it"),
                        Command.OUTPUT),
                new Command(
                        "sign-up members",
                        "CONSUMER",
                        "Lists the logins that share a customer's account.",
                        call -> members(call, call.api().get(Api.path("sign-ups", call.operand(0), "members"))),
                        Command.OUTPUT),
                new Command(
                        "sign-up promote",
                        "CONSUMER MEMBER",
                        "Makes the member with this id an owner of the account.",
                        call -> members(
                                call,
                                call.api()
                                        .send(
                                                "POST",
                                                Api.path(
                                                        "sign-ups",
                                                        call.operand(0),
                                                        "members",
                                                        call.operand(1),
                                                        "promote"))),
                        Command.OUTPUT),
                new Command(
                        "consumer usage",
                        "",
                        "Prints the exact sums of each consumer over whole UTC days, as CSV. It works for any number of consumers.",
                        ConsumerCommands::usage,
                        new Option("--from DATE", "the first day; default: today"),
                        new Option("--to DATE", "the day after the last; default: tomorrow"),
                        PREFIX,
                        new Option("-o --output csv|ndjson", "the format; default: csv")));
    }

    /** Passes on the items of each page, until the reader returns false. Returns the first page. */
    private static JsonNode pages(Api api, String target, String field, Predicate<JsonNode> reader) {
        JsonNode first = api.get(target);
        for (JsonNode page = first;
                Json.list(page.path(field)).stream().allMatch(reader)
                        && !Json.text(page, "next").isEmpty(); ) {
            page = api.get(Api.query(target, "after", Json.text(page, "next")));
        }
        return first;
    }

    private static JsonNode print(Invocation call, String target, String field, List<String> columns, boolean csv) {
        StringBuilder head = new StringBuilder(csv ? String.join(",", columns) + "\n" : "");
        JsonNode first = pages(call.api(), target, field, item -> {
            call.terminal().printFile(head + (csv ? ConsumerCsv.row(item, columns) : Json.line(item)) + "\n");
            head.setLength(0);
            return true;
        });
        call.terminal().printFile(head.toString());
        return first;
    }

    private static int search(Invocation call) {
        JsonNode page = call.api().get(Api.query("/v1/consumers", "search", String.join(" ", call.operands())));
        JsonNode found = page.path("consumers");
        found.forEach(consumer -> ((ObjectNode) consumer).set("contact", contact(consumer)));
        Table table = new Table("name CONTACT=contact/name EMAIL=contact/email plan external-id disabled | groups");
        call.show(page, () -> table.print(call, found));
        if (!Json.text(page, "next").isEmpty()) {
            call.terminal().note("These are the first " + found.size() + "; weir consumer export --search has all.");
        }
        return found.isEmpty() ? 1 : 0;
    }

    /** By the rule of the node's {@code Contact}: the operator's metadata, or else that of a portal. */
    static ObjectNode contact(JsonNode consumer) {
        ObjectNode contact = Json.object();
        for (String field : List.of("name", "email")) {
            JsonNode own = consumer.path("metadata").path(field);
            contact.put(
                    field,
                    own.isString() && !own.asString("").isBlank()
                            ? own.asString("")
                            : Json.text(consumer, "metadata/portal/" + field));
        }
        return contact;
    }

    private static int export(Invocation call) {
        String target = call.withQuery("/v1/consumers?limit=1000", "search", "prefix", "plan", "group", "external-id");
        print(call, target, "consumers", ConsumerCsv.FIELDS, call.format().equals("csv"));
        return 0;
    }

    private static int usage(Invocation call) {
        String target = call.withQuery("/v1/usage/consumers?limit=10000", "from", "to", "prefix");
        JsonNode first = print(call, target, "rows", FIGURES, !call.format().equals("ndjson"));
        if (!call.has("from")) {
            call.terminal()
                    .note(
                            "These are the sums from today on; --from names an earlier day. weir bill has the amounts of this month.");
        }
        TrafficCommands.noteCrashes(call, first);
        return call.warn(first);
    }

    private static int signUps(Invocation call) {
        ObjectNode report = Json.object();
        ArrayNode all = report.putArray("signUps");
        pages(
                call.api(),
                "/v1/sign-ups?limit=1000&all=" + call.option("all").isPresent(),
                "signUps",
                item -> all.add(item).size() < MAX_LISTED);
        if (all.size() == MAX_LISTED) {
            call.terminal()
                    .note("These are the first " + MAX_LISTED + "; weir consumer export --group portal has all.");
        }
        return call.show(report, () -> SIGN_UPS.print(call, all));
    }

    private static int members(Invocation call, JsonNode result) {
        return call.show(
                result,
                () -> new Table("id role name email | CLAIM=byClaim issuer subject")
                        .print(call, result.path("members")));
    }

    private static int decide(Invocation call, String decision, ObjectNode fields) {
        JsonNode result =
                call.api().post(Api.path("sign-ups", call.operand(0), decision), fields.put("plan", call.operand(1)));
        return call.show(result, () -> SIGN_UPS.print(call, List.of(result.path("signUp"))));
    }

    private static int move(Invocation call) {
        String target = "/v1/config/move-consumers";
        for (String name : call.operands()) {
            target = Api.query(target, "name", name);
        }
        if (call.operands().isEmpty()) {
            call.approve("move all consumers out of the configuration");
        }
        JsonNode result = call.api().send("POST", target);
        int status = call.show(
                result,
                Json.text(result, "moved") + " moved, " + Json.text(result, "staying") + " stay in the configuration");
        if (result.path("moved").asLong(0) > 0) {
            call.terminal()
                    .note("Revision " + Json.text(result, "revision")
                            + " is live. Remove them from your own copy of the configuration too.");
        }
        return result.path("staying").asLong(0) > 0 ? 1 : status;
    }

    /** Empty unless a stored consumer has this name. */
    static Optional<Api.Response> find(Invocation call, String name) {
        return call.api().find(Api.path("consumers", name), Api.JSON);
    }

    /** The consumers of both kinds in the form of the configuration's objects, or those with this name. */
    static List<JsonNode> list(Invocation call, String name, Supplier<JsonNode> configured) {
        Map<String, JsonNode> items = new HashMap<>();
        Predicate<JsonNode> add = value -> {
            items.put(Json.text(value, "name"), item(value));
            return items.size() < MAX_LISTED;
        };
        if (!name.isEmpty()) {
            find(call, name).ifPresent(found -> items.put(name, item(found.json())));
        } else if (call.api().find("/v1/consumers?limit=1", Api.JSON).isPresent()) {
            pages(call.api(), "/v1/consumers?limit=1000", "consumers", add);
        }
        if (items.size() == MAX_LISTED) {
            call.terminal()
                    .note("These are the first " + MAX_LISTED + " stored consumers; weir consumer export has all.");
        }
        try {
            configured.get().forEach(item -> items.putIfAbsent(Json.text(item, "name"), item));
        } catch (CliException e) {
            if (e.httpStatus() != 403) { // the role consumers sees only the stored ones
                throw e;
            }
        }
        return List.copyOf(items.values());
    }

    private static JsonNode item(JsonNode stored) {
        return Json.object()
                .put("name", Json.text(stored, "name"))
                .put("part", "(stored)")
                .set("value", stored);
    }
}
