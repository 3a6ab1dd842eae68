package io.weir.node.cluster;

import io.weir.node.log.LogClient;
import io.weir.node.support.OnDemandTask;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Follows a set of restrictions: revocations, bans or holds. New ones apply at once. A lift waits until this node runs the current
 * revision, because an operator lifts a restriction after a change has made it needless: for example, the leaked key is no longer
 * configured. Confined to the thread of its scheduler.
 */
final class DeferredLifts implements LogClient.Listener {
    private static final Duration INTERVAL = Duration.ofMillis(100);

    private final LogClient.Listener listener;
    private final Predicate<String> hasEnded;
    private final BooleanSupplier isCurrent;
    private final OnDemandTask timer;
    /** The ids of the entries that the listener has. */
    private final Set<String> passed = new HashSet<>();

    private final Map<String, String> lifts = new HashMap<>();

    /** @param hasEnded whether an entry with this text restricts nothing any more */
    DeferredLifts(
            LogClient.Listener listener,
            Predicate<String> hasEnded,
            BooleanSupplier isCurrent,
            OnDemandTask.Scheduler scheduler) {
        this.listener = listener;
        this.hasEnded = hasEnded;
        this.isCurrent = isCurrent;
        timer = new OnDemandTask("lifts", INTERVAL, scheduler, () -> {
            changed(Map.of());
            return false;
        });
    }

    @Override
    public void changed(Map<String, String> texts) {
        Map<String, String> due = new HashMap<>();
        if (isCurrent.getAsBoolean()) {
            due.putAll(lifts);
            due.putAll(texts);
            lifts.clear();
        } else {
            lifts.keySet().removeAll(texts.keySet());
            texts.forEach((id, text) -> (isLift(id, text) ? lifts : due).put(id, text));
        }
        if (!lifts.isEmpty()) {
            timer.wake();
        }
        if (!due.isEmpty()) {
            pass(due);
        }
    }

    private boolean isLift(String id, String text) {
        return passed.contains(id) && (text.isEmpty() || hasEnded.test(text));
    }

    private void pass(Map<String, String> texts) {
        texts.forEach((id, text) -> {
            if (text.isEmpty()) {
                passed.remove(id);
            } else {
                passed.add(id);
            }
        });
        listener.changed(texts);
    }
}
