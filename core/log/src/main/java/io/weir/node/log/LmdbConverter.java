package io.weir.node.log;

import io.weir.node.support.DamagedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.GetOp;
import org.lmdbjava.LmdbException;
import org.lmdbjava.Txn;

/**
 * Reads a table that is one file of LMDB, without checksums. Release 0.4.0 stores all tables so. Releases 0.5.0 and 0.6.0 may have kept
 * such files. All methods block.
 */
final class LmdbConverter {
    /** Only reserves addresses. No table is larger. */
    private static final long MAX_BYTES = 16L << 30;

    /** No command can have a larger value. */
    private static final int MAX_VALUE_BYTES = 32 << 20;

    private static final int PIECE_BYTES = 8 << 20;
    private static final int PAGE_ROWS = 1_000;
    private static final String ROWS = "rows";
    private static final String ABOUT = "about";
    private static final byte[] POSITION_KEY = {1};

    private LmdbConverter() {}

    /** For commands that must not change a data directory. The result needs no closing, and rejects merges. */
    static TableDisk.Base read(String table, Path file) throws IOException {
        if (Files.size(file) == 0) {
            throw damaged(file, "it is empty");
        }
        return new LmdbFile(table, file, position(file));
    }

    /** Whether nothing was ever stored in the file. Release 0.4.0 leaves such a file if it crashes before the first merge. */
    static boolean isBlank(Path file) throws IOException {
        return Files.size(file) == 0
                || position(file).equals(Position.NONE)
                        && scan(file, Row.NONE, 1).isEmpty();
    }

    /** Copies the rows and the position into a new {@link RocksFile}, and returns the position. */
    static Position convert(String table, Path file, Path absent) throws IOException {
        Position position = read(table, file).position();
        if (position.equals(Position.NONE)) {
            throw damaged(file, "it has no position");
        }
        RocksFile target = RocksFile.open(table, absent, true);
        try {
            List<Row> piece = new ArrayList<>();
            long bytes = 0;
            for (List<Row> page = scan(file, Row.NONE, PAGE_ROWS);
                    !page.isEmpty();
                    page = scan(file, page.getLast().nextKey(), PAGE_ROWS)) {
                piece.addAll(page);
                bytes += page.stream()
                        .mapToLong(row -> row.key().length + row.value().length + 64)
                        .sum();
                if (bytes > PIECE_BYTES) {
                    target.merge(piece, position);
                    piece.clear();
                    bytes = 0;
                }
            }
            target.merge(piece, position);
            return position;
        } finally {
            target.close();
        }
    }

    /** Also deletes the lock file that the earlier release has kept beside it. */
    static void delete(Path file) throws IOException {
        Files.deleteIfExists(file.resolveSibling(file.getFileName() + "-lock"));
        Files.delete(file);
    }

    private record LmdbFile(String table, Path file, Position position) implements TableDisk.Base, TableDisk.Fixed {
        @Override
        public byte[] get(byte[] key) {
            List<Row> first = scan(key, 1);
            return first.isEmpty() || !Arrays.equals(first.getFirst().key(), key)
                    ? Row.NONE
                    : first.getFirst().value();
        }

        @Override
        public List<Row> scan(byte[] from, int limit) {
            try {
                return LmdbConverter.scan(file, from, limit);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void merge(List<Row> sorted, Position next) throws IOException {
            throw new IOException(file + " is open only for reading");
        }

        @Override
        public TableDisk.Fixed fix() {
            return this;
        }

        @Override
        public void close() {}
    }

    private static Position position(Path file) throws IOException {
        byte[] stored = query(file, ABOUT, Row.NONE, (about, txn) -> bytes(file, about.get(txn, direct(POSITION_KEY))));
        try {
            return stored.length == 0 ? Position.NONE : Cbor.decode(stored, Position.class);
        } catch (UncheckedIOException _) {
            throw damaged(file, "its position cannot be read");
        }
    }

    private static List<Row> scan(Path file, byte[] from, int limit) throws IOException {
        return query(file, ROWS, List.of(), (rows, txn) -> {
            try (Cursor<ByteBuffer> cursor = rows.openCursor(txn)) {
                List<Row> found = new ArrayList<>();
                byte[] lowest = from;
                boolean more = from.length == 0 ? cursor.first() : cursor.get(direct(from), GetOp.MDB_SET_RANGE);
                for (; more && found.size() < limit; more = cursor.next()) {
                    Row row = new Row(bytes(file, cursor.key()), bytes(file, cursor.val()));
                    if (row.key().length == 0 || Arrays.compareUnsigned(row.key(), lowest) < 0) {
                        throw damaged(file, "its keys are out of order");
                    }
                    found.add(row);
                    lowest = row.nextKey();
                }
                return found;
            }
        });
    }

    private interface Query<T> {
        T run(Dbi<ByteBuffer> database, Txn<ByteBuffer> txn) throws IOException;
    }

    /**
     * Maps the file for one query. No process writes to it, so it needs no lock.
     *
     * @param ifAbsent the result if the file has no database of that name
     */
    private static <T> T query(Path file, String name, T ifAbsent, Query<T> query) throws IOException {
        try (Env<ByteBuffer> env = Env.builder()
                .mapSize(MAX_BYTES)
                .maxDbs(2)
                .flags(EnvFlags.MDB_NOSUBDIR, EnvFlags.MDB_NOTLS, EnvFlags.MDB_RDONLY_ENV, EnvFlags.MDB_NOLOCK)
                .open(file)) {
            // Reading a page beyond the end would end the process.
            if (Files.size(file) < (env.info().lastPageNumber + 1) * env.stat().pageSize) {
                throw damaged(file, "its end is missing");
            }
            byte[] encoded = name.getBytes(StandardCharsets.US_ASCII);
            if (env.dbiNames().stream().noneMatch(stored -> Arrays.equals(stored, encoded))) {
                return ifAbsent;
            }
            Dbi<ByteBuffer> database =
                    env.dbiBuilder().name(name).defaultComparator().open();
            try (Txn<ByteBuffer> txn = env.txnRead()) {
                return query.run(database, txn);
            }
        } catch (LmdbException e) {
            throw damaged(file, String.valueOf(e.getMessage()));
        }
    }

    private static byte[] bytes(Path file, @Nullable ByteBuffer mapped) throws DamagedException {
        if (mapped == null) {
            return Row.NONE;
        }
        if (mapped.remaining() < 0 || mapped.remaining() > MAX_VALUE_BYTES) {
            throw damaged(file, "a row has an impossible length");
        }
        byte[] bytes = new byte[mapped.remaining()];
        mapped.get(0, bytes);
        return bytes;
    }

    private static ByteBuffer direct(byte[] bytes) {
        return ByteBuffer.allocateDirect(bytes.length).put(bytes).flip();
    }

    private static DamagedException damaged(Path file, String reason) {
        return new DamagedException(file + " is damaged: " + reason);
    }
}
