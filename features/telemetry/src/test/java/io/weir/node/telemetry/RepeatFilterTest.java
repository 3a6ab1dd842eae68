package io.weir.node.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.spi.FilterReply;
import org.junit.jupiter.api.Test;

class RepeatFilterTest {
    private final RepeatFilter filter = new RepeatFilter();

    private boolean passes(String logger, String message, long millis) {
        LoggingEvent event = new LoggingEvent();
        event.setLoggerName(logger);
        event.setMessage(message);
        event.setTimeStamp(millis);
        return filter.decide(event) == FilterReply.NEUTRAL;
    }

    @Test
    void aMessageOfALibraryPassesOnceAMinute() {
        filter.addLogger("org.apache.pekko");
        String joining = "org.apache.pekko.cluster.JoinSeedNodeProcess";
        assertThat(passes(joining, "Couldn't join seed nodes after [1] attempts", 0))
                .isTrue();
        assertThat(passes(joining, "Couldn't join seed nodes after [2] attempts", 2_000))
                .isFalse();
        assertThat(passes(joining, "something else", 2_000)).isTrue();
        assertThat(passes(joining, "Couldn't join seed nodes after [31] attempts", 60_000))
                .isTrue();
    }

    @Test
    void aClockThatWasSetBackSilencesNothing() {
        filter.addLogger("org.apache.pekko");
        assertThat(passes("org.apache.pekko.Some", "failed", 3_600_000)).isTrue();
        assertThat(passes("org.apache.pekko.Some", "failed", 0)).isTrue();
    }

    @Test
    void othersAreNotHeldBack() {
        filter.addLogger("org.apache.pekko");
        assertThat(passes("io.weir.Some", "upstream web: 127.0.0.1:1 is down", 0))
                .isTrue();
        assertThat(passes("io.weir.Some", "upstream web: 127.0.0.1:1 is down", 1))
                .isTrue();
    }
}
