package io.weir.node.dataplane.http2;

import static io.netty.handler.codec.http2.Http2Error.ENHANCE_YOUR_CALM;
import static io.netty.handler.codec.http2.Http2Error.PROTOCOL_ERROR;
import static io.netty.handler.codec.http2.Http2Error.REFUSED_STREAM;
import static io.netty.handler.codec.http2.Http2Error.STREAM_CLOSED;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Exception.HeaderListSizeException;
import io.netty.handler.codec.http2.Http2Exception.StreamException;
import io.netty.handler.codec.http2.Http2Stream;
import io.weir.node.dataplane.loop.RecentlyResetStreams;
import io.weir.protocol.http.HeadFault;
import org.jspecify.annotations.Nullable;

/**
 * Handles a connection's stream errors (RFC 9113 §5.1, §5.4.2): ignores frames that were in flight when the stream
 * ended, and otherwise resets the stream or closes the connection.
 */
final class StreamErrors {
    private final Http2ClientConnection connection;
    private final Http2ServerCodec wire;
    private final Http2FloodLimits floodLimits;
    private final RecentlyResetStreams recent = new RecentlyResetStreams();
    private final SkippedStreams skipped = new SkippedStreams();

    StreamErrors(Http2ClientConnection connection, Http2ServerCodec wire, Http2FloodLimits calm) {
        this.connection = connection;
        this.wire = wire;
        this.floodLimits = calm;
    }

    void opened(int id) {
        skipped.opened(id);
    }

    /** Records a local reset. */
    void reset(int id) {
        recent.add(id);
    }

    /** Counts a stream wasted by the client. */
    void countWasted() throws Http2Exception {
        if (!floodLimits.reset()) {
            throw tooMany();
        }
    }

    private static Http2Exception tooMany() {
        return Http2Exception.connectionError(ENHANCE_YOUR_CALM, "too many reset or failed streams");
    }

    void onError(ChannelHandlerContext own, boolean outbound, Throwable cause, StreamException why) {
        int id = why.streamId();
        Http2Stream stream = wire.connection().stream(id);
        boolean isClosed = stream == null && why.error() == STREAM_CLOSED;
        if (isClosed && recent.has(id)) {
            return; // in flight when the stream was reset
        }
        if (isClosed && wire.fields().undelivered() == id) {
            Http2Error code = skipped.has(id) ? PROTOCOL_ERROR : STREAM_CLOSED;
            connection.end(Http2Exception.connectionError(code, "HEADERS on a closed stream"));
        } else if (!outbound && !floodLimits.reset()) {
            connection.end(tooMany());
        } else if (stream == null && why instanceof HeaderListSizeException) {
            rejectHead(own, id);
        } else {
            if (stream == null && why.error() == REFUSED_STREAM) {
                closeRefused(id);
            }
            reset(own, outbound, cause, why, stream);
        }
    }

    /**
     * Netty leaves a stream above the limit idle, so its frames in flight would close the connection. Opening and
     * closing it uses up its id (RFC 9113 §5.1.2).
     */
    private void closeRefused(int id) {
        Http2Connection.Endpoint<?> client = wire.connection().remote();
        int limit = client.maxActiveStreams();
        client.maxActiveStreams(Integer.MAX_VALUE);
        try {
            client.createStream(id, false).close();
        } catch (Http2Exception afterGoAway) {
            // Netty ignores the frames of such streams.
        } finally {
            client.maxActiveStreams(limit);
        }
    }

    /** Rejects a header list that exceeds the limit, but not by enough to close the connection. */
    private void rejectHead(ChannelHandlerContext own, int id) {
        try {
            Http2Stream stream = wire.connection().remote().createStream(id, false);
            Http2ClientStream served =
                    new Http2ClientStream(connection, stream, wire.flow().initialWindowSize(), false);
            stream.setProperty(wire.key(), served);
            served.reject(HeadFault.TOO_LARGE.problem());
        } catch (Http2Exception e) {
            connection.onError(own, false, e);
        }
    }

    private void reset(
            ChannelHandlerContext own,
            boolean outbound,
            Throwable cause,
            StreamException why,
            @Nullable Http2Stream stream) {
        Http2ClientStream served = stream == null ? null : wire.served(stream);
        if (served != null) {
            served.out().drop();
        }
        recent.add(why.streamId());
        connection.resetFaulty(own, outbound, cause, isLate(why, stream) ? late(why) : why);
        if (served != null) {
            served.onClosed();
        }
    }

    private boolean isLate(StreamException why, @Nullable Http2Stream stream) {
        return stream != null
                && !stream.state().remoteSideOpen()
                && wire.fields().undelivered() == why.streamId();
    }

    /** Headers after the end of the request are STREAM_CLOSED, whatever else is wrong with them. */
    private static StreamException late(StreamException why) {
        return (StreamException)
                Http2Exception.streamError(why.streamId(), STREAM_CLOSED, "HEADERS after the end of the stream");
    }

    /** Stream ids that a client skipped and may not use later (RFC 9113 §5.1.1). */
    private static final class SkippedStreams {
        private static final int MAX = 16;

        private int[] ranges = {};
        private int next;
        private int last = -1;

        /** Records a stream opened with a new highest id. */
        void opened(int id) {
            if (id > last + 2) {
                add(last + 2, id - 2);
            }
            last = id;
        }

        private void add(int first, int end) {
            if (ranges.length == 0) {
                ranges = new int[2 * MAX];
            }
            ranges[next] = first;
            ranges[next + 1] = end;
            next = (next + 2) % ranges.length;
        }

        /** Whether {@code id} is in one of the retained skipped ranges. */
        boolean has(int id) {
            for (int i = 0; i < ranges.length; i += 2) {
                if (id >= ranges[i] && id <= ranges[i + 1] && id > 0) {
                    return true;
                }
            }
            return false;
        }
    }
}
