package io.weir.node.log;

import static io.weir.node.log.LogStateTest.parts;
import static io.weir.node.log.LogStateTest.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.microraft.model.log.SnapshotChunk;
import io.weir.node.support.DamagedException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogFileTest {
    private static final History HISTORY = new History("cluster", 3);
    private static final VoterId SELF = new VoterId("id-a", "a");
    private static final VoterId OTHER = new VoterId("id-b", "b");
    private static final Change FIRST = Change.put("s", "first", "1");

    private final MemoryDisk disk = new MemoryDisk(new Random(0));

    @Test
    void cutsAndKeepsARecordThatWasNeverAcknowledged() throws IOException {
        LogFile file = found(disk);
        append(file, 2, "kept");
        int kept = disk.bytes.length;
        Optional<byte[]> mark = disk.mark;
        append(file, 3, "torn");
        byte[] whole = disk.bytes;
        disk.mark = mark;
        for (int end = kept + 1; end < whole.length; end++) {
            byte[] hole = whole.clone();
            hole[end] ^= 1;
            for (byte[] torn : List.of(Arrays.copyOf(whole, end), hole)) {
                disk.bytes = torn;
                assertThat(open(disk).stored()).isEqualTo(2);
                assertThat(disk.bytes).hasSize(kept);
                assertThat(disk.cut).isEqualTo(Arrays.copyOfRange(torn, kept, torn.length));
            }
        }
        append(open(disk), 3, "next");
        assertThat(ids(open(disk))).containsExactly("first", "kept", "next");
    }

    @Test
    void opensOnAFullDiskAfterACrashBetweenARecordAndItsMark() throws IOException {
        LogFile file = found(disk);
        Optional<byte[]> mark = disk.mark;
        append(file, 2, "whole");
        disk.mark = mark;
        disk.full = true;

        assertThat(ids(open(disk))).containsExactly("first", "whole");
        assertThat(SyncMark.read(disk).map(SyncMark::length)).contains(disk.size());
    }

    @Test
    void anyLossOfWhatWasSyncedIsDamageAndChangesNothing() throws IOException {
        LogFile file = found(disk);
        append(file, 2, "second");
        append(file, 3, "last");
        byte[] whole = disk.bytes;
        for (int at = 0; at < whole.length; at++) {
            byte[] flipped = whole.clone();
            flipped[at] ^= 1;
            byte[] cut = Arrays.copyOf(whole, at);
            for (byte[] damaged : List.of(flipped, cut)) {
                disk.bytes = damaged;
                assertThatExceptionOfType(DamagedException.class).isThrownBy(() -> open(disk));
                assertThat(disk.bytes).isSameAs(damaged);
            }
        }
    }

    @Test
    void aFileAndAMarkOfDifferentTimesAreDamageUnlessACrashExplainsThem() throws IOException {
        append(found(disk), 2, "second");
        byte[] oldFile = disk.bytes;
        Optional<byte[]> oldMark = disk.mark;
        found(disk);
        disk.mark = oldMark;
        append(open(disk), 2, "after the crash");

        Optional<byte[]> mark = disk.mark;
        for (Optional<byte[]> other : List.of(oldMark, Optional.<byte[]>empty())) {
            disk.mark = other;
            assertThatIOException()
                    .isThrownBy(() -> open(disk))
                    .withMessageContaining("the mark is missing or an old copy");
        }
        disk.mark = mark;
        disk.bytes = oldFile;
        assertThatIOException().isThrownBy(() -> open(disk)).withMessageContaining("is an old copy");
    }

    @Test
    void aSnapshotOfItsOwnKeepsTheArrivingChunksOfALaterOne() throws IOException {
        LogFile file = found(disk);
        List<?> chunks = (List<?>) file.restore(_ -> {}).getSnapshotEntry().getOperation();
        RaftWire.Chunk any = RaftWire.Chunk.of((SnapshotChunk) chunks.getFirst());

        file.persistSnapshotChunk(new RaftWire.Chunk(9, 1, 0, 2, any.group(), any.piece()).model());
        file.persistSnapshotChunk(new RaftWire.Chunk(5, 1, 0, 1, any.group(), any.piece()).model());
        file.persistSnapshotChunk(new RaftWire.Chunk(9, 1, 1, 2, any.group(), any.piece()).model());

        assertThat(open(disk).snapshotIndex()).isEqualTo(9);
    }

    @Test
    void aRunningNodeWritesADamagedFileAgain() throws IOException {
        LogFile file = found(disk);
        append(file, 2, "second");
        assertThat(file.verify()).isEmpty();
        disk.bytes[disk.bytes.length - 1] ^= 1;
        assertThat(file.verify()).isPresent();
        assertThat(disk.setAside).hasSize(1);
        assertThat(ids(open(disk))).containsExactly("first", "second");
    }

    @Test
    void snapshotThatIsCutShortIsDamage() throws IOException {
        found(disk);
        byte[] whole = disk.bytes;

        for (int end = 1; end < whole.length; end++) {
            disk.bytes = Arrays.copyOf(whole, end);
            assertThatIOException().isThrownBy(() -> open(disk)).withMessageContaining("is damaged at byte");
        }
    }

    @Test
    void failedSyncLeavesNothing() throws IOException {
        LogFile file = found(disk);
        byte[] before = disk.bytes;
        disk.full = true;

        assertThatIOException().isThrownBy(() -> append(file, 2, "lost"));

        assertThat(file.stored()).isEqualTo(1);
        assertThat(disk.bytes).isEqualTo(before);
    }

    @Test
    void rejectsALaterFormat() throws IOException {
        LogFile.create(disk, new LogFile.Identity(2, HISTORY, SELF, Group.NONE, ""));

        assertThatIOException().isThrownBy(() -> open(disk)).withMessageContaining("has format 2 (expected 1)");
    }

    /** Never write the fixture again: data directories have this format. */
    @Test
    void readsFormat1() throws IOException {
        try (InputStream in = Objects.requireNonNull(getClass().getResourceAsStream("entries-format-1"))) {
            disk.bytes = in.readAllBytes();
        }
        requireSample(open(disk));

        append(open(disk), 4, "later");
        disk.bytes = Arrays.copyOf(disk.bytes, disk.bytes.length - 1);
        assertThatIOException().as("it has got a mark").isThrownBy(() -> open(disk));
    }

    @Test
    void readsWhatItHasWrittenToARealDisk(@TempDir Path dataDir) throws IOException {
        assertThat(LogFile.open(new FileDisk(dataDir))).isEmpty();
        writeSample(new FileDisk(dataDir));
        requireSample(open(new FileDisk(dataDir)));
    }

    /** Has each kind of record. */
    private static void writeSample(LogDisk disk) throws IOException {
        LogFile file = found(disk);
        append(file, 2, "second");
        append(file, 3, "dropped");
        append(file, 4, "dropped too");
        file.truncateLogEntriesFrom(3);
        file.persistLogEntries(List.of(
                new RaftWire.Entry(3, 2, null, new Group(3, List.of(SELF, OTHER), List.of(SELF))).model()));
        file.persistAndFlushTerm(RaftWire.MODELS
                .createRaftTermPersistentStateBuilder()
                .setTerm(5)
                .setVotedFor(OTHER)
                .build());
    }

    private static void requireSample(LogFile file) {
        assertThat(file.identity()).isEqualTo(new LogFile.Identity(HISTORY, SELF, Group.of(0, SELF)));
        assertThat(file.stored()).isEqualTo(3);
        assertThat(file.termAt(3)).isEqualTo(2);
        assertThat(file.group()).isEqualTo(new Group(3, List.of(SELF, OTHER), List.of(SELF)));
        assertThat(file.replayAll().all()).containsExactlyInAnyOrder(FIRST, Change.put("s", "second", "x"));
        assertThat(file.restore(_ -> {}).getTermPersistentState())
                .matches(term -> term.getTerm() == 5 && OTHER.equals(term.getVotedFor()));
    }

    private static LogFile found(LogDisk disk) throws IOException {
        return LogFile.found(disk, HISTORY, SELF, LogState.founding(List.of(FIRST)));
    }

    private static LogFile open(LogDisk disk) throws IOException {
        return LogFile.open(disk).orElseThrow();
    }

    private static void append(LogFile file, long index, String id) throws IOException {
        file.persistLogEntries(List.of(new RaftWire.Entry(
                        index, 1, parts(index, put("s", id, "x")).getFirst(), null)
                .model()));
        file.flush();
    }

    private static List<String> ids(LogFile file) {
        return file.replayAll().all().stream().map(Change::id).sorted().toList();
    }
}
