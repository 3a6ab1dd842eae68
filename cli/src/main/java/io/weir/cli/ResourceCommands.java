package io.weir.cli;

import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code get}, {@code describe} and {@code delete}, and their other names. */
final class ResourceCommands {
    private static final long WATCH_MILLIS = 1000;
    private static final Option FORMAT = new Option("-o --output json|yaml|wide|name", "the format; default: a table");
    private static final Option WATCH = new Option("-w --watch", "print again after each change");
    private static final Option ONLY_BAD =
            new Option("--only-bad", "only what needs attention; exit status 1 if there is any");
    private static final String KINDS = """

            Kinds: nodes, regions, routes, upstreams, endpoints, consumers, policies, limits, budgets, queues, listeners, apis, versions,
            certificates, sessions, registrations, rollouts, revocations, tokens, invitations, maintenance, caches, errors, alerts, plans, webhooks,
            backups, parts, files, secrets, bills, signing-keys, revisions, audit. Endpoints and registrations are named UPSTREAM/ADDRESS.""";

    private ResourceCommands() {}

    static List<Command> all() {
        return List.of(
                new Command(
                        "get",
                        "KIND [NAME]",
                        "Lists the objects of a kind." + KINDS,
                        call -> get(call, Kind.of(call.operand(0)), call.operand(1)),
                        FORMAT,
                        WATCH,
                        ONLY_BAD),
                new Command(
                        "describe",
                        "KIND NAME",
                        "Shows one object with its configuration, traffic and errors." + KINDS,
                        ResourceCommands::describe,
                        Command.OUTPUT),
                new Command(
                        "delete",
                        "KIND NAME",
                        "Deletes an object or a part of the configuration, a stored consumer, a registration, revocation, token or secret,\n"
                                + "an uploaded certificate that is not configured, or the record of a node that was cut off.",
                        call -> delete(call, Kind.of(call.operand(0)), call.operand(1)),
                        Change.options(Command.YES)),
                new Command(
                        "history",
                        "",
                        "Lists the revisions: who changed what, when and why.",
                        call -> get(call, Kind.REVISIONS, ""),
                        FORMAT,
                        WATCH),
                new Command(
                        "cert list",
                        "",
                        "Lists the certificates with their expiry.",
                        call -> get(call, Kind.CERTIFICATES, ""),
                        FORMAT,
                        WATCH,
                        ONLY_BAD),
                new Command(
                        "token list",
                        "",
                        "Lists the tokens of the admin API.",
                        call -> get(call, Kind.TOKENS, ""),
                        FORMAT),
                new Command(
                        "token revoke",
                        "NAME",
                        "Ends a token on all nodes.",
                        call -> delete(call, Kind.TOKENS, call.operand(0)),
                        Command.YES,
                        Command.OUTPUT));
    }

    private static int get(Invocation call, Kind kind, String name) {
        boolean onlyBad = call.has("only-bad");
        if (onlyBad && !kind.hasHealth()) {
            throw call.usage("--only-bad does not apply to " + kind.plural());
        }
        List<JsonNode> shown = null;
        do {
            List<JsonNode> items = select(call, kind, name).stream()
                    .filter(item -> !onlyBad || kind.isBad(item))
                    .toList();
            if (!items.equals(shown)) {
                print(call, kind, items);
            }
            shown = items;
        } while (call.has("watch") && call.terminal().flush() && pause());
        return onlyBad && !shown.isEmpty() ? 1 : 0;
    }

    private static void print(Invocation call, Kind kind, List<JsonNode> items) {
        if (call.has("watch")) {
            call.terminal().clear();
            if (call.format().equals("yaml")) {
                call.terminal().print("---");
            }
        }
        call.show(Json.array(items), () -> {
            if (call.format().equals("name")) {
                items.forEach(item -> call.terminal().print(kind.nameOf(item)));
            } else {
                kind.table().print(call, items, kind::isBad);
            }
        });
    }

    private static boolean pause() {
        try {
            Thread.sleep(WATCH_MILLIS);
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static List<JsonNode> select(Invocation call, Kind kind, String name) {
        List<JsonNode> items = kind.list(call).stream()
                .filter(item -> name.isEmpty() || kind.selects(name, item))
                .toList();
        if (items.isEmpty() && !name.isEmpty() && !call.has("watch")) {
            throw new CliException("there is no " + kind.singular() + " '" + name + "'"
                    + suggestion(call, kind, name).orElse("; see weir get " + kind.plural()));
        }
        return items;
    }

    /** The node suggests a name for a mistyped object of the configuration. */
    private static Optional<String> suggestion(Invocation call, Kind kind, String name) {
        if (!Set.of(Kind.ROUTES, Kind.UPSTREAMS, Kind.POLICIES, Kind.CONSUMERS, Kind.LISTENERS, Kind.APIS)
                .contains(kind)) {
            return Optional.empty();
        }
        try {
            call.api().get(Api.path("config", kind.plural(), name));
            return Optional.empty();
        } catch (CliException e) {
            String message = String.valueOf(e.getMessage());
            int start = message.lastIndexOf("; did you mean ");
            return start < 0 ? Optional.empty() : Optional.of(message.substring(start));
        }
    }

    private static ObjectNode one(Invocation call, Kind kind, String name) {
        List<JsonNode> items = select(call, kind, name);
        if (items.size() > 1) {
            throw new CliException(
                    0, "choose one of these:", items.stream().map(kind::nameOf).toList());
        }
        return (ObjectNode) items.getFirst();
    }

    private static int describe(Invocation call) {
        Kind kind = Kind.of(call.operand(0));
        String name = call.operand(1);
        Api api = call.api();
        if (kind == Kind.ERRORS) {
            JsonNode detail = api.get(Api.path("errors", name));
            if (!call.isForPrograms()) {
                ((ObjectNode) detail.path("group")).remove(List.of("minutes", "hours"));
            }
            return call.show(detail);
        }
        ObjectNode item = one(call, kind, name);
        if (EnumSet.of(Kind.ROUTES, Kind.UPSTREAMS, Kind.CERTIFICATES, Kind.ALERTS)
                .contains(kind)) {
            api.find(Api.path("config", kind.plural(), name), Api.JSON)
                    .ifPresent(
                            found -> item.put("part", found.header("Weir-Part").orElse(""))
                                    .set("value", found.json()));
        }
        if (EnumSet.of(Kind.ROUTES, Kind.UPSTREAMS, Kind.CONSUMERS).contains(kind)) {
            item.set(
                    "lastHour",
                    api.get(Api.query("/v1/usage", kind.singular(), name)).get("total"));
            item.set("errors", errors(api, kind.singular(), name, _ -> true));
        } else if (kind == Kind.ENDPOINTS) {
            String usage = Api.query(
                    Api.query("/v1/usage", "upstream", Json.text(item, "upstream")),
                    "endpoint",
                    Json.text(item, "endpoint"));
            item.set("lastHour", api.get(usage).get("total"));
            item.set(
                    "errors",
                    errors(
                            api,
                            "upstream",
                            Json.text(item, "upstream"),
                            group -> group.path("endpoint").equals(item.path("endpoint"))));
        }
        return call.show(item);
    }

    private static JsonNode errors(Api api, String filter, String value, Predicate<JsonNode> wanted) {
        return Json.array(
                Json.list(api.get(Api.query("/v1/errors?state=open,regressed", filter, value))
                                .path("groups"))
                        .stream()
                        .filter(wanted)
                        .limit(5)
                        .map(group -> ((ObjectNode) group)
                                .retain("id", "type", "status", "cause", "count", "countOfConsumer", "last"))
                        .toList());
    }

    private static boolean isConfigured(Invocation call, String path) {
        try {
            return call.api().find(path, Api.JSON).isPresent();
        } catch (CliException e) {
            if (e.httpStatus() == 403) {
                return false;
            }
            throw e;
        }
    }

    private static int delete(Invocation call, Kind kind, String name) {
        String configured = Api.path("config", kind.plural(), name);
        String target = switch (kind) {
            case ROUTES, UPSTREAMS, POLICIES, LISTENERS, APIS, ALERTS, PARTS -> configured;
            // One of both kinds leaves the configuration first.
            case CONSUMERS ->
                ConsumerCommands.find(call, name).isEmpty() || isConfigured(call, configured)
                        ? configured
                        : Api.path("consumers", name);
            case CERTIFICATES ->
                call.api().find(configured, Api.JSON).isPresent() ? configured : Api.path("certificates", name);
            case ENDPOINTS -> RuntimeCommands.Endpoint.of(name).configured();
            case REGISTRATIONS -> RuntimeCommands.Endpoint.of(name).path("registrations");
            case REVOCATIONS -> Api.path("revocations", name);
            case TOKENS -> Api.path("tokens", Json.text(one(call, kind, name), "id"));
            case INVITATIONS, SECRETS -> Api.path(kind.plural(), name);
            case NODES -> Api.path("cluster", "cut-off", name);
            default -> throw call.usage(kind.plural() + " cannot be deleted");
        };
        String what = kind.singular() + " " + name;
        if (target.startsWith("/v1/config/")) {
            Change change = new Change(call, "DELETE", target, Map.of(), "");
            if (!call.has("dry-run") && !call.has("yes")) {
                change.preview();
                call.approve("delete " + what);
            }
            return change.apply();
        }
        if (call.has("dry-run") || call.has("confirm") || call.has("message")) {
            throw call.usage(what + " is not in the configuration: --dry-run, --confirm and --message do not apply");
        }
        if (kind == Kind.REVOCATIONS && !call.has("yes")) {
            JsonNode revocation = one(call, kind, name);
            String subject = revocation.has("matches")
                    ? Json.text(revocation, "matches")
                    : Json.text(revocation, "kind") + " " + Json.text(revocation, "value");
            call.approve("delete " + what + ", and make the " + subject + " valid again");
        } else if (kind == Kind.INVITATIONS
                && one(call, kind, name).path("reusable").asBoolean(false)) {
            call.approve("delete " + what + ", and stop all nodes that it has admitted");
        } else {
            call.approve("delete " + what);
        }
        return call.show(call.api().send("DELETE", target), what + " is deleted");
    }
}
