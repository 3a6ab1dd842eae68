package io.weir.node.dataplane.upstream;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.AbstractHttp2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionPrefaceAndSettingsFrameWrittenEvent;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.weir.config.model.Upstream.Health;
import io.weir.protocol.grpc.GrpcFrames;
import io.weir.protocol.grpc.GrpcHealth;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One health probe over HTTP/2: an HTTP request or a gRPC call. Confined to its loop. */
final class Http2Probe extends Http2FrameAdapter {
    private static final int STREAM = 1;
    private static final int MAX_MESSAGE_LENGTH = 1024;

    private final Health.Probe probe;
    private final String host;
    private final Map<String, String> requestHeaders;
    private final boolean secure;
    private final ResultListener then;
    private final GrpcFrames frames = new GrpcFrames(MAX_MESSAGE_LENGTH);
    private boolean serving;
    private boolean headRead;
    private @Nullable ProbeBody body;

    /** Receives the result, possibly more than once. */
    interface ResultListener {
        void onResult(boolean healthy, String reason);
    }

    private Http2Probe(
            Health.Probe probe, String host, Map<String, String> requestHeaders, boolean secure, ResultListener then) {
        this.requestHeaders = requestHeaders;
        this.probe = probe;
        this.host = host;
        this.secure = secure;
        this.then = then;
    }

    /** A handler that sends the probe and reads the response once added to a connected pipeline. */
    static Http2ConnectionHandler handler(
            Health.Probe probe, String endpoint, Map<String, String> headers, boolean secure, ResultListener then) {
        return new HandlerBuilder(new Http2Probe(probe, probe.host().orElse(endpoint), headers, secure, then)).build();
    }

    private static final class HandlerBuilder
            extends AbstractHttp2ConnectionHandlerBuilder<Http2ConnectionHandler, HandlerBuilder> {
        private final Http2Probe probe;

        HandlerBuilder(Http2Probe probe) {
            this.probe = probe;
            server(false);
            initialSettings(Http2UpstreamCodec.settings());
            frameListener(probe);
            decoupleCloseAndGoAway(true);
        }

        @Override
        protected Http2ConnectionHandler build() {
            return super.build();
        }

        @Override
        protected Http2ConnectionHandler build(
                Http2ConnectionDecoder decoder, Http2ConnectionEncoder encoder, Http2Settings settings) {
            return new Handler(decoder, encoder, settings, probe);
        }
    }

    private static final class Handler extends Http2ConnectionHandler {
        private final Http2Probe probe;

        Handler(
                Http2ConnectionDecoder decoder,
                Http2ConnectionEncoder encoder,
                Http2Settings settings,
                Http2Probe probe) {
            super(decoder, encoder, settings, true);
            this.probe = probe;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof Http2ConnectionPrefaceAndSettingsFrameWrittenEvent) {
                probe.sendRequest(context, this);
            }
        }

        @Override
        protected void onStreamError(
                ChannelHandlerContext context,
                boolean outbound,
                Throwable cause,
                Http2Exception.StreamException error) {
            probe.then.onResult(false, reason(cause));
        }

        @Override
        protected void onConnectionError(
                ChannelHandlerContext context, boolean outbound, Throwable cause, @Nullable Http2Exception error) {
            probe.then.onResult(false, reason(cause));
        }
    }

    /** Netty has no type for a header list that is too large to skip, so the message decides. */
    private static String reason(Throwable cause) {
        return String.valueOf(cause.getMessage()).startsWith("Header size exceeded")
                ? HealthProbe.HEAD_TOO_LARGE
                : "the response is not HTTP/2";
    }

    /** Sends the request after the preface. */
    private void sendRequest(ChannelHandlerContext context, Http2ConnectionHandler handler) {
        Http2Headers fields =
                new DefaultHttp2Headers(false).scheme(secure ? "https" : "http").authority(host);
        requestHeaders.forEach((name, value) -> fields.add(name.toLowerCase(Locale.ROOT), value));
        switch (probe) {
            case Health.Probe.Grpc grpc -> {
                fields.method("POST").path(GrpcHealth.PATH);
                fields.add("te", "trailers");
                handler.encoder().writeHeaders(context, STREAM, fields, 0, false, context.newPromise());
                byte[] request = GrpcHealth.request(grpc.service());
                ByteBuf data = context.alloc().buffer(request.length).writeBytes(request);
                handler.encoder().writeData(context, STREAM, data, 0, true, context.newPromise());
            }
            case Health.Probe.Http http -> {
                fields.method(http.method()).path(http.path());
                handler.encoder().writeHeaders(context, STREAM, fields, 0, true, context.newPromise());
            }
            case Health.Probe.Tcp _ -> {}
        }
        handler.flush(context);
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext context,
            int id,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean ended) {
        if (!headRead) {
            int status = status(headers.status());
            if (status < 200) {
                return;
            }
            headRead = true;
            judge(status);
        }
        if (ended && body != null) {
            body.add(Unpooled.EMPTY_BUFFER, true);
        } else if (ended && probe instanceof Health.Probe.Grpc) {
            judgeCall(headers.get("grpc-status"));
        }
    }

    private static int status(@Nullable CharSequence text) {
        boolean known = text != null && text.length() == 3 && text.chars().allMatch(c -> c >= '0' && c <= '9');
        return known ? Integer.parseInt(String.valueOf(text)) : 599;
    }

    private void judge(int status) {
        if (probe instanceof Health.Probe.Http http) {
            boolean healthy = status >= http.statusFrom() && status <= http.statusTo();
            if (healthy && !http.body().isEmpty()) {
                body = new ProbeBody(http.body(), then);
            } else {
                then.onResult(healthy, healthy ? "" : "status " + status);
            }
        } else if (status != 200) {
            then.onResult(false, "status " + status);
        }
    }

    private void judgeCall(@Nullable CharSequence code) {
        if (code == null) {
            then.onResult(false, "the response has no gRPC status");
        } else if (!"0".contentEquals(code)) {
            boolean number = code.length() <= 2 && code.chars().allMatch(c -> c >= '0' && c <= '9');
            then.onResult(false, number ? "gRPC status " + code : "the gRPC status is invalid");
        } else {
            then.onResult(serving, serving ? "" : "it is not serving");
        }
    }

    @Override
    public int onDataRead(ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean ended) {
        int all = data.readableBytes() + padding;
        if (body != null) {
            body.add(data, ended);
        } else if (probe instanceof Health.Probe.Grpc) {
            byte[] bytes = new byte[Math.min(data.readableBytes(), MAX_MESSAGE_LENGTH + GrpcFrames.PREFIX)];
            data.readBytes(bytes);
            frames.add(bytes, 0, bytes.length);
            GrpcFrames.Found found = frames.next();
            if (found == GrpcFrames.Found.MESSAGE) {
                serving = frames.flags() == 0 && GrpcHealth.isServing(frames.message());
            } else if (found != GrpcFrames.Found.NOTHING) {
                then.onResult(false, "the response is not gRPC");
            }
            if (ended) {
                then.onResult(false, "the response has no gRPC status");
            }
        }
        return all;
    }

    @Override
    public void onRstStreamRead(ChannelHandlerContext context, int id, long error) {
        then.onResult(false, "the exchange was reset");
    }

    @Override
    public void onGoAwayRead(ChannelHandlerContext context, int last, long error, ByteBuf debug) {
        if (last < STREAM) {
            then.onResult(false, "the exchange was refused");
        }
    }
}
