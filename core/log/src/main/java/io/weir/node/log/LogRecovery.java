package io.weir.node.log;

import io.weir.node.support.DamagedException;
import io.weir.node.support.Folders;
import io.weir.node.support.PrivateFiles;
import io.weir.node.support.Quarantine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;

/** Makes a new log, with one voter, of what can still be read of a damaged one. The node must be stopped. Blocks. */
public final class LogRecovery {
    /** No snapshot has layers of this history, so all of them apply to the recovered bases. */
    private static final History RECOVERED = new History("recovered", 0);

    private static final int BYTES_OF_A_PIECE = 8 << 20;

    private final FileDisk source;
    private final FileDisk target;
    private final List<String> losses = new ArrayList<>();

    /**
     * @param losses one sentence each; empty if all that was acknowledged is there
     * @param kept the folder with the former files
     */
    public record Result(List<String> losses, Path kept) {}

    private LogRecovery(FileDisk source, FileDisk target) {
        this.source = source;
        this.target = target;
    }

    /** Supplies what the node has outside of the log. */
    public interface Amendment {
        /** @param sets the recovered entries of each set, by id */
        List<Change> of(Function<String, Map<String, String>> sets);
    }

    /**
     * Whether other voters had all entries of this log, so that the node repairs itself when it starts. {@link LogStore} decides alike.
     *
     * @param remembersCluster see {@link LogHost#rememberedCluster}
     */
    public static boolean hasOtherVoters(Path dataDir, boolean remembersCluster) throws IOException {
        return LogFile.salvage(new FileDisk(dataDir), _ -> {}).hadOtherVoters(remembersCluster);
    }

    /** Whether any entry of the log can be read. A node that has set its log aside has none until a majority admits it. */
    public static boolean hasEntries(Path dataDir) throws IOException {
        return LogFile.salvage(new FileDisk(dataDir), _ -> {}).lastIndex() > 0;
    }

    /**
     * @param from has the damaged files: the data directory, or a folder of its {@link Quarantine}
     * @param name of the node, if the log has lost that
     */
    public static Result run(Path from, Path dataDir, String name, long nowMillis, Amendment amendment)
            throws IOException {
        Path scratch = dataDir.resolve("recovering");
        Folders.delete(scratch);
        PrivateFiles.createFolder(scratch);
        LogRecovery recovery = new LogRecovery(new FileDisk(from), new FileDisk(scratch));
        try {
            recovery.build(
                    LogFile.salvage(new FileDisk(dataDir), _ -> {}).identity().history(), name, nowMillis, amendment);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } finally {
            recovery.source.tables().close();
            recovery.target.tables().close();
        }
        // The former mark stays until the end, so a node that is started after an interruption refuses to run.
        List<Path> own = new FileDisk(dataDir).paths();
        Path kept = new Quarantine(dataDir)
                .keep(
                        "weir recover has replaced the log"
                                + (recovery.losses.isEmpty() ? "" : ": " + String.join("; ", recovery.losses)),
                        own.subList(0, 1),
                        own.subList(1, own.size()));
        PrivateFiles.createFolder(dataDir.resolve("log"));
        for (int i = 0; i < own.size(); i++) {
            if (Files.exists(recovery.target.paths().get(i))) {
                Files.move(recovery.target.paths().get(i), own.get(i), StandardCopyOption.ATOMIC_MOVE);
                PrivateFiles.syncFolderOf(own.get(i));
            }
        }
        Folders.delete(scratch);
        return new Result(List.copyOf(recovery.losses), kept);
    }

    /** @param current that of the log in the data directory. If the damaged one has lost its own, the other nodes still know this one */
    private void build(History current, String name, long nowMillis, Amendment amendment) throws IOException {
        List<Long> gaps = new ArrayList<>();
        LogFile remains = LogFile.salvage(source, gaps::add);
        List<RaftWire.Chunk> chunks = remains.snapshot();
        noteLossesOfLog(remains, gaps);
        source.tables().openUnchanged();

        Map<String, Position> bases = new HashMap<>();
        for (Map.Entry<String, Position> table : namedTables(chunks).entrySet()) {
            Copy copy = new Copy(target.tables().create(table.getKey()));
            copyRows(table.getKey(), table.getValue(), copy);
            bases.put(table.getKey(), copy.finish());
        }
        List<LogState.Piece> pieces = new ArrayList<>(chunks.stream()
                .map(RaftWire.Chunk::piece)
                .map(piece -> new LogState.Piece(
                        piece.index(),
                        piece.sessions(),
                        piece.unfinished(),
                        piece.entries(),
                        new Tables.Saved(bases, piece.saved().slices())))
                .toList());
        pieces.add(new LogState.Piece(0, List.of(), List.of(), List.of(), new Tables.Saved(bases, List.of())));
        History former = remains.identity().history();
        History ofCluster = former.exists() ? former : current;
        History next = ofCluster.exists()
                ? new History(ofCluster.cluster(), Math.max(ofCluster.epoch() + 1, nowMillis))
                : new History(UUID.randomUUID().toString(), 0);
        LogState state =
                remains.replayOn(LogState.restore(former, target.tables(), 0, pieces, remains.snapshotIndex()));
        amendment.of(state.entries()::set).forEach(state.entries()::apply);
        String known = remains.identity().self().name();
        LogFile.found(
                target,
                next,
                new VoterId(UUID.randomUUID().toString(), known.isEmpty() ? name : known),
                state.founding());
    }

    private void noteLossesOfLog(LogFile remains, List<Long> gaps) throws IOException {
        List<RaftWire.Chunk> chunks = remains.snapshot();
        Optional<SyncMark> mark = SyncMark.ifIntact(source);
        if (chunks.isEmpty() || chunks.size() < chunks.getFirst().count()) {
            losses.add(
                    (chunks.isEmpty() ? "the snapshot" : "a part of the snapshot")
                            + " of the log is lost, and with it perhaps the configuration, revocations, tokens, certificates and recent changes of tables");
        }
        if (!gaps.isEmpty() || mark.isPresent() && mark.get().length() > source.size()) {
            losses.add("changes that were acknowledged may be lost, because the log cannot be read at byte "
                    + (gaps.isEmpty() ? source.size() : gaps.getFirst()));
        } else if (mark.isEmpty() || mark.get().generation() != remains.generation()) {
            losses.add("it is not known whether the log has its last changes");
        }
    }

    /** Without a snapshot, all that have files. */
    private Map<String, Position> namedTables(List<RaftWire.Chunk> chunks) throws IOException {
        Map<String, Position> named = new TreeMap<>();
        if (!chunks.isEmpty()) {
            named.putAll(chunks.getFirst().piece().saved().bases());
            named.values().removeIf(Position.NONE::equals);
        } else {
            source.tables().files().forEach(file -> named.put(tableOf(file), Position.NONE));
        }
        return named;
    }

    private static String tableOf(Path file) {
        String name = file.getFileName().toString();
        return name.substring(0, name.lastIndexOf('.'));
    }

    private void copyRows(String table, Position named, Copy copy) throws IOException {
        Optional<TableDisk.Base> intact = source.tables().bases().stream()
                .filter(base -> base.table().equals(table))
                .max(Comparator.comparing(
                                (TableDisk.Base base) -> base.position().includes(named))
                        .thenComparingLong(base -> base.position().index()));
        if (intact.isPresent()) {
            new LayeredTable(intact.get(), intact.get()).forEach(copy::add);
            if (!named.equals(Position.NONE) && !intact.get().position().includes(named)) {
                losses.add("the table " + table + " lacks its later changes");
            }
            return;
        }
        Optional<Path> damaged = source.tables().files().stream()
                .filter(file -> tableOf(file).equals(table) && Files.isDirectory(file))
                .findFirst();
        try {
            int gaps = RocksFile.salvage(damaged.orElseThrow(() -> new DamagedException("it has no file")), copy::add);
            losses.add("the table " + table + " is damaged in " + Math.max(1, gaps) + (gaps > 1 ? " places" : " place")
                    + "; " + copy.rows + " of its rows could be read");
        } catch (DamagedException _) {
            losses.add("the table " + table + " is lost, apart from its recent changes");
        }
    }

    /** Takes rows in any order. */
    private static final class Copy {
        private final TableDisk.Base base;
        private final NavigableMap<byte[], Row> piece = new TreeMap<>(Arrays::compareUnsigned);
        private long bytes;
        private long rows;

        Copy(TableDisk.Base base) {
            this.base = base;
        }

        void add(Row row) {
            rows += piece.put(row.key(), row) == null ? 1 : 0;
            bytes += row.key().length + row.value().length + 100;
            if (bytes > BYTES_OF_A_PIECE) {
                finish();
            }
        }

        Position finish() {
            try {
                base.merge(
                        List.copyOf(piece.values()),
                        new Position(RECOVERED, base.position().index() + 1));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            piece.clear();
            bytes = 0;
            return base.position();
        }
    }
}
