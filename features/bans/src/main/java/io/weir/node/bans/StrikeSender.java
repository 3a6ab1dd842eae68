package io.weir.node.bans;

import io.weir.node.bans.decide.BanKey;
import io.weir.node.bans.decide.BanTerms;
import io.weir.node.bans.decide.StrikeCounts;
import io.weir.node.state.NodeCalls;
import io.weir.node.support.OnDemandTask;
import io.weir.protocol.hash.Rendezvous;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/**
 * Takes the strikes of this node to the two core nodes that count their key, so that a count survives the loss of either. A strike is sent
 * at most once: a lost one delays a ban, but none comes too early.
 */
final class StrikeSender {
    static final NodeCalls.Topic<Batch, Boolean> TOPIC = new NodeCalls.Topic<>("strikes", Batch.class, Boolean.class);

    private static final Duration INTERVAL = Duration.ofMillis(50);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final int COPIES = 2;
    private static final int MAX_QUEUED = 20_000;
    private static final int MAX_CALLS_PER_NODE = 32;
    private static final int MAX_CAUSE = 70;

    /** A character takes up to three bytes, and a call up to 200 KiB. */
    private static final int MAX_BATCH_CHARS = 60_000;

    private static final int CHARS_OF_FIELDS = 80;

    /**
     * @param time when the strikes happened, in Unix milliseconds
     * @param terms by policy
     */
    record Batch(long time, Map<String, BanTerms> terms, List<Strikes> strikes) {}

    /**
     * @param cause of the last one
     * @param standby whether another node writes the ban if it can
     * @param routes where they came from
     */
    record Strikes(BanKey key, int count, String cause, boolean standby, List<String> routes) {}

    private record Queued(BanKey key, BanTerms terms, String cause, List<String> routes, int count, long time) {
        Queued followedBy(Queued last) {
            return new Queued(key, last.terms, last.cause, StrikeCounts.merge(routes, last.routes), count + 1, time);
        }
    }

    private final NodeCalls calls;
    private final OnDemandTask.Scheduler thread;
    private final InstantSource clock;
    private final OnDemandTask flush;
    private final Queue<Queued> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger queued = new AtomicInteger();
    private final LongAdder lost = new LongAdder();

    /** By node. Confined to the thread. */
    private final Map<String, Integer> underWay = new HashMap<>();

    StrikeSender(NodeCalls calls, OnDemandTask.Scheduler thread, InstantSource clock) {
        this.calls = calls;
        this.thread = thread;
        this.clock = clock;
        flush = new OnDemandTask("ban-strikes", INTERVAL, thread, this::flush);
    }

    /** Event loops call it. */
    void add(BanKey key, BanTerms terms, String cause, List<String> routes) {
        if (queued.get() >= MAX_QUEUED) {
            lost.increment();
            return;
        }
        queue.add(new Queued(key, terms, cause, routes, 1, clock.millis()));
        queued.incrementAndGet();
        flush.wake();
    }

    long lost() {
        return lost.sum();
    }

    /** Returns whether there was work, so that event loops need not start the timer again during a scan. */
    private boolean flush() {
        Map<BanKey, Queued> byKey = new LinkedHashMap<>();
        for (int left = queued.getAndSet(0); left > 0; left--) {
            Queued next = queue.remove();
            byKey.merge(next.key, next, Queued::followedBy);
        }
        if (byKey.isEmpty()) {
            return false;
        }
        List<String> cores = calls.nodes().stream()
                .filter(node -> node.core() && node.reachable())
                .map(NodeCalls.Node::name)
                .toList();
        Map<String, Outbox> outboxes = new TreeMap<>();
        for (Queued strikes : byKey.values()) {
            long key = Rendezvous.hash(strikes.key.value());
            List<String> owners = Rendezvous.ranking(cores, node -> Rendezvous.rank(Rendezvous.hash(node), key));
            for (int i = 0; i < Math.min(COPIES, owners.size()); i++) {
                outboxes.computeIfAbsent(owners.get(i), Outbox::new).add(strikes, i > 0);
            }
            if (owners.isEmpty()) {
                lost.add(strikes.count);
            }
        }
        outboxes.values().forEach(Outbox::send);
        return true;
    }

    /** The next batch for one node. */
    private final class Outbox {
        private final String node;
        private final Map<String, BanTerms> terms = new HashMap<>();
        private final List<Strikes> strikes = new ArrayList<>();
        private long time = Long.MAX_VALUE;
        private int chars;

        Outbox(String node) {
            this.node = node;
        }

        void add(Queued next, boolean standby) {
            BanKey key = next.key;
            String cause = next.cause.length() > MAX_CAUSE ? next.cause.substring(0, MAX_CAUSE) + "…" : next.cause;
            if (chars > MAX_BATCH_CHARS) {
                send();
            }
            chars += CHARS_OF_FIELDS
                    + 2 * key.policy().length()
                    + key.value().length()
                    + key.issuer().length()
                    + cause.length()
                    + next.routes.stream().mapToInt(String::length).sum();
            time = Math.min(time, next.time);
            terms.put(key.policy(), next.terms);
            strikes.add(new Strikes(key, next.count, cause, standby, next.routes));
        }

        void send() {
            Batch batch = new Batch(time, Map.copyOf(terms), List.copyOf(strikes));
            int count = strikes.stream().mapToInt(Strikes::count).sum();
            terms.clear();
            strikes.clear();
            chars = 0;
            time = Long.MAX_VALUE;
            if (underWay.getOrDefault(node, 0) >= MAX_CALLS_PER_NODE) {
                lost.add(count);
                return;
            }
            underWay.merge(node, 1, Integer::sum);
            calls.call(node, TOPIC, batch, TIMEOUT).whenComplete((counted, failure) -> {
                lost.add(failure == null && counted ? 0 : count);
                thread.schedule(
                        () -> underWay.computeIfPresent(node, (_, open) -> open == 1 ? null : open - 1), Duration.ZERO);
            });
        }
    }
}
