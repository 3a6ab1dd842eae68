package io.weir.node.configuration;

import static java.nio.file.StandardWatchEventKinds.ENTRY_CREATE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_MODIFY;

import io.weir.config.parse.PartFiles;
import io.weir.node.support.FilePoller;
import io.weir.node.support.FileStamp;
import java.io.IOException;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notices changes of a configuration file or a folder of parts, and whether a file may be unfinished. Thread-safe; blocks. */
final class PartWatch {
    private static final Logger LOG = LoggerFactory.getLogger(PartWatch.class);

    private final Path path;

    /** A new file may have been renamed, or be created under its name and still grow. Only the kernel's events tell these apart. */
    private final Optional<WatchService> events;

    private @Nullable WatchKey folderKey;

    /** The names of the files that have been written to since they were created or renamed. */
    private final Set<Path> written = new HashSet<>();

    private final FilePoller poller;
    private final InstantSource clock;
    private Instant lastPoll;

    /** The time of the last poll that saw each file in an earlier state. */
    private final Map<Path, Instant> lastSeenBefore = new HashMap<>();

    /** @param tellsRenames whether a new file that is written under its name counts as written in place */
    PartWatch(Path path, boolean tellsRenames, InstantSource clock) {
        this.path = path;
        this.clock = clock;
        lastPoll = clock.instant();
        events = tellsRenames ? newWatchService() : Optional.empty();
        register();
        poller = FilePoller.prompt(stamps(), lastPoll);
    }

    private Optional<WatchService> newWatchService() {
        try {
            return Optional.of(path.getFileSystem().newWatchService());
        } catch (IOException e) {
            LOG.warn(
                    "{}: a new file counts as complete at once, because inotify is not available: {}",
                    path,
                    e.toString());
            return Optional.empty();
        }
    }

    /** Also after each change, because a link may lead to another folder now. */
    private void register() {
        Path folder = Files.isDirectory(path) ? path : path.toAbsolutePath().getParent();
        if (events.isEmpty() || folder == null) {
            return;
        }
        try {
            WatchKey key = folder.register(events.get(), ENTRY_CREATE, ENTRY_MODIFY);
            if (folderKey != null && !folderKey.equals(key)) {
                folderKey.cancel();
                written.clear();
            }
            folderKey = key;
        } catch (IOException | ClosedWatchServiceException e) {
            LOG.debug("{} cannot be watched: {}", folder, e.toString()); // reading its files reports a missing folder
        }
    }

    private Map<Path, FileStamp> stamps() {
        List<Path> files;
        try {
            files = Files.isDirectory(path) ? PartFiles.inFolder(path) : List.of(path);
        } catch (IOException _) {
            files = List.of(path); // reading the files reports the cause
        }
        Map<Path, FileStamp> stamps = new HashMap<>(FileStamp.of(files));
        stamps.values().removeIf(FileStamp.MISSING::equals);
        return stamps;
    }

    /** Whether the files have changed. */
    synchronized boolean poll() {
        Instant previousPoll = lastPoll;
        lastPoll = clock.instant();
        boolean changed = !poller.poll(stamps()).isEmpty();
        readEvents();
        List<Path> justChanged = poller.recentChanges().keySet().stream()
                .filter(file -> poller.quietPolls(file) == 0)
                .toList();
        if (!justChanged.isEmpty()) {
            justChanged.forEach(file -> lastSeenBefore.put(file, previousPoll));
            lastSeenBefore.keySet().retainAll(poller.seen().keySet());
            register();
        }
        return changed;
    }

    @SuppressWarnings("ReferenceEquality")
    private void readEvents() {
        for (WatchEvent<?> event : folderKey == null ? List.<WatchEvent<?>>of() : folderKey.pollEvents()) {
            if (!(event.context() instanceof Path name)) {
                poller.seen().keySet().forEach(file -> written.add(file.getFileName())); // events were lost
            } else if (event.kind() == ENTRY_CREATE) {
                written.remove(name);
            } else if (PartFiles.isPart(name) || name.equals(path.getFileName())) {
                written.add(name);
            }
        }
    }

    /** Whether the files are as {@link #poll} has last reported them. Call it after reading them. */
    synchronized boolean isSettled() {
        return poller.isSettled() && isCurrent();
    }

    /** Whether {@link #poll} has seen the files as they are now. */
    synchronized boolean isCurrent() {
        return stamps().equals(poller.seen());
    }

    /** The path has got its contents no earlier than this. Its file may be much older, in a folder that was put in place later. */
    synchronized Instant changedAfter(Path file) {
        FileStamp seen = poller.seen().get(file);
        Instant watched = seen != null && !FileStamp.of(file).equals(seen)
                ? lastPoll
                : lastSeenBefore.getOrDefault(file, Instant.EPOCH);
        return Collections.max(List.of(watched, FileStamp.lastChange(file)));
    }

    /** A file of these parts that was written in place, or deleted, so recently that more may follow. */
    synchronized Optional<Path> unfinished(Set<String> parts) {
        readEvents();
        return poller.recentChanges().entrySet().stream()
                .filter(file -> file.getKey().equals(path) || parts.contains(PartFiles.partName(file.getKey())))
                .filter(file ->
                        file.getValue() || written.contains(file.getKey().getFileName()))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** For a file that is {@link #unfinished}. */
    synchronized long pollsUntilFinished(Path file) {
        return Math.max(0, FilePoller.QUIET_POLLS - poller.quietPolls(file));
    }

    void close() {
        try {
            if (events.isPresent()) {
                events.get().close();
            }
        } catch (IOException e) {
            LOG.debug("the watch of {} cannot be closed: {}", path, e.toString());
        }
    }
}
