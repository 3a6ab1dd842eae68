package io.weir.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.weir.protocol.bundle.Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The commands on the text of the configuration and on its revisions. */
final class ConfigCommands {
    static final String MAIN = "main";
    static final String CONTROLLER = "kubernetes";
    static final String PARTS = "/v1/config/parts";
    static final String CONFIRM = "/v1/config/confirm";
    static final Option PART = new Option("--part NAME", "this part of the configuration");
    static final Option ENV = new Option("--env", "replace ${NAME} and ${NAME:-default} from the environment");
    private static final String FILES = """

            A folder is mirrored: its .yaml, .yml and .json files are parts, the files that they name as bundle:PATH go with them, and
            a part whose file is gone is deleted.
            One file replaces the part of its name if there is one, otherwise the token's part or main. Of several files,
            shop.yaml is the part shop, and weir.yaml is main. Other parts stay. The file - is the standard input.""";

    private ConfigCommands() {}

    static List<Command> all() {
        return List.of(
                new Command(
                        "diff",
                        "PATH...",
                        "Shows what apply would change. Exit status: 0 same, 1 different, 2 error." + FILES,
                        ConfigCommands::diff,
                        PART,
                        FolderChange.SOURCE,
                        FolderChange.TAKE_OVER,
                        ENV,
                        new Option("--no-new-access", "the exit status is 1 only if anyone gains access to a route"),
                        Command.OUTPUT),
                new Command(
                        "apply",
                        "PATH...",
                        "Activates a folder or files on all nodes, or on none. Asks before it deletes objects or gives access back."
                                + FILES,
                        ConfigCommands::apply,
                        Change.options(
                                PART,
                                FolderChange.SOURCE,
                                FolderChange.TAKE_OVER,
                                ENV,
                                Command.YES,
                                AccessCommand.NO_NEW_ACCESS)),
                new Command(
                        "reload",
                        "",
                        "Applies the file or the folder with which the node was started, on all nodes or on none. Asks as apply does.",
                        call -> new Change(
                                        call,
                                        "POST",
                                        call.withQuery("/v1/config/reload", "if-changed", "take-over"),
                                        Map.of("If-Match", etag(call.api().get(PARTS))),
                                        "")
                                .reviewAndApply(),
                        Change.options(
                                new Option(
                                        "--if-changed",
                                        "only files that have changed since they were last in force from this node"),
                                new Option("--take-over", "also replace what another source has applied"),
                                LocalNode.SETTINGS,
                                Command.YES,
                                AccessCommand.NO_NEW_ACCESS)),
                new Command(
                        "edit",
                        "",
                        "Opens the configuration in $VISUAL or $EDITOR, and applies the result.",
                        ConfigCommands::edit,
                        Change.options(PART, Command.YES, AccessCommand.NO_NEW_ACCESS)),
                new Command(
                        "show",
                        "[REV]",
                        "Prints the live configuration, or that of a revision of weir history.",
                        ConfigCommands::show,
                        PART,
                        new Option("--diff", "what the revision changed"),
                        new Option("--to FOLDER", "write the parts and their bundled files to this folder"),
                        new Option("--source NAME", "with --to: only the parts of this source"),
                        Command.YES,
                        new Option("-o --output json|yaml", "default: as it was submitted")),
                new Command(
                        "rollback",
                        "[REV]",
                        "Restores a revision. Without one, undoes the unconfirmed or the last change.",
                        ConfigCommands::rollback,
                        Change.options(PART, Command.YES, AccessCommand.NO_NEW_ACCESS)),
                new Command(
                        "revert",
                        "REV",
                        "Undoes what one revision of weir history changed, and keeps the later changes.",
                        call -> new Change(
                                        call,
                                        "POST",
                                        revisionPath(call.operand(0)) + "/revert",
                                        Map.of("If-Match", etag(call.api().get(PARTS))),
                                        "")
                                .reviewAndApply(),
                        Change.options(Command.YES, AccessCommand.NO_NEW_ACCESS)),
                new Command(
                        "confirm",
                        "",
                        "Keeps a change that was made with --confirm.",
                        ConfigCommands::confirm,
                        new Option("--base NUMBER", "only the change that followed this revision"),
                        new Option("--own", "only a change that was made with this token"),
                        Change.MESSAGE,
                        Command.OUTPUT));
    }

    /** All parts as JSON, by name. */
    static JsonNode parts(Api api) {
        ObjectNode all = Json.object();
        api.get(PARTS).path("parts").findValuesAsString("name").forEach(name -> all.set(name, api.get(partPath(name))));
        return all;
    }

    private static String partPath(String name) {
        return Api.path("config", "parts", name);
    }

    /** JSON is sent as such, because YAML rejects its tabs. */
    static String mediaType(String text) {
        return Pattern.compile("\\s*\\{\\s*\"").matcher(text).lookingAt() ? Api.JSON : "application/yaml";
    }

    private static String defaultPart(Invocation call) {
        String part = call.option("part").orElseGet(() -> Json.text(call.api().get("/v1/whoami"), "part"));
        return part.isEmpty() ? MAIN : part;
    }

    static boolean isPartName(String name) {
        return name.matches("[A-Za-z0-9][A-Za-z0-9._-]*");
    }

    static String stem(String file) {
        return file.replaceAll(".*/|\\.[^./]*$", "").replaceFirst("^weir$", MAIN);
    }

    /** The part that a single file stands for. */
    static String partOfFile(Invocation call, JsonNode liveParts) {
        String name = stem(call.operand(0));
        return !call.has("part")
                        && !name.equals(MAIN)
                        && liveParts.findValuesAsString("name").contains(name)
                ? name
                : defaultPart(call);
    }

    static String read(Invocation call, String file) {
        String text = call.terminal().read(file);
        if (text.isBlank()) {
            throw new CliException(
                    file + ": is empty (expected a configuration; to delete a part: weir delete part NAME)");
        }
        try {
            return call.has("env") ? new EnvironmentText(call.terminal().environment()).fill(text, file) : text;
        } catch (IllegalArgumentException e) {
            throw new CliException(
                    0,
                    "cannot fill in the variables",
                    String.valueOf(e.getMessage()).lines().toList());
        }
    }

    private static int apply(Invocation call) {
        return FolderChange.of(call)
                .map(folder -> folder.change().reviewAndApply(!folder.claims().isEmpty(), folder::whatIf))
                .orElseGet(() -> ofFiles(call).reviewAndApply());
    }

    private static Change ofFiles(Invocation call) {
        ObjectNode texts = Json.object();
        for (String file : call.operands()) {
            String name = stem(file);
            if (texts.has(name) || call.has("part") && !texts.isEmpty()) {
                throw call.usage("two files are given for the part "
                        + call.option("part").orElse(name));
            }
            texts.put(name, read(call, file));
            if (texts.path(name).asString("").contains(Bundle.SCHEME)) {
                call.terminal()
                        .note("The files that " + file
                                + " bundles stay as the cluster has them. To send them too, name the folder.");
            }
        }
        JsonNode live = call.api().get(PARTS);
        if (texts.size() > 1) {
            call.operands().forEach(file -> call.noteFile(stem(file), file));
            return new Change(
                    call, "PATCH", PARTS, Map.of("Content-Type", Api.JSON, "If-Match", etag(live)), Json.write(texts));
        }
        Map<String, String> etags = new HashMap<>();
        live.path("parts").forEach(part -> etags.put(Json.text(part, "name"), Json.text(part, "etag")));
        String name = texts.propertyNames().iterator().next();
        String part = partOfFile(call, live);
        if (etags.size() > 1 && !call.has("part") && part.equals(MAIN) && !name.equals(MAIN)) {
            call.terminal()
                    .note(call.operand(0) + " stands for the part " + part + ". For a new part, add --part " + name);
        }
        call.noteFile(part, call.operand(0));
        return ofPart(call, part, texts.path(name).asString(""), etags.getOrDefault(part, etag(live)));
    }

    private static Change ofPart(Invocation call, String part, String text, String etag) {
        return new Change(call, "PUT", partPath(part), Map.of("Content-Type", mediaType(text), "If-Match", etag), text);
    }

    static String etag(JsonNode report) {
        return "\"r" + Json.text(report, "revision") + "\"";
    }

    private static int diff(Invocation call) {
        Optional<FolderChange> folder = FolderChange.of(call);
        Change change = folder.map(FolderChange::change).orElseGet(() -> ofFiles(call));
        JsonNode preview = change.preview();
        List<String> claims = folder.map(FolderChange::claims).orElse(List.of());
        claims.forEach(preview.withArrayProperty("changes")::add);
        Change.printDiff(call, preview);
        change.warnOfRestoredAccess(preview);
        Change.noteConsents(call, preview);
        boolean gained = AccessCommand.noteEffects(call, preview);
        return (call.has("no-new-access") ? gained : Change.differs(preview) || !claims.isEmpty()) ? 1 : 0;
    }

    private static int edit(Invocation call) {
        String part = defaultPart(call);
        Api.Response live = call.api().send("GET", partPath(part), Map.of(), "");
        try {
            Path file = Files.createTempFile(
                    "weir-" + part + "-", mediaType(live.body()).equals(Api.JSON) ? ".json" : ".yaml");
            Files.writeString(file, live.body());
            while (true) {
                try {
                    runEditor(call.terminal(), file);
                    int status = ofPart(
                                    call,
                                    part,
                                    call.terminal().read(file.toString()),
                                    live.header("ETag").orElseThrow())
                            .reviewAndApply();
                    if (call.has("dry-run")) {
                        call.terminal().note("Your text is in " + file);
                    } else {
                        Files.delete(file);
                    }
                    return status;
                } catch (CliException e) {
                    e.lines().forEach(call.terminal()::note);
                    if (e.httpStatus() != 422 || !call.terminal().ask("Edit again?")) {
                        throw new CliException("your text is in " + file);
                    }
                }
            }
        } catch (IOException e) {
            throw new CliException("cannot edit a temporary file", e);
        }
    }

    private static void runEditor(Terminal terminal, Path file) throws IOException {
        String editor = terminal.variable("VISUAL")
                .or(() -> terminal.variable("EDITOR"))
                .orElse("vi");
        // As in Git, the variable is a shell command, such as "code --wait".
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", editor + " \"$1\"", "sh", file.toString());
        Process process = (terminal.interactive() ? builder.inheritIO() : builder.redirectErrorStream(true)).start();
        process.getOutputStream().close();
        new String(process.getInputStream().readAllBytes(), UTF_8).lines().forEach(terminal::note);
        int status = process.onExit().join().exitValue();
        if (status != 0) {
            throw new CliException("the editor ended with status " + status + "; nothing was changed");
        }
    }

    private static String revisionPath(String id) {
        return Api.path("config", "revisions", revisionId(id));
    }

    /** A revision may also be written as in its ETag, such as {@code r12}. */
    private static String revisionId(String written) {
        return written.replaceFirst("^r(?=\\d)", "");
    }

    private static int show(Invocation call) {
        String id = call.operands().isEmpty() ? Json.text(call.api().get(PARTS), "revision") : call.operand(0);
        if (call.has("to")) {
            return FolderExport.run(call, revisionId(id));
        }
        if (call.has("source")) {
            throw call.usage("--source needs --to");
        }
        String revision = revisionPath(id);
        if (call.has("diff")) {
            if (call.has("part")) {
                throw call.usage("--diff covers all parts");
            }
            Change.printDiff(call, call.api().get(revision + "/diff"));
            return 0;
        }
        String part = defaultPart(call);
        Api.Response text = call.api()
                .send(
                        "GET",
                        Api.query(revision, "part", part),
                        Map.of("Accept", call.has("output") ? "application/" + call.format() : "*/*"),
                        "");
        call.terminal().printFile(text.body());
        text.header("Weir-Parts")
                .filter(parts -> parts.contains(",") && !call.has("part"))
                .ifPresent(
                        parts -> call.terminal().note("This is the part " + part + ". --part selects one of " + parts));
        return 0;
    }

    private static int confirm(Invocation call) {
        String target = call.has("own") ? ownChange(call) : call.withQuery(CONFIRM, "base");
        try {
            return new Change(call, "POST", target, Map.of(), "").apply();
        } catch (CliException e) {
            if (e.httpStatus() != 409) {
                throw e;
            }
            throw Kind.REVISIONS.list(call).stream()
                    .filter(revision -> Json.text(revision, "by").equals("automatic rollback")
                            || Json.text(revision, "message").matches("(confirmed|rolled back) .*"))
                    .findFirst()
                    .map(last -> new CliException("no such change waits for confirmation. At " + Json.text(last, "at")
                            + ", in revision " + Json.text(last, "id") + ": " + Json.text(last, "message")))
                    .orElse(e);
        }
    }

    /** With its base, so that a change that takes its place meanwhile is not confirmed.  */
    private static String ownChange(Invocation call) {
        JsonNode pending = call.api().get(CONFIRM).path("pending");
        String by = Json.text(pending, "by");
        if (!by.isEmpty() && !by.equals(Json.text(call.api().get("/v1/whoami"), "name"))) {
            throw new CliException("the pending change is by " + by + ", so it was not confirmed");
        }
        return CONFIRM + "?base="
                + call.option("base").orElse(pending.path("base").asString("0"));
    }

    private static int rollback(Invocation call) {
        Api api = call.api();
        String live = etag(api.get(PARTS));
        String revision;
        if (call.operands().isEmpty()) {
            JsonNode caller = api.get("/v1/whoami");
            String part = call.option("part").orElse(Json.text(caller, "part"));
            JsonNode pending = api.get(CONFIRM).path("pending");
            if (Json.list(pending.path("parts")).stream()
                    .anyMatch(name -> part.isEmpty() || part.equals(name.asString("")))) {
                String by = Json.text(pending, "by");
                if (!by.equals(Json.text(caller, "name")) && !call.has("dry-run")) {
                    call.approve("undo the pending change by " + by);
                }
                return new Change(call, "DELETE", Api.query(CONFIRM, "base", Json.text(pending, "base")), Map.of(), "")
                        .applyAfterAccessReview();
            }
            revision = beforeLastChange(call, part, Json.text(caller, "name"));
        } else {
            String id = revisionId(call.operand(0));
            revision = id;
            List<String> undone = Kind.REVISIONS.list(call).stream()
                    .takeWhile(one -> !Json.text(one, "id").equals(id))
                    .filter(one -> !one.path("byController").asBoolean(false))
                    .map(one -> Json.text(one, "id"))
                    .toList();
            if (undone.size() > 1 && !call.has("part")) {
                call.terminal()
                        .note("This undoes the revisions " + undone.getLast() + " to " + undone.getFirst()
                                + ". To undo only one: weir revert REV");
            }
        }
        return new Change(
                        call,
                        "POST",
                        call.withQuery(revisionPath(revision) + "/restore", "part"),
                        Map.of("If-Match", live),
                        "")
                .reviewAndApply();
    }

    /** The revision before the last manual change of a part, or of any if that is empty. Fails where another change may be meant. */
    private static String beforeLastChange(Invocation call, String part, String caller) {
        List<JsonNode> history = Kind.REVISIONS.list(call).stream()
                .filter(revision -> !Json.text(revision, "state").equals("apart"))
                .toList();
        String confirmation = "";
        for (int i = 0; i + 1 < history.size(); i++) {
            String id = Json.text(history.get(i), "id");
            String by = Json.text(history.get(i), "by");
            String message = Json.text(history.get(i), "message");
            String before = Json.text(history.get(i + 1), "id");
            if (history.get(i).path("byController").asBoolean(false)) {
                requirePreviousManual(history.get(i), history.get(i + 1));
                continue;
            }
            JsonNode change = call.api().get(revisionPath(id) + "/diff");
            if (!Json.text(change, "from").equals(before)) {
                throw lacksRevisionBefore(id);
            }
            if (Json.text(change, "diff")
                    .lines()
                    .noneMatch(line -> part.isEmpty()
                            || line.equals("--- a/" + part)
                            || line.equals("+++ b/" + part)
                            || line.startsWith("File ") && line.contains(" of the part " + part + ": "))) {
                confirmation = message.startsWith("confirmed ") && by.equals(caller) ? message : confirmation;
            } else if (by.equals("automatic rollback") || message.matches("(rolled back|restored) .*")) {
                throw new CliException("the last change was a rollback already (" + message
                        + "). To undo it, name a revision of `weir history`");
            } else if (by.equals(CONTROLLER) && !by.equals(caller) && changesOnlyControllersPart(change)) {
                // Release 0.6.0 does not mark the controller's revisions.
                throw new CliException("revision " + id
                        + " may be one of the Kubernetes controller. Name a revision of `weir history`, or use --part");
            } else if (!confirmation.isEmpty() && !confirmation.endsWith(" " + before)) {
                throw new CliException(
                        "revision " + id
                                + " came between your change and its confirmation. Name a revision of `weir history`, and --part to keep other parts");
            } else {
                if (!by.equals(caller) && !call.has("dry-run")) {
                    call.approve("undo revision " + id + " by " + by);
                }
                return before;
            }
        }
        throw new CliException("the history has no earlier configuration");
    }

    /** A gap in the history must not hide a manual revision, which the rollback would undo too. */
    private static void requirePreviousManual(JsonNode ofController, JsonNode next) {
        String reached = Json.text(next, next.path("byController").asBoolean(false) ? "previousManual" : "id");
        if (!reached.equals(Json.text(ofController, "previousManual"))) {
            throw lacksRevisionBefore(Json.text(ofController, "id"));
        }
    }

    private static CliException lacksRevisionBefore(String id) {
        return new CliException(
                "this node does not have the revision before " + id + " yet. Try again, or use another node");
    }

    private static boolean changesOnlyControllersPart(JsonNode change) {
        return Json.text(change, "diff")
                .lines()
                .filter(line -> line.matches("(--- a/|\\+\\+\\+ b/|Files? ).*"))
                .allMatch(line -> line.endsWith("/" + CONTROLLER) || line.startsWith("Files a/" + CONTROLLER + " "));
    }
}
