package io.weir.node.cluster.decide;

import io.weir.node.state.decide.Patience;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Counts the frames of one connection, to notice within a few pings that it has stalled. TCP would take minutes. Each frame acknowledges
 * those that its sender has received, so a busy connection needs no frames for that alone. Not thread-safe.
 */
public final class FrameAcks {
    /** Just above the interval of the limits' pings, which then carry the acknowledgements. */
    public static final long ACK_AFTER_NANOS = 110_000_000;

    /** How often a node looks for acknowledgements that are due. */
    public static final long CHECK_NANOS = 50_000_000;

    /** The third ping after a lost one takes the other way, before the limits count their member as silent. */
    public static final long STALLED_NANOS = 250_000_000;

    /** A firewall may have forgotten a connection that has been quiet for so long. */
    private static final long QUIET_NANOS = 30_000_000_000L;

    /** When each frame without an acknowledgement was sent. */
    private final Queue<Long> unacknowledged = new ArrayDeque<>();

    /** A member that is only slow would get slower still if its messages took the costly way. */
    private final Patience patience = new Patience(Duration.ofSeconds(2));

    private long tripsNanos;

    /** These two wrap around. */
    private int acknowledged;

    private int received;
    private boolean owes;
    private long owesSinceNanos;
    private long heardNanos;

    public FrameAcks(long nowNanos) {
        heardNanos = nowNanos;
    }

    /** Records a frame that needs an acknowledgement, and returns the count that it carries. */
    public int onSend(long nowNanos) {
        unacknowledged.add(nowNanos);
        return acknowledge();
    }

    /** Returns the count for a frame that carries nothing else. */
    public int acknowledge() {
        owes = false;
        return received;
    }

    /** Call for every frame, with the count that it carries. */
    public void onAcknowledged(int count, long nowNanos) {
        heardNanos = nowNanos;
        while (count - acknowledged > 0 && !unacknowledged.isEmpty()) {
            patience.late(nowNanos - unacknowledged.remove() - tripsNanos, nowNanos);
            acknowledged++;
        }
    }

    /** @param farNanos what the distance adds to the time of an acknowledgement */
    public boolean isStalled(long farNanos, long nowNanos) {
        tripsNanos = farNanos;
        long overdue = waitNanos(nowNanos) - farNanos - STALLED_NANOS;
        return overdue >= 0 && overdue >= patience.extraNanos(nowNanos);
    }

    /** Records a frame that needs an acknowledgement. */
    public void onReceive(long nowNanos) {
        received++;
        if (!owes) {
            owes = true;
            owesSinceNanos = nowNanos;
        }
    }

    /** Whether the connection must acknowledge a probe before it carries messages again. */
    public boolean isInDoubt(long nowNanos) {
        return nowNanos - heardNanos >= QUIET_NANOS;
    }

    public boolean awaitsAck() {
        return !unacknowledged.isEmpty();
    }

    public boolean owes() {
        return owes;
    }

    public boolean isAckDue(long nowNanos) {
        return owes && nowNanos - owesSinceNanos >= ACK_AFTER_NANOS;
    }

    /** For how long the oldest frame has had no acknowledgement; 0 if all have one. */
    public long waitNanos(long nowNanos) {
        Long oldest = unacknowledged.peek();
        return oldest == null ? 0 : nowNanos - oldest;
    }
}
