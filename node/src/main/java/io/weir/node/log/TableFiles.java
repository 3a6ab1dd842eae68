package io.weir.node.log;

import io.weir.node.support.PrivateFiles;
import io.weir.node.support.Worker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A folder with a file {@code TABLE.NUMBER} for each base. The folder and its thread exist only once there is such a file. Thread-safe. */
public final class TableFiles implements TableDisk {
    private static final Logger LOG = LoggerFactory.getLogger(TableFiles.class);

    private static final Pattern NAME = Pattern.compile("(.+)\\.([0-9]{1,18})");

    private final Path folder;
    private final int memoryBytes;
    private final Worker worker = new Worker("weir-tables");
    private final AtomicLong lastNumber = new AtomicLong();
    private final List<LmdbBase> bases = new CopyOnWriteArrayList<>();
    /** Received, and not in use yet. */
    private final List<LmdbBase> fetched = new CopyOnWriteArrayList<>();

    private final List<LmdbBase> deleted = new CopyOnWriteArrayList<>();

    public TableFiles(Path folder, int memoryBytes) {
        this.memoryBytes = memoryBytes;
        this.folder = folder;
    }

    @Override
    public int memoryBytes() {
        return memoryBytes;
    }

    @Override
    public Executor worker() {
        return worker.executor();
    }

    @Override
    public void open() throws IOException {
        for (Path file : files()) {
            Matcher name = NAME.matcher(file.getFileName().toString());
            if (name.matches()) {
                lastNumber.accumulateAndGet(Long.parseLong(name.group(2)), Math::max);
                try {
                    bases.add(LmdbBase.open(name.group(1), file));
                } catch (IOException e) { // whoever needs it reports that it is missing
                    LOG.warn("a table cannot be read: {}", e.getMessage());
                }
            }
        }
        Files.deleteIfExists(arriving());
    }

    private List<Path> files() throws IOException {
        if (Files.notExists(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.toList();
        }
    }

    private Path arriving() {
        return folder.resolve("arriving");
    }

    private Path newFile(String table) {
        return folder.resolve(table + "." + lastNumber.incrementAndGet());
    }

    @Override
    public List<Base> bases() {
        return List.copyOf(bases);
    }

    @Override
    public Base create(String table) {
        return new LmdbBase(table, created -> {
            bases.add(created);
            return newFile(table);
        });
    }

    @Override
    public void receive(Block block) throws IOException {
        if (block.offset() == 0) {
            PrivateFiles.createFolder(folder);
            PrivateFiles.replace(arriving());
        }
        try (FileChannel file = FileChannel.open(arriving(), StandardOpenOption.APPEND)) {
            PrivateFiles.write(file, ByteBuffer.wrap(block.bytes()));
            if (block.end() < block.size()) {
                return;
            }
            file.force(false);
        } catch (IOException e) {
            Files.deleteIfExists(arriving());
            throw e;
        }
        Path file = Files.move(arriving(), newFile(block.table()), StandardCopyOption.ATOMIC_MOVE);
        PrivateFiles.syncFolderOf(file);
        // A node that is too slow for the changes fetches again and again. The last one may be about to be used.
        List<LmdbBase> earlier = fetched.stream()
                .filter(base -> base.table().equals(block.table()))
                .toList();
        earlier.stream().limit(Math.max(0, earlier.size() - 1)).forEach(this::delete);
        LmdbBase base = LmdbBase.open(block.table(), file);
        fetched.add(base);
        bases.add(base);
    }

    @Override
    public void retain(Collection<Base> used) {
        List<LmdbBase> closing = List.copyOf(deleted);
        List<LmdbBase> unused =
                bases.stream().filter(base -> !used.contains(base)).toList();
        deleted.removeAll(closing);
        bases.removeAll(unused);
        fetched.clear();
        if (!closing.isEmpty() || !unused.isEmpty()) {
            worker().execute(() -> {
                closing.forEach(LmdbBase::close);
                unused.forEach(this::delete);
            });
        }
    }

    private void delete(LmdbBase base) {
        bases.remove(base);
        fetched.remove(base);
        deleted.add(base);
        base.file().ifPresent(file -> {
            try {
                Files.deleteIfExists(file);
                Files.deleteIfExists(LmdbBase.lockOf(file));
            } catch (IOException e) {
                LOG.warn("{} cannot be deleted: {}", file, e.getMessage());
            }
        });
    }

    /** Blocks. Later reads find nothing. */
    public void close() {
        worker.stop();
        Stream.concat(bases.stream(), deleted.stream()).forEach(LmdbBase::close);
    }

    /** Call instead of {@link #open}. */
    void deleteAll() throws IOException {
        for (Path file : files()) {
            Files.delete(file);
        }
    }

    @Override
    public String toString() {
        return folder.toString();
    }
}
