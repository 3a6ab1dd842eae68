package io.weir.node.membership;

import io.weir.node.cluster.CoreLog;
import io.weir.node.cluster.CoreRole;
import io.weir.node.cluster.EdgeRoster;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.Release;
import io.weir.node.log.TableFiles;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node from sharing a cluster with a release before 0.5.0. Old core nodes are removed from a cluster that has been updated.
 * Otherwise the newcomer gives way. Old edge nodes are rejected by the {@link EdgeRoster}.
 */
public final class ReleaseGuard {
    private static final Logger LOG = LoggerFactory.getLogger(ReleaseGuard.class);

    private ReleaseGuard() {}

    /**
     * Call when this node has joined. From then on, it removes old nodes that join.
     *
     * @throws IllegalStateException if a member is too old, and the cluster has never been without such members
     */
    public static void start(ActorSystem<?> system) {
        // The log switches to checksums when all members and voters run 0.5.0 or later.
        boolean wasUpdated = CoreLog.get(system)
                .tableFiles()
                .filter(TableFiles::usesChecksums)
                .isPresent();
        List<Member> old = tooOld(system);
        if (!wasUpdated && !old.isEmpty()) {
            throw new IllegalStateException(problem(old.get(0))
                    + "; update all nodes to 0.5.0 first, or stop them all before you start this release");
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
                .filter(member -> !Release.V0_5_0.isReachedBy(member))
                .toList();
    }

    private static String problem(Member member) {
        return "the member " + Members.name(member) + " runs release 0.4.0 or older (expected 0.5.0 or newer)";
    }
}
