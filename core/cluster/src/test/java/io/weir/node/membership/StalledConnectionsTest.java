package io.weir.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.UniqueAddress;
import org.junit.jupiter.api.Test;

class StalledConnectionsTest {
    private static final UniqueAddress A = new UniqueAddress(new Address("pekko", "weir", "a", 1), 1L);
    private static final UniqueAddress B = new UniqueAddress(new Address("pekko", "weir", "b", 1), 2L);

    private final List<Runnable> timers = new ArrayList<>();
    private final List<UniqueAddress> aborted = new ArrayList<>();
    private final StalledConnections connections = new StalledConnections(timers::add, aborted::add);

    @Test
    void onlyConnectionsToANodeThatStaysAwayAreAborted() {
        connections.onReachable(Set.of(A, B));
        assertThat(timers).isEmpty();
        connections.onReachable(Set.of());
        connections.onReachable(Set.of(B));
        assertThat(aborted).isEmpty();

        timers.forEach(Runnable::run);

        assertThat(aborted).containsExactly(A);
    }

    @Test
    void eachAbsenceHasItsOwnDelay() {
        for (int absence = 0; absence < 2; absence++) {
            connections.onReachable(Set.of(A));
            connections.onReachable(Set.of());
        }

        timers.get(0).run();
        assertThat(aborted).isEmpty();
        timers.get(1).run();
        assertThat(aborted).containsExactly(A);
    }
}
