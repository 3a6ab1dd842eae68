package io.weir.node.admin;

import java.util.Optional;

/** Tracks whether the node is starting or stopping, and so cannot take traffic. Thread-safe. */
public final class NodeLifecycle {
    private volatile String pending = "the node is starting";
    private volatile boolean stopping;

    /** @param reason shown by {@code /health/ready} until the node has started */
    public void starting(String reason) {
        pending = reason;
    }

    /** From now on readiness depends on the node's components. */
    public void started() {
        pending = "";
    }

    /** Marks the node permanently unready, so that load balancers route around it. */
    public void stopping() {
        stopping = true;
    }

    /** Whether the node has started and is not about to stop. */
    public boolean isServing() {
        return pending().isEmpty();
    }

    Optional<String> pending() {
        if (stopping) {
            return Optional.of("the node is shutting down");
        }
        String reason = pending;
        return reason.isEmpty() ? Optional.empty() : Optional.of(reason);
    }
}
