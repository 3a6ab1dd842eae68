package io.weir.node.dataplane.exchange;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.node.dataplane.loop.Chunks;
import io.weir.node.dataplane.upstream.AnswerSink;
import io.weir.node.dataplane.upstream.Failure;
import io.weir.node.dataplane.upstream.UpstreamStream;
import io.weir.policy.api.AnswerTranslation;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.ParsedResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stands between a backend's wire and {@link Forwarding}, which sees the translated answer as if the backend had sent it: so
 * retries, limits, counters and the cache go by what the client sees. The client's side pulls: nothing is translated that it
 * does not take yet, and the backend is not read meanwhile. One attempt; only on its loop.
 */
final class TranslatedAnswer implements AnswerSink, TranslationChain.Outlet {
    /** So much is handed on at a time. */
    private static final int PART = 64 * 1024;

    private final Exchange exchange;
    private final Forwarding to;
    private final UpstreamStream from;

    /** The first is the client's neighbour, the last the backend's. */
    private final TranslationChain chain;

    private final List<byte[]> parts = new ArrayList<>(2);
    private int partsLength;
    private @Nullable ParsedResponse head;
    private byte @Nullable [] trailers;
    private @Nullable BodyReader chunks;
    private long left = -1;
    private boolean bodiless;
    private boolean begun;
    private boolean untouched;
    private boolean complete;

    TranslatedAnswer(
            Exchange exchange, Forwarding to, UpstreamStream from, List<Supplier<AnswerTranslation>> translations) {
        this.exchange = exchange;
        this.to = to;
        this.from = from;
        chain = new TranslationChain(exchange.loop.events(), this, translations);
    }

    /** A tunnel is not translated. */
    @Override
    public boolean takesTunnel(ParsedResponse answer) {
        untouched = to.takesTunnel(answer);
        return untouched;
    }

    @Override
    public void onInterim(ParsedResponse interim) {
        to.onInterim(interim);
    }

    @Override
    public void onHead(
            ParsedResponse received, BodyReader.Framing framing, ByteBuf in, int start, int length, boolean ended) {
        ParsedResponse answer = to.relocated(received);
        if (untouched) {
            to.onHead(answer, framing, in, start, length, ended);
            return;
        }
        exchange.call.answered(answer);
        if (framing == BodyReader.Framing.CHUNKED) {
            chunks = new BodyReader();
            chunks.beginChunks();
            chunks.keepTrailers();
        }
        chain.tellHead(answer);
        ParsedResponse said = head;
        if (said != null && isUntouched(answer, said)) {
            untouched = true;
            to.withoutTranslation();
            to.onHead(said, framing, in, start, length, ended);
        } else {
            take(in, start, length, ended);
        }
    }

    /** Whether all behind the head can go through without being looked at. */
    private boolean isUntouched(ParsedResponse answer, ParsedResponse said) {
        return chain.isAsIs()
                && exchange.changes.ownTarget == null
                && said.status() == answer.status()
                && said.fields().chunked() == answer.fields().chunked()
                && said.fields().contentLength() == answer.fields().contentLength();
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
            isComplete(lines);
            goOn();
        }
    }

    private void take(ByteBuf in, int start, int length, boolean ended) {
        if (length > 0) {
            byte[] data = data(in, start, length);
            if (data.length > 0) {
                chain.give(data);
            }
        }
        if (ended) {
            BodyReader reader = chunks;
            isComplete(reader == null ? Chunks.NO_TRAILERS : reader.trailers());
        }
        goOn();
    }

    private byte[] data(ByteBuf in, int start, int length) {
        BodyReader reader = chunks;
        ByteBuf data = in.slice(start, length);
        if (reader != null) {
            ByteBuf plain = Unpooled.buffer(length);
            reader.read(data, plain);
            data = plain;
        }
        byte[] bytes = new byte[data.readableBytes()];
        data.readBytes(bytes);
        return bytes;
    }

    /** The backend has said everything; its connection is for others now. */
    private void isComplete(byte[] lines) {
        exchange.call.ended(lines);
        complete = true;
        to.backendIsDone();
        chain.giveEnd(lines);
    }

    /** Whether what comes next does not depend on the backend or the client, but on work elsewhere. */
    boolean waits() {
        return chain.waits();
    }

    /** The client's side takes more again. */
    void goOn() {
        chain.run(null);
    }

    @Override
    public boolean takesMore() {
        return !begun || to.takesMore();
    }

    @Override
    public void relieve() {
        if (partsLength >= PART) {
            pass();
        }
    }

    @Override
    public void conclude() {
        if (chain.isCut()) {
            giveUp();
            to.onFailure(Failure.MALFORMED);
            return;
        }
        if (!complete && chain.isSaid()) {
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

    /** The head that the client is to see. */
    @Override
    public void head(ParsedResponse answer) {
        head = answer;
        // RFC 9112 §6.3: whatever is said, the client takes it for the next answer.
        int status = answer.status();
        bodiless = exchange.request.method() == Method.HEAD || status == 204 || status == 304;
        left = bodiless ? -1 : answer.fields().contentLength();
    }

    /** More of what the client is to see. */
    @Override
    public void body(byte[] bytes) {
        if (bodiless) {
            return;
        }
        if (left >= 0) {
            left -= bytes.length;
            if (left < 0) {
                chain.cut(null); // it would be taken for the next answer
            }
        }
        parts.add(bytes);
        partsLength += bytes.length;
    }

    /** The client is to see no more. */
    @Override
    public void end(byte[] lines) {
        if (left > 0 || !begun && head == null) {
            chain.cut(null);
        }
        trailers = bodiless ? Chunks.NO_TRAILERS : lines;
    }

    /** The attempt is over, whatever became of it. */
    void close() {
        chain.close();
    }

    @Override
    public void onFailure(Failure failure) {
        complete = true;
        to.onFailure(failure);
    }

    @Override
    public void onUpstreamWritable() {
        to.onUpstreamWritable();
    }
}
