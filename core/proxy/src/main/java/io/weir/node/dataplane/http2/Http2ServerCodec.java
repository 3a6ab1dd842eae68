package io.weir.node.dataplane.http2;

import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2ConnectionDecoder;
import io.netty.handler.codec.http2.DefaultHttp2ConnectionEncoder;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.DefaultHttp2FrameWriter;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2HeadersEncoder.SensitivityDetector;
import io.netty.handler.codec.http2.Http2PromisedRequestVerifier;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import io.weir.node.dataplane.exchange.ListenerState;
import io.weir.node.dataplane.exchange.LoopExchanges;
import io.weir.node.dataplane.fields.HeaderListReader.HeaderListDecoder;
import io.weir.node.dataplane.fields.PriorityHeader;
import io.weir.node.dataplane.http2.OutboundFlowController.FrameEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The Netty HTTP/2 components of one client connection. */
record Http2ServerCodec(
        Http2Connection connection,
        Http2Connection.PropertyKey key,
        OutboundFlowController flow,
        Http2ConnectionDecoder decoder,
        Http2ConnectionEncoder encoder,
        HeaderListDecoder fields,
        Http2Settings settings) {
    /** Header lists up to this multiple of the head limit get a 431 response. */
    private static final int HARD_LIMIT_FACTOR = 4;

    /** Bytes in flight across all streams; each stream also has its own window. */
    static final int CONNECTION_WINDOW = 16 * 1024 * 1024;

    private static final int MAX_SMALL_CONTINUATIONS = 16;
    /** RFC 8441 §3. */
    private static final char ENABLE_CONNECT_PROTOCOL = 8;

    static Http2ServerCodec of(LoopExchanges traffic, ListenerState.Settings terms) {
        DefaultHttp2Connection connection = new DefaultHttp2Connection(true);
        connection.remote().maxActiveStreams(terms.streams());
        Http2Connection.PropertyKey key = connection.newKey();
        DefaultHttp2HeadersEncoder hpack = new DefaultHttp2HeadersEncoder(Sensitive.FIELDS);
        OutboundFlowController flow = new OutboundFlowController(connection, key, new FrameEncoder(hpack));
        connection.remote().flowController(flow);
        // Refill the connection window at once, so that a stalled stream blocks no other.
        connection.local().flowController(new DefaultHttp2LocalFlowController(connection, 0.5f, true));
        Http2ConnectionEncoder encoder =
                new DefaultHttp2ConnectionEncoder(connection, new DefaultHttp2FrameWriter(hpack));
        flow.encoder(encoder);
        HeaderListDecoder fields =
                new HeaderListDecoder(traffic.fieldsReader(), (long) HARD_LIMIT_FACTOR * terms.headBytes());
        Http2ConnectionDecoder decoder = new DefaultHttp2ConnectionDecoder(
                connection,
                encoder,
                new DefaultHttp2FrameReader(fields, MAX_SMALL_CONTINUATIONS),
                Http2PromisedRequestVerifier.ALWAYS_VERIFY,
                true,
                true,
                false);
        return new Http2ServerCodec(connection, key, flow, decoder, encoder, fields, settings(terms));
    }

    private static Http2Settings settings(ListenerState.Settings terms) {
        Http2Settings settings =
                new Http2Settings().maxConcurrentStreams(terms.streams()).maxHeaderListSize(terms.headBytes());
        settings.put(PriorityHeader.NO_RFC7540_PRIORITIES, Long.valueOf(1));
        settings.put(ENABLE_CONNECT_PROTOCOL, Long.valueOf(1));
        return settings;
    }

    /** Null: there is no such stream, or no exchange on it. */
    @Nullable
    Http2ClientStream served(int id) {
        Http2Stream stream = connection.stream(id);
        return stream == null ? null : served(stream);
    }

    /** Null: there is no exchange on it. */
    @Nullable
    Http2ClientStream served(Http2Stream stream) {
        return stream.getProperty(key);
    }

    /** Releases all exchanges. */
    void closeStreams() {
        forEachStream(Http2ClientStream::onClosed);
    }

    /** Iterates over a copy of the open streams, so the action may close them. */
    void forEachStream(Consumer<Http2ClientStream> action) {
        List<Http2ClientStream> all = new ArrayList<>();
        try {
            connection.forEachActiveStream(stream -> {
                Http2ClientStream served = served(stream);
                if (served != null) {
                    all.add(served);
                }
                return true;
            });
        } catch (Http2Exception e) {
            throw new IllegalStateException(e);
        }
        all.forEach(action);
    }

    /**
     * Headers that HPACK never indexes (RFC 7541 §7.1): secrets, which could be guessed by probing the table, and
     * unique values, which would only evict others.
     */
    private static final class Sensitive {
        private static final AsciiString SET_COOKIE = AsciiString.cached("set-cookie");
        private static final AsciiString REQUEST_ID = AsciiString.cached("x-request-id");

        static final SensitivityDetector FIELDS =
                (name, _) -> SET_COOKIE.contentEquals(name) || REQUEST_ID.contentEquals(name);

        private Sensitive() {}
    }

    /** Notifies streams and their connection of stream state changes. */
    static final class StreamStateListener extends Http2ConnectionAdapter {
        private final Http2ClientConnection connection;
        private final Http2ServerCodec wire;

        StreamStateListener(Http2ClientConnection connection, Http2ServerCodec wire) {
            this.connection = connection;
            this.wire = wire;
        }

        @Override
        public void onStreamActive(Http2Stream stream) {
            connection.streamOpened(stream.id());
        }

        @Override
        public void onStreamHalfClosed(Http2Stream stream) {
            Http2ClientStream served = wire.served(stream);
            if (served != null && !stream.state().localSideOpen()) {
                served.onResponseSent();
            }
        }

        @Override
        public void onStreamClosed(Http2Stream stream) {
            Http2ClientStream served = wire.served(stream);
            if (served != null) {
                served.onClosed();
            }
            connection.streamClosed();
        }
    }
}
