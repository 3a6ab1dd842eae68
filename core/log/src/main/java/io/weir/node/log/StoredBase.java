package io.weir.node.log;

import io.weir.node.support.DamagedException;
import io.weir.node.support.Folders;
import io.weir.node.support.PrivateFiles;
import io.weir.node.support.UnreadableTableException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A base in {@link TableFiles}. Its file is exchanged under its readers when it is first written to, and when it gets checksums. Reads take
 * no lock, and never give a result after a failure. Thread-safe.
 */
final class StoredBase implements TableDisk.Base {
    private static final int BYTES_OF_A_PIECE = 8 << 20;
    private static final int ROWS_OF_A_PAGE = 1_000;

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

        boolean usesChecksums();

        void created(StoredBase base);

        void damaged(StoredBase base, DamagedException damage);

        /** Closing may block, so the last reader leaves it to another thread. */
        void later(Runnable task);
    }

    private final class Handle {
        final TableFile file;

        /** Its readers, and 1 for being the current one. */
        final AtomicInteger users = new AtomicInteger(1);

        Handle(TableFile file) {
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

    /** Verifies all that has checksums, and changes nothing. */
    static StoredBase open(String table, Path path, Owner owner, boolean readOnly) throws IOException {
        if (Files.isDirectory(path)) {
            RocksFile.verify(path);
        }
        return of(
                table,
                Files.isDirectory(path)
                        ? RocksFile.open(table, path, false)
                        : readOnly ? LmdbFile.openReadOnly(path) : LmdbFile.open(path),
                owner);
    }

    static StoredBase of(String table, TableFile file, Owner owner) throws IOException {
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

    private void use(@Nullable TableFile file) {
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

    private Optional<TableFile> file() {
        return Optional.ofNullable(handle).map(now -> now.file);
    }

    Optional<Path> path() {
        return file().map(TableFile::path);
    }

    boolean hasChecksums() {
        return file().filter(RocksFile.class::isInstance).isPresent();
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
            create(file -> file.merge(sorted, next));
            owner.created(this);
        } else {
            TableFile file = writable();
            try {
                file.merge(sorted, next);
            } catch (IOException e) {
                if (file instanceof RocksFile && !(e instanceof DamagedException)) {
                    use(RocksFile.open(
                            table,
                            file.path(),
                            false)); // after some failures it writes nothing until it is opened again
                }
                throw e;
            }
        }
        if (journal != null) {
            journal.add(position, next, sorted);
        }
        position = next;
    }

    private interface Filling {
        void fill(TableFile file) throws IOException;
    }

    /** The file gets its name when it is complete, so a crash leaves none that looks damaged. */
    private void create(Filling filling) throws IOException {
        Path scratch = owner.scratch();
        boolean checked = owner.usesChecksums();
        try {
            if (!checked) {
                PrivateFiles.replace(scratch);
            }
            TableFile file = checked ? RocksFile.open(table, scratch, true) : LmdbFile.open(scratch);
            try {
                filling.fill(file);
            } finally {
                file.close();
            }
            Path path = Files.move(scratch, owner.newPath(table));
            PrivateFiles.syncFolderOf(path);
            use(checked ? RocksFile.open(table, path, false) : LmdbFile.open(path));
        } finally {
            Folders.delete(scratch);
            Files.deleteIfExists(LmdbFile.lockOf(scratch));
        }
    }

    private TableFile writable() throws IOException {
        if (file().orElseThrow() instanceof RocksFile rocks && !rocks.isWritable()) {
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

    /** Replaces a file of release 0.4.0. */
    void addChecksums() throws IOException {
        guarded(() -> {
            if (file().orElse(null) instanceof LmdbFile old) {
                create(file -> copy(old, file));
                Files.delete(old.path());
                Files.deleteIfExists(LmdbFile.lockOf(old.path()));
            }
        });
    }

    private void copy(Table from, TableFile to) throws IOException {
        List<Row> piece = new ArrayList<>();
        long bytes = 0;
        for (List<Row> page = from.scan(Row.NONE, ROWS_OF_A_PAGE);
                !page.isEmpty();
                page = from.scan(page.get(page.size() - 1).nextKey(), ROWS_OF_A_PAGE)) {
            piece.addAll(page);
            bytes += page.stream()
                    .mapToLong(row -> row.key().length + row.value().length + 64)
                    .sum();
            if (bytes > BYTES_OF_A_PIECE) {
                to.merge(piece, position);
                piece.clear();
                bytes = 0;
            }
        }
        to.merge(piece, position);
    }

    /** Reads all that has checksums. */
    void verify() throws IOException {
        guarded(() -> {
            if (file().orElse(null) instanceof RocksFile rocks) {
                Path copy = owner.scratch();
                try {
                    if (rocks.isWritable()) {
                        copyTo(copy);
                    } else {
                        requirePosition(RocksFile.verify(rocks.path()));
                    }
                } finally {
                    Folders.delete(copy);
                }
            }
        });
    }

    /** Makes a verified copy, which takes next to no space. Only if it {@link #hasChecksums}. */
    void copyTo(Path absent) throws IOException {
        guarded(() -> {
            RocksFile file = (RocksFile) writable();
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
            if (file().orElseThrow() instanceof RocksFile rocks && rocks.isWritable()) {
                rocks.copyTo(absent);
            } else {
                RocksFile.link(path().orElseThrow(), absent);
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

    /** A part of a file of release 0.4.0. The node that fetches it starts again whenever it changes. */
    synchronized TableDisk.Block readUnchecked(long offset, int length) throws IOException {
        Path file = path().orElseThrow(() -> new IOException("the table " + table + " has no file"));
        try (InputStream in = Files.newInputStream(file)) {
            long size = Files.size(file);
            in.skipNBytes(Math.min(offset, size));
            return new TableDisk.Block(table, position, offset, size, in.readNBytes(length));
        }
    }

    /** Returns when its files change no more. It can still be read. */
    synchronized void retire() {
        retired = true;
        if (file().orElse(null) instanceof RocksFile rocks && rocks.isWritable()) {
            rocks.endCompactions();
        }
    }

    /** Later reads fail. */
    synchronized void close() {
        closed = true;
        use(null);
    }
}
