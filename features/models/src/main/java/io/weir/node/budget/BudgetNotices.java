package io.weir.node.budget;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What requests on this node have shown about budgets and prices, for {@code weir status}. Bounded. Thread-safe, never blocks. */
final class BudgetNotices {
    private static final Logger LOG = LoggerFactory.getLogger(BudgetNotices.class);
    private static final Duration WARNED_FOR = Duration.ofHours(1);

    /** Clients choose the names of models, and may choose keys. */
    private static final int MAX_WARNINGS = 50;

    private static final int MAX_REJECTIONS = 200;

    private final InstantSource clock;
    private final Map<Warning, Instant> warnings = new ConcurrentHashMap<>();
    private final Map<List<String>, Rejection> rejections = new ConcurrentHashMap<>();

    /** Part of the messages between nodes. */
    public record Warning(String model, String text) {}

    /**
     * A request that a budget has not covered.
     *
     * @param needed its reservation
     */
    record Rejection(String policy, BudgetKey key, long needed, Instant periodEnd, Instant since) {}

    BudgetNotices(InstantSource clock) {
        this.clock = clock;
    }

    void warn(String model, String text) {
        Warning warning = new Warning(model, text);
        if ((warnings.containsKey(warning) || warnings().size() < MAX_WARNINGS)
                && warnings.put(warning, clock.instant()) == null) {
            LOG.warn("model {}: {}", model, text);
        }
    }

    /** Those of the last hour. */
    List<Warning> warnings() {
        Instant oldest = clock.instant().minus(WARNED_FOR);
        warnings.values().removeIf(oldest::isAfter);
        return List.copyOf(warnings.keySet());
    }

    /** Keeps the smallest request of each key. */
    void onRejected(String policy, BudgetKey key, long needed, Instant periodEnd) {
        List<String> id = List.of(policy, key.id());
        if (rejections.size() >= MAX_REJECTIONS) {
            rejections.values().removeIf(old -> old.periodEnd.isBefore(clock.instant()));
        }
        Rejection known = rejections.get(id);
        if (known == null || !known.periodEnd.equals(periodEnd)) {
            if (known != null || rejections.size() < MAX_REJECTIONS) {
                rejections.put(id, new Rejection(policy, key, needed, periodEnd, clock.instant()));
            }
        } else if (needed < known.needed) {
            rejections.put(id, new Rejection(policy, key, needed, periodEnd, known.since));
        }
    }

    List<Rejection> rejections() {
        return List.copyOf(rejections.values());
    }

    void forget(Rejection rejection) {
        rejections.remove(List.of(rejection.policy, rejection.key.id()), rejection);
    }
}
