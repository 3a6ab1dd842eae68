package io.weir.node.support;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices changes of files, whether they are replaced or edited in place. Polling costs microseconds for each file and, unlike the kernel's
 * notifications, works with links, swapped folders and network file systems. One thread at a time; blocks.
 */
public final class FilePoller {
    public static final Duration INTERVAL = Duration.ofSeconds(1);

    /** How long a file that may be unfinished has to stay unchanged, in intervals. */
    public static final int QUIET_POLLS = 10;

    /** A file that is written anew more often than {@link #QUIET_POLLS} is read in a shorter pause after this many. */
    static final int MAX_WAITING_POLLS = 30;

    private static final Logger LOG = LoggerFactory.getLogger(FilePoller.class);

    private final boolean waitsForWriters;
    private final Map<Path, FileEnd> reported = new TreeMap<>();
    private Map<Path, FileStamp> seen = Map.of();

    /** For each change that is not reported yet, the poll that has first seen it. */
    private final Map<Path, Long> waitingSince = new TreeMap<>();

    private final Map<Path, Change> lastChanges = new TreeMap<>();
    private long polls;

    /** @param inPlace a missing file counts too: it may be about to return */
    private record Change(long poll, boolean inPlace) {}

    private FilePoller(boolean waitsForWriters) {
        this.waitsForWriters = waitsForWriters;
    }

    /** A file that {@link #mayBeUnfinished} must stay unchanged for {@link #QUIET_POLLS}. One that never rests holds back no other for longer. */
    public static FilePoller waitingForWriters() {
        return new FilePoller(true);
    }

    /** For a reader that can tell an unfinished file itself. These files count as reported. */
    public static FilePoller prompt(Map<Path, FileStamp> files, Instant now) {
        FilePoller poller = new FilePoller(false);
        poller.seen = files;
        files.forEach((file, stamp) -> {
            poller.reported.put(file, FileEnd.of(file, stamp));
            stamp.recentWriteInPolls(now).ifPresent(ago -> poller.lastChanges.put(file, new Change(-ago, true)));
        });
        return poller;
    }

    /** Call before the file is read. */
    public void add(Path file) {
        reported.computeIfAbsent(file, added -> FileEnd.of(added, FileStamp.of(added)));
    }

    /** For a file that has not been read because it may be unfinished. It is reported when it has been left alone. */
    public void addUnfinished(Path file) {
        reported.put(file, FileEnd.unfinished(FileStamp.of(file)));
    }

    public boolean isEmpty() {
        return reported.isEmpty();
    }

    /** The added files that have changed. They are reported once, when two polls in a row see the same, because they may belong together. */
    public List<Path> poll() {
        return poll(FileStamp.of(reported.keySet()));
    }

    /** The same for files that come and go. */
    public List<Path> poll(Map<Path, FileStamp> present) {
        polls++;
        Map<Path, FileStamp> now = new TreeMap<>(present);
        reported.keySet().removeIf(file -> !present.containsKey(file) && !isMissed(file));
        lastChanges.keySet().retainAll(reported.keySet());
        reported.keySet().forEach(file -> now.putIfAbsent(file, FileStamp.MISSING));
        boolean isQuiet = true;
        for (Map.Entry<Path, FileStamp> file : now.entrySet()) {
            reported.computeIfAbsent(file.getKey(), added -> FileEnd.of(added, FileStamp.MISSING));
            FileStamp before = seen.getOrDefault(file.getKey(), FileStamp.MISSING);
            if (!file.getValue().equals(before)) {
                boolean inPlace = file.getValue().equals(FileStamp.MISSING)
                        || file.getValue().isSameFile(before);
                lastChanges.put(file.getKey(), new Change(polls, inPlace));
                isQuiet = false;
            }
        }
        seen = now;
        List<Path> changed = unreported();
        waitingSince.keySet().retainAll(changed);
        changed.forEach(file -> waitingSince.putIfAbsent(file, polls));
        boolean allAreQuiet = isQuiet;
        List<Path> due =
                changed.stream().filter(file -> isDue(file, allAreQuiet)).toList();
        due.forEach(file -> reported.put(file, FileEnd.of(file, Objects.requireNonNull(now.get(file)))));
        due.forEach(waitingSince::remove);
        return due;
    }

    /** Whether a file that has gone must still be watched. */
    private boolean isMissed(Path file) {
        return !FileStamp.MISSING.equals(seen.get(file))
                || waitingSince.containsKey(file)
                || quietPolls(file) < QUIET_POLLS;
    }

    private boolean isDue(Path file, boolean allAreQuiet) {
        long waited = polls - Objects.requireNonNull(waitingSince.get(file));
        long quiet = Math.min(quietPolls(file), waited);
        if (!waitsForWriters) {
            return allAreQuiet;
        }
        if (!mayBeUnfinished(file)) {
            boolean grows = Objects.requireNonNull(reported.get(file)).stamp().isSameFile(FileStamp.of(file));
            return allAreQuiet && quiet > 0 || waited >= QUIET_POLLS && (quiet > 0 || grows);
        }
        if (waited == 1) {
            LOG.info("{} was written in place, so it is read when it has been unchanged for {} s", file, QUIET_POLLS);
        }
        return quiet >= QUIET_POLLS || quiet > 0 && waited >= MAX_WAITING_POLLS;
    }

    /** The files that the last poll has not seen as they were added or reported. */
    public List<Path> unreported() {
        return reported.entrySet().stream()
                .filter(file -> !file.getValue().stamp().equals(seen.get(file.getKey())))
                .map(Map.Entry::getKey)
                .toList();
    }

    public boolean isSettled() {
        return unreported().isEmpty();
    }

    /** As the last poll has seen them, without the missing ones. */
    public Map<Path, FileStamp> seen() {
        Map<Path, FileStamp> present = new TreeMap<>(seen);
        present.values().removeIf(FileStamp.MISSING::equals);
        return present;
    }

    /** The polls since the one that has seen its last change. */
    public long quietPolls(Path file) {
        Change last = lastChanges.get(file);
        return last == null ? Long.MAX_VALUE : polls - last.poll;
    }

    /** The files that have changed within the last {@link #QUIET_POLLS}, each with whether that was in place. */
    public Map<Path, Boolean> recentChanges() {
        return lastChanges.entrySet().stream()
                .filter(file -> quietPolls(file.getKey()) < QUIET_POLLS)
                .collect(Collectors.toMap(Map.Entry::getKey, file -> file.getValue().inPlace));
    }

    /** Whether the file has been written anew in place since it was last reported. */
    public boolean mayBeUnfinished(Path file) {
        FileEnd before = reported.get(file);
        return before != null && before.isRewritten(file, FileStamp.of(file));
    }
}
