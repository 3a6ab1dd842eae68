package io.weir.node.events;

import io.weir.node.cluster.Members;
import io.weir.node.cluster.Periodic;
import io.weir.node.support.OnDemandTask;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a step that blocks, in a thread of its own and only while this node leads. The step returns when it is due again. */
public final class LeaderLoop {
    public static final Duration AFTER_FAILURE = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(LeaderLoop.class);
    private static final Duration INTERVAL = Duration.ofMillis(100);
    private static final Duration MAX_SLEEP = Duration.ofDays(1);

    private final ActorSystem<?> system;
    private final InstantSource clock;
    private final Supplier<Instant> step;
    private final OnDemandTask task;

    public LeaderLoop(ActorSystem<?> system, InstantSource clock, String name, Supplier<Instant> step) {
        this.system = system;
        this.clock = clock;
        this.step = step;
        task = Periodic.onDemandOnThread(system, name, INTERVAL, this::run);
    }

    public void wake() {
        if (Members.of(system).leads()) {
            task.wake();
        }
    }

    private boolean run() {
        Members members = Members.of(system);
        if (!members.leads() || members.isIsolated()) {
            return false;
        }
        Instant next;
        try {
            next = step.get();
        } catch (CompletionException e) {
            LOG.debug("a step waits for a majority", e);
            next = clock.instant().plus(AFTER_FAILURE);
        }
        if (next.equals(Instant.MAX)) {
            return false;
        }
        Duration delay = Duration.between(clock.instant(), next);
        if (delay.compareTo(INTERVAL) > 0) {
            task.wakeAfter(delay.compareTo(MAX_SLEEP) < 0 ? delay : MAX_SLEEP);
        }
        return delay.compareTo(INTERVAL) <= 0;
    }
}
