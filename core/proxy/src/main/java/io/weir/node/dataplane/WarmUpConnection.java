package io.weir.node.dataplane;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.weir.node.dataplane.WarmUpClient.Request;
import java.io.IOException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One connection of the {@link WarmUpClient}. It reads only as much of a response as shows its status and its end. A complete client would
 * take the compiler's time from the request path. Confined to its loop.
 */
final class WarmUpConnection extends ChannelInboundHandlerAdapter {
    private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    private static final int FRAME_HEADER_BYTES = 9;
    private static final int STREAMS = 4;

    /** More than the responses of one connection need. */
    private static final int WINDOW_BYTES = 1 << 30;

    /** {@code :status: 200} as an index of the static table (RFC 7541, appendix A). */
    private static final char STATUS_200 = 0x88;

    private static final String LENGTH = "\r\ncontent-length: ";
    private static final String LAST_CHUNK = "\r\n0\r\n\r\n";

    final CompletableFuture<Integer> result = new CompletableFuture<>();

    private final WarmUpClient.Target target;
    private final Supplier<@Nullable Request> requests;
    private final @Nullable DefaultHttp2HeadersEncoder hpack;

    /** One character for each byte. */
    private final StringBuilder input = new StringBuilder();

    /** By their streams, which HTTP/1.1 numbers too. */
    private final Map<Integer, Request> open = new HashMap<>();

    private int lastStream = -1;
    private int responses;

    WarmUpConnection(WarmUpClient.Target target, Supplier<@Nullable Request> requests) {
        this.target = target;
        this.requests = requests;
        hpack = target.http2() ? new DefaultHttp2HeadersEncoder() : null;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) throws Http2Exception {
        if (target.http2()) {
            ByteBuf out = context.alloc().ioBuffer().writeBytes(PREFACE.getBytes(ISO_8859_1));
            frame(out, 0, Http2FrameTypes.SETTINGS, 0, 0);
            frame(out, Integer.BYTES, Http2FrameTypes.WINDOW_UPDATE, 0, 0).writeInt(WINDOW_BYTES);
            context.write(out);
        }
        sendNext(context);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws IOException, Http2Exception {
        ByteBuf bytes = (ByteBuf) message;
        input.append(bytes.toString(ISO_8859_1));
        bytes.release();
        if (target.http2()) {
            readFrames(context);
        } else {
            readHttp1();
        }
        sendNext(context);
    }

    private void sendNext(ChannelHandlerContext context) throws Http2Exception {
        while (!result.isDone() && open.size() < (target.http2() ? STREAMS : 1)) {
            Request request = requests.get();
            if (request == null) {
                break;
            }
            lastStream += 2;
            open.put(lastStream, request);
            ByteBuf out = context.alloc().ioBuffer();
            if (hpack == null) {
                writeHttp1(request, out);
            } else {
                writeHttp2(request, hpack, out);
            }
            context.write(out);
        }
        context.flush();
        if (open.isEmpty() && result.complete(responses)) {
            context.close();
        }
    }

    private static void writeHttp1(Request request, ByteBuf out) {
        StringBuilder text = new StringBuilder(request.method());
        text.append(' ').append(request.path()).append(" HTTP/1.1\r\nHost: " + WarmUpClient.HOST + "\r\n");
        if (request.headers().size() > 2) { // as browsers do
            text.append("Connection: keep-alive\r\n");
        }
        for (Map.Entry<String, String> header : request.headers()) {
            String name = header.getKey();
            text.append(Character.toUpperCase(name.charAt(0))).append(name, 1, name.length());
            text.append(": ").append(header.getValue()).append("\r\n");
        }
        out.writeBytes(text.append("\r\n").append(request.body()).toString().getBytes(ISO_8859_1));
    }

    private void writeHttp2(Request request, DefaultHttp2HeadersEncoder encoder, ByteBuf out) throws Http2Exception {
        Http2Headers headers = new DefaultHttp2Headers(false)
                .method(request.method())
                .scheme(target.tls() ? "https" : "http")
                .authority(WarmUpClient.HOST)
                .path(request.path());
        request.headers().forEach(header -> headers.add(header.getKey(), header.getValue()));
        byte[] body = request.body().getBytes(ISO_8859_1);
        int flags = Http2Flags.END_HEADERS | (body.length == 0 ? Http2Flags.END_STREAM : 0);
        encoder.encodeHeaders(lastStream, headers, frame(out, 0, Http2FrameTypes.HEADERS, flags, lastStream));
        out.setMedium(0, out.readableBytes() - FRAME_HEADER_BYTES);
        if (body.length > 0) {
            frame(out, body.length, Http2FrameTypes.DATA, Http2Flags.END_STREAM, lastStream)
                    .writeBytes(body);
        }
    }

    private static ByteBuf frame(ByteBuf out, int length, byte type, int flags, int stream) {
        return out.writeMedium(length).writeByte(type).writeByte(flags).writeInt(stream);
    }

    private void readHttp1() throws IOException {
        int headEnd = input.indexOf("\r\n\r\n");
        if (headEnd < 0) {
            return;
        }
        String head = input.substring(0, headEnd + 2).toLowerCase(Locale.ROOT);
        int at = head.indexOf(LENGTH);
        boolean complete = at < 0
                ? input.indexOf(LAST_CHUNK, input.length() - LAST_CHUNK.length()) >= 0
                : input.length() - headEnd - 4
                        >= Integer.parseInt(head, at + LENGTH.length(), head.indexOf('\r', at + 2), 10);
        if (complete) {
            checkStatus(lastStream, head.startsWith("http/1.1 200"));
            end(lastStream);
            input.setLength(0);
        }
    }

    private void readFrames(ChannelHandlerContext context) throws IOException {
        int at = 0;
        while (input.length() - at >= FRAME_HEADER_BYTES && input.length() - at >= FRAME_HEADER_BYTES + number(at, 3)) {
            int type = input.charAt(at + 3);
            int flags = input.charAt(at + 4);
            int stream = number(at + 5, 4);
            if (type == Http2FrameTypes.HEADERS) {
                checkStatus(stream, input.charAt(at + FRAME_HEADER_BYTES) == STATUS_200);
            } else if (type == Http2FrameTypes.SETTINGS && flags == 0) {
                context.write(frame(context.alloc().ioBuffer(), 0, Http2FrameTypes.SETTINGS, Http2Flags.ACK, 0));
            } else if (type == Http2FrameTypes.RST_STREAM && open.containsKey(stream)) {
                throw new IOException("a stream of " + target.listener() + " was reset");
            }
            if ((type == Http2FrameTypes.HEADERS || type == Http2FrameTypes.DATA)
                    && (flags & Http2Flags.END_STREAM) != 0) {
                end(stream);
            }
            at += FRAME_HEADER_BYTES + number(at, 3);
        }
        input.delete(0, at);
    }

    private int number(int start, int bytes) {
        int value = 0;
        for (int i = start; i < start + bytes; i++) {
            value = value << 8 | input.charAt(i);
        }
        return value;
    }

    /** Requests that are rejected by mistake would warm up the wrong code. */
    private void checkStatus(int stream, boolean ok) throws IOException {
        Request request = Objects.requireNonNull(open.get(stream));
        if (ok != request.succeeds()) {
            throw new IOException(
                    request.method() + " " + request.path() + " on " + target.listener() + " has an unexpected status");
        }
    }

    private void end(int stream) {
        open.remove(stream);
        responses++;
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (!result.isDone()) {
            result.completeExceptionally(new IOException(target.listener() + " has closed a connection"));
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        result.completeExceptionally(cause);
        context.close();
    }
}
