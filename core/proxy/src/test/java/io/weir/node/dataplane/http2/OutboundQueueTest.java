package io.weir.node.dataplane.http2;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.weir.node.dataplane.http2.OutboundQueue.StreamScheduler;
import io.weir.node.dataplane.loop.NetworkMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class OutboundQueueTest {
    @Test
    void signalsSpaceAlthoughSomebodyElseFoundRoomMeanwhile() {
        NetworkMemory memory = new NetworkMemory(1 << 20, 1);
        AtomicInteger signals = new AtomicInteger();
        OutboundQueue queue = new OutboundQueue(
                new DefaultHttp2Connection(true).connectionStream(), memory, 0, signals::incrementAndGet);
        int size = OutboundQueue.MAX_WAITING;
        queue.add(memory, Unpooled.wrappedBuffer(new byte[size]), 0, size);
        assertThat(queue.hasRoom()).isFalse();

        queue.take(1).release();
        assertThat(queue.hasRoom()).isTrue();
        queue.take(size).release();
        queue.signalSpace();
        assertThat(signals).hasValue(1);
    }

    /** A slow connection takes one frame at a time, and each search begins at the highest urgency. */
    @Test
    void incrementalAndOtherStreamsAlternateAcrossSearches() {
        NetworkMemory memory = new NetworkMemory(1 << 20, 1);
        StreamScheduler scheduler = new StreamScheduler();
        for (boolean incremental : List.of(true, false)) {
            OutboundQueue queue =
                    new OutboundQueue(new DefaultHttp2Connection(true).connectionStream(), memory, 1, () -> {});
            queue.add(memory, Unpooled.wrappedBuffer(new byte[1]), 0, 1);
            scheduler.prioritise(queue, 1, incremental);
            scheduler.add(queue);
        }

        List<OutboundQueue> served = new ArrayList<>();
        for (int frame = 0; frame < 4; frame++) {
            assertThat(scheduler.next(0)).isNull();
            OutboundQueue next = Objects.requireNonNull(scheduler.next(1));
            served.add(next);
            scheduler.addAgain(next);
        }

        served.stream().distinct().forEach(queue -> queue.take(1).release());
        assertThat(served).extracting(queue -> queue.incremental).containsExactly(false, true, false, true);
    }
}
