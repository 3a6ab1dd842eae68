package io.weir.node.internals.pekko;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.Reachability;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.sbr.DowningStrategy;
import org.apache.pekko.cluster.sbr.SplitBrainResolver;
import scala.Option;
import scala.collection.immutable.Set;
import scala.concurrent.duration.FiniteDuration;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The split-brain strategy. The side with a majority of the voters removes the others. The
 * other side removes no members and keeps serving, without changes, until it reconnects. Pekko's own strategies
 * shut that side down, although after crashes it may be all that is left.
 */
public final class IsolatedSideStays extends DowningStrategy {
    /** A starting node can be silent for seconds when many start at once. */
    private static final long JOINING_PATIENCE_NANOS = Duration.ofSeconds(20).toNanos();

    /** How long a removal is put off when the member may only be slow. */
    private static final long OVERLOAD_PATIENCE_NANOS = Duration.ofSeconds(30).toNanos();

    private final UniqueAddress self;
    private final LongSupplier nanos;
    private final LocalHealth overload;
    private final Voters voters;
    private final Log log;
    private final Predicate<Member> hasEnded;
    private final Map<UniqueAddress, Long> silentSince = new HashMap<>();

    /** As of the last decision. */
    private boolean hasLog;

    /** Whether missing heartbeats may be caused by overload. */
    public interface LocalHealth {
        /** An unreachable member has turned out to be alive. */
        void notice(long nowNanos);

        boolean isRecent(long nowNanos);
    }

    /** The voters of the log. */
    public interface Voters {
        /**
         * Whether most of them are on this side. Empty without a log, and then most members decide, or the lowest address.
         *
         * @param alsoHere the members that count although Pekko lists them as unreachable
         */
        Optional<Boolean> haveMajority(Predicate<Member> alsoHere);
    }

    /** Removes the members that another side could keep. The log orders those removals, so that only one side makes one. */
    public interface Log {
        /** Whether the majority depends on a voter that is no member yet. Both ends of a broken link can count that voter. */
        boolean needsOutsider(Predicate<Member> alsoHere);

        /** Called with each decision, for as long as they are to be removed. */
        void remove(List<Member> members);
    }

    /**
     * Starts a split-brain resolver with this strategy.
     *
     * @param hasEnded whether a member is known to be gone, and not just slow
     */
    public static void start(
            ExtendedActorSystem system,
            Duration stableAfter,
            LocalHealth overload,
            Voters voters,
            Log log,
            Predicate<Member> hasEnded) {
        Cluster cluster = Cluster.get(system);
        IsolatedSideStays strategy = new IsolatedSideStays(
                cluster.selfDataCenter(),
                cluster.selfUniqueAddress(),
                System::nanoTime,
                overload,
                voters,
                log,
                hasEnded);
        FiniteDuration stable = FiniteDuration.apply(stableAfter.toMillis(), TimeUnit.MILLISECONDS);
        system.systemActorOf(SplitBrainResolver.props(stable, strategy), "weir-downing");
    }

    public IsolatedSideStays(
            String dataCenter,
            UniqueAddress self,
            LongSupplier nanos,
            LocalHealth overload,
            Voters voters,
            Log log,
            Predicate<Member> hasEnded) {
        super(dataCenter, self);
        this.self = self;
        this.nanos = nanos;
        this.overload = overload;
        this.voters = voters;
        this.log = log;
        this.hasEnded = hasEnded;
    }

    @Override
    public void addReachable(Member member) {
        super.addReachable(member);
        silentSince.remove(member.uniqueAddress());
        overload.notice(nanos.getAsLong());
    }

    @Override
    public Option<String> role() {
        return Option.empty();
    }

    @Override
    public Decision decide() {
        Optional<Boolean> majority = voters.haveMajority(this::isOnlyMissedByLostMembers);
        hasLog = majority.isPresent();
        if (hasLog && !majority.get()) {
            return DowningStrategy.DownReachable$.MODULE$;
        }
        if (hasIndirectlyConnected()) {
            return DowningStrategy.DownIndirectlyConnected$.MODULE$;
        }
        if (hasLog) {
            return DowningStrategy.DownUnreachable$.MODULE$;
        }
        // Count joining and leaving members pessimistically: fewest on this side, most on the other.
        int returned = returned();
        boolean surely = isLarger(
                returned + reachableMembers(false, true).size(),
                unreachableMembers(true, false).size());
        boolean now = isLarger(
                returned + reachableMembers().size(), unreachableMembers().size());
        return now && surely ? DowningStrategy.DownUnreachable$.MODULE$ : DowningStrategy.DownReachable$.MODULE$;
    }

    /**
     * Counts restarted members trying to join this side. Their old actor systems are gone, so they cannot be on
     * another side. Otherwise a lone survivor could never admit a node.
     */
    @SuppressWarnings("ReferenceEquality")
    private int returned() {
        int count = 0;
        scala.collection.Iterator<Member> all = allMembersInDC().iterator();
        while (all.hasNext()) {
            Member member = all.next();
            boolean over = reachability().status(member.uniqueAddress()) == Reachability.Terminated$.MODULE$;
            count += over && member.status().equals(MemberStatus.down()) ? 1 : 0;
        }
        return count;
    }

    private boolean isLarger(int own, int other) {
        return own > other
                || own == other
                        && !members().isEmpty()
                        && !unreachable(members().head());
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public Set<UniqueAddress> nodesToDown(Decision decision) {
        // After a quarantine, Pekko's own resolver downs this node.
        boolean own = decision == DowningStrategy.DownReachable$.MODULE$
                || decision == DowningStrategy.DownAll$.MODULE$
                || decision == DowningStrategy.DownSelfQuarantinedByRemote$.MODULE$;
        if (own) {
            return scala.collection.immutable.Set$.MODULE$.empty();
        }
        long now = nanos.getAsLong();
        Set<UniqueAddress> down = candidates(decision);
        silentSince.keySet().removeIf(node -> !unreachable().contains(node));
        boolean contested = hasLog && log.needsOutsider(this::isOnlyMissedByLostMembers);
        List<Member> byLog = new ArrayList<>();
        for (Member member : CollectionConverters.asJava(allMembersInDC())) {
            if (down.contains(member.uniqueAddress())) {
                long silent = now - silentSince.computeIfAbsent(member.uniqueAddress(), _ -> now);
                // The log chooses between the ends of a broken link.
                boolean isEnd = hasLog && decision.isIndirectlyConnected() && !isMissedByAll(member);
                boolean due = !isEnd && silent >= patienceNanos(member, decision, now);
                if (due && contested && !hasEnded.test(member)) {
                    byLog.add(member);
                    due = false;
                }
                down = due ? down : down.excl(member.uniqueAddress());
            }
        }
        if (!byLog.isEmpty()) {
            log.remove(byLog);
        }
        return down;
    }

    /**
     * The reports of a member outlast its crash, so Pekko takes two crashes in a row for an indirect connection. Its own choice then
     * fails with an exception, and nobody would ever be removed.
     */
    private Set<UniqueAddress> candidates(Decision decision) {
        Set<UniqueAddress> unreachable = super.nodesToDown(DowningStrategy.DownUnreachable$.MODULE$);
        boolean mayBeMinority = decision.isIndirectlyConnected() && !hasLog;
        return mayBeMinority ? unreachable.intersect(indirectlyConnected()).toSet() : unreachable;
    }

    private long patienceNanos(Member member, Decision decision, long now) {
        // Members that report each other as unreachable are alive. Pekko would remove all of them.
        if (decision.isIndirectlyConnected() && !(hasLog && isMissedByAll(member))) {
            return OVERLOAD_PATIENCE_NANOS;
        }
        if (hasEnded.test(member)) {
            return 0;
        }
        if (overload.isRecent(now)) {
            return OVERLOAD_PATIENCE_NANOS;
        }
        // Members that were never up serve no traffic and own nothing that others wait for.
        return joining().contains(member) ? JOINING_PATIENCE_NANOS : 0;
    }

    /** A member that was silent for a moment stays unreachable if a node that has reported it fails before it withdraws the report. */
    private boolean isOnlyMissedByLostMembers(Member member) {
        List<Member> reporters = CollectionConverters.asJava(allMembersInDC()).stream()
                .filter(observer -> misses(observer, member))
                .toList();
        return !reporters.isEmpty() && reporters.stream().allMatch(this::isMissedByAll);
    }

    /** Whether this node and all reachable members report it. */
    private boolean isMissedByAll(Member member) {
        return CollectionConverters.asJava(allMembersInDC()).stream()
                .filter(observer -> observer.uniqueAddress().equals(self)
                        || observer.status().equals(MemberStatus.up()) && !unreachable(observer))
                .allMatch(observer -> misses(observer, member));
    }

    private boolean misses(Member observer, Member subject) {
        return new ReachabilityReports(reachability()).misses(observer, subject);
    }
}
