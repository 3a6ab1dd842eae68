package io.weir.node.log;

import io.weir.node.support.DamagedException;
import io.weir.node.support.Folders;
import io.weir.node.support.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Checkpoint;
import org.rocksdb.CompressionType;
import org.rocksdb.EnvOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;
import org.rocksdb.SstFileWriter;
import org.rocksdb.Status;
import org.rocksdb.util.StdErrLogger;

/**
 * A table as a database of RocksDB, which verifies a checksum for each block that it reads. Each merge adds one sorted file, so the
 * database needs no log of its own and no write buffer. Reads throw an {@link UncheckedIOException} if they meet damage. Thread-safe,
 * but nothing may be under way when it is closed; {@link StoredBase} sees to that.
 */
final class RocksFile implements Table {
    /** No row has the empty key. */
    private static final byte[] POSITION = {};

    private static final byte[] FIRST_KEY = {0};

    private static boolean loaded;

    private final Path folder;
    private final RocksDB db;
    private final Options options;
    private final boolean writable;

    /** Use it after {@link #load}. The objects are shared, and live as long as the process. */
    private static final class Library {
        /** The index and the filter of each file stay in memory: about 1.5 bytes a row. */
        static final Options FILTERED = options(new BlockBasedTableConfig().setFilterPolicy(new BloomFilter(10)));

        static final Options UNFILTERED = options(new BlockBasedTableConfig());

        /** Opens each file when it is needed, so that one damaged file does not hide the others. */
        static final Options LENIENT =
                new Options(UNFILTERED).setParanoidChecks(false).setMaxOpenFiles(100);

        static final ReadOptions LATEST = new ReadOptions();

        /**
         * Requests read tables, so they do without the locks of a cache. The files must not be mapped: a mapped filter is verified only
         * once, and a read error would end the process.
         */
        private static Options options(BlockBasedTableConfig blocks) {
            Options options = new Options()
                    .setCreateIfMissing(true)
                    // Part of the stored format: a later version of the library must not write what this one cannot
                    // read.
                    .setTableFormatConfig(blocks.setFormatVersion(6).setNoBlockCache(true))
                    .setCompressionType(CompressionType.NO_COMPRESSION)
                    .setMaxBytesForLevelBase(64 << 20)
                    .setTargetFileSizeBase(32 << 20)
                    .setMaxBackgroundJobs(1)
                    .setMaxFileOpeningThreads(1)
                    .setMaxManifestFileSize(1 << 20)
                    .setAllowFAllocate(false)
                    .setStatsDumpPeriodSec(0)
                    .setStatsPersistPeriodSec(0);
            options.setLogger(new StdErrLogger(InfoLogLevel.FATAL_LEVEL, ""));
            return options;
        }
    }

    /** The library's own temporary file would outlast a process that is killed. */
    private static synchronized void load() throws IOException {
        if (!loaded) {
            Path unpacked =
                    Files.createTempDirectory(Path.of(System.getProperty("java.io.tmpdir", "/tmp")), "weir-rocksdb");
            try {
                NativeLibraryLoader.getInstance().loadLibrary(unpacked.toString());
                RocksDB.loadLibrary();
            } catch (UnsatisfiedLinkError | RuntimeException e) {
                throw new IOException(
                        "RocksDB cannot be loaded (expected Linux or macOS on x86-64 or ARM): " + e.getMessage(), e);
            } finally {
                Folders.delete(unpacked);
            }
            loaded = true;
        }
    }

    private RocksFile(Path folder, RocksDB db, Options options, boolean writable) {
        this.folder = folder;
        this.db = db;
        this.options = options;
        this.writable = writable;
    }

    /** @param writable otherwise nothing in the folder changes. If so, a missing database is created */
    static RocksFile open(String table, Path folder, boolean writable) throws IOException {
        load();
        // The counts of past periods are only scanned, and would hold most of the filters.
        boolean filtered = writable || !table.startsWith(Change.UNFOLLOWED);
        if (writable) {
            PrivateFiles.createFolder(folder);
        }
        return open(folder, filtered ? Library.FILTERED : Library.UNFILTERED, writable);
    }

    private static RocksFile open(Path folder, Options options, boolean writable) throws IOException {
        RocksManifest.check(folder);
        try {
            return new RocksFile(
                    folder,
                    writable
                            ? RocksDB.open(options, folder.toString())
                            : RocksDB.openReadOnly(options, folder.toString()),
                    options,
                    writable);
        } catch (RocksDBException e) {
            throw writable ? ofWrite(folder, e) : ofOpen(folder, e);
        }
    }

    /** Reads all of a database that nothing writes to, and returns its position. */
    static Position verify(Path folder) throws IOException {
        load();
        RocksFile file = open(folder, Library.FILTERED, false);
        try {
            file.db.verifyChecksum();
            return file.position();
        } catch (RocksDBException e) {
            throw ofOpen(folder, e);
        } finally {
            file.close();
        }
    }

    /** Of a database that is open. It needs no further files, so what it cannot read is damaged. */
    private static IOException ofRead(Path folder, RocksDBException e) {
        return new DamagedException(folder + " is damaged: " + e.getMessage());
    }

    /**
     * A plain I/O error may mean that the process lacks rights, descriptors or memory. Its text follows the locale, so it counts as
     * damage only if Java cannot read a file either that it has opened.
     */
    static IOException ofOpen(Path folder, RocksDBException e) {
        Status status = e.getStatus();
        try {
            requireAccess(folder);
            if (status != null
                    && status.getCode() == Status.Code.IOError
                    && status.getSubCode() == Status.SubCode.None
                    && isReadable(folder)) {
                return new IOException(folder + " cannot be read: " + e.getMessage());
            }
        } catch (IOException denied) {
            return denied;
        }
        return ofRead(folder, e);
    }

    private static void requireAccess(Path folder) throws IOException {
        try {
            for (Path file : Folders.list(folder)) {
                FileChannel.open(file).close();
            }
        } catch (NoSuchFileException missing) {
            // That is damage, which RocksDB reports itself.
        } catch (IOException e) {
            throw new IOException(folder + " cannot be read: " + e, e);
        }
    }

    private static boolean isReadable(Path folder) throws IOException {
        for (Path file : Folders.list(folder)) {
            try (InputStream in = Files.newInputStream(file)) {
                try {
                    in.transferTo(OutputStream.nullOutputStream());
                } catch (IOException _) {
                    return false;
                }
            }
        }
        return true;
    }

    private static IOException ofWrite(Path folder, RocksDBException e) {
        return e.getStatus() != null && e.getStatus().getCode() == Status.Code.Corruption
                ? ofOpen(folder, e)
                : new IOException(e.getMessage(), e);
    }

    Path path() {
        return folder;
    }

    boolean isWritable() {
        return writable;
    }

    /** {@link Position#NONE} before the first merge. */
    Position position() throws IOException {
        try {
            byte[] stored = db.get(POSITION);
            return stored == null ? Position.NONE : Cbor.decode(stored, Position.class);
        } catch (RocksDBException e) {
            throw ofRead(folder, e);
        }
    }

    @Override
    public byte[] get(byte[] key) {
        return get(Library.LATEST, key);
    }

    private byte[] get(ReadOptions read, byte[] key) {
        try {
            byte[] value = key.length == 0 ? null : db.get(read, key);
            return value == null ? Row.NONE : value;
        } catch (RocksDBException e) {
            throw new UncheckedIOException(ofRead(folder, e));
        }
    }

    @Override
    public List<Row> scan(byte[] from, int limit) {
        return scan(Library.LATEST, from, limit);
    }

    private List<Row> scan(ReadOptions read, byte[] from, int limit) {
        try (RocksIterator rows = db.newIterator(read)) {
            List<Row> found = new ArrayList<>();
            for (rows.seek(from.length == 0 ? FIRST_KEY : from); rows.isValid() && found.size() < limit; rows.next()) {
                found.add(new Row(rows.key(), rows.value()));
            }
            rows.status();
            return found;
        } catch (RocksDBException e) {
            throw new UncheckedIOException(ofRead(folder, e));
        }
    }

    /** Never blocks. */
    TableDisk.Fixed fix() {
        Snapshot snapshot = db.getSnapshot();
        ReadOptions read = new ReadOptions().setSnapshot(snapshot);
        return new TableDisk.Fixed() {
            @Override
            public byte[] get(byte[] key) {
                return RocksFile.this.get(read, key);
            }

            @Override
            public List<Row> scan(byte[] from, int limit) {
                return RocksFile.this.scan(read, from, limit);
            }

            @Override
            public void close() {
                read.close();
                db.releaseSnapshot(snapshot);
            }
        };
    }

    /** Stores all of the rows and the position, or none. */
    void merge(List<Row> sorted, Position next) throws IOException {
        Path file = folder.resolve("incoming");
        // After a crash it can be a second name of a file that is in use.
        Files.deleteIfExists(file);
        try (EnvOptions environment = new EnvOptions();
                SstFileWriter writer = new SstFileWriter(environment, options);
                IngestExternalFileOptions ingestion = new IngestExternalFileOptions().setMoveFiles(true)) {
            writer.open(file.toString());
            writer.put(POSITION, Cbor.encode(next));
            for (Row row : sorted) {
                if (row.value().length == 0) {
                    writer.delete(row.key());
                } else {
                    writer.put(row.key(), row.value());
                }
            }
            writer.finish();
            // The writer drops the file from the page cache, and requests would read its rows from the disk.
            Files.copy(file, OutputStream.nullOutputStream());
            db.ingestExternalFile(List.of(file.toString()), ingestion);
        } catch (RocksDBException e) {
            throw ofWrite(folder, e);
        } finally {
            Files.deleteIfExists(file);
        }
    }

    /** Those with its rows. */
    List<Path> files() {
        return db.getLiveFilesMetaData().stream()
                .map(file -> folder.resolve(file.fileName().replaceFirst("^/", "")))
                .toList();
    }

    /** Makes a copy that shares the files of rows with this one. Only if it {@link #isWritable}. */
    void copyTo(Path absent) throws IOException {
        try (Checkpoint checkpoint = Checkpoint.create(db)) {
            checkpoint.createCheckpoint(absent.toString());
        } catch (RocksDBException e) {
            throw ofWrite(folder, e);
        }
    }

    /** The same for a database that nothing writes to. */
    static void link(Path folder, Path absent) throws IOException {
        PrivateFiles.createFolder(absent);
        for (Path file : Folders.list(folder)) {
            Path copy = absent.resolve(file.getFileName());
            if (!file.toString().endsWith(".sst") || !links(copy, file)) {
                try (FileChannel from = FileChannel.open(file)) {
                    PrivateFiles.replace(copy, to -> to.transferFrom(from, 0, from.size()));
                }
            }
        }
        PrivateFiles.syncFolderOf(absent.resolve("CURRENT"));
    }

    private static boolean links(Path link, Path file) {
        try {
            Files.createLink(link, file);
            return true;
        } catch (IOException | UnsupportedOperationException _) {
            return false;
        }
    }

    void endCompactions() {
        db.cancelAllBackgroundWork(true);
    }

    /** Passes on the rows that can still be read, in no order, and returns the number of gaps between them. */
    static int salvage(Path folder, Consumer<Row> to) throws IOException {
        load();
        requireAccess(folder); // or the rows of an intact file would count as lost
        RocksFile file = open(folder, Library.LENIENT, false);
        try {
            int gaps = 0;
            byte[] last = POSITION;
            for (byte[] from = FIRST_KEY; from.length > 0; gaps++) {
                try (RocksIterator rows = file.db.newIterator(Library.LATEST)) {
                    for (rows.seekForPrev(from);
                            rows.isValid() && Arrays.compareUnsigned(rows.key(), last) > 0;
                            rows.prev()) {
                        to.accept(new Row(rows.key(), rows.value()));
                    }
                }
                try (RocksIterator rows = file.db.newIterator(Library.LATEST)) {
                    last = from;
                    for (rows.seek(from); rows.isValid(); rows.next()) {
                        last = rows.key();
                        to.accept(new Row(last, rows.value()));
                    }
                    rows.status();
                    return gaps;
                } catch (RocksDBException _) {
                    from = file.readableAfter(last);
                }
            }
            return gaps;
        } finally {
            file.close();
        }
    }

    /** Tries keys ever further away. Empty if none can be found. */
    private byte[] readableAfter(byte[] key) {
        for (int length = key.length; length > 0; length--) {
            byte[] candidate = Arrays.copyOf(key, length);
            while (++candidate[length - 1] != 0) {
                try (RocksIterator rows = db.newIterator(Library.LATEST)) {
                    rows.seek(candidate);
                    rows.status();
                    return candidate;
                } catch (RocksDBException stillDamaged) {
                    // The next candidate is further away.
                }
            }
        }
        return Row.NONE;
    }

    void close() {
        db.close();
    }
}
