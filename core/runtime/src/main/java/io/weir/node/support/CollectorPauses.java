package io.weir.node.support;

import com.sun.management.GarbageCollectionNotificationInfo;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.function.LongSupplier;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.openmbean.CompositeData;

/**
 * The pauses in which the garbage collector has stopped all threads, in whole milliseconds. The JVM reports each one, so nothing runs
 * between them. Thread-safe.
 */
public final class CollectorPauses {
    private static final long RECENT_NANOS = Duration.ofMinutes(1).toNanos();

    private final LongSupplier nanos;
    private final Map<Long, Long> countsByMillis = new HashMap<>();

    /** The oldest first. */
    private final Deque<Pause> recent = new ArrayDeque<>();

    private record Pause(long reportedNanos, long millis) {}

    private static final class OfProcess {
        static final CollectorPauses PAUSES = new CollectorPauses(System::nanoTime).subscribe();
    }

    CollectorPauses(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** It counts from the first call. */
    public static CollectorPauses ofProcess() {
        return OfProcess.PAUSES;
    }

    private CollectorPauses subscribe() {
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            // ZGC and Shenandoah also report their cycles, which run beside the program.
            if (collector instanceof NotificationEmitter emitter
                    && !collector.getName().endsWith(" Cycles")) {
                emitter.addNotificationListener((notification, _) -> onNotification(notification), null, null);
            }
        }
        return this;
    }

    private void onNotification(Notification notification) {
        if (notification.getType().equals(GarbageCollectionNotificationInfo.GARBAGE_COLLECTION_NOTIFICATION)) {
            add(GarbageCollectionNotificationInfo.from((CompositeData) notification.getUserData())
                    .getGcInfo()
                    .getDuration());
        }
    }

    synchronized void add(long millis) {
        countsByMillis.merge(millis, 1L, Long::sum);
        recent.addLast(new Pause(nanos.getAsLong(), millis));
        forgetOld();
    }

    /** How many pauses had each length. */
    public synchronized Map<Long, Long> countsByMillis() {
        return Map.copyOf(countsByMillis);
    }

    /** The lengths of the pauses of the last minute. */
    public synchronized LongSummaryStatistics lastMinute() {
        forgetOld();
        return recent.stream().mapToLong(Pause::millis).summaryStatistics();
    }

    private void forgetOld() {
        long now = nanos.getAsLong();
        while (!recent.isEmpty() && now - recent.getFirst().reportedNanos() > RECENT_NANOS) {
            recent.removeFirst();
        }
    }
}
