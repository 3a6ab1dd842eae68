package io.weir.node.dataplane.fields;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;

/** A connection's HPACK decoder. Fills the {@link FieldsReader} shared by all connections of its loop. */
public final class FieldsDecoder extends DefaultHttp2HeadersDecoder {
    private final FieldsReader reader;
    private int undelivered;

    /**
     * @param mostBytes the header list size limit, counting 32 extra bytes per header (RFC 9113 §6.5.2); a larger list
     *     is discarded and causes a stream error
     */
    public FieldsDecoder(FieldsReader reader, long mostBytes) {
        super(false, mostBytes);
        this.reader = reader;
    }

    @Override
    public Http2Headers decodeHeaders(int stream, ByteBuf block) throws Http2Exception {
        undelivered = stream;
        return super.decodeHeaders(stream, block);
    }

    /** The stream whose header list was decoded but not delivered to a listener. */
    public int undelivered() {
        return undelivered;
    }

    /** Marks the header list as delivered. */
    public void delivered() {
        undelivered = 0;
    }

    @Override
    protected Http2Headers newHeaders() {
        return reader.clear();
    }

    /** The advertised limit is only a hint to the peer; the enforced one does not change. */
    @Override
    public void maxHeaderListSize(long max, long goAwayMax) {}
}
