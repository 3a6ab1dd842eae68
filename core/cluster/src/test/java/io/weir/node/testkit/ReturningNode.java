package io.weir.node.testkit;

import io.weir.config.formation.NodeSettingsReader;
import io.weir.config.formation.NodeSettingsReader.SettingSources;
import io.weir.config.formation.NodeSettingsReader.SettingsException;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.MemberSystem;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.UnmergedData;
import io.weir.node.membership.Membership;
import io.weir.node.support.NodeEnvironment;
import io.weir.policy.api.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;

/** The actor systems of a cluster of one, without features. A test starts one on {@link #system}, and replaces the member system under it. */
public final class ReturningNode implements AutoCloseable {
    public final TestClock clock = new TestClock();

    private final NodeScope scope = new NodeScope(new NodeEnvironment(clock, Map.of(), _ -> {}));
    private final Membership membership;

    public ReturningNode(Path directory) throws SettingsException {
        TestKind.CLUSTER.requireTag();
        List<String> settings = List.of(
                "weir.node.data-dir=" + directory,
                "weir.cluster.port=" + Ports.lasting(1).getFirst(),
                "pekko.coordinated-shutdown.run-by-actor-system-terminate=off");
        membership = Membership.start(
                NodeSettingsReader.read(new SettingSources(Optional.empty(), settings, Map.of(), "returning")),
                () -> UnmergedData.NONE,
                List.of(),
                scope);
    }

    /** The process system. */
    public ActorSystem<Void> system() {
        return membership.system();
    }

    /** Returns when the node is a member that has caught up. */
    public void join() {
        membership.join();
        Await.until(() -> "it has caught up", () -> ClusterLog.get(system()).caughtUp());
    }

    /** Ends the member system, runs the task before the next one begins, and returns when that has caught up. */
    public void joinAgain(Runnable meanwhile) {
        try (BetweenMembers between = new BetweenMembers(meanwhile)) {
            MemberSystem.of(system()).terminate();
            between.await();
        }
        Await.until(() -> "it has returned", () -> !ClusterLog.get(system()).isOutdated());
    }

    @Override
    public void close() {
        membership.abort();
        membership.whenEnded().toCompletableFuture().join();
        scope.close();
    }
}
