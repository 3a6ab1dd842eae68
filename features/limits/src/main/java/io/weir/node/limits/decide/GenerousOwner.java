package io.weir.node.limits.decide;

import java.util.BitSet;
import java.util.function.Consumer;

/** The owner of all buckets during the warm-up. It keeps no counts, and grants every lease and all credit. Control side only. */
public final class GenerousOwner {
    private final NodeLeases leases;
    private final BitSet partitions = new BitSet();
    private long lastLease;
    private long reported;

    public GenerousOwner(NodeLeases leases) {
        this.leases = leases;
        partitions.set(0, BucketKey.PARTITIONS);
    }

    /**
     * Renews the credit, and grants the leases that the node requests now.
     *
     * @param onGrant gets each cell that has a new lease
     */
    public void reply(long nowNanos, Consumer<LimitCell> onGrant) {
        long life = leases.times().lease();
        var spent = leases.credits().onPings("owner", partitions, 1, nowNanos + life, reported);
        reported = spent.first() + spent.keys().size();
        leases.tick(nowNanos);
        for (LeaseMessage message : leases.process(nowNanos)) {
            if (message instanceof LeaseMessage.Ask ask) {
                long rest = ask.key().limit().burst() - ask.wanted();
                LimitCell cell = leases.granted(
                        new LeaseMessage.Grant(ask.key(), 0, ++lastLease, ask.wanted(), life, 0, ask.askSent(), rest),
                        nowNanos);
                if (cell != null) {
                    onGrant.accept(cell);
                }
            }
        }
    }
}
