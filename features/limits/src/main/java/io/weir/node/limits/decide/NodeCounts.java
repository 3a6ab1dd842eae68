package io.weir.node.limits.decide;

import java.util.concurrent.atomic.LongAdder;

/** Cumulative counters of a {@link NodeLeases}. Thread-safe. */
public final class NodeCounts {
    final LongAdder asks = new LongAdder();
    final LongAdder grants = new LongAdder();
    final LongAdder tokens = new LongAdder();
    final LongAdder refusals = new LongAdder();
    final LongAdder ignored = new LongAdder();
    final LongAdder denied = new LongAdder();
    final LongAdder onCredit = new LongAdder();
    final LongAdder byShare = new LongAdder();
    final LongAdder isolated = new LongAdder();

    /** Lease requests sent to owners. */
    public long asks() {
        return asks.sum();
    }

    /** Leases installed. */
    public long grants() {
        return grants.sum();
    }

    /** Tokens of those leases. */
    public long tokens() {
        return tokens.sum();
    }

    /** Replies reporting that no tokens are available for a while. */
    public long refusals() {
        return refusals.sum();
    }

    /** Replies that were late, duplicated or from an outdated owner. */
    public long ignored() {
        return ignored.sum();
    }

    /** Requests denied on this node. */
    public long denied() {
        return denied.sum();
    }

    /** Requests admitted on credit. */
    public long onCredit() {
        return onCredit.sum();
    }

    /** Requests admitted from standing shares. */
    public long byShare() {
        return byShare.sum();
    }

    /** The part of {@link #byShare} admitted without majority contact, which other nodes may not have reserved. */
    public long isolated() {
        return isolated.sum();
    }
}
