package io.weir.node.dataplane.upstream;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2ConnectionDecoder;
import io.netty.handler.codec.http2.DefaultHttp2ConnectionEncoder;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.DefaultHttp2FrameWriter;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2PromisedRequestVerifier;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import io.weir.node.dataplane.loop.StreamWindow;
import io.weir.node.dataplane.upstream.FrameBudget.BudgetedFrameReader;

/**
 * The Netty HTTP/2 components of one {@link Http2UpstreamConnection}.
 *
 * @param budget limits overhead frames
 */
record Http2UpstreamCodec(Http2ConnectionDecoder decoder, Http2ConnectionEncoder encoder, FrameBudget budget) {

    /** The window for all streams together, which the gateway always refills. */
    static final int CONNECTION_WINDOW = 16 * 1024 * 1024;

    private static final int MAX_SMALL_CONTINUATIONS = 16;

    static Http2UpstreamCodec of(HeadScratch scratch) {
        DefaultHttp2Connection connection = new DefaultHttp2Connection(false, 0);
        // A stalled stream blocks only its own window, not the connection's.
        connection
                .local()
                .flowController(new DefaultHttp2LocalFlowController(
                        connection, DefaultHttp2LocalFlowController.DEFAULT_WINDOW_UPDATE_RATIO, true));
        connection.remote().flowController(new Windows(connection));
        FrameBudget budget = new FrameBudget(System.nanoTime());
        Http2ConnectionEncoder encoder = new DefaultHttp2ConnectionEncoder(connection, new EarningWriter(budget));
        DefaultHttp2HeadersDecoder heads = new DefaultHttp2HeadersDecoder(false, HeadScratch.MAX_LENGTH) {
            @Override
            protected Http2Headers newHeaders() {
                return scratch.reader.clear();
            }
        };
        BudgetedFrameReader reader =
                new BudgetedFrameReader(new DefaultHttp2FrameReader(heads, MAX_SMALL_CONTINUATIONS), budget);
        Http2ConnectionDecoder decoder = new DefaultHttp2ConnectionDecoder(
                connection, encoder, reader, Http2PromisedRequestVerifier.ALWAYS_VERIFY, true, true, false);
        return new Http2UpstreamCodec(decoder, encoder, budget);
    }

    static Http2Settings settings() {
        return new Http2Settings()
                .pushEnabled(false)
                .initialWindowSize(StreamWindow.MIN_BYTES)
                .maxHeaderListSize(HeadScratch.MAX_LENGTH);
    }

    private static final class Windows extends DefaultHttp2RemoteFlowController {
        Windows(Http2Connection connection) {
            super(connection, new UniformStreamByteDistributor(connection));
        }

        /** RFC 9113 §6.9.2: SETTINGS that overflow a stream window are a connection error. */
        @Override
        public void initialWindowSize(int size) throws Http2Exception {
            try {
                super.initialWindowSize(size);
            } catch (Http2Exception e) {
                throw Http2Exception.connectionError(e.error(), e, "settings that make a window too large");
            }
        }
    }

    /** Credits the budget for sent frames, which cause overhead frames such as window updates. */
    private static final class EarningWriter extends DefaultHttp2FrameWriter {
        private final FrameBudget budget;

        EarningWriter(FrameBudget budget) {
            super((name, _) -> isSecret(name));
            this.budget = budget;
        }

        @Override
        public ChannelFuture writeData(
                ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean end, ChannelPromise promise) {
            budget.earn(data.readableBytes());
            return super.writeData(context, id, data, padding, end, promise);
        }

        @Override
        public ChannelFuture writeHeaders(
                ChannelHandlerContext context,
                int id,
                Http2Headers headers,
                int padding,
                boolean end,
                ChannelPromise promise) {
            budget.earn();
            return super.writeHeaders(context, id, headers, padding, end, promise);
        }
    }

    /** RFC 7541 §7.1.3: secrets are not indexed in a table shared by all clients. Nor are unique values. */
    private static boolean isSecret(CharSequence name) {
        return switch (name.length()) {
            case 6 -> "cookie".contentEquals(name);
            case 12 -> "x-request-id".contentEquals(name);
            case 13 -> "authorization".contentEquals(name);
            case 19 -> "proxy-authorization".contentEquals(name);
            default -> false;
        };
    }
}
