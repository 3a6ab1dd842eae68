package io.weir.node.dataplane.http1;

import static io.weir.policy.api.testkit.Fuzzing.allocatingAtMost;
import static io.weir.policy.api.testkit.Fuzzing.check;
import static io.weir.policy.api.testkit.Fuzzing.checkEqual;
import static io.weir.policy.api.testkit.Fuzzing.latin1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.policy.api.testkit.Fuzzing;
import io.weir.protocol.http.HeaderTable;
import io.weir.protocol.http.ParsedRequest;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.RequestParser;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Requests and responses with their bodies: the result does not depend on packets, and Netty reads the same message. */
public final class Http1FuzzTest {
    private static final int MAX_HEAD_BYTES = 1024;
    private static final int MAX_HEADERS = 40;
    private static final Pattern CHUNK_LINE =
            Pattern.compile("(\\p{XDigit}++)[ \t]*+(?:;(?:[^\"\r\n]++|\"(?:[^\"\\\\\r\n]++|\\\\.)*+\")*+)?\r\n");

    private enum Kind {
        REQUEST,
        RESPONSE,
        LENIENT_RESPONSE,
        CHUNKS
    }

    /** @param start the method or the status */
    private record Head(String start, String target, List<String> headers, int end) {}

    /** @param failure empty if the message is complete */
    private record Message(String failure, Head head, boolean chunked, String body, int end) {
        static Message failed(Object reason) {
            return new Message(String.valueOf(reason), new Head("", "", List.of(), 0), false, "", 0);
        }
    }

    @Test
    void replaysTheCorpus() {
        Fuzzing.replay("http1", Http1FuzzTest::fuzzerTestOneInput);
    }

    public static void fuzzerTestOneInput(byte[] input) {
        Kind kind = Kind.values()[Fuzzing.choice(input, Kind.values().length)];
        String head = kind == Kind.CHUNKS ? "PUT / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n" : "";
        byte[] bytes = latin1(head + latin1(Fuzzing.rest(input)));
        Message whole = allocatingAtMost(65_536 + 512L * bytes.length, () -> read(kind, bytes, List.of(bytes)));
        checkEqual(whole, read(kind, bytes, Fuzzing.pieces(bytes)), "in pieces");
        if (!whole.failure().isEmpty()) {
            return;
        }
        if (kind != Kind.LENIENT_RESPONSE) {
            compareWithNetty(kind == Kind.RESPONSE, whole, latin1(withPlainChunkLines(whole, latin1(bytes))));
        }
        if (kind == Kind.RESPONSE) {
            checkEqual(whole, read(Kind.LENIENT_RESPONSE, bytes, List.of(bytes)), "a valid response needs no repair");
        }
    }

    private static Message read(Kind kind, byte[] bytes, List<byte[]> pieces) {
        return kind == Kind.REQUEST || kind == Kind.CHUNKS
                ? request(bytes, pieces)
                : response(bytes, pieces, kind == Kind.LENIENT_RESPONSE);
    }

    private static Message request(byte[] bytes, List<byte[]> pieces) {
        ParsedRequest head = new ParsedRequest(16);
        RequestParser parser = new RequestParser(head);
        int sent = 0;
        for (byte[] piece : pieces) {
            sent += piece.length;
            parser.reserve(piece.length);
            System.arraycopy(piece, 0, parser.buffer(), parser.limit(), piece.length);
            parser.added(piece.length);
            RequestParser.Progress progress = parser.parse(MAX_HEAD_BYTES, MAX_HEADERS);
            if (progress == RequestParser.Progress.BAD) {
                return Message.failed(parser.fault());
            }
            if (progress == RequestParser.Progress.DONE) {
                check(parser.end() <= MAX_HEAD_BYTES && head.headerCount() <= MAX_HEADERS, "the limits hold");
                BodyReader body = new BodyReader();
                body.beginRequest(head.headers(), List.of());
                String target =
                        head.sentPath() + (head.hasQuery() ? "?" : "") + head.text(head.queryStart(), head.queryEnd());
                List<String> headers = headers(head.buffer(), head.headers());
                int end = sent - (parser.limit() - parser.end());
                return withBody(new Head(head.methodText(), target, headers, end), body, bytes, pieces);
            }
        }
        return Message.failed("incomplete head");
    }

    private static Message response(byte[] bytes, List<byte[]> pieces, boolean lenient) {
        ParsedResponse head = new ParsedResponse();
        int limit = 0;
        for (byte[] piece : pieces) {
            limit += piece.length;
            int end = lenient ? head.parseLenient(bytes, limit) : head.parse(bytes, limit);
            if (end == ParsedResponse.BAD) {
                check(head.fault() != null, "a rejection has a reason");
                return Message.failed("malformed head");
            }
            if (end != ParsedResponse.MORE) {
                int status = head.status();
                BodyReader body = new BodyReader();
                body.beginResponse(head.headers(), status < 200 || status == 204 || status == 304);
                List<String> headers = headers(head.buffer(), head.headers());
                return withBody(new Head(Integer.toString(status), "", headers, end), body, bytes, pieces);
            }
        }
        return Message.failed("incomplete head");
    }

    private static List<String> headers(byte[] buffer, HeaderTable table) {
        check(!table.chunked() || table.contentLength() < 0, "a message has one framing");
        String text = latin1(buffer);
        List<String> headers = new ArrayList<>();
        for (int i = 0; i < table.count(); i++) {
            String value = text.substring(table.valueStart(i), table.valueEnd(i));
            check(value.chars().noneMatch(c -> c < ' ' && c != '\t' || c == 0x7f), "values have no control character");
            headers.add(header(text.substring(table.nameStart(i), table.nameEnd(i)), value));
        }
        return headers;
    }

    /** Weir turns the host into lower case, and Netty rewrites the length. The bodies show whether lengths agree. */
    private static String header(String name, String value) {
        if (name.equalsIgnoreCase("content-length")) {
            return "content-length";
        }
        return name + ": " + (name.equalsIgnoreCase("host") ? value.toLowerCase(Locale.ROOT) : value);
    }

    private static Message withBody(Head head, BodyReader body, byte[] bytes, List<byte[]> pieces) {
        ByteBuf in = Unpooled.wrappedBuffer(bytes).setIndex(head.end(), head.end());
        ByteBuf plain = Unpooled.buffer();
        int limit = 0;
        for (byte[] piece : pieces) {
            limit += piece.length;
            body.read(in.writerIndex(Math.max(head.end(), limit)), plain);
        }
        if (body.isMalformed() || !body.ended() && body.framing() != BodyReader.Framing.CLOSE) {
            return Message.failed(body.isMalformed() ? "malformed body" : "incomplete body");
        }
        boolean chunked = body.framing() == BodyReader.Framing.CHUNKED;
        ByteBuf data = chunked ? plain : in.slice(head.end(), in.readerIndex() - head.end());
        checkEqual((long) data.readableBytes(), body.data(), "the size of the body");
        return new Message("", head, chunked, data.toString(StandardCharsets.ISO_8859_1), in.readerIndex());
    }

    /** Netty rejects padded sizes and odd extensions, which cannot move the end of a line. So they are checked here. */
    private static String withPlainChunkLines(Message message, String text) {
        int at = message.head().end();
        StringBuilder plain = new StringBuilder(text.substring(0, at));
        for (int size = message.chunked() ? -1 : 0; size != 0; ) {
            Matcher line = CHUNK_LINE.matcher(text).region(at, message.end());
            check(line.lookingAt(), "a chunk begins with its size, and its quotes are closed");
            size = Integer.parseInt(line.group(1), 16);
            at = line.end() + (size == 0 ? 0 : size + 2);
            plain.append(line.group(1)).append("\r\n").append(text, line.end(), at);
        }
        return plain.append(text, at, message.end()).toString();
    }

    /** Netty gets the last byte on its own, which shows that the message ends there for both. */
    private static void compareWithNetty(boolean response, Message message, byte[] bytes) {
        HttpDecoderConfig config =
                new HttpDecoderConfig().setMaxInitialLineLength(1 << 16).setMaxHeaderSize(1 << 16);
        EmbeddedChannel netty =
                new EmbeddedChannel(response ? new HttpResponseDecoder(config) : new HttpRequestDecoder(config));
        netty.config().setAllocator(new UnpooledByteBufAllocator(false, true));
        try {
            netty.writeInbound(Unpooled.copiedBuffer(bytes, 0, bytes.length - 1));
            List<Object> early = List.copyOf(netty.inboundMessages());
            netty.writeInbound(Unpooled.copiedBuffer(bytes, bytes.length - 1, 1));
            if (response) {
                netty.close();
            }
            StringBuilder body = new StringBuilder();
            Object last = null;
            for (Object part : netty.inboundMessages()) {
                if (((HttpObject) part).decoderResult().isFailure()) {
                    throw new AssertionError(
                            "only Netty rejects it",
                            ((HttpObject) part).decoderResult().cause());
                }
                if (part instanceof HttpMessage head) {
                    compareHeads(message.head(), head);
                }
                if (part instanceof HttpContent content) {
                    body.append(content.content().toString(StandardCharsets.ISO_8859_1));
                }
                last = part;
            }
            check(early.stream().noneMatch(LastHttpContent.class::isInstance), "the message ends no earlier for Netty");
            check(last instanceof LastHttpContent, "the message ends no later for Netty");
            checkEqual(body.toString(), message.body(), "Netty's body");
        } finally {
            netty.close();
            netty.inboundMessages().forEach(ReferenceCountUtil::release);
        }
    }

    private static void compareHeads(Head own, HttpMessage netty) {
        if (netty instanceof HttpRequest request) {
            checkEqual(request.method().name(), own.start(), "Netty's method");
            if (request.uri().startsWith("/")) {
                String encoded = Pattern.compile("[^\\x00-\\x7f]")
                        .matcher(request.uri())
                        .replaceAll(raw -> "%%%02X".formatted((int) raw.group().charAt(0)));
                checkEqual(encoded, own.target(), "Netty's target");
            }
        } else {
            checkEqual(((HttpResponse) netty).status().codeAsText().toString(), own.start(), "Netty's status");
        }
        List<String> headers = netty.headers().entries().stream()
                .map(header -> header(header.getKey(), header.getValue()))
                .toList();
        checkEqual(framingLeftOut(headers), framingLeftOut(own.headers()), "Netty's headers");
    }

    /** Netty removes these from responses that have no body. */
    private static List<String> framingLeftOut(List<String> headers) {
        return headers.stream()
                .filter(header ->
                        !header.equals("content-length") && !header.regionMatches(true, 0, "transfer-encoding:", 0, 18))
                .toList();
    }
}
