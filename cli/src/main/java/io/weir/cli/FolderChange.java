package io.weir.cli;

import io.weir.protocol.bundle.Bundle;
import io.weir.protocol.bundle.BundleFolder;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A folder, compared with the live revision. Making it uploads the files that the cluster lacks. */
final class FolderChange {
    static final Option SOURCE = new Option(
            "--source NAME", "the name under which a folder owns its parts; default: folder, or the token's part");
    static final Option TAKE_OVER = new Option("--take-over", "a folder also replaces parts of another source");

    private final Invocation call;
    private final Path folder;
    private final String source;
    private final JsonNode live;
    /** The files of the parts, as the user names them. */
    private final Map<String, String> parts = new TreeMap<>();

    private final ObjectNode body = Json.object();

    private FolderChange(Invocation call) {
        this.call = call;
        folder = call.terminal().folder().resolve(call.operand(0));
        Map<String, String> texts = readParts();
        source = call.option("source")
                .orElseGet(() -> Optional.of(Json.text(call.api().get("/v1/whoami"), "part"))
                        .filter(part -> !part.isEmpty())
                        .orElse("folder"));
        live = call.api().get(ConfigCommands.PARTS);
        Set<String> unchanged = liveParts(part ->
                Json.text(part, "etag").equals(etag(texts.getOrDefault(Json.text(part, "name"), ""))));
        unchanged.retainAll(texts.keySet());
        unchanged.forEach(body.putArray("keep")::add);
        ObjectNode changed = body.putObject("parts");
        texts.forEach((part, text) -> {
            if (!unchanged.contains(part)) {
                changed.put(part, text);
            }
        });
        if (texts.values().stream().anyMatch(text -> text.contains(Bundle.SCHEME))) {
            addFiles(readBundle());
        }
    }

    /** Empty unless the command names a folder. */
    static Optional<FolderChange> of(Invocation call) {
        if (call.operands().stream()
                .noneMatch(file -> Files.isDirectory(call.terminal().folder().resolve(file)))) {
            if (call.has("source") || call.has("take-over")) {
                throw call.usage("--source and --take-over need a folder");
            }
            return Optional.empty();
        }
        if (call.operands().size() > 1 || call.has("part")) {
            throw call.usage("a folder goes alone, and its files name the parts");
        }
        return Optional.of(new FolderChange(call));
    }

    /** The files of the parts in a folder, by name. */
    static List<String> partFiles(Path folder) {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.filter(file -> !Files.isDirectory(file))
                    .map(file -> String.valueOf(file.getFileName()))
                    .filter(Bundle::isPartFile)
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new CliException("cannot read " + folder, e);
        }
    }

    private Map<String, String> readParts() {
        Map<String, String> texts = new TreeMap<>();
        for (String name : partFiles(folder)) {
            String file = Path.of(call.operand(0), name).toString();
            String part = ConfigCommands.stem(name);
            if (!ConfigCommands.isPartName(part)) {
                throw new CliException(file + ": cannot name a part (expected letters, digits, '.', '_' or '-')");
            }
            String other = parts.putIfAbsent(part, file);
            if (other != null) {
                throw new CliException(
                        file + ": is the part " + part + ", like " + other + " (expected files with different names)");
            }
            texts.put(part, ConfigCommands.read(call, file));
            call.noteFile(part, file);
        }
        if (texts.isEmpty()) {
            throw new CliException(
                    call.operand(0) + ": has no parts (expected .yaml, .yml or .json files directly in the folder)");
        }
        return texts;
    }

    private static String etag(String text) {
        return '"' + Sha256.hex(text).substring(0, 32) + '"';
    }

    private Set<String> liveParts(Predicate<JsonNode> wanted) {
        return Json.list(live.path("parts")).stream()
                .filter(wanted)
                .map(part -> Json.text(part, "name"))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Only a node knows which fields take a file, because it has the plugins. */
    private BundleFolder readBundle() {
        BundleFolder bundle = new BundleFolder(folder);
        List<String> mistakes = new ArrayList<>();
        for (JsonNode reference : call.api().post("/v1/files/references", body).path("references")) {
            try {
                bundle.add(Json.text(reference, "path"));
            } catch (IOException e) {
                mistakes.add(parts.get(Json.text(reference, "part")) + ":" + Json.text(reference, "line") + ":"
                        + Json.text(reference, "column") + ": " + e.getMessage());
            }
        }
        try {
            bundle.checkLimits();
        } catch (IOException e) {
            mistakes.add(String.valueOf(e.getMessage()));
        }
        if (!mistakes.isEmpty()) {
            throw new CliException(0, "the files cannot be bundled, so nothing was changed", mistakes);
        }
        return bundle;
    }

    private void addFiles(BundleFolder bundle) {
        Map<String, BundleFolder.Content> changed = new TreeMap<>(bundle.files());
        ObjectNode files = body.putObject("files");
        for (JsonNode file : call.api().get("/v1/config/files").path("files")) {
            String path = Json.text(file, "path");
            BundleFolder.Content own = changed.get(path);
            if (Json.list(file.path("parts")).stream().noneMatch(part -> parts.containsKey(part.asString("")))) {
                continue;
            }
            if (own == null) {
                files.putNull(path);
            } else if (own.sha256().equals(Json.text(file, "sha256"))
                    && file.path("stored").asBoolean(false)) {
                changed.remove(path);
            }
        }
        changed.forEach((path, content) -> files.put(path, content.sha256()));
        // An upload may have displaced an old content that this change needs again.
        if (upload(changed.values())) {
            upload(changed.values());
        }
    }

    /** Returns whether any was missing. */
    private boolean upload(Collection<BundleFolder.Content> contents) {
        Set<String> missing = new HashSet<>(Uploads.missing(
                call.api(), contents.stream().map(BundleFolder.Content::sha256).toList()));
        boolean any = !missing.isEmpty();
        for (BundleFolder.Content content : contents) {
            try {
                if (missing.remove(content.sha256())) {
                    Uploads.send(call, content.file().toString(), content.sha256(), content.bytes());
                }
            } catch (IOException e) {
                throw new CliException(e.getMessage() + "; nothing was changed");
            }
        }
        return any;
    }

    Change change() {
        Set<String> strays = liveParts(part -> !part.has("source"));
        strays.removeAll(parts.keySet());
        strays.remove(ConfigCommands.CONTROLLER);
        if (parts.containsKey(ConfigCommands.MAIN) && !strays.isEmpty()) {
            call.terminal()
                    .note("These parts are not in the folder, and stay because they have no source: "
                            + String.join(", ", strays) + ". To delete one: weir delete part NAME");
        }
        return new Change(
                call,
                "PUT",
                call.withQuery(Api.path("config", "sources", source), "take-over"),
                Map.of("Content-Type", Api.JSON, "If-Match", ConfigCommands.etag(live)),
                body.toString());
    }

    /** A line for each part that gets this source. That needs a revision even if nothing else changes. */
    List<String> claims() {
        return liveParts(part -> !source.equals(Json.text(part, "source"))).stream()
                .filter(parts::containsKey)
                .map(part -> "part " + part + ": gets the source " + source)
                .toList();
    }

    JsonNode whatIf() {
        return call.api().post(call.withQuery(Api.query("/v1/what-if", "source", source), "take-over"), body);
    }
}
