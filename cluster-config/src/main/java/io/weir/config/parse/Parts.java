package io.weir.config.parse;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.weir.config.parse.ParseResult.InvalidTextException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The content of a revision: named texts, the change that waits for confirmation, if any, and rollouts.
 *
 * <p>A revision with nothing but {@code main} is stored as that text. Any other is a series of segments, each {@code NUL KIND SP VALUE LF TEXT}.
 * Neither YAML nor JSON allows NUL. Segments have no lengths, so that a small edit changes the stored form in one place only.
 *
 * @param texts {@code main}, then the others by name
 * @param fallback the texts that a rollback of the pending change restores; empty for a part that it deletes
 */
public record Parts(
        Map<String, String> texts, Optional<Pending> pending, Map<String, String> fallback, List<Rollout> rollouts) {
    public static final String MAIN = "main";

    static final Comparator<String> ORDER =
            Comparator.comparing((String name) -> !name.equals(MAIN)).thenComparing(Comparator.naturalOrder());

    private static final String VERSION = "\0weir-parts 1\n";
    private static final String PENDING = "\0pending ";
    private static final String ROLLOUTS = "\0rollouts ";
    private static final String PART = "\0part ";
    private static final String FALLBACK = "\0fallback ";
    private static final ObjectMapper JSON =
            new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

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
    }

    private static Map<String, String> sorted(Map<String, String> texts) {
        Map<String, String> sorted = new TreeMap<>(ORDER);
        sorted.putAll(texts);
        return Collections.unmodifiableMap(sorted);
    }

    public static Parts of(String stored) {
        return isPlain(stored)
                ? new Parts(Map.of(MAIN, stored), Optional.empty(), Map.of(), List.of())
                : new Parts(byName(stored, PART), pendingOf(stored), byName(stored, FALLBACK), rolloutsOf(stored));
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
                    return Optional.of(JSON.readValue(stored.substring(at + kind.length(), end), type));
                } catch (JsonProcessingException e) {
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
        if (texts.size() == 1 && pending.isEmpty() && rollouts.isEmpty()) {
            return text(MAIN);
        }
        List<String> pieces = new ArrayList<>(List.of(VERSION));
        pending.ifPresent(
                change -> pieces.add(PENDING + JSON.valueToTree(change).toString() + "\n"));
        if (!rollouts.isEmpty()) {
            pieces.add(ROLLOUTS + JSON.valueToTree(rollouts).toString() + "\n");
        }
        texts.forEach((name, text) -> pieces.addAll(List.of(PART, name, "\n", text)));
        fallback.forEach((name, text) -> pieces.addAll(List.of(FALLBACK, name, "\n", text)));
        return String.join("", pieces);
    }

    /** Empty if there is no such part. */
    public String text(String name) {
        return texts.getOrDefault(name, "");
    }

    /** @throws InvalidTextException if the text has a NUL character */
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
        Map<String, String> next = new HashMap<>(texts);
        next.put(name, text);
        return new Parts(next, pending, fallback, rollouts);
    }

    /** Replaces several parts. An empty text deletes its part, unless that is {@code main}. */
    public Parts with(Map<String, String> others) {
        Parts next = this;
        for (Map.Entry<String, String> part : others.entrySet()) {
            next = part.getValue().isEmpty() && !part.getKey().equals(MAIN)
                    ? next.without(part.getKey())
                    : next.with(part.getKey(), part.getValue());
        }
        return next;
    }

    public Parts without(String name) {
        Map<String, String> next = new HashMap<>(texts);
        next.remove(name);
        return new Parts(next, pending, fallback, rollouts);
    }

    public Parts withFallback(String name, String text) {
        Map<String, String> next = new HashMap<>(fallback);
        next.put(name, text);
        return new Parts(texts, pending, next, rollouts);
    }

    public Parts withRollouts(List<Rollout> others) {
        return new Parts(texts, pending, fallback, others);
    }

    /** The names of the parts that differ, in order. */
    public List<String> changedSince(Parts before) {
        return Stream.concat(texts.keySet().stream(), before.texts.keySet().stream())
                .distinct()
                .filter(name -> !Objects.equals(texts.get(name), before.texts.get(name)))
                .sorted(ORDER)
                .toList();
    }

    /** These texts, with a way back to {@code before}. */
    public Parts awaiting(Pending change, Parts before) {
        return new Parts(
                texts,
                Optional.of(change),
                change.parts.stream().collect(Collectors.toMap(name -> name, before::text)),
                rollouts);
    }

    public Parts confirmed() {
        return new Parts(texts, Optional.empty(), Map.of(), rollouts);
    }

    public Parts rolledBack() {
        Map<String, String> next = new HashMap<>(texts);
        next.putAll(fallback);
        next.values().removeIf(String::isEmpty);
        return new Parts(next, Optional.empty(), Map.of(), rollouts);
    }
}
