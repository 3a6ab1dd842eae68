package io.weir.config.parse;

import io.weir.config.parse.ParseResult.Mistake;
import io.weir.protocol.bundle.Bundle;
import io.weir.protocol.bundle.BundleFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Files as the parts of one configuration, named as by {@code weir apply}, and the files that they bundle. */
public final class PartFiles {

    private final Map<String, Path> files = new LinkedHashMap<>();
    private final Map<String, String> texts = new LinkedHashMap<>();

    private final Map<String, Manifest> manifests = new HashMap<>();
    private BundleFolder bundle = new BundleFolder(Path.of(""));

    private PartFiles() {}

    /**
     * @param fill changes the text of a file first
     * @throws IOException with the line to print
     */
    public static PartFiles read(List<Path> paths, BiFunction<String, Path, String> fill) throws IOException {
        PartFiles parts = new PartFiles();
        boolean hasMain = paths.stream().map(PartFiles::partName).anyMatch(Parts.MAIN::equals);
        for (Path file : paths) {
            String name = !hasMain && parts.files.isEmpty() ? Parts.MAIN : partName(file);
            Path other = parts.files.putIfAbsent(name, file);
            if (other != null) {
                throw new IOException(
                        file + ": is the part " + name + ", like " + other + " (expected files with different names)");
            }
            if (ValueParsers.name(name).isEmpty()) {
                throw new IOException(file + ": cannot name a part (expected " + ValueParsers.NAME + ")");
            }
            String text;
            try {
                text = NamedFiles.read(file);
            } catch (IOException e) {
                throw new IOException(NamedFiles.unreadable(file, e), e);
            }
            // A shell empties the target of > before the command starts, and leaves it so if the command fails.
            if (text.isBlank()) {
                throw new IOException(file + ": is empty (expected a configuration"
                        + (name.equals(Parts.MAIN) ? "" : "; to delete the part " + name + ", delete the file") + ")");
            }
            parts.texts.put(name, fill.apply(text, file));
        }
        parts.readBundle();
        return parts;
    }

    private void readBundle() throws IOException {
        bundle = new BundleFolder(main().resolveSibling(""));
        for (Map.Entry<String, String> part : texts.entrySet()) {
            List<BundleReferences.Named> named = BundleReferences.namedIn(part.getValue());
            for (BundleReferences.Named one : named) {
                try {
                    bundle.add(one.path());
                } catch (IOException e) {
                    throw new IOException(
                            fileOf(part.getKey()) + ":" + one.line() + ":" + one.column() + ": " + e.getMessage(), e);
                }
            }
            SortedMap<String, Manifest.Content> read = new TreeMap<>();
            bundle.files().forEach((path, file) -> read.put(path, new Manifest.Content(file.sha256(), file.size())));
            manifests.put(
                    part.getKey(),
                    Manifest.of(named.stream().map(BundleReferences.Named::path).toList(), read));
        }
        bundle.checkLimits();
    }

    public BundleFolder bundle() {
        return bundle;
    }

    /** @throws ParseResult.InvalidTextException if a text has a NUL character */
    public Parts parts() {
        Parts parts = Parts.of("");
        for (Map.Entry<String, String> part : texts.entrySet()) {
            parts = parts.with(part.getKey(), part.getValue())
                    .withFiles(part.getKey(), manifests.getOrDefault(part.getKey(), Manifest.EMPTY));
        }
        return parts;
    }

    /**
     * The YAML and JSON files directly in a folder, without hidden ones such as the copies of editors.
     *
     * @throws IOException also if none is the part {@code main}: the volume of a folder that is empty may not be mounted
     */
    public static List<Path> inFolder(Path folder) throws IOException {
        List<Path> files;
        try (Stream<Path> entries = Files.list(folder)) {
            files = entries.filter(PartFiles::isPart)
                    .filter(file -> !Files.isDirectory(file))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new IOException(NamedFiles.unreadable(folder, e), e);
        }
        if (files.stream().map(PartFiles::partName).noneMatch(Parts.MAIN::equals)) {
            throw new IOException(folder + ": has no part main (expected a file weir.yaml or main.yaml in the folder)");
        }
        return files;
    }

    /** Whether a file of this name counts in a folder. */
    public static boolean isPart(Path file) {
        return Bundle.isPartFile(String.valueOf(file.getFileName()));
    }

    /** One line for each mistake, with the names of these files in place of those of their parts. */
    public List<String> describe(List<Mistake> mistakes) {
        return inFiles(mistakes).mistakes().stream().map(Mistake::toString).toList();
    }

    /** The part that a file of a folder stands for. */
    public static String partName(Path file) {
        String name = String.valueOf(file.getFileName()).replaceFirst("\\.[^.]*$", "");
        return name.equals("weir") ? Parts.MAIN : name;
    }

    public Path main() {
        return Objects.requireNonNull(files.get(Parts.MAIN));
    }

    public Optional<Path> file(String part) {
        return Optional.ofNullable(files.get(part.isEmpty() ? Parts.MAIN : part));
    }

    /** A part that has none of these files keeps its name. */
    public String fileOf(String part) {
        return file(part).map(Path::toString).orElse(part);
    }

    String names() {
        return files.values().stream().map(Path::toString).collect(Collectors.joining(", "));
    }

    /** @param reader a method of {@link ConfigReader}. Its mistakes get the names of the files in place of those of the parts */
    public ParseResult parse(BiFunction<String, String, ParseResult> reader) {
        if (files.size() == 1 && bundle.files().isEmpty()) {
            return reader.apply(Objects.requireNonNull(texts.get(Parts.MAIN)), names());
        }
        Parts parts;
        try {
            parts = parts();
        } catch (ParseResult.InvalidTextException e) {
            return inFiles(e.mistakes());
        }
        ParseResult result = reader.apply(parts.stored(), names());
        return result.document().isPresent() ? result : inFiles(result.mistakes());
    }

    private ParseResult inFiles(List<Mistake> mistakes) {
        return ParseResult.invalid(mistakes.stream()
                .map(one -> new Mistake(
                        fileOf(one.file()), one.line(), one.column(), one.path(), one.message(), one.expected()))
                .toList());
    }

    /** What the valid texts have that is probably not meant: see {@link Mistakes#pasted} and {@link YamlTree#foreignTags}. */
    List<Mistake> doubts() {
        return texts.entrySet().stream()
                .flatMap(part -> Stream.concat(
                        Mistakes.pasted(fileOf(part.getKey()), part.getValue(), _ -> true).stream(),
                        YamlTree.foreignTags(fileOf(part.getKey()), part.getValue()).stream()))
                .toList();
    }
}
