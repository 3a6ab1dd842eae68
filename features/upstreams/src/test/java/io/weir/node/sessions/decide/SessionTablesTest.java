package io.weir.node.sessions.decide;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SessionTablesTest {
    private static final long SECOND = 1_000_000_000;

    private static Assignment entry(String upstream, long id, long stamp, String endpoint) {
        return new Assignment(upstream, id, stamp, endpoint, 0, true, false, true, "");
    }

    @Test
    void aTableHasTheLatestEntryOfEachSessionUntilItExpires() {
        SessionTable table = new SessionTable("u", 8_000, 7, 0);
        SplittableRandom random = new SplittableRandom(1);
        Map<Long, Assignment> model = new HashMap<>();
        long[] ids = random.longs(20_000).map(id -> id | 1).toArray();
        for (int second = 0; second < 40; second++) {
            model.replaceAll((_, old) -> old.olderBy(1_000));
            model.values().removeIf(old -> !table.isLive(old));
            table.sweep(SessionTable.SEGMENTS, second * SECOND);
            for (int i = 0; i < 2_000; i++) {
                // More endpoints than numbers rest, so that those are used again.
                Assignment next = entry(
                        "u",
                        ids[random.nextInt(ids.length)],
                        1 + random.nextLong(1L << 40),
                        "e" + random.nextInt(100_000));
                table.merge(next, true, second * SECOND);
                model.merge(next.id(), next, (old, later) -> later.stamp() > old.stamp() ? later : old.usedNow());
            }
            assertThat(table.size()).isEqualTo(model.size());
        }

        assertThat(LongStream.of(ids)).allMatch(id -> Objects.equals(table.get(id, 39 * SECOND), model.get(id)));
        assertThat(table.countByEndpoint(39 * SECOND).values().stream()
                        .mapToLong(count -> count)
                        .sum())
                .isEqualTo(model.size());
    }

    @Test
    void anEntryInDoubtIsNotUsedUntilItsOwnerConfirmsIt() {
        SessionTable table = new SessionTable("u", 8_000, 7, 0);
        table.merge(entry("u", 1, 1, "a"), true, 0);
        for (int i = 0; i < 200; i++) {
            table.doubtAll();
            table.sweep(SessionTable.SEGMENTS, 0);
            table.merge(entry("u", 1, 1, "a"), false, 0);
            assertThat(table.use(1, 8_000, 0, (_, _) -> {})).isNull();
        }
        table.merge(entry("u", 1, 1, "a"), true, 0);

        assertThat(table.use(1, 8_000, 0, (_, _) -> {})).isEqualTo("a");
    }

    @Test
    void inventedKeysOfOneUpstreamLeaveTheOthersTheirShares() {
        SessionTables.Terms two = new SessionTables.Terms() {
            @Override
            public long idleMillis(String upstream) {
                return 60_000;
            }

            @Override
            public int count() {
                return 2;
            }
        };
        SessionTables tables = new SessionTables(two, 3_200, 7);

        assertThat(fill(tables, "flooded"))
                .as("its share and all that can be borrowed, without an eighth")
                .isEqualTo(2_100);
        assertThat(fill(tables, "other")).isGreaterThanOrEqualTo(700);
    }

    private static int fill(SessionTables tables, String upstream) {
        int count = 0;
        while (tables.admit(upstream, false, false, 0)) {
            tables.store(entry(upstream, ++count, 1, "a"), true, false, 0);
        }
        return count;
    }

    @Test
    void aCacheEvictsInsteadOfGrowing() {
        SessionTables tables = new SessionTables(_ -> 60_000, 5_000, 7);
        new SplittableRandom(1).longs(50_000).forEach(id -> tables.store(entry("u", id | 1, 1, "a"), true, true, 0));

        assertThat(tables.size()).isBetween(4_000L, 5_000L);
    }
}
