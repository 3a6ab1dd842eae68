package io.weir.node.cluster;

import io.weir.node.state.NodeCalls;
import io.weir.node.state.PeerSockets;
import io.weir.node.support.OnDemandTask;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.jspecify.annotations.Nullable;

/**
 * A cheap way for frequent messages between members: one connection on the peer port for each pair, and one event loop that runs the
 * connections and their users. A message costs a tenth of one through Pekko, and has the same promise: it may be lost.
 *
 * <p>{@link #send} returns false whenever the connection is not usable, and the caller then uses its {@link Wire}. So messages can overtake
 * each other. Until the first one is sent, there is no connection and no thread. Thread-safe, never blocks.
 */
public final class PeerConnections implements Extension, Executor {
    private static final ExtensionId<PeerConnections> ID = new ExtensionId<>() {
        @Override
        public PeerConnections createExtension(ActorSystem<?> system) {
            return new PeerConnections(system);
        }
    };

    /** The kinds of messages. */
    public enum Channel {
        LIMITS(1),
        REGION_LIMITS(2),
        SESSIONS(3),
        REGION_SESSIONS(4);

        /** In the frames. Those with 0 are greetings and acknowledgements. */
        final int number;

        Channel(int number) {
            this.number = number;
        }
    }

    private final ActorSystem<?> system;
    private final OnDemandTask.Scheduler dispatcher;
    private final Map<Integer, Consumer<byte[]>> receivers = new ConcurrentHashMap<>();
    private volatile @Nullable PeerTable table;

    /** Whether tasks run on the loop. */
    private volatile boolean used;

    private volatile boolean closed;

    private PeerConnections(ActorSystem<?> system) {
        this.system = system;
        dispatcher = Periodic.scheduler(system);
        system.getWhenTerminated().whenComplete((_, _) -> close());
    }

    public static PeerConnections of(ActorSystem<?> system) {
        return NodeScope.extension(system, ID);
    }

    /** The receiver runs on the loop, and must not block. */
    public void listen(Channel channel, Consumer<byte[]> receiver) {
        receivers.put(channel.number, receiver);
    }

    /**
     * Call once, when the node is a member. The sockets are closed when the node has stopped.
     *
     * @param port where the peer listener is bound
     */
    public void open(NodeCalls calls, int port, PeerSockets sockets) {
        PeerTable opened = new PeerTable(system, calls, port, sockets, this::receive);
        sockets.onAccept(opened::accept);
        table = opened;
        Members.onChange(system, () -> {
            opened.membersChanged();
            if (used) {
                sockets.execute(opened::refresh);
            }
        });
        if (closed) {
            close();
        }
    }

    private void receive(int channel, byte[] message) {
        if (!used) {
            used = true;
        }
        Consumer<byte[]> receiver = receivers.get(channel);
        if (receiver != null) {
            receiver.accept(message);
        }
    }

    /** Returns false if the message was not sent. That is always so outside of {@link #execute}. */
    public boolean send(String member, Channel channel, byte[] message) {
        PeerTable open = table;
        if (open == null) {
            return false;
        }
        if (!used) {
            used = true;
        }
        return open.sockets.inLoop() && open.send(member, channel.number, message);
    }

    /** Runs the task on the loop, or on Pekko's dispatcher while there is none. Tasks are dropped when the node has stopped. */
    @Override
    public void execute(Runnable task) {
        PeerTable open = table;
        if (open != null && used) {
            open.sockets.execute(task);
        } else if (!closed) {
            system.executionContext().execute(task);
        }
    }

    public boolean inLoop() {
        PeerTable open = table;
        return open != null && open.sockets.inLoop();
    }

    /** Its tasks run like those of {@link #execute}. Only on the loop are its delays exact to a millisecond. */
    public OnDemandTask.Scheduler scheduler() {
        return OnDemandTask.Scheduler.listed(dispatcher.timers(), this::schedule);
    }

    private Runnable schedule(Runnable task, Duration delay) {
        PeerTable open = table;
        return open != null && used ? open.sockets.schedule(task, delay) : dispatcher.schedule(task, delay);
    }

    /** Names the members whose peer port has failed while their cluster port worked. */
    public Optional<String> warning() {
        PeerTable open = table;
        List<String> failures = open == null ? List.of() : open.failures();
        return failures.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "the messages of rate limits and sessions take the cluster port, which costs several times the CPU, because "
                                + failures.getFirst()
                                + (failures.size() > 1 ? ", and " + (failures.size() - 1) + " more" : "")
                                + ". Open weir.cluster.peer-port between all nodes");
    }

    private void close() {
        closed = true;
        PeerTable open = table;
        if (open != null) {
            open.sockets.close();
        }
    }
}
