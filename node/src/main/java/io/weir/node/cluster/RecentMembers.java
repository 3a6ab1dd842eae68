package io.weir.node.cluster;

import io.weir.node.cluster.ReplicatedValue.WriteQuorum;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.cluster.ClusterEvent.MemberEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.typed.Cluster;

/**
 * The core nodes that are up, and those that failed a short time ago. A restarted node is removed some seconds before it joins
 * again, so all remaining members can be a minority of the nodes. A change that only they have stored is lost if they crash
 * and the others form a cluster. Thread-safe.
 */
public final class RecentMembers implements Extension {
    /** A restarted node joins within seconds. If it does not, the cluster continues at its smaller size. */
    private static final Duration REJOIN_TIMEOUT = Duration.ofSeconds(30);

    private static final Id ID = new Id();

    private final ActorSystem<?> system;
    private final Map<UniqueAddress, Member> recent = new ConcurrentHashMap<>();

    private List<Member> cores = List.of();

    private static final class Id extends ExtensionId<RecentMembers> {
        @Override
        public RecentMembers createExtension(ActorSystem<?> system) {
            return new RecentMembers(system);
        }
    }

    private RecentMembers(ActorSystem<?> system) {
        this.system = system;
        if (Members.of(system).isCore()) {
            Members.onEvent(system, "weir-recent-members", MemberEvent.class, event -> changed(event.member()));
        } else {
            Members.onChange(system, this::compareCores);
        }
    }

    /** The first call starts watching. */
    public static RecentMembers get(ActorSystem<?> system) {
        return system.registerExtension(ID);
    }

    /** An edge node gets lists of members instead of events. */
    private synchronized void compareCores() {
        List<Member> now = Members.of(system).cores();
        now.forEach(this::changed);
        cores.stream().filter(core -> !now.contains(core)).forEach(core -> changed(core.copy(MemberStatus.removed())));
        cores = now;
    }

    private void changed(Member member) {
        MemberStatus status = member.status();
        if (status == MemberStatus.up()) {
            recent.put(member.uniqueAddress(), member);
        } else if (status == MemberStatus.leaving() || status == MemberStatus.exiting()) {
            recent.values().removeIf(known -> known.address().equals(member.address()));
        } else if (status == MemberStatus.removed() && !Cluster.get(system).isTerminated()) {
            system.scheduler()
                    .scheduleOnce(
                            REJOIN_TIMEOUT, () -> recent.remove(member.uniqueAddress()), system.executionContext());
        }
    }

    /** One name for each node, however often it was restarted. */
    List<String> names() {
        Map<Address, String> names = new HashMap<>();
        recent.values().forEach(member -> names.put(member.address(), Members.name(member)));
        return List.copyOf(names.values());
    }

    /** The number of nodes that must store a change, so that every majority includes one of them. */
    public int requiredCopies() {
        return (names().size() + 1) / 2;
    }

    /**
     * Call before a write to distributed data, whose quorums count the current members only.
     *
     * @return tells after the write whether the members that have confirmed it are enough
     */
    public Predicate<WriteQuorum> beforeWrite() {
        int before = members();
        return quorum -> {
            int members = Math.min(before, members());
            return (quorum == WriteQuorum.EVERY_NODE ? members : members / 2 + 1) >= requiredCopies();
        };
    }

    private int members() {
        return Math.max(1, (int)
                Members.of(system).serving().stream().filter(Members::isCore).count());
    }
}
