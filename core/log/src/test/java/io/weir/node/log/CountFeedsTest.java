package io.weir.node.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.policy.api.testkit.Seeds;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class CountFeedsTest {
    private static final History HISTORY = new History("cluster", 0);
    private static final String TABLE = "~counts";
    private static final FeedCursor START = new FeedCursor(0, -1, Row.NONE);

    private final TableDisk disk = new MemoryDisk(new Random(1)).tables;
    private LogState state = LogState.restore(HISTORY, disk, 1 << 20, LogState.founding(List.of()), 1);
    private long index = 1;
    private long feeds;

    /** Keeps the steps above 0, as an edge node does. */
    private final class Reader {
        final int shift;
        final Map<Integer, Long> steps = new HashMap<>();
        FeedCursor cursor = START;

        Reader(int shift) {
            this.shift = shift;
        }

        Frame.Watched ask() {
            Frame.Watch watch = (Frame.Watch) Frame.decode(Frame.encode(new Frame.Watch(1, TABLE, shift, cursor)));
            return (Frame.Watched)
                    Frame.decode(Frame.encode(state.tables().feeds.read(state.tables(), watch, () -> ++feeds)));
        }

        Frame.Watched read() {
            Frame.Watched reply = ask();
            if (reply.restarted()) {
                steps.clear();
            }
            Row.unpack(reply.rows()).forEach(row -> steps.put(id(row), Row.count(row.value()) >> shift));
            steps.values().removeIf(step -> step == 0);
            cursor = reply.cursor();
            return reply;
        }

        void assertCurrent() {
            Map<Integer, Long> expected = new HashMap<>();
            state.tables().table(TABLE).scan(Row.NONE, 1 << 20).stream()
                    .filter(row -> Row.count(row.value()) >> shift > 0)
                    .forEach(row -> expected.put(id(row), Row.count(row.value()) >> shift));
            assertThat(steps).isEqualTo(expected);
        }
    }

    @Test
    void sendsOnlyTheCountsThatHaveChangedTheirStep() {
        write(Rows.Op.PUT, List.of(row(1, 15), row(2, 16), row(3, 40)));
        Reader reader = new Reader(4);
        assertThat(Row.unpack(reader.read().rows()))
                .extracting(CountFeedsTest::id)
                .containsExactly(2, 3);

        write(Rows.Op.CLAIM, List.of(row(1, 1, 100), row(2, 15, 100), row(3, 61, 100)));
        Frame.Watched reply = reader.read();

        assertThat(Row.unpack(reply.rows())).extracting(CountFeedsTest::id).containsExactly(1);
        assertThat(reply.restarted()).isFalse();
        assertThat(reply.index()).isEqualTo(index);
    }

    @Test
    void readersHaveAllStepsAfterTheirLastPageWhateverChangesMeanwhile() {
        Seeds.ofCommit(3).forEach(seed -> {
            Random random = new Random(seed);
            int keys = 5 * CountFeeds.PAGE_ROWS / 2;
            write(
                    Rows.Op.PUT,
                    IntStream.range(0, keys)
                            .mapToObj(id -> row(id, random.nextInt(80)))
                            .toList());
            List<Reader> readers = List.of(new Reader(4), new Reader(4), new Reader(6));
            for (int round = 0; round < 12; round++) {
                write(
                        Rows.Op.CLAIM,
                        random.ints(500, 0, keys)
                                .mapToObj(id -> row(id, random.nextInt(-20, 40), 90))
                                .toList());
                write(
                        Rows.Op.PUT,
                        random.ints(50, 0, keys).mapToObj(id -> row(id, 0)).toList());
                Reader reader = readers.get(round % 3);
                reader.ask(); // its reply is lost
                if (reader.read().cursor().nextKey() == null) {
                    reader.assertCurrent();
                }
            }
            assertThat(readers).allMatch(reader -> reader.cursor.nextKey() == null);
        });
    }

    @Test
    void aReaderThatHasMissedTooManyChangesStartsAgain() {
        Reader slow = new Reader(0);
        Reader fast = new Reader(0);
        slow.read();
        fast.read();
        for (int i = 0; i < 2; i++) {
            write(
                    Rows.Op.CLAIM,
                    IntStream.rangeClosed(0, CountFeeds.MAX_CHANGES / 2)
                            .mapToObj(id -> row(id, 1, 9))
                            .toList());
            assertThat(fast.read().restarted()).isFalse();
        }

        assertThat(slow.read().restarted()).isTrue();
        slow.assertCurrent();
        fast.assertCurrent();
    }

    @Test
    void aFeedThatNobodyReadsEnds() {
        new Reader(0).read();
        write(
                Rows.Op.PUT,
                IntStream.rangeClosed(0, CountFeeds.MAX_CHANGES)
                        .mapToObj(id -> row(id, 1))
                        .toList());

        assertThat(state.tables().feeds.isWatched(TABLE)).isFalse();
    }

    @Test
    void aReaderStartsAgainAfterASnapshotADropOrTooManyOtherFeeds() {
        Reader reader = new Reader(0);
        List<Runnable> events = List.of(
                () -> state = LogState.restore(HISTORY, disk, 1 << 20, state.snapshot(), index),
                () -> write(Rows.Op.DROP, List.of()),
                () -> IntStream.rangeClosed(1, CountFeeds.MAX_FEEDS).forEach(shift -> new Reader(shift).read()));
        for (Runnable event : events) {
            write(Rows.Op.CLAIM, List.of(row(1, 1, 9)));
            reader.read();
            event.run();
            write(Rows.Op.CLAIM, List.of(row(2, 1, 9)));

            assertThat(reader.read().restarted()).isTrue();
            reader.assertCurrent();
        }
    }

    private static Row row(int id, long... columns) {
        return new Row(ByteBuffer.allocate(Integer.BYTES).putInt(id).array(), Row.counts(columns));
    }

    private static int id(Row row) {
        return ByteBuffer.wrap(row.key()).getInt();
    }

    private void write(Rows.Op op, List<Row> rows) {
        LogStateTest.parts(index, Command.of(Rows.of(TABLE, op, rows))).forEach(part -> state.apply(++index, part));
    }
}
