package io.weir.node.dataplane.exchange;

import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.decide.Slot;
import java.util.ArrayList;
import java.util.List;

/** The slots of concurrency limits that an exchange holds or waits for. Reused; confined to its loop. */
final class HeldSlots {
    /** With a larger body, the latency is mostly that of the upload. */
    private static final long MAX_MEASURED_BODY = 64 * 1024;

    private final List<Slot> slots = new ArrayList<>(0);

    void add(Slot slot) {
        slots.add(slot);
    }

    int size() {
        return slots.size();
    }

    /** Releases the later ones, without a measurement. */
    void releaseFrom(int first) {
        while (slots.size() > first) {
            slots.removeLast().release(0, Slot.NO_LATENCY);
        }
    }

    /** Releases those that an open response does not hold. The others keep their positions. */
    void onResponseHead(ExchangeRecord record, long bodyBytes) {
        for (int i = 0; i < slots.size(); i++) {
            if (slots.get(i).endsAtResponseHead()) {
                slots.set(i, Slot.NONE).release(record.upstreamStartNanos, latency(record, bodyBytes));
            }
        }
    }

    void release(ExchangeRecord record, long bodyBytes) {
        if (slots.isEmpty()) {
            return;
        }
        long latency = latency(record, bodyBytes);
        for (int i = 0; i < slots.size(); i++) {
            slots.get(i).release(record.upstreamStartNanos, latency);
        }
        slots.clear();
    }

    private static long latency(ExchangeRecord record, long bodyBytes) {
        return bodyBytes > MAX_MEASURED_BODY ? Slot.NO_LATENCY : latency(record);
    }

    /** A timeout, or a client that gave up, shows the least that the latency is. Quick errors would hide an overload. */
    static long latency(ExchangeRecord record) {
        if (record.upstreamStartNanos == 0 || record.status >= 500 && record.status != 504) {
            return Slot.NO_LATENCY;
        }
        boolean responded = record.upstreamHeadNanos != 0 && record.upstreamHeadNanos - record.upstreamStartNanos >= 0;
        return (responded ? record.upstreamHeadNanos : System.nanoTime()) - record.upstreamStartNanos;
    }
}
