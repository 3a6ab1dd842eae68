package io.weir.node.sessions.former;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.sessions.former.PartitionTable.Result;
import io.weir.node.sessions.former.PartitionTable.SessionKey;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PartitionTableTest {
    private static final long IDLE = 1_000;
    private static final SessionKey KEY = new SessionKey("orders", "alice");

    private final PartitionTable table = new PartitionTable();

    @Test
    void theFirstProposalWinsAndOthersFollow() {
        assertThat(table.propose(KEY, "a:1", null, IDLE, 0, 0)).isEqualTo(new Result("a:1", true, 0));
        assertThat(table.propose(KEY, "b:1", null, IDLE, 0, 1)).isEqualTo(new Result("a:1", false, 0));
    }

    @Test
    void anAssignmentMovesOnlyWhenItsOwnEndpointIsLost() {
        table.propose(KEY, "a:1", null, IDLE, 0, 0);
        assertThat(table.propose(KEY, "c:1", "b:1", IDLE, 0, 1))
                .as("somebody lost another endpoint")
                .isEqualTo(new Result("a:1", false, 0));
        assertThat(table.propose(KEY, "b:1", "a:1", IDLE, 0, 2)).isEqualTo(new Result("b:1", true, 0));
        assertThat(table.propose(KEY, "c:1", "a:1", IDLE, 0, 3))
                .as("the second to lose it follows the first")
                .isEqualTo(new Result("b:1", false, 0));
    }

    @Test
    void theOthersAreToldThatASessionIsStillInUseFourTimesInItsIdleTime() {
        table.propose(KEY, "a:1", null, IDLE, 0, 0);
        assertThat(table.refresh(KEY, "a:1", IDLE, 0, IDLE / 4).needsReplication())
                .isFalse();
        assertThat(table.refresh(KEY, "a:1", IDLE, 0, IDLE / 4 + 1).needsReplication())
                .isTrue();
        assertThat(table.refresh(KEY, "a:1", IDLE, 0, IDLE / 2).needsReplication())
                .isFalse();
    }

    @Test
    void moveNamesAllNodesThatHaveUsedTheSession() {
        assertThat(table.propose(KEY, "a:1", null, IDLE, 0b001, 0).outdated()).isZero();
        assertThat(table.refresh(KEY, "a:1", IDLE, 0b010, 1).outdated()).isZero();
        assertThat(table.propose(KEY, "b:1", "a:1", IDLE, 0b100, 2).outdated()).isEqualTo(0b011);
        assertThat(table.propose(KEY, "c:1", "b:1", IDLE, 0b001, 3).outdated()).isEqualTo(0b111);
    }

    @Test
    void anIdleAssignmentIsForgotten() {
        table.propose(KEY, "a:1", null, IDLE, 0, 0);
        table.propose(KEY, "x:1", null, IDLE, 0, IDLE);
        assertThat(table.propose(KEY, "b:1", null, IDLE, 0, 2 * IDLE + 1)).isEqualTo(new Result("b:1", true, 0));
        table.expire(10 * IDLE);
        assertThat(table.size()).isZero();
    }

    @Test
    void theKeysOfOnePartitionSpreadOverAHashTable() {
        assertThat(IntStream.range(0, 300_000)
                        .mapToObj(i -> new SessionKey("orders", "user-" + i))
                        .filter(key -> key.partition() == 7)
                        .map(key -> (key.hashCode() ^ key.hashCode() >>> 16) & 255)
                        .distinct())
                .hasSizeGreaterThan(200);
    }

    @Test
    void aNewOwnerAdoptsWhatNodesHaveCachedAndTheFirstWins() {
        assertThat(table.refresh(KEY, "b:1", IDLE, 0, 0).endpoint()).isEqualTo("b:1");
        assertThat(table.refresh(KEY, "a:1", IDLE, 0, 1).endpoint()).isEqualTo("b:1");
    }

    @Test
    void nodesThatFollowTheTableNeverDisagree() {
        Random random = new Random(7);
        PartitionTable shared = new PartitionTable();
        Map<String, String> lastResponse = new HashMap<>();
        for (int step = 0; step < 20_000; step++) {
            String key = "k" + random.nextInt(20);
            String held = lastResponse.get(key);
            String lost = held != null && random.nextInt(10) == 0 ? held : null;
            String response = shared.propose(
                            new SessionKey("u", key), "e" + random.nextInt(4), lost, Long.MAX_VALUE / 2, 0, step)
                    .endpoint();
            if (held != null && lost == null) {
                assertThat(response).as("step %d", step).isEqualTo(held);
            }
            lastResponse.put(key, response);
        }
    }
}
