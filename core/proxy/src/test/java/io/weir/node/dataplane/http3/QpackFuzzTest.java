package io.weir.node.dataplane.http3;

import static io.weir.policy.api.testkit.Fuzzing.allocatingAtMost;
import static io.weir.policy.api.testkit.Fuzzing.check;
import static io.weir.policy.api.testkit.Fuzzing.checkEqual;
import static io.weir.policy.api.testkit.Fuzzing.latin1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http3.Http3ErrorCode;
import io.weir.node.dataplane.fields.HeaderListReader;
import io.weir.node.dataplane.fields.QpackWriter;
import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.policy.api.testkit.Fuzzing;
import io.weir.protocol.http.HeaderTable;
import io.weir.protocol.http.ParsedRequest;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.RequestParser;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Frames and field sections of HTTP/3: a field never becomes two lines of HTTP/1.1, and Netty decodes what Weir encodes. */
public final class QpackFuzzTest {
    private static final int MAX_SECTION_BYTES = 2048;

    /** RFC 9114 §4.2 forbids the first six in responses. The reader joins cookies. */
    private static final Set<String> NOT_COMPARED = Set.of(
            "connection", "keep-alive", "proxy-connection", "transfer-encoding", "upgrade", "te", "host", "cookie");

    private static final HeaderListReader FIELDS = new HeaderListReader();
    private static final FieldSections SECTIONS = new FieldSections(FIELDS);
    private static final QpackWriter WRITER = new QpackWriter();

    @Test
    void replaysTheCorpus() {
        Fuzzing.replay("qpack", QpackFuzzTest::fuzzerTestOneInput);
    }

    public static void fuzzerTestOneInput(byte[] input) {
        byte[] bytes = Fuzzing.rest(input);
        switch (Fuzzing.choice(input, 3)) {
            case 0 -> checkEqual(frames(List.of(bytes)), frames(Fuzzing.pieces(bytes)), "frames in pieces");
            case 1 -> checkSection(bytes);
            default -> checkResponse(bytes);
        }
    }

    private static String frames(List<byte[]> pieces) {
        StringBuilder events = new StringBuilder();
        Http3FrameReader reader = new Http3FrameReader(
                new Http3FrameReader.Sink() {
                    @Override
                    public void onHeaders(@Nullable ByteBuf section) {
                        check(section == null || section.readableBytes() <= MAX_SECTION_BYTES, "the size is limited");
                        events.append(" headers ")
                                .append(section == null ? "too large" : ByteBufUtil.hexDump(section))
                                .append(' ');
                    }

                    @Override
                    public void onData(ByteBuf data) {
                        check(events.indexOf("headers") == 1, "data follows headers");
                        events.append(ByteBufUtil.hexDump(data));
                    }

                    @Override
                    public void onError(Http3ErrorCode code, String reason) {
                        events.append(code);
                    }
                },
                MAX_SECTION_BYTES);
        pieces.forEach(piece -> reader.read(Unpooled.wrappedBuffer(piece)));
        events.append(" within a frame: ").append(reader.isInFrame());
        reader.stop();
        return events.toString();
    }

    private static boolean decode(byte[] section, int maxBytes) {
        return SECTIONS.decode(Unpooled.wrappedBuffer(section), maxBytes) == FieldSections.Result.DECODED;
    }

    private static void checkSection(byte[] section) {
        if (!allocatingAtMost(65_536 + 256L * section.length, () -> decode(section, MAX_SECTION_BYTES))) {
            return;
        }
        HeadBuffer lines = new HeadBuffer();
        if (FIELDS.asksForWebSocket() ? FIELDS.webSocket(lines, latin1("key")) : FIELDS.request(lines)) {
            checkRequest(bytes(lines));
        }
        check(decode(section, MAX_SECTION_BYTES), "decoding leaves no state");
        byte[] trailers = FIELDS.trailers();
        if (trailers != null) {
            checkEqual((long) FIELDS.size(), latin1(trailers).lines().count(), "lines of trailers");
            check(decode(bytes(WRITER.trailers(trailers)), Integer.MAX_VALUE), "Netty decodes the trailers");
            checkEqual(trailers, FIELDS.trailers(), "trailers, written and read");
        }
    }

    private static void checkRequest(byte[] bytes) {
        List<String> lines = Arrays.asList(latin1(bytes).split("\r\n", -1));
        check(bytes.length <= MAX_SECTION_BYTES + 128, "the head is no larger than its fields");
        check(
                lines.stream().noneMatch(line -> line.contains("\r") || line.contains("\n") || line.contains("\0")),
                "lines end with CR LF");
        checkEqual(lines.size() - 2, lines.indexOf(""), "the end of the head");
        checkEqual(3, lines.getFirst().split(" ", -1).length, "words of the request line");
        check(lines.size() - 2 <= FIELDS.size(), "no field becomes two lines");
        ParsedRequest head = new ParsedRequest(64);
        RequestParser parser = new RequestParser(head);
        if (parser.parseWhole(bytes)) {
            checkEqual(parser.limit(), parser.end(), "the parsed bytes");
            check(!head.headers().chunked(), "a client cannot select the framing");
            check(head.headers().contentLength() <= 0 || FIELDS.announcesBody(), "both readers expect a body");
        }
    }

    private static void checkResponse(byte[] bytes) {
        ParsedResponse sent = new ParsedResponse();
        int end = sent.parse(bytes, bytes.length);
        if (end <= 0) {
            return;
        }
        check(
                decode(bytes(WRITER.response(new HeadBuffer().add(bytes, 0, end))), Integer.MAX_VALUE),
                "Netty decodes the head");
        HeadBuffer lines = new HeadBuffer();
        check(FIELDS.response(lines), "the head is valid in HTTP/3");
        ParsedResponse received = new ParsedResponse();
        checkEqual(lines.length(), received.parse(lines.bytes(), lines.length()), "the parsed bytes");
        boolean tunnel = sent.status() == 101;
        checkEqual(tunnel ? 200 : sent.status(), received.status(), "the status");
        List<String> expected = headers(sent);
        expected.removeIf(header -> tunnel && header.startsWith("sec-websocket-accept:"));
        checkEqual(expected, headers(received), "the headers");
    }

    private static List<String> headers(ParsedResponse response) {
        String text = latin1(response.buffer());
        HeaderTable table = response.headers();
        List<String> headers = new ArrayList<>();
        for (int i = 0; i < table.count(); i++) {
            String name = text.substring(table.nameStart(i), table.nameEnd(i)).toLowerCase(Locale.ROOT);
            if (!NOT_COMPARED.contains(name)) {
                headers.add(name + ":" + text.substring(table.valueStart(i), table.valueEnd(i)));
            }
        }
        return headers;
    }

    private static byte[] bytes(HeadBuffer buffer) {
        return Arrays.copyOf(buffer.bytes(), buffer.length());
    }
}
