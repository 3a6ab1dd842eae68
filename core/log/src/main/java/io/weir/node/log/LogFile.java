package io.weir.node.log;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.microraft.model.RaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStore;
import io.microraft.persistence.RestoredRaftState;
import io.weir.node.support.DamagedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a voter has on disk: its identity, a snapshot, and the entries after it. Each sync appends one record, so only the last record
 * can be incomplete, and a {@link SyncMark} tells that from a loss. A new snapshot replaces the file. Confined to one thread.
 */
final class LogFile implements RaftStore {
    private static final int FORMAT = 1;
    private static final Logger LOG = LoggerFactory.getLogger(LogFile.class);
    private static final int SCAN_BYTES = 1 << 20;

    private final LogDisk disk;
    private final NavigableMap<Long, RaftWire.Entry> entries = new TreeMap<>();

    /** The chunks of incomplete snapshots, by index and number. The node may take its own while one of the leader arrives. */
    private final NavigableMap<Long, Map<Integer, RaftWire.Chunk>> arriving = new TreeMap<>();

    private final List<Write> unsynced = new ArrayList<>();
    private Identity identity;
    private Term term = new Term(0, null);
    private List<RaftWire.Chunk> snapshot = List.of();
    private @Nullable Group latest;
    /** See {@link SyncMark}; 0 for a file of release 0.4.0, which has no mark. */
    private long generation;

    /** Where the records that were appended begin; 0 if the file ends before that. */
    private long snapshotEnd;

    private long size;
    private long stored;
    private long storedSnapshot;
    private Consumer<IOException> onFailure = _ -> {};

    /**
     * @param contact the group to assume until the log says better; empty until a leader has admitted this node
     * @param damage why the node has given up its former log, if that was damaged
     */
    record Identity(
            int format,
            History history,
            VoterId self,
            Group contact,
            @JsonSetter(nulls = Nulls.AS_EMPTY) String damage) {
        Identity(History history, VoterId self, Group contact) {
            this(history, self, contact, "");
        }

        Identity(History history, VoterId self, Group contact, String damage) {
            this(FORMAT, history, self, contact, damage);
        }
    }

    private record Term(int number, @Nullable VoterId vote) {}

    /** Has one of its parts. The generation comes with the identity. */
    private record Write(
            @Nullable Identity identity,
            @Nullable Term term,
            RaftWire.@Nullable Chunk chunk,
            RaftWire.@Nullable Entry entry,
            long dropFrom,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) long generation) {
        static Write of(Term term) {
            return new Write(null, term, null, null, 0, 0);
        }

        static Write of(RaftWire.Chunk chunk) {
            return new Write(null, null, chunk, null, 0, 0);
        }

        static Write of(RaftWire.Entry entry) {
            return new Write(null, null, null, entry, 0, 0);
        }
    }

    private LogFile(LogDisk disk, Identity identity) {
        this.disk = disk;
        this.identity = identity;
    }

    /** Replaces the file by an empty log. */
    static LogFile create(LogDisk disk, Identity identity) throws IOException {
        LogFile file = new LogFile(disk, identity);
        file.rewrite();
        return file;
    }

    /** Replaces the file by a log with this snapshot and one voter. */
    static LogFile found(LogDisk disk, History history, VoterId self, List<LogState.Piece> pieces) throws IOException {
        LogFile file = new LogFile(disk, new Identity(history, self, Group.of(0, self)));

        file.term = new Term(1, null);
        file.snapshot = IntStream.range(0, pieces.size())
                .mapToObj(number ->
                        new RaftWire.Chunk(1, 1, number, pieces.size(), Group.of(1, self), pieces.get(number)))
                .toList();
        file.rewrite();
        return file;
    }

    /**
     * Drops a last record that was never acknowledged. Empty for a node that has had no log. Call after the tables have been opened.
     *
     * @throws DamagedException and changes nothing
     */
    static Optional<LogFile> open(LogDisk disk) throws IOException {
        if (!disk.exists()) {
            return Optional.empty();
        }
        LogFile file = read(disk);
        file.requireTables();
        if (file.size < disk.size()) {
            LOG.warn(
                    "the last {} bytes of {} are cut off. Their write was interrupted, and has not been acknowledged. {}",
                    disk.size() - file.size,
                    disk,
                    keepEnd(disk, file.size));
        }
        // Also syncs what a killed process has left in the cache of the system.
        disk.truncate(file.size);
        if (file.generation > 0 && !SyncMark.read(disk).equals(Optional.of(file.mark()))) {
            file.mark().write(disk);
        }
        file.stored = file.lastIndex();
        file.storedSnapshot = file.snapshotIndex();
        return Optional.of(file);
    }

    private static String keepEnd(LogDisk disk, long offset) {
        try {
            return "They are kept in " + disk.keepEnd(offset);
        } catch (IOException e) {
            return "They cannot be kept: " + e.getMessage();
        }
    }

    /** Verifies the file against its mark, and changes nothing. */
    static LogFile read(LogDisk disk) throws IOException {
        if (disk.size() == 0) {
            throw new DamagedException(disk + " is missing or empty");
        }
        LogFile file = unread(disk);
        file.readOn();
        if (file.snapshotEnd == 0 || nextRecord(disk, file.size) >= 0) {
            throw new DamagedException(disk + " is damaged at byte " + file.size);
        }
        if (file.generation > 0) {
            file.compare(SyncMark.read(disk));
        }
        return file;
    }

    private static LogFile unread(LogDisk disk) {
        return new LogFile(disk, new Identity(History.NONE, new VoterId("", ""), Group.NONE));
    }

    private void readOn() throws IOException {
        for (byte[] record = record(disk, size); record != null; record = record(disk, size)) {
            Write[] writes = Cbor.decode(record, Write[].class);
            for (Write write : writes) {
                replay(write);
            }
            size += Records.HEADER_BYTES + record.length;
            snapshotEnd = writes.length == 0 ? size : snapshotEnd;
        }
    }

    private void compare(Optional<SyncMark> mark) throws IOException {
        long marked = mark.map(SyncMark::generation).orElse(0L);
        long synced = mark.map(SyncMark::length).orElse(0L);
        if (generation == marked && size < synced) {
            throw new DamagedException(disk + " is damaged at byte " + size + ": " + synced + " bytes had been stored");
        } else if (generation < marked) {
            throw new DamagedException(disk + " is an old copy: " + disk.markName() + " belongs to a later one");
        } else if (generation > marked && (generation > marked + 1 || disk.size() > snapshotEnd)) {
            // Nothing is appended to a new file before it has its mark.
            throw new DamagedException(
                    disk.markName() + " is missing or an old copy, so the end of " + disk + " is not known");
        }
    }

    void requireTables() throws DamagedException {
        Optional<String> lacking = snapshot.stream()
                .findFirst()
                .flatMap(chunk -> lacking(chunk).stream().findFirst());
        if (lacking.isPresent()) {
            throw new DamagedException(tables().damage()
                    .orElse("the table " + lacking.get() + " in " + tables() + " is missing or from another time"));
        }
    }

    /**
     * What can be read of a damaged file. It can lack pieces of the snapshot, and any entries.
     *
     * @param gaps gets the offset of each place that cannot be read
     */
    static LogFile salvage(LogDisk disk, LongConsumer gaps) throws IOException {
        LogFile file = unread(disk);
        for (long offset = disk.size() == 0 ? -1 : 0; offset >= 0; offset = nextRecord(disk, file.size)) {
            file.size = offset;
            file.readOn();
            if (file.size < disk.size()) {
                gaps.accept(file.size);
            }
        }
        if (file.snapshot.isEmpty() && !file.arriving.isEmpty()) {
            file.snapshot = List.copyOf(file.arriving.lastEntry().getValue().values());
        }
        return file;
    }

    private void replay(Write write) throws IOException {
        if (write.identity() != null) {
            identity = write.identity();
            generation = write.generation();
            if (identity.format() != FORMAT) {
                throw new IOException(disk + " has format " + identity.format() + " (expected " + FORMAT
                        + "); a later release has written it");
            }
        } else if (write.term() != null) {
            term = write.term();
        } else if (write.chunk() != null) {
            collect(write.chunk());
        } else if (write.entry() != null) {
            entries.put(write.entry().index(), write.entry());
        } else {
            entries.tailMap(write.dropFrom(), true).clear();
        }
    }

    private static byte @Nullable [] record(LogDisk disk, long offset) throws IOException {
        byte[] header = disk.read(offset, Records.HEADER_BYTES);
        if (!Records.isHeader(header, 0)) {
            return null;
        }
        byte[] content = disk.read(offset + Records.HEADER_BYTES, Records.length(header));
        return Records.matches(header, content) ? content : null;
    }

    /** The offset of the first intact record after this one; -1 if there is none. */
    private static long nextRecord(LogDisk disk, long offset) throws IOException {
        for (long from = offset + 1; from < disk.size(); from += SCAN_BYTES) {
            byte[] bytes = disk.read(from, SCAN_BYTES + Records.HEADER_BYTES);
            for (int at = 0; at < bytes.length; at++) {
                if (Records.isHeader(bytes, at) && record(disk, from + at) != null) {
                    return from + at;
                }
            }
        }
        return -1;
    }

    private static byte[] record(List<Write> writes) {
        return Records.frame(Cbor.encode(writes));
    }

    /** Whether no other node has all of its entries. */
    boolean isAlone() {
        return group().voters().equals(List.of(identity.self()));
    }

    /** For what is left of a damaged file, whose mark may know more. */
    boolean hadOtherVoters(boolean remembersCluster) throws IOException {
        return !SyncMark.ifIntact(disk).map(SyncMark::alone).orElse(isAlone())
                && (remembersCluster || identity.history().exists());
    }

    private SyncMark mark() {
        return new SyncMark(generation, size, isAlone());
    }

    /** Reads the file again. If it is damaged, it is set aside and written anew from memory; the result then says what was wrong. */
    Optional<String> verify() throws IOException {
        try {
            LogFile again = read(disk);
            if (again.size != size || again.generation != generation) {
                throw new DamagedException(disk + " is not what this node has written");
            }
            return Optional.empty();
        } catch (DamagedException e) {
            disk.setAside(e.getMessage() + "; the node has written it again", false);
            rewrite();
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    long generation() {
        return generation;
    }

    List<RaftWire.Chunk> snapshot() {
        return snapshot;
    }

    TableDisk tables() {
        return disk.tables();
    }

    /** The tables whose bases this node lacks for a snapshot. */
    List<String> lacking(RaftWire.Chunk chunk) {
        return Tables.lacking(tables(), chunk.piece().saved(), new Position(identity.history(), chunk.index()));
    }

    Identity identity() {
        return identity;
    }

    /** The index of the last entry that is on disk. */
    long stored() {
        return stored;
    }

    /** The index of the snapshot that is on disk. After a failed write, it is below {@link #snapshotIndex}. */
    long storedSnapshot() {
        return storedSnapshot;
    }

    long lastIndex() {
        return entries.isEmpty() ? snapshotIndex() : entries.lastKey();
    }

    long snapshotIndex() {
        return snapshot.isEmpty() ? 0 : snapshot.getFirst().index();
    }

    /** That of the snapshot for an entry before its end. */
    int termAt(long index) {
        RaftWire.Entry entry = entries.get(index);
        return entry != null
                ? entry.term()
                : snapshot.isEmpty() ? 0 : snapshot.getFirst().term();
    }

    /** The latest group, final or not. */
    Group group() {
        if (latest == null) {
            latest = findGroup();
        }
        return latest;
    }

    private Group findGroup() {
        return entries.descendingMap().values().stream()
                .flatMap(entry -> Stream.ofNullable(entry.group()))
                .findFirst()
                .orElseGet(this::firstGroup);
    }

    private Group firstGroup() {
        return snapshot.isEmpty() ? identity.contact() : snapshot.getFirst().group();
    }

    /** The result of all entries, final or not. */
    LogState replayAll() {
        return replayOn(LogState.restore(
                identity.history(),
                tables(),
                0,
                snapshot.stream().map(RaftWire.Chunk::piece).toList(),
                snapshotIndex()));
    }

    LogState replayOn(LogState state) {
        for (RaftWire.Entry entry : entries.values()) {
            state.apply(entry.index(), Objects.requireNonNullElse(entry.part(), LogState.Part.NONE));
        }
        return state;
    }

    /** The library swallows some failures, so the listener must stop using it. */
    RestoredRaftState restore(Consumer<IOException> failureListener) {
        onFailure = failureListener;
        RaftModelFactory models = RaftWire.MODELS;
        SnapshotEntry first = snapshot.isEmpty()
                ? null
                : models.createSnapshotEntryBuilder()
                        .setIndex(snapshotIndex())
                        .setTerm(snapshot.getFirst().term())
                        .setGroupMembersView(RaftWire.view(firstGroup()))
                        .setSnapshotChunks(
                                snapshot.stream().map(RaftWire.Chunk::model).toList())
                        .build();
        return new RestoredRaftState(
                // The library fails if this differs from the snapshot. It finds a later promotion in the entries.
                models.createRaftEndpointPersistentStateBuilder()
                        .setLocalEndpoint(identity.self())
                        .setVoting(firstGroup().votes(identity.self().id()))
                        .build(),
                RaftWire.view(identity.contact()),
                models.createRaftTermPersistentStateBuilder()
                        .setTerm(term.number())
                        .setVotedFor(term.vote())
                        .build(),
                first,
                entries.values().stream().map(RaftWire.Entry::model).toList());
    }

    @Override
    public void persistAndFlushLocalEndpoint(RaftEndpointPersistentState endpoint) {
        // It follows from the identity and the snapshot.
    }

    @Override
    public void persistAndFlushInitialGroupMembers(RaftGroupMembersView group) {
        // It is part of the identity.
    }

    @Override
    public void persistAndFlushTerm(RaftTermPersistentState next) throws IOException {
        term = new Term(next.getTerm(), (VoterId) next.getVotedFor());
        unsynced.add(Write.of(term));
        flush();
    }

    @Override
    public void persistLogEntries(List<LogEntry> added) {
        for (LogEntry model : added) {
            RaftWire.Entry entry = RaftWire.Entry.of(model);
            entries.put(entry.index(), entry);
            unsynced.add(Write.of(entry));
            latest = entry.group() == null ? latest : null;
        }
    }

    @Override
    public void persistSnapshotChunk(SnapshotChunk chunk) throws IOException {
        if (chunk.getIndex() > snapshotIndex() && collect(RaftWire.Chunk.of(chunk))) {
            try {
                rewrite();
            } catch (IOException e) {
                onFailure.accept(e);
                throw e;
            }
        }
    }

    /** Returns whether the snapshot is complete, and has taken the place of the entries before it. */
    private boolean collect(RaftWire.Chunk chunk) {
        Map<Integer, RaftWire.Chunk> chunks = arriving.computeIfAbsent(chunk.index(), _ -> new TreeMap<>());
        chunks.put(chunk.number(), chunk);
        if (chunks.size() < chunk.count()) {
            return false;
        }
        snapshot = List.copyOf(chunks.values());
        arriving.headMap(chunk.index(), true).clear();
        latest = null;
        RaftWire.Entry own = entries.get(chunk.index());
        // Later entries belong to another leader's history, unless this one matches.
        (own != null && own.term() == chunk.term() ? entries.headMap(chunk.index(), true) : entries).clear();
        return true;
    }

    private void rewrite() throws IOException {
        long next = SyncMark.ifIntact(disk).map(SyncMark::generation).orElse(0L) + 1;
        List<Write> head = List.of(new Write(identity, null, null, null, 0, next), Write.of(term));
        Stream<Write> rest = Stream.concat(
                snapshot.stream().map(Write::of), entries.values().stream().map(Write::of));
        // The empty record at the end tells damage of the others from an incomplete write.
        List<List<Write>> records = Stream.of(Stream.of(head), rest.map(List::of), Stream.of(List.<Write>of()))
                .flatMap(each -> each)
                .toList();
        disk.replace(records.stream().map(LogFile::record).iterator());
        unsynced.clear();
        generation = next;
        size = disk.size();
        mark().write(disk);
        stored = lastIndex();
        storedSnapshot = snapshotIndex();
    }

    @Override
    public void truncateLogEntriesFrom(long index) {
        entries.tailMap(index, true).clear();
        unsynced.add(new Write(null, null, null, null, index, 0));
        stored = Math.min(stored, lastIndex());
        latest = null;
    }

    @Override
    public void truncateLogEntriesUntil(long index) {
        // They went with the file that the snapshot has replaced.
    }

    @Override
    public void deleteSnapshotChunks(long index, int count) {
        arriving.remove(index);
    }

    @Override
    public void flush() throws IOException {
        if (unsynced.isEmpty()) {
            return;
        }
        try {
            if (generation == 0) {
                rewrite();
            } else {
                append(record(unsynced));
            }
        } catch (IOException e) {
            onFailure.accept(e);
            throw e;
        }
    }

    private void append(byte[] record) throws IOException {
        try {
            disk.append(record);
        } catch (IOException e) {
            onFailure.accept(e);
            // After a failed sync, the cache of the system may show bytes that never reach the disk.
            disk.truncate(size);
            throw e;
        }
        unsynced.clear();
        size += record.length;
        mark().write(disk);
        stored = lastIndex();
    }
}
