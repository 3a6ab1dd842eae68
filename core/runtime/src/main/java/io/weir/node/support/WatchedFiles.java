package io.weir.node.support;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notices changes of files, whether they are replaced or edited in place. One thread at a time. */
public final class WatchedFiles {
    public static final Duration INTERVAL = Duration.ofSeconds(1);

    /** How long a file that may be unfinished has to stay unchanged, in intervals. */
    public static final int QUIET_POLLS = 10;

    private static final Logger LOG = LoggerFactory.getLogger(WatchedFiles.class);
    private static final ThreadLocal<WatchedFiles> RECORDING = new ThreadLocal<>();

    private final Map<Path, FileEnd> reported = new TreeMap<>();
    private Map<Path, FileStamp> seen = Map.of();
    /** How many polls in a row have found {@link #seen} again. */
    private long quietPolls;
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
        RECORDING.set(this);
        try {
            T result = work.get();
            used = reading;
            substituted = substitutes.keySet().stream()
                    .filter(used::containsKey)
                    .sorted()
                    .toList();
            return result;
        } finally {
            reading = new TreeMap<>();
            substitutes = Map.of();
            RECORDING.remove();
        }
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

    /** A file that has been written anew in place since it was last reported. Blocks. */
    public Optional<Path> unfinished() {
        return reported.entrySet().stream()
                .filter(file -> file.getValue().isRewritten(file.getKey(), FileStamp.of(file.getKey())))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    public static void onRead(Path file) {
        WatchedFiles recording = RECORDING.get();
        if (recording != null) {
            recording.add(file);
        }
    }

    /** As {@link #onRead}. A recording also keeps the contents, for {@link #withPreviousContents}. */
    public static <E extends Exception> byte[] read(Path file, Reader<E> reader) throws E {
        WatchedFiles recording = RECORDING.get();
        if (recording == null) {
            return reader.read();
        }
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
     * The files that have changed. They are reported once, when two calls in a row see the same. If one may be {@link #unfinished}, they
     * must stay unchanged for {@link #QUIET_POLLS}.
     */
    public List<Path> poll() {
        Map<Path, FileStamp> now = new TreeMap<>();
        reported.keySet().forEach(file -> now.put(file, FileStamp.of(file)));
        quietPolls = now.equals(seen) ? quietPolls + 1 : 0;
        seen = now;
        List<Path> changed = quietPolls == 0 ? List.of() : changed(now);
        Optional<Path> unfinished = changed.isEmpty() || quietPolls >= QUIET_POLLS ? Optional.empty() : unfinished();
        if (unfinished.isPresent()) {
            if (quietPolls == 1) {
                LOG.info(
                        "{} was written in place. It is read when it has been unchanged for {} s; a renamed file is read at once",
                        unfinished.get(),
                        QUIET_POLLS);
            }
            return List.of();
        }
        changed.forEach(file -> reported.put(file, FileEnd.of(file, Objects.requireNonNull(now.get(file)))));
        return changed;
    }
}
