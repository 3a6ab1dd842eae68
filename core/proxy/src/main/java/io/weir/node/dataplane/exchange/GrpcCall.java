package io.weir.node.dataplane.exchange;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.node.state.ExchangeRecord.Reset;
import io.weir.protocol.grpc.GrpcCode;
import io.weir.protocol.grpc.GrpcFrameScanner;
import io.weir.protocol.grpc.GrpcMessage;
import io.weir.protocol.grpc.GrpcTimeout;
import io.weir.protocol.grpc.GrpcWebForm;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.HeaderTable;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.ParsedRequest;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.Problem;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The gRPC state of an exchange, if any (gRPC PROTOCOL-HTTP2). Reused with its exchange; confined to its loop. */
final class GrpcCall {
    static final String CONTENT_TYPE = "application/grpc";
    private static final HeaderName TIMEOUT = HeaderName.of("grpc-timeout");

    private static final HeaderName TYPE = HeaderName.of("content-type");
    private static final HeaderName PUSHBACK = HeaderName.of("grpc-retry-pushback-ms");
    private static final byte[] STATUS = Octets.ascii("grpc-status");
    private static final byte[] GRPC = Octets.ascii(CONTENT_TYPE);
    private static final byte[] TIMEOUT_LINE = Octets.ascii("grpc-timeout: ");
    private static final int MAX_DIGITS = 9;
    private static final byte[] NOTHING = {};

    private boolean active;
    private boolean transcoded;
    private boolean codeInHead;
    private boolean responding;
    private boolean timed;
    private long deadline = Long.MAX_VALUE;
    private @Nullable GrpcCode code;
    private @Nullable GrpcCode localCode;
    private @Nullable GrpcWebForm web;
    private @Nullable GrpcFrameScanner webFrames;

    void clear() {
        active = false;
        transcoded = false;
        codeInHead = false;
        responding = false;
        timed = false;
        deadline = Long.MAX_VALUE;
        code = null;
        localCode = null;
        web = null;
        webFrames = null;
    }

    /** Inspects a request whose protocol can carry gRPC. Returns the problem, or null. */
    @Nullable
    Problem begin(ParsedRequest request, long nowNanos) {
        int type = request.method() == Method.POST ? request.indexOf(TYPE, 0) : -1;
        active = type >= 0 && isGrpc(request.buffer(), request.valueStart(type), request.valueEnd(type));
        return timeout(request, nowNanos);
    }

    /** Starts a gRPC-Web call, on any protocol. Returns the problem, or null. */
    @Nullable
    Problem beginWeb(ParsedRequest request, long nowNanos, GrpcWebForm form) {
        active = true;
        web = form;
        return timeout(request, nowNanos);
    }

    /**
     * Starts a transcoded call, whose client does not use gRPC. Its timeout is handled here, its responses are not.
     * Returns the problem, or null.
     */
    @Nullable
    Problem beginTranscoded(ParsedRequest request, long nowNanos) {
        transcoded = true;
        return timeout(request, nowNanos);
    }

    /** The state for another response to the same request. */
    GrpcCall copy() {
        GrpcCall copy = new GrpcCall();
        copy.active = needsTrailers();
        return copy;
    }

    /** For a call that the gateway makes itself. */
    static GrpcCall own() {
        GrpcCall call = new GrpcCall();
        call.active = true;
        return call;
    }

    private @Nullable Problem timeout(ParsedRequest request, long nowNanos) {
        int timeout = active || transcoded ? request.indexOf(TIMEOUT, 0) : -1;
        if (timeout < 0) {
            return null;
        }
        long nanos = GrpcTimeout.parse(request.buffer(), request.valueStart(timeout), request.valueEnd(timeout));
        if (nanos == GrpcTimeout.NONE || request.indexOf(TIMEOUT, timeout + 1) >= 0) {
            return DataPlaneProblems.BAD_GRPC_TIMEOUT;
        }
        timed = true;
        deadline = nanos > Long.MAX_VALUE - Math.max(0, nowNanos) ? Long.MAX_VALUE : nowNanos + nanos;
        return null;
    }

    /** Matches {@code application/grpc} with any suffix or parameters, but not {@code application/grpc-web}. */
    private static boolean isGrpc(byte[] buffer, int start, int end) {
        int behind = start + GRPC.length;
        return behind <= end
                && Octets.equalsIgnoreCase(buffer, start, behind, GRPC)
                && (behind == end || buffer[behind] == '+' || buffer[behind] == ';' || buffer[behind] == ' ');
    }

    /** Whether the client made a gRPC call. */
    boolean isActive() {
        return active;
    }

    /** Whether the upstream request is gRPC, including transcoded calls. */
    boolean needsTrailers() {
        return active || transcoded;
    }

    /** Whether the upstream response has started, so that trailers can end it. Those of gRPC-Web cannot interrupt a message. */
    boolean isResponding() {
        return active && responding && (webFrames == null || webFrames.atBoundary());
    }

    /** Inspects the next part of an upstream body that is translated. */
    void onResponseData(byte[] data) {
        if (webFrames != null) {
            webFrames.follow(data);
        }
    }

    /** The client's deadline as a {@link System#nanoTime} value; {@code Long.MAX_VALUE} if none. */
    long deadline() {
        return deadline;
    }

    /** Whether {@link #writeTimeout} rewrites this header. */
    boolean rewrites(byte[] buffer, HeaderTable fields, int field) {
        return timed && TIMEOUT.matches(buffer, fields.nameStart(field), fields.nameEnd(field));
    }

    /** Writes the remaining timeout, if the client set one. */
    void writeTimeout(HeadBuffer out, long nowNanos) {
        if (timed) {
            out.add(TIMEOUT_LINE)
                    .add(GrpcTimeout.format(Math.max(0, deadline - nowNanos)))
                    .line();
        }
    }

    /** Inspects the upstream head, which carries the status code in a trailers-only response. */
    void onResponseHead(ParsedResponse head) {
        if (!needsTrailers()) {
            return;
        }
        code = null; // this and the next may be from an earlier attempt
        responding = false;
        webFrames = web == null ? null : new GrpcFrameScanner();
        HeaderTable fields = head.headers();
        for (int field = 0; field < fields.count(); field++) {
            byte[] buffer = head.buffer();
            if (TYPE.matches(buffer, fields.nameStart(field), fields.nameEnd(field))) {
                responding = isGrpc(buffer, fields.valueStart(field), fields.valueEnd(field));
            } else if (Octets.equalsIgnoreCase(buffer, fields.nameStart(field), fields.nameEnd(field), STATUS)) {
                code = GrpcCode.of(buffer, fields.valueStart(field), fields.valueEnd(field));
            }
        }
        codeInHead = code != null;
    }

    /** The code of a response without messages; null if it has none, or the request is not a call. */
    @Nullable
    GrpcCode codeIn(ParsedResponse head) {
        if (!needsTrailers()) {
            return null;
        }
        GrpcCall other = copy();
        other.onResponseHead(head);
        return other.code;
    }

    /** The retry pushback in milliseconds; -1 forbids a retry, 0 if absent. */
    static long pushbackMillis(ParsedResponse head) {
        HeaderTable fields = head.headers();
        for (int field = 0; field < fields.count(); field++) {
            if (PUSHBACK.matches(head.buffer(), fields.nameStart(field), fields.nameEnd(field))) {
                return number(head.buffer(), fields.valueStart(field), fields.valueEnd(field));
            }
        }
        return 0;
    }

    private static long number(byte[] buffer, int start, int end) {
        boolean digits = end > start && end - start <= MAX_DIGITS;
        long value = 0;
        for (int i = start; digits && i < end; i++) {
            digits = buffer[i] >= '0' && buffer[i] <= '9';
            value = value * 10 + buffer[i] - '0';
        }
        return digits ? value : -1;
    }

    /** Reads the status code from the trailers. */
    void ended(byte[] trailers) {
        int line = 0;
        for (int i = 0; needsTrailers() && i < trailers.length; i++) {
            if (trailers[i] == '\n') {
                int colon = line + STATUS.length;
                if (colon < i && trailers[colon] == ':' && Octets.equalsIgnoreCase(trailers, line, colon, STATUS)) {
                    code = value(trailers, colon + 1, i - 1);
                }
                line = i + 1;
            }
        }
    }

    private static GrpcCode value(byte[] buffer, int from, int to) {
        int start = from;
        while (start < to && buffer[start] == ' ') {
            start++;
        }
        return GrpcCode.of(buffer, start, to);
    }

    /** Ends a started response with a local status. */
    void end(ClientStream client, GrpcCode newCode, String message) {
        code = newCode;
        String lines = GrpcMessage.lines(newCode, message);
        if (web == null) {
            client.sendTrailers(lines.getBytes(StandardCharsets.US_ASCII));
        } else {
            ByteBuf last = Unpooled.wrappedBuffer(web.trailers(lines));
            client.sendPart(last, 0, last.readableBytes(), true);
        }
    }

    /** Sets the code of a local response; null derives it from the status. */
    void respondWith(@Nullable GrpcCode own) {
        localCode = own;
    }

    /** Prepares a local response without messages. Returns its body: the status for gRPC-Web, otherwise empty. */
    byte[] localResponse(Exchange exchange, int status, String message) {
        GrpcCode own = localCode == null ? GrpcCode.ofGatewayStatus(status) : localCode;
        code = own;
        if (web != null) {
            return web.trailers(GrpcMessage.lines(own, message));
        }
        exchange.response.addHeader("Content-Type", CONTENT_TYPE);
        exchange.response.addHeader("grpc-status", String.valueOf(own.number()));
        exchange.response.addHeader("grpc-message", GrpcMessage.encode(message));
        return NOTHING;
    }

    /** The content type of a local response. */
    String contentType() {
        return web == null ? CONTENT_TYPE : web.contentType();
    }

    /** The status from the upstream or gateway, or null so far. For a transcoded call, only one sent before any message. */
    @Nullable
    GrpcCode reportedCode() {
        return active || codeInHead ? code : null;
    }

    /** The final status; null if unfinished or not a call. A missing upstream status counts as UNKNOWN. */
    @Nullable
    GrpcCode code() {
        return code == null && responding ? GrpcCode.UNKNOWN : code;
    }

    /** Like {@link #code}, but a response that the client has left is CANCELLED: its status is not missing by a server's fault. */
    @Nullable
    GrpcCode codeAfter(@Nullable Reset reset) {
        boolean byClient = reset == Reset.CLIENT_CLOSED || reset == Reset.CLIENT_STALLED;
        return byClient && code == null && responding ? GrpcCode.CANCELLED : code();
    }
}
