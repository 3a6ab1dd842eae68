package io.weir.node.dataplane.http2;

import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2Stream;

/** Notifies streams and their connection of stream state changes. */
final class StreamsClosed extends Http2ConnectionAdapter {
    private final Http2ClientConnection connection;
    private final Wire wire;

    StreamsClosed(Http2ClientConnection connection, Wire wire) {
        this.connection = connection;
        this.wire = wire;
    }

    @Override
    public void onStreamActive(Http2Stream stream) {
        connection.streamOpened(stream.id());
    }

    @Override
    public void onStreamHalfClosed(Http2Stream stream) {
        ServedStream served = wire.served(stream);
        if (served != null && !stream.state().localSideOpen()) {
            served.onAnswered();
        }
    }

    @Override
    public void onStreamClosed(Http2Stream stream) {
        ServedStream served = wire.served(stream);
        if (served != null) {
            served.onClosed();
        }
        connection.streamClosed();
    }
}
