package io.weir.node.consumers;

import io.weir.config.model.Consumer;
import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConsumerJson;
import io.weir.config.parse.UnknownNames;
import io.weir.protocol.admin.StatusReport.Finding;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/** Reports the plans that stored consumers have and the configuration lacks. Such a consumer gets 403, and pays nothing. Thread-safe. */
final class UnknownPlans {
    private static final int MAX_FINDINGS = 5;
    /** After a scan of this many consumers, the next one waits a second. So a million are read about twice an hour at most. */
    private static final int ROWS_PER_SECOND = 500;

    /** A report waits for a scan until it has read this many. */
    private static final int MAX_AWAITED = 2_000;

    private final StoredConsumers stored;
    private final InstantSource clock;
    private final Executor blocking;
    private Map<String, Long> counts = Map.of();
    private CompletableFuture<Boolean> awaited = CompletableFuture.completedFuture(true);
    private long version = -1;
    private Instant notBefore = Instant.MIN;

    UnknownPlans(StoredConsumers stored, InstantSource clock, Executor blocking) {
        this.blocking = blocking;
        this.stored = stored;
        this.clock = clock;
    }

    /** Starts a scan if one is due. With many consumers, the findings are those of the last scan. */
    synchronized CompletionStage<List<Finding>> findings(GatewayConfig config) {
        if (config.plans().isEmpty() || !stored.inUse()) {
            return CompletableFuture.completedFuture(List.of());
        }
        if (stored.version() != version && !clock.instant().isBefore(notBefore)) {
            version = stored.version();
            notBefore = Instant.MAX;
            CompletableFuture<Boolean> next = new CompletableFuture<>();
            awaited = next;
            blocking.execute(() -> scan(next));
        }
        return awaited.thenApply(_ -> ofLastScan(config));
    }

    private synchronized List<Finding> ofLastScan(GatewayConfig config) {
        return counts.entrySet().stream()
                .filter(plan -> config.plan(plan.getKey()).isEmpty())
                .flatMap(plan -> UnknownNames.ofPlans(config, Set.of(plan.getKey())).stream()
                        .map(text -> new Finding(
                                Finding.WARNING,
                                "plan",
                                plan.getKey(),
                                "is that of " + plan.getValue()
                                        + (plan.getValue() == 1 ? " stored consumer" : " stored consumers") + ", but "
                                        + text,
                                "",
                                "")))
                .limit(MAX_FINDINGS)
                .toList();
    }

    private void scan(CompletableFuture<Boolean> reports) {
        AtomicInteger rows = new AtomicInteger();
        Map<String, Long> found = new TreeMap<>();
        try {
            stored.page("", "", 1, row -> {
                Consumer consumer = ConsumerJson.read(row.value());
                found.merge(consumer.disabled() ? "" : consumer.plan().orElse(""), 1L, Long::sum);
                if (rows.incrementAndGet() == MAX_AWAITED) {
                    reports.complete(false);
                }
                return false;
            });
        } finally {
            scanned(found, rows.get());
            reports.complete(true);
        }
    }

    private synchronized void scanned(Map<String, Long> found, int rows) {
        notBefore = clock.instant().plus(Duration.ofSeconds(rows < MAX_AWAITED ? 0 : rows / ROWS_PER_SECOND));
        found.remove("");
        counts = found;
    }
}
