package io.weir.node.dataplane.http2;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2EventAdapter;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.weir.node.dataplane.fields.HeaderListReader;
import io.weir.node.dataplane.fields.PriorityHeader;
import io.weir.node.dataplane.loop.HeadBuffer;
import java.nio.charset.StandardCharsets;

/** Dispatches a connection's incoming frames to its streams. Netty has already checked the stream states. */
final class ClientFrameListener extends Http2EventAdapter {
    private static final byte PRIORITY_UPDATE = 0x10;
    private static final int EMPTY_COST = 10;

    private final Http2ClientConnection connection;
    private final Http2ServerCodec wire;
    private final EarlyPriorities early = new EarlyPriorities();

    ClientFrameListener(Http2ClientConnection connection, Http2ServerCodec wire) {
        this.connection = connection;
        this.wire = wire;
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
            boolean end)
            throws Http2Exception {
        onHeadersRead(context, id, headers, padding, end);
    }

    @Override
    public void onHeadersRead(ChannelHandlerContext context, int id, Http2Headers headers, int padding, boolean end)
            throws Http2Exception {
        wire.fields().delivered();
        Http2Stream stream = wire.connection().stream(id);
        HeaderListReader fields = (HeaderListReader) headers;
        Http2ClientStream known = wire.served(stream);
        if (known == null) {
            request(stream, fields, end);
        } else {
            known.onTrailers(fields.trailers());
        }
    }

    private void request(Http2Stream stream, HeaderListReader fields, boolean end) throws Http2Exception {
        // The response scratch buffer is free, since none is written while a request is decoded.
        HeadBuffer lines = connection.traffic().loop().headBytes();
        boolean webSocket = fields.asksForWebSocket() && !end;
        boolean good = webSocket ? fields.webSocket(lines, connection.traffic().loop()) : fields.request(lines);
        if (!good || end && fields.announcesBody()) {
            String fault = fields.fault();
            throw Http2Exception.streamError(
                    stream.id(), Http2Error.PROTOCOL_ERROR, "%s", fault == null ? "no request" : fault);
        }
        Http2ClientStream served =
                new Http2ClientStream(connection, stream, wire.flow().initialWindowSize(), webSocket);
        served.out().urgency = fields.urgency();
        served.out().incremental = fields.incremental();
        early.opened(stream.id(), served.out());
        stream.setProperty(wire.key(), served);
        served.begin(lines.toBuffer(connection.allocator(), 0), end);
    }

    @Override
    public int onDataRead(ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean end)
            throws Http2Exception {
        if (data.isReadable()) {
            connection.floodLimits().data();
        } else if (!end) {
            connection.floodLimits().overhead(EMPTY_COST);
        }
        Http2ClientStream served = wire.served(id);
        int length = data.readableBytes();
        return padding + (served == null ? length : served.onData(data, end));
    }

    @Override
    public void onRstStreamRead(ChannelHandlerContext context, int id, long code) throws Http2Exception {
        Http2ClientStream served = wire.served(id);
        if (served == null || served.isResetPremature()) {
            connection.errors().countWasted();
        }
    }

    @Override
    public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings) throws Http2Exception {
        PriorityHeader.checkSetting(settings);
    }

    @Override
    public void onUnknownFrame(ChannelHandlerContext context, byte type, int id, Http2Flags flags, ByteBuf payload)
            throws Http2Exception {
        if (type == PRIORITY_UPDATE) {
            prioritise(id, payload);
        }
    }

    /** RFC 9218 §7.1. Ignored for closed streams. */
    private void prioritise(int id, ByteBuf payload) throws Http2Exception {
        if (payload.readableBytes() < Integer.BYTES) {
            throw Http2Exception.connectionError(Http2Error.FRAME_SIZE_ERROR, "PRIORITY_UPDATE without a stream");
        }
        int prioritised = payload.getInt(payload.readerIndex()) & Integer.MAX_VALUE;
        if (id != 0 || (prioritised & 1) == 0) {
            throw Http2Exception.connectionError(Http2Error.PROTOCOL_ERROR, "PRIORITY_UPDATE for an invalid stream");
        }
        int from = payload.readerIndex() + Integer.BYTES;
        String value = payload.toString(from, payload.writerIndex() - from, StandardCharsets.US_ASCII);
        Http2Connection known = wire.connection();
        Http2ClientStream served = wire.served(prioritised);
        if (served != null) {
            wire.flow()
                    .prioritise(
                            served.out(),
                            PriorityHeader.of(value, PriorityHeader.DEFAULT_URGENCY),
                            PriorityHeader.incremental(value, false));
        } else if (!known.streamMayHaveExisted(prioritised)) {
            early.add(
                    prioritised,
                    value,
                    known.numActiveStreams(),
                    connection.settings().streams());
        }
    }

    @Override
    public void onSettingsAckRead(ChannelHandlerContext context) {
        connection.lifetime().settled();
    }

    @Override
    public void onPingAckRead(ChannelHandlerContext context, long data) {
        connection.lifetime().onPingAck(data);
    }

    /** Priorities received for streams that are not open yet (RFC 9218 §7.1). One per connection. */
    private static final class EarlyPriorities {
        private static final int MAX = 16;

        private int[] ids = {};
        private final byte[] urgencies = new byte[MAX];
        private final boolean[] turns = new boolean[MAX];
        private int count;

        /**
         * Stores or replaces a stream's priority. Only a few are kept, since they are hints.
         *
         * @param open the number of open streams
         * @param max the limit on open plus prioritised idle streams
         */
        void add(int id, CharSequence value, int open, int max) throws Http2Exception {
            int at = find(id);
            if (at < 0 && open + count >= max) {
                throw Http2Exception.connectionError(Http2Error.PROTOCOL_ERROR, "priorities for too many streams");
            }
            if (at < 0 && count == MAX) {
                return;
            }
            if (ids.length == 0) {
                ids = new int[MAX];
            }
            int to = at < 0 ? count++ : at;
            ids[to] = id;
            urgencies[to] = (byte) PriorityHeader.of(value, PriorityHeader.DEFAULT_URGENCY);
            turns[to] = PriorityHeader.incremental(value, false);
        }

        /** Applies a new stream's stored priority and drops lower ids, which can never open. */
        void opened(int id, OutboundQueue stream) {
            int kept = 0;
            for (int i = 0; i < count; i++) {
                if (ids[i] == id) {
                    stream.urgency = urgencies[i];
                    stream.incremental = turns[i];
                } else if (ids[i] > id) {
                    ids[kept] = ids[i];
                    urgencies[kept] = urgencies[i];
                    turns[kept] = turns[i];
                    kept++;
                }
            }
            count = kept;
        }

        private int find(int id) {
            for (int i = 0; i < count; i++) {
                if (ids[i] == id) {
                    return i;
                }
            }
            return -1;
        }
    }
}
