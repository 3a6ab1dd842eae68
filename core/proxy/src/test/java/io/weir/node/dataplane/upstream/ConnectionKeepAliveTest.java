package io.weir.node.dataplane.upstream;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.dataplane.upstream.ConnectionKeepAlive.Action;
import org.junit.jupiter.api.Test;

/** Connections that may be dead, or not needed any more. Times in seconds. */
final class ConnectionKeepAliveTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long START = Long.MAX_VALUE - 100 * SECOND; // the clock may pass the largest number
    private static final long IDLE = 60 * SECOND;

    private final ConnectionKeepAlive pulse = new ConnectionKeepAlive(START);

    private static long at(double seconds) {
        return START + (long) (seconds * SECOND);
    }

    private Action look(double seconds) {
        return pulse.check(at(seconds), IDLE);
    }

    @Test
    void aConnectionThatIsNotNeededIsLeft() {
        assertThat(look(59)).isEqualTo(Action.WAIT);
        pulse.busy(at(59));
        pulse.onReceived(at(61));
        pulse.onActivity();
        pulse.idle(at(61));
        assertThat(look(60)).isEqualTo(Action.WAIT);
        assertThat(look(120)).isEqualTo(Action.WAIT);
        assertThat(look(121)).isEqualTo(Action.LEAVE);
    }

    @Test
    void closesABusyConnectionAfterAPingTimeout() {
        pulse.busy(at(50));
        assertThat(look(69))
                .as("long silent before, but nothing was wanted then")
                .isEqualTo(Action.WAIT);
        assertThat(look(70)).isEqualTo(Action.ASK);
        pulse.pingSent(at(70));
        assertThat(look(79)).isEqualTo(Action.WAIT);
        assertThat(look(80)).isEqualTo(Action.DEAD);
    }

    @Test
    void pingsANewConnectionThatHasOnlySentItsSettings() {
        pulse.onReceived(at(1));
        pulse.busy(at(1));
        assertThat(look(21)).isEqualTo(Action.ASK);
    }

    @Test
    void dataAfterAPingBringsTheNextCheckForward() {
        pulse.busy(at(0));
        pulse.pingSent(at(20));
        pulse.onReceived(at(21));
        pulse.onReceived(at(40));
        assertThat(pulse.onActivity()).as("the timer must be set again").isTrue();
        assertThat(pulse.next(IDLE)).isEqualTo(at(60));
        assertThat(pulse.onActivity()).isFalse();
    }

    @Test
    void pingsAStillConnectionOnlyEveryFiveMinutes() {
        pulse.busy(at(0));
        pulse.pingSent(at(20));
        pulse.onReceived(at(21));
        assertThat(look(320)).isEqualTo(Action.WAIT);
        assertThat(look(326)).isEqualTo(Action.ASK);
        pulse.pingSent(at(326));
        pulse.onReceived(at(327));
        pulse.onActivity();
        assertThat(look(346)).as("there was more than the answer").isEqualTo(Action.WAIT);
        assertThat(look(347)).isEqualTo(Action.ASK);
    }

    @Test
    void anExchangeThatIsGivenUpInSilenceMakesSuspect() {
        pulse.busy(at(10));
        assertThat(pulse.suspects(at(10), at(10.5))).as("too early to say").isFalse();
        assertThat(pulse.isSuspect()).isFalse();
        assertThat(pulse.suspects(at(10), at(25))).as("ask").isTrue();
        assertThat(pulse.suspects(at(12), at(26))).as("it has been asked").isFalse();
        pulse.pingSent(at(25));
        assertThat(pulse.isSuspect()).isTrue();
        assertThat(look(35)).isEqualTo(Action.DEAD);
        assertThat(pulse.onReceived(at(36))).as("it was not dead after all").isTrue();
        assertThat(pulse.onReceived(at(37))).isFalse();
        assertThat(pulse.isSuspect()).isFalse();
    }

    @Test
    void anExchangeThatIsGivenUpWhileOthersAreAnsweredSaysNothing() {
        pulse.busy(at(10));
        pulse.onReceived(at(24));
        assertThat(pulse.suspects(at(10), at(25))).isFalse();
        assertThat(pulse.isSuspect()).isFalse();
    }
}
