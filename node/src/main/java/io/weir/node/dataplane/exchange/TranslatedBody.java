package io.weir.node.dataplane.exchange;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.weir.node.dataplane.loop.Chunks;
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
final class TranslatedBody implements TranslationChain.Outlet {
    /** Bytes passed on at a time. */
    static final int PART = 64 * 1024;

    private final Taker taker;
    private final TranslationChain chain;
    private final List<byte[]> parts = new ArrayList<>(2);
    private int partsLength;
    private boolean allGiven;
    private boolean complete;
    private boolean said;

    /** The consumer of the translated body. */
    interface Taker {
        /** Whether it accepts more now. If not, it calls {@link #goOn} once it does. */
        boolean takesMore();

        /** Receives an unframed part and takes ownership of the buffer. {@code last} ends the body. */
        void part(ByteBuf part, boolean last);

        /** All input has been translated; more may be supplied. */
        void wantsMore();

        /** Translation failed. */
        void refused(Problem problem);
    }

    /** @param translations the first receives the client's body */
    TranslatedBody(Executor loop, List<Supplier<RequestTranslation>> translations, Taker taker) {
        this.taker = taker;
        List<Supplier<RequestTranslation>> fromTaker = new ArrayList<>(translations.size());
        for (int i = translations.size() - 1; i >= 0; i--) {
            fromTaker.add(translations.get(i));
        }
        chain = new TranslationChain(loop, this, fromTaker);
    }

    /** Whether {@link #give} may be called. */
    boolean isHungry() {
        return !allGiven && !chain.hasWork();
    }

    /** Supplies unframed client data. {@code last} ends the body. */
    void give(ByteBuf data, boolean last) {
        if (data.isReadable()) {
            byte[] bytes = new byte[data.readableBytes()];
            data.readBytes(bytes);
            chain.give(bytes);
        }
        if (last) {
            allGiven = true;
            chain.giveEnd(Chunks.NO_TRAILERS);
        }
        goOn();
    }

    /** Called when the consumer accepts data again. */
    void goOn() {
        chain.run(null);
    }

    /** Whether all output has been delivered. */
    boolean isSaid() {
        return said;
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
    public void relieve() {
        if (partsLength >= PART) {
            pass(false);
        }
    }

    @Override
    public void conclude() {
        if (chain.isCut()) {
            Problem problem = chain.refusal();
            taker.refused(problem == null ? Problems.INTERNAL : problem);
            return;
        }
        if (taker.takesMore() && !said && (partsLength > 0 || complete)) {
            said = complete;
            pass(complete);
        }
        if (!chain.isClosed() && isHungry()) {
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
