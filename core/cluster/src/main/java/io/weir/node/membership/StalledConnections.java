package io.weir.node.membership;

import io.weir.node.cluster.CoreLog;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.Periodic;
import io.weir.node.internals.pekko.OutboundStreams;
import io.weir.node.log.Network;
import io.weir.node.support.OnDemandTask;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.UniqueAddress;

/**
 * Replaces the connections to a node that stays unreachable. TCP doubles the pause between its retries, so after an outage of 26 s an
 * old connection is silent for another 25 s. New connections are tried every few seconds. Thread-safe.
 */
final class StalledConnections {
    private static final Duration LOOK_AGAIN = Duration.ofSeconds(1);

    private final Consumer<Runnable> later;
    private final Consumer<UniqueAddress> abort;
    /** The number of each absence that has not been acted on yet. */
    private final Map<UniqueAddress, Long> absences = new HashMap<>();

    private Set<UniqueAddress> reachable = Set.of();
    private long lastAbsence;

    /** @param later runs a task after {@link Network#STALLED_AFTER} */
    StalledConnections(Consumer<Runnable> later, Consumer<UniqueAddress> abort) {
        this.later = later;
        this.abort = abort;
    }

    static void watch(ActorSystem<?> system) {
        StalledConnections own = of(system, _ -> true);
        Members.onChange(
                system,
                () -> own.onReachable(Members.of(system).reachable().stream()
                        .map(Member::uniqueAddress)
                        .collect(Collectors.toSet())));
        if (Members.of(system).hasOwnRegion()) {
            watchVoters(system);
        }
    }

    private static StalledConnections of(ActorSystem<?> system, Predicate<UniqueAddress> among) {
        return new StalledConnections(
                task -> system.scheduler().scheduleOnce(Network.STALLED_AFTER, task, system.executionContext()),
                node -> {
                    if (among.test(node)) {
                        OutboundStreams.abort(system, node.address(), node.longUid());
                    }
                });
    }

    /** A voter that returns talks to the others before it is a member, and its link may fail again by then. */
    private static void watchVoters(ActorSystem<?> system) {
        Predicate<UniqueAddress> isOutside = node ->
                Members.of(system).cores().stream().map(Member::uniqueAddress).noneMatch(node::equals);
        StalledConnections own = of(system, isOutside);
        CoreLog log = CoreLog.get(system);
        // The silence of a node is no event for a follower.
        OnDemandTask looking = Periodic.onDemand(system, "joining-voters", LOOK_AGAIN, () -> {
            log.refresh();
            return false;
        });
        log.onChange(status -> {
            Set<UniqueAddress> outside = status.withSameLog().stream()
                    .map(peer -> new UniqueAddress(
                            AddressFromURIString.parse(peer.address()),
                            peer.presence().uid()))
                    .filter(isOutside)
                    .collect(Collectors.toSet());
            own.onReachable(outside);
            if (!outside.isEmpty()) {
                looking.wake();
            }
        });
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
