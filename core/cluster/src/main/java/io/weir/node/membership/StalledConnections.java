package io.weir.node.membership;

import io.weir.node.cluster.Members;
import io.weir.node.internals.pekko.OutboundStreams;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.UniqueAddress;

/**
 * Replaces the connections to a node that stays unreachable. TCP doubles the pause between its retries, so after an outage of 26 s an
 * old connection is silent for another 25 s. New connections are tried every few seconds. Thread-safe.
 */
final class StalledConnections {
    /** Shorter outages lose no message, and TCP recovers from them in time. */
    private static final Duration ABORT_AFTER = Duration.ofSeconds(10);

    private final Consumer<Runnable> later;
    private final Consumer<UniqueAddress> abort;
    /** The number of each absence that has not been acted on yet. */
    private final Map<UniqueAddress, Long> absences = new HashMap<>();

    private Set<UniqueAddress> reachable = Set.of();
    private long lastAbsence;

    /** @param later runs a task after {@link #ABORT_AFTER} */
    StalledConnections(Consumer<Runnable> later, Consumer<UniqueAddress> abort) {
        this.later = later;
        this.abort = abort;
    }

    static void watch(ActorSystem<?> system) {
        StalledConnections own = new StalledConnections(
                task -> system.scheduler().scheduleOnce(ABORT_AFTER, task, system.executionContext()),
                node -> OutboundStreams.abort(system, node.address(), node.longUid()));
        Members.onChange(
                system,
                () -> own.onReachable(Members.of(system).reachable().stream()
                        .map(Member::uniqueAddress)
                        .collect(Collectors.toSet())));
    }

    synchronized void onReachable(Set<UniqueAddress> now) {
        absences.keySet().removeAll(now);
        for (UniqueAddress node : reachable) {
            if (!now.contains(node)) {
                long absence = ++lastAbsence;
                absences.put(node, absence);
                later.accept(() -> onDelay(node, absence));
            }
        }
        reachable = now;
    }

    private synchronized void onDelay(UniqueAddress node, long absence) {
        if (absences.remove(node, absence)) {
            abort.accept(node);
        }
    }
}
