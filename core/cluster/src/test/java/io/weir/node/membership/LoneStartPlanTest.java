package io.weir.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.membership.LoneStartPlan.Action;
import io.weir.node.membership.LoneStartPlan.Contact;
import io.weir.node.membership.LoneStartPlan.Progress;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LoneStartPlanTest {
    private final LoneStartPlan plan = new LoneStartPlan();

    private static long nanos(int seconds) {
        return Duration.ofSeconds(seconds - 1_000L).toNanos(); // the clock may be negative
    }

    private void begin(boolean rejoins, int second) {
        plan.begin(rejoins, Duration.ofSeconds(30), nanos(second));
    }

    private Action at(int second, Contact contact, Progress progress) {
        return plan.next(contact, progress, nanos(second));
    }

    @ParameterizedTest
    @CsvSource({"false, CUT_OFF, 30", "false, LED, 32", "true, CUT_OFF, 8", "true, LED, 5"})
    void aNodeStartsAloneSoonerIfItHoldsRequests(boolean rejoins, Contact first, int expected) {
        begin(rejoins, 0);
        at(2, first, Progress.SEARCHING);
        at(2, Contact.CUT_OFF, Progress.SEARCHING);
        assertThat(at(expected - 1, Contact.CUT_OFF, Progress.SEARCHING)).isEqualTo(Action.JOIN);
        assertThat(at(expected, Contact.CUT_OFF, Progress.SEARCHING)).isEqualTo(Action.START_ALONE);
        assertThat(at(expected, Contact.CUT_OFF, Progress.SEARCHING)).isEqualTo(Action.WAIT);
    }

    @ParameterizedTest
    @CsvSource({"LED, SEARCHING", "NO_SEAT, SEARCHING", "UNDECIDED, SEARCHING", "UNDECIDED, UP", "CUT_OFF, CAUGHT_UP"})
    void otherNodesGoOnAsUsual(Contact contact, Progress progress) {
        begin(true, 0);
        assertThat(at(600, contact, progress)).isEqualTo(Action.JOIN);
    }

    @ParameterizedTest
    @CsvSource({"JOINED", "UP"})
    void aMemberThatIsCutOffBeforeItsCatchUpWaitsOnlyOnce(Progress progress) {
        begin(true, 0);
        at(0, Contact.LED, progress);
        assertThat(at(4, Contact.CUT_OFF, progress)).isEqualTo(Action.JOIN);
        assertThat(at(7, Contact.CUT_OFF, progress)).isEqualTo(Action.RETREAT);
        assertThat(at(8, Contact.CUT_OFF, progress)).isEqualTo(Action.WAIT);
        begin(true, 9);
        assertThat(at(9, Contact.CUT_OFF, Progress.SEARCHING)).isEqualTo(Action.START_ALONE);
    }

    private void startAlone(boolean rejoins, boolean intact) {
        begin(rejoins, 0);
        at(30, Contact.CUT_OFF, Progress.SEARCHING);
        plan.onRead(intact, nanos(30));
    }

    @Test
    void heldRequestsPassBeforeTheNodeHoldsRequestsAgain() {
        startAlone(true, true);
        assertThat(at(31, Contact.LED, Progress.CAUGHT_UP)).isEqualTo(Action.WAIT);
        assertThat(at(32, Contact.LED, Progress.SERVING)).isEqualTo(Action.WAIT);
        assertThat(at(33, Contact.LED, Progress.SERVING)).isEqualTo(Action.RETURN);
        begin(true, 35);
        assertThat(at(42, Contact.CUT_OFF, Progress.SEARCHING)).isEqualTo(Action.JOIN);
    }

    @ParameterizedTest
    @CsvSource({"true, LED, 35", "false, LED, 30", "false, NO_SEAT, 30"})
    void aNodeThatDoesNotServeReturnsToo(boolean rejoins, Contact contact, int second) {
        startAlone(rejoins, true);
        assertThat(at(second, Contact.UNDECIDED, Progress.UP)).isEqualTo(Action.WAIT);
        assertThat(at(second, contact, Progress.JOINED)).isEqualTo(Action.WAIT);
        assertThat(at(second, contact, Progress.UP)).isEqualTo(Action.RETURN);
    }

    @Test
    void aNodeWithDamagedFilesWaitsForTheOthers() {
        startAlone(true, false);
        assertThat(at(600, Contact.CUT_OFF, Progress.SEARCHING)).isEqualTo(Action.JOIN);
    }
}
