package io.weir.node.dataplane.exchange;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.node.dataplane.body.WebSocketFrameScanner;
import io.weir.node.dataplane.upstream.UpstreamStream;
import io.weir.node.state.TrafficRecorder;

/**
 * Relays bytes unchanged after a 101 until both sides have ended. Confined to its loop.
 *
 * <p>The gateway ends a WebSocket with a Close at a frame boundary: 1001 (going away) on drain or timeout, 1008 (policy violation) when
 * the client's credential becomes invalid. It does not know other protocols, and resets their connections.
 */
final class Tunnel {
    /** Time allowed for the closing handshake, once either side or the gateway starts it. */
    private static final long CLOSING_NANOS = 5_000_000_000L;

    private static final byte CLOSE = (byte) 0x88;
    /** The low bytes of the codes 1001 and 1008 (RFC 6455 §7.4.1). */
    private static final byte GOING_AWAY = (byte) 0xe9;

    private static final byte POLICY_VIOLATION = (byte) 0xf0;

    private final Exchange exchange;
    private final Forwarder forwarding;
    private final UpstreamStream backend;
    private final long idleNanos;
    private long lastNanos;
    private final Direction toBackend = new Direction();
    private final Direction toClient = new Direction();
    private byte code = GOING_AWAY;
    private boolean leaving;
    private boolean over;

    private static final class Direction {
        final WebSocketFrameScanner frames = new WebSocketFrameScanner();
        /** The gateway has sent Close; further data is dropped. */
        boolean cut;
        /** Close is due right after the bytes just forwarded. */
        boolean cutsNow;

        boolean ended;
    }

    Tunnel(Exchange exchange, Forwarder forwarding, UpstreamStream backend) {
        this.exchange = exchange;
        this.forwarding = forwarding;
        this.backend = backend;
        idleNanos = exchange.context.tunnelIdleNanos;
        long lifetime = exchange.context.tunnelLifetimeNanos;
        lastNanos = lifetime == 0 ? Long.MAX_VALUE : System.nanoTime() + lifetime;
    }

    /** Starts the tunnel with any bytes that followed the 101. */
    void begin(ByteBuf in, int start, int length) {
        exchange.bodyReader().beginFrames(-1);
        recorder().tunnelOpened(exchange.route());
        touch();
        if (length > 0) {
            fromBackend(in, start, length, false);
        }

        exchange.client().resume();
    }

    private TrafficRecorder recorder() {
        return exchange.loop.recorder();
    }

    private void touch() {
        if (!leaving) {
            // Other protocols go on after one direction has ended, as docker exec does after the end of its input.
            boolean closes = exchange.upgrade.isWebSocket() && (toBackend.ended || toClient.ended);
            long patience = closes ? Math.min(idleNanos, CLOSING_NANOS) : idleNanos;
            exchange.client().setDeadline(Math.min(System.nanoTime() + patience, lastNanos));
        }
    }

    /** Consumes client bytes if the upstream is writable. The end alone is passed at once, as nothing would offer it again. */
    void fromClient(ByteBuf in) {
        if (toBackend.ended || in.isReadable() && !backend.isWritable()) {
            return;
        }
        BodyReader body = exchange.bodyReader();
        int start = in.readerIndex();
        body.read(in, null);
        int passed = pass(toBackend, in, start, in.readerIndex());
        recorder().tunnelMoved(exchange.route(), passed, 0);
        if (passed > 0) {
            backend.send(in.retainedSlice(start, passed), false);
        }
        if (toBackend.cutsNow) {
            sendCloseToBackend();
        }
        toBackend.ended = body.ended();
        if (toBackend.ended) {
            backend.send(Unpooled.EMPTY_BUFFER, true);
        }
        moved();
    }

    /** {@code ended}: the upstream has closed its side. */
    void fromBackend(ByteBuf in, int start, int length, boolean ended) {
        int passed = pass(toClient, in, start, start + length);
        exchange.record.bytesOut += passed;
        recorder().tunnelMoved(exchange.route(), 0, passed);
        if (passed > 0) {
            exchange.client().sendPart(in, start, passed, false);
        }
        if (toClient.cutsNow) {
            sendCloseToClient();
        }
        if (ended && !toClient.ended) {
            toClient.ended = true;
            exchange.client().sendPart(Unpooled.EMPTY_BUFFER, 0, 0, true);
        }
        moved();
    }

    /** Scans all the bytes and returns how many to forward. */
    private int pass(Direction way, ByteBuf in, int start, int end) {
        if (!exchange.upgrade.isWebSocket()) {
            return end - start;
        }
        WebSocketFrameScanner frames = way.frames;
        if (!leaving || way.cut || frames.closed()) {
            frames.follow(in, start, end);
            return way.cut ? 0 : end - start;
        }
        int boundary = frames.followToBoundary(in, start, end);
        way.cutsNow = frames.atBoundary() && !frames.closed();
        frames.follow(in, boundary, end);
        return (way.cutsNow ? boundary : end) - start;
    }

    /** The write may have been the last, and may already have ended the tunnel. */
    private void moved() {
        if (over) {
            return;
        }
        if (!exchange.client().isWritable()) {
            backend.setReading(false);
        }
        boolean saidGoodbye = leaving && toBackend.frames.closed() && toClient.frames.closed();
        if (toBackend.ended && toClient.ended || saidGoodbye) {
            finish();
        } else {
            touch();
        }
    }

    /**
     * When a tunnel is closed after the node began to drain: at a random time in the second half of the grace time, so that
     * clients do not all reconnect at once, and early enough for the closing handshake.
     */
    static long closeAfterNanos(long graceNanos, long random) {
        long half = graceNanos / 2;
        long spread = half - Math.min(half / 2, CLOSING_NANOS);
        return half + (random >>> 1) % Math.max(1, spread);
    }

    /** Closes at this {@link System#nanoTime} value at the latest. */
    void closeAt(long nanos) {
        lastNanos = Math.min(lastNanos, nanos);
        if (over) {
            return;
        }
        if (lastNanos <= System.nanoTime()) {
            startClose();
        } else {
            touch();
        }
    }

    /** Closes because the client's credential is no longer valid. */
    void closeForPolicy() {
        code = POLICY_VIOLATION;
        startClose();
    }

    /** Sends Close to both sides at the next frame boundary, on drain or timeout. */
    private void startClose() {
        if (leaving) {
            return;
        }
        leaving = true;
        if (!exchange.upgrade.isWebSocket()) {
            exchange.client().abort();
            return;
        }
        exchange.client().setDeadline(System.nanoTime() + CLOSING_NANOS);
        if (isBetweenFrames(toClient)) {
            sendCloseToClient();
        }
        if (isBetweenFrames(toBackend)) {
            sendCloseToBackend();
        }
    }

    private static boolean isBetweenFrames(Direction way) {
        return !way.ended && !way.frames.closed() && way.frames.atBoundary();
    }

    private void sendCloseToClient() {
        toClient.cut = true;
        toClient.cutsNow = false;
        ByteBuf frame = Unpooled.wrappedBuffer(new byte[] {CLOSE, 2, 0x03, code});
        exchange.client().sendPart(frame, 0, frame.readableBytes(), false);
    }

    private void sendCloseToBackend() {
        toBackend.cut = true;
        toBackend.cutsNow = false;
        // Frames to servers must be masked. A zero mask suffices for this fixed payload.
        backend.send(Unpooled.wrappedBuffer(new byte[] {CLOSE, (byte) 0x82, 0, 0, 0, 0, 0x03, code}), false);
    }

    void onClientWritable() {
        backend.setReading(true);
    }

    /** Handles the idle, lifetime and closing timeouts. */
    void onDeadline() {
        if (leaving || toClient.ended || toBackend.ended && exchange.upgrade.isWebSocket()) {
            finish();
        } else {
            startClose();
        }
    }

    /** Called when the upstream connection closes. */
    void onBackendGone() {
        if (toClient.ended || leaving) {
            finish();
        } else {
            exchange.client().abort();
        }
    }

    /** Detaches the tunnel from its exchange. */
    void detach() {
        over = true;
    }

    private void finish() {
        if (!over) {
            over = true;
            forwarding.endTunnel(!toBackend.ended);
        }
    }
}
