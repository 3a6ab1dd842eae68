package io.weir.node.membership;

import io.weir.node.cluster.CoreLog;
import io.weir.node.cluster.CoreRole;
import io.weir.node.cluster.EdgeLink;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.Periodic;
import io.weir.node.cluster.UnmergedData;
import io.weir.node.log.Peer;
import io.weir.node.state.NodeCalls;
import io.weir.node.support.Failures;
import io.weir.node.support.NodeClock;
import io.weir.node.support.OnDemandTask;
import io.weir.node.support.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.JoinSeedNodes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a running edge node a core node. It starts what core nodes run, joins them, fetches usage and errors, and then asks for a vote.
 * Its home serves it until it has one, so requests notice nothing. Thread-safe.
 */
final class Promotion {
    /** The request is the name of the voter that the node succeeds. The reply is false if it declines. */
    static final NodeCalls.Topic<String, Boolean> PROMOTE =
            new NodeCalls.Topic<>("promote", String.class, Boolean.class);

    private static final Logger LOG = LoggerFactory.getLogger(Promotion.class);
    private static final Duration INTERVAL = Duration.ofMillis(200);
    private static final Duration FETCH_AGAIN = Duration.ofSeconds(1);

    /** A join cannot be taken back, so a node that is stuck in one starts over. */
    private static final Duration MAX_JOINING = Duration.ofMinutes(3);

    /** The vote matters more than reports, which go on being fetched. */
    private static final Duration MAX_FETCHING = Duration.ofMinutes(2);

    private final ActorSystem<?> system;
    private final Path dataDir;
    private final Node node;
    private final Runnable onJoined;
    private final Runnable startOver;
    private final OnDemandTask timer;
    private Step step = Step.NONE;
    private long stepNanos;
    private String succeeds = "";
    private List<Address> asked = List.of();
    private CompletableFuture<?> fetched = CompletableFuture.completedFuture(null);

    private enum Step {
        NONE,
        JOINING,
        FETCHING,
        STANDING,
        DONE
    }

    /**
     * @param serves whether the node has started and does not stop
     * @param catchUp fetches what core nodes keep outside of the log
     */
    record Node(BooleanSupplier serves, Supplier<CompletionStage<?>> catchUp) {}

    /**
     * @param onJoined runs when this node is up among the core nodes
     * @param startOver ends the member system, and joins with the next
     */
    Promotion(ActorSystem<?> system, Path dataDir, Node node, Runnable onJoined, Runnable startOver) {
        this.startOver = startOver;
        this.system = system;
        this.dataDir = dataDir;
        this.node = node;
        this.onJoined = onJoined;
        timer = Periodic.onDemandBlocking(system, "promotion", INTERVAL, this::advance);
    }

    void serve(NodeCalls calls) {
        calls.serve(
                PROMOTE,
                voter -> CompletableFuture.supplyAsync(
                        () -> begin(voter), system.dispatchers().lookup(DispatcherSelector.blocking())));
    }

    private synchronized boolean begin(String voter) {
        if (step != Step.NONE || Members.asCore(system).isCore()) {
            return true;
        }
        if (!node.serves().getAsBoolean() || !markDisk()) {
            return false;
        }
        LOG.info("this node becomes a core node{}", voter.isEmpty() ? "" : ", in place of " + voter);
        succeeds = voter;
        enter(Step.JOINING);
        CoreLog.get(system).setCandidacy(new Peer.Candidacy(false, voter));
        try {
            CoreRole.take(system);
        } catch (RuntimeException e) {
            LOG.error("this node cannot become a core node, and starts over", e);
            startOver.run();
            return false;
        }
        timer.wakeAfter(Duration.ZERO);
        return true;
    }

    /** An edge node has no data to merge. Also shows that the disk can be written. */
    private boolean markDisk() {
        Path marker = UnmergedData.mergedMarker(dataDir);
        try {
            PrivateFiles.open(Objects.requireNonNull(marker.getParent()));
            PrivateFiles.replace(marker, ByteBuffer.wrap(new byte[] {'\n'}));
            return true;
        } catch (IOException e) {
            LOG.warn("this node cannot become a core node, because {} cannot be written: {}", marker, e.getMessage());
            return false;
        }
    }

    private synchronized boolean advance() {
        switch (step) {
            case JOINING -> join();
            case FETCHING -> fetch();
            case STANDING -> awaitVote();
            case NONE, DONE -> {}
        }
        return step != Step.DONE;
    }

    private void join() {
        Members members = Members.of(system);
        if (members.isCore()) {
            enter(Step.FETCHING);
            onJoined.run();
            fetched = node.catchUp().get().toCompletableFuture();
        } else if (lasts(MAX_JOINING)) {
            LOG.warn("this node has not been admitted by the core nodes, and starts over");
            enter(Step.DONE);
            startOver.run();
        } else {
            List<Address> cores = members.active().stream()
                    .filter(member -> Members.isCore(member) && !members.isSelf(member))
                    .map(Member::address)
                    .toList();
            if (!cores.isEmpty() && !cores.equals(asked)) {
                asked = cores;
                Cluster.get(system).manager().tell(new JoinSeedNodes(cores));
            }
        }
    }

    private void fetch() {
        if (fetched.isCompletedExceptionally() && !lasts(MAX_FETCHING)) {
            fetched = fetched.exceptionally(failure -> {
                        LOG.debug("usage and errors are fetched again", Failures.unwrap(failure));
                        return null;
                    })
                    .thenComposeAsync(
                            _ -> node.catchUp().get(),
                            CompletableFuture.delayedExecutor(FETCH_AGAIN.toMillis(), TimeUnit.MILLISECONDS));
        } else if (fetched.isDone() || lasts(MAX_FETCHING)) {
            enter(Step.STANDING);
            CoreLog.get(system).setCandidacy(new Peer.Candidacy(true, succeeds));
        }
    }

    private void awaitVote() {
        if (CoreLog.get(system)
                .status()
                .filter(log -> log.votes() && log.hasLeader())
                .isPresent()) {
            enter(Step.DONE);
            EdgeLink.end(system);
            LOG.info("this node is a core node now");
        }
    }

    private void enter(Step next) {
        step = next;
        stepNanos = NodeScope.clock(system).nanos();
    }

    private boolean lasts(Duration time) {
        NodeClock clock = NodeScope.clock(system);
        return clock.isMissed(clock.nanos() - stepNanos - time.toNanos());
    }
}
