package io.weir.node.support;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notices changes of files, whether they are replaced or edited in place. One thread at a time. */
public final class WatchedFiles {
    public static final Duration INTERVAL = Duration.ofSeconds(1);

    /** How long a file that may be unfinished has to stay unchanged, in intervals. */
    public static final int QUIET_POLLS = 10;

    /** A file that is written anew more often than {@link #QUIET_POLLS} is read in a shorter pause after this many. */
    static final int MAX_WAITING_POLLS = 30;

    private static final Logger LOG = LoggerFactory.getLogger(WatchedFiles.class);
    private static final ScopedValue<WatchedFiles> RECORDING = ScopedValue.newInstance();

    private final Map<Path, FileEnd> reported = new TreeMap<>();
    private Map<Path, FileStamp> seen = Map.of();
    /** The changes that are not reported yet. */
    private final Map<Path, Waiting> waiting = new TreeMap<>();

    private long polls;
    /** What the last recording that succeeded has read. */
    private Map<Path, Contents> used = Map.of();

    private Map<Path, Contents> reading = new TreeMap<>();
    /** Read in place of the files by the next recording. */
    private Map<Path, Contents> substitutes = Map.of();

    private List<Path> substituted = List.of();

    /** The polls that have seen the first and the last change. */
    private record Waiting(long first, long last) {}

    private static final class Contents {
        final FileStamp stamp;
        final byte[] bytes;

        Contents(FileStamp stamp, byte[] bytes) {
            this.stamp = stamp;
            this.bytes = bytes;
        }
    }

    public interface Reader<E extends Exception> {
        byte[] read() throws E;
    }

    /** Call before the file is read. */
    public void add(Path file) {
        reported.computeIfAbsent(file, added -> FileEnd.of(added, FileStamp.of(added)));
    }

    /** For a file that has not been read because it may be unfinished. It is reported when it has been left alone. */
    public void addUnfinished(Path file) {
        reported.put(file, FileEnd.unfinished(FileStamp.of(file)));
    }

    /** Adds the files for which this thread calls {@link #onRead} during {@code work}. */
    public <T> T recording(Supplier<T> work) {
        try {
            T result = ScopedValue.where(RECORDING, this).call(work::get);
            used = reading;
            substituted = substitutes.keySet().stream()
                    .filter(used::containsKey)
                    .sorted()
                    .toList();
            return result;
        } finally {
            reading = new TreeMap<>();
            substitutes = Map.of();
        }
    }

    /**
     * @param result empty if the work has failed with every change
     * @param rejected the changed files whose previous contents the result has
     * @param reason of the first failure
     */
    public record Partial<T>(Optional<T> result, List<Path> rejected, String reason) {}

    /**
     * As {@link #recording}. If the work fails, it is tried with some of the changed files, so that one broken file holds back no other.
     *
     * @param alsoWithoutFiles whether a result is of use even if it has none of the changed files
     */
    public <T> Partial<T> recordingEach(Supplier<T> work, boolean alsoWithoutFiles) {
        Map<Path, Contents> unfinished = substitutes;
        Map<Path, Contents> previous = used;
        List<Path> rejected = new ArrayList<>(changedSinceUse());
        rejected.removeAll(unfinished.keySet());
        Deque<List<Path>> candidates = new ArrayDeque<>(List.of(List.copyOf(rejected)));
        Optional<T> result = Optional.empty();
        String reason = "";
        boolean triedNone = !alsoWithoutFiles || rejected.isEmpty();
        while (!candidates.isEmpty()) {
            List<Path> tried = candidates.remove();
            substitutes = new TreeMap<>(previous);
            substitutes.keySet().retainAll(Set.copyOf(rejected));
            tried.forEach(substitutes::remove);
            substitutes.putAll(unfinished);
            try {
                result = Optional.of(recording(work));
                rejected.removeAll(Set.copyOf(tried));
            } catch (RuntimeException e) {
                reason = reason.isEmpty() ? String.valueOf(e.getMessage()) : reason;
                if (tried.size() > 1) {
                    candidates.add(tried.subList(0, tried.size() / 2));
                    candidates.add(tried.subList(tried.size() / 2, tried.size()));
                }
            }
            if (candidates.isEmpty() && result.isEmpty() && !triedNone) {
                triedNone = true;
                candidates.add(List.of());
            }
        }
        return new Partial<>(result, List.copyOf(rejected), reason);
    }

    public boolean isEmpty() {
        return reported.isEmpty();
    }

    /** Whether the last {@link #poll} has seen no change that is still to be reported. */
    public boolean isSettled() {
        return changed(seen).isEmpty();
    }

    private List<Path> changed(Map<Path, FileStamp> stamps) {
        return reported.entrySet().stream()
                .filter(file -> !file.getValue().stamp().equals(stamps.get(file.getKey())))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Whether the file has been written anew in place since it was last reported. Blocks. */
    public boolean mayBeUnfinished(Path file) {
        FileEnd before = reported.get(file);
        return before != null && before.isRewritten(file, FileStamp.of(file));
    }

    public static void onRead(Path file) {
        if (RECORDING.isBound()) {
            RECORDING.get().add(file);
        }
    }

    /** As {@link #onRead}. A recording also keeps the contents, for {@link #withPreviousContents}. */
    public static <E extends Exception> byte[] read(Path file, Reader<E> reader) throws E {
        if (!RECORDING.isBound()) {
            return reader.read();
        }
        WatchedFiles recording = RECORDING.get();
        recording.add(file);
        Contents contents = recording.substitutes.get(file);
        if (contents == null) {
            contents = new Contents(FileStamp.of(file), reader.read());
        }
        recording.reading.put(file, contents);
        return contents.bytes.clone();
    }

    /** The files that differ from what the last successful recording has read. */
    public List<Path> changedSinceUse() {
        return used.entrySet().stream()
                .filter(file -> !file.getValue().stamp.equals(FileStamp.of(file.getKey())))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** New ones, whose first recording reads what these had in place of the files that have changed since. */
    public WatchedFiles withPreviousContents() {
        WatchedFiles next = new WatchedFiles();
        next.substitutes = new TreeMap<>(used);
        next.substitutes.keySet().retainAll(changedSinceUse());
        return next;
    }

    /** The files for which the last recording has read previous contents. */
    public List<Path> substituted() {
        return substituted;
    }

    /**
     * The files that have changed. They are reported once, when two calls in a row see the same, because they may belong together. One that
     * {@link #mayBeUnfinished} must stay unchanged for {@link #QUIET_POLLS}; the next recording gets its previous contents meanwhile. A file
     * that never rests holds back nothing for longer than that.
     */
    public List<Path> poll() {
        polls++;
        Map<Path, FileStamp> now = new TreeMap<>();
        reported.keySet().forEach(file -> now.put(file, FileStamp.of(file)));
        List<Path> changed = changed(now);
        waiting.keySet().retainAll(changed);
        for (Path file : changed) {
            if (!Objects.equals(now.get(file), seen.get(file)) || !waiting.containsKey(file)) {
                waiting.merge(file, new Waiting(polls, polls), (old, _) -> new Waiting(old.first, polls));
            }
        }
        boolean isQuiet = now.equals(seen);
        seen = now;

        List<Path> due = changed.stream().filter(file -> isDue(file, isQuiet)).toList();
        substitutes = changed.stream()
                .filter(file -> used.containsKey(file) && !due.contains(file))
                .collect(Collectors.toMap(file -> file, file -> Objects.requireNonNull(used.get(file))));
        due.forEach(file -> reported.put(file, FileEnd.of(file, Objects.requireNonNull(now.get(file)))));
        due.forEach(waiting::remove);
        return due;
    }

    private boolean isDue(Path file, boolean allAreQuiet) {
        Waiting change = Objects.requireNonNull(waiting.get(file));
        long quiet = polls - change.last;
        long waited = polls - change.first;
        if (!mayBeUnfinished(file)) {
            boolean grows = Objects.requireNonNull(reported.get(file)).stamp().isSameFile(FileStamp.of(file));
            return allAreQuiet || waited >= QUIET_POLLS && (quiet > 0 || grows);
        }
        if (waited == 1) {
            LOG.info("{} was written in place, so it is read when it has been unchanged for {} s", file, QUIET_POLLS);
        }
        return quiet >= QUIET_POLLS || quiet > 0 && waited >= MAX_WAITING_POLLS;
    }
}
