package io.weir.node.dataplane.http2;

import static io.netty.handler.codec.http2.Http2Error.ENHANCE_YOUR_CALM;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.weir.node.state.decide.GcraRate;

/**
 * Per-connection limits on unproductive client activity (RFC 9113 §10.5). Each kind has a rate and burst far above what
 * legitimate clients reach. HTTP/3 uses the limit on wasted streams.
 */
public final class Http2FloodLimits {
    /** PING, SETTINGS, PRIORITY, WINDOW_UPDATE, empty DATA and the like. */
    private static final GcraRate OVERHEAD = GcraRate.of(1_000, 10_000);

    /** Streams wasted by the client: reset prematurely, malformed, or over the limit. */
    private static final GcraRate RESETS = GcraRate.of(33, 200);

    /** Overhead frames allowed per data frame, for window updates and round-trip probes. */
    private static final int CREDIT = 4;

    /** Completed streams that offset one wasted stream. */
    private static final int COMPLETED_PER_RESET = 4;

    private long overhead;
    private long resets;

    public Http2FloodLimits(long now) {
        overhead = now;
        resets = now;
    }

    /** @param cost in units of one minimal, ignored frame */
    void overhead(int cost) throws Http2Exception {
        long now = System.nanoTime();
        for (int i = 0; i < cost; i++) {
            if (!OVERHEAD.admits(overhead, now)) {
                throw Http2Exception.connectionError(ENHANCE_YOUR_CALM, "too many frames without progress");
            }
            overhead = OVERHEAD.after(overhead, now);
        }
    }

    /** Credits a data frame sent or received. */
    void data() {
        overhead -= CREDIT * OVERHEAD.intervalNanos();
    }

    /** Credits sent KiB, because some clients update both windows every 4 KiB. */
    void sent(long kibibytes) {
        overhead -= kibibytes * OVERHEAD.intervalNanos();
    }

    /** Credits a completed stream, because some of the many callers behind a proxy will cancel. */
    public void streamCompleted() {
        resets -= RESETS.intervalNanos() / COMPLETED_PER_RESET;
    }

    /** Counts a wasted stream; returns false if the limit is exceeded. */
    public boolean reset() {
        long now = System.nanoTime();
        boolean calm = RESETS.admits(resets, now);
        resets = RESETS.after(resets, now);
        return calm;
    }

    /**
     * Inspects all incoming frames of a connection without consuming them, including those later ignored for closed or
     * unknown streams. Tracks their cost and unfinished header blocks (RFC 9113 §10.5).
     */
    static final class FrameInspector {
        private static final int PREFACE = 24;
        private static final int HEADER = 9;
        private static final int SETTINGS_COST = 10;
        private static final int PING_COST = 2;

        private final Http2FloodLimits floodLimits;
        /** Bytes to skip: the preface or the rest of a frame. */
        private int passing = PREFACE;

        private final byte[] header = new byte[HEADER];
        private int known;
        /** A header block is waiting for CONTINUATION. */
        private boolean awaitsContinuation;

        FrameInspector(Http2FloodLimits calm) {
            this.floodLimits = calm;
        }

        /** Whether a header or trailer block is incomplete. */
        boolean inHead() {
            return awaitsContinuation || known > 3 && isHead(header[3]);
        }

        private static boolean isHead(byte type) {
            return type == Http2FrameTypes.HEADERS || type == Http2FrameTypes.CONTINUATION;
        }

        void inspect(ByteBuf in) throws Http2Exception {
            int at = in.readerIndex();
            int end = in.writerIndex();
            while (at < end) {
                if (passing > 0) {
                    int passed = Math.min(passing, end - at);
                    passing -= passed;
                    at += passed;
                    if (passing == 0) {
                        known = 0;
                    }
                } else {
                    header[known++] = in.getByte(at++);
                    if (known == HEADER) {
                        begun();
                    }
                }
            }
        }

        /** Called when a frame header is complete. */
        private void begun() throws Http2Exception {
            passing = (header[0] & 0xff) << 16 | (header[1] & 0xff) << 8 | header[2] & 0xff;
            byte type = header[3];
            if (isHead(type)) {
                awaitsContinuation = (header[4] & Http2Flags.END_HEADERS) == 0;
            }
            if (passing == 0) {
                known = 0;
            }
            floodLimits.overhead(cost(type));
        }

        private static int cost(byte type) {
            return switch (type) {
                case Http2FrameTypes.HEADERS, Http2FrameTypes.CONTINUATION -> 0; // limited separately
                case Http2FrameTypes.SETTINGS, Http2FrameTypes.GO_AWAY -> SETTINGS_COST;
                case Http2FrameTypes.PING -> PING_COST;
                default -> 1;
            };
        }
    }
}
