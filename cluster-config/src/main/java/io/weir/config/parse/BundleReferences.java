package io.weir.config.parse;

import io.weir.config.size.HeapGuard;
import io.weir.protocol.bundle.Bundle;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Resolves {@code bundle:PATH} while a configuration is read, or only collects the paths. */
public final class BundleReferences {
    /** What a field takes along. */
    enum Extent {
        FILE,
        /** The file, whose name may have a {@code *}, and the folder that has it. */
        FILE_WITH_FOLDER,
        FOLDER
    }

    /** @param path of a file, or with a slash at its end of a folder */
    public record Named(String path, int line, int column) {}

    private final Map<String, Named> collected = new LinkedHashMap<>();
    private final Map<String, Map<String, String>> byPart = new HashMap<>();

    /** The files and folders that the text of a part names, each once. Mistakes in the text are ignored. */
    public static List<Named> namedIn(String text) {
        if (!text.contains(Bundle.SCHEME)) {
            return List.of();
        }
        ReadContext reading = ReadContext.tolerant("");
        ConfigReader.read(text, "", reading, new ConfigLists(reading, HeapGuard.start()));
        return List.copyOf(reading.bundle().collected.values());
    }

    /** @param manifests by part */
    void use(Map<String, Manifest> manifests) {
        manifests.forEach((part, manifest) -> byPart.put(part, manifest.references()));
    }

    /** Empty after a mistake. */
    Optional<String> resolve(String written, Extent extent, ConfigLocation place, Mistakes mistakes) {
        String path = written.substring(Bundle.SCHEME.length()).replaceFirst("^\\./", "");
        String folder = path.substring(0, path.lastIndexOf('/') + 1);
        List<String> needed = needed(path, folder, extent);
        Optional<String> problem = extent != Extent.FOLDER && path.endsWith("/")
                ? Optional.of("is a folder (expected a file)")
                : Bundle.pathProblem(
                        extent == Extent.FILE_WITH_FOLDER && !folder.isEmpty()
                                ? folder + path.substring(folder.length()).replace('*', 'x')
                                : needed.getFirst());
        if (problem.isPresent()) {
            String[] halves = problem.get().split(" \\(expected |\\)$");
            mistakes.add(place, written + " " + halves[0], halves[1]);
            return Optional.empty();
        }
        needed.forEach(one -> collected.putIfAbsent(
                one, new Named(one, place.at().line(), place.at().column())));
        Map<String, String> known = byPart.getOrDefault(
                place.at().part().isEmpty() ? mistakes.part() : place.at().part(), Map.of());
        if (!known.keySet().containsAll(needed)) {
            mistakes.add(
                    place,
                    written + " is not among the files of this part",
                    "the file in the folder of the part, and weir apply FOLDER");
            return Optional.empty();
        }
        String first = Objects.requireNonNull(known.get(needed.getFirst()));
        return Optional.of(needed.getFirst().equals(folder) ? first + path.substring(folder.length()) : first);
    }

    /** A file directly in the applied folder goes alone, because that folder may have anything. */
    private static List<String> needed(String path, String folder, Extent extent) {
        if (extent == Extent.FOLDER) {
            return List.of(path.endsWith("/") ? path : path + "/");
        }
        if (extent == Extent.FILE || folder.isEmpty()) {
            return List.of(path);
        }
        return path.contains("*") ? List.of(folder) : List.of(path, folder);
    }
}
