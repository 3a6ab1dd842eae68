package io.weir.node.internals.pekko;

import org.apache.pekko.cluster.ClusterEvent.ClusterDomainEvent;
import org.apache.pekko.cluster.ClusterEvent.ReachabilityChanged;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.Reachability;

/** Which member reports which other as unreachable. Pekko's public events only show that one does. Immutable. */
public final class ReachabilityReports {
    /** The event to subscribe to. */
    public static final Class<? extends ClusterDomainEvent> EVENT = ReachabilityChanged.class;

    public static final ReachabilityReports NONE = new ReachabilityReports(Reachability.empty());

    private final Reachability reports;

    ReachabilityReports(Reachability reports) {
        this.reports = reports;
    }

    /** @param event of the type {@link #EVENT} */
    public static ReachabilityReports of(ClusterDomainEvent event) {
        return new ReachabilityReports(((ReachabilityChanged) event).reachability());
    }

    public boolean misses(Member observer, Member subject) {
        return !reports.isReachable(observer.uniqueAddress(), subject.uniqueAddress());
    }
}
