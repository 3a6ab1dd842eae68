package io.weir.cli;

import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** The commands that steer traffic: endpoints, maintenance, caches and limits. */
final class RuntimeCommands {
    private static final String KEY = "\nKEY is the consumer, address or value that the policy counts by.";

    private RuntimeCommands() {}

    record Endpoint(String upstream, String address) {
        static Endpoint of(String name) {
            String[] parts = name.split("/", 2);
            if (parts.length < 2) {
                throw new CliException("'" + name
                        + "' is not UPSTREAM/ADDRESS, such as orders/10.0.0.7:8080; see weir get endpoints -o name");
            }
            return new Endpoint(parts[0], parts[1]);
        }

        String path(String collection) {
            return Api.path("upstreams", upstream, collection, address);
        }

        String configured() {
            return Api.path("config", "upstreams", upstream, "endpoints", address);
        }
    }

    static List<Command> all() {
        return List.of(
                new Command(
                        "drain",
                        "UPSTREAM/ENDPOINT",
                        "Stops sending new clients to an endpoint, on all nodes.\nExample: weir drain orders/10.0.0.7:8080",
                        call -> drain(call, "drain"),
                        new Option("--sessions stay|move", "what sticky clients do; default: stay"),
                        Command.OUTPUT),
                new Command(
                        "undrain",
                        "UPSTREAM/ENDPOINT",
                        "Ends a drain.",
                        call -> drain(call, "undrain"),
                        Command.OUTPUT),
                new Command(
                        "weight",
                        "UPSTREAM/ENDPOINT WEIGHT",
                        "Sets the weight of an endpoint in the configuration, from 0 to 1000.",
                        RuntimeCommands::weight,
                        Change.options()),
                new Command(
                        "register",
                        "UPSTREAM/ADDRESS",
                        "Adds an endpoint for a time, without a revision. Repeat it to renew.\nTo end it early: weir delete registration UPSTREAM/ADDRESS",
                        RuntimeCommands::register,
                        new Option("--ttl DURATION", "required; from 1s to 7d"),
                        new Option("--weight N", "default: 1"),
                        new Option("--zone NAME", "default: none"),
                        new Option("--region NAME", "default: none"),
                        Command.OUTPUT),
                new Command(
                        "maintenance",
                        "on|off|reset [POLICY]",
                        "Switches a maintenance policy; reset returns to the configured state.\nPOLICY is needed if there are several.",
                        RuntimeCommands::maintenance,
                        Command.OUTPUT),
                new Command(
                        "isolation extend",
                        "DURATION",
                        "Lets a node that gets no revocations accept credentials for this time from now on, such as 4h.\nRun it on the machine of that node.",
                        call -> {
                            JsonNode result = call.api()
                                    .send("POST", Api.query("/v1/nodes/self/isolation", "for", call.operand(0)));
                            return call.show(
                                    result, "this node accepts credentials until " + Json.text(result, "until"));
                        },
                        Command.OUTPUT),
                new Command(
                        "hold",
                        "UPSTREAM",
                        "Lets new requests for an upstream wait on all nodes. Repeat it to extend the hold.\nExample: weir hold orders --for 30s",
                        RuntimeCommands::hold,
                        new Option("--for DURATION", "required; from 1s to 1h"),
                        new Option("--queue N", "how many requests may wait; default: 10000"),
                        new Option("--rate RATE", "at which they go on afterwards, such as 100/s; default: at once"),
                        Command.OUTPUT),
                new Command(
                        "release",
                        "UPSTREAM",
                        "Ends a hold.",
                        RuntimeCommands::release,
                        new Option("--rate RATE", "at which the waiting requests go on; default: that of the hold"),
                        Command.OUTPUT),
                new Command(
                        "purge",
                        "[URL]",
                        "Removes responses from the caches of all nodes.",
                        RuntimeCommands::purge,
                        new Option("--prefix URL", "all that start with this"),
                        new Option("--tag TAG", "all with this Cache-Tag or Surrogate-Key"),
                        new Option("--all", "everything"),
                        Command.OUTPUT),
                new Command(
                        "limit show",
                        "POLICY KEY",
                        "Shows what is left of a rate limit and its quota." + KEY,
                        call -> limit(call, "GET"),
                        new Option("--region NAME", "for a rate with scope region; default: that of the node"),
                        Command.OUTPUT),
                new Command(
                        "limit reset",
                        "POLICY KEY",
                        "Resets a rate limit and its quota for one key." + KEY,
                        call -> limit(call, "DELETE"),
                        Command.YES,
                        Command.OUTPUT));
    }

    private static int drain(Invocation call, String action) {
        String target = call.withQuery(Endpoint.of(call.operand(0)).path("endpoints") + "/" + action, "sessions");
        JsonNode result = call.api().send("POST", target);
        for (JsonNode upstream : call.api().get("/v1/upstreams").path("upstreams")) {
            if (action.equals("drain")
                    && upstream.path("name").equals(result.path("upstream"))
                    && Json.list(upstream.path("endpoints")).stream()
                            .allMatch(one -> one.path("endpoint").equals(result.path("endpoint"))
                                    || one.path("draining").asBoolean(false)
                                    || !one.path("usable").asBoolean(false))) {
                call.terminal()
                        .note("warning: " + Json.text(upstream, "name")
                                + " has no healthy endpoint left for new clients");
            }
        }
        return applied(
                call,
                result,
                call.operand(0)
                        + (result.path("draining").asBoolean(false) ? " is draining" : " is no longer draining"));
    }

    static int applied(Invocation call, JsonNode result, String what) {
        return call.show(result, what + " on " + Json.text(result, "applied"));
    }

    private static int weight(Invocation call) {
        if (!call.operand(1).matches("\\d{1,3}|1000")) {
            throw call.usage("'" + call.operand(1) + "' is not a weight from 0 to 1000");
        }
        return new Change(
                        call,
                        "PATCH",
                        Endpoint.of(call.operand(0)).configured(),
                        Map.of("Content-Type", Change.MERGE_PATCH),
                        Json.write(Json.object().put("weight", Integer.parseInt(call.operand(1)))))
                .apply();
    }

    private static int register(Invocation call) {
        if (!call.has("ttl")) {
            throw call.usage("--ttl is missing");
        }
        JsonNode result = call.api()
                .send(
                        "PUT",
                        call.withQuery(
                                Endpoint.of(call.operand(0)).path("registrations"), "ttl", "weight", "zone", "region"));
        return applied(call, result, call.operand(0) + " is registered until " + Json.text(result, "expires"));
    }

    private static int maintenance(Invocation call) {
        List<String> policies = call.operand(1).isEmpty()
                ? Kind.MAINTENANCE.list(call).stream()
                        .map(Kind.MAINTENANCE::nameOf)
                        .toList()
                : List.of(call.operand(1));
        if (policies.size() != 1) {
            throw call.usage(
                    policies.isEmpty()
                            ? "the configuration has no maintenance policy"
                            : "name one of the policies " + String.join(", ", policies));
        }
        String path = Api.path("maintenance", policies.getFirst());
        JsonNode result = call.operand(0).equals("reset")
                ? call.api().send("DELETE", path)
                : call.api().send("POST", path + "/" + call.operand(0));
        return applied(
                call,
                result,
                policies.getFirst() + (result.path("enabled").asBoolean(false) ? " is enabled" : " is disabled"));
    }

    private static int hold(Invocation call) {
        if (!call.has("for")) {
            throw call.usage("--for is missing");
        }
        JsonNode result = call.api()
                .send("POST", call.withQuery(Api.path("upstreams", call.operand(0), "hold"), "for", "queue", "rate"));
        return applied(call, result, call.operand(0) + " is on hold until " + Json.text(result, "until"));
    }

    private static int release(Invocation call) {
        JsonNode result =
                call.api().send("POST", call.withQuery(Api.path("upstreams", call.operand(0), "release"), "rate"));
        if (!result.path("wasHeld").asBoolean(true)) {
            // No error: a script also releases a hold that has ended by itself.
            return call.show(
                    result,
                    call.operand(0) + " was not on hold"
                            + (call.has("rate") ? "; requests that still wait go on at the new rate" : ""));
        }
        return applied(call, result, call.operand(0) + " is released");
    }

    private static int purge(Invocation call) {
        if (call.operands().size() + call.fields("prefix", "tag", "all").size() != 1) {
            throw call.usage("give one of URL, --prefix, --tag and --all");
        }
        String target = call.operands().isEmpty()
                ? call.withQuery("/v1/cache", "prefix", "tag", "all")
                : Api.query("/v1/cache", "url", call.operand(0));
        return applied(call, call.api().send("DELETE", target), "purged");
    }

    private static int limit(Invocation call, String method) {
        String target = Api.query(Api.query("/v1/limits", "policy", call.operand(0)), "key", call.operand(1));
        long used = method.equals("DELETE")
                ? call.api().get(target).at("/quota/used").asLong(0)
                : 0;
        if (used > 0 && call.terminal().interactive()) {
            call.approve("erase a quota's count of " + used);
        }
        JsonNode limit = call.api().send(method, call.withQuery(target, "region"));
        if (used > 0) {
            call.terminal().note("The quota's count was " + used + ".");
        }
        return call.show(
                limit,
                () -> new Table(
                                "policy key" + (limit.has("region") ? " region" : "")
                                        + " tokens leased burst RATE/S=ratePerSecond QUOTA=quota/requests SPENT=quota/spent RESERVED=quota/reserved RESETS=quota/resetsAt | USED=quota/used owner")
                        .print(call, List.of(limit)));
    }
}
