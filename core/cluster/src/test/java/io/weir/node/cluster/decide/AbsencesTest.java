package io.weir.node.cluster.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.cluster.decide.Absences.Absence;
import io.weir.node.cluster.decide.Absences.Lost;
import io.weir.node.cluster.decide.Absences.Node;
import io.weir.node.cluster.decide.Absences.State;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AbsencesTest {
    private final Absences absences = new Absences();

    /** @param state with a {@code !} if the port refuses connections */
    private List<Lost> see(String id, String state) {
        Node node = new Node(id, "b", true, State.valueOf(state.replace("!", "")), state.endsWith("!"));
        return absences.onMembers(List.of(node), true, 0);
    }

    @ParameterizedTest
    @CsvSource({
        "PRESENT UNREACHABLE DOWN, cut off",
        "PRESENT UNREACHABLE, cut off",
        "PRESENT UNREACHABLE DOWN DOWN!, cut off",
        "PRESENT UNREACHABLE! DOWN!, crashed",
        "PRESENT PRESENT!, crashed",
        "PRESENT EXITING EXITING!, left",
        "PRESENT UNREACHABLE PRESENT, left",
        "JOINING DOWN, left"
    })
    void onlyANodeThatWasRemovedWhileItRanIsAbsent(String states, String outcome) {
        List.of(states.split(" ")).forEach(state -> see("old", state));

        List<Lost> lost = absences.onMembers(List.of(), true, 0);

        assertThat(lost.isEmpty() ? "left" : lost.getFirst().crashed() ? "crashed" : "cut off")
                .isEqualTo(outcome);
        assertThat(absences.names(0).contains("b")).isEqualTo(outcome.equals("cut off"));
    }

    @Test
    void aNodeIsAbsentFromItsDowningUntilItCanBeCalledAgain() {
        see("old", "PRESENT");
        see("old", "DOWN");
        assertThat(absences.names(0)).containsExactly("b");

        see("new", "JOINING");
        assertThat(absences.names(0)).containsExactly("b");

        see("new", "PRESENT");
        assertThat(absences.names(0)).isEmpty();
    }

    @Test
    void anEntryOfTheLogLastsUntilItsTimeOrTheReturn() {
        absences.onLogged("core", new Absence("b", Absences.FOR_GOOD));
        absences.onLogged("edge", new Absence("e", 1_000));
        assertThat(absences.names(999)).containsExactly("b", "e");
        assertThat(absences.names(1_000)).containsExactly("b");
        assertThat(absences.obsolete(1_000)).containsExactly("edge");

        see("new", "JOINING");
        assertThat(absences.obsolete(0)).isEmpty();
        see("new", "PRESENT");
        assertThat(absences.obsolete(0)).containsExactly("core");
    }

    @Test
    void aNodeThatWasCutOffItselfAccusesNobody() {
        see("old", "UNREACHABLE");

        assertThat(absences.onMembers(List.of(), false, 0)).isEmpty();
        assertThat(absences.names(0)).isEmpty();
    }
}
