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
 * A request's body on its way through translations. The side that takes it pulls, and the client is not read while something
 * waits here. One for an exchange, whatever attempts there are; only on its loop.
 */
final class TranslatedBody implements TranslationChain.Outlet {
    /** So much is handed on at a time. */
    static final int PART = 64 * 1024;

    private final Taker taker;
    private final TranslationChain chain;
    private final List<byte[]> parts = new ArrayList<>(2);
    private int partsLength;
    private boolean allGiven;
    private boolean complete;
    private boolean said;

    /** Whom the translated body is for. */
    interface Taker {
        /** Whether it takes more now; when it does again it calls {@link #goOn}. */
        boolean takesMore();

        /** A part, without framing; takes the buffer over. {@code last}: all is there now. */
        void part(ByteBuf part, boolean last);

        /** All that was given is translated: there may be more. */
        void wantsMore();

        /** It cannot be translated. */
        void refused(Problem problem);
    }

    /** @param translations the first is told what the client sends */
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

    /** More of what the client sends, without framing. {@code last}: there is no more. */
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

    /** The taker takes more again. */
    void goOn() {
        chain.run(null);
    }

    /** Whether all of it has been handed on. */
    boolean isSaid() {
        return said;
    }

    /** Whether what comes next depends on work elsewhere alone. */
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
