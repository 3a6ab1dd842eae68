package io.weir.node.log;

import io.weir.node.support.DamagedException;
import io.weir.node.support.Folders;
import io.weir.node.support.PrivateFiles;
import io.weir.node.support.UnreadableTableException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A base in {@link TableFiles}. Its file is exchanged under its readers when it is first written to. Reads take no lock,
 * and never give a result after a failure. Thread-safe.
 */
final class StoredBase implements TableDisk.Base {
    private final String table;
    private final Owner owner;
    private volatile @Nullable Handle handle;
    private volatile Position position;
    private volatile boolean closed;

    /** Its files are gone, or about to go. */
    private volatile boolean retired;

    /** Records the merges for nodes that have fetched an earlier position. */
    private Loans.@Nullable Journal journal;

    interface Owner {
        /** A path that does not exist yet. */
        Path newPath(String table);

        /** Where a new file is until it is complete. Nothing is there. */
        Path scratch() throws IOException;

        void created(StoredBase base);

        void damaged(StoredBase base, DamagedException damage);

        /** Closing may block, so the last reader leaves it to another thread. */
        void later(Runnable task);
    }

    private final class Handle {
        final RocksFile file;

        /** Its readers, and 1 for being the current one. */
        final AtomicInteger users = new AtomicInteger(1);

        Handle(RocksFile file) {
            this.file = file;
        }

        boolean take() {
            for (int known = users.get(); known > 0; known = users.get()) {
                if (users.compareAndSet(known, known + 1)) {
                    return true;
                }
            }
            return false;
        }

        void release() {
            if (users.decrementAndGet() == 0) {
                owner.later(file::close);
            }
        }
    }

    /** A base without rows. */
    StoredBase(String table, Owner owner) {
        this.table = table;
        this.owner = owner;
        position = Position.NONE;
    }

    /** Changes nothing. The caller has verified the files. */
    static StoredBase open(String table, Path path, Owner owner) throws IOException {
        RocksFile file = RocksFile.open(table, path, false);
        StoredBase base = new StoredBase(table, owner);
        try {
            base.position = file.position();
        } catch (IOException e) {
            file.close();
            throw e;
        }
        base.use(file);
        return base;
    }

    private void use(@Nullable RocksFile file) {
        Handle former = handle;
        handle = file == null ? null : new Handle(file);
        if (former != null && former.users.decrementAndGet() == 0) {
            former.file.close();
        }
    }

    @Override
    public String table() {
        return table;
    }

    @Override
    public Position position() {
        return position;
    }

    private Optional<RocksFile> file() {
        return Optional.ofNullable(handle).map(now -> now.file);
    }

    Optional<Path> path() {
        return file().map(RocksFile::path);
    }

    /** Null if it has no file. */
    private @Nullable Handle take() {
        while (true) {
            Handle now = handle;
            if (closed) {
                throw new UnreadableTableException(new IOException("the table " + table + " is closed"));
            } else if (now == null || now.take()) {
                return now;
            }
        }
    }

    @Override
    public byte[] get(byte[] key) {
        Handle now = take();
        if (now == null) {
            return Row.NONE;
        }
        try {
            return now.file.get(key);
        } catch (UncheckedIOException e) {
            throw reported(e);
        } finally {
            now.release();
        }
    }

    @Override
    public List<Row> scan(byte[] from, int limit) {
        Handle now = take();
        if (now == null) {
            return List.of();
        }
        try {
            return now.file.scan(from, limit);
        } catch (UncheckedIOException e) {
            throw reported(e);
        } finally {
            now.release();
        }
    }

    private UncheckedIOException reported(UncheckedIOException failure) {
        if (failure.getCause() instanceof DamagedException damage) {
            owner.damaged(this, damage);
            return new UnreadableTableException(damage);
        }
        return failure;
    }

    @Override
    public TableDisk.Fixed fix() {
        Handle now = take();
        if (now == null) {
            return TableDisk.Fixed.EMPTY;
        }
        TableDisk.Fixed rows = now.file.fix();
        return new TableDisk.Fixed() {
            @Override
            public byte[] get(byte[] key) {
                try {
                    return rows.get(key);
                } catch (UncheckedIOException e) {
                    throw reported(e);
                }
            }

            @Override
            public List<Row> scan(byte[] from, int limit) {
                try {
                    return rows.scan(from, limit);
                } catch (UncheckedIOException e) {
                    throw reported(e);
                }
            }

            @Override
            public void close() {
                rows.close();
                now.release();
            }
        };
    }

    private interface Work {
        void run() throws IOException;
    }

    private synchronized void guarded(Work work) throws IOException {
        if (closed || retired) {
            throw new IOException("the table " + table + " is closed");
        }
        try {
            work.run();
        } catch (UncheckedIOException e) {
            throw reported(e).getCause();
        } catch (DamagedException e) {
            owner.damaged(this, e);
            throw e;
        }
    }

    @Override
    public void merge(List<Row> sorted, Position next) throws IOException {
        if (!closed && !retired && !position.includes(next)) {
            guarded(() -> write(sorted, next));
        }
    }

    private void write(List<Row> sorted, Position next) throws IOException {
        if (handle == null) {
            create(sorted, next);
            owner.created(this);
        } else {
            RocksFile file = writable();
            try {
                file.merge(sorted, next);
            } catch (IOException e) {
                if (!(e instanceof DamagedException)) {
                    // After some failures, RocksDB writes nothing until it is opened again.
                    use(RocksFile.open(table, file.path(), false));
                }
                throw e;
            }
        }
        if (journal != null) {
            journal.add(position, next, sorted);
        }
        position = next;
    }

    /** The file gets its name when it is complete, so a crash leaves none that looks damaged. */
    private void create(List<Row> sorted, Position next) throws IOException {
        Path scratch = owner.scratch();
        try {
            RocksFile file = RocksFile.open(table, scratch, true);
            try {
                file.merge(sorted, next);
            } finally {
                file.close();
            }
            Path path = Files.move(scratch, owner.newPath(table));
            PrivateFiles.syncFolderOf(path);
            use(RocksFile.open(table, path, false));
        } finally {
            Folders.delete(scratch);
        }
    }

    private RocksFile writable() throws IOException {
        RocksFile rocks = file().orElseThrow();
        if (!rocks.isWritable()) {
            // Opening it for writing would make a new database of a missing one, and trust what it finds.
            requirePosition(RocksFile.verify(rocks.path()));
            use(RocksFile.open(table, rocks.path(), true));
        }
        return file().orElseThrow();
    }

    /** A merge that has failed may have taken effect. */
    private void requirePosition(Position found) throws DamagedException {
        if (!found.includes(position) && found.history().equals(position.history()) || found.equals(Position.NONE)) {
            throw new DamagedException(path().orElseThrow() + " is damaged: it lacks rows that were stored");
        }
    }

    /** Reads all blocks. */
    void verify() throws IOException {
        guarded(() -> {
            if (file().filter(RocksFile::isWritable).isPresent()) {
                Path copy = owner.scratch();
                try {
                    copyTo(copy);
                } finally {
                    Folders.delete(copy);
                }
            } else if (path().isPresent()) {
                requirePosition(RocksFile.verify(path().orElseThrow()));
            }
        });
    }

    /** Makes a verified copy, which takes next to no space. Only if it has a file. */
    void copyTo(Path absent) throws IOException {
        guarded(() -> {
            RocksFile file = writable();
            for (Path stored : file.files()) {
                if (Files.notExists(stored) && file.files().contains(stored)) {
                    throw new DamagedException(stored + " is missing");
                }
            }
            file.copyTo(absent);
            try {
                requirePosition(RocksFile.verify(absent));
            } catch (DamagedException e) {
                throw new DamagedException(String.valueOf(e.getMessage())
                        .replace(absent.toString(), file.path().toString()));
            }
        });
    }

    /** For a copy on this node, whose blocks are verified when they are read. */
    void copyUnverified(Path absent) throws IOException {
        guarded(() -> {
            RocksFile rocks = file().orElseThrow();
            if (rocks.isWritable()) {
                rocks.copyTo(absent);
            } else {
                RocksFile.link(rocks.path(), absent);
            }
        });
    }

    /** As {@link #copyTo}, and from then on it records its merges. Returns the position of the copy. */
    synchronized Position lend(Path absent, Loans.Journal changes) throws IOException {
        copyTo(absent);
        journal = changes;
        return position;
    }

    synchronized void endJournal() {
        journal = null;
    }

    /** Returns when its files change no more. It can still be read. */
    synchronized void retire() {
        retired = true;
        file().filter(RocksFile::isWritable).ifPresent(RocksFile::endCompactions);
    }

    /** Later reads fail. */
    synchronized void close() {
        closed = true;
        use(null);
    }
}
