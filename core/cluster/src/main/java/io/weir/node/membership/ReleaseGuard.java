package io.weir.node.membership;

import io.weir.node.cluster.CoreLog;
import io.weir.node.cluster.CoreRole;
import io.weir.node.cluster.EdgeRoster;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.Release;
import io.weir.node.log.LogStatus;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node from sharing a cluster with a release before 0.4.0, which has no log. Old core nodes are removed from a cluster that has a
 * log. Otherwise the newcomer gives way. Old edge nodes are rejected by the {@link EdgeRoster}.
 */
public final class ReleaseGuard {
    private static final Logger LOG = LoggerFactory.getLogger(ReleaseGuard.class);

    private ReleaseGuard() {}

    /**
     * Call when this node has joined. From then on, it removes old nodes that join.
     *
     * @throws IllegalStateException if a member is too old, and this node has no log
     */
    public static void start(ActorSystem<?> system) {
        boolean hasLog = CoreLog.get(system).status().filter(LogStatus::hasLog).isPresent();
        List<Member> old = tooOld(system);
        if (!hasLog && !old.isEmpty()) {
            throw new IllegalStateException(problem(old.get(0))
                    + "; update all nodes to 0.4.0 first, or stop them all before you start this release");
        }
        CoreRole.onTake(
                system,
                () -> Members.onChange(
                        system,
                        () -> tooOld(system).stream().filter(Members::isCore).forEach(member -> {
                            LOG.error("{}. It is removed from the cluster; update it too", problem(member));
                            Cluster.get(system).manager().tell(new Down(member.address()));
                        })));
    }

    private static List<Member> tooOld(ActorSystem<?> system) {
        return Members.of(system).expected().stream()
                .filter(member -> !Release.V0_4_0.isReachedBy(member))
                .toList();
    }

    private static String problem(Member member) {
        return "the member " + Members.name(member) + " runs release 0.3.0 or older (expected 0.4.0 or newer)";
    }
}
