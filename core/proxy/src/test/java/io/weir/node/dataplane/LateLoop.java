package io.weir.node.dataplane;

import io.weir.config.model.Importance;
import io.weir.node.dataplane.decide.LoadShedder;
import io.weir.node.dataplane.decide.WaitingList;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.testkit.TestGateway;
import io.weir.policy.api.testkit.Await;
import java.util.ArrayList;
import java.util.List;

/** Puts the first event loop of a gateway behind. Its queue moves only when the test says so. */
public final class LateLoop implements LoadShedder.Clock {
    private static final long MAX_LAG = TestGateway.MAX_LAG.toNanos();

    private final LoopContext loop;
    private final LoadShedder shedder = new LoadShedder(MAX_LAG, this, () -> {});
    private volatile long now;

    public LateLoop(TestGateway gateway) {
        loop = gateway.plane().loop(0);
        run(() -> {
            loop.setShedder(shedder);
            shedder.onLag(MAX_LAG);
        });
    }

    @Override
    public long nanos() {
        return now;
    }

    @Override
    public long cpuNanos() {
        return now;
    }

    private void run(Runnable task) {
        loop.events().submit(task).syncUninterruptibly();
    }

    public int waiting() {
        return loop.events().submit(shedder::waiting).syncUninterruptibly().getNow();
    }

    public void awaitWaiting(int count) {
        Await.until(() -> count + " wait", () -> waiting() == count);
    }

    /** Serves all that waits. The loop stays behind. */
    public void serve() {
        run(() -> {
            while (shedder.waiting() > 0) {
                pass(MAX_LAG / 5);
                shedder.endTurn();
            }
        });
    }

    /** Serves all that waits, and what comes later at once. */
    public void catchUp() {
        serve();
        run(() -> {
            do {
                pass(MAX_LAG / 20);
            } while (shedder.endTurn());
        });
    }

    /** Slow critical requests take all the time, until everything else has waited too long. */
    public void overload() {
        run(() -> {
            List<WaitingList.Entry> slow = new ArrayList<>();
            while (slow.size() < 100) {
                slow.add(new SlowRequest());
                shedder.addRequest(slow.getLast(), Importance.CRITICAL);
            }
            while (!shedder.isShedding()) {
                pass(MAX_LAG / 5);
                shedder.endTurn();
            }
            slow.forEach(WaitingList.Entry::leave);
        });
    }

    private void pass(long nanos) {
        long before = now;
        now = before + nanos;
    }

    private final class SlowRequest extends WaitingList.Entry {
        @Override
        protected void serve() {
            pass(MAX_LAG);
        }

        @Override
        protected void reject() {}
    }
}
