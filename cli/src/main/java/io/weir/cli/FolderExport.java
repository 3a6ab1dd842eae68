package io.weir.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.weir.protocol.bundle.Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** {@code weir show --to FOLDER}: writes the parts of a revision and their bundled files, so that {@code weir apply} takes them. */
final class FolderExport {
    private static final int MAX_NAMED = 5;

    private final Invocation call;
    private final Path folder;
    /** By path. All are fetched before the first is written. */
    private final Map<String, byte[]> contents = new TreeMap<>();

    private FolderExport(Invocation call) {
        this.call = call;
        folder = call.terminal().folder().resolve(call.option("to").orElseThrow());
    }

    static int run(Invocation call, String revision) {
        if (call.has("diff") || call.has("output")) {
            throw call.usage("--to writes the files as they were submitted");
        }
        new FolderExport(call).export(revision);
        return 0;
    }

    private void export(String revision) {
        String target = Api.path("config", "revisions", revision);
        List<String> present = Files.isDirectory(folder) ? FolderChange.partFiles(folder) : List.of();
        List<String> parts = parts(target);
        for (String part : parts) {
            String text = call.api()
                    .send("GET", Api.query(target, "part", part), Map.of(), "")
                    .body();
            String usual = (part.equals(ConfigCommands.MAIN) ? "weir" : part)
                    + (ConfigCommands.mediaType(text).equals(Api.JSON) ? ".json" : ".yaml");
            String file = present.stream()
                    .filter(name -> ConfigCommands.stem(name).equals(part))
                    .findFirst()
                    .orElse(usual);
            if (!ConfigCommands.isPartName(part) || !ConfigCommands.stem(file).equals(part)) {
                throw new CliException("no file can stand for the part " + part + "; nothing was written");
            }
            contents.put(file, text.getBytes(UTF_8));
        }
        for (JsonNode file : call.api()
                .get(Api.query("/v1/config/files", "revision", revision))
                .path("files")) {
            if (Json.list(file.path("parts")).stream().anyMatch(part -> parts.contains(part.asString("")))) {
                fetch(file);
            }
        }
        try {
            write();
        } catch (IOException e) {
            throw new CliException("cannot write to " + folder, e);
        }
        call.terminal()
                .note("Wrote revision " + revision + " to " + folder + ". Parts: " + parts.size() + ", bundled files: "
                        + (contents.size() - parts.size()) + ".");
        present.stream()
                .filter(name -> !contents.containsKey(name))
                .forEach(name -> call.terminal()
                        .note("warning: " + name + " is not from this revision, and stays in the folder"));
    }

    /** Only an admin of a part sees its text as it is. */
    private List<String> parts(String revision) {
        JsonNode caller = call.api().get("/v1/whoami");
        String own = Json.text(caller, "part");
        if (!Json.text(caller, "role").equals("admin")
                || !own.isEmpty() && !call.option("part").orElse(own).equals(own)) {
            throw new CliException(
                    "--to needs an admin of these parts, because others get a copy without secrets and comments");
        }
        if (call.has("part") || !own.isEmpty()) {
            return List.of(call.option("part").orElse(own));
        }
        List<String> all = List.of(call.api()
                .send("GET", revision, Map.of(), "")
                .header("Weir-Parts")
                .orElse(ConfigCommands.MAIN)
                .split(","));
        if (!call.has("source")) {
            return all;
        }
        List<String> ofSource = Json.list(call.api().get(ConfigCommands.PARTS).path("parts")).stream()
                .filter(part -> call.all("source").contains(Json.text(part, "source")))
                .map(part -> Json.text(part, "name"))
                .filter(all::contains)
                .toList();
        if (ofSource.isEmpty()) {
            throw new CliException(
                    "no part has the source " + call.all("source").getFirst() + "; see weir get parts");
        }
        return ofSource;
    }

    private void fetch(JsonNode file) {
        String path = Json.text(file, "path");
        if (Bundle.pathProblem(path).isPresent() || !file.path("stored").asBoolean(false)) {
            throw new CliException(
                    "the cluster no longer has " + Bundle.SCHEME + path + " of this revision; nothing was written");
        }
        contents.put(path, call.api().bytes(Api.path("files", Json.text(file, "sha256"))));
    }

    private void write() throws IOException {
        List<String> replaced = new ArrayList<>();
        List<String> due = new ArrayList<>();
        for (Map.Entry<String, byte[]> content : contents.entrySet()) {
            Path file = folder.resolve(content.getKey());
            if (Files.isRegularFile(file) && Arrays.equals(Files.readAllBytes(file), content.getValue())) {
                continue;
            }
            for (Path step = Path.of(content.getKey()); step != null; step = step.getParent()) {
                if (Files.isSymbolicLink(folder.resolve(step))) {
                    throw new CliException(folder.resolve(step) + " is a link; nothing was written");
                }
            }
            due.add(content.getKey());
            if (Files.exists(file)) {
                replaced.add(content.getKey());
            }
        }
        if (!replaced.isEmpty()) {
            call.approve("replace " + replaced.stream().limit(MAX_NAMED).collect(Collectors.joining(", "))
                    + (replaced.size() > MAX_NAMED ? " and " + (replaced.size() - MAX_NAMED) + " more" : "") + " in "
                    + folder);
        }
        for (String path : due) {
            Path file = folder.resolve(path);
            Files.createDirectories(file.resolveSibling(""));
            Files.write(file, Objects.requireNonNull(contents.get(path)));
        }
    }
}
