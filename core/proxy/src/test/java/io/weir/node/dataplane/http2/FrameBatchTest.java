package io.weir.node.dataplane.http2;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FrameBatchTest {
    private final FrameBatch batch = new FrameBatch();
    private final EmbeddedChannel channel = new EmbeddedChannel(batch);

    private ByteBuf append(int room, String text) {
        ByteBuf frames = batch.take(room);
        ByteBufUtil.writeAscii(frames, text);
        batch.put(frames);
        return frames;
    }

    private List<String> flushed() {
        channel.flush();
        List<String> texts = new ArrayList<>();
        for (ByteBuf next = channel.readOutbound(); next != null; next = channel.readOutbound()) {
            texts.add(next.toString(StandardCharsets.US_ASCII));
            next.release();
        }
        return texts;
    }

    @Test
    void framesShareABufferWhileItHasRoom() {
        append(100, "a");
        append(1, "b");
        append(1000, "c");

        assertThat(flushed()).containsExactly("ab", "c");
    }

    @Test
    void otherFramesKeepTheirPlace() {
        append(100, "headers");
        channel.write(ByteBufUtil.writeAscii(channel.alloc(), "reset"));
        append(1, "next");

        assertThat(flushed()).containsExactly("headers", "reset", "next");
    }

    @Test
    void aLargeFrameCountsAgainstTheWaterMarkAtOnce() {
        long before = channel.bytesBeforeUnwritable();
        append(4000, "x".repeat(FrameBatch.MAX_HELD_BYTES + 1));

        assertThat(channel.bytesBeforeUnwritable()).isLessThan(before - FrameBatch.MAX_HELD_BYTES);
        assertThat(flushed()).hasSize(1);
    }

    @Test
    void aLostConnectionLeaksNoBuffer() {
        ByteBuf unsent = append(100, "a");
        channel.unsafe().close(channel.voidPromise());
        channel.runPendingTasks();

        assertThat(unsent.refCnt()).isZero();
        assertThat(append(100, "late").refCnt()).isZero();
    }
}
