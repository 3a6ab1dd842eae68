package io.weir.node.cluster.decide;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DetourTest {
    private static final long PING_NANOS = 100_000_000;

    private final Detour owner = new Detour();
    private final Detour edge = new Detour();
    private long now = -PING_NANOS;

    @BeforeEach
    void setRelays() {
        owner.setRelays(List.of("a", "b"));
        edge.setRelays(List.of("b", "a"));
    }

    @ParameterizedTest
    @CsvSource({"false, false, 600", "true, false, 570", "false, true, 570", "true, true, 570"})
    void pingsGetTheirRepliesWhileTheLinkIsBroken(boolean there, boolean back, int replies) {
        assertThat(ping(600, there ? Set.of(Detour.DIRECT) : Set.of(), back ? Set.of(Detour.DIRECT) : Set.of()))
                .isGreaterThanOrEqualTo(replies);

        assertThat(ping(310, Set.of(), Set.of())).isEqualTo(310);
        assertThat(List.of(owner.onSend(now), edge.onSend(now))).containsOnly(Detour.DIRECT);
    }

    @Test
    void aRelayThatDoesNotHelpIsFollowedByTheNext() {
        assertThat(ping(100, Set.of(Detour.DIRECT, "a"), Set.of())).isEqualTo(80);
    }

    @Test
    void aRelayThatHasLeftIsNotUsed() {
        ping(20, Set.of(Detour.DIRECT), Set.of());
        owner.setRelays(List.of("b"));
        assertThat(owner.onSend(now)).isEqualTo(Detour.DIRECT);
    }

    @Test
    void singleMessagesWithoutAReplyStayDirect() {
        for (int i = 0; i < 5; i++) {
            now += 20 * PING_NANOS;
            assertThat(edge.onSend(now)).isEqualTo(Detour.DIRECT);
        }
    }

    /** Returns the number of replies. The sets are the ways on which pings and replies are lost. */
    private int ping(int count, Set<String> lostThere, Set<String> lostBack) {
        int replies = 0;
        for (int i = 0; i < count; i++) {
            now += PING_NANOS;
            String there = owner.onSend(now);
            if (!lostThere.contains(there)) {
                edge.onReceive(there, now);
                String back = edge.onSend(now);
                if (!lostBack.contains(back)) {
                    owner.onReceive(back, now);
                    replies++;
                }
            }
        }
        return replies;
    }
}
