package io.weir.cli;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/** {@code backup} and {@code restore}. The passphrase never leaves this process. */
final class BackupCommands {
    private static final String VARIABLE = "WEIR_BACKUP_PASSPHRASE";
    private static final int SHOWN_CHANGES = 40;
    private static final Option PASSPHRASE =
            new Option("--passphrase-file FILE", "holds the passphrase; default: " + VARIABLE + ", or a prompt");
    private static final Map<String, String> LINES = Map.of("Content-Type", "application/x-ndjson");

    /** A node writes one file for each line of usage. */
    private static final int BATCH_LINES = 500;

    private static final int BATCH_CHARACTERS = 2 << 20;

    private BackupCommands() {}

    static List<Command> all() {
        return List.of(
                new Command(
                        "backup",
                        "FILE",
                        "Writes the cluster's configuration, state and usage to a new, encrypted file.\n"
                                + "If you have provided the cluster secret, keep it too: stored certificates need it.",
                        call -> call.has("verify") ? verify(call) : backup(call),
                        PASSPHRASE,
                        new Option("--verify", "only check that the file is a complete backup; needs no cluster")),
                new Command(
                        "restore",
                        "FILE",
                        "Restores a backup into a new or a running cluster.\nIt first lists what that would undo, and asks.",
                        BackupCommands::restore,
                        PASSPHRASE,
                        new Option("--dry-run", "check the file and list the effects, and change nothing"),
                        AccessCommand.NO_NEW_ACCESS,
                        Change.ACCEPT,
                        Command.YES));
    }

    private static int backup(Invocation call) {
        Path path = path(call);
        if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            throw new CliException(call.operand(0) + " exists; choose another name");
        }
        Api api = call.api();
        String passphrase = Passphrase.of(savedPassphrase(call, true));
        if (passphrase.length() < BackupFile.MIN_PASSPHRASE) {
            throw new CliException("the passphrase must have at least " + BackupFile.MIN_PASSPHRASE + " characters");
        }
        Outline outline = new Outline();
        BackupFile.write(path, passphrase, BackupFile.ITERATIONS, file -> {
            try {
                api.lines("POST", "/v1/backup", Map.of(BackupFile.INCLUDE_SECRET, "true"), _ -> true, line -> {
                    outline.add(line);
                    file.accept(line);
                    return true;
                });
            } catch (CliException e) {
                throw outline.head.isEmpty() ? e : brokenOff(api, List.of(String.valueOf(e.getMessage())));
            }
            if (!outline.isComplete()) {
                throw brokenOff(api, List.of());
            }
        });
        call.terminal().note("Wrote " + call.operand(0) + ": " + outline + ".");
        return call.warn(outline.head);
    }

    /** A response that has begun cannot carry an error. */
    private static CliException brokenOff(Api api, List<String> details) {
        return new CliException(
                0,
                "no complete backup from " + api.connection() + ". The node has stopped, or has met damaged data;"
                        + " run `weir status`, and try another core node",
                details);
    }

    private static int verify(Invocation call) {
        Outline outline = outline(call, open(call), _ -> {});
        call.terminal().print(call.operand(0) + " is intact. It has " + outline + ".");
        return call.warn(outline.head);
    }

    private static BackupFile open(Invocation call) {
        return BackupFile.open(path(call), Passphrase.candidates(savedPassphrase(call, false)));
    }

    /** Other commands take {@code -} for a standard stream, so a file of that name would be a surprise. */
    private static Path path(Invocation call) {
        if (call.operand(0).equals("-")) {
            throw new CliException("a backup cannot use the standard input or output; name a file");
        }
        return call.terminal().folder().resolve(call.operand(0));
    }

    /** Reads the whole file. */
    private static Outline outline(Invocation call, BackupFile file, Consumer<String> reader) {
        Outline outline = new Outline();
        file.read(reader.andThen(outline::add));
        if (!outline.isComplete()) {
            throw new CliException(call.operand(0) + " is not a complete backup");
        }
        return outline;
    }

    private static int restore(Invocation call) {
        Terminal terminal = call.terminal();
        Api api = call.api();
        BackupFile file = open(call);
        StringBuilder lines = new StringBuilder();
        Set<String> digests = new HashSet<>();
        // The whole file is verified before anything is sent.
        Outline outline = outline(call, file, line -> {
            if (is("file", line)) {
                digests.add(Json.text(Json.parse(line), "file/sha256"));
            } else if (!is("usage", line) && !is("rows", line)) {
                lines.append(line).append('\n');
            }
        });
        String state = lines.toString();
        terminal.note(call.operand(0) + " has " + outline + ".");
        uploadFiles(call, file, digests);
        JsonNode preview = send(api, call.withQuery("/v1/restore?dry-run=true", "accept"), state);
        list(
                terminal,
                "Changes of the configuration:",
                preview.path("changes"),
                call.has("dry-run") ? Integer.MAX_VALUE : SHOWN_CHANGES);
        ArrayNode undone = Json.array(Json.list(preview.path("undone")));
        Upload rows = upload(api, file, "rows", call.withQuery("/v1/restore/rows?dry-run=true", "accept"));
        boolean regains = !rows.regaining.isEmpty();
        describe(rows, undone);
        list(terminal, "The restore would:", undone, Integer.MAX_VALUE);
        int status = call.warn(preview);
        AccessCommand.refuseIf(call, AccessCommand.noteEffects(call, preview) || regains);
        Change.noteConsents(call, preview);
        if (call.has("dry-run")) {
            terminal.note("Dry run: nothing was changed.");
            return status;
        }
        call.approve("restore " + call.operand(0) + " into " + api.connection());
        String target = call.withQuery(Api.query("/v1/restore", "plan", Json.text(preview, "plan")), "accept");
        JsonNode result = send(api, target, state);
        terminal.note("Revision " + Json.text(result, "revision") + " is live.");
        try {
            upload(api, file, "rows", call.withQuery("/v1/restore/rows", "accept"));
            upload(api, file, "usage", "/v1/restore/usage");
        } catch (CliException e) {
            throw new CliException("stored consumers, quotas or usage are not fully restored; repeat the restore", e);
        }
        terminal.note("Restored " + call.operand(0) + ".");
        int confirmed = call.warn(Json.object().set("missing", result.path("missing")));
        return result.path("warnings").isEmpty() ? confirmed : 1;
    }

    /** Even a dry run needs them, because the nodes try the configuration. */
    private static void uploadFiles(Invocation call, BackupFile file, Set<String> digests) {
        Set<String> missing = Uploads.missing(call.api(), digests);
        if (missing.isEmpty()) {
            return;
        }
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        file.read(line -> {
            JsonNode piece = is("file", line) ? Json.parse(line).path("file") : Json.object();
            String sha256 = Json.text(piece, "sha256");
            if (missing.contains(sha256)) {
                content.writeBytes(Base64.getDecoder().decode(Json.text(piece, "bytes")));
                if (content.size() >= piece.path("size").asInt(0)) {
                    Uploads.send(call, "a bundled file of the backup", sha256, content.toByteArray());
                    content.reset();
                }
            }
        });
    }

    /** Sends the lines of one kind in batches. */
    private static Upload upload(Api api, BackupFile file, String kind, String target) {
        Upload upload = new Upload(api, kind, target);
        file.read(upload);
        upload.flush();
        return upload;
    }

    private static void describe(Upload preview, ArrayNode undone) {
        Map<String, Long> rows = preview.sums;
        BiConsumer<String, String> add = (field, phrase) -> {
            long count = rows.getOrDefault(field, 0L);
            if (count > 0) {
                undone.add(phrase.formatted(count, count == 1 ? "" : "s"));
            }
        };
        long requests = rows.getOrDefault("requestsLowered", 0L);
        add.accept("consumersDeleted", "delete %d stored consumer%s");
        add.accept("consumersChanged", "return %d stored consumer%s to earlier keys and fields");
        add.accept("consumersAdded", "add %d stored consumer%s");
        preview.regaining.forEach(
                name -> undone.add("give the stored consumer " + name + " earlier credentials or attributes back"));
        rows.merge("consumersRegaining", (long) -preview.regaining.size(), Long::sum);
        add.accept("consumersRegaining", "give %d more stored consumer%s earlier credentials or attributes back");
        preview.withheld.forEach(name -> undone.add("leave the stored consumer " + name
                + " without the access that it has lost since, unless you give --accept " + name));
        rows.merge("consumersWithheld", (long) -preview.withheld.size(), Long::sum);
        add.accept(
                "consumersWithheld",
                "leave %d more stored consumer%s without such access, unless you give --accept '*'");
        add.accept(
                "countsLowered",
                "set back %d quota count%s, by " + requests + (requests == 1 ? " request" : " requests") + " in all");
        add.accept("countsRaised", "raise %d quota count%s");
    }

    private static JsonNode send(Api api, String target, String lines) {
        return api.send("POST", target, LINES, lines).json();
    }

    private static void list(Terminal terminal, String title, JsonNode lines, int max) {
        if (!lines.isEmpty()) {
            terminal.print(title);
        }
        for (int i = 0; i < Math.min(max, lines.size()); i++) {
            terminal.print("  " + lines.get(i).asString(""));
        }
        if (lines.size() > max) {
            terminal.print("  and " + (lines.size() - max) + " more; --dry-run lists all");
        }
    }

    /** Each line is an object with one field. */
    private static boolean is(String field, String line) {
        return line.startsWith("{\"" + field + "\":");
    }

    private static byte[] savedPassphrase(Invocation call, boolean isNew) {
        Terminal terminal = call.terminal();
        if (call.has("passphrase-file")) {
            return terminal.readBytes(call.option("passphrase-file").orElseThrow());
        }
        String passphrase = terminal.variable(VARIABLE).orElseGet(() -> {
            String typed = prompt(terminal, "Passphrase: ");
            if (isNew && !typed.equals(prompt(terminal, "Repeat it: "))) {
                throw new CliException("the passphrases differ");
            }
            return typed;
        });
        if (passphrase.indexOf(Cli.UNDECODABLE) >= 0) {
            throw new CliException("the passphrase is not valid in this locale; set LC_ALL=C.UTF-8");
        }
        return passphrase.getBytes(StandardCharsets.UTF_8);
    }

    private static String prompt(Terminal terminal, String question) {
        return terminal.readSecret(question)
                .orElseThrow(() -> new CliException("no passphrase: use --passphrase-file or " + VARIABLE));
    }

    /** The first and the last line of a backup. */
    private static final class Outline {
        private JsonNode head = Json.object();
        private boolean ended;

        void add(String line) {
            if (is("head", line)) {
                head = Json.parse(line).path("head");
            }
            ended = line.equals("{\"end\":true}");
        }

        boolean isComplete() {
            return ended && !head.isEmpty();
        }

        @Override
        public String toString() {
            return "the state of " + Json.text(head, "created") + ", with revision " + Json.text(head, "revision");
        }
    }

    private static final class Upload implements Consumer<String> {
        private static final int MAX_NAMES = 100;

        final Map<String, Long> sums = new HashMap<>();
        final List<String> regaining = new ArrayList<>();
        final List<String> withheld = new ArrayList<>();
        private final Api api;
        private final String kind;
        private final String target;
        private final List<String> batch = new ArrayList<>();
        private long characters;

        Upload(Api api, String kind, String target) {
            this.api = api;
            this.kind = kind;
            this.target = target;
        }

        @Override
        public void accept(String line) {
            if (is(kind, line)) {
                batch.add(line);
                characters += line.length();
            }
            if (batch.size() >= BATCH_LINES || characters >= BATCH_CHARACTERS) {
                flush();
            }
        }

        void flush() {
            if (!batch.isEmpty()) {
                JsonNode result = send(api, target, String.join("\n", batch));
                result.properties()
                        .forEach(field ->
                                sums.merge(field.getKey(), field.getValue().asLong(0), Long::sum));
                Map.of("regaining", regaining, "withheld", withheld)
                        .forEach((field, names) -> Json.list(result.path(field)).stream()
                                .limit(MAX_NAMES - names.size())
                                .forEach(name -> names.add(name.asString(""))));
            }
            batch.clear();
            characters = 0;
        }
    }
}
