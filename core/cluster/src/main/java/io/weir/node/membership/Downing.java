package io.weir.node.membership;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.weir.node.cluster.CoreLog;
import io.weir.node.cluster.Members;
import io.weir.node.internals.pekko.IsolatedSideStays;
import io.weir.node.internals.pekko.ReachabilityReports;
import io.weir.node.log.LogStatus;
import io.weir.node.log.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Member;

/**
 * Removes unreachable members using {@link IsolatedSideStays}. Pekko rejects joining nodes whose provider or strategy
 * name differs. So Pekko's own provider stays configured with an infinite
 * timeout, and this one runs alongside it.
 */
final class Downing {
    private static final String PROVIDER = "pekko.cluster.downing-provider-class";
    private static final String RESOLVER = "pekko.cluster.split-brain-resolver.";
    private static final String STABLE_AFTER = RESOLVER + "stable-after";
    private static final Duration NEVER = Duration.ofDays(3650);

    private final Config plain;

    /** @param plain the unmodified Pekko settings */
    Downing(Config plain) {
        this.plain = plain;
    }

    /** The adjusted settings for the actor system. */
    Config config() {
        return ConfigFactory.parseMap(Map.of(STABLE_AFTER, NEVER), "weir membership");
    }

    /** Call before the node joins. */
    void start(ActorSystem<?> system, Overload overload) {
        if (!plain.getString(PROVIDER).isEmpty()) {
            LoggedRemovals removals = LoggedRemovals.start(system, overload);
            IsolatedSideStays.start(
                    (ExtendedActorSystem) system.classicSystem(),
                    plain.getDuration(STABLE_AFTER),
                    overload,
                    alsoHere -> log(system).map(status -> hasVoters(status, system, alsoHere, true)),
                    new ByLog(system, removals),
                    member -> hasEnded(system, member));
        }
    }

    private record ByLog(ActorSystem<?> system, LoggedRemovals removals) implements IsolatedSideStays.Log {
        @Override
        public boolean needsOutsider(Predicate<Member> alsoHere) {
            return log(system)
                    .filter(status -> !hasVoters(status, system, alsoHere, false))
                    .isPresent();
        }

        @Override
        public void remove(List<Member> members) {
            removals.propose(members);
        }
    }

    private static Optional<LogStatus> log(ActorSystem<?> system) {
        return CoreLog.get(system).status().filter(LogStatus::hasLog);
    }

    private static boolean hasEnded(ActorSystem<?> system, Member member) {
        List<Peer> alive = log(system).map(LogStatus::alive).orElse(List.of());
        return Members.of(system).ended().contains(Members.id(member))
                || hasRestarted(Members.name(member), member.uniqueAddress().longUid(), alive);
    }

    /** Whether the node of this name runs, but only with another uid. It may wait for the removal of the old one. */
    static boolean hasRestarted(String name, long uid, List<Peer> alive) {
        List<Peer> named =
                alive.stream().filter(peer -> peer.name().equals(name)).toList();
        return !named.isEmpty()
                && named.stream().noneMatch(peer -> peer.presence().uid() == uid);
    }

    /** @param outsiders whether voters count that have restarted: they cannot join until the members that are gone have been removed */
    private static boolean hasVoters(
            LogStatus status, ActorSystem<?> system, Predicate<Member> alsoHere, boolean outsiders) {
        ReachabilityReports reports = ReachabilityReports.of(system);
        Members members = Members.asCore(system);
        Map<Long, Boolean> reachable = members.cores().stream()
                .filter(core -> outsiders || members.joined().contains(core))
                .collect(Collectors.toMap(
                        core -> core.uniqueAddress().longUid(),
                        core -> members.isSelf(core) || !reports.isReported(core) || alsoHere.test(core)));
        long here = status.voters().stream()
                .filter(voter -> reachable.getOrDefault(voter.uid(), outsiders && voter.alive() && status.hasLeader()))
                .count();
        return here * 2 > status.voters().size();
    }

    /**
     * Signs of overload: this node's own tasks run late, or an unreachable member turns out to be alive.
     * Missing heartbeats then say little about the others (local health
     * awareness, as in "Lifeguard" by Dadgar et al., 2018).
     */
    static final class Overload implements IsolatedSideStays.LocalHealth {
        private static final long LATE_NANOS =
                PauseTimer.INTERVAL.plusMillis(400).toNanos();
        private static final long RECENT_NANOS = Duration.ofSeconds(10).toNanos();

        private volatile long tickNanos;
        private volatile long untilNanos;

        Overload(long nowNanos) {
            tickNanos = nowNanos;
            untilNanos = nowNanos;
        }

        /** The time before the first actor system is no sign. */
        void skipTo(long nowNanos) {
            tickNanos = nowNanos;
        }

        void tick(long nowNanos) {
            if (nowNanos - tickNanos > LATE_NANOS) {
                notice(nowNanos);
            }
            tickNanos = nowNanos;
        }

        @Override
        public void notice(long nowNanos) {
            untilNanos = nowNanos + RECENT_NANOS;
        }

        @Override
        public boolean isRecent(long nowNanos) {
            return untilNanos - nowNanos > 0;
        }
    }
}
