package io.weir.cli;

import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The existing API keys of a consumer. */
final class KeyCommands {
    private KeyCommands() {}

    static List<Command> all() {
        return List.of(
                new Command(
                        "key list",
                        "CONSUMER",
                        "Lists a consumer's API keys with their state and last use.\n"
                                + "The counts are those of 24 hours, or for a stored consumer of today and yesterday.",
                        KeyCommands::list,
                        Command.OUTPUT),
                new Command(
                        "key revoke",
                        "CONSUMER KEY",
                        "Rejects a key on all nodes at once, also after a rollback. KEY is a name of weir key list.",
                        KeyCommands::revoke,
                        Command.OUTPUT),
                new Command(
                        "key delete",
                        "CONSUMER KEY",
                        "Removes a key. One of the configuration is also revoked, so that no rollback or old file brings it back.",
                        KeyCommands::delete,
                        Change.options(Command.YES)));
    }

    private static JsonNode keys(Invocation call) {
        return call.api().get(Api.path("consumers", call.operand(0), "keys"));
    }

    private static int list(Invocation call) {
        JsonNode report = keys(call);
        return call.show(
                report,
                () -> new Table(
                                "name state LAST-USED=lastUsed requests denied expires | LAST-DENIED=lastDenied scopes sha256")
                        .print(call, report.path("keys")));
    }

    private static JsonNode named(Invocation call) {
        List<JsonNode> all = Json.list(keys(call).path("keys")).stream()
                .filter(key -> !Json.text(key, "sha256").isEmpty())
                .toList();
        List<JsonNode> found = all.stream()
                .filter(key -> List.of(Json.text(key, "name"), Json.text(key, "sha256"))
                        .contains(call.operand(1)))
                .toList();
        if (found.size() != 1) {
            // Not the operand: it may be the key itself.
            throw new CliException(call.operand(0)
                    + (found.isEmpty() ? " has no such key" : " has several keys of that name")
                    + " (expected a name or a SHA-256 of weir key list " + call.operand(0) + " -o wide: "
                    + String.join(
                            ", ",
                            all.stream().map(key -> Json.text(key, "name")).toList()) + ")");
        }
        return found.getFirst();
    }

    private static int revoke(Invocation call) {
        return CredentialCommands.revoke(call, "api-key", Json.text(named(call), "sha256"));
    }

    private static int delete(Invocation call) {
        JsonNode key = named(call);
        if (!Json.text(key, "lastUsed").isEmpty()) {
            call.terminal().note("The key was last used at " + Json.text(key, "lastUsed") + ".");
        }
        if (ConsumerCommands.find(call, call.operand(0)).isPresent()) {
            if (call.has("dry-run") || call.has("confirm") || call.has("message")) {
                throw call.usage(
                        "a stored consumer is not in the configuration: --dry-run, --confirm and --message do not apply");
            }
            String what = "the API key " + Json.text(key, "name") + " of " + call.operand(0);
            call.approve("delete " + what);
            return call.show(
                    call.api().send("DELETE", Api.path("consumers", call.operand(0), "keys", Json.text(key, "sha256"))),
                    what + " is deleted");
        }
        String path = Api.path("config", "consumers", call.operand(0));
        Api.Response consumer = call.api().send("GET", path, Map.of("Accept", Api.JSON), "");
        ObjectNode patch = Json.object();
        patch.putArray("api-keys")
                .addAll(Json.list(consumer.json().path("api-keys")).stream()
                        .filter(one -> !Json.text(one, "sha256").equalsIgnoreCase(Json.text(key, "sha256")))
                        .toList());
        Map<String, String> headers = Map.of(
                "Content-Type",
                Change.MERGE_PATCH,
                "If-Match",
                consumer.header("ETag").orElseThrow());
        int status = new Change(call, "PATCH", path, headers, Json.write(patch)).reviewAndApply();
        // A change that waits for confirmation is meant to be undone if it goes wrong.
        String notRevoked =
                "The key is not revoked, so an old file can bring it back. To prevent that: weir revoke api-key "
                        + Json.text(key, "sha256");
        if (call.has("dry-run")) {
            return status;
        }
        if (call.has("confirm")) {
            call.warnOnce(notRevoked);
            return status;
        }
        String revocation = Json.write(Json.object().put("kind", "api-key").put("value", Json.text(key, "sha256")));
        try {
            call.api().send("POST", "/v1/revocations", Map.of("Content-Type", Api.JSON), revocation);
        } catch (CliException e) {
            if (e.httpStatus() != 403) { // the token of a part may not revoke
                throw new CliException("the key is deleted, but not revoked: " + e.getMessage());
            }
            call.warnOnce(notRevoked);
        }
        return status;
    }
}
