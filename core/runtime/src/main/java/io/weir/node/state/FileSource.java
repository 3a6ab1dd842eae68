package io.weir.node.state;

import io.weir.config.parse.NamedFiles;
import io.weir.node.support.FilePoller;
import io.weir.node.support.FileStamp;
import io.weir.policy.api.StagingException;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Decides when the file of a {@link DataSource} is read. Thread-safe. */
public final class FileSource {
    /** The cause of a failure may lie outside of the file's contents, as with its permissions. */
    private static final int POLLS_PER_RETRY = 30;

    private final Path path;
    private final DataSource.Status status;
    private final Loader loader;
    private final FilePoller watch = FilePoller.waitingForWriters();
    private @Nullable FileStamp loaded;
    private int pollsToRetry;

    public interface Loader {
        /**
         * Reads the file, and returns what puts its contents into use.
         *
         * @param replaces whether requests use earlier contents
         * @throws StagingException if they are invalid
         */
        Runnable load(Path file, boolean replaces) throws IOException;
    }

    public FileSource(Path path, DataSource.Status status, Loader loader) {
        this.path = path;
        this.status = status;
        this.loader = loader;
        watch.add(path);
    }

    /** @throws StagingException if the file cannot be used */
    public synchronized void open() {
        load(false);
    }

    /** In place of {@link #open}: the file is read when it has been left alone. */
    public synchronized void openLater() {
        watch.addUnfinished(path);
    }

    public synchronized void poll() {
        if (!watch.poll().isEmpty() || (pollsToRetry > 0 && --pollsToRetry == 0 && watch.isSettled())) {
            replace();
        }
    }

    /** Leaves a file that may be unfinished to {@link #poll}. */
    public synchronized void reload() {
        if (!watch.mayBeUnfinished(path)) {
            replace();
        }
    }

    private void replace() {
        try {
            load(true);
        } catch (StagingException e) {
            status.failed(e.getMessage());
        }
    }

    /** As {@link Loader#load}, unless the file is the same as before. */
    public synchronized void load(boolean replaces) {
        FileStamp stamp = FileStamp.of(path);
        if (stamp.equals(loaded)) {
            return;
        }
        loaded = null;
        pollsToRetry = POLLS_PER_RETRY;
        try {
            Runnable activate = loader.load(path, replaces);
            FileStamp after = FileStamp.of(path);
            // A rename does not disturb the file that is open.
            if (!stamp.equals(after) && stamp.isSameFile(after)) {
                throw new StagingException(status.name() + ": has changed while it was read");
            }
            activate.run();
        } catch (IOException e) {
            throw new StagingException(
                    status.name() + ": cannot be read on this node: " + NamedFiles.unreadable(path, e));
        }
        loaded = stamp;
        pollsToRetry = 0;
    }
}
