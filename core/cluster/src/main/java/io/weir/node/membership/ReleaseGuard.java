package io.weir.node.membership;

import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.CoreRole;
import io.weir.node.cluster.EdgeRoster;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.Release;
import io.weir.node.log.Command;
import io.weir.node.log.Housekeeping;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node from sharing a cluster with a release before {@link Release#REQUIRED}. Old core nodes are removed from a cluster that has
 * been updated. Otherwise the newcomer gives way. Old edge nodes are rejected by the {@link EdgeRoster}.
 */
public final class ReleaseGuard {
    private static final Logger LOG = LoggerFactory.getLogger(ReleaseGuard.class);

    /** An entry of the log, which the first node of this release writes when it finds no older member than it requires. */
    static final String MARK = "requires-0.7.0";

    private ReleaseGuard() {}

    /**
     * Call when this node has joined. From then on, it removes old nodes that join. Blocks if there is an old member.
     *
     * @throws IllegalStateException if a member is too old, and the cluster has never been without such members
     */
    public static void start(ActorSystem<?> system) {
        List<Member> old = tooOld(system);
        if (!old.isEmpty() && !wasUpdated(system).exceptionally(_ -> false).join()) {
            throw new IllegalStateException(problem(old.getFirst())
                    + "; update all nodes to 0.7.0 first, or stop them all before you start this release");
        }
        CoreRole.onTake(system, () -> mark(system));
        CoreRole.onTake(
                system,
                () -> Members.onChange(
                        system,
                        () -> tooOld(system).stream().filter(Members::isCore).forEach(member -> {
                            LOG.error("{}. It is removed from the cluster; update it too", problem(member));
                            Cluster.get(system).manager().tell(new Down(member.address()));
                        })));
    }

    static CompletableFuture<Boolean> wasUpdated(ActorSystem<?> system) {
        return ClusterLog.get(system)
                .read(Housekeeping.FORMATS, ClusterLog.TIMEOUT)
                .thenApply(entries -> entries.containsKey(MARK))
                .toCompletableFuture();
    }

    /** If it fails, the next core node that starts writes the mark. */
    private static void mark(ActorSystem<?> system) {
        ClusterLog log = ClusterLog.get(system);
        log.whenCaughtUpAsMember().thenCompose(_ -> wasUpdated(system)).thenAccept(marked -> {
            if (!marked) {
                log.write(Command.of(Housekeeping.FORMATS, Map.of(MARK, "1")), ClusterLog.PATIENCE);
            }
        });
    }

    private static List<Member> tooOld(ActorSystem<?> system) {
        return Members.of(system).expected().stream()
                .filter(member -> !Release.REQUIRED.isReachedBy(member))
                .toList();
    }

    private static String problem(Member member) {
        return "the member " + Members.name(member) + " " + Release.TOO_OLD;
    }
}
