package io.weir.node.telemetry;

import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.RecentRequests;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the recent requests of all loops. Each loop fills a block of its own and then swaps it for the oldest full one, so the
 * memory does not depend on the number of loops or on their shares of the traffic. Readers copy a block and discard the copy if
 * the block was reused meanwhile (a sequence lock); writers never wait.
 */
final class RequestRing implements RecentRequests {
    private static final int FULL_BLOCKS = CAPACITY / RequestBlock.REQUESTS + 1;
    private static final long UNUSED = -1;

    private final long run = ThreadLocalRandom.current().nextLong() | 1;
    private final WallClock clock;
    private final AtomicReferenceArray<Slot> full = new AtomicReferenceArray<>(FULL_BLOCKS);
    private final AtomicLong swaps = new AtomicLong();
    private final AtomicLong tickets = new AtomicLong();
    private final Queue<Slot> slots = new ConcurrentLinkedQueue<>();
    private final List<Writer> writers = new CopyOnWriteArrayList<>();

    RequestRing(WallClock clock) {
        this.clock = clock;
    }

    private static final class Slot {
        final RequestBlock block = new RequestBlock();

        /** Rises with every use of any slot. */
        volatile long ticket = UNUSED;

        int loop;

        /** The number of requests that the loop had before this block. */
        long first;
    }

    /** What a reader saw of a slot; valid as long as the ticket is the same. */
    private record View(Slot slot, long ticket, int loop, long first) {}

    synchronized Writer forLoop() {
        Writer writer = new Writer(writers.size());
        writers.add(writer);
        return writer;
    }

    private Slot claim(@Nullable Slot oldest, int loop, long first) {
        Slot slot = oldest;
        if (slot == null) {
            slot = new Slot();
            slots.add(slot);
        }
        slot.ticket = UNUSED;
        VarHandle.storeStoreFence();
        slot.block.clear();
        slot.loop = loop;
        slot.first = first;
        slot.ticket = tickets.getAndIncrement();
        return slot;
    }

    /** Confined to its loop. */
    final class Writer {
        /** The count is in the middle of an array, against false sharing. */
        private static final int COUNT = 16;

        private final AtomicLongArray padded = new AtomicLongArray(2 * COUNT);
        private final int loop;
        private Slot slot;

        private Writer(int loop) {
            this.loop = loop;
            slot = claim(null, loop, 0);
        }

        void add(ExchangeRecord exchange) {
            long count = padded.getPlain(COUNT);
            if (count - slot.first == RequestBlock.REQUESTS) {
                slot = claim(full.getAndSet((int) (swaps.getAndIncrement() % FULL_BLOCKS), slot), loop, count);
            }
            slot.block.add(exchange);
            padded.setRelease(COUNT, count + 1);
        }

        RequestBlock copyLast() {
            return slot.block.copyLast();
        }
    }

    @Override
    public Cursor end() {
        return new Cursor(
                run,
                writers.stream().map(writer -> writer.padded.get(Writer.COUNT)).toList());
    }

    @Override
    public Page after(Cursor cursor, Predicate<Request> filter, int enough) {
        List<Long> ends = end().counts();
        long[] at = new long[ends.size()];
        Arrays.setAll(
                at,
                loop -> cursor.run() == run && loop < cursor.counts().size()
                        ? cursor.counts().get(loop)
                        : 0);
        long before = Arrays.stream(at).sum();
        long clockOffset = clock.offsetNanos();
        List<Request> found = new ArrayList<>();
        int examined = 0;
        for (View view : oldestFirst(at.length)) {
            long end = Math.min(view.first + RequestBlock.REQUESTS, ends.get(view.loop));
            if (end <= at[view.loop] || found.size() >= enough) {
                continue;
            }
            RequestBlock copy = view.slot.block.copy();
            VarHandle.acquireFence();
            if (view.slot.ticket != view.ticket) {
                continue;
            }
            for (long number = view.first; number < end; number++) {
                Request request = copy.next(clockOffset);
                if (number >= at[view.loop]) {
                    examined++;
                    if (filter.test(request)) {
                        found.add(request);
                    }
                }
            }
            at[view.loop] = end;
        }
        found.sort(Comparator.comparing(Request::time));
        return new Page(
                found,
                new Cursor(run, Arrays.stream(at).boxed().toList()),
                examined,
                Arrays.stream(at).sum() - before - examined);
    }

    private List<View> oldestFirst(int loops) {
        return slots.stream()
                .map(slot -> new View(slot, slot.ticket, slot.loop, slot.first))
                .filter(view -> view.ticket != UNUSED && view.loop < loops)
                .sorted(Comparator.comparingLong(View::ticket))
                .toList();
    }
}
