package io.weir.node.internals.pekko;

import io.weir.node.internals.Library;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.InternalClusterAction;
import org.apache.pekko.cluster.ddata.Replicator;
import org.apache.pekko.cluster.ddata.Replicator$Internal$GossipTick$;
import org.apache.pekko.pattern.Patterns;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.jdk.javaapi.CollectionConverters;

/** Pekko's own actors, and the private messages that Weir sends them. Thread-safe. */
public final class PrivateActors {
    private static final Logger LOG = LoggerFactory.getLogger(PrivateActors.class);
    private static final String TRANSPORT_TERMINATOR = "/system/remoting-terminator";
    private static final Duration CHECK_TIMEOUT = Duration.ofMinutes(1);

    private PrivateActors() {}

    /** Runs the leader's actions and a round of membership gossip now. */
    public static void gossipMembers(Cluster cluster) {
        cluster.clusterCore().tell(InternalClusterAction.LeaderActionsTick$.MODULE$, ActorRef.noSender());
        cluster.clusterCore().tell(InternalClusterAction.GossipTick$.MODULE$, ActorRef.noSender());
    }

    /** Marks the members as unreachable now whose failure detectors have given up. */
    public static void reapUnreachable(Cluster cluster) {
        cluster.clusterCore().tell(InternalClusterAction.ReapUnreachableTick$.MODULE$, ActorRef.noSender());
    }

    /** The replicators of distributed data and of the receptionist. Selecting them does not start them. */
    public static List<ActorSelection> replicators(ActorSystem<?> system) {
        return replicatorPaths(system).stream()
                .map(system.classicSystem()::actorSelection)
                .toList();
    }

    private static List<String> replicatorPaths(ActorSystem<?> system) {
        return system.settings().config().getStringList("pekko.cluster.weir.replicators");
    }

    /** Runs a round of the replicator's gossip now. */
    public static void gossipData(ActorSelection replicator) {
        replicator.tell(Replicator$Internal$GossipTick$.MODULE$, ActorRef.noSender());
    }

    /** The ids of all keys of which the replicator has a value. */
    public static CompletionStage<Set<String>> keyIds(ActorRef replicator, Duration timeout) {
        return Patterns.ask(replicator, Replicator.GetKeyIds$.MODULE$, timeout)
                .thenApply(reply -> CollectionConverters.asJava(((Replicator.GetKeyIdsResult) reply).keyIds()));
    }

    /** Stops the actor that makes an ending actor system wait for its streams to other nodes. */
    public static void stopWaitingForTransport(ActorSystem<?> system) {
        system.classicSystem().actorSelection(TRANSPORT_TERMINATOR).tell(PoisonPill.getInstance(), ActorRef.noSender());
    }

    /** All actors and their mailboxes, as text. */
    public static String tree(ActorSystem<?> system) {
        return ((ExtendedActorSystem) system.classicSystem()).printTree();
    }

    /**
     * Logs a warning for each path at which there is no actor, because messages to it are dropped silently. Does not wait.
     *
     * @param replicates whether distributed data has been started
     */
    public static CompletionStage<Void> checkPaths(ActorSystem<?> system, boolean replicates) {
        // The receptionist has started its replicator when it replies.
        CompletionStage<Receptionist.Listing> started = AskPattern.ask(
                system.receptionist(),
                replyTo -> Receptionist.find(ServiceKey.create(Void.class, "weir-started"), replyTo),
                CHECK_TIMEOUT,
                system.scheduler());
        return started.thenCompose(_ -> {
            List<CompletableFuture<Void>> checks = new ArrayList<>();
            checks.add(checkPath(system, TRANSPORT_TERMINATOR, "This node may hang when it stops"));
            if (replicates) {
                for (String path : replicatorPaths(system)) {
                    checks.add(checkPath(system, path, "Nodes that join may take longer to become ready"));
                }
            }
            return CompletableFuture.allOf(checks.toArray(CompletableFuture<?>[]::new));
        });
    }

    private static CompletableFuture<Void> checkPath(ActorSystem<?> system, String path, String effect) {
        return Patterns.ask(system.classicSystem().actorSelection(path), new Identify(path), CHECK_TIMEOUT)
                .thenAccept(reply -> {
                    if (((ActorIdentity) reply).getActorRef().isEmpty()) {
                        LOG.warn("{}: {}", effect, Library.PEKKO.lacks("the actor " + path));
                    }
                })
                .toCompletableFuture();
    }
}
