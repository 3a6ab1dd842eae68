package io.weir.node.cluster;

import io.weir.node.log.Command;
import io.weir.node.support.ReplicationResult;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Stands in for the log while a member runs release 0.3.0. Thread-safe, never blocks. */
public interface Predecessor {
    String NO_CHANGES = "the cluster is being updated from release 0.3.0, and accepts changes again when all nodes are";

    /** False once the move to the log has begun. */
    boolean isInCharge();

    /**
     * Empty unless it {@link #isInCharge}.
     *
     * @param reports whether the members are asked if they have applied it
     */
    Optional<CompletionStage<ReplicationResult>> write(Command command, boolean reports);

    CompletionStage<Map<String, String>> read(String set);

    CompletionStage<Void> whenCaughtUp();

    boolean caughtUp();

    void wasAway();

    /** Of all entries, for the heartbeats of edge nodes. */
    long digest();
}
