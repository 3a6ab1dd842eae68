package io.weir.node.decide.limit;

import java.util.Set;

/** The membership state that governs this node's standing shares. Written by the control side, read by loops. */
final class Standing {
    final String self;
    final LimitTimes times;

    /** All members that this node sees, including joining ones. */
    volatile Set<String> members = Set.of();

    /** The send time of the latest ping for which a majority confirmed membership. */
    volatile long confirmedNanos;

    /** False until a majority has confirmed membership. */
    volatile boolean confirmed;

    /** The node is leaving and never activates a share again. */
    volatile boolean retired;

    Standing(String self, LimitTimes times) {
        this.self = self;
        this.times = times;
    }

    /**
     * Whether other nodes still reserve this node's share of the partition. After that it exceeds the limit, since the
     * node may have been removed.
     */
    boolean isShareCounted(OwnerWatch.Heard heard, long nowNanos) {
        return nowNanos - (heard.baseNanos() + times.shareEnd()) < 0
                || confirmed && nowNanos - (confirmedNanos + times.confirmed()) < 0;
    }

    /** Whether majority contact, once established, has been lost for T3. */
    boolean isIsolated(long nowNanos) {
        return confirmed && nowNanos - isolatedSince() >= 0;
    }

    long isolatedSince() {
        return confirmedNanos + times.shareEnd();
    }
}
