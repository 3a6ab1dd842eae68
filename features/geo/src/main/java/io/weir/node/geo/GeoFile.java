package io.weir.node.geo;

import io.weir.config.model.Geo;
import io.weir.node.state.DataSource;
import io.weir.node.state.FileSource;
import io.weir.node.support.PrivateFiles;
import io.weir.policy.api.StagingException;
import io.weir.protocol.http.ClientLocation;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A database that the operator may replace at any time. Look-ups use a copy in the data directory, because a mapped file that is
 * overwritten gives wrong results or faults. The copy also serves a node that starts while the file is broken.
 */
final class GeoFile implements DataSource {
    /** Far longer than a look-up that has begun in a replaced copy. */
    private static final int POLLS_UNTIL_FREED = 60;

    private final Status status;
    private final FileSource file;
    private final Path copy;
    private final AtomicInteger version = new AtomicInteger();
    private final Queue<Replaced> replaced = new ArrayDeque<>();
    private volatile @Nullable GeoDatabase database;
    private volatile boolean damaged;
    private long polls;

    /** Java unmaps a file only in a collection, which may be weeks away. Truncating the deleted file frees its space before that. */
    private record Replaced(FileChannel file, long freeAtPoll) {}

    GeoFile(String name, Path path, Path copy) {
        status = new Status(name);
        this.copy = copy;
        file = new FileSource(path, status, (changed, _) -> load(changed));
    }

    private Runnable load(Path path) throws IOException {
        Path partial = Path.of(copy + ".part");
        try (InputStream in = Files.newInputStream(path)) {
            if (!Files.isRegularFile(path)) {
                throw new StagingException(status.name() + ": is not a regular file");
            }
            write(in, partial);
        }
        GeoDatabase next = GeoDatabase.open(status.name(), partial);
        Optional<String> loss = Optional.ofNullable(database).or(this::lastGood).flatMap(next::lossSince);
        if (loss.isPresent()) {
            throw new StagingException(status.name() + ": no longer has " + loss.get()
                    + " (expected a database of the same kind, or another file name)");
        }
        return () -> {
            keep(partial);
            use(next);
        };
    }

    /** Of an earlier start of the node. */
    private Optional<GeoDatabase> lastGood() {
        try {
            return Files.exists(copy) ? Optional.of(GeoDatabase.open(status.name(), copy)) : Optional.empty();
        } catch (StagingException damagedCopy) {
            return Optional.empty();
        }
    }

    private void write(InputStream in, Path partial) {
        try {
            PrivateFiles.copy(in, partial);
        } catch (IOException e) {
            throw notCopied(e);
        }
    }

    private void keep(Path partial) {
        try {
            FileChannel old =
                    database != null && Files.exists(copy) ? FileChannel.open(copy, StandardOpenOption.WRITE) : null;
            Files.move(partial, copy, StandardCopyOption.ATOMIC_MOVE);
            if (old != null) {
                replaced.add(new Replaced(old, polls + POLLS_UNTIL_FREED));
            }
        } catch (IOException e) {
            throw notCopied(e);
        }
    }

    private StagingException notCopied(IOException cause) {
        return new StagingException(status.name() + ": cannot be copied to the data directory: " + cause.getMessage());
    }

    private void use(GeoDatabase next) {
        database = next;
        version.incrementAndGet();
        damaged = false;
        status.succeeded(
                next.metadata().nodeCount(),
                Instant.ofEpochSecond(
                        Integer.toUnsignedLong(next.metadata().buildEpoch().intValue())));
    }

    @Override
    public synchronized void open(Purpose purpose) {
        try {
            file.open();
        } catch (StagingException e) {
            if (purpose != Purpose.DECIDED) {
                throw e;
            }
            use(lastGood().orElseThrow(() -> e));
            status.failed(e.getMessage());
        }
    }

    @Override
    public synchronized void reopen() {
        file.reload();
    }

    @Override
    public synchronized void poll(Instant now, Duration refresh) {
        polls++;
        file.poll();
        if (damaged && status.problem().isEmpty()) {
            status.warn(status.name() + ": has damaged records, whose addresses count as unknown");
        }
        if (!replaced.isEmpty() && replaced.element().freeAtPoll <= polls) {
            try (FileChannel old = replaced.remove().file) {
                old.truncate(0);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Override
    public Status status() {
        return status;
    }

    Set<Geo.Attribute> attributes() {
        GeoDatabase current = database;
        return current == null ? Set.of() : current.attributes();
    }

    int version() {
        return version.get();
    }

    ClientLocation locate(byte[] address) {
        try {
            return Objects.requireNonNull(database).locate(address);
        } catch (IOException | RuntimeException _) {
            damaged = true;
            return ClientLocation.NOWHERE;
        }
    }
}
