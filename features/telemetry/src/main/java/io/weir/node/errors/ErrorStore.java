package io.weir.node.errors;

import io.weir.node.errors.ErrorGroup.Notes;
import io.weir.node.errors.ErrorGroup.Tally;
import io.weir.node.support.DamagedException;
import io.weir.node.support.FileCheck;
import io.weir.node.support.Quarantine;
import io.weir.node.support.RecordFiles;
import io.weir.node.support.RecordTexts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** This node's copy of all groups, in memory and in 16 files by the first digit of the id. Used by one thread. */
final class ErrorStore {
    static final int MAX_FAILURES = 400;
    static final int MAX_REJECTIONS = 200;
    private static final Duration KEEP = Duration.ofDays(30);
    private static final List<Character> DIGITS =
            "0123456789abcdef".chars().mapToObj(digit -> (char) digit).toList();
    private static final int PAGE = 25;

    /** Keeps a page below the size of a reply. */
    private static final int PAGE_TALLIES = 1600;

    /** A position in the changes of one run of a node. */
    record Cursor(String run, long sequence) {
        static final Cursor START = new Cursor("", 0);
    }

    record Changes(List<ErrorGroup> groups, Cursor next, boolean more) {}

    /** @param lostMillis see {@link ErrorStore#lostMillis} */
    record Saved(String node, String origin, List<ErrorGroup> groups, long lostMillis) {}

    private record Entry(String id, long sequence, ErrorGroup group) {}

    private final Path folder;
    private final String node;
    private final BooleanSupplier isCore;
    private final String run = UUID.randomUUID().toString();
    private final Map<ErrorGroup.Key, Entry> entries = new HashMap<>();
    private final Set<Character> unsaved = new HashSet<>();

    /** Names this node's tallies. A node that has lost its files starts new ones. */
    private String origin = run;

    private long sequence;

    /** When a damaged file was found whose groups no other node has supplied yet; 0 if there is none. */
    private long lostMillis;

    /** The entries of the log, and their content. Both by the id of the group. */
    private Map<String, String> loggedTexts = Map.of();

    private final Map<String, Notes> logged = new HashMap<>();

    ErrorStore(Path folder, String node, BooleanSupplier isCore) {
        this.isCore = isCore;
        this.folder = folder;
        this.node = node;
    }

    void load(long nowMillis) throws IOException {
        boolean damaged = false;
        for (char digit : DIGITS) {
            try {
                RecordFiles.read(file(folder, digit), Saved.class).ifPresent(saved -> {
                    origin = saved.node().equals(node) ? saved.origin() : origin;
                    lostMillis = Math.max(lostMillis, saved.lostMillis());
                    saved.groups().forEach(this::merge);
                });
            } catch (DamagedException e) {
                damaged = true;
                Quarantine.beside(folder)
                        .setAside(
                                file(folder, digit),
                                e.getMessage() + "; its error groups are fetched again if another node has them");
            }
        }
        unsaved.clear();
        if (damaged) {
            // Other nodes may have a higher tally of the former origin, which would hide the next errors.
            origin = run;
            lostMillis = nowMillis;
            saveAll();
        }
    }

    private void saveAll() throws IOException {
        unsaved.addAll(DIGITS);
        save();
    }

    /** Another core node has sent all of its groups. */
    void caughtUp() throws IOException {
        if (lostMillis != 0) {
            lostMillis = 0;
            saveAll();
        }
    }

    /** What a report lacks, as sentences. */
    List<String> warnings(long nowMillis) {
        return lostMillis == 0 || nowMillis - lostMillis > KEEP.toMillis()
                ? List.of()
                : List.of("errors before " + Instant.ofEpochMilli(lostMillis).truncatedTo(ChronoUnit.SECONDS)
                        + " may be missing, because a file of " + node + " was damaged");
    }

    /** Returns whether all files are intact. */
    static boolean verify(Path folder, FileCheck check) throws IOException {
        boolean intact = true;
        for (char digit : DIGITS) {
            intact &= check.read(file(folder, digit), () -> RecordFiles.read(file(folder, digit), Saved.class));
        }
        return intact;
    }

    /** Writes damaged files again, from memory. */
    void verify(FileCheck check) throws IOException {
        if (!verify(folder, check)) {
            saveAll();
        }
    }

    void save() throws IOException {
        for (char digit : List.copyOf(unsaved)) {
            RecordFiles.write(
                    file(folder, digit),
                    new Saved(
                            node,
                            origin,
                            entries.values().stream()
                                    .filter(entry -> entry.id().charAt(0) == digit)
                                    .map(Entry::group)
                                    .toList(),
                            lostMillis));
            unsaved.remove(digit);
        }
    }

    private static Path file(Path folder, char digit) {
        return folder.resolve("groups-" + digit);
    }

    void add(ErrorCollector.Batch batch) {
        Entry known = entries.get(batch.key());
        String id = isCore.getAsBoolean()
                ? origin
                : ErrorGroup.edgeOrigin(origin, batch.last().time());
        Tally own = known == null ? Tally.NONE : known.group().tallies().getOrDefault(id, Tally.NONE);
        merge(new ErrorGroup(
                batch.key(),
                batch.first(),
                batch.last(),
                null,
                Map.of(id, own.plus(batch.last().time(), batch.counts())),
                batch.samples(),
                List.of()));
    }

    void merge(ErrorGroup group) {
        Entry known = entries.get(group.key());
        if (known != null && known.group().equals(group)) {
            return;
        }
        String id = known == null ? group.key().id() : known.id();
        ErrorGroup merged = withLogged(id, (known == null ? group : known.group()).merge(group));
        // The second case sends the whole group to a node that has dropped it and begun again.
        if (known == null || !merged.first().equals(group.first()) || !merged.equals(known.group())) {
            entries.put(group.key(), new Entry(id, ++sequence, merged));
            unsaved.add(id.charAt(0));
        }
    }

    /** Adds the notes in the log to their groups, also to those that appear later. */
    void follow(Map<String, String> texts) {
        if (!texts.equals(loggedTexts)) {
            loggedTexts = texts;
            logged.clear();
            texts.forEach((id, text) -> logged.put(id, RecordTexts.decode(text, Notes.class)));
            List.copyOf(entries.values()).forEach(entry -> merge(withLogged(entry.id(), entry.group())));
        }
    }

    /** A group that has expired and begun again has none of its former notes. */
    private ErrorGroup withLogged(String id, ErrorGroup group) {
        Notes notes = logged.get(id);
        return notes == null || hasExpired(notes, group.first().time()) ? group : group.with(notes.notes());
    }

    private static boolean hasExpired(Notes notes, long now) {
        return now - notes.latest() > KEEP.toMillis();
    }

    /** The entries of the log that no group can use any more. */
    List<String> expiredNotes(long now) {
        return logged.entrySet().stream()
                .filter(notes -> hasExpired(notes.getValue(), now)
                        && find(notes.getKey()).isEmpty())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Drops the groups that have been quiet for longest. All nodes choose the same. */
    void trim(long now) {
        int failures = 0;
        int rejections = 0;
        for (Entry entry : entries.values().stream()
                .sorted(Comparator.comparingLong((Entry each) -> -each.group().touched())
                        .thenComparing(Entry::id))
                .toList()) {
            boolean surplus =
                    entry.group().key().byClient() ? ++rejections > MAX_REJECTIONS : ++failures > MAX_FAILURES;
            if (surplus || now - entry.group().touched() > KEEP.toMillis()) {
                entries.remove(entry.group().key());
                unsaved.add(entry.id().charAt(0));
            }
        }
    }

    Changes since(Cursor cursor) {
        long after = cursor.run().equals(run) ? cursor.sequence() : 0;
        List<Entry> changed = entries.values().stream()
                .filter(entry -> entry.sequence() > after)
                .sorted(Comparator.comparingLong(Entry::sequence))
                .toList();
        int size = 0;
        for (int tallies = 0; size < Math.min(PAGE, changed.size()) && tallies < PAGE_TALLIES; size++) {
            tallies += changed.get(size).group().tallies().size();
        }
        boolean more = size < changed.size();
        return new Changes(
                changed.stream().limit(size).map(Entry::group).toList(),
                new Cursor(run, more ? changed.get(size - 1).sequence() : sequence),
                more);
    }

    /** In the order of their ids. */
    Stream<ErrorGroup> groups() {
        return entries.values().stream().sorted(Comparator.comparing(Entry::id)).map(Entry::group);
    }

    Optional<ErrorGroup> find(String id) {
        return entries.values().stream()
                .filter(entry -> entry.id().equals(id))
                .map(Entry::group)
                .findFirst();
    }
}
