package io.weir.node.log;

import io.weir.node.support.DamagedException;
import io.weir.node.support.Folders;
import io.weir.node.support.PrivateFiles;
import io.weir.node.support.Quarantine;
import io.weir.node.support.Worker;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A folder with an entry {@code TABLE.NUMBER} for each base. The folder and its threads exist only once there is such an entry. Thread-safe. */
public final class TableFiles implements TableDisk {
    private static final Pattern NAME = Pattern.compile("(.+)\\.([0-9]{1,18})");

    private static final long MIN_BACKLOG_BYTES = 24L << 20;
    private static final Logger LOG = LoggerFactory.getLogger(TableFiles.class);

    /** Of all that a start deletes. */
    private static final String UNFINISHED = "unfinished-";

    private final Path folder;
    private final int memoryBytes;
    private final Quarantine quarantine;
    private final Worker worker = new Worker("weir-tables");
    private final Worker reader = new Worker("weir-table-reader");
    private final StoredBase.Owner owner = new Owner();
    private final Loans loans;
    private final AtomicLong lastNumber = new AtomicLong();
    private final List<StoredBase> bases = new CopyOnWriteArrayList<>();

    /** Received, and not in use yet. */
    private final List<StoredBase> fetched = new CopyOnWriteArrayList<>();

    /** The files of LMDB that {@link #openUnchanged} has found. */
    private final List<Base> unconverted = new CopyOnWriteArrayList<>();

    private final List<StoredBase> deleted = new CopyOnWriteArrayList<>();
    private final Map<Path, String> damaged = new ConcurrentSkipListMap<>();
    private volatile Runnable onDamage = () -> {};

    /** @param folder in the data directory of the quarantine */
    public TableFiles(Path folder, int memoryBytes, Quarantine quarantine) {
        this.memoryBytes = memoryBytes;
        this.folder = folder;
        this.quarantine = quarantine;
        loans = new Loans(folder.resolve(UNFINISHED + "loans"));
    }

    @Override
    public int memoryBytes() {
        return memoryBytes;
    }

    /** Merging more often does not shorten the time for which a node serves with a full disk. */
    @Override
    public long maxBacklogBytes() {
        return Math.max(TableDisk.super.maxBacklogBytes(), MIN_BACKLOG_BYTES);
    }

    @Override
    public Executor worker() {
        return worker.executor();
    }

    @Override
    public Executor reader() {
        return reader.executor();
    }

    @Override
    public void open() throws IOException {
        for (Path file : Folders.list(folder)) {
            if (file.getFileName().toString().matches(UNFINISHED + ".*|arriving")) {
                Folders.delete(file);
            }
        }
        openBases(this::convert);
    }

    /** As {@link #open}, for reading only: it changes no file. */
    void openUnchanged() throws IOException {
        openBases((table, file) -> unconverted.add(LmdbConverter.read(table, file)));
    }

    private interface LmdbHandler {
        void accept(String table, Path file) throws IOException;
    }

    private void openBases(LmdbHandler lmdb) throws IOException {
        List<Path> files = files();
        files.forEach(file -> lastNumber.accumulateAndGet(Long.parseLong(nameGroup(file, 2)), Math::max));
        // If a crash has left a base in both formats, the one with checksums is found first.
        for (Path file : files.stream()
                .sorted(Comparator.comparing(one -> !Files.isDirectory(one)))
                .toList()) {
            try {
                if (Files.isDirectory(file)) {
                    RocksFile.verify(file);
                    bases.add(StoredBase.open(nameGroup(file, 1), file, owner));
                } else {
                    lmdb.accept(nameGroup(file, 1), file);
                }
            } catch (DamagedException e) {
                damaged.put(file, String.valueOf(e.getMessage()));
            }
        }
    }

    private static String nameGroup(Path file, int group) {
        return NAME.matcher(file.getFileName().toString()).replaceFirst("$" + group);
    }

    /** The old file is deleted last, so a crash or a full disk loses nothing. */
    private void convert(String table, Path file) throws IOException {
        if (!LmdbConverter.isBlank(file)) {
            Path scratch = owner.scratch();
            try {
                LmdbConverter.convert(table, file, scratch);
                bases.add(adopt(table, scratch));
            } catch (DamagedException e) {
                throw e;
            } catch (IOException e) {
                throw new IOException(file + " cannot be converted to a table with checksums: " + e.getMessage(), e);
            } finally {
                Folders.delete(scratch);
            }
            LOG.info("the table {} has checksums now", table);
        }
        LmdbConverter.delete(file);
        PrivateFiles.syncFolderOf(file);
    }

    /** Gives a complete database its final name. */
    private StoredBase adopt(String table, Path scratch) throws IOException {
        Path path = Files.move(scratch, owner.newPath(table));
        PrivateFiles.syncFolderOf(path);
        return StoredBase.open(table, path, owner);
    }

    /** Those of bases, damaged or not. */
    List<Path> files() throws IOException {
        return Folders.list(folder).stream()
                .filter(file -> NAME.matcher(file.getFileName().toString()).matches())
                .toList();
    }

    @Override
    public Optional<String> damage() {
        return damaged.values().stream().findFirst();
    }

    private static String shortName(StoredBase base) {
        return base.table().replaceAll("^~|@.*", "");
    }

    public List<String> allDamage() {
        return List.copyOf(damaged.values());
    }

    @Override
    public void onDamage(Runnable listener) {
        onDamage = listener;
    }

    @Override
    public void setDamagedAside() throws IOException {
        if (!damaged.isEmpty()) {
            List<Path> files = List.copyOf(damaged.keySet());
            setAside(String.join("; ", damaged.values()), files, List.of());
        }
    }

    /** @param copied see {@link Quarantine#keep} */
    void setAside(String reason, List<Path> files, List<Path> copied) throws IOException {
        List<StoredBase> affected = bases.stream()
                .filter(base -> base.path().filter(files::contains).isPresent())
                .toList();
        bases.removeAll(affected);
        fetched.removeAll(affected);
        deleted.addAll(affected);
        affected.forEach(StoredBase::retire);
        quarantine.keep(reason, files, copied);
        files.forEach(damaged::remove);
    }

    /** Reads all bases. The listener hears of their damage. Blocks. */
    public void verify() throws IOException {
        for (StoredBase base : bases) {
            try {
                base.verify();
            } catch (IOException e) {
                if (!(e instanceof DamagedException) && bases.contains(base)) {
                    throw e;
                }
            }
        }
    }

    /** What the files take, by table. The tables of periods count together. Blocks. */
    public Map<String, Long> bytes() {
        Map<String, Long> all = new TreeMap<>();
        bases.forEach(
                base -> base.path().ifPresent(path -> all.merge(shortName(base), Folders.bytes(path), Long::sum)));
        return all;
    }

    @Override
    public List<Base> bases() {
        return Stream.<Base>concat(bases.stream(), unconverted.stream()).toList();
    }

    @Override
    public Base create(String table) {
        return new StoredBase(table, owner);
    }

    @Override
    public Block lend(Base base, Frame.Fetch fetch) throws IOException {
        StoredBase stored = (StoredBase) base;
        if (!bases.contains(stored)
                || stored.path().filter(damaged::containsKey).isPresent()) {
            throw new IOException("the table " + base.table() + " has no intact file");
        }
        return loans.read(stored, fetch);
    }

    @Override
    public void endLoans() throws IOException {
        loans.endAll();
    }

    @Override
    public void receive(Block block) throws IOException {
        // A small table can arrive between the blocks of a large one.
        Path arriving = folder.resolve(UNFINISHED + (block.isWhole() ? "small" : "arriving"));
        if (block.offset() == 0) {
            PrivateFiles.createFolder(folder);
            PrivateFiles.replace(arriving);
        }
        boolean more = false;
        try {
            try (FileChannel file = FileChannel.open(arriving, StandardOpenOption.APPEND)) {
                PrivateFiles.write(file, ByteBuffer.wrap(block.bytes()));
                more = block.end() < block.size();
            }
            if (!more) {
                add(unpack(block, arriving));
            }
        } finally {
            if (!more) {
                Files.deleteIfExists(arriving);
            }
        }
    }

    private StoredBase unpack(Block last, Path arrived) throws IOException {
        String table = last.table();
        Path scratch = owner.scratch();
        try (InputStream in = new BufferedInputStream(Files.newInputStream(arrived))) {
            Optional<Parcel.Head> head = Parcel.Head.read(in);
            Position found;
            if (head.isEmpty()) {
                found = LmdbConverter.convert(table, arrived, scratch);
            } else if (head.get().after().equals(Position.NONE)) {
                Parcel.unpack(head.get(), in, scratch);
                found = RocksFile.verify(scratch);
            } else {
                found = advance(table, head.get().after(), in, scratch);
            }
            if (!found.equals(last.position())) {
                throw new DamagedException("what has arrived of the table " + table + " is incomplete");
            }
            return adopt(table, scratch);
        } finally {
            Folders.delete(scratch);
        }
    }

    /** The earlier base may be in use, so the merges go into a copy of it. */
    private Position advance(String table, Position after, InputStream merges, Path copy) throws IOException {
        bases.stream()
                .filter(base -> base.table().equals(table) && base.position().equals(after))
                .findFirst()
                .orElseThrow(() -> new IOException("the table " + table + " has changed while it was fetched"))
                .copyUnverified(copy);
        RocksFile file = RocksFile.open(table, copy, true);
        try {
            Parcel.apply(merges, file);
            return file.position();
        } finally {
            file.close();
        }
    }

    @Override
    public Optional<Position> newest(String table) {
        // The latest to arrive comes last.
        return bases.stream()
                .filter(base -> base.table().equals(table))
                .reduce((_, later) -> later)
                .map(StoredBase::position);
    }

    private void add(StoredBase base) {
        // A node that is behind fetches again and again. The last one may be about to be used.
        List<StoredBase> earlier =
                fetched.stream().filter(one -> one.table().equals(base.table())).toList();
        earlier.stream().limit(Math.max(0, earlier.size() - 1)).forEach(this::delete);
        fetched.add(base);
        bases.add(base);
    }

    @Override
    public void retain(Collection<Base> used) {
        List<StoredBase> closing = List.copyOf(deleted);
        List<StoredBase> unused =
                bases.stream().filter(base -> !used.contains(base)).toList();
        deleted.removeAll(closing);
        bases.removeAll(unused);
        fetched.clear();
        if (!closing.isEmpty() || !unused.isEmpty()) {
            worker().execute(() -> {
                closing.forEach(StoredBase::close);
                unused.forEach(this::delete);
            });
        }
    }

    /** It loses its name first, so that a crash leaves no half of it. */
    private void delete(StoredBase base) {
        bases.remove(base);
        fetched.remove(base);
        deleted.add(base);
        base.retire();
        base.path().ifPresent(file -> {
            try {
                Folders.delete(Files.move(file, owner.scratch()));
                damaged.remove(file);
            } catch (IOException e) {
                LOG.warn("{} cannot be deleted: {}", file, e.getMessage());
            }
        });
    }

    /** Blocks. Later reads fail. */
    public void close() {
        reader.stop();
        worker.stop();
        Stream.concat(bases.stream(), deleted.stream()).forEach(StoredBase::close);
    }

    /** Call instead of {@link #open}. */
    void deleteAll() throws IOException {
        Folders.delete(folder);
    }

    @Override
    public String toString() {
        return folder.toString();
    }

    private final class Owner implements StoredBase.Owner {
        private final AtomicLong scratches = new AtomicLong();

        @Override
        public Path newPath(String table) {
            return folder.resolve(table + "." + lastNumber.incrementAndGet());
        }

        @Override
        public Path scratch() throws IOException {
            PrivateFiles.createFolder(folder);
            return folder.resolve(UNFINISHED + scratches.incrementAndGet());
        }

        @Override
        public void created(StoredBase base) {
            bases.add(base);
        }

        @Override
        public void damaged(StoredBase base, DamagedException damage) {
            Optional<Path> file = base.path().filter(_ -> bases.contains(base));
            if (file.isPresent() && damaged.putIfAbsent(file.get(), String.valueOf(damage.getMessage())) == null) {
                onDamage.run();
            }
        }

        @Override
        public void later(Runnable task) {
            try {
                worker().execute(task);
            } catch (RejectedExecutionException stopped) {
                task.run();
            }
        }
    }
}
