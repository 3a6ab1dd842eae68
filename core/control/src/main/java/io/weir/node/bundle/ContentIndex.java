package io.weir.node.bundle;

import io.weir.config.parse.Parts;
import io.weir.node.admin.BundleService.Uploader;
import io.weir.node.log.Change;
import io.weir.node.log.Command;
import io.weir.node.log.Rows;
import io.weir.protocol.cluster.ConfigMark;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The set of the log that lists the contents. Each fact is an entry of its own, so that concurrent uploads and revisions never overwrite
 * each other. Thread-safe.
 *
 * <ul>
 *   <li>{@code SHA256}: {@code uploading SIZE} from the first piece on, and {@code stored SIZE} with the last one
 *   <li>{@code SHA256/at}: the time of the last upload, in milliseconds
 *   <li>{@code SHA256/by/UPLOADER}: present for each uploader
 *   <li>{@code SHA256/until}: the last revision that named it, written by the revision that no longer does
 *   <li>{@code SHA256/manual}: the number of manual revisions up to that one, if the controller has made some of the others
 *   <li>{@code evicted}: the last revision that has lost a content for lack of space
 * </ul>
 */
public final class ContentIndex {
    public static final String SET = "files";

    private static final String UPLOADING = "uploading ";
    private static final String STORED = "stored ";
    private static final String AT = "/at";
    private static final String BY = "/by/";
    private static final String UNTIL = "/until";
    private static final String MANUAL = "/manual";
    private static final String EVICTED = "evicted";

    private final NavigableMap<String, String> entries = new TreeMap<>();

    synchronized void update(Map<String, String> texts) {
        texts.forEach((id, text) -> entries.compute(id, (_, _) -> text.isEmpty() ? null : text));
    }

    synchronized boolean isEmpty() {
        return entries.isEmpty();
    }

    synchronized OptionalInt storedSize(String sha256) {
        String state = text(sha256);
        return state.startsWith(STORED) ? OptionalInt.of(size(state)) : OptionalInt.empty();
    }

    synchronized boolean isUploadedBy(String sha256, Uploader uploader) {
        return entries.containsKey(sha256 + BY + uploader.name());
    }

    synchronized long evictedUpTo() {
        return number(EVICTED);
    }

    synchronized List<Retention.Item> items() {
        return entries.keySet().stream()
                .filter(id -> !id.equals(EVICTED))
                .map(id -> id.split("/", 2)[0])
                .distinct()
                .map(this::item)
                .toList();
    }

    private Retention.Item item(String sha256) {
        Set<Uploader> uploaders = entries.subMap(sha256 + BY, sha256 + BY + Character.MAX_VALUE).keySet().stream()
                .map(id -> new Uploader(id.substring(sha256.length() + BY.length())))
                .collect(Collectors.toSet());
        long until = number(sha256 + UNTIL);
        long manualCount = entries.containsKey(sha256 + MANUAL) ? number(sha256 + MANUAL) : until;
        return new Retention.Item(sha256, size(text(sha256)), number(sha256 + AT), until, manualCount, uploaders);
    }

    private String text(String id) {
        return entries.getOrDefault(id, "");
    }

    private long number(String id) {
        return text(id).isEmpty() ? 0 : Long.parseLong(text(id));
    }

    private static int size(String state) {
        return state.isEmpty() ? 0 : Integer.parseInt(state.substring(state.indexOf(' ') + 1));
    }

    private static Change number(String id, long value) {
        return Change.put(SET, id, value == 0 ? "" : Long.toString(value));
    }

    /** Writes one piece. It has no effect if the content has been completed or deleted meanwhile, so no row is ever without its entry. */
    synchronized Command piece(String sha256, byte[] content, int piece, Uploader uploader, long nowMillis) {
        String uploading = UPLOADING + content.length;
        boolean isLast = piece == ContentRows.pieces(content.length) - 1;
        List<Change> changes = new ArrayList<>();
        if (piece == 0 || isLast) {
            changes.add(Change.put(SET, sha256, isLast ? STORED + content.length : uploading));
            changes.addAll(uploadedBy(sha256, uploader, nowMillis));
        }
        String before = piece > 0 || text(sha256).equals(uploading) ? uploading : "";
        return new Command(
                List.of(Change.put(SET, sha256, before)), changes, List.of(ContentRows.put(sha256, content, piece)));
    }

    /** Notes another upload of a stored content. */
    static Command repetition(String sha256, int size, Uploader uploader, long nowMillis) {
        return new Command(List.of(Change.put(SET, sha256, STORED + size)), uploadedBy(sha256, uploader, nowMillis));
    }

    private static List<Change> uploadedBy(String sha256, Uploader uploader, long nowMillis) {
        return List.of(number(sha256 + AT, nowMillis), Change.put(SET, sha256 + BY + uploader.name(), "1"));
    }

    /** Has no effect if one of them has been uploaded or named since it was listed, or if {@code revision} does not hold. */
    static Command removal(List<Retention.Item> items, Change revision, long evictedUpTo) {
        List<Change> conditions = new ArrayList<>(List.of(revision));
        List<Change> changes = new ArrayList<>(List.of(number(EVICTED, evictedUpTo)));
        List<Rows> rows = new ArrayList<>();
        for (Retention.Item item : items) {
            String id = item.sha256();
            conditions.add(number(id + AT, item.uploadedMillis()));
            conditions.add(number(id + UNTIL, item.lastRevision()));
            Stream.concat(
                            Stream.of("", AT, UNTIL, MANUAL),
                            item.uploaders().stream().map(uploader -> BY + uploader.name()))
                    .forEach(suffix -> changes.add(Change.put(SET, id + suffix, "")));
            rows.add(ContentRows.removal(id, item.size()));
        }
        return new Command(conditions, changes, rows);
    }

    /**
     * Adds to the command of a revision that its new contents must be stored, and notes those that it no longer names.
     *
     * @param before the stored form of the revision {@code base}
     */
    public static Command withContents(Command revision, ConfigMark base, String before, String after) {
        Map<String, Integer> old = Parts.contentsOf(before);
        Map<String, Integer> next = Parts.contentsOf(after);
        List<Change> conditions = new ArrayList<>(revision.conditions());
        List<Change> changes = new ArrayList<>(revision.changes());
        next.forEach((sha256, size) -> {
            if (!old.containsKey(sha256)) {
                conditions.add(Change.put(SET, sha256, STORED + size));
            }
        });
        old.keySet().stream().filter(sha256 -> !next.containsKey(sha256)).forEach(sha256 -> {
            changes.add(number(sha256 + UNTIL, base.number()));
            changes.add(number(sha256 + MANUAL, base.manualCount() == base.number() ? 0 : base.manualCount()));
        });
        return new Command(conditions, changes, revision.rows());
    }
}
