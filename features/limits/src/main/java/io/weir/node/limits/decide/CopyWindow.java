package io.weir.node.limits.decide;

import java.util.HashMap;
import java.util.Map;

/**
 * Bounds the bytes of the copies that all owners on this node have sent to a witness, and that it has not confirmed. When a member
 * joins, the copies of all partitions are due at once, and it is slow to take them. Without the bound they would be repeated until the
 * queues of the transport fill the heap. Not thread-safe.
 */
final class CopyWindow {
    static final long MAX_BYTES = 2 << 20;

    /** A copy or its confirmation may be lost, so unconfirmed bytes stop counting at 250 kB a second. */
    private static final long NANOS_PER_BYTE = 4_000;

    /** By the witness: when the last of its unconfirmed bytes stop counting. */
    private final Map<String, Long> emptyNanos = new HashMap<>();

    /** @param awaited requests wait for this copy, so it has a second window that the others cannot fill */
    boolean hasRoom(String witness, boolean awaited, long nowNanos) {
        return emptyNanos.getOrDefault(witness, nowNanos) - nowNanos < (awaited ? 2 : 1) * MAX_BYTES * NANOS_PER_BYTE;
    }

    void sent(String witness, long bytes, long nowNanos) {
        emptyNanos.values().removeIf(empty -> empty - nowNanos <= 0);
        emptyNanos.put(witness, emptyNanos.getOrDefault(witness, nowNanos) + bytes * NANOS_PER_BYTE);
    }

    void confirmed(String witness, long bytes) {
        emptyNanos.computeIfPresent(witness, (_, empty) -> empty - bytes * NANOS_PER_BYTE);
    }
}
