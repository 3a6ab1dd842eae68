package io.weir.node.log;

import io.microraft.model.RaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStore;
import io.microraft.persistence.RestoredRaftState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * What a voter has on disk: its identity, a snapshot, and the entries after it. Each sync appends one record, so only the last record
 * can be incomplete. A new snapshot replaces the file. Confined to one thread.
 */
final class LogFile implements RaftStore {
    private static final int FORMAT = 1;
    /** The length of the content, its checksum, and the checksum of these two. */
    private static final int HEADER_BYTES = 12;

    private static final String REMEDY =
            "; remove the data directory to let this node fetch the state from the other nodes again, or restore a backup";
    private static final int SCAN_BYTES = 1 << 20;

    private final LogDisk disk;
    private final NavigableMap<Long, RaftWire.Entry> entries = new TreeMap<>();
    private final Map<Integer, RaftWire.Chunk> arriving = new TreeMap<>();
    private final List<Write> unsynced = new ArrayList<>();
    private Identity identity;
    private Term term = new Term(0, null);
    private List<RaftWire.Chunk> snapshot = List.of();
    private @Nullable Group latest;
    private long size;
    private long stored;
    private Consumer<IOException> onFailure = failure -> {};

    /** @param contact the group to assume until the log says better; empty until a leader has admitted this node */
    record Identity(int format, History history, VoterId self, Group contact) {
        Identity(History history, VoterId self, Group contact) {
            this(FORMAT, history, self, contact);
        }
    }

    private record Term(int number, @Nullable VoterId vote) {}

    /** Has one of its parts. */
    private record Write(
            @Nullable Identity identity,
            @Nullable Term term,
            RaftWire.@Nullable Chunk chunk,
            RaftWire.@Nullable Entry entry,
            long dropFrom) {
        static Write of(Term term) {
            return new Write(null, term, null, null, 0);
        }

        static Write of(RaftWire.Chunk chunk) {
            return new Write(null, null, chunk, null, 0);
        }

        static Write of(RaftWire.Entry entry) {
            return new Write(null, null, null, entry, 0);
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
     * Drops an incomplete last record. Empty if there is no file.
     *
     * @throws IOException with the remedy, if the file is damaged elsewhere
     */
    static Optional<LogFile> open(LogDisk disk) throws IOException {
        long length = disk.size();
        if (length == 0) {
            return Optional.empty();
        }
        LogFile file = new LogFile(disk, new Identity(History.NONE, new VoterId("", ""), Group.NONE));
        boolean hasSnapshotsEnd = false;
        for (byte[] record = record(disk, 0); record != null; record = record(disk, file.size)) {
            Write[] writes = Cbor.decode(record, Write[].class);
            for (Write write : writes) {
                file.replay(write);
            }
            hasSnapshotsEnd |= writes.length == 0;
            file.size += HEADER_BYTES + record.length;
        }
        if (!hasSnapshotsEnd || hasRecordAfter(disk, file.size)) {
            throw new IOException(disk + " is damaged at byte " + file.size + REMEDY);
        }
        Optional<String> lacking = file.snapshot.stream().findFirst().flatMap(file::lacking);
        if (lacking.isPresent()) {
            throw new IOException("the file of the table " + lacking.get() + " in " + disk.tables()
                    + " is missing, damaged or from another time" + REMEDY);
        }
        // Also syncs what a killed process has left in the cache of the system.
        disk.truncate(file.size);
        file.stored = file.lastIndex();
        return Optional.of(file);
    }

    private void replay(Write write) throws IOException {
        if (write.identity() != null) {
            identity = write.identity();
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
        ByteBuffer header = ByteBuffer.wrap(disk.read(offset, HEADER_BYTES));
        if (header.limit() < HEADER_BYTES || !isHeader(header, 0)) {
            return null;
        }
        byte[] content = disk.read(offset + HEADER_BYTES, header.getInt(0));
        return content.length == header.getInt(0) && checksum(content, 0, content.length) == header.getInt(4)
                ? content
                : null;
    }

    @SuppressWarnings("ByteBufferBackingArray") // it wraps a whole array
    private static boolean isHeader(ByteBuffer bytes, int at) {
        return bytes.getInt(at) > 0 && checksum(bytes.array(), at, 8) == bytes.getInt(at + 8);
    }

    private static boolean hasRecordAfter(LogDisk disk, long offset) throws IOException {
        for (long from = offset + 1; from < disk.size(); from += SCAN_BYTES) {
            ByteBuffer bytes = ByteBuffer.wrap(disk.read(from, SCAN_BYTES + HEADER_BYTES));
            for (int at = 0; at + HEADER_BYTES <= bytes.limit(); at++) {
                if (isHeader(bytes, at) && record(disk, from + at) != null) {
                    return true;
                }
            }
        }
        return false;
    }

    private static int checksum(byte[] bytes, int offset, int length) {
        CRC32C sum = new CRC32C();
        sum.update(bytes, offset, length);
        return (int) sum.getValue();
    }

    private static byte[] record(List<Write> writes) {
        byte[] content = Cbor.encode(writes);
        ByteBuffer record = ByteBuffer.allocate(HEADER_BYTES + content.length);
        record.putInt(content.length).putInt(checksum(content, 0, content.length));
        return record.putInt(checksum(record.array(), 0, 8)).put(content).array();
    }

    TableDisk tables() {
        return disk.tables();
    }

    /** The first table whose base this node lacks for a snapshot. */
    Optional<String> lacking(RaftWire.Chunk chunk) {
        return Tables.lacking(tables(), chunk.piece().saved(), new Position(identity.history(), chunk.index()));
    }

    Identity identity() {
        return identity;
    }

    /** The index of the last entry that is on disk. */
    long stored() {
        return stored;
    }

    long lastIndex() {
        return entries.isEmpty() ? snapshotIndex() : entries.lastKey();
    }

    long snapshotIndex() {
        return snapshot.isEmpty() ? 0 : snapshot.get(0).index();
    }

    /** That of the snapshot for an entry before its end. */
    int termAt(long index) {
        RaftWire.Entry entry = entries.get(index);
        return entry != null
                ? entry.term()
                : snapshot.isEmpty() ? 0 : snapshot.get(0).term();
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
        return snapshot.isEmpty() ? identity.contact() : snapshot.get(0).group();
    }

    /** The result of all entries, final or not. */
    LogState replayAll() {
        LogState state = LogState.restore(
                identity.history(),
                tables(),
                0,
                snapshot.stream().map(RaftWire.Chunk::piece).toList(),
                snapshotIndex());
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
                        .setTerm(snapshot.get(0).term())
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
        arriving.values().removeIf(other -> other.index() != chunk.index());
        arriving.put(chunk.number(), chunk);
        if (arriving.size() < chunk.count()) {
            return false;
        }
        snapshot = List.copyOf(arriving.values());
        arriving.clear();
        latest = null;
        RaftWire.Entry own = entries.get(chunk.index());
        // Later entries belong to another leader's history, unless this one matches.
        (own != null && own.term() == chunk.term() ? entries.headMap(chunk.index(), true) : entries).clear();
        return true;
    }

    private void rewrite() throws IOException {
        List<Write> head = List.of(new Write(identity, null, null, null, 0), Write.of(term));
        Stream<Write> rest = Stream.concat(
                snapshot.stream().map(Write::of), entries.values().stream().map(Write::of));
        // The empty record at the end tells damage of the others from an incomplete write.
        List<List<Write>> records = Stream.of(Stream.of(head), rest.map(List::of), Stream.of(List.<Write>of()))
                .flatMap(each -> each)
                .toList();
        disk.replace(records.stream().map(LogFile::record).iterator());
        unsynced.clear();
        size = disk.size();
        stored = lastIndex();
    }

    @Override
    public void truncateLogEntriesFrom(long index) {
        entries.tailMap(index, true).clear();
        unsynced.add(new Write(null, null, null, null, index));
        stored = Math.min(stored, lastIndex());
        latest = null;
    }

    @Override
    public void truncateLogEntriesUntil(long index) {
        // They went with the file that the snapshot has replaced.
    }

    @Override
    public void deleteSnapshotChunks(long index, int count) {
        arriving.values().removeIf(chunk -> chunk.index() == index);
    }

    @Override
    public void flush() throws IOException {
        if (unsynced.isEmpty()) {
            return;
        }
        byte[] record = record(unsynced);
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
        stored = lastIndex();
    }
}
