package io.weir.node.events;

import io.weir.node.cluster.ClusterLog;
import io.weir.node.state.Thresholds;
import io.weir.policy.api.ConsumerPlan;
import io.weir.protocol.admin.Money;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import tools.jackson.databind.node.ObjectNode;

/** Makes the events of quotas and budgets. A mark in the log lets only the first node succeed. Thread-safe, never blocks. */
final class ThresholdEvents implements Thresholds {
    private static final int MAX_KNOWN = 200_000;
    private static final int MAX_WRITING = 10_000;

    private final Outbox outbox;
    private final ClusterLog log;
    private final AtomicInteger writing = new AtomicInteger();

    /** The marks that this node has written or found. Forgetting one costs a write. */
    private final Set<Mark> known = ConcurrentHashMap.newKeySet();

    private record Mark(String type, String policy, String consumer, String route, long limit, Instant periodEnd) {}

    ThresholdEvents(Outbox outbox, ClusterLog log) {
        this.outbox = outbox;
        this.log = log;
    }

    @Override
    public void reached(Use use) {
        make(use.kind() + ".warning", use);
        if (use.exhausted()) {
            make(use.kind() + ".exhausted", use);
        }
    }

    private void make(String type, Use use) {
        ConsumerPlan consumer = use.subject().consumer();
        Mark mark = new Mark(
                type,
                use.policy(),
                consumer == null ? "" : consumer.key(),
                use.subject().route(),
                use.limit(),
                use.periodEnd());
        if (known.contains(mark) || writing.get() >= MAX_WRITING || !outbox.takes(type)) {
            return;
        }
        if (known.size() >= MAX_KNOWN) {
            known.clear();
        }
        if (known.add(mark)) {
            writing.incrementAndGet();
            String text =
                    String.join("\n", type, mark.policy, mark.consumer, mark.route, mark.limit + " " + mark.periodEnd);
            log.writeRows(outbox.once(text, use.periodEnd(), new Event(type, data(use))), ClusterLog.PATIENCE)
                    .whenComplete((_, failure) -> {
                        writing.decrementAndGet();
                        if (failure != null) {
                            known.remove(mark);
                        }
                    });
        }
    }

    private static ObjectNode data(Use use) {
        ObjectNode data = Event.object();
        ConsumerPlan consumer = use.subject().consumer();
        if (consumer != null) {
            data.putObject("consumer")
                    .put("name", consumer.name())
                    .put("plan", consumer.plan().isEmpty() ? null : consumer.plan())
                    .put("externalId", consumer.externalId().isEmpty() ? null : consumer.externalId())
                    .set("metadata", Event.tree(consumer.metadata()));
        }
        if (!use.subject().route().isEmpty()) {
            data.put("route", use.subject().route());
        }
        data.put("policy", use.policy())
                .put(
                        "resetsAt",
                        use.periodEnd().equals(Instant.MAX)
                                ? null
                                : use.periodEnd().toString());
        return use.kind().equals("budget")
                ? data.put("used", Money.text(use.used())).put("limit", Money.text(use.limit()))
                : data.put("used", use.used()).put("limit", use.limit());
    }
}
