package io.weir.node.cluster.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.HostPort;
import io.weir.node.cluster.decide.MissingList.Lost;
import io.weir.node.cluster.decide.MissingList.Member;
import io.weir.node.cluster.decide.MissingList.State;
import io.weir.node.cluster.decide.MissingNode.Gap;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MissingListTest {
    private static final HostPort ADDRESS = new HostPort("10.0.0.2", 7400);

    private final MissingList list = new MissingList();

    /** @param state with a {@code ?} if it is unreachable, and a {@code !} if its port refuses connections */
    private static Member member(String id, String name, String state) {
        State plain = State.valueOf(state.replaceAll("\\W", ""));
        return new Member(
                id, name, ADDRESS, !name.startsWith("edge"), plain, !state.contains("?"), state.contains("!"));
    }

    private List<Lost> see(Member... members) {
        return list.onMembers(List.of(members), true, true, 0);
    }

    private void see(String id, String state) {
        see(member(id, "b", state));
    }

    private List<String> gaps() {
        return List.of(Gap.values()).stream()
                .filter(gap -> !list.all(gap).isEmpty())
                .map(Gap::name)
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "UP UP? DOWN?, cut off, CHANGES COUNTS CAPACITY",
        "UP UP?, cut off, COUNTS CAPACITY",
        "UP UP? DOWN? DOWN?!, cut off, CHANGES COUNTS CAPACITY",
        "UP UP?! DOWN?!, crashed, CHANGES CAPACITY",
        "UP UP!, crashed, CAPACITY",
        "UP EXITING EXITING!, left, ''",
        "UP UP? UP, left, ''",
        "JOINING DOWN, left, ''"
    })
    void theWayInWhichANodeHasGoneDecidesWhatIsMissing(String states, String outcome, String gaps) {
        List.of(states.split(" ")).forEach(state -> see("old", state));

        List<Lost> lost = see();

        assertThat(lost.isEmpty() ? "left" : lost.getFirst().crashed() ? "crashed" : "cut off")
                .isEqualTo(outcome);
        assertThat(String.join(" ", gaps())).isEqualTo(gaps);
    }

    @Test
    void aNodeIsAbsentFromItsDowningUntilItCanBeCalledAgain() {
        see("old", "UP");
        see("old", "DOWN");
        assertThat(list.absent(0)).containsExactly("b");

        see("new", "JOINING");
        assertThat(list.absent(0)).containsExactly("b");

        see("new", "UP");
        assertThat(list.absent(0)).isEmpty();
    }

    @Test
    void anEntryOfTheLogLastsUntilItsTimeOrTheReturn() {
        list.onLogged(MissingNode.parse(Gap.COUNTS, "core", Long.MAX_VALUE + " b", 0), 0);
        list.onLogged(MissingNode.parse(Gap.COUNTS, "edge", "1000 e", 0), 0);
        assertThat(list.absent(999)).containsExactly("b", "e");
        assertThat(list.absent(1_000)).containsExactly("b");
        assertThat(list.noLongerAbsent(1_000)).map(MissingNode::key).containsExactly("edge");

        see("new", "JOINING");
        assertThat(list.noLongerAbsent(0)).isEmpty();
        see("new", "UP");
        assertThat(list.noLongerAbsent(0)).map(MissingNode::key).containsExactly("core");
    }

    @Test
    void aNodeThatWasCutOffItselfAccusesNobody() {
        see("old", "UP?");

        assertThat(list.onMembers(List.of(), true, false, 0)).isEmpty();
        assertThat(gaps()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"b", "successor"})
    void aCoreNodeIsLostUntilItReturnsOrIsReplaced(String next) {
        Member other = member("other", "c", "UP");
        see(other, member("old", "b", "UP?"));
        see(other, member("new", next, "JOINING"));
        assertThat(list.all(Gap.CAPACITY)).map(MissingNode::name).containsExactly("b");

        see(other, member("new", next, "UP"));
        assertThat(list.all(Gap.CAPACITY)).isEmpty();
    }

    @Test
    void anEdgeNodeIsLostForAnHour() {
        see(member("old", "edge-1", "UP?"));
        see("new", "UP");
        assertThat(list.all(Gap.CAPACITY)).map(MissingNode::name).containsExactly("edge-1");

        list.onMembers(List.of(), true, true, 3_600_000);
        assertThat(list.all(Gap.CAPACITY)).isEmpty();
    }

    @Test
    void entriesHaveTheFormOfEarlierReleases() {
        MissingNode core = MissingNode.cutOff("7", "b", ADDRESS, true, 0, MissingNode.FOR_GOOD);
        MissingNode absent = MissingList.absence(member("7", "edge-1", "UP"), 0);
        List<MissingNode> all =
                List.of(core, core.until(5), MissingNode.cutOff("7", "e", ADDRESS, false, 0, 5), absent);

        assertThat(all)
                .map(node -> node.gap().set + ": " + node.key() + " = " + node.text())
                .containsExactly(
                        "cut-off: 7 = b 7400 10.0.0.2",
                        "cut-off: edge 5 replaced 7 = b 7400 10.0.0.2",
                        "cut-off: edge 5 7 = e 7400 10.0.0.2",
                        "absent: 7 = 600000 edge-1");
        assertThat(all)
                .map(node -> MissingNode.parse(node.gap(), node.key(), node.text(), 0))
                .isEqualTo(all);
    }
}
