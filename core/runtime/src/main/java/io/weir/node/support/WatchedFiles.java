package io.weir.node.support;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Notices changes of files, whether they are replaced or edited in place. One thread at a time. */
public final class WatchedFiles {
    public static final Duration INTERVAL = Duration.ofSeconds(1);

    private static final ThreadLocal<WatchedFiles> RECORDING = new ThreadLocal<>();

    private Map<Path, FileStamp> reported = new TreeMap<>();
    private Map<Path, FileStamp> seen = Map.of();

    /** Call before the file is read. */
    public void add(Path file) {
        reported.computeIfAbsent(file, FileStamp::of);
    }

    /** Adds the files for which this thread calls {@link #onRead} during {@code work}. */
    public <T> T recording(Supplier<T> work) {
        RECORDING.set(this);
        try {
            return work.get();
        } finally {
            RECORDING.remove();
        }
    }

    public boolean isEmpty() {
        return reported.isEmpty();
    }

    /** Whether the last {@link #poll} has seen no change that is still to be reported. */
    public boolean isSettled() {
        return seen.equals(reported);
    }

    public static void onRead(Path file) {
        WatchedFiles recording = RECORDING.get();
        if (recording != null) {
            recording.add(file);
        }
    }

    /** The files that have changed. They are reported once, when two calls in a row see the same, so that none is half written. */
    public List<Path> poll() {
        Map<Path, FileStamp> now = new TreeMap<>();
        reported.keySet().forEach(file -> now.put(file, FileStamp.of(file)));
        boolean settled = now.equals(seen);
        seen = now;
        if (!settled) {
            return List.of();
        }
        List<Path> changed = now.keySet().stream()
                .filter(file -> !Objects.equals(now.get(file), reported.get(file)))
                .toList();
        reported = now;
        return changed;
    }
}
