package io.weir.node.internals.netty;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SmallBuffersTest {
    private final SmallBuffers buffers = new SmallBuffers(ByteBufAllocator.DEFAULT, 1);

    @AfterEach
    void nothingIsInUse() {
        assertThat(buffers.usedBytes()).isZero();
        buffers.close();
    }

    private ByteBuf take() {
        return requireNonNull(buffers.take());
    }

    @Test
    void aBufferIsReusedEmptyAfterItsLastSliceIsReleased() {
        ByteBuf first = take().writeLong(7).skipBytes(1).markReaderIndex();
        ByteBuf slice = first.retainedSlice();
        first.release();
        assertThat(buffers.take()).isNull();
        assertThat(buffers.usedBytes()).isEqualTo(SmallBuffers.BYTES);
        slice.release();

        ByteBuf second = take();
        assertThat(second).isSameAs(first);
        assertThat(second.resetReaderIndex().readerIndex()).isZero();
        assertThat(second.writableBytes()).isEqualTo(SmallBuffers.BYTES);
        second.release();
    }

    @Test
    void aBufferThatGrowsIsCountedAndReplaced() {
        ByteBuf grown = take().writeLong(7).writeZero(100_000);
        assertThat(grown.readLong()).isEqualTo(7);
        assertThat(buffers.usedBytes()).isEqualTo(grown.capacity());
        grown.release();

        ByteBuf next = take();
        assertThat(next.capacity()).isEqualTo(SmallBuffers.BYTES);
        next.release();
    }

    @Test
    void aBufferThatAnotherThreadReleasesIsReplaced() {
        ByteBuf first = take();
        CompletableFuture.runAsync(first::release, task -> new Thread(task).start())
                .join();

        ByteBuf second = take();
        assertThat(second).isNotSameAs(first);
        second.release();
    }
}
