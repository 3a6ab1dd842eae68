package io.weir.node.concurrency;

import io.weir.node.cluster.Members;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.SharedEntries;
import io.weir.node.cluster.SystemActors;
import io.weir.node.concurrency.decide.GateTable;
import io.weir.node.concurrency.decide.SlotNode;
import io.weir.node.support.Mailbox;
import io.weir.node.support.Metrics;
import io.weir.node.support.OnDemandTask;
import io.weir.node.support.ReplicationResult;
import io.weir.protocol.cluster.SlotMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Member;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this node's {@link SlotNode} on one thread, and shares the holds. It belongs to the {@link NodeScope}, so running requests keep
 * their slots when the node joins again. Thread-safe.
 */
public final class ClusterConcurrency implements HoldService {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterConcurrency.class);
    private static final String WIRE = "weir-slots";
    private static final String HOLDS = "holds";

    private final NodeScope scope;
    private final ConcurrencyLimits limits = new ConcurrencyLimits(this::wake);
    private final AtomicBoolean woken = new AtomicBoolean();
    private final Map<String, Hold> holds = new ConcurrentHashMap<>();
    private final Mailbox mailbox;
    private final OnDemandTask timer;
    private final SharedEntries entries;

    // Confined to the mailbox.
    private final SlotNode node;
    private final Map<String, ActorRef<SlotMessage>> peers = new HashMap<>();
    private boolean isolated;

    /** Create it before the node joins. */
    public ClusterConcurrency(ActorSystem<?> system) {
        scope = NodeScope.of(system);
        node = new SlotNode(Members.id(scope.members().self()), limits.inbox, this::send, System.nanoTime());
        mailbox = scope.mailbox("weir-concurrency");
        timer = new OnDemandTask("concurrency", Duration.ofMillis(10), mailbox.scheduler(), () -> {
            wake();
            return false;
        });
        scope.onSystem(this::attach);
        entries = SharedEntries.startLasting(system, HOLDS, texts -> texts.forEach(this::onHold));
    }

    private void attach(ActorSystem<?> system) {
        SystemActors.receive(system, WIRE, mailbox, (SlotMessage message) -> {
            node.receive(message, System.nanoTime());
            step();
        });
        Members.onChange(system, () -> mailbox.execute(() -> setMembers(system)));
    }

    public ConcurrencyLimits limits() {
        return limits;
    }

    /** Whether this node has the holds of the cluster. */
    public boolean caughtUp() {
        return entries.caughtUp();
    }

    private void wake() {
        if (!woken.get() && !woken.getAndSet(true)) {
            mailbox.execute(() -> {
                woken.set(false);
                step();
            });
        }
    }

    private void step() {
        long delay = Duration.ofSeconds(1).toNanos();
        try {
            delay = node.step(System.nanoTime());
        } catch (RuntimeException e) {
            LOG.error("concurrency limits could not be decided", e);
        }
        if (delay == 0) {
            wake();
        } else if (delay != SlotNode.NEVER) {
            timer.wakeAfter(Duration.ofNanos(delay));
        }
        if (isolated != node.isIsolated()) {
            isolated = !isolated;
            if (isolated) {
                LOG.warn("no majority of the core nodes replies: this node uses its share of each concurrency limit");
            } else {
                LOG.info("concurrency limits apply over all nodes again");
            }
        }
    }

    private void send(String id, SlotMessage message) {
        if (scope.isObsolete(scope.system())) {
            return;
        }
        ActorRef<SlotMessage> peer = peers.computeIfAbsent(id, unknown -> scope.members().all().stream()
                .filter(member -> Members.id(member).equals(id))
                .findFirst()
                .map(member -> SystemActors.<SlotMessage>on(scope.system(), member.address(), WIRE))
                .orElse(null));
        if (peer != null) {
            peer.tell(message);
        }
    }

    private void setMembers(ActorSystem<?> system) {
        Members members = Members.of(system);
        String id = Members.id(members.self());
        // From its removal until it is a member again, the node is isolated.
        if (scope.isObsolete(system) || !node.is(id) && !members.isServing()) {
            node.majority(false, System.nanoTime());
            return;
        }
        if (!node.is(id)) {
            peers.clear();
            node.continueAs(id, System.nanoTime());
            wake();
        }
        List<Member> cores = members.joined().stream().filter(Members::isCore).toList();
        peers.keySet().retainAll(Members.ids(members.all()));
        List<String> candidates = members.up().stream()
                .filter(member -> Members.isCore(member) && members.isReachable(member))
                .map(Members::id)
                .toList();
        List<String> all = cores.stream().map(Members::id).toList();
        node.members(
                all, candidates.isEmpty() ? all : candidates, members.serving().size());
        node.majority(!members.isIsolated(), System.nanoTime());
        if (members.isDeparting() && !candidates.isEmpty()) {
            node.leave(candidates.get(0), System.nanoTime());
            step();
        }
    }

    private void onHold(String upstream, String text) {
        Hold hold = text.isEmpty() ? new Hold(Instant.EPOCH, 0, 0) : Hold.parse(text);
        holds.put(upstream, hold);
        Instant now = Instant.now();
        long left =
                hold.until().isAfter(now) ? Duration.between(now, hold.until()).toNanos() : 0;
        GateTable table = limits.table(ConcurrencyLimits.UPSTREAM + upstream);
        if (left > 0) {
            table.beginHold();
            LOG.info("upstream {} is on hold until {}", upstream, hold.until());
        } else if (table.isOnHold()) {
            LOG.info("upstream {} is released", upstream);
        }
        long nanos = System.nanoTime();
        mailbox.execute(() -> {
            node.hold(table, new SlotNode.Hold(nanos + left, hold.queue(), hold.ratePerSecond()), nanos);
            step();
        });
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
        Map<String, T> values = new TreeMap<>();
        limits.tables().forEach((name, table) -> {
            if (table.wasUsed()) {
                values.put(name, value.apply(table.counts()));
            }
        });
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
