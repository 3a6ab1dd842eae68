package io.weir.node.membership;

import io.weir.node.cluster.Members;
import io.weir.node.cluster.Periodic;
import io.weir.node.state.NodeCalls;
import io.weir.node.support.OnDemandTask;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Notices that this core node was admitted by a member that the others had already removed. They ignore its gossip but answer its
 * heartbeats, so it would be joining for ever. Thread-safe.
 */
public final class JoinWatch {
    private static final Logger LOG = LoggerFactory.getLogger(JoinWatch.class);

    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /** The news of a join spreads within this many intervals. */
    private static final int MAX_DENIALS = 3;

    /** The request is the id of a member. */
    static final NodeCalls.Topic<String, Boolean> IS_MEMBER =
            new NodeCalls.Topic<>("is-member", String.class, Boolean.class);

    private final ActorSystem<?> system;
    private final NodeCalls calls;
    private final Runnable startOver;
    private final OnDemandTask timer;
    private final AtomicInteger denials = new AtomicInteger();

    private JoinWatch(ActorSystem<?> system, NodeCalls calls, Runnable startOver) {
        this.system = system;
        this.calls = calls;
        this.startOver = startOver;
        this.timer = Periodic.onDemand(system, "join", INTERVAL, this::ask);
    }

    /**
     * Call before the node joins.
     *
     * @param calls must also try unreachable members. A joining node relies on the reports of the member that admitted it, and a
     *     removed member reports the others for ever.
     */
    public static void start(ActorSystem<?> system, NodeCalls calls, Runnable startOver) {
        calls.serve(
                IS_MEMBER,
                id -> CompletableFuture.completedFuture(
                        CollectionConverters.asJava(Cluster.get(system).state().members()).stream()
                                .map(Members::id)
                                .anyMatch(id::equals)));
        JoinWatch watch = new JoinWatch(system, calls, startOver);
        Members.onChange(system, () -> {
            if (watch.isJoining()) {
                watch.timer.wake();
            }
        });
    }

    private boolean isJoining() {
        return Members.asCore(system).self().status().equals(MemberStatus.joining());
    }

    private boolean ask() {
        if (!isJoining()) {
            return false;
        }
        String id = Members.id(Members.of(system).self());
        List<String> others = calls.cores().stream()
                .filter(core -> !core.equals(calls.self()))
                .toList();
        calls.gather(others, core -> calls.call(core, IS_MEMBER, id, INTERVAL)).thenAccept(replies -> {
            if (replies.byNode().containsValue(true)) {
                denials.set(0);
            } else if (!replies.byNode().isEmpty() && denials.incrementAndGet() == MAX_DENIALS) {
                LOG.warn(
                        "this node was admitted by one that is no longer a member, and is unknown to {}",
                        String.join(", ", replies.byNode().keySet()));
                startOver.run();
            }
        });
        return true;
    }
}
