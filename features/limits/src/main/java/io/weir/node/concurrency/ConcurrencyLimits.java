package io.weir.node.concurrency;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.weir.node.concurrency.decide.GateTable;
import io.weir.node.concurrency.decide.SlotInbox;
import io.weir.node.state.InUse;
import io.weir.node.state.Snapshot;
import io.weir.node.state.UpstreamPlan;
import io.weir.node.support.NodeClock;
import java.util.Map;

/** The tables of this node's limits, by name. One exists while a revision, a request or a hold refers to it. Thread-safe. */
public final class ConcurrencyLimits {
    static final String UPSTREAM = "upstream/";
    static final String POLICY = "policy/";
    static final String ENDPOINT = "endpoint/";

    final SlotInbox inbox;
    private final Cache<String, GateTable> tables =
            Caffeine.newBuilder().weakValues().build();

    /** The tables of the limits with {@code scope: region}; these ones on a node without a region. Set before the first revision. */
    ConcurrencyLimits ofRegion = this;

    volatile boolean hasRegions;

    /** Those of the live revision. */
    private volatile Map<String, UpstreamPlan> upstreams = Map.of();

    /** @param wake called when requests wait for the control side */
    public ConcurrencyLimits(Runnable wake, NodeClock clock) {
        inbox = new SlotInbox(wake, clock::isMissed);
    }

    /** @param name begins with {@link #UPSTREAM}, {@link #ENDPOINT} or {@link #POLICY} */
    GateTable table(String name) {
        return tables.get(name, _ -> new GateTable(name, inbox, name.startsWith(ENDPOINT)));
    }

    Map<String, GateTable> tables() {
        return tables.asMap();
    }

    /** Applies the limits of upstreams to the requests that already wait. */
    void activate(Snapshot revision) {
        if (!ofRegion.equals(this)) {
            ofRegion.activate(revision);
        }
        Map<String, UpstreamPlan> before = upstreams;
        upstreams = revision.upstreams();
        revision.upstreams().forEach((name, upstream) -> {
            GateTable table = upstream.equals(before.get(name)) ? null : tables.getIfPresent(UPSTREAM + name);
            if (table != null && table.wasUsed()) {
                table.change(upstream.model().limits().concurrency().orElse(null));
            }
        });
    }

    /** The tables of what was removed leave the reports now, and the heap when nothing refers to them. */
    public void retain(InUse inUse) {
        if (!ofRegion.equals(this)) {
            ofRegion.retain(inUse);
        }
        tables.asMap().forEach((name, table) -> {
            String own = name.substring(name.indexOf('/') + 1);
            if (table.wasUsed() && !(name.startsWith(POLICY) ? inUse.hasPolicy(own) : inUse.hasUpstream(own))) {
                GateTable.Counts counts = table.counts();
                if (counts.active() + counts.queued() + counts.held() == 0) {
                    table.setUnused();
                } else {
                    inUse.callAgain();
                }
            }
        });
    }
}
