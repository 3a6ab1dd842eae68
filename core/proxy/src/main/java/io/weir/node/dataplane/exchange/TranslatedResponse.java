package io.weir.node.dataplane.exchange;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.node.dataplane.loop.Chunks;
import io.weir.node.dataplane.loop.Pace;
import io.weir.node.dataplane.upstream.ResponseSink;
import io.weir.node.dataplane.upstream.UpstreamFailure;
import io.weir.node.dataplane.upstream.UpstreamStream;
import io.weir.policy.api.ResponseTranslation;
import io.weir.policy.api.support.HeapBudget;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.ParsedResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Translates a response between the upstream connection and {@link ResponseReceiver}, so that retries, limits, counters and
 * the cache see what the client sees. Pull-based: translation and upstream reads pause while the client is not
 * writable. One attempt; confined to its loop.
 */
final class TranslatedResponse implements ResponseSink, TranslationChain.Outlet {
    /** Bytes passed on at a time. */
    private static final int PART = Pace.SLOW_BYTES;

    /** A body is held as it arrives, as one array, and translated. */
    private static final int COPIES = 3;

    private final Exchange exchange;
    private final ResponseReceiver to;
    private final UpstreamStream from;

    /** Ordered from the client side to the upstream side. */
    private final TranslationChain chain;

    private final List<byte[]> parts = new ArrayList<>(2);
    private int partsLength;
    /** Input that the translations may hold, because no output has begun. */
    private long held;

    private long reserved;
    private @Nullable ParsedResponse head;
    private byte @Nullable [] trailers;
    private @Nullable BodyReader chunks;
    private long left = -1;
    private boolean bodiless;
    private boolean responded;
    private boolean begun;
    private boolean untouched;
    private boolean complete;

    TranslatedResponse(
            Exchange exchange,
            ResponseReceiver to,
            UpstreamStream from,
            List<Supplier<ResponseTranslation>> translations) {
        this.exchange = exchange;
        this.to = to;
        this.from = from;
        chain = new TranslationChain(exchange.loop.events(), this, translations);
    }

    /** A tunnel is not translated. */
    @Override
    public boolean acceptsTunnel(ParsedResponse response) {
        untouched = to.acceptsTunnel(response);
        return untouched;
    }

    @Override
    public void onInterim(ParsedResponse interim) {
        to.onInterim(interim);
    }

    @Override
    public void onHead(
            ParsedResponse received, BodyReader.Framing framing, ByteBuf in, int start, int length, boolean ended) {
        responded = true;
        ParsedResponse response = to.relocated(received);
        if (!untouched && exchange.context.isRedirectedBy(response)) {
            untouched = true;
            to.withoutTranslation();
        }
        if (untouched) {
            to.onHead(response, framing, in, start, length, ended);
            return;
        }
        exchange.record.backendStatus = response.status();
        exchange.call.onResponseHead(response);
        if (exchange.context.untranslatedHeadListener != null) {
            exchange.context.untranslatedHeadListener.accept(response);
        }
        if (exchange.response.watched != null) {
            exchange.response.watched.untranslatedHead(response);
        }
        if (framing == BodyReader.Framing.CHUNKED) {
            chunks = BodyReader.unchunking(true);
        }
        chain.deliverHead(response);
        ParsedResponse said = head;
        if (said != null && isUntouched(response, said)) {
            untouched = true;
            to.withoutTranslation();
            to.onHead(said, framing, in, start, length, ended);
        } else {
            take(in, start, length, ended);
        }
    }

    /** Whether everything after the head can pass through unchanged. */
    private boolean isUntouched(ParsedResponse response, ParsedResponse said) {
        return chain.isAsIs()
                && exchange.changes.ownTarget == null
                && said.status() == response.status()
                && said.headers().chunked() == response.headers().chunked()
                && said.headers().contentLength() == response.headers().contentLength();
    }

    @Override
    public void onBody(ByteBuf in, int start, int length, boolean ended) {
        if (untouched) {
            to.onBody(in, start, length, ended);
        } else {
            take(in, start, length, ended);
        }
    }

    @Override
    public void onTrailers(byte[] lines) {
        if (untouched) {
            to.onTrailers(lines);
        } else {
            onUpstreamComplete(lines);
            resume();
        }
    }

    private void take(ByteBuf in, int start, int length, boolean ended) {
        if (!begun && !reserve(length)) {
            overloaded(ended);
            return;
        }
        if (length > 0) {
            byte[] data = BodyReader.copyData(chunks, in, start, length);
            if (data.length > 0) {
                exchange.call.onResponseData(data);
                chain.feed(data);
            }
        }
        if (ended) {
            BodyReader reader = chunks;
            onUpstreamComplete(reader == null ? Chunks.NO_TRAILERS : reader.trailers());
        }
        resume();
    }

    private boolean reserve(int length) {
        held += length;
        long missing = held <= Pace.USUAL_BYTES || head != null ? 0 : COPIES * held - reserved;
        boolean fits =
                missing == 0 || !exchange.loop.memory().isScarce() && HeapBudget.COLLECTED_BODIES.tryReserve(missing);
        reserved += fits ? missing : 0;
        return fits;
    }

    private void release() {
        HeapBudget.COLLECTED_BODIES.release(reserved);
        reserved = 0;
    }

    /** Rejects the request, which is still possible because nothing was sent to the client. */
    private void overloaded(boolean ended) {
        complete |= ended;
        giveUp();
        to.onFailure(UpstreamFailure.NO_MEMORY);
    }

    /** Called when the upstream response is complete and its connection is free for reuse. */
    private void onUpstreamComplete(byte[] lines) {
        exchange.call.ended(lines);
        complete = true;
        to.backendIsDone();
        chain.feedEnd(lines);
    }

    /** Whether progress depends on asynchronous work rather than the upstream or client. */
    boolean waits() {
        return chain.waits();
    }

    /** Called when the client becomes writable. */
    void resume() {
        chain.run(null);
    }

    @Override
    public boolean takesMore() {
        return !begun || to.canReadMore();
    }

    @Override
    public void flush() {
        if (partsLength >= PART) {
            pass();
        }
    }

    @Override
    public void onIdle() {
        if (chain.isAborted()) {
            giveUp();
            to.onFailure(UpstreamFailure.MALFORMED);
            return;
        }
        if (!complete && chain.hasEndedOutput()) {
            giveUp();
        }
        if (head != null || partsLength > 0 || trailers != null) {
            pass();
        }
        if (!chain.isClosed()) {
            if (!complete) {
                from.setReading(!chain.hasWork() && takesMore());
            }
            to.renewDeadline(waits());
        }
    }

    private void giveUp() {
        if (!complete) {
            complete = true;
            from.abandon();
            to.backendIsDone();
        }
    }

    private void pass() {
        ParsedResponse first = head;
        if (first != null && reserved > 0) {
            release();
            if (exchange.loop.memory().isScarce()) {
                overloaded(false);
                return;
            }
        }
        byte[] last = trailers;
        ByteBuf bytes = Unpooled.wrappedBuffer(parts.toArray(byte[][]::new));
        boolean ended = last != null && last.length == 0;
        parts.clear();
        partsLength = 0;
        head = null;
        try {
            if (first == null) {
                to.onBody(bytes, 0, bytes.readableBytes(), ended);
            } else {
                begun = true;
                BodyReader.Framing framing = bodiless ? BodyReader.Framing.NONE : BodyReader.Framing.FRAMES;
                to.onHead(first, framing, bytes, 0, bytes.readableBytes(), ended);
            }
        } finally {
            bytes.release();
        }
        if (last != null && !ended && !chain.isClosed()) {
            to.onTrailers(last);
        }
    }

    /** Receives the translated head. */
    @Override
    public void head(ParsedResponse response) {
        head = response;
        // RFC 9112 §6.3: the client would parse any body as the next response.
        int status = response.status();
        bodiless = exchange.request.method() == Method.HEAD || status == 204 || status == 304;
        left = bodiless ? -1 : response.headers().contentLength();
    }

    /** Receives translated body bytes. */
    @Override
    public void body(byte[] bytes) {
        if (bodiless) {
            return;
        }
        if (left >= 0) {
            left -= bytes.length;
            if (left < 0) {
                chain.abort(null); // the excess would be parsed as the next response
            }
        }
        parts.add(bytes);
        partsLength += bytes.length;
    }

    /** Ends the translated body. */
    @Override
    public void end(byte[] lines) {
        if (left > 0 || !begun && head == null) {
            chain.abort(null);
        }
        trailers = bodiless ? Chunks.NO_TRAILERS : lines;
    }

    /** Called when the attempt ends, with any outcome. */
    void close() {
        if (reserved > 0) {
            release();
        }
        chain.close();
    }

    @Override
    public void onFailure(UpstreamFailure failure) {
        complete = true;
        // A backend that has begun its response has processed the request, whatever it reports afterwards.
        to.onFailure(failure == UpstreamFailure.REFUSED && responded ? UpstreamFailure.RESET : failure);
    }

    @Override
    public void onUpstreamWritable() {
        to.onUpstreamWritable();
    }
}
