package io.weir.node.app;

import io.weir.node.control.access.ClusterTokens;
import io.weir.node.control.cache.ClusterPurges;
import io.weir.node.control.config.ConfigControl;
import io.weir.node.control.membership.AbsenceWatch;
import io.weir.node.control.membership.Membership;
import io.weir.node.control.revocation.ClusterRevocations;

/** Resynchronizes cluster state after this node was absent. Used by one thread. */
final class MissedChanges implements AbsenceWatch.Cluster {
    private static final int NONE = -1;

    private final Membership membership;
    private final ConfigControl config;
    private final ClusterRevocations revocations;
    private final ClusterPurges purges;
    private final ClusterTokens tokens;
    private int absences;
    /** Number of the last absence after which the live revision was confirmed. */
    private volatile int confirmed;
    /** Number of the absence for which confirmation is in progress. */
    private volatile int asked = NONE;

    MissedChanges(
            Membership membership,
            ConfigControl config,
            ClusterRevocations revocations,
            ClusterPurges purges,
            ClusterTokens tokens) {
        this.membership = membership;
        this.config = config;
        this.revocations = revocations;
        this.purges = purges;
        this.tokens = tokens;
    }

    @Override
    public void wasAway() {
        absences++;
        revocations.wasAway();
        purges.wasAway();
        tokens.wasAway();
    }

    /** Also requires replies from a majority, because this node may be a configuration writer that has been replaced. */
    @Override
    public boolean knowsConfiguration() {
        int now = absences;
        if (confirmed != now && asked != now) {
            asked = now;
            membership
                    .hearsMajority()
                    .thenCombine(config.isCurrent(), Boolean::logicalAnd)
                    .thenAccept(current -> {
                        if (current) {
                            confirmed = now;
                        } else if (asked == now) {
                            asked = NONE;
                        }
                    });
        }
        return confirmed == now;
    }

    @Override
    public boolean knowsEntries() {
        return revocations.caughtUp() && purges.caughtUp() && tokens.caughtUp();
    }

    @Override
    public boolean isIsolated() {
        return membership.view().isolated();
    }
}
