package io.weir.cli;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** A request that changes the configuration, with the options that all of them share. */
record Change(Invocation call, String method, String target, Map<String, String> headers, String body) {
    static final String MERGE_PATCH = "application/merge-patch+json";
    static final Option MESSAGE = new Option("-m --message WHY", "the reason, for the history");

    static final Option ACCEPT = new Option(
            "--accept NAME...", "agree to a loss of counts, or to access that comes back, for this name; '*' for all");
    private static final int MAX_ATTEMPTS = 6;
    private static final Duration PAUSE = Duration.ofSeconds(2);
    private static final int MAX_NAMED = 5;

    static Option[] options(Option... more) {
        List<Option> all = new ArrayList<>(List.of(more));
        all.add(new Option("--dry-run", "check on all nodes, and change nothing"));
        all.add(new Option(
                "--confirm DURATION", "roll back if errors rise, or unless weir confirm follows in time, such as 5m"));
        all.add(ACCEPT);
        all.add(MESSAGE);
        all.add(Command.OUTPUT);
        return all.toArray(new Option[0]);
    }

    static String nameOf(JsonNode object) {
        return Json.text(object, "section") + "/" + Json.text(object, "name");
    }

    JsonNode preview() {
        return sendTo(Api.query(target, "dry-run", "true"));
    }

    JsonNode send() {
        // A dry run lists all gains, and the node would reject the first.
        return sendTo(call.withQuery(
                call.has("dry-run") ? target : call.withQuery(target, "no-new-access"), "dry-run", "confirm"));
    }

    private JsonNode sendTo(String path) {
        // The rollback of a pending change returns to the last state that anybody has confirmed.
        String uri = target.startsWith(ConfigCommands.CONFIRM) ? path : call.withQuery(path, "accept");
        Map<String, String> all = new HashMap<>(headers);
        call.option("message").ifPresent(message -> all.put("X-Weir-Message", Api.encode(message)));
        for (int attempt = 1; ; attempt++) {
            try {
                return call.api().send(method, uri, all, body).json();
            } catch (CliException e) {
                // A 503 has changed nothing, and usually ends when a crashed node is removed.
                if (e.httpStatus() != 503 || attempt == MAX_ATTEMPTS) {
                    throw e;
                }
                call.terminal().note(e.getMessage() + " Trying again.");
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    /** Skips an empty change, and asks before objects are deleted or access is given back. {@code headers} must have a precondition, so that the preview holds. */
    int reviewAndApply() {
        boolean isOfPart = method.equals("PUT") && target.startsWith("/v1/config/parts/");
        return reviewAndApply(false, () -> isOfPart ? whatIf() : Json.object());
    }

    /**
     * @param always also if it changes no text and no file
     * @param whatIf the effects on recent requests
     */
    int reviewAndApply(boolean always, Supplier<JsonNode> whatIf) {
        if (call.has("dry-run")) {
            return apply();
        }
        JsonNode preview = preview();
        if (!always && !differs(preview)) {
            return call.show(preview, () -> call.terminal().note("No changes."));
        }
        noteWarnings(preview);
        if (!preview.path("hiddenValues").isEmpty()) {
            call.approve("set values to \"hidden\", which replaces secrets in a viewer's copy");
        }
        noteEffects(whatIf);
        List<String> actions = new ArrayList<>();
        List<String> removed = objects(preview, "removed").toList();
        if (!removed.isEmpty()) {
            actions.add("delete " + String.join(", ", removed));
        }
        List<String> keys = Json.list(preview.path("removedKeys")).stream()
                .filter(key -> !removed.contains("consumers/" + Json.text(key, "consumer")))
                .map(Change::keyName)
                .toList();
        if (!keys.isEmpty()) {
            actions.add("delete API keys (" + some(keys) + ")");
        }
        approve(preview, actions);
        return new Change(call, method, accepting(call, preview, target), headers, body).apply();
    }

    /** At a terminal, asks for what the change has to name. Otherwise the node rejects the change, because --yes names nothing. */
    static String accepting(Invocation call, JsonNode preview, String target) {
        List<JsonNode> needed = Json.list(preview.path("toAccept"));
        if (needed.isEmpty() || call.has("yes") || !call.terminal().interactive()) {
            return target;
        }
        List<String> names =
                needed.stream().map(one -> Json.text(one, "name")).distinct().toList();
        call.approve("go on, although "
                + some(needed.stream()
                        .map(one -> Json.text(one, "effect"))
                        .distinct()
                        .toList()));
        String accepting = target;
        for (String name : names.size() > MAX_NAMED ? List.of("*") : names) {
            accepting = Api.query(accepting, "accept", name);
        }
        return accepting;
    }

    static void noteConsents(Invocation call, JsonNode preview) {
        Json.list(preview.path("toAccept")).stream()
                .limit(MAX_NAMED)
                .forEach(one -> call.terminal()
                        .note("This needs --accept " + Json.text(one, "name") + ", because " + Json.text(one, "effect")
                                + "."));
    }

    /** Some warnings are only in a preview. */
    private void noteWarnings(JsonNode preview) {
        preview.path("warnings").forEach(warning -> call.warnOnce(warning.asString("")));
        AccessCommand.review(call, preview);
    }

    private JsonNode whatIf() {
        String part = target.substring(target.lastIndexOf('/') + 1);
        return call.api()
                .send("POST", "/v1/what-if?part=" + part, Map.of("Content-Type", ConfigCommands.mediaType(body)), body)
                .json();
    }

    private void noteEffects(Supplier<JsonNode> whatIf) {
        try {
            JsonNode result = whatIf.get();
            if (result.path("requests").asInt(0) > 0) {
                ExplainCommands.printEffects(result, MAX_NAMED, call.terminal()::note);
            }
        } catch (CliException e) {
            call.terminal().note("warning: the effect on recent requests is not known: " + e.getMessage());
        }
    }

    /** Asks one question for {@code actions} and the access that the change gives back. */
    private void approve(JsonNode preview, List<String> actions) {
        List<String> all = new ArrayList<>(actions);
        if (!preview.path("restoredAccess").isEmpty()) {
            all.add(some(restoredAccess(preview)));
        } else if (!preview.has("restoredAccess")
                && objects(preview, "changed").anyMatch(name -> name.startsWith("consumers/"))) {
            all.add("change consumers through a node whose release does not report the keys that come and go");
        }
        if (!all.isEmpty()) {
            call.approve(String.join(", and ", all));
        }
        if (call.has("yes")) {
            warnOfRestoredAccess(preview);
        }
    }

    /** For the rollback of a pending change, which asks for nothing else. */
    int applyAfterAccessReview() {
        if (call.has("dry-run")) {
            return apply();
        }
        JsonNode preview = preview();
        noteWarnings(preview);
        approve(preview, List.of());
        return apply();
    }

    private static Stream<String> objects(JsonNode report, String change) {
        return Json.list(report.path("objects")).stream()
                .filter(object -> Json.text(object, "change").equals(change))
                .map(Change::nameOf);
    }

    private static List<String> restoredAccess(JsonNode preview) {
        return Json.list(preview.path("restoredAccess")).stream()
                .map(each -> each.asString(""))
                .toList();
    }

    void warnOfRestoredAccess(JsonNode preview) {
        restoredAccess(preview).forEach(action -> call.terminal().note("warning: this change will " + action));
    }

    private static String keyName(JsonNode key) {
        return Json.text(key, "key") + " of " + Json.text(key, "consumer");
    }

    private static String some(List<String> items) {
        return items.stream().limit(MAX_NAMED).collect(Collectors.joining(", "))
                + (items.size() > MAX_NAMED ? ", and " + (items.size() - MAX_NAMED) + " more" : "");
    }

    int apply() {
        JsonNode result = send();
        Terminal terminal = call.terminal();
        int status = call.show(result, () -> result.path("changes").forEach(line -> terminal.print(line.asString(""))));
        terminal.note(
                call.has("dry-run")
                        ? "Dry run: nothing was changed."
                        : "Revision " + Json.text(result, "revision") + " is live.");
        warnOfRestoredAccess(result);
        if (call.has("dry-run")) {
            AccessCommand.review(call, result);
            noteConsents(call, result);
        }
        if (result.hasNonNull("pending") && !call.has("dry-run")) {
            terminal.note("Run weir confirm before " + Json.text(result, "pending/deadline")
                    + ", or the change is rolled back.");
        }
        return status;
    }

    static boolean differs(JsonNode result) {
        return !result.path("objects").isEmpty() || !Json.text(result, "diff").isEmpty();
    }

    static void printDiff(Invocation call, JsonNode result) {
        call.show(result, () -> {
            result.path("changes").forEach(line -> call.terminal().print("# " + line.asString("")));
            call.terminal().printFile(Json.text(result, "diff"));
        });
    }
}
