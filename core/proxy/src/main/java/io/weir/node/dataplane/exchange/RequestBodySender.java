package io.weir.node.dataplane.exchange;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.weir.config.model.Upstream.UpstreamProtocol;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.node.dataplane.body.BodyReader.Framing;
import io.weir.node.dataplane.loop.Chunks;
import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.node.dataplane.loop.NetworkMemory;
import io.weir.node.dataplane.loop.Pace;
import io.weir.node.dataplane.upstream.UpstreamStream;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.UpstreamPlan;
import io.weir.protocol.http.Problem;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends a request body upstream (streamed, buffered or translated) and replays it on retries. One exchange at a time;
 * confined to its loop.
 */
final class RequestBodySender implements TranslatedRequestBody.Sink {
    /** A stream's window may hold megabytes. The timeouts see an endpoint's progress only between two parts. */
    private static final int MAX_PART = 256 * 1024;

    private final Exchange exchange;
    private final Forwarder forwarding;
    private final ReplayBuffer replay = new ReplayBuffer();
    private final RequestBodyEncoder stream = new RequestBodyEncoder();
    private @Nullable TranslatedRequestBody translated;
    private @Nullable RequestCopies copies;
    private boolean sent;

    RequestBodySender(Exchange exchange, Forwarder forwarding) {
        this.exchange = exchange;
        this.forwarding = forwarding;
    }

    /** Call before the first attempt, with the upstream's protocol. */
    void prepare(UpstreamProtocol protocol, boolean hedged) {
        byte[] own = exchange.held.replacement;
        ByteBuf collected = own == null ? exchange.held.wire() : Unpooled.wrappedBuffer(own);
        if (collected != null) {
            replay.keepWhole(collected);
        }
        // A stream refused by HTTP/2 was not processed, so any request can be resent.
        boolean mayBeRefused = protocol != UpstreamProtocol.HTTP_1_1;
        if (collected == null
                && !exchange.bodyReader().ended()
                && !exchange.changes.retriedMethod().isIdempotent()
                && !mayBeRefused
                && !hedged) {
            replay.giveUp();
        }
        if (!exchange.held.translations.isEmpty()) {
            translated = new TranslatedRequestBody(exchange.loop.events(), exchange.held.translations, this);
        }
    }

    /** Passes the body to {@code drawn} while it is sent, or at once if it is complete. Call after {@link #prepare}. */
    void copyTo(@Nullable RequestCopies drawn) {
        if (drawn == null) {
            return;
        }
        byte[] whole = exchange.held.bytes();
        if (translated == null && (whole != null || exchange.bodyReader().ended())) {
            drawn.add(whole == null ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(whole));
            drawn.send();
            return;
        }
        if (framing() == Framing.CHUNKED) {
            drawn.expectChunks();
        }
        ByteBuf begun = translated == null ? exchange.held.wire() : null;
        if (begun != null) {
            drawn.add(begun);
        }
        copies = drawn;
    }

    /** Resets for another attempt. */
    void rewind() {
        sent = false;
    }

    /** Call before the head is sent to {@code to}. */
    void begin(UpstreamStream to) {
        begin(stream, to);
    }

    private void begin(RequestBodyEncoder encoder, UpstreamStream to) {
        byte[] own = exchange.held.replacement;
        long declared = translated == null ? exchange.request.headers().contentLength() : -1;
        encoder.begin(to, framing(), own == null ? declared : own.length);
    }

    boolean isChunked() {
        return stream.isChunked();
    }

    boolean isEmpty() {
        return framing() == BodyReader.Framing.NONE;
    }

    private BodyReader.Framing framing() {
        byte[] own = exchange.held.replacement;
        if (translated != null) {
            return BodyReader.Framing.FRAMES;
        } else if (own == null) {
            return exchange.bodyReader().framing();
        }
        return own.length == 0 ? BodyReader.Framing.NONE : BodyReader.Framing.LENGTH;
    }

    /** Sends the available body after the head. */
    void start() {
        replay.sendAgain(stream);
        TranslatedRequestBody translation = translated;
        if (translation == null ? isEmpty() || exchange.bodyReader().ended() : translation.isDelivered()) {
            end();
        } else {
            forwarding.deadlines.set(
                    System.nanoTime() + exchange.client().settings().bodyNanos());
            exchange.clientConnection.sendContinue();
            resume();
        }
    }

    private void end() {
        end(stream);
        complete();
    }

    private void end(RequestBodyEncoder encoder) {
        if (!isEmpty()) {
            boolean clients = exchange.held.replacement == null && translated == null;
            encoder.part(
                    Unpooled.EMPTY_BUFFER, true, clients ? exchange.bodyReader().trailers() : Chunks.NO_TRAILERS);
        }
    }

    /** Sends the whole request beside the current attempt. Requires {@link #isSent} and {@link #isReplayable}. */
    boolean sendAgain(UpstreamStream to, UpstreamPlan upstream, EndpointPlan endpoint, long nowNanos) {
        RequestBodyEncoder encoder = new RequestBodyEncoder();
        begin(encoder, to);
        HeadBuffer head = exchange.loop.headBytes();
        RequestHeadWriter.write(head, exchange, endpoint.origin(), encoder.isChunked(), to.framesBodies(), nowNanos);
        if (!CredentialsWriter.write(head, upstream, exchange)) {
            return false;
        }
        to.sendHead(head, isEmpty());
        replay.sendAgain(encoder);
        end(encoder);
        return true;
    }

    private void complete() {
        sent = true;
        RequestCopies whole = copies;
        if (whole != null) {
            copies = null;
            whole.send();
        }
        forwarding.requestSent();
    }

    private void resume() {
        TranslatedRequestBody translation = translated;
        if (translation == null) {
            exchange.client().resume();
        } else {
            translation.resume();
        }
    }

    /** Forwards client data, which may be empty to signal the end. {@code to} is null until connected. */
    void read(ByteBuf in, @Nullable UpstreamStream to) {
        if (to == null || sent || !to.isWritable()) {
            return;
        }
        TranslatedRequestBody translation = translated;
        if (translation != null && !translation.needsInput()) {
            return;
        }
        BodyReader body = exchange.bodyReader();
        boolean inChunks = translation != null && body.framing() == BodyReader.Framing.CHUNKED;
        ByteBuf plain = inChunks ? Unpooled.buffer(in.readableBytes()) : null;
        int start = in.readerIndex();
        int end = in.writerIndex();
        if (end - start > MAX_PART && exchange.client().framesBodies()) {
            in.writerIndex(start + MAX_PART); // the stream offers the rest again
        }
        body.read(in, plain);
        in.writerIndex(end);
        if (body.isMalformed() || body.data() > exchange.held.maxBytes()) {
            rejectBody(body.isMalformed() ? DataPlaneProblems.BAD_BODY : DataPlaneProblems.BODY_TOO_LARGE);
            return;
        }
        int length = in.readerIndex() - start;
        boolean ended = body.ended();
        if (translation != null) {
            awaitMoreOfBody();
            translation.feed(plain == null ? in.slice(start, length) : plain, ended);
        } else if (length > 0 || ended) {
            send(in.retainedSlice(start, length), ended, body.trailers());
        } else {
            awaitMoreOfBody();
        }
    }

    private void send(ByteBuf part, boolean last, byte[] trailers) {
        if (copies != null) {
            copies.add(part);
        }
        replay.keep(part, exchange.loop.memory());
        stream.part(part, last, trailers);
        if (last) {
            complete();
        } else {
            awaitMoreOfBody();
        }
    }

    @Override
    public boolean takesMore() {
        return !sent && forwarding.isBackendWritable();
    }

    @Override
    public void part(ByteBuf part, boolean last) {
        send(part, last, Chunks.NO_TRAILERS);
    }

    @Override
    public void wantsMore() {
        exchange.client().resume();
    }

    @Override
    public void rejected(Problem problem) {
        rejectBody(problem);
    }

    /** Sets the timeout for whichever side stalls the upload. Once the response has started, activity on either counts. */
    private void awaitMoreOfBody() {
        boolean forClient = exchange.phase() == Phase.FORWARD && forwarding.isBackendWritable();
        forwarding.deadlines.set(
                System.nanoTime() + (forClient ? exchange.client().settings().bodyNanos() : forwarding.idleNanos()));
    }

    /** Aborts the upload, so that the upstream cannot mistake a partial body for a complete one. */
    private void rejectBody(Problem problem) {
        boolean begun = exchange.phase() == Phase.RESPOND;
        forwarding.abandon();
        if (begun) {
            exchange.client().abort();
        } else {
            exchange.responder.sendProblem(problem);
        }
    }

    void onUpstreamWritable() {
        if (exchange.phase() == Phase.FORWARD && !sent) {
            forwarding.deadlines.set(
                    System.nanoTime() + exchange.client().settings().bodyNanos());
        }
        resume();
    }

    /** Whether the whole body has been sent. */
    boolean isSent() {
        return sent;
    }

    /** Whether all that was sent can be sent again. */
    boolean isReplayable() {
        return replay.isWhole();
    }

    /** Whether it is waiting only for worker threads. */
    boolean waits() {
        TranslatedRequestBody translation = translated;
        return translation != null && translation.waits();
    }

    /** Releases all buffers. */
    void clear() {
        replay.clear();
        if (copies != null) {
            copies.abandon();
            copies = null;
        }
        TranslatedRequestBody ended = translated;
        translated = null;
        if (ended != null) {
            ended.close();
        }
    }

    /** Retains the sent part of a request body for retries, as long as it is small. One exchange. */
    private static final class ReplayBuffer {
        private static final int MAX = 64 * 1024;

        private final List<ByteBuf> parts = new ArrayList<>(2);
        private int bytes;
        private boolean whole = true;

        /** Whether all that was sent can be sent again. */
        boolean isWhole() {
            return whole;
        }

        /** Retains {@code part}, or gives up if the limit is exceeded or memory is needed elsewhere. */
        void keep(ByteBuf part, NetworkMemory memory) {
            if (!whole) {
                return;
            }
            int total = bytes + part.readableBytes();
            if (total > MAX || total > Pace.MIN_BYTES && !memory.hasRoom()) {
                giveUp();
            } else {
                bytes = total;
                parts.add(part.retainedDuplicate());
            }
        }

        /** Retains a body or its first message, whose size the collector has already limited. */
        void keepWhole(ByteBuf body) {
            parts.add(body.retainedDuplicate());
        }

        /** Releases the buffered parts and stops buffering. */
        void giveUp() {
            release();
            whole = false;
        }

        void sendAgain(RequestBodyEncoder stream) {
            for (ByteBuf part : parts) {
                stream.part(part.retainedDuplicate(), false, Chunks.NO_TRAILERS);
            }
        }

        private void release() {
            parts.forEach(ByteBuf::release);
            parts.clear();
            bytes = 0;
        }

        /** Ready for another exchange. */
        void clear() {
            if (!parts.isEmpty()) {
                release();
            }
            whole = true;
            bytes = 0;
        }
    }

    /** Sends a request body in the framing that the upstream requires. One attempt at a time. */
    private static final class RequestBodyEncoder {
        private @Nullable UpstreamStream stream;
        private Form form = Form.AS_IS;
        private boolean chunked;
        private @Nullable BodyReader chunks;

        /** The framing conversion. */
        private enum Form {
            AS_IS,
            /** The body has no length or in-band end, so it is chunked for HTTP/1.1. */
            CHUNK,
            /** The upstream protocol has no chunked encoding. */
            UNCHUNK
        }

        /** @param length the declared body length, or -1 */
        void begin(UpstreamStream newStream, Framing framing, long length) {
            stream = newStream;
            boolean frames = newStream.framesBodies();
            form = Form.AS_IS;
            if (frames && framing == Framing.CHUNKED) {
                form = Form.UNCHUNK;
                chunks = BodyReader.unchunking(true);
            } else if (!frames && framing == Framing.FRAMES && length < 0) {
                form = Form.CHUNK;
            }
            chunked = !frames && (framing == Framing.CHUNKED || form == Form.CHUNK);
        }

        /** Whether the body is sent chunked. */
        boolean isChunked() {
            return chunked;
        }

        /** Sends a body part and takes ownership of the buffer. {@code last} ends the body with {@code trailers}. */
        void part(ByteBuf part, boolean last, byte[] trailers) {
            UpstreamStream to = stream;
            if (to == null) {
                throw new IllegalStateException("no attempt has begun");
            }
            switch (form) {
                case AS_IS -> send(to, part, last, to.framesBodies() ? trailers : Chunks.NO_TRAILERS);
                case CHUNK -> send(to, Chunks.of(part, last, trailers, to.allocator()), last, Chunks.NO_TRAILERS);
                case UNCHUNK -> unchunk(to, part, last);
            }
        }

        private void unchunk(UpstreamStream to, ByteBuf part, boolean last) {
            BodyReader reader = chunks;
            if (reader == null) {
                throw new IllegalStateException("not begun");
            }
            ByteBuf plain = to.allocator().buffer(part.readableBytes());
            reader.read(part, plain);
            part.release();
            send(to, plain, last, reader.trailers());
        }

        private static void send(UpstreamStream to, ByteBuf part, boolean last, byte[] trailers) {
            boolean more = last && trailers.length > 0;
            if (part.isReadable() || last && !more) {
                to.send(part, last && !more);
            } else {
                part.release();
            }
            if (more) {
                to.sendTrailers(trailers);
            }
        }
    }
}
