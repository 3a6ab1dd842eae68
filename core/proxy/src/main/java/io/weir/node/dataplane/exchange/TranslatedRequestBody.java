package io.weir.node.dataplane.exchange;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.weir.node.dataplane.loop.Chunks;
import io.weir.node.dataplane.loop.Pace;
import io.weir.policy.api.RequestTranslation;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Streams a request body through translations. Pull-based: the client is not read while data is pending here. One per
 * exchange, across all attempts; confined to its loop.
 */
final class TranslatedRequestBody implements TranslationChain.Outlet {
    /** The largest input that is translated at a time. */
    static final int PART = 64 * 1024;

    private final Sink taker;
    private final TranslationChain chain;
    private final List<byte[]> parts = new ArrayList<>(2);
    private int partsLength;
    private boolean allGiven;
    private boolean complete;
    private boolean delivered;

    /** The consumer of the translated body. */
    interface Sink {
        /** Whether it accepts more now. If not, it calls {@link #resume} once it does. */
        boolean takesMore();

        /** Receives an unframed part and takes ownership of the buffer. {@code last} ends the body. */
        void part(ByteBuf part, boolean last);

        /** All input has been translated; more may be supplied. */
        void wantsMore();

        /** Translation failed. */
        void rejected(Problem problem);
    }

    /** @param translations the first receives the client's body */
    TranslatedRequestBody(Executor loop, List<Supplier<RequestTranslation>> translations, Sink taker) {
        this.taker = taker;
        List<Supplier<RequestTranslation>> fromTaker = new ArrayList<>(translations.size());
        for (int i = translations.size() - 1; i >= 0; i--) {
            fromTaker.add(translations.get(i));
        }
        chain = new TranslationChain(loop, this, fromTaker);
    }

    /** Whether {@link #feed} may be called. */
    boolean needsInput() {
        return !allGiven && !chain.hasWork();
    }

    /** Supplies unframed client data. {@code last} ends the body. */
    void feed(ByteBuf data, boolean last) {
        if (data.isReadable()) {
            byte[] bytes = new byte[data.readableBytes()];
            data.readBytes(bytes);
            chain.feed(bytes);
        }
        if (last) {
            allGiven = true;
            chain.feedEnd(Chunks.NO_TRAILERS);
        }
        resume();
    }

    /** Called when the consumer accepts data again. */
    void resume() {
        chain.run(null);
    }

    /** Whether all output has been delivered. */
    boolean isDelivered() {
        return delivered;
    }

    /** Whether progress depends only on asynchronous work. */
    boolean waits() {
        return chain.waits();
    }

    void close() {
        chain.close();
        parts.clear();
    }

    @Override
    public boolean takesMore() {
        return taker.takesMore();
    }

    @Override
    public void head(ParsedResponse head) {
        throw new IllegalStateException("a request's body has no head");
    }

    @Override
    public void body(byte[] bytes) {
        parts.add(bytes);
        partsLength += bytes.length;
    }

    @Override
    public void end(byte[] trailers) {
        complete = true;
    }

    @Override
    public void flush() {
        if (partsLength >= Pace.SLOW_BYTES) {
            pass(false);
        }
    }

    @Override
    public void onIdle() {
        if (chain.isAborted()) {
            Problem problem = chain.refusal();
            taker.rejected(problem == null ? DataPlaneProblems.INTERNAL : problem);
            return;
        }
        if (taker.takesMore() && !delivered && (partsLength > 0 || complete)) {
            delivered = complete;
            pass(complete);
        }
        if (!chain.isClosed() && needsInput()) {
            taker.wantsMore();
        }
    }

    private void pass(boolean last) {
        ByteBuf part = Unpooled.wrappedBuffer(parts.toArray(byte[][]::new));
        parts.clear();
        partsLength = 0;
        taker.part(part, last);
    }
}
