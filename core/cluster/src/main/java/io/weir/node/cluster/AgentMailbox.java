package io.weir.node.cluster;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Passes messages to an agent one at a time, as an actor's mailbox does. Unlike an actor, the agent runs on the loop of the {@link
 * PeerConnections}, so a batch is read, decided and replied to by one thread. Thread-safe, never blocks.
 */
public final class AgentMailbox {
    /** Connections and timers get their turn after so many messages. */
    private static final int MAX_RUN = 64;

    private final PeerConnections host;
    private final Queue<Object> messages = new ConcurrentLinkedQueue<>();
    private final Runnable run = this::run;

    /** Set until the start, and while a run is due or under way. */
    private final AtomicBoolean busy = new AtomicBoolean(true);

    private Consumer<Object> agent = _ -> {};

    public AgentMailbox(PeerConnections host) {
        this.host = host;
    }

    /** Earlier messages have waited. Call once. */
    public void start(Consumer<Object> receiver) {
        agent = receiver;
        release();
    }

    public void tell(Object message) {
        messages.add(message);
        if (busy.compareAndSet(false, true)) {
            if (host.inLoop()) {
                run();
            } else {
                host.execute(run);
            }
        }
    }

    private void run() {
        try {
            for (int i = 0; i < MAX_RUN && !messages.isEmpty(); i++) {
                agent.accept(messages.remove());
            }
        } finally {
            release();
        }
    }

    private void release() {
        busy.set(false);
        if (!messages.isEmpty() && busy.compareAndSet(false, true)) {
            host.execute(run);
        }
    }
}
