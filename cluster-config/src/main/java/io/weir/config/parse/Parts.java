package io.weir.config.parse;

import io.weir.config.controller.Controller;
import io.weir.config.parse.ParseResult.InvalidTextException;
import io.weir.protocol.bundle.Bundle;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The content of a revision: named texts with their files, the change that waits for confirmation, if any, and rollouts.
 *
 * <p>A revision with nothing but {@code main} is stored as that text. Any other is a series of segments, each {@code NUL KIND SP VALUE LF TEXT}.
 * Neither YAML nor JSON allows NUL. Segments have no lengths, so that a small edit changes the stored form in one place only.
 *
 * @param texts {@code main}, then the others by name
 * @param fallback the texts that a rollback of the pending change restores; empty for a part that it deletes
 * @param files of the parts that have bundled files
 * @param fallbackFiles those that belong to the texts in {@code fallback}
 * @param sources of the parts that mirror a folder, also of those that only a rollback restores
 */
public record Parts(
        Map<String, String> texts,
        Optional<Pending> pending,
        Map<String, String> fallback,
        List<Rollout> rollouts,
        Map<String, Manifest> files,
        Map<String, Manifest> fallbackFiles,
        Map<String, String> sources) {
    public static final String MAIN = "main";

    /** The part that the Kubernetes controller writes. */
    public static final String CONTROLLER = "kubernetes";

    static final Comparator<String> ORDER =
            Comparator.comparing((String name) -> !name.equals(MAIN)).thenComparing(Comparator.naturalOrder());

    private static final String VERSION = "\0weir-parts 1\n";
    private static final String PENDING = "\0pending ";
    private static final String ROLLOUTS = "\0rollouts ";
    private static final String PART = "\0part ";
    private static final String FALLBACK = "\0fallback ";
    private static final String FILES = "\0files ";
    private static final String FALLBACK_FILES = "\0fallback-files ";
    private static final String SOURCE = "\0source ";
    private static final String CONTENT_FILES = "\0files\n";

    /**
     * A change that is rolled back unless it is confirmed. The field names are stored.
     *
     * @param base the revision before it
     * @param routes those that it affects; see {@link io.weir.config.change.AffectedRoutes}
     * @param requests of these routes shortly before the change
     * @param errors among those requests
     * @param ofAllParts whether its author could change all parts. False if 0.5.0 has stored it
     */
    public record Pending(
            long base,
            String by,
            long sinceMillis,
            long deadlineMillis,
            List<String> parts,
            List<String> routes,
            long requests,
            long errors,
            boolean ofAllParts) {}

    /** @param offset of the text in the stored form */
    record Segment(String name, int offset, String text) {}

    public Parts {
        texts = sorted(texts);
        fallback = sorted(fallback);
        Map<String, String> live = texts;
        Map<String, String> earlier = fallback;
        files = sorted(files, (part, manifest) -> live.containsKey(part) && !manifest.isEmpty());
        fallbackFiles = sorted(fallbackFiles, (part, manifest) -> earlier.containsKey(part) && !manifest.isEmpty());
        sources = sorted(sources, (part, _) -> live.containsKey(part) || earlier.containsKey(part));
    }

    private static Map<String, String> sorted(Map<String, String> texts) {
        return sorted(texts, (_, _) -> true);
    }

    private static <T> Map<String, T> sorted(Map<String, T> byPart, BiPredicate<String, T> keep) {
        Map<String, T> sorted = new TreeMap<>(ORDER);
        sorted.putAll(byPart);
        sorted.entrySet().removeIf(entry -> !keep.test(entry.getKey(), entry.getValue()));
        return Collections.unmodifiableMap(sorted);
    }

    public static Parts of(String stored) {
        return isPlain(stored)
                ? new Parts(Map.of(MAIN, stored), Optional.empty(), Map.of(), List.of(), Map.of(), Map.of(), Map.of())
                : new Parts(
                        byName(stored, PART),
                        pendingOf(stored),
                        byName(stored, FALLBACK),
                        rolloutsOf(stored),
                        filesOf(stored),
                        manifests(stored, FALLBACK_FILES),
                        byName(stored, SOURCE));
    }

    /** As {@link #files}, without copying the texts. */
    public static Map<String, Manifest> filesOf(String stored) {
        return manifests(stored, FILES);
    }

    /** The sizes of the contents that a revision or the rollback of its pending change needs, by their digests. */
    public static Map<String, Integer> contentsOf(String stored) {
        Map<String, Integer> sizes = new TreeMap<>();
        Stream.of(FILES, FALLBACK_FILES)
                .flatMap(kind -> manifests(stored, kind).values().stream())
                .flatMap(manifest -> manifest.files().values().stream())
                .forEach(content -> sizes.put(content.sha256(), content.size()));
        return sizes;
    }

    /** Whether it has bundled files or sources. */
    public static boolean hasFilesOrSources(String stored) {
        return !isPlain(stored) && Stream.of(FILES, FALLBACK_FILES, SOURCE).anyMatch(stored::contains);
    }

    private static Map<String, Manifest> manifests(String stored, String kind) {
        return isPlain(stored)
                ? Map.of()
                : segments(stored, kind).stream()
                        .collect(Collectors.toMap(Segment::name, segment -> Manifest.parse(segment.text())));
    }

    /** Whether it is just the text of {@code main}. */
    private static boolean isPlain(String stored) {
        return !stored.startsWith(VERSION);
    }

    /** Does not read the texts. */
    public static Optional<Pending> pendingOf(String stored) {
        return leading(stored, PENDING, Pending.class);
    }

    /** Does not read the texts. */
    public static List<Rollout> rolloutsOf(String stored) {
        return leading(stored, ROLLOUTS, Rollout[].class).map(List::of).orElse(List.of());
    }

    /** The value of a segment that has no text. Those come before the parts. */
    private static <T> Optional<T> leading(String stored, String kind, Class<T> type) {
        int at = VERSION.length();
        while (!isPlain(stored) && !stored.startsWith(PART, at)) {
            int end = stored.indexOf('\n', at);
            if (stored.startsWith(kind, at)) {
                try {
                    return Optional.of(DataFormat.JSON.read(stored.substring(at + kind.length(), end), type));
                } catch (IOException e) {
                    throw new IllegalArgumentException(
                            "the segment \"" + kind.trim() + "\" of a revision cannot be read", e);
                }
            }
            if (end < 0) {
                break;
            }
            at = end + 1;
        }
        return Optional.empty();
    }

    private static Map<String, String> byName(String stored, String kind) {
        return segments(stored, kind).stream().collect(Collectors.toMap(Segment::name, Segment::text));
    }

    /** The parts of a stored form. A plain text is one part without a name. */
    static List<Segment> segments(String stored) {
        return isPlain(stored) ? List.of(new Segment("", 0, stored)) : segments(stored, PART);
    }

    private static List<Segment> segments(String stored, String kind) {
        List<Segment> segments = new ArrayList<>();
        int at = 0;
        while (at >= 0) {
            int next = stored.indexOf('\0', at + 1);
            if (stored.startsWith(kind, at)) {
                int start = stored.indexOf('\n', at) + 1;
                segments.add(new Segment(
                        stored.substring(at + kind.length(), start - 1),
                        start,
                        stored.substring(start, next < 0 ? stored.length() : next)));
            }
            at = next;
        }
        return segments;
    }

    public String stored() {
        if (texts.size() == 1 && pending.isEmpty() && rollouts.isEmpty() && files.isEmpty() && sources.isEmpty()) {
            return text(MAIN);
        }
        List<String> pieces = new ArrayList<>(List.of(VERSION));
        pending.ifPresent(
                change -> pieces.add(PENDING + DataFormat.JSON.tree(change).toString() + "\n"));
        if (!rollouts.isEmpty()) {
            pieces.add(ROLLOUTS + DataFormat.JSON.tree(rollouts).toString() + "\n");
        }
        texts.forEach((name, text) -> pieces.addAll(List.of(PART, name, "\n", text)));
        fallback.forEach((name, text) -> pieces.addAll(List.of(FALLBACK, name, "\n", text)));
        files.forEach((name, manifest) -> pieces.addAll(List.of(FILES, name, "\n", manifest.stored())));
        fallbackFiles.forEach(
                (name, manifest) -> pieces.addAll(List.of(FALLBACK_FILES, name, "\n", manifest.stored())));
        sources.forEach((name, source) -> pieces.addAll(List.of(SOURCE, name, "\n", source)));
        return String.join("", pieces);
    }

    /** Empty if there is no such part. */
    public String text(String name) {
        return texts.getOrDefault(name, "");
    }

    public Manifest files(String name) {
        return files.getOrDefault(name, Manifest.EMPTY);
    }

    /** The text and the files of a part as one value, for comparisons and {@link #with(Map)}. Without files, it is the text. */
    public String content(String name) {
        return files.containsKey(name)
                ? text(name) + CONTENT_FILES + files(name).stored()
                : text(name);
    }

    /** The {@link #content} of each part. */
    public Map<String, String> contents() {
        return texts.keySet().stream().collect(Collectors.toMap(name -> name, this::content));
    }

    /**
     * The part keeps its files, unless it names none any longer.
     *
     * @throws InvalidTextException if the text has a NUL character
     */
    public Parts with(String name, String text) {
        int nul = text.indexOf('\0');
        if (nul >= 0) {
            int line = (int) text.substring(0, nul + 1).lines().count();
            throw new InvalidTextException(List.of(new ParseResult.Mistake(
                    name,
                    line,
                    nul - text.lastIndexOf('\n', nul),
                    "",
                    "has a NUL character",
                    "a configuration in YAML or JSON")));
        }
        Manifest kept = files.containsKey(name) && text.contains(Bundle.SCHEME) ? files(name) : Manifest.EMPTY;
        return new Parts(
                plus(texts, name, text), pending, fallback, rollouts, plus(files, name, kept), fallbackFiles, sources);
    }

    private static <T> Map<String, T> plus(Map<String, T> byPart, String name, T value) {
        Map<String, T> next = new HashMap<>(byPart);
        next.put(name, value);
        return next;
    }

    public Parts withFiles(String name, Manifest manifest) {
        return new Parts(texts, pending, fallback, rollouts, plus(files, name, manifest), fallbackFiles, sources);
    }

    public Parts withSource(String name, String source) {
        return new Parts(texts, pending, fallback, rollouts, files, fallbackFiles, plus(sources, name, source));
    }

    /** With the text and the files that a part has in another revision. A part that returns gets its source back. */
    public Parts withPartOf(Parts other, String name) {
        Parts next = with(name, other.text(name)).withFiles(name, other.files(name));
        String source = other.sources.get(name);
        return source == null || texts.containsKey(name) ? next : next.withSource(name, source);
    }

    /** For a restore. The earlier part would undo the changes of teams until the controller has written it again, and its Secrets may be gone. */
    public Parts withControllersPartOf(Parts live) {
        return live.texts.containsKey(Controller.PART) ? withPartOf(live, Controller.PART) : without(Controller.PART);
    }

    /** These parts in place of the live ones. Nothing is pending, and the live rollouts and sources stay. */
    public Parts restoredOver(Parts live) {
        Map<String, String> owners = new HashMap<>(sources);
        owners.putAll(live.sources);
        return new Parts(texts, Optional.empty(), Map.of(), live.rollouts, files, Map.of(), owners);
    }

    /** Replaces the {@link #content} of several parts. An empty one deletes its part, unless that is {@code main}. */
    public Parts with(Map<String, String> others) {
        Parts next = this;
        for (Map.Entry<String, String> part : others.entrySet()) {
            next = part.getValue().isEmpty() && !part.getKey().equals(MAIN)
                    ? next.without(part.getKey())
                    : next.withContent(part.getKey(), part.getValue());
        }
        return next;
    }

    private Parts withContent(String name, String content) {
        int end = content.indexOf(CONTENT_FILES);
        return end < 0
                ? with(name, content)
                : with(name, content.substring(0, end))
                        .withFiles(name, Manifest.parse(content.substring(end + CONTENT_FILES.length())));
    }

    public Parts without(String name) {
        Map<String, String> next = new HashMap<>(texts);
        next.remove(name);
        return new Parts(next, pending, fallback, rollouts, files, fallbackFiles, sources);
    }

    public Parts withFallback(String name, String text) {
        return new Parts(texts, pending, plus(fallback, name, text), rollouts, files, fallbackFiles, sources);
    }

    public Parts withRollouts(List<Rollout> others) {
        return new Parts(texts, pending, fallback, others, files, fallbackFiles, sources);
    }

    /** The names of the parts whose texts or files differ, in order. */
    public List<String> changedSince(Parts before) {
        return Stream.concat(texts.keySet().stream(), before.texts.keySet().stream())
                .distinct()
                .filter(name -> !Objects.equals(texts.get(name), before.texts.get(name))
                        || !files(name).equals(before.files(name)))
                .sorted(ORDER)
                .toList();
    }

    /** These texts, with a way back to {@code before}. */
    public Parts awaiting(Pending change, Parts before) {
        Map<String, String> owners = new HashMap<>(before.sources);
        owners.putAll(sources);
        return new Parts(
                texts,
                Optional.of(change),
                change.parts.stream().collect(Collectors.toMap(name -> name, before::text)),
                rollouts,
                files,
                before.files,
                owners);
    }

    public Parts confirmed() {
        return new Parts(texts, Optional.empty(), Map.of(), rollouts, files, Map.of(), sources);
    }

    public Parts rolledBack() {
        Map<String, String> next = new HashMap<>(texts);
        next.putAll(fallback);
        next.values().removeIf(String::isEmpty);
        Map<String, Manifest> manifests = new HashMap<>(files);
        manifests.keySet().removeAll(fallback.keySet());
        manifests.putAll(fallbackFiles);
        return new Parts(next, Optional.empty(), Map.of(), rollouts, manifests, Map.of(), sources);
    }
}
