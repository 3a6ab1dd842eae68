package io.weir.node.dataplane.upstream;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2FrameReader;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.weir.config.parse.Configuration;
import org.jspecify.annotations.Nullable;

/**
 * Limits overhead frames from an endpoint (settings, pings, resets, empty data), which are otherwise unbounded. Useful
 * frames earn credit, because window updates and round-trip pings grow with traffic. The caller supplies the time;
 * single-threaded.
 */
final class FrameBudget {
    /** The burst size. */
    static final int MAX = 2_000;

    /** The sustained rate. */
    static final int PER_SECOND = 100;

    /** Credit per useful frame in either direction. */
    static final int EARNED = 4;

    private static final long NANOS_PER_FRAME = 1_000_000_000L / PER_SECOND;

    private int left = MAX;
    private long refilledAt;

    FrameBudget(long nowNanos) {
        refilledAt = nowNanos;
    }

    void earn() {
        earn(0);
    }

    /** Credits sent bytes, because some endpoints update both windows every 4 KiB. */
    void earn(int bytes) {
        left = Math.min(MAX, left + EARNED + (bytes >> 10));
    }

    /** Charges one frame. Returns false if the budget is exhausted and the connection must close. */
    boolean spend(long nowNanos) {
        if (left == 0) {
            refill(nowNanos);
        }
        if (left == 0) {
            return false;
        }
        left--;
        return true;
    }

    private void refill(long nowNanos) {
        long frames = Math.min(MAX, Math.max(0, nowNanos - refilledAt) / NANOS_PER_FRAME);
        left = (int) frames;
        refilledAt = nowNanos;
    }

    /** Charges all frames from an endpoint to its {@link FrameBudget}, including those later ignored. */
    static final class BudgetedFrameReader implements Http2FrameReader {
        private final Http2FrameReader reader;
        private final FrameBudget budget;
        private @Nullable Counting counting;
        private @Nullable Http2FrameListener counted;

        BudgetedFrameReader(Http2FrameReader reader, FrameBudget budget) {
            this.reader = reader;
            this.budget = budget;
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // the decoder replaces it once, after the first SETTINGS
        public void readFrame(ChannelHandlerContext context, ByteBuf in, Http2FrameListener listener)
                throws Http2Exception {
            Counting known = counting;
            if (known == null || counted != listener) {
                known = new Counting(listener);
                counting = known;
                counted = listener;
            }
            reader.readFrame(context, in, known);
        }

        @Override
        public Configuration configuration() {
            return reader.configuration();
        }

        @Override
        public void close() {
            reader.close();
        }

        private void spend() throws Http2Exception {
            if (!budget.spend(System.nanoTime())) {
                throw Http2Exception.connectionError(Http2Error.ENHANCE_YOUR_CALM, "too many frames without progress");
            }
        }

        private final class Counting extends Http2FrameListenerDecorator {
            Counting(Http2FrameListener listener) {
                super(listener);
            }

            @Override
            public int onDataRead(ChannelHandlerContext context, int stream, ByteBuf data, int padding, boolean end)
                    throws Http2Exception {
                if (data.isReadable() || end) {
                    budget.earn();
                } else {
                    spend();
                }
                return super.onDataRead(context, stream, data, padding, end);
            }

            /** Only a final head earns credit; interim heads and those of closed streams do not. */
            @Override
            public void onHeadersRead(
                    ChannelHandlerContext context, int stream, Http2Headers headers, int padding, boolean end)
                    throws Http2Exception {
                head(stream);
                super.onHeadersRead(context, stream, headers, padding, end);
            }

            @Override
            public void onHeadersRead(
                    ChannelHandlerContext context,
                    int stream,
                    Http2Headers headers,
                    int dependency,
                    short weight,
                    boolean exclusive,
                    int padding,
                    boolean end)
                    throws Http2Exception {
                head(stream);
                super.onHeadersRead(context, stream, headers, dependency, weight, exclusive, padding, end);
            }

            private void head(int stream) throws Http2Exception {
                if ((stream & 1) == 0) {
                    throw Http2Exception.connectionError(Http2Error.PROTOCOL_ERROR, "the stream was never opened");
                }
                spend();
            }

            @Override
            public void onPriorityRead(
                    ChannelHandlerContext context, int stream, int dependency, short weight, boolean exclusive)
                    throws Http2Exception {
                spend();
            }

            @Override
            public void onRstStreamRead(ChannelHandlerContext context, int stream, long error) throws Http2Exception {
                spend();
                super.onRstStreamRead(context, stream, error);
            }

            @Override
            public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings) throws Http2Exception {
                spend();
                super.onSettingsRead(context, settings);
            }

            @Override
            public void onSettingsAckRead(ChannelHandlerContext context) throws Http2Exception {
                spend();
                super.onSettingsAckRead(context);
            }

            @Override
            public void onPingRead(ChannelHandlerContext context, long data) throws Http2Exception {
                spend();
                super.onPingRead(context, data);
            }

            @Override
            public void onPingAckRead(ChannelHandlerContext context, long data) throws Http2Exception {
                spend();
                super.onPingAckRead(context, data);
            }

            @Override
            public void onPushPromiseRead(
                    ChannelHandlerContext context, int stream, int promised, Http2Headers headers, int padding)
                    throws Http2Exception {
                throw Http2Exception.connectionError(Http2Error.PROTOCOL_ERROR, "server push is disabled");
            }

            @Override
            public void onGoAwayRead(ChannelHandlerContext context, int last, long error, ByteBuf debug)
                    throws Http2Exception {
                spend();
                super.onGoAwayRead(context, last, error, debug);
            }

            @Override
            public void onWindowUpdateRead(ChannelHandlerContext context, int stream, int increment)
                    throws Http2Exception {
                spend();
                super.onWindowUpdateRead(context, stream, increment);
            }

            @Override
            public void onUnknownFrame(
                    ChannelHandlerContext context, byte type, int stream, Http2Flags flags, ByteBuf payload)
                    throws Http2Exception {
                spend();
            }
        }
    }
}
