package io.weir.node.support;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The files that a piece of work has read, with their contents, so that it can be repeated when some change. One thread at a time. */
public final class WatchedFiles {
    private static final ScopedValue<WatchedFiles> RECORDING = ScopedValue.newInstance();

    private final FilePoller poller = FilePoller.waitingForWriters();

    /** What the last recording that succeeded has read. */
    private Map<Path, Contents> used = Map.of();

    private Map<Path, Contents> reading = new TreeMap<>();
    /** Read in place of the files by the next recording. */
    private Map<Path, Contents> substitutes = Map.of();

    private List<Path> substituted = List.of();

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
        return poller.isEmpty();
    }

    public static void onRead(Path file) {
        if (RECORDING.isBound()) {
            RECORDING.get().poller.add(file);
        }
    }

    /** As {@link #onRead}. A recording also keeps the contents, for {@link #withPreviousContents}. */
    public static <E extends Exception> byte[] read(Path file, Reader<E> reader) throws E {
        if (!RECORDING.isBound()) {
            return reader.read();
        }
        WatchedFiles recording = RECORDING.get();
        recording.poller.add(file);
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

    /** See {@link FilePoller#poll()}. The next recording gets the previous contents of the files whose change is not reported yet. */
    public List<Path> poll() {
        List<Path> due = poller.poll();
        substitutes = new TreeMap<>(used);
        substitutes.keySet().retainAll(poller.unreported());
        return due;
    }
}
