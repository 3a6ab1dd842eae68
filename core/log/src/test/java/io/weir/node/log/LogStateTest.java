package io.weir.node.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LogStateTest {
    private static final History HISTORY = new History("cluster", 0);
    private static final int TAIL_BYTES = 2 << 20;
    private static final String LARGE = "x".repeat(2 * LogState.PART_BYTES);

    private final TableDisk disk = new MemoryDisk(new Random(1)).tables;
    private LogState state =
            LogState.restore(HISTORY, disk, TAIL_BYTES, LogState.founding(List.of(Change.put("s", "a", "1"))), 1);
    private long index = 1;

    @Test
    void commandTakesEffectWholeOrNotAtAll() {
        Optional<Frame.Done> done = apply(parts(
                1,
                new Command(
                        List.of(Change.put("s", "a", "1"), Change.put("s", "b", "")),
                        List.of(Change.put("s", "b", "2"))),
                new Command(List.of(Change.put("s", "b", "")), List.of(Change.put("s", "c", "3"))),
                Command.of(List.of(Change.put("s", "d", "4"), new Change("s", "a", "", 1, 1))),
                put("s", "a", "")));

        assertThat(done.orElseThrow().rejected()).containsExactly(1, 2);
        assertThat(texts()).isEqualTo(Map.of("b", "2"));
    }

    @Test
    void rejectsACommandWhoseSecondChangeOfAnEntryDoesNotFitTheFirst() {
        Command command = Command.of(List.of(Change.put("s", "a", ""), new Change("s", "a", "2", 1, 0)));

        assertThat(apply(parts(1, command)).orElseThrow().rejected()).containsExactly(0);
        assertThat(texts()).isEqualTo(Map.of("a", "1"));
    }

    @Test
    void repeatedBatchGetsItsFirstResultAndLateOneIsIgnored() {
        List<LogState.Part> second =
                parts(2, new Command(List.of(Change.put("s", "a", "1")), List.of(Change.put("s", "a", "2"))));
        Optional<Frame.Done> done = apply(second);
        state = LogState.restore(HISTORY, disk, TAIL_BYTES, state.snapshot(), index);

        assertThat(apply(second))
                .get()
                .usingRecursiveComparison()
                .ignoringFields("index")
                .isEqualTo(done.orElseThrow());
        assertThat(apply(parts(1, put("s", "a", "late")))).isEmpty();
        assertThat(texts()).isEqualTo(Map.of("a", "2"));
    }

    @Test
    void batchContinuesAfterASnapshotButNotAfterANewTerm() {
        List<LogState.Part> parts = parts(1, put("s", "a", LARGE));
        List<LogState.Part> rest = parts.subList(1, parts.size());
        apply(List.of(parts.getFirst(), LogState.Part.NONE));
        assertThat(apply(rest)).isEmpty();

        apply(parts.subList(0, 1));
        state = LogState.restore(HISTORY, disk, TAIL_BYTES, state.snapshot(), index);

        assertThat(apply(rest)).isPresent();
        assertThat(texts()).isEqualTo(Map.of("a", LARGE));
    }

    @Test
    void copiesGetOnlyTheFollowedChangesThatTheyLack() {
        Position first = state.position();
        apply(parts(1, put("s", "b", "2")));
        Position second = state.position();
        apply(parts(2, put("~counts", "c", "3"), put("s", "b", "2")));

        assertThat(state.position()).isEqualTo(second);
        assertThat(state.since(second, "")).isEmpty();
        assertThat(state.since(first, ""))
                .contains(new Frame.Update(1, second, List.of(Change.put("s", "b", "2")), List.of(), null));
        Frame.Update whole =
                state.since(new Position(new History("other", 0), 1), "").orElseThrow();
        assertThat(whole.from()).isEqualTo(Frame.Update.WHOLE);
        assertThat(whole.changes()).containsExactlyInAnyOrder(Change.put("s", "a", "1"), Change.put("s", "b", "2"));
    }

    @Test
    void largeStateHasSeveralPiecesAndAShortTail() {
        Position first = state.position();
        for (int i = 1; i <= 100; i++) {
            apply(parts(i, put("s", "id" + i, LARGE)));
        }

        assertThat(state.since(first, "").orElseThrow().from()).isEqualTo(Frame.Update.WHOLE);
        assertThat(state.snapshot()).hasSizeGreaterThan(3);
        LogState restored = LogState.restore(HISTORY, disk, TAIL_BYTES, state.snapshot(), index);
        assertThat(restored.position()).isEqualTo(state.position());
        assertThat(restored.all()).containsExactlyInAnyOrderElementsOf(state.all());
    }

    @Test
    void claimsAreGrantedUpToTheirCeilingAndOnlyOnce() {
        byte[] key = {1};
        Row three = new Row(key, Row.counts(3, 7));
        List<LogState.Part> batch = parts(
                1,
                Command.of(Rows.of("~counts", Rows.Op.CLAIM, List.of(three, three))),
                Command.of(Rows.of("~counts", Rows.Op.CLAIM, List.of(three, new Row(key, Row.counts(1, 7))))));
        for (int time = 0; time < 2; time++) {
            Frame.Done done = apply(batch).orElseThrow();
            assertThat(done.refused()).containsExactly(2);
            assertThat(done.counts()).containsExactly(7L, 7L, 7L, 7L);
        }
    }

    @Test
    void addsTheSumsOfARowAndKeepsTheHighestOfItsOtherColumns() {
        byte[] key = {1};
        apply(parts(
                1,
                Command.of(Rows.add(
                        "~days",
                        List.of(new Row(key, Row.counts(2, Long.MAX_VALUE, 9)), new Row(key, Row.counts(3, 1, 4))),
                        2,
                        3))));
        assertThat(Row.columns(state.tables().table("~days").get(key), 3)).containsExactly(5, Long.MAX_VALUE, 9);
        apply(parts(2, Command.of(Rows.of("~days", Rows.Op.DROP, List.of()))));
        assertThat(state.tables().names()).isEmpty();
    }

    @Test
    void rejectsRowsThatNoFileCouldHold() {
        List<Row> row = List.of(new Row(new byte[] {1}, new byte[] {1}));
        Frame.Done done = apply(parts(
                        1,
                        Command.of(Rows.of("../rows", Rows.Op.PUT, row)),
                        Command.of(Rows.of(
                                "rows", Rows.Op.PUT, List.of(new Row(new byte[Row.MAX_KEY_BYTES + 1], new byte[1])))),
                        Command.of(Rows.add("rows", row, 1, 1)),
                        Command.of(Rows.of("rows", Rows.Op.EXPECT, row)),
                        Command.of(Rows.of("rows", Rows.Op.PUT, row))))
                .orElseThrow();
        assertThat(done.rejected()).containsExactly(0, 1, 2, 3);
    }

    @Test
    void anArchiveClosesSmallLayersAndAsksForASnapshotOnlyWhenTheyAreMany() {
        byte[] value = new byte[disk.memoryBytes() / 5];
        apply(parts(1, Command.of(Rows.of("rows", Rows.Op.PUT, List.of(new Row(new byte[] {1}, value))))));
        assertThat(state.tables().backlog()).isZero();

        for (byte key = 1; key <= 3; key++) {
            assertThat(state.tables().needsSnapshot(1)).isFalse();
            Row row = new Row(new byte[] {key}, value);
            apply(parts(1 + key, Command.of(Rows.of(Table.ARCHIVE + "rows", Rows.Op.PUT, List.of(row)))));
            assertThat(state.tables().backlog()).isGreaterThan((long) key * value.length);
        }
        assertThat(state.tables().needsSnapshot(1)).isTrue();
        assertThat(state.tables().needsSnapshot(index)).isFalse();
    }

    static Command put(String set, String id, String text) {
        return Command.of(set, Map.of(id, text));
    }

    static List<LogState.Part> parts(long sequence, Command... commands) {
        return LogState.Part.of(new Frame.Propose(7, sequence, Cbor.encode(commands)));
    }

    private Optional<Frame.Done> apply(List<LogState.Part> parts) {
        Optional<Frame.Done> done = Optional.empty();
        for (LogState.Part part : parts) {
            done = state.apply(++index, part);
        }
        return done;
    }

    private Map<String, String> texts() {
        return state.read(new Frame.Read(0, "s")).texts();
    }
}
