package io.weir.node.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Policy;
import io.weir.node.limits.decide.LimitCellTable;
import io.weir.node.limits.decide.LimitSpec;
import io.weir.node.limits.decide.LimitTimes;
import io.weir.node.limits.decide.NodeLeases;
import io.weir.node.state.Limiter;
import io.weir.node.support.NodeClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaseWaitQueueTest {
    private final NodeLeases leases = new NodeLeases("node", LimitTimes.DEFAULT, () -> {});
    private final LimitCellTable table = leases.table(new LimitSpec("p", 100, 100, Policy.WhenOwnerLost.SHARE));
    private final Executor loop = Runnable::run;
    private final List<Limiter.Admission> decisions = new ArrayList<>();

    private void enter(LeaseWaitQueue queue, Limiter.Waiter waiter) {
        queue.enter(table, new byte[] {1}, loop, waiter, 0);
        queue.admitNewcomers(0);
    }

    private List<Limiter.Admission> decisionsAt(LeaseWaitQueue queue, int seconds) {
        queue.recheck(Duration.ofSeconds(seconds).toNanos());
        queue.deliver();
        return decisions;
    }

    @ParameterizedTest
    @CsvSource({"false, 15", "true, 23"})
    void aRequestWaitsLongerForAnOwnerWithRegions(boolean hasRegion, int seconds) {
        LeaseWaitQueue queue = new LeaseWaitQueue(leases, hasRegion, NodeClock.SYSTEM);
        enter(queue, (admission, _) -> decisions.add(admission));
        assertThat(decisionsAt(queue, seconds - 1)).isEmpty();
        assertThat(decisionsAt(queue, seconds)).containsExactly(Limiter.Admission.DENIED);
    }

    @Test
    void aWaiterThatThrowsKeepsNoOtherFromItsDecision() {
        LeaseWaitQueue queue = new LeaseWaitQueue(leases, false, NodeClock.SYSTEM);
        enter(queue, (_, _) -> {
            throw new IllegalStateException("expected by the test");
        });
        enter(queue, (admission, _) -> decisions.add(admission));
        assertThat(decisionsAt(queue, 15)).containsExactly(Limiter.Admission.DENIED);
    }
}
