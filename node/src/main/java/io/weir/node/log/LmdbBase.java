package io.weir.node.log;

import io.weir.node.support.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.DbiFlags;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.GetOp;
import org.lmdbjava.LmdbException;
import org.lmdbjava.Txn;

/** One file of LMDB. Reads go to its mapped pages, without a lock. Thread-safe. */
final class LmdbBase implements TableDisk.Base {
    /** Only reserves addresses. It bounds the size of a table. */
    private static final long MAX_BYTES = 16L << 30;

    private static final int BLOCK_BYTES = 1 << 20;
    private static final int READERS = 2 * Runtime.getRuntime().availableProcessors() + 16;
    private static final int BYTES_OF_A_READER = 64;
    private static final byte[] POSITION = {1};

    private final String table;
    private final Function<LmdbBase, Path> newFile;
    private final Reader[] readers = new Reader[READERS];
    private volatile @Nullable Path path;
    private volatile @Nullable Open open;
    private volatile Position position = Position.NONE;
    private volatile boolean closed;

    private record Open(Env<ByteBuffer> env, Dbi<ByteBuffer> rows, Dbi<ByteBuffer> about) {}

    /** A read transaction that is reused, by one thread at a time. */
    private static final class Reader {
        final AtomicBoolean taken = new AtomicBoolean();

        @Nullable
        Txn<ByteBuffer> txn;

        ByteBuffer key = ByteBuffer.allocate(0);
    }

    /** @param newFile called before the first merge */
    LmdbBase(String table, Function<LmdbBase, Path> newFile) {
        this.table = table;
        this.newFile = newFile;
        Arrays.setAll(readers, any -> new Reader());
    }

    /** @throws IOException also if it is no file of a table */
    static LmdbBase open(String table, Path file) throws IOException {
        LmdbBase base = new LmdbBase(table, any -> file);
        try {
            Open opened = open(file);
            base.path = file;
            base.open = opened;
            try (Txn<ByteBuffer> txn = opened.env.txnRead()) {
                byte[] stored = bytes(opened.about.get(txn, direct(POSITION)));
                base.position = stored.length == 0 ? Position.NONE : Cbor.decode(stored, Position.class);
            }
        } catch (LmdbException | UncheckedIOException e) {
            base.close();
            throw new IOException(file + ": " + e.getMessage(), e);
        }
        return base;
    }

    private static Open open(Path file) throws IOException {
        // A hole in this mapped file would end the process when the disk is full.
        Path lock = lockOf(file);
        int lockBytes = (READERS + 4) * BYTES_OF_A_READER;
        if (Files.notExists(lock) || Files.size(lock) < lockBytes) {
            PrivateFiles.replace(lock, ByteBuffer.allocate(lockBytes));
        }
        Env<ByteBuffer> env = Env.create()
                .setMapSize(MAX_BYTES)
                .setMaxDbs(2)
                .setMaxReaders(READERS + 1)
                .open(file.toFile(), 0600, EnvFlags.MDB_NOSUBDIR, EnvFlags.MDB_NOTLS);
        try {
            return new Open(env, env.openDbi("rows", DbiFlags.MDB_CREATE), env.openDbi("about", DbiFlags.MDB_CREATE));
        } catch (LmdbException e) {
            env.close();
            throw e;
        }
    }

    static Path lockOf(Path file) {
        return file.resolveSibling(file.getFileName() + "-lock");
    }

    @Override
    public String table() {
        return table;
    }

    @Override
    public Position position() {
        return position;
    }

    Optional<Path> file() {
        return Optional.ofNullable(path);
    }

    @Override
    public byte[] get(byte[] key) {
        Open now = open;
        Reader reader = now == null || key.length == 0 || key.length > Row.MAX_KEY_BYTES ? null : take();
        if (now == null || reader == null) {
            return Row.NONE;
        }
        try {
            Txn<ByteBuffer> txn = begin(now, reader);
            try {
                return bytes(now.rows.get(txn, reader.key.clear().put(key).flip()));
            } finally {
                txn.reset();
            }
        } finally {
            reader.taken.set(false);
        }
    }

    @Override
    public List<Row> scan(byte[] from, int limit) {
        Open now = open;
        Reader reader = now == null ? null : take();
        if (now == null || reader == null) {
            return List.of();
        }
        try {
            Txn<ByteBuffer> txn = begin(now, reader);
            try (Cursor<ByteBuffer> cursor = now.rows.openCursor(txn)) {
                List<Row> found = new ArrayList<>();
                reader.key.clear().put(from, 0, Math.min(from.length, Row.MAX_KEY_BYTES + 1));
                boolean more = from.length == 0 ? cursor.first() : cursor.get(reader.key.flip(), GetOp.MDB_SET_RANGE);
                for (; more && found.size() < limit; more = cursor.next()) {
                    found.add(new Row(bytes(cursor.key()), bytes(cursor.val())));
                }
                return found;
            } finally {
                txn.reset();
            }
        } finally {
            reader.taken.set(false);
        }
    }

    /** There are more readers than threads that can run. Null if the file is closed. */
    private @Nullable Reader take() {
        for (int i = Math.floorMod(Thread.currentThread().hashCode(), READERS); !closed; i = (i + 1) % READERS) {
            if (readers[i].taken.compareAndSet(false, true)) {
                return readers[i];
            }
        }
        return null;
    }

    private static Txn<ByteBuffer> begin(Open now, Reader reader) {
        Txn<ByteBuffer> txn = reader.txn;
        if (txn != null) {
            txn.renew();
            return txn;
        }
        reader.key = ByteBuffer.allocateDirect(Row.MAX_KEY_BYTES + 1);
        reader.txn = now.env.txnRead();
        return reader.txn;
    }

    private static byte[] bytes(@Nullable ByteBuffer mapped) {
        if (mapped == null) {
            return Row.NONE;
        }
        byte[] bytes = new byte[mapped.remaining()];
        mapped.get(0, bytes);
        return bytes;
    }

    private static ByteBuffer direct(byte[] bytes) {
        return ByteBuffer.allocateDirect(bytes.length).put(bytes).flip();
    }

    @Override
    public synchronized void merge(List<Row> sorted, Position next) throws IOException {
        if (closed || position.includes(next)) {
            return;
        }
        try {
            Open now = open;
            if (now == null) {
                now = create();
                open = now;
            }
            write(now, sorted, next);
        } catch (LmdbException e) {
            throw new IOException(e.getMessage(), e);
        }
        position = next;
    }

    private Open create() throws IOException {
        Path file = path == null ? newFile.apply(this) : path;
        path = file;
        PrivateFiles.createFolder(Objects.requireNonNull(file.getParent()));
        // LMDB starts an empty file anew, but not the remains of a failed attempt.
        PrivateFiles.replace(file);
        return open(file);
    }

    private static void write(Open now, List<Row> sorted, Position next) {
        ByteBuffer key = ByteBuffer.allocateDirect(Row.MAX_KEY_BYTES);
        ByteBuffer value = ByteBuffer.allocateDirect(Row.MAX_KEY_BYTES);
        try (Txn<ByteBuffer> txn = now.env.txnWrite()) {
            for (Row row : sorted) {
                key.clear().put(row.key()).flip();
                if (row.value().length == 0) {
                    now.rows.delete(txn, key);
                } else {
                    value = value.capacity() < row.value().length
                            ? ByteBuffer.allocateDirect(2 * row.value().length)
                            : value;
                    now.rows.put(txn, key, value.clear().put(row.value()).flip());
                }
            }
            now.about.put(txn, direct(POSITION), direct(Cbor.encode(next)));
            txn.commit();
        }
    }

    @Override
    public synchronized TableDisk.Block read(long offset) throws IOException {
        Path file = file().orElseThrow(() -> new IOException("the table " + table + " has no file"));
        try (InputStream in = Files.newInputStream(file)) {
            long size = Files.size(file);
            byte[] bytes = new byte[(int) Math.max(0, Math.min(BLOCK_BYTES, size - offset))];
            in.skipNBytes(Math.min(offset, size));
            in.readNBytes(bytes, 0, bytes.length);
            return new TableDisk.Block(table, position, offset, size, bytes);
        }
    }

    /** Waits for the reads under way. Later ones find nothing. */
    synchronized void close() {
        Open now = open;
        if (!closed && now != null) {
            closed = true;
            for (Reader reader : readers) {
                while (!reader.taken.compareAndSet(false, true)) {
                    Thread.onSpinWait();
                }
                Optional.ofNullable(reader.txn).ifPresent(Txn::close);
            }
            now.env.close();
        }
        closed = true;
    }
}
