package io.weir.node.dataplane.exchange;

import io.netty.buffer.ByteBuf;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.node.dataplane.exchange.ResponseHeadWriter.EventStream;
import io.weir.node.dataplane.upstream.UpstreamStream;
import io.weir.protocol.http.ParsedResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the accepted response of an upstream to the client, and to a policy that watches it. Reused; confined to its loop. */
final class ResponseRelay {
    /** So many parts count as the cost of a request. The rest is a running stream, which new requests need not wait for. */
    private static final int FIRST_PARTS = 16;

    private static final Logger LOG = LoggerFactory.getLogger(ResponseRelay.class);

    /** Grace period for responses of unknown length, which may be streams. Most finish much sooner. */
    private static final long TO_FINISH_MILLIS = 60_000;

    private static final long MIN_STALL_NANOS = 200_000_000;

    private enum ResponseLength {
        KNOWN,
        UNKNOWN,
        /** A stream of events. */
        ENDLESS
    }

    private final Exchange exchange;

    /** Of a response that has begun; 0 while the client holds it up. */
    private long silentSinceNanos;

    private boolean eventStream;

    /** Counts up to {@link #FIRST_PARTS}. */
    private int parts;

    private ResponseLength responseLength = ResponseLength.KNOWN;

    /** Where a chunked response comes from; null for other framings. */
    private @Nullable UpstreamStream chunked;

    ResponseRelay(Exchange exchange) {
        this.exchange = exchange;
    }

    void clear() {
        chunked = null;
        responseLength = ResponseLength.KNOWN;
    }

    /** Returns whether the response is a stream of events. */
    boolean begin(ParsedResponse head, boolean ended) {
        eventStream = !ended && EventStream.is(head);
        if (!ended) {
            length(head);
        }
        exchange.record.status = head.status();
        exchange.record.streamed = eventStream || !ended && head.headers().contentLength() < 0;
        return eventStream;
    }

    /** Returns false if no buffer could be allocated for the client. */
    boolean sendHead(
            @Nullable UpstreamStream from,
            ParsedResponse head,
            BodyReader.Framing framing,
            ByteBuf in,
            int start,
            int length,
            boolean ended) {
        WatchedResponse watch = exchange.response.watched;
        chunked = framing == BodyReader.Framing.CHUNKED ? from : null;
        exchange.record.bytesOut = 0;
        parts = 0;
        exchange.loop.shedder().onResponding();
        count(length);
        try {
            exchange.client().sendHead(head, framing, in, start, length, ended);
        } catch (OutOfMemoryError e) {
            return notSent(e);
        }
        if (watch != null) {
            watch.data(in, start, length, ended);
        }
        return true;
    }

    /** Returns false if no buffer could be allocated for the client. */
    boolean sendPart(ByteBuf in, int start, int length, boolean ended) {
        if (parts < FIRST_PARTS) {
            parts++;
            exchange.loop.shedder().onResponding();
        } else {
            exchange.loop.shedder().onStreaming();
        }
        count(length);
        try {
            exchange.client().sendPart(in, start, length, ended);
        } catch (OutOfMemoryError e) {
            return notSent(e);
        }
        WatchedResponse watch = exchange.response.watched;
        if (watch != null) {
            watch.data(in, start, length, ended);
        }
        return true;
    }

    /** The parts of a chunked body include its framing, which does not count. */
    private void count(int length) {
        exchange.onBodySent(chunked == null ? exchange.record.bytesOut + length : chunked.unchunkedBytes());
    }

    void sendTrailers(byte[] lines) {
        exchange.client().sendTrailers(lines);
        WatchedResponse watch = exchange.response.watched;
        if (watch != null) {
            watch.end();
        }
    }

    private static boolean notSent(OutOfMemoryError cause) {
        LOG.error("a response is cut off: {}", cause.toString());
        return false;
    }

    /** @param nanos 0 while the client holds the response up */
    void awaitBackendSince(long nanos) {
        silentSinceNanos = nanos;
    }

    private void length(ParsedResponse head) {
        if (head.headers().contentLength() >= 0) {
            responseLength = ResponseLength.KNOWN;
        } else {
            responseLength = eventStream ? ResponseLength.ENDLESS : ResponseLength.UNKNOWN;
        }
    }

    /** Until when a started response may continue if the credential expires at {@code end}; Unix milliseconds. */
    long endOfResponse(long end) {
        return switch (responseLength) {
            case ENDLESS -> end;
            case UNKNOWN -> Math.min(end, Long.MAX_VALUE - TO_FINISH_MILLIS) + TO_FINISH_MILLIS;
            case KNOWN -> Long.MAX_VALUE;
        };
    }

    /** Whether the backend has sent nothing for most of the exchange, although its response has begun. Events and calls may pause. */
    boolean isStalled() {
        long now = System.nanoTime();
        long silent = now - silentSinceNanos;
        return silentSinceNanos != 0
                && !eventStream
                && !exchange.call.isActive()
                && silent >= Math.max(MIN_STALL_NANOS, (now - exchange.record.startNanos) / 2);
    }
}
