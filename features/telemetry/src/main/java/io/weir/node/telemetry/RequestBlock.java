package io.weir.node.telemetry;

import io.netty.util.NetUtil;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.ModelUse;
import io.weir.node.state.RecentRequests;
import io.weir.node.state.RequestTrace;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.TraceParent;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A few requests in binary form: numbers and request bytes are copied, names are referred to. One thread writes. */
@SuppressWarnings("ByteBufferBackingArray") // its buffers wrap whole arrays
final class RequestBlock {
    static final int REQUESTS = 64;
    private static final int NAMES = 18;
    private static final int USUAL_BYTES = 192;

    /** Eight longs, status and retries, and five lengths. */
    private static final int FIXED_BYTES = 8 * Long.BYTES + 7 * Short.BYTES;

    private static final int MAX_ADDRESS = 16;
    private static final int MAX_HEADER_LINE = 256;
    private static final byte[] NOTHING = {};

    /** Texts, and last the {@link ModelUse}. */
    private final @Nullable Object[] names;

    private volatile ByteBuffer bytes;
    private int nextName;
    private int lastStart;

    RequestBlock() {
        this(new Object[REQUESTS * NAMES], new byte[REQUESTS * USUAL_BYTES]);
    }

    private RequestBlock(@Nullable Object[] names, byte[] bytes) {
        this.names = names;
        this.bytes = wrap(bytes);
    }

    private static ByteBuffer wrap(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
    }

    void clear() {
        bytes.clear();
        nextName = 0;
    }

    /** A copy to read from. Any thread; the caller must check that the block was not cleared meanwhile. */
    RequestBlock copy() {
        return new RequestBlock(names.clone(), bytes.array().clone());
    }

    /** A copy of the newest request. Only on the writing thread. */
    RequestBlock copyLast() {
        return new RequestBlock(
                Arrays.copyOfRange(names, nextName - NAMES, nextName),
                Arrays.copyOfRange(bytes.array(), lastStart, bytes.position()));
    }

    /** Writes in the order in which {@link #next} reads. */
    void add(ExchangeRecord exchange) {
        RequestHead head = exchange.head;
        RequestTrace trace = exchange.trace;
        int host = head == null ? 0 : Math.min(head.hostEnd() - head.hostStart(), JsonLine.MAX_SHORT);
        int path = head == null ? 0 : Math.min(head.pathEnd() - head.pathStart(), RecentRequests.MAX_PATH);
        ByteBuffer out = reserve(FIXED_BYTES
                + MAX_ADDRESS
                + host
                + path
                + exchange.requestIdLength
                + exchange.routingHeaders.size() * MAX_HEADER_LINE);
        lastStart = out.position();
        out.putLong(trace == null ? 0 : trace.parent.traceHigh)
                .putLong(trace == null ? 0 : trace.parent.traceLow)
                .putLong(trace == null ? 0 : trace.spanId)
                .putLong(exchange.endNanos);
        RequestHead sender = exchange.sender();
        byte[] client = sender == null ? NOTHING : sender.clientAddress();
        byte[] buffer = head == null ? NOTHING : head.buffer();
        out.putShort((short) client.length).put(client);
        out.putShort((short) host).put(buffer, head == null ? 0 : head.hostStart(), host);
        out.putShort((short) path).put(buffer, head == null ? 0 : head.pathStart(), path);
        out.putShort((short) exchange.status);
        out.putShort((short) exchange.requestIdLength).put(exchange.requestId, 0, exchange.requestIdLength);
        out.putLong(AccessLogFormatter.micros(exchange.startNanos, exchange.endNanos))
                .putLong(AccessLogFormatter.micros(exchange.upstreamStartNanos, exchange.upstreamHeadNanos))
                .putLong(exchange.bytesIn)
                .putLong(exchange.bytesOut)
                .putShort((short) exchange.retries);
        addHeaders(exchange.routingHeaders, head, out);
        addNames(exchange, head);
    }

    private static void addHeaders(List<HeaderName> kept, @Nullable RequestHead head, ByteBuffer out) {
        int start = out.putShort((short) 0).position();
        for (int i = 0; head != null && i < kept.size(); i++) {
            int field = head.indexOf(kept.get(i), 0);
            if (field >= 0) {
                out.put(
                                head.buffer(),
                                head.nameStart(field),
                                Math.min(MAX_HEADER_LINE - 1, head.valueEnd(field) - head.nameStart(field)))
                        .put((byte) '\n');
            }
        }
        out.putShort(start - Short.BYTES, (short) (out.position() - start));
    }

    private void addNames(ExchangeRecord exchange, @Nullable RequestHead head) {
        int at = nextName;
        RequestHead sender = exchange.sender();
        names[at++] = sender == null ? null : sender.listener();
        names[at++] = head == null ? null : cut(head.methodText());
        names[at++] = head == null ? null : exchange.protocol;
        names[at++] = exchange.tls == null ? null : exchange.tls.protocol();
        names[at++] = exchange.tls == null ? null : cut(exchange.tls.serverName());
        names[at++] = exchange.route == null ? null : exchange.route.name();
        names[at++] = exchange.endpoint == null ? null : exchange.endpoint.upstream();
        names[at++] = exchange.endpoint == null ? null : exchange.endpoint.id();
        names[at++] = exchange.consumer == null ? null : cut(exchange.consumer.name());
        names[at++] = exchange.apiKey == null ? null : cut(exchange.apiKey);
        names[at++] = exchange.grpcCode == null ? null : exchange.grpcCode.name();
        names[at++] = exchange.operation == null ? null : cut(exchange.operation);
        names[at++] = exchange.problemType;
        names[at++] = exchange.reason();
        names[at++] = exchange.policy;
        String rules = exchange.ruleMatches == null ? null : exchange.ruleMatches.rules();
        names[at++] = rules == null ? exchange.headFault : cut("waf rules " + rules);
        names[at++] = exchange.cache;
        names[at++] = exchange.model;
        nextName = at;
    }

    /** Parameters of segments can hold sessions, as in {@code ;jsessionid=}. */
    static String withoutParameters(String path) {
        return path.indexOf(';') < 0 ? path : path.replaceAll(";[^/]*", ";");
    }

    /** Bounds the memory for texts that clients choose. */
    static String cut(String text) {
        return text.length() <= JsonLine.MAX_SHORT ? text : text.substring(0, JsonLine.MAX_SHORT);
    }

    private ByteBuffer reserve(int length) {
        ByteBuffer out = bytes;
        if (out.remaining() < length) {
            out = wrap(Arrays.copyOf(out.array(), out.capacity() * 3 / 2)).position(out.position());
            bytes = out;
        }
        return out;
    }

    /** Reads the next request of a copy. */
    RecentRequests.Request next(long clockOffset) {
        ByteBuffer in = bytes;
        long traceHigh = in.getLong();
        long traceLow = in.getLong();
        long span = in.getLong();
        return new RecentRequests.Request(
                Instant.ofEpochSecond(0, in.getLong() + clockOffset),
                /* listener= */ name(),
                /* client= */ address(),
                /* method= */ name(),
                /* host= */ text(),
                /* path= */ withoutParameters(text()),
                /* protocol= */ name(),
                /* tlsProtocol= */ name(),
                /* tlsName= */ name(),
                /* route= */ name(),
                /* upstream= */ name(),
                /* endpoint= */ name(),
                /* consumer= */ name(),
                /* apiKey= */ name(),
                /* status= */ in.getShort(),
                /* grpcCode= */ name(),
                /* operation= */ name(),
                /* problem= */ name(),
                /* reason= */ name(),
                /* policy= */ name(),
                /* detail= */ name(),
                /* requestId= */ text(),
                /* traceId= */ span == 0 ? "" : TraceParent.traceId(traceHigh, traceLow),
                /* spanId= */ span == 0 ? "" : HexFormat.of().toHexDigits(span),
                /* durationMicros= */ in.getLong(),
                /* upstreamMicros= */ in.getLong(),
                /* bytesIn= */ in.getLong(),
                /* bytesOut= */ in.getLong(),
                /* retries= */ in.getShort(),
                /* cache= */ name(),
                names[nextName++] instanceof ModelUse model ? model : ModelUse.NONE,
                /* routingHeaders= */ text());
    }

    private String name() {
        return names[nextName++] instanceof String name ? name : "";
    }

    private String text() {
        return new String(range(), StandardCharsets.ISO_8859_1);
    }

    private String address() {
        byte[] address = range();
        return address.length == 0 ? "" : NetUtil.bytesToIpAddress(address);
    }

    private byte[] range() {
        byte[] range = new byte[bytes.getShort()];
        bytes.get(range);
        return range;
    }
}
