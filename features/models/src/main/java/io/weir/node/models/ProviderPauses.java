package io.weir.node.models;

import io.weir.protocol.http.value.HttpDate;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Until when providers have asked not to be called, on all nodes. Thread-safe, never blocks. */
public final class ProviderPauses {
    /** Part of the stored format: the end of each pause in Unix milliseconds. */
    static final String SET = "provider-pauses";

    private static final long MAX_MILLIS = 3_600_000;

    /** Clients choose the names of models. */
    private static final int MAX_PAUSES = 1_000;

    /** A pause that ends less than this after the known one is not shared. */
    private static final long STEP_MILLIS = 500;

    private final Map<String, Long> ends = new ConcurrentHashMap<>();
    private final InstantSource clock;
    private volatile Consumer<Map<String, String>> publisher = _ -> {};

    /** For one node. */
    public ProviderPauses(InstantSource clock) {
        this.clock = clock;
    }

    /** @param publisher sends changes to all nodes, which pass them to {@link #onShared}. An empty text removes its entry */
    void shareThrough(Consumer<Map<String, String>> publisher) {
        this.publisher = publisher;
    }

    void onShared(Map<String, String> changes) {
        changes.forEach((provider, end) -> {
            if (end.isEmpty()) {
                ends.computeIfPresent(provider, (_, known) -> known > clock.millis() ? known : null);
            } else {
                ends.merge(provider, Math.min(Long.parseLong(end), clock.millis() + MAX_MILLIS), Math::max);
            }
        });
    }

    /** 0 if the provider may be called. */
    long millisLeft(String provider) {
        Long end = ends.get(provider);
        return end == null ? 0 : Math.max(0, end - clock.millis());
    }

    /** @param retryAfter seconds or a date (RFC 9110 §10.2.3) */
    void pause(String provider, String retryAfter) {
        long now = clock.millis();
        long date = HttpDate.parse(retryAfter, now / 1000);
        long millis = retryAfter.matches("\\d{1,12}(\\.\\d{1,9})?")
                ? (long) (Double.parseDouble(retryAfter) * 1000)
                : date == HttpDate.NONE ? 0 : date * 1000 - now;
        long end = now + Math.min(millis, MAX_MILLIS);
        if (end < Math.max(now, ends.getOrDefault(provider, 0L)) + STEP_MILLIS) {
            return;
        }
        Map<String, String> changes = new HashMap<>();
        ends.forEach((other, otherEnd) -> {
            if (otherEnd <= now && ends.remove(other, otherEnd)) {
                changes.put(other, "");
            }
        });
        if (ends.size() < MAX_PAUSES || ends.containsKey(provider)) {
            ends.merge(provider, end, Math::max);
            changes.put(provider, Long.toString(end));
        }
        publisher.accept(changes);
    }
}
