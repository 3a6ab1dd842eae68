package io.weir.node.concurrency;

import io.weir.node.concurrency.decide.GateTable;
import io.weir.node.support.ReplicationResult;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Holds of upstreams on all nodes, and the use of this node's limits. Thread-safe. */
public interface HoldService {
    /** See {@link io.weir.node.concurrency.decide.SlotNode.Hold}. */
    record Hold(Instant until, int queue, double ratePerSecond) {
        static Hold parse(String text) {
            String[] parts = text.split(" ");
            return new Hold(Instant.parse(parts[0]), Integer.parseInt(parts[1]), Double.parseDouble(parts[2]));
        }

        String text() {
            return until + " " + queue + " " + ratePerSecond;
        }
    }

    /** The last hold of each upstream, which may have ended. */
    Map<String, Hold> holds();

    CompletionStage<ReplicationResult> set(String upstream, Hold hold);

    /** By the name of the limit. */
    Map<String, GateTable.Counts> counts();
}
