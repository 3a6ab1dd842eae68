package io.weir.node.isolation;

import io.weir.node.cluster.Members;
import io.weir.node.cluster.Periodic;
import io.weir.node.feature.NodeContext;
import io.weir.node.state.IsolationLimit;
import io.weir.node.state.NodeCalls;
import io.weir.node.support.OnDemandTask;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.Address;
import org.jspecify.annotations.Nullable;

/**
 * Lets the edge nodes of a single voter know that they miss nothing while it is stopped. The voter says that it stops, and they believe that
 * for as long as its machine refuses connections to its port. Thread-safe.
 */
final class StoppedVoter {
    private static final NodeCalls.Topic<Port, Boolean> STOPS =
            new NodeCalls.Topic<>("sole-voter-stops", Port.class, Boolean.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration MAX_INTERVAL = Duration.ofSeconds(10);

    /** Longer than the rest of the voter's stop. */
    private static final Duration STOPPING = Duration.ofMinutes(1);

    private final NodeContext node;
    private final IsolationLimit limit;
    private final OnDemandTask probes;
    private volatile @Nullable Notice notice;

    record Port(String host, int port) {}

    private record Notice(Port port, long nanos) {}

    private StoppedVoter(NodeContext node, IsolationLimit limit) {
        this.node = node;
        this.limit = limit;
        Duration interval = Collections.min(
                List.of(MAX_INTERVAL, node.settings().maxIsolation().dividedBy(4)));
        probes = Periodic.onDemandBlocking(node.system(), "stopped-voter", interval, this::probe);
    }

    static void start(NodeContext node, IsolationLimit limit) {
        StoppedVoter own = new StoppedVoter(node, limit);
        node.calls().serve(STOPS, own::onStop);
        node.handOver("sole-voter", own::announce);
    }

    private CompletionStage<?> announce() {
        Members members = Members.of(node.system());
        if (!members.isCore() || members.cores().size() != 1 || members.isIsolated()) {
            return CompletableFuture.completedFuture(true);
        }
        Address self = members.self().address();
        Port port = new Port(self.getHost().orElse(""), self.getPort().orElse(0));
        List<String> edges = members.edges().stream().map(Members::name).toList();
        return node.calls().gather(edges, edge -> node.calls().call(edge, STOPS, port, TIMEOUT));
    }

    private CompletionStage<Boolean> onStop(Port port) {
        notice = new Notice(port, node.clock().nanos());
        probes.wake();
        return CompletableFuture.completedFuture(true);
    }

    /** Ends when the voter runs again. Blocks. */
    private boolean probe() {
        Notice stopped = notice;
        if (stopped == null) {
            return false;
        }
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(stopped.port.host, stopped.port.port), (int) TIMEOUT.toMillis());
        } catch (ConnectException refused) {
            if (limit.left().isPresent()) {
                limit.confirm();
                return true;
            }
            return isRecent(stopped);
        } catch (IOException silent) {
            return limit.left().isPresent() || isRecent(stopped); // it may run behind a cut
        }
        return isRecent(stopped);
    }

    private boolean isRecent(Notice stopped) {
        return node.clock().nanos() - stopped.nanos < STOPPING.toNanos();
    }
}
