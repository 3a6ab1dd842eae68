package io.weir.node.dataplane.upstream;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Stream;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.node.dataplane.body.BodyReader.Framing;
import io.weir.node.dataplane.loop.Chunks;
import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.node.dataplane.loop.NetworkMemory;
import io.weir.node.dataplane.loop.Pace;
import io.weir.node.dataplane.loop.StreamWindow;
import io.weir.protocol.http.ParsedRequest;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.WebSocketHandshake;
import org.jspecify.annotations.Nullable;

/** One exchange on a {@link Http2UpstreamConnection}. Confined to its loop. */
final class Http2UpstreamStream implements UpstreamStream {
    /** Request bytes that may queue behind flow control or the connection before backpressure applies. */
    static final int MAX_QUEUED = Pace.SLOW_BYTES;

    private final Http2UpstreamConnection connection;
    private final boolean onUsed;
    private final BodyReader body = new BodyReader();
    private final StreamWindow window;
    private @Nullable ResponseSink sink;
    private @Nullable Http2Stream stream;
    private UpstreamFailure reason = UpstreamFailure.RESET;
    private boolean resetForHttp1;
    private boolean headRequest;
    private boolean headRead;
    private boolean bodiless;
    private boolean requestEnded;
    private boolean reading = true;
    private boolean stalled;
    private boolean over;
    private long sentAt;
    private byte @Nullable [] accept;
    private boolean tunnel;
    private int held;
    private int queued;

    /** @param onUsed whether the connection was idle before, and so may be stale */
    Http2UpstreamStream(Http2UpstreamConnection connection, NetworkMemory memory, boolean onUsed) {
        this.window = new StreamWindow(memory, StreamWindow.MIN_BYTES);
        this.connection = connection;
        this.onUsed = onUsed;
    }

    @Override
    public boolean framesBodies() {
        return true;
    }

    @Override
    public boolean isReused() {
        return onUsed;
    }

    @Override
    public boolean requiresHttp1() {
        Http2Stream known = stream;
        return resetForHttp1 || known != null && connection.requiresHttp1() && connection.isUnseen(known.id());
    }

    @Override
    public boolean cameTooLate() {
        Http2Stream known = stream;
        return known != null && connection.isUnseen(known.id()) && !connection.isUnseen(1);
    }

    @Override
    public void begin(ResponseSink newSink, boolean isHead) {
        sink = newSink;
        headRequest = isHead;
    }

    @Override
    public boolean requestTunnel(ParsedRequest request, boolean webSocket) {
        if (webSocket && connection.takesTunnels()) {
            accept = WebSocketHandshake.accept(request);
            return true;
        }
        leave(); // no stream was opened
        sink = null;
        return false;
    }

    @Override
    public void sendHead(HeadBuffer lines, boolean ended) {
        requestEnded = ended && accept == null;
        sentAt = System.nanoTime();
        Http2Stream opened = connection.open(this);
        stream = opened;
        if (opened == null) {
            return;
        }
        if (accept == null) {
            connection.frames().head(opened, lines, ended);
        } else {
            connection.frames().webSocket(opened, lines);
        }
    }

    @Override
    public void send(ByteBuf part, boolean ended) {
        Http2Stream known = stream;
        if (known == null || requestEnded) {
            part.release();
            return;
        }
        requestEnded = ended;
        int length = part.readableBytes();
        if (length == 0 && !ended) {
            part.release();
            return;
        }
        queued += length;
        connection.frames().data(known, part, ended).addListener((ChannelFutureListener) done -> written(length, done));
    }

    private void written(int length, ChannelFuture done) {
        queued -= length;
        ResponseSink whose = sink;
        if (stalled && queued < MAX_QUEUED && whose != null && done.isSuccess()) {
            stalled = false;
            whose.onUpstreamWritable();
        }
    }

    @Override
    public void sendTrailers(byte[] lines) {
        Http2Stream known = stream;
        if (known != null && !requestEnded) {
            requestEnded = true;
            connection.frames().trailers(known, lines);
        }
    }

    @Override
    public boolean isWritable() {
        stalled = queued >= MAX_QUEUED;
        return !stalled;
    }

    @Override
    public void setReading(boolean newReading) {
        reading = newReading;
        Http2Stream known = stream;
        if (newReading && held > 0 && known != null) {
            int back = held;
            held = 0;
            widen(back);
            connection.frames().consumeBytes(known, back);
        }
    }

    @Override
    public void abandon() {
        sink = null;
        reset(Http2Error.CANCEL);
        if (stream != null) {
            connection.abandoned(sentAt);
        }
    }

    @Override
    public void endTunnel() {
        sink = null;
        if (stream == null) {
            leave();
            return;
        }
        send(Unpooled.EMPTY_BUFFER, true);
        connection.later(() -> {
            if (!over) {
                reset(Http2Error.CANCEL);
            }
        });
    }

    @Override
    public ByteBufAllocator allocator() {
        return connection.frames().allocator();
    }

    private void reset(Http2Error error) {
        Http2Stream known = stream;
        if (known == null) {
            leave();
        } else {
            connection.frames().reset(known, error);
        }
    }

    private void leave() {
        if (!over) {
            over = true;
            window.close();
            connection.ended();
        }
    }

    /** Receives the response head or trailers. */
    void onFields(HeadScratch scratch, boolean ended) {
        ResponseSink whose = sink;
        if (whose == null) {
            return;
        }
        if (tunnel) {
            malformed(); // RFC 9113 §8.5
        } else if (headRead) {
            takeTrailers(scratch.reader.responseTrailers(), whose);
        } else if (scratch.readFields() && (scratch.head.status() >= 200 || !ended)) {
            byte[] proof = accept;
            if (proof != null && !ended && scratch.head.status() / 100 == 2) {
                takeTunnel(scratch, proof, whose);
            } else {
                takeHead(scratch.head, ended, whose);
            }
        } else {
            malformed();
        }
    }

    private void takeTunnel(HeadScratch scratch, byte[] proof, ResponseSink whose) {
        if (!scratch.readUpgrade(proof) || !whose.acceptsTunnel(scratch.head)) {
            malformed();
            return;
        }
        headRead = true;
        tunnel = true;
        body.beginFrames(-1);
        whose.onHead(scratch.head, Framing.FRAMES, Unpooled.EMPTY_BUFFER, 0, 0, false);
    }

    private void takeHead(ParsedResponse head, boolean ended, ResponseSink whose) {
        int status = head.status();
        if (status < 200) {
            if (status > 101) {
                whose.onInterim(head);
            }
            return;
        }
        headRead = true;
        bodiless = headRequest || status == 204 || status == 304;
        if (!bodiless) {
            body.beginFrames(head.headers().contentLength());
            if (ended) {
                body.endsAfter(0, Chunks.NO_TRAILERS);
            }
        }
        if (!bodiless && body.isMalformed()) {
            malformed();
            return;
        }
        whose.onHead(head, bodiless ? Framing.NONE : Framing.FRAMES, Unpooled.EMPTY_BUFFER, 0, 0, ended);
        if (ended) {
            finish();
        }
    }

    /** @param lines null if invalid */
    private void takeTrailers(byte @Nullable [] lines, ResponseSink whose) {
        if (lines != null && !bodiless) {
            body.endsAfter(0, lines);
        }
        if (lines == null || !bodiless && body.isMalformed()) {
            malformed();
        } else if (bodiless || lines.length == 0) {
            whose.onBody(Unpooled.EMPTY_BUFFER, 0, 0, true);
            finish();
        } else {
            whose.onTrailers(lines);
            finish();
        }
    }

    /**
     * Receives response data.
     *
     * @param padding counts toward flow control
     * @return bytes to return to the window at once
     */
    int onData(ByteBuf data, int padding, boolean ended) {
        int all = data.readableBytes() + padding;
        ResponseSink whose = sink;
        if (whose == null) {
            return all;
        }
        int start = data.readerIndex();
        int length = data.readableBytes();
        if (!takeData(data, length, ended)) {
            malformed();
            return all;
        }
        if (length > 0 || ended) {
            whose.onBody(data, start, length, ended);
        }
        if (ended && !tunnel) {
            finish();
            return all;
        }
        if (reading) {
            widen(all);
            return all;
        }
        held += all;
        window.held();
        return 0;
    }

    private void widen(int taken) {
        Http2Stream known = stream;
        int more = known == null || over
                ? 0
                : window.taken(taken, reading, connection.frames().roundTripNanos());
        if (known != null && more != 0) {
            connection.frames().widen(known, more);
        }
    }

    private boolean takeData(ByteBuf data, int length, boolean ended) {
        if (!headRead || bodiless) {
            return headRead && length == 0;
        }
        if (ended) {
            body.endsAfter(length, Chunks.NO_TRAILERS);
        }
        body.read(data, null);
        return !body.isMalformed();
    }

    /** The response is complete, so the rest of the request is not needed (RFC 9113 §8.1). */
    private void finish() {
        sink = null;
        connection.responseCompleted();
        if (!requestEnded || queued > 0) {
            reset(Http2Error.CANCEL);
        }
    }

    private void malformed() {
        fail(UpstreamFailure.MALFORMED);
        reset(Http2Error.PROTOCOL_ERROR);
    }

    /** The endpoint has reset the stream, which is closed next. */
    void onReset(long error) {
        resetForHttp1 = error == Http2Error.HTTP_1_1_REQUIRED.code();
        reason = error == Http2Error.REFUSED_STREAM.code() ? UpstreamFailure.REFUSED : UpstreamFailure.RESET;
    }

    /** Handles a stream error; the stream is reset next. */
    void onFault(UpstreamFailure failure) {
        fail(failure);
    }

    void onClosed() {
        leave();
        Http2Stream known = stream;
        boolean unseen = known != null && connection.isUnseen(known.id());
        fail(unseen ? UpstreamFailure.REFUSED : connection.isBroken() ? UpstreamFailure.MALFORMED : reason);
    }

    private void fail(UpstreamFailure failure) {
        ResponseSink whose = sink;
        sink = null;
        if (whose != null) {
            whose.onFailure(failure);
        }
    }
}
