package io.weir.node.cluster;

import io.weir.node.log.LogClient;
import io.weir.node.support.OnDemandTask;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Follows a set of restrictions, such as revocations. New ones apply at once. A removal waits until this node runs the current revision,
 * because an operator lifts a restriction after a change has made it needless: for example, the leaked key is no longer configured.
 * Confined to the thread of its scheduler.
 */
final class DeferredLifts implements LogClient.Listener {
    private static final Duration INTERVAL = Duration.ofMillis(200);

    private final LogClient.Listener listener;
    private final BooleanSupplier isCurrent;
    private final OnDemandTask timer;
    private final Map<String, String> lifts = new HashMap<>();

    DeferredLifts(LogClient.Listener listener, BooleanSupplier isCurrent, OnDemandTask.Scheduler scheduler) {
        this.listener = listener;
        this.isCurrent = isCurrent;
        timer = new OnDemandTask("lifts", INTERVAL, scheduler, () -> {
            changed(Map.of());
            return false;
        });
    }

    @Override
    public void changed(Map<String, String> texts) {
        Map<String, String> due = new HashMap<>();
        lifts.keySet().removeAll(texts.keySet());
        texts.forEach((id, text) -> (text.isEmpty() ? lifts : due).put(id, text));
        if (!lifts.isEmpty() && isCurrent.getAsBoolean()) {
            due.putAll(lifts);
            lifts.clear();
        } else if (!lifts.isEmpty()) {
            timer.wake();
        }
        if (!due.isEmpty()) {
            listener.changed(due);
        }
    }
}
