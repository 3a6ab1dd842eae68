package io.weir.node.usage;

import io.weir.node.usage.ClusterUsage.Step;
import io.weir.node.usage.UsageStore.Content;
import io.weir.node.usage.UsageStore.Segment;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Counts this node's requests by minute, away from the event loops. Thread-safe; never waits for the disk. */
final class UsageCollector {
    /** Of minutes that wait for a disk that fails. */
    private static final int MAX_UNSAVED_BYTES = 16 << 20;

    private static final int MAX_TAPS = 16;

    /** In a row. A minute has 20, and each report adds one. */
    static final int MAX_CHANGES = 60;

    private final InstantSource clock;
    private final String region;
    private final @Nullable DailyUsage daily;
    private final List<UsageQueue> queues = new CopyOnWriteArrayList<>();
    private final List<UsageTable> taps = new ArrayList<>();
    private final List<Content> unsaved = new ArrayList<>();
    private UsageTable current;
    private long minute;
    private long second;
    private long encodedRequests;
    private int changes;
    private long lost;
    private boolean counted;

    /** Nothing else ever counts under this number, not even this node after a restart. */
    private long origin = newOrigin();

    UsageCollector(InstantSource clock, Optional<DailyUsage> daily, String region) {
        this.region = region;
        current = new UsageTable(region);
        this.clock = clock;
        this.daily = daily.orElse(null);
    }

    private static long newOrigin() {
        return new SecureRandom().nextLong() >>> 1;
    }

    UsageQueue forLoop(Runnable onWork) {
        UsageQueue queue = new UsageQueue(onWork, daily == null ? null : daily.newBilling());
        queues.add(queue);
        return queue;
    }

    synchronized void drain() {
        second = clock.instant().getEpochSecond();
        long now = Step.MINUTE.floor(second);
        if (now != minute) {
            encode(true);
            origin = now < minute ? newOrigin() : origin; // a clock that was set back must not overwrite a minute
            minute = now;
            current = current.nextMinute();
            encodedRequests = 0;
        }
        for (UsageQueue queue : queues) {
            queue.drain((key, plan, units, bytesIn, bytesOut, micros, cost) -> {
                if (queue.billing != null && !key.consumer().isEmpty()) {
                    queue.billing.add(key, plan, units, bytesIn, bytesOut, cost, second, queue.recorded);
                }
                add(key, bytesIn, bytesOut, micros, cost);
            });
        }
    }

    /** Drains, and returns whether a request was counted since the last call. */
    synchronized boolean hasCounted() {
        drain();
        boolean before = counted;
        counted = false;
        return before;
    }

    private void add(UsageTable.Key key, long bytesIn, long bytesOut, long micros, long cost) {
        counted = true;
        current.add(key, false, bytesIn, bytesOut, micros, cost, second);
        for (int i = 0; i < taps.size(); i++) {
            taps.get(i).add(key, true, bytesIn, bytesOut, micros, cost, second);
        }
    }

    /** @param last whether the minute is over. It is then also encoded as a whole, in case the store has lost an earlier change */
    private void encode(boolean last) {
        if (current.requests() == encodedRequests) {
            return;
        }
        Segment segment = new Segment(Step.MINUTE, minute, origin, current.requests());
        boolean waited = unsaved.removeIf(old -> old.segment().period().equals(segment.period()));
        while (Content.size(unsaved) > MAX_UNSAVED_BYTES) {
            Content oldest = unsaved.removeFirst();
            lost += oldest.hasAllRows() ? oldest.segment().requests() : 0;
        }
        Optional<byte[]> change =
                current.takeChange().filter(_ -> encodedRequests > 0 && !waited && changes < MAX_CHANGES);
        change.ifPresent(bytes -> unsaved.add(new Content(segment, encodedRequests, bytes)));
        if (change.isEmpty() || last) {
            unsaved.add(new Content(segment, current.encode()));
        }
        changes = change.isPresent() ? changes + 1 : 0;
        encodedRequests = segment.requests();
    }

    /** What has changed since it was {@link #saved}, up to this moment, in the order in which it must be stored. */
    synchronized List<Content> unsaved() {
        drain();
        encode(false);
        return List.copyOf(unsaved);
    }

    synchronized void saved(Content content) {
        unsaved.remove(content);
    }

    /** The store lacks what came before this change. The whole minute takes its place. */
    synchronized void rejected(Content change) {
        if (unsaved.remove(change) && change.segment().start() == minute) {
            encodedRequests = 0;
        }
    }

    /** A table that also gets the requests from now on, with their endpoints. */
    synchronized UsageTable openTap(boolean always) {
        if (taps.size() >= MAX_TAPS && !always) {
            throw new IllegalStateException("too many live reports at once");
        }
        drain();
        UsageTable tap = new UsageTable(region);
        taps.add(tap);
        return tap;
    }

    synchronized UsageTable closeTap(UsageTable tap) {
        drain();
        taps.remove(tap);
        return tap;
    }

    /** Requests that could not be counted. */
    synchronized long dropped() {
        return lost + queues.stream().mapToLong(UsageQueue::dropped).sum();
    }
}
