package io.weir.node.membership;

import io.weir.node.cluster.CoreLog;
import io.weir.node.cluster.CoreRole;
import io.weir.node.cluster.Members;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps this node from sharing a cluster with a release before 0.3.0, whose messages it does not read. The newcomer gives way. */
public final class ReleaseGuard {
    /** Nodes of release 0.3.0 take a member without these roles for one of 0.2.0. */
    static final List<String> ROLES = List.of("quiet", "serves-edges");

    private static final Logger LOG = LoggerFactory.getLogger(ReleaseGuard.class);

    private ReleaseGuard() {}

    /**
     * Call when this node has joined. From then on, it removes old nodes that join.
     *
     * @throws IllegalStateException if a member is too old
     */
    public static void start(ActorSystem<?> system) {
        tooOld(system).stream().findFirst().ifPresent(member -> {
            throw new IllegalStateException(problem(member));
        });
        CoreRole.onTake(system, () -> {
            Members.onChange(system, () -> tooOld(system).forEach(member -> {
                LOG.error("{}. It is removed from the cluster", problem(member));
                Cluster.get(system).manager().tell(new Down(member.address()));
            }));
            CoreLog.get(system).onChange(status -> Members.of(system).expected().stream()
                    .filter(member -> status.hasLog() && Members.isCore(member) && !member.hasRole(Members.LOG_ROLE))
                    .filter(member -> member.getRoles().containsAll(ROLES))
                    .forEach(member -> {
                        LOG.error(
                                "the member {} runs release 0.3.0, and the cluster has been updated. It is removed; update it too",
                                Members.name(member));
                        Cluster.get(system).manager().tell(new Down(member.address()));
                    }));
        });
    }

    private static List<Member> tooOld(ActorSystem<?> system) {
        return Members.of(system).expected().stream()
                .filter(member -> !member.getRoles().containsAll(ROLES))
                .toList();
    }

    private static String problem(Member member) {
        return "the member " + Members.name(member)
                + " runs release 0.2.0 or older (expected 0.3.0 or newer); update all nodes to 0.3.0 first, or stop them all";
    }
}
