package io.weir.node.dataplane.http2;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.weir.node.dataplane.loop.NetworkMemory;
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
}
