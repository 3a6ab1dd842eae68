package io.weir.node.control.membership;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.weir.config.formation.NodeSettings.IsolationMode;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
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

/**
 * Removes unreachable members using {@link IsolatedSideStays}. Pekko rejects joining nodes whose provider or strategy
 * name differs. For compatibility with release 0.1.0, that release's provider stays configured with an infinite
 * timeout, and this one runs alongside it.
 */
final class Downing {
    private static final String PROVIDER = "pekko.cluster.downing-provider-class";
    private static final String RESOLVER = "pekko.cluster.split-brain-resolver.";
    private static final String STABLE_AFTER = RESOLVER + "stable-after";
    private static final Duration NEVER = Duration.ofDays(3650);

    /** If membership is unstable for this long, there is no meaningful majority. */
    private static final Duration UNSTABLE = Duration.ofSeconds(20);

    private final Config plain;
    private final boolean ends;

    /** @param plain the unmodified Pekko settings */
    Downing(Config plain, IsolationMode isolated) {
        this.plain = plain;
        this.ends = isolated == IsolationMode.STOP;
    }

    /** The adjusted settings for the actor system. */
    Config config() {
        return ConfigFactory.parseMap(
                ends ? Map.of(RESOLVER + "down-all-when-unstable", UNSTABLE) : Map.of(STABLE_AFTER, NEVER),
                "weir membership");
    }

    /** Call before the node joins. */
    void start(ExtendedActorSystem system) {
        if (ends || plain.getString(PROVIDER).isEmpty()) {
            return;
        }
        Cluster cluster = Cluster.get(system);
        FiniteDuration stable =
                FiniteDuration.apply(plain.getDuration(STABLE_AFTER, TimeUnit.MILLISECONDS), TimeUnit.MILLISECONDS);
        system.systemActorOf(
                SplitBrainResolver.props(
                        stable, new IsolatedSideStays(cluster.selfDataCenter(), cluster.selfUniqueAddress())),
                "weir-downing");
    }

    /**
     * The split-brain strategy. The majority removes the others; in a tie, the side with the lowest address does. The
     * other side removes no members and keeps serving, without changes, until it reconnects. Pekko's own strategies
     * shut that side down, although after crashes it may be all that is left.
     */
    static final class IsolatedSideStays extends DowningStrategy {
        /** A starting node can be silent for seconds when many start at once. */
        private static final long JOINING_PATIENCE_NANOS =
                Duration.ofSeconds(20).toNanos();

        private final LongSupplier nanos;
        private final Map<UniqueAddress, Long> silentSince = new HashMap<>();

        IsolatedSideStays(String dataCenter, UniqueAddress self) {
            this(dataCenter, self, System::nanoTime);
        }

        IsolatedSideStays(String dataCenter, UniqueAddress self, LongSupplier nanos) {
            super(dataCenter, self);
            this.nanos = nanos;
        }

        @Override
        public Option<String> role() {
            return Option.empty();
        }

        @Override
        public Decision decide() {
            if (hasIndirectlyConnected()) {
                return DowningStrategy.DownIndirectlyConnected$.MODULE$;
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
         * Counts restarted members trying to join this side. Their old incarnations are dead, so they cannot be on
         * another side. Otherwise a lone survivor could never admit a node.
         */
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
        public Set<UniqueAddress> nodesToDown(Decision decision) {
            boolean own =
                    decision == DowningStrategy.DownReachable$.MODULE$ || decision == DowningStrategy.DownAll$.MODULE$;
            if (own) {
                return scala.collection.immutable.Set$.MODULE$.empty();
            }
            long now = nanos.getAsLong();
            Map<UniqueAddress, Long> silent = silentJoining(now);
            silentSince.keySet().retainAll(silent.keySet());
            silent.forEach(silentSince::putIfAbsent);
            Set<UniqueAddress> down = super.nodesToDown(decision);
            for (Map.Entry<UniqueAddress, Long> node : silentSince.entrySet()) {
                if (now - node.getValue() < JOINING_PATIENCE_NANOS) {
                    down = down.excl(node.getKey());
                }
            }
            return down;
        }

        /** Unreachable members that were never up. They serve no traffic and own nothing that others wait for. */
        private Map<UniqueAddress, Long> silentJoining(long nowNanos) {
            Map<UniqueAddress, Long> silent = new HashMap<>();
            scala.collection.Iterator<Member> each = joining().iterator();
            while (each.hasNext()) {
                Member member = each.next();
                if (unreachable(member)) {
                    silent.put(member.uniqueAddress(), nowNanos);
                }
            }
            return silent;
        }
    }
}
