package io.weir.node.concurrency;

import io.weir.node.cluster.Members;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.SharedEntries;
import io.weir.node.concurrency.decide.GateTable;
import io.weir.node.concurrency.decide.SlotNode;
import io.weir.node.support.Mailbox;
import io.weir.node.support.Metrics;
import io.weir.node.support.NodeClock;
import io.weir.node.support.ReplicationResult;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this node's {@link SlotAgent}s on one thread, and shares the holds. Running requests keep
 * their slots when the node joins again. Thread-safe.
 */
public final class ClusterConcurrency implements HoldService {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterConcurrency.class);

    private static final String HOLDS = "holds";

    private final ConcurrencyLimits limits;
    private final NodeClock clock;
    private final List<SlotAgent> agents;
    private final Map<String, Hold> holds = new ConcurrentHashMap<>();
    private final SharedEntries entries;

    /** Create it before the node joins. */
    public ClusterConcurrency(ActorSystem<?> system) {
        clock = NodeScope.clock(system);
        NodeScope scope = NodeScope.of(system);
        Mailbox mailbox = scope.mailbox("weir-concurrency");
        SlotAgent gateway = new SlotAgent(system, mailbox, false);
        limits = gateway.limits;
        agents = Members.of(system).hasOwnRegion()
                ? List.of(gateway, new SlotAgent(system, mailbox, true))
                : List.of(gateway);
        limits.ofRegion = agents.getLast().limits;
        entries = SharedEntries.startRestrictions(
                system,
                HOLDS,
                texts -> texts.forEach(this::onHold),
                text -> !Hold.parse(text).until().isAfter(clock.instant()));
    }

    public ConcurrencyLimits limits() {
        return limits;
    }

    /** Whether this node has the holds of the cluster. */
    public boolean caughtUp() {
        return entries.caughtUp();
    }

    private void onHold(String upstream, String text) {
        Hold hold = text.isEmpty() ? new Hold(Instant.EPOCH, 0, 0) : Hold.parse(text);
        holds.put(upstream, hold);
        Instant now = clock.instant();
        long left =
                hold.until().isAfter(now) ? Duration.between(now, hold.until()).toNanos() : 0;
        GateTable table = limits.table(ConcurrencyLimits.UPSTREAM + upstream);
        if (left > 0) {

            LOG.info("upstream {} is on hold until {}", upstream, hold.until());
        } else if (table.isOnHold()) {
            LOG.info("upstream {} is released", upstream);
        }
        long nanos = System.nanoTime();
        for (SlotAgent agent : agents) {
            agent.hold(upstream, new SlotNode.Hold(nanos + left, hold.queue(), hold.ratePerSecond()), nanos);
        }
    }

    @Override
    public Map<String, Hold> holds() {
        return Map.copyOf(holds);
    }

    @Override
    public CompletionStage<ReplicationResult> set(String upstream, Hold hold) {
        return entries.put(upstream, hold.text());
    }

    @Override
    public Map<String, GateTable.Counts> counts() {
        return inUse(Function.identity());
    }

    private <T> Map<String, T> inUse(Function<GateTable.Counts, T> value) {
        Map<String, GateTable.Counts> counts = new HashMap<>();
        for (SlotAgent agent : agents) {
            agent.limits.tables().forEach((name, table) -> {
                if (table.wasUsed()) {
                    counts.merge(name, table.counts(), GateTable.Counts::plus);
                }
            });
        }
        Map<String, T> values = new TreeMap<>();
        counts.forEach((name, sum) -> values.put(name, value.apply(sum)));
        return values;
    }

    public void registerMetrics(Metrics metrics) {
        metrics.gauges(
                "weir.concurrency.active",
                "Slots of concurrency limits in use",
                "limit",
                () -> inUse(counts -> (double) counts.active()));
        metrics.gauges(
                "weir.concurrency.queued",
                "Requests that wait for a slot or for the end of a hold",
                "limit",
                () -> inUse(counts -> (double) counts.queued() + counts.held()));
        metrics.gauges(
                "weir.concurrency.max",
                "Concurrency limits over all nodes",
                "limit",
                () -> inUse(counts -> (double) counts.max()));
        metrics.counters(
                "weir.concurrency.rejections",
                "Requests rejected by concurrency limits and holds",
                "limit",
                () -> inUse(GateTable.Counts::rejected));
    }
}
